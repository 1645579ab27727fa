/* chatd/accounts/invite.c -- see invite.h. Calls the log client. */
#include "chatd/accounts/invite.h"

#include <stdio.h>

#include "chatd/db/user_codec.h"
#include "raft/program/cert.h"

enum {
    ATTEMPTS_MAX = 50, /* Each fails only because somebody else came in by the same link. */
    FORGET_MAX = 16,
};

/* ---- the rows ---- */

void invite_encode(const struct invite *invite, struct buf *out)
{
    buf_u64(out, (uint64_t)invite->made_ms);
    buf_u64(out, (uint64_t)invite->until_ms);
    buf_varint(out, invite->left);
    buf_u8(out, invite->by_operator);
    buf_slice(out, invite->by);
    buf_slice(out, invite->chat);
    buf_slice(out, invite->rank);
    buf_slice(out, invite->note);
}

int invite_decode(struct slice value, struct invite *out)
{
    struct reader r = reader_of(value);
    *out = (struct invite){.made_ms = (int64_t)read_u64(&r), .until_ms = (int64_t)read_u64(&r)};
    out->left = read_bounded(&r, INVITE_USES_MAX);
    out->by_operator = read_u8(&r) != 0;
    out->by = read_slice(&r, ID_BYTES_MAX);
    out->chat = read_slice(&r, CHAT_BYTES_MAX);
    out->rank = read_slice(&r, ID_BYTES_MAX);
    out->note = read_slice(&r, INVITE_NOTE_BYTES_MAX);
    return r.failed ? ERR_CORRUPT : 0;
}

void invite_words(const struct invite *invite, char out[INVITE_WORDS_BYTES])
{
    char until[CERT_DATE_BYTES];
    cert_date(invite->until_ms, until);
    snprintf(out, INVITE_WORDS_BYTES, "%llu use%s until %s%s", (unsigned long long)invite->left,
             invite->left == 1 ? "" : "s", until,
             invite->rank.len == 0                              ? ""
             : slice_equal(invite->rank, slice_str(RANK_GUEST)) ? ", for guests"
                                                                : ", for administrators");
}

struct slice invite_key(struct slice code, char out[INVITE_KEY_BYTES])
{
    char mark[SECRET_MARK_BYTES + 1];
    secret_mark(code, mark);
    return key_join(out, INVITE_KEY_BYTES, INVITE_KEY, slice_str(mark));
}

struct store_query invites_query(void)
{
    return (struct store_query){.kind = STORE_ATTRIBUTES,
                                .stream = slice_str(INVITES_STREAM),
                                .prefix = slice_str(INVITE_KEY),
                                .limit_count = INVITES_MAX,
                                .limit_bytes = 512 * 1024};
}

/* ---- making one ---- */

static void made(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    struct invite_make *make = CONTAINER_OF(txn, struct invite_make, txn);
    (void)outcome;
    (void)after_ms;
    buf_free(&make->query.query.rows);
    buf_free(&make->value);
    make->done(make, err);
}

/* Those that have ended make room. */
static void make_known(struct client_query *query, int err)
{
    struct invite_make *make = CONTAINER_OF(query, struct invite_make, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct txn_set sets[1 + FORGET_MAX];
    char key[INVITE_KEY_BYTES];
    struct item_view item;
    struct invite own, there;
    unsigned count = 1;
    CHECK(invite_decode(buf_bytes(&make->value), &own) == 0);
    sets[0] = (struct txn_set){.key = invite_key(slice_str(make->code), key),
                               .value = buf_bytes(&make->value)};
    while (reader_left(&r) > 0 && count <= FORGET_MAX) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (invite_decode(item.value, &there) != 0 || there.until_ms > own.made_ms) continue;
        sets[count++] = (struct txn_set){.key = item.key, .flags = TXN_SET_DROP};
    }
    if (err == ERR_NO_STREAM) err = 0;
    if (err == 0 && query->query.rows_count + 1 > INVITES_MAX + count - 1) err = ERR_BUSY;
    if (err != 0) {
        made(&make->txn, err, NULL, 0);
        return;
    }
    struct txn txn = {.stream = slice_str(INVITES_STREAM), .sets = sets, .sets_count = count};
    make->txn = (struct client_txn){.txn = &txn, .done = made};
    client_txn(make->client, &make->txn);
}

void invite_make(struct invite_make *make, struct client *client, const struct invite *invite)
{
    make->client = client;
    make->value = (struct buf){0};
    secret_make(make->code);
    invite_encode(invite, &make->value);
    make->query = (struct client_query){.query = invites_query(), .done = make_known};
    client_query(client, &make->query);
}

/* ---- coming with one ---- */

/* Whoever made it is an administrator still, and what they are called. */
static void maker_known(struct client_query *query, int err)
{
    struct invite_use *use = CONTAINER_OF(query, struct invite_use, maker);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    use->by_name = item.value;
    if (err == ERR_REJECTED || err == ERR_NO_STREAM) err = ERR_NOT_FOUND;
    use->done(use, err);
}

static void ask_maker(struct invite_use *use)
{
    buf_free(&use->maker.query.rows);
    use->checks[0] = (struct txn_check){.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)};
    use->checks[1] = (struct txn_check){
        .kind = TXN_IF_EQUALS, .key = slice_str(USER_RANK), .value = slice_str(RANK_ADMIN)};
    use->maker = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                 .stream = user_stream(use->by, use->invite.by),
                                                 .prefix = slice_str(USER_NAME),
                                                 .checks = use->checks,
                                                 .checks_count = use->invite.by_operator ? 1 : 2,
                                                 .limit_count = 1,
                                                 .limit_bytes = VALUE_BYTES_MAX},
                                       .done = maker_known};
    client_query(use->client, &use->maker);
}

static void used_known(struct client_query *query, int err)
{
    struct invite_use *use = CONTAINER_OF(query, struct invite_use, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    use->version = item.version;
    if (err == ERR_NO_STREAM) err = ERR_NOT_FOUND;
    if (err == 0 && (invite_decode(item.value, &use->invite) != 0 || use->invite.left == 0 ||
                     use->invite.until_ms <= env_wall_ms(use->env)))
        err = ERR_NOT_FOUND;
    if (err != 0)
        use->done(use, err);
    else if (use->user_len > 0)
        invite_take(use, (struct slice){use->user, use->user_len});
    else if (use->invite.by.len > 0)
        ask_maker(use);
    else
        use->done(use, 0);
}

static void read_it(struct invite_use *use)
{
    buf_free(&use->query.query.rows);
    use->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                 .stream = slice_str(INVITES_STREAM),
                                                 .prefix = {use->key, sizeof(use->key)},
                                                 .limit_count = 1,
                                                 .limit_bytes = VALUE_BYTES_MAX},
                                       .done = used_known};
    client_query(use->client, &use->query);
}

void invite_look(struct invite_use *use, struct client *client, struct env *env, struct slice code)
{
    use->client = client;
    use->env = env;
    (void)invite_key(code, use->key);
    read_it(use);
}

/* Rejected: others came in by it in between. */
static void taken(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    struct invite_use *use = CONTAINER_OF(txn, struct invite_use, txn);
    (void)after_ms;
    if (err == 0 && outcome->status != 0 && use->attempts_count < ATTEMPTS_MAX)
        read_it(use);
    else
        use->done(use, err == 0 && outcome->status != 0 ? ERR_BUSY : err);
}

/* The new user numbers the attempts, so that the client library may repeat them: a change of leader
 * costs no use. */
void invite_take(struct invite_use *use, struct slice user)
{
    struct invite invite = use->invite;
    struct buf value = {0};
    struct slice key = {use->key, sizeof(use->key)};
    memmove(use->user, user.data, user.len);
    use->user_len = (uint8_t)user.len;
    invite.left--;
    invite_encode(&invite, &value);
    struct txn_check check = {.kind = TXN_IF_VERSION, .key = key, .number = use->version};
    struct txn_set set = {
        .key = key, .value = buf_bytes(&value), .flags = invite.left == 0 ? TXN_SET_DROP : 0};
    if (invite.left == 0) set.value.len = 0;
    struct txn txn = {.stream = slice_str(INVITES_STREAM),
                      .producer = {use->user, use->user_len},
                      .n = ++use->attempts_count,
                      .checks = &check,
                      .checks_count = 1,
                      .sets = &set,
                      .sets_count = 1};
    use->txn = (struct client_txn){.txn = &txn, .done = taken};
    client_txn(use->client, &use->txn);
    buf_free(&value);
}

void invite_end(struct invite_use *use)
{
    buf_free(&use->query.query.rows);
    buf_free(&use->maker.query.rows);
}
