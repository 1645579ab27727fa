/* chatd/health/accounts.c -- see accounts.h. */
#include "chatd/health/accounts.h"

#include "chatd/admin/people.h"
#include "chatd/bots/ownership.h"
#include "chatd/db/group_state.h"
#include "chatd/db/roster.h"
#include "chatd/health/checks.h"
#include "chatd/live/permit.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum {
    PAUSE_MS = 20, /* After each bot, and after each page of people. */
    BOTS_MAX = 64, /* In the report. */
    BOT_NAME_BYTES_MAX = 80,
    FAILING_MS = 3 * 60000, /* A receiver that is only restarting is not worth a warning. */
    PAGES_PER_RUN = 20,
    DAY_MS = 24 * 3600 * 1000,
};

/* Store `found` as a report, or clear the report if `found` is NULL. An unchanged report is
 * rewritten only to keep it from expiring. */
static int update_report(struct task *task, const char *kind, json_t *found)
{
    json_t *old;
    if (found == NULL) return health_report_clear(task, kind);
    int err = health_report_read(task, kind, &old);
    if (err != 0 || (json_equal(json_object_get(old, "found"), found) &&
                     env_wall_ms(task->env) - health_number(old, "time_ms") < DAY_MS))
        return err;
    return health_report(task, kind, json_pack("{s:O}", "found", found));
}

/* ---- bots ---- */

/* Users choose the names of bots, so make this one safe to show as inline code. */
static const char *quotable(struct task *task, struct slice name)
{
    if (name.len > BOT_NAME_BYTES_MAX) name.len = BOT_NAME_BYTES_MAX;
    name.len = utf8_valid_bytes(name);
    uint8_t *text = task_alloc(task, name.len + 1);
    for (size_t i = 0; i < name.len; i++) {
        uint8_t byte = ((const uint8_t *)name.data)[i];
        text[i] = byte < ' ' || byte == '`' ? ' ' : byte;
    }
    return (const char *)text;
}

/* Post a message to a webhook's channel, as `parley chat post` does. */
static void notify_channel(struct task *task, struct slice chat, const char *name)
{
    struct db_txn *txn = db_txn(task, chat);
    struct buf *body = task_buf(task), *payload = task_buf(task);
    out_object(body);
    out_key_string(
        body, "text",
        task_format(task,
                    "The integration `%s` is suspended, because its owner lost access. An "
                    "administrator can resume it with \"Take ownership\". For an incoming webhook, "
                    "that takes an admin of this channel instead.",
                    name));
    out_object_end(body);
    notice_encode(payload, slice_str("operator"), buf_bytes(body));
    db_if_present(txn, slice_str(CHAT_KIND));
    roster_if_plain(txn);
    group_if_not_archived(txn);
    db_append(txn, (struct txn_record){
                       .kind = EVENT_MSG, .flags = RECORD_COUNTED, .payload = buf_bytes(payload)});
    (void)!db_commit(txn);
}

/* If the bot is suspended, add its name to `names`, and a webhook's channel to `chats`. */
static int check_bot(struct task *task, struct worker *worker, struct slice id, json_t *names,
                     json_t *chats)
{
    struct permit *permit = task_alloc(task, sizeof(*permit));
    struct slice stream = db_name(task, USER_STREAM, id);
    struct ownership found;
    struct item_view item;
    int err = permit_await(task, permit, worker, id);
    if (err != 0 && err != ERR_PERM) return err;
    if (permit->owner.id[0] == '\0') return 0;
    err = ownership_read(task, id, permit, &found);
    if (err != 0 || !found.suspended) return err;
    struct slice chat = found.chat;
    if (chat.len > 0) {
        err = db_get(task, chat, db_name(task, CHAT_MEMBER, id), &item);
        if (err != 0 || item.version == 0) return err; /* It was removed from its channel. */
        json_object_setn_new(chats, id.data, id.len, json_stringn(chat.data, chat.len));
    }
    if (err == 0) err = db_get(task, stream, slice_str(USER_NAME), &item);
    if (err == 0)
        json_object_setn_new(names, id.data, id.len, json_string(quotable(task, item.value)));
    return err;
}

static void scan_bots(struct task *task, struct worker *worker)
{
    json_t *names = db_json(task, json_object()), *chats = db_json(task, json_object()), *old,
           *chat;
    struct db_scan *scan = db_scan(
        task, query_attributes(slice_str(DIRECTORY_PEOPLE),
                               slice_str(DIRECTORY_SUBJECT USER_STREAM BOT_ID), PAGE_PEOPLE));
    const struct task_block *mark = task_mark(task);
    for (struct item_view item; json_object_size(names) < BOTS_MAX && db_next_item(scan, &item);) {
        struct slice bot = slice_from(item.key, strlen(DIRECTORY_SUBJECT USER_STREAM));
        if (id_valid(bot) && check_bot(task, worker, bot, names, chats) != 0) return;
        if (task_sleep(task, PAUSE_MS) != 0) return;
        task_free_since(task, mark);
    }
    if (scan->err != 0 || health_report_read(task, REPORT_SUSPENDED_BOTS, &old) != 0 ||
        update_report(task, REPORT_SUSPENDED_BOTS, json_object_size(names) > 0 ? names : NULL) != 0)
        return;
    if (worker->front->config->no_health_messages) return;
    const char *id;
    json_object_foreach(chats, id, chat)
    {
        if (json_object_get(json_object_get(old, "found"), id) == NULL)
            notify_channel(task, slice_str(json_string_value(chat)),
                           json_string_value(json_object_get(names, id)));
    }
}

static void scan_webhooks(struct task *task)
{
    json_t *failing, *found = db_json(task, json_object()), *webhook;
    const char *id;
    if (relays_failing(task, FAILING_MS, &failing) != 0) return;
    json_object_foreach(failing, id, webhook)
    {
        struct item_view name;
        if (json_object_size(found) == BOTS_MAX) break;
        if (db_get(task, KEY(USER_STREAM, json_member_slice(webhook, "bot")), slice_str(USER_NAME),
                   &name) != 0)
            return;
        json_object_set_new(webhook, "name", json_string(quotable(task, name.value)));
        json_object_set(found, id, webhook);
    }
    (void)!update_report(task, REPORT_FAILING_WEBHOOKS, json_object_size(found) > 0 ? found : NULL);
}

/* ---- LDAP ---- */

static void note_person(void *found, const struct person_view *person)
{
    (void)person;
    *(bool *)found = true;
}

/* Look for one active LDAP account. An organization that has none is scanned over several runs, and
 * then only once a day. */
static void scan_people(struct task *task, struct account_scan *scan)
{
    const struct txn_check checks[] = {{.kind = TXN_IF_PRESENT, .key = slice_str(USER_MANAGED)},
                                       {.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)}};
    const struct people_query wanted = {.words = "",
                                        .after = scan->after,
                                        .limit = PAGE_PEOPLE,
                                        .scan_max = PAGE_PEOPLE,
                                        .no_bots = true,
                                        .checks = checks,
                                        .checks_count = ARRAY_COUNT(checks)};
    const struct task_block *mark = task_mark(task);
    for (unsigned i = 0; i < PAGES_PER_RUN && task_sleep(task, PAUSE_MS) == 0; i++) {
        char next[DIRECTORY_KEY_BYTES + 1];
        bool found = false;
        if (people_list(task, &wanted, note_person, &found, next) != 0) return;
        task_free_since(task, mark);
        if (!found) memcpy(scan->after, next, sizeof(next));
        if (!found && next[0] != '\0') continue;
        if (update_report(task, REPORT_LDAP_ACCOUNTS, found ? json_true() : NULL) == 0 && !found)
            scan->due_ms = env_now_ms(task->env) + DAY_MS;
        return;
    }
}

void account_scan_run(struct task *task, struct worker *worker, struct account_scan *scan,
                      bool lacks_ldap)
{
    if (task->scheduler->stopped) return;
    if (!lacks_ldap)
        *scan = (struct account_scan){0};
    else if (env_now_ms(task->env) >= scan->due_ms)
        scan_people(task, scan);
    scan_webhooks(task);
    scan_bots(task, worker);
}
