/* chatd/client/auth.c -- see auth.h.
 *
 * The header is read first, and only keys of the algorithm that it names are tried. The claims are
 * parsed only after the signature is verified. */
#include "chatd/client/auth.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/x509.h>
#include <stdlib.h>

#include "chatd/proto/json.h"
#include "chatd/proto/jwt.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum { NOT_BEFORE_LEEWAY_MS = 60 * 1000 }; /* The clocks of the issuer and the server differ. */

struct key {
    struct jwt_key jwt; /* Owned. */
    const char *algorithm;
    bool restricted;
    struct auth_signer signer;
};

struct auth {
    struct key keys[AUTH_KEYS_MAX];
    size_t keys_count;
    char *issuer;   /* Owned. NULL accepts any. */
    char *audience; /* Owned. NULL accepts only tokens without one. */
};

/* ---- configuration ---- */

static bool contains(struct slice text, const char *part)
{
    return memmem(text.data, text.len, part, strlen(part)) != NULL;
}

/* Returns why the bytes cannot be a secret, or NULL. A public key would let anybody sign. */
static const char *check_secret(struct slice key)
{
    const unsigned char *der = key.data;
    EVP_PKEY *public = d2i_PUBKEY(NULL, &der, (long)key.len);
    EVP_PKEY_free(public);
    if (public != NULL || contains(key, "PUBLIC KEY-----") || contains(key, "CERTIFICATE-----") ||
        contains(key, "ssh-rsa ") || contains(key, "ecdsa-sha2-"))
        return "HS256 needs a secret, but this is a public key: use RS256 or ES256 instead";
    if (contains(key, "\"kty\"")) return "HS256 needs the secret itself, not a JWK";
    return key.len < AUTH_SECRET_BYTES_MIN ? "the secret must be at least 32 bytes long" : NULL;
}

static char *copy_or_null(const char *text)
{
    return text == NULL ? NULL : mem_string(slice_str(text));
}

/* Returns why the key is unusable, or NULL. The caller closes out->jwt in either case. */
static const char *key_load(const struct auth_key *given, struct key *out)
{
    bool secret = strcmp(given->alg, "HS256") == 0, rsa = strcmp(given->alg, "RS256") == 0;
    if (!secret && !rsa && strcmp(given->alg, "ES256") != 0)
        return "the algorithm must be HS256, RS256 or ES256";
    if (given->key.len > TOKEN_BYTES_MAX) return "the file is too large to be a key";
    if (secret)
        out->jwt.secret = (struct slice){mem_copy(given->key.data, given->key.len), given->key.len};
    else if ((out->jwt.pkey = jwt_read_public_pem(given->key)) == NULL)
        return "the file is not a public key in PEM format";
    out->jwt.id = copy_or_null(given->kid);
    out->algorithm = jwt_key_algorithm(&out->jwt);
    out->restricted = given->restricted;
    if (secret) return check_secret(given->key);
    if (out->algorithm != NULL && strcmp(out->algorithm, given->alg) == 0) return NULL;
    if (!rsa) return "ES256 needs a key on the P-256 curve";
    return EVP_PKEY_bits(out->jwt.pkey) < JWT_RSA_BITS_MIN
               ? "RS256 needs a key of at least 2048 bits"
               : "RS256 needs an RSA key";
}

/* A public key is hashed as DER, so that the layout of its PEM file does not matter. The
 * fingerprint is stored, so it must reveal nothing about a secret. */
static struct auth_signer signer_of(const struct auth *auth, const struct jwt_key *key)
{
    static const uint8_t PURPOSE[] = "fingerprint";
    uint8_t mac[EVP_MAX_MD_SIZE];
    const char *rules[] = {key->id, auth->issuer, auth->audience};
    unsigned char *der = NULL;
    int len = key->pkey == NULL ? 0 : i2d_PUBKEY(key->pkey, &der);
    CHECK(len >= 0);
    struct slice bytes = key->pkey == NULL ? key->secret : (struct slice){der, (size_t)len};
    CHECK(HMAC(EVP_sha256(), bytes.data, (int)bytes.len, PURPOSE, sizeof(PURPOSE) - 1, mac, NULL) !=
          NULL);
    struct auth_signer signer = {.key = get_u64(mac) | 1};
    OPENSSL_free(der);
    for (size_t i = 0; i < sizeof(rules) / sizeof(rules[0]); i++)
        signer.rules = hash64_seed(slice_str(rules[i] == NULL ? "" : rules[i]), signer.rules);
    return signer;
}

int auth_create(const struct auth_config *config, struct auth **out, size_t *which,
                const char **why)
{
    *which = 0;
    *why = "between 1 and 16 keys are required";
    if (config->keys_count < 1 || config->keys_count > AUTH_KEYS_MAX) return ERR_INVAL;
    struct auth *auth = mem_zero(sizeof(*auth));
    auth->issuer = copy_or_null(config->issuer);
    auth->audience = copy_or_null(config->audience);
    auth->keys_count = config->keys_count;
    for (size_t i = 0; i < config->keys_count; i++) {
        *which = i;
        *why = key_load(&config->keys[i], &auth->keys[i]);
        if (*why != NULL) {
            auth_destroy(auth);
            return ERR_INVAL;
        }
        auth->keys[i].signer = signer_of(auth, &auth->keys[i].jwt);
    }
    *out = auth;
    return 0;
}

void auth_destroy(struct auth *auth)
{
    if (auth == NULL) return;
    for (size_t i = 0; i < auth->keys_count; i++)
        jwt_key_close(&auth->keys[i].jwt);
    free(auth->issuer);
    free(auth->audience);
    free(auth);
}

/* ---- verifying ---- */

/* typ keeps apart the tokens that the same issuer signs with the same key for other purposes (RFC
 * 8725, section 3.11). Media types ignore case, and may omit "application/" (RFC 7515, section
 * 4.1.9). */
static bool is_access_token(const json_t *header)
{
    static const char PREFIX[] = "application/";
    struct slice type = json_member_slice(header, "typ");
    if (json_object_get(header, "typ") == NULL) return true;
    if (slice_starts_nocase(type, PREFIX)) type = slice_from(type, strlen(PREFIX));
    return slice_is_nocase(type, "JWT") || slice_is_nocase(type, "at+jwt");
}

/* Find the key that signed the token. Returns why there is none, or NULL. */
static const char *check_signature(const struct auth *auth, const struct jwt_parts *jwt,
                                   const json_t *header, const struct key **signer)
{
    if (!is_access_token(header)) return "the token is not an access token (wrong typ header)";
    if (jwt_is_critical(header)) return "the token's crit header is not supported";
    for (const struct key *key = auth->keys; key < auth->keys + auth->keys_count; key++) {
        if (json_is_text(json_object_get(header, "alg"), key->algorithm) &&
            jwt_may_use(header, &key->jwt) && jwt_verify(jwt, key->algorithm, &key->jwt)) {
            *signer = key;
            return NULL;
        }
    }
    return "the token was not signed by any of this server's keys";
}

/* Convert seconds since 1970 to milliseconds. False if the value is not such a number. */
static bool read_time(const json_t *value, int64_t *ms)
{
    double seconds = json_number_value(value);
    if (!json_is_number(value) || !(seconds >= 0 && seconds < 1e12)) return false;
    *ms = (int64_t)(seconds * 1000);
    return true;
}

static const char *check_times(const json_t *claims, int64_t now_ms, struct auth_claims *out)
{
    const json_t *not_before = json_object_get(claims, "nbf");
    int64_t nbf_ms = 0;
    if (!read_time(json_object_get(claims, "exp"), &out->exp_ms))
        return "the token has no exp claim";
    if (out->exp_ms <= now_ms) return "the token has expired";
    (void)read_time(json_object_get(claims, "iat"), &out->iat_ms);
    if (not_before != NULL && !read_time(not_before, &nbf_ms))
        return "the token's nbf claim is not a valid time";
    if (nbf_ms > now_ms + NOT_BEFORE_LEEWAY_MS) return "the token is not valid yet";
    return NULL;
}

/* Fill in *out. Returns why the claims are not accepted, or NULL. */
static const char *check_claims(const struct auth *auth, const json_t *claims, struct slice device,
                                int64_t now_ms, struct auth_claims *out)
{
    struct slice user = json_member_slice(claims, "sub");
    const json_t *aud = json_object_get(claims, "aud"), *dev = json_object_get(claims, "dev");
    const json_t *jti = json_object_get(claims, "jti");
    const char *why = check_times(claims, now_ms, out);
    if (why != NULL) return why;
    if (!id_valid(user)) return "the token's sub claim is not a valid user id";
    if (auth->issuer != NULL && !json_is_text(json_object_get(claims, "iss"), auth->issuer))
        return "the token is from another issuer";
    /* RFC 7519, section 4.1.3: a recipient that is not named in `aud` must reject the token. */
    if (auth->audience == NULL && aud != NULL)
        return "the token has an aud claim, but this server has no audience setting";
    if (auth->audience != NULL && !json_is_text(aud, auth->audience) &&
        !json_contains(aud, auth->audience))
        return "the token is for another audience";
    if (dev != NULL && (!json_is_string(dev) || !slice_equal(json_slice(dev), device)))
        return "the token is for another device";
    if (jti != NULL && (!json_is_string(jti) || json_string_length(jti) > AUTH_JTI_BYTES_MAX))
        return "the token's jti claim is too long";
    memcpy(out->user, user.data, user.len + 1);
    memcpy(out->jti, json_slice(jti).data, json_slice(jti).len + 1);
    return NULL;
}

int auth_verify(const struct auth *auth, struct slice token, struct slice device, int64_t now_ms,
                struct auth_claims *claims, const char **why)
{
    static const char MALFORMED[] = "the token is neither a JWT nor a bot token (bot:...)";
    struct jwt_parts jwt;
    const struct key *signer = NULL;
    *why = MALFORMED;
    if (token.len > TOKEN_BYTES_MAX || !jwt_split(token, false, &jwt)) return ERR_PERM;
    json_t *header = jwt_header(&jwt);
    if (header != NULL) *why = check_signature(auth, &jwt, header, &signer);
    json_decref(header);
    if (signer == NULL) return ERR_PERM;

    struct auth_claims accepted = {.signer = signer->signer, .restricted = signer->restricted};
    json_t *tree = jwt_claims(&jwt);
    *why = tree == NULL ? "the token's payload must be a JSON object in UTF-8, with no duplicate "
                          "claim and no number out of range"
                        : check_claims(auth, tree, device, now_ms, &accepted);
    json_decref(tree);
    if (*why != NULL) return ERR_PERM;

    uint8_t hash[EVP_MAX_MD_SIZE];
    struct slice identity = accepted.jti[0] != '\0' ? slice_str(accepted.jti) : jwt.signed_text;
    CHECK(EVP_Digest(identity.data, identity.len, hash, NULL, EVP_sha256(), NULL) == 1);
    hex_encode(hash, AUTH_MARK_BYTES / 2, accepted.mark);
    *claims = accepted;
    return 0;
}

enum auth_trust auth_recheck(const struct auth *auth, struct auth_signer signer, bool restricted)
{
    enum auth_trust trust = AUTH_KEY_REMOVED;
    if (signer.key == 0) return AUTH_TRUSTED;
    for (size_t i = 0; auth != NULL && i < auth->keys_count; i++) {
        const struct key *key = &auth->keys[i];
        if (key->signer.key != signer.key) continue;
        if (key->signer.rules == signer.rules && (restricted || !key->restricted))
            return AUTH_TRUSTED;
        trust = AUTH_RULES_CHANGED;
    }
    return trust;
}

bool auth_has_key(const struct auth *auth, uint64_t key, bool restricted)
{
    for (size_t i = 0; auth != NULL && i < auth->keys_count; i++)
        if (auth->keys[i].signer.key == key && (restricted || !auth->keys[i].restricted))
            return true;
    return false;
}

bool auth_device(struct slice token, char device[ID_BYTES_MAX + 1])
{
    struct jwt_parts jwt;
    if (token.len > TOKEN_BYTES_MAX || !jwt_split(token, false, &jwt)) return false;
    json_t *claims = jwt_claims(&jwt);
    struct slice name = json_member_slice(claims, "dev");
    bool named = id_valid(name);
    if (named) memcpy(device, name.data, name.len + 1);
    json_decref(claims);
    return named;
}

/* ---- signing ---- */

/* Returns why the secret cannot sign, or NULL. The caller frees key->pkey in either case. */
static const char *signing_key_load(struct slice secret, struct jwt_key *key)
{
    *key = (struct jwt_key){.secret = secret};
    if (secret.len > TOKEN_BYTES_MAX) return "the file is too large to be a key";
    if (!contains(secret, "-----BEGIN ")) return check_secret(secret);
    key->pkey = jwt_read_private_pem(secret);
    if (key->pkey == NULL)
        return "the file is not a readable private key. A public key cannot sign, and a key with a "
               "passphrase must be decrypted first: openssl pkey -in FILE -out PLAIN";
    if (jwt_key_algorithm(key) != NULL) return NULL;
    return "the signing key must be an RSA key of at least 2048 bits or a P-256 key";
}

const char *auth_judge_secret(struct slice secret)
{
    struct jwt_key key;
    const char *why = signing_key_load(secret, &key);
    EVP_PKEY_free(key.pkey);
    return why;
}

int auth_sign(const struct auth_grant *grant, struct slice secret, struct buf *out)
{
    struct jwt_key key;
    if (signing_key_load(secret, &key) != NULL || !id_valid(grant->user)) {
        EVP_PKEY_free(key.pkey);
        return ERR_INVAL;
    }
    json_t *claims =
        json_pack("{s:s%, s:I, s:o*, s:s*, s:s*, s:s*, s:s*}", "sub", grant->user.data,
                  grant->user.len, "exp", (json_int_t)(grant->exp_ms / 1000), "iat",
                  grant->iat_ms > 0 ? json_integer(grant->iat_ms / 1000) : NULL, "jti", grant->jti,
                  "iss", grant->issuer, "aud", grant->audience, "dev", grant->device);
    char *text = json_dumps(claims, JSON_COMPACT | JSON_SORT_KEYS);
    CHECK(text != NULL);
    key.id = copy_or_null(grant->kid);
    jwt_sign(&key, slice_str(text), out);
    free(key.id);
    EVP_PKEY_free(key.pkey);
    free(text);
    json_decref(claims);
    return 0;
}
