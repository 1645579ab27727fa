/* chatd/search/lookers.c -- see lookers.h. */
#include "chatd/search/lookers.h"

#include "chatd/search/shelf.h"

void lookers_init(struct lookers *lookers, const char *folder)
{
    *lookers = (struct lookers){.folder = folder};
    CHECK(uv_mutex_init(&lookers->mutex) == 0);
}

void lookers_close(struct lookers *lookers)
{
    CHECK(lookers->idle_count == lookers->open_count);
    while (lookers->idle_count > 0)
        looker_close(lookers->idle[--lookers->idle_count]);
    uv_mutex_destroy(&lookers->mutex);
}

/* An idle connection to the file as it is now, or NULL: one is to be opened, if *room. */
static struct looker *looker_take(struct lookers *lookers, unsigned life, bool *room)
{
    struct looker *looker = NULL;
    uv_mutex_lock(&lookers->mutex);
    while (lookers->idle_life != life && lookers->idle_count > 0) {
        looker_close(lookers->idle[--lookers->idle_count]);
        lookers->open_count--;
    }
    lookers->idle_life = life;
    if (lookers->idle_count > 0) looker = lookers->idle[--lookers->idle_count];
    *room = lookers->open_count < LOOKERS_MAX;
    if (looker == NULL && *room) lookers->open_count++;
    uv_mutex_unlock(&lookers->mutex);
    return looker;
}

static void looker_give(struct lookers *lookers, struct looker *looker, unsigned life)
{
    uv_mutex_lock(&lookers->mutex);
    bool keep = looker != NULL && life == lookers->idle_life;
    if (keep) lookers->idle[lookers->idle_count++] = looker;
    if (!keep) lookers->open_count--;
    uv_mutex_unlock(&lookers->mutex);
    if (!keep && looker != NULL) looker_close(looker);
}

int lookers_look(struct lookers *lookers, struct look *look)
{
    char path[SHELF_PATH_BYTES];
    unsigned life = lookers->life;
    bool room, whole = lookers->whole;
    int err = shelf_path(lookers->folder, path);
    if (err != 0 || life == 0) return err;
    struct looker *looker = looker_take(lookers, life, &room);
    if (looker == NULL && !room) return ERR_BUSY;
    if (looker == NULL) err = looker_open(path, &looker);
    if (err == 0) err = look_run(looker, look);
    if (err == ERR_CORRUPT && life == lookers->life) lookers->damaged = true;
    if (err != 0 && looker != NULL) {
        looker_close(looker);
        looker = NULL;
    }
    looker_give(lookers, looker, life);
    look->whole &= whole && err == 0;
    return 0; /* What is wrong with the file is mended: until then it has nothing. */
}
