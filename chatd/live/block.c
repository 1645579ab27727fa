/* chatd/live/block.c -- see block.h. Calls the log client. */
#include "chatd/live/block.h"

#include <stdlib.h>

#include "chatd/live/person.h"

enum { ATTEMPTS_MAX = 10 }; /* Its outcome was not known, or somebody else wrote in between. */

/* ---- the list, as it is known here ---- */

static struct blocked *block_find(const struct person *person, struct slice user)
{
    struct blocked *blocked;
    HASH_FIND(hh, person->blocked, user.data, user.len, blocked);
    return blocked;
}

bool block_item(struct person *person, struct slice user, bool there)
{
    struct blocked *blocked = block_find(person, user);
    if (blocked != NULL) blocked->stale = false;
    if (!id_valid(user) || there == (blocked != NULL)) return false;
    if (blocked != NULL) {
        HASH_DELETE(hh, person->blocked, blocked);
        free(blocked);
        return true;
    }
    blocked = mem_zero(sizeof(*blocked));
    memcpy(blocked->user, user.data, user.len);
    blocked->user_len = (uint8_t)user.len;
    HASH_ADD_KEYPTR(hh, person->blocked, blocked->user, blocked->user_len, blocked);
    return true;
}

bool block_known(const struct person *person, struct slice user)
{
    return block_find(person, user) != NULL;
}

static void blocks_drop(struct person *person, bool all)
{
    struct blocked *blocked, *next;
    HASH_ITER(hh, person->blocked, blocked, next)
    {
        if (!all && !blocked->stale) continue;
        HASH_DELETE(hh, person->blocked, blocked);
        free(blocked);
    }
}

void blocks_free(struct person *person)
{
    blocks_drop(person, true);
}

void blocks_stale(struct person *person)
{
    for (struct blocked *blocked = person->blocked; blocked != NULL; blocked = blocked->hh.next)
        blocked->stale = true;
}

void blocks_settle(struct person *person)
{
    blocks_drop(person, false);
}

/* ---- the direct chat ---- */

enum { SIDES = 2 }; /* In the order of the chat's name. */

/* Value of the attribute "block". */
struct sides {
    struct {
        seq_t seq; /* Of the other's list; 0: it never said anything of this one. */
        bool blocked;
    } of[SIDES];
};

struct block {
    struct client_query query;
    struct client_txn txn;
    struct client *client;
    void (*done)(void *arg, int err);
    void *arg;
    unsigned attempts_count;
    bool blocked;
    seq_t seq;
    unsigned side; /* Of the user who is, or is not any more. */
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
};

static void block_read(struct block *block);

static void block_end(struct block *block, int err)
{
    buf_free(&block->query.query.rows);
    block->done(block->arg, err);
    free(block);
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct block *block = CONTAINER_OF(txn, struct block, txn);
    (void)after_ms;
    if (err == ERR_UNKNOWN || (err == 0 && outcome->status == ERR_REJECTED))
        block_read(block);
    else
        block_end(block, err != 0 ? err : outcome->status);
}

/* version: of the attribute as read; 0: there is none. there: the chat is. One that is not is made,
 * and stands in nobody's list until somebody may write there (chatd/live/direct.c). */
static void block_send(struct block *block, const struct sides *sides, bool there, uint64_t version)
{
    char keys[SIDES][CHAT_KEY_BYTES];
    struct slice chat = {block->chat, block->chat_len}, users[SIDES];
    struct slice role = slice_str(role_name(ROLE_MEMBER)), key = slice_str(CHAT_BLOCKS);
    struct buf value = {0};
    bool any = false;
    CHECK(chat_parse(chat, &users[0], &users[1]) == CHAT_DIRECT);
    for (unsigned i = 0; i < SIDES; i++) {
        buf_u64(&value, sides->of[i].seq);
        buf_u8(&value, sides->of[i].blocked);
        any |= sides->of[i].blocked;
    }
    struct txn_check check = {.kind = TXN_IF_VERSION, .key = key, .number = version};
    if (!there) check = (struct txn_check){.kind = TXN_IF_STREAM_ABSENT};
    struct txn_set sets[] = {
        {.key = key, .value = buf_bytes(&value)},
        {.key = slice_str(CHAT_BLOCKED),
         .value = slice_str(any ? VALUE_SET : ""),
         .flags = any ? 0 : TXN_SET_DROP},
        {.key = slice_str(CHAT_KIND), .value = slice_str(KIND_DIRECT)},
        {.key = KEY_IN(keys[0], CHAT_MEMBER, users[0]), .value = role, .flags = TXN_SET_STAMP},
        {.key = KEY_IN(keys[1], CHAT_MEMBER, users[1]), .value = role, .flags = TXN_SET_STAMP},
    };
    struct txn txn = {.stream = chat,
                      .checks = &check,
                      .checks_count = 1,
                      .sets = sets,
                      .sets_count = there ? 2 : ARRAY_COUNT(sets)};
    block->txn = (struct client_txn){.txn = &txn, .done = txn_done};
    client_txn(block->client, &block->txn);
    buf_free(&value);
}

static void query_done(struct client_query *query, int err)
{
    struct block *block = CONTAINER_OF(query, struct block, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.version = 0};
    struct sides sides = {0};
    if (err != 0 && err != ERR_NO_STREAM) {
        block_end(block, err);
        return;
    }
    if (reader_left(&r) > 0) item_decode(&r, &item);
    struct reader value = reader_of(item.value);
    for (unsigned i = 0; i < SIDES && reader_left(&value) > 0; i++) {
        sides.of[i].seq = read_u64(&value);
        sides.of[i].blocked = read_u8(&value) != 0;
    }
    if (sides.of[block->side].seq >= block->seq) {
        block_end(block, 0);
        return;
    }
    sides.of[block->side].seq = block->seq;
    sides.of[block->side].blocked = block->blocked;
    block_send(block, &sides, err == 0, item.version);
}

static void block_read(struct block *block)
{
    if (++block->attempts_count > ATTEMPTS_MAX) {
        block_end(block, ERR_BUSY);
        return;
    }
    buf_free(&block->query.query.rows);
    block->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                   .stream = {block->chat, block->chat_len},
                                                   .prefix = slice_str(CHAT_BLOCKS),
                                                   .limit_count = 1},
                                         .done = query_done};
    client_query(block->client, &block->query);
}

void block_write(struct client *client, struct slice by, struct slice user, bool blocked, seq_t seq,
                 void (*done)(void *arg, int err), void *arg)
{
    struct block *block = mem_zero(sizeof(*block));
    CHECK(!slice_equal(by, user) && seq > 0);
    block->client = client;
    block->done = done;
    block->arg = arg;
    block->blocked = blocked;
    block->seq = seq;
    block->side = slice_compare(by, user) < 0;
    block->chat_len = (uint8_t)chat_direct(by, user, block->chat).len;
    block_read(block);
}

/* ---- who has blocked somebody ---- */

struct block_question {
    struct client_query query;
    struct block_asked *asked;
    char stream[USER_STREAM_BYTES];
};

struct block_asked {
    void (*done)(void *arg, int err, const bool blocked[]);
    void *arg;
    size_t pending_count;
    int err;
    char key[CHAT_KEY_BYTES];
    struct txn_check check; /* That the list names them. */
    bool *blocked;
    struct block_question questions[];
};

/* Rejected: the list does not. */
static void question_done(struct client_query *query, int err)
{
    struct block_question *question = CONTAINER_OF(query, struct block_question, query);
    struct block_asked *asked = question->asked;
    asked->blocked[question - asked->questions] = err == 0;
    if (err != 0 && err != ERR_REJECTED && err != ERR_NO_STREAM) asked->err = err;
    if (--asked->pending_count > 0) return;
    asked->done(asked->arg, asked->err, asked->blocked);
    free(asked->blocked);
    free(asked);
}

void block_ask(struct client *client, struct slice by, const struct slice users[], size_t count,
               void (*done)(void *arg, int err, const bool blocked[]), void *arg)
{
    struct block_asked *asked = mem_zero(sizeof(*asked) + count * sizeof(asked->questions[0]));
    CHECK(count > 0);
    asked->done = done;
    asked->arg = arg;
    asked->pending_count = count;
    asked->check =
        (struct txn_check){.kind = TXN_IF_PRESENT, .key = KEY_IN(asked->key, USER_BLOCK, by)};
    asked->blocked = mem_zero(count * sizeof(bool));
    for (size_t i = 0; i < count; i++) {
        struct block_question *question = &asked->questions[i];
        question->asked = asked;
        question->query =
            (struct client_query){.query = {.kind = STORE_HEAD,
                                            .stream = user_stream(question->stream, users[i]),
                                            .checks = &asked->check,
                                            .checks_count = 1},
                                  .done = question_done};
        client_query(client, &question->query);
    }
}

/* ---- the direct chat, from a task ---- */

/* version is that of CHAT_BLOCKS. A chat that does not exist is created, but is in nobody's list
 * until somebody may write there (chatd/live/direct.c). */
static int sides_commit(struct task *task, struct slice chat, bool exists, uint64_t version,
                        const struct sides *sides)
{
    struct db_txn *txn = db_txn(task, chat);
    struct buf *value = task_buf(task);
    struct slice users[SIDES];
    CHECK(chat_parse(chat, &users[0], &users[1]) == CHAT_DIRECT);
    for (unsigned i = 0; i < SIDES; i++) {
        buf_u64(value, sides->of[i].seq);
        buf_u8(value, sides->of[i].blocked);
    }
    db_set(txn, slice_str(CHAT_BLOCKS), buf_bytes(value));
    if (sides->of[0].blocked || sides->of[1].blocked)
        db_set(txn, slice_str(CHAT_BLOCKED), slice_str(VALUE_SET));
    else
        db_drop(txn, slice_str(CHAT_BLOCKED));
    if (exists) {
        db_if_version(txn, slice_str(CHAT_BLOCKS), version);
        return db_commit(txn);
    }
    db_check(txn, (struct txn_check){.kind = TXN_IF_STREAM_ABSENT});
    db_set(txn, slice_str(CHAT_KIND), slice_str(KIND_DIRECT));
    for (unsigned i = 0; i < SIDES; i++)
        db_put(txn, (struct txn_set){.key = db_name(task, CHAT_MEMBER, users[i]),
                                     .value = slice_str(role_name(ROLE_MEMBER)),
                                     .flags = TXN_SET_STAMP});
    return db_commit(txn);
}

int block_apply(struct task *task, struct slice by, struct slice user, bool blocked, seq_t seq)
{
    CHECK(!slice_equal(by, user) && seq > 0);
    char name[CHAT_BYTES_MAX];
    struct slice chat = chat_direct(by, user, name);
    unsigned side = slice_compare(by, user) < 0; /* That of the blocked user. */
    for (unsigned attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        struct store_query query = query_attributes(chat, slice_str(CHAT_BLOCKS), 1);
        int err = db_query(task, &query);
        if (err != 0 && err != ERR_NO_STREAM) return err;
        struct item_view item = find_item(buf_bytes(&query.rows), slice_str(CHAT_BLOCKS));
        struct reader value = reader_of(item.value);
        struct sides sides = {0};
        for (unsigned i = 0; i < SIDES && reader_left(&value) > 0; i++) {
            sides.of[i].seq = read_u64(&value);
            sides.of[i].blocked = read_u8(&value) != 0;
        }
        if (sides.of[side].seq >= seq) return 0;
        sides.of[side].seq = seq;
        sides.of[side].blocked = blocked;
        err = sides_commit(task, chat, err == 0, item.version, &sides);
        if (err != ERR_UNKNOWN && err != ERR_REJECTED) return err;
    }
    return ERR_BUSY;
}

int block_check(struct task *task, struct slice by, const struct slice users[], size_t count,
                bool blocked[])
{
    const struct txn_check listed = {.kind = TXN_IF_PRESENT, .key = db_name(task, USER_BLOCK, by)};
    struct store_query *queries = task_alloc(task, count * sizeof(*queries));
    int *errs = task_alloc(task, count * sizeof(*errs));
    for (size_t i = 0; i < count; i++)
        queries[i] = (struct store_query){.kind = STORE_HEAD,
                                          .stream = db_name(task, USER_STREAM, users[i]),
                                          .checks = &listed,
                                          .checks_count = 1};
    db_query_all(task, queries, errs, count);
    for (size_t i = 0; i < count; i++) {
        if (errs[i] != 0 && errs[i] != ERR_REJECTED && errs[i] != ERR_NO_STREAM) return errs[i];
        blocked[i] = errs[i] == 0;
    }
    return 0;
}
