/* chatd/sync/op_mine.c -- chat.mine: mute, pin, hide a chat, mark it as unread, or give it a rule
 * for notices, for oneself.
 *
 * The chat is read first: the user must be a member, and how far it is tells when hiding ends. Then
 * the user's own attribute is read, and written on condition that it is still that one. */
#include <stdlib.h>

#include "chatd/chat/mine.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/reading.h"
#include "chatd/rpc/rights.h"
#include "chatd/worker.h"

enum { ATTEMPTS_MAX = 10 }; /* Each fails only when another device writes at the same moment. */

enum given { GIVEN_MUTE = 1, GIVEN_PIN = 2, GIVEN_HIDE = 4, GIVEN_UNSEEN = 8, GIVEN_RULE = 16 };

struct setting {
    struct reading reading;
    struct client_txn txn;
    unsigned given;   /* Of enum given: the others stay. */
    struct mine want; /* What was asked for, as of the chat's head. */
    unsigned attempts_count;
    char stream[USER_STREAM_BYTES], key[CHAT_KEY_BYTES];
    struct slice stream_name, key_name; /* In them. */
};

static void setting_ok(struct setting *setting)
{
    struct reading *reading = &setting->reading;
    struct buf ok = {0};
    out_object(&ok);
    if (reading->call.session != NULL) {
        out_key(&ok, "iv");
        position_write(&reading->call.session->inbox.told, &ok);
    }
    out_object_end(&ok);
    call_ok(&reading->call, &ok);
    reading_close(reading);
}

static void setting_read(struct setting *setting);

static void setting_written(struct client_txn *request, int err, const struct outcome *outcome,
                            uint32_t after_ms)
{
    struct setting *setting = CONTAINER_OF(request, struct setting, txn);
    (void)after_ms;
    if (err == 0 && outcome->status == 0)
        setting_ok(setting);
    else if (err == 0 && outcome->status == ERR_REJECTED)
        setting_read(setting);
    else
        reading_err(&setting->reading, err != 0 ? err : outcome->status);
}

/* value: empty, nothing is set any more. version: of the attribute whose place it takes; 0: there
 * is none. */
static void setting_write(struct setting *setting, struct slice value, uint64_t version)
{
    struct txn_check check = {.kind = TXN_IF_VERSION, .key = setting->key_name, .number = version};
    struct txn_set set = {.key = setting->key_name, .value = value};
    if (value.len == 0) set.flags = TXN_SET_DROP;
    struct txn txn = {.stream = setting->stream_name,
                      .checks = &check,
                      .checks_count = 1,
                      .sets = &set,
                      .sets_count = 1};
    setting->txn = (struct client_txn){.txn = &txn, .done = setting_written};
    client_txn(setting->reading.call.worker->client, &setting->txn);
}

static struct mine mine_merge(const struct setting *setting, struct mine mine)
{
    const struct mine *want = &setting->want;
    if (setting->given & GIVEN_MUTE) {
        mine.muted = want->muted;
        mine.until_ms = want->until_ms;
    }
    if (setting->given & GIVEN_PIN) mine.pinned = want->pinned;
    if (setting->given & GIVEN_HIDE) {
        mine.hidden = want->hidden;
        mine.ordinal = want->ordinal;
        mine.seq = want->seq;
    }
    if (setting->given & GIVEN_UNSEEN) {
        mine.unseen = want->unseen;
        mine.read = want->read;
    }
    if (setting->given & GIVEN_RULE) mine.rule = want->rule;
    return mine;
}

static void setting_there(struct client_query *request, int err)
{
    struct setting *setting = CONTAINER_OF(request, struct setting, reading.request);
    struct reader r = reader_of(buf_bytes(&request->query.rows));
    struct item_view item = {.version = 0};
    struct mine there = {0};
    struct buf value = {0};
    if (err != 0 && err != ERR_NO_STREAM) {
        reading_err(&setting->reading, err);
        return;
    }
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    /* Another chat's, whose id begins with this one's: there is none of this. */
    if (r.failed || !slice_equal(item.key, setting->key_name)) item.version = 0;
    if (item.version != 0 && mine_decode(item.value, &there) != 0) there = (struct mine){0};
    struct mine mine = mine_merge(setting, there);
    if (mine.muted || mine.pinned || mine.hidden || mine.unseen || mine.rule != MINE_DEFAULT)
        mine_encode(&mine, &value);
    if (slice_equal(buf_bytes(&value), item.version != 0 ? item.value : (struct slice){NULL, 0}))
        setting_ok(setting); /* It is so already. */
    else
        setting_write(setting, buf_bytes(&value), item.version);
    buf_free(&value);
}

static void setting_read(struct setting *setting)
{
    struct reading *reading = &setting->reading;
    if (++setting->attempts_count > ATTEMPTS_MAX) {
        reading_err(reading, ERR_BUSY);
        return;
    }
    buf_free(&reading->request.query.rows);
    reading->request = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                       .stream = setting->stream_name,
                                                       .prefix = setting->key_name,
                                                       .limit_count = 1},
                                             .done = setting_there};
    client_query(reading->call.worker->client, &reading->request);
}

/* ---- the chat ---- */

static bool pin_fits(const struct reading *reading, struct fault *fault)
{
    const struct person *person = reading->call.session->person;
    if (person == NULL || person->mines.pins_count < MINE_PINS_MAX) return true;
    if (mine_find(&person->mines, reading_chat(reading)).pinned) return true;
    return fault_set(fault, FAULT_QUOTA, "%d chats are pinned already", MINE_PINS_MAX) == 0;
}

static void setting_known(struct room_waiter *waiter, int err)
{
    struct setting *setting = CONTAINER_OF(waiter, struct setting, reading.waiter);
    struct reading *reading = &setting->reading;
    struct seat *seat = reading_seat(reading);
    struct fault fault = {0};
    if (err != 0 || seat == NULL) {
        reading_err(reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    if (!right_held(RIGHT_MINE, seat->room, reading_user(reading), &fault) ||
        (setting->want.pinned && !pin_fits(reading, &fault))) {
        call_fault(&reading->call, &fault);
        reading_close(reading);
        return;
    }
    if (setting->want.hidden) {
        setting->want.ordinal = reading->request.query.head.ordinal;
        setting->want.seq = reading->request.query.head.last;
    }
    if (setting->want.unseen)
        setting->want.read = room_member_find(seat->room, reading_user(reading))->read;
    setting_read(setting);
}

static void setting_looked(struct client_query *request, int err)
{
    struct setting *setting = CONTAINER_OF(request, struct setting, reading.request);
    struct reading *reading = &setting->reading;
    struct seat *seat = reading_seat(reading);
    if (err != 0 || seat == NULL) {
        reading_err(reading, err != 0 ? err : ERR_CANCELED);
        return;
    }
    reading->waiter.ready = setting_known;
    room_when_changed(seat->room, request->query.head.version, &reading->waiter);
}

/* ---- the request ---- */

/* true, false, or the time when it ends. */
static void arg_mute(struct args *args, const struct op *op, struct mine *out)
{
    const struct value *mute = value_member(op->args, "mute");
    int64_t until = value_integer(mute);
    if (value_is_bool(mute)) {
        out->muted = value_is(mute, VALUE_TRUE);
    } else if (value_is(mute, VALUE_INTEGER) && until > 0 && until < INT_MAX_53) {
        out->muted = true;
        out->until_ms = until;
    } else if (arg_given(args, "mute")) {
        args_refuse(args, "mute", "must be true, false, or the time when it ends");
    }
}

static void op_chat_mine(struct session *session, struct op *op, struct args *args)
{
    static const char *const NAMES[] = {"mute", "pin", "hide", "unseen", "rule"};
    struct setting *setting = mem_zero(sizeof(*setting));
    struct reading *reading = &setting->reading;
    struct slice chat = arg_chat(args, "c", ARG_REQUIRED);
    arg_mute(args, op, &setting->want);
    setting->want.pinned = arg_bool(args, "pin", ARG_OPTIONAL);
    setting->want.hidden = arg_bool(args, "hide", ARG_OPTIONAL);
    setting->want.unseen = arg_bool(args, "unseen", ARG_OPTIONAL);
    setting->want.rule =
        (enum mine_rule)arg_word(args, "rule", ARG_OPTIONAL, MINE_RULE_NAMES, MINE_RULES);
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++)
        if (arg_given(args, NAMES[i])) setting->given |= 1U << i;
    if (setting->given == 0) args_refuse(args, "mute", "or rule, pin, hide, unseen must be given");
    if (!reading_begin(reading, session, op, args, chat)) return;
    setting->stream_name = user_stream(setting->stream, reading_user(reading));
    setting->key_name = KEY_IN(setting->key, USER_CHAT_PREFS, reading_chat(reading));
    reading->request = (struct client_query){.query = {.kind = STORE_HEAD,
                                                       .stream = reading_chat(reading),
                                                       .checks = &reading->check,
                                                       .checks_count = 1},
                                             .done = setting_looked};
    client_query(session->worker->client, &reading->request);
}

const struct op_row MINE_OPS[] = {
    {.name = "chat.mine",
     .start = op_chat_mine,
     .allow = ALLOW_MEMBERS,
     .does = "Sets what a chat is for the user alone, on all their devices. What is not given "
             "stays; leaving the chat ends all of it. The devices hear of it by an `inbox` push.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         OPTIONAL("mute", CUSTOM("bool or time"),
                  "`true`: no sounds and notices for its messages, but for those that mention the "
                  "user; or until a time"),
         OPTIONAL(
             "rule", STRING,
             "which of its messages the user is notified of, in place of the `rule` of `push.set`: "
             "`all`, `mentions`, `nothing`; `default` takes it back. `mute` holds besides"),
         OPTIONAL(
             "pin", BOOL,
             "on top of the list; 100 chats at most. The first page of `inbox` has all of them"),
         OPTIONAL("hide", BOOL,
                  "not in the list, until the next message, or an unread one in a thread that the "
                  "user follows"),
         OPTIONAL("unseen", BOOL, "marked as unread, until the user reads further")),
     .answers = FIELDS(ALWAYS("iv", "string", "the last `iv` that `inbox` answered")),
     .example = "{\"c\":\"<CHAT>\",\"mute\":true}",
     .answer = "{\"iv\":\"2.7\"}"},
    {0},
};
