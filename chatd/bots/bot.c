/* chatd/bots/bot.c -- see bot.h. */
#include "chatd/bots/bot.h"

#include <stdio.h>

#include "chatd/accounts/account.h"
#include "chatd/accounts/browser_session.h"
#include "chatd/db/roster.h"

#include "chatd/bots/action_server.h"
#include "chatd/bots/command.h"
#include "chatd/bots/integration.h"
#include "chatd/bots/membership.h"
#include "chatd/db/audit.h"
#include "chatd/db/directory.h"
#include "chatd/db/rank.h"
#include "chatd/db/user_codec.h"
#include "chatd/live/key_logins.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

enum { DAY_MS = 24 * 3600 * 1000 };

const char *const TOKEN_SCOPE_NAMES[SCOPES] = {"all", "post"};

static bool is_limited(struct token_limits limits)
{
    return limits.scope != SCOPE_ALL || limits.days != 0;
}

bool token_limits_supported(struct task *task, struct token_limits limits)
{
    return !is_limited(limits) || client_level(task->client) >= LEVEL_TOKEN_LIMITS;
}

int bot_read_limits(struct task *task, struct bot *bot)
{
    struct slice stream = db_name(task, USER_STREAM, bot->id), tokens;
    struct item_view item;
    struct device_value token = {0};
    int err = db_get(task, stream, slice_str(USER_TOKEN_LIMITS), &item);
    if (err != 0 || item.version == 0) return err;
    struct reader r = reader_of(item.value);
    bot->limits.scope = (enum token_scope)read_bounded(&r, SCOPES - 1);
    bot->limits.days = (uint32_t)read_bounded(&r, TOKEN_DAYS_MAX);
    err = r.failed ? ERR_CORRUPT : db_list(task, stream, slice_str(USER_BROWSER), 1, &tokens);
    if (err == 0 && next_item(&tokens, &item)) err = device_decode(item.value, &token);
    bot->until_ms = token.until_ms;
    return err;
}

static void put_limits(struct db_txn *txn, struct token_limits limits)
{
    struct buf *value = task_buf(txn->task);
    if (is_limited(limits)) {
        buf_varint(value, limits.scope);
        buf_varint(value, limits.days);
    }
    db_set_or_drop(txn, slice_str(USER_TOKEN_LIMITS), buf_bytes(value));
}

/* Make a secret, and set bot->token to `id` followed by that secret. */
static void make_token(struct task *task, struct bot *bot, struct slice id,
                       char hash[SECRET_HASH_BYTES + 1])
{
    char secret[SECRET_BYTES + 1];
    secret_make(secret);
    secret_hash(slice_str(secret), hash);
    bot->token = task_format(task, "%.*s.%s", (int)id.len, (const char *)id.data, secret);
}

static void put_token(struct db_txn *txn, struct bot *bot)
{
    struct task *task = txn->task;
    struct buf *value = task_buf(task);
    char hash[SECRET_HASH_BYTES + 1];
    int64_t now_ms = env_wall_ms(task->env);
    make_token(task, bot, bot->id, hash);
    bot->until_ms = bot->limits.days == 0 ? 0 : now_ms + (int64_t)bot->limits.days * DAY_MS;
    device_encode(&(struct device_value){.last_ms = now_ms,
                                         .first_ms = now_ms,
                                         .until_ms = bot->until_ms,
                                         .post_only = bot->limits.scope == SCOPE_POST},
                  value);
    db_set(txn, db_name(task, USER_BROWSER, slice_str(hash)), buf_bytes(value));
    put_limits(txn, bot->limits);
}

/* Store `hook` with a new URL. */
static void put_url(struct db_txn *txn, struct bot *bot, struct stored_hook hook)
{
    struct buf *value = task_secret_buf(txn->task);
    char hash[SECRET_HASH_BYTES + 1];
    make_token(txn->task, bot, slice_from(bot->id, strlen(BOT_ID)), hash);
    hook.hash = slice_str(hash);
    stored_hook_encode(&hook, value);
    db_set(txn, slice_str(USER_HOOK), buf_bytes(value));
}

/* The webhook keeps its group, format and signing secret. Returns ERR_NOT_FOUND if there is none.
 */
static int replace_url(struct db_txn *txn, struct bot *bot)
{
    struct item_view item;
    struct stored_hook hook;
    int err = db_get(txn->task, txn->txn.stream, slice_str(USER_HOOK), &item);
    if (err == 0) err = item.version == 0 ? ERR_NOT_FOUND : stored_hook_decode(item.value, &hook);
    if (err == 0) put_url(txn, bot, hook);
    return err;
}

/* USER_HOOK also names the webhook's group, so it stays, with a secret that nobody learns. */
int bot_revoke_url(struct db_txn *txn)
{
    int err =
        replace_url(txn, &(struct bot){.id = slice_from(txn->txn.stream, strlen(USER_STREAM))});
    return err == ERR_NOT_FOUND ? 0 : err;
}

static void put_owner(struct db_txn *txn, struct slice owner)
{
    struct buf *value = task_buf(txn->task);
    bot_owner_encode(owner, env_wall_ms(txn->task->env), value);
    db_set(txn, slice_str(USER_BOT), buf_bytes(value));
}

/* The value is the user in whose name the bot would leave its groups. */
static struct intent setup_intent(struct task *task, const struct bot *bot)
{
    return (struct intent){&BOT_SETUP_INTENT, db_name(task, USER_STREAM, bot->id),
                           .value = bot->owner.len > 0 ? bot->owner : slice_str("operator")};
}

int bot_create(struct task *task, struct bot *bot)
{
    char random[ACCOUNT_ID_BYTES + 1];
    account_id(slice_str(""), random);
    bot->id = task_format(task, BOT_ID "%s", random + 1);

    struct db_txn *txn = db_txn(task, db_name(task, USER_STREAM, bot->id));
    /* Number the transaction, so that the log client can safely retry it. */
    txn->txn.producer = bot->id;
    txn->txn.n = 1;
    db_if_absent(txn, slice_str(USER_BOT));
    put_owner(txn, bot->owner);
    db_set(txn, slice_str(USER_NAME), bot->name);
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    if (bot->format == HOOK_GITHUB) {
        char *secret = (char *)buf_grow(task_secret_buf(task), SECRET_BYTES + 1);
        secret_make(secret);
        bot->secret = slice_str(secret);
    }
    if (bot->chat.len == 0)
        put_token(txn, bot);
    else
        put_url(
            txn, bot,
            (struct stored_hook){.chat = bot->chat, .format = bot->format, .secret = bot->secret});
    if (bot->mentions) db_set(txn, slice_str(USER_HOOK_MENTIONS), slice_str(VALUE_SET));
    if (bot->provisional) intent_record(txn, setup_intent(task, bot));
    return intent_commit(txn, (struct intent){.kind = &DIRECTORY_INTENT});
}

/* Start a transaction that applies only to a bot that has not been removed. */
static struct db_txn *active_bot_txn(struct task *task, struct slice id)
{
    struct db_txn *txn = db_txn(task, db_name(task, USER_STREAM, id));
    db_if_present(txn, slice_str(USER_BOT));
    db_if_absent(txn, slice_str(USER_OFF));
    return txn;
}

static int commit_and_revoke_tokens(struct db_txn *txn)
{
    return browser_log_out(txn, (struct browser_filter){.devices = &DEVICE_REMOVAL_INTENT});
}

int bot_renew(struct task *task, struct bot *bot)
{
    struct db_txn *txn = active_bot_txn(task, bot->id);
    put_token(txn, bot);
    return commit_and_revoke_tokens(txn);
}

int bot_adopt(struct task *task, struct bot *bot)
{
    struct db_txn *txn = active_bot_txn(task, bot->id);
    if (bot->chat.len > 0) {
        int err = replace_url(txn, bot);
        if (err != 0) return err;
    } else {
        db_if_absent(txn, slice_str(USER_HOOK));
        put_token(txn, bot);
    }
    put_owner(txn, bot->owner);
    return commit_and_revoke_tokens(txn);
}

int bot_transfer(struct task *task, const struct bot *bot)
{
    struct db_txn *txn = active_bot_txn(task, bot->id);
    put_owner(txn, bot->owner);
    return commit_and_revoke_tokens(txn);
}

/* Delete the bot's URLs and secrets. An outgoing webhook is deleted by its relay. */
static int drop_integrations(struct task *task, struct slice id)
{
    struct action_server server;
    struct item_view app;
    struct slice app_key = db_name(task, HOOKS_APP, id);
    int err = commands_drop(task, id);
    if (err == 0) err = action_server_read(task, id, &server);
    if (err == 0) err = db_get(task, slice_str(HOOKS_STREAM), app_key, &app);
    if (err != 0 || (server.url.len == 0 && app.version == 0)) return err;
    struct db_txn *txn = db_txn(task, slice_str(HOOKS_STREAM));
    if (server.url.len > 0) action_server_put(txn, id, &(struct action_server){0});
    if (app.version != 0) db_drop(txn, app_key);
    return db_commit(txn);
}

/* The value is the user who removed the bot. The bot stays in its direct chats. */
static int finish_removal(struct task *task, const struct intent *intent)
{
    struct slice id = slice_from(intent->stream, strlen(USER_STREAM));
    bool removed = true;
    int err = intent->late ? rank_is_deactivated(task, id, &removed) : 0;
    if (err == 0 && removed) err = bot_leave_groups(task, id, intent->value);
    if (err == 0 && removed) err = drop_integrations(task, id);
    if (err == 0) err = roster_fence_account(task, id);
    return err != 0 ? err : DIRECTORY_INTENT.run(task, intent);
}

const struct intent_kind BOT_REMOVAL_INTENT = {"bot-removal", .run = finish_removal};

/* `txn` comes from active_bot_txn. */
static int commit_removal(struct db_txn *txn, struct slice by)
{
    const struct intent removal = {&BOT_REMOVAL_INTENT, .value = by};
    db_set(txn, slice_str(USER_OFF), db_time(txn->task, env_wall_ms(txn->task->env)));
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    intent_record(txn, removal);
    int err = commit_and_revoke_tokens(txn);
    return err != 0 ? err : intent_finish(txn, removal);
}

static int remove_everywhere(struct task *task, struct slice id, struct slice by)
{
    int err = commit_removal(active_bot_txn(task, id), by);
    if (err != ERR_NOT_FOUND) return err;
    /* A bot that is already deactivated may still be in some groups. */
    err = bot_leave_groups(task, id, by);
    if (err == 0) err = drop_integrations(task, id);
    return err != 0 ? err : roster_fence_account(task, id);
}

static int audit_removal(struct task *task, struct slice id, struct audit **audit)
{
    struct bot_integration found;
    struct item_view member = {0};
    bool removed;
    int err = rank_is_deactivated(task, id, &removed);
    if (err == 0 && removed) return audit_skip(task);
    if (err == 0) err = bot_integration_find(task, id, slice_str(""), &found);
    if (err == 0 && found.removed != NULL)
        err = db_get(task, found.chat, KEY(CHAT_MEMBER, id), &member);
    if (err != 0) return err;
    return member.version != 0 ? audit_open(task, found.removed, found.chat, found.name, audit)
                               : audit_open(task, "bot.remove", id, slice_str(""), audit);
}

int bot_remove(struct task *task, struct slice id, struct slice by)
{
    struct audit *audit = NULL;
    int err = audit_removal(task, id, &audit);
    return err != 0 ? err : audit_close(audit, remove_everywhere(task, id, by));
}

/* An interrupted setup is undone instead of finished, because nobody has received its secrets. */
static int abandon_setup(struct task *task, const struct intent *intent)
{
    struct db_txn *txn = active_bot_txn(task, slice_from(intent->stream, strlen(USER_STREAM)));
    db_if_present(txn, intent_key(task, intent));
    int err = commit_removal(txn, intent->value);
    return err == ERR_NOT_FOUND ? 0 : err;
}

const struct intent_kind BOT_SETUP_INTENT = {"bot-setup", abandon_setup, .grace_ms = 60000};

int bot_settle(struct task *task, const struct bot *bot, int err)
{
    struct intent setup = setup_intent(task, bot);
    if (err == 0) {
        struct db_txn *txn = active_bot_txn(task, bot->id);
        txn->txn.producer = bot->id;
        txn->txn.n = 2;
        db_drop(txn, intent_key(task, &setup));
        err = db_commit(txn);
        if (err == ERR_REJECTED) err = ERR_BUSY;
    }
    if (err != 0 && remove_everywhere(task, bot->id, setup.value) == 0 &&
        intent_load(task, &setup) == 0)
        (void)intent_complete(task, &setup);
    return err;
}

int hooks_count(struct task *task, struct slice prefix, unsigned max, unsigned *count)
{
    struct db_scan *scan = db_scan(task, query_attributes(slice_str(HOOKS_STREAM), prefix, max));
    *count = 0;
    for (struct item_view item; *count < max && db_next_item(scan, &item);)
        ++*count;
    return scan->err;
}

bool hook_parse(struct slice text, char id[BOT_ID_BYTES + 1], char hash[SECRET_HASH_BYTES + 1])
{
    const size_t random_bytes = BOT_ID_BYTES - strlen(BOT_ID);
    const char *random = text.data;
    if (text.len != random_bytes + 1 + SECRET_BYTES || random[random_bytes] != '.') return false;
    snprintf(id, BOT_ID_BYTES + 1, BOT_ID "%.*s", (int)random_bytes, random);
    secret_hash(slice_from(text, random_bytes + 1), hash);
    return id_valid(slice_str(id));
}
