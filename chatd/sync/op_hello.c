/* chatd/sync/op_hello.c -- hello and auth: who is there, and going on where they were.
 *
 * The token is verified at once; without one the browser's cookie says who it is, if the cluster
 * knows it. The cluster is asked whether the device may come in (chatd/live/access.h) and, once
 * it is known whose budget pays for it, about the chats of pos. A refused hello closes the
 * connection with a code, since a browser sees nothing else of it. The reply tells, for each chat
 * of pos, the last number this device used there; the events above pos come behind it. */
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "chatd/proto/out.h"
#include "chatd/rpc/epoch.h"
#include "chatd/rpc/ops.h"
#include "chatd/streams/tenant.h"
#include "chatd/sync/features.h"
#include "chatd/sync/op_follow.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

enum {
    PROTOCOL_VERSION = 1,
    VERSIONS_MAX = 1000,
    HELLO_LATE_MS = 6000, /* With ACCESS_MS, less than clients give a server for its answer. */
};

struct hello;

/* One chat of pos: what is asked about it. */
struct hello_chat {
    struct client_query request;
    struct hello *hello;
    struct txn_check check;
    struct slice chat; /* In memory. */
    seq_t seq;
    bool mine;
};

struct hello {
    struct call call;
    struct admission admission;
    struct budget_waiter turn;
    bool authenticated;
    bool bare;            /* It has positions, but no epoch. */
    bool admitted;        /* The device may come in. */
    int64_t expires_ms;   /* The token. */
    struct buf iv;        /* As given. */
    uint64_t epoch;       /* By which pos and iv were judged. */
    size_t pending_count; /* Questions without an answer. */
    size_t chats_count;
    char producer[PRODUCER_BYTES_MAX], key[CHAT_KEY_BYTES];
    uint8_t producer_len;
    char *memory;
    struct hello_chat chats[];
};

static void out_limits(const struct front *front, struct buf *ok)
{
    out_key(ok, "lim");
    out_object(ok);
    out_key_uint(ok, "body", BODY_BYTES_MAX);
    out_key_uint(ok, "inflight", SESSION_INFLIGHT_MAX);
    out_key_uint(ok, "follow", SESSION_FOLLOW_MAX);
    out_key_uint(ok, "watch", SESSION_WATCH_MAX);
    out_key_uint(ok, "pos", SESSION_POS_MAX);
    out_key_uint(ok, "file", front->config->files.bytes_max);
    out_object_end(ok);
}

static void out_numbers(const struct hello *hello, struct buf *ok)
{
    out_key(ok, "n");
    out_object(ok);
    for (size_t i = 0; i < hello->chats_count; i++) {
        if (!hello->chats[i].mine) continue;
        out_name(ok, hello->chats[i].chat);
        out_uint(ok, hello->chats[i].request.query.number);
    }
    out_object_end(ok);
}

/* The other front-ends, as JSON text. A browser sends its cookie to those of the same name alone.
 */
static void out_alt(const struct hello *hello, const struct session *session, struct buf *ok)
{
    const struct front *front = session->worker->front;
    struct slice host = conn_host(session->conn);
    if (!access_by_browser(&hello->admission.access) || id_is_bot(session_user(session))) {
        out_key_raw(ok, "alt", slice_str(front->alt));
        return;
    }
    out_key(ok, "alt");
    out_array(ok);
    for (size_t i = 0; i < front->config->alts_count && host.len > 0; i++) {
        const char *at = strstr(front->config->alts[i], "://") + 3;
        if (strncasecmp(at, host.data, host.len) == 0 && strchr(":/", at[host.len]) != NULL)
            out_string(ok, slice_str(front->config->alts[i]));
    }
    out_array_end(ok);
}

static void hello_free(struct hello *hello)
{
    call_end(&hello->call);
    access_end(&hello->admission);
    buf_free(&hello->iv);
    for (size_t i = 0; i < hello->chats_count; i++)
        buf_free(&hello->chats[i].request.query.rows);
    free(hello->memory);
    free(hello);
}

/* The session is one of its person's, and follows again what it followed. */
static void hello_join(struct hello *hello, struct session *session)
{
    struct budget *before = budgets_switch(&session->worker->budgets, session->budget);
    session->admitted = true;
    person_join(session);
    access_join(session, &hello->admission);
    for (size_t i = 0; i < hello->chats_count; i++) {
        const struct hello_chat *chat = &hello->chats[i];
        struct seat *seat = seat_take(session, chat->chat);
        if (seat != NULL && chat->mine) sends_used(&seat->sends, chat->request.query.number);
        open_resume(session, chat->chat, chat->seq);
    }
    (void)budgets_switch(&session->worker->budgets, before);
    hello_free(hello);
}

/* Answers, and closes the connection: a client that may come back is told so by the code. */
static void hello_refuse(struct call *call, const struct fault *fault, enum close_code code)
{
    struct session *session = call->session;
    call->worker->stats.logins_refused[fault->kind]++;
    call_fault(call, fault);
    if (session == NULL) return;
    conn_close(session->conn, code, fault_text(fault));
    session_cancel_hello(session);
}

/* The cluster's; while nobody knows it, what the client said, or the first one. */
static uint64_t epoch_of(const struct session *session, uint64_t said)
{
    uint64_t epoch = client_epoch(session->worker->client);
    if (epoch != 0) return epoch;
    return said != 0 ? said : 1;
}

/* Ends a hello whose session is gone, or whose epoch turns out to be wrong now that the cluster is
 * reachable. The client then reconnects and gets the right one. See also chatd/rpc/epoch.h. */
static bool hello_abandon(struct hello *hello)
{
    const struct session *session = hello->call.session;
    if (session != NULL) {
        struct fault fault = fault_from_err(ERR_NO_LEADER);
        const char *reason;
        if (epoch_of(session, hello->epoch) == hello->epoch &&
            (!hello->bare || epoch_check_bare(session, &fault, &reason)))
            return false;
        hello_refuse(&hello->call, &fault, CLOSE_AWAY);
    }
    hello_free(hello);
    return true;
}

static void hello_answer(struct hello *hello)
{
    struct session *session = hello->call.session;
    struct buf ok = {0};
    if (hello_abandon(hello)) return;
    const struct front *front = session->worker->front;
    int64_t until_ms = hello->admission.permit.user.until_ms;
    session_accept(session, until_ms > 0 ? until_ms : hello->expires_ms);
    inbox_from(session, buf_bytes(&hello->iv));
    out_object(&ok);
    out_key_uint(&ok, "v", PROTOCOL_VERSION);
    out_key_string(&ok, "user", session_user(session));
    const char *rank = permit_rank(&hello->admission.permit);
    if (rank != NULL) out_key_string(&ok, "rank", slice_str(rank));
    out_key_string(&ok, "sid", session_claim(session));
    out_key_uint(&ok, "epoch", hello->epoch);
    out_key_uint(&ok, "now", (uint64_t)client_time_ms(session->worker->client));
    out_numbers(hello, &ok);
    out_alt(hello, session, &ok);
    out_key_uint(&ok, "back_ms", SESSION_BACK_MS);
    out_limits(front, &ok);
    out_key_string(&ok, "encryption", slice_str(org_encryption(session->worker)));
    out_key(&ok, "feat");
    features_write(front, &ok);
    out_object_end(&ok);
    call_ok(&hello->call, &ok);
    if (hello->admitted) {
        hello_join(hello, session);
    } else {
        call_begin(&hello->call, session, (struct op_id){0});
        hello->admission.permit.deadline_ms = 0;
        access_recheck(&hello->admission);
    }
    session_entered(session);
}

static void hello_known(struct hello *hello)
{
    CHECK(hello->pending_count > 0);
    if (--hello->pending_count == 0) hello_answer(hello);
}

static bool hello_authenticate(struct hello *hello);

static void hello_entered(struct admission *admission)
{
    struct hello *hello = CONTAINER_OF(admission, struct hello, admission);
    hello->admitted = true;
    if (hello->pending_count > 0)
        hello_known(hello);
    else if (!hello_abandon(hello))
        hello_join(hello, hello->call.session);
}

/* A leader that is late is waited for: what the client asks for waits behind its hello. Without a
 * leader nobody knows: a client with a token gets its answer all the same, and the question is
 * asked until there is one. */
static void hello_judged(struct admission *admission, int err, const char *why)
{
    struct hello *hello = CONTAINER_OF(admission, struct hello, admission);
    const struct session *session = hello->call.session;
    bool answered = hello->pending_count == 0;
    struct fault fault = {0};
    /* A revoked token must not use up its user's budget or connections. */
    bool known = err == 0 || (err != ERR_PERM && !access_by_browser(&admission->access));
    if (known && session != NULL && !hello->authenticated && !hello_authenticate(hello)) {
        hello_known(hello);
        return;
    }
    if (err == 0 && session != NULL && session->visits) {
        hello_entered(admission); /* The list of devices is of those that connect. */
        return;
    }
    if (err == 0) {
        access_record_device(admission);
        return;
    }
    bool late = err == ERR_BUSY || err == ERR_TIMEOUT;
    bool passing = err == ERR_NO_LEADER || err == ERR_TIMEOUT;
    if (late && !answered && session != NULL && admission->permit.deadline_ms == ACCESS_MS) {
        admission->permit.deadline_ms = HELLO_LATE_MS;
        access_recheck(admission);
        return;
    }
    if (err == ERR_PERM) {
        enum fault_kind kind = refusal_fault(admission->permit.refusal, FAULT_AUTH);
        (void)fault_set(&fault, kind, "%s", why);
        hello->call.worker->stats.refusals++;
        hello_refuse(&hello->call, &fault,
                     kind == FAULT_LDAP     ? CLOSE_AWAY
                     : kind == FAULT_FACTOR ? CLOSE_FACTOR
                                            : CLOSE_TOKEN);
    } else if (access_by_browser(&admission->access) || (!passing && (answered || late))) {
        fault = fault_from_err(err);
        hello_refuse(&hello->call, &fault, CLOSE_AWAY); /* It comes back. */
    }
    if (!answered)
        hello_known(hello);
    else if (hello->call.session != NULL)
        access_recheck(admission);
    else
        hello_free(hello);
}

/* Not mine, or not known now: its open tells what is wrong; hello goes on. */
static void hello_chat_done(struct client_query *request, int err)
{
    struct hello_chat *chat = CONTAINER_OF(request, struct hello_chat, request);
    chat->mine = err == 0;
    hello_known(chat->hello);
}

static void hello_ask(struct hello *hello, struct hello_chat *chat)
{
    chat->check = (struct txn_check){
        .kind = TXN_IF_PRESENT,
        .key = KEY_IN(hello->key, CHAT_MEMBER, session_user(hello->call.session))};
    chat->request = (struct client_query){
        .query = {.kind = STORE_PRODUCER,
                  .stream = chat->chat,
                  .prefix = {hello->producer, hello->producer_len},
                  .checks = &chat->check,
                  .checks_count = 1,
                  .limit_count = 1},
        .deadline_ms = SESSION_BACK_MS,
        .done = hello_chat_done,
    };
    client_query(hello->call.worker->client, &chat->request);
}

static void hello_ask_chats(struct budget_waiter *turn)
{
    struct hello *hello = CONTAINER_OF(turn, struct hello, turn);
    struct session *session = hello->call.session;
    if (session != NULL) {
        session->entry.turn = NULL;
        hello->pending_count += hello->chats_count;
        for (size_t i = 0; i < hello->chats_count; i++)
            hello_ask(hello, &hello->chats[i]);
    }
    hello_known(hello);
}

/* The token or cookie is the user's. False: hello was refused. An HTTP session does not wait here,
 * since its requests do. */
static bool hello_authenticate(struct hello *hello)
{
    struct session *session = hello->call.session;
    struct fault fault = {0};
    if (!session_authenticate(session, session_user(session), &fault)) {
        hello_refuse(&hello->call, &fault, CLOSE_FULL);
        return false;
    }
    hello->authenticated = true;
    if (session->visits) return true;
    hello->pending_count++;
    session->entry.turn = &hello->turn;
    budget_wait(session->budget, POOL_NONE, &hello->turn, hello_ask_chats);
    return true;
}

/* Then hello is refused anyway, which need not cost a read. */
static bool far_overdrawn(const struct session *session)
{
    struct budget *budget = budget_open(session->worker, session_user(session));
    bool overdrawn = budget_delay_ms(budget) > HELLO_MS;
    budget_release(budget);
    return overdrawn;
}

static struct hello *hello_make(struct session *session, struct op *op, const struct chat_pos pos[],
                                size_t count)
{
    size_t bytes = 0;
    struct hello *hello = mem_zero(sizeof(*hello) + count * sizeof(hello->chats[0]));
    call_begin(&hello->call, session, op->id);
    hello->producer_len = (uint8_t)session_producer(session, hello->producer).len;
    hello->admission.checked = hello_judged;
    hello->admission.entered = hello_entered;
    hello->admission.permit.deadline_ms = ACCESS_MS;
    for (size_t i = 0; i < count; i++)
        bytes += pos[i].chat.len;
    char *at = hello->memory = mem_alloc(bytes);
    for (size_t i = 0; i < count; i++) {
        struct hello_chat *chat = &hello->chats[i];
        memcpy(at, pos[i].chat.data, pos[i].chat.len);
        *chat =
            (struct hello_chat){.hello = hello, .chat = {at, pos[i].chat.len}, .seq = pos[i].seq};
        at += pos[i].chat.len;
    }
    hello->chats_count = count;
    hello->pending_count = 1; /* The admission. */
    call_holds(&hello->call, count * sizeof(hello->chats[0]) + bytes);
    return hello;
}

/* Verify tok; the reason, or NULL when it is accepted. That of a bot is good as long as its row is
 * there, as the cookie of a browser is: then *kept is set. */
static const char *token_verify(struct session *session, struct slice token, struct slice device,
                                struct auth_claims *claims, bool *kept)
{
    *kept = id_is_bot(token) && access_cookie(token, claims);
    if (*kept) return NULL;
    const struct auth *auth = session->worker->front->auth;
    const char *why = "this server does not accept tokens because no key is configured";
    int64_t now_ms = env_wall_ms(session->worker->env);
    int err = auth == NULL ? ERR_PERM : auth_verify(auth, token, device, now_ms, claims, &why);
    if (err == 0) return NULL;
    session->worker->stats.refusals++;
    return why;
}

/* The same of the cookie that came with the connection. */
static const char *cookie_verify(struct session *session, struct auth_claims *claims)
{
    if (access_cookie(conn_cookie(session->conn), claims)) return NULL;
    session->worker->stats.refusals++;
    return "you are not logged in: send tok or a login cookie";
}

/* v: the first and last version the client speaks. */
static bool versions_meet(struct op *op)
{
    const struct value *range = value_member(op->args, "v");
    if (!value_is(range, VALUE_ARRAY) || value_count(range) != 2) return false;
    const struct value *first = value_next(range, NULL);
    int64_t low = value_integer(first);
    int64_t high = value_integer(value_next(range, first));
    return low >= 1 && low <= PROTOCOL_VERSION && high >= PROTOCOL_VERSION && high < VERSIONS_MAX;
}

/* A namespace gets every field that a client may rely on, but nothing about the organization. */
static void answer_namespace(struct call *call, const struct fault *fault)
{
    struct session *session = call->session;
    struct buf ok = {0};
    if (fault != NULL) {
        hello_refuse(call, fault, fault_retry(fault->kind) ? CLOSE_AWAY : CLOSE_TOKEN);
        return;
    }
    out_object(&ok);
    out_key_uint(&ok, "v", PROTOCOL_VERSION);
    out_key_string(&ok, "user", KEY(NAMESPACE_TOKEN_START, session->who.tenant->name));
    out_key_string(&ok, "namespace", session->who.tenant->name);
    out_key_string(&ok, "sid", session_claim(session));
    out_key_uint(&ok, "epoch", epoch_of(session, 0));
    out_key_uint(&ok, "now", (uint64_t)client_time_ms(session->worker->client));
    out_key_raw(&ok, "n", slice_str("{}"));
    out_key_raw(&ok, "alt", slice_str(session->worker->front->alt));
    out_key_uint(&ok, "back_ms", SESSION_BACK_MS);
    out_limits(session->worker->front, &ok);
    out_key_raw(&ok, "feat", slice_str("[\"streams\",\"deadline\"]"));
    out_object_end(&ok);
    call_ok(call, &ok);
    session_entered(session);
}

static void op_hello(struct session *session, struct op *op, struct args *args)
{
    static const char WHY_VERSION[] = "this server supports only version 1 of the protocol";
    struct chat_pos pos[SESSION_POS_MAX];
    struct auth_claims claims;
    struct fault fault = {0};
    struct slice token = arg_text(args, "tok");
    struct slice device = arg_text(args, "dev");
    struct slice agent = arg_text(args, "ua");
    struct slice iv = arg_text(args, "iv");
    uint64_t said = (uint64_t)arg_number(args, "epoch");
    bool lean = arg_flag(args, "lean");
    size_t count = arg_positions(args, "pos", pos);
    if (session->open || session->calls.count > 0)
        args_refuse(args, "hello", "can be sent only once per connection");
    bool browser = !arg_given(args, "tok");
    enum close_code code = 0;
    const char *why;
    if (args_failed(args)) {
        fault = args->fault;
        code = CLOSE_HELLO;
    } else if (!versions_meet(op)) {
        (void)fault_set(&fault, FAULT_FIELD, "%s", WHY_VERSION);
        code = CLOSE_VERSION;
    } else if (slice_starts(token, NAMESPACE_TOKEN_START)) {
        tenant_hello(session, op->id, token, device, answer_namespace);
        return;
    } else if ((why = browser ? cookie_verify(session, &claims)
                              : token_verify(session, token, device, &claims, &browser)) != NULL) {
        (void)fault_set(&fault, FAULT_AUTH, "%s", why);
        code = CLOSE_TOKEN;
    }
    if (code != 0) {
        struct call call;
        call_begin(&call, session, op->id);
        hello_refuse(&call, &fault, code);
        return;
    }
    session_enter(session, slice_str(claims.user), device);
    session->who.lean = lean;
    uint64_t epoch = epoch_of(session, said);
    bool same = !arg_given(args, "epoch") || said == epoch;
    if (!same) count = 0; /* What it knew of another epoch is void. */
    struct hello *hello = hello_make(session, op, pos, count);
    hello->expires_ms = claims.exp_ms;
    hello->epoch = epoch;
    hello->bare = count > 0 && !arg_given(args, "epoch");
    if (same) buf_put(&hello->iv, iv.data, iv.len);
    hello->admission.permit.credential.kind = browser ? CREDENTIAL_BROWSER : CREDENTIAL_TOKEN;
    /* WebSockets and event streams get pushes, so a token that may only post cannot open them. */
    hello->admission.permit.credential.accept_post_only = session->visits;
    if (browser || !far_overdrawn(session) || hello_authenticate(hello))
        access_check(&hello->admission, session->worker, device, agent, &claims);
    else
        hello_free(hello);
}

/* ---- auth ---- */

struct renewal {
    struct call call;
    struct admission admission;
    int64_t expires_ms;
};

static void renewal_free(struct renewal *renewal)
{
    call_end(&renewal->call);
    access_end(&renewal->admission);
    free(renewal);
}

static void renewal_entered(struct admission *admission)
{
    struct renewal *renewal = CONTAINER_OF(admission, struct renewal, admission);
    struct session *session = renewal->call.session;
    struct buf ok = {0};
    if (session != NULL) {
        int64_t until_ms = admission->permit.user.until_ms;
        session_renew(session, until_ms > 0 ? until_ms : renewal->expires_ms);
        access_join(session, admission);
        out_object(&ok);
        out_object_end(&ok);
        call_ok(&renewal->call, &ok);
    }
    renewal_free(renewal);
}

static void renewal_judged(struct admission *admission, int err, const char *why)
{
    struct renewal *renewal = CONTAINER_OF(admission, struct renewal, admission);
    if (err == 0) {
        access_record_device(admission);
        return;
    }
    struct fault fault = fault_from_err(err == ERR_PERM ? ERR_NO_LEADER : err);
    if (err == ERR_PERM) (void)fault_set(&fault, FAULT_AUTH, "%s", why);
    call_fault(&renewal->call, &fault);
    renewal_free(renewal);
}

static void op_auth(struct session *session, struct op *op, struct args *args)
{
    struct auth_claims claims;
    struct slice token = arg_text(args, "tok");
    struct renewal *renewal = mem_zero(sizeof(*renewal));
    call_begin(&renewal->call, session, op->id);
    bool kept = false;
    const char *why = args_failed(args)
                          ? NULL
                          : token_verify(session, token, session_device(session), &claims, &kept);
    if (!args_failed(args) && why == NULL &&
        !slice_equal(slice_str(claims.user), session_user(session)))
        why = "the token belongs to another user";
    if (args_failed(args) || why != NULL) {
        struct fault fault = args->fault;
        if (why != NULL) (void)fault_set(&fault, FAULT_AUTH, "%s", why);
        call_fault(&renewal->call, &fault);
        renewal_free(renewal);
        return;
    }
    renewal->expires_ms = claims.exp_ms;
    renewal->admission.permit.credential.kind = kept ? CREDENTIAL_BROWSER : CREDENTIAL_TOKEN;
    renewal->admission.checked = renewal_judged;
    renewal->admission.entered = renewal_entered;
    access_check(&renewal->admission, session->worker, session_device(session),
                 slice_str(session->access.agent), &claims);
}

const struct op_row HELLO_OPS[] = {
    {.name = "hello",
     .guards = GUARD_ALLOW_MUTED,
     .start = op_hello,
     .flags = OP_WEBSOCKET | OP_HELLO | OP_OWN_RATE,
     .does = "Authenticates the connection and resumes following chats. This must be the first "
             "request on a connection. If the request fails, the server closes the connection.",
     .fields = FIELDS(
         REQUIRED("v", CUSTOM("int[]"),
                  "the lowest and highest protocol versions that the client supports: `[1,1]`"),
         OPTIONAL("tok", STRING,
                  "the user's token; a browser that is already logged in omits this field",
                  .max = TOKEN_BYTES_MAX),
         REQUIRED("dev", DEVICE, "a stable id for this installation of the client"),
         OPTIONAL("ua", STRING, "the client's name and version", .max = AGENT_BYTES_MAX),
         OPTIONAL("epoch", INT, "the `epoch` that the previous `hello` returned"),
         OPTIONAL("pos", CUSTOM("{chat: seq}"),
                  "the chats to follow, each mapped to the last event that the client has. This "
                  "works like calling `open` for each chat, but the chats get no separate "
                  "responses, and their read receipts arrive as pushes",
                  .max = SESSION_POS_MAX),
         OPTIONAL("iv", STRING,
                  "the sync cursor that the last `inbox` request returned. If the cursor is given, "
                  "`inbox` pushes report only the changes after it",
                  .max = POSITION_BYTES_MAX),
         OPTIONAL("lean", BOOL,
                  "`true` requests a [lean connection](PROTOCOL.md#lean-connections), which gets "
                  "fewer `mark` and `inbox` pushes")),
     .answers = FIELDS(
         ALWAYS("v", "int", "the protocol version to use"),
         ALWAYS("user", "user", "the authenticated user"),
         MAYBE("namespace", "string",
               "only with a [namespace's token](PROTOCOL.md#application-streams): its name"),
         MAYBE("rank", "string", "the user's role in the organization: `admin` or `guest`"),
         ALWAYS("sid", "string", "the id of this connection"),
         ALWAYS("epoch", "int", "a number that changes when the cluster is restored from a backup"),
         ALWAYS(
             "now", "time",
             "the cluster time, in which [deadlines](PROTOCOL.md#retries-and-deadlines) are given"),
         ALWAYS("n", "{chat: int}",
                "for each chat in `pos`, the last send number that this device used"),
         ALWAYS("alt", "string[]", "addresses of other front-ends"),
         ALWAYS("back_ms", "int",
                "after losing the connection, reconnect after a random delay of up to this many "
                "milliseconds"),
         ALWAYS("lim", "limits", "the server's limits"),
         MAYBE("encryption", "string",
               "the organization's policy for [end-to-end encryption](ENCRYPTION.md): `off`, "
               "`allowed` or `default`. Missing for a namespace's token. A front-end that has "
               "just started may say `unknown`, and then sends the push `encryption`"),
         ALWAYS("feat", "string[]",
                "the optional features that this server supports. A feature can be "
                "an event kind for `send`, an operation, a role or a setting")),
     .example = "{\"v\":[1,1],\"tok\":\"<JWT>\",\"dev\":\"phone\",\"ua\":\"web/1\",\"pos\":{}}",
     .answer =
         "{\"v\":1,\"user\":\"alice\",\"rank\":\"admin\",\"sid\":\"00000002-019b4e0f2a51-"
         "6c1f09d2b7a3e845\",\"epoch\":1,\"encryption\":\"allowed\","
         "\n           "
         "\"now\":1790000000000,\"n\":{},\"alt\":[\"ws://127.0.0.1:8002/ws\"],\"back_ms\":1000,"
         "\n           "
         "\"lim\":{\"body\":32768,\"inflight\":32,\"follow\":2000,\"watch\":500,\"pos\":500,"
         "\"file\":2147483648},"
         "\n           "
         "\"feat\":[\"edit\",\"del\",\"react\",\"pin\",\"chat.role\",\"chat.owner\"]}"},

    {.name = "auth",
     .guards = GUARD_ALLOW_MUTED,
     .start = op_auth,
     .flags = OP_WEBSOCKET,
     .does = "Renews the connection's token.",
     .fields =
         FIELDS(REQUIRED("tok", STRING, "a newer token for the same user", .max = TOKEN_BYTES_MAX)),
     .answers = NO_FIELDS,
     .example = "{\"tok\":\"<JWT>\"}",
     .answer = "{}"},
    {0},
};
