/* raft/node/node_past.c -- a folder that was put back from the past: it serves nothing until its
 * node is replaced.
 *
 * Happy path: a peer says that this node has forgotten (raft/node/seen.h) -> that is written into
 * the folder -> everything closes, and the node goes on as one of no cluster, which says why ->
 * `parley cluster replace` gives it the map -> its files are deleted, and it takes its place like
 * one with an empty folder.
 * Failure modes: a crash at any moment: the next start finds what was written, and goes on there.
 */
#include <stdio.h>
#include <stdlib.h>

#include "log/env/job.h"
#include "raft/node/node_impl.h"

enum { PATH_BYTES = 4096, AGAIN_MS = 1000 };

int past_load(struct node *node, char *why, size_t why_bytes)
{
    if (node->past.overwritten == NULL)
        node->past.overwritten = overwritten_open(node->env, node->dir, &node->keys, node->diag);
    int err = seen_open(node->env, node->dir, node->diag, &node->past.seen);
    if (err != 0) snprintf(why, why_bytes, "%s/peers: %s", node->dir, err_text(err));
    return err;
}

void past_free(struct node *node)
{
    jobs_close(node->env, &node->past.clearing);
    if (node->past.overwritten != NULL) overwritten_close(node->past.overwritten);
    node->past.overwritten =
        NULL; /* The simulator looks at the node while `seen` finishes a write. */
    if (node->past.seen != NULL) seen_close(node->past.seen);
}

void past_abandon(struct node *node)
{
    jobs_abandon(&node->past.clearing);
    if (node->past.overwritten != NULL) overwritten_abandon(node->past.overwritten);
}

void past_dropped(void *arg, part_t part, index_t index, term_t term, struct slice data)
{
    struct node *node = arg;
    overwritten_add(node->past.overwritten, &(struct overwritten_entry){part, index, term, data});
}

/* The refused peer stops, so the node that has the lost entries may never meet it. */
void past_voted(void *arg, uint8_t peer)
{
    struct node *node = arg;
    overwritten_suspect(node->past.overwritten, peer);
    for (unsigned i = 0; i < node->identity.nodes_count; i++) {
        uint64_t to = links_peer_id(node->member.links, node->identity.nodes[i].number);
        if (to != 0)
            (void)links_send(node->member.links, to, LINK_MESSAGES, NODE_ITEM_VOTED,
                             (struct slice){&peer, 1});
    }
}

int past_receive(struct node *node, struct slice bytes)
{
    if (bytes.len < 1) return ERR_CORRUPT;
    overwritten_warn(node->past.overwritten, *(const uint8_t *)bytes.data);
    return 0;
}

bool past_is(const struct node *node)
{
    return node->past.seen != NULL && seen_condemned(node->past.seen) != 0;
}

void past_say(const struct node *node, char *why, size_t why_bytes)
{
    snprintf(why, why_bytes,
             "%s: restored from an older copy: its log had reached batch %llu, which is now "
             "missing; run `parley cluster replace %u`",
             node->dir, (unsigned long long)seen_condemned(node->past.seen),
             (unsigned)node->identity.node);
}

void past_told(struct node *node, uint8_t by, batch_t batch)
{
    char why[PATH_BYTES + 256];
    int err = seen_condemn(node->past.seen, batch);
    past_say(node, why, sizeof(why));
    diag_error(node->diag, "node", "%s (reported by node %u)", why, (unsigned)by);
    if (err != 0) /* The next start is told again. */
        diag_warn(node->diag, "node", "cannot write the `peers` file: %s", err_text(err));
    if (node->state < NODE_LEAVING) node_leave(node);
}

/* ---- the old files are deleted ---- */

struct clearing {
    struct job job;
    struct node *node; /* For done alone. */
    struct env *env;
    char dir[PATH_BYTES];
    unsigned folder; /* The next one: 0 is the log's, then those of partitions. */
    int err;
};

struct names {
    char **rows; /* Owned, and each of them. */
    size_t count;
};

static void name_seen(void *arg, const char *name)
{
    struct names *names = arg;
    names->rows = mem_resize(names->rows, (names->count + 1) * sizeof(*names->rows));
    names->rows[names->count++] = mem_string(slice_str(name));
}

/* Files of the log and of stores. What else lies there, as lost+found does on a disk of its own, is
 * not ours, and in nobody's way. */
static bool is_ours(const char *name)
{
    static const char *const ends[] = {".wal", ".run", ".tmp"};
    size_t len = strlen(name);
    for (size_t i = 0; i < ARRAY_COUNT(ends); i++)
        if (len > 4 && strcmp(name + len - 4, ends[i]) == 0) return true;
    return strcmp(name, "manifest") == 0 || strcmp(name, "manifest.new") == 0;
}

int past_folder_clear(struct env *env, const char *dir)
{
    char path[2 * PATH_BYTES];
    struct names names = {0};
    int err = env_dir_list(env, dir, name_seen, &names);
    for (size_t i = 0; i < names.count; i++) {
        snprintf(path, sizeof(path), "%s/%s", dir, names.rows[i]);
        if (err == 0 && is_ours(names.rows[i])) err = env_unlink(env, path);
        free(names.rows[i]);
    }
    free(names.rows);
    if (err == ERR_NOT_FOUND) return 0;
    return err == 0 ? env_dir_sync(env, dir) : err;
}

static void clearing_run(struct job *job) /* On a worker. */
{
    struct clearing *c = CONTAINER_OF(job, struct clearing, job);
    char dir[PATH_BYTES + 16];
    if (c->folder == 0)
        snprintf(dir, sizeof(dir), "%s/wal", c->dir);
    else
        snprintf(dir, sizeof(dir), "%s/part-%03u", c->dir, c->folder - 1);
    c->folder++;
    c->err = past_folder_clear(c->env, dir);
}

static void clearing_done(struct job *job)
{
    const struct clearing *c = CONTAINER_OF(job, struct clearing, job);
    struct node *node = c->node;
    if (c->err == 0 && c->folder <= PARTITIONS_MAX) {
        job_again(job);
        return;
    }
    int err = c->err == 0 ? seen_pardon(node->past.seen) : c->err;
    form_after(node, err == 0 ? 0 : AGAIN_MS);
    if (err != 0)
        diag_error(node->diag, "node", "cannot delete old files, retrying: %s", err_text(err));
}

static void clearing_release(struct job *job)
{
    (void)job;
}

static const struct job_kind clearing_kind = {clearing_run, clearing_done, clearing_release,
                                              ENV_CLASS_LONG};

bool past_clear(struct node *node)
{
    if (!past_is(node)) return true;
    if (node->past.clearing.first != NULL) return false;
    struct clearing *c = mem_zero(sizeof(*c));
    *c = (struct clearing){.node = node, .env = node->env};
    snprintf(c->dir, sizeof(c->dir), "%s", node->dir);
    job_start(node->env, &node->past.clearing, &clearing_kind, &c->job);
    return false;
}
