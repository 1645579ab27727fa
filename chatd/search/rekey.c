/* chatd/search/rekey.c -- see rekey.h. */
#include "chatd/search/rekey.h"

#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "chatd/db/schema.h"
#include "raft/client/client.h"
#include "raft/program/options.h"

enum {
    IDLE_MS = 500,
    STEP_MS = 20, /* With 1 MiB per step, a copy writes at most 50 MiB/s. */
    RETRY_MS = 30000,
};

struct rekey {
    struct rekey_config config;
    uv_mutex_t mutex; /* Guards the next three fields. */
    struct data_keys keys;
    struct key_usage usage;
    char reload_error[OPTIONS_WHY_BYTES];
};

/* The state of rekey_run. It needs no lock, because the threads take turns. The worker thread uses
 * it during a step, and the event loop uses it between steps. */
struct run {
    struct rekey *rekey;
    struct index_store *const *store;
    struct index_store_keys keys;
    bool may_copy; /* False during the delay after a failed copy. */
    bool copying, switched;
    int err; /* Why the last attempt failed, or 0. */
    struct key_usage usage;
    /* Identifies this front-end's status report. It is random, because host names may not be
     * unique. */
    uint64_t session;
    char name[HOST_NAME_MAX + 8];
    char *report; /* The status JSON that was last published with client_claim. */
};

/* ---- the keys ---- */

struct rekey *rekey_create(const struct rekey_config *config)
{
    struct rekey *rekey = mem_zero(sizeof(*rekey));
    rekey->config = *config;
    rekey->keys = *config->keys;
    key_usage_add(&rekey->usage, config->found, 0);
    CHECK(uv_mutex_init(&rekey->mutex) == 0);
    return rekey;
}

void rekey_destroy(struct rekey *rekey)
{
    data_keys_wipe(&rekey->keys);
    uv_mutex_destroy(&rekey->mutex);
    free(rekey);
}

key_id_t rekey_missing(struct rekey *rekey, const struct data_keys *keys)
{
    key_id_t missing = KEY_ID_PLAIN;
    uv_mutex_lock(&rekey->mutex);
    for (unsigned i = 0; i < rekey->usage.count && missing == KEY_ID_PLAIN; i++)
        if (data_keys_find(keys, rekey->usage.of[i].id) == NULL) missing = rekey->usage.of[i].id;
    uv_mutex_unlock(&rekey->mutex);
    return missing;
}

void rekey_set_keys(struct rekey *rekey, const struct data_keys *keys)
{
    uv_mutex_lock(&rekey->mutex);
    rekey->keys = *keys;
    rekey->reload_error[0] = '\0';
    uv_mutex_unlock(&rekey->mutex);
}

void rekey_set_reload_error(struct rekey *rekey, const char *why)
{
    uv_mutex_lock(&rekey->mutex);
    snprintf(rekey->reload_error, sizeof(rekey->reload_error), "%s", why);
    uv_mutex_unlock(&rekey->mutex);
}

void rekey_keys(struct rekey *rekey, struct task *task, struct index_store_keys *out)
{
    uv_mutex_lock(&rekey->mutex);
    out->ring = rekey->keys;
    uv_mutex_unlock(&rekey->mutex);
    index_key_create(task->env, &out->ring, &out->fresh);
}

/* ---- copying, on the worker thread ---- */

static int copy_step(struct run *run, struct index_store *store)
{
    struct reader_pool *readers = run->rekey->config.readers;
    bool complete = false;
    int err = index_store_copy_step(store, &run->keys.fresh, &complete);
    if (complete) err = reader_pool_switch(readers, store, NULL);
    if (err != 0) run->rekey->config.counters->failures++;
    if (err == ERR_CORRUPT) readers->damaged = true;
    run->copying = err == 0 && !complete;
    run->switched = err == 0 && complete;
    return err;
}

/* Copy the next part of the index if it needs a different key. */
static void step(void *arg)
{
    struct run *run = arg;
    struct index_store *store = *run->store;
    run->copying = run->switched = false;
    if (store == NULL) return;
    if (index_store_key(store)->id == run->keys.fresh.id) {
        index_store_copy_discard(store);
        run->err = 0;
    } else if (run->may_copy) {
        run->err = copy_step(run, store);
    }
    run->usage = (struct key_usage){0};
    index_store_key_usage(store, &run->usage);
    uv_mutex_lock(&run->rekey->mutex);
    run->rekey->usage = run->usage;
    uv_mutex_unlock(&run->rekey->mutex);
}

/* ---- the report ---- */

static json_t *id_json(key_id_t id)
{
    return id == KEY_ID_PLAIN ? json_null() : json_sprintf("%08x", id);
}

static struct slice session_key(const struct run *run)
{
    return (struct slice){&run->session, sizeof(run->session)};
}

/* The reload error as a JSON string, or NULL if there is none. It may contain a path that is not
 * valid UTF-8. */
static json_t *reload_error_json(struct rekey *rekey)
{
    uv_mutex_lock(&rekey->mutex);
    bool failed = rekey->reload_error[0] != '\0';
    json_t *text = failed ? json_string(rekey->reload_error) : NULL;
    uv_mutex_unlock(&rekey->mutex);
    return failed && text == NULL ? json_string("(invalid UTF-8)") : text;
}

static void report(struct run *run, struct client *client)
{
    const struct data_keys *ring = &run->keys.ring;
    json_t *keys = json_array();
    for (const struct data_key *key = ring->keys; key < ring->keys + ring->count; key++)
        json_array_append_new(keys, json_pack("{s:o, s:I}", "id", id_json(key->id), "bytes",
                                              (json_int_t)key_usage_of(&run->usage, key->id)));
    json_t *tree =
        json_pack("{s:s, s:s?, s:{s:o, s:b, s:I, s:o, s:o*}}", "name", run->name, "error",
                  run->err == 0 ? NULL : err_text(run->err), "data_keys", "current",
                  id_json(ring->current), "active", run->keys.fresh.id != KEY_ID_PLAIN,
                  "plain_bytes", (json_int_t)key_usage_of(&run->usage, KEY_ID_PLAIN), "keys", keys,
                  "reload_error", reload_error_json(run->rekey));
    char *text = json_dumps(tree, JSON_COMPACT);
    json_decref(tree);
    if (text != NULL && (run->report == NULL || strcmp(text, run->report) != 0))
        client_claim(client, slice_str(INDEX_STREAM), session_key(run), slice_str(text));
    free(run->report);
    run->report = text;
}

/* After the index is deleted, stop reporting it and stop requiring its key. */
static void forget_index(struct run *run, struct client *client)
{
    uv_mutex_lock(&run->rekey->mutex);
    run->rekey->usage = run->usage = (struct key_usage){0};
    uv_mutex_unlock(&run->rekey->mutex);
    if (run->report != NULL) client_release(client, slice_str(INDEX_STREAM), session_key(run));
    free(run->report);
    run->report = NULL;
}

static void log_change(const struct run *run, bool was_copying, int last_err)
{
    const struct rekey_config *config = &run->rekey->config;
    const char *folder = config->readers->folder;
    char key[16] = "none";
    if (run->keys.fresh.id != KEY_ID_PLAIN) snprintf(key, sizeof(key), "%08x", run->keys.fresh.id);
    if (run->copying && !was_copying)
        diag_info(config->diag, "search", "rewriting the index folder=%s key=%s", folder, key);
    if (run->switched)
        diag_info(config->diag, "search", "the index was rewritten folder=%s key=%s", folder, key);
    if (run->err != 0 && run->err != last_err)
        diag_warn(config->diag, "search",
                  "cannot rewrite the index, will retry folder=%s key=%s reason=\"%s\"", folder,
                  key, err_text(run->err));
}

void rekey_run(struct rekey *rekey, struct task *task, struct env_lane *lane,
               struct index_store *const *store, const bool *absent)
{
    struct run run = {.rekey = rekey, .store = store, .session = env_random(task->env)};
    char host[HOST_NAME_MAX + 1] = "";
    uint64_t retry_ms = 0, report_ms = 0;
    (void)gethostname(host, HOST_NAME_MAX);
    snprintf(run.name, sizeof(run.name), "%s:%u", host, rekey->config.port);
    while (task_sleep(task, run.copying ? STEP_MS : IDLE_MS) == 0) {
        if (*absent) forget_index(&run, task->client);
        bool was_copying = run.copying;
        int last_err = run.err;
        uint64_t now_ms = env_now_ms(task->env);
        rekey_keys(rekey, task, &run.keys);
        run.may_copy = now_ms >= retry_ms;
        task_offload(task, lane, 0, step, &run);
        /* Skip client_release, because the log client has been destroyed. */
        if (task->scheduler->stopped) goto out;
        if (run.err != 0 && run.may_copy) retry_ms = now_ms + RETRY_MS;
        log_change(&run, was_copying, last_err);
        /* An index that cannot be opened is not reported, because its size is unknown. */
        if (run.usage.count == 0 || (run.copying && now_ms < report_ms)) continue;
        report(&run, task->client);
        report_ms = now_ms + IDLE_MS;
    }
    client_release(task->client, slice_str(INDEX_STREAM), session_key(&run));
out:
    data_keys_wipe(&run.keys.ring);
    free(run.report);
}
