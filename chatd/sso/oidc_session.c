/* chatd/sso/oidc_session.c -- see oidc_session.h. Also POST /v1/oidc/logout, with which the
 * provider ends sessions (OpenID Connect Back-Channel Logout). */
#include "chatd/sso/oidc_session.h"

#include "chatd/accounts/browser_session.h"
#include "chatd/live/key_logins.h"
#include "chatd/sso/oidc_call.h"
#include "chatd/sso/oidc_issuers.h"
#include "log/base/bytes.h"
#include "raft/part/keep.h"

enum { DAY_MS = 24 * 3600 * 1000, LOGINS_MAX = 99 };

void oidc_session_record(struct task *task, struct slice hash, struct slice user, uint64_t days)
{
    struct db_txn *txn = db_txn(task, slice_str(OIDC_SESSIONS_STREAM));
    db_set(txn, slice_str(KEEP_MS),
           task_format(task, "%llu", (unsigned long long)(days + 1) * DAY_MS));
    db_append(txn,
              (struct txn_record){
                  .kind = OIDC_SESSION_LOGIN, .tags = &hash, .tags_count = 1, .payload = user});
    db_commit_later(txn);
}

/* Find the user who logged in through the provider session `hash`, or return ERR_NOT_FOUND. All
 * records of a session name the same user, so reading one is enough. */
static int session_user_find(struct task *task, struct slice hash, struct slice *user)
{
    struct store_query query = query_page(STORE_TAG, slice_str(OIDC_SESSIONS_STREAM), LOGINS_MAX);
    struct record_view record;
    seq_t seq = 0;
    query.prefix = hash;
    int err = db_query(task, &query);
    struct slice rows = buf_bytes(&query.rows);
    for (struct item_view item; next_item(&rows, &item);)
        seq = item.seq;
    if (err != 0 && err != ERR_NO_STREAM) return err;
    if (seq == 0) return ERR_NOT_FOUND;

    query = query_records(slice_str(OIDC_SESSIONS_STREAM), seq, 1);
    err = db_query(task, &query);
    rows = buf_bytes(&query.rows);
    (void)next_record(&rows, &record);
    *user = record.payload;
    return err == ERR_NO_STREAM || (err == 0 && !id_valid(*user)) ? ERR_NOT_FOUND : err;
}

static int log_out_user(struct oidc_call *call, struct slice user)
{
    struct task *task = call->rpc->task;
    const struct oidc_person *person = &call->person;
    struct slice via = slice_str(person->has_session ? person->session : BROWSER_VIA_ANY);
    int err =
        browser_log_out(account_txn(task, user),
                        (struct browser_filter){.via = via, .devices = &DEVICE_EXPIRY_INTENT});
    /* Expire the encryption devices of the logged-out sessions. Do this even if browser_log_out
     * found no session, because an earlier attempt may have failed right after logging out. */
    return err != 0 && err != ERR_NOT_FOUND ? err
                                            : key_logins_expire(task, call->rpc->worker, user);
}

/* Log out all of the subject's accounts. There may be one for each current or former issuer URL. */
static int log_out_subject(struct oidc_call *call)
{
    struct task *task = call->rpc->task;
    struct issuer issuer;
    int err = issuer_read(task, call->settings->issuer, &issuer);
    for (unsigned i = 0; err == 0 && i < issuer.count; i++) {
        char name[LOGIN_STREAM_BYTES];
        struct slice user;
        err = login_find(task, oidc_login(issuer.history[i], call->person.subject, name), &user);
        if (err == 0) err = log_out_user(call, user);
        if (err == ERR_NOT_FOUND) err = 0;
    }
    return err;
}

/* A logout token names a user, a session or both. */
static int log_out(struct oidc_call *call)
{
    struct slice user;
    if (call->person.subject[0] != '\0') return log_out_subject(call);
    int err = session_user_find(call->rpc->task, slice_str(call->person.session), &user);
    if (err == 0) return log_out_user(call, user);
    return err == ERR_NOT_FOUND ? 0 : err;
}

static int route_oidc_logout(struct rpc *rpc)
{
    struct oidc_call *call = oidc_call_create(rpc);
    if (call == NULL) return 0;
    const char *token = oidc_field(rpc->task, rpc->http->body, "logout_token");
    if (token != NULL) buf_str(call->text, token);
    enum oidc_result end = oidc_call(call, OIDC_ASK_LOGOUT);
    int err = end == OIDC_OK ? log_out(call) : 0;

    struct slice why = slice_str(err != 0 ? err_text(err) : end != OIDC_OK ? call->why : "");
    int status = end == OIDC_UNAVAILABLE || end == OIDC_BUSY ? 503 : 400;
    if (end == OIDC_OK) status = why.len == 0 ? 200 : 503;
    why.len = utf8_valid_bytes(why);
    if (status != 200) out_key_string(rpc->reply, "error", slice_str("invalid_request"));
    if (why.len > 0) out_key_string(rpc->reply, "error_description", why);
    out_object_end(rpc->reply);
    request_json(rpc_take_request(rpc), status, 0, buf_bytes(rpc->reply));
    return 0;
}

const struct op_row OIDC_SESSION_ROUTES[] = {
    {.name = "/v1/oidc/logout", .guards = GUARD_PUBLIC, .run = route_oidc_logout},
    {0},
};
