/* chatd/accounts/challenge.c -- see challenge.h. */
#include "chatd/accounts/challenge.h"

#include <sodium.h>

#include "chatd/db/db.h"
#include "chatd/proto/base64.h"

enum { RAW_BYTES = CHALLENGE_ID_BYTES + crypto_auth_BYTES };
_Static_assert(CHALLENGE_BYTES * 3 / 4 == RAW_BYTES, "base64url");

/* Create the shared MAC secret, unless another front-end has already done so. */
static int create_secret(struct task *task)
{
    struct db_txn *txn = db_txn(task, slice_str(CHALLENGES_STREAM));
    struct buf *secret = task_secret_buf(task);
    crypto_auth_keygen(buf_grow(secret, crypto_auth_KEYBYTES));
    db_if_absent(txn, slice_str(CHALLENGES_SECRET));
    db_set(txn, slice_str(CHALLENGES_SECRET), buf_bytes(secret));
    int err = db_commit(txn);
    return err == ERR_REJECTED ? 0 : err;
}

static int get_secret(struct task *task, const uint8_t **secret)
{
    struct slice stream = slice_str(CHALLENGES_STREAM), key = slice_str(CHALLENGES_SECRET);
    struct item_view item;
    int err = db_get(task, stream, key, &item);
    if (err == 0 && item.value.len == 0) {
        err = create_secret(task);
        if (err == 0) err = db_get(task, stream, key, &item);
    }
    *secret = item.value.data;
    return err == 0 && item.value.len != crypto_auth_KEYBYTES ? ERR_CORRUPT : err;
}

int challenge_create(struct task *task, char text[CHALLENGE_BYTES + 1])
{
    uint8_t raw[RAW_BYTES];
    const uint8_t *secret;
    int err = get_secret(task, &secret);
    if (err != 0) return err;
    put_u64(raw, (uint64_t)env_wall_ms(task->env));
    randombytes_buf(raw + 8, CHALLENGE_ID_BYTES - 8);
    crypto_auth(raw + CHALLENGE_ID_BYTES, raw, CHALLENGE_ID_BYTES, secret);
    sodium_bin2base64(text, CHALLENGE_BYTES + 1, raw, sizeof(raw),
                      sodium_base64_VARIANT_URLSAFE_NO_PADDING);
    return 0;
}

int challenge_verify(struct task *task, const char *text, uint8_t id[CHALLENGE_ID_BYTES])
{
    struct buf *raw = task_buf(task);
    const uint8_t *secret;
    int err = get_secret(task, &secret);
    if (err != 0) return err;
    if (!base64_decode(BASE64_URL, slice_str(text), raw) || raw->len != RAW_BYTES ||
        crypto_auth_verify(raw->data + CHALLENGE_ID_BYTES, raw->data, CHALLENGE_ID_BYTES, secret) !=
            0)
        return ERR_NOT_FOUND;
    memcpy(id, raw->data, CHALLENGE_ID_BYTES);
    /* The clocks of front-ends differ, so the age may be negative. */
    int64_t age_ms = env_wall_ms(task->env) - challenge_created_ms(id);
    return age_ms < CHALLENGE_MS && age_ms > -CHALLENGE_MS ? 0 : ERR_NOT_FOUND;
}
