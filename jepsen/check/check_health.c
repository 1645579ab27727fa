/* jepsen/check/check_health.c -- checks that reported health agrees with what clients see.
 *
 * The run is divided into seconds. For each second, the check compares two sources. The clients'
 * sends show whether writes were attempted and answered. The health samples show what `parley
 * status`, /readyz and the alerts reported. The two may disagree briefly, because monitoring needs
 * time to react. A longer disagreement fails the check. */
#include <stdlib.h>

#include "jepsen/check/finding.h"

#define SECOND 1000000000
enum {
    /* Longer than any run. This limits memory use if a history file has a bogus end time. */
    SECONDS_MAX = 2 * 86400,
    PENDING_S_MAX = 60, /* The longest time for which a send counts as pending. */
    OUTAGE_S = 2,       /* If the harness stalls for this long, connections time out. */
    /* all_unready needs this many active logs, because fewer might all be in the same partition. */
    LOGS_MIN = 8,
};

/* Flags for one second of the run. TRIED means that a send was pending, and SERVED that a send was
 * answered. SAID_GOOD and SAID_BAD are what the health samples reported. */
enum { TRIED = 1, SERVED = 2, SAID_GOOD = 4, SAID_BAD = 8 };

/* An array of per-second flags for each log or front-end, allocated on first use. */
struct timelines {
    uint8_t **by_name;
    size_t seconds;
};

static uint8_t *timeline(struct timelines *t, name_t name)
{
    if (t->by_name[name] == NULL) t->by_name[name] = mem_zero(t->seconds);
    return t->by_name[name];
}

static void flag(struct timelines *t, name_t name, int64_t from_ns, int64_t to_ns, uint8_t what)
{
    size_t first = (size_t)(from_ns / SECOND), last = (size_t)(to_ns / SECOND);
    for (size_t s = first; s <= last && s < t->seconds && s <= first + PENDING_S_MAX; s++)
        timeline(t, name)[s] |= what;
}

static void send_note(struct timelines *t, name_t name, const struct op *op)
{
    flag(t, name, op->invoked_ns, op->outcome == OP_OPEN ? op->invoked_ns : op->done_ns, TRIED);
    if (send_answered(op)) flag(t, name, op->done_ns, op->done_ns, SERVED);
}

struct view {
    struct verdict *verdict;
    struct timelines logs, fronts;
    /* What `parley status` reported in each second. A failed /readyz also sets SAID_BAD. */
    uint8_t *status;
    uint8_t *alerts;  /* What the alerts reported in each second, as SAID_* flags. */
    uint8_t *readyz;  /* The SAID_* flags of all front-ends, combined. */
    uint8_t *chatted; /* For each second, whether any front-end answered a chat message. */
    uint32_t *served; /* For each second, the number of logs on which a send was answered. */
    uint8_t *scratch;
};

static bool is_from(const struct history *h, const struct health *sample, const char *source)
{
    return strcmp(history_text(h, sample->source), source) == 0;
}

static void view_fill(struct view *view)
{
    const struct history *h = view->verdict->history;
    for (size_t i = 0; i < h->ops_count; i++) {
        const struct op *op = &h->ops[i];
        if (op->f != OP_SEND) continue;
        send_note(&view->logs, op->log, op);
        /* An application's appends have no user, and must not hide that chat messages fail. */
        if (op->node == 0 || op->user == 0) continue;
        send_note(&view->fronts, op->node, op);
        size_t s = (size_t)(op->done_ns / SECOND);
        if (send_answered(op) && s < view->logs.seconds) view->chatted[s] = true;
    }
    for (name_t log = 0; log < history_names(h); log++)
        for (size_t s = 0; view->logs.by_name[log] != NULL && s < view->logs.seconds; s++)
            view->served[s] += (view->logs.by_name[log][s] & SERVED) != 0;
    for (size_t i = 0; i < h->healths_count; i++) {
        const struct health *sample = &h->healths[i];
        size_t s = (size_t)(sample->time_ns / SECOND);
        uint8_t said = sample->good ? SAID_GOOD : SAID_BAD;
        if (s >= view->logs.seconds) continue;
        if (is_from(h, sample, HEALTH_STATUS)) view->status[s] |= said;
        if (is_from(h, sample, HEALTH_ALERTS)) view->alerts[s] |= said;
        if (!is_from(h, sample, HEALTH_READYZ)) continue;
        view->status[s] |= said & SAID_BAD;
        view->readyz[s] |= said;
        timeline(&view->fronts, sample->node)[s] |= said;
    }
}

/* Search view->scratch for a period of `limit_s` seconds that meets three conditions:
 * - In every second, the TRIED and SERVED flags equal `seen`.
 * - Most seconds have the flag `said`.
 * - No second has the opposite SAID_* flag.
 * Returns the start of the period in nanoseconds, or -1. */
static int64_t stretch_find(const struct view *view, uint8_t seen, uint8_t said, uint64_t limit_s)
{
    const uint8_t *flags = view->scratch;
    size_t length = 0, samples = 0, limit = limit_s * view->verdict->limits.patience;
    for (size_t s = 0; s < view->logs.seconds; s++) {
        bool fits = (flags[s] & ~said) == seen;
        length = fits ? length + 1 : 0;
        samples = fits ? samples + ((flags[s] & said) != 0) : 0;
        if (length >= limit && 2 * samples > length) return (int64_t)(s + 1 - length) * SECOND;
    }
    return -1;
}

static void hidden_outages(struct view *view, const uint8_t *said, const char *text)
{
    struct verdict *v = view->verdict;
    for (name_t log = 0; log < history_names(v->history); log++) {
        if (view->logs.by_name[log] == NULL) continue;
        for (size_t s = 0; s < view->logs.seconds; s++)
            view->scratch[s] = view->logs.by_name[log][s] | said[s];
        int64_t at_ns = stretch_find(view, TRIED, SAID_GOOD, v->limits.recover_s);
        if (at_ns >= 0)
            found(v, CHECK_HEALTH, log, at_ns, NULL, 0,
                  "undetected outage: the log accepted no write %s", text);
    }
}

/* Find front-ends that report ready but serve nobody: a load balancer would keep using them. */
static void ready_but_not_serving(struct view *view)
{
    struct verdict *v = view->verdict;
    for (name_t front = 0; front < history_names(v->history); front++) {
        if (view->fronts.by_name[front] == NULL) continue;
        for (size_t s = 0; s < view->logs.seconds; s++)
            view->scratch[s] = view->chatted[s] ? view->fronts.by_name[front][s] : 0;
        int64_t at_ns = stretch_find(view, TRIED, SAID_GOOD, v->limits.without_s);
        if (at_ns >= 0)
            found(v, CHECK_HEALTH, 0, at_ns, NULL, 0,
                  "%s reported ready but accepted no write, while other front-ends did",
                  history_text(v->history, front));
    }
}

/* Find periods in which no front-end is ready although most logs accept writes. A load balancer
 * would drop all front-ends, and turn a partial outage into a full one. */
static void all_unready(struct view *view)
{
    struct verdict *v = view->verdict;
    uint32_t peak = 0;
    for (size_t s = 0; s < view->logs.seconds; s++)
        if (view->served[s] > peak) peak = view->served[s];
    for (size_t s = 0; s < view->logs.seconds; s++)
        view->scratch[s] = (2 * view->served[s] > peak ? SERVED : 0) | view->readyz[s];
    int64_t at_ns = stretch_find(view, SERVED, SAID_BAD, v->limits.recover_s);
    if (at_ns >= 0 && peak >= LOGS_MIN)
        found(v, CHECK_HEALTH, 0, at_ns, NULL, 0,
              "no front-end reported ready, although most logs accepted writes");
}

/* Return when the last outage ended. A long stall of the harness counts as a network outage,
 * because the harness forwards the cluster's packets. */
static int64_t last_outage_end(const struct history *h, int64_t calm_ns)
{
    for (size_t i = 0; i < h->clients.stalls_count; i++) {
        const struct stall *stall = &h->clients.stalls[i];
        if (stall->for_ns < OUTAGE_S * (uint64_t)SECOND || stall->for_ns > HISTORY_NS_MAX) continue;
        int64_t end_ns = stall->time_ns + (int64_t)stall->for_ns;
        if (end_ns > calm_ns) calm_ns = end_ns;
    }
    return calm_ns;
}

/* Check that each health source stops reporting problems after the last fault. A source passes if
 * it has a good sample at least limits.settle_s after that fault. Otherwise, two bad samples are a
 * violation. A busy machine recovers slowly, so bad samples are ignored for (settle_s * patience)
 * seconds after the last outage. */
static void false_alarms(struct verdict *v)
{
    const struct history *h = v->history;
    int64_t calm_ns = calm_since(h), quiet_ns = last_outage_end(h, calm_ns);
    int64_t settle_ns = (int64_t)(v->limits.settle_s * v->limits.patience) * SECOND;
    enum { GOOD = 1, BAD_ONCE, REPORTED };
    struct map state = {0};
    for (size_t i = h->healths_count; i-- > 0;) {
        const struct health *sample = &h->healths[i];
        if (sample->good && sample->time_ns - (int64_t)v->limits.settle_s * SECOND >= calm_ns)
            map_put(&state, map_pair(sample->source, sample->node), GOOD);
    }
    for (size_t i = h->healths_count; i-- > 0;) {
        const struct health *sample = &h->healths[i];
        uint64_t key = map_pair(sample->source, sample->node), was = map_get(&state, key);
        if (sample->time_ns - settle_ns < quiet_ns || was == GOOD || was == REPORTED) continue;
        map_put(&state, key, was == 0 ? BAD_ONCE : REPORTED);
        if (was == BAD_ONCE)
            found(v, CHECK_HEALTH, 0, sample->time_ns, NULL, 0,
                  "%.32s %.64s still reports a problem long after the last fault: %s",
                  history_text(h, sample->source), history_text(h, sample->node),
                  history_text(h, sample->text));
    }
    map_free(&state);
}

void check_health(struct verdict *verdict)
{
    const struct history *h = verdict->history;
    if (h->healths_count == 0) return;
    size_t seconds = (size_t)(h->end_ns / SECOND) + 1;
    if (seconds > SECONDS_MAX) seconds = SECONDS_MAX;
    size_t names_bytes = history_names(h) * sizeof(uint8_t *);
    struct view view = {.verdict = verdict,
                        .logs = {mem_zero(names_bytes), seconds},
                        .fronts = {mem_zero(names_bytes), seconds},
                        .status = mem_zero(seconds),
                        .alerts = mem_zero(seconds),
                        .readyz = mem_zero(seconds),
                        .chatted = mem_zero(seconds),
                        .served = mem_zero(seconds * sizeof(uint32_t)),
                        .scratch = mem_zero(seconds)};
    view_fill(&view);
    judged(verdict, CHECK_HEALTH, h->healths_count);
    hidden_outages(&view, view.status,
                   "while status reported healthy and all front-ends were ready");
    hidden_outages(&view, view.alerts, "while no alert paged");
    ready_but_not_serving(&view);
    all_unready(&view);
    false_alarms(verdict);
    for (name_t name = 0; name < history_names(h); name++) {
        free(view.logs.by_name[name]);
        free(view.fronts.by_name[name]);
    }
    free(view.logs.by_name);
    free(view.fronts.by_name);
    free(view.status);
    free(view.alerts);
    free(view.readyz);
    free(view.chatted);
    free(view.served);
    free(view.scratch);
}
