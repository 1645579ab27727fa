/* chatd/accounts/steps.c -- see steps.h. */
#include "chatd/accounts/steps.h"

#include "chatd/rpc/form.h"

struct step {
    union {
        struct proof proof;
        struct password_job job;
        struct login_claim claim;
        struct account_entry entry;
        struct invite_use use;
    };
    struct rpc *rpc;
    struct task *task;
};

static struct step *step_new(struct task *task, void (*cleanup)(void *))
{
    struct step *step = task_alloc_with(task, sizeof(*step), cleanup);
    step->task = task;
    return step;
}

static void wake(void *step, int err)
{
    task_wake(((struct step *)step)->task, err);
}

static void proved(struct proof *proof, const struct fault *fault)
{
    wake(proof, fault == NULL ? 0 : rpc_refuse(((struct step *)proof)->rpc, *fault));
}

int step_reauthenticate(struct rpc *rpc, struct slice browser, struct slice old, struct db_txn *txn)
{
    struct step *step = step_new(rpc->task, NULL);
    step->rpc = rpc;
    step->proof.done = proved;
    proof_ask(&step->proof, rpc->worker, rpc->user, browser, old);
    int err = task_wait(rpc->task);
    db_check(txn, step->proof.still);
    return err;
}

static void hashed(struct password_job *job, bool good)
{
    wake(job, good ? 0 : ERR_BUSY);
}

int step_hash(struct rpc *rpc, struct slice payer, struct slice password, struct slice *hash)
{
    struct step *step = step_new(rpc->task, NULL);
    step->job.done = hashed;
    int err = password_hash(&step->job, rpc->worker, payer, password);
    if (err == 0) err = task_wait(rpc->task);
    *hash = slice_str(step->job.hash);
    return err;
}

static void claimed(struct login_claim *claim, int err)
{
    wake(claim, err);
}

int step_claim(struct task *task, struct slice login, struct slice stream, struct slice user)
{
    struct step *step = step_new(task, NULL);
    step->claim.done = claimed;
    login_claim(&step->claim, task->client, task->env, login, stream, user);
    return task_wait(task);
}

static void entered(struct account_entry *entry, int err)
{
    wake(entry, err);
}

int step_log_out_others(struct db_txn *txn, struct slice user, struct slice browser)
{
    struct task *task = txn->task;
    struct account_with with = {txn->txn.checks, txn->txn.sets, txn->txn.checks_count,
                                txn->txn.sets_count};
    struct account_entry *entry = &step_new(task, NULL)->entry;
    *entry = (struct account_entry){.done = entered, .with = &with, .alone = true};
    account_leave(entry, task->client, task->env, user, slice_str(""), browser);
    return task_wait(task);
}

static void used(struct invite_use *use, int err)
{
    wake(use, err);
}

static void use_free(void *use)
{
    invite_end(use);
}

int step_find_invite(struct task *task, struct slice code, struct invite_use **use)
{
    *use = &step_new(task, use_free)->use;
    (*use)->done = used;
    invite_look(*use, task->client, task->env, code);
    return task_wait(task);
}

int step_use_invite(struct invite_use *use, struct slice user)
{
    invite_take(use, user);
    return task_wait(((struct step *)use)->task);
}

int step_create(struct task *task, const struct account *account)
{
    struct account_entry *entry = &step_new(task, NULL)->entry;
    entry->done = entered;
    account_make(entry, task->client, task->env, account);
    return task_wait(task);
}

int step_log_in(struct rpc *rpc, struct slice user, const char *how, struct slice *cookie)
{
    struct account_entry *entry = &step_new(rpc->task, NULL)->entry;
    char agent[AGENT_BYTES_MAX + 1];
    form_agent(rpc->http->agent, agent);
    *entry = (struct account_entry){.done = entered, .how = how, .address = rpc->address};
    account_enter(entry, rpc->task->client, rpc->task->env, user, slice_str(agent));
    int err = task_wait(rpc->task);
    *cookie = slice_str(entry->cookie);
    return err;
}
