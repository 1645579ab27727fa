/* chatd/live/visibility.c -- see visibility.h.
 *
 * The viewer is the user who makes the request, and their groups are in memory. For each other
 * user, the check reads that user's groups until it finds one of the viewer's. If it finds none, it
 * reads the viewer's role, because administrators see everybody. */
#include "chatd/live/visibility.h"

#include "chatd/db/rank.h"
#include "chatd/worker.h"

enum {
    VISIBLE_PAGE = 500, /* The number of groups per read, which is about 30 KB. */
    VISIBLE_PAGE_BYTES = 64 * 1024,
    WAIT_MS = 20, /* Poll interval while a newly connected user's chat list loads. */
    WAITS_MAX = 250,
};

bool visibility_unrestricted(const struct session *session)
{
    return org_open_to_all(session->worker) && !session->person->guest.is;
}

bool require_non_guest(const struct session *session, struct fault *fault)
{
    return !session->person->guest.is ||
           fault_set(fault, FAULT_DENIED, "guests are not allowed to do this") == 0;
}

/* Look up the viewer's cached state. The pointer is valid only until the task next waits. */
static const struct person *find_viewer(struct worker *worker, struct slice by)
{
    struct person *person;
    HASH_FIND(hh, worker->people, by.data, by.len, person);
    return person;
}

/* Wait until the organization's visibility setting has loaded. Sets *all if the user `by` sees
 * everybody. Otherwise, also waits until that user's chat list has loaded. */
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

/* Look for one of the viewer's groups in another user's list. `query` holds the first page of that
 * list. */
static int shares_group(struct task *task, struct worker *worker, struct slice by,
                        enum visibility_scope scope, struct store_query *query, bool *shares)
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
                      (listing.member || scope == VISIBLE_EVER) &&
                      person_chat_find(viewer, chat) != NULL;
        }
        if (*shares || !query->more) return 0;
        int err = db_query(task, query);
        if (err != 0) return err;
    }
}

/* Check the visibility of up to DB_PARALLEL_MAX users, reading their first pages in parallel. */
static int check_batch(struct task *task, struct worker *worker, struct slice by,
                       const struct slice users[], size_t count, enum visibility_scope scope,
                       bool seen[])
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
                                          slice_str(USER_GROUPS), VISIBLE_PAGE);
        queries[asked++].limit_bytes = VISIBLE_PAGE_BYTES;
    }
    db_query_all(task, queries, errs, asked);
    const struct task_block *mark = task_mark(task);
    for (size_t i = 0, at = 0; i < count; i++) {
        if (seen[i]) continue;
        int err = errs[at] != 0 ? errs[at]
                                : shares_group(task, worker, by, scope, &queries[at], &seen[i]);
        if (err != 0 && err != ERR_NO_STREAM) return err;
        task_free_since(task, mark);
        at++;
    }
    return 0;
}

int visibility_check(struct task *task, struct worker *worker, struct slice by,
                     const struct slice users[], size_t count, enum visibility_scope scope,
                     bool seen[])
{
    bool all;
    int err = wait_for_viewer(task, worker, by, &all);
    const struct task_block *mark = task_mark(task);
    for (size_t at = 0; at < count && !all && err == 0; at += DB_PARALLEL_MAX) {
        size_t batch = count - at < DB_PARALLEL_MAX ? count - at : DB_PARALLEL_MAX;
        err = check_batch(task, worker, by, users + at, batch, scope, seen + at);
        task_free_since(task, mark);
    }
    if (err == 0 && !all && memchr(seen, false, count) != NULL) err = rank_is_admin(task, by, &all);
    if (all) memset(seen, true, count);
    return err;
}
