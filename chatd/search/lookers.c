/* chatd/search/lookers.c -- see lookers.h. */
#include "chatd/search/lookers.h"

#include "chatd/search/shelf.h"

void lookers_init(struct lookers *lookers, const char *folder)
{
    *lookers = (struct lookers){.folder = folder};
    CHECK(uv_mutex_init(&lookers->mutex) == 0);
    CHECK(uv_cond_init(&lookers->changed) == 0);
}

void lookers_close(struct lookers *lookers)
{
    CHECK(lookers->idle_count == lookers->open_count);
    while (lookers->idle_count > 0)
        looker_close(lookers->idle[--lookers->idle_count]);
    uv_cond_destroy(&lookers->changed);
    uv_mutex_destroy(&lookers->mutex);
}

void lookers_pause(struct lookers *lookers)
{
    uv_mutex_lock(&lookers->mutex);
    lookers->paused = true;
    while (lookers->idle_count < lookers->open_count)
        uv_cond_wait(&lookers->changed, &lookers->mutex);
    while (lookers->idle_count > 0)
        looker_close(lookers->idle[--lookers->idle_count]);
    lookers->open_count = 0;
    uv_mutex_unlock(&lookers->mutex);
}

void lookers_resume(struct lookers *lookers, const struct index_key *key)
{
    uv_mutex_lock(&lookers->mutex);
    CHECK(lookers->open_count == 0);
    lookers->paused = false;
    lookers->available = key != NULL;
    if (key != NULL) lookers->key = *key;
    uv_cond_broadcast(&lookers->changed);
    uv_mutex_unlock(&lookers->mutex);
}

/* Reserve a connection. *out is an idle one, or NULL if the caller is to open it. The key does not
 * change until looker_give. ERR_NOT_FOUND: there is no index. ERR_BUSY: all are in use. */
static int looker_take(struct lookers *lookers, struct looker **out)
{
    int err = 0;
    uv_mutex_lock(&lookers->mutex);
    while (lookers->paused)
        uv_cond_wait(&lookers->changed, &lookers->mutex);
    if (!lookers->available)
        err = ERR_NOT_FOUND;
    else if (lookers->idle_count > 0)
        *out = lookers->idle[--lookers->idle_count];
    else if (lookers->open_count < LOOKERS_MAX)
        lookers->open_count++;
    else
        err = ERR_BUSY;
    uv_mutex_unlock(&lookers->mutex);
    return err;
}

static void looker_give(struct lookers *lookers, struct looker *looker)
{
    uv_mutex_lock(&lookers->mutex);
    if (looker != NULL)
        lookers->idle[lookers->idle_count++] = looker;
    else
        lookers->open_count--;
    if (lookers->paused) uv_cond_broadcast(&lookers->changed);
    uv_mutex_unlock(&lookers->mutex);
}

int lookers_look(struct lookers *lookers, struct look *look)
{
    char path[SHELF_PATH_BYTES];
    struct looker *looker = NULL;
    bool whole = lookers->whole;
    int err = shelf_path(lookers->folder, path);
    if (err == 0) err = looker_take(lookers, &looker);
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    if (looker == NULL) err = looker_open(path, &lookers->key, &looker);
    if (err == 0) err = look_run(looker, look);
    if (err == ERR_CORRUPT) lookers->damaged = true;
    if (err != 0 && looker != NULL) {
        looker_close(looker);
        looker = NULL;
    }
    looker_give(lookers, looker);
    look->whole &= whole && err == 0;
    return 0; /* What is wrong with the file is mended: until then it has nothing. */
}
