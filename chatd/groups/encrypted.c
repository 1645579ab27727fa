/* chatd/groups/encrypted.c -- see encrypted.h. */
#include "chatd/groups/encrypted.h"

#include "chatd/db/roster.h"
#include "log/base/bytes.h"

enum {
    /* The limit on calls to encrypted_enroll per change. It is called again only if the membership
     * has changed in the meantime. */
    ROUNDS_MAX = CHANGES_MAX + 5,
    /* Space for user ids in the error message; fits two maximum-length ids. */
    NAMES_BYTES_MAX = 140,
};

int encrypted_check_size(struct rpc *rpc, size_t members_count)
{
    if (members_count <= ENCRYPTED_MEMBERS_MAX) return 0;
    return rpc_fail(rpc, FAULT_QUOTA, "an encrypted group can have at most %d members",
                    ENCRYPTED_MEMBERS_MAX);
}

/* Refuse the request if any user lacks an encryption identity. The error message names as many of
 * these users as fit, and the error's "users" field lists them all. */
static int refuse_missing(struct rpc *rpc, const struct slice users[], size_t count,
                          const bool missing[])
{
    struct buf *names = task_buf(rpc->task), *list = task_buf(rpc->task);
    bool cut = false, bots = false;
    out_array(list);
    for (size_t i = 0; i < count; i++) {
        if (!missing[i]) continue;
        out_string(list, users[i]);
        bots |= id_is_bot(users[i]);
        cut |= names->len + users[i].len > NAMES_BYTES_MAX;
        if (cut) continue;
        if (names->len > 0) buf_append(names, slice_str(", "));
        buf_append(names, users[i]);
    }
    if (names->len == 0) return 0;
    out_array_end(list);
    out_key_raw(rpc->refusal, "users", buf_bytes(list));
    return rpc_fail(
        rpc, FAULT_NOKEYS, "encryption is not set up for %.*s%s: %s", (int)names->len,
        (const char *)names->data, cut ? " and others" : "",
        bots ? "webhooks and bots without keys cannot be members" : "ask them to sign in first");
}

int encrypted_check_identities(struct rpc *rpc, const struct slice users[], size_t count)
{
    bool *missing = task_alloc(rpc->task, count * sizeof(*missing));
    int err = roster_find_missing(rpc->task, users, count, missing);
    return err != 0 ? err : refuse_missing(rpc, users, count, missing);
}

int encrypted_enroll(struct rpc *rpc, struct enrollment *enrollment, const struct room *room,
                     const struct slice users[], size_t count)
{
    if (++enrollment->rounds_count > ROUNDS_MAX) return ERR_BUSY;
    enrollment->version = room->head.version;
    enrollment->seq = room->head.last;
    bool *missing = task_alloc(rpc->task, count * sizeof(*missing));
    int err = roster_list(rpc->task, task_copy(rpc->task, room_chat(room)), enrollment->version,
                          users, count, missing);
    if (err == 0) err = refuse_missing(rpc, users, count, missing);
    return err != 0 ? err : CHANGE_RECHECK;
}
