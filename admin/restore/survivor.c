/* admin/restore/survivor.c -- see survivor.h.
 *
 * Every log entry is applied, even if it may be uncommitted. A single survivor cannot know whether
 * the lost nodes committed its last entries. Applying them is safe, because no client was told that
 * those writes failed. */
#include "admin/restore/survivor.h"

#include <errno.h>
#include <unistd.h>

enum {
    MEMORY_BYTES = 256 * 1024 * 1024,
    DIRTY_BYTES_MAX = MEMORY_BYTES / 4,
    /* Run the event loop after this many entries, to update its clock and keep connections
     * alive. */
    YIELD_ENTRIES = 1024,

    PATH_BYTES = 2 * CLI_PATH_BYTES,
};

/* ---- the scratch folder ---- */

struct symlink_context {
    const char *from, *to;
    int error; /* The first errno. */
};

static void file_link(void *arg, const char *name)
{
    struct symlink_context *context = arg;
    char from[PATH_BYTES], to[PATH_BYTES];
    const char *suffix = strrchr(name, '.');
    if (strcmp(name, "manifest") != 0 && (suffix == NULL || strcmp(suffix, ".run") != 0)) return;
    snprintf(from, sizeof(from), "%s/%s", context->from, name);
    snprintf(to, sizeof(to), "%s/%s", context->to, name);
    if (symlink(from, to) != 0 && context->error == 0) context->error = errno;
}

static int scratch_make(struct survivor_copy *copy, const struct offline *node, part_t part)
{
    char from[CLI_PATH_BYTES + 16];
    struct symlink_context context = {.from = from, .to = copy->dir};
    snprintf(from, sizeof(from), "%s/part-%03u", node->dir, (unsigned)part);
    (void)cli_remove_tree(copy->dir); /* Remove any scratch folder left by an interrupted run. */
    int err = env_dir_make(copy->link->env, copy->dir);
    if (err == 0) err = env_dir_list(copy->link->env, from, file_link, &context);
    if (err == 0 && context.error == 0) return 0;
    return cli_fail(EXIT_FAILED, "cannot prepare the temporary folder %s: %s", copy->dir,
                    err != 0 ? err_text(err) : strerror(context.error));
}

/* ---- synchronous calls to the store ---- */

/* These calls have no timeout, because their duration depends on the size of the partition. */

static void fetch_done(struct store_fetch *fetch, int err)
{
    task_wake(CONTAINER_OF(fetch, struct survivor_copy, fetch)->link->task, err);
}

static void delta_done(void *arg, int err, struct store_delta *delta)
{
    struct survivor_copy *copy = arg;
    copy->delta = delta;
    task_wake(copy->link->task, err);
}

static void txn_applied(void *arg, const struct applied_txn *applied)
{
    (void)arg;
    (void)applied;
}

static int checkpoint(struct survivor_copy *copy)
{
    int err = 0;
    while (err == 0 && store_manifest(copy->store)->index < store_facts(copy->store)->index) {
        err = store_checkpoint(copy->store, task_wake, copy->link->task);
        if (err == 0) err = task_wait(copy->link->task);
    }
    return err;
}

static int entry_apply(struct survivor_copy *copy, index_t index, term_t term, struct slice entry)
{
    copy->fetch = (struct store_fetch){.entry = entry, .done = fetch_done};
    bool ready = store_fetch(copy->store, &copy->fetch);
    for (;;) {
        int err = ready ? 0 : task_wait(copy->link->task);
        if (err != 0) {
            store_fetch_fail(copy->store, &copy->fetch);
            return err;
        }
        int answer = store_apply(copy->store, index, term, entry, txn_applied, NULL);
        if (answer != 1) return answer;
        ready = store_fetch_more(copy->store, &copy->fetch);
    }
}

static int entry_replay(void *arg, index_t index, term_t term, struct slice entry)
{
    struct survivor_copy *copy = arg;
    int err = 0;
    if (term < store_facts(copy->store)->term) return ERR_CORRUPT;
    if (entry.len == 0)
        store_skip(copy->store, index, term, NULL);
    else
        err = entry_apply(copy, index, term, entry);
    if (index % YIELD_ENTRIES == 0) cli_sleep(copy->link, 0);
    if (err == 0 && store_dirty_bytes(copy->store) > DIRTY_BYTES_MAX) err = checkpoint(copy);
    return err;
}

int survivor_copy_open(struct cli_link *link, struct offline *node, part_t part,
                       struct survivor_copy *out)
{
    char why[PATH_BYTES];
    *out = (struct survivor_copy){.link = link, .budget.limit_bytes = MEMORY_BYTES};
    snprintf(out->dir, sizeof(out->dir), "%s/recover.tmp", node->dir);
    int rv = scratch_make(out, node, part);
    if (rv != 0) return rv;
    const struct store_config config = {.dir = out->dir,
                                        .part = part,
                                        .owner = node->identity.cluster,
                                        .budget = &out->budget,
                                        .keys = &node->keys};
    if (store_open(link->env, &config, &out->store, why, sizeof(why)) != 0)
        return cli_fail(EXIT_FAILED, "%s", why);
    int err = offline_entries(node, part, entry_replay, out);
    if (err == 0) err = checkpoint(out);
    if (err == 0) err = store_delta_make(out->store, 0, UINT64_MAX, NULL, delta_done, out);
    if (err == 0) err = task_wait(link->task);
    if (err == 0) return 0;
    return cli_fail(EXIT_FAILED, "%s: cannot make a copy of partition %u here: %s", out->dir,
                    (unsigned)part, err_text(err));
}

void survivor_copy_close(struct survivor_copy *copy)
{
    if (copy->delta != NULL) store_delta_release(copy->delta);
    if (copy->store != NULL) store_close(copy->store);
    (void)cli_remove_tree(copy->dir);
}
