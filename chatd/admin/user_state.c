/* chatd/admin/user_state.c -- see user_state.h. */
#include "chatd/admin/user_state.h"

#include "chatd/accounts/invite.h"
#include "chatd/accounts/reset_link.h"
#include "chatd/db/directory.h"
#include "chatd/db/lease.h"
#include "chatd/db/roster.h"
#include "log/base/bytes.h"
#include "log/base/level.h"
#include "raft/program/cert.h"

static struct txn_set set_now_or_drop(struct task *task, const char *key, bool set)
{
    if (!set) return (struct txn_set){.key = slice_str(key), .flags = TXN_SET_DROP};
    return (struct txn_set){.key = slice_str(key), .value = db_time(task, env_wall_ms(task->env))};
}

struct user_state user_state_role(struct task *task, const char *role)
{
    struct user_state state = {
        .sets = {{.key = slice_str(USER_RANK), .flags = TXN_SET_DROP},
                 set_now_or_drop(task, USER_GUEST, strcmp(role, RANK_GUEST) == 0)}};
    state.sets_guest_until = strcmp(role, RANK_GUEST) != 0;
    if (strcmp(role, RANK_ADMIN) == 0)
        state.sets[0] =
            (struct txn_set){.key = slice_str(USER_RANK), .value = slice_str(RANK_ADMIN)};
    return state;
}

const char *user_state_guest_until(struct task *task, struct user_state *state, int64_t until_ms)
{
    char date[CERT_DATE_BYTES];
    state->sets_guest_until = true;
    state->guest_until_ms = until_ms;
    if (until_ms == 0) return "guest with no end date";
    cert_date(until_ms, date);
    return task_format(task, "guest until %s", date).data;
}

struct user_state user_state_active(struct task *task, bool active)
{
    struct user_state state = {.sets = {set_now_or_drop(task, USER_OFF, !active)}, .fences = true};
    if (!active) state.sets[1] = reset_links_invalidate(task);
    return state;
}

static int finish_activation(struct task *task, const struct intent *intent)
{
    int err = roster_fence_account(task, slice_from(intent->stream, strlen(USER_STREAM)));
    if (err == 0) err = invites_revoke_for(task, slice_from(intent->stream, strlen(USER_STREAM)));
    return err != 0 ? err : DIRECTORY_INTENT.run(task, intent);
}

const struct intent_kind ACTIVATION_INTENT = {"activation", .run = finish_activation};

int user_state_commit(struct db_txn *txn, const struct user_state *state)
{
    for (size_t i = 0; i < ARRAY_COUNT(state->sets); i++)
        if (state->sets[i].key.len > 0) db_put(txn, state->sets[i]);
    if (state->guest_until_ms != 0) {
        if (client_level(txn->task->client) < LEVEL_INVITE_TERMS) return ERR_LEVEL;
        lease_put(txn, LEASE_GUEST, state->guest_until_ms);
    } else if (state->sets_guest_until) {
        lease_drop(txn, LEASE_GUEST);
    }
    /* Bump the profile version, so that the user's devices reload the profile. */
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    const struct intent intent = {.kind = state->fences ? &ACTIVATION_INTENT : &DIRECTORY_INTENT};
    txn->decisive = true;
    return intent_commit(txn, intent);
}
