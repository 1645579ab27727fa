/* chatd/search/opensearch_job.c -- see opensearch_job.h. */
#include "chatd/search/opensearch_job.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/search/leftovers.h"
#include "chatd/proto/normalize.h"
#include "chatd/proto/out.h"
#include "chatd/search/indexer.h"
#include "log/base/pack.h"
#include "raft/client/assignment.h"

enum {
    TICK_MS = 1000,
    /* A new front-end waits this long to learn of the others before it takes any work. */
    SETTLE_MS = 900,
    PROBE_MS = 5000,
    CREATE_RETRY_MS = 5000,
    /* A replaced index is kept this long, so that all front-ends can switch to the new one. */
    HANDOVER_MS = 5000,
    /* An index is deleted after it has been unused for this long. The delay gives a newly elected
     * leader time to learn of all front-ends' sessions. */
    UNUSED_MS = 10000,
    CLEANUP_MS = 60000,
    /* How often OpenSearch is told to purge deleted text from its files. */
    PURGE_MS = 6 * 3600 * 1000,
    /* The indexes in use are marked this often. One of this cluster's earlier indexes is deleted
     * once it has not been marked for ABANDONED_MS. */
    TOUCH_MS = 3600 * 1000,
    ABANDONED_MS = 24 * 3600 * 1000,
    SERVER_BYTES = 512,
    SUFFIX_BYTES = 1 + 16 + 1 + 8, /* An index is named PREFIX-<hash>-<random>. */
    /* A front-end advertises SKILL_ACTIVE if it uses OpenSearch, and SKILL_REACHES if it can
     * connect to OpenSearch. Work goes to the front-ends with both flags, if there are any. */
    SKILL_ACTIVE = 1,
    SKILL_REACHES = 2,
};

enum { SERVING, BUILDING, SLOTS };

/* The indexes in use, as stored in the attribute SEARCH_INDEXES. */
struct catalog {
    char names[SLOTS][OPENSEARCH_NAME_BYTES]; /* Empty if the slot has no index. */
    int request; /* The number of the rebuild request that produced the newest index. */
    char server[SERVER_BYTES]; /* A URL of the server that has the indexes, or empty if unknown. */
    int64_t purged_ms;
    uint64_t version;
};

struct shared_index {
    struct opensearch_engine engine;
    struct indexer *indexer; /* NULL if this entry is free. */
};

struct opensearch_job {
    struct opensearch_job_config config;
    struct outgoing *outgoing;
    struct opensearch client;
    char error[OPENSEARCH_ERROR_BYTES];   /* The error buffer of `client`. */
    char failure[OPENSEARCH_ERROR_BYTES]; /* Why the last tick failed, or empty. */
    char create_error[OPENSEARCH_ERROR_BYTES], cleanup_error[OPENSEARCH_ERROR_BYTES];
    uint64_t cluster;
    unsigned partitions_count;
    /* PREFIX-<hash>, the start of all this cluster's index names. */
    char family[OPENSEARCH_NAME_BYTES - 9];
    char stream[sizeof(SEARCH_JOBS_STREAM) + OPENSEARCH_NAME_BYTES];
    struct assignment *assignment;
    struct catalog catalog;
    /* Look these up by name, because their order may differ from catalog.names. */
    struct shared_index indexes[SLOTS];
    /* An index with this prefix but another hash, such as one from before a restore. May be
     * empty. */
    char leftover[OPENSEARCH_NAME_BYTES];
    bool active, whole;
    uint64_t settled_ms, create_ms, cleanup_ms, used_ms, touch_ms;
    uint64_t rejected; /* The documents that the serving index has without their text. */
};

static bool is_primary(const struct opensearch_job *job, struct slice key)
{
    return job->assignment != NULL && env_now_ms(job->config.env) >= job->settled_ms &&
           assignment_role(job->assignment, key, SKILL_ACTIVE | SKILL_REACHES) == ASSIGNED_PRIMARY;
}

static bool is_assigned(void *job, part_t part)
{
    uint8_t key[2];
    put_u16(key, part);
    return is_primary(job, (struct slice){key, sizeof(key)});
}

/* ---- the catalog ---- */

static int store_failed(struct opensearch_job *job, int err)
{
    if (err != 0)
        snprintf(job->error, sizeof(job->error), "cannot use the log store: %s", err_text(err));
    return err;
}

static int catalog_read(struct task *task, struct opensearch_job *job)
{
    struct catalog *catalog = &job->catalog;
    struct item_view item;
    int err = db_get(task, slice_str(SEARCH_STREAM),
                     db_name(task, SEARCH_INDEXES, slice_str(job->family)), &item);
    if (err != 0 || item.version == catalog->version) return store_failed(job, err);
    const json_t *tree = db_json(task, json_loadb(item.value.data, item.value.len, 0, NULL));
    snprintf(catalog->names[SERVING], OPENSEARCH_NAME_BYTES, "%s",
             json_member_text(tree, "serving"));
    snprintf(catalog->names[BUILDING], OPENSEARCH_NAME_BYTES, "%s",
             json_member_text(tree, "building"));
    snprintf(catalog->server, SERVER_BYTES, "%s", json_member_text(tree, "server"));
    catalog->request = (int)opensearch_number(tree, "request");
    catalog->purged_ms = (int64_t)opensearch_number(tree, "purged_ms");
    catalog->version = item.version;
    job->cleanup_ms = env_now_ms(task->env) + HANDOVER_MS;
    return 0;
}

/* Store the catalog, and read it back. If another front-end has changed it in the meantime, that
 * change wins, and the result is still 0. */
static int catalog_write(struct task *task, struct opensearch_job *job, const struct catalog *next)
{
    struct slice key = db_name(task, SEARCH_INDEXES, slice_str(job->family));
    struct buf *value = task_buf(task);
    out_object(value);
    out_key_string(value, "serving", slice_str(next->names[SERVING]));
    out_key_string(value, "building", slice_str(next->names[BUILDING]));
    out_key_string(value, "server", slice_str(job->config.servers->settings->urls[0]));
    out_key_uint(value, "request", (uint64_t)next->request);
    out_key_uint(value, "purged_ms", (uint64_t)next->purged_ms);
    out_object_end(value);
    struct db_txn *txn = db_txn(task, slice_str(SEARCH_STREAM));
    db_if_version(txn, key, next->version);
    db_set(txn, key, buf_bytes(value));
    int err = db_commit(txn);
    return err == 0 || err == ERR_REJECTED ? catalog_read(task, job) : store_failed(job, err);
}

static bool has_index(const struct opensearch_job *job, int slot)
{
    return job->catalog.names[slot][0] != '\0';
}

static bool in_catalog(const struct opensearch_job *job, const char *name)
{
    return strcmp(name, job->catalog.names[SERVING]) == 0 ||
           strcmp(name, job->catalog.names[BUILDING]) == 0;
}

/* ---- which partitions are up to date ---- */

static const struct indexer *indexer_of(const struct opensearch_job *job, int slot)
{
    for (const struct shared_index *index = job->indexes; index < job->indexes + SLOTS; index++)
        if (index->indexer != NULL && strcmp(index->engine.name, job->catalog.names[slot]) == 0)
            return index->indexer;
    return NULL;
}

/* A set of partitions is encoded as a string. Letter i is 'a' plus a bit mask of partitions 4i to
 * 4i + 3. */
void opensearch_job_report(const struct opensearch_job *job, json_t *report)
{
    if (!job->active || job->assignment == NULL) return;
    json_t *current = json_object();
    for (int slot = 0; slot < SLOTS && has_index(job, slot); slot++) {
        const struct indexer *indexer = indexer_of(job, slot);
        char set[PARTITIONS_MAX / 4];
        memset(set, 'a', sizeof(set));
        for (unsigned i = 0; i < job->partitions_count; i++)
            if (indexer_is_current(indexer, (part_t)i))
                set[i / 4] = (char)(set[i / 4] + (1 << i % 4));
        json_object_set_new(current, job->catalog.names[slot],
                            json_stringn(set, (job->partitions_count + 3) / 4));
    }
    json_object_set_new(report, "current", current);
    json_object_set_new(report, "member",
                        json_integer((json_int_t)assignment_self(job->assignment)));
    if (job->leftover[0] != '\0')
        json_object_set_new(report, "leftover", json_string(job->leftover));
    if (job->rejected > 0)
        json_object_set_new(report, "rejected", json_integer((json_int_t)job->rejected));
}

/* The encoded set of partitions that another front-end reports as up to date. It is empty if that
 * front-end does not use this index. */
static struct slice peer_partitions(const struct opensearch_job *job, const json_t *peer, int slot)
{
    uint64_t member = (uint64_t)json_integer_value(json_object_get(peer, "member"));
    if (job->assignment == NULL || member == assignment_self(job->assignment) ||
        assignment_gone(job->assignment, member))
        return slice_str("");
    return json_member_slice(json_object_get(peer, "current"), job->catalog.names[slot]);
}

static bool is_complete(const struct opensearch_job *job, const json_t *peers, int slot)
{
    const struct indexer *indexer = indexer_of(job, slot);
    unsigned covered[PARTITIONS_MAX / 4] = {0};
    for (size_t i = 0; i < json_array_size(peers); i++) {
        struct slice set = peer_partitions(job, json_array_get(peers, i), slot);
        for (size_t k = 0; k < set.len && k < ARRAY_COUNT(covered); k++)
            covered[k] |= (unsigned)(((const char *)set.data)[k] - 'a');
    }
    for (unsigned i = 0; i < job->partitions_count; i++)
        if ((covered[i / 4] >> i % 4 & 1) == 0 && !indexer_is_current(indexer, (part_t)i))
            return false;
    return true;
}

/* ---- the coordinator ---- */

static int delete_index(struct task *task, struct opensearch_job *job, const char *name)
{
    struct slice both =
        task_format(task, "%s,%s" OPENSEARCH_PROGRESS "?ignore_unavailable=true", name, name);
    int err = opensearch_call(&job->client, task,
                              (struct opensearch_request){.method = "DELETE", .path = both}, NULL);
    if (err == 0) diag_info(job->config.diag, "search", "deleted an index index=%s", name);
    return err == ERR_NOT_FOUND ? 0 : err;
}

static int delete_second_index(struct task *task, struct opensearch_job *job, const char *name)
{
    struct opensearch_request request = {.method = "DELETE", .path = slice_str(name)};
    int err = opensearch_call(&job->client, task, request, NULL);
    return err == ERR_NOT_FOUND ? 0 : err;
}

/* Record which indexes exist. If `deletes` is set, delete this cluster's indexes that are not in
 * the catalog. List the indexes before reading the catalog, to avoid deleting an index that has
 * just come into use.
 *
 * An index from another cluster is reported but not deleted. That cluster may still be running, for
 * example if this one is a trial restore. */
static int review_indexes(struct task *task, struct opensearch_job *job, bool deletes)
{
    const struct opensearch_settings *settings = job->config.servers->settings;
    struct slice known;
    const char *prefix = job->config.prefix;
    struct opensearch_request request = {
        .method = "GET",
        .path = task_format(task, "%s-*/_settings/index.uuid?expand_wildcards=open,closed", prefix),
        .limit_ms = PROBE_MS,
        .read_only = true};
    json_t *all = NULL;
    int err = store_failed(job, leftovers_read(task, &known));
    if (err == 0) err = opensearch_call(&job->client, task, request, &all);
    if (err == 0) err = store_failed(job, leftovers_prune(task, known, settings, job->family, all));
    if (err == 0) err = catalog_read(task, job);
    job->leftover[0] = '\0';
    for (void *at = json_object_iter(all); at != NULL && err == 0;
         at = json_object_iter_next(all, at)) {
        const char *key = json_object_iter_key(at);
        size_t len = strlen(prefix) + SUFFIX_BYTES;
        if (strlen(key) < len || strspn(key + strlen(prefix), "-0123456789abcdef") < SUFFIX_BYTES)
            continue;
        const char *name = task_copy(task, (struct slice){key, len}).data;
        if (key[len] != '\0') {
            /* A second index is created after the first, and is useless without it. */
            if (strcmp(key + len, OPENSEARCH_PROGRESS) == 0 && json_object_get(all, name) == NULL)
                err = delete_second_index(task, job, key);
        } else if (!starts_with(name, job->family)) {
            snprintf(job->leftover, sizeof(job->leftover), "%s", name);
            err = store_failed(job, leftovers_add(task, known, name, settings->urls[0]));
        } else if (deletes && !in_catalog(job, name)) {
            err = delete_index(task, job, name);
            if (err != 0) (void)!leftovers_add(task, known, name, settings->urls[0]);
        }
    }
    return err;
}

/* Every PURGE_MS, have OpenSearch rewrite the segments that contain deleted documents. The flush
 * comes first, because a merge drops only deletions that have been committed. */
static int purge(struct task *task, struct opensearch_job *job)
{
    static const char *const STEPS[] = {
        "_flush", "_forcemerge?only_expunge_deletes=true&wait_for_completion=false"};
    struct catalog next = job->catalog;
    next.purged_ms = env_wall_ms(task->env);
    if (!has_index(job, SERVING) || llabs(next.purged_ms - job->catalog.purged_ms) < PURGE_MS)
        return 0;
    for (size_t i = 0; i < ARRAY_COUNT(STEPS); i++) {
        struct slice path = task_format(task, "%s-*/%s", job->family, STEPS[i]);
        int err = opensearch_call(
            &job->client, task, (struct opensearch_request){.method = "POST", .path = path}, NULL);
        if (err != 0) return err;
    }
    return catalog_write(task, job, &next);
}

/* Delete the indexes of one of this cluster's earlier catalogs, from before a restore or a change
 * of prefix or format, if nothing has marked them for a day. The original of a trial restore keeps
 * marking its indexes. Version 0.4 did not mark them, so its indexes are never deleted here. */
static int delete_abandoned(struct task *task, struct opensearch_job *job,
                            const struct item_view *catalog)
{
    struct slice family = task_copy(task, slice_from(catalog->key, strlen(SEARCH_INDEXES)));
    struct opensearch_request request = {
        .method = "GET",
        .path = task_format(task, "%s-*/_mapping?filter_path=*.mappings._meta",
                            (const char *)family.data),
        .limit_ms = PROBE_MS,
        .read_only = true};
    json_t *all = NULL;
    if (slice_is(family, job->family)) return 0;
    int err = opensearch_call(&job->client, task, request, &all);
    if (err != 0 || json_object_size(all) == 0) return err;
    const char *name;
    json_t *index;
    json_object_foreach(all, name, index)
    {
        const json_t *meta = json_object_get(json_object_get(index, "mappings"), "_meta");
        int64_t used_ms = (int64_t)opensearch_number(meta, "used_ms");
        if (used_ms == 0 || env_wall_ms(task->env) - used_ms < ABANDONED_MS) return 0;
    }
    json_object_foreach(all, name, index)
    {
        if (err == 0) err = delete_index(task, job, name);
    }
    return err != 0 ? err : leftovers_drop(task, catalog);
}

static int touch_and_expire(struct task *task, struct opensearch_job *job)
{
    struct slice known;
    if (env_now_ms(task->env) < job->touch_ms) return 0;
    int err = opensearch_index_touch(&job->client, task, job->catalog.names[SERVING]);
    if (err == 0) err = store_failed(job, leftovers_read(task, &known));
    if (err != 0) return err;
    /* After a failure, such as a missing permission for an old prefix, the health check warns. */
    for (struct item_view item; next_item(&known, &item);)
        (void)delete_abandoned(task, job, &item);
    job->touch_ms = env_now_ms(task->env) + TOUCH_MS;
    return 0;
}

static void clean_up(struct task *task, struct opensearch_job *job)
{
    if (env_now_ms(task->env) < job->cleanup_ms) return;
    int touched = touch_and_expire(task, job), err = review_indexes(task, job, true);
    if (err == 0) err = purge(task, job);
    if (err == 0)
        err = opensearch_index_rejected(&job->client, task, job->catalog.names[SERVING],
                                        &job->rejected);
    if (err == 0) err = touched;
    /* Version 0.4 did not record the server, and its address may have changed. */
    if (err == 0 && (job->catalog.server[0] == '\0' ||
                     !leftovers_same_server(job->config.servers->settings, job->catalog.server)))
        err = catalog_write(task, job, &job->catalog);
    snprintf(job->cleanup_error, sizeof(job->cleanup_error), "%s", err != 0 ? job->error : "");
    job->cleanup_ms =
        env_now_ms(task->env) + (err != 0 || job->leftover[0] != '\0' ? HANDOVER_MS : CLEANUP_MS);
}

static void create_index(struct task *task, struct opensearch_job *job, int slot)
{
    struct catalog next = job->catalog;
    if (env_now_ms(task->env) < job->create_ms) return;
    snprintf(next.names[slot], OPENSEARCH_NAME_BYTES, "%s-%08x", job->family,
             (unsigned)env_random(task->env));
    next.request = job->config.plan->request;
    if (slot == SERVING) next.purged_ms = env_wall_ms(task->env);
    /* A failed attempt may have left an index behind. */
    int err = job->create_error[0] != '\0' ? review_indexes(task, job, true) : 0;
    if (err == 0)
        err = opensearch_index_create(&job->client, task, next.names[slot], job->partitions_count);
    if (err == 0) err = catalog_write(task, job, &next);
    snprintf(job->create_error, sizeof(job->create_error), "%s", err != 0 ? job->error : "");
    if (err != 0)
        job->create_ms = env_now_ms(task->env) + CREATE_RETRY_MS;
    else
        diag_info(job->config.diag, "search", "building a new index index=%s", next.names[slot]);
}

/* If `opensearch` now names another server, the indexes that seem lost are still on the old one. */
static int record_abandoned(struct task *task, struct opensearch_job *job)
{
    struct slice known;
    if (leftovers_same_server(job->config.servers->settings, job->catalog.server)) return 0;
    int err = leftovers_read(task, &known);
    for (int slot = 0; slot < SLOTS && err == 0; slot++)
        if (has_index(job, slot))
            err = leftovers_add(task, known, job->catalog.names[slot], job->catalog.server);
    return store_failed(job, err);
}

/* Create, promote and delete indexes as needed. `probes` has the result of opensearch_index_verify
 * for each slot. */
static int coordinate(struct task *task, struct opensearch_job *job, const json_t *peers,
                      const int probes[SLOTS])
{
    const struct engine_plan *plan = job->config.plan;
    struct catalog next = job->catalog;
    bool lost = !has_index(job, SERVING) || probes[SERVING] == ERR_CORRUPT;
    int err = lost ? record_abandoned(task, job) : 0;
    if (err != 0) return err;
    if (has_index(job, BUILDING) &&
        (lost || (probes[BUILDING] == 0 && is_complete(job, peers, BUILDING)))) {
        memcpy(next.names[SERVING], next.names[BUILDING], OPENSEARCH_NAME_BYTES);
        next.names[BUILDING][0] = '\0';
        return catalog_write(task, job, &next);
    }
    bool new_request = plan->request > next.request;
    if (has_index(job, BUILDING) && new_request && plan->cancel) {
        next.names[BUILDING][0] = '\0';
        return catalog_write(task, job, &next);
    }
    if (lost)
        create_index(task, job, SERVING);
    else if (probes[BUILDING] == ERR_CORRUPT ||
             (plan->role == ENGINE_CHOSEN && new_request && !plan->cancel))
        create_index(task, job, BUILDING);
    else
        job->create_error[0] = '\0';
    if (!lost && probes[SERVING] == 0) clean_up(task, job);
    return 0;
}

/* After a switch to SQLite, delete the indexes once no front-end uses them. */
static int retire(struct task *task, struct opensearch_job *job, const json_t *peers)
{
    if (env_now_ms(task->env) >= job->cleanup_ms) {
        (void)review_indexes(task, job, false); /* Search does not need the server any more. */
        job->cleanup_ms =
            env_now_ms(task->env) + (job->leftover[0] != '\0' ? HANDOVER_MS : CLEANUP_MS);
    }
    bool used = peers == NULL || job->config.plan->request <= job->catalog.request;
    for (size_t i = 0; i < json_array_size(peers); i++)
        used |= peer_partitions(job, json_array_get(peers, i), SERVING).len > 0;
    if (used) job->used_ms = env_now_ms(task->env);
    if (!has_index(job, SERVING) || env_now_ms(task->env) < job->used_ms + UNUSED_MS) return 0;
    struct catalog empty = {.version = job->catalog.version};
    int err = review_indexes(task, job, true);
    if (job->catalog.version != empty.version) return err;
    for (int slot = 0; slot < SLOTS && has_index(job, slot) && err == 0; slot++)
        err = delete_index(task, job, job->catalog.names[slot]);
    return err != 0 ? err : catalog_write(task, job, &empty);
}

/* ---- every front-end ---- */

/* Start and stop indexers to match the catalog. A damaged index is deleted, which makes the
 * coordinator replace it. If the deletion fails, the next indexer detects the damage again. */
static void update_indexers(struct task *task, struct opensearch_job *job)
{
    for (struct shared_index *index = job->indexes; index < job->indexes + SLOTS; index++) {
        bool damaged = indexer_damaged(index->indexer);
        if (damaged) (void)delete_index(task, job, index->engine.name);
        if (damaged || !job->active || !in_catalog(job, index->engine.name))
            indexer_destroy(task, &index->indexer);
    }
    for (int slot = 0; slot < SLOTS && job->active && !task->scheduler->stopped; slot++) {
        if (!has_index(job, slot) || indexer_of(job, slot) != NULL) continue;
        struct shared_index *index = &job->indexes[job->indexes[0].indexer != NULL];
        /* The budget is reduced because a batch is several times larger once it is encoded as
         * JSON. */
        struct indexer_config config = {.engine = &index->engine.engine,
                                        .diag = job->config.diag,
                                        .counters = job->config.counters,
                                        .memory_bytes = job->config.memory_bytes / 8,
                                        .is_assigned = is_assigned,
                                        .arg = job};
        opensearch_engine_init(&index->engine, &job->client, job->catalog.names[slot], job->cluster,
                               job->config.diag);
        index->indexer = indexer_create(task->scheduler, &config);
    }
}

static void announce(struct opensearch_job *job, bool whole)
{
    const char *name = job->active ? job->catalog.names[SERVING] : "";
    if (whole && !job->whole)
        diag_info(job->config.diag, "search", "the index is up to date index=%s", name);
    job->whole = whole;
    job->config.set_index(job->config.arg, name, whole);
}

static int maintain(struct task *task, struct opensearch_job *job, const json_t *peers)
{
    int probes[SLOTS] = {0}, err = 0;
    job->used_ms = env_now_ms(task->env);
    for (int slot = 0; slot < SLOTS && has_index(job, slot); slot++)
        probes[slot] =
            opensearch_index_verify(&job->client, task, job->catalog.names[slot], PROBE_MS);
    if (job->assignment == NULL) return ERR_CANCELED;
    bool reaches = has_index(job, SERVING) ? probes[SERVING] == 0 || probes[SERVING] == ERR_CORRUPT
                                           : job->used_ms >= job->create_ms;
    assignment_set_skills(job->assignment, SKILL_ACTIVE | (reaches ? SKILL_REACHES : 0));
    if (probes[SERVING] != 0) announce(job, false);
    if (is_primary(job, slice_str("coordinator"))) {
        err = coordinate(task, job, peers, probes);
    } else {
        job->leftover[0] = job->cleanup_error[0] = '\0';
        job->rejected = 0;
        if (has_index(job, SERVING)) job->create_error[0] = '\0';
    }
    announce(job, probes[SERVING] == 0 && is_complete(job, peers, SERVING));
    return err != 0 ? err : probes[SERVING] != 0 ? probes[SERVING] : probes[BUILDING];
}

static int tick(struct task *task, struct opensearch_job *job)
{
    const struct engine_plan *plan = job->config.plan;
    if (plan->role == ENGINE_UNDECIDED || plan->request < 0) return 0;
    int err = catalog_read(task, job);
    if (err != 0) {
        announce(job, false);
        return err;
    }
    const json_t *peers = db_sessions(task, slice_str(SEARCH_STREAM));
    job->active =
        plan->role == ENGINE_CHOSEN || (plan->role == ENGINE_OUTGOING && has_index(job, SERVING));
    if (job->active) {
        err = maintain(task, job, peers);
    } else if (job->assignment != NULL) {
        assignment_set_skills(job->assignment, 0);
        job->create_error[0] = job->cleanup_error[0] = '\0';
        announce(job, false);
        err = retire(task, job, peers);
    }
    update_indexers(task, job);
    return err;
}

static void note_result(struct opensearch_job *job, int err)
{
    const char *error = err != 0                       ? job->error
                        : job->create_error[0] != '\0' ? job->create_error
                                                       : job->cleanup_error;
    if (error[0] != '\0' && job->failure[0] == '\0')
        diag_warn(job->config.diag, "search", "cannot use the index, retrying reason=\"%s\"",
                  error);
    job->config.counters->failures += error[0] != '\0';
    snprintf(job->failure, sizeof(job->failure), "%s", error);
}

void opensearch_job_run(struct task *task, void *arg)
{
    struct opensearch_job *job = arg;
    const struct task_block *mark = task_mark(task);
    job->cluster = client_cluster(task->client);
    job->partitions_count = client_partitions(task->client);
    struct slice identity =
        task_format(task, "%d %" PRIx64 " %" PRIx64 " %x", OPENSEARCH_FORMAT, job->cluster,
                    client_epoch(task->client), normalize_tables_version());
    snprintf(job->family, sizeof(job->family), "%s-%016" PRIx64, job->config.prefix,
             hash64(identity));
    snprintf(job->stream, sizeof(job->stream), SEARCH_JOBS_STREAM "%s", job->family);
    job->assignment = assignment_open(task->client, slice_str(job->stream));
    job->used_ms = env_now_ms(task->env);
    job->settled_ms = job->used_ms + SETTLE_MS;
    task->deadline_ms = PROBE_MS;
    do {
        int err = tick(task, job);
        if (!task->scheduler->stopped) note_result(job, err);
        task_free_since(task, mark);
    } while (task_sleep(task, job->whole || job->failure[0] != '\0' ? TICK_MS : TICK_MS / 2) == 0);
    for (int i = 0; i < SLOTS; i++)
        indexer_destroy(task, &job->indexes[i].indexer);
}

struct engine_status opensearch_job_status(const struct opensearch_job *job)
{
    bool exists = job->active && has_index(job, SERVING),
         rebuilding = exists && has_index(job, BUILDING);
    struct engine_status status = {.exists = exists,
                                   .building = rebuilding,
                                   .request = exists && !rebuilding ? job->catalog.request : -1};
    for (int slot = 0; slot < SLOTS; slot++)
        indexer_report(indexer_of(job, slot), &status);
    if (job->failure[0] != '\0') status.error = job->failure;
    return status;
}

struct opensearch_job *opensearch_job_create(const struct opensearch_job_config *config)
{
    struct opensearch_job *job = mem_zero(sizeof(*job));
    job->config = *config;
    job->outgoing = outgoing_create(config->env);
    job->client = (struct opensearch){config->servers, &job->outgoing, job->error};
    return job;
}

void opensearch_job_stop(struct opensearch_job *job)
{
    struct outgoing *outgoing = job->outgoing;
    if (job->assignment != NULL) {
        assignment_leave(job->assignment);
        assignment_close(job->assignment);
    }
    job->assignment = NULL;
    job->outgoing = NULL;
    outgoing_destroy(outgoing);
}

void opensearch_job_destroy(struct opensearch_job *job)
{
    free(job);
}
