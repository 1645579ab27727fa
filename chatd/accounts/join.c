/* chatd/accounts/join.c -- POST /v1/invitation and /v1/join: coming in by an invitation.
 *
 *     look at the invitation -> hash the password -> claim the log-in name -> take a use
 *         -> write the account, and its name into the directory -> sign the browser in
 *         -> enter the group -> answer with a cookie
 *
 * Each step is one transaction. A front-end that dies between two loses a use of the invitation at
 * most; a name that was claimed is free again soon (login.h). Whoever made the invitation adds the
 * newcomer to the group, if they still may: otherwise the account is there without it.
 *
 * Who got no answer, or clicked twice, asks again with the same key, and has the account that the
 * earlier request made, or is making: an invitation that is used up is looked at again for a while.
 */
#include <stdlib.h>

#include "chatd/accounts/account.h"
#include "chatd/accounts/invite.h"
#include "chatd/accounts/password.h"
#include "chatd/accounts/signin.h"
#include "chatd/accounts/text.h"
#include "chatd/db/directory.h"
#include "chatd/db/user_codec.h"
#include "chatd/live/visit.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

enum {
    KEY_MIN = 16, /* Letters: with the code, it opens the account for a while. */
    KEY_MAX = 64,
    AGAIN_MS = 10 * 60 * 1000, /* For so long. */
    LOOKS_MAX = 10,            /* While another request may be making the account; */
    LOOK_MS = 200,             /* that takes a tenth of this. */
};

static const struct fault ENDED = {.kind = FAULT_INVITE};

/* ---- what an invitation is ---- */

struct look {
    struct form form;
    struct invite_use use;
    struct client_query title;
};

static void look_free(struct look *look)
{
    invite_end(&look->use);
    buf_free(&look->title.query.rows);
    free(look);
}

static void title_known(struct client_query *query, int err)
{
    struct look *look = CONTAINER_OF(query, struct look, title);
    const struct invite *invite = &look->use.invite;
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view title = {.value = {NULL, 0}};
    struct buf ok = {0};
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &title);
    out_object(&ok);
    if (look->use.by_name.len > 0) out_key_string(&ok, "by", look->use.by_name);
    if (invite->chat.len > 0) out_key_string(&ok, "c", invite->chat);
    if (title.value.len > 0) out_key_string(&ok, "title", title.value);
    out_key_uint(&ok, "until", (uint64_t)invite->until_ms);
    out_object_end(&ok);
    form_ok(&look->form, &ok);
    look_free(look);
}

static void looked(struct invite_use *use, int err)
{
    struct look *look = CONTAINER_OF(use, struct look, use);
    if (err != 0) {
        struct fault fault = err == ERR_NOT_FOUND ? ENDED : fault_from_err(err);
        form_fault(&look->form, &fault);
        look_free(look);
        return;
    }
    look->title = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                  .stream = use->invite.chat,
                                                  .prefix = slice_str(CHAT_TITLE),
                                                  .limit_count = 1,
                                                  .limit_bytes = VALUE_BYTES_MAX},
                                        .done = title_known};
    if (use->invite.chat.len > 0)
        client_query(use->client, &look->title);
    else
        title_known(&look->title, ERR_NO_STREAM);
}

void signin_invitation(struct worker *worker, struct request *request, const struct asked *asked)
{
    static const struct field FIELDS[] = {
        {"code", "string", SECRET_BYTES, ARG_REQUIRED, "of the link"}, {0}};
    struct look *look = mem_zero(sizeof(*look));
    struct args args;
    if (!form_open(&look->form, worker, request, asked, "invitation", FIELDS, &args)) {
        free(look);
        return;
    }
    struct slice code = arg_string(&args, "code", ARG_REQUIRED, SECRET_BYTES);
    look->use.done = looked;
    if (args_failed(&args)) {
        form_fault(&look->form, &args.fault);
        free(look);
        return;
    }
    invite_look(&look->use, worker->client, worker->env, code);
}

/* ---- joining ---- */

struct join {
    struct form form;
    struct slice name, login, password; /* Of the form. */
    struct invite_use use;
    struct password_job hash;
    struct login_claim claim;
    struct account_entry entry;
    struct errand errand;
    struct client_query before;
    struct slice code; /* Of the form. */
    char stream[USER_STREAM_BYTES];
    char user[ACCOUNT_ID_BYTES + 1], login_stream[LOGIN_STREAM_BYTES];
    struct slice login_name; /* In login_stream; empty: none. */
    bool claimed, keyed;     /* The name is ours; the request has a key. */
    unsigned looks_count;
    struct env_timer look;
};

static void join_free(struct join *join)
{
    invite_end(&join->use);
    buf_free(&join->before.query.rows);
    free(join);
}

/* Another request with the same key may have come further, and its account needs the name. */
static void join_refuse(struct join *join, const struct fault *fault)
{
    if (join->claimed && !join->keyed)
        login_release(join->form.worker->client, join->login_name, slice_str(join->user));
    form_fault(&join->form, fault);
    join_free(join);
}

static void look_before(struct join *join);

static void look_again(struct env_timer *timer)
{
    struct join *join = CONTAINER_OF(timer, struct join, look);
    invite_end(&join->use);
    join->use.user_len = 0;
    look_before(join);
}

static void join_err(struct join *join, int err)
{
    if (err == ERR_NOT_FOUND && join->keyed && join->looks_count++ < LOOKS_MAX) {
        env_timer_init(&join->look, look_again);
        env_timer_start(join->form.worker->env, &join->look, LOOK_MS);
        return;
    }
    struct fault fault = err == ERR_NOT_FOUND ? ENDED : fault_from_err(err);
    join_refuse(join, &fault);
}

static void join_answer(struct join *join, bool entered)
{
    struct buf ok = {0};
    out_object(&ok);
    out_key_string(&ok, "user", slice_str(join->user));
    if (entered) out_key_string(&ok, "c", join->use.invite.chat);
    out_object_end(&ok);
    request_cookie(join->form.request, slice_str(join->entry.cookie));
    form_ok(&join->form, &ok);
    join_free(join);
}

static void group_entered(struct errand *errand, const struct reply *reply)
{
    join_answer(CONTAINER_OF(errand, struct join, errand), reply->status == 200);
}

static void group_enter(struct join *join)
{
    const struct invite *invite = &join->use.invite;
    struct buf fields = {0};
    if (invite->chat.len == 0 || invite->by.len == 0) {
        join_answer(join, false);
        return;
    }
    out_object(&fields);
    out_key_string(&fields, "c", invite->chat);
    out_key(&fields, "users");
    out_array(&fields);
    out_string(&fields, slice_str(join->user));
    out_array_end(&fields);
    out_object_end(&fields);
    join->errand.done = group_entered;
    visit_errand(join->form.worker, &join->errand, invite->by, "chat.add", buf_bytes(&fields));
    buf_free(&fields);
}

static void entered(struct account_entry *entry, int err)
{
    struct join *join = CONTAINER_OF(entry, struct join, entry);
    if (err == 0)
        group_enter(join); /* Whoever is in it already stays. */
    else
        join_err(join, err);
}

/* If the directory did not take the name, it gets it later (chatd/db/directory.h). */
static void enter(void *arg, int err)
{
    struct join *join = arg;
    struct worker *worker = join->form.worker;
    (void)err;
    join->entry.how = "by an invitation";
    join->entry.address = join->form.address;
    join->entry.done = entered;
    account_enter(&join->entry, worker->client, worker->env, slice_str(join->user),
                  slice_str(join->form.agent));
}

static void account_made(struct account_entry *entry, int err)
{
    struct join *join = CONTAINER_OF(entry, struct join, entry);
    join->claimed = false; /* It may be there: the name is free when it is not. */
    if (err == 0)
        directory_update(join->form.worker->client,
                         user_stream(join->stream, slice_str(join->user)), enter, join);
    else
        join_err(join, err);
}

static void use_taken(struct invite_use *use, int err)
{
    struct join *join = CONTAINER_OF(use, struct join, use);
    const struct account account = {
        .user = slice_str(join->user),
        .came = slice_str("invitation"),
        .by = use->invite.by,
        .chat = use->invite.chat,
        .name = join->name,
        .rank = use->invite.rank,
        .login = join->login,
        .login_stream = join->login_name,
        .password = slice_str(join->hash.hash),
    };
    if (err != 0) {
        join_err(join, err);
        return;
    }
    join->entry.done = account_made;
    account_make(&join->entry, use->client, use->env, &account);
}

static void login_claimed(struct login_claim *claim, int err)
{
    struct join *join = CONTAINER_OF(claim, struct join, claim);
    struct fault fault = {.kind = FAULT_TAKEN};
    join->claimed = err == 0;
    join->use.done = use_taken;
    if (err == 0)
        invite_take(&join->use, slice_str(join->user));
    else if (err == ERR_EXISTS)
        join_refuse(join, &fault);
    else
        join_err(join, err);
}

static void join_claim(struct join *join)
{
    struct worker *worker = join->form.worker;
    join->claim.done = login_claimed;
    join->use.done = use_taken;
    if (join->login_name.len > 0)
        login_claim(&join->claim, worker->client, worker->env, join->login, join->login_name,
                    slice_str(join->user));
    else
        invite_take(&join->use, slice_str(join->user));
}

static void password_hashed(struct password_job *job, bool good)
{
    struct join *join = CONTAINER_OF(job, struct join, hash);
    if (good)
        join_claim(join);
    else
        join_err(join, ERR_BUSY); /* There was no memory for it. */
}

static void join_looked(struct invite_use *use, int err)
{
    struct join *join = CONTAINER_OF(use, struct join, use);
    char owner[SECRET_MARK_BYTES + 2] = "#"; /* There is no user yet, so the invitation pays. */
    secret_mark(join->code, owner + 1);
    join->hash.done = password_hashed;
    if (err == 0 && join->password.len == 0)
        join_claim(join);
    else if (err == 0)
        err = password_hash(&join->hash, join->form.worker, slice_str(owner), join->password);
    if (err != 0) join_err(join, err);
}

static void join_read(struct join *join, struct args *args)
{
    join->name = text_trim(arg_string(args, "name", ARG_REQUIRED, ACCOUNT_NAME_BYTES_MAX));
    join->login = text_trim(arg_string(args, "login", ARG_OPTIONAL, LOGIN_BYTES_MAX));
    join->password = arg_string(args, "password", ARG_OPTIONAL, PASSWORD_BYTES_MAX);
    if (!args_failed(args) && join->name.len == 0) args_refuse(args, "name", "must not be blank");
    if (args_failed(args) || (join->login.len == 0 && join->password.len == 0)) return;
    const char *why = password_judge(join->password, join->login);
    if (join->login.len == 0) args_refuse(args, "login", "is needed with a password");
    if (login_judge(join->login) != NULL) args_refuse(args, "login", login_judge(join->login));
    if (why != NULL) args_refuse(args, "password", why);
    CHECK(login_typed(join->login, join->login_stream, &join->login_name) || args_failed(args));
}

/* The account is there if an earlier request got that far: as account_make wrote it. Whatever that
 * request did not come to is done now. */
static void known_before(struct client_query *query, int err)
{
    struct join *join = CONTAINER_OF(query, struct join, before);
    struct worker *worker = join->form.worker;
    struct invite *invite = &join->use.invite;
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    struct reader came = reader_of(item.value);
    invite->made_ms = (int64_t)read_u64(&came);
    (void)read_slice(&came, ID_BYTES_MAX); /* By an invitation. */
    invite->by = read_slice(&came, ID_BYTES_MAX);
    invite->chat = read_slice(&came, CHAT_BYTES_MAX);
    if (err != 0 && err != ERR_NO_STREAM)
        join_err(join, err);
    else if (came.failed)
        invite_look(&join->use, worker->client, worker->env, join->code);
    else if (env_wall_ms(worker->env) - invite->made_ms > AGAIN_MS)
        join_refuse(join, &ENDED);
    else
        enter(join, 0);
}

static void look_before(struct join *join)
{
    struct client *client = join->form.worker->client;
    buf_free(&join->before.query.rows);
    join->before =
        (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                        .stream = user_stream(join->stream, slice_str(join->user)),
                                        .prefix = slice_str(USER_ACCOUNT),
                                        .limit_count = 1,
                                        .limit_bytes = VALUE_BYTES_MAX},
                              .done = known_before};
    client_query(client, &join->before);
}

/* The code and the key are secrets; together they make the id. */
static bool join_name(struct join *join, struct slice key)
{
    struct buf seed = {0};
    if (key.len > 0) {
        buf_slice(&seed, join->code);
        buf_slice(&seed, key);
    }
    account_id(buf_bytes(&seed), join->user);
    buf_free(&seed);
    join->keyed = key.len > 0;
    return join->keyed;
}

void signin_join(struct worker *worker, struct request *request, const struct asked *asked)
{
    static const struct field FIELDS[] = {
        {"code", "string", SECRET_BYTES, ARG_REQUIRED, "of the link"},
        {"name", "string", ACCOUNT_NAME_BYTES_MAX, ARG_REQUIRED, "for people"},
        {"login", "string", LOGIN_BYTES_MAX, ARG_OPTIONAL, "a name or mail address to log in with"},
        {"password", "string", PASSWORD_BYTES_MAX, ARG_OPTIONAL, "with login"},
        {"key", "string", KEY_MAX, ARG_OPTIONAL, "chance: the same again is the same account"},
        {0}};
    struct join *join = mem_zero(sizeof(*join));
    struct args args;
    if (!form_open(&join->form, worker, request, asked, "join", FIELDS, &args)) {
        free(join);
        return;
    }
    join->code = arg_string(&args, "code", ARG_REQUIRED, SECRET_BYTES);
    struct slice key = arg_string(&args, "key", ARG_OPTIONAL, KEY_MAX);
    if (key.len > 0 && key.len < KEY_MIN) args_refuse(&args, "key", "must have 16 random letters");
    join_read(join, &args);
    join->use.done = join_looked;
    if (args_failed(&args))
        join_refuse(join, &args.fault);
    else if (join_name(join, key))
        look_before(join);
    else
        invite_look(&join->use, worker->client, worker->env, join->code);
}
