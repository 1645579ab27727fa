/* chatd/live/block.c -- see block.h. Calls the log client. */
#include "chatd/live/block.h"

#include <stdlib.h>

#include "chatd/db/conflicts.h"
#include "chatd/live/person.h"

/* ---- the cached block list ---- */

static struct blocked *block_find(const struct person *person, struct slice user)
{
    struct blocked *blocked;
    HASH_FIND(hh, person->blocked, user.data, user.len, blocked);
    return blocked;
}

bool block_item(struct person *person, struct slice user, bool present)
{
    struct blocked *blocked = block_find(person, user);
    if (blocked != NULL) blocked->stale = false;
    if (!id_valid(user) || present == (blocked != NULL)) return false;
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

bool block_contains(const struct person *person, struct slice user)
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

void blocks_drop_stale(struct person *person)
{
    blocks_drop(person, false);
}

/* ---- mirroring blocks in the direct chat ---- */

enum { SIDES = 2 }; /* The two users, in the order in which the chat's name lists them. */

/* Value of the attribute CHAT_BLOCKS. */
struct sides {
    struct {
        seq_t seq; /* The last applied record of the other user's block list, or 0. */
        bool blocked;
    } of[SIDES];
};

int block_read_mirror(struct task *task, struct slice by, struct slice user, bool *blocked,
                      seq_t *seq)
{
    char name[CHAT_BYTES_MAX];
    struct item_view item;
    int err = db_get(task, chat_direct(by, user, name), slice_str(CHAT_BLOCKS), &item);
    struct reader value = reader_of(item.value);
    for (int side = slice_compare(by, user) < 0; side >= 0; side--) {
        *seq = read_u64(&value);
        *blocked = read_u8(&value) != 0;
    }
    return err;
}

/* Write CHAT_BLOCKS if it is still at `version`. If the chat does not exist, create it. The new
 * chat stays out of both users' chat lists until they may write in it (chatd/live/direct.c). */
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

static int try_apply(struct task *task, struct slice by, struct slice user, bool blocked, seq_t seq)
{
    CHECK(!slice_equal(by, user) && seq > 0);
    char name[CHAT_BYTES_MAX];
    struct slice chat = chat_direct(by, user, name);
    unsigned side = slice_compare(by, user) < 0; /* The blocked user's index in struct sides. */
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
    return err == ERR_UNKNOWN ? ERR_REJECTED : err; /* The next read shows whether it committed. */
}

int block_apply(struct task *task, struct slice by, struct slice user, bool blocked, seq_t seq)
{
    return RETRY_CONFLICTS(task, try_apply(task, by, user, blocked, seq));
}

/* ---- adding users to groups ---- */

int block_check(struct task *task, struct slice by, const struct slice users[], size_t count,
                enum addable out[])
{
    const struct txn_check checks[] = {
        {.kind = TXN_IF_ABSENT, .key = db_name(task, USER_BLOCK, by)},
        {.kind = TXN_IF_ABSENT, .key = slice_str(USER_ERASED)}};
    struct store_query *queries = task_alloc(task, count * sizeof(*queries));
    int *errs = task_alloc(task, count * sizeof(*errs));
    for (size_t i = 0; i < count; i++)
        queries[i] = (struct store_query){.kind = STORE_HEAD,
                                          .stream = db_name(task, USER_STREAM, users[i]),
                                          .checks = checks,
                                          .checks_count = ARRAY_COUNT(checks)};
    db_query_all(task, queries, errs, count);
    for (size_t i = 0; i < count; i++) {
        if (errs[i] != 0 && errs[i] != ERR_REJECTED && errs[i] != ERR_NO_STREAM) return errs[i];
        out[i] = errs[i] != ERR_REJECTED  ? ADD_ALLOWED
                 : queries[i].failed == 0 ? ADD_BLOCKED
                                          : ADD_ERASED;
    }
    return 0;
}
