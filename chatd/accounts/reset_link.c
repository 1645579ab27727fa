/* chatd/accounts/reset_link.c -- see reset.h. Calls rank and the log client. */
#include "chatd/accounts/reset_link.h"

#include <stdio.h>

#include "chatd/accounts/login.h"
#include "chatd/db/user_codec.h"

enum {
    HOUR_MS = 3600 * 1000,
    DAY_MS = 24 * HOUR_MS,
    PASSKEYS_BYTES = 128 * 1024, /* Of as many as may be dropped. */
};

/* What is stored of one. */
struct row {
    int64_t until_ms;
    struct slice by; /* The administrator who made it; empty: none did. */
};

static bool row_next(struct reader *r, struct item_view *item, struct row *row)
{
    if (reader_left(r) == 0) return false;
    item_decode(r, item);
    if (!r->failed && slice_equal(item->key, slice_str(USER_RESET_CUT)))
        return row_next(r, item, row);
    struct reader value = reader_of(item->value);
    row->until_ms = (int64_t)read_u64(&value);
    row->by = read_slice(&value, ID_BYTES_MAX);
    return !r->failed && !value.failed;
}

/* The version of the last reset_cut, whose row comes first; 0 if there was none. */
static uint64_t cut_version(const struct client_query *query)
{
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item;
    item_decode(&r, &item);
    return !r.failed && slice_equal(item.key, slice_str(USER_RESET_CUT)) ? item.version : 0;
}

const struct txn_set *reset_cut(struct reset_cut *cut, int64_t now_ms)
{
    put_u64(cut->time, (uint64_t)now_ms);
    cut->set =
        (struct txn_set){.key = slice_str(USER_RESET_CUT), .value = {cut->time, sizeof(cut->time)}};
    return &cut->set;
}

static struct slice row_key(struct slice secret, char out[RESET_KEY_BYTES])
{
    char mark[SECRET_MARK_BYTES + 1];
    secret_mark(secret, mark);
    memcpy(out, USER_RESET, 6);
    memcpy(out + 6, mark, SECRET_MARK_BYTES);
    return (struct slice){out, RESET_KEY_BYTES};
}

/* The account is there, not deactivated, and no administrator's. */
static const struct txn_check THERE[] = {{.kind = TXN_IF_PRESENT, .key = {USER_ACCOUNT, 7}},
                                         {.kind = TXN_IF_ABSENT, .key = {USER_OFF, 5}},
                                         {.kind = TXN_IF_ABSENT, .key = {USER_RANK, 4}}};

/* The cut and all links of an account that is there and not deactivated. */
static struct store_query rows_query(struct slice stream)
{
    return (struct store_query){.kind = STORE_ATTRIBUTES,
                                .stream = stream,
                                .prefix = {USER_RESET, strlen(USER_RESET) - 1},
                                .checks = THERE,
                                .checks_count = 2,
                                .limit_count = 1 + RESET_ROWS_MAX,
                                .limit_bytes = VALUE_BYTES_MAX};
}

/* ---- making one ---- */

static void make_end(struct reset_make *make, int err)
{
    buf_free(&make->query.query.rows);
    make->done(make, err);
}

static void made(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    struct reset_make *make = CONTAINER_OF(txn, struct reset_make, txn);
    (void)after_ms;
    if (err == 0 && outcome->status != 0)
        err = make->way == RESET_ADMIN && outcome->failed == 2 ? ERR_PERM : ERR_NOT_FOUND;
    make_end(make, err);
}

/* Those that have ended make room, and if need be the oldest one does. Returns how many sets that
 * takes; *full: there are as many as may be. */
static unsigned make_room(const struct reset_make *make, struct txn_set sets[], bool *full)
{
    struct reader r = reader_of(buf_bytes(&make->query.query.rows));
    struct item_view item, oldest = {.version = UINT64_MAX};
    struct row row;
    unsigned count = 0, good = 0;
    while (row_next(&r, &item, &row)) {
        if (row.until_ms <= make->now_ms || item.version < cut_version(&make->query)) {
            sets[count++] = (struct txn_set){.key = item.key, .flags = TXN_SET_DROP};
            continue;
        }
        good++;
        if (item.version < oldest.version) oldest = item;
    }
    *full = good >= RESETS_MAX;
    if (*full) sets[count++] = (struct txn_set){.key = oldest.key, .flags = TXN_SET_DROP};
    return count;
}

static void make_known(struct client_query *query, int err)
{
    struct reset_make *make = CONTAINER_OF(query, struct reset_make, query);
    struct txn_set sets[RESET_ROWS_MAX + 2];
    char key[RESET_KEY_BYTES];
    struct buf value = {0};
    struct slice user, secret;
    bool full = false;
    unsigned count = err == 0 ? make_room(make, sets, &full) : 0;
    if (err == ERR_REJECTED || err == ERR_NO_STREAM) err = ERR_NOT_FOUND;
    if (err == 0 && full && make->way == RESET_MAIL) err = ERR_BUSY;
    if (err != 0) {
        make_end(make, err);
        return;
    }
    CHECK(cookie_read(slice_str(make->code), &user, &secret));
    buf_u64(&value, (uint64_t)make->until_ms);
    buf_slice(&value, (struct slice){make->by, make->by_len});
    sets[count++] = (struct txn_set){.key = row_key(secret, key), .value = buf_bytes(&value)};
    const struct txn_check has_login = {.kind = TXN_IF_PRESENT, .key = make->login};
    const struct txn_check checks[] = {THERE[0], THERE[1],
                                       make->login.len > 0 ? has_login : THERE[2]};
    struct txn txn = {.stream = {make->stream, make->stream_len},
                      .checks = checks,
                      .checks_count = make->way == RESET_ADMIN || make->login.len > 0 ? 3 : 2,
                      .sets = sets,
                      .sets_count = count};
    make->txn = (struct client_txn){.txn = &txn, .done = made};
    client_txn(make->client, &make->txn);
    buf_free(&value);
}

void reset_make(struct reset_make *make, struct client *client, struct env *env, enum reset_way way,
                struct slice user, struct slice by)
{
    static const int64_t GOOD_MS[RESET_WAYS] = {[RESET_MAIL] = HOUR_MS,
                                                [RESET_ADMIN] = DAY_MS,
                                                [RESET_OPERATOR] = DAY_MS,
                                                [RESET_FIRST] = 7 * DAY_MS};
    char secret[SECRET_BYTES + 1];
    CHECK(user.len <= ID_BYTES_MAX && by.len <= ID_BYTES_MAX);
    secret_make(secret);
    snprintf(make->code, sizeof(make->code), "%.*s.%s", (int)user.len, (const char *)user.data,
             secret);
    make->client = client;
    make->way = way;
    make->now_ms = env_wall_ms(env);
    make->until_ms = make->now_ms + GOOD_MS[way];
    make->stream_len = (uint8_t)user_stream(make->stream, user).len;
    memcpy(make->by, by.data == NULL ? "" : by.data, by.len);
    make->by_len = (uint8_t)by.len;
    make->query = (struct client_query){
        .query = rows_query((struct slice){make->stream, make->stream_len}), .done = make_known};
    client_query(client, &make->query);
}

/* ---- coming with one ---- */

static void names_known(struct client_query *query, int err)
{
    struct reset_use *use = CONTAINER_OF(query, struct reset_use, names);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    use->login = item.value;
    use->done(use, err);
}

static void passkeys_known(struct client_query *query, int err)
{
    struct reset_use *use = CONTAINER_OF(query, struct reset_use, passkeys);
    if (err != 0) {
        use->done(use, err);
        return;
    }
    use->names = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                 .stream = {use->stream, use->stream_len},
                                                 .prefix = slice_str(LOGIN_NAMES),
                                                 .limit_count = 1,
                                                 .limit_bytes = VALUE_BYTES_MAX},
                                       .done = names_known};
    client_query(use->client, &use->names);
}

static void ask_passkeys(struct reset_use *use)
{
    use->passkeys = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                    .stream = {use->stream, use->stream_len},
                                                    .prefix = slice_str(USER_PASSKEY),
                                                    .limit_count = 2 * PASSKEYS_MAX,
                                                    .limit_bytes = PASSKEYS_BYTES},
                                          .done = passkeys_known};
    client_query(use->client, &use->passkeys);
}

static void maker_known(struct rank_ask *ask, int err, bool admin)
{
    struct reset_use *use = CONTAINER_OF(ask, struct reset_use, maker);
    if (err == 0 && admin)
        ask_passkeys(use);
    else
        use->done(use, err == 0 ? ERR_NOT_FOUND : err);
}

/* The row of this code, if it is good still. */
static bool row_find(const struct reset_use *use, struct row *row)
{
    struct reader r = reader_of(buf_bytes(&use->query.query.rows));
    struct item_view item;
    while (row_next(&r, &item, row))
        if (slice_equal(item.key, (struct slice){use->key, RESET_KEY_BYTES}))
            return row->until_ms > env_wall_ms(use->env) && item.version > cut_version(&use->query);
    return false;
}

static void use_known(struct client_query *query, int err)
{
    struct reset_use *use = CONTAINER_OF(query, struct reset_use, query);
    struct row row;
    if (err == ERR_REJECTED || err == ERR_NO_STREAM) err = ERR_NOT_FOUND;
    if (err == 0 && !row_find(use, &row)) err = ERR_NOT_FOUND;
    use->handed = err == 0 && row.by.len > 0;
    use->maker.told = maker_known;
    if (err != 0)
        use->done(use, err);
    else if (use->handed)
        rank_ask(&use->maker, use->client, row.by, 0);
    else
        ask_passkeys(use);
}

bool reset_look(struct reset_use *use, struct client *client, struct env *env, struct slice code)
{
    struct slice user, secret;
    if (!cookie_read(code, &user, &secret)) return false;
    use->client = client;
    use->env = env;
    (void)row_key(secret, use->key);
    use->stream_len = (uint8_t)user_stream(use->stream, user).len;
    use->user = (struct slice){use->stream + 2, user.len};
    use->query = (struct client_query){
        .query = rows_query((struct slice){use->stream, use->stream_len}), .done = use_known};
    client_query(client, &use->query);
    return true;
}

unsigned reset_checks(const struct reset_use *use, struct txn_check checks[RESET_CHECKS_MAX])
{
    checks[0] = (struct txn_check){.kind = TXN_IF_PRESENT, .key = {use->key, RESET_KEY_BYTES}};
    checks[1] = (struct txn_check){.kind = TXN_IF_VERSION,
                                   .key = slice_str(USER_RESET_CUT),
                                   .number = cut_version(&use->query)};
    checks[2] = THERE[2];
    return use->handed ? 3 : 2;
}

static unsigned drop_rows(const struct buf *rows, struct txn_set sets[])
{
    struct reader r = reader_of(buf_bytes(rows));
    struct item_view item;
    unsigned count = 0;
    while (reader_left(&r) > 0) {
        item_decode(&r, &item);
        if (r.failed) break;
        if (slice_equal(item.key, slice_str(USER_RESET_CUT))) continue;
        sets[count++] = (struct txn_set){.key = item.key, .flags = TXN_SET_DROP};
    }
    return count;
}

unsigned reset_drops(struct reset_use *use, struct txn_set sets[RESET_DROPS_MAX])
{
    unsigned count = drop_rows(&use->query.query.rows, sets);
    sets[count++] = *reset_cut(&use->cut, env_wall_ms(use->env));
    return count + drop_rows(&use->passkeys.query.rows, sets + count);
}

void reset_end(struct reset_use *use)
{
    buf_free(&use->query.query.rows);
    buf_free(&use->passkeys.query.rows);
    buf_free(&use->names.query.rows);
}
