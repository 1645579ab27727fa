/* chatd/bots/apps/app_events.c -- see app_events.h. This file decides which chat is due, and
 * app_page.c delivers a page of it. */
#include "chatd/bots/apps/app_events.h"

#include <stdlib.h>
#include <uthash.h>
#include <utlist.h>

#include "chatd/bots/apps/app_page.h"
#include "chatd/db/watch.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"
#include "raft/client/assignment.h"

enum {
    RETRY_MS = 1000, /* After a failure of the app's server, it doubles each time. */
    RETRY_MS_MAX = 10 * 60000,
};

struct app_chat {
    UT_hash_handle hh;
    struct app_chat *prev, *next; /* In app->due. `prev` is NULL unless it is there. */
    struct app *app;
    struct client_tail *tail; /* NULL if the bot has left. */
    seq_t head;
    struct app_progress progress;
    char id[];
};

/* Chats and apps are freed only while the app has no task. */
struct app {
    UT_hash_handle hh;
    struct apps *all;
    struct buf stored; /* Its struct action_server, or empty if that was removed. */
    bool listed;       /* The watch has delivered it since it last started. */
    bool active;       /* It is assigned to this front-end, and `list` is running. */
    bool busy;
    struct db_watch list;
    struct app_chat *chats, *due;
    struct env_timer pause;
    char stream[USER_STREAM_BYTES], bot[ID_BYTES_MAX + 1];
};

struct apps {
    struct worker *worker;
    struct db_watch watch;
    struct assignment_watch assignment_watch;
    struct app *by_bot;
    bool loaded, stopped;
};

static void app_step(struct app *app);

/* ---- the bot's chats ---- */

static void enqueue(struct app_chat *chat)
{
    bool is_due = chat->head > chat->progress.done || chat->progress.failing_ms != 0;
    if (chat->prev == NULL && chat->tail != NULL && is_due) DL_APPEND(chat->app->due, chat);
}

static void dequeue(struct app_chat *chat)
{
    if (chat->prev != NULL) DL_DELETE(chat->app->due, chat);
    chat->prev = NULL;
}

static void head_changed(void *arg, const struct stream_head *head)
{
    struct app_chat *chat = arg;
    bool was_idle = chat->prev == NULL && chat->progress.failures_count == 0;
    chat->head = head->last;
    enqueue(chat);
    /* The server may be refusing only one event of another chat. */
    if (was_idle && chat->prev != NULL)
        env_timer_stop(chat->app->all->worker->env, &chat->app->pause);
    app_step(chat->app);
}

static void unfollow(struct app_chat *chat)
{
    if (chat->tail != NULL) client_tail_close(chat->tail);
    chat->tail = NULL;
    dequeue(chat);
}

static void chat_free(struct app_chat *chat)
{
    HASH_DEL(chat->app->chats, chat);
    free(chat);
}

static void follow(struct app *app, struct app_chat *chat, struct slice id, seq_t joined);

static void tail_ended(void *arg, int err)
{
    struct app_chat *chat = arg;
    unfollow(chat);
    if (err == ERR_RESET) follow(chat->app, chat, slice_str(chat->id), 0);
}

static void follow(struct app *app, struct app_chat *chat, struct slice id, seq_t joined)
{
    static const struct tail_handlers HANDLERS = {
        .started = head_changed, .head = head_changed, .ended = tail_ended};
    if (chat == NULL && HASH_COUNT(app->chats) >= APP_CHATS_MAX) {
        app->all->worker->stats.dropped[DROPPED_WEBHOOK]++;
        return;
    }
    if (chat == NULL) {
        chat = mem_zero(sizeof(*chat) + id.len + 1);
        chat->app = app;
        memcpy(chat->id, id.data, id.len);
        HASH_ADD_KEYPTR(hh, app->chats, chat->id, id.len, chat);
    }
    /* A channel's earlier history is not news, even if the bot may read it. */
    if (chat_parse(id, NULL, NULL) == CHAT_GROUP && chat->progress.done + 1 < joined)
        chat->progress.done = joined - 1;
    if (chat->tail == NULL)
        chat->tail = client_tail_open(app->all->worker->client, id, TAIL_HEADS,
                                      (struct tail_position){}, false, &HANDLERS, chat);
}

static void listing_changed(void *watch, const struct item_view *item)
{
    struct app *app = CONTAINER_OF(watch, struct app, list);
    struct app_chat *chat;
    struct listing listing = {0};
    struct slice id;
    if (!key_strip(item->key, USER_CHAT, &id) || chat_parse(id, NULL, NULL) == CHAT_INVALID) return;
    HASH_FIND(hh, app->chats, id.data, id.len, chat);
    if (!item->dropped && listing_decode(item->value, &listing) == 0 && listing.member) {
        follow(app, chat, id, listing.seq);
    } else if (chat != NULL) {
        unfollow(chat);
        if (!app->busy) chat_free(chat);
    }
}

/* ---- one app ---- */

/* The pause depends on the failures of the chat that is next. */
static uint64_t pause_after(const struct app *app, const struct app_page *page)
{
    unsigned failures = app->due != NULL ? app->due->progress.failures_count : 0;
    if (failures == 0 || slice_starts(page->server.url, SOCKET_URL)) return RETRY_MS;
    uint64_t pause_ms = (uint64_t)RETRY_MS << (failures < 16 ? failures - 1 : 16);
    return pause_ms < RETRY_MS_MAX ? pause_ms : RETRY_MS_MAX;
}

/* The chat goes to the end of the queue, so that none holds up the others. */
static void serve_first(struct task *task, void *arg)
{
    struct app *app = arg;
    struct app_chat *chat = app->due;
    int err = chat == NULL ? ERR_CANCELED : 0;
    struct app_page page = {.task = task,
                            .worker = app->all->worker,
                            .bot = slice_str(app->bot),
                            .active = &app->active};
    if (err == 0) {
        dequeue(chat);
        page.chat = slice_str(chat->id);
        page.head = chat->head;
        page.progress = &chat->progress;
        err = action_server_decode(task_copy(task, buf_bytes(&app->stored)), &page.server);
        if (err == 0) err = app_page_deliver(&page);
        enqueue(chat);
    }
    app->busy = false;
    if (err != 0 && chat != NULL && app->active)
        env_timer_start(task->env, &app->pause, pause_after(app, &page));
    /* A timer keeps the stack flat, and lets this task end first. */
    else if (!app->all->stopped)
        env_timer_start(task->env, &app->pause, 0);
}

static void set_active(struct app *app, bool active)
{
    if (app->active == active) return;
    app->active = active;
    (active ? db_watch_start : db_watch_stop)(&app->list);
    env_timer_stop(app->all->worker->env, &app->pause);
    for (struct app_chat *chat = app->chats; chat != NULL; chat = chat->hh.next) {
        unfollow(chat);
        chat->progress = (struct app_progress){0}; /* Another front-end may continue. */
    }
}

static void app_free(struct app *app)
{
    struct app_chat *chat, *next;
    HASH_ITER(hh, app->chats, chat, next) chat_free(chat);
    HASH_DEL(app->all->by_bot, app);
    env_timer_stop(app->all->worker->env, &app->pause);
    buf_free(&app->stored);
    free(app);
}

static void app_step(struct app *app)
{
    if (!app->busy && app->due != NULL && !env_timer_started(&app->pause)) {
        app->busy = true;
        task_start(task_create(&app->all->worker->scheduler), serve_first, app);
    }
}

/* This may free the app. */
static void app_review(struct app *app)
{
    const struct apps *apps = app->all;
    bool is_ours =
        app->stored.len > 0 && !apps->stopped &&
        assignment_role(apps->worker->jobs.assignment, slice_str(app->bot), 0) == ASSIGNED_PRIMARY;
    set_active(app, is_ours);
    if (app->stored.len == 0 && !app->busy)
        app_free(app);
    else
        app_step(app);
}

static void pause_ended(struct env_timer *timer)
{
    app_review(CONTAINER_OF(timer, struct app, pause));
}

/* ---- the list of apps ---- */

static struct app *app_create(struct apps *apps, struct slice bot)
{
    static const struct tail_handlers LIST = {.item = listing_changed, .ended = db_watch_retry};
    struct app *app = mem_zero(sizeof(*app));
    app->all = apps;
    memcpy(app->bot, bot.data, bot.len);
    app->list = (struct db_watch){.env = apps->worker->env,
                                  .client = apps->worker->client,
                                  .stream = user_stream(app->stream, bot),
                                  .handlers = &LIST};
    env_timer_init(&app->pause, pause_ended);
    HASH_ADD_KEYPTR(hh, apps->by_bot, app->bot, bot.len, app);
    return app;
}

static void server_changed(void *watch, const struct item_view *item)
{
    struct apps *apps = CONTAINER_OF(watch, struct apps, watch);
    struct action_server server;
    struct app *app;
    struct slice bot;
    if (!key_strip(item->key, HOOKS_ACTIONS, &bot) || !id_valid(bot)) return;
    bool wants_events =
        !item->dropped && action_server_decode(item->value, &server) == 0 && server.events != 0;
    HASH_FIND(hh, apps->by_bot, bot.data, bot.len, app);
    if (app == NULL && !wants_events) return;
    if (app == NULL) app = app_create(apps, bot);
    app->listed = true;
    buf_keep(&app->stored, wants_events ? item->value : slice_str(""));
    env_timer_stop(apps->worker->env, &app->pause); /* A corrected URL need not wait. */
    app_review(app);
}

/* A watch that restarts after a purge does not learn of the removed apps. */
static void list_loaded(void *watch, const struct stream_head *head)
{
    struct apps *apps = CONTAINER_OF(watch, struct apps, watch);
    struct app *app, *next;
    (void)head;
    if (apps->loaded) return;
    apps->loaded = true;
    HASH_ITER(hh, apps->by_bot, app, next)
    {
        if (!app->listed) app->stored.len = 0;
        app_review(app);
    }
}

static void list_ended(void *watch, int err)
{
    struct apps *apps = CONTAINER_OF(watch, struct apps, watch);
    apps->loaded = false;
    for (struct app *app = apps->by_bot; app != NULL; app = app->hh.next)
        app->listed = false;
    db_watch_retry(watch, err);
}

static void assignment_changed(struct assignment_watch *watch)
{
    struct apps *apps = CONTAINER_OF(watch, struct apps, assignment_watch);
    struct app *app, *next;
    HASH_ITER(hh, apps->by_bot, app, next) app_review(app);
}

struct apps *apps_begin(struct worker *worker)
{
    static const struct tail_handlers HOOKS = {
        .item = server_changed, .head = list_loaded, .ended = list_ended};
    struct apps *apps = mem_alloc(sizeof(*apps));
    *apps = (struct apps){.worker = worker,
                          .assignment_watch.changed = assignment_changed,
                          .watch = {.env = worker->env,
                                    .client = worker->client,
                                    .stream = slice_str(HOOKS_STREAM),
                                    .handlers = &HOOKS}};
    db_watch_start(&apps->watch);
    assignment_watch(worker->jobs.assignment, &apps->assignment_watch);
    return apps;
}

void apps_stop(struct apps *apps)
{
    apps->stopped = true;
    db_watch_stop(&apps->watch);
    list_remove(&apps->assignment_watch.link);
    for (struct app *app = apps->by_bot; app != NULL; app = app->hh.next) {
        set_active(app, false);
        env_timer_stop(apps->worker->env, &app->pause);
    }
}

void apps_end(struct apps *apps)
{
    struct app *app, *next;
    HASH_ITER(hh, apps->by_bot, app, next) app_free(app);
    free(apps);
}
