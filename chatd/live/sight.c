/* chatd/live/sight.c -- see sight.h. Calls person, rank and the log client.
 *
 * The groups of who asks are in memory; of each of the others they are read until one is common.
 * Who is left over is seen by administrators alone: so that is asked last, and seldom. */
#include "chatd/live/sight.h"

#include <stdlib.h>

#include "chatd/db/rank.h"
#include "chatd/worker.h"

enum {
    SIGHT_PAGE = 500, /* Groups in one read: 30 KB. */
    SIGHT_PAGE_BYTES = 64 * 1024,
    WAIT_MS = 20,    /* For the list of somebody who came a moment ago, */
    WAITS_MAX = 250, /* so often. */
};

struct sight_one {
    struct client_query query;
    struct sight_asked *asked;
    char stream[USER_STREAM_BYTES], after[CHAT_KEY_BYTES];
    uint8_t stream_len, after_len;
    bool seen;
};

struct sight_asked {
    struct worker *worker;
    void (*done)(void *arg, int err, const bool seen[]);
    void *arg;
    enum sight sight;
    bool guest;
    struct env_timer wait;
    unsigned waits_count;
    struct sight_asked *next; /* Of those that wait. */
    struct rank_ask rank;
    size_t count, pending_count;
    int err;
    char by[ID_BYTES_MAX];
    uint8_t by_len;
    struct sight_one ones[];
};

static void sight_end(struct sight_asked *asked)
{
    bool *seen = mem_zero(asked->count * sizeof(bool));
    for (size_t i = 0; i < asked->count; i++)
        seen[i] = asked->ones[i].seen;
    asked->done(asked->arg, asked->err, seen);
    free(seen);
    free(asked);
}

static void rank_told(struct rank_ask *ask, int err, bool admin)
{
    struct sight_asked *asked = CONTAINER_OF(ask, struct sight_asked, rank);
    asked->err = err;
    for (size_t i = 0; i < asked->count; i++)
        asked->ones[i].seen |= admin;
    sight_end(asked);
}

static void one_end(struct sight_asked *asked)
{
    bool all = true;
    if (--asked->pending_count > 0) return;
    for (size_t i = 0; i < asked->count; i++)
        all = all && asked->ones[i].seen;
    if (all || asked->err != 0) {
        sight_end(asked);
        return;
    }
    asked->rank.told = rank_told;
    rank_ask(&asked->rank, asked->worker->client, (struct slice){asked->by, asked->by_len}, 0);
}

/* ---- the groups of one ---- */

static void groups_read(struct sight_one *one);

static const struct person *person_of(const struct sight_asked *asked)
{
    struct person *person;
    HASH_FIND(hh, asked->worker->people, asked->by, asked->by_len, person);
    return person;
}

/* Whether one of the groups in rows is common; the last key read is in one->after. */
static bool groups_common(struct sight_one *one, const struct person *person)
{
    struct reader r = reader_of(buf_bytes(&one->query.query.rows));
    struct item_view item;
    struct listing listing;
    struct slice chat;
    while (reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed || item.key.len > sizeof(one->after)) break;
        memcpy(one->after, item.key.data, item.key.len);
        one->after_len = (uint8_t)item.key.len;
        if (!key_strip(item.key, USER_CHAT, &chat) || listing_decode(item.value, &listing) != 0)
            continue;
        bool member = listing.member || one->asked->sight == SIGHT_EVER;
        if (member && person_chat_find(person, chat) != NULL) return true;
    }
    return false;
}

static void groups_told(struct client_query *query, int err)
{
    struct sight_one *one = CONTAINER_OF(query, struct sight_one, query);
    struct sight_asked *asked = one->asked;
    const struct person *person = person_of(asked);
    if (err == 0 && person == NULL) err = ERR_CANCELED; /* Their last session ended. */
    one->seen = err == 0 && groups_common(one, person);
    bool more = err == 0 && !one->seen && query->query.more;
    buf_free(&query->query.rows);
    if (more) {
        groups_read(one);
        return;
    }
    if (err != 0 && err != ERR_NO_STREAM) asked->err = err;
    one_end(asked);
}

static void groups_read(struct sight_one *one)
{
    one->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                 .stream = {one->stream, one->stream_len},
                                                 .prefix = slice_str(USER_GROUPS),
                                                 .after = {one->after, one->after_len},
                                                 .limit_count = SIGHT_PAGE,
                                                 .limit_bytes = 64 * 1024},
                                       .done = groups_told};
    client_query(one->asked->worker->client, &one->query);
}

/* ---- asking ---- */

/* Without reading anything. */
static bool sees(const struct sight_asked *asked, const struct person *person,
                 const struct sight_one *one)
{
    char chat[CHAT_BYTES_MAX];
    struct slice by = {asked->by, asked->by_len};
    struct slice user = {one->stream + 2, (size_t)one->stream_len - 2};
    return slice_equal(by, user) || person_chat_find(person, chat_direct(by, user, chat)) != NULL;
}

static void sight_begin(struct sight_asked *asked, const struct person *person)
{
    asked->pending_count = asked->count + 1; /* One for this function. */
    for (size_t i = 0; i < asked->count; i++) {
        struct sight_one *one = &asked->ones[i];
        one->seen = sees(asked, person, one);
        if (one->seen)
            asked->pending_count--;
        else
            groups_read(one);
    }
    one_end(asked);
}

/* Until it is known what the organisation lets people see, and the list of who asks. */
static bool waits(struct sight_asked *asked, const struct person *person)
{
    struct org *org = &asked->worker->org;
    bool known =
        org->known && ((!org->shared && !asked->guest) || person == NULL || person->loaded);
    return !known && ++asked->waits_count < WAITS_MAX;
}

static void wait_over(struct env_timer *timer)
{
    struct sight_asked *asked = CONTAINER_OF(timer, struct sight_asked, wait);
    struct worker *worker = asked->worker;
    const struct person *person = person_of(asked);
    if (waits(asked, person)) {
        env_timer_start(worker->env, timer, WAIT_MS);
        return;
    }
    struct sight_asked **at = &worker->org.waiting;
    while (*at != asked)
        at = &(*at)->next;
    *at = asked->next;
    bool all = org_open_to_all(worker) && !asked->guest;
    if (!all && person != NULL && person->loaded && worker->org.known) {
        sight_begin(asked, person);
        return;
    }
    for (size_t i = 0; i < asked->count; i++)
        asked->ones[i].seen = all;
    if (!all) asked->err = person == NULL ? ERR_CANCELED : ERR_NO_LEADER;
    sight_end(asked);
}

bool sight_open(const struct session *session)
{
    return org_open_to_all(session->worker) && !session->person->guest.is;
}

bool sight_beyond_groups(const struct session *session, struct fault *fault)
{
    return !session->person->guest.is ||
           fault_set(fault, FAULT_DENIED, "guests may not do this") == 0;
}

void sights_stop(struct worker *worker)
{
    struct sight_asked *asked;
    while ((asked = worker->org.waiting) != NULL) {
        worker->org.waiting = asked->next;
        env_timer_stop(worker->env, &asked->wait);
        asked->err = ERR_CANCELED;
        sight_end(asked);
    }
}

void sight_ask(struct worker *worker, struct slice by, const struct slice users[], size_t count,
               enum sight sight, void (*done)(void *arg, int err, const bool seen[]), void *arg)
{
    struct sight_asked *asked = mem_zero(sizeof(*asked) + count * sizeof(asked->ones[0]));
    CHECK(count > 0);
    asked->worker = worker;
    asked->done = done;
    asked->arg = arg;
    asked->sight = sight;
    asked->count = count;
    memcpy(asked->by, by.data, by.len);
    asked->by_len = (uint8_t)by.len;
    const struct person *person = person_of(asked);
    asked->guest = person != NULL && person->guest.is;
    for (size_t i = 0; i < count; i++) {
        asked->ones[i].asked = asked;
        asked->ones[i].stream_len = (uint8_t)user_stream(asked->ones[i].stream, users[i]).len;
    }
    asked->next = worker->org.waiting;
    worker->org.waiting = asked;
    env_timer_init(&asked->wait, wait_over);
    env_timer_start(worker->env, &asked->wait, 0);
}

/* ---- from a task ---- */

/* Look it up again after every wait. */
static const struct person *find_viewer(struct worker *worker, struct slice by)
{
    struct person *person;
    HASH_FIND(hh, worker->people, by.data, by.len, person);
    return person;
}

/* Wait until the organization's setting is known, and the viewer's chat list if that is needed.
 * *all: the viewer sees everybody. */
static int wait_for_viewer(struct task *task, struct worker *worker, struct slice by, bool *all)
{
    const struct person *viewer = find_viewer(worker, by);
    bool guest = viewer != NULL && viewer->guest.is;
    for (unsigned waits = 1;; waits++) {
        *all = org_open_to_all(worker) && !guest;
        if (*all || (worker->org.known && viewer != NULL && viewer->loaded)) return 0;
        if (viewer == NULL && (worker->org.known || waits == WAITS_MAX)) return ERR_CANCELED;
        int err = waits == WAITS_MAX ? ERR_NO_LEADER : task_sleep(task, WAIT_MS);
        if (err != 0) return err;
        viewer = find_viewer(worker, by);
    }
}

/* Look for one of the viewer's groups in another user's list. query holds its first page. */
static int shares_group(struct task *task, struct worker *worker, struct slice by, enum sight sight,
                        struct store_query *query, bool *shares)
{
    for (;;) {
        const struct person *viewer = find_viewer(worker, by);
        struct slice rows = buf_bytes(&query->rows), chat;
        struct listing listing;
        if (viewer == NULL) return ERR_CANCELED;
        for (struct item_view item; !*shares && next_item(&rows, &item);) {
            query->after = item.key;
            *shares = key_strip(item.key, USER_CHAT, &chat) &&
                      listing_decode(item.value, &listing) == 0 &&
                      (listing.member || sight == SIGHT_EVER) &&
                      person_chat_find(viewer, chat) != NULL;
        }
        if (*shares || !query->more) return 0;
        int err = db_query(task, query);
        if (err != 0) return err;
    }
}

/* At most DB_PARALLEL_MAX users, whose first pages are read in parallel. */
static int check_batch(struct task *task, struct worker *worker, struct slice by,
                       const struct slice users[], size_t count, enum sight sight, bool seen[])
{
    struct store_query queries[DB_PARALLEL_MAX];
    int errs[DB_PARALLEL_MAX];
    size_t asked = 0;
    const struct person *viewer = find_viewer(worker, by);
    if (viewer == NULL) return ERR_CANCELED;
    for (size_t i = 0; i < count; i++) {
        char chat[CHAT_BYTES_MAX];
        seen[i] = slice_equal(by, users[i]) ||
                  person_chat_find(viewer, chat_direct(by, users[i], chat)) != NULL;
        if (seen[i]) continue;
        queries[asked] = query_attributes(db_name(task, USER_STREAM, users[i]),
                                          slice_str(USER_GROUPS), SIGHT_PAGE);
        queries[asked++].limit_bytes = SIGHT_PAGE_BYTES;
    }
    db_query_all(task, queries, errs, asked);
    const struct task_block *mark = task_mark(task);
    for (size_t i = 0, at = 0; i < count; i++) {
        if (seen[i]) continue;
        int err = errs[at] != 0 ? errs[at]
                                : shares_group(task, worker, by, sight, &queries[at], &seen[i]);
        if (err != 0 && err != ERR_NO_STREAM) return err;
        task_free_since(task, mark);
        at++;
    }
    return 0;
}

int sight_check(struct task *task, struct worker *worker, struct slice by,
                const struct slice users[], size_t count, enum sight sight, bool seen[])
{
    bool all;
    int err = wait_for_viewer(task, worker, by, &all);
    const struct task_block *mark = task_mark(task);
    for (size_t at = 0; at < count && !all && err == 0; at += DB_PARALLEL_MAX) {
        size_t batch = count - at < DB_PARALLEL_MAX ? count - at : DB_PARALLEL_MAX;
        err = check_batch(task, worker, by, users + at, batch, sight, seen + at);
        task_free_since(task, mark);
    }
    if (err == 0 && !all && memchr(seen, false, count) != NULL) err = rank_is_admin(task, by, &all);
    if (all) memset(seen, true, count);
    return err;
}
