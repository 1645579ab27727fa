/* chatd/accounts/op_sessions.c -- me.sessions and me.session.end: the browsers that are signed in.
 *
 * Tokens of other applications are no sessions of ours: me.devices tells of them, too. */
#include <stdlib.h>

#include "chatd/accounts/account.h"
#include "chatd/accounts/reset_link.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

enum { NAMES_MAX = 8 }; /* Attributes about log-in names: an account has three at most. */

struct sessions {
    struct call call;
    struct client_query query, names;
    struct account_entry entry;
    struct account_with with;
    struct reset_cut cut;
    char stream[USER_STREAM_BYTES];
    struct slice user; /* In stream. */
};

static struct sessions *sessions_make(struct session *session, struct op *op)
{
    struct sessions *sessions = mem_zero(sizeof(*sessions));
    call_begin(&sessions->call, session, op->id);
    return sessions;
}

/* ---- me.sessions ---- */

static void session_write(const struct session *session, struct slice mark,
                          const struct device_value *value, struct buf *ok)
{
    bool this = access_by_browser(&session->access) &&
                slice_equal(mark, slice_str(session->access.credential.mark));
    out_object(ok);
    out_key_string(ok, "id", mark);
    if (value->agent.len > 0) out_key_string(ok, "ua", value->agent);
    out_key_uint(ok, "first", (uint64_t)value->first_ms);
    out_key_uint(ok, "last", (uint64_t)value->last_ms);
    if (this) out_key_bool(ok, "this", true);
    out_object_end(ok);
}

static void sessions_free(struct sessions *sessions)
{
    buf_free(&sessions->query.query.rows);
    buf_free(&sessions->names.query.rows);
    free(sessions);
}

static void list_write(const struct session *session, struct slice rows, struct buf *ok)
{
    struct reader r = reader_of(rows);
    struct device_value value;
    struct item_view item;
    struct slice mark;
    out_key(ok, "sessions");
    out_array(ok);
    while (reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (key_strip(item.key, USER_BROWSER, &mark) && device_decode(item.value, &value) == 0)
            session_write(session, mark, &value, ok);
    }
    out_array_end(ok);
}

/* What the user comes back by, of their log-in names (chatd/accounts/login.h). */
static void ways_write(struct slice rows, struct buf *ok)
{
    struct reader r = reader_of(rows);
    struct item_view item, typed, confirm;
    bool unconfirmed = login_unconfirmed(rows, &typed, &confirm), provider = false;
    while (reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        provider |= slice_starts(item.key, LOGIN_OIDC);
    }
    if (typed.value.len > 0) out_key_string(ok, "login", typed.value);
    if (unconfirmed) out_key_bool(ok, "unconfirmed", true);
    out_key_bool(ok, "oidc", provider);
}

/* Over HTTP one may ask who was never here: there is no stream then. */
static void names_known(struct client_query *query, int err)
{
    struct sessions *sessions = CONTAINER_OF(query, struct sessions, names);
    const struct session *session = sessions->call.session;
    struct buf ok = {0};
    if (err == ERR_NO_STREAM) err = 0;
    if (err != 0 || session == NULL) {
        call_err(&sessions->call, err != 0 ? err : ERR_CANCELED);
    } else {
        out_object(&ok);
        list_write(session, buf_bytes(&sessions->query.query.rows), &ok);
        ways_write(buf_bytes(&query->query.rows), &ok);
        out_object_end(&ok);
        call_ok(&sessions->call, &ok);
    }
    sessions_free(sessions);
}

static void list_known(struct client_query *query, int err)
{
    struct sessions *sessions = CONTAINER_OF(query, struct sessions, query);
    if (err != 0 && err != ERR_NO_STREAM) {
        call_err(&sessions->call, err);
        sessions_free(sessions);
        return;
    }
    sessions->names = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                      .stream = sessions->user,
                                                      .prefix = slice_str(LOGIN_STREAMS),
                                                      .limit_count = NAMES_MAX,
                                                      .limit_bytes = VALUE_BYTES_MAX},
                                            .done = names_known};
    client_query(sessions->call.worker->client, &sessions->names);
}

static void op_me_sessions(struct session *session, struct op *op, struct args *args)
{
    struct sessions *sessions = sessions_make(session, op);
    (void)args;
    sessions->user = user_stream(sessions->stream, session_user(session));
    access_read(session->worker->client, sessions->user, 0, &sessions->query, list_known);
}

/* ---- me.session.end ---- */

/* None is there to end: it is done. */
static void ended(struct account_entry *entry, int err)
{
    struct sessions *sessions = CONTAINER_OF(entry, struct sessions, entry);
    struct buf ok = {0};
    if (err != 0 && err != ERR_NOT_FOUND) {
        call_err(&sessions->call, err);
    } else {
        out_object(&ok);
        out_object_end(&ok);
        call_ok(&sessions->call, &ok);
    }
    free(sessions);
}

static void op_me_session_end(struct session *session, struct op *op, struct args *args)
{
    struct slice none = {NULL, 0}, own = slice_str(session->access.credential.mark);
    struct slice id = arg_string(args, "id", ARG_OPTIONAL, SECRET_MARK_BYTES);
    bool all = arg_bool(args, "all", ARG_OPTIONAL);
    if (!args_failed(args) && all == (id.len > 0))
        args_refuse(args, "id", "or all:true must be given, not both");
    if (args_failed(args)) {
        session_refuse(session, op->id, &args->fault, none);
        return;
    }
    struct sessions *sessions = sessions_make(session, op);
    sessions->entry.done = ended;
    if (all) {
        sessions->with = (struct account_with){
            .sets = reset_cut(&sessions->cut, env_wall_ms(session->worker->env)), .sets_count = 1};
        sessions->entry.with = &sessions->with;
    }
    account_leave(&sessions->entry, session->worker->client, session->worker->env,
                  session_user(session), id, all ? own : none);
}

const struct op_row SESSIONS_OPS[] = {
    {.name = "me.sessions",
     .start = op_me_sessions,
     .does = "Lists the browsers that are signed in, at most 50: of more, the one that was used "
             "longest ago is signed out.",
     .fields = NO_FIELDS,
     .answers = FIELDS(
         ALWAYS("sessions", "browser[]", "the browsers"),
         MAYBE("login", "string", "what the user logs in with; missing: there is no password yet"),
         MAYBE("unconfirmed", "bool",
               "`true`: `login` is a mail address that was not confirmed; see `/v1/confirm`"),
         ALWAYS("oidc", "bool",
                "whether the company's identity provider signs the user in. Who has neither, nor a "
                "passkey, cannot come back after signing out")),
     .example = "{}",
     .answer = "{\"sessions\":[{\"id\":\"5feceb66ffc86f38d952786c6d696c79\",\"ua\":\"Mozilla/5.0\","
               "\n           "
               "\"first\":1790000000000,\"last\":1790000000000,\"this\":true}],\"login\":\"zoe@"
               "example.org\",\"unconfirmed\":true,\"oidc\":false}"},

    {.name = "me.session.end",
     .start = op_me_session_end,
     .does = "Signs a browser out, on every front-end: its connections are closed with 4501.",
     .fields = FIELDS(OPTIONAL("id", STRING, "this browser; it or `all` must be given", .max = 32),
                      OPTIONAL("all", BOOL, "`true`: all but the one that asks")),
     .answers = NO_FIELDS,
     .example = "{\"id\":\"5feceb66ffc86f38d952786c6d696c79\"}",
     .answer = "{}"},
    {0},
};
