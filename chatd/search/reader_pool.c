/* chatd/search/reader_pool.c -- see reader_pool.h. */
#include "chatd/search/reader_pool.h"

#include <fcntl.h>
#include <unistd.h>

void reader_pool_init(struct reader_pool *readers, const char *folder)
{
    *readers = (struct reader_pool){.folder = folder};
    CHECK(uv_mutex_init(&readers->mutex) == 0);
    CHECK(uv_cond_init(&readers->changed) == 0);
}

void reader_pool_close(struct reader_pool *readers)
{
    CHECK(readers->idle_count == readers->open_count);
    while (readers->idle_count > 0)
        index_reader_close(readers->idle[--readers->idle_count]);
    uv_cond_destroy(&readers->changed);
    uv_mutex_destroy(&readers->mutex);
}

void reader_pool_pause(struct reader_pool *readers)
{
    uv_mutex_lock(&readers->mutex);
    readers->paused = true;
    while (readers->idle_count < readers->open_count)
        uv_cond_wait(&readers->changed, &readers->mutex);
    while (readers->idle_count > 0)
        index_reader_close(readers->idle[--readers->idle_count]);
    readers->open_count = 0;
    uv_mutex_unlock(&readers->mutex);
}

void reader_pool_resume(struct reader_pool *readers, const struct index_key *key)
{
    uv_mutex_lock(&readers->mutex);
    CHECK(readers->open_count == 0);
    readers->paused = false;
    readers->available = key != NULL;
    if (key != NULL) readers->key = *key;
    uv_cond_broadcast(&readers->changed);
    uv_mutex_unlock(&readers->mutex);
}

/* Deleting a large file takes seconds. To defer that work, hold the old index file open until
 * searches have resumed. Use O_PATH, because closing a normal descriptor would drop SQLite's
 * locks. */
int reader_pool_switch(struct reader_pool *readers, struct index_store *store,
                       struct index_store *rebuilt)
{
    char path[INDEX_PATH_BYTES];
    CHECK(index_store_path(readers->folder, path) == 0);
    int old = open(path, O_PATH | O_CLOEXEC);
    reader_pool_pause(readers);
    int err = rebuilt != NULL ? index_store_replace(store, rebuilt) : index_store_switch(store);
    reader_pool_resume(readers, index_store_key(store));
    if (old >= 0) close(old);
    return err;
}

/* Reserve a connection. *out is set to an idle one, or left NULL if the caller must open one.
 * readers->key does not change until reader_release. Returns ERR_NOT_FOUND if there is no index,
 * and ERR_BUSY if all connections are in use. */
static int reader_acquire(struct reader_pool *readers, struct index_reader **out)
{
    int err = 0;
    uv_mutex_lock(&readers->mutex);
    while (readers->paused)
        uv_cond_wait(&readers->changed, &readers->mutex);
    if (!readers->available)
        err = ERR_NOT_FOUND;
    else if (readers->idle_count > 0)
        *out = readers->idle[--readers->idle_count];
    else if (readers->open_count < READERS_MAX)
        readers->open_count++;
    else
        err = ERR_BUSY;
    uv_mutex_unlock(&readers->mutex);
    return err;
}

static void reader_release(struct reader_pool *readers, struct index_reader *reader)
{
    uv_mutex_lock(&readers->mutex);
    if (reader != NULL)
        readers->idle[readers->idle_count++] = reader;
    else
        readers->open_count--;
    if (readers->paused) uv_cond_broadcast(&readers->changed);
    uv_mutex_unlock(&readers->mutex);
}

int reader_pool_search(struct reader_pool *readers, struct search *search)
{
    char path[INDEX_PATH_BYTES];
    struct index_reader *reader = NULL;
    bool whole = readers->whole;
    int err = index_store_path(readers->folder, path);
    if (err == 0) err = reader_acquire(readers, &reader);
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    if (reader == NULL) err = index_reader_open(path, &readers->key, &reader);
    if (err == 0) err = index_reader_search(reader, search);
    if (err == ERR_CORRUPT) readers->damaged = true;
    if (err != 0 && reader != NULL) {
        index_reader_close(reader);
        reader = NULL;
    }
    reader_release(readers, reader);
    search->whole &= whole && err == 0;
    return 0; /* A damaged index is rebuilt, and returns no hits until then. */
}
