/* admin/bench/count_paths.c -- see count_paths.h.
 *
 * Setting up a path's streams, chats and groups is not counted. Counting continues until the
 * cluster is idle again, so it includes the heartbeats that make followers apply the last
 * entries. */
#include "admin/bench/count_paths.h"

#include <stdlib.h>

#include "admin/bench/load_clients.h"
#include "admin/bench/measure.h"
#include "chatd/front.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"
#include "log/base/level.h"
#include "log/env/lockstep.h"
#include "raft/node/node.h"

enum {
    NODES = 3,
    STREAMS = 1024,
    PAYLOAD_BYTES = 256,
    BATCH_MAX = 100,
    TEXT_BYTES = 100,
    USERS = 100,
    /* In the login path, this many users log in, and each user has this many chats. */
    GROUPS = 20,
    CHAT_ROUNDS = 3,
    TRICKLE_MS = 5, /* The pause between messages, for 200 messages per second. */
    /* How long to measure the idle cluster. This covers the longest polling interval of a feed. */
    IDLE_S = 4,
    FAN_MESSAGES = 20,
    /* The WAL file size, which is large enough that the whole benchmark fits in one file. */
    FILE_BYTES = 8 * 1024 * 1024,
    SETTLE_MS = 2 * NODE_CALM_TICK_MS,
    CATCH_UP_MS = 2000, /* Time for the feeds to catch up with the setup. */
    /* How long to wait for responses or leaders, by the clock of the lockstep scheduler. */
    WAIT_MS = 60000,
    REQUEST = CROWD_HELLO + 1,
};

struct append_path {
    const char *name;
    unsigned inflight, appends, batch;
    bool packed;
};

struct writer {
    struct client_txn request;
    struct count *count;
    unsigned stream;
};

struct user {
    struct crowd_user as;
    uint64_t n; /* The `n` field of the user's last `send` request in the direct chat. */
    char direct[CHAT_BYTES_MAX + 1]; /* The id of the direct chat between users 2k and 2k + 1. */
};

struct count {
    const char *dir;
    struct env_address addresses[NODES]; /* The nodes' client addresses. */
    struct lockstep *lockstep;
    struct diag diag;
    struct node *nodes[NODES];
    struct cli_link link;
    unsigned awaited; /* Outstanding responses and events. */
    bool done, failed;

    struct writer writers[STREAMS];
    uint64_t numbers[2][STREAMS]; /* For the chained streams and the packed ones. */
    struct append_path path;
    unsigned appends_left;

    struct crowd crowd;
    struct user users[USERS];
    char group[CHAT_BYTES_MAX + 1]; /* The most recently created group. */
    bool events;                    /* Whether events count toward `awaited`. */
};

static void count_arrival(struct count *count)
{
    count->done = --count->awaited == 0;
}

static void await(struct count *count, unsigned how_many)
{
    count->awaited = how_many;
    count->done = count->failed;
    if (!lockstep_run(count->lockstep, &count->done, WAIT_MS)) count->failed = true;
}

static void run_for(struct count *count, uint64_t ms)
{
    (void)lockstep_run(count->lockstep, NULL, ms);
}

static void path_end(struct count *count, const char *name, unsigned operations)
{
    run_for(count, SETTLE_MS);
    struct lockstep_counts counts = lockstep_count_end(count->lockstep);
    printf("%s %u %llu %llu %llu\n", name, operations, (unsigned long long)counts.written_bytes,
           (unsigned long long)counts.works, (unsigned long long)counts.turns);
}

/* ---- the log store ---- */

static void writer_send(struct writer *writer);

static void append_done(struct client_txn *request, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct writer *writer = CONTAINER_OF(request, struct writer, request);
    struct count *count = writer->count;
    (void)after_ms;
    if (err != 0 || outcome->status != 0) count->failed = true;
    count_arrival(count);
    writer->stream = (writer->stream + count->path.inflight) % STREAMS;
    writer_send(writer);
}

static void writer_send(struct writer *writer)
{
    struct count *count = writer->count;
    bool packed = count->path.packed;
    char name[32];
    uint8_t payloads[BATCH_MAX][PAYLOAD_BYTES];
    struct txn_record records[BATCH_MAX];
    if (count->appends_left == 0) return;
    count->appends_left--;
    snprintf(name, sizeof(name), packed ? "bench/fedcba9876543210/%u" : "bench/0123456789abcdef/%u",
             writer->stream % STREAMS);
    uint64_t seed = env_random(count->link.env);
    for (unsigned i = 0; i < count->path.batch; i++) {
        payload_fill(seed, i, payloads[i], PAYLOAD_BYTES);
        records[i] =
            (struct txn_record){.flags = RECORD_COUNTED, .payload = {payloads[i], PAYLOAD_BYTES}};
    }
    struct txn txn = {.stream = slice_str(name),
                      .producer = slice_str("bench/append"),
                      .n = ++count->numbers[packed][writer->stream],
                      .records = records,
                      .records_count = count->path.batch,
                      .keep_digest = packed,
                      .packed = packed};
    writer->request = (struct client_txn){.txn = &txn, .done = append_done};
    client_txn(count->link.client, &writer->request);
}

static void appends(struct count *count, struct append_path path)
{
    count->path = path;
    count->appends_left = path.appends;
    for (unsigned i = 0; i < path.inflight; i++) {
        count->writers[i] = (struct writer){.count = count, .stream = i};
        writer_send(&count->writers[i]);
    }
    await(count, path.appends);
}

static void checkpoints(struct count *count)
{
    struct node_view view;
    for (unsigned i = 0; i < NODES; i++) {
        node_view(count->nodes[i], &view);
        for (unsigned part = 0; part < PARTITIONS_DEFAULT; part++)
            part_checkpoint(view.parts[part]);
    }
}

/* Returns the number of records written. */
static unsigned path_append(struct count *count, struct append_path path)
{
    lockstep_count_begin(count->lockstep);
    appends(count, path);
    path_end(count, path.name, path.appends * path.batch);
    return path.appends * path.batch;
}

static void streams_create(struct count *count, bool packed)
{
    appends(count, (struct append_path){NULL, STREAMS, STREAMS, 1, packed});
    run_for(count, SETTLE_MS);
}

static void run_store_paths(struct count *count)
{
    unsigned all = STREAMS;
    streams_create(count, false);
    all += path_append(count, (struct append_path){"append_1", 1, 128, 1, false});
    all += path_append(count, (struct append_path){"append_64", 64, 640, 1, false});
    all += path_append(count, (struct append_path){"append_1024", 1024, 2048, 1, false});
    lockstep_count_begin(count->lockstep);
    checkpoints(count);
    path_end(count, "checkpoint", all);

    streams_create(count, true);
    run_for(count, CATCH_UP_MS); /* Bulk writes yield to recent chained ones. */
    (void)path_append(count, (struct append_path){"packed_1024", 1024, 2048, 1, true});
    (void)path_append(count, (struct append_path){"packed_batch", 16, 32, BATCH_MAX, true});
    checkpoints(count);
}

/* ---- users ---- */

static void told(struct crowd_user *user, struct slice line)
{
    struct count *count = CONTAINER_OF(user->crowd, struct count, crowd);
    struct slice id, ok, value;
    if (!scan_member(line, "i", &id)) {
        if (count->events && scan_member(line, "ev", &value)) count_arrival(count);
        return;
    }
    if (!scan_member(line, "ok", &ok)) {
        count->failed = true;
        (void)cli_fail(EXIT_FAILED, "refused: %.*s", (int)line.len, (const char *)line.data);
    } else if (count->group[0] == '\0' && scan_member(ok, "c", &value)) {
        snprintf(count->group, sizeof(count->group), "%.*s", (int)value.len - 2,
                 (const char *)value.data + 1);
    }
    count_arrival(count);
}

static void lost(struct crowd_user *user, int err, int code)
{
    (void)err, (void)code;
    count_arrival(CONTAINER_OF(user->crowd, struct count, crowd));
}

/* Make every user send one message in their direct chat, all at the same time. */
static void all_write(struct count *count)
{
    for (unsigned i = 0; i < USERS; i++)
        crowd_message(&count->users[i].as, REQUEST, count->users[i].direct, ++count->users[i].n, 0);
}

static void path_chat(struct count *count)
{
    all_write(count);
    await(count, USERS);
    for (unsigned i = 0; i < USERS; i++)
        crowd_follow(&count->users[i].as, REQUEST, count->users[i].direct);
    await(count, USERS);
    run_for(count, CATCH_UP_MS);
    count->events = true;
    lockstep_count_begin(count->lockstep);
    for (unsigned round = 0; round < CHAT_ROUNDS; round++) {
        all_write(count);
        await(count, 3 * USERS); /* One response and two events per message. */
    }
    path_end(count, "chat", CHAT_ROUNDS * USERS);
    count->events = false;
}

/* Send one message at a time, to model a light load. */
static void path_trickle(struct count *count)
{
    count->events = true;
    lockstep_count_begin(count->lockstep);
    for (unsigned i = 0; i < USERS; i++) {
        struct user *user = &count->users[i];
        crowd_message(&user->as, REQUEST, user->direct, ++user->n, 0);
        await(count, 3);
        run_for(count, TRICKLE_MS);
    }
    path_end(count, "chat_200", USERS);
    count->events = false;
}

static void path_idle(struct count *count)
{
    lockstep_count_begin(count->lockstep);
    run_for(count, IDLE_S * 1000 - SETTLE_MS);
    path_end(count, "idle_second", IDLE_S);
}

/* Create a group of the first `members` users, who must include `maker`. */
static void group_make(struct count *count, unsigned maker, unsigned members)
{
    count->group[0] = '\0';
    crowd_group(&count->users[maker].as, REQUEST,
                (struct crowd_group){"count", "bench count", 0, members, USERS});
    await(count, 1);
}

static void path_fan(struct count *count)
{
    group_make(count, 0, USERS);
    for (unsigned i = 0; i < USERS; i++)
        crowd_follow(&count->users[i].as, REQUEST, count->group);
    await(count, USERS);
    run_for(count, CATCH_UP_MS);
    count->events = true;
    lockstep_count_begin(count->lockstep);
    for (unsigned n = 1; n <= FAN_MESSAGES; n++) {
        crowd_message(&count->users[0].as, REQUEST, count->group, n, 0);
        await(count, 1 + USERS);
    }
    path_end(count, "fan", FAN_MESSAGES * USERS);
    count->events = false;
}

static void users_connect(struct count *count, unsigned how_many)
{
    for (unsigned i = 0; i < how_many; i++)
        crowd_connect(&count->users[i].as, 0);
    await(count, how_many);
}

/* Each login also fetches the user's inbox: one direct chat and the groups. */
static void path_login(struct count *count)
{
    for (unsigned i = 2; i < GROUPS; i++)
        group_make(count, i, GROUPS);
    for (unsigned i = 0; i < USERS; i++)
        ws_client_close(count->users[i].as.ws);
    await(count, USERS);
    run_for(count, CATCH_UP_MS);
    /* Change the tokens' expiry, so that each login has to update its device's row. */
    count->crowd.expires_ms += 1000;
    lockstep_count_begin(count->lockstep);
    users_connect(count, GROUPS);
    for (unsigned i = 0; i < GROUPS; i++) {
        struct buf out = {0};
        crowd_ask(&out, REQUEST, "inbox");
        crowd_send(&count->users[i].as, &out);
    }
    await(count, GROUPS);
    path_end(count, "login", GROUPS);
}

static void run_chat_paths(struct count *count)
{
    for (unsigned i = 0; i < USERS; i++) {
        crowd_name(&count->crowd, &count->users[i].as, i);
        crowd_direct(&count->users[i].as, i ^ 1, count->users[i].direct);
    }
    run_for(count, CATCH_UP_MS);
    path_idle(count);
    users_connect(count, USERS);
    if (!count->failed) path_chat(count);
    if (!count->failed) path_trickle(count);
    if (!count->failed) path_fan(count);
    if (!count->failed) path_login(count);
}

/* ---- the cluster ---- */

static struct env_uv *loop_add(struct count *count)
{
    struct env_uv *uv;
    CHECK(env_uv_create(NULL, &uv) == 0);
    lockstep_add(count->lockstep, uv);
    return uv;
}

/* Find free loopback ports. All are bound at the same time, so they are distinct. */
static int ports_find(struct env *env, struct env_address *const *addresses, unsigned how_many)
{
    struct env_listener *listener;
    if (how_many == 0) return 0;
    *addresses[0] = (struct env_address){"127.0.0.1", 0};
    int err = env_listen(env, addresses[0], NULL, NULL, &listener);
    if (err != 0) return err;
    addresses[0]->port = env_listener_port(env, listener);
    err = ports_find(env, addresses + 1, how_many - 1);
    env_listener_close(env, listener);
    return err;
}

static int node_begin(struct count *count, struct identity *map, unsigned i)
{
    char dir[CLI_PATH_BYTES + 16], why[512];
    struct env *env = env_uv_env(loop_add(count));
    struct node_config config = {.dir = dir,
                                 .client = map->nodes[i].client,
                                 .peer = map->nodes[i].peer,
                                 .memory_bytes = NODE_MEMORY_BYTES,
                                 .wal_file_bytes = FILE_BYTES};
    snprintf(dir, sizeof(dir), "%s/node-%u", count->dir, i + 1);
    config.node = map->node = map->nodes[i].number;
    int err = env_dir_make(env, dir);
    if (err == 0) err = identity_save(env, dir, map);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", dir, err_text(err));
    err = node_create(env, &config, &count->diag, &count->nodes[i], why, sizeof(why));
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", why);
}

/* Whether every partition is led by its preferred node. */
static bool leaders_settled(struct count *count)
{
    struct node_view view;
    for (unsigned part = 0; part < PARTITIONS_DEFAULT; part++) {
        node_view(count->nodes[part % NODES], &view);
        if (view.parts == NULL || !part_leads(view.parts[part])) return false;
    }
    return true;
}

static int cluster_begin(struct count *count)
{
    struct identity map = {.cluster = 1,
                           .version = 1,
                           .level = LEVEL_MAX,
                           .parts_count = PARTITIONS_DEFAULT,
                           .nodes_count = NODES,
                           .incarnation = 1};
    struct env_address *addresses[1 + 2 * NODES] = {&count->crowd.fronts.at[0]};
    for (unsigned i = 0; i < NODES; i++) {
        map.nodes[i] = (struct identity_node){.number = (uint8_t)(i + 1), .incarnation = 1};
        addresses[1 + 2 * i] = &map.nodes[i].client;
        addresses[2 + 2 * i] = &map.nodes[i].peer;
    }
    int rv = ports_find(count->link.env, addresses, ARRAY_COUNT(addresses));
    if (rv != 0) return cli_fail(EXIT_FAILED, "cannot open a port on 127.0.0.1: %s", err_text(rv));
    for (unsigned i = 0; i < NODES && rv == 0; i++) {
        rv = node_begin(count, &map, i);
        count->addresses[i] = map.nodes[i].client;
    }
    for (unsigned ms = 0; rv == 0 && !leaders_settled(count); ms += SETTLE_MS) {
        run_for(count, SETTLE_MS);
        if (ms > WAIT_MS) rv = cli_fail(EXIT_FAILED, "the nodes did not elect leaders");
    }
    if (rv != 0) return rv;
    struct client_config nodes = {count->addresses, NODES};
    CHECK(client_create(count->link.env, &nodes, &count->link.client) == 0);
    return 0;
}

static int front_begin(struct count *count)
{
    static char secret[] = "nobody but this process knows of its front-end";

    char key[CLI_PATH_BYTES + 32], listen[32], node[32];
    const char *path = key + strlen("HS256::");
    snprintf(key, sizeof(key), "HS256::%s/secret", count->dir);
    snprintf(listen, sizeof(listen), "127.0.0.1:%u", count->crowd.fronts.at[0].port);
    snprintf(node, sizeof(node), "127.0.0.1:%u", count->addresses[0].port);
    FILE *file = fopen(path, "we");
    if (file == NULL || fputs(secret, file) < 0 || fclose(file) != 0)
        return cli_fail(EXIT_FAILED, "cannot write %s", path);
    char *argv[] = {"chatd", "--listen", listen,        "--nodes", node,
                    "--key", key,        "--log-level", "error"};
    int err = front_in_lockstep(count->lockstep, ARRAY_COUNT(argv), argv);
    if (err != 0) return cli_fail(EXIT_FAILED, "cannot start the front-end: %s", err_text(err));
    count->crowd =
        (struct crowd){.fronts = count->crowd.fronts, .secret = secret, .told = told, .lost = lost};
    crowd_begin(&count->crowd, &count->link, TEXT_BYTES);
    return 0;
}

int count_paths(const char *dir)
{
    struct count *count = mem_zero(sizeof(*count));
    count->dir = dir;
    count->lockstep = lockstep_create();
    count->link.uv = loop_add(count);
    count->link.env = env_uv_env(count->link.uv);
    diag_init(&count->diag, DIAG_ERROR, count->link.env, NULL, NULL);
    int rv = cluster_begin(count);
    if (rv == 0) run_store_paths(count);
    if (rv == 0) rv = front_begin(count);
    if (rv == 0) run_chat_paths(count);
    return rv == 0 && count->failed ? cli_fail(EXIT_FAILED, "an operation failed") : rv;
}
