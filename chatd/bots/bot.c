/* chatd/bots/bot.c -- see bot.h. Calls account, directory and the log client. */
#include "chatd/bots/bot.h"

#include <stdio.h>

#include "chatd/db/directory.h"

static void bot_end(struct bot_act *act, int err)
{
    buf_free(&act->row);
    buf_free(&act->owner);
    act->done(act, err);
}

static void bot_begin(struct bot_act *act, struct client *client, struct env *env)
{
    act->client = client;
    act->env = env;
    act->row = act->owner = (struct buf){0};
}

/* The row of a new secret, of which the caller gets the token; chat: of a webhook. */
static struct txn_set token_make(struct bot_act *act, struct slice chat)
{
    char secret[SECRET_BYTES + 1], mark[SECRET_MARK_BYTES + 1];
    int64_t now_ms = env_wall_ms(act->env);
    const struct device_value value = {.last_ms = now_ms, .first_ms = now_ms};
    secret_make(secret);
    secret_mark(slice_str(secret), mark);
    snprintf(act->token, sizeof(act->token), "%s.%s",
             act->user + (chat.len > 0 ? strlen(BOT_ID) : 0), secret);
    if (chat.len > 0) {
        buf_slice(&act->row, slice_str(mark));
        buf_slice(&act->row, chat);
        return (struct txn_set){.key = slice_str(USER_HOOK), .value = buf_bytes(&act->row)};
    }
    device_encode(&value, &act->row);
    return (struct txn_set){.key = KEY_IN(act->key, USER_BROWSER, slice_str(mark)),
                            .value = buf_bytes(&act->row)};
}

/* If the directory did not hear of it, it does when the bot comes in. */
static void directory_told(void *arg, int err)
{
    (void)err;
    bot_end(arg, 0);
}

static void directory_tell(struct bot_act *act)
{
    char stream[USER_STREAM_BYTES];
    directory_update(act->client, user_stream(stream, slice_str(act->user)), directory_told, act);
}

/* ---- a new one ---- */

static void made(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    struct bot_act *act = CONTAINER_OF(txn, struct bot_act, txn);
    (void)after_ms;
    if (err == 0) err = outcome->status;
    if (err == 0)
        directory_tell(act);
    else
        bot_end(act, err);
}

void bot_make(struct bot_act *act, struct client *client, struct env *env, const struct bot *bot)
{
    char stream[USER_STREAM_BYTES], id[ACCOUNT_ID_BYTES + 1];
    struct buf origin = {0};
    bot_begin(act, client, env);
    account_id((struct slice){NULL, 0}, id);
    snprintf(act->user, sizeof(act->user), BOT_ID "%s", id + 1);
    bot_owner_encode(bot->by, env_wall_ms(env), &origin);
    const struct txn_check check = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_BOT)};
    const struct txn_set sets[] = {{.key = slice_str(USER_BOT), .value = buf_bytes(&origin)},
                                   {.key = slice_str(USER_NAME), .value = bot->name},
                                   {.key = slice_str(USER_PROFILE_VERSION), .value = {"1", 1}},
                                   token_make(act, bot->chat)};
    /* Numbered, so that the client library may repeat it. */
    const struct txn new = {.stream = user_stream(stream, slice_str(act->user)),
                            .producer = slice_str(act->user),
                            .n = 1,
                            .checks = &check,
                            .checks_count = 1,
                            .sets = sets,
                            .sets_count = ARRAY_COUNT(sets)};
    act->txn = (struct client_txn){.txn = &new, .done = made};
    client_txn(client, &act->txn);
    buf_free(&origin);
}

/* ---- one that is there ---- */

static void change_sent(struct client_txn *txn, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct bot_act *act = CONTAINER_OF(txn, struct bot_act, txn);
    (void)after_ms;
    act->changed(act, err == 0 && outcome->status != 0 ? ERR_NOT_FOUND : err);
}

/* A bot has one token, or a few after concurrent renewals. */
static void tokens_read(struct client_query *query, int err)
{
    static const struct txn_check CHECKS[] = {{.kind = TXN_IF_PRESENT, .key = {USER_BOT, 3}},
                                              {.kind = TXN_IF_ABSENT, .key = {USER_OFF, 5}},
                                              {.kind = TXN_IF_ABSENT, .key = {USER_HOOK, 4}}};
    struct bot_act *act = CONTAINER_OF(query, struct bot_act, query);
    struct buf all = query->query.rows;
    struct slice rows = buf_bytes(&all), hash;
    struct txn_set sets[2 + 3 * ACCESS_FORGET_MAX] = {act->sets[0], act->sets[1]};
    char keys[ACCESS_FORGET_MAX][ACCESS_KEY_BYTES];
    unsigned count = act->sets_count, revoked = 0;
    uint8_t now[8];
    put_u64(now, (uint64_t)env_wall_ms(act->env));
    for (struct item_view item; revoked < ACCESS_FORGET_MAX && next_item(&rows, &item);) {
        if (!key_strip(item.key, USER_BROWSER, &hash)) continue;
        char *key = keys[revoked++];
        sets[count++] = (struct txn_set){.key = item.key, .flags = TXN_SET_DROP};
        sets[count++] =
            (struct txn_set){.key = key_join(key, ACCESS_KEY_BYTES, USER_REVOKED_TOKEN, hash),
                             .value = {now, sizeof(now)}};
    }
    if (revoked > 0)
        count += access_forget(buf_bytes(&all), USER_REVOKED_TOKEN, revoked, ACCESS_REFUSED_MAX,
                               sets + count);
    const struct txn txn = {.stream = KEY(USER_STREAM, slice_str(act->user)),
                            .checks = CHECKS,
                            .checks_count = act->checks_count,
                            .sets = sets,
                            .sets_count = count};
    act->txn = (struct client_txn){.txn = &txn, .done = change_sent};
    if (err == 0)
        client_txn(act->client, &act->txn);
    else
        act->changed(act, err == ERR_NO_STREAM ? ERR_NOT_FOUND : err);
    buf_free(&all);
}

/* Its tokens end, and this is set with that. */
static void bot_change(struct bot_act *act, unsigned sets_count, bool no_hook,
                       void (*done)(void *act, int err))
{
    act->changed = done;
    act->sets_count = sets_count;
    act->checks_count = no_hook ? 3 : 2;
    access_read(act->client, KEY(USER_STREAM, slice_str(act->user)), 0, &act->query, tokens_read);
}

static void renewed(void *act, int err)
{
    bot_end(act, err);
}

void bot_renew(struct bot_act *act, struct client *client, struct env *env, struct slice user)
{
    const struct slice all = {NULL, 0};
    bot_begin(act, client, env);
    snprintf(act->user, sizeof(act->user), "%.*s", (int)user.len, (const char *)user.data);
    act->sets[0] = token_make(act, all);
    bot_change(act, 1, false, renewed);
}

void bot_adopt(struct bot_act *act, struct client *client, struct env *env, struct slice user,
               const struct bot *bot)
{
    bot_begin(act, client, env);
    snprintf(act->user, sizeof(act->user), "%.*s", (int)user.len, (const char *)user.data);
    bot_owner_encode(bot->by, env_wall_ms(env), &act->owner);
    act->sets[0] = token_make(act, bot->chat);
    act->sets[1] = (struct txn_set){.key = slice_str(USER_BOT), .value = buf_bytes(&act->owner)};
    bot_change(act, 2, bot->chat.len == 0, renewed);
}

static void removed(void *act, int err)
{
    if (err == 0)
        directory_tell(act);
    else
        bot_end(act, err);
}

void bot_remove(struct bot_act *act, struct client *client, struct env *env, struct slice user)
{
    bot_begin(act, client, env);
    snprintf(act->user, sizeof(act->user), "%.*s", (int)user.len, (const char *)user.data);
    buf_u64(&act->row, (uint64_t)env_wall_ms(env));
    act->sets[0] = (struct txn_set){.key = slice_str(USER_OFF), .value = buf_bytes(&act->row)};
    act->sets[1] = (struct txn_set){.key = slice_str(USER_PROFILE_VERSION), .value = {"1", 1}};
    bot_change(act, 2, false, removed);
}

/* ---- webhooks ---- */

bool hook_read(struct slice text, char user[BOT_ID_BYTES + 1], char mark[SECRET_MARK_BYTES + 1])
{
    const size_t id_bytes = BOT_ID_BYTES - strlen(BOT_ID);
    const char *id = text.data;
    if (text.len != id_bytes + 1 + SECRET_BYTES || id[id_bytes] != '.') return false;
    snprintf(user, BOT_ID_BYTES + 1, BOT_ID "%.*s", (int)id_bytes, id);
    secret_mark((struct slice){id + id_bytes + 1, SECRET_BYTES}, mark);
    return id_valid(slice_str(user));
}
