/* chatd/search/index.c -- see index.h. */
#include "chatd/search/index.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "chatd/db/search/control.h"
#include "chatd/search/opensearch_job.h"
#include "chatd/search/opensearch_query.h"
#include "chatd/search/sqlite_job.h"
#include "log/env/env_uv_cpu.h"
#include "raft/client/choice.h"
#include "raft/tls/tls.h"

enum {
    READY_MS = 60000,
    POLL_MS = 1000, /* How often to check for a rebuild request. */
    REPORT_MS = 500,
    /* The status report shows a search error for this long, or until a search succeeds. */
    SEARCH_ERROR_MS = 15000,
    QUIET_MS = 60000,
};

struct index {
    struct index_config config;
    uv_thread_t thread;
    struct env_uv *uv;
    struct tls *tls;
    struct diag diag;
    struct scheduler scheduler;
    unsigned running_count; /* The running tasks, plus 1 for the log client. The loop stops at 0. */
    uv_async_t stop;
    struct rekey *rekey; /* `rekey` and `sqlite` are NULL unless SQLite is configured. */
    struct sqlite_job *sqlite;
    struct opensearch_job *opensearch; /* NULL without OpenSearch. */
    struct engine_plan sqlite_plan, opensearch_plan;
    /* request.number is -1 until the request has been read from the cluster. */
    struct rebuild_request request;
    struct env_timer report_timer;
    /* Identifies this front-end's status report. It is random, because host names may not be
     * unique. */
    uint64_t session;
    char *report; /* The status JSON that was last published with client_claim. */

    /* The remaining fields are shared with the worker threads. */
    struct index_counters counters;
    struct reader_pool readers;
    struct opensearch_servers servers;
    atomic_bool uses_opensearch, opensearch_whole;
    uv_mutex_t mutex; /* Guards the next three fields. */
    char opensearch_index[OPENSEARCH_NAME_BYTES];
    char search_error[OPENSEARCH_ERROR_BYTES]; /* Why the latest search failed, or empty. */
    uint64_t search_error_age_ms;
    uint64_t quiet_ms; /* Failed searches are not logged again before this time. */
};

/* ---- searching ---- */

struct local_search {
    struct reader_pool *readers;
    struct search *search;
    int err;
};

/* Runs on the thread pool. */
static void search_sqlite(void *arg)
{
    struct local_search *work = arg;
    uint64_t before_ns = env_uv_thread_cpu_ns();
    work->err = reader_pool_search(work->readers, work->search);
    work->search->cpu_ns += env_uv_thread_cpu_ns() - before_ns;
}

int index_search(struct index *index, struct task *task, struct outgoing *const *outgoing,
                 struct search *search)
{
    search->whole = search->more = false;
    search->cpu_ns = 0;
    if (!index->uses_opensearch) {
        struct local_search work = {.readers = &index->readers, .search = search};
        task_offload(task, NULL, ENV_CLASS_READ, search_sqlite, &work);
        return work.err;
    }
    char name[OPENSEARCH_NAME_BYTES], error[OPENSEARCH_ERROR_BYTES] = "";
    struct opensearch client = {&index->servers, outgoing, error};
    uv_mutex_lock(&index->mutex);
    bool whole = index->opensearch_whole;
    memcpy(name, index->opensearch_index, sizeof(name));
    uv_mutex_unlock(&index->mutex);
    if (name[0] == '\0') return 0;
    int err = opensearch_search(&client, task, name, search);
    uv_mutex_lock(&index->mutex);
    snprintf(index->search_error, sizeof(index->search_error), "%s", err != 0 ? error : "");
    index->search_error_age_ms = 0;
    uv_mutex_unlock(&index->mutex);
    search->whole &= whole;
    return 0;
}

bool index_is_whole(const struct index *index)
{
    return index->uses_opensearch ? index->opensearch_whole : index->readers.whole;
}

const struct index_counters *index_counters(const struct index *index)
{
    return &index->counters;
}

/* ---- choosing the engine, and reporting ---- */

static void set_opensearch_index(void *arg, const char *name, bool whole)
{
    struct index *index = arg;
    uv_mutex_lock(&index->mutex);
    snprintf(index->opensearch_index, sizeof(index->opensearch_index), "%s", name);
    index->opensearch_whole = whole;
    uv_mutex_unlock(&index->mutex);
}

static bool wants_opensearch(const struct index *index)
{
    return index->sqlite == NULL || (index->opensearch != NULL && index->request.opensearch);
}

static struct engine_status status_of(const struct index *index, bool opensearch)
{
    if (opensearch && index->opensearch != NULL) return opensearch_job_status(index->opensearch);
    if (!opensearch && index->sqlite != NULL) return sqlite_job_status(index->sqlite);
    return (struct engine_status){0};
}

/* Decide each engine's role, and which engine answers searches. During a switch, the old engine
 * keeps answering until the new engine's index is complete for the first time. */
static void update_plans(struct index *index)
{
    bool opensearch = wants_opensearch(index);
    struct engine_plan *chosen = opensearch ? &index->opensearch_plan : &index->sqlite_plan;
    struct engine_plan *other = opensearch ? &index->sqlite_plan : &index->opensearch_plan;
    if (index->request.number < 0 && index->opensearch != NULL) return;
    bool ready = other->role == ENGINE_UNUSED ||
                 (opensearch ? index->opensearch_whole : index->readers.whole);
    *chosen = *other =
        (struct engine_plan){ENGINE_CHOSEN, index->request.number, index->request.cancel};
    other->role = ready ? ENGINE_UNUSED : ENGINE_OUTGOING;
    index->uses_opensearch =
        ready || !status_of(index, !opensearch).exists ? opensearch : !opensearch;
}

static struct slice session_key(const struct index *index)
{
    return (struct slice){&index->session, sizeof(index->session)};
}

static json_t *status_json(const struct index *index, const char *search_error)
{
    bool opensearch = wants_opensearch(index), switching = opensearch != index->uses_opensearch;
    struct engine_status status = status_of(index, opensearch);
    char host[HOST_NAME_MAX + 1] = "";
    (void)gethostname(host, HOST_NAME_MAX);
    if (status.error == NULL) status.error = status_of(index, !opensearch).error;
    if (status.error == NULL && search_error[0] != '\0') status.error = search_error;
    json_t *error = status.error == NULL ? json_null() : json_string(status.error);
    json_t *tree = json_pack(
        "{s:o*, s:s, s:b, s:b, s:I, s:I, s:o, s:i, s:b}", "name",
        json_sprintf("%s:%u", host, (unsigned)index->config.port), "engine",
        search_engine_name(index->uses_opensearch), "complete", index_is_whole(index), "building",
        status.building || switching, "indexed", (json_int_t)status.indexed, "total",
        (json_int_t)status.total, "error", error != NULL ? error : json_string("see its log"),
        "request", status.request, "both", index->sqlite != NULL && index->opensearch != NULL);
    if (index->opensearch != NULL) opensearch_job_report(index->opensearch, tree);
    return tree;
}

/* Copy the latest search's error to `error`, unless it is older than SEARCH_ERROR_MS. It is also
 * logged, at most once per QUIET_MS. */
static void take_search_error(struct index *index, char error[OPENSEARCH_ERROR_BYTES])
{
    uint64_t now_ms = env_now_ms(index->scheduler.env);
    uv_mutex_lock(&index->mutex);
    index->search_error_age_ms += REPORT_MS;
    if (index->search_error_age_ms > SEARCH_ERROR_MS) index->search_error[0] = '\0';
    memcpy(error, index->search_error, OPENSEARCH_ERROR_BYTES);
    uv_mutex_unlock(&index->mutex);
    if (error[0] == '\0' || now_ms < index->quiet_ms) return;
    diag_warn(&index->diag, "search", "a search failed reason=\"%s\"", error);
    index->quiet_ms = now_ms + QUIET_MS;
}

static void report(struct env_timer *timer)
{
    struct index *index = CONTAINER_OF(timer, struct index, report_timer);
    env_timer_start(index->scheduler.env, timer, REPORT_MS);
    update_plans(index);
    char search_error[OPENSEARCH_ERROR_BYTES];
    take_search_error(index, search_error);
    json_t *tree = status_json(index, search_error);
    char *text = json_dumps(tree, JSON_COMPACT);
    json_decref(tree);
    CHECK(text != NULL);
    if (index->report == NULL || strcmp(text, index->report) != 0)
        client_claim(index->scheduler.client, slice_str(SEARCH_STREAM), session_key(index),
                     slice_str(text));
    free(index->report);
    index->report = text;
}

/* ---- the indexing thread ---- */

static void part_ended(void *arg)
{
    struct index *index = arg;
    if (--index->running_count == 0) env_uv_stop(index->uv);
}

static void spawn(struct index *index, void (*run)(struct task *task, void *arg), void *arg)
{
    struct task *task = task_create(&index->scheduler);
    index->running_count++;
    task_defer(task, part_ended, index);
    task_start(task, run, arg);
}

static void supervise(struct task *task, void *arg)
{
    struct index *index = arg;
    const struct task_block *mark = task_mark(task);
    for (int err = ERR_TIMEOUT; err != 0;) {
        client_when_ready(task->client, READY_MS, task_wake, task);
        err = task_wait(task);
        if (task->scheduler->stopped) return;
    }
    report(&index->report_timer);
    if (index->sqlite != NULL) spawn(index, sqlite_job_run, index->sqlite);
    if (index->opensearch != NULL) spawn(index, opensearch_job_run, index->opensearch);
    do {
        if (rebuild_request_read(task, &index->request) == 0) update_plans(index);
        task_free_since(task, mark);
    } while (task_sleep(task, POLL_MS) == 0);
}

static void stop_requested(uv_async_t *async)
{
    struct index *index = CONTAINER_OF(async, struct index, stop);
    env_timer_stop(index->scheduler.env, &index->report_timer);
    if (index->report != NULL)
        client_release(index->scheduler.client, slice_str(SEARCH_STREAM), session_key(index));
    scheduler_stop(&index->scheduler);
    if (index->opensearch != NULL) opensearch_job_stop(index->opensearch);
    client_destroy(index->scheduler.client, part_ended, index);
    uv_close((uv_handle_t *)async, NULL);
}

static void index_main(void *arg)
{
    struct index *index = arg;
    const struct index_config *config = &index->config;
    struct env *env = index->scheduler.env;
    if (config->folder != NULL)
        index->sqlite = sqlite_job_create(
            &(struct sqlite_job_config){env, &index->diag, &index->sqlite_plan, &index->counters,
                                        &index->readers, index->rekey, config->memory_bytes});
    if (config->opensearch->urls_count > 0)
        index->opensearch = opensearch_job_create(&(struct opensearch_job_config){
            env, &index->diag, &index->opensearch_plan, &index->counters, &index->servers,
            opensearch_prefix(config->opensearch), config->memory_bytes, set_opensearch_index,
            index});
    index->session = env_random(env);
    index->request.number = -1;
    index->running_count = 1; /* Counts the log client. */
    env_timer_init(&index->report_timer, report);
    spawn(index, supervise, index);
    env_uv_run(index->uv);
    scheduler_close(&index->scheduler);
    sqlite_job_destroy(index->sqlite);
    opensearch_job_destroy(index->opensearch);
    free(index->report);
    env_uv_destroy(index->uv);
    tls_destroy(index->tls);
}

/* ---- on the main thread ---- */

/* Set *id to the data key that the index in `folder` needs. Returns false if `keys` lacks it. */
static bool has_key(const char *folder, const struct data_keys *keys, key_id_t *id)
{
    char path[INDEX_PATH_BYTES];
    struct index_key key = {0};
    int err = index_store_path(folder, path);
    if (err == 0) err = index_key_read(path, keys, &key);
    *id = key.id;
    return err != ERR_DATA_KEY; /* The indexer reports any other problem. */
}

static int key_missing(const char *folder, const struct data_keys *keys, key_id_t id,
                       char why[OPTIONS_WHY_BYTES])
{
    char path[INDEX_PATH_BYTES];
    CHECK(index_store_path(folder, path) == 0);
    return data_keys_missing(keys, id, path, why, OPTIONS_WHY_BYTES);
}

int index_check_key(const char *folder, const struct data_keys *keys, char why[OPTIONS_WHY_BYTES])
{
    key_id_t id;
    if (has_key(folder, keys, &id)) return 0;
    int err = key_missing(folder, keys, id, why);
    snprintf(why + strlen(why), OPTIONS_WHY_BYTES - strlen(why),
             ". If the key is lost, delete the folder, and chatd will rebuild the search index");
    return err;
}

int index_check_reload(struct index *index, const struct data_keys *keys,
                       char why[OPTIONS_WHY_BYTES])
{
    key_id_t id =
        index == NULL || index->rekey == NULL ? KEY_ID_PLAIN : rekey_missing(index->rekey, keys);
    return id == KEY_ID_PLAIN ? 0 : key_missing(index->readers.folder, keys, id, why);
}

void index_reload(struct index *index, const struct data_keys *keys,
                  const struct opensearch_settings *opensearch)
{
    if (index == NULL) return;
    if (opensearch->urls_count > 0) index->servers.settings = opensearch;
    if (index->rekey != NULL) rekey_set_keys(index->rekey, keys);
}

void index_reload_failed(struct index *index, const char *why)
{
    if (index != NULL && index->rekey != NULL) rekey_set_reload_error(index->rekey, why);
}

int index_create(const struct index_config *config, struct index **out)
{
    struct index *index = mem_zero(sizeof(*index));
    struct client_config nodes = {config->nodes, config->nodes_count};
    int err = env_uv_create(NULL, &index->uv);
    if (err != 0) goto free_index;
    struct env *env = env_uv_env(index->uv);
    logging_open(&config->logging, env, &index->diag);
    index->tls = tls_create(index->uv, config->keys, &index->diag);
    err = client_create(tls_env(index->tls, index->uv), &nodes, &index->scheduler.client);
    if (err != 0) goto destroy_env;
    client_share_choice(index->scheduler.client, config->choice);
    client_await_all_nodes(index->scheduler.client, CHOICE_WAIT_MS_MAX);
    index->config = *config;
    index->scheduler.env = env;
    index->scheduler.stacks_max = UINT_MAX;
    index->servers.settings = config->opensearch;
    index->uses_opensearch = config->folder == NULL;
    if (config->folder != NULL) {
        struct rekey_config rekey = {config->data_keys, .port = config->port,
                                     .readers = &index->readers, .counters = &index->counters,
                                     .diag = &index->diag};
        (void)has_key(config->folder, config->data_keys, &rekey.found);
        index->rekey = rekey_create(&rekey);
    }
    CHECK(uv_mutex_init(&index->mutex) == 0);
    reader_pool_init(&index->readers, config->folder);
    CHECK(uv_async_init(env_uv_loop(index->uv), &index->stop, stop_requested) == 0);
    CHECK(uv_thread_create(&index->thread, index_main, index) == 0);
    *out = index;
    return 0;
destroy_env:
    env_uv_destroy(index->uv);
    tls_destroy(index->tls);
free_index:
    free(index);
    return err;
}

void index_destroy(struct index *index)
{
    if (index == NULL) return;
    CHECK(uv_async_send(&index->stop) == 0);
    CHECK(uv_thread_join(&index->thread) == 0);
    if (index->rekey != NULL) rekey_destroy(index->rekey);
    uv_mutex_destroy(&index->mutex);
    reader_pool_close(&index->readers);
    free(index);
}
