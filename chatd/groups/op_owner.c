/* chatd/groups/op_owner.c -- chat.owner: a group gets another owner.
 *
 * Its owner hands it over. When the owner is gone, an admin of the group or an administrator of the
 * organisation names a member instead. Gone is an owner whose account was erased, so that they are
 * no member any more, or is deactivated. The latter stands in the owner's own stream, and is read
 * before; that nobody became the owner since is checked at the commit point. What an administrator
 * of the organisation does so is recorded before. */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/rank.h"
#include "chatd/groups/group_txn.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/admin_call.h"
#include "chatd/worker.h"

/* What is asked for a user who is not the owner. */
struct vacancy {
    struct change *change;
    struct rank_ask admin_ask, off_ask;
    unsigned pending_count;
    int err;
    bool admin;          /* The user is an administrator of the organisation. */
    struct audit *audit; /* Of what they do as that. */
    bool recorded;
    bool off; /* The account of this owner is deactivated: */
    char owner[ID_BYTES_MAX];
    uint8_t owner_len;
};

static void vacancy_told(struct vacancy *vacancy, int err)
{
    if (err != 0) vacancy->err = err;
    if (--vacancy->pending_count == 0) change_again(vacancy->change, vacancy->err);
}

static void admin_told(struct rank_ask *ask, int err, bool admin)
{
    struct vacancy *vacancy = CONTAINER_OF(ask, struct vacancy, admin_ask);
    vacancy->admin = admin;
    vacancy_told(vacancy, err);
}

static void off_told(struct rank_ask *ask, int err, bool off)
{
    struct vacancy *vacancy = CONTAINER_OF(ask, struct vacancy, off_ask);
    vacancy->off = off;
    vacancy_told(vacancy, err);
}

static struct slice owner_name(const struct room *room)
{
    if (room->owner == NULL) return (struct slice){NULL, 0};
    return (struct slice){room->owner->user, room->owner->user_len};
}

static void vacancy_ask(struct change *change, const struct room *room)
{
    struct client *client = change->call.worker->client;
    struct vacancy *vacancy = change->vacancy = mem_zero(sizeof(*vacancy));
    struct slice owner = owner_name(room);
    vacancy->change = change;
    vacancy->admin_ask.told = admin_told;
    vacancy->off_ask.told = off_told;
    vacancy->pending_count = owner.len > 0 ? 2 : 1;
    rank_ask(&vacancy->admin_ask, client, change_user(change), 0);
    if (owner.len == 0) return;
    memcpy(vacancy->owner, owner.data, owner.len);
    vacancy->owner_len = (uint8_t)owner.len;
    rank_ask_off(&vacancy->off_ask, client, owner);
}

/* One who became the owner since it was asked is there. */
static bool owner_gone(const struct vacancy *vacancy, const struct room *room)
{
    struct slice asked = {vacancy->owner, vacancy->owner_len};
    return room->owner == NULL || (vacancy->off && slice_equal(owner_name(room), asked));
}

static void act_recorded(void *arg, int err)
{
    struct vacancy *vacancy = arg;
    vacancy->recorded = err == 0;
    change_again(vacancy->change, err);
}

static void act_record(struct change *change)
{
    struct vacancy *vacancy = change->vacancy;
    struct slice heir = change->subjects[0].name;
    char how[4 + ID_BYTES_MAX];
    snprintf(how, sizeof(how), "to %.*s", (int)heir.len, (const char *)heir.data);
    vacancy->audit = admin_act(change->call.session, RIGHT_OWNER, change_chat(change), how);
    audit_begin(vacancy->audit, change->call.worker->client, act_recorded, vacancy);
}

static enum verdict owner_judge(struct change *change, struct room *room, struct fault *fault)
{
    struct subject *heir = &change->subjects[0];
    const struct vacancy *vacancy = change->vacancy;
    bool direct = chat_parse(room_chat(room), NULL, NULL) == CHAT_DIRECT;
    bool owner = room_role(room, change_user(change)) == ROLE_OWNER;
    if (!direct && !owner && vacancy == NULL) {
        vacancy_ask(change, room);
        return CHANGE_ASKS;
    }
    bool admin = !direct && vacancy != NULL && vacancy->admin;
    if (!admin && !right_held(RIGHT_OWNER, room, change_user(change), fault)) return CHANGE_REFUSED;
    if (room_role(room, heir->name) == ROLE_OWNER) return CHANGE_DONE;
    if (!owner && !owner_gone(vacancy, room)) {
        (void)fault_set(fault, FAULT_DENIED, "the owner hands the chat over");
        return CHANGE_REFUSED;
    }
    if (!change_members(change, fault)) return CHANGE_REFUSED;
    if (room_role(room, change_user(change)) < ROLE_ADMIN && !vacancy->recorded) {
        act_record(change);
        return CHANGE_ASKS;
    }
    heir->concerned = true;
    return CHANGE_GO;
}

/* Of two who take it over at once, the second finds that the owner is another, or, where there was
 * none, that something happened. */
static void owner_write(struct change *change, struct room *room, struct parts *parts)
{
    struct slice user = change_user(change), heir = change->subjects[0].name;
    struct buf body = {0};
    if (room_role(room, user) != ROLE_NONE) (void)parts_is(parts, room, user);
    if (room->owner != NULL)
        parts_rank(parts, room, owner_name(room), ROLE_ADMIN);
    else
        parts_check(parts, (struct txn_check){.kind = TXN_IF_LAST, .number = room->head.last});
    parts_rank(parts, room, heir, ROLE_OWNER);
    out_object(&body);
    out_key_string(&body, "user", heir);
    out_object_end(&body);
    parts_event(parts, change, EVENT_OWNER, &body);
}

static void owner_ended(struct change *change, int err)
{
    if (change->vacancy != NULL) audit_end(change->vacancy->audit, err, NULL, NULL);
    free(change->vacancy);
}

static void op_chat_owner(struct session *session, struct op *op, struct args *args)
{
    static const struct change_kind OWNER = {
        .judge = owner_judge, .write = owner_write, .ended = owner_ended};
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    struct slice user = arg_user(args, "user", ARG_REQUIRED);
    change_begin(change_make(session, op, &OWNER, &user, 1), args, chat);
}

const struct op_row OWNER_OPS[] = {
    {.name = "chat.owner",
     .start = op_chat_owner,
     .allow = ALLOW_GROUP_ADMINS("the owner hands the chat over"),
     .does = "Hands a group over to a member. Its owner does so, and is an admin from then on. "
             "Where the owner's account is deactivated or erased, its admins may, also to "
             "themselves, and administrators of the organisation.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the group"), REQUIRED("user", USER, "the new owner")),
     .answers = FIELDS(ALWAYS("seq", "seq", "the event of it; the last one, if nothing changed")),
     .example = "{\"c\":\"<GROUP>\",\"user\":\"<USER>\"}",
     .answer = "{\"seq\":6}"},
    {0},
};
