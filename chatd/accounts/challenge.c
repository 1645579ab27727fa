/* chatd/accounts/challenge.c -- see challenge.h. Calls the log client. */
#include "chatd/accounts/challenge.h"

#include "chatd/db/schema.h"

#include <sodium.h>

_Static_assert(CHALLENGE_BYTES * 3 / 4 == CHALLENGE_ID_BYTES + crypto_auth_BYTES, "base64url");

static void read_secret(struct challenge *challenge);

static void challenge_end(struct challenge *challenge, int err)
{
    buf_free(&challenge->query.query.rows);
    challenge->done(challenge, err);
}

int64_t challenge_made_ms(const uint8_t id[CHALLENGE_ID_BYTES])
{
    return (int64_t)get_u64(id);
}

static void seal(struct challenge *challenge, const uint8_t *secret)
{
    uint8_t bytes[CHALLENGE_ID_BYTES + crypto_auth_BYTES];
    put_u64(challenge->id, (uint64_t)env_wall_ms(challenge->env));
    randombytes_buf(challenge->id + 8, CHALLENGE_ID_BYTES - 8);
    memcpy(bytes, challenge->id, CHALLENGE_ID_BYTES);
    crypto_auth(bytes + CHALLENGE_ID_BYTES, challenge->id, CHALLENGE_ID_BYTES, secret);
    sodium_bin2base64(challenge->text, sizeof(challenge->text), bytes, sizeof(bytes),
                      sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

/* Clocks of front-ends differ, so one that was made a little later than now is good, too. */
static int judge(struct challenge *challenge, const uint8_t *secret)
{
    uint8_t bytes[CHALLENGE_ID_BYTES + crypto_auth_BYTES];
    size_t len;
    if (sodium_base642bin(bytes, sizeof(bytes), challenge->text, strlen(challenge->text), NULL,
                          &len, NULL, sodium_base64_VARIANT_URLSAFE_NO_PADDING) != 0 ||
        len != sizeof(bytes) ||
        crypto_auth_verify(bytes + CHALLENGE_ID_BYTES, bytes, CHALLENGE_ID_BYTES, secret) != 0)
        return ERR_NOT_FOUND;
    memcpy(challenge->id, bytes, CHALLENGE_ID_BYTES);
    int64_t age_ms = env_wall_ms(challenge->env) - challenge_made_ms(challenge->id);
    return age_ms < CHALLENGE_MS && age_ms > -CHALLENGE_MS ? 0 : ERR_NOT_FOUND;
}

/* Rejected: another front-end was first. */
static void seeded(struct client_txn *txn, int err, const struct outcome *outcome,
                   uint32_t after_ms)
{
    struct challenge *challenge = CONTAINER_OF(txn, struct challenge, txn);
    (void)outcome;
    (void)after_ms;
    if (err == 0)
        read_secret(challenge);
    else
        challenge_end(challenge, err);
}

static void seed(struct challenge *challenge)
{
    uint8_t secret[crypto_auth_KEYBYTES];
    const struct txn_check check = {.kind = TXN_IF_ABSENT, .key = slice_str(CHALLENGES_SECRET)};
    const struct txn_set set = {.key = check.key, .value = {secret, sizeof(secret)}};
    const struct txn txn = {.stream = slice_str(CHALLENGES_STREAM),
                            .checks = &check,
                            .checks_count = 1,
                            .sets = &set,
                            .sets_count = 1};
    crypto_auth_keygen(secret);
    challenge->seeded = true;
    challenge->txn = (struct client_txn){.txn = &txn, .done = seeded};
    client_txn(challenge->client, &challenge->txn);
    sodium_memzero(secret, sizeof(secret));
}

static void secret_known(struct client_query *query, int err)
{
    struct challenge *challenge = CONTAINER_OF(query, struct challenge, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.value = {NULL, 0}};
    if (err == ERR_NO_STREAM) err = 0;
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    if (err == 0 && item.value.len == 0 && !challenge->seeded) {
        seed(challenge);
        return;
    }
    if (err == 0 && item.value.len != crypto_auth_KEYBYTES) err = ERR_CORRUPT;
    if (err == 0 && challenge->given)
        err = judge(challenge, item.value.data);
    else if (err == 0)
        seal(challenge, item.value.data);
    challenge_end(challenge, err);
}

static void read_secret(struct challenge *challenge)
{
    buf_free(&challenge->query.query.rows);
    challenge->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                       .stream = slice_str(CHALLENGES_STREAM),
                                                       .prefix = slice_str(CHALLENGES_SECRET),
                                                       .limit_count = 1,
                                                       .limit_bytes = VALUE_BYTES_MAX},
                                             .done = secret_known};
    client_query(challenge->client, &challenge->query);
}

static void begin(struct challenge *challenge, struct client *client, struct env *env)
{
    challenge->client = client;
    challenge->env = env;
    challenge->seeded = false;
    challenge->query = (struct client_query){.done = NULL};
    read_secret(challenge);
}

void challenge_make(struct challenge *challenge, struct client *client, struct env *env)
{
    challenge->given = false;
    begin(challenge, client, env);
}

void challenge_check(struct challenge *challenge, struct client *client, struct env *env,
                     struct slice text)
{
    size_t len = text.len < CHALLENGE_BYTES ? text.len : CHALLENGE_BYTES;
    memcpy(challenge->text, text.len > 0 ? text.data : "", len);
    challenge->text[len] = '\0';
    challenge->given = true;
    begin(challenge, client, env);
}
