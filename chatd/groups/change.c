/* chatd/groups/change.c -- see change.h.
 *
 * The room is what this worker knows of the chat. It may be behind: so the chat's head is read
 * first, and the room is waited for. What changes between that and the commit point has the
 * transaction rejected; then it is judged again. */
#include "chatd/groups/change.h"

#include <stdlib.h>

#include "chatd/db/directory.h"
#include "chatd/db/lists.h"
#include "chatd/groups/group_txn.h"
#include "chatd/live/block.h"
#include "chatd/live/sight.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

enum {
    /* An attempt fails only when another change of the members came first. Near a limit, all
     * changes of a connection compete. */
    ATTEMPTS_MAX = CHANGES_MAX + 5,
    /* More members than can be on their way into one group at a time. */
    JOINING_MAX = 4 * CHANGES_MAX * CHANGE_USERS_MAX,
};

static void change_loaded(struct room_waiter *waiter, int err);

struct change *change_make(struct session *session, struct op *op, const struct change_kind *kind,
                           const struct slice users[], size_t count)
{
    size_t bytes = count * sizeof(struct subject);
    for (size_t i = 0; i < count; i++)
        bytes += users[i].len;
    struct change *change = mem_zero(sizeof(*change) + bytes);
    call_begin(&change->call, session, op->id);
    session->calls.changes_count++;
    change->waiter.ready = change_loaded;
    change->kind = kind;
    /* Each subject's block list and chat list are read, and the chat list is written. */
    uint32_t moved = kind->moves == MOVES_NOBODY ? 0 : (uint32_t)count;
    change->deposit =
        budget_deposit(session->budget, (struct client_usage){.reads = 2 * moved, .writes = moved});
    change->user_len = session->who.user_len;
    memcpy(change->user, session->who.user, session->who.user_len);
    char *at = (char *)&change->subjects[count];
    for (size_t i = 0; i < count; i++) {
        memcpy(at, users[i].data, users[i].len);
        change->subjects[i] = (struct subject){.name = {at, users[i].len}, .concerned = true};
        at += users[i].len;
    }
    change->subjects_count = count;
    return change;
}

/* ---- the answer ---- */

/* Before it is answered, which parts it from the session. */
static void change_leave(struct change *change)
{
    if (change->call.session != NULL) change->call.session->calls.changes_count--;
}

static void change_end(struct change *change, int err)
{
    if (change->kind->ended != NULL) change->kind->ended(change, err);
    budget_refund(change->deposit);
    buf_free(&change->head.query.rows);
    free(change->title);
    free(change->settings);
    free(change);
}

static void fault_more(struct change *change, const struct fault *fault, struct buf *more)
{
    change_leave(change);
    call_fault_more(&change->call, fault, buf_bytes(more));
    buf_free(more);
    change_end(change, fault->kind == FAULT_UNKNOWN ? ERR_UNKNOWN : ERR_REJECTED);
}

void change_fault(struct change *change, const struct fault *fault)
{
    fault_more(change, fault, &(struct buf){0});
}

static void change_err(struct change *change, int err)
{
    struct fault fault = fault_from_err(err);
    change_fault(change, &fault);
}

static void change_ok(struct change *change)
{
    struct buf ok = {0};
    out_object(&ok);
    if (change->kind->answer != NULL) change->kind->answer(change, &ok);
    out_key_uint(&ok, "seq", change->seq);
    out_object_end(&ok);
    change_leave(change);
    call_ok(&change->call, &ok);
    change_end(change, 0);
}

/* ---- what follows the transaction: lists, then the directory ---- */

static void directory_done(void *arg, int err)
{
    struct change *change = arg;
    if (err == 0)
        change_ok(change);
    else
        change_err(change, err == ERR_NO_LEADER || err == ERR_BUSY ? ERR_UNKNOWN : err);
}

static void lists_done(void *arg, int err)
{
    struct change *change = arg;
    if (err == 0 && change->open)
        directory_update(change->call.worker->client, change_chat(change), directory_done, change);
    else
        directory_done(change, err);
}

static void change_lists(struct change *change)
{
    struct list_entry entries[CHANGE_USERS_MAX + 1];
    size_t count = 0;
    for (size_t i = 0; i < change->subjects_count; i++)
        if (change->subjects[i].listed)
            entries[count++] =
                (struct list_entry){change->subjects[i].name, change->subjects[i].listing};
    if (change->kind->moves != MOVES_NOBODY && count > 0)
        lists_write(change->call.worker->client, change_chat(change), entries, count, lists_done,
                    change);
    else
        lists_done(change, 0);
}

/* Whoever was concerned is listed as of its event. */
void change_committed(struct change *change, const struct outcome *outcome)
{
    if (outcome->last != 0) change->seq = outcome->last; /* Else it wrote no event. */
    change->version = outcome->version;
    for (size_t i = 0; i < change->subjects_count; i++) {
        struct subject *subject = &change->subjects[i];
        if (!subject->concerned) continue;
        subject->listing = (struct listing){change->kind->moves == MOVES_IN, outcome->last};
        if (subject->listing.member) subject->listed = true;
    }
    change_lists(change);
}

/* ---- the transaction ---- */

void change_send(struct change *change, struct parts *parts,
                 void (*done)(struct client_txn *, int, const struct outcome *, uint32_t))
{
    struct txn txn = {.stream = change_chat(change),
                      .checks = parts->checks,
                      .checks_count = parts->checks_count,
                      .sets = parts->sets,
                      .sets_count = parts->sets_count,
                      .advances = parts->advances,
                      .advances_count = parts->advances_count,
                      .records = parts->records,
                      .records_count = parts->records_count};
    change->request = (struct client_txn){.txn = &txn, .done = done};
    client_txn(change->call.worker->client, &change->request);
    for (unsigned i = 0; i < parts->records_count; i++)
        buf_free(&parts->payloads[i]);
    buf_free(&parts->value);
    free(parts);
}

static void change_done(struct client_txn *request, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct change *change = CONTAINER_OF(request, struct change, request);
    struct session *session = change->call.session;
    struct seat *seat = session == NULL ? NULL : seat_find(session, change_chat(change));
    struct fault fault = {.kind = FAULT_NOLEADER};
    struct buf more = {0};
    (void)after_ms;
    if (err == 0 && outcome->status == 0) {
        change_committed(change, outcome);
        return;
    }
    bool rejected = err == 0 && outcome->status == ERR_REJECTED;
    if (rejected && change->kind->missed != NULL &&
        change->kind->missed(change, outcome, &fault, &more)) {
        fault_more(change, &fault, &more);
        return;
    }
    if (err != 0)
        fault = fault_from_err(err);
    else if (outcome->status == ERR_NO_STREAM)
        fault.kind = FAULT_NOCHAT;
    else if (seat != NULL && ++change->attempts_count < ATTEMPTS_MAX) {
        /* The chat is not what the room knew: it hears of it any moment. */
        room_when_changed(seat->room, outcome->version, &change->waiter);
        return;
    }
    change_fault(change, &fault);
}

/* ---- judging ---- */

/* How the subjects are listed, as the room is. Whoever was a member has marks there still; others
 * do not learn of the chat. */
static void subjects_look(struct change *change, struct room *room)
{
    for (size_t i = 0; i < change->subjects_count; i++) {
        struct subject *subject = &change->subjects[i];
        const struct room_member *there = room_member_find(room, subject->name);
        bool member = there != NULL && there->member;
        subject->concerned = false;
        subject->listed = room_was_member(there);
        subject->listing = (struct listing){member, member ? there->value.joined : room->head.last};
    }
}

bool change_outranks(const struct change *change, struct room *room, struct fault *fault)
{
    enum role role = room_role(room, change_user(change));
    for (size_t i = 0; i < change->subjects_count; i++)
        if (room_role(room, change->subjects[i].name) >= role)
            return fault_set(fault, FAULT_DENIED, "this takes a higher role than theirs") == 0;
    return true;
}

bool change_members(const struct change *change, struct fault *fault)
{
    for (size_t i = 0; i < change->subjects_count; i++) {
        const struct subject *subject = &change->subjects[i];
        if (!subject->listing.member)
            return fault_set(fault, FAULT_FIELD, "%.*s is no member", (int)subject->name.len,
                             (const char *)subject->name.data) == 0;
    }
    return true;
}

bool change_fits(struct change *change, const struct room *room, struct fault *fault)
{
    struct worker *worker = change->call.worker;
    const struct front_limits *limits = &worker->front->config->limits;
    uint64_t members = room == NULL ? 0 : room->members_count, new_bots = 0;
    for (size_t i = 0; i < change->subjects_count; i++) {
        members += change->subjects[i].concerned;
        new_bots += change->subjects[i].concerned && id_is_bot(change->subjects[i].name);
    }
    bool bots_limited = limits->bots > 0 && new_bots > 0;
    change->crowded =
        bots_limited || (limits->members > 0 && members + JOINING_MAX > limits->members);
    if (limits->members > 0 && members > limits->members) {
        worker->stats.quotas[QUOTA_MEMBERS]++;
        return fault_set(fault, FAULT_QUOTA, "a group may have %llu members",
                         (unsigned long long)limits->members) == 0;
    }
    if (bots_limited && (room == NULL ? 0 : room->usage.bots_count) + new_bots > limits->bots) {
        worker->stats.quotas[QUOTA_BOTS]++;
        return fault_set(fault, FAULT_QUOTA, "a group may have %llu bots and webhooks",
                         (unsigned long long)limits->bots) == 0;
    }
    return true;
}

bool change_take_adds(struct change *change, struct fault *fault)
{
    struct slice user = change_user(change);
    for (size_t i = 0; i < change->subjects_count && !change->adds_taken; i++) {
        const struct subject *subject = &change->subjects[i];
        if (subject->concerned && !slice_equal(subject->name, user) &&
            !quota_add(change->call.worker, user, subject->name, fault))
            return false;
    }
    change->adds_taken = true;
    return true;
}

static void change_try(struct change *change, struct room *room)
{
    struct fault fault = {0};
    change->seq = room->head.last;
    subjects_look(change, room);
    switch (change->kind->judge(change, room, &fault)) {
        case CHANGE_REFUSED:
            change_fault(change, &fault);
            return;
        case CHANGE_DONE:
            change_lists(change);
            return;
        case CHANGE_ASKS:
            return;
        case CHANGE_GO:
            break;
    }
    struct parts *parts = mem_zero(sizeof(*parts));
    change->kind->write(change, room, parts);
    change_send(change, parts, change_done);
}

static void change_loaded(struct room_waiter *waiter, int err)
{
    struct change *change = CONTAINER_OF(waiter, struct change, waiter);
    struct session *session = change->call.session;
    struct seat *seat = session == NULL ? NULL : seat_find(session, change_chat(change));
    if (err == 0 && seat != NULL)
        change_try(change, seat->room);
    else
        change_err(change, err != 0 ? err : ERR_CANCELED);
}

/* The room may be behind: what was acknowledged before, wherever, is decided upon. */
static void change_looked(struct client_query *request, int err)
{
    struct change *change = CONTAINER_OF(request, struct change, head);
    struct session *session = change->call.session;
    struct seat *seat = session == NULL ? NULL : seat_find(session, change_chat(change));
    struct fault fault = {.kind = FAULT_NOCHAT};
    if (err == 0 && seat != NULL)
        room_when_changed(seat->room, request->query.head.version, &change->waiter);
    else if (err == ERR_NO_STREAM)
        change_fault(change, &fault);
    else
        change_err(change, err != 0 ? err : ERR_CANCELED);
}

static void look(struct change *change, struct store_query query)
{
    query.stream = change_chat(change);
    change->head = (struct client_query){.query = query, .done = change_looked};
    client_query(change->call.worker->client, &change->head);
}

void change_again(struct change *change, int err)
{
    if (err == 0)
        look(change, (struct store_query){.kind = STORE_HEAD});
    else
        change_err(change, err);
}

void change_look(struct change *change, struct store_query query)
{
    struct fault fault = {0};
    if (change->call.session == NULL || call_seat(&change->call, change_chat(change)) == NULL) {
        (void)fault_set(&fault, FAULT_QUOTA, "%d chats are in use on this connection", SEATS_MAX);
        change_fault(change, &fault);
        return;
    }
    look(change, query);
}

static void subjects_keep(struct change *change, const bool marked[], bool kept)
{
    size_t count = 0;
    for (size_t i = 0; i < change->subjects_count; i++)
        if (marked[i] == kept) change->subjects[count++] = change->subjects[i];
    change->subjects_count = count;
}

static void subjects_seen(void *arg, int err, const bool seen[])
{
    struct change *change = arg;
    if (err != 0) {
        change_err(change, err);
        return;
    }
    subjects_keep(change, seen, true);
    change->admitted(change);
}

/* Who comes by an invitation is seen by nobody before. */
static void blocks_told(void *arg, int err, const bool blocked[])
{
    struct change *change = arg;
    const struct session *session = change->call.session;
    struct slice names[CHANGE_USERS_MAX + 1];
    if (err != 0) {
        change_err(change, err);
        return;
    }
    subjects_keep(change, blocked, false);
    for (size_t i = 0; i < change->subjects_count; i++)
        names[i] = change->subjects[i].name;
    bool open = session == NULL ? org_open_to_all(change->call.worker) : sight_open(session);
    if (open || change->subjects_count == 0 || (session != NULL && session->errand))
        change->admitted(change);
    else
        sight_ask(change->call.worker, change_user(change), names, change->subjects_count,
                  SIGHT_NOW, subjects_seen, change);
}

void change_admit(struct change *change, void (*then)(struct change *change))
{
    struct slice names[CHANGE_USERS_MAX + 1], user = change_user(change);
    bool others = false;
    for (size_t i = 0; i < change->subjects_count; i++) {
        names[i] = change->subjects[i].name;
        others |= !slice_equal(names[i], user);
    }
    change->admitted = then;
    if (others)
        block_ask(change->call.worker->client, user, names, change->subjects_count, blocks_told,
                  change);
    else
        then(change);
}

bool change_refused(const struct change *change, struct args *args)
{
    if (!args_failed(args) && change->call.session->calls.changes_count > CHANGES_MAX) {
        (void)fault_set(&args->fault, FAULT_RATE, "%d changes of chats are not done yet",
                        CHANGES_MAX);
        args->failed = true;
    }
    return args_failed(args);
}

static void look_head(struct change *change)
{
    change_look(change, (struct store_query){.kind = STORE_HEAD});
}

void change_begin(struct change *change, struct args *args, struct slice chat)
{
    if (change_refused(change, args)) {
        change_fault(change, &args->fault);
        return;
    }
    memcpy(change->chat, chat.data, chat.len);
    change->chat_len = (uint8_t)chat.len;
    if (change->kind->moves == MOVES_IN)
        change_admit(change, look_head);
    else
        look_head(change);
}

void change_users(struct session *session, struct op *op, struct args *args,
                  const struct change_kind *kind)
{
    struct slice users[CHANGE_USERS_MAX];
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    size_t count = arg_users(args, "users", ARG_REQUIRED, users, CHANGE_USERS_MAX);
    change_begin(change_make(session, op, kind, users, count), args, chat);
}
