/* jepsen/rig/proxy.c -- see proxy.h.
 *
 * A pair is two connections, one from the source and one to the target, and two ways between them.
 * What comes while a way is free goes on at once. Otherwise it waits in a queue that is looked at
 * every TICK_MS; the end of a connection waits behind it. */
#include "jepsen/rig/proxy.h"

#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/sim/splitmix.h"
#include "log/env/env_uv.h"

enum {
    TICK_MS = 5,
    AGAIN_US = 200000, /* TCP sends a lost packet again after this long at least. */
    QUEUED_BYTES_MAX = 16 * 1024 * 1024, /* Held back for one way; then the connection breaks. */
};

struct chunk {
    struct chunk *next;
    uint64_t due_us;
    size_t bytes;
    uint8_t data[];
};

/* One way of a pair. */
struct way {
    unsigned from, to;
    uint16_t port;             /* That it goes to; 0 for the way back. */
    struct env_conn *in, *out; /* NULL: closed. */
    struct chunk *first, *last;
    size_t queued_bytes;
    bool ended; /* Nothing more comes in: out is closed when the queue is empty. */
};

struct pair {
    struct proxy *proxy;
    struct pair *next, **link;
    struct way ways[2]; /* From the source to the target, and back. */
};

/* A place as seen from another. */
struct door {
    struct proxy *proxy;
    unsigned from, to;
    uint16_t port;
    struct env_listener *listener;
    struct door *next;
};

struct proxy {
    struct net *net;
    const struct net_config *config;
    pthread_t thread;
    sem_t started;
    int err; /* Of the start. */
    char why[RIG_WHY_BYTES];
    bool stopping; /* Atomic: set by proxy_destroy, seen at the next tick. */
    /* The thread's alone: */
    struct env_uv *uv;
    struct env *env;
    struct env_timer tick;
    struct splitmix chance;
    struct door *doors;
    struct pair *pairs;
};

/* ---- ways ---- */

static void way_clear(struct way *way)
{
    while (way->first != NULL) {
        struct chunk *chunk = way->first;
        way->first = chunk->next;
        free(chunk);
    }
    way->queued_bytes = 0;
}

static void way_break(struct proxy *proxy, struct way *way)
{
    way_clear(way);
    way->ended = true;
    if (way->out != NULL) env_conn_close(proxy->env, way->out);
}

static void way_pass(struct proxy *proxy, struct way *way)
{
    uint64_t now_us = env_now_us(proxy->env);
    if (way->first == NULL && !way->ended) return;
    struct net_link link = net_get(proxy->net, way->from, way->to);
    if (link.cut || (way->port != 0 && way->port == link.blocked_port)) return;
    while (way->first != NULL && way->first->due_us <= now_us) {
        struct chunk *chunk = way->first;
        way->first = chunk->next;
        way->queued_bytes -= chunk->bytes;
        if (way->out != NULL)
            buf_put(env_conn_out(proxy->env, way->out), chunk->data, chunk->bytes);
        free(chunk);
    }
    if (way->first == NULL && way->ended && way->out != NULL) env_conn_close(proxy->env, way->out);
}

static void way_take(struct proxy *proxy, struct way *way, struct slice bytes)
{
    struct net_link link = net_get(proxy->net, way->from, way->to);
    uint64_t due_us = env_now_us(proxy->env) + link.delay_us +
                      splitmix_below(&proxy->chance, (uint64_t)link.jitter_us + 1);
    if (splitmix_below(&proxy->chance, 1000) < link.loss_permille) due_us += AGAIN_US;
    if (way->first != NULL && way->last->due_us > due_us)
        due_us = way->last->due_us; /* In order. */
    struct chunk *chunk = mem_alloc(sizeof(*chunk) + bytes.len);
    *chunk = (struct chunk){.due_us = due_us, .bytes = bytes.len};
    memcpy(chunk->data, bytes.data, bytes.len);
    if (way->first == NULL)
        way->first = chunk;
    else
        way->last->next = chunk;
    way->last = chunk;
    way->queued_bytes += bytes.len;
    size_t waiting = way->out == NULL ? 0 : env_conn_backlog(proxy->env, way->out);
    if (way->queued_bytes + waiting > QUEUED_BYTES_MAX)
        way_break(proxy, way);
    else
        way_pass(proxy, way);
}

/* ---- connections ---- */

static void pair_free(struct pair *pair)
{
    *pair->link = pair->next;
    if (pair->next != NULL) pair->next->link = pair->link;
    way_clear(&pair->ways[0]);
    way_clear(&pair->ways[1]);
    free(pair);
}

/* The end that way `i` comes from is closed. */
static void pair_closed(struct pair *pair, int i)
{
    struct way *gone = &pair->ways[i], *back = &pair->ways[1 - i];
    gone->in = back->out = NULL;
    gone->ended = true;
    way_clear(back);
    if (gone->out == NULL)
        pair_free(pair);
    else
        way_pass(pair->proxy, gone);
}

static void conn_opened(struct env_conn *conn, void *arg)
{
    (void)conn;
    (void)arg;
}
static void source_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct pair *pair = arg;
    (void)conn;
    way_take(pair->proxy, &pair->ways[0], bytes);
}
static void target_received(struct env_conn *conn, void *arg, struct slice bytes)
{
    struct pair *pair = arg;
    (void)conn;
    way_take(pair->proxy, &pair->ways[1], bytes);
}
static void source_closed(struct env_conn *conn, void *arg, int err)
{
    (void)conn;
    (void)err;
    pair_closed(arg, 0);
}
static void target_closed(struct env_conn *conn, void *arg, int err)
{
    (void)conn;
    (void)err;
    pair_closed(arg, 1);
}

static const struct env_conn_ops source_ops = {
    .opened = conn_opened, .received = source_received, .closed = source_closed};
static const struct env_conn_ops target_ops = {
    .opened = conn_opened, .received = target_received, .closed = target_closed};

static void door_accepted(void *arg, struct env_conn *conn)
{
    struct door *door = arg;
    struct proxy *proxy = door->proxy;
    struct env_address target = {.port = door->port};
    struct pair *pair = mem_zero(sizeof(*pair));
    snprintf(target.host, sizeof(target.host), "%s.%u", net_prefix(proxy->net), door->to + 1);
    env_conn_accept(proxy->env, conn, &source_ops, pair);
    struct env_conn *onward = env_connect(proxy->env, &target, &target_ops, pair);
    *pair = (struct pair){
        .proxy = proxy,
        .next = proxy->pairs,
        .link = &proxy->pairs,
        .ways =
            {{.from = door->from, .to = door->to, .port = door->port, .in = conn, .out = onward},
             {.from = door->to, .to = door->from, .in = onward, .out = conn}},
    };
    if (pair->next != NULL) pair->next->link = &pair->next;
    proxy->pairs = pair;
}

/* ---- the thread ---- */

static int door_open(struct proxy *proxy, unsigned from, unsigned to, uint16_t port)
{
    struct door *door = mem_zero(sizeof(*door));
    struct env_address at = {.port = port};
    *door = (struct door){proxy, from, to, port, NULL, proxy->doors};
    proxy->doors = door;
    net_address(proxy->net, from, to, at.host);
    int err = env_listen(proxy->env, &at, door_accepted, door, &door->listener);
    if (err != 0)
        snprintf(proxy->why, sizeof(proxy->why), "%s:%u: %s", at.host, port, err_text(err));
    return err;
}

static int doors_open(struct proxy *proxy)
{
    unsigned places = proxy->config->places;
    int err = 0;
    for (unsigned to = 0; to + 1 < places; to++)
        for (unsigned from = 0; from < places; from++)
            for (size_t i = 0; i < ARRAY_COUNT(proxy->config->ports) && err == 0; i++)
                if (from != to) err = door_open(proxy, from, to, proxy->config->ports[i]);
    return err;
}

static void proxy_tick(struct env_timer *timer)
{
    struct proxy *proxy = CONTAINER_OF(timer, struct proxy, tick);
    if (__atomic_load_n(&proxy->stopping, __ATOMIC_ACQUIRE)) {
        env_uv_stop(proxy->uv);
        return;
    }
    for (struct pair *pair = proxy->pairs; pair != NULL; pair = pair->next)
        for (int i = 0; i < 2; i++)
            way_pass(proxy, &pair->ways[i]);
    env_timer_start(proxy->env, timer, TICK_MS);
}

static void *proxy_run(void *arg)
{
    struct proxy *proxy = arg;
    CHECK(env_uv_create(NULL, &proxy->uv) == 0);
    proxy->env = env_uv_env(proxy->uv);
    env_timer_init(&proxy->tick, proxy_tick);
    env_timer_start(proxy->env, &proxy->tick, TICK_MS);
    proxy->err = doors_open(proxy);
    sem_post(&proxy->started);
    env_uv_run(proxy->uv);
    env_uv_destroy(proxy->uv); /* Closes what is open, without a callback. */
    while (proxy->pairs != NULL)
        pair_free(proxy->pairs);
    for (struct door *door; (door = proxy->doors) != NULL; free(door))
        proxy->doors = door->next;
    return NULL;
}

int proxy_create(struct net *net, const struct net_config *config, struct proxy **out,
                 char why[RIG_WHY_BYTES])
{
    struct proxy *proxy = mem_zero(sizeof(*proxy));
    sigset_t all, before;
    proxy->net = net;
    proxy->config = config;
    proxy->chance = (struct splitmix){config->seed};
    CHECK(sem_init(&proxy->started, 0, 0) == 0);
    sigfillset(&all);
    CHECK(pthread_sigmask(SIG_BLOCK, &all, &before) == 0);
    CHECK(pthread_create(&proxy->thread, NULL, proxy_run, proxy) == 0);
    CHECK(pthread_sigmask(SIG_SETMASK, &before, NULL) == 0);
    while (sem_wait(&proxy->started) != 0)
        continue; /* A signal. */
    int err = proxy->err;
    if (err == 0) {
        *out = proxy;
        return 0;
    }
    snprintf(why, RIG_WHY_BYTES, "%s", proxy->why);
    proxy_destroy(proxy);
    return err;
}

void proxy_destroy(struct proxy *proxy)
{
    __atomic_store_n(&proxy->stopping, true, __ATOMIC_RELEASE);
    CHECK(pthread_join(proxy->thread, NULL) == 0);
    sem_destroy(&proxy->started);
    free(proxy);
}
