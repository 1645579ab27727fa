/* raft/node/node_keys.c -- reports which data keys a node uses, and replaces its key ring.
 *
 * The WAL, the stores and `struct overwritten` borrow the node's key ring. Each of them detects
 * when the key for new files changes, and then rewrites its files.
 * Invariant: the ring contains every key that node_key_usage reports. */
#include <inttypes.h>
#include <stdio.h>

#include "raft/node/node_impl.h"

void node_key_usage(const struct node *node, struct key_usage *out)
{
    const struct member *member = &node->member;
    *out = (struct key_usage){0};
    if (member->wal != NULL) wal_key_usage(member->wal, out);
    for (unsigned i = 0; member->parts != NULL && i < node->identity.parts_count; i++)
        if (member->parts[i] != NULL) store_key_usage(part_store(member->parts[i]), out);
    if (node->seeding.store != NULL) store_key_usage(node->seeding.store, out);
    if (node->past.overwritten != NULL) overwritten_key_usage(node->past.overwritten, out);
}

static int usage_check(const struct node *node, const struct data_keys *keys, char *why,
                       size_t why_bytes)
{
    struct key_usage usage;
    node_key_usage(node, &usage);
    for (unsigned i = 0; i < usage.count; i++) {
        const struct key_bytes *used = &usage.of[i];
        if (used->id == KEY_ID_PLAIN || data_keys_find(keys, used->id) != NULL) continue;
        if (keys == NULL || keys->path[0] == '\0')
            snprintf(why, why_bytes,
                     "data-key is not set, but %" PRIu64
                     " bytes in %s are still encrypted with key %08x; to turn encryption off, add "
                     "`none` as the first line of the key file",
                     used->bytes, node->dir, used->id);
        else
            snprintf(why, why_bytes,
                     "data-key %s lacks key %08x, which still encrypts %" PRIu64
                     " bytes in %s; keep it in the file until `parley status` shows that it is "
                     "unused",
                     keys->path, used->id, used->bytes, node->dir);
        return ERR_DATA_KEY;
    }
    return 0;
}

int node_check_data_keys(const struct node *node, const struct data_keys *keys, char *why,
                         size_t why_bytes)
{
    int err = usage_check(node, keys, why, why_bytes);
    /* Before the node joins a cluster, it may have unopened files, such as a restored backup. So
     * check the files on disk too. */
    if (err == 0 && node->member.parts == NULL)
        err = folder_keys_check(node->env, node->dir, keys, why, why_bytes);
    return err;
}

void node_use_data_keys(struct node *node, const struct data_keys *keys)
{
    key_id_t before = node->keys.current;
    node->keys = keys != NULL ? *keys : (struct data_keys){0};
    if (node->keys.current == before) return;
    if (node->keys.current == KEY_ID_PLAIN)
        diag_info(node->diag, "node", "encryption at rest is turned off");
    else
        diag_info(node->diag, "node", "data key changed key=%08x", node->keys.current);
}

int node_set_data_keys(struct node *node, const struct data_keys *keys, char *why, size_t why_bytes)
{
    int err = node_check_data_keys(node, keys, why, why_bytes);
    if (err == 0) node_use_data_keys(node, keys);
    return err;
}
