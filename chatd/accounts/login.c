/* chatd/accounts/login.c -- see login.h. Calls text and the log client. */
#include "chatd/accounts/login.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/text.h"
#include "chatd/net/mail.h"
#include "log/base/bytes.h"

enum {
    ATTEMPTS_MAX = 4, /* Each fails only when somebody else wants the same name in that moment. */
    ROWS_MAX = 8,
};

struct slice login_stream(const char *prefix, struct slice value, char out[LOGIN_STREAM_BYTES])
{
    char mark[SECRET_MARK_BYTES + 1];
    secret_mark(value, mark);
    return key_join(out, LOGIN_STREAM_BYTES, prefix, slice_str(mark));
}

bool login_typed(struct slice typed, char out[LOGIN_STREAM_BYTES], struct slice *stream)
{
    struct buf folded = {0};
    typed = text_trim(typed);
    text_fold(typed, &folded);
    *stream = login_stream(LOGIN_NAMES, buf_bytes(&folded), out);
    buf_free(&folded);
    return typed.len > 0;
}

const char *login_judge(struct slice typed)
{
    return text_one_alphabet(typed) ? NULL : "must have letters of one alphabet";
}

/* ---- mail addresses ---- */

struct txn_set login_confirm(struct slice name, struct slice typed, char key[LOGIN_STREAM_BYTES])
{
    const char *hash = (const char *)name.data + name.len - SECRET_MARK_BYTES;
    int len = snprintf(key, LOGIN_STREAM_BYTES, LOGIN_CONFIRM "%.*s", SECRET_MARK_BYTES, hash);
    struct txn_set set = {.key = {key, (size_t)len}, .flags = TXN_SET_DROP};
    if (slice_starts(name, LOGIN_NAMES) && mail_address_good(typed))
        set = (struct txn_set){.key = set.key, .value = slice_str("new")};
    return set;
}

/* In the order of their keys the confirmations come first. */
bool login_unconfirmed(struct slice rows, struct item_view *name, struct item_view *confirm)
{
    char key[LOGIN_STREAM_BYTES];
    struct reader r = reader_of(rows), again = r;
    struct item_view item;
    *name = *confirm = (struct item_view){.key = {NULL, 0}};
    while (reader_left(&r) > 0 && name->key.len == 0) {
        item_decode(&r, &item);
        if (r.failed) return false;
        if (slice_starts(item.key, LOGIN_NAMES)) *name = item;
    }
    if (name->key.len == 0) return false;
    const struct slice wanted = login_confirm(name->key, (struct slice){NULL, 0}, key).key;
    while (reader_left(&again) > 0 && confirm->key.len == 0) {
        item_decode(&again, &item);
        if (again.failed) return false;
        if (slice_equal(item.key, wanted)) *confirm = item;
    }
    return confirm->key.len > 0;
}

/* ---- queries ---- */

static struct store_query attributes(struct slice stream, struct slice prefix)
{
    return (struct store_query){.kind = STORE_ATTRIBUTES,
                                .stream = stream,
                                .prefix = prefix,
                                .limit_count = ROWS_MAX,
                                .limit_bytes = VALUE_BYTES_MAX};
}

/* The value of key among rows; data NULL: it is not there. version may be NULL. */
static struct slice row_value(const struct buf *rows, const char *key, uint64_t *version)
{
    struct reader r = reader_of(buf_bytes(rows));
    struct item_view item;
    while (reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (!slice_equal(item.key, slice_str(key))) continue;
        if (version != NULL) *version = item.version;
        return item.value;
    }
    return (struct slice){NULL, 0};
}

/* ---- claiming ---- */

static void claim_end(struct login_claim *claim, int err)
{
    buf_free(&claim->query.query.rows);
    claim->done(claim, err);
}

static void claim_sent(struct client_txn *txn, int err, const struct outcome *outcome,
                       uint32_t after_ms);

/* Take it from whom it belongs to as of claim->version; 0: from nobody. The
 * attempts are numbered, so that the client library may repeat them. */
static void claim_send(struct login_claim *claim)
{
    uint8_t now[8];
    put_u64(now, (uint64_t)env_wall_ms(claim->env));
    struct slice user = {claim->user, claim->user_len};
    struct txn_check check = {
        .kind = TXN_IF_VERSION, .key = slice_str(LOGIN_USER), .number = claim->version};
    struct txn_set sets[] = {{.key = slice_str(LOGIN_USER), .value = user},
                             {.key = slice_str(LOGIN_CLAIMED_AT), .value = {now, sizeof(now)}}};
    struct txn txn = {.stream = {claim->stream, claim->stream_len},
                      .producer = {&claim->producer, sizeof(claim->producer)},
                      .n = ++claim->attempts_count,
                      .checks = &check,
                      .checks_count = 1,
                      .sets = sets,
                      .sets_count = ARRAY_COUNT(sets)};
    claim->txn = (struct client_txn){.txn = &txn, .done = claim_sent};
    client_txn(claim->client, &claim->txn);
}

/* Whether the account that has it was ever written. */
static void owner_known(struct client_query *query, int err)
{
    struct login_claim *claim = CONTAINER_OF(query, struct login_claim, query);
    bool there = err == 0 && query->query.rows_count > 0;
    if (err != 0 && err != ERR_NO_STREAM)
        claim_end(claim, err);
    else if (there)
        claim_end(claim, ERR_EXISTS);
    else
        claim_send(claim);
}

static void claim_known(struct client_query *query, int err)
{
    struct login_claim *claim = CONTAINER_OF(query, struct login_claim, query);
    struct slice user = row_value(&query->query.rows, LOGIN_USER, &claim->version);
    struct slice at = row_value(&query->query.rows, LOGIN_CLAIMED_AT, NULL);
    int64_t at_ms = at.len == 8 ? (int64_t)get_u64(at.data) : 0;
    if (err != 0) {
        claim_end(claim, err);
    } else if (user.data == NULL) { /* It was given up meanwhile. */
        claim->version = 0;
        claim_send(claim);
    } else if (slice_equal(user, (struct slice){claim->user, claim->user_len})) {
        claim_end(claim, 0);
    } else if (env_wall_ms(claim->env) - at_ms < LOGIN_CLAIM_MS || user.len > ID_BYTES_MAX) {
        claim_end(claim, ERR_EXISTS);
    } else {
        claim->owner_len = (uint8_t)user_stream(claim->owner, user).len;
        buf_free(&query->query.rows);
        claim->query = (struct client_query){
            .query = attributes((struct slice){claim->owner, claim->owner_len},
                                (struct slice){claim->stream, claim->stream_len}),
            .done = owner_known};
        client_query(claim->client, &claim->query);
    }
}

static void claim_sent(struct client_txn *txn, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct login_claim *claim = CONTAINER_OF(txn, struct login_claim, txn);
    (void)after_ms;
    if (err != 0 || outcome->status == 0) {
        claim_end(claim, err);
        return;
    }
    if (claim->attempts_count == ATTEMPTS_MAX) {
        claim_end(claim, ERR_EXISTS);
        return;
    }
    buf_free(&claim->query.query.rows);
    struct slice stream = {claim->stream, claim->stream_len};
    claim->query = (struct client_query){.query = attributes(stream, (struct slice){NULL, 0}),
                                         .done = claim_known};
    client_query(claim->client, &claim->query);
}

/* Whoever is called so, if they are not the user. */
static void called_known(struct client_query *query, int err)
{
    struct login_claim *claim = CONTAINER_OF(query, struct login_claim, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item;
    struct directory_entry entry;
    char own[USER_STREAM_BYTES];
    bool other = false;
    struct slice user = user_stream(own, (struct slice){claim->user, claim->user_len});
    while (err == 0 && reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        other |= directory_decode(&item, &entry) == 0 && !slice_equal(entry.subject, user);
    }
    if (err == ERR_NO_STREAM) err = 0; /* Nobody has a name so far. */
    if (err != 0 || other)
        claim_end(claim, err != 0 ? err : ERR_EXISTS);
    else
        claim_send(claim);
}

/* False: nobody can be called so. */
static bool called_ask(struct login_claim *claim, struct slice typed)
{
    struct words words;
    words_of(typed, &words);
    bool asks = words.count > 0;
    if (asks) {
        claim->query = (struct client_query){
            .query = attributes(slice_str(DIRECTORY_PEOPLE),
                                directory_called(claim->called, buf_bytes(&words.text))),
            .done = called_known};
        client_query(claim->client, &claim->query);
    }
    words_free(&words);
    return asks;
}

void login_claim(struct login_claim *claim, struct client *client, struct env *env,
                 struct slice typed, struct slice stream, struct slice user)
{
    CHECK(stream.len <= LOGIN_STREAM_BYTES && user.len <= ID_BYTES_MAX);
    claim->client = client;
    claim->env = env;
    memcpy(claim->stream, stream.data, stream.len);
    claim->stream_len = (uint8_t)stream.len;
    memcpy(claim->user, user.data, user.len);
    claim->user_len = (uint8_t)user.len;
    claim->producer = env_random(env);
    claim->version = 0;
    claim->attempts_count = 0;
    if (!called_ask(claim, typed)) claim_send(claim);
}

/* ---- giving it up ---- */

static void released(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    (void)err;
    (void)outcome;
    (void)after_ms;
    free(txn);
}

void login_release(struct client *client, struct slice stream, struct slice user)
{
    struct client_txn *request = mem_zero(sizeof(*request));
    struct txn_check check = {.kind = TXN_IF_EQUALS, .key = slice_str(LOGIN_USER), .value = user};
    struct txn_set sets[] = {{.key = slice_str(LOGIN_USER), .flags = TXN_SET_DROP},
                             {.key = slice_str(LOGIN_CLAIMED_AT), .flags = TXN_SET_DROP}};
    struct txn txn = {.stream = stream,
                      .checks = &check,
                      .checks_count = 1,
                      .sets = sets,
                      .sets_count = ARRAY_COUNT(sets)};
    *request = (struct client_txn){.txn = &txn, .done = released};
    client_txn(client, request);
}

/* ---- whose it is ---- */

static void found(struct client_query *query, int err)
{
    struct login_find *find = CONTAINER_OF(query, struct login_find, query);
    struct buf rows = query->query.rows;
    struct slice user = row_value(&rows, LOGIN_USER, NULL);
    if (err == ERR_NO_STREAM || (err == 0 && !id_valid(user))) err = ERR_NOT_FOUND;
    find->done(find, err, user);
    buf_free(&rows);
}

void login_find(struct login_find *find, struct client *client, struct slice stream)
{
    find->query =
        (struct client_query){.query = attributes(stream, slice_str(LOGIN_USER)), .done = found};
    client_query(client, &find->query);
}
