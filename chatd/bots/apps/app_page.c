/* chatd/bots/apps/app_page.c -- see app_page.h. */
#include "chatd/bots/apps/app_page.h"

#include "chatd/bots/app_call.h"
#include "chatd/bots/apps/socket_mode.h"
#include "chatd/bots/slack_event.h"
#include "chatd/db/integrations.h"
#include "chatd/rpc/rpc.h"
#include "log/base/pack.h"

enum {
    PAGE_EVENTS = 20,
    /* An older page is read again, because its events may have been deleted, or the bot removed. */
    FRESH_MS = 2000,
    /* Slack gives up after a few minutes too, so an app does not expect old events when it starts.
     */
    SOCKET_AGE_MS_MAX = 10 * 60000,
};

/* Run an operation as the bot. Returns ERR_NOT_FOUND if the bot is not in the chat. */
static int ask(const struct app_page *page, const char *op, json_t *fields, json_t **out)
{
    slack_set(slack_own(page->task, fields), "c", page->chat);
    struct reply reply =
        rpc_call(page->task, page->worker, page->bot, op, slack_dump(page->task, fields));
    *out = slack_parse(page->task, reply.body);
    return reply.status == 200 ? 0 : reply.status == 404 ? ERR_NOT_FOUND : ERR_BUSY;
}

static enum app_event message_kind(const json_t *chat)
{
    if (json_is_text(json_object_get(chat, "kind"), "direct")) return APP_MESSAGE_IM;
    if (slack_flag(chat, "direct")) return APP_MESSAGE_MPIM;
    bool open = json_is_text(json_object_get(json_object_get(chat, "settings"), "join"), "open");
    return open ? APP_MESSAGE_CHANNELS : APP_MESSAGE_GROUPS;
}

static bool subscribes(const struct app_page *page, enum app_event kind)
{
    return (page->server.events >> kind & 1) != 0;
}

static int64_t news_since_ms(const struct app_page *page)
{
    int64_t stale_ms = client_time_ms(page->task->client) - SOCKET_AGE_MS_MAX;
    bool expires = slice_starts(page->server.url, SOCKET_URL);
    return expires && stale_ms > page->server.events_since_ms ? stale_ms
                                                              : page->server.events_since_ms;
}

/* An import can append old messages to an active chat. They have an `at`. */
static bool is_news(const struct app_page *page, const json_t *event)
{
    return slack_integer(event, "ts") >= news_since_ms(page) &&
           json_object_get(event, "at") == NULL;
}

/* Bolt for Python returns this 404 for an event that matches none of its listeners. */
static bool is_taken(struct task *task, const struct outgoing_request *request)
{
    if (request->status != 404) return request->status >= 200 && request->status < 300;
    const json_t *answer = slack_parse(task, buf_bytes(&request->answer));
    return json_is_text(json_object_get(answer, "error"), "unhandled request");
}

/* Returns ERR_REJECTED if the app does not take the event. */
static int post(const struct app_page *page, const struct slack_delivery *delivery,
                const json_t *event)
{
    struct app_progress *progress = page->progress;
    struct app_call call = {APP_CALL_EVENT, &page->server, NULL, progress->failures_count,
                            progress->last_status};
    int err = slack_payload(delivery, event, &call.payload);
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    if (!*page->active) return ERR_CANCELED;
    struct outgoing_request request = app_request(page->task, page->worker, &call);
    err = app_fetch(page->task, page->worker, &request);
    if (err == ERR_TOO_BIG) page->worker->stats.dropped[DROPPED_WEBHOOK]++;
    if (err == ERR_TOO_BIG || (err == 0 && is_taken(page->task, &request))) {
        progress->failures_count = 0;
        return 0;
    }
    /* Many apps ignore retries, so an event that no socket got must not be marked as one. */
    progress->failures_count += !(request.unconnected && starts_with(request.url, SOCKET_URL));
    progress->last_status = request.status;
    return ERR_REJECTED;
}

/* A `join` has one payload for each user. That of an undeletion only restores the members. */
static int deliver_joins(const struct app_page *page, struct slack_delivery delivery,
                         const json_t *event)
{
    const json_t *body = json_object_get(event, "b"), *users = json_object_get(body, "users");
    const char *id = delivery.id;
    if (!subscribes(page, APP_MEMBER_JOINED) || slack_flag(body, "returned")) return 0;
    for (unsigned *i = &page->progress->parts_done; *i < json_array_size(users); ++*i) {
        delivery.id = task_format(page->task, "%s-%u", id, *i).data;
        delivery.joiner = json_slice(json_array_get(users, *i));
        int err = post(page, &delivery, event);
        if (err != 0) return err;
    }
    return 0;
}

static int deliver_event(const struct app_page *page, struct slack_delivery delivery,
                         enum app_event kind, const json_t *event)
{
    seq_t seq = (seq_t)slack_integer(event, "s");
    uint64_t epoch = client_epoch(page->task->client); /* A restored cluster reuses seqs. */
    delivery.id =
        task_format(page->task, "%016llx-%llu", (unsigned long long)hash64_seed(page->chat, epoch),
                    (unsigned long long)seq)
            .data;
    if (page->progress->partial != seq) page->progress->parts_done = 0;
    page->progress->partial = seq;
    if (json_is_text(json_object_get(event, "k"), "join"))
        return deliver_joins(page, delivery, event);
    bool mentions = kind != APP_MESSAGE_IM && slack_mentions_bot(event, page->bot);
    if (json_is_text(json_object_get(event, "k"), "react"))
        kind = json_is_false(json_object_get(json_object_get(event, "b"), "on"))
                   ? APP_REACTION_REMOVED
                   : APP_REACTION_ADDED;
    bool is_due = subscribes(page, kind) && page->progress->parts_done == 0;
    int err = is_due ? post(page, &delivery, event) : 0;
    if (err != 0 || !mentions || !subscribes(page, APP_MENTION)) return err;
    page->progress->parts_done = 1;
    delivery.mention = true;
    return post(page, &delivery, event);
}

static struct slice position_key(const struct app_page *page)
{
    return db_name(page->task, USER_APP_POSITION, page->chat);
}

static struct slice failure_key(const struct app_page *page)
{
    return db_name(page->task, USER_APP_FAILURE, page->chat);
}

/* If this fails, the next page makes up for it. */
static void store_position(const struct app_page *page, int64_t failing_ms)
{
    struct app_progress *progress = page->progress;
    struct db_txn *txn = db_txn(page->task, db_name(page->task, USER_STREAM, page->bot));
    struct buf *value = task_buf(page->task), *failure = task_buf(page->task);
    buf_varint(value, progress->done);
    db_set(txn, position_key(page), buf_bytes(value));
    buf_u64(failure, (uint64_t)failing_ms);
    buf_varint(failure, progress->last_status > 0 ? (uint64_t)progress->last_status : 0);
    if (failing_ms != 0) db_set(txn, failure_key(page), buf_bytes(failure));
    if (failing_ms == 0 && progress->failing_ms != 0) db_drop(txn, failure_key(page));
    if (db_commit(txn) == 0) progress->failing_ms = failing_ms;
}

static int load_position(const struct app_page *page)
{
    struct app_progress *progress = page->progress;
    struct slice stream = db_name(page->task, USER_STREAM, page->bot);
    struct item_view stored, failure;
    json_t *news;
    int err = db_get(page->task, stream, position_key(page), &stored);
    if (err == 0) err = db_get(page->task, stream, failure_key(page), &failure);
    if (err != 0) return err;
    struct reader value = reader_of(stored.value), since = reader_of(failure.value);
    progress->failing_ms = (int64_t)read_u64(&since);
    seq_t done = stored.version != 0 ? read_varint(&value) : 0;
    if (progress->done < done) progress->done = done;
    if (progress->done + PAGE_EVENTS >= page->head) return 0;
    /* The bot may have been in the chat for years before it became an app. */
    err = ask(page, "hist",
              json_pack("{s:I, s:i}", "at", (json_int_t)news_since_ms(page), "limit", 1), &news);
    seq_t first = (seq_t)slack_integer(json_array_get(json_object_get(news, "ev"), 0), "s");
    done = first != 0 ? first - 1 : page->head;
    if (err == 0 && progress->done < done) progress->done = done;
    return err;
}

static int deliver_events(const struct app_page *page, const json_t *chat, const json_t *history)
{
    static const char *const CHANNEL_TYPES[] = {[APP_MESSAGE_CHANNELS] = "channel",
                                                [APP_MESSAGE_GROUPS] = "group",
                                                [APP_MESSAGE_IM] = "im",
                                                [APP_MESSAGE_MPIM] = "mpim"};
    const json_t *events = json_object_get(history, "ev");
    const struct slack_delivery delivery = {
        .view = {page->task, page->chat, page->bot, (seq_t)slack_integer(history, "first"),
                 page->server.site},
        .key = page->server.key,
        .channel_type = CHANNEL_TYPES[message_kind(chat)]};
    uint64_t stale_ms = env_now_ms(page->task->env) + FRESH_MS;
    const struct task_block *mark = task_mark(page->task);
    for (size_t i = 0; i < json_array_size(events); i++, task_free_since(page->task, mark)) {
        const json_t *event = json_array_get(events, i);
        if (env_now_ms(page->task->env) > stale_ms) return 0;
        int err =
            is_news(page, event) ? deliver_event(page, delivery, message_kind(chat), event) : 0;
        if (err != 0) return err;
        page->progress->done = (seq_t)slack_integer(event, "s");
    }
    seq_t next = (seq_t)slack_integer(history, "next");
    if (next > page->progress->done) page->progress->done = next - 1;
    return 0;
}

static int deliver_page(const struct app_page *page)
{
    struct app_progress *progress = page->progress;
    json_t *chat = NULL, *history;
    int err = progress->done < page->head ? ask(page, "chat.get", json_object(), &chat) : 0;
    seq_t first = (seq_t)slack_integer(chat, "first");
    if (progress->done + 1 < first) progress->done = first - 1;
    seq_t before = progress->done;
    if (err == 0 && before >= page->head) return 0;
    if (err == 0)
        err = ask(page, "hist",
                  json_pack("{s:I, s:i}", "from", (json_int_t)before + 1, "limit", PAGE_EVENTS),
                  &history);
    if (err == ERR_NOT_FOUND) progress->done = page->head;
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    err = deliver_events(page, chat, history);
    return err == 0 && progress->done == before ? ERR_BUSY : err;
}

int app_page_deliver(const struct app_page *page)
{
    struct app_progress *progress = page->progress;
    int err = progress->loaded ? 0 : load_position(page);
    if (err == ERR_NOT_FOUND) progress->done = page->head;
    progress->loaded = err == 0 && *page->active;
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    /* Skip old events only once the app is back, so that it counts as failing until then. */
    if (progress->failing_ms != 0 && slice_starts(page->server.url, SOCKET_URL) &&
        !socket_is_connected(page->task, page->bot))
        return ERR_REJECTED;
    const struct app_progress before = *progress;
    err = deliver_page(page);
    int64_t failing_ms = err == 0 ? 0 : progress->failing_ms;
    if (err == ERR_REJECTED && failing_ms == 0) failing_ms = env_wall_ms(page->task->env);
    bool changed = progress->done != before.done || failing_ms != progress->failing_ms ||
                   progress->last_status != before.last_status;
    if (changed && progress->loaded && *page->active) store_position(page, failing_ms);
    return err == 0 && progress->failing_ms != 0 ? ERR_BUSY : err; /* The store failed. */
}
