/* chatd/db/outbox/intent.c -- see intent.h. */
#include "chatd/db/outbox/intent.h"

struct slice intent_key(struct task *task, const struct intent *intent)
{
    return db_name(task, task_format(task, INTENT_KEY "%s/", intent->kind->name).data,
                   intent->subject);
}

void intent_record(struct db_txn *txn, struct intent intent)
{
    CHECK(chat_parse(txn->txn.stream, NULL, NULL) == CHAT_INVALID);
    struct slice key = intent_key(txn->task, &intent);
    db_set(txn, key, intent.value);
    db_append(txn, (struct txn_record){.kind = INTENT_RECORDED, .payload = key});
}

int intent_finish(const struct db_txn *txn, struct intent intent)
{
    intent.stream = txn->txn.stream;
    intent.version = intent_version(txn);
    int err = txn->task->scheduler->stopped ? ERR_CANCELED : intent.kind->run(txn->task, &intent);
    if (err != 0) return intent.kind->may_lag ? 0 : ERR_UNKNOWN;
    (void)intent_complete(txn->task, &intent); /* After a failure, the job deletes it. */
    return 0;
}

int intent_commit(struct db_txn *txn, struct intent intent)
{
    intent_record(txn, intent);
    int err = db_commit(txn);
    return err != 0 ? err : intent_finish(txn, intent);
}

int intent_resume(struct task *task, struct intent intent)
{
    int err = intent_load(task, &intent);
    if (err == 0) err = intent.kind->run(task, &intent);
    if (err == 0) (void)intent_complete(task, &intent);
    return err;
}

int intent_load(struct task *task, struct intent *intent)
{
    struct item_view item;
    int err = db_get(task, intent->stream, intent_key(task, intent), &item);
    intent->version = item.version;
    intent->value = item.value;
    return err;
}

int intent_complete(struct task *task, const struct intent *intent)
{
    if (intent->version == 0) return 0;
    struct db_txn *txn = db_txn(task, intent->stream);
    struct slice key = intent_key(task, intent);
    db_if_version(txn, key, intent->version);
    db_drop(txn, key);
    int err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}
