/* chatd/messages/followers.c -- see threads.h. */
#include "chatd/messages/followers.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    ASKED_MAX = 500, /* Of a thread: those who follow, and those who do not want to. */
    ASKED_BYTES = 64 * 1024,
    TRIES_MAX = TAKING_PART_MAX + 10, /* Each that is rejected rules out one of those who join. */
    STORED_MS = 1000,                 /* The sender waits for it, and the message is stored. */
};

struct slice threads_stream(char out[THREADS_STREAM_BYTES], struct slice chat)
{
    return key_join(out, THREADS_STREAM_BYTES, THREADS_STREAM, chat);
}

struct slice threads_key(char out[THREADS_KEY_BYTES], seq_t thread, struct slice user)
{
    char number[24];
    size_t len = (size_t)snprintf(number, sizeof(number), "%llu/", (unsigned long long)thread);
    CHECK(len + user.len <= THREADS_KEY_BYTES);
    memcpy(out, number, len);
    if (user.len > 0) memcpy(out + len, user.data, user.len);
    return (struct slice){out, len + user.len};
}

bool threads_item(const struct item_view *item, struct slice *user, bool *follows)
{
    const char *text = item->key.data, *slash = memchr(text, '/', item->key.len);
    if (slash == NULL) return false;
    *user = (struct slice){slash + 1, (size_t)(text + item->key.len - slash - 1)};
    *follows = slice_equal(item->value, slice_str("1"));
    return user->len > 0;
}

void followers_add(struct followers *followers, struct slice user)
{
    for (unsigned i = 0; i < followers->count; i++)
        if (slice_equal(followers->taking_part[i], user)) return;
    CHECK(followers->count < TAKING_PART_MAX);
    followers->taking_part[followers->count++] = user;
}

static void followers_ask(struct followers *followers);
static unsigned joining_find(const struct followers *followers, struct slice out[TAKING_PART_MAX]);

/* One who was to join has an attribute already. Reading again may not show it: only the first
 * ASKED_MAX are read. */
static void joining_rejected(struct followers *followers, unsigned place)
{
    struct slice joining[TAKING_PART_MAX];
    if (place >= joining_find(followers, joining)) return;
    for (unsigned i = 0; i < followers->count; i++)
        followers->stated[i] |= slice_equal(followers->taking_part[i], joining[place]);
}

static void joining_done(struct client_txn *request, int err, const struct outcome *outcome,
                         uint32_t after_ms)
{
    struct followers *followers = CONTAINER_OF(request, struct followers, joining);
    (void)after_ms;
    followers->joined = err == 0 && outcome->status == 0;
    if (err == 0 && outcome->status == ERR_REJECTED) joining_rejected(followers, outcome->failed);
    if (err == 0 || err == ERR_UNKNOWN)
        followers_ask(followers); /* Others may have come at the same time, or were it. */
    else
        followers->told(followers, err);
}

static void joining_write(struct followers *followers, const struct slice users[], unsigned count)
{
    char keys[TAKING_PART_MAX][THREADS_KEY_BYTES];
    struct txn_check checks[TAKING_PART_MAX];
    struct txn_set sets[TAKING_PART_MAX];
    for (unsigned i = 0; i < count; i++) {
        struct slice key = threads_key(keys[i], followers->thread, users[i]);
        checks[i] = (struct txn_check){.kind = TXN_IF_ABSENT, .key = key};
        sets[i] = (struct txn_set){.key = key, .value = slice_str("1")};
    }
    struct txn txn = {.stream = {followers->stream, followers->stream_len},
                      .checks = checks,
                      .checks_count = count,
                      .sets = sets,
                      .sets_count = count};
    followers->joining = (struct client_txn){.txn = &txn, .done = joining_done};
    client_txn(followers->client, &followers->joining);
}

/* Who takes part and is not among those asked for: they never said whether they follow. */
static unsigned joining_find(const struct followers *followers, struct slice out[TAKING_PART_MAX])
{
    const struct store_query *query = &followers->request.query;
    struct reader r = reader_of(buf_bytes(&query->rows));
    unsigned count = 0;
    for (unsigned i = 0; i < followers->count; i++)
        if (!followers->stated[i]) out[count++] = followers->taking_part[i];
    for (uint32_t i = 0; i < query->rows_count && !r.failed; i++) {
        struct item_view item;
        struct slice user;
        bool follows;
        item_decode(&r, &item);
        if (r.failed || !threads_item(&item, &user, &follows)) continue;
        /* From the end: what takes its place was seen. */
        for (unsigned k = count; k-- > 0;)
            if (slice_equal(out[k], user)) out[k] = out[--count];
    }
    return count;
}

unsigned followers_all(const struct followers *followers, struct slice out[FOLLOWERS_MAX + 1])
{
    const struct store_query *query = &followers->request.query;
    struct reader r = reader_of(buf_bytes(&query->rows));
    unsigned count = 0, others = 0;
    for (uint32_t i = 0; i < query->rows_count && !r.failed; i++) {
        struct item_view item;
        struct slice user;
        bool follows;
        item_decode(&r, &item);
        if (r.failed || !threads_item(&item, &user, &follows) || !follows) continue;
        bool other = !slice_equal(user, followers->taking_part[0]);
        if (!other || others++ < FOLLOWERS_MAX) out[count++] = user;
    }
    return count;
}

static void mentions_follow(struct followers *followers)
{
    struct slice users[FOLLOWERS_MAX + 1];
    unsigned count = followers_all(followers, users);
    for (unsigned i = 0; i < count; i++)
        if (!slice_equal(users[i], followers->taking_part[0]))
            mentions_add(followers->mentions, users[i]);
}

static void followers_known(struct client_query *request, int err)
{
    struct followers *followers = CONTAINER_OF(request, struct followers, request);
    struct slice joining[TAKING_PART_MAX];
    if (err != 0 && err != ERR_NO_STREAM) {
        followers->told(followers, err);
        return;
    }
    unsigned count = joining_find(followers, joining);
    if (count == 0 || followers->joined) {
        mentions_follow(followers);
        followers->told(followers, 0);
    } else if (followers->tries_count++ < TRIES_MAX) {
        joining_write(followers, joining, count);
    } else {
        followers->told(followers, ERR_BUSY);
    }
}

static void followers_ask(struct followers *followers)
{
    struct client_query *request = &followers->request;
    buf_free(&request->query.rows);
    *request = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = {followers->stream, followers->stream_len},
                  .prefix = threads_key(followers->key, followers->thread, (struct slice){NULL, 0}),
                  .limit_count = ASKED_MAX,
                  .limit_bytes = ASKED_BYTES},
        .deadline_ms = followers->stored ? STORED_MS : 0,
        .done = followers_known,
    };
    client_query(followers->client, request);
}

void followers_tell(struct followers *followers, struct slice chat, seq_t thread)
{
    followers->stream_len = (uint8_t)threads_stream(followers->stream, chat).len;
    followers->thread = thread;
    followers_ask(followers);
}

void followers_again(struct followers *followers)
{
    followers->before = followers->request.query.rows;
    followers->request.query.rows = (struct buf){0};
    followers->joined = followers->stored = true;
    followers_ask(followers);
}

void followers_free(struct followers *followers)
{
    buf_free(&followers->before);
    buf_free(&followers->request.query.rows);
}
