/* chatd/bots/apps/app_page.c -- see app_page.h. */
#include "chatd/bots/apps/app_page.h"

#include "chatd/bots/app_call.h"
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
    return ERR_BUSY;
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
    bool mentions = kind != APP_MESSAGE_IM && slack_mentions_bot(event, page->bot);
    if (json_is_text(json_object_get(event, "k"), "react"))
        kind = json_is_false(json_object_get(json_object_get(event, "b"), "on"))
                   ? APP_REACTION_REMOVED
                   : APP_REACTION_ADDED;
    bool is_due = subscribes(page, kind) && page->progress->mention_due != seq;
    int err = is_due ? post(page, &delivery, event) : 0;
    if (err != 0 || !mentions || !subscribes(page, APP_MENTION)) return err;
    page->progress->mention_due = seq;
    delivery.mention = true;
    return post(page, &delivery, event);
}

static struct slice position_key(const struct app_page *page)
{
    return db_name(page->task, USER_APP_POSITION, page->chat);
}

/* If this fails, the next page makes up for it. */
static void store_position(const struct app_page *page)
{
    struct db_txn *txn = db_txn(page->task, db_name(page->task, USER_STREAM, page->bot));
    struct buf *value = task_buf(page->task);
    buf_varint(value, page->progress->done);
    db_set(txn, position_key(page), buf_bytes(value));
    (void)!db_commit(txn);
}

static int load_position(const struct app_page *page)
{
    struct app_progress *progress = page->progress;
    struct item_view stored;
    json_t *news;
    int err = db_get(page->task, db_name(page->task, USER_STREAM, page->bot), position_key(page),
                     &stored);
    if (err != 0) return err;
    struct reader value = reader_of(stored.value);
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

int app_page_deliver(const struct app_page *page)
{
    struct app_progress *progress = page->progress;
    json_t *chat = NULL, *history;
    int err = progress->loaded ? 0 : load_position(page);
    progress->loaded = err == 0 && *page->active;
    if (err == 0 && progress->done < page->head) err = ask(page, "chat.get", json_object(), &chat);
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
    if (progress->done > before && *page->active) store_position(page);
    return err == 0 && progress->done == before ? ERR_BUSY : err;
}
