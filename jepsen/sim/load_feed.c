/* jepsen/sim/load_feed.c -- workers of one feed, on several machines: of each partition one works,
 * and another takes its place when its machine dies.
 *
 * A worker that was given records deals with them, a moment later; only then has the feed given
 * them for good. So the next record of a stream is, for everybody, at most the one behind those
 * that were dealt with, or that it was given itself while it held the feed. */
#include "jepsen/sim/load_impl.h"
#include "raft/client/assignment.h"

enum { READY_MS = 60000, DEAL_US = 50000 };

static struct load_stream *stream_find(struct load *load, struct slice name)
{
    for (unsigned i = 0; i < load->streams_count; i++)
        if (slice_equal(name, slice_str(load->streams[i].name))) return &load->streams[i];
    return NULL;
}

/* Not those of load_heavy.c. */
static bool is_wanted(void *arg, struct slice name, const struct stream_head *head)
{
    const struct worker *w = arg;
    (void)head;
    return stream_find(w->client->load, name) != NULL;
}

static void on_held(void *arg, bool held)
{
    struct worker *w = arg;
    if (held == w->held)
        load_say_wrong(w->client->load, "a worker was notified twice that it %s its feed",
                       held ? "holds" : "lost");
    w->held = held;
    memset(w->given, 0, sizeof(w->given));
    if (held) w->client->load->counts.takeovers++;
}

static void on_record(void *arg, struct slice name, const struct record_view *record)
{
    struct worker *w = arg;
    struct load *load = w->client->load;
    struct load_stream *stream = stream_find(load, name);
    if (stream == NULL || !w->held) {
        load_say_wrong(load, "a worker that %s its feed received an unexpected record of %.*s",
                       w->held ? "holds" : "lost", (int)name.len, (const char *)name.data);
        return;
    }
    seq_t *given = &w->given[stream - load->streams];
    seq_t last = *given > stream->dealt ? *given : stream->dealt;
    if (record->seq > last + 1 && record->seq > stream->trimmed)
        load_say_wrong(load, "a feed skipped seq %llu of %s and delivered %llu instead",
                       (unsigned long long)last + 1, stream->name, (unsigned long long)record->seq);
    if (record->seq > *given) *given = record->seq;
    load_saw(stream, record->seq);
}

static void deal_fired(struct env_timer *timer)
{
    struct worker *w = CONTAINER_OF(timer, struct worker, deal);
    struct load *load = w->client->load;
    for (unsigned i = 0; i < load->streams_count; i++)
        if (w->given[i] > load->streams[i].dealt) load->streams[i].dealt = w->given[i];
    client_feed_done(w->feed);
}

static void on_batch(void *arg)
{
    struct worker *w = arg;
    struct env *env = sim_node_env(w->client->sim);
    env_timer_start_us(env, &w->deal, env_random_below(env, DEAL_US));
}

static const struct feed_handlers handlers = {
    .held = on_held, .wanted = is_wanted, .record = on_record, .batch = on_batch};

/* A small grid has workers on all partitions, and a larger one on those of the busy streams. */
static bool has_workers(const struct load *load, part_t part)
{
    for (unsigned i = 0; i < load->streams_count; i++)
        if (load->streams[i].part == part) return true;
    return load->grid->parts_count <= GRID_PARTS;
}

static void feeds_open(void *arg, int err)
{
    struct load_client *client = arg;
    if (err == ERR_CANCELED) return;
    if (err != 0) {
        client_when_ready(client->client, READY_MS, feeds_open, client);
        return;
    }
    /* The first machine uses plain feeds, as a front-end of version 0.2 does. */
    if (client != &client->load->clients[0])
        client->assignment = assignment_open(client->client, slice_str("sys/workers"));
    unsigned count = 0;
    for (part_t part = 0; part < client->load->grid->parts_count; part++) {
        if (!has_workers(client->load, part)) continue;
        struct worker *w = &client->workers[count++];
        w->feed = client->assignment == NULL
                      ? client_feed_open(client->client, slice_str("work"), part, &handlers, w)
                      : assignment_feed_open(client->assignment, slice_str("work"), part, 0,
                                             &handlers, w);
    }
}

void workers_begin(struct load_client *client)
{
    for (unsigned i = 0; i < LOAD_FEEDS_MAX; i++) {
        client->workers[i] = (struct worker){.client = client};
        env_timer_init(&client->workers[i].deal, deal_fired);
    }
    client_when_ready(client->client, READY_MS, feeds_open, client);
}

void workers_lose(struct load_client *client)
{
    for (unsigned i = 0; i < LOAD_FEEDS_MAX; i++) {
        struct worker *w = &client->workers[i];
        env_timer_stop(sim_node_env(client->sim), &w->deal);
        if (w->feed != NULL) client_feed_close(w->feed);
        w->feed = NULL;
    }
    if (client->assignment != NULL) assignment_close(client->assignment);
    client->assignment = NULL;
}

bool workers_done(const struct load *load, char *out, size_t bytes)
{
    for (unsigned i = 0; i < load->streams_count; i++) {
        const struct load_stream *stream = &load->streams[i];
        if (stream->dealt >= stream->acked) continue;
        snprintf(out, bytes, "the feed's workers are stuck at seq %llu of %llu in %s",
                 (unsigned long long)stream->dealt, (unsigned long long)stream->acked,
                 stream->name);
        return false;
    }
    return true;
}
