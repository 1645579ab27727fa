/* chatd/search/index.c -- see index.h. */
#include "chatd/search/index.h"

#include <stdlib.h>

#include "chatd/search/indexer.h"
#include "chatd/search/shelf.h"
#include "raft/tls/tls.h"

struct index {
    uv_thread_t thread;
    struct env_uv *uv;
    struct tls *tls;
    struct diag diag;
    struct client *client;
    struct gather *gather;
    uv_async_t stop;
    struct lookers lookers;
};

/* ---- its thread ---- */

static void client_closed(void *arg)
{
    struct index *index = arg;
    gather_destroy(index->gather);
    env_uv_stop(index->uv);
}

static void stop_asked(uv_async_t *async)
{
    struct index *index = CONTAINER_OF(async, struct index, stop);
    gather_stop(index->gather);
    client_destroy(index->client, client_closed, index);
    uv_close((uv_handle_t *)async, NULL);
}

static void index_main(void *arg)
{
    struct index *index = arg;
    env_uv_run(index->uv);
    env_uv_destroy(index->uv);
    tls_destroy(index->tls);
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
    err = client_create(tls_env(index->tls, index->uv), &nodes, &index->client);
    if (err != 0) goto destroy_env;
    struct gather_config gather = {.env = env,
                                   .client = index->client,
                                   .diag = &index->diag,
                                   .lookers = &index->lookers,
                                   .memory_bytes = config->memory_bytes};
    lookers_init(&index->lookers, config->folder);
    index->gather = gather_create(&gather);
    CHECK(uv_async_init(env_uv_loop(index->uv), &index->stop, stop_asked) == 0);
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
    lookers_close(&index->lookers);
    free(index);
}

struct lookers *index_lookers(struct index *index)
{
    return index == NULL ? NULL : &index->lookers;
}
