/* chatd/users/op_direct.c -- chat.direct, which resolves the recipient of a direct message. */
#include "chatd/accounts/address.h"
#include "chatd/db/directory.h"
#include "chatd/live/direct.h"
#include "chatd/live/visibility.h"
#include "chatd/mail/mail.h"
#include "chatd/rpc/rpc.h"

/* Returns ERR_EXISTS if `name` is a user's display name or a public channel's title. */
static int check_names(struct task *task, struct slice name)
{
    char key[DIRECTORY_KEY_BYTES];
    struct slice rows;
    int err =
        db_list(task, slice_str(DIRECTORY_GROUPS), directory_title_prefix(key, name), 1, &rows);
    if (err != 0) return err;
    return rows.len > 0 ? ERR_EXISTS : login_check_display_names(task, name, slice_str(""));
}

/* Returns ERR_NOT_FOUND if `to` matches nobody. With `allows_unknown`, any id may belong to a user
 * who has not connected yet, so one that is also a name is ambiguous, and gets ERR_EXISTS. */
static int resolve(struct task *task, struct slice to, bool allows_unknown, bool by_address,
                   struct slice *user)
{
    struct address_holder owner = {0};
    int err = id_valid(to) ? direct_find_user(task, to) : ERR_NOT_FOUND;
    *user = to;
    if (err != ERR_NOT_FOUND) return err;
    err = by_address ? address_find_owner(task, to, &owner) : login_find_username(task, to, user);
    if (by_address) *user = owner.user;
    if (!allows_unknown || !id_valid(to)) return err;
    *user = to;
    if (err == ERR_NOT_FOUND) return check_names(task, to);
    return err == 0 ? ERR_EXISTS : err;
}

static int op_chat_direct(struct rpc *rpc)
{
    char chat[CHAT_BYTES_MAX];
    struct slice to = arg_text(rpc->args, "to"), user;
    bool visible = visibility_unrestricted(rpc_session(rpc));
    bool allows_unknown = direct_allows_unknown(rpc_session(rpc)), by_address = false;
    int err = mail_address_valid(to) ? address_is_visible(rpc->task, rpc->user, &by_address) : 0;
    if (err != 0) return err;
    int found = resolve(rpc->task, to, allows_unknown, by_address, &user);
    err = found == ERR_EXISTS ? 0 : found;
    if (err == 0 && !visible)
        err = visibility_check(rpc->task, rpc->worker, rpc->user, &user, 1, VISIBLE_NOW, &visible);
    if (err == ERR_NOT_FOUND || (err == 0 && !visible))
        return rpc_fail(rpc, FAULT_FIELD,
                        "no user matches \"%.*s\" (%s); for a channel, pass its id (c/...)",
                        (int)to.len, (const char *)to.data,
                        by_address               ? "searched verified email addresses"
                        : mail_address_valid(to) ? "email addresses are hidden from you"
                                                 : "searched ids and usernames");
    if (err != 0) return err;
    if (found == ERR_EXISTS)
        return rpc_fail(
            rpc, FAULT_FIELD,
            "\"%.*s\" is the name of a channel or user, not a known id: pass the user's "
            "or the chat's id",
            (int)to.len, (const char *)to.data);
    out_key_string(rpc->reply, "c", chat_direct(rpc->user, user, chat));
    out_key_string(rpc->reply, "user", user);
    return 0;
}

const struct op_row DIRECT_OPS[] = {
    {.name = "chat.direct",
     .run = op_chat_direct,
     .guards = GUARD_READ_ONLY,
     .does = "Returns the id of the direct chat with a user, or fails with `FIELD` if there is no "
             "such user. With a signed token, `to` may also be the id of an application's user who "
             "has not connected yet, unless that id is the name of a user or a public channel.",
     .fields = FIELDS(REQUIRED(
         "to", STRING,
         "the user's id or username, or their email address if the caller may see addresses",
         .max = LOGIN_BYTES_MAX)),
     .answers = FIELDS(ALWAYS("c", "chat", "the chat, which the first `send` creates"),
                       ALWAYS("user", "user", "the user's id")),
     .example = "{\"to\":\"bob\"}",
     .answer = "{\"c\":\"d/alice/bob\",\"user\":\"bob\"}"},
    {0},
};
