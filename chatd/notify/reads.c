/* chatd/notify/reads.c -- see reads.h.
 *
 * Invariant: each chat is either in one of the lists `idle`, `now` and `later`, or being polled by
 * a task. */
#include "chatd/notify/reads.h"

#include <stdlib.h>
#include <utlist.h>

#include "chatd/db/db.h"
#include "chatd/worker.h"

enum { PAGE_ROWS = 100, PAGE_BYTES = 64 * 1024, ROOM_POLL_MS = 50 };

struct reads_chat {
    UT_hash_handle hh;
    struct reads *reads;
    struct reads_chat *prev, *next;
    /* `version` is the latest stream version that the feed has reported. Polling has covered all
     * changes up to version `known`. */
    uint64_t version, known;
    bool idle;
    uint8_t len;
    char name[];
};

static void chat_place(struct reads *reads, struct reads_chat *chat)
{
    chat->idle = chat->known >= chat->version;
    if (chat->idle) {
        DL_APPEND(reads->idle, chat);
        return;
    }
    DL_APPEND(reads->later, chat);
    if (!env_timer_started(&reads->round))
        env_timer_start(reads->scheduler->env, &reads->round, READS_ROUND_MS);
}

/* Read what has changed since chat->known: first thread positions, then read cursors. */
static int read_changes(struct task *task, struct reads_chat *chat)
{
    struct reads *reads = chat->reads;
    struct slice name = {chat->name, chat->len}, user = {0};
    struct store_query query = {.kind = STORE_CHANGES,
                                .stream = name,
                                .from = chat->known,
                                .limit_count = PAGE_ROWS,
                                .limit_bytes = PAGE_BYTES};
    const struct task_block *mark = task_mark(task);
    bool cursors = false;
    do {
        /* The query resumes at `after`, which is one byte (0 for attributes, 1 for cursors)
         * followed by a key. */
        char after[1 + CHAT_KEY_BYTES] = {(char)cursors};
        const char *prefix = cursors ? CHAT_READ : CHAT_THREAD_READS;
        query.after =
            (struct slice){after, 1 + key_join(after + 1, CHAT_KEY_BYTES, prefix, user).len};
        task_free_since(task, mark);
        int err = db_query(task, &query);
        if (err != 0) return err;
        struct slice rows = buf_bytes(&query.rows);
        cursors = true;
        user.len = 0;
        for (struct item_view item; next_item(&rows, &item);) {
            if (item.cursor && *(const char *)item.key.data > CHAT_READ[0]) return 0;
            bool wanted = key_strip(item.key, item.cursor ? CHAT_READ : CHAT_THREAD_READS, &user) &&
                          user.len <= ID_BYTES_MAX;
            /* An unrelated key means that the scan is past the thread positions, so make the next
             * page skip ahead to the read cursors. */
            cursors = !wanted || item.cursor;
            if (!wanted) user.len = 0;
            if (!wanted || !subscribers_count_unread(reads->subscribers, user)) continue;
            seq_t seq = item.cursor ? item.seq : UNREAD_THREAD_READ;
            while (!recipient_read(reads->recipients, user, name, seq))
                if (task_sleep(task, ROOM_POLL_MS) != 0) return ERR_CANCELED;
        }
    } while (query.more);
    return 0;
}

static void start_polls(struct reads *reads);

static void poll_chat(struct task *task, void *arg)
{
    struct reads_chat *chat = arg;
    uint64_t version = chat->version;
    int err = read_changes(task, chat);
    /* After a temporary failure, the chat is polled again in the next round. */
    if (err != ERR_TIMEOUT && err != ERR_NO_LEADER && err != ERR_BUSY) chat->known = version;
    chat->reads->polls_count--;
    if (chat->reads->stopped) return;
    chat_place(chat->reads, chat);
    start_polls(chat->reads);
}

static void start_polls(struct reads *reads)
{
    while (reads->now != NULL && reads->polls_count < READS_POLLS_MAX) {
        struct reads_chat *chat = reads->now;
        DL_DELETE(reads->now, chat);
        reads->polls_count++;
        task_start(task_create(reads->scheduler), poll_chat, chat);
    }
}

static void round_begin(struct env_timer *timer)
{
    struct reads *reads = CONTAINER_OF(timer, struct reads, round);
    DL_CONCAT(reads->now, reads->later);
    reads->later = NULL;
    start_polls(reads);
}

/* Add a chat to the table, evicting an idle one if necessary. Returns NULL if the table is full of
 * chats that are waiting to be polled. */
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
    chat->reads = reads;
    HASH_ADD_KEYPTR(hh, reads->by_name, chat->name, chat->len, chat);
    chat_place(reads, chat);
    return chat;
}

void reads_changed(struct reads *reads, struct slice name, uint64_t version)
{
    struct reads_chat *chat;
    if (reads->subscribers->counted.count == 0) return;
    HASH_FIND(hh, reads->by_name, name.data, name.len, chat);
    if (chat == NULL) chat = chat_make(reads, name);
    if (chat == NULL) reads->recipients->deliveries->worker->stats.dropped[DROPPED_UNREAD]++;
    if (chat == NULL || version <= chat->version) return;
    chat->version = version;
    if (!chat->idle) return;
    DL_DELETE(reads->idle, chat);
    chat_place(reads, chat);
}

void reads_open(struct reads *reads, struct scheduler *scheduler,
                const struct subscribers *subscribers, struct recipients *recipients)
{
    *reads = (struct reads){
        .scheduler = scheduler, .subscribers = subscribers, .recipients = recipients};
    env_timer_init(&reads->round, round_begin);
}

void reads_stop(struct reads *reads)
{
    reads->stopped = true;
    env_timer_stop(reads->scheduler->env, &reads->round);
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
