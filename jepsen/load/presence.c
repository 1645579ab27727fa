/* jepsen/load/presence.c -- workload presence: people come online and go; after all is quiet,
 * whoever watches them on any front-end sees who is there. Best effort: nothing is asked of the
 * time before. */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/host.h"
#include "jepsen/load/workload.h"

enum {
    PEOPLE = 6,
    WATCHERS = 3,
    STAY_MS = 4000, /* On average, online or not. */
    AGAIN_MS = 500,
    QUIET_MS = 30000, /* Longer than a new leader waits before it calls anybody gone. */
};

struct presences;

struct guest {
    struct presences *all;
    char user[LOAD_NAME_BYTES];
    struct device *device; /* NULL: offline. */
    struct env_timer timer;
};

enum shown { UNKNOWN, OFFLINE, ONLINE };

struct watcher {
    struct presences *all;
    struct device *device;
    struct ask ask;
    struct env_timer again;
    enum shown shown[PEOPLE];
};

struct presences {
    struct load *load;
    struct host *host;
    struct splitmix chance;
    uint64_t stopped_ms; /* 0: people still come and go. */
    struct guest guests[PEOPLE];
    struct watcher watchers[WATCHERS];
};

/* ---- who comes and goes ---- */

static void guest_be(struct guest *guest, bool online)
{
    static const struct device_handlers HANDLERS = {.ready = NULL};
    if (online == (guest->device != NULL)) return;
    if (online)
        guest->device = device_open(guest->all->load, guest->user, "phone", &HANDLERS, guest);
    else
        device_close(guest->device);
    if (!online) guest->device = NULL;
}

static void guest_turn(struct env_timer *timer)
{
    struct guest *guest = CONTAINER_OF(timer, struct guest, timer);
    guest_be(guest, guest->device == NULL);
    env_timer_start(guest->all->load->env, &guest->timer,
                    STAY_MS / 2 + splitmix_below(&guest->all->chance, STAY_MS));
}

/* ---- who watches ---- */

static void shown_take(struct watcher *w, json_t *state)
{
    const char *user = json_string_value(json_object_get(state, "u"));
    for (unsigned i = 0; i < PEOPLE && user != NULL; i++)
        if (strcmp(user, w->all->guests[i].user) == 0)
            w->shown[i] = json_is_true(json_object_get(state, "on")) ? ONLINE : OFFLINE;
}

static void watch_done(struct ask *ask, json_t *ok, json_t *err)
{
    struct watcher *w = CONTAINER_OF(ask, struct watcher, ask);
    json_t *state;
    size_t at;
    json_array_foreach(json_object_get(ok, "states"), at, state) shown_take(w, state);
    if (err != NULL) env_timer_start(w->all->load->env, &w->again, AGAIN_MS);
}

static void watcher_ask(struct watcher *w)
{
    const char *chat = host_chat(w->all->host);
    char users[PEOPLE * (LOAD_NAME_BYTES + 3)];
    size_t used = 0;
    for (unsigned i = 0; i < PEOPLE; i++)
        used += (size_t)snprintf(users + used, sizeof(users) - used, "%s\"%s\"", i == 0 ? "" : ",",
                                 w->all->guests[i].user);
    if (chat[0] == '\0' ||
        !device_ask(w->device, &w->ask, "pres.watch", "\"c\":\"%s\",\"users\":[%s]", chat, users))
        env_timer_start(w->all->load->env, &w->again, AGAIN_MS);
}

static void watcher_again(struct env_timer *timer)
{
    watcher_ask(CONTAINER_OF(timer, struct watcher, again));
}

static void watcher_ready(void *arg)
{
    watcher_ask(arg);
}

static void watcher_push(void *arg, json_t *tree)
{
    json_t *state = json_object_get(tree, "pres");
    if (state != NULL) shown_take(arg, state);
}

static void watcher_lost(void *arg)
{
    struct watcher *w = arg;
    memset(w->shown, 0, sizeof(w->shown));
    env_timer_stop(w->all->load->env, &w->again);
}

/* ---- the workload ---- */

static void *presence_begin(struct load *load, struct rooms *rooms)
{
    static const struct device_handlers HANDLERS = {
        .ready = watcher_ready, .push = watcher_push, .lost = watcher_lost};
    struct presences *all = mem_zero(sizeof(*all));
    char users[PEOPLE * (LOAD_NAME_BYTES + 3) + 2];
    size_t used = 0;
    (void)rooms;
    all->load = load;
    all->chance = load_chance(load, "presence", 0);
    for (unsigned i = 0; i < PEOPLE; i++) {
        struct guest *guest = &all->guests[i];
        guest->all = all;
        snprintf(guest->user, sizeof(guest->user), "%s-guest%u", load->tag, i);
        used += (size_t)snprintf(users + used, sizeof(users) - used, "%c\"%s\"", i == 0 ? '[' : ',',
                                 guest->user);
        env_timer_init(&guest->timer, guest_turn);
        env_timer_start(load->env, &guest->timer, splitmix_below(&all->chance, STAY_MS));
    }
    snprintf(users + used, sizeof(users) - used, "]");
    all->host = host_open(load, "presence", users, false);
    for (unsigned i = 0; i < WATCHERS; i++) {
        struct watcher *w = &all->watchers[i];
        char device[16];
        snprintf(device, sizeof(device), "watch%u", i);
        w->all = all;
        w->ask.done = watch_done;
        env_timer_init(&w->again, watcher_again);
        w->device = device_open(load, host_user(all->host), device, &HANDLERS, w);
    }
    return all;
}

/* From now on every second one is there. */
static void presence_stop(void *work)
{
    struct presences *all = work;
    all->stopped_ms = env_now_ms(all->load->env);
    for (unsigned i = 0; i < PEOPLE; i++) {
        env_timer_stop(all->load->env, &all->guests[i].timer);
        guest_be(&all->guests[i], i % 2 == 0);
    }
}

static bool presence_settled(void *work)
{
    struct presences *all = work;
    bool right = true;
    for (unsigned i = 0; i < WATCHERS * PEOPLE; i++)
        right &= all->watchers[i / PEOPLE].shown[i % PEOPLE] ==
                 (all->guests[i % PEOPLE].device == NULL ? OFFLINE : ONLINE);
    return right || env_now_ms(all->load->env) > all->stopped_ms + QUIET_MS * all->load->patience;
}

/* What is there, and what each watcher was shown last. */
static void presence_tell(struct presences *all)
{
    for (unsigned i = 0; i < PEOPLE; i++) {
        struct presence presence = {.user = history_word(all->load->history, all->guests[i].user),
                                    .online = all->guests[i].device != NULL};
        history_presence(all->load->history, &presence);
        for (unsigned k = 0; k < WATCHERS; k++) {
            const struct watcher *w = &all->watchers[k];
            presence.node = device_front(w->device);
            presence.online = w->shown[i] == ONLINE; /* Not told of: shown as offline. */
            if (device_ready(w->device)) history_presence(all->load->history, &presence);
        }
    }
}

static void presence_end(void *work)
{
    struct presences *all = work;
    presence_tell(all);
    for (unsigned i = 0; i < PEOPLE; i++) {
        env_timer_stop(all->load->env, &all->guests[i].timer);
        guest_be(&all->guests[i], false);
    }
    for (unsigned i = 0; i < WATCHERS; i++) {
        device_close(all->watchers[i].device);
        env_timer_stop(all->load->env, &all->watchers[i].again);
    }
    host_close(all->host);
    free(all);
}

const struct workload WORKLOAD_PRESENCE = {
    .name = "presence",
    .help = "users go online and offline; the final presence is checked (best effort)",
    .begin = presence_begin,
    .stop = presence_stop,
    .settled = presence_settled,
    .end = presence_end,
};
