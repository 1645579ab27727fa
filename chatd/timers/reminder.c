/* chatd/timers/reminder.c -- see reminder.h. */
#include "chatd/timers/reminder.h"

#include "chatd/db/lists.h"
#include "chatd/db/timers.h"
#include "chatd/proto/out.h"
#include "chatd/slack/body.h"

static int name_bot(struct task *task)
{
    struct db_txn *txn = db_txn(task, db_name(task, USER_STREAM, slice_str(REMINDER_BOT)));
    db_if_absent(txn, slice_str(USER_NAME));
    db_set(txn, slice_str(USER_NAME), slice_str("Reminders"));
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    int err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

/* Create the user's direct chat with the reminder bot. The chat is added to the user's chat list
 * last, so finding it there proves that the other steps are complete. */
static int create_chat(struct task *task, struct slice user, struct slice chat)
{
    const struct slice members[] = {user, slice_str(REMINDER_BOT)};
    int err = name_bot(task);
    if (err != 0) return err;
    struct db_txn *txn = db_txn(task, chat);
    db_if_absent(txn, slice_str(CHAT_KIND));
    db_set(txn, slice_str(CHAT_KIND), slice_str(KIND_DIRECT));
    for (size_t i = 0; i < ARRAY_COUNT(members); i++)
        db_put(txn, (struct txn_set){db_name(task, CHAT_MEMBER, members[i]),
                                     slice_str(role_name(ROLE_MEMBER)), TXN_SET_STAMP});
    err = db_commit(txn);
    if (err != 0 && err != ERR_REJECTED) return err;
    lists_write(task->client, chat, &(struct list_entry){user, {.member = true}, false}, 1,
                task_wake, task);
    return task_wait(task);
}

int reminder_post(struct task *task, struct slice user, struct slice key, struct slice text)
{
    char name[CHAT_BYTES_MAX], producer[PRODUCER_BYTES_MAX];
    struct slice bot = slice_str(REMINDER_BOT), chat = chat_direct(bot, user, name);
    const struct txn_check checks[] = {{TXN_IF_ABSENT, .key = slice_str(USER_ERASED)},
                                       {TXN_IF_PRESENT, .key = db_name(task, USER_CHAT, chat)}};
    struct store_query query = {.kind = STORE_HEAD,
                                .stream = db_name(task, USER_STREAM, user),
                                .checks = checks,
                                .checks_count = ARRAY_COUNT(checks)};
    int err = db_query(task, &query);
    if (err == ERR_REJECTED && query.failed == 0) return 0;
    if (err == ERR_REJECTED || err == ERR_NO_STREAM) err = create_chat(task, user, chat);
    if (err != 0) return err;

    struct buf *body = task_buf(task);
    out_object(body);
    body_write_text(body, text);
    out_key_string(body, REMINDER_OWNER, user);
    out_object_end(body);
    struct db_txn *txn = db_txn(task, chat);
    txn->txn.producer = producer_keyed(producer, bot, key);
    txn->txn.n = 1;
    txn->txn.flags = TXN_ANY_CONTENT;
    db_append(txn, (struct txn_record){
                       .kind = EVENT_MSG, .flags = RECORD_COUNTED, .payload = buf_bytes(body)});
    return db_commit(txn);
}
