/* chatd/accounts/passkey.c -- see passkey.h.
 *
 * Attestation is not requested: browsers rarely provide it, and we trust all vendors equally. No
 * vendor signature vouches for a new passkey, so the server relies on the user who adds it. */
#include "chatd/accounts/passkey.h"

#include <jansson.h>
#include <sodium.h>

#include "chatd/accounts/cose.h"
#include "chatd/proto/base64.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"

enum {
    FLAGS_AT = 32, /* The offset of the flags in the authenticator data (WebAuthn, section 6.1). */
    USER_PRESENT = 0x01,
    USER_VERIFIED = 0x04,
    HAS_KEY = 0x40,
    HEAD_BYTES = 37,
    /* The size of the authenticator's model id, which precedes a new credential's id (WebAuthn,
     * section 6.5.1). */
    AAGUID_BYTES = 16,
    HOST_BYTES_MAX = 253, /* The longest DNS name. */
};

/* ---- storage format ---- */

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
    source_encode(&passkey->source, out);
}

int passkey_decode(struct slice value, struct passkey *out)
{
    struct reader r = reader_of(value);
    *out = (struct passkey){.made_ms = (int64_t)read_u64(&r)};
    out->last_ms = (int64_t)read_u64(&r);
    out->algorithm = read_u32(&r);
    out->host = read_slice(&r, HOST_BYTES_MAX);
    out->key = read_slice(&r, COSE_KEY_BYTES_MAX);
    out->id = read_slice(&r, PASSKEY_ID_BYTES_MAX);
    out->name = read_slice(&r, PASSKEY_NAME_BYTES_MAX);
    out->used = read_slice(&r, PASSKEY_USED_MAX * CHALLENGE_ID_BYTES);
    out->source = source_decode(&r);
    return r.failed || out->used.len % CHALLENGE_ID_BYTES != 0 ? ERR_CORRUPT : 0;
}

struct slice passkey_key(struct slice id, char out[PASSKEY_KEY_BYTES])
{
    char mark[SECRET_HASH_BYTES + 1];
    secret_hash(id, mark);
    memcpy(out, USER_PASSKEY, 8);
    memcpy(out + 8, mark, SECRET_HASH_BYTES);
    return (struct slice){out, PASSKEY_KEY_BYTES};
}

/* ---- client and authenticator data ---- */

/* Return the origin's host, which is the relying party id of its passkeys. */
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

const char *passkey_client(struct slice client, enum passkey_ceremony ceremony, struct slice origin,
                           char challenge[CHALLENGE_BYTES + 1])
{
    static const char *const TYPES[] = {"webauthn.create", "webauthn.get"};
    const char *why = NULL;
    struct buf text = {0};
    json_t *client_data = base64_decode(BASE64_URL, client, &text)
                              ? json_loadb((const char *)text.data, text.len, 0, NULL)
                              : NULL;
    const char *given = json_string_value(json_object_get(client_data, "challenge"));
    if (!member_is(client_data, "type", slice_str(TYPES[ceremony])) || given == NULL ||
        strlen(given) != CHALLENGE_BYTES)
        why = "client must be the clientDataJSON that the browser returned for the passkey";
    else if (origin.len == 0 || !member_is(client_data, "origin", origin) ||
             json_is_true(json_object_get(client_data, "crossOrigin")))
        why = "the passkey's origin does not match the page that sent the request";
    else
        memcpy(challenge, given, CHALLENGE_BYTES + 1);
    json_decref(client_data);
    buf_free(&text);
    return why;
}

/* Check the host hash and the flags at the start of the authenticator data. Returns NULL or an
 * error message. */
static const char *check_head(struct slice data, struct slice host)
{
    uint8_t hash[crypto_hash_sha256_BYTES];
    const uint8_t *head = data.data;
    crypto_hash_sha256(hash, host.data, host.len);
    if (data.len < HEAD_BYTES || host.len > HOST_BYTES_MAX || memcmp(head, hash, sizeof(hash)) != 0)
        return "data must belong to a passkey for this host";
    if ((head[FLAGS_AT] & (USER_PRESENT | USER_VERIFIED)) != (USER_PRESENT | USER_VERIFIED))
        return "data must show that the user was verified, for example by fingerprint or PIN";
    return NULL;
}

/* ---- registration ---- */

static const char *parse_registration(struct slice data, struct slice host, struct passkey *out,
                                      struct buf *memory)
{
    struct reader r = reader_of(data);
    const uint8_t *head = read_bytes(&r, HEAD_BYTES + AAGUID_BYTES).data;
    size_t high = read_u8(&r);
    struct slice id = read_bytes(&r, high << 8 | read_u8(&r));
    if (r.failed || (head[FLAGS_AT] & HAS_KEY) == 0)
        return "data must be the authenticator data of a new passkey";
    const char *why = check_head(data, host);
    if (why != NULL) return why;
    if (id.len == 0 || id.len > PASSKEY_ID_BYTES_MAX / 4 * 3)
        return "data must contain a credential id of 1 to 1023 bytes";
    base64_encode(BASE64_URL, id, memory);
    size_t id_len = memory->len;
    buf_u8(memory, 0);
    if (!cose_key_read((struct slice){r.at, reader_left(&r)}, &out->algorithm, memory))
        return "data must contain an ES256 key, or an RS256 key of 2048 to 8192 bits";
    out->host = host;
    out->id = slice_range(buf_bytes(memory), 0, id_len);
    out->key = slice_from(buf_bytes(memory), id_len + 1);
    return NULL;
}

const char *passkey_parse_new(struct slice data, struct slice origin, struct passkey *out,
                              struct buf *memory)
{
    struct buf bytes = {0};
    memory->len = 0;
    const char *why = base64_decode(BASE64_URL, data, &bytes)
                          ? parse_registration(buf_bytes(&bytes), host_of(origin), out, memory)
                          : "data must be in base64url";
    buf_free(&bytes);
    return why;
}

/* ---- signing in ---- */

/* Return whether the signature was made on a page of the passkey's exact host. Browsers also let a
 * subdomain, such as blog.example.org, use the passkeys of example.org. Without this check, the
 * subdomain's owner could collect signatures and relay them to us with forged Origin and Host
 * headers. */
static bool origin_matches_host(const struct passkey *passkey, struct slice client)
{
    json_t *client_data = json_loadb(client.data, client.len, 0, NULL);
    const char *origin = json_string_value(json_object_get(client_data, "origin"));
    bool own = origin != NULL && slice_equal(host_of(slice_str(origin)), passkey->host);
    json_decref(client_data);
    return own;
}

bool passkey_signed(const struct passkey *passkey, struct slice client, struct slice data,
                    struct slice signature)
{
    struct buf json = {0}, text = {0}, bytes = {0};
    bool good = base64_decode(BASE64_URL, client, &json) &&
                origin_matches_host(passkey, buf_bytes(&json)) &&
                base64_decode(BASE64_URL, data, &text) &&
                check_head(buf_bytes(&text), passkey->host) == NULL &&
                base64_decode(BASE64_URL, signature, &bytes);
    /* The signature covers the authenticator data, followed by the hash of the client data. */
    crypto_hash_sha256(buf_grow(&text, crypto_hash_sha256_BYTES), json.data, json.len);
    good =
        good && cose_verify(passkey->algorithm, passkey->key, buf_bytes(&text), buf_bytes(&bytes));
    buf_free(&json);
    buf_free(&text);
    buf_free(&bytes);
    return good;
}

/* Used challenges are remembered for twice their lifetime, because a front-end whose clock is
 * behind accepts a challenge for longer. This tolerates clock skew of up to CHALLENGE_MS. */
int passkey_use(const struct passkey *passkey, const uint8_t id[CHALLENGE_ID_BYTES], int64_t now_ms,
                struct buf *used)
{
    const uint8_t *before = passkey->used.data;
    size_t len = passkey->used.len, skip = 0;
    for (size_t at = 0; at < len; at += CHALLENGE_ID_BYTES)
        if (memcmp(before + at, id, CHALLENGE_ID_BYTES) == 0) return ERR_EXISTS;
    while (skip < len && challenge_created_ms(before + skip) + 2 * CHALLENGE_MS < now_ms)
        skip += CHALLENGE_ID_BYTES;
    if (len - skip >= PASSKEY_USED_MAX * CHALLENGE_ID_BYTES) return ERR_BUSY;
    buf_put(used, before + skip, len - skip);
    buf_put(used, id, CHALLENGE_ID_BYTES);
    return 0;
}
