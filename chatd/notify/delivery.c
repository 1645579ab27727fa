/* chatd/notify/delivery.c -- see delivery.h. Calls service, the providers' files, outgoing and the
 * log client.
 *
 * To encrypt a notice takes some 0.2 ms: a few are done in each turn of the loop. */
#include "chatd/notify/delivery.h"

#include <stdio.h>
#include <stdlib.h>
#include <utlist.h>

#include "chatd/net/url.h"
#include "chatd/notify/browser.h"
#include "chatd/notify/fcm.h"
#include "chatd/notify/subscribers.h"
#include "chatd/worker.h"
#include "log/base/pack.h"

enum {
    POST_TURN = 16,
    POST_NEWS_MAX = 8,           /* Of more the latest takes the place of the one before. */
    POST_TRIES = 8,              /* The last one comes after some 4 minutes. */
    POST_PAUSE_MS = 2000,        /* Before the second one; twice that before the next. */
    POST_PAUSE_MS_MAX = 3600000, /* A service that asks for more is not asked again. */
    LOG_PAUSE_MS = 60000,
    LOG_ANSWER_BYTES = 200,
};

enum post_step { POST_QUEUED, POST_TOKEN, POST_ASKED, POST_PAUSED };

/* A user who has posts. */
struct recipient {
    UT_hash_handle hh;
    unsigned posts_count, asked_count;
    char user[];
};

struct post {
    UT_hash_handle hh;
    uint64_t topic;
    struct posts *posts;
    struct recipient *recipient;
    struct post *prev, *next; /* Of those that wait for FCM's token. */
    struct service_place place;
    enum notice_way way;
    enum post_step step;
    unsigned tries; /* Of the first of: */
    struct {
        struct news *news;
        struct batch *batch; /* NULL: nobody waits for it. */
    } backlog[POST_NEWS_MAX];
    unsigned count;
    struct env_timer pause;
    struct buf value;                 /* The subscription attribute's value. */
    uint64_t version, judged_version; /* Its version now, and at the access check. */
    struct unread *unread;
    struct permit permit;
    struct notice_request written;
    struct outgoing_request request;
    char user[ID_BYTES_MAX], device[ID_BYTES_MAX], key[WISH_KEY_BYTES];
    uint8_t user_len, device_len;
};

static uint64_t now_of(const struct posts *posts)
{
    return env_now_ms(posts->worker->env);
}

static struct notices_way_stats *stats_of(const struct posts *posts, enum notice_way way)
{
    return &posts->worker->stats.notices.ways[way];
}

/* ---- the news of one post ---- */

static void backlog_release(struct post *post, unsigned at)
{
    struct batch *batch = post->backlog[at].batch;
    post->backlog[at].batch = NULL;
    if (batch != NULL) batch_release(batch);
}

static void backlog_remove(struct post *post, unsigned at)
{
    backlog_release(post, at);
    news_release(post->backlog[at].news);
    post->count--;
    memmove(post->backlog + at, post->backlog + at + 1,
            (post->count - at) * sizeof(post->backlog[0]));
}

static void backlog_add(struct post *post, struct news *news)
{
    bool paused = post->step == POST_PAUSED;
    if (post->count > 0 && post->backlog[post->count - 1].news->seq > news->seq) return;
    if (paused || post->count == POST_NEWS_MAX) backlog_remove(post, post->count - 1);
    bool awaited = !news->withdrawal && !paused && !service_down(&post->place, now_of(post->posts));
    post->backlog[post->count].news = news;
    post->backlog[post->count++].batch = awaited ? news->batch : NULL;
    news_use(news);
    if (awaited) batch_use(news->batch);
}

/* It is in no queue or list. */
static void post_free(struct post *post)
{
    struct posts *posts = post->posts;
    env_timer_stop(posts->worker->env, &post->pause);
    HASH_DEL(posts->by_topic, post);
    if (--post->recipient->posts_count == 0) {
        HASH_DEL(posts->recipients, post->recipient);
        free(post->recipient);
    }
    service_leave(&posts->services, &post->place);
    while (post->count > 0)
        backlog_remove(post, 0);
    if (post->unread != NULL) unread_release(post->unread);
    buf_free(&post->value);
    free(post);
}

/* ---- a device that the provider knows no more ---- */

static void forget_done(struct client_txn *txn, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    (void)err; /* The next notice tries again. */
    (void)outcome;
    (void)after_ms;
    free(txn);
}

static void forget_device(const struct post *post)
{
    char stream[USER_STREAM_BYTES], key[WISH_KEY_BYTES];
    struct client_txn *forget = mem_zero(sizeof(*forget));
    const struct txn_check check = {
        .kind = TXN_IF_VERSION,
        .key = wish_device_key(key, (struct slice){post->device, post->device_len}),
        .number = post->version};
    const struct txn_set set = {.key = check.key, .flags = TXN_SET_DROP};
    const struct txn txn = {
        .stream = user_stream(stream, (struct slice){post->user, post->user_len}),
        .checks = &check,
        .checks_count = 1,
        .sets = &set,
        .sets_count = 1};
    *forget = (struct client_txn){.txn = &txn, .done = forget_done};
    client_txn(post->posts->worker->client, forget);
}

/* ---- what follows an answer ---- */

static void turn_soon(struct posts *posts)
{
    if (!posts->stopped && posts->services.ring != NULL && !env_timer_started(&posts->turn))
        env_timer_start(posts->worker->env, &posts->turn, 0);
}

static void post_queue(struct post *post)
{
    post->step = POST_QUEUED;
    service_queue(&post->posts->services, &post->place, now_of(post->posts));
    turn_soon(post->posts);
}

static void pause_over(struct env_timer *timer)
{
    post_queue(CONTAINER_OF(timer, struct post, pause));
}

/* Its first notice is over. */
static void post_next(struct post *post)
{
    backlog_remove(post, 0);
    post->tries = 0;
    if (post->count > 0)
        post_queue(post);
    else
        post_free(post);
}

static void post_rest(struct post *post, uint64_t pause_ms)
{
    while (post->count > 1)
        backlog_remove(post, 0);
    backlog_release(post, 0);
    post->step = POST_PAUSED;
    env_timer_start(post->posts->worker->env, &post->pause, pause_ms);
}

/* Its latest notice is tried after a while; asked_ms: not before. */
static void post_pause(struct post *post, uint64_t asked_ms)
{
    uint64_t pause_ms = (uint64_t)POST_PAUSE_MS << post->tries;
    if (pause_ms < asked_ms) pause_ms = asked_ms;
    if (++post->tries == POST_TRIES || pause_ms > POST_PAUSE_MS_MAX) {
        stats_of(post->posts, post->way)->dropped++;
        post_free(post);
        return;
    }
    post_rest(post, pause_ms);
}

/* It had its turn. */
static void post_ended(struct post *post, enum notice_end end, uint64_t asked_ms)
{
    struct posts *posts = post->posts;
    int64_t took_ms = env_wall_ms(posts->worker->env) - post->backlog[0].news->time_ms;
    post->recipient->asked_count--;
    service_ended(&posts->services, &post->place, end != NOTICE_UNREACHABLE, now_of(posts));
    turn_soon(posts);
    stats_of(posts, post->way)->ends[end]++;
    if (end == NOTICE_SENT && !post->backlog[0].news->withdrawal)
        histogram_add(&posts->worker->stats.notices.delays,
                      took_ms > 0 ? (uint64_t)took_ms * 1000 : 0, 1);
    if (end == NOTICE_GONE && !posts->stopped) forget_device(post);
    if (end == NOTICE_GONE || posts->stopped)
        post_free(post);
    else if (end >= NOTICE_EXPIRED)
        post_pause(post, asked_ms);
    else
        post_next(post);
}

/* The address is left out behind its host: it may name the device. */
static void say_refused(struct posts *posts, enum notice_way way,
                        const struct outgoing_request *request)
{
    char host[URL_HOST_BYTES] = "", answer[LOG_ANSWER_BYTES + 1] = "";
    if (posts->stopped || now_of(posts) < posts->quiet_ms[way]) return;
    posts->quiet_ms[way] = now_of(posts) + LOG_PAUSE_MS;
    for (size_t i = 0, len = 0; i < request->answer.len && len < LOG_ANSWER_BYTES; i++) {
        char letter = (char)request->answer.data[i];
        if (letter > ' ' && letter < 0x7f && letter != '"')
            answer[len++] = letter;
        else if (len > 0 && answer[len - 1] != ' ')
            answer[len++] = ' ';
    }
    (void)url_host(request->url, "http", host);
    diag_warn(&posts->worker->diag, "chatd",
              "a push provider did not take a notice provider=%s host=%s status=%d reason=\"%s\"",
              NOTICE_WAY_NAMES[way], host, request->status,
              request->status < 0 ? request->why : answer);
}

static void post_answered(struct outgoing_request *request)
{
    struct post *post = CONTAINER_OF(request, struct post, request);
    struct slice answer = buf_bytes(&request->answer);
    uint64_t asked_ms = request->retry_after_ms;
    enum notice_end end = post->way == NOTICE_APNS  ? apns_end(request->status, answer)
                          : post->way == NOTICE_FCM ? fcm_end(request->status, answer)
                                                    : browser_end(request->status);
    if (end == NOTICE_EXPIRED) fcm_access_refused(&post->posts->fcm, post->written.headers[0]);
    if (end == NOTICE_RATE && post->way == NOTICE_FCM && asked_ms == 0)
        asked_ms = FCM_RATE_PAUSE_MS;
    if (end != NOTICE_SENT && end != NOTICE_GONE) say_refused(post->posts, post->way, request);
    buf_free(&request->answer);
    notice_request_free(&post->written);
    post_ended(post, end, asked_ms);
}

/* ---- asking ---- */

/* ERR_BUSY: FCM's token is being fetched. ERR_NOT_FOUND: the key for the provider is not here. */
static int post_write(struct post *post)
{
    struct posts *posts = post->posts;
    const struct front_apps *apps = &posts->worker->front->config->apps;
    char topic[NOTICE_TOPIC_BYTES + 1];
    struct subscription to;
    struct slice access;
    CHECK(subscription_decode(buf_bytes(&post->value), &to) == 0);
    snprintf(topic, sizeof(topic), "%016llx", (unsigned long long)post->topic);
    const struct notice notice = {.to = &to,
                                  .news = post->backlog[0].news,
                                  .topic = topic,
                                  .badge = unread_count(post->unread),
                                  .now_ms = env_wall_ms(posts->worker->env)};
    if (post->way == NOTICE_WEBPUSH && posts->takers->vapid != NULL) {
        browser_write(posts->takers->vapid, &notice, &post->written);
    } else if (post->way == NOTICE_APNS && apps->apns.server != NULL) {
        apns_write(&posts->apns, &apps->apns, &notice, &post->written);
    } else if (post->way == NOTICE_FCM && apps->fcm.server != NULL) {
        int err = fcm_access_get(&posts->fcm, &apps->fcm, &access);
        if (err != 0) return err;
        fcm_write(&apps->fcm, access, &notice, &post->written);
    } else {
        return ERR_NOT_FOUND;
    }
    return 0;
}

static void post_permitted(struct post *post)
{
    struct posts *posts = post->posts;
    int err = post_write(post);
    if (err == ERR_BUSY) {
        post->step = POST_TOKEN;
        DL_APPEND(posts->for_token, post);
        return;
    }
    post->step = POST_ASKED;
    post->request = (struct outgoing_request){.reach = &posts->worker->front->config->reach,
                                              .url = (const char *)post->written.url.data,
                                              .headers = (const char *const *)post->written.headers,
                                              .body = buf_bytes(&post->written.body),
                                              .done = post_answered};
    if (err == 0 && outgoing_ask(posts->worker->jobs.outgoing, &post->request) == 0) return;
    notice_request_free(&post->written);
    post_ended(post, NOTICE_UNREACHABLE, 0);
}

static void post_judged(struct permit *permit, int err)
{
    struct post *post = CONTAINER_OF(permit, struct post, permit);
    struct posts *posts = post->posts;
    permit_end(permit);
    if (err == 0 && !posts->stopped) {
        post_permitted(post);
        return;
    }
    post->recipient->asked_count--;
    service_unasked(&posts->services, &post->place);
    turn_soon(posts);
    bool ended =
        err == ERR_PERM && refusal_final(permit->refusal) && post->judged_version == post->version;
    if (ended && !posts->stopped) forget_device(post);
    if (ended || posts->stopped)
        post_free(post);
    else if (err == ERR_PERM)
        post_next(post);
    else
        post_pause(post, 0);
}

/* A subscription lasts as long as the browser session that made it, or as the tokens that were
 * valid when it was made. */
static void post_ask(struct post *post)
{
    const struct news *news = post->backlog[0].news;
    struct slice device = {post->device, post->device_len};
    struct permit *permit = &post->permit;
    struct subscription to;
    CHECK(subscription_decode(buf_bytes(&post->value), &to) == 0);
    *permit = (struct permit){
        .done = post_judged,
        .credential = {.kind = to.browser.len > 0 ? CREDENTIAL_BROWSER : CREDENTIAL_TOKEN,
                       .issued_ms = to.made_ms},
        .check = {.kind = TXN_IF_PRESENT, .key = wish_device_key(post->key, device)},
        .chat = news->withdrawal ? (struct slice){NULL, 0} : news_chat(news),
        .seq = news->seq};
    memcpy(permit->credential.device, device.data, device.len);
    if (to.browser.len == AUTH_MARK_BYTES)
        memcpy(permit->credential.mark, to.browser.data, to.browser.len);
    post->step = POST_ASKED;
    post->judged_version = post->version;
    permit_ask(permit, post->posts->worker, (struct slice){post->user, post->user_len});
}

/* At most SERVICE_ASKED_MAX wait for it. */
static void token_fetched(struct fcm_access *access, enum notice_end end,
                          const struct outgoing_request *request)
{
    struct posts *posts = CONTAINER_OF(access, struct posts, fcm);
    struct post *waiting = posts->for_token, *post, *next;
    uint64_t asked_ms = request->retry_after_ms;
    posts->for_token = NULL;
    if (end != NOTICE_SENT) say_refused(posts, NOTICE_FCM, request);
    DL_FOREACH_SAFE(waiting, post, next)
    {
        if (end == NOTICE_SENT && !posts->stopped)
            post_ask(post);
        else
            post_ended(post, end == NOTICE_SENT ? NOTICE_UNREACHABLE : end, asked_ms);
    }
}

/* Waiting for the recipient's share does not count as a try. */
static void post_begin(struct post *post)
{
    if (post->recipient->asked_count < POSTS_USER_ASKED_MAX) {
        post->recipient->asked_count++;
        post_ask(post);
        return;
    }
    service_unasked(&post->posts->services, &post->place);
    post_rest(post, POST_PAUSE_MS);
}

static void posts_turn(struct env_timer *timer)
{
    struct posts *posts = CONTAINER_OF(timer, struct posts, turn);
    for (unsigned i = 0; i < POST_TURN && posts->services.ring != NULL; i++)
        post_begin(CONTAINER_OF(service_next(&posts->services), struct post, place));
    turn_soon(posts);
}

/* ---- a new one ---- */

/* A browser's secret is a part of it: its push service does not learn the chat. */
static uint64_t topic_of(const struct addressee *whom, const struct subscription *to,
                         const struct news *news)
{
    struct buf text = {0};
    buf_u8(&text, (uint8_t)to->way);
    buf_put(&text, to->keys.auth, sizeof(to->keys.auth));
    buf_slice(&text, to->address);
    buf_slice(&text, whom->user);
    buf_slice(&text, whom->device);
    buf_slice(&text, news_chat(news));
    uint64_t topic = hash64(buf_bytes(&text));
    buf_free(&text);
    return topic;
}

/* NULL: there is no room for it, or this front-end does not know its provider. */
static struct post *post_make(struct posts *posts, struct slice user, const struct subscription *to,
                              uint64_t topic)
{
    const struct front_apps *apps = &posts->worker->front->config->apps;
    unsigned count = HASH_COUNT(posts->by_topic);
    if (count >= POSTS_MAX || !wish_way_open(apps, to->way)) return NULL;
    struct recipient *recipient;
    HASH_FIND(hh, posts->recipients, user.data, user.len, recipient);
    if (recipient == NULL) {
        recipient = mem_zero(sizeof(*recipient) + user.len);
        memcpy(recipient->user, user.data, user.len);
        HASH_ADD_KEYPTR(hh, posts->recipients, recipient->user, user.len, recipient);
    }
    if (recipient->posts_count == POSTS_USER_MAX) return NULL;
    recipient->posts_count++;
    struct post *post = mem_zero(sizeof(*post));
    char *address = mem_string(to->address);
    *post = (struct post){.topic = topic, .posts = posts, .recipient = recipient, .way = to->way};
    env_timer_init(&post->pause, pause_over);
    HASH_ADD(hh, posts->by_topic, topic, sizeof(topic), post);
    service_join(&posts->services, &post->place, to->way, to->way == NOTICE_WEBPUSH ? address : "");
    free(address);
    if (count >= POSTS_MAX / 2 && service_down(&post->place, now_of(posts))) {
        post_free(post);
        return NULL;
    }
    post_queue(post);
    return post;
}

void post_send(struct posts *posts, const struct addressee *to, struct news *news)
{
    struct subscription subscription;
    struct post *post;
    if (posts->stopped) return;
    CHECK(subscription_decode(to->value, &subscription) == 0);
    uint64_t topic = topic_of(to, &subscription, news);
    HASH_FIND(hh, posts->by_topic, &topic, sizeof(topic), post);
    if (post == NULL) post = post_make(posts, to->user, &subscription, topic);
    if (post == NULL) {
        stats_of(posts, subscription.way)->dropped++;
        return;
    }
    unread_use(to->unread);
    if (post->unread != NULL) unread_release(post->unread);
    post->unread = to->unread;
    buf_keep(&post->value, to->value);
    post->version = to->version;
    memcpy(post->user, to->user.data, to->user.len);
    post->user_len = (uint8_t)to->user.len;
    memcpy(post->device, to->device.data, to->device.len);
    post->device_len = (uint8_t)to->device.len;
    backlog_add(post, news);
}

/* ---- life ---- */

void posts_open(struct posts *posts, struct worker *worker, const struct takers *takers)
{
    *posts = (struct posts){
        .worker = worker, .takers = takers, .fcm = {.worker = worker, .fetched = token_fetched}};
    env_timer_init(&posts->turn, posts_turn);
}

/* The others end when outgoing_destroy gives up their request. */
void posts_stop(struct posts *posts)
{
    struct post *post, *next;
    posts->stopped = true;
    env_timer_stop(posts->worker->env, &posts->turn);
    HASH_ITER(hh, posts->by_topic, post, next)
    {
        if (post->step == POST_QUEUED) service_cancel(&posts->services, &post->place);
        if (post->step == POST_QUEUED || post->step == POST_PAUSED) post_free(post);
    }
}

void posts_close(struct posts *posts)
{
    CHECK(posts->by_topic == NULL);
    apns_close(&posts->apns);
    fcm_access_close(&posts->fcm);
}
