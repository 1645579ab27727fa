/* raft/node/node_restore.c -- loads a backup into a node that has not yet joined a cluster.
 *
 * For each partition: open a store for the new cluster, install the full copy and then the
 * increments (log/store/install.c), and append an entry that makes this node the group's only
 * member. The cluster is then bootstrapped as usual, and joining nodes get snapshots.
 * If `parley restore` is interrupted, the partial data is deleted when the command is run again, or
 * when the node joins another cluster. If the first command is in fact still running, it fails. */
#include <stdio.h>
#include <string.h>

#include "log/stream/entry.h"
#include "raft/node/node_impl.h"
#include "raft/wire/seed.h"

enum { PATH_BYTES = 4096, BACKLOG_BYTES_MAX = 8 * 1024 * 1024 };

static void part_path(const struct node *node, unsigned part, char out[PATH_BYTES])
{
    int len = snprintf(out, PATH_BYTES, "%s/part-%03u", node->dir, part);
    CHECK(len > 0 && len < PATH_BYTES);
}

static void targets_close(struct seeding *seeding)
{
    for (unsigned i = 0; i < seeding->split.targets_count; i++)
        if (seeding->split.targets[i] != seeding->store) store_close(seeding->split.targets[i]);
    seeding->split.targets_count = 0;
}

void seed_close(struct node *node)
{
    struct seeding *seeding = &node->seeding;
    if (seeding->install != NULL) store_install_cancel(seeding->install);
    /* Close the source store first, because its background work may use the repartition's target
     * stores. */
    if (seeding->store != NULL) store_close(seeding->store);
    targets_close(seeding);
    buf_free(&seeding->entry);
    seeding->install = NULL;
    seeding->store = NULL;
    seeding->whole = seeding->busy = false;
    seeding->err = 0;
}

static bool is_abandoned(const struct seeding *seeding, uint64_t cluster)
{
    for (size_t i = 0; i < ARRAY_COUNT(seeding->abandoned) && cluster != 0; i++)
        if (seeding->abandoned[i] == cluster) return true;
    return false;
}

static void abandon(struct seeding *seeding)
{
    if (is_abandoned(seeding, seeding->cluster)) return;
    memmove(seeding->abandoned + 1, seeding->abandoned,
            sizeof(seeding->abandoned) - sizeof(seeding->abandoned[0]));
    seeding->abandoned[0] = seeding->cluster;
}

int seed_clear(struct node *node, uint64_t cluster)
{
    char dir[PATH_BYTES];
    int err = 0;
    if (is_abandoned(&node->seeding, cluster)) return ERR_LOCKED;
    seed_close(node);
    if (node->seeding.cluster == 0 || node->seeding.cluster == cluster) return 0;
    abandon(&node->seeding);
    for (unsigned i = 0; i < PARTITIONS_MAX && err == 0; i++) {
        part_path(node, i, dir);
        err = past_folder_clear(node->env, dir);
    }
    if (err == 0) node->seeding.cluster = 0;
    return err;
}

static void step_ended(struct node *node, int err)
{
    struct seeding *seeding = &node->seeding;
    seeding->busy = false;
    seeding->err = err;
    if (err != 0)
        diag_error(node->diag, "node", "cannot restore the backup part=%u reason=\"%s\"",
                   (unsigned)seeding->part, err_text(err));
}

static int empty_store_open(struct node *node, part_t part, struct store **out)
{
    char dir[PATH_BYTES], why[PATH_BYTES + 256];
    part_path(node, part, dir);
    int err = past_folder_clear(node->env, dir);
    if (err != 0) return err;
    struct store_config config = {.dir = dir,
                                  .part = part,
                                  .owner = node->seeding.cluster,
                                  .budget = &node->budget,
                                  .keys = &node->keys};
    err = store_open(node->env, &config, out, why, sizeof(why));
    if (err != 0) diag_error(node->diag, "node", "cannot restore the backup: %s", why);
    return err;
}

static int part_begin(struct node *node, const struct seed *seed)
{
    struct seeding *seeding = &node->seeding;
    int err = seed_clear(node, seed->cluster);
    if (err != 0) return err;
    seeding->cluster = seed->cluster;
    seeding->part = seed->part;
    return empty_store_open(node, seed->part, &seeding->store);
}

/* ---- installing the backup's deltas ---- */

static int delta_begin(struct seeding *seeding, const struct seed *seed)
{
    struct store_facts facts;
    struct reader r = reader_of(seed->bytes);
    if (seeding->store == NULL || seeding->install != NULL) return ERR_INVAL;
    facts_decode(&r, &facts);
    if (!reader_done(&r)) return ERR_CORRUPT;
    seeding->taken_bytes = 0;
    return store_install_begin(seeding->store, &facts, seed->from, &seeding->install);
}

static int bytes_take(struct seeding *seeding, uint64_t offset, struct slice bytes)
{
    if (seeding->install == NULL || offset < seeding->taken_bytes) return ERR_INVAL;
    if (offset > seeding->taken_bytes) return ERR_BUSY;
    if (store_install_backlog(seeding->install) > BACKLOG_BYTES_MAX) return ERR_BUSY;
    store_install_put(seeding->install, bytes);
    seeding->taken_bytes += bytes.len;
    return 0;
}

static void delta_committed(void *arg, int err)
{
    struct node *node = arg;
    struct seeding *seeding = &node->seeding;
    if (err != 0) store_install_cancel(seeding->install);
    seeding->install = NULL;
    step_ended(node, err);
}

static void delta_finished(void *arg, int err)
{
    struct node *node = arg;
    if (err == 0)
        store_install_commit(node->seeding.install, 0, delta_committed, node);
    else
        delta_committed(node, err);
}

static int delta_install(struct node *node)
{
    struct seeding *seeding = &node->seeding;
    if (seeding->install == NULL) return ERR_INVAL;
    seeding->busy = true;
    store_install_finish(seeding->install, delta_finished, node);
    return 0;
}

/* ---- finishing a partition ---- */

static void end_written(void *arg, int err)
{
    struct node *node = arg;
    node->seeding.whole = err == 0;
    step_ended(node, err);
}

/* Replace the old cluster's members with this node. */
static void members_replace(struct node *node)
{
    struct store *store = node->seeding.store;
    const struct store_facts *facts = store_facts(store);
    struct gate_member self = {identity_raft_id(1, node->config.node), GATE_VOTER};
    struct buf configuration = {0};
    gate_configuration_encode(&configuration, &self, 1);
    struct slice bytes = buf_bytes(&configuration);
    store_skip(store, facts->index + 1, facts->term, &bytes);
    buf_free(&configuration);
    int err = store_checkpoint(store, end_written, node);
    if (err != 0) step_ended(node, err);
}

static void each_applied(void *arg, const struct applied_txn *applied)
{
    (void)arg;
    (void)applied;
}

static void map_forget(struct node *node)
{
    struct seeding *seeding = &node->seeding;
    const struct store_facts *facts = store_facts(seeding->store);
    int answer;
    do {
        answer = store_apply(seeding->store, facts->index + 1, facts->term,
                             buf_bytes(&seeding->entry), each_applied, NULL);
        if (answer == 1 && !store_fetch_more(seeding->store, &seeding->fetch)) return;
    } while (answer == 1);
    buf_free(&seeding->entry);
    if (answer == 0)
        members_replace(node);
    else
        step_ended(node, answer);
}

static void map_fetched(struct store_fetch *fetch, int err)
{
    struct node *node = CONTAINER_OF(fetch, struct node, seeding.fetch);
    if (err == 0) {
        map_forget(node);
        return;
    }
    store_fetch_fail(node->seeding.store, fetch);
    step_ended(node, err);
}

/* Delete the attributes in partition 0 that describe the old cluster: its map, and the time of its
 * last verified backup. */
static void map_drop(struct node *node)
{
    struct seeding *seeding = &node->seeding;
    struct txn_set sets[] = {{.key = slice_str("map"), .flags = TXN_SET_DROP},
                             {.key = slice_str("version"), .flags = TXN_SET_DROP},
                             {.key = slice_str("backup"), .flags = TXN_SET_DROP}};
    struct txn txn = {
        .stream = slice_str("sys/cluster"), .sets = sets, .sets_count = ARRAY_COUNT(sets)};
    struct entry entry = {0};
    struct buf bytes = {0};
    CHECK(txn_encode(&txn, &bytes) == 0);
    entry_add(&entry, buf_bytes(&bytes));
    seeding->entry.len = 0;
    entry_close(&entry, store_facts(seeding->store)->time_ms, &seeding->entry);
    entry_free(&entry);
    buf_free(&bytes);
    seeding->fetch = (struct store_fetch){.entry = buf_bytes(&seeding->entry), .done = map_fetched};
    if (store_fetch(seeding->store, &seeding->fetch)) map_forget(node);
}

static int rows_end(struct node *node, bool may_be_empty)
{
    struct seeding *seeding = &node->seeding;
    if (seeding->store == NULL || seeding->install != NULL) return ERR_INVAL;
    bool empty = store_facts(seeding->store)->index == 0;
    if (empty && !may_be_empty) return ERR_INVAL;
    /* Give an empty partition a no-op entry with index 1 and term 1, because Raft has no term 0. */
    if (empty) store_skip(seeding->store, 1, 1, NULL);
    seeding->busy = true;
    if (seeding->part == 0)
        map_drop(node);
    else
        members_replace(node);
    return 0;
}

/* ---- splitting into more partitions ---- */

static void repartition_done(void *arg, int err)
{
    step_ended(arg, err);
}

/* Validate the target partitions. They must be in ascending order, so that none is opened twice. */
static bool targets_valid(const struct seed *seed)
{
    const uint8_t *at = seed->bytes.data;
    size_t count = seed->bytes.len / 2;
    if (count == 0 || count > REPARTITION_TARGETS_MAX || seed->bytes.len % 2 != 0) return false;
    for (size_t i = 1; i < count; i++)
        if (get_u16(at + 2 * i) <= get_u16(at + 2 * i - 2)) return false;
    return seed->from <= PARTITIONS_MAX && get_u16(at + 2 * count - 2) < seed->from;
}

static int repartition_begin(struct node *node, const struct seed *seed)
{
    struct seeding *seeding = &node->seeding;
    struct repartition *split = &seeding->split;
    if (!seeding->whole || seeding->install != NULL || !targets_valid(seed)) return ERR_INVAL;
    targets_close(seeding);
    *split = (struct repartition){
        .parts_count = (unsigned)seed->from, .done = repartition_done, .arg = node};
    for (struct reader r = reader_of(seed->bytes); reader_left(&r) > 0;) {
        part_t part = read_u16(&r);
        struct store *store = seeding->store;
        int err = part == seeding->part ? 0 : empty_store_open(node, part, &store);
        if (err != 0) return err;
        /* If the source store is also a target, the split removes the rows that go to other
         * partitions. Mark the store as incomplete, because splitting it again would leave the
         * other targets empty. */
        if (part == seeding->part) seeding->whole = false;
        split->targets[split->targets_count++] = store;
    }
    seeding->busy = true;
    store_repartition(seeding->store, split);
    return 0;
}

int seed_asked(void *arg, struct slice text)
{
    struct node *node = arg;
    struct seeding *seeding = &node->seeding;
    struct seed seed;
    int err = seed_decode(text, &seed);
    if (err != 0) return err;
    if (node->state != NODE_ALONE || past_is(node) || fence_successor(node) != 0) return ERR_EXISTS;
    if (is_abandoned(seeding, seed.cluster)) return ERR_LOCKED;
    /* A restart forgets which restores were abandoned. */
    if (seed.step != SEED_PART && seed.cluster != 0 && seed.cluster != seeding->cluster)
        return ERR_LOCKED;
    if (seeding->busy) return ERR_BUSY;
    switch (seed.step) {
        case SEED_PART:
            return part_begin(node, &seed);
        case SEED_LINK:
            return delta_begin(seeding, &seed);
        case SEED_BYTES:
            return bytes_take(seeding, seeding->taken_bytes, seed.bytes);
        case SEED_BYTES_AT:
            return bytes_take(seeding, seed.from, seed.bytes);
        case SEED_TAKE:
            return delta_install(node);
        case SEED_END:
            return rows_end(node, seed.from == 1);
        case SEED_REPARTITION:
            return repartition_begin(node, &seed);
        default:
            return seeding->err;
    }
}
