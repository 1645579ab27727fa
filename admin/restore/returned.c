/* admin/restore/returned.c -- deactivates and lists the accounts that the operator must review
 * after a restore; see restore.h.
 *
 * An account needs review in two cases. In the first case, an earlier restore lost the account, and
 * this restore brings it back. That is unsafe, because nobody could revoke its access while it was
 * missing. In the second case, the account has conflicting credentials (admin/backup/dispute.h). */
#include "admin/backup/dispute.h"
#include "admin/restore/restore.h"
#include "chatd/admin/identity.h"
#include "chatd/admin/people.h"
#include "chatd/admin/user_state.h"
#include "log/base/bytes.h"

/* Whether an account or bot was lost: it exists in `then` but not in `now`, and nobody erased it.
 * Single sign-on and LDAP recreate a lost account under the same id, so an account with a different
 * creation time also counts as lost. */
static bool was_lost(const struct buf *then, const struct buf *now)
{
    struct txn_set before, after;
    if (pair_has(now, slice_str(USER_ERASED))) return false;
    if (pair_has(then, slice_str(USER_BOT))) return !pair_has(now, slice_str(USER_BOT));
    return pair_find(then, slice_str(USER_ACCOUNT), &before) &&
           !(pair_find(now, before.key, &after) && slice_equal(before.value, after.value));
}

static int revoke_access(struct task *task, struct slice user, bool password)
{
    struct user_state off = user_state_active(task, false);
    struct db_txn *txn = db_txn(task, db_name(task, USER_STREAM, user));
    db_drop(txn, slice_str(USER_RANK));
    int err = user_state_commit(txn, &off);
    if (err != 0 || !password) return err;
    err = identity_log_out(task, (struct identity_logout){.user = user, .password = true});
    return err == ERR_NOT_FOUND ? 0 : err; /* ERR_NOT_FOUND means that the user was erased. */
}

static json_t *names_of(json_t *dispute)
{
    json_t *names = json_array();
    for (void *at = json_object_iter(dispute); at != NULL; at = json_object_iter_next(dispute, at))
        json_array_append_new(names, json_string(json_object_iter_key(at)));
    return names;
}

/* Deactivate and log out the user, add them to `returned`, and remove them from `disputes`.
 *
 * `recreated` means that the account was lost in an earlier restore and then created again. Its
 * restored password and passkeys are removed too, because the user had no way to revoke them in the
 * meantime. */
static int suspend(struct restore_job *job, struct slice user, bool recreated)
{
    struct task *task = job->link.task;
    struct person_view person = {0};
    snprintf(person.id, sizeof(person.id), "%.*s", (int)user.len, (const char *)user.data);
    json_t *dispute = json_object_get(job->redone.disputes, person.id);
    int err = people_read(task, &person, 1);
    if (err == 0 && (dispute != NULL || person.joined_ms != 0 || person.name != NULL)) {
        err = revoke_access(task, user, recreated || dispute_has_password(dispute));
        json_array_append_new(
            job->returned,
            json_pack("{s:s, s:o, s:o, s:b, s:o}", "user", person.id, "name",
                      json_of_text(slice_str(person.name != NULL ? person.name : "")), "login",
                      json_of_text(slice_str(person.login != NULL ? person.login : "")),
                      "deactivated", true, "conflicts", names_of(dispute)));
    }
    json_object_deln(job->redone.disputes, user.data, user.len);
    people_free(&person, 1);
    return err;
}

int restore_find_returned(struct restore_job *job)
{
    struct task *task = job->link.task;
    const struct task_block *mark = task_mark(task);
    struct revocations *last = &job->revocations;
    while (last->next != NULL)
        last = last->next;
    job->returned = json_array();
    int err = 0;
    for (const struct revocation *one = job->revocations.all; one != NULL && err == 0;
         one = one->hh.next) {
        struct slice user;
        if (one->kind != REVOKED_ACCESS || !key_strip(one->stream, USER_STREAM, &user)) continue;
        const struct buf *now = access_recorded(last, one->stream);
        if (was_lost(&one->bytes, now))
            err = suspend(job, user, pair_has(now, slice_str(USER_ACCOUNT)));
        task_free_since(task, mark);
    }
    while (err == 0 && json_object_size(job->redone.disputes) > 0) {
        const char *user = json_object_iter_key(json_object_iter(job->redone.disputes));
        err = suspend(job, task_copy(task, slice_str(user)), false);
        task_free_since(task, mark);
    }
    return err;
}

void restore_print_returned(const struct restore_job *job)
{
    struct output_table table = {0};
    if (output_is_json() || json_array_size(job->returned) == 0) return;
    output_text(
        "these accounts were lost in an earlier restore, or have conflicting credentials; they are "
        "deactivated and logged out, and none is an administrator\n"
        "a conflicting password or passkey was removed; any other conflicting credential may be a "
        "revoked one, so correct it first\n"
        "review each account, then run `parley user activate ID`; a bot also needs `parley bot "
        "token ID`, with --new-url for a webhook:\n");
    output_row(&table, NULL, "ID\tLOGIN\tNAME\tCONFLICTS");
    for (size_t i = 0; i < json_array_size(job->returned); i++) {
        json_t *row = json_array_get(job->returned, i);
        json_t *names = json_object_get(row, "conflicts");
        struct buf conflicts = {0};
        for (size_t j = 0; j < json_array_size(names); j++) {
            if (j > 0) buf_str(&conflicts, ", ");
            buf_str(&conflicts, json_string_value(json_array_get(names, j)));
        }
        buf_u8(&conflicts, 0);
        output_row(&table, json_incref(row), "%s\t%s\t%s\t%s",
                   json_string_value(json_object_get(row, "user")),
                   json_string_value(json_object_get(row, "login")),
                   json_string_value(json_object_get(row, "name")), (const char *)conflicts.data);
        buf_free(&conflicts);
    }
    output_table_print(&table);
}
