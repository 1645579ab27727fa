/* chatd/live/permit.c -- see permit.h. Calls chatd/db/access_rows.c and the log client. */
#include "chatd/live/permit.h"

#include <stdio.h>
#include <stdlib.h>
#include "chatd/db/integrations.h"

#include "chatd/db/access_rows.h"
#include "chatd/worker.h"

enum {
    DAY_MS = 24 * 3600 * 1000,
    OWNERS_MAX = 4, /* The longest chain of bots that own bots. The limit also stops cycles. */
};

static const struct {
    const char *text;
    bool final;
} REFUSALS[] = {
#define X(name, text, final) [REFUSAL_##name] = {text, final},
    REFUSAL_TABLE(X)
#undef X
};

const char *refusal_text(enum refusal refusal)
{
    return REFUSALS[refusal].text;
}

const char *refusal_text_for(enum refusal refusal, struct slice user)
{
    if (refusal == REFUSAL_EXPIRED && id_is_bot(user))
        return "this bot token has expired: `parley bot token` creates a new one";
    if (refusal != REFUSAL_ENDED || !id_is_bot(user)) return refusal_text(refusal);
    return "this bot token was replaced or is incorrect: `parley bot token` creates a new one";
}

bool refusal_final(enum refusal refusal)
{
    return REFUSALS[refusal].final;
}

enum refusal refusal_of_lease(const struct worker *worker, struct lease_expiry end)
{
    static const enum refusal ENDED[] = {[LEASE_GUEST] = REFUSAL_GUEST,
                                         [LEASE_LDAP] = REFUSAL_DIRECTORY,
                                         [LEASE_OIDC] = REFUSAL_PROVIDER};
    if (end.at_ms > env_wall_ms(worker->env)) return REFUSAL_NONE;
    return end.renewable ? REFUSAL_UNCONFIRMED : ENDED[end.source];
}

enum fault_kind refusal_fault(enum refusal refusal, enum fault_kind usual)
{
    /* Clients and timers retry after FAULT_LDAP, so they resume when the directory is back. */
    if (refusal == REFUSAL_UNCONFIRMED) return FAULT_LDAP;
    return refusal == REFUSAL_FACTOR ? FAULT_FACTOR : usual;
}

/* ---- evaluating a user's access rows ---- */

enum refusal permit_revokes(const struct item_view *item, const struct credential *credential,
                            uint64_t version)
{
    bool browser = credential->kind == CREDENTIAL_BROWSER;
    bool cut = slice_equal(item->key, slice_str(USER_CUT));
    struct slice name;
    if (item->dropped) return REFUSAL_NONE;
    if (slice_equal(item->key, slice_str(USER_OFF))) return REFUSAL_OFF;
    if (!browser && credential->kind != CREDENTIAL_TOKEN) return REFUSAL_NONE;
    if (browser && cut && item->version > version) return REFUSAL_CUT;
    if (!browser && (cut || slice_equal(item->key, slice_str(USER_FLOOR))) &&
        credential->issued_ms < access_row_ms(item))
        return REFUSAL_CUT;
    if (key_strip(item->key, USER_REVOKED_DEVICE, &name) &&
        slice_equal(name, slice_str(credential->device)))
        return REFUSAL_DEVICE;
    if (key_strip(item->key, USER_REVOKED_TOKEN, &name) &&
        slice_equal(name, slice_str(credential->mark)))
        return browser ? REFUSAL_ENDED : REFUSAL_TOKEN;
    return REFUSAL_NONE;
}

/* Return when a browser session expires, or 0 for never. Only single sign-on sessions expire. */
static int64_t browser_until_ms(const struct permit *permit, const struct item_view *row)
{
    struct device_value browser;
    if (device_decode(row->value, &browser) != 0) return 1;
    if (browser.token.len == 0) return browser.until_ms;
    return browser.first_ms + (int64_t)permit->state.worker->front->config->oidc.days * DAY_MS;
}

static bool expired(const struct permit *permit, int64_t until_ms)
{
    return until_ms != 0 && until_ms <= env_wall_ms(permit->state.worker->env);
}

static enum refusal check_credential(struct permit *permit)
{
    const struct credential *credential = &permit->credential;
    struct slice rows = buf_bytes(&permit->user.rows);
    struct item_view item, own = {.version = 0};
    bool browser = credential->kind == CREDENTIAL_BROWSER;
    bool signed_in =
        browser && access_row_find(rows, USER_BROWSER, slice_str(credential->mark), &own);
    /* A deactivation also revokes the credential, but clients must learn the cause. */
    if (find_item(rows, slice_str(USER_OFF)).key.len > 0) return REFUSAL_OFF;
    while (next_item(&rows, &item)) {
        enum refusal refusal = permit_revokes(&item, credential, own.version);
        if (refusal != REFUSAL_NONE) return refusal;
    }
    if (!browser) return REFUSAL_NONE;
    if (!signed_in) return REFUSAL_ENDED;
    struct device_value session;
    permit->user.post_only = device_decode(own.value, &session) == 0 && session.post_only;
    if (permit->user.post_only && !credential->accept_post_only) return REFUSAL_POST_ONLY;
    permit->user.until_ms = browser_until_ms(permit, &own);
    return expired(permit, permit->user.until_ms) ? REFUSAL_EXPIRED : REFUSAL_NONE;
}

enum refusal permit_validate(struct worker *worker, const struct credential *credential,
                             struct slice rows)
{
    struct permit permit = {.credential = *credential, .state.worker = worker};
    buf_put(&permit.user.rows, rows.data, rows.len);
    enum refusal refusal = check_credential(&permit);
    permit_end(&permit);
    return refusal;
}

static bool silenced(const struct permit *permit)
{
    struct item_view item = find_item(buf_bytes(&permit->user.rows), slice_str(USER_SILENCE));
    return access_row_ms(&item) > env_wall_ms(permit->state.worker->env);
}

static bool guest(const struct permit *permit)
{
    return find_item(buf_bytes(&permit->user.rows), slice_str(USER_GUEST)).key.len > 0;
}

const char *permit_rank(const struct permit *permit)
{
    return guest(permit) ? RANK_GUEST : permit->user.admin ? RANK_ADMIN : NULL;
}

enum factor_policy factor_policy_of(struct slice value)
{
    if (slice_equal(value, slice_str(FACTOR_EVERYONE))) return FACTOR_FOR_EVERYONE;
    return slice_equal(value, slice_str(FACTOR_ADMINS)) ? FACTOR_FOR_ADMINS : FACTOR_FOR_NOBODY;
}

struct factor_state factor_state_of(struct slice rows, struct slice browser, bool admin)
{
    struct item_view item;
    struct device_value session = {0};
    if (access_row_find(rows, USER_BROWSER, browser, &item))
        (void)!device_decode(item.value, &session);
    return (struct factor_state){.by_password = !session.by_passkey && session.token.len == 0,
                                 .totp = find_item(rows, slice_str(USER_FACTOR)).key.len > 0,
                                 .admin = admin};
}

/* ---- query helpers ---- */

static struct permit *permit_of(struct client_query *query)
{
    return CONTAINER_OF(query, struct permit, state.query);
}

static struct slice permit_stream(const struct permit *permit)
{
    return (struct slice){permit->state.stream, permit->state.stream_len};
}

static struct slice permit_user(const struct permit *permit)
{
    return (struct slice){permit->state.stream + 2, permit->state.stream_len - 2U};
}

static void finish(struct permit *permit, int err)
{
    buf_free(&permit->state.query.query.rows);
    permit->done(permit, err);
}

static void refuse(struct permit *permit, enum refusal refusal)
{
    permit->refusal = refusal;
    finish(permit, ERR_PERM);
}

/* Read the first attribute whose key begins with query.prefix. */
static void read_one(struct permit *permit, struct store_query query,
                     void (*done)(struct client_query *query, int err))
{
    buf_free(&permit->state.query.query.rows);
    if (query.stream.len == 0) query.stream = permit_stream(permit);
    query.kind = STORE_ATTRIBUTES;
    query.limit_count = 1;
    query.limit_bytes = VALUE_BYTES_MAX;
    permit->state.query =
        (struct client_query){.query = query, .deadline_ms = permit->deadline_ms, .done = done};
    client_query(permit->state.worker->client, &permit->state.query);
}

/* The attribute that read_one found; its key is empty if there was none. */
static struct item_view found(const struct client_query *query)
{
    struct slice rows = buf_bytes(&query->query.rows);
    struct item_view item;
    (void)next_item(&rows, &item);
    return item;
}

/* ---- checking chat membership ---- */

static void settings_read(struct client_query *query, int err)
{
    struct item_view item = found(query);
    char *settings =
        slice_equal(item.key, slice_str(CHAT_SETTINGS)) ? mem_string(item.value) : NULL;
    bool history_all = chat_rules_of(settings).history_all;
    free(settings);
    if (err == ERR_NO_STREAM || (err == 0 && !history_all))
        refuse(permit_of(query), REFUSAL_CHAT);
    else
        finish(permit_of(query), err);
}

static void member_read(struct client_query *query, int err)
{
    struct permit *permit = permit_of(query);
    struct item_view item = found(query);
    struct slice user;
    bool member = err == 0 && key_strip(item.key, CHAT_MEMBER, &user) &&
                  slice_equal(user, permit_user(permit)) &&
                  member_decode(item.value, &permit->member) == 0;
    if (err != 0 && err != ERR_NO_STREAM && err != ERR_REJECTED)
        finish(permit, err);
    else if (!member)
        refuse(permit, REFUSAL_CHAT);
    else if (permit->seq != 0 && permit->seq < permit->member.joined)
        read_one(permit,
                 (struct store_query){.stream = permit->chat, .prefix = slice_str(CHAT_SETTINGS)},
                 settings_read);
    else
        finish(permit, 0);
}

static void check_membership(struct permit *permit)
{
    char key[CHAT_KEY_BYTES];
    const struct txn_check kept = {.kind = TXN_IF_NOT_ERASED, .number = permit->seq};
    if (permit->chat.len == 0) {
        finish(permit, 0);
        return;
    }
    read_one(permit,
             (struct store_query){.stream = permit->chat,
                                  .prefix = KEY_IN(key, CHAT_MEMBER, permit_user(permit)),
                                  .checks = &kept,
                                  .checks_count = permit->seq != 0},
             member_read);
}

/* ---- checking a bot's owner ---- */

struct owner_permit {
    struct permit permit;
    struct permit *bot;
};

static void webhook_ban_read(struct client_query *query, int err)
{
    struct permit *permit = permit_of(query);
    if (err != 0 && err != ERR_NO_STREAM)
        finish(permit, err);
    else if (slice_equal(found(query).key, KEY(CHAT_BAN, slice_str(permit->owner.id))))
        refuse(permit, REFUSAL_SUSPENDED);
    else
        check_membership(permit);
}

/* The bot has a webhook URL, and its owner has lost their rights. A slash command is suspended,
 * because its server gets what users type. An incoming webhook keeps working, unless its owner,
 * who knows the URL, could use it to evade a ban. */
static void commands_read(struct client_query *query, int err)
{
    struct permit *permit = permit_of(query);
    enum refusal refusal = permit->refusal;
    permit->refusal = REFUSAL_NONE;
    if (err != 0 && err != ERR_NO_STREAM)
        finish(permit, err);
    else if (commands_include(buf_bytes(&query->query.rows), permit_user(permit)))
        refuse(permit, refusal);
    else
        read_one(permit,
                 (struct store_query){.stream = slice_str(permit->owner.group),
                                      .prefix = KEY(CHAT_BAN, slice_str(permit->owner.id))},
                 webhook_ban_read);
}

/* `refusal` applies if the bot turns out to be a slash command. */
static void check_orphaned_webhook(struct permit *permit, enum refusal refusal)
{
    char prefix[sizeof(HOOKS_COMMAND "/") + CHAT_BYTES_MAX];
    snprintf(prefix, sizeof(prefix), HOOKS_COMMAND "%s/", permit->owner.group);
    buf_free(&permit->state.query.query.rows);
    permit->refusal = refusal;
    permit->state.query = (struct client_query){
        .query = query_attributes(slice_str(HOOKS_STREAM), slice_str(prefix), COMMANDS_MAX),
        .deadline_ms = permit->deadline_ms,
        .done = commands_read};
    client_query(permit->state.worker->client, &permit->state.query);
}

/* A bot that reads messages works only while its owner still has the right to create it. A
 * command's owner must be an admin of its group. Any other bot's owner must be an administrator of
 * the organization. */
static void owner_checked(struct permit *owner, int err)
{
    struct owner_permit *asked = CONTAINER_OF(owner, struct owner_permit, permit);
    struct permit *bot = asked->bot;
    bot->owner.checked = (struct tail_position){owner->state.head.last, owner->state.head.version};
    bool muted = silenced(owner);
    bool entitled = owner->chat.len == 0
                        ? owner->user.admin
                        : owner->member.role >= ROLE_ADMIN && !muted && !guest(owner);
    /* An operator can give a webhook's bot a token too, with which it does read. */
    bool by_url = owner->chat.len > 0 && bot->credential.kind == CREDENTIAL_NONE;
    enum refusal refusal =
        owner->refusal == REFUSAL_UNCONFIRMED ? REFUSAL_UNCONFIRMED : REFUSAL_SUSPENDED;
    if (!by_url) bot->user.leases = owner->user.leases;
    permit_end(owner);
    free(asked);
    if (err != 0 && err != ERR_PERM)
        finish(bot, err);
    else if (err == 0 && entitled)
        check_membership(bot);
    else if (by_url && !muted)
        check_orphaned_webhook(bot, refusal);
    else
        refuse(bot, refusal);
}

static void hook_loaded(struct client_query *query, int err)
{
    struct permit *permit = permit_of(query);
    struct slice mark, chat = {"", 0};
    struct item_view item = found(query);
    if (err == 0 && item.key.len > 0) err = hook_decode(item.value, &mark, &chat);
    if (err != 0) {
        finish(permit, err);
        return;
    }
    struct owner_permit *asked = mem_zero(sizeof(*asked));
    asked->bot = permit;
    asked->permit.done = owner_checked;
    asked->permit.deadline_ms = permit->deadline_ms;
    asked->permit.chat = (struct slice){memcpy(permit->owner.group, chat.data, chat.len), chat.len};
    asked->permit.state.depth = permit->state.depth + 1;
    permit_check(&asked->permit, permit->state.worker, slice_str(permit->owner.id));
}

static void bot_loaded(struct client_query *query, int err)
{
    struct permit *permit = permit_of(query);
    struct item_view item = found(query);
    struct slice owner = {"", 0};
    if (err == 0 && item.key.len > 0) err = bot_owner_decode(item.value, &owner);
    if (err != 0 && err != ERR_NO_STREAM) {
        finish(permit, err);
    } else if (owner.len == 0) {
        check_membership(permit);
    } else if (permit->state.depth == OWNERS_MAX) {
        refuse(permit, REFUSAL_SUSPENDED);
    } else {
        memcpy(permit->owner.id, owner.data, owner.len);
        read_one(permit, (struct store_query){.prefix = slice_str(USER_HOOK)}, hook_loaded);
    }
}

/* ---- the second factor of a browser session ---- */

static void apply_factor_policy(struct permit *permit, enum factor_policy policy)
{
    if (factor_missing(policy, permit->user.factor))
        refuse(permit, REFUSAL_FACTOR);
    else
        check_membership(permit);
}

static void policy_loaded(struct client_query *query, int err)
{
    struct item_view item = found(query);
    bool set = slice_equal(item.key, slice_str(ORG_FACTOR));
    if (err != 0 && err != ERR_NO_STREAM)
        finish(permit_of(query), err);
    else
        apply_factor_policy(permit_of(query),
                            set ? factor_policy_of(item.value) : FACTOR_FOR_NOBODY);
}

/* Check the second-factor policy. A worker that has not cached the policy yet reads it first. */
static void check_factor(struct permit *permit)
{
    const struct org *org = &permit->state.worker->org;
    permit->user.factor = factor_state_of(buf_bytes(&permit->user.rows),
                                          slice_str(permit->credential.mark), permit->user.admin);
    if (org->known || !factor_missing(FACTOR_FOR_EVERYONE, permit->user.factor))
        apply_factor_policy(permit, org->factor);
    else
        read_one(
            permit,
            (struct store_query){.stream = slice_str(ORG_STREAM), .prefix = slice_str(ORG_FACTOR)},
            policy_loaded);
}

/* ---- reading the user's access rows ---- */

static void rows_loaded(struct client_query *query, int err);

/* The checks sent with the read of the access rows, in order. Unneeded checks are omitted. */
enum condition { IF_RANK, IF_NO_ACCOUNT, IF_CALLERS, CONDITIONS };
/* The read of the access rows also determines the user's role. The read has a condition that tests
 * a guess at the role. If the guess is wrong, the read is retried with the next one. state.step
 * holds the current guess. */
enum guess { GUESS_NO_RANK, GUESS_ADMIN, GUESS_NOTHING };

static unsigned conditions(const struct permit *permit, enum condition out[CONDITIONS])
{
    unsigned count = 0;
    if (permit->state.step != GUESS_NOTHING) out[count++] = IF_RANK;
    if (permit->credential.restricted) out[count++] = IF_NO_ACCOUNT;
    if (permit->check.kind != 0) out[count++] = IF_CALLERS;
    return count;
}

/* Read the user's access rows. Few users are administrators, so one read that assumes no role is
 * usually enough. */
static void load_rows(struct permit *permit)
{
    const struct txn_check no_rank = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_RANK)};
    const struct txn_check admin = {
        .kind = TXN_IF_EQUALS, .key = no_rank.key, .value = slice_str(RANK_ADMIN)};
    const struct txn_check all[CONDITIONS] = {
        [IF_RANK] = permit->state.step == GUESS_ADMIN ? admin : no_rank,
        [IF_NO_ACCOUNT] = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_ACCOUNT)},
        [IF_CALLERS] = permit->check};
    struct txn_check checks[CONDITIONS];
    enum condition wanted[CONDITIONS];
    unsigned count = conditions(permit, wanted);
    for (unsigned i = 0; i < count; i++)
        checks[i] = all[wanted[i]];
    buf_free(&permit->state.query.query.rows);
    permit->state.query = (struct client_query){
        .query = {.stream = permit_stream(permit), .checks = checks, .checks_count = count},
        .deadline_ms = permit->deadline_ms,
        .done = rows_loaded};
    access_rows_read(permit->state.worker->client, &permit->state.query);
}

static void rows_rejected(struct permit *permit, unsigned failed)
{
    enum condition wanted[CONDITIONS];
    CHECK(failed < conditions(permit, wanted));
    if (wanted[failed] != IF_RANK) {
        refuse(permit, wanted[failed] == IF_NO_ACCOUNT ? REFUSAL_KEY : REFUSAL_CHECK);
        return;
    }
    permit->state.step++;
    load_rows(permit);
}

static void rows_loaded(struct client_query *query, int err)
{
    struct permit *permit = permit_of(query);
    bool bot = id_is_bot(permit_user(permit));
    if (err == ERR_REJECTED) {
        rows_rejected(permit, query->query.failed);
        return;
    }
    if (err != 0 && err != ERR_NO_STREAM) { /* A new user has no stream. */
        finish(permit, err);
        return;
    }
    permit->user.admin = err == 0 && permit->state.step == GUESS_ADMIN;
    permit->state.step = 0;
    permit->state.head = query->query.head;
    permit->user.version = query->query.head.version;
    permit->user.rows = query->query.rows;
    query->query.rows = (struct buf){0};
    enum refusal refusal =
        bot && permit->credential.restricted ? REFUSAL_KEY : check_credential(permit);
    const struct worker *worker = permit->state.worker;
    permit->user.leases = leases_of(buf_bytes(&permit->user.rows));
    if (refusal == REFUSAL_NONE)
        refusal = refusal_of_lease(worker, leases_end(&permit->user.leases, &worker->org.renewals));
    if (refusal == REFUSAL_UNCONFIRMED && !worker->org.known)
        finish(permit, ERR_NO_LEADER); /* The renewals have not been read yet. */
    else if (refusal != REFUSAL_NONE)
        refuse(permit, refusal);
    else if (bot)
        read_one(permit, (struct store_query){.prefix = slice_str(USER_BOT)}, bot_loaded);
    else if (permit->credential.kind == CREDENTIAL_BROWSER)
        check_factor(permit);
    else
        check_membership(permit);
}

void permit_recheck(struct permit *permit)
{
    permit_end(permit);
    permit->refusal = REFUSAL_NONE;
    permit->user = (struct permit_user){0};
    permit->member = (struct member_value){0};
    permit->owner = (struct permit_owner){0};
    permit->state.step = 0;
    load_rows(permit);
}

void permit_check(struct permit *permit, struct worker *worker, struct slice user)
{
    permit->state.worker = worker;
    permit->state.stream_len = (uint8_t)user_stream(permit->state.stream, user).len;
    permit_recheck(permit);
}

static void wake_task(struct permit *permit, int err)
{
    task_wake(permit->state.task, err);
}

int permit_await(struct task *task, struct permit *permit, struct worker *worker, struct slice user)
{
    if (task->scheduler->stopped) return ERR_CANCELED;
    permit->done = wake_task;
    permit->state.task = task;
    permit_check(permit, worker, user);
    int err = task_wait(task);
    *task_buf(task) = permit->user.rows;
    return err;
}

void permit_end(struct permit *permit)
{
    buf_free(&permit->user.rows);
}
