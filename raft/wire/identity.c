/* raft/wire/identity.c -- see identity.h. */
#include "raft/wire/identity.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/level.h"
#include "log/base/mutant.h"
#include "log/base/pack.h"
#include "raft/program/options.h"

enum { PATH_BYTES = 4096, FILE_BYTES_MAX = IDENTITY_MAP_BYTES_MAX + 256 };

static const char first_word[] = "parley-identity ";

void identity_address_text(const struct env_address *address, char out[IDENTITY_ADDRESS_BYTES])
{
    bool colons = strchr(address->host, ':') != NULL;
    snprintf(out, IDENTITY_ADDRESS_BYTES, colons ? "[%s]:%u" : "%s:%u", address->host,
             (unsigned)address->port);
}

static void say_level(unsigned long long level, char *why, size_t why_bytes)
{
    snprintf(why, why_bytes,
             "the cluster is at level %llu, but this version supports only levels up to %u", level,
             (unsigned)LEVEL_MAX);
}

/* ---- JSON ---- */

static int say(char *why, size_t why_bytes, const char *text)
{
    snprintf(why, why_bytes, "%s", text);
    return ERR_INVAL;
}

static bool parse_integer(const json_t *object, const char *key, json_int_t min, json_int_t max,
                          json_int_t *out)
{
    const json_t *value = json_object_get(object, key);
    if (!json_is_integer(value)) return false;
    *out = json_integer_value(value);
    return *out >= min && *out <= max;
}

static bool parse_address(const json_t *object, const char *key, struct env_address *out)
{
    const char *text = json_string_value(json_object_get(object, key));
    const char *allowed;
    return text != NULL && option_address(text, out, &allowed) == 0 && out->port != 0;
}

/* 16 hex digits, not all 0. */
static bool parse_hex(const json_t *object, const char *key, uint64_t *out)
{
    const char *text = json_string_value(json_object_get(object, key));
    if (text == NULL || strlen(text) != 16 || strspn(text, "0123456789abcdef") != 16) return false;
    *out = strtoull(text, NULL, 16);
    return *out != 0;
}

/* The fields of object that are none of known (ends with NULL), for whoever knows them. */
static bool parse_others(const json_t *object, const char *const *known,
                         char out[IDENTITY_OTHERS_BYTES])
{
    json_t *others = json_copy((json_t *)object); /* The fields are shared, not copied. */
    for (; *known != NULL; known++)
        (void)json_object_del(others, *known);
    size_t bytes = 0;
    if (json_object_size(others) > 0)
        bytes = json_dumpb(others, out, IDENTITY_OTHERS_BYTES - 1, JSON_COMPACT);
    json_decref(others);
    if (bytes >= IDENTITY_OTHERS_BYTES) return false;
    out[bytes] = '\0';
    return true;
}

/* Which life of the node: the first, unless the map says more. */
static bool parse_life(const json_t *object, struct identity_node *node)
{
    json_int_t incarnation = 1;
    if (json_object_get(object, "incarnation") != NULL &&
        !parse_integer(object, "incarnation", 1, UINT32_MAX, &incarnation))
        return false;
    node->incarnation = (uint32_t)incarnation;
    node->leaving = json_is_true(json_object_get(object, "leaving"));
    node->drained = json_is_true(json_object_get(object, "drained"));
    return json_object_get(object, "folder") == NULL || parse_hex(object, "folder", &node->folder);
}

static const char *const node_fields[] = {"node",    "client",  "peer",  "incarnation", "folder",
                                          "leaving", "drained", "group", NULL};

static int parse_nodes(const json_t *array, struct identity *out, char *why, size_t why_bytes)
{
    size_t count = json_array_size(array), leaving_count = 0;
    if (count < 1 || count > NODES_MAX)
        return say(why, why_bytes, "map: nodes: expected a list of 1 to 64 nodes");
    for (size_t i = 0; i < count; i++) {
        const json_t *object = json_array_get(array, i);
        struct identity_node *node = &out->nodes[i];
        json_int_t number;
        if (!parse_integer(object, "node", 1, IDENTITY_NODE_MAX, &number))
            return say(why, why_bytes, "map: node: expected a number from 1 to 255");
        node->number = (uint8_t)number;
        if (i > 0 && node->number <= out->nodes[i - 1].number)
            return say(why, why_bytes, "map: nodes: must be in ascending order of number");
        if (!parse_address(object, "client", &node->client) ||
            !parse_address(object, "peer", &node->peer))
            return say(why, why_bytes, "map: client, peer: each must be HOST:PORT");
        if (!parse_life(object, node))
            return say(why, why_bytes,
                       "map: incarnation: must be at least 1; folder: expected 16 hex digits");
        json_int_t group = 0;
        if (json_object_get(object, "group") != NULL &&
            !parse_integer(object, "group", 0, IDENTITY_GROUP_MAX, &group))
            return say(why, why_bytes, "map: group: expected a number from 1 to 255");
        node->group = (uint8_t)group;
        if (!parse_others(object, node_fields, node->others))
            return say(why, why_bytes, "map: a node has too much data in unknown fields");
        leaving_count += node->leaving;
    }
    if (leaving_count == count)
        return say(why, why_bytes, "map: nodes: at least one must not be leaving");
    out->nodes_count = (unsigned)count;
    return 0;
}

/* All nodes have it; those that stay take turns in leading. */
static void row_derive(const struct identity *map, unsigned part, struct replicas *row)
{
    uint8_t staying[REPLICAS_MAX];
    unsigned count = 0;
    for (unsigned i = 0; i < map->nodes_count; i++)
        if (!map->nodes[i].leaving) staying[count++] = map->nodes[i].number;
    CHECK(count > 0);
    for (row->count = 0; row->count < count; row->count++)
        row->at[row->count] = (struct placed){.node = staying[(part + row->count) % count]};
    for (unsigned i = 0; i < map->nodes_count; i++)
        if (map->nodes[i].leaving)
            row->at[row->count++] = (struct placed){.node = map->nodes[i].number, .leaving = true};
}

static bool row_parse(const json_t *text, const struct identity *map, struct replicas *row)
{
    if (!json_is_string(text) || !replicas_parse(json_string_value(text), row)) return false;
    for (unsigned i = 0; i < row->count; i++) {
        const struct identity_node *node = identity_find(map, row->at[i].node);
        if (node == NULL || row->at[i].generation > map->version) return false;
        if (node->leaving && !row->at[i].leaving) return false;
    }
    return true;
}

static int parse_placement(const json_t *object, struct identity *out, char *why, size_t why_bytes)
{
    const json_t *rows = json_object_get(object, "placed");
    json_int_t count = 0;
    if (json_object_get(object, "replicas") != NULL &&
        !parse_integer(object, "replicas", 3, REPLICAS_MAX, &count))
        return say(why, why_bytes, "map: replicas: expected a number from 3 to 7");
    out->replicas_count = (unsigned)count;
    out->placement.listed = rows != NULL;
    if (rows != NULL && json_array_size(rows) != out->parts_count)
        return say(why, why_bytes, "map: placed: expected one row for each partition");
    if (rows == NULL && out->nodes_count > REPLICAS_MAX)
        return say(why, why_bytes, "map: placed: required with more than 7 nodes");
    for (unsigned p = 0; p < out->parts_count; p++) {
        if (rows == NULL)
            row_derive(out, p, &out->placement.parts[p]);
        else if (!row_parse(json_array_get(rows, p), out, &out->placement.parts[p]))
            return say(why, why_bytes,
                       "map: placed: each row must list replicas on nodes that are in the map");
    }
    return 0;
}

static bool parse_lead_zones(const json_t *zones, struct identity *out)
{
    if (!json_is_array(zones) || json_array_size(zones) > IDENTITY_LEAD_ZONES_MAX) return false;
    for (size_t i = 0; i < json_array_size(zones); i++) {
        const char *zone = json_string_value(json_array_get(zones, i));
        if (zone == NULL || zone[0] == '\0' || strlen(zone) >= ZONE_BYTES) return false;
        for (size_t k = 0; k < i; k++)
            if (strcmp(out->lead_zones[k], zone) == 0) return false;
        memcpy(out->lead_zones[out->lead_zones_count++], zone, strlen(zone) + 1);
    }
    return true;
}

static int parse_regions(const json_t *object, struct identity *out, char *why, size_t why_bytes)
{
    const json_t *zones = json_object_get(object, "lead");
    if (zones != NULL && !parse_lead_zones(zones, out))
        return say(why, why_bytes, "map: lead: expected a list of up to 7 different zones");
    json_int_t ms = 0;
    if (json_object_get(object, "round_trip_ms") != NULL &&
        !parse_integer(object, "round_trip_ms", 0, IDENTITY_ROUND_TRIP_MS_MAX, &ms))
        return say(why, why_bytes, "map: round_trip_ms: expected a number from 0 to 2000");
    out->round_trip_ms = (unsigned)ms;
    return 0;
}

/* Text, or a number in the maps of 0.1. */
static bool parse_version(const json_t *object, uint64_t *out)
{
    const char *text = json_string_value(json_object_get(object, "version")), *allowed;
    json_int_t version = 1;
    if (text != NULL) return option_number(text, 1, INT64_MAX, out, &allowed) == 0;
    if (json_object_get(object, "version") != NULL &&
        !parse_integer(object, "version", 1, INT64_MAX, &version))
        return false;
    *out = (uint64_t)version;
    return true;
}

/* Whoever does not know the level may know the rest in another form: nothing else is looked at. */
static int parse_level(const json_t *object, struct identity *out, char *why, size_t why_bytes)
{
    json_int_t level = 1;
    if (json_object_get(object, "level") != NULL &&
        !parse_integer(object, "level", 1, UINT16_MAX, &level))
        return say(why, why_bytes, "map: level: expected a positive number");
    out->level = (unsigned)level;
    if (out->level <= LEVEL_MAX) return 0;
    say_level(out->level, why, why_bytes);
    return ERR_VERSION;
}

static int parse_object(const json_t *object, struct identity *out, char *why, size_t why_bytes)
{
    static const char *const known[] = {"cluster",       "level",        "version", "partitions",
                                        "nodes",         "incarnation",  "formed",  "node",
                                        "retired",       "replicas",     "placed",  "lead",
                                        "round_trip_ms", "upgrade_from", "revoked", NULL};
    json_int_t parts, retired = 0;
    if (!json_is_object(object)) return say(why, why_bytes, "map: expected a JSON object");
    if (!parse_hex(object, "cluster", &out->cluster))
        return say(why, why_bytes, "map: cluster: expected 16 hex digits, not all 0");
    int err = parse_level(object, out, why, why_bytes);
    if (err != 0) return err;
    if (!parse_version(object, &out->version))
        return say(why, why_bytes, "map: version: expected a positive number");
    if (!parse_integer(object, "partitions", 1, PARTITIONS_MAX, &parts))
        return say(why, why_bytes, "map: partitions: expected a number from 1 to 1024");
    out->parts_count = (unsigned)parts;
    if (json_object_get(object, "retired") != NULL &&
        !parse_integer(object, "retired", 1, UINT32_MAX - 1, &retired))
        return say(why, why_bytes, "map: retired: expected a positive number");
    out->retired = (uint32_t)retired;
    out->formed = json_is_true(json_object_get(object, "formed"));
    if (!parse_others(object, known, out->others))
        return say(why, why_bytes, "map: too much data in unknown fields");
    if (!denylist_parse(json_object_get(object, "revoked"), &out->revoked))
        return say(why, why_bytes, "map: revoked: expected up to 256 holders, each with a time");
    err = parse_regions(object, out, why, why_bytes);
    if (err == 0) err = parse_nodes(json_object_get(object, "nodes"), out, why, why_bytes);
    if (err != 0) return err;
    return parse_placement(object, out, why, why_bytes);
}

int identity_parse_map(struct slice json, struct identity *out, char *why, size_t why_bytes)
{
    struct identity got = {0};
    if (json.len > IDENTITY_MAP_BYTES_MAX) return say(why, why_bytes, "map: too long");
    json_error_t error;
    json_t *object = json_loadb(json.data, json.len, JSON_REJECT_DUPLICATES, &error);
    if (object == NULL) {
        snprintf(why, why_bytes, "map: %s", error.text);
        return ERR_INVAL;
    }
    int err = parse_object(object, &got, why, why_bytes);
    json_decref(object);
    if (err == 0) *out = got;
    return err;
}

static int parse_own(struct slice json, struct identity *out)
{
    char why[256];
    int err = identity_parse_map(json, out, why, sizeof why);
    if (err != 0) return err;
    json_t *object = json_loadb(json.data, json.len, 0, NULL);
    json_int_t node, incarnation, from;
    const json_t *formed = json_object_get(object, "formed");
    bool good = parse_integer(object, "node", 1, IDENTITY_NODE_MAX, &node) &&
                parse_integer(object, "incarnation", 1, UINT32_MAX, &incarnation) &&
                json_is_boolean(formed);
    if (good) {
        out->node = (uint8_t)node;
        out->incarnation = (uint32_t)incarnation;
        out->formed = json_is_true(formed);
    }
    if (good && parse_integer(object, "upgrade_from", 1, LEVEL_MAX, &from)) {
        out->upgrade_to = out->level;
        out->level = (unsigned)from;
    }
    json_decref(object);
    return good ? 0 : ERR_INVAL;
}

/* ---- what a map says ---- */

unsigned identity_level_needed(const struct identity *map)
{
    return level_is_unfinished(map->level) ? LEVEL_MAX : map->level;
}

struct identity_node *identity_find(const struct identity *map, uint8_t number)
{
    for (unsigned i = 0; i < map->nodes_count; i++)
        if (map->nodes[i].number == number) return (struct identity_node *)&map->nodes[i];
    return NULL;
}

/* Each replica is one that old has, or was placed later, or is on a folder that came later. */
static bool replicas_follow(const struct identity *map, const struct identity *old, unsigned part)
{
    const struct replicas *row = &map->placement.parts[part];
    for (unsigned i = 0; i < row->count; i++) {
        const struct placed *is = &row->at[i];
        const struct placed *was = replicas_find(&old->placement.parts[part], is->node);
        if (identity_find(old, is->node) == NULL || is->generation > old->version) continue;
        if (was == NULL || was->generation != is->generation) return false;
    }
    return true;
}

bool identity_follows(const struct identity *map, const struct identity *old)
{
    if (map->cluster != old->cluster || map->parts_count != old->parts_count) return false;
    if (map->level < old->level || map->retired < old->retired) return false;
    for (unsigned i = 0; i < old->nodes_count; i++) {
        const struct identity_node *was = &old->nodes[i], *is = identity_find(map, was->number);
        if ((is != NULL ? is->incarnation : map->retired) < was->incarnation) return false;
    }
    for (unsigned i = 0; i < map->nodes_count; i++) {
        const struct identity_node *is = &map->nodes[i];
        if (identity_find(old, is->number) != NULL) continue;
        if (is->incarnation <= old->retired) return false;
    }
    for (unsigned p = 0; p < map->parts_count; p++)
        if (!replicas_follow(map, old, p)) return false;
    return true;
}

uint8_t identity_home(const struct identity *map, unsigned part)
{
    CHECK(map->placement.parts[part].count > 0);
    return map->placement.parts[part].at[0].node;
}

uint64_t identity_replica_id(const struct identity *map, unsigned part, uint8_t number)
{
    const struct placed *replica = replicas_find(&map->placement.parts[part], number);
    if (replica == NULL) return 0;
    return replica_id(identity_id_of(identity_find(map, number)), replica->generation);
}

static bool address_is(const struct env_address *known, const struct env_address *own)
{
    return known->port == own->port && strcmp(known->host, own->host) == 0;
}

bool identity_is_at(const struct identity *identity, const struct env_address *client,
                    const struct env_address *peer)
{
    for (unsigned i = 0; i < identity->nodes_count; i++)
        if (identity->nodes[i].number == identity->node)
            return address_is(&identity->nodes[i].client, client) &&
                   address_is(&identity->nodes[i].peer, peer);
    return false;
}

/* ---- to JSON ---- */

static void put_others(json_t *object, const char *others)
{
    json_t *more = json_loads(others, 0, NULL);
    if (more != NULL) CHECK(json_object_update_missing(object, more) == 0);
    json_decref(more);
}

static json_t *hex_json(uint64_t value)
{
    char text[17];
    snprintf(text, sizeof text, "%016llx", (unsigned long long)value);
    return json_string(text);
}

static json_t *node_json(const struct identity_node *node)
{
    char client[IDENTITY_ADDRESS_BYTES], peer[IDENTITY_ADDRESS_BYTES];
    identity_address_text(&node->client, client);
    identity_address_text(&node->peer, peer);
    json_t *object = json_pack("{s:i, s:s, s:s, s:I}", "node", (int)node->number, "client", client,
                               "peer", peer, "incarnation", (json_int_t)node->incarnation);
    if (node->folder != 0) json_object_set_new(object, "folder", hex_json(node->folder));
    if (node->leaving) json_object_set_new(object, "leaving", json_true());
    if (node->drained) json_object_set_new(object, "drained", json_true());
    if (node->group != 0) json_object_set_new(object, "group", json_integer(node->group));
    put_others(object, node->others);
    return object;
}

static json_t *placed_json(const struct identity *identity)
{
    json_t *rows = json_array();
    char text[REPLICAS_TEXT_BYTES];
    for (unsigned p = 0; p < identity->parts_count; p++) {
        replicas_text(&identity->placement.parts[p], text);
        json_array_append_new(rows, json_string(text));
    }
    return rows;
}

static json_t *lead_zones_json(const struct identity *identity)
{
    json_t *zones = json_array();
    for (unsigned i = 0; i < identity->lead_zones_count; i++)
        json_array_append_new(zones, json_string(identity->lead_zones[i]));
    return zones;
}

static json_t *map_json(const struct identity *identity)
{
    json_t *nodes = json_array();
    for (unsigned i = 0; i < identity->nodes_count; i++)
        json_array_append_new(nodes, node_json(&identity->nodes[i]));
    json_t *version = json_sprintf("%llu", (unsigned long long)identity->version);
    json_t *object = json_pack("{s:o, s:i, s:o, s:i, s:o}", "cluster", hex_json(identity->cluster),
                               "level", (int)identity->level, "version", version, "partitions",
                               (int)identity->parts_count, "nodes", nodes);
    CHECK(object != NULL);
    if (identity->retired != 0)
        json_object_set_new(object, "retired", json_integer(identity->retired));
    if (identity->lead_zones_count != 0)
        json_object_set_new(object, "lead", lead_zones_json(identity));
    if (identity->round_trip_ms != 0)
        json_object_set_new(object, "round_trip_ms", json_integer(identity->round_trip_ms));
    if (identity->replicas_count != 0)
        json_object_set_new(object, "replicas", json_integer(identity->replicas_count));
    if (identity->placement.listed) json_object_set_new(object, "placed", placed_json(identity));
    if (identity->revoked.count != 0)
        json_object_set_new(object, "revoked", denylist_json(&identity->revoked));
    put_others(object, identity->others);
    return object;
}

static void put_json(json_t *object, struct buf *out) /* Takes object. */
{
    char *text = json_dumps(object, JSON_COMPACT);
    CHECK(text != NULL);
    buf_put(out, text, strlen(text));
    free(text);
    json_decref(object);
}

void identity_put_map(const struct identity *identity, struct buf *out)
{
    put_json(map_json(identity), out);
}

static void put_identity(const struct identity *identity, struct buf *out)
{
    json_t *object = map_json(identity);
    json_object_set_new(object, "node", json_integer(identity->node));
    json_object_set_new(object, "incarnation", json_integer(identity->incarnation));
    json_object_set_new(object, "formed", json_boolean(identity->formed));
    if (level_is_unfinished(identity->level)) {
        json_object_set_new(object, "level", json_integer(identity_level_needed(identity)));
        json_object_set_new(object, "upgrade_from", json_integer(identity->level));
    }
    put_json(object, out);
}

/* ---- the file ---- */

static void path_of(char out[PATH_BYTES], const char *dir, const char *name)
{
    int len = snprintf(out, PATH_BYTES, "%s/%s", dir, name);
    CHECK(len > 0);
    CHECK(len < PATH_BYTES);
}

int identity_save(struct env *env, const char *dir, const struct identity *identity)
{
    char path[PATH_BYTES], aside[PATH_BYTES], line[32];
    path_of(path, dir, "identity");
    path_of(aside, dir, "identity.new");
    struct buf json = {0}, text = {0};
    put_identity(identity, &json);
    int len = snprintf(line, sizeof line, "%s%u\n", first_word, identity_level_needed(identity));
    buf_put(&text, line, (size_t)len);
    buf_put(&text, json.data, json.len);
    len = snprintf(line, sizeof line, "\n%016llx\n", (unsigned long long)hash64(buf_bytes(&json)));
    buf_put(&text, line, (size_t)len);
    buf_free(&json);
    struct env_file *file;
    int err = env_file_open(env, aside, ENV_WRITE | ENV_CREATE, &file);
    if (err == 0) {
        err = env_file_truncate(env, file, 0);
        if (err == 0) err = env_file_write(env, file, text.data, text.len, 0);
        if (err == 0) err = env_file_sync(env, file);
        env_file_close(env, file);
        if (err == 0) err = env_replace(env, dir, aside, path);
    }
    buf_free(&text);
    return err;
}

/* The number in the first line, and what follows that line. 0: there is none. */
static uint64_t first_line(struct slice text, struct slice *rest)
{
    char number[8];
    uint64_t level;
    const char *allowed;
    size_t head = strlen(first_word);
    const char *end = memchr(text.data, '\n', text.len);
    if (end == NULL || text.len < head || memcmp(text.data, first_word, head) != 0) return 0;
    size_t len = (size_t)(end - (const char *)text.data);
    if (len < head || len - head >= sizeof number) return 0;
    memcpy(number, (const char *)text.data + head, len - head);
    number[len - head] = '\0';
    *rest = (struct slice){end + 1, text.len - len - 1};
    return option_number(number, 1, UINT16_MAX, &level, &allowed) == 0 ? level : 0;
}

/* Parses what follows the first line, if its checksum is right. */
static bool body_parse(struct slice json, struct identity *out)
{
    const char *end = memchr(json.data, '\n', json.len);
    if (end == NULL) return false;
    struct slice line = {json.data, (size_t)(end - (const char *)json.data)};
    char sum[32];
    int len = snprintf(sum, sizeof sum, "\n%016llx\n", (unsigned long long)hash64(line));
    return slice_equal((struct slice){end, json.len - line.len},
                       (struct slice){sum, (size_t)len}) &&
           parse_own(line, out) == 0;
}

static int text_parse(struct slice text, struct identity *out, char *why, size_t why_bytes)
{
    struct slice json;
    uint64_t level = first_line(text, &json);
    snprintf(why, why_bytes, "%s", err_text(ERR_CORRUPT));
    if (level == 0) return ERR_CORRUPT;
    /* The first line has no checksum, so damage there must not look like a later version. */
    if (body_parse(json, out))
        return level == (out->upgrade_to != 0 ? out->upgrade_to : out->level) ? 0 : ERR_CORRUPT;
    if (level <= LEVEL_MAX) return ERR_CORRUPT;
    say_level(level, why, why_bytes);
    return ERR_VERSION;
}

/* Synced as well: a folder that an operator has just copied here may lie in the page cache alone,
 * and power cuts are not to take from a node what it has started by. */
static int file_read(struct env *env, const char *dir, const char *path, struct buf *out)
{
    struct env_file *file;
    int err = env_file_open(env, path, ENV_READ, &file);
    if (err != 0) return err;
    size_t got;
    err = env_file_read(env, file, buf_grow(out, FILE_BYTES_MAX), FILE_BYTES_MAX, 0, &got);
    if (err == 0) out->len = got;
    if (err == 0) err = env_file_sync(env, file);
    env_file_close(env, file);
    return err == 0 ? env_dir_sync(env, dir) : err;
}

/* What a folder may hold before it is formed: the lock, a file that was never renamed, and what a
 * new disk of ext4 has at its top. */
static void name_seen(void *arg, const char *name)
{
    static const char *const known[] = {"LOCK", "identity.new", "lost+found"};
    bool *holds = arg;
    for (size_t i = 0; i < ARRAY_COUNT(known); i++)
        if (strcmp(name, known[i]) == 0) return;
    *holds = true;
}

int identity_load(struct env *env, const char *dir, uint8_t node, struct identity *out, char *why,
                  size_t why_bytes)
{
    char path[PATH_BYTES];
    path_of(path, dir, "identity");
    int err = env_dir_make(env, dir);
    if (err != 0) {
        snprintf(why, why_bytes, "%s: %s", dir, err_text(err));
        return err;
    }
    struct buf text = {0};
    err = file_read(env, dir, path, &text);
    if (err == ERR_NOT_FOUND) {
        bool holds = false;
        err = env_dir_list(env, dir, name_seen, &holds);
        if (err == 0) err = holds ? ERR_FOREIGN : ERR_NOT_FOUND;
        snprintf(why, why_bytes, "%s: %s", dir,
                 holds ? "contains files but no identity file: it is damaged or not a logd data "
                         "directory. If a restore was interrupted here, empty the directory, start "
                         "logd, and restore again"
                       : err_text(err));
    } else if (err == 0) {
        struct identity got;
        char what[128];
        err = text_parse(buf_bytes(&text), &got, what, sizeof what);
        snprintf(why, why_bytes, "%s: %s", path, what);
        if (err == 0 && node != 0 && node != got.node && !MUTANT(folder_unchecked)) {
            err = ERR_FOREIGN;
            snprintf(why, why_bytes, "%s: belongs to node %u, not to node %u", path,
                     (unsigned)got.node, (unsigned)node);
        }
        if (err == 0) *out = got;
    } else {
        snprintf(why, why_bytes, "%s: %s", path, err_text(err));
    }
    buf_free(&text);
    return err;
}
