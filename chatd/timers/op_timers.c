/* chatd/timers/op_timers.c -- create, list, change and cancel reminders and scheduled messages.
 *
 * The checks here only report errors early. `send` makes the authoritative checks when the timer
 * fires. */
#include "chatd/db/conflicts.h"
#include "chatd/db/timers.h"
#include "chatd/messages/metadata.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

enum {
    TEXT_BYTES_MAX = 4096,
    PAGE_TIMERS = 10, /* Timers per page, which keeps a page within 450 KB. */
    RECORDS_KEPT = 32,
    /* A late copy of the request that created a timer must not bring it back after a cancel. */
    CANCELED_KEEP_MS = 24 * 3600 * 1000,
    CANCELED_BYTES = 16,
    CANCELED_MAX = 1000,
};

static int try_with_timers(struct rpc *rpc, int (*attempt)(struct rpc *rpc, struct timers *timers))
{
    struct timers *timers;
    int err = timers_read(rpc->task, rpc->user, &timers);
    return err != 0 ? err : attempt(rpc, timers);
}

/* Call `attempt` with the user's current timers, and retry if it returns ERR_REJECTED. */
static int with_timers(struct rpc *rpc, int (*attempt)(struct rpc *rpc, struct timers *timers))
{
    return RETRY_CONFLICTS(rpc->task, try_with_timers(rpc, attempt));
}

/* Return the timer with this id, or NULL. An empty `id` finds a free slot. */
static struct timer *find_timer(struct timers *timers, struct slice id)
{
    for (struct timer *timer = timers->slots; timer < timers->slots + TIMERS_MAX; timer++)
        if (slice_equal(timer->id, id)) return timer;
    return NULL;
}

/* Read the entries of TIMERS_CANCELED that are recent enough, leaving room for one more. */
static int read_canceled(struct task *task, const struct timers *timers, struct slice *entries)
{
    struct item_view item;
    int err = db_get(task, timers->stream, slice_str(TIMERS_CANCELED), &item);
    int64_t since_ms = env_wall_ms(task->env) - CANCELED_KEEP_MS;
    *entries = item.value;
    while (entries->len >= (size_t)CANCELED_MAX * CANCELED_BYTES ||
           (entries->len >= CANCELED_BYTES &&
            (int64_t)get_u64((const uint8_t *)entries->data + 8) < since_ms))
        *entries = slice_from(*entries, CANCELED_BYTES);
    return err;
}

static int note_canceled(struct db_txn *txn, const struct timers *timers, struct slice id)
{
    struct slice entries;
    struct buf *value = task_buf(txn->task);
    int err = read_canceled(txn->task, timers, &entries);
    buf_append(value, entries);
    buf_u64(value, hash64(id));
    buf_u64(value, (uint64_t)env_wall_ms(txn->task->env));
    db_set(txn, slice_str(TIMERS_CANCELED), buf_bytes(value));
    return err;
}

static int refuse_canceled(struct rpc *rpc, const struct timers *timers, struct slice id)
{
    struct slice entries;
    int err = read_canceled(rpc->task, timers, &entries);
    for (; entries.len >= CANCELED_BYTES; entries = slice_from(entries, CANCELED_BYTES))
        if (get_u64(entries.data) == hash64(id))
            return rpc_fail(rpc, FAULT_GONE, "the timer with this id was canceled: use a new id");
    return err;
}

static int commit(struct rpc *rpc, const struct timers *timers, struct timer *timer,
                  enum timer_change change)
{
    timer->source = rpc->source;
    struct db_txn *txn = timer_txn(rpc->task, timers, timer, change);
    /* Fail if another request has changed the user's timers. Otherwise, two requests could create
     * timers with the same id. */
    db_check(txn, (struct txn_check){TXN_IF_LAST, .number = timers->last});
    db_append(txn, (struct txn_record){.kind = TIMERS_CHANGED});
    if (timers->last % RECORDS_KEPT == 0) txn->txn.trim = timers->last;
    int err = change == TIMER_REMOVAL ? note_canceled(txn, timers, timer->id) : 0;
    if (err == 0) err = db_decide(txn);
    if (err != 0) return err;
    timers_announce(rpc->task, rpc->user);
    err = timers_wake(rpc->task, rpc->user);
    return err == ERR_CANCELED ? err : 0; /* If timers_wake failed, the outbox job retries it. */
}

/* ---- reading and validating the request's fields ---- */

static int read_repeat(struct rpc *rpc, struct timer *timer)
{
    const struct value *json = arg_value(rpc->args, "repeat");
    const char *why = json == NULL ? NULL : recurrence_parse(json, &timer->repeat);
    if (why != NULL) return rpc_bad_field(rpc, "repeat", why);
    if (!timer_repeats(timer)) return 0;
    if (arg_number(rpc->args, "at") > RECURRENCE_TIME_MS_MAX)
        return rpc_bad_field(rpc, "at", "must be before the year 10000 if the timer repeats");
    return 0;
}

/* `timer` may be one of `timers`. */
static int check_series_limit(struct rpc *rpc, const struct timers *timers,
                              const struct timer *timer)
{
    unsigned others_count = 0;
    for (const struct timer *other = timers->slots; other < timers->slots + TIMERS_MAX; other++)
        others_count += other != timer && timer_repeats(other);
    if (!timer_repeats(timer) || others_count < SERIES_MAX) return 0;
    return rpc_fail(rpc, FAULT_QUOTA,
                    "you have reached the limit of %d repeating reminders and messages",
                    SERIES_MAX);
}

static bool sets_rule(struct rpc *rpc, const struct timer *timer)
{
    return timer_repeats(timer) && arg_given(rpc->args, "repeat");
}

static void set_time(struct rpc *rpc, const struct timers *timers, struct timer *timer)
{
    int64_t at_ms = arg_number(rpc->args, "at");
    if (at_ms == 0) at_ms = env_wall_ms(rpc->task->env);
    /* An edit must not skip an occurrence that is due and has not fired yet. */
    if (!arg_given(rpc->args, "at") && timer->state == TIMER_WAITING && timer->at_ms < at_ms)
        at_ms = timer->at_ms;
    timer->at_ms = sets_rule(rpc, timer) ? recurrence_next(&timer->repeat, at_ms - 1) : at_ms;
    timer->epoch = client_epoch(rpc->task->client);
    timer->order = timers->last;
    timer->state = TIMER_WAITING;
    timer->error = slice_str("");
}

static int read_mentions(struct rpc *rpc, struct slice *mentions)
{
    const struct value *list = arg_value(rpc->args, "ment");
    struct buf *member = task_buf(rpc->task);
    if (list == NULL) return 0;
    mentions_read(rpc->args, list, &(struct mentions){0}, member);
    if (args_failed(rpc->args)) return rpc_refuse(rpc, rpc->args->fault);
    *mentions = slice_from(buf_bytes(member), strlen("\"ment\":"));
    return 0;
}

/* Reject encrypted chats, because the server must never store their messages as plaintext. */
static int check_unencrypted(struct rpc *rpc, struct slice chat)
{
    const struct txn_check checks[] = {
        {TXN_IF_PRESENT, .key = db_name(rpc->task, CHAT_MEMBER, rpc->user)},
        {TXN_IF_ABSENT, .key = slice_str(CHAT_ROSTER)}};
    struct store_query query = {
        .kind = STORE_HEAD, .stream = chat, .checks = checks, .checks_count = ARRAY_COUNT(checks)};
    int err = db_query(rpc->task, &query);
    if (err != ERR_REJECTED && err != ERR_NO_STREAM) return err;
    if (query.failed == 0) return rpc_refuse(rpc, (struct fault){.kind = FAULT_NOCHAT});
    return rpc_fail(rpc, FAULT_ENCRYPTED,
                    "the server cannot send to an encrypted chat: set a reminder instead");
}

/* ---- creating ---- */

static uint64_t origin_of(struct rpc *rpc, const struct timer *timer)
{
    const struct slice texts[] = {timer->id, timer->chat, timer->body, timer->mentions,
                                  timer->text};
    struct buf *all = task_buf(rpc->task);
    buf_u64(all, (uint64_t)arg_number(rpc->args, "at"));
    buf_u64(all, timer->thread);
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++)
        buf_slice(all, texts[i]);
    if (timer_repeats(timer)) recurrence_encode(&timer->repeat, all);
    return hash64(buf_bytes(all));
}

static int add(struct rpc *rpc, struct timers *timers, struct timer *timer)
{
    int err = read_repeat(rpc, timer);
    if (err != 0) return err;
    timer->id = arg_text(rpc->args, "id");
    timer->origin = origin_of(rpc, timer);
    const struct timer *same = find_timer(timers, timer->id);
    const struct timer *unused = find_timer(timers, slice_str(""));
    if (same != NULL && same->origin == timer->origin) return 0;
    if (same != NULL)
        return rpc_fail(rpc, FAULT_REUSED, "another timer has this id: change it with timer.set");
    if (unused == NULL)
        return rpc_fail(rpc, FAULT_QUOTA,
                        "you have reached the limit of %d reminders and scheduled messages",
                        TIMERS_MAX);
    err = check_series_limit(rpc, timers, timer);
    if (err == 0) err = refuse_canceled(rpc, timers, timer->id);
    if (err != 0) return err;
    timer->slot = unused->slot;
    set_time(rpc, timers, timer);
    return commit(rpc, timers, timer, TIMER_CONTENT);
}

static int try_remind(struct rpc *rpc, struct timers *timers)
{
    return add(rpc, timers, &(struct timer){.text = arg_text(rpc->args, "text")});
}

static int op_timer_remind(struct rpc *rpc)
{
    return with_timers(rpc, try_remind);
}

static int try_send(struct rpc *rpc, struct timers *timers)
{
    struct timer timer = {.chat = arg_text(rpc->args, "c"),
                          .thread = (seq_t)arg_number(rpc->args, "th"),
                          .body = arg_text(rpc->args, "b"),
                          .text = arg_text(rpc->args, "notice")};
    int err = read_mentions(rpc, &timer.mentions);
    return err != 0 ? err : add(rpc, timers, &timer);
}

static int op_timer_send(struct rpc *rpc)
{
    struct slice chat = arg_text(rpc->args, "c");
    struct room *room;
    int err = rpc_enter_chat(rpc, chat);
    if (err == 0) err = rpc_permit(rpc, &room);
    if (err == 0) err = check_unencrypted(rpc, chat);
    return err != 0 ? err : with_timers(rpc, try_send);
}

/* ---- changing and canceling ---- */

/* Find the requested timer. Returns NULL if it does not exist or is already firing. */
static struct timer *find_changeable(struct rpc *rpc, struct timers *timers)
{
    struct timer *timer = find_timer(timers, arg_text(rpc->args, "id"));
    return timer != NULL && timer->state != TIMER_FIRING ? timer : NULL;
}

static int refuse_gone(struct rpc *rpc)
{
    return rpc_fail(rpc, FAULT_GONE, "this timer is firing, has fired, or was canceled");
}

static int try_set(struct rpc *rpc, struct timers *timers)
{
    struct slice body = arg_text(rpc->args, "b"), text = arg_text(rpc->args, "text");
    struct slice mentions = {0};
    int err = read_mentions(rpc, &mentions);
    /* Report an invalid rule even if the timer is gone. */
    if (err == 0) err = read_repeat(rpc, &(struct timer){0});
    if (err != 0) return err;
    struct timer *timer = find_changeable(rpc, timers);
    if (timer == NULL) return refuse_gone(rpc);
    if (timer->chat.len > 0 && text.len > 0)
        return rpc_bad_field(rpc, "text", "is only for reminders: use b");
    if (timer->chat.len == 0 && body.len + mentions.len > 0)
        return rpc_bad_field(rpc, "b", "and ment are only for scheduled messages: use text");
    if (timer->chat.len > 0) err = check_unencrypted(rpc, timer->chat);
    if (err == 0) err = read_repeat(rpc, timer);
    if (err == 0) err = check_series_limit(rpc, timers, timer);
    if (err == 0) err = timer_read_content(rpc->task, timers, timer);
    if (err != 0) return err;
    if (arg_given(rpc->args, "at") || sets_rule(rpc, timer)) set_time(rpc, timers, timer);
    /* A series may have continued through a restore. Only a later one holds back this change. */
    if (timer->posted) timer->epoch = client_epoch(rpc->task->client);
    if (body.len > 0) timer->posted = false;
    if (body.len > 0) timer->body = body;
    if (mentions.len > 0) timer->mentions = mentions;
    if (text.len > 0) timer->text = text;
    return commit(rpc, timers, timer, TIMER_CONTENT);
}

static int op_timer_set(struct rpc *rpc)
{
    return with_timers(rpc, try_set);
}

static int try_cancel(struct rpc *rpc, struct timers *timers)
{
    struct timer *timer = find_changeable(rpc, timers);
    return timer == NULL ? refuse_gone(rpc) : commit(rpc, timers, timer, TIMER_REMOVAL);
}

static int op_timer_cancel(struct rpc *rpc)
{
    return with_timers(rpc, try_cancel);
}

/* ---- listing ---- */

static int try_list(struct rpc *rpc, struct timers *timers)
{
    struct buf *page = task_buf(rpc->task);
    uint64_t slot = (uint64_t)arg_number(rpc->args, "from");
    out_array(page);
    for (unsigned count = 0; slot < TIMERS_MAX; slot++) {
        struct timer *timer = &timers->slots[slot];
        if (timer->version == 0) continue;
        if (count++ == PAGE_TIMERS) break;
        int err = timer_read_content(rpc->task, timers, timer);
        if (err != 0) return err;
        timer_write(timer, page);
    }
    out_array_end(page);
    out_key_raw(rpc->reply, "timers", buf_bytes(page));
    if (slot < TIMERS_MAX) out_key_uint(rpc->reply, "next", slot);
    out_key_bool(rpc->reply, "more", slot < TIMERS_MAX);
    return 0;
}

static int op_timers(struct rpc *rpc)
{
    return with_timers(rpc, try_list);
}

#define NEW_ID REQUIRED("id", STRING, "a new random id", .max = ID_BYTES_MAX)
#define KNOWN_ID REQUIRED("id", STRING, "the timer", .max = ID_BYTES_MAX)
#define FIRE_AT REQUIRED("at", TIME, "when it fires; 0 means now")
#define REPEAT                                                                                    \
    OPTIONAL("repeat", CUSTOM("repeat"),                                                          \
             "[repeat it](PROTOCOL.md#repeating-timers), beginning with the first occurrence at " \
             "or after `at`. Requires the feature `timer.repeat`")
#define MENTIONS OPTIONAL("ment", CUSTOM("string[]"), "as for `send`", .max = RECORD_TAGS_MAX)

const struct op_row TIMER_OPS[] = {
    {.name = "timer.remind",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_timer_remind,
     .does = "Sets a [reminder](PROTOCOL.md#reminders-and-scheduled-messages), which arrives as a "
             "direct message from `" REMINDER_BOT
             "`. A user can have 100 timers, of which 50 can repeat.",
     .fields = FIELDS(NEW_ID, FIRE_AT,
                      REQUIRED("text", STRING, "the text of that message", .max = TEXT_BYTES_MAX),
                      REPEAT),
     .answers = NO_FIELDS,
     .example = "{\"id\":\"tea\",\"at\":4000000000000,\"text\":\"Buy tea\"}",
     .answer = "{}"},

    {.name = "timer.send",
     .run = op_timer_send,
     .allow = ALLOW_WRITERS,
     .flags = OP_SPEAKS,
     .does = "[Schedules a message](PROTOCOL.md#reminders-and-scheduled-messages). The chat must "
             "exist, and must not be encrypted.",
     .fields = FIELDS(NEW_ID, FIRE_AT, REQUIRED("c", CHAT, "the chat"),
                      REQUIRED("b", OBJECT, "the body", .max = VALUE_BYTES_MAX),
                      OPTIONAL("th", SEQ, "the root message of the thread to reply in", .min = 1),
                      MENTIONS,
                      OPTIONAL("notice", STRING,
                               "the reminder that the user gets if the message cannot be sent; "
                               "the default is in English",
                               .max = TEXT_BYTES_MAX),
                      REPEAT),
     .answers = NO_FIELDS,
     .example = "{\"id\":\"hi\",\"at\":4000000000000,\"c\":\"<CHAT>\",\"b\":{\"text\":\"Hi\"}}",
     .answer = "{}"},

    {.name = "timer.set",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_timer_set,
     .does =
         "Changes the given fields of a timer. Fails with 409 `GONE` once it has begun to fire.",
     .fields = FIELDS(
         KNOWN_ID, OPTIONAL("at", TIME, "the new time, at which a failed message is tried again"),
         OPTIONAL("text", STRING, "a reminder's text", .max = TEXT_BYTES_MAX),
         OPTIONAL("b", OBJECT, "a message's body", .max = VALUE_BYTES_MAX), MENTIONS,
         OPTIONAL("repeat", CUSTOM("object"),
                  "a new [rule](PROTOCOL.md#repeating-timers), which also restarts a series that "
                  "has failed; `{}`: fire only once more. Requires the feature `timer.repeat`")),
     .answers = NO_FIELDS,
     .example = "{\"id\":\"hi\",\"b\":{\"text\":\"Good morning\"}}",
     .answer = "{}"},

    {.name = "timer.cancel",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_timer_cancel,
     .does = "Deletes a timer. Fails with 409 `GONE` once it has begun to fire.",
     .fields = FIELDS(KNOWN_ID),
     .answers = NO_FIELDS,
     .example = "{\"id\":\"hi\"}",
     .answer = "{}"},

    {.name = "timers",
     .guards = GUARD_READ_ONLY,
     .run = op_timers,
     .flags = OP_LARGE,
     .does = "Lists the user's reminders and scheduled messages, in no particular order.",
     .fields = FIELDS(OPTIONAL("from", INT, "the `next` that the previous page returned")),
     .answers = FIELDS(
         ALWAYS("timers", "timer[]", "up to 10 timers"),
         MAYBE("next", "int", "if there are more: pass this as `from` to read the next page"),
         ALWAYS("more", "bool", "whether there are more")),
     .example = "{}",
     .answer = "{\"timers\":[{\"id\":\"tea\",\"at\":4000000000000,\"text\":\"Buy tea\"}],"
               "\"more\":false}"},
    {0},
};
