/* chatd/provision/ldap_sync.c -- see ldap_sync.h. */
#include "chatd/provision/ldap_sync.h"

#include <stdlib.h>

#include "chatd/db/lock.h"
#include "chatd/health/facts.h"
#include "log/base/bytes.h"

enum {
    /* Small batches with pauses in between keep the sync from delaying messages. */
    READ_ACCOUNTS = 16,
    COMPARE_ACCOUNTS = 256,
    PAUSE_MS = 3,
    LIST_ROWS = 256,
    /* If the number of missing people exceeds both limits, their logins end for good only once an
     * operator confirms, because the likely cause is a wrong LDAP filter or access rule. */
    LEAVERS_MAX = 5,
    LEAVERS_PERCENT_MAX = 10,
};

struct managed_entry sync_entry(const struct ldap_settings *settings,
                                const struct ldap_person *person)
{
    if (person == NULL) return (struct managed_entry){0};
    return (struct managed_entry){.id = person->id,
                                  .login = person->login,
                                  .name = person->name,
                                  .email = person->email,
                                  .aliases = person->aliases,
                                  .password_changed = person->password_changed,
                                  .admin = person->admin,
                                  .guest = person->guest,
                                  .maybe_admin = person->maybe_admin,
                                  .maybe_guest = person->maybe_guest,
                                  .maybe_disabled = person->maybe_disabled,
                                  .assigns_admins = settings->admins != NULL,
                                  .assigns_guests = settings->guests != NULL};
}

static int pause_or_cancel(struct task *task, const struct sync_run *run)
{
    return run->stop != NULL && *run->stop ? ERR_CANCELED : task_sleep(task, PAUSE_MS);
}

/* Put a reason in front of the earlier ones. */
static void add_reason(struct task *task, struct sync_run *run, const char *why)
{
    run->why = run->why == NULL ? why : task_format(task, "%s. Also, %s", why, run->why).data;
}

/* ---- planning the changes ---- */

static void free_steps(void *steps)
{
    struct buf *array = steps;
    for (size_t i = 0; i < array->len / sizeof(struct sync_step); i++)
        free((void *)(uintptr_t)((struct sync_step *)array->data)[i].account.id.data);
    buf_free(array);
}

static int add_managed(struct task *task, struct managed_account users[], size_t count,
                       struct buf *steps)
{
    const struct task_block *mark = task_mark(task);
    int err = count > 0 ? managed_read(task, users, count) : 0;
    for (size_t i = 0; i < count && err == 0; i++) {
        struct sync_step step = {.account = users[i]};
        if (users[i].id.len == 0) continue;
        step.account.id.data = mem_copy(users[i].id.data, users[i].id.len);
        buf_put(steps, &step, sizeof(step));
    }
    task_free_since(task, mark);
    return err;
}

/* Make one step for each managed account. The sync compares against the actual accounts, not its
 * last results, so it also corrects changes made by an administrator or a restore. */
static int read_accounts(struct task *task, struct sync_run *run)
{
    struct buf *steps = task_alloc_with(task, sizeof(*steps), free_steps);
    struct db_scan *scan =
        db_scan(task, query_attributes(slice_str(DIRECTORY_PEOPLE),
                                       slice_str(DIRECTORY_SUBJECT USER_STREAM), LIST_ROWS));
    int err = 0;
    for (size_t count = READ_ACCOUNTS; count == READ_ACCOUNTS && err == 0;) {
        struct managed_account users[READ_ACCOUNTS] = {0};
        struct item_view item;
        struct slice user;
        for (count = 0; count < READ_ACCOUNTS && db_next_item(scan, &item);)
            if (key_strip(item.key, DIRECTORY_SUBJECT USER_STREAM, &user) && id_valid(user))
                memcpy(users[count++].user, user.data, user.len);
        err = scan->err != 0 ? scan->err : add_managed(task, users, count, steps);
        if (err == 0) err = pause_or_cancel(task, run);
    }
    run->steps = (struct sync_step *)steps->data;
    run->accounts_count = steps->len / sizeof(*run->steps);
    return err;
}

static int urgency(const struct sync_step *step)
{
    return step->changes & CHANGE_DEACTIVATE ? 2 : (step->changes & CHANGE_ROLE) != 0;
}

static int compare_steps(const void *one, const void *other)
{
    return urgency(other) - urgency(one);
}

static struct managed_entry step_entry(const struct sync_run *run, const struct sync_step *step)
{
    struct managed_entry entry = sync_entry(run->settings, step->person);
    entry.may_promote = run->promote_guests;
    entry.keep_logins = run->held;
    return entry;
}

static void plan_step(struct sync_run *run, struct sync_step *step)
{
    struct managed_entry entry = step_entry(run, step);
    step->role = managed_role_of(&step->account, &entry);
    step->changes = managed_changes(&step->account, &entry);
    entry.may_promote = true;
    run->guests_kept += step->role != managed_role_of(&step->account, &entry) && !step->account.off;
}

/* Find each account's person, and decide whether too many are missing. */
static int find_people(struct task *task, struct sync_run *run, const struct ldap_request *everyone)
{
    size_t active = 0, missing = 0;
    for (size_t i = 0; i < run->accounts_count; i++) {
        if (i % COMPARE_ACCOUNTS == 0 && pause_or_cancel(task, run) != 0) return ERR_CANCELED;
        struct sync_step *step = &run->steps[i];
        bool has_logins = !step->account.off || (step->account.left && !step->account.logged_out);
        step->person = ldap_person_find(everyone, step->account.id);
        active += has_logins;
        missing += has_logins && step->person == NULL;
    }
    bool many = missing > LEAVERS_MAX && missing * 100 > active * LEAVERS_PERCENT_MAX;
    run->held = !run->force && (many || everyone->people_count == 0);
    if (run->held && missing > 0)
        run->why =
            task_format(task,
                        "%zu of %zu people are missing from the directory, so their accounts are "
                        "suspended until they return. If they have left, run `parley ldap sync "
                        "--force` to end their sessions for good",
                        missing, active)
                .data;
    return 0;
}

/* Compare the accounts with the directory. Move the steps that change something to the start of
 * run->steps. */
static int compare(struct task *task, struct sync_run *run, const struct ldap_request *everyone)
{
    for (size_t i = 0; i < run->accounts_count; i++) {
        if (i % COMPARE_ACCOUNTS == 0 && pause_or_cancel(task, run) != 0) return ERR_CANCELED;
        struct sync_step step = run->steps[i];
        plan_step(run, &step);
        /* Leaving a channel can cost a role and the history, so a missing person keeps their groups
         * until an earlier sync has deactivated them, and that needs no confirmation. */
        if (!step.account.off || (step.changes & CHANGE_ACTIVATE) ||
            (step.person == NULL && run->held))
            group_sync_add(task, &run->groups, everyone, step.person, slice_str(step.account.user));
        if (step.changes == 0) continue;
        run->steps[i] = run->steps[run->steps_count];
        run->steps[run->steps_count++] = step;
    }
    if (run->steps_count > 0)
        qsort(run->steps, run->steps_count, sizeof(*run->steps), compare_steps);
    group_sync_compare(task, &run->groups, everyone);
    return 0;
}

static const char *server_failure(struct task *task, const char *why)
{
    return task_format(task, "%s. Run `parley doctor ldap`", why).data;
}

bool sync_plan(struct task *task, struct sync_run *run)
{
    struct ldap_request everyone = {.settings = run->settings, .stop = run->stop};
    run->started_ms = env_wall_ms(task->env);
    int err = read_accounts(task, run);
    if (err == 0) err = group_sync_begin(task, &run->groups, &everyone);
    if (err == 0 && !ldap_ask(task, &everyone)) {
        run->why = server_failure(
            task,
            task_format(task, "%s. LDAP users are locked out a day after the last sync that worked",
                        everyone.why)
                .data);
        return false;
    }
    run->people_count = everyone.people_count;
    run->server = everyone.server;
    if (err == 0) err = find_people(task, run, &everyone);
    if (err == 0) err = compare(task, run, &everyone);
    if (ldap_first_doubt(&everyone) != NULL) {
        const char *held = run->why;
        run->why = server_failure(task, ldap_first_doubt(&everyone));
        if (held != NULL) add_reason(task, run, held);
    }
    if (err != 0) run->why = task_format(task, "cannot read the accounts: %s", err_text(err)).data;
    return err == 0;
}

/* ---- applying the plan ---- */

/* Only the first failure is reported. */
static void fail_apply(struct task *task, struct sync_run *run, const char *why)
{
    if (!run->apply_failed) add_reason(task, run, why);
    run->apply_failed = true;
}

/* Apply one step. A paged LDAP search can miss an entry that moves during the search. So look up a
 * missing user again before deactivating them or logging them out. */
static int apply_step(struct task *task, struct sync_run *run, struct sync_step *step)
{
    const struct managed_entry entry = step_entry(run, step);
    const struct task_block *mark = task_mark(task);
    struct ldap_request again = {.settings = run->settings,
                                 .question = ASK_BY_ID,
                                 .value = step->account.id,
                                 .stop = run->stop,
                                 .server = run->server};
    if ((step->changes & CHANGES_OF_LEAVER) && !ldap_ask(task, &again)) {
        fail_apply(task, run, server_failure(task, again.why));
        return ERR_IO;
    }
    int err = again.people_count > 0
                  ? ERR_REJECTED
                  : managed_update(task, &step->account, &entry, MANAGED_BY_LDAP);
    task_free_since(task, mark);
    step->done = err == 0;
    /* Record a failure but continue, so that the other departed users are still deactivated. */
    if (err != 0 && err != ERR_REJECTED && !run->apply_failed)
        fail_apply(
            task, run,
            task_format(task, "cannot update %s: %s", step->account.user, err_text(err)).data);
    return 0;
}

/* Renew the leases, unless somebody who is missing has not been suspended. */
static int renew_leases(struct task *task, struct sync_run *run)
{
    int err = 0;
    for (const struct sync_step *step = run->steps;
         step < run->steps + run->accounts_count && err == 0; step++) {
        const struct managed_entry entry = step_entry(run, step);
        if ((step->changes & CHANGE_DEACTIVATE) && !step->done &&
            (run->apply_failed || run->unfinished))
            return 0;
        if (step->done || !managed_needs_confirming(&step->account, &entry)) continue;
        const struct task_block *mark = task_mark(task);
        err = run->stop != NULL && *run->stop ? ERR_CANCELED
                                              : managed_confirm(task, &step->account, &entry);
        task_free_since(task, mark);
        if (err == ERR_REJECTED) err = 0;
    }
    return err != 0 ? err : lease_renew_all(task, LEASE_LDAP, run->started_ms);
}

void sync_apply(struct task *task, struct sync_run *run)
{
    uint64_t holder = env_random(task->env), start_ms = env_now_ms(task->env), renew_ms = 0;
    struct db_lock lease = {0};
    int err = 0;
    for (size_t i = 0; i < run->steps_count && err == 0; i++) {
        uint64_t now_ms = env_now_ms(task->env);
        run->unfinished = run->budget_ms > 0 && now_ms - start_ms > run->budget_ms;
        if (run->unfinished) break;
        if (now_ms >= renew_ms) {
            renew_ms = now_ms + DB_LOCK_MS / 4;
            err = db_lock(task, slice_str(LOCK_LDAP), (struct slice){&holder, sizeof(holder)},
                          &lease);
        }
        if (err == 0) err = pause_or_cancel(task, run);
        if (err == 0) err = apply_step(task, run, &run->steps[i]);
    }
    db_unlock(task, &lease, 0);
    if (err == 0) err = renew_leases(task, run);
    if (err == 0)
        err = group_sync_apply(task, &run->groups, MANAGED_BY_LDAP);
    else
        run->groups.count = 0;
    if (err != 0)
        fail_apply(
            task, run,
            err == ERR_BUSY ? "another sync is running: try again in a minute" : err_text(err));
}

int sync_report(struct task *task, const struct sync_run *run)
{
    if (run->why == NULL) return health_report_clear(task, REPORT_LDAP_SYNC);
    return health_report(task, REPORT_LDAP_SYNC, json_pack("{s:s}", "text", run->why));
}
