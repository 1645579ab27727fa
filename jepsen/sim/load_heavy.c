/* jepsen/sim/load_heavy.c -- requests as large as the format allows, and whether each costs what it
 * is worth.
 *
 * The table below has a row for each operation. While things go wrong, one of them is asked for now
 * and then, on streams that nobody else uses: no node may take long for it (world_longest). When
 * all is quiet each is asked for alone, and the work of all nodes is counted (log/base/cost.h): in
 * a small chat, in a large one, where it may cost no more, and with a hundred times as many parts,
 * where it may cost a hundred times as much. */
#include <stdlib.h>

#include "jepsen/sim/load_impl.h"
#include "log/base/mutant.h"

enum {
    DEADLINE_MS = 5000,
    WAIT_US = 20 * 1000 * 1000,
    SETTLE_US = 50 * 1000, /* Once all replicas applied it, subscribers hear of it; */
    REST_US = 1500 * 1000, /* and feeds look at what changed, which takes its time after a lot. */
    FEW = 20,
    MANY = 100 * FEW,
    TIMES = 3,
    MEMBERS = 12000,
    REACTIONS = 900,
    SLACK_STEPS = 2000, /* Of a node: its timers, and counting REACTIONS. */
    PAUSE_MIN_US = 200 * 1000,
    PAUSE_US = 3 * 1000 * 1000,
    CHATS = 4,
};

struct heavy_txn {
    struct client_txn req;
    struct heavy *heavy;
};
struct heavy {
    struct load *load;
    char stream[16];
    char (*names)[16]; /* MANY of them, for keys, tags and streams. */
    struct heavy_txn *txns;
    struct client_query query;
    unsigned open_count; /* Requests. */
    int err;             /* Of one of them. */
    seq_t last;          /* Of the stream, as an outcome told last. */
    struct env_timer again;
    struct splitmix chance;
};

/* ---- asking ---- */

static void txn_done(struct client_txn *req, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct heavy *heavy = CONTAINER_OF(req, struct heavy_txn, req)->heavy;
    (void)after_ms;
    heavy->open_count--;
    if (err != 0) heavy->err = err;
    if (err == 0 && outcome->last != 0) heavy->last = outcome->last;
}

static void txn_ask(struct heavy *heavy, struct txn *txn)
{
    struct heavy_txn *one = &heavy->txns[heavy->open_count++];
    if (txn->stream.len == 0) txn->stream = slice_str(heavy->stream);
    *one = (struct heavy_txn){.req = {.txn = txn, .deadline_ms = DEADLINE_MS, .done = txn_done},
                              .heavy = heavy};
    client_txn(heavy->load->grid->client, &one->req);
}

static void query_done(struct client_query *req, int err)
{
    struct heavy *heavy = CONTAINER_OF(req, struct heavy, query);
    heavy->open_count--;
    if (err != 0 && err != ERR_NO_STREAM) heavy->err = err;
    buf_free(&req->query.rows);
}

static void query_ask(struct heavy *heavy, enum store_query_kind kind, const char *prefix,
                      unsigned parts)
{
    uint8_t picks[MANY * sizeof(seq_t)];
    for (unsigned i = 0; i < parts; i++)
        put_u64(picks + i * sizeof(seq_t), i + 1);
    heavy->open_count++;
    heavy->query = (struct client_query){.query = {.kind = kind,
                                                   .stream = slice_str(heavy->stream),
                                                   .prefix = slice_str(prefix),
                                                   .to = kind == STORE_LISTED,
                                                   .picks = {picks, parts * sizeof(seq_t)},
                                                   .limit_count = kind == STORE_HEAD ? 0 : parts,
                                                   .limit_bytes = 1024 * 1024},
                                         .deadline_ms = DEADLINE_MS,
                                         .done = query_done};
    client_query(heavy->load->grid->client, &heavy->query);
}

/* ---- operations ---- */

static void records_ask(struct heavy *heavy, unsigned parts, uint8_t flags, unsigned tags_count)
{
    struct txn_record *records = mem_zero(parts * sizeof(*records));
    struct slice tags[RECORD_TAGS_MAX];
    for (unsigned i = 0; i < tags_count; i++)
        tags[i] = slice_str(heavy->names[i]);
    for (unsigned i = 0; i < parts; i++)
        records[i] = (struct txn_record){.flags = flags,
                                         .ref = flags & RECORD_COUNTED ? 0 : 1,
                                         .payload = slice_str("hello"),
                                         .tags = tags,
                                         .tags_count = tags_count};
    txn_ask(heavy, &(struct txn){.records = records, .records_count = parts});
    free(records);
}

static void send_ask(struct heavy *heavy, unsigned parts)
{
    records_ask(heavy, parts, RECORD_COUNTED, 0);
}

static void react_ask(struct heavy *heavy, unsigned parts)
{
    records_ask(heavy, parts, RECORD_DEPENDENT, 0);
}

static void list_ask(struct heavy *heavy, unsigned parts)
{
    records_ask(heavy, parts, RECORD_LISTED, 0);
}

static void tag_ask(struct heavy *heavy, unsigned parts)
{
    records_ask(heavy, parts, RECORD_COUNTED, 8);
}

static void seqs_ask(struct heavy *heavy, unsigned parts, seq_t first, seq_t step)
{
    seq_t *erases = mem_zero(parts * sizeof(*erases));
    for (unsigned i = 0; i < parts; i++)
        erases[i] = first + i * step;
    txn_ask(heavy, &(struct txn){.erases = erases, .erases_count = parts});
    free(erases);
}

static void erase_ask(struct heavy *heavy, unsigned parts)
{
    seqs_ask(heavy, parts, heavy->last >= parts ? heavy->last - parts + 1 : 1, 1);
}

static void erase_again_ask(struct heavy *heavy, unsigned parts)
{
    seqs_ask(heavy, parts, 1, 0);
}

static void checks_ask(struct heavy *heavy, unsigned parts, enum txn_check_kind kind)
{
    struct txn_check *checks = mem_zero(parts * sizeof(*checks));
    for (unsigned i = 0; i < parts; i++)
        checks[i] = (struct txn_check){.kind = kind, .key = slice_str(heavy->names[i])};
    txn_ask(heavy, &(struct txn){.checks = checks, .checks_count = parts});
    free(checks);
}

static void check_ask(struct heavy *heavy, unsigned parts)
{
    checks_ask(heavy, parts, TXN_IF_ABSENT);
}

/* None of them is there: the first rejects it. */
static void differ_ask(struct heavy *heavy, unsigned parts)
{
    checks_ask(heavy, parts, TXN_IF_DIFFERS);
}

static void sets_ask(struct heavy *heavy, unsigned parts, uint8_t flags)
{
    struct txn_set *sets = mem_zero(parts * sizeof(*sets));
    char(*keys)[24] = mem_zero(parts * sizeof(*keys));
    for (unsigned i = 0; i < parts; i++) {
        snprintf(keys[i], sizeof(keys[i]), "s/%s", heavy->names[i]);
        sets[i] = (struct txn_set){.key = slice_str(keys[i]), .flags = flags};
    }
    txn_ask(heavy, &(struct txn){.sets = sets, .sets_count = parts});
    free(sets);
    free(keys);
}

static void set_ask(struct heavy *heavy, unsigned parts)
{
    sets_ask(heavy, parts, 0);
}

static void drop_ask(struct heavy *heavy, unsigned parts)
{
    sets_ask(heavy, parts, TXN_SET_DROP);
}

static void mark_ask(struct heavy *heavy, unsigned parts)
{
    struct txn_advance *advances = mem_zero(parts * sizeof(*advances));
    for (unsigned i = 0; i < parts; i++)
        advances[i] = (struct txn_advance){.key = slice_str(heavy->names[i]),
                                           .only_if = slice_str("m/1"),
                                           .flags = TXN_ADVANCE_WRITTEN};
    txn_ask(heavy, &(struct txn){.advances = advances, .advances_count = parts});
    free(advances);
}

/* Each to a chat that is new. */
static void tiny_ask(struct heavy *heavy, unsigned parts)
{
    struct txn_record record = {.payload = slice_str("hi")};
    uint64_t first = splitmix_next(&heavy->chance);
    for (unsigned i = 0; i < parts; i++) {
        char name[24];
        snprintf(name, sizeof(name), "t/%llx", (unsigned long long)(first + i));
        txn_ask(heavy, &(struct txn){.stream = slice_str(name),
                                     .producer = slice_str("ann/phone"),
                                     .n = 1,
                                     .records = &record,
                                     .records_count = 1});
    }
}

static void head_ask(struct heavy *heavy, unsigned parts)
{
    query_ask(heavy, STORE_HEAD, "", parts);
}

static void read_ask(struct heavy *heavy, unsigned parts)
{
    query_ask(heavy, STORE_RECORDS, "", parts);
}

static void members_ask(struct heavy *heavy, unsigned parts)
{
    query_ask(heavy, STORE_ATTRIBUTES, "m/", parts);
}

static void marks_ask(struct heavy *heavy, unsigned parts)
{
    query_ask(heavy, STORE_CURSORS, "", parts);
}

static void mentions_ask(struct heavy *heavy, unsigned parts)
{
    query_ask(heavy, STORE_TAG, heavy->names[0], parts);
}

static void about_ask(struct heavy *heavy, unsigned parts)
{
    query_ask(heavy, STORE_ABOUT, "", parts);
}

static void listed_ask(struct heavy *heavy, unsigned parts)
{
    query_ask(heavy, STORE_LISTED, "", parts);
}

static void picked_ask(struct heavy *heavy, unsigned parts)
{
    query_ask(heavy, STORE_PICKED, "", parts);
}

static void trim_ask(struct heavy *heavy, unsigned parts)
{
    txn_ask(heavy, &(struct txn){.trim = heavy->last > parts ? heavy->last - parts : 1});
}

static const struct heavy_kind {
    const char *name;
    void (*ask)(struct heavy *heavy, unsigned parts); /* At most MANY parts. */
    bool fresh;                                       /* On messages that were just sent. */
} kinds[] = {
    {"send", send_ask, false},         {"react", react_ask, false},
    {"list", list_ask, false},         {"tag", tag_ask, false},
    {"erase", erase_ask, true},        {"erase again", erase_again_ask, false},
    {"check", check_ask, false},       {"differ", differ_ask, false},
    {"set", set_ask, false},           {"drop", drop_ask, false},
    {"mark", mark_ask, false},         {"first messages", tiny_ask, false},
    {"head", head_ask, false},         {"read", read_ask, false},
    {"members", members_ask, false},   {"marks", marks_ask, false},
    {"mentions", mentions_ask, false}, {"about", about_ask, false},
    {"listed", listed_ask, false},     {"picked", picked_ask, false},
    {"trim", trim_ask, true},
};

/* ---- while things go wrong ---- */

static void again_fired(struct env_timer *timer)
{
    struct heavy *heavy = CONTAINER_OF(timer, struct heavy, again);
    struct load *load = heavy->load;
    if (load->stopping) return;
    if (heavy->open_count == 0) {
        const struct heavy_kind *kind = &kinds[splitmix_below(&heavy->chance, ARRAY_COUNT(kinds))];
        unsigned most = splitmix_below(&heavy->chance, 4) == 0 ? MANY : FEW;
        snprintf(heavy->stream, sizeof(heavy->stream), "h/%u",
                 (unsigned)splitmix_below(&heavy->chance, CHATS));
        kind->ask(heavy, 1 + (unsigned)splitmix_below(&heavy->chance, most));
    }
    env_timer_start_us(load->env, timer, PAUSE_MIN_US + splitmix_below(&heavy->chance, PAUSE_US));
}

void heavy_begin(struct load *load)
{
    struct heavy *heavy = mem_zero(sizeof(*heavy));
    load->heavy = heavy;
    heavy->load = load;
    heavy->chance = (struct splitmix){splitmix_next(&load->chance)};
    heavy->txns = mem_zero(MANY * sizeof(heavy->txns[0]));
    heavy->names = mem_zero(MANY * sizeof(heavy->names[0]));
    for (unsigned i = 0; i < MANY; i++)
        snprintf(heavy->names[i], sizeof(heavy->names[i]), "user%u", i);
    env_timer_init(&heavy->again, again_fired);
    env_timer_start_us(load->env, &heavy->again, splitmix_below(&heavy->chance, PAUSE_US));
}

bool heavy_done(const struct load *load)
{
    return load->heavy->open_count == 0;
}

void heavy_free(struct load *load)
{
    env_timer_stop(load->env, &load->heavy->again);
    free(load->heavy->txns);
    free(load->heavy->names);
    free(load->heavy);
}

/* ---- what it costs ---- */

static bool answered(void *arg)
{
    return ((struct heavy *)arg)->open_count == 0;
}

/* Followers learn from the leader's next heartbeat that they may apply it. */
static bool applied(void *arg)
{
    return MUTANT(cost_unsettled) || grid_settled(((struct heavy *)arg)->load->grid);
}

/* Of the loops of all nodes so far. Workers write checkpoints and merge runs at any time. */
static uint64_t steps_now(const struct load *load)
{
    uint64_t steps = 0;
    for (unsigned i = 0; i < load->grid->nodes_count; i++)
        steps += sim_node_costs(load->grid->nodes[i].sim)->loop_steps;
    return steps;
}

/* Ask, and let the cluster come to rest; the steps that it took. */
static uint64_t cost_of(struct heavy *heavy, const char *stream, const struct heavy_kind *kind,
                        unsigned parts)
{
    struct world *world = heavy->load->grid->world;
    uint64_t before = steps_now(heavy->load);
    snprintf(heavy->stream, sizeof(heavy->stream), "%s", stream);
    heavy->err = 0;
    kind->ask(heavy, parts);
    if (!world_run_until(world, answered, heavy, WAIT_US) || heavy->err != 0)
        load_say_wrong(heavy->load, "%s with %u parts failed: %s", kind->name, parts,
                       err_text(heavy->err));
    if (!world_run_until(world, applied, heavy, WAIT_US))
        load_say_wrong(heavy->load, "%s with %u parts was not applied on every replica", kind->name,
                       parts);
    world_run_for(world, SETTLE_US);
    return steps_now(heavy->load) - before;
}

static const struct heavy_kind *kind_of(const char *name)
{
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++)
        if (strcmp(kinds[i].name, name) == 0) return &kinds[i];
    return NULL;
}

uint64_t load_send_cost(struct load *load, const char *stream)
{
    return cost_of(load->heavy, stream, kind_of("send"), 1);
}

/* A chat with that many members, and reactions to its first message. */
static void chat_make(struct heavy *heavy, const char *stream, unsigned members, unsigned reactions)
{
    for (unsigned first = 0; first < members; first += MANY) {
        unsigned count = members - first < MANY ? members - first : MANY;
        struct txn_set *sets = mem_zero(count * sizeof(*sets));
        char(*keys)[24] = mem_zero(count * sizeof(*keys));
        for (unsigned i = 0; i < count; i++) {
            snprintf(keys[i], sizeof(keys[i]), "m/%u", first + i);
            sets[i].key = slice_str(keys[i]);
        }
        txn_ask(heavy,
                &(struct txn){.stream = slice_str(stream), .sets = sets, .sets_count = count});
        free(sets);
        free(keys);
    }
    CHECK(world_run_until(heavy->load->grid->world, answered, heavy, WAIT_US));
    (void)load_send_cost(heavy->load, stream);
    (void)cost_of(heavy, stream, kind_of("react"), reactions);
}

/* Some times the same: the first may do what is done for good then, and feeds look at what changed
 * before whenever they like. */
struct costs {
    uint64_t least, most;
};

static struct costs costs_of(struct heavy *heavy, const char *stream, const struct heavy_kind *kind,
                             unsigned parts)
{
    struct world *world = heavy->load->grid->world;
    struct costs costs = {UINT64_MAX, 0};
    for (unsigned i = 0; i < (parts == MANY ? 1 : TIMES); i++) {
        if (kind->fresh) (void)cost_of(heavy, stream, kind_of("send"), parts);
        if (kind->fresh) world_run_for(world, REST_US);
        uint64_t steps = cost_of(heavy, stream, kind, parts);
        if (steps < costs.least) costs.least = steps;
        if (steps > costs.most) costs.most = steps;
    }
    if (parts == MANY) world_run_for(world, REST_US);
    return costs;
}

static void kind_judge(struct heavy *heavy, const struct heavy_kind *kind)
{
    uint64_t slack = SLACK_STEPS * heavy->load->grid->nodes_count;
    struct costs small = costs_of(heavy, "k/small", kind, FEW);
    struct costs large = costs_of(heavy, "k/large", kind, FEW);
    struct costs many = costs_of(heavy, "k/large", kind, MANY);
    if (large.least > 2 * small.least + slack)
        load_say_wrong(heavy->load, "%s takes %llu steps in a large chat, %llu in a small one",
                       kind->name, (unsigned long long)large.least,
                       (unsigned long long)small.least);
    if (many.least > 2 * (MANY / FEW) * large.most + slack)
        load_say_wrong(
            heavy->load, "%s takes too many steps: with %u parts %llu, with %u parts %llu",
            kind->name, MANY, (unsigned long long)many.least, FEW, (unsigned long long)large.most);
}

void load_costs(struct load *load)
{
    static const struct tail_handlers none;
    static const struct tail_position start;
    struct heavy *heavy = load->heavy;
    struct client *client = load->grid->client;
    chat_make(heavy, "k/small", 10, 1);
    chat_make(heavy, "k/large", MEMBERS, REACTIONS);
    struct client_tail *tails[] = {
        client_tail_open(client, slice_str("k/small"), TAIL_ALL, start, false, &none, NULL),
        client_tail_open(client, slice_str("k/large"), TAIL_ALL, start, false, &none, NULL)};
    world_run_for(load->grid->world, REST_US);
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++)
        kind_judge(heavy, &kinds[i]);
    for (size_t i = 0; i < ARRAY_COUNT(tails); i++)
        client_tail_close(tails[i]);
}
