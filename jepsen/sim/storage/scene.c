/* jepsen/sim/storage/scene.c -- see scene.h. */
#include "jepsen/sim/storage/scene.h"

#include <stdarg.h>
#include <stdlib.h>

#include "jepsen/check/map.h"
#include "log/store/contents.h"

void scene_violate(struct scene *scene, const char *format, ...)
{
    va_list args;
    if (scene->violation[0] != '\0') return;
    va_start(args, format);
    vsnprintf(scene->violation, sizeof(scene->violation), format, args);
    va_end(args);
}

struct walk {
    struct env *env;
    const char *dir;
    node_file_cb *each;
    void *arg;
};

static void entry_visit(void *arg, const char *name)
{
    const struct walk *walk = arg;
    char path[128];
    struct walk inside = {walk->env, path, walk->each, walk->arg};
    struct env_file *file;
    uint64_t bytes;
    size_t got;
    snprintf(path, sizeof(path), "%s/%s", walk->dir, name);
    if (env_dir_list(walk->env, path, entry_visit, &inside) == 0) return;
    CHECK(env_file_open(walk->env, path, ENV_READ, &file) == 0);
    CHECK(env_file_size(walk->env, file, &bytes) == 0);
    uint8_t *data = mem_alloc(bytes + 1);
    CHECK(env_file_read(walk->env, file, data, bytes, 0, &got) == 0);
    env_file_close(walk->env, file);
    walk->each(walk->arg, path, (struct slice){data, got});
    free(data);
}

void node_files_each(const struct grid_node *node, node_file_cb *each, void *arg)
{
    entry_visit(&(struct walk){sim_node_env(node->sim), "", each, arg}, "data");
}

bool needles_occur(const struct map *needles, struct slice bytes)
{
    for (size_t at = 0; at + sizeof(uint64_t) <= bytes.len; at++) {
        uint64_t word = get_u64((const uint8_t *)bytes.data + at);
        if (word != 0 && map_get(needles, word) != 0) return true;
    }
    return false;
}

struct search {
    struct scene *scene;
    const struct grid_node *node;
    const struct map *needles;
    char found[160];
};

static void file_search(void *arg, const char *path, struct slice bytes)
{
    struct search *search = arg;
    struct key_header header;
    struct buf plain = {0};
    int err = contents_decrypt(&search->node->keys, bytes, &plain);
    if (err != 0)
        scene_violate(search->scene, "cannot decrypt %s on %s: %s", path, search->node->name,
                      err_text(err));
    search->scene->counts->decrypted_files += contents_key_header(bytes, &header);
    if (needles_occur(search->needles, buf_bytes(&plain)))
        snprintf(search->found, sizeof(search->found), "%s on %s", path, search->node->name);
    buf_free(&plain);
}

bool scene_disks_contain(struct scene *scene, const struct map *needles, char *where, size_t bytes)
{
    struct search search = {.scene = scene, .needles = needles};
    for (unsigned i = 0; i < scene->grid->nodes_count && needles->count > 0; i++) {
        search.node = &scene->grid->nodes[i];
        if (!search.node->spare) node_files_each(search.node, file_search, &search);
    }
    snprintf(where, bytes, "%s", search.found);
    return search.found[0] != '\0';
}
