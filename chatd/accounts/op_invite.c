/* chatd/accounts/op_invite.c -- invite.new, invites and invite.end: links that let people in.
 *
 * They make accounts, so they are the administrators' of the organisation. Into a group an
 * invitation leads in the name of who made it: they must be able to add members there, then and
 * when somebody comes. */
#include <stdlib.h>

#include "chatd/accounts/invite.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/admin_call.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"
#include "log/base/level.h"

enum { DAY_MS = 24 * 3600 * 1000 };

struct inviting {
    struct admin_call asked;
    struct client_query query; /* The inviter's role in the group; the invitations. */
    struct invite_make make;
    struct client_txn txn;
    struct invite invite; /* Its slices are in text. */
    char text[ID_BYTES_MAX + CHAT_BYTES_MAX + INVITE_NOTE_BYTES_MAX];
    char member[CHAT_KEY_BYTES], key[INVITE_KEY_BYTES];
};

static struct inviting *inviting_of(struct admin_call *asked)
{
    return CONTAINER_OF(asked, struct inviting, asked);
}

/* err: how it ended. */
static void inviting_free(struct inviting *inviting, int err)
{
    audit_end(inviting->asked.audit, err, NULL, NULL);
    buf_free(&inviting->query.query.rows);
    free(inviting);
}

static void refuse(struct inviting *inviting, enum fault_kind kind, const char *why)
{
    struct fault fault = {0};
    (void)fault_set(&fault, kind, "%s", why);
    call_fault(&inviting->asked.call, &fault);
    inviting_free(inviting, ERR_REJECTED);
}

static void refuse_err(struct inviting *inviting, int err)
{
    call_err(&inviting->asked.call, err);
    inviting_free(inviting, err);
}

static void answer(struct inviting *inviting, struct buf *ok)
{
    out_object_end(ok);
    call_ok(&inviting->asked.call, ok);
    inviting_free(inviting, 0);
}

/* ---- invite.new ---- */

static void made(struct invite_make *make, int err)
{
    struct inviting *inviting = CONTAINER_OF(make, struct inviting, make);
    struct buf ok = {0};
    if (err == ERR_BUSY) {
        refuse(inviting, FAULT_QUOTA, "there are 200 invitations: end some");
        return;
    }
    if (err != 0) {
        refuse_err(inviting, err);
        return;
    }
    out_object(&ok);
    out_key_string(&ok, "code", slice_str(make->code));
    out_key_uint(&ok, "until", (uint64_t)inviting->invite.until_ms);
    answer(inviting, &ok);
}

static void make_it(struct inviting *inviting)
{
    inviting->make.done = made;
    invite_make(&inviting->make, inviting->asked.call.worker->client, &inviting->invite);
}

static void role_known(struct client_query *query, int err)
{
    struct inviting *inviting = CONTAINER_OF(query, struct inviting, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    struct member_value member = {.role = ROLE_NONE};
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    /* Behind the inviter comes another member, whose name may begin like theirs. */
    if (slice_equal(item.key, inviting->query.query.prefix))
        (void)!member_decode(item.value, &member);
    if (err != 0 && err != ERR_NO_STREAM)
        refuse_err(inviting, err);
    else if (member.role == ROLE_NONE)
        refuse(inviting, FAULT_NOCHAT, "no such chat, or you are not a member of it");
    else if (member.role < ROLE_ADMIN)
        refuse(inviting, FAULT_DENIED, "owners and admins of the group invite to it");
    else
        make_it(inviting);
}

static void new_go(struct admin_call *asked)
{
    struct inviting *inviting = inviting_of(asked);
    if (inviting->invite.chat.len == 0) {
        make_it(inviting);
        return;
    }
    inviting->query = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = inviting->invite.chat,
                  .prefix = KEY_IN(inviting->member, CHAT_MEMBER, inviting->invite.by),
                  .limit_count = 1,
                  .limit_bytes = VALUE_BYTES_MAX},
        .done = role_known};
    client_query(inviting->asked.call.worker->client, &inviting->query);
}

/* A copy at *at, which moves behind it. */
static struct slice keep(char **at, struct slice text)
{
    struct slice kept = {*at, text.len};
    memcpy(*at, text.data == NULL ? "" : text.data, text.len);
    *at += text.len;
    return kept;
}

static void op_invite_new(struct session *session, struct op *op, struct args *args)
{
    static const char *const RANKS[] = {"", RANK_ADMIN, RANK_GUEST};
    uint64_t uses = (uint64_t)arg_int_or(args, "uses", 1, INVITE_USES_MAX, 1);
    struct slice chat = arg_chat(args, "c", ARG_OPTIONAL);
    size_t rank = arg_word(args, "rank", ARG_OPTIONAL, RANKS, ARRAY_COUNT(RANKS));
    int64_t days =
        arg_int_or(args, "days", 1, INVITE_DAYS_MAX, rank == 1 ? INVITE_DAYS_ADMIN : INVITE_DAYS);
    struct slice note = arg_string(args, "note", ARG_OPTIONAL, INVITE_NOTE_BYTES_MAX);
    if (!args_failed(args) && chat.len > 0 && chat_parse(chat, NULL, NULL) != CHAT_GROUP)
        args_refuse(args, "c", "must be a group");
    if (rank == 2 && client_level(session->worker->client) < LEVEL_GUESTS)
        args_refuse(args, "rank", "can be guest once the cluster upgrade is final");
    struct inviting *inviting = mem_zero(sizeof(*inviting));
    int64_t now_ms = env_wall_ms(session->worker->env);
    char *at = inviting->text, how[INVITE_WORDS_BYTES];
    inviting->invite = (struct invite){.made_ms = now_ms,
                                       .until_ms = now_ms + days * DAY_MS,
                                       .left = uses,
                                       .by = keep(&at, session_user(session)),
                                       .chat = keep(&at, chat),
                                       .rank = slice_str(RANKS[rank]),
                                       .note = keep(&at, note)};
    invite_words(&inviting->invite, how);
    inviting->asked.audit = admin_act(session, RIGHT_INVITE, chat, how);
    admin_call_begin(&inviting->asked, session, op, args, RIGHT_INVITE, new_go);
}

/* ---- invites ---- */

static void invite_write(const struct item_view *item, const struct invite *invite, struct buf *ok)
{
    out_object(ok);
    out_key_string(ok, "id", (struct slice){(const char *)item->key.data + 2, item->key.len - 2});
    if (!invite->by_operator) out_key_string(ok, "by", invite->by);
    if (invite->chat.len > 0) out_key_string(ok, "c", invite->chat);
    if (invite->rank.len > 0) out_key_string(ok, "rank", invite->rank);
    if (invite->note.len > 0) out_key_string(ok, "note", invite->note);
    out_key_uint(ok, "left", invite->left);
    out_key_uint(ok, "made", (uint64_t)invite->made_ms);
    out_key_uint(ok, "until", (uint64_t)invite->until_ms);
    out_object_end(ok);
}

static void listed(struct client_query *query, int err)
{
    struct inviting *inviting = CONTAINER_OF(query, struct inviting, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    int64_t now_ms = env_wall_ms(inviting->asked.call.worker->env);
    struct item_view item;
    struct invite invite;
    struct buf ok = {0};
    if (err != 0 && err != ERR_NO_STREAM) {
        refuse_err(inviting, err);
        return;
    }
    out_object(&ok);
    out_key(&ok, "invites");
    out_array(&ok);
    while (reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (invite_decode(item.value, &invite) == 0 && invite.until_ms > now_ms)
            invite_write(&item, &invite, &ok);
    }
    out_array_end(&ok);
    answer(inviting, &ok);
}

static void list_go(struct admin_call *asked)
{
    struct inviting *inviting = inviting_of(asked);
    inviting->query = (struct client_query){.query = invites_query(), .done = listed};
    client_query(inviting->asked.call.worker->client, &inviting->query);
}

static void op_invites(struct session *session, struct op *op, struct args *args)
{
    struct inviting *inviting = mem_zero(sizeof(*inviting));
    admin_call_begin(&inviting->asked, session, op, args, RIGHT_INVITES, list_go);
}

/* ---- invite.end ---- */

static void ended(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    struct inviting *inviting = CONTAINER_OF(txn, struct inviting, txn);
    struct buf ok = {0};
    (void)outcome;
    (void)after_ms;
    if (err != 0) {
        refuse_err(inviting, err);
        return;
    }
    out_object(&ok);
    answer(inviting, &ok);
}

static void end_go(struct admin_call *asked)
{
    struct inviting *inviting = inviting_of(asked);
    struct txn_set set = {.key = {inviting->key, sizeof(inviting->key)}, .flags = TXN_SET_DROP};
    struct txn txn = {.stream = slice_str(INVITES_STREAM), .sets = &set, .sets_count = 1};
    inviting->txn = (struct client_txn){.txn = &txn, .done = ended};
    client_txn(inviting->asked.call.worker->client, &inviting->txn);
}

static void op_invite_end(struct session *session, struct op *op, struct args *args)
{
    struct slice id = arg_string(args, "id", ARG_REQUIRED, SECRET_MARK_BYTES);
    if (!args_failed(args) && id.len != SECRET_MARK_BYTES)
        args_refuse(args, "id", "must be that of an invitation");
    struct inviting *inviting = mem_zero(sizeof(*inviting));
    if (!args_failed(args)) (void)KEY_IN(inviting->key, INVITE_KEY, id);
    inviting->asked.audit = admin_act(session, RIGHT_INVITE_END, id, "");
    admin_call_begin(&inviting->asked, session, op, args, RIGHT_INVITE_END, end_go);
}

const struct op_row INVITE_OPS[] = {
    {.name = "invite.new",
     .start = op_invite_new,
     .flags = OP_ORG_ADMIN,
     .does = "Makes an invitation: the page with `#join=` and its code behind lets people in who "
             "have no account. Administrators of the organisation may.",
     .fields = FIELDS(
         OPTIONAL("uses", INT, "how many people it lets in; default 1", .max = 1000),
         OPTIONAL("days", INT, "how long it is good for; default 7, and 1 with `rank`", .max = 365),
         OPTIONAL("c", CHAT, "a group that they enter, in which the user adds members"),
         OPTIONAL("rank", STRING, "their role in the organization: `admin`, or [`guest`](#guests)"),
         OPTIONAL("note", STRING, "for the list of invitations", .max = 256)),
     .answers = FIELDS(ALWAYS("code", "string", "told this once: a hash of it is kept"),
                       ALWAYS("until", "time", "when it ends")),
     .example = "{\"uses\":9,\"note\":\"new colleagues\"}",
     .answer =
         "{\"code\":\"LSoDp2pm_q4pr8rrfMDOhg3SomETPb_MO_7FJ-4AuqM\",\"until\":1790000000000}"},

    {.name = "invites",
     .start = op_invites,
     .flags = OP_ORG_ADMIN,
     .does = "Lists the invitations, of all administrators.",
     .fields = NO_FIELDS,
     .answers =
         FIELDS(ALWAYS("invites", "invite[]", "those that are not used up and have not ended")),
     .example = "{}",
     .answer =
         "{\"invites\":[{\"id\":\"5feceb66ffc86f38d952786c6d696c79\",\"by\":\"alice\",\"left\":9,"
         "\n           \"made\":1790000000000,\"until\":1790000000000}]}"},

    {.name = "invite.end",
     .start = op_invite_end,
     .flags = OP_ORG_ADMIN,
     .does = "Ends an invitation.",
     .fields = FIELDS(REQUIRED("id", STRING, "of `invites`", .max = 32)),
     .answers = NO_FIELDS,
     .example = "{\"id\":\"5feceb66ffc86f38d952786c6d696c79\"}",
     .answer = "{}"},
    {0},
};
