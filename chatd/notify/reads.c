/* chatd/notify/reads.c -- see reads.h. Calls hearer and the log client.
 *
 * Invariant: a chat is in one of the three lists, or being asked. */
#include "chatd/notify/reads.h"

#include <stdlib.h>
#include <utlist.h>

enum { ASKING_MAX = 16, PAGE_ROWS = 100, PAGE_BYTES = 64 * 1024 };

struct reads_chat {
    UT_hash_handle hh;
    struct reads_chat *prev, *next;
    uint64_t version, known; /* The latest that was heard of; and up to which the cursors are. */
    bool idle;
    uint8_t len;
    char name[];
};

struct asking {
    struct reads *reads;
    struct reads_chat *chat;
    uint64_t version; /* The chat's, before the first page. */
    struct client_query query;
};

static struct slice chat_name(const struct reads_chat *chat)
{
    return (struct slice){chat->name, chat->len};
}

static void chat_place(struct reads *reads, struct reads_chat *chat)
{
    chat->idle = chat->known >= chat->version;
    if (chat->idle) {
        DL_APPEND(reads->idle, chat);
        return;
    }
    DL_APPEND(reads->later, chat);
    if (!env_timer_started(&reads->round))
        env_timer_start(reads->takers->env, &reads->round, READS_ROUND_MS);
}

static void page_read(struct client_query *query, int err);

/* Ask for the attributes, or the cursors, after those of the user. */
static void page_ask(struct asking *asking, bool cursors, struct slice user)
{
    char after[1 + CHAT_KEY_BYTES] = {(char)cursors};
    size_t len =
        1 + key_join(after + 1, CHAT_KEY_BYTES, cursors ? CHAT_READ : CHAT_THREAD_READS, user).len;
    buf_free(&asking->query.query.rows);
    asking->query = (struct client_query){.query = {.kind = STORE_CHANGES,
                                                    .stream = chat_name(asking->chat),
                                                    .from = asking->chat->known,
                                                    .after = {after, len},
                                                    .limit_count = PAGE_ROWS,
                                                    .limit_bytes = PAGE_BYTES},
                                          .done = page_read};
    client_query(asking->reads->takers->client, &asking->query);
}

static void ask_some(struct reads *reads)
{
    for (; reads->now != NULL && reads->asking_count < ASKING_MAX; reads->asking_count++) {
        struct asking *asking = mem_zero(sizeof(*asking));
        *asking =
            (struct asking){.reads = reads, .chat = reads->now, .version = reads->now->version};
        DL_DELETE(reads->now, asking->chat);
        page_ask(asking, false, slice_str(""));
    }
}

/* What failed is asked again in the next round, as long as the cluster may answer later. */
static void page_read(struct client_query *query, int err)
{
    struct asking *asking = CONTAINER_OF(query, struct asking, query);
    struct reads *reads = asking->reads;
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct slice user = slice_str("");
    bool more = err == 0 && !reads->stopped, cursors = true;
    while (more && reader_left(&r) > 0) {
        struct item_view item;
        item_decode(&r, &item);
        more = !r.failed && (!item.cursor || *(const char *)item.key.data <= CHAT_READ[0]);
        bool wanted = more &&
                      key_strip(item.key, item.cursor ? CHAT_READ : CHAT_THREAD_READS, &user) &&
                      user.len <= ID_BYTES_MAX;
        /* What stands between the positions and the read marks is skipped. */
        cursors = !wanted || item.cursor;
        if (!wanted) user = slice_str("");
        if (wanted && takers_count_unread(reads->takers, user))
            hearer_read(reads->hearers, user, chat_name(asking->chat),
                        item.cursor ? item.seq : UNREAD_THREAD_READ);
    }
    if (more && query->query.more) {
        page_ask(asking, cursors, user);
        return;
    }
    if (err != ERR_TIMEOUT && err != ERR_NO_LEADER && err != ERR_BUSY)
        asking->chat->known = asking->version;
    reads->asking_count--;
    if (!reads->stopped) {
        chat_place(reads, asking->chat);
        ask_some(reads);
    }
    buf_free(&query->query.rows);
    free(asking);
}

static void round_begin(struct env_timer *timer)
{
    struct reads *reads = CONTAINER_OF(timer, struct reads, round);
    DL_CONCAT(reads->now, reads->later);
    reads->later = NULL;
    ask_some(reads);
}

/* NULL: all that are remembered wait to be asked. */
static struct reads_chat *chat_make(struct reads *reads, struct slice name)
{
    struct reads_chat *chat = reads->idle;
    if (HASH_COUNT(reads->by_name) >= READS_CHATS_MAX) {
        if (chat == NULL) return NULL;
        DL_DELETE(reads->idle, chat);
        HASH_DEL(reads->by_name, chat);
        free(chat);
    }
    chat = mem_zero(sizeof(*chat) + name.len);
    memcpy(chat->name, name.data, name.len);
    chat->len = (uint8_t)name.len;
    HASH_ADD_KEYPTR(hh, reads->by_name, chat->name, chat->len, chat);
    chat_place(reads, chat);
    return chat;
}

void reads_changed(struct reads *reads, struct slice name, uint64_t version)
{
    struct reads_chat *chat;
    if (reads->takers->counted.count == 0) return;
    HASH_FIND(hh, reads->by_name, name.data, name.len, chat);
    if (chat == NULL) chat = chat_make(reads, name);
    if (chat == NULL || version <= chat->version) return;
    chat->version = version;
    if (!chat->idle) return;
    DL_DELETE(reads->idle, chat);
    chat_place(reads, chat);
}

void reads_open(struct reads *reads, const struct takers *takers, struct hearers *hearers)
{
    *reads = (struct reads){.takers = takers, .hearers = hearers};
    env_timer_init(&reads->round, round_begin);
}

void reads_stop(struct reads *reads)
{
    reads->stopped = true;
    env_timer_stop(reads->takers->env, &reads->round);
}

void reads_close(struct reads *reads)
{
    struct reads_chat *chat, *next;
    HASH_ITER(hh, reads->by_name, chat, next)
    {
        HASH_DEL(reads->by_name, chat);
        free(chat);
    }
}
