/* jepsen/sim/load_session.c -- devices that are there, and whether their streams' subscribers know.
 *
 * A device claims to be there through a machine, now and then anew. Some go, or change machines;
 * from a machine that dies they come back through another, but for some that never do.
 *
 * Sessions are best effort. What must hold: nobody is told gone sooner than SOON_US after a claim
 * that this subscriber heard of; once all is calm, who is there is shown, with its last claim, and
 * who is gone is not, each after the time that it takes. */
#include <endian.h>

#include "jepsen/sim/load_impl.h"
#include "raft/serve/sessions.h"

enum {
    PAUSE_US = 400000,
    SECOND_US = 1000000,
    /* A session lives for SESSION_MS of its leader's clock, which may go faster by a half, and a
     * leader may be replaced for some seconds before it knows. */
    SOON_US = 4 * SECOND_US,
    KNOWN_US = 8 * SECOND_US,                    /* All claims are made again every 5 s. */
    GONE_US = SESSION_MS * 1000 + 3 * SECOND_US, /* And a look at those that are over. */
};

static uint64_t now_us(const struct load *load)
{
    return world_now_us(load->grid->world);
}

/* ---- devices ---- */

/* The payload is the time, its first byte the highest: the largest is the latest, and counts. */
static void device_claim(struct device *d)
{
    uint64_t payload = htobe64(now_us(d->load));
    d->claimed_us = now_us(d->load);
    client_claim(d->client->client, slice_str(d->stream->name), slice_str(d->key),
                 (struct slice){&payload, sizeof(payload)});
}

static void device_release(struct device *d, struct load_client *from)
{
    client_release(from->client, slice_str(d->stream->name), slice_str(d->key));
}

static void device_come(struct device *d)
{
    d->client = load_any_client(d->load, &d->chance);
    d->changed_us = now_us(d->load);
    device_claim(d);
}

static void device_go(struct device *d)
{
    device_release(d, d->client);
    d->client = NULL;
    d->changed_us = now_us(d->load);
}

static void device_move(struct device *d)
{
    struct load_client *from = d->client;
    device_come(d);
    if (from != d->client) device_release(d, from);
}

static void again_fired(struct env_timer *timer)
{
    struct device *d = CONTAINER_OF(timer, struct device, again);
    uint64_t dice = splitmix_below(&d->chance, 12);
    env_timer_start_us(d->load->env, timer, 1000 + splitmix_below(&d->chance, PAUSE_US));
    if (d->load->stopping && (d->client == NULL || dice < 6)) return;
    if (d->client == NULL) {
        if (!d->over) device_come(d);
    } else if (dice == 0 && d->leaves) {
        device_go(d);
    } else if (dice == 1 && d->leaves) {
        device_move(d);
    } else if (dice < 6) {
        device_claim(d);
    } else {
        signal_send(d);
    }
}

void device_begin(struct device *d)
{
    env_timer_init(&d->again, again_fired);
    env_timer_start_us(d->load->env, &d->again, splitmix_below(&d->chance, PAUSE_US));
}

void device_lose(struct device *d)
{
    d->client = NULL;
    d->changed_us = now_us(d->load);
    d->over = splitmix_below(&d->chance, 3) == 0;
}

/* ---- their subscribers ---- */

void sessions_reset(void *arg)
{
    struct follower *f = arg;
    for (unsigned i = 0; i < LOAD_DEVICES_MAX; i++)
        f->sights[i].there = false;
}

void session_heard(void *arg, struct slice key, struct slice payload, bool present)
{
    struct follower *f = arg;
    struct load *load = f->load;
    unsigned i = 0;
    uint64_t claimed_us = 0;
    while (i < load->devices_count && !slice_equal(key, slice_str(load->devices[i].key)))
        i++;
    if (payload.len == sizeof(claimed_us)) memcpy(&claimed_us, payload.data, sizeof(claimed_us));
    claimed_us = be64toh(claimed_us);
    if (i == load->devices_count || load->devices[i].stream != f->stream ||
        claimed_us > load->devices[i].claimed_us || present != (claimed_us > 0)) {
        load_say_wrong(load,
                       "a subscriber of %s received a presence update for %.*s that was never sent",
                       f->stream->name, (int)key.len, (const char *)key.data);
        return;
    }
    f->sights[i].there = present;
    if (claimed_us > f->sights[i].claimed_us) f->sights[i].claimed_us = claimed_us;
    if (!present) load->counts.gone++;
}

static uint64_t latest(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

static void sight_judge(const struct follower *f, const struct device *d, const struct sight *sight)
{
    struct load *load = f->load;
    uint64_t now = now_us(load), calm_us = load->calm_us;
    uint64_t since_us = latest(latest(calm_us, f->opened_us), d->changed_us);
    const char *wrong = NULL;
    if (!sight->there && !d->leaves && sight->claimed_us != 0 && now < sight->claimed_us + SOON_US)
        wrong = "just announced its presence, but appears offline";
    else if (calm_us == 0)
        return;
    else if (d->client == NULL && sight->there &&
             now > latest(since_us, f->stream->led_us) + GONE_US)
        wrong = "is offline, but still appears online";
    else if (d->client != NULL && now > latest(since_us, d->claimed_us) + KNOWN_US &&
             (!sight->there || sight->claimed_us != d->claimed_us))
        wrong = "is online, but its latest presence is not shown";
    if (wrong != NULL)
        load_say_wrong(load, "%s %s to a subscriber of %s", d->key, wrong, f->stream->name);
}

void sessions_look(struct load *load)
{
    load_look_at_leaders(load);
    for (unsigned i = 0; i < load->followers_count; i++) {
        const struct follower *f = &load->followers[i];
        for (unsigned k = 0; k < load->devices_count && f->tail != NULL; k++)
            if (load->devices[k].stream == f->stream)
                sight_judge(f, &load->devices[k], &f->sights[k]);
    }
}

bool sessions_done(const struct load *load, char *out, size_t bytes)
{
    for (unsigned i = 0; i < load->followers_count; i++) {
        const struct follower *f = &load->followers[i];
        for (unsigned k = 0; k < load->devices_count; k++) {
            const struct device *d = &load->devices[k];
            const struct sight *sight = &f->sights[k];
            if (d->stream != f->stream) continue;
            bool there = d->client != NULL;
            if (there == sight->there && (!there || sight->signal > d->signals_before)) continue;
            snprintf(out, bytes, "a subscriber of %s %s %s", f->stream->name,
                     there ? "does not see" : "still sees", d->key);
            return false;
        }
    }
    return true;
}
