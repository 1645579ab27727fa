/* chatd/live/http_session.c -- see http_session.h. Calls session.c and the transport. */
#include "chatd/live/http_session.h"

#include <stdlib.h>

#include "chatd/proto/out.h"
#include "chatd/worker.h"

enum { HELLO = 1 }; /* The id of the initial `hello` request. Other requests get larger ids. */

/* A pending request. */
struct visit_open {
    UT_hash_handle hh; /* In the HTTP session's `open` table, keyed by the request id `i`. */
    uint64_t i;
    struct request *request; /* NULL for an internal request. */
    struct errand *errand;
    bool counted; /* The request counts toward the user's connection limit. */
};

struct visit {
    UT_hash_handle hh;      /* In the worker's table of HTTP sessions, least recently used first. */
    uint8_t key[SHA_BYTES]; /* A hash of the token and the device. */
    struct worker *worker;
    struct conn *conn;
    struct session *session;
    struct visit_open *open;
    bool greeted;          /* The `hello` request has been sent. */
    bool closed;           /* The connection has closed; the idle timer will free this struct. */
    enum close_code code;  /* Why the connection closed. */
    struct env_timer idle; /* Ends the session when it has been idle for too long, or has closed. */
};

/* Send an error response to `request` or `errand`, whichever is not NULL. */
static void refuse(struct request *request, struct errand *errand, const struct fault *fault)
{
    struct buf out = {0};
    reply_err(&out, (struct op_id){0}, fault, (struct slice){NULL, 0});
    struct reply reply = reply_read(buf_bytes(&out));
    if (request != NULL)
        request_json(request, reply.status, reply.after_ms, reply.body);
    else
        errand->done(errand, &reply);
    buf_free(&out);
}

void request_refuse(struct request *request, const struct fault *fault)
{
    refuse(request, NULL, fault);
}

/* ---- responses ---- */

static void open_end(struct visit *visit, struct visit_open *open)
{
    HASH_DEL(visit->open, open);
    if (open->counted) budget_disconnect(visit->session->budget);
    free(open);
    if (visit->open == NULL && !visit->closed)
        env_timer_start(visit->worker->env, &visit->idle,
                        visit->worker->stop.under_way ? 0 : VISIT_IDLE_MS);
}

static void respond(struct visit *visit, struct request *request, const struct reply *reply,
                    enum compression how)
{
    if (reply->status != 200)
        request_json(request, reply->status, reply->after_ms, reply->body);
    else if (request_json_compressed(request, reply->body, how))
        budget_charge(visit->session->budget, reply->body.len * WORK_COMPRESS_NS);
}

static void open_answer(struct visit *visit, struct visit_open *open, const struct reply *reply,
                        enum compression how)
{
    if (open->errand != NULL) open->errand->budget = visit->session->budget;
    if (open->errand != NULL && open->errand->user != NULL && reply->status == 200) {
        struct slice id = session_user(visit->session);
        *open->errand->user = (struct errand_user){.credential = visit->session->access.credential};
        memcpy(open->errand->user->id, id.data, id.len);
    }
    if (open->request != NULL)
        respond(visit, open->request, reply, how);
    else
        open->errand->done(open->errand, reply);
    open_end(visit, open);
}

static void answer_all(struct visit *visit, const struct reply *reply)
{
    struct visit_open *open, *next;
    HASH_ITER(hh, visit->open, open, next) open_answer(visit, open, reply, COMPRESS_NONE);
}

static void refuse_all(struct visit *visit, const struct fault *fault)
{
    struct buf refusal = {0};
    reply_err(&refusal, (struct op_id){0}, fault, (struct slice){NULL, 0});
    struct reply reply = reply_read(buf_bytes(&refusal));
    answer_all(visit, &reply);
    buf_free(&refusal);
}

/* Count the requests that arrived before authentication toward the user's connection limit. If the
 * first request exceeds the limit, all are refused and the session ends before any of them runs. */
static void count_all(struct visit *visit)
{
    struct session *session = visit->session;
    struct fault fault = {0};
    for (struct visit_open *open = visit->open; open != NULL; open = open->hh.next) {
        if (open->counted) continue;
        open->counted = budget_connect(session->budget, open == visit->open ? &fault : NULL);
        if (open->counted) continue;
        conn_close(visit->conn, CLOSE_FULL, "");
        refuse_all(visit, &fault);
        return;
    }
}

static void visit_said(void *arg, struct slice text, enum compression how)
{
    static const char ANSWER[] = "{\"i\":";
    struct visit *visit = arg;
    struct visit_open *open;
    if (text.len < strlen(ANSWER) || memcmp(text.data, ANSWER, strlen(ANSWER)) != 0) return;
    struct reply reply = reply_read(text);
    if (reply.i == HELLO && reply.status != 200) answer_all(visit, &reply);
    if (reply.i == HELLO && reply.status == 200) count_all(visit);
    HASH_FIND(hh, visit->open, &reply.i, sizeof(reply.i), open);
    if (open != NULL) open_answer(visit, open, &reply, how);
}

static void visit_closing(void *arg, enum close_code code, const char *reason)
{
    struct visit *visit = arg;
    (void)reason;
    visit->closed = true;
    visit->code = code;
    env_timer_start(visit->worker->env, &visit->idle, 0);
}

static const struct conn_inner INNER = {.said = visit_said, .closing = visit_closing};

/* ---- session lifecycle ---- */

/* End the session. Pending requests fail with an unknown outcome, or with an authentication error
 * if the credentials are no longer valid. */
static void visit_end(struct visit *visit)
{
    struct worker *worker = visit->worker;
    struct fault fault = {.kind = visit->code == CLOSE_TOKEN ? FAULT_AUTH : FAULT_UNKNOWN};
    if (visit->code == CLOSE_FACTOR) fault.kind = FAULT_FACTOR;
    visit->closed = true;
    refuse_all(visit, &fault);
    env_timer_stop(worker->env, &visit->idle);
    session_closed(visit->session);
    conn_inner_free(visit->conn);
    HASH_DEL(worker->visits.first, visit);
    free(visit);
}

static void visit_idle(struct env_timer *timer)
{
    visit_end(CONTAINER_OF(timer, struct visit, idle));
}

static void say_hello(struct visit *visit, const struct visitor *visitor)
{
    struct buf line = {0};
    out_object(&line);
    out_key_uint(&line, "i", HELLO);
    out_key(&line, "hello");
    out_object(&line);
    out_key_raw(&line, "v", slice_str("[1,1]"));
    if (visitor->kind == VISIT_TOKEN) out_key_string(&line, "tok", visitor->token);
    out_key_string(&line, "dev", visitor->device);
    out_key_string(&line, "ua", visitor->agent);
    out_object_end(&line);
    out_object_end(&line);
    session_frame(visit->session, buf_bytes(&line));
    buf_free(&line);
}

static struct visit *visit_begin(struct worker *worker, const struct visitor *visitor,
                                 const uint8_t key[SHA_BYTES])
{
    struct slice cookie = visitor->kind == VISIT_BROWSER ? visitor->token : (struct slice){NULL, 0};
    struct visit *visit = mem_zero(sizeof(*visit));
    memcpy(visit->key, key, SHA_BYTES);
    visit->worker = worker;
    env_timer_init(&visit->idle, visit_idle);
    visit->conn = conn_inner_create(worker->transport, &INNER, visit, cookie, visitor->origin);
    visit->session = session_opened(worker, visit->conn);
    visit->session->visits = true;
    HASH_ADD(hh, worker->visits.first, key, SHA_BYTES, visit);
    return visit;
}

/* Return the user whose budget pays for an internal request. A webhook's work is charged to its
 * owner, who could otherwise gain extra budget by creating webhooks. */
static struct slice errand_payer(const struct permit *permit, struct slice user)
{
    bool owned = permit->owner.id[0] != '\0' && permit->owner.group[0] != '\0';
    return owned ? slice_str(permit->owner.id) : user;
}

/* Compute the lookup key of the HTTP session. For an internal request, the key includes the user
 * who is charged, so that a webhook with a new owner gets a new session on that owner's budget. */
static void visitor_key(struct worker *worker, const struct visitor *visitor,
                        uint8_t key[SHA_BYTES])
{
    const uint8_t kind = (uint8_t)visitor->kind;
    sha_begin(&worker->visits.sha);
    sha_add(&worker->visits.sha, (struct slice){&kind, 1});
    sha_add(&worker->visits.sha, visitor->token);
    sha_add(&worker->visits.sha, (struct slice){"", 1}); /* A separator: tokens contain no NUL. */
    sha_add(&worker->visits.sha, visitor->device);
    if (visitor->kind == VISIT_ERRAND)
        sha_add(&worker->visits.sha, errand_payer(visitor->permit, visitor->token));
    sha_end(&worker->visits.sha, key);
}

/* Find or create the HTTP session for these credentials. Returns NULL if the table is full and no
 * session is idle. */
static struct visit *visit_take(struct worker *worker, const struct visitor *visitor)
{
    uint8_t key[SHA_BYTES];
    struct visit *visit;
    visitor_key(worker, visitor, key);
    HASH_FIND(hh, worker->visits.first, key, SHA_BYTES, visit);
    if (visit != NULL && !visit->closed) {
        HASH_DEL(worker->visits.first, visit);
        HASH_ADD(hh, worker->visits.first, key, SHA_BYTES, visit);
        return visit;
    }
    if (visit == NULL && HASH_COUNT(worker->visits.first) >= VISITS_MAX) {
        visit = worker->visits.first; /* Evict the least recently used idle session. */
        while (visit != NULL && visit->open != NULL)
            visit = visit->hh.next;
        if (visit == NULL) return NULL;
    }
    if (visit != NULL) visit_end(visit);
    return visit_begin(worker, visitor, key);
}

static void open_add(struct visit *visit, struct request *request, struct errand *errand,
                     uint64_t i)
{
    struct visit_open *open = mem_zero(sizeof(*open));
    open->request = request;
    open->errand = errand;
    open->i = i;
    open->counted = visit->session->budget != NULL;
    HASH_ADD(hh, visit->open, i, sizeof(open->i), open);
    env_timer_stop(visit->worker->env, &visit->idle);
}

/* Authenticate the session of an internal request. Access has already been checked, so no `hello`
 * request is needed. */
static void enter(struct visit *visit, const struct visitor *visitor)
{
    struct session *session = visit->session;
    session_enter(session, visitor->token, visitor->device);
    session->admitted = session->errand = true;
    CHECK(session_authenticate(session, errand_payer(visitor->permit, visitor->token), NULL));
    session_accept(session, INT64_MAX / 2);
    session->access = (struct access){.version = UINT64_MAX};
    person_join(session);
    session_entered(session);
}

/* Run an operation in the client's HTTP session. The result goes to `request` or `errand`,
 * whichever is not NULL. */
static void ask(struct worker *worker, struct request *request, struct errand *errand,
                const struct visitor *visitor, const char *name, struct slice fields)
{
    struct fault fault = {.kind = FAULT_NOLEADER};
    struct buf line = {0};
    struct visit *visit = NULL;
    uint64_t i = HELLO + ++worker->visits.asked;
    if (!worker->stop.under_way && frame_line(i, name, fields, &line, &fault) == 0) {
        fault.kind = FAULT_RATE;
        visit = visit_take(worker, visitor);
    }
    if (visit != NULL && !visit->greeted && visitor->kind == VISIT_ERRAND) {
        visit->greeted = true;
        enter(visit, visitor);
        env_timer_start(worker->env, &visit->idle, VISIT_IDLE_MS);
    }
    if (visit == NULL || !budget_connect(visit->session->budget, &fault)) {
        refuse(request, errand, &fault);
        buf_free(&line);
        return;
    }
    open_add(visit, request, errand, i);
    visit->session->who.address = visitor->address;
    if (!visit->greeted) say_hello(visit, visitor);
    visit->greeted = true;
    if (visitor->permit != NULL) access_learn(visit->session->person, visitor->permit);
    /* The session queues this request if `hello` has not been answered yet. */
    if (!visit->closed) session_frame(visit->session, buf_bytes(&line));
    buf_free(&line);
}

void visit_ask(struct worker *worker, struct request *request, const struct visitor *visitor,
               const char *name, struct slice fields)
{
    ask(worker, request, NULL, visitor, name, fields);
}

void visit_ask_for(struct worker *worker, struct errand *errand, const struct visitor *visitor,
                   const char *name, struct slice fields)
{
    ask(worker, NULL, errand, visitor, name, fields);
}

/* An internal request that is waiting for the access check of its user. If it then also has to wait
 * for budget, access is checked again afterwards. */
struct pending_errand {
    struct permit permit;
    struct budget_waiter turn;
    struct budget *budget; /* The budget to charge; set after the first access check. */
    struct worker *worker;
    struct errand *errand;
    const char *name;
    struct buf user, fields;
};

static void errand_turn_came(struct budget_waiter *turn)
{
    struct pending_errand *pending = CONTAINER_OF(turn, struct pending_errand, turn);
    budget_disconnect(pending->budget);
    permit_ask_again(&pending->permit);
}

/* Check the budget for an internal request. Returns 0 if the request may run now, ERR_BUSY if it
 * was queued, or ERR_REJECTED with the reason in *fault. */
static int errand_admit(struct pending_errand *pending, struct fault *fault)
{
    struct slice payer = errand_payer(&pending->permit, buf_bytes(&pending->user));
    if (pending->budget != NULL) {
        if (slice_equal(payer, budget_owner(pending->budget))) return 0;
        (void)fault_set(fault, FAULT_DENIED, "this webhook was adopted and has a new secret");
        return ERR_REJECTED;
    }
    pending->budget = budget_open(pending->worker, payer);
    if (budget_ready(pending->budget)) return 0;
    if (!budget_connect(pending->budget, fault)) return ERR_REJECTED;
    budget_wait(pending->budget, POOL_NONE, &pending->turn, errand_turn_came);
    return ERR_BUSY;
}

static void errand_judged(struct permit *permit, int err)
{
    struct pending_errand *pending = CONTAINER_OF(permit, struct pending_errand, permit);
    const struct visitor visitor = {.token = buf_bytes(&pending->user),
                                    .device = slice_str("errand"),
                                    .kind = VISIT_ERRAND,
                                    .permit = permit};
    struct fault fault = {0};
    if (err == ERR_PERM)
        (void)fault_set(&fault, FAULT_DENIED, "%s", refusal_text(permit->refusal));
    else if (err != 0)
        fault = fault_from_err(err);
    else if ((err = errand_admit(pending, &fault)) == ERR_BUSY)
        return;
    if (err == 0)
        ask(pending->worker, NULL, pending->errand, &visitor, pending->name,
            buf_bytes(&pending->fields));
    else
        refuse(NULL, pending->errand, &fault);
    permit_end(permit);
    budget_release(pending->budget);
    buf_free(&pending->user);
    buf_free(&pending->fields);
    free(pending);
}

void visit_errand(struct worker *worker, struct errand *errand, struct slice user, const char *name,
                  struct slice fields)
{
    struct pending_errand *pending = mem_zero(sizeof(*pending));
    pending->permit.done = errand_judged;
    pending->worker = worker;
    pending->errand = errand;
    pending->name = name;
    buf_keep(&pending->user, user);
    buf_keep(&pending->fields, fields);
    permit_ask(&pending->permit, worker, user);
}

void visits_stop(struct worker *worker)
{
    struct visit *visit, *next;
    HASH_ITER(hh, worker->visits.first, visit, next) if (visit->open == NULL) visit_end(visit);
}

void visits_close(struct worker *worker)
{
    struct visit *visit, *next;
    HASH_ITER(hh, worker->visits.first, visit, next) visit_end(visit);
}
