/* chatd/live/direct.c -- see direct.h. Calls block, lists, visibility and the log client. */
#include "chatd/live/direct.h"

#include <stdlib.h>

#include "chatd/db/lists.h"
#include "chatd/live/block.h"
#include "chatd/live/visibility.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

enum { ATTEMPTS_MAX = 3 }; /* Of a making whose outcome is not known: twice is once. */
enum { CHECK_BLOCK };      /* Its place among the checks. */

/* One request at a time per chat; it outlives nothing: the worker waits for its client. */
struct direct_make {
    struct client_txn request;
    struct direct *direct;
    unsigned attempts_count;
    struct budget_waiter place; /* Limits the stacks that one user's visibility checks take. */
    struct slice by, other;     /* In direct->chat. */
    bool allows_unknown;
};

static void make_send(struct direct_make *make);

static void direct_end(struct direct *direct, int err)
{
    struct direct_waiter *waiter = direct->waiters, *next;
    direct->waiters = NULL;
    direct->waiters_end = &direct->waiters;
    direct->there = err == 0;
    if (err != 0) HASH_DELETE(hh, direct->worker->directs, direct);
    for (; waiter != NULL; waiter = next) {
        next = waiter->next;
        waiter->ready(waiter, err);
    }
    if (err != 0) free(direct);
}

static void lists_done(void *arg, int err)
{
    direct_end(arg, err);
}

static void make_done(struct client_txn *request, int err, const struct outcome *outcome,
                      uint32_t after_ms)
{
    struct direct_make *make = CONTAINER_OF(request, struct direct_make, request);
    struct direct *direct = make->direct;
    struct slice chat = {direct->chat, direct->chat_len};
    struct list_entry entries[2] = {{.listing.member = true}, {.listing.member = true}};
    (void)after_ms;
    if (err == ERR_UNKNOWN && make->attempts_count < ATTEMPTS_MAX) {
        make_send(make);
        return;
    }
    free(make);
    if (err != 0) {
        direct_end(direct, err);
        return;
    }
    /* Rejected: one has blocked the other, and so it comes into nobody's list; or somebody made it
     * before. */
    if (outcome->status == ERR_REJECTED && outcome->failed == CHECK_BLOCK) {
        direct_end(direct, ERR_PERM);
        return;
    }
    CHECK(chat_parse(chat, &entries[0].user, &entries[1].user) == CHAT_DIRECT);
    size_t count = slice_equal(entries[0].user, entries[1].user) ? 1 : 2;
    lists_write(direct->worker->client, chat, entries, count, lists_done, direct);
}

static void make_send(struct direct_make *make)
{
    struct direct *direct = make->direct;
    struct slice chat = {direct->chat, direct->chat_len}, a, b;
    char key_a[CHAT_KEY_BYTES], key_b[CHAT_KEY_BYTES];
    CHECK(chat_parse(chat, &a, &b) == CHAT_DIRECT);
    struct slice role = slice_str(role_name(ROLE_MEMBER));
    struct txn_check checks[] = {[CHECK_BLOCK] = BLOCK_CHECK, {.kind = TXN_IF_STREAM_ABSENT}};
    struct txn_set sets[] = {
        {.key = slice_str(CHAT_KIND), .value = slice_str(KIND_DIRECT)},
        {.key = KEY_IN(key_a, CHAT_MEMBER, a), .value = role, .flags = TXN_SET_STAMP},
        {.key = KEY_IN(key_b, CHAT_MEMBER, b), .value = role, .flags = TXN_SET_STAMP},
    };
    struct txn txn = {.stream = chat,
                      .checks = checks,
                      .checks_count = ARRAY_COUNT(checks),
                      .sets = sets,
                      .sets_count = slice_equal(a, b) ? 2 : 3};
    make->attempts_count++;
    make->request = (struct client_txn){.txn = &txn, .done = make_done};
    client_txn(direct->worker->client, &make->request);
}

bool direct_allows_unknown(const struct session *session)
{
    return session->errand || session->access.credential.kind == CREDENTIAL_TOKEN;
}

/* A direct chat in the user's list proves nothing, because anyone may have addressed that id. */
int direct_find_user(struct task *task, struct slice user)
{
    struct store_query query = query_attributes(db_name(task, USER_STREAM, user), slice_str(""), 1);
    struct item_view first;
    int err = db_query(task, &query);
    struct slice rows = buf_bytes(&query.rows);
    if (err == 0 && next_item(&rows, &first) && slice_starts(first.key, USER_CHAT DIRECT_STREAM)) {
        query.after = slice_str(USER_CHAT DIRECT_STREAM "\x7f"); /* After all ids. */
        err = db_query(task, &query);
    }
    return err == ERR_NO_STREAM || (err == 0 && query.rows_count == 0) ? ERR_NOT_FOUND : err;
}

/* The recipient of an existing chat needs no check: it may have begun the chat over HTTP. */
static int check_recipient(struct task *task, const struct direct_make *make)
{
    struct store_query query = {.kind = STORE_HEAD,
                                .stream = {make->direct->chat, make->direct->chat_len}};
    int err = db_query(task, &query);
    return err == ERR_NO_STREAM ? direct_find_user(task, make->other) : err;
}

static void make_if_visible(struct task *task, void *arg)
{
    struct direct_make *make = arg;
    struct direct *direct = make->direct;
    bool seen = false;
    int err = task_sleep(task, 0); /* No waiter is called before direct_ensure has returned. */
    if (err == 0)
        err = visibility_check(task, direct->worker, make->by, &make->other, 1, VISIBLE_NOW, &seen);
    if (err == 0 && seen && !make->allows_unknown) err = check_recipient(task, make);
    budget_leave(&make->place);
    if (err == 0 && seen) {
        make_send(make);
        return;
    }
    free(make);
    direct_end(direct, err == 0 ? ERR_PERM : err);
}

static void place_taken(struct budget_waiter *place)
{
    struct direct_make *make = CONTAINER_OF(place, struct direct_make, place);
    task_start(task_create(&make->direct->worker->scheduler), make_if_visible, make);
}

static void direct_begin(struct direct *direct, const struct session *session)
{
    struct slice by = session_user(session);
    struct worker *worker = direct->worker;
    struct slice chat = {direct->chat, direct->chat_len}, a, b;
    CHECK(chat_parse(chat, &a, &b) == CHAT_DIRECT);
    bool first = slice_equal(a, by);
    struct direct_make *make = mem_alloc(sizeof(*make));
    *make = (struct direct_make){.direct = direct, .by = first ? a : b, .other = first ? b : a};
    make->allows_unknown = direct_allows_unknown(session);
    struct person *person;
    HASH_FIND(hh, worker->people, by.data, by.len, person);
    if (make->allows_unknown && org_open_to_all(worker) && (person == NULL || !person->guest.is))
        make_send(make);
    else
        budget_take(budgets_payer(&worker->budgets), POOL_REQUESTS, &make->place, place_taken);
}

/* Forget the oldest that nobody waits for. */
static void directs_bound(struct worker *worker)
{
    struct direct *oldest = worker->directs;
    if (HASH_COUNT(worker->directs) < DIRECTS_MAX || !oldest->there) return;
    HASH_DELETE(hh, worker->directs, oldest);
    free(oldest);
}

bool direct_ensure(const struct session *session, struct slice chat, struct direct_waiter *waiter)
{
    struct worker *worker = session->worker;
    struct direct *direct;
    HASH_FIND(hh, worker->directs, chat.data, chat.len, direct);
    if (direct != NULL && direct->there) return true;
    bool begin = direct == NULL;
    if (begin) {
        directs_bound(worker);
        direct = mem_zero(sizeof(*direct));
        direct->worker = worker;
        memcpy(direct->chat, chat.data, chat.len);
        direct->chat_len = (uint8_t)chat.len;
        direct->waiters_end = &direct->waiters;
        HASH_ADD_KEYPTR(hh, worker->directs, direct->chat, direct->chat_len, direct);
    }
    waiter->next = NULL;
    *direct->waiters_end = waiter;
    direct->waiters_end = &waiter->next;
    if (begin) direct_begin(direct, session);
    return false;
}

void directs_destroy(struct worker *worker)
{
    struct direct *direct, *next;
    HASH_ITER(hh, worker->directs, direct, next)
    {
        CHECK(direct->waiters == NULL);
        HASH_DELETE(hh, worker->directs, direct);
        free(direct);
    }
}
