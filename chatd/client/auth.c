/* chatd/client/auth.c -- see auth.h.
 *
 * The header is read first, and only keys of the algorithm that it names are tried: a public key
 * is never used as a secret, and "none" is no algorithm of any key. Then the claims are read from
 * the very bytes that were signed.
 * libjwt signs, OpenSSL verifies: libjwt 1.10 refuses the access tokens of RFC 9068 (typ at+jwt),
 * and takes a token whose crit it does not understand. */
#include "chatd/client/auth.h"

#include <jansson.h>
#include <jwt.h>
#include <openssl/bio.h>
#include <openssl/ecdsa.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

enum {
    RSA_BITS_MIN = 2048,
    EC_P256_BITS = 256,
    HS256_BYTES = 32,
    ES256_BYTES = 64,                 /* Two numbers of 32 bytes. */
    NOT_BEFORE_LEEWAY_MS = 60 * 1000, /* Clocks of issuer and server differ. */
};

struct key {
    jwt_alg_t alg;
    char *kid;        /* Owned; NULL: any. */
    EVP_PKEY *public; /* Owned; NULL for HS256. */
    uint8_t *secret;  /* Owned; of HS256 alone. */
    size_t secret_bytes;
    bool restricted;
};

struct auth {
    struct key keys[AUTH_KEYS_MAX];
    size_t keys_count;
    char *issuer;   /* Owned; NULL: any. */
    char *audience; /* Owned; NULL: any. */
};

/* ---- configuration ---- */

static jwt_alg_t alg_of(const char *name)
{
    if (strcmp(name, "HS256") == 0) return JWT_ALG_HS256;
    if (strcmp(name, "RS256") == 0) return JWT_ALG_RS256;
    if (strcmp(name, "ES256") == 0) return JWT_ALG_ES256;
    return JWT_ALG_INVAL;
}

/* The public key in pem, the caller's to free; NULL: there is none. */
static EVP_PKEY *read_pem(struct slice pem)
{
    BIO *bio = BIO_new_mem_buf(pem.data, (int)pem.len);
    CHECK(bio != NULL);
    EVP_PKEY *key = PEM_read_bio_PUBKEY(bio, NULL, NULL, NULL);
    BIO_free(bio);
    return key;
}

/* Why pem cannot verify alg; NULL: it can. */
static const char *judge_pem(struct slice pem, jwt_alg_t alg)
{
    const char *why = NULL;
    EVP_PKEY *key = read_pem(pem);
    if (key == NULL) return "it is not a public key in PEM";
    int type = EVP_PKEY_base_id(key);
    int bits = EVP_PKEY_bits(key);
    if (alg == JWT_ALG_RS256 && type != EVP_PKEY_RSA) why = "RS256 needs an RSA key";
    if (alg == JWT_ALG_RS256 && bits < RSA_BITS_MIN) why = "RS256 needs at least 2048 bits";
    if (alg == JWT_ALG_ES256 && (type != EVP_PKEY_EC || bits != EC_P256_BITS))
        why = "ES256 needs a key on the curve P-256";
    EVP_PKEY_free(key);
    return why;
}

static bool has(struct slice text, const char *part)
{
    return memmem(text.data, text.len, part, strlen(part)) != NULL;
}

/* Why it is no secret; NULL: it may be one. With a public key as secret, anybody could sign. */
static const char *judge_secret(struct slice key)
{
    const unsigned char *der = key.data;
    EVP_PKEY *public = d2i_PUBKEY(NULL, &der, (long)key.len);
    EVP_PKEY_free(public);
    if (public != NULL || has(key, "PUBLIC KEY-----") || has(key, "CERTIFICATE-----") ||
        has(key, "ssh-rsa ") || has(key, "ecdsa-sha2-"))
        return "HS256 needs a secret, and this is a public key: use RS256 or ES256 with it";
    if (has(key, "\"kty\"")) return "HS256 needs the secret itself, not a JWK";
    return key.len < AUTH_SECRET_BYTES_MIN ? "a secret needs at least 32 bytes" : NULL;
}

static const char *judge_key(const struct auth_key *key)
{
    jwt_alg_t alg = alg_of(key->alg);
    if (alg == JWT_ALG_INVAL) return "the algorithm must be HS256, RS256 or ES256";
    if (key->key.len > TOKEN_BYTES_MAX) return "it is longer than any key";
    return alg == JWT_ALG_HS256 ? judge_secret(key->key) : judge_pem(key->key, alg);
}

static char *copy_or_null(const char *text)
{
    return text == NULL ? NULL : mem_string(slice_str(text));
}

/* given: judged before. */
static struct key copy_key(const struct auth_key *given)
{
    struct key key = {.alg = alg_of(given->alg),
                      .kid = copy_or_null(given->kid),
                      .restricted = given->restricted};
    if (key.alg == JWT_ALG_HS256) {
        key.secret = mem_copy(given->key.data, given->key.len);
        key.secret_bytes = given->key.len;
    } else {
        key.public = read_pem(given->key);
        CHECK(key.public != NULL);
    }
    return key;
}

int auth_create(const struct auth_config *config, struct auth **out, size_t *which,
                const char **why)
{
    *which = 0;
    *why = "1 to 16 keys are needed";
    if (config->keys_count < 1 || config->keys_count > AUTH_KEYS_MAX) return ERR_INVAL;
    for (size_t i = 0; i < config->keys_count; i++) {
        *which = i;
        *why = judge_key(&config->keys[i]);
        if (*why != NULL) return ERR_INVAL;
    }
    struct auth *auth = mem_zero(sizeof(*auth));
    auth->issuer = copy_or_null(config->issuer);
    auth->audience = copy_or_null(config->audience);
    auth->keys_count = config->keys_count;
    for (size_t i = 0; i < config->keys_count; i++)
        auth->keys[i] = copy_key(&config->keys[i]);
    *out = auth;
    return 0;
}

void auth_destroy(struct auth *auth)
{
    if (auth == NULL) return;
    for (size_t i = 0; i < auth->keys_count; i++) {
        free(auth->keys[i].kid);
        free(auth->keys[i].secret);
        EVP_PKEY_free(auth->keys[i].public);
    }
    free(auth->issuer);
    free(auth->audience);
    free(auth);
}

/* ---- a token's parts ---- */

static int base64_value(char c)
{
    if (c >= 'A' && c <= 'Z') return c - 'A';
    if (c >= 'a' && c <= 'z') return c - 'a' + 26;
    if (c >= '0' && c <= '9') return c - '0' + 52;
    return c == '-' ? 62 : c == '_' ? 63 : -1;
}

/* The bytes of a base64url part, the caller's to free; NULL: it is none. */
static uint8_t *part_bytes(struct slice part, size_t *bytes)
{
    uint8_t *out = mem_alloc(part.len);
    uint32_t bits = 0;
    *bytes = 0;
    for (size_t i = 0; i < part.len; i++) {
        int value = base64_value(((const char *)part.data)[i]);
        if (value < 0) {
            free(out);
            return NULL;
        }
        bits = bits << 6 | (uint32_t)value;
        if (i % 4 != 0) out[(*bytes)++] = (uint8_t)(bits >> (6 - 2 * (i % 4)));
    }
    return out;
}

/* The JSON object in a base64url part; the caller's to json_decref. NULL: there is none. */
static json_t *part_json(struct slice part)
{
    size_t len;
    uint8_t *text = part_bytes(part, &len);
    if (text == NULL) return NULL;
    json_t *tree = json_loadb((char *)text, len, JSON_REJECT_DUPLICATES, NULL);
    free(text);
    if (json_is_object(tree)) return tree;
    json_decref(tree);
    return NULL;
}

/* The three parts of a token, as they stand there; signed_: the first two with the dot. */
struct parts {
    struct slice header, payload, signature, signed_;
};

/* False: token does not have three parts. */
static bool split(struct slice token, struct parts *parts)
{
    const char *text = token.data;
    const char *first = memchr(text, '.', token.len);
    if (first == NULL) return false;
    size_t rest = token.len - (size_t)(first + 1 - text);
    const char *second = memchr(first + 1, '.', rest);
    if (second == NULL) return false;
    size_t signature = rest - (size_t)(second + 1 - (first + 1));
    if (memchr(second + 1, '.', signature) != NULL) return false;
    *parts = (struct parts){.header = {text, (size_t)(first - text)},
                            .payload = {first + 1, (size_t)(second - first - 1)},
                            .signature = {second + 1, signature},
                            .signed_ = {text, (size_t)(second - text)}};
    return signature > 0;
}

/* ---- the header ---- */

/* typ keeps tokens for other purposes apart, which the same issuer may sign with the same key
 * (RFC 8725, section 3.11). Media types are compared in any case, and may leave out
 * "application/" (RFC 7515, section 4.1.9). */
static bool typ_right(const json_t *typ)
{
    static const char PREFIX[] = "application/";
    const char *text = json_string_value(typ);
    if (typ == NULL) return true;
    if (text == NULL) return false;
    if (strncasecmp(text, PREFIX, strlen(PREFIX)) == 0) text += strlen(PREFIX);
    return strcasecmp(text, "JWT") == 0 || strcasecmp(text, "at+jwt") == 0;
}

/* Why the header is not accepted; NULL: it is. */
static const char *judge_header(const json_t *header)
{
    if (!typ_right(json_object_get(header, "typ"))) return "the token's typ is not that of access";
    /* It lists what must be understood, and no extension is (RFC 7515, section 4.1.11). */
    if (json_object_get(header, "crit") != NULL) return "the token's crit is not understood";
    return NULL;
}

/* ---- the signature ---- */

static bool verified_by_secret(const struct key *key, struct slice text, struct slice signature)
{
    uint8_t right[EVP_MAX_MD_SIZE];
    unsigned bytes = 0;
    CHECK(HMAC(EVP_sha256(), key->secret, (int)key->secret_bytes, text.data, text.len, right,
               &bytes) != NULL);
    CHECK(bytes == HS256_BYTES);
    return signature.len == bytes && CRYPTO_memcmp(signature.data, right, bytes) == 0;
}

/* OpenSSL wants the two numbers of an ES256 signature in ASN.1; the caller frees *der. */
static int es256_der(struct slice signature, uint8_t **der)
{
    const uint8_t *numbers = signature.data;
    if (signature.len != ES256_BYTES) return -1;
    ECDSA_SIG *pair = ECDSA_SIG_new();
    CHECK(pair != NULL);
    CHECK(ECDSA_SIG_set0(pair, BN_bin2bn(numbers, ES256_BYTES / 2, NULL),
                         BN_bin2bn(numbers + ES256_BYTES / 2, ES256_BYTES / 2, NULL)) == 1);
    int bytes = i2d_ECDSA_SIG(pair, der);
    ECDSA_SIG_free(pair);
    return bytes;
}

static bool verified_by_public(const struct key *key, struct slice text, struct slice signature)
{
    uint8_t *der = NULL;
    if (key->alg == JWT_ALG_ES256) {
        int bytes = es256_der(signature, &der);
        if (bytes < 0) return false;
        signature = (struct slice){der, (size_t)bytes};
    }
    EVP_MD_CTX *run = EVP_MD_CTX_new();
    CHECK(run != NULL);
    bool right = EVP_DigestVerifyInit(run, NULL, EVP_sha256(), NULL, key->public) == 1 &&
                 EVP_DigestVerify(run, signature.data, signature.len, text.data, text.len) == 1;
    EVP_MD_CTX_free(run);
    OPENSSL_free(der);
    return right;
}

static bool verified_by(const struct key *key, struct slice text, struct slice signature)
{
    return key->alg == JWT_ALG_HS256 ? verified_by_secret(key, text, signature)
                                     : verified_by_public(key, text, signature);
}

static bool may_verify(const struct key *key, const json_t *header)
{
    const char *alg = json_string_value(json_object_get(header, "alg"));
    const char *kid = json_string_value(json_object_get(header, "kid"));
    if (alg == NULL || alg_of(alg) != key->alg) return false;
    return key->kid == NULL || kid == NULL || strcmp(kid, key->kid) == 0;
}

/* The key that signed it, or NULL. */
static const struct key *signer(const struct auth *auth, const json_t *header,
                                const struct parts *parts)
{
    const struct key *key = NULL;
    size_t bytes;
    uint8_t *signature = part_bytes(parts->signature, &bytes);
    if (signature == NULL) return NULL;
    for (size_t i = 0; i < auth->keys_count && key == NULL; i++)
        if (may_verify(&auth->keys[i], header) &&
            verified_by(&auth->keys[i], parts->signed_, (struct slice){signature, bytes}))
            key = &auth->keys[i];
    free(signature);
    return key;
}

/* ---- the claims ---- */

static struct slice string_of(const json_t *value)
{
    return (struct slice){json_string_value(value), json_string_length(value)};
}

static bool is_string(const json_t *value, struct slice expected)
{
    return json_is_string(value) && slice_equal(string_of(value), expected);
}

/* aud is a string, or an array that names the audience among others. */
static bool audience_right(const json_t *aud, const char *expected)
{
    size_t i;
    json_t *item;
    if (is_string(aud, slice_str(expected))) return true;
    json_array_foreach(aud, i, item) if (is_string(item, slice_str(expected))) return true;
    return false;
}

/* Seconds since 1970 as milliseconds; false when value is no such number. */
static bool time_of(const json_t *value, int64_t *ms)
{
    double seconds = json_number_value(value);
    if (!json_is_number(value) || !(seconds >= 0 && seconds < 1e12)) return false;
    *ms = (int64_t)(seconds * 1000);
    return true;
}

static const char *judge_times(const json_t *payload, int64_t now_ms, struct auth_claims *read)
{
    const json_t *not_before = json_object_get(payload, "nbf");
    int64_t nbf_ms = 0;
    if (!time_of(json_object_get(payload, "exp"), &read->exp_ms)) return "the token has no exp";
    if (read->exp_ms <= now_ms) return "the token has expired";
    (void)time_of(json_object_get(payload, "iat"), &read->iat_ms);
    if (not_before != NULL && !time_of(not_before, &nbf_ms)) return "the token's nbf is not a time";
    if (nbf_ms > now_ms + NOT_BEFORE_LEEWAY_MS) return "the token is not valid yet";
    return NULL;
}

/* Why the claims are not accepted; NULL: they are, and *claims is filled. */
static const char *judge_claims(const struct auth *auth, const json_t *payload, struct slice device,
                                int64_t now_ms, struct auth_claims *claims)
{
    struct auth_claims read = {.exp_ms = 0};
    const json_t *sub = json_object_get(payload, "sub");
    const json_t *dev = json_object_get(payload, "dev");
    const json_t *jti = json_object_get(payload, "jti");
    const char *why = judge_times(payload, now_ms, &read);
    if (why != NULL) return why;
    if (!json_is_string(sub) || !id_valid(string_of(sub))) return "the token's sub is no user id";
    if (auth->issuer != NULL &&
        !is_string(json_object_get(payload, "iss"), slice_str(auth->issuer)))
        return "the token is by another issuer";
    if (auth->audience != NULL && !audience_right(json_object_get(payload, "aud"), auth->audience))
        return "the token is for another audience";
    if (dev != NULL && !is_string(dev, device)) return "the token is for another device";
    if (jti != NULL && (!json_is_string(jti) || json_string_length(jti) > AUTH_JTI_BYTES_MAX))
        return "the token's jti is too long";
    memcpy(read.user, json_string_value(sub), json_string_length(sub) + 1);
    if (jti != NULL) memcpy(read.jti, json_string_value(jti), json_string_length(jti) + 1);
    *claims = read;
    return NULL;
}

static void mark_make(const struct parts *parts, struct auth_claims *claims)
{
    uint8_t hash[EVP_MAX_MD_SIZE];
    struct slice text = claims->jti[0] != '\0' ? slice_str(claims->jti) : parts->signed_;
    CHECK(EVP_Digest(text.data, text.len, hash, NULL, EVP_sha256(), NULL) == 1);
    for (int i = 0; i < AUTH_MARK_BYTES; i++)
        claims->mark[i] = "0123456789abcdef"[hash[i / 2] >> (i % 2 == 0 ? 4 : 0) & 15];
    claims->mark[AUTH_MARK_BYTES] = '\0';
}

int auth_verify(const struct auth *auth, struct slice token, struct slice device, int64_t now_ms,
                struct auth_claims *claims, const char **why)
{
    struct parts parts;
    *why = "this is not a JWT";
    if (token.len > TOKEN_BYTES_MAX || !split(token, &parts)) return ERR_PERM;
    json_t *header = part_json(parts.header);
    if (header == NULL) return ERR_PERM;
    *why = judge_header(header);
    const struct key *key = *why == NULL ? signer(auth, header, &parts) : NULL;
    if (*why == NULL && key == NULL) *why = "no key of ours signed this token";
    if (*why == NULL) {
        json_t *payload = part_json(parts.payload);
        *why = payload == NULL ? "this is not a JWT"
                               : judge_claims(auth, payload, device, now_ms, claims);
        json_decref(payload);
    }
    if (*why == NULL) mark_make(&parts, claims);
    if (*why == NULL) claims->restricted = key->restricted;
    json_decref(header);
    return *why == NULL ? 0 : ERR_PERM;
}

bool auth_device(struct slice token, char device[ID_BYTES_MAX + 1])
{
    struct parts parts;
    if (token.len > TOKEN_BYTES_MAX || !split(token, &parts)) return false;
    json_t *payload = part_json(parts.payload), *dev = json_object_get(payload, "dev");
    bool named = json_is_string(dev) && id_valid(string_of(dev));
    if (named) memcpy(device, json_string_value(dev), json_string_length(dev) + 1);
    json_decref(payload);
    return named;
}

/* ---- signing ---- */

/* Nobody is asked for one here. */
static int no_passphrase(char *text, int bytes, int writing, void *arg)
{
    (void)text;
    (void)bytes;
    (void)writing;
    (void)arg;
    return -1;
}

/* How tokens are signed with a private key; JWT_ALG_INVAL: they are not, and *why. */
static jwt_alg_t judge_private(struct slice pem, const char **why)
{
    BIO *bio = BIO_new_mem_buf(pem.data, (int)pem.len);
    CHECK(bio != NULL);
    EVP_PKEY *key = PEM_read_bio_PrivateKey(bio, NULL, no_passphrase, NULL);
    BIO_free(bio);
    *why =
        "it is no private key that can be read: public ones sign nothing, and one with a "
        "passphrase must be opened before: openssl pkey -in FILE -out PLAIN";
    if (key == NULL) return JWT_ALG_INVAL;
    int type = EVP_PKEY_base_id(key), bits = EVP_PKEY_bits(key);
    EVP_PKEY_free(key);
    *why = "tokens are signed with an RSA key of 2048 bits or more, or one on the curve P-256";
    if (type == EVP_PKEY_RSA && bits >= RSA_BITS_MIN) return JWT_ALG_RS256;
    return type == EVP_PKEY_EC && bits == EC_P256_BITS ? JWT_ALG_ES256 : JWT_ALG_INVAL;
}

/* The same for anything that one may sign with. */
static jwt_alg_t judge_signing(struct slice secret, const char **why)
{
    *why = "it is longer than any key";
    if (secret.len > TOKEN_BYTES_MAX) return JWT_ALG_INVAL;
    if (has(secret, "-----BEGIN ")) return judge_private(secret, why);
    *why = judge_secret(secret);
    return *why == NULL ? JWT_ALG_HS256 : JWT_ALG_INVAL;
}

const char *auth_judge_secret(struct slice secret)
{
    const char *why;
    return judge_signing(secret, &why) == JWT_ALG_INVAL ? why : NULL;
}

int auth_sign(const struct auth_grant *grant, struct slice secret, struct buf *out)
{
    char user[ID_BYTES_MAX + 1] = {0};
    jwt_t *jwt = NULL;
    const char *why;
    jwt_alg_t alg = judge_signing(secret, &why);
    if (!id_valid(grant->user) || alg == JWT_ALG_INVAL) return ERR_INVAL;
    memcpy(user, grant->user.data, grant->user.len);
    CHECK(jwt_new(&jwt) == 0);
    CHECK(jwt_add_grant(jwt, "sub", user) == 0);
    CHECK(jwt_add_grant_int(jwt, "exp", (long)(grant->exp_ms / 1000)) == 0);
    if (grant->iat_ms > 0) CHECK(jwt_add_grant_int(jwt, "iat", (long)(grant->iat_ms / 1000)) == 0);
    if (grant->jti != NULL) CHECK(jwt_add_grant(jwt, "jti", grant->jti) == 0);
    if (grant->issuer != NULL) CHECK(jwt_add_grant(jwt, "iss", grant->issuer) == 0);
    if (grant->audience != NULL) CHECK(jwt_add_grant(jwt, "aud", grant->audience) == 0);
    if (grant->device != NULL) CHECK(jwt_add_grant(jwt, "dev", grant->device) == 0);
    if (grant->kid != NULL) CHECK(jwt_add_header(jwt, "kid", grant->kid) == 0);
    CHECK(jwt_set_alg(jwt, alg, secret.data, (int)secret.len) == 0);
    char *token = jwt_encode_str(jwt);
    CHECK(token != NULL);
    buf_put(out, token, strlen(token));
    free(token);
    jwt_free(jwt);
    return 0;
}
