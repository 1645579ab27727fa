/* jepsen/sim/storage/keys.c -- see keys.h. */
#include "jepsen/sim/storage/keys.h"

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>

#include "jepsen/check/map.h"
#include "jepsen/sim/load.h"
#include "log/base/pack.h"
#include "log/store/contents.h"
#include "log/store/manifest.h"

enum { CHANCE_KEYS = 0x6b, PAUSE_MAX_US = 1500000, RING_MAX = 6, WHY_BYTES = 1024 };
static const char KEY_FILE[] = "/etc/data.key";

struct machine {
    struct sim_keys *keys;
    struct grid_node *node;
    /* The node has had a key from the start. */
    bool always_encrypted;
    /* The node has reported that it stores no plaintext, so it must not write any again. */
    bool encrypted;
    unsigned boots_count, disks_count; /* The node's counters at the last plaintext search. */
    struct data_keys right;            /* The correct keys, saved during a start with wrong keys. */
    uint64_t disk_hash;                /* The disk's hash before a start with wrong keys. */
};

struct sim_keys {
    struct scene *scene;
    struct splitmix chance;
    uint64_t next_us;
    unsigned changes_left;
    unsigned machines_count;
    struct data_keys initial[GRID_NODES_MAX];
    struct machine machines[GRID_NODES_MAX];
    struct map salts; /* Maps each salt to the file that has it. */
    struct map nonces;
};

/* ---- key rings ---- */

static void ring_add(struct sim_keys *keys, struct data_keys *ring)
{
    char secret[40], why[WHY_BYTES];
    struct data_keys longer;
    uint64_t number = splitmix_next(&keys->chance);
    snprintf(secret, sizeof(secret), "%032" PRIx64 "\n", number);
    CHECK(data_keys_parse(slice_str(secret), KEY_FILE, &longer, why, sizeof(why)) == 0);
    for (unsigned i = 0; i < ring->count; i++)
        longer.keys[longer.count++] = ring->keys[i];
    *ring = longer;
}

static struct data_keys ring_without(const struct data_keys *ring, key_id_t id)
{
    struct data_keys shorter = *ring;
    shorter.count = 0;
    if (shorter.current == id) shorter.current = KEY_ID_PLAIN;
    for (unsigned i = 0; i < ring->count; i++)
        if (ring->keys[i].id != id) shorter.keys[shorter.count++] = ring->keys[i];
    return shorter;
}

/* ---- checking disk writes ---- */

/* Return whether the node must write only ciphertext. A node that gets another disk or rejoins is
 * exempt, because it may not know the cluster's level yet. */
static bool is_encrypted(const struct machine *m)
{
    bool same = !m->node->replacing && !m->node->spare && m->node->disks_count == m->disks_count;
    return m->always_encrypted || (m->encrypted && same);
}

static void salt_note(struct sim_keys *keys, const struct sim_write *write)
{
    struct key_header header;
    if (write->offset != 0 || !contents_key_header(write->bytes, &header)) return;
    uint64_t salt = hash64((struct slice){header.salt, sizeof(header.salt)});
    uint64_t file = map_pair(hash64(slice_str(sim_node_name(write->node))), write->file) | 1;
    uint64_t first = map_get(&keys->salts, salt);
    if (first != 0 && first != file)
        scene_violate(keys->scene, "%s wrote a file with the salt of another file",
                      sim_node_name(write->node));
    map_put(&keys->salts, salt, file);
    keys->scene->counts->salts = keys->salts.count;
}

static void on_write(void *arg, const struct sim_write *write)
{
    struct sim_keys *keys = arg;
    salt_note(keys, write);
    bool plain =
        memmem(write->bytes.data, write->bytes.len, LOAD_MARKER, LOAD_MARKER_BYTES) != NULL;
    for (unsigned i = 0; i < keys->machines_count; i++) {
        const struct machine *m = &keys->machines[i];
        if (m->node->sim != write->node) continue;
        if (!is_encrypted(m)) {
            keys->scene->counts->plain_writes += plain;
            continue;
        }
        keys->scene->counts->encrypted_writes++;
        if (plain)
            scene_violate(keys->scene, "%s is encrypted, but wrote user data in the clear",
                          m->node->name);
    }
}

/* The context for __wrap_cipher_seal, which has no context argument. */
static struct sim_keys *observing;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(cipher_seal) __real_cipher_seal, __wrap_cipher_seal;

/* Check that no nonce is used twice. A nonce consists of `number` and the first 8 bytes after the
 * ciphertext. Those bytes differ randomly from key to key, so one set of nonces can serve for all
 * keys. */
void __wrap_cipher_seal(struct cipher *cipher, uint64_t number, struct slice plain, uint8_t *out)
{
    __real_cipher_seal(cipher, number, plain, out);
    if (observing == NULL) return;
    uint64_t nonce = map_pair((uint32_t)number, get_u64(out + plain.len));
    if (map_get(&observing->nonces, nonce) != 0)
        scene_violate(observing->scene, "a nonce was used twice with the same key");
    map_put(&observing->nonces, nonce, 1);
    observing->scene->counts->nonces++;
}
// NOLINTEND(bugprone-reserved-identifier)

/* ---- the operator ---- */

static bool is_running(const struct grid_node *node)
{
    return node->node != NULL && !node->stopping;
}

/* Edit a node's key file, and make the node read it if it is running. */
static void reload(struct machine *m, const struct data_keys *ring, const char *what, key_id_t id)
{
    struct scene *scene = m->keys->scene;
    char why[WHY_BYTES];
    trace_put(scene->trace, world_now_us(scene->grid->world), m->node->name, "%s key %08x", what,
              id);
    m->node->keys = *ring;
    if (is_running(m->node) && node_set_data_keys(m->node->node, ring, why, sizeof(why)) != 0)
        scene_violate(scene, "%s refuses a valid key file: %s", m->node->name, why);
}

void sim_keys_rotate(struct sim_keys *keys, unsigned node)
{
    struct machine *m = &keys->machines[node];
    struct data_keys ring = m->node->keys;
    if (ring.count == RING_MAX) return;
    if (ring.current == KEY_ID_PLAIN)
        keys->scene->counts->turned_on++;
    else
        keys->scene->counts->rotated++;
    ring_add(keys, &ring);
    reload(m, &ring, "gets the new", ring.current);
}

static void turn_off(struct machine *m)
{
    struct data_keys ring = m->node->keys;
    if (ring.current == KEY_ID_PLAIN) return;
    ring.current = KEY_ID_PLAIN;
    m->encrypted = m->always_encrypted = false;
    m->keys->scene->counts->turned_off++;
    reload(m, &ring, "stops encrypting with", m->node->keys.current);
}

static void delete_early(struct machine *m)
{
    struct key_usage usage;
    char why[WHY_BYTES];
    if (!is_running(m->node)) return;
    node_key_usage(m->node->node, &usage);
    for (unsigned i = 0; i < usage.count; i++) {
        if (usage.of[i].id == KEY_ID_PLAIN) continue;
        struct data_keys ring = ring_without(&m->node->keys, usage.of[i].id);
        if (node_set_data_keys(m->node->node, &ring, why, sizeof(why)) != ERR_DATA_KEY)
            scene_violate(m->keys->scene, "%s accepts a key file without a key that it uses",
                          m->node->name);
        m->keys->scene->counts->deletions_refused++;
    }
}

static void operate(struct sim_keys *keys)
{
    unsigned node = (unsigned)splitmix_below(&keys->chance, keys->scene->grid->nodes_count);
    uint64_t dice = splitmix_below(&keys->chance, 10);
    keys->changes_left--;
    if (dice < 7)
        sim_keys_rotate(keys, node);
    else if (dice < 9)
        delete_early(&keys->machines[node]);
    else
        turn_off(&keys->machines[node]);
}

static void file_check_key(void *arg, const char *path, struct slice bytes)
{
    const struct machine *m = arg;
    struct key_header header;
    if (contents_key_header(bytes, &header) && data_keys_find(&m->node->keys, header.id) == NULL)
        scene_violate(m->keys->scene, "%s reports that key %08x is unused, but %s needs it",
                      m->node->name, header.id, path);
}

static void unused_delete(struct machine *m, const struct key_usage *usage)
{
    for (unsigned i = m->node->keys.count; i-- > 0;) {
        key_id_t id = m->node->keys.keys[i].id;
        if (id == m->node->keys.current || key_usage_of(usage, id) > 0) continue;
        struct data_keys ring = ring_without(&m->node->keys, id);
        reload(m, &ring, "loses the unused", id);
        m->keys->scene->counts->deleted++;
        node_files_each(m->node, file_check_key, m);
    }
}

/* Search the node's disk for plaintext. Repeat the search after each start, because a power failure
 * can bring deleted files back. */
static void plaintext_search(struct machine *m)
{
    if (m->encrypted && m->boots_count == m->node->boots_count) return;
    m->encrypted = true;
    m->boots_count = m->node->boots_count;
    m->disks_count = m->node->disks_count;
    m->keys->scene->counts->encrypted_disks++;
    if (disk_holds(sim_node_disk(m->node->sim), slice_str(LOAD_MARKER)))
        scene_violate(m->keys->scene, "%s reports no plain bytes, but has user data in the clear",
                      m->node->name);
}

/* Get the node's key usage, as an operator would see it in its status. Returns
 * false if the node is not a running member of the cluster. */
static bool usage_get(const struct grid_node *node, struct key_usage *usage)
{
    struct node_view view;
    if (!is_running(node) || node->spare) return false;
    node_view(node->node, &view);
    if (view.identity == NULL || view.wal == NULL) return false;
    node_key_usage(node->node, usage);
    return true;
}

void sim_keys_step(struct sim_keys *keys)
{
    uint64_t now_us = world_now_us(keys->scene->grid->world);
    for (unsigned i = 0; i < keys->scene->grid->nodes_count; i++) {
        struct machine *m = &keys->machines[i];
        struct key_usage usage;
        if (!is_encrypted(m)) m->encrypted = false;
        if (!usage_get(m->node, &usage)) continue;
        unused_delete(m, &usage);
        if (m->node->keys.current != KEY_ID_PLAIN && key_usage_of(&usage, KEY_ID_PLAIN) == 0 &&
            !m->node->replacing)
            plaintext_search(m);
    }
    if (keys->scene->calm || keys->changes_left == 0 || now_us < keys->next_us) return;
    if (keys->next_us != 0) operate(keys);
    keys->next_us = now_us + 1 + splitmix_below(&keys->chance, PAUSE_MAX_US);
}

void sim_keys_limit(struct sim_keys *keys, unsigned count)
{
    keys->changes_left = count;
}

bool sim_keys_is_encrypted(const struct sim_keys *keys, unsigned node)
{
    return is_encrypted(&keys->machines[node]);
}

bool sim_keys_settled(const struct sim_keys *keys, char *why, size_t bytes)
{
    for (unsigned i = 0; i < keys->scene->grid->nodes_count; i++) {
        const struct grid_node *node = keys->machines[i].node;
        struct key_usage usage;
        if (!usage_get(node, &usage)) continue;
        for (unsigned k = 0; k < usage.count; k++) {
            if (usage.of[k].id == node->keys.current || usage.of[k].bytes == 0) continue;
            snprintf(why, bytes, "%s still has %" PRIu64 " bytes under the old key %08x",
                     node->name, usage.of[k].bytes, usage.of[k].id);
            return false;
        }
    }
    return true;
}

/* ---- starting with a wrong key ---- */

struct choice {
    struct env *env;
    struct splitmix chance;
    unsigned count;
    key_id_t id;
};

/* Return whether the node needs this file to start. A node needs only its WAL and the runs listed
 * in its manifests. It may delete other files without reading them. */
static bool is_needed(struct env *env, const char *path)
{
    struct manifest manifest;
    char dir[128];
    const char *slash = strrchr(path, '/');
    if (strstr(path, "/wal/") != NULL) return true;
    snprintf(dir, sizeof(dir), "%.*s", (int)(slash - path), path);
    if (manifest_read(env, dir, &manifest) != 0) return false;
    bool named = manifest_names(&manifest, slash + 1);
    manifest_free(&manifest);
    return named;
}

static void key_choose(void *arg, const char *path, struct slice bytes)
{
    struct choice *choice = arg;
    struct key_header header;
    if (!contents_key_header(bytes, &header) || !is_needed(choice->env, path)) return;
    if (splitmix_below(&choice->chance, ++choice->count) == 0) choice->id = header.id;
}

static void refusal_check(void *arg)
{
    struct machine *m = arg;
    struct grid_node *node = m->node;
    struct scene *scene = m->keys->scene;
    trace_put(scene->trace, world_now_us(scene->grid->world), node->name,
              "is started with a wrong key file: %s", node->why);
    if (node->node != NULL)
        scene_violate(scene, "%s started without a key that it needs", node->name);
    else if (strstr(node->why, "/data/") == NULL || strstr(node->why, "data-key") == NULL)
        scene_violate(scene, "%s lacks a key, but reports: %s", node->name, node->why);
    else if (disk_hash(sim_node_disk(node->sim)) != m->disk_hash)
        scene_violate(scene, "%s changed its disk although it lacks a key", node->name);
    scene->counts->starts_refused++;
    sim_node_crash(node->sim, SIM_KILL);
    node->keys = m->right;
}

void sim_keys_start_wrong(struct sim_keys *keys, unsigned node, uint64_t dice)
{
    struct machine *m = &keys->machines[node];
    struct choice choice = {.env = sim_node_env(m->node->sim), .chance = {dice}};
    node_files_each(m->node, key_choose, &choice);
    if (choice.count == 0) return;
    m->right = m->node->keys;
    m->disk_hash = disk_hash(sim_node_disk(m->node->sim));
    /* Pick a mistake: the key file lacks the chosen key (0), holds only an unrelated key (1), or is
     * not configured (2). */
    uint64_t kind = splitmix_below(&choice.chance, 3);
    m->node->keys = kind == 0 ? ring_without(&m->right, choice.id) : (struct data_keys){0};
    if (kind == 1) ring_add(keys, &m->node->keys);
    sim_node_start(m->node->sim);
    world_at(keys->scene->grid->world, 0, refusal_check, m);
}

/* ---- lifecycle ---- */

struct sim_keys *sim_keys_create(struct scene *scene, struct grid_options *options)
{
    struct sim_keys *keys = mem_zero(sizeof(*keys));
    keys->scene = scene;
    keys->changes_left = UINT_MAX;
    keys->machines_count =
        options->nodes_count > GRID_MACHINES ? options->nodes_count : GRID_MACHINES;
    keys->chance = splitmix_stream(options->seed, CHANCE_KEYS, 0);
    for (unsigned i = 0; i < keys->machines_count; i++) {
        bool has_key = splitmix_below(&keys->chance, 3) > 0;
        if (has_key) ring_add(keys, &keys->initial[i]);
        keys->machines[i] = (struct machine){
            .keys = keys, .node = &scene->grid->nodes[i], .always_encrypted = has_key};
    }
    options->keys = keys->initial;
    options->written = on_write;
    options->written_arg = keys;
    scene->counts->key_runs = 1;
    observing = keys;
    return keys;
}

void sim_keys_free(struct sim_keys *keys)
{
    if (keys == NULL) return;
    observing = NULL;
    map_free(&keys->salts);
    map_free(&keys->nonces);
    free(keys);
}
