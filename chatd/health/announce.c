/* chatd/health/announce.c -- see announce.h. */
#include "chatd/health/announce.h"

#include <inttypes.h>

#include "chatd/accounts/email.h"
#include "chatd/admin/people.h"
#include "chatd/bots/bot.h"
#include "chatd/bots/incoming.h"
#include "chatd/db/rank.h"
#include "chatd/rpc/rpc.h"
#include "log/base/bytes.h"

enum {
    RELIST_MS = 3600 * 1000,
    DETAILS_BYTES_MAX = 8000, /* Leaves space in the message for the conditions' titles. */
    ATTRIBUTES_MAX = 256,
};

/* Every recorded announcement rewrites this attribute, and nothing else does. Its prefix lets one
 * query read it together with the announced conditions. */
#define LAST_ANNOUNCEMENT HEALTH_ANNOUNCED "_last"

static bool has(condition_set set, unsigned id)
{
    return (set >> id & 1) != 0;
}

static struct slice announced_key(struct task *task, unsigned id)
{
    return db_name(task, HEALTH_ANNOUNCED, slice_str(CONDITIONS[id].name));
}

int announcer_load(struct task *task, struct announcer *announcer)
{
    struct slice rows;
    int err =
        db_list(task, slice_str(HEALTH_STREAM), slice_str(HEALTH_ANNOUNCED), ATTRIBUTES_MAX, &rows);
    if (err != 0) return err;
    condition_set posted = 0;
    for (unsigned id = 0; id < CONDITIONS_COUNT; id++)
        if (find_item(rows, announced_key(task, id)).version != 0) posted |= (condition_set)1 << id;
    /* If another front-end has announced a change, it has also sent the emails, so update `mailed`
     * too. */
    condition_set changed = announcer->loaded ? posted ^ announcer->posted : ~(condition_set)0;
    announcer->mailed = (announcer->mailed & ~changed) | (posted & changed);
    announcer->posted = posted;
    announcer->posted_version = find_item(rows, slice_str(LAST_ANNOUNCEMENT)).version;
    announcer->loaded = true;
    return 0;
}

/* ---- recipients ---- */

struct admin_list {
    unsigned count;
    struct announce_recipient admins[ANNOUNCE_ADMINS_MAX];
};

static void add_admin(void *arg, const struct person_view *person)
{
    struct admin_list *list = arg;
    if (list->count < ANNOUNCE_ADMINS_MAX)
        memcpy(list->admins[list->count++].user, person->id, sizeof(person->id));
}

static int list_admins(struct task *task, struct announcer *announcer)
{
    const struct txn_check checks[] = {
        {TXN_IF_EQUALS, slice_str(USER_RANK), .value = slice_str(RANK_ADMIN)},
        {.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)}};
    const struct people_query wanted = {.words = "",
                                        .after = "",
                                        .limit = ANNOUNCE_ADMINS_MAX,
                                        .no_bots = true,
                                        .list = DIRECTORY_ADMINS,
                                        .checks = checks,
                                        .checks_count = ARRAY_COUNT(checks)};
    struct admin_list *list = task_alloc(task, sizeof(*list));
    char next[DIRECTORY_KEY_BYTES + 1];
    int err = people_list(task, &wanted, add_admin, list, next);
    for (struct announce_recipient *admin = list->admins;
         admin < list->admins + list->count && err == 0; admin++) {
        struct slice rows;
        err = db_list(task, db_name(task, USER_STREAM, slice_str(admin->user)),
                      slice_str(LOGIN_STREAMS), ATTRIBUTES_MAX, &rows);
        struct slice address = err == 0 ? email_address(rows) : slice_str("");
        if (address.len > 0 && address.len < sizeof(admin->address))
            memcpy(admin->address, address.data, address.len);
    }
    if (err != 0) return err;
    memcpy(announcer->admins, list->admins, sizeof(list->admins));
    announcer->admins_count = list->count;
    announcer->listed_ms = env_now_ms(task->env);
    return 0;
}

/* ---- formatting an announcement ---- */

struct details {
    enum condition_id id;
    struct buf *text;
};

static void add_detail(void *arg, enum condition_id id, unsigned node, const char *text)
{
    const struct details *details = arg;
    if (id != details->id || details->text->len > DETAILS_BYTES_MAX) return;
    buf_str(details->text, "- ");
    if (node != 0) buf_printf(details->text, "node %u ", node);
    buf_printf(details->text, "%s\n", text);
}

static struct slice describe(struct task *task, const struct health_facts *facts,
                             condition_set before, condition_set current)
{
    struct buf *text = task_buf(task);
    for (enum condition_id id = 0; id < CONDITIONS_COUNT; id++) {
        if (has(before, id) == has(current, id)) continue;
        const char *kind = !has(current, id)                        ? "Resolved"
                           : CONDITIONS[id].flags & CONDITION_FAULT ? "Error"
                                                                    : "Warning";
        buf_printf(text, "%s%s: %s.\n", text->len > 0 ? "\n" : "", kind, CONDITIONS[id].title);
        if (has(current, id)) conditions_check(facts, add_detail, &(struct details){id, text});
    }
    return buf_bytes(text);
}

/* ---- delivery ---- */

static void send_emails(struct task *task, struct announcer *announcer,
                        const struct health_facts *facts, condition_set current)
{
    struct worker *worker = announcer->worker;
    struct email email = {.subject = current & ~announcer->mailed ? "Parley needs attention"
                                                                  : "A Parley problem is resolved",
                          .text = describe(task, facts, announcer->mailed, current)};
    if (worker->stop.under_way || email_queue_full(worker, slice_str(""))) return;
    announcer->mailed = current;
    for (unsigned i = 0; i < announcer->admins_count; i++) {
        email.user = slice_str(announcer->admins[i].user);
        email.to = slice_str(announcer->admins[i].address);
        email.id = env_random(task->env);
        if (worker->front->config->mail.server != NULL && mail_address_valid(email.to))
            email_post(worker, &email);
    }
}

/* Find the health bot. Create one if there is none, or if an administrator has removed it. */
static int find_bot(struct task *task, struct slice *id)
{
    struct item_view item;
    bool removed = false;
    int err = db_get(task, slice_str(HEALTH_STREAM), slice_str(HEALTH_BOT), &item);
    if (err == 0 && item.version != 0) err = rank_is_deactivated(task, item.value, &removed);
    *id = item.value;
    if (err != 0 || (item.version != 0 && !removed)) return err;
    struct bot bot = {.name = slice_str("Parley health")};
    err = bot_create(task, &bot);
    if (err != 0) return err;
    struct db_txn *txn = db_txn(task, slice_str(HEALTH_STREAM));
    db_set(txn, slice_str(HEALTH_BOT), *id = bot.id);
    return db_commit(txn);
}

/* Send `text` to each administrator as a direct message. The idempotency key consists of `current`
 * and `posted_version`. While both are unchanged, a retry creates no duplicates. */
static int post_to_admins(struct task *task, const struct announcer *announcer, struct slice text,
                          condition_set current)
{
    struct slice bot;
    int err = find_bot(task, &bot);
    for (unsigned i = 0; i < announcer->admins_count && err == 0; i++) {
        char chat[CHAT_BYTES_MAX];
        struct buf *fields = task_buf(task);
        struct slice key =
            task_format(task, "%" PRIx64 ":%" PRIx64, announcer->posted_version, current);
        hook_send_fields(fields, chat_direct(bot, slice_str(announcer->admins[i].user), chat),
                         key.data, text, slice_str(""));
        int status = rpc_call(task, announcer->worker, bot, "send", buf_bytes(fields)).status;
        if (status >= 500 || status == 429) err = ERR_BUSY;
        if (status != 200)
            diag_warn(&announcer->worker->diag, "health", "cannot post to user=%s code=%d",
                      announcer->admins[i].user, status);
    }
    return err;
}

static void post(struct task *task, struct announcer *announcer, const struct health_facts *facts,
                 condition_set current)
{
    struct slice text = describe(task, facts, announcer->posted, current);
    if (post_to_admins(task, announcer, slice_range(text, 0, text.len - 1), current) != 0) return;
    struct db_txn *txn = db_txn(task, slice_str(HEALTH_STREAM));
    for (unsigned id = 0; id < CONDITIONS_COUNT; id++)
        if (has(announcer->posted ^ current, id))
            db_set_or_drop(txn, announced_key(task, id),
                           slice_str(has(current, id) ? VALUE_SET : ""));
    db_set(txn, slice_str(LAST_ANNOUNCEMENT), slice_str(VALUE_SET));
    if (db_commit(txn) != 0) return;
    announcer->posted = current;
    announcer->posted_version = txn->outcome.version;
}

void announcer_update(struct task *task, struct announcer *announcer,
                      const struct health_facts *facts, condition_set current)
{
    bool stale =
        announcer->listed_ms == 0 || env_now_ms(task->env) - announcer->listed_ms > RELIST_MS;
    bool news = current != announcer->posted || current != announcer->mailed;
    bool listed = facts->reports != NULL && (stale || news) && list_admins(task, announcer) == 0;
    /* If there is no administrator yet, postpone the announcement. */
    if (announcer->admins_count == 0) return;
    if (current != announcer->mailed) send_emails(task, announcer, facts, current);
    if (listed && current != announcer->posted) post(task, announcer, facts, current);
}
