/* chatd/accounts/account.c -- see account.h. Calls access, rank, audit and the log client. */
#include "chatd/accounts/account.h"

#include <sodium.h>
#include <stdio.h>

#include "chatd/db/user_codec.h"
#include "chatd/net/sock.h"

void account_id(struct slice seed, char out[ACCOUNT_ID_BYTES + 1])
{
    static const char LETTERS[] = "abcdefghijklmnopqrstuvwxyz234567";
    uint8_t bytes[crypto_hash_sha256_BYTES];
    if (seed.len > 0)
        crypto_hash_sha256(bytes, seed.data, seed.len);
    else
        randombytes_buf(bytes, sizeof(bytes));
    out[0] = 'u';
    for (int i = 1; i < ACCOUNT_ID_BYTES; i++)
        out[i] = LETTERS[bytes[i] % 32];
    out[ACCOUNT_ID_BYTES] = '\0';
}

/* ---- the browser ---- */

enum {
    WITH_MAX = 64, /* Sets that came with an entry: most with a link (reset.h). */
    CHECKS_MAX = 8,
};

/* Its row, and the keys and values of those that go. */
struct rows {
    struct txn_set sets[8 + WITH_MAX + 3 * ACCESS_FORGET_MAX];
    unsigned count, refused_count;
    bool full; /* More browsers may be left to sign out than one transaction takes. */
    struct buf browser;
    char key[ACCESS_KEY_BYTES], refused[ACCESS_FORGET_MAX][ACCESS_KEY_BYTES];
    uint8_t now[8];
};

static void rows_add(struct rows *rows, struct slice key, struct slice value)
{
    CHECK(rows->count < ARRAY_COUNT(rows->sets));
    rows->sets[rows->count++] = (struct txn_set){.key = key, .value = value};
}

static void entry_begin(struct account_entry *entry, struct client *client, struct env *env,
                        struct slice user)
{
    entry->client = client;
    entry->env = env;
    entry->stream_len = (uint8_t)user_stream(entry->stream, user).len;
    entry->query = (struct client_query){.done = NULL};
}

static void browser_add(struct rows *rows, struct account_entry *entry)
{
    struct auth_claims claims;
    int64_t now_ms = env_wall_ms(entry->env);
    const struct device_value value = {.last_ms = now_ms,
                                       .first_ms = now_ms,
                                       .token = slice_str(entry->via),
                                       .agent = slice_str(entry->agent)};
    CHECK(access_cookie(slice_str(entry->cookie), &claims));
    memcpy(entry->but, claims.mark, sizeof(entry->but));
    put_u64(rows->now, (uint64_t)now_ms);
    device_encode(&value, &rows->browser);
    rows_add(rows, KEY_IN(rows->key, USER_BROWSER, slice_str(claims.mark)),
             buf_bytes(&rows->browser));
}

static void leave_known(struct client_query *query, int err);

/* What is written stands, whatever comes of those who came in meanwhile. */
static void entry_end(struct account_entry *entry, int err)
{
    struct audit *audit = entry->audit;
    if (entry->written && (!entry->more || err == ERR_NOT_FOUND)) err = 0;
    entry->audit = NULL;
    audit_end(audit, err == ERR_NOT_FOUND ? ERR_REJECTED : err, NULL, NULL);
    entry->done(entry, err);
}

static void entry_sent(struct client_txn *txn, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct account_entry *entry = CONTAINER_OF(txn, struct account_entry, txn);
    (void)after_ms;
    if (err == 0 && outcome->status != 0) err = ERR_NOT_FOUND;
    /* Others may have signed in between the read and the write. Nobody does any more by what was
     * changed, so this time none is missed. */
    if (err == 0 && ((entry->alone && !entry->written) || entry->more)) {
        entry->written = true;
        entry->with = NULL;
        access_read(entry->client, (struct slice){entry->stream, entry->stream_len}, 0,
                    &entry->query, leave_known);
        return;
    }
    entry_end(entry, err);
}

static void entry_send(struct account_entry *entry, const struct account_with *with,
                       struct rows *rows, struct txn txn)
{
    struct txn_check checks[CHECKS_MAX];
    if (with != NULL) {
        CHECK(txn.checks_count + with->checks_count <= CHECKS_MAX && with->sets_count <= WITH_MAX);
        for (unsigned i = 0; i < txn.checks_count; i++)
            checks[i] = txn.checks[i];
        for (unsigned i = 0; i < with->checks_count; i++)
            checks[txn.checks_count++] = with->checks[i];
        for (unsigned i = 0; i < with->sets_count; i++)
            rows->sets[rows->count++] = with->sets[i];
        txn.checks = checks;
    }
    entry->more = rows->full;
    txn.stream = (struct slice){entry->stream, entry->stream_len};
    txn.sets = rows->sets;
    txn.sets_count = rows->count;
    entry->txn = (struct client_txn){.txn = &txn, .done = entry_sent};
    client_txn(entry->client, &entry->txn);
    buf_free(&rows->browser);
}

/* The browser of mark is refused from now on, and closed where it is connected. */
static void refuse(struct rows *rows, struct slice mark)
{
    char *key = rows->refused[rows->refused_count++];
    rows_add(rows, key_join(key, ACCESS_KEY_BYTES, USER_REVOKED_TOKEN, mark),
             (struct slice){rows->now, sizeof(rows->now)});
}

/* Those that were refused longest ago make room for those that are now. */
static void refused_forget(struct rows *rows, struct slice known)
{
    if (rows->refused_count > 0)
        rows->count += access_forget(known, USER_REVOKED_TOKEN, rows->refused_count,
                                     ACCESS_REFUSED_MAX, rows->sets + rows->count);
}

/* Whether the browser of a row came by the session of the identity provider that is meant. */
static bool came_via(const struct item_view *item, const char *via)
{
    struct device_value value;
    if (via[0] == '\0') return true;
    if (device_decode(item->value, &value) != 0 || value.token.len == 0) return false;
    return strcmp(via, ACCOUNT_VIA_ANY) == 0 || slice_equal(value.token, slice_str(via));
}

/* Browsers are signed out that came via this: that of mark; empty: all but that of `but`. */
static void browsers_end(struct rows *rows, struct slice known, struct slice mark, struct slice but,
                         const char *via)
{
    struct reader r = reader_of(known);
    struct item_view item;
    struct slice own;
    while (reader_left(&r) > 0 && rows->refused_count < ACCESS_FORGET_MAX) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (!key_strip(item.key, USER_BROWSER, &own) || slice_equal(own, but)) continue;
        if ((mark.len > 0 && !slice_equal(own, mark)) || !came_via(&item, via)) continue;
        rows_add(rows, item.key, (struct slice){NULL, 0});
        rows->sets[rows->count - 1].flags = TXN_SET_DROP;
        refuse(rows, own);
    }
    rows->full = rows->refused_count == ACCESS_FORGET_MAX;
    refused_forget(rows, known);
}

/* ---- a new account ---- */

void account_make(struct account_entry *entry, struct client *client, struct env *env,
                  const struct account *account)
{
    struct rows rows = {.count = 0};
    struct buf came = {0};
    char confirm[LOGIN_STREAM_BYTES];
    const struct txn_check check = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_ACCOUNT)};
    entry_begin(entry, client, env, account->user);
    buf_u64(&came, (uint64_t)env_wall_ms(env));
    buf_slice(&came, account->came);
    buf_slice(&came, account->by);
    buf_slice(&came, account->chat);
    rows_add(&rows, slice_str(USER_ACCOUNT), buf_bytes(&came));
    rows_add(&rows, slice_str(USER_NAME), account->name);
    rows_add(&rows, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    if (slice_equal(account->rank, slice_str(RANK_GUEST)))
        rows_add(&rows, slice_str(USER_GUEST), (struct slice){came.data, 8}); /* Now. */
    else if (account->rank.len > 0)
        rows_add(&rows, slice_str(USER_RANK), account->rank);
    if (account->login.len > 0) rows_add(&rows, account->login_stream, account->login);
    if (account->off) rows_add(&rows, slice_str(USER_OFF), (struct slice){came.data, 8}); /* Now. */
    if (account->login.len > 0 && !account->confirmed)
        rows.sets[rows.count++] = login_confirm(account->login_stream, account->login, confirm);
    if (account->password.len > 0) rows_add(&rows, slice_str(USER_PASSWORD), account->password);
    /* Numbered, so that the client library may repeat it. */
    entry_send(
        entry, NULL, &rows,
        (struct txn){.producer = account->user, .n = 1, .checks = &check, .checks_count = 1});
    buf_free(&came);
}

/* ---- one that is there ---- */

/* Of more than ACCESS_BROWSERS_MAX the one used longest ago goes, wherever it is connected. */
static void push_out(struct rows *rows, struct slice known)
{
    unsigned pushed =
        access_forget(known, USER_BROWSER, 1, ACCESS_BROWSERS_MAX, rows->sets + rows->count);
    const struct txn_set *first = rows->sets + rows->count;
    rows->count += pushed;
    for (unsigned i = 0; i < pushed; i++) {
        struct slice mark;
        CHECK(key_strip(first[i].key, USER_BROWSER, &mark));
        refuse(rows, mark);
    }
    refused_forget(rows, known);
}

static void entry_known(struct client_query *query, int err)
{
    struct account_entry *entry = CONTAINER_OF(query, struct account_entry, query);
    static const struct txn_check CHECKS[] = {{.kind = TXN_IF_PRESENT, .key = {USER_ACCOUNT, 7}},
                                              {.kind = TXN_IF_ABSENT, .key = {USER_OFF, 5}}};
    const struct slice none = {NULL, 0};
    struct rows rows = {.count = 0};
    if (err != 0) {
        buf_free(&query->query.rows);
        entry_end(entry, err == ERR_NO_STREAM ? ERR_NOT_FOUND : err);
        return;
    }
    browser_add(&rows, entry);
    if (entry->alone)
        browsers_end(&rows, buf_bytes(&query->query.rows), none, none, "");
    else
        push_out(&rows, buf_bytes(&query->query.rows));
    rows_add(&rows, slice_str(USER_TRIES), (struct slice){NULL, 0});
    rows.sets[rows.count - 1].flags = TXN_SET_DROP;
    entry_send(entry, entry->with, &rows,
               (struct txn){.checks = CHECKS, .checks_count = ARRAY_COUNT(CHECKS)});
    buf_free(&query->query.rows);
}

static void enter_recorded(void *arg, int err)
{
    struct account_entry *entry = arg;
    if (err == 0)
        access_read(entry->client, (struct slice){entry->stream, entry->stream_len}, 0,
                    &entry->query, entry_known);
    else
        entry_end(entry, err);
}

/* Whether `with` makes an administrator of them; was: what they are. */
static bool becomes_admin(const struct account_with *with, bool was)
{
    for (unsigned i = 0; with != NULL && i < with->sets_count; i++)
        if (slice_equal(with->sets[i].key, slice_str(USER_RANK)))
            return with->sets[i].value.len > 0;
    return was;
}

static void enter_ranked(struct rank_ask *ask, int err, bool admin)
{
    struct account_entry *entry = CONTAINER_OF(ask, struct account_entry, rank);
    struct slice user = {entry->stream + 2, (size_t)entry->stream_len - 2};
    char from[SOCK_HOST_BYTES], how[128];
    bool becomes = becomes_admin(entry->with, admin);
    if (err != 0 || (!admin && !becomes)) {
        enter_recorded(entry, err);
        return;
    }
    sock_host_text(entry->address, from);
    snprintf(how, sizeof(how), "%s%s",
             admin == becomes ? ""
             : becomes        ? "admin, "
                              : "member, ",
             entry->how);
    const struct audit_act act = {.by = user,
                                  .from = slice_str(from),
                                  .what = slice_str(admin == becomes ? "login" : "user.role"),
                                  .on = admin == becomes ? (struct slice){NULL, 0} : user,
                                  .how = slice_str(how)};
    entry->audit = audit_make(&act);
    audit_begin(entry->audit, entry->client, enter_recorded, entry);
}

void account_enter(struct account_entry *entry, struct client *client, struct env *env,
                   struct slice user, struct slice agent)
{
    char secret[SECRET_BYTES + 1];
    secret_make(secret);
    entry_begin(entry, client, env, user);
    snprintf(entry->cookie, sizeof(entry->cookie), "%.*s.%s", (int)user.len,
             (const char *)user.data, secret);
    snprintf(entry->agent, sizeof(entry->agent), "%.*s", (int)agent.len, (const char *)agent.data);
    entry->rank.told = enter_ranked;
    rank_ask(&entry->rank, client, user, 0);
}

/* ---- signing out ---- */

static void leave_known(struct client_query *query, int err)
{
    struct account_entry *entry = CONTAINER_OF(query, struct account_entry, query);
    struct rows rows = {.count = 0};
    put_u64(rows.now, (uint64_t)env_wall_ms(entry->env));
    if (err == 0)
        browsers_end(&rows, buf_bytes(&query->query.rows), slice_str(entry->mark),
                     slice_str(entry->but), entry->via);
    if (err == ERR_NO_STREAM || (err == 0 && rows.count == 0 && entry->with == NULL))
        err = ERR_NOT_FOUND;
    if (err == 0) entry_send(entry, entry->with, &rows, (struct txn){.checks_count = 0});
    buf_free(&query->query.rows);
    if (err != 0) entry_end(entry, err);
}

void account_leave(struct account_entry *entry, struct client *client, struct env *env,
                   struct slice user, struct slice mark, struct slice but)
{
    entry->client = client;
    entry->env = env;
    entry->stream_len = (uint8_t)user_stream(entry->stream, user).len;
    snprintf(entry->mark, sizeof(entry->mark), "%.*s", (int)mark.len, (const char *)mark.data);
    snprintf(entry->but, sizeof(entry->but), "%.*s", (int)but.len, (const char *)but.data);
    access_read(client, (struct slice){entry->stream, entry->stream_len}, 0, &entry->query,
                leave_known);
}
