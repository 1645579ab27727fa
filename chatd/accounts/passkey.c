/* chatd/accounts/passkey.c -- see passkey.h. Calls libfido2.
 *
 * Who made the key's holder is not asked: browsers tell it of few, and no firm is trusted more than
 * others here. So a new passkey comes without a signature, and is believed as far as the person is
 * who adds it. */
#include "chatd/accounts/passkey.h"

#include <fido.h>
#include <fido/es256.h>
#include <fido/rs256.h>
#include <jansson.h>
#include <sodium.h>
#include <stdio.h>

#include "chatd/db/user_codec.h"
#include "chatd/proto/base64.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"

enum {
    FLAGS_AT = 32, /* In the authenticator data, section 6.1. */
    USER_PRESENT = 0x01,
    USER_VERIFIED = 0x04,
    HAS_KEY = 0x40,
    HEAD_BYTES = 37,
    MAKER_BYTES = 16,     /* Before the id of a new one, section 6.5.1. */
    HOST_BYTES_MAX = 253, /* Of a name in the DNS. */
    COSE_BYTES_MAX = 512,
};

/* Those that every browser and holder has one of. */
static const int ALGORITHMS[] = {COSE_ES256, COSE_RS256};

/* ---- the row ---- */

void passkey_encode(const struct passkey *passkey, struct buf *out)
{
    buf_u64(out, (uint64_t)passkey->made_ms);
    buf_u64(out, (uint64_t)passkey->last_ms);
    buf_u32(out, passkey->algorithm);
    buf_slice(out, passkey->host);
    buf_slice(out, passkey->key);
    buf_slice(out, passkey->id);
    buf_slice(out, passkey->name);
    buf_slice(out, passkey->used);
}

int passkey_decode(struct slice value, struct passkey *out)
{
    struct reader r = reader_of(value);
    *out = (struct passkey){.made_ms = (int64_t)read_u64(&r), .last_ms = (int64_t)read_u64(&r)};
    out->algorithm = read_u32(&r);
    out->host = read_slice(&r, HOST_BYTES_MAX);
    out->key = read_slice(&r, COSE_BYTES_MAX);
    out->id = read_slice(&r, PASSKEY_ID_BYTES_MAX);
    out->name = read_slice(&r, PASSKEY_NAME_BYTES_MAX);
    out->used = read_slice(&r, PASSKEY_USED_MAX * CHALLENGE_ID_BYTES);
    return r.failed || out->used.len % CHALLENGE_ID_BYTES != 0 ? ERR_CORRUPT : 0;
}

struct slice passkey_key(struct slice id, char out[PASSKEY_KEY_BYTES])
{
    char mark[SECRET_MARK_BYTES + 1];
    secret_mark(id, mark);
    memcpy(out, USER_PASSKEY, 8);
    memcpy(out + 8, mark, SECRET_MARK_BYTES);
    return (struct slice){out, PASSKEY_KEY_BYTES};
}

/* ---- what a browser says ---- */

/* The host of an origin: what browsers make passkeys for. */
static struct slice host_of(struct slice origin)
{
    const char *at = origin.data, *end = at + origin.len;
    const char *host = origin.len == 0 ? NULL : memmem(at, origin.len, "://", 3);
    if (host == NULL) return (struct slice){NULL, 0};
    host += 3;
    const char *port = memchr(host, ':', (size_t)(end - host));
    return (struct slice){host, (size_t)((port == NULL ? end : port) - host)};
}

static bool member_is(const json_t *object, const char *key, struct slice value)
{
    const json_t *member = json_object_get(object, key);
    return json_is_string(member) && slice_equal(json_slice(member), value);
}

const char *passkey_client(struct slice client, enum passkey_deed deed, struct slice origin,
                           char challenge[CHALLENGE_BYTES + 1])
{
    static const char *const TYPES[] = {"webauthn.create", "webauthn.get"};
    const char *why = NULL;
    struct buf text = {0};
    json_t *said = base64_decode(BASE64_URL, client, &text)
                       ? json_loadb((const char *)text.data, text.len, 0, NULL)
                       : NULL;
    const char *given = json_string_value(json_object_get(said, "challenge"));
    if (!member_is(said, "type", slice_str(TYPES[deed])) || given == NULL ||
        strlen(given) != CHALLENGE_BYTES)
        why = "client must be the clientDataJSON that the browser returned for the passkey";
    else if (origin.len == 0 || !member_is(said, "origin", origin) ||
             json_is_true(json_object_get(said, "crossOrigin")))
        why = "the passkey's origin does not match the page that sent the request";
    else
        memcpy(challenge, given, CHALLENGE_BYTES + 1);
    json_decref(said);
    buf_free(&text);
    return why;
}

/* What is in CBOR: the key and extensions. libcbor makes room for as many members as a list says it
 * has before it reads them, so there must be a byte for each. */
static bool lists_fit(struct slice cbor)
{
    struct reader r = reader_of(cbor);
    uint64_t room = cbor.len;
    while (!r.failed && reader_left(&r) > 0) {
        uint8_t head = read_u8(&r), kind = head >> 5, size = head & 31;
        uint64_t count = size < 24 ? size : 0;
        if (size > 27) return false; /* Without a length. */
        for (int i = 0; size >= 24 && i < 1 << (size - 24); i++)
            count = count << 8 | read_u8(&r);
        if (kind == 2 || kind == 3) (void)read_bytes(&r, count); /* Bytes, text. */
        if (kind != 4 && kind != 5) continue;                    /* A list, a map. */
        if (count > room) return false;
        room -= count;
    }
    return !r.failed;
}

/* Likewise: the authenticator data. */
static bool data_of(struct slice text, struct buf *out)
{
    if (!base64_decode(BASE64_URL, text, out)) return false;
    struct reader r = reader_of(buf_bytes(out));
    const uint8_t *head = read_bytes(&r, HEAD_BYTES).data;
    if (!r.failed && (head[FLAGS_AT] & HAS_KEY) != 0) {
        (void)read_bytes(&r, MAKER_BYTES);
        size_t high = read_u8(&r);
        (void)read_bytes(&r, high << 8 | read_u8(&r));
    }
    return !r.failed && lists_fit((struct slice){r.at, reader_left(&r)});
}

/* ---- a new one ---- */

static const char *take(const fido_cred_t *cred, struct slice host, struct passkey *out,
                        struct buf *memory)
{
    uint8_t hash[crypto_hash_sha256_BYTES];
    size_t id_bytes = fido_cred_id_len(cred), key_bytes = fido_cred_pubkey_len(cred);
    crypto_hash_sha256(hash, host.data, host.len);
    if (host.len > HOST_BYTES_MAX ||
        memcmp(fido_cred_authdata_raw_ptr(cred), hash, sizeof(hash)) != 0)
        return "data must belong to a passkey for this host";
    if ((fido_cred_flags(cred) & (USER_PRESENT | USER_VERIFIED)) != (USER_PRESENT | USER_VERIFIED))
        return "data must show that the user was verified, for example by fingerprint or PIN";
    if (id_bytes == 0 || id_bytes > PASSKEY_ID_BYTES_MAX / 4 * 3 || key_bytes > COSE_BYTES_MAX)
        return "data must contain a credential id of 1 to 1023 bytes";
    memory->len = 0;
    base64_encode(BASE64_URL, (struct slice){fido_cred_id_ptr(cred), id_bytes}, memory);
    size_t id_len = memory->len;
    buf_u8(memory, 0);
    buf_put(memory, fido_cred_pubkey_ptr(cred), key_bytes);
    out->host = host;
    out->id = slice_range(buf_bytes(memory), 0, id_len);
    out->key = slice_from(buf_bytes(memory), id_len + 1);
    out->algorithm = (uint32_t)fido_cred_type(cred);
    return NULL;
}

const char *passkey_take(struct slice data, struct slice origin, struct passkey *out,
                         struct buf *memory)
{
    const char *why = "data must be the authenticator data of a new passkey";
    fido_init(0);
    if (!data_of(data, memory)) return why;
    for (size_t i = 0; i < ARRAY_COUNT(ALGORITHMS); i++) {
        fido_cred_t *cred = fido_cred_new();
        CHECK(cred != NULL);
        bool read = fido_cred_set_type(cred, ALGORITHMS[i]) == FIDO_OK &&
                    fido_cred_set_authdata_raw(cred, memory->data, memory->len) == FIDO_OK;
        if (read) why = take(cred, host_of(origin), out, memory);
        fido_cred_free(&cred);
        if (read) break;
    }
    return why;
}

/* ---- signing in ---- */

static int verify(const fido_assert_t *said, const struct passkey *passkey)
{
    const struct slice key = passkey->key;
    int rv = FIDO_ERR_INVALID_ARGUMENT;
    if (passkey->algorithm == (uint32_t)COSE_ES256) {
        es256_pk_t *es256 = es256_pk_new();
        CHECK(es256 != NULL);
        if (es256_pk_from_ptr(es256, key.data, key.len) == FIDO_OK)
            rv = fido_assert_verify(said, 0, COSE_ES256, es256);
        es256_pk_free(&es256);
    } else if (passkey->algorithm == (uint32_t)COSE_RS256) {
        rs256_pk_t *rs256 = rs256_pk_new();
        CHECK(rs256 != NULL);
        if (rs256_pk_from_ptr(rs256, key.data, key.len) == FIDO_OK)
            rv = fido_assert_verify(said, 0, COSE_RS256, rs256);
        rs256_pk_free(&rs256);
    }
    return rv;
}

/* Browsers let pages of blog.example.org use the passkeys of example.org, too. Whoever has such a
 * page could hand on here what people sign there, with any Origin and Host. */
static bool own_page(const struct passkey *passkey, struct slice client)
{
    json_t *said = json_loadb(client.data, client.len, 0, NULL);
    const char *origin = json_string_value(json_object_get(said, "origin"));
    bool own = origin != NULL && slice_equal(host_of(slice_str(origin)), passkey->host);
    json_decref(said);
    return own;
}

bool passkey_signed(const struct passkey *passkey, struct slice client, struct slice data,
                    struct slice signature)
{
    uint8_t hash[crypto_hash_sha256_BYTES];
    char host[HOST_BYTES_MAX + 1];
    struct buf bytes[3] = {{0}};
    fido_init(0);
    fido_assert_t *said = fido_assert_new();
    CHECK(said != NULL);
    bool good = base64_decode(BASE64_URL, client, &bytes[0]) && data_of(data, &bytes[1]) &&
                base64_decode(BASE64_URL, signature, &bytes[2]);
    crypto_hash_sha256(hash, bytes[0].data, bytes[0].len);
    snprintf(host, sizeof(host), "%.*s", (int)passkey->host.len, (const char *)passkey->host.data);
    good = good && own_page(passkey, buf_bytes(&bytes[0])) &&
           fido_assert_set_count(said, 1) == FIDO_OK && fido_assert_set_rp(said, host) == FIDO_OK &&
           fido_assert_set_up(said, FIDO_OPT_TRUE) == FIDO_OK &&
           fido_assert_set_uv(said, FIDO_OPT_TRUE) == FIDO_OK &&
           fido_assert_set_clientdata_hash(said, hash, sizeof(hash)) == FIDO_OK &&
           fido_assert_set_authdata_raw(said, 0, bytes[1].data, bytes[1].len) == FIDO_OK &&
           fido_assert_set_sig(said, 0, bytes[2].data, bytes[2].len) == FIDO_OK &&
           verify(said, passkey) == FIDO_OK;
    fido_assert_free(&said);
    for (size_t i = 0; i < ARRAY_COUNT(bytes); i++)
        buf_free(&bytes[i]);
    return good;
}

/* One whose clock is behind takes a challenge for longer: for twice its time, if it is behind by no
 * more than that. */
int passkey_use(const struct passkey *passkey, const uint8_t id[CHALLENGE_ID_BYTES], int64_t now_ms,
                struct buf *used)
{
    const uint8_t *before = passkey->used.data;
    size_t len = passkey->used.len, skip = 0;
    for (size_t at = 0; at < len; at += CHALLENGE_ID_BYTES)
        if (memcmp(before + at, id, CHALLENGE_ID_BYTES) == 0) return ERR_EXISTS;
    while (skip < len && challenge_made_ms(before + skip) + 2 * CHALLENGE_MS < now_ms)
        skip += CHALLENGE_ID_BYTES;
    if (len - skip >= PASSKEY_USED_MAX * CHALLENGE_ID_BYTES) return ERR_BUSY;
    buf_put(used, before + skip, len - skip);
    buf_put(used, id, CHALLENGE_ID_BYTES);
    return 0;
}
