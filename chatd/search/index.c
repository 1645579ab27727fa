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
    struct indexer_config indexer_config;
    struct indexer *indexer;
    unsigned ended_count; /* Of the client and the indexer. */
    uv_async_t stop;
    struct lookers lookers;
};

/* ---- its thread ---- */

static void part_ended(void *arg)
{
    struct index *index = arg;
    if (++index->ended_count == 2) env_uv_stop(index->uv);
}

static void stop_asked(uv_async_t *async)
{
    struct index *index = CONTAINER_OF(async, struct index, stop);
    indexer_stop(index->indexer);
    client_destroy(index->client, part_ended, index);
    uv_close((uv_handle_t *)async, NULL);
}

static void index_main(void *arg)
{
    struct index *index = arg;
    index->indexer = indexer_create(&index->indexer_config);
    env_uv_run(index->uv);
    indexer_destroy(index->indexer);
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
    index->indexer_config = (struct indexer_config){.env = env,
                                                    .client = index->client,
                                                    .diag = &index->diag,
                                                    .lookers = &index->lookers,
                                                    .memory_bytes = config->memory_bytes,
                                                    .ended = part_ended,
                                                    .arg = index};
    lookers_init(&index->lookers, config->folder);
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
