/* raft/node/offline.c -- see offline.h. */
#include "raft/node/offline.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/stream/entry.h"
#include "raft/node/folder_keys.h"
#include "raft/part/part_boot.h"

enum { PATH_BYTES = 1200 };

struct offline_log {
    struct store_facts manifest; /* Only `index`, `term` and `wal_from` are set. */
    struct part_boot *boot;
    int err; /* The error from reading the manifest or the entries. */
};

static void part_path(const struct offline *offline, unsigned part, char out[PATH_BYTES])
{
    CHECK(part < offline->identity.parts_count);
    snprintf(out, PATH_BYTES, "%s/part-%03u", offline->dir, part);
}

/* Read each partition's manifest. An error is saved and reported when the partition is accessed. */
static void logs_open(struct offline *offline)
{
    char why[2 * PATH_BYTES];
    offline->logs = mem_zero(offline->identity.parts_count * sizeof(offline->logs[0]));
    for (unsigned i = 0; i < offline->identity.parts_count; i++) {
        struct offline_log *log = &offline->logs[i];
        struct store_inspect look = {0};
        log->err = offline_part(offline, i, false, &look, why, sizeof(why));
        log->manifest =
            (struct store_facts){.index = look.index, .term = look.term, .wal_from = look.wal_from};
        log->boot = boot_create();
    }
}

static void logs_close(struct offline *offline)
{
    for (unsigned i = 0; offline->logs != NULL && i < offline->identity.parts_count; i++)
        boot_free(offline->logs[i].boot);
    free(offline->logs);
}

static void replayed(void *arg, const struct wal_record *record, batch_t batch)
{
    struct offline *offline = arg;
    CHECK(record->part < offline->identity.parts_count);
    struct offline_log *log = &offline->logs[record->part];
    if (log->err == 0) log->err = boot_record(log->boot, &log->manifest, record, batch);
}

static void name_seen(void *arg, const char *name)
{
    if (strcmp(name, "identity") == 0) *(bool *)arg = true;
}

/* Check that `dir` is a data directory. Call this first, because locking the directory and loading
 * the identity would create missing files. */
static int folder_check(struct env *env, const char *dir, char *why, size_t why_bytes)
{
    bool found = false;
    int err = env_dir_list(env, dir, name_seen, &found);
    if (err == 0 && !found) err = ERR_NOT_FOUND;
    if (err != 0)
        snprintf(why, why_bytes, "%s: %s", dir,
                 err == ERR_NOT_FOUND ? "not the data directory of a cluster node" : err_text(err));
    return err;
}

static int logs_read(struct offline *offline, char *why, size_t why_bytes)
{
    char path[PATH_BYTES], cause[2 * PATH_BYTES];
    const struct identity *identity = &offline->identity;
    snprintf(path, sizeof(path), "%s/wal", offline->dir);
    const struct wal_config config = {
        .dir = path,
        .owner = identity->cluster ^ identity_raft_id(identity->incarnation, identity->node),
        .parts_count = identity->parts_count,
        .keys = &offline->keys};
    const struct wal_handlers handlers = {.replayed = replayed, .arg = offline};
    logs_open(offline);
    int err = wal_look(offline->env, &config, &handlers, &offline->wal, why, why_bytes);
    if (err != ERR_CORRUPT) return err;
    logs_close(offline); /* Start over, because wal_look may have replayed some records already. */
    logs_open(offline);
    offline->salvaged = true;
    err = wal_salvage(offline->env, &config, &handlers, cause, sizeof(cause));
    if (err != 0) snprintf(why, why_bytes, "%s", cause);
    return err;
}

int offline_open(struct env *env, const char *dir, const struct data_keys *keys,
                 struct offline *out, char *why, size_t why_bytes)
{
    *out = (struct offline){.env = env};
    if (keys != NULL) out->keys = *keys;
    int len = snprintf(out->dir, sizeof(out->dir), "%s", dir);
    CHECK(len > 0 && (size_t)len < sizeof(out->dir));
    int err = folder_check(env, dir, why, why_bytes);
    if (err != 0) return err;
    err = env_dir_lock(env, dir, &out->lock);
    if (err != 0) {
        snprintf(
            why, why_bytes, "%s: %s", dir,
            err == ERR_LOCKED ? "logd is running on this directory: stop it first" : err_text(err));
        return err;
    }
    err = identity_load(env, dir, 0, &out->identity, why, why_bytes);
    if (err == ERR_CORRUPT)
        snprintf(why + strlen(why), why_bytes - strlen(why),
                 "; the directory cannot be read without this file. Keep it, and use another "
                 "node's directory, or run `parley restore` with a backup");
    /* Fail here only for a data key error. Read errors are reported per partition, so that the
     * other partitions can still be salvaged. */
    if (err == 0 && folder_keys_check(env, dir, keys, why, why_bytes) == ERR_DATA_KEY)
        err = ERR_DATA_KEY;
    if (err == 0) err = logs_read(out, why, why_bytes);
    if (err != 0) offline_close(out);
    return err;
}

/* Whether `err` only means that this node has no replica of the partition. In a large cluster, a
 * node has no directory for a partition that it never held. */
static bool is_absent(const struct offline *offline, unsigned part, int err)
{
    const struct identity *identity = &offline->identity;
    return err == ERR_NOT_FOUND &&
           replicas_find(&identity->placement.parts[part], identity->node) == NULL;
}

int offline_part(struct offline *offline, unsigned part, bool verify, struct store_inspect *out,
                 char *why, size_t why_bytes)
{
    char path[PATH_BYTES];
    part_path(offline, part, path);
    int err = store_inspect(offline->env, path, &offline->keys, verify, out, why, why_bytes);
    if (is_absent(offline, part, err)) {
        *out = (struct store_inspect){.owner = offline->identity.cluster};
        return 0;
    }
    if (err != 0 || out->owner == offline->identity.cluster) return err;
    snprintf(why, why_bytes, "%s: %s", path, err_text(ERR_FOREIGN));
    return ERR_FOREIGN;
}

int offline_rows(struct offline *offline, unsigned part, struct slice only,
                 const struct store_rows *rows, char *why, size_t why_bytes)
{
    char path[PATH_BYTES];
    part_path(offline, part, path);
    int err = store_inspect_rows(offline->env, path, &offline->keys, only, rows, why, why_bytes);
    return is_absent(offline, part, err) ? 0 : err;
}

int offline_entries(struct offline *offline, unsigned part,
                    int (*each)(void *arg, index_t index, term_t term, struct slice data),
                    void *arg)
{
    CHECK(part < offline->identity.parts_count);
    const struct offline_log *log = &offline->logs[part];
    struct gate_boot boot = {.snapshot.index = log->manifest.index};
    int err = log->err != 0 ? log->err : boot_result(log->boot, &boot);
    /* Treat a salvaged log as empty if it is inconsistent. Its first entries may be stale, because
     * salvaging stops at the damaged record and misses any later overwrites. */
    if (err == ERR_CORRUPT && log->err == 0 && offline->salvaged) return 0;
    for (size_t i = 0; i < boot.entries_count && err == 0; i++) {
        const struct gate_boot_entry *entry = &boot.entries[i];
        /* In a salvaged log, stop at an entry whose term is older than the manifest's term. Such an
         * entry is stale. Its replacement was lost in the damaged part of the WAL. */
        if (offline->salvaged && entry->term < log->manifest.term) break;
        err = each(arg, log->manifest.index + 1 + i, entry->term,
                   entry->type == GATE_NORMAL ? entry->data : (struct slice){NULL, 0});
    }
    return err;
}

static int log_fail(const struct offline *offline, unsigned part, int err, char *why,
                    size_t why_bytes)
{
    snprintf(why, why_bytes, "%s/wal: partition %u: %s", offline->dir, part, err_text(err));
    return err;
}

struct txn_visitor {
    bool (*each)(void *arg, index_t index, int64_t time_ms, const struct txn *txn);
    void *arg;
};

static int visit_entry_txns(void *arg, index_t index, term_t term, struct slice entry)
{
    const struct txn_visitor *visitor = arg;
    struct entry_view view;
    struct slice bytes;
    (void)term;
    if (entry.len == 0) return 0;
    int err = entry_open(entry, &view);
    if (err != 0) return err;
    while (err == 0 && entry_next(&view, &bytes)) {
        struct txn txn;
        err = txn_decode(bytes, &txn);
        if (err != 0) break;
        if (!visitor->each(visitor->arg, index, view.time_ms, &txn)) err = ERR_CANCELED;
        txn_free(&txn);
    }
    if (err == 0 && view.txns.failed) err = ERR_CORRUPT;
    entry_view_free(&view);
    return err;
}

int offline_txns(struct offline *offline, unsigned part,
                 bool (*each)(void *arg, index_t index, int64_t time_ms, const struct txn *txn),
                 void *arg, char *why, size_t why_bytes)
{
    int err = offline_entries(offline, part, visit_entry_txns, &(struct txn_visitor){each, arg});
    return err == 0 ? 0 : log_fail(offline, part, err, why, why_bytes);
}

int offline_entry_txns(struct slice entry, index_t index,
                       bool (*each)(void *arg, index_t index, int64_t time_ms,
                                    const struct txn *txn),
                       void *arg)
{
    return visit_entry_txns(&(struct txn_visitor){each, arg}, index, 0, entry);
}

static int end_advance(void *arg, index_t index, term_t term, struct slice entry)
{
    struct offline_end *end = arg;
    struct entry_view view;
    end->index = index;
    end->term = term;
    if (entry.len == 0) return 0;
    int err = entry_open(entry, &view);
    if (err != 0) return err;
    if (view.time_ms > end->time_ms) end->time_ms = view.time_ms;
    entry_view_free(&view);
    return 0;
}

int offline_end(struct offline *offline, unsigned part, struct offline_end *out, char *why,
                size_t why_bytes)
{
    struct store_inspect look;
    int err = offline_part(offline, part, false, &look, why, why_bytes);
    if (err != 0) return err;
    struct offline_end end = {look.index, look.term, look.time_ms};
    err = boot_gone(offline->logs[part].boot) ? ERR_CORRUPT
                                              : offline_entries(offline, part, end_advance, &end);
    if (err != 0) return log_fail(offline, part, err, why, why_bytes);
    *out = end;
    return 0;
}

/* Raise this node's incarnation in its stored map. Every release of logd refuses to start when the
 * map has a later incarnation than the directory. */
int offline_retire(struct offline *offline)
{
    struct identity *identity = &offline->identity;
    struct identity_node *self = identity_find(identity, identity->node);
    if (self == NULL || self->incarnation > identity->incarnation) return 0;
    self->incarnation = identity->incarnation + 1;
    return identity_save(offline->env, offline->dir, identity);
}

void offline_close(struct offline *offline)
{
    logs_close(offline);
    data_keys_wipe(&offline->keys);
    env_file_close(offline->env, offline->lock);
}

unsigned offline_members(struct slice configuration, bool members[IDENTITY_NODE_MAX + 1])
{
    struct gate_member list[GATE_MEMBERS_MAX];
    size_t count;
    if (gate_members_decode(configuration, list, &count) != 0) return 0;
    for (size_t i = 0; i < count; i++)
        members[identity_node_of(list[i].id)] = true;
    return (unsigned)count;
}
