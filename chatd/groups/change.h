/* chatd/groups/change.h -- the driver for operations that change a group or its members: chat.set,
 * chat.add, call.join and the like.
 *
 * An operation supplies two callbacks. One checks the request against the chat's current state. The
 * other builds a transaction, with conditions that must still hold when it commits. The driver does
 * the rest:
 *
 *     load the chat -> check -> commit -> update chat lists and the directory -> answer
 *           ^-- rejected: the chat changed --'
 *
 * An archived group refuses the operations that have OP_SPEAKS.
 * Changes are idempotent, so a client that got no answer repeats its request.
 * Thread: the worker's. Bounds: CHANGES_MAX open changes per connection. Tests: groups_test. */
#ifndef CHATD_GROUPS_CHANGE_H_
#define CHATD_GROUPS_CHANGE_H_

#include "chatd/rpc/rpc.h"

/* Request and response fields that most group operations share. */
#define GROUP_FIELD REQUIRED("c", CHAT, "the group")
#define USERS_FIELD(means) REQUIRED("users", USERS, means, .max = CHANGE_USERS_MAX)
#define CHANGE_ANSWERS \
    FIELDS(ALWAYS("seq", "seq", "the change's event, or the last event if nothing changed"))

enum {
    CHANGE_USERS_MAX = 500,
    /* The maximum number of concurrent changes per connection. Each change may read the chat lists
     * of 500 users. */
    CHANGES_MAX = 32,
};

/* The return values of a `check` callback, other than errors. */
enum {
    CHANGE_COMMIT,
    CHANGE_NOT_NEEDED, /* The chat is already as requested. The chat lists are still updated. */
    CHANGE_RECHECK,    /* The callback waited for I/O, so reload the chat and call it again. */
};

/* A user whom the change applies to, such as one to add or kick. */
struct change_target {
    struct slice user;
    bool affected; /* Set by the `check` callback if the transaction should change this user. */
    bool listed;   /* The user is or was a member, so the chat is in their chat list. */
    struct listing listing; /* Whether the user is a member, and as of which event. */
    bool audit_checked;     /* This field and the next are private to change_run. */
    struct audit *audit;
};

struct change {
    const struct change_kind *kind;
    void *arg; /* The operation's own state. */
    struct slice chat, user;
    struct change_target *targets;
    size_t targets_count;
    /* A user who was dropped from the targets because their account is erased. */
    struct slice erased;
    /* Update the group's entry in the directory of open groups. The operation sets this flag if the
     * group is open, or may have been open before. */
    bool update_directory;
    /* Set by change_check_size if concurrent joins could exceed a size limit. See
     * group_if_no_new_bans. */
    bool near_limit;
    bool adds_charged; /* Private to change_charge_adds. */
    seq_t seq; /* The response's "seq": the chat's last event, unless `check` overrides it. */
    /* The response's "ver". Set by the commit, or by the `check` callback if no commit is
     * needed. */
    uint64_t version;
};

/* Describes one kind of change, such as a kick. The `check` and `write` callbacks run again if the
 * chat changed before the commit. */
struct change_kind {
    /* What happens to the affected targets. */
    enum { TARGETS_STAY, TARGETS_JOIN, TARGETS_LEAVE } effect;
    bool own_permission;  /* change_run leaves the permission check to the `check` callback. */
    bool answers_version; /* Include "ver" in the response. */
    /* Decide whether the change is allowed, and mark the targets that it affects. */
    int (*check)(struct rpc *rpc, struct change *change, struct room *room);
    /* Build the transaction (chatd/groups/group_txn.h). */
    void (*write)(const struct change *change, struct room *room, struct db_txn *txn);
    /* Optional. Called when a condition of the transaction fails. Returns an error to fail the
     * request, or 0 to retry. */
    int (*rejected)(struct rpc *rpc, const struct change *change, const struct outcome *outcome);
};

/* Apply a change to the chat named by the request field "c", and write the response. `users` lists
 * the targets, and may be modified. */
MUST_CHECK int change_run(struct rpc *rpc, const struct change_kind *kind, struct slice users[],
                          size_t count, void *arg);
/* Like change_run, with the targets taken from the field "users". */
MUST_CHECK int change_run_on_users(struct rpc *rpc, const struct change_kind *kind, void *arg);

/* Call group_dm_resolve for the request's chat. That may change the chat, so the caller must reload
 * its cached state afterwards (rpc_await_room). */
MUST_CHECK int change_resolve_dm(struct rpc *rpc, struct slice chat);

/* ---- helpers for `check` callbacks; they return 0 or an error, and never wait ---- */

/* Check that the requesting user has the permission that the operation requires. */
MUST_CHECK int change_check_permission(struct rpc *rpc, struct room *room);
/* Check that the requesting user's role is higher than that of every target. */
MUST_CHECK int change_check_outranks(struct rpc *rpc, const struct change *change,
                                     struct room *room);
/* Fail the request with an error saying that the account of `user` was erased. */
MUST_CHECK int change_refuse_erased(struct rpc *rpc, struct slice user);
/* Check that every target is a member. */
MUST_CHECK int change_check_members(struct rpc *rpc, const struct change *change);
/* Check that the group stays within `limit-members` and `limit-bots` when the affected targets
 * join. `room` is NULL for a new group. */
MUST_CHECK int change_check_size(struct rpc *rpc, struct change *change, const struct room *room);
/* Count the affected targets against `limit-adds`. Repeated calls for the same change count them
 * only once. */
MUST_CHECK int change_charge_adds(struct rpc *rpc, struct change *change);

/* ---- the steps of change_run, which chat.new calls directly because it has no chat yet ---- */

/* Start a change. The caller must have set change->kind and change->chat. With TARGETS_JOIN,
 * targets are dropped if they have blocked the requesting user or are not visible to that user.
 * Always call change_end afterwards, even after an error. */
MUST_CHECK int change_begin(struct rpc *rpc, struct change *change, struct slice users[],
                            size_t count);
/* Wait until the cached chat state has reached `version`, and then set change->seq and each
 * target's membership from that state. */
MUST_CHECK int change_load(struct rpc *rpc, struct change *change, uint64_t version,
                           struct room **room);
/* Like db_commit, but also updates the change's `seq`, `version` and targets. */
MUST_CHECK int change_commit(struct change *change, struct db_txn *txn);
/* Finish a change. If `err` is 0, update the targets' chat lists and the directory of open groups,
 * and write the response. */
MUST_CHECK int change_end(struct rpc *rpc, struct change *change, int err);

#endif /* CHATD_GROUPS_CHANGE_H_ */
