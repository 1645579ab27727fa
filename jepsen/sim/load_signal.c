/* jepsen/sim/load_signal.c -- signals: they may be lost, and no more than that.
 *
 * A signal that comes was sent, on this stream, comes once, and to nobody who subscribed only after
 * others had heard it: none is kept. Once all is calm and a leader stays, none is lost.
 *
 * Leaders are looked at with each signal, too: while requests are measured (load_costs) nobody
 * calls load_wrong, and a node that came back may take over some partitions. */
#include "jepsen/sim/load_impl.h"

enum {
    STEADY_US = 3000000, /* Then everybody found the leader. */
    WAY_COUNT = 4,       /* A signal is there when its device sends the fourth after it. */
    FAR_WAY_COUNT = 16,  /* The same between regions. */
};

/* What is sent: whose, and its number from 1. */
struct signal {
    uint32_t device;
    uint32_t number;
};

/* Of a signal that must have come to all by now. */
static void signal_miss(const struct device *d, uint64_t number)
{
    struct load *load = d->load;
    unsigned place = number % LOAD_SIGNALS;
    uint64_t sent_us = d->signals[place].sent_us;
    /* Between regions it may still be on its way to the leader, or from there. */
    if (world_now_us(load->grid->world) - sent_us < 2 * net_travel_us_max(load->grid->world))
        return;
    for (unsigned i = 0; i < load->followers_count; i++) {
        const struct follower *f = &load->followers[i];
        if (f->stream != d->stream || f->tail == NULL) continue;
        if (d->stream->leader < 0) continue; /* Calm or not, nobody passes signals on. */
        if (f->sights[d - load->devices].signals[place] == number) continue;
        if (sent_us > load->calm_us + STEADY_US && sent_us > d->stream->led_us + STEADY_US &&
            sent_us > f->opened_us + STEADY_US && sent_us > d->changed_us + STEADY_US)
            load_say_wrong(
                load, "a subscriber of %s missed signal %llu of %s, although no fault was active",
                f->stream->name, (unsigned long long)number, d->key);
    }
}

void signal_send(struct device *d)
{
    struct load *load = d->load;
    struct signal signal = {(uint32_t)(d - load->devices), (uint32_t)++d->signals_count};
    d->signals[signal.number % LOAD_SIGNALS] =
        (struct sent){.number = signal.number, .sent_us = world_now_us(load->grid->world)};
    load_look_at_leaders(load);
    uint64_t age = net_travel_us_max(load->grid->world) == 0 ? WAY_COUNT : FAR_WAY_COUNT;
    if (load->calm_us != 0 && signal.number > age) signal_miss(d, signal.number - age);
    client_signal(d->client->client, slice_str(d->stream->name),
                  (struct slice){&signal, sizeof(signal)});
}

void signal_heard(void *arg, struct slice payload)
{
    struct follower *f = arg;
    struct load *load = f->load;
    struct signal signal = {UINT32_MAX, 0};
    uint64_t now_us = world_now_us(load->grid->world);
    if (payload.len == sizeof(signal)) memcpy(&signal, payload.data, sizeof(signal));
    struct device *d = &load->devices[signal.device % LOAD_DEVICES_MAX];
    if (signal.device >= load->devices_count || d->stream != f->stream || signal.number == 0 ||
        signal.number > d->signals_count) {
        load_say_wrong(load, "a subscriber of %s got a signal that was never sent",
                       f->stream->name);
        return;
    }
    unsigned place = signal.number % LOAD_SIGNALS;
    struct sight *sight = &f->sights[signal.device];
    struct sent *sent = &d->signals[place];
    if (sight->signals[place] == signal.number)
        load_say_wrong(load, "a subscriber of %s got signal %u of %s twice", f->stream->name,
                       signal.number, d->key);
    if (sent->number != signal.number) return; /* Too long ago to tell more. */
    if (sent->heard_us == 0) sent->heard_us = now_us;
    if (sent->heard_us < f->opened_us)
        load_say_wrong(load, "a subscriber of %s got signal %u of %s from before it subscribed",
                       f->stream->name, signal.number, d->key);
    sight->signals[place] = signal.number;
    if (sight->signal < signal.number) sight->signal = signal.number;
    load->counts.signals++;
}
