/* admin/backup/repository/head.c -- see head.h. */
#include "admin/backup/repository/head.h"

#include <stdlib.h>

#include "admin/backup/remote.h"
#include "admin/backup/repository/repository.h"
#include "chatd/db/cluster.h"
#include "chatd/proto/duration.h"
#include "chatd/proto/json.h"
#include "log/base/pack.h"

#define SUFFIX ".head"

enum {
    VERSION = 1,
    FILE_BYTES_MAX = 64 * 1024,
    RENEWAL_MS_MAX = 10 * 60 * 1000,
    DEFAULT_RENEWAL_MS = 30 * 1000,  /* Assumed if the head is damaged or lost. */
    HEADLESS_RENEWAL_MS = 10 * 1000, /* Version 0.5 stores a segment every 5 s if it is in use. */
    POLLS = 10,
};

struct head_content {
    uint64_t renewal_ms;
    struct slice subfolder;
    uint64_t cluster;
    struct slice nodes; /* The nodes' client addresses, separated by commas. */
};

static const char *path_of(const struct backup_folder *folder, const char *name)
{
    return task_format(folder->link->task, "%.*s/head%s%s", (int)folder->root_len, folder->path,
                       name[0] != '\0' ? "/" : "", name)
        .data;
}

static void add_name(void *names, const char *name)
{
    json_object_set_new_nocheck(names, name, json_null());
}

/* Add the names of the files in `dir` to the keys of `names`. Returns 0 or an ERR_*. */
static int list_into(const struct backup_folder *folder, const char *dir, json_t *names)
{
    int err = env_dir_list(folder->env, dir, add_name, names);
    return err == ERR_NOT_FOUND || err == ERR_NOT_DIR ? 0 : err;
}

/* Returns 0 or an ERR_*. */
static int load(const struct backup_folder *folder, const char *name, struct head_content *out)
{
    struct buf *bytes = task_buf(folder->link->task);
    int err = backup_file_load(folder->env, path_of(folder, name), &folder->named_key,
                               FILE_BYTES_MAX, bytes);
    if (err != 0) return err;
    struct reader r = reader_of(buf_bytes(bytes));
    if (read_u32(&r) > VERSION) return ERR_VERSION;
    uint64_t renewal_ms = read_u64(&r);
    struct slice subfolder = read_slice(&r, SERIES_NAME_BYTES);
    uint64_t cluster = read_u64(&r);
    struct slice nodes = read_slice(&r, FILE_BYTES_MAX);
    if (!reader_done(&r) || renewal_ms > RENEWAL_MS_MAX) return ERR_CORRUPT;
    *out = (struct head_content){renewal_ms, subfolder, cluster, nodes};
    return 0;
}

/* ---- writing ---- */

/* Returns 0 or an ERR_*. */
static int delete_all(const struct backup_folder *folder, json_t *names)
{
    int err = 0;
    for (void *at = json_object_iter(names); at != NULL && (err == 0 || err == ERR_NOT_FOUND);
         at = json_object_iter_next(names, at))
        err = env_unlink(folder->env, path_of(folder, json_object_iter_key(at)));
    /* A bucket that keeps its objects locked must still get new heads. */
    return err == ERR_NOT_FOUND || (err == ERR_IO && remote_clear_refusal(folder->remote)) ? 0
                                                                                           : err;
}

/* The first call also deletes the heads of other writers. Returns 0 or an ERR_*. */
static int delete_earlier(const struct backup_folder *folder, const char *previous,
                          const char *current)
{
    json_t *names = db_json(folder->link->task, json_object());
    int err = previous[0] == '\0' ? list_into(folder, path_of(folder, ""), names) : 0;
    if (previous[0] != '\0') add_name(names, previous);
    json_object_del(names, current);
    return err != 0 ? err : delete_all(folder, names);
}

static struct slice addresses_of(struct task *task, const struct identity *map)
{
    struct buf *text = task_buf(task);
    for (unsigned i = 0; i < map->nodes_count; i++)
        buf_printf(text, "%s%s", i > 0 ? "," : "", ADDRESS_TEXT(&map->nodes[i].client));
    return buf_bytes(text);
}

int head_store(const struct backup_folder *folder, uint64_t renewal_ms, const struct identity *map,
               struct repository_head *head)
{
    const struct repository_head previous = *head;
    struct repository_head next;
    struct env *env = folder->link->env;
    struct buf *bytes = task_buf(folder->link->task);
    const char *dir = path_of(folder, "");
    int64_t time_ms = renewal_ms > 0 ? env_wall_ms(env) : 0; /* Any lease counts as newer. */
    CHECK(renewal_ms <= RENEWAL_MS_MAX);
    snprintf(next.name, sizeof(next.name), "%014" PRId64 "-%08" PRIx32 SUFFIX, time_ms,
             (uint32_t)env_random(env));
    snprintf(next.subfolder, sizeof(next.subfolder), "%s", folder->path + folder->root_len);
    buf_u32(bytes, VERSION);
    buf_u64(bytes, renewal_ms);
    buf_slice(bytes, slice_str(next.subfolder));
    buf_u64(bytes, map->cluster);
    buf_slice(bytes, addresses_of(folder->link->task, map));
    remote_expect_unique(folder->remote);
    int err = env_dir_make(folder->env, dir);
    if (err == 0)
        err = backup_file_save(folder->env, dir, path_of(folder, next.name), &folder->named_key,
                               buf_bytes(bytes));
    if (err == 0) *head = next;
    if (err == 0 && renewal_ms > 0) err = delete_earlier(folder, previous.name, next.name);
    return err == 0 ? 0 : folder_fail(folder, dir, err);
}

bool head_is_stored(const struct backup_folder *folder, const struct repository_head *head)
{
    int err = load(folder, head->name, &(struct head_content){0});
    (void)remote_clear_refusal(folder->remote);
    return err == 0;
}

/* ---- watching ---- */

static const char *newest_of(json_t *names)
{
    const char *newest = NULL, *name;
    json_t *value;
    json_object_foreach(names, name, value)
    {
        if (fnmatch("*" SUFFIX, name, 0) == 0 && (newest == NULL || strcmp(name, newest) > 0))
            newest = name;
    }
    return newest;
}

/* List the heads in `names`, and read the newest. *head is unchanged if there is none, or after an
 * error. Returns 0 or an ERR_*. */
static int load_newest(const struct backup_folder *folder, json_t *names, struct head_content *head)
{
    int err = list_into(folder, path_of(folder, ""), names);
    const char *newest = newest_of(names);
    return err == 0 && newest != NULL ? load(folder, newest, head) : err;
}

static int replace_all(const struct backup_folder *folder, json_t *names, uint64_t renewal_ms,
                       const struct identity *map)
{
    int rv = head_store(folder, renewal_ms, map, &(struct repository_head){0});
    int err = rv == 0 ? delete_all(folder, names) : 0;
    return err == 0 ? rv : folder_fail(folder, path_of(folder, ""), err);
}

int head_list_nodes(const struct backup_folder *folder, const struct identity *map,
                    bool has_service)
{
    struct task *task = folder->link->task;
    json_t *names = db_json(task, json_object());
    struct head_content head = {0};
    int err = load_newest(folder, names, &head);
    /* A head that is gone has just been renewed. */
    if (err == ERR_NOT_FOUND) return 0;
    if (err != 0 && !folder_is_damage(folder, err))
        return folder_fail(folder, path_of(folder, ""), err);
    if (head.cluster == map->cluster &&
        (head.renewal_ms > 0 || slice_equal(head.nodes, addresses_of(task, map))))
        return 0;
    return replace_all(folder, names, has_service ? DEFAULT_RENEWAL_MS : 0, map);
}

int head_pass_on(const struct backup_folder *root, const struct identity *map)
{
    json_t *names = db_json(root->link->task, json_object());
    struct head_content head = {0};
    int err = load_newest(root, names, &head);
    if (err != 0 && !folder_is_damage(root, err)) return folder_fail(root, path_of(root, ""), err);
    return replace_all(root, names, err == 0 ? head.renewal_ms : DEFAULT_RENEWAL_MS, map);
}

/* Set *advanced as soon as there is a head or a segment that `names` lacks. With neither a lease
 * nor a segment, this does not wait. Returns 0 or an ERR_*. */
static int watch(const struct backup_folder *root, const struct head_content *head, json_t *names,
                 bool *advanced)
{
    const char *segments = task_format(root->link->task, "%s%.*s/continuous", root->path,
                                       (int)head->subfolder.len, (const char *)head->subfolder.data)
                               .data;
    uint64_t duration_ms = (head->renewal_ms > 0 ? head->renewal_ms : HEADLESS_RENEWAL_MS) * 3 / 2;
    const size_t heads_count = json_object_size(names);
    int err = list_into(root, segments, names);
    const size_t count = json_object_size(names);
    if (count == heads_count && (head->renewal_ms == 0 || count == 0)) return err;
    output_note("parley: watching %s for %s, in case a cluster still writes to it\n", root->path,
                DURATION_TEXT((int64_t)duration_ms));
    for (unsigned i = 0; i < POLLS && err == 0 && !*advanced; i++) {
        cli_sleep(root->link, duration_ms / POLLS);
        err = list_into(root, path_of(root, ""), names);
        if (err == 0) err = list_into(root, segments, names);
        *advanced = json_object_size(names) > count;
    }
    return err;
}

static void read_nodes(struct task *task, const struct head_content *head, struct identity *out)
{
    const char *why;
    out->cluster = head->cluster;
    for (struct slice rest = head->nodes; rest.len > 0 && out->nodes_count < NODES_MAX;) {
        const char *address = task_copy(task, slice_split(&rest, ',')).data;
        if (option_address(address, &out->nodes[out->nodes_count].client, &why) == 0)
            out->nodes_count++;
    }
}

/* Without a lease, any segments go to the newest month. */
static int assume_head(const struct backup_folder *root, struct head_content *head)
{
    struct series series = {0};
    int rv = series_list(root, &series);
    head->renewal_ms = 0;
    if (rv == 0 && series.count > 0)
        head->subfolder = task_format(root->link->task, "/%s", series.names[series.count - 1]);
    free(series.names);
    return rv;
}

int head_require_silence(const struct backup_folder *folder, const char *advice,
                         struct identity *writer, bool *had_lease)
{
    struct backup_folder root = *folder;
    struct head_content head = {.renewal_ms = DEFAULT_RENEWAL_MS,
                                .subfolder = slice_str(folder->path + folder->root_len)};
    json_t *names = db_json(folder->link->task, json_object());
    bool advanced = false;
    series_leave_month(&root);
    int err = load_newest(&root, names, &head);
    *had_lease = newest_of(names) != NULL && head.renewal_ms > 0;
    int rv = err == 0 && !*had_lease && repository_exists(&root) ? assume_head(&root, &head) : 0;
    if (rv != 0) return rv;
    if (err == 0 || folder_is_damage(&root, err)) err = watch(&root, &head, names, &advanced);
    if (err != 0) return folder_fail(&root, path_of(&root, ""), err);
    read_nodes(folder->link->task, &head, writer);
    return advanced ? cli_fail(EXIT_FAILED, HEAD_RUNNING ", and has just written to %s. %s",
                               root.path, advice)
                    : 0;
}
