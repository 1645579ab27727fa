/* chatd/proto/jwt.c -- see jwt.h.
 *
 * Neither JOSE library in Debian 12 can do this job. libjwt 1.10 refuses the access tokens of RFC
 * 9068, ignores crit and reads no JWK. cjose 0.6 reads no PEM, and aborts on some malformed
 * tokens. */
#include "chatd/proto/jwt.h"

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <strings.h>

#include "chatd/proto/base64.h"
#include "chatd/proto/json.h"

enum {
    NUMBER_BYTES_LIMIT = OPENSSL_RSA_MAX_MODULUS_BITS / 8, /* The longest signature or modulus. */
    P256_BITS = 256,
    P256_BYTES = 32,
};

/* ---- base64url ---- */

static int base64_digit(char c)
{
    if (c >= 'A' && c <= 'Z') return c - 'A';
    if (c >= 'a' && c <= 'z') return c - 'a' + 26;
    if (is_digit(c)) return c - '0' + 52;
    return c == '-' ? 62 : c == '_' ? 63 : -1;
}

/* Decode `text` into out[0 .. size) and return the length, or 0 if `text` is invalid or too long.
 * Unlike base64_decode, this ignores the unused bits of the last digit, because token issuers may
 * leave them set. */
static size_t decode(struct slice text, bool padded, uint8_t *out, size_t size)
{
    size_t len = 0;
    uint32_t bits = 0;
    if (padded) text = slice_split(&text, '=');
    if (text.len * 3 / 4 > size || (padded && text.len % 4 == 1)) return 0;
    for (size_t i = 0; i < text.len; i++) {
        int digit = base64_digit(((const char *)text.data)[i]);
        if (digit < 0) return 0;
        bits = bits << 6 | (uint32_t)digit;
        if (i % 4 != 0) out[len++] = (uint8_t)(bits >> (6 - 2 * (i % 4)));
    }
    return len;
}

/* ---- keys ---- */

void jwt_key_close(struct jwt_key *key)
{
    free(key->id);
    EVP_PKEY_free(key->pkey);
    free((void *)(uintptr_t)key->secret.data);
}

static EVP_PKEY *read_pem(struct slice pem,
                          EVP_PKEY *(*parse)(BIO *, EVP_PKEY **, pem_password_cb *, void *))
{
    BIO *bio = BIO_new_mem_buf(pem.data, (int)pem.len);
    /* An empty passphrase keeps OpenSSL from asking for one on the terminal. */
    EVP_PKEY *pkey = bio == NULL ? NULL : parse(bio, NULL, NULL, (char[]){""});
    BIO_free(bio);
    ERR_clear_error();
    return pkey;
}

EVP_PKEY *jwt_read_public_pem(struct slice pem)
{
    return read_pem(pem, PEM_read_bio_PUBKEY);
}

EVP_PKEY *jwt_read_private_pem(struct slice pem)
{
    return read_pem(pem, PEM_read_bio_PrivateKey);
}

static EVP_PKEY *jwk_rsa(const json_t *jwk)
{
    /* Allow one extra byte, because some identity providers add a leading zero to the numbers. */
    uint8_t n[NUMBER_BYTES_LIMIT + 1], e[sizeof(n)];
    return public_key_rsa(
        (struct slice){n, decode(json_member_slice(jwk, "n"), true, n, sizeof(n))},
        (struct slice){e, decode(json_member_slice(jwk, "e"), true, e, sizeof(e))});
}

static EVP_PKEY *jwk_ec(const json_t *jwk)
{
    uint8_t xy[2 * 66];
    const char *curve = json_member_text(jwk, "crv");
    size_t size = strcmp(curve, "P-256") == 0   ? 32
                  : strcmp(curve, "P-384") == 0 ? 48
                  : strcmp(curve, "P-521") == 0 ? 66
                                                : 0;
    if (size == 0 || decode(json_member_slice(jwk, "x"), true, xy, size) != size ||
        decode(json_member_slice(jwk, "y"), true, xy + size, size) != size)
        return NULL;
    return public_key_ec(curve, (struct slice){xy, 2 * size});
}

static bool is_edwards_curve(const char *name)
{
    return strcasecmp(name, "Ed25519") == 0 || strcasecmp(name, "Ed448") == 0;
}

/* An octet key pair, RFC 8037. */
static EVP_PKEY *jwk_okp(const json_t *jwk)
{
    uint8_t x[57];
    const char *curve = json_member_text(jwk, "crv");
    size_t len = decode(json_member_slice(jwk, "x"), true, x, sizeof(x));
    if (!is_edwards_curve(curve)) return NULL;
    EVP_PKEY *pkey = EVP_PKEY_new_raw_public_key_ex(NULL, curve, NULL, x, len);
    ERR_clear_error();
    return pkey;
}

EVP_PKEY *jwt_read_public_jwk(const json_t *jwk)
{
    const json_t *type = json_object_get(jwk, "kty");
    if (json_is_text(type, "RSA")) return jwk_rsa(jwk);
    if (json_is_text(type, "OKP")) return jwk_okp(jwk);
    return json_is_text(type, "EC") ? jwk_ec(jwk) : NULL;
}

const char *jwt_key_algorithm(const struct jwt_key *key)
{
    if (key->pkey == NULL) return "HS256";
    int type = EVP_PKEY_base_id(key->pkey), bits = EVP_PKEY_bits(key->pkey);
    if (type == EVP_PKEY_RSA && bits >= RSA_BITS_MIN) return "RS256";
    return type == EVP_PKEY_EC && bits == P256_BITS ? "ES256" : NULL;
}

/* ---- parsing ---- */

bool jwt_split(struct slice token, bool lenient, struct jwt_parts *out)
{
    struct slice rest = token, header = slice_split(&rest, '.'), claims = slice_split(&rest, '.');
    if (rest.len == 0 || memchr(rest.data, '.', rest.len) != NULL) return false;
    *out =
        (struct jwt_parts){header, claims, rest, {token.data, token.len - rest.len - 1}, lenient};
    return true;
}

static json_t *decode_object(struct slice part, bool padded, size_t flags)
{
    struct buf text = {0};
    uint8_t *bytes = buf_grow(&text, part.len + 1);
    text.len = decode(part, padded, bytes, part.len);
    json_t *tree = json_load_lenient(&text, flags, &(json_error_t){0});
    buf_free(&text);
    if (json_is_object(tree)) return tree;
    json_decref(tree);
    return NULL;
}

json_t *jwt_header(const struct jwt_parts *jwt)
{
    return decode_object(jwt->header, jwt->lenient, jwt->lenient ? 0 : JSON_REJECT_DUPLICATES);
}

json_t *jwt_claims(const struct jwt_parts *jwt)
{
    json_t *claims = decode_object(jwt->claims, jwt->lenient, JSON_REJECT_DUPLICATES);
    /* json_load_lenient replaces invalid characters with U+FFFD, which could make the subjects of
     * two users equal. Drop a subject that contains U+FFFD. */
    if (strstr(json_member_text(claims, "sub"), "\xef\xbf\xbd") != NULL)
        json_object_del(claims, "sub");
    return claims;
}

bool jwt_is_critical(const json_t *header)
{
    return json_object_get(header, "crit") != NULL;
}

bool jwt_may_use(const json_t *header, const struct jwt_key *key)
{
    const json_t *id = json_object_get(header, "kid");
    return key->id == NULL || !json_is_string(id) || json_is_text(id, key->id);
}

/* ---- verifying ---- */

static struct slice hs256(struct slice secret, struct slice text, uint8_t out[EVP_MAX_MD_SIZE])
{
    unsigned len = 0;
    CHECK(HMAC(EVP_sha256(), secret.data, (int)secret.len, text.data, text.len, out, &len) != NULL);
    return (struct slice){out, len};
}

/* Verify an ECDSA signature. A JWT concatenates r and s, so convert them to DER for OpenSSL. */
static bool ecdsa_matches(EVP_PKEY *pkey, const EVP_MD *hash, const struct jwt_parts *jwt,
                          struct slice signature)
{
    const uint8_t *numbers = signature.data;
    int half = (int)signature.len / 2;
    uint8_t *der = NULL;
    if (!jwt->lenient && signature.len != 2 * (((size_t)EVP_PKEY_bits(pkey) + 7) / 8)) return false;
    ECDSA_SIG *pair = ECDSA_SIG_new();
    CHECK(pair != NULL);
    CHECK(ECDSA_SIG_set0(pair, BN_bin2bn(numbers, half, NULL),
                         BN_bin2bn(numbers + half, half, NULL)) == 1);
    int len = i2d_ECDSA_SIG(pair, &der);
    CHECK(len > 0);
    bool valid =
        public_key_verify(pkey, hash, false, jwt->signed_text, (struct slice){der, (size_t)len});
    OPENSSL_free(der);
    ECDSA_SIG_free(pair);
    return valid;
}

/* Return the hash function of an algorithm, such as SHA-256 for "RS256", or NULL if unknown. */
static const EVP_MD *hash_of(const char *algorithm)
{
    if (strlen(algorithm) != 5) return NULL;
    if (strcmp(algorithm + 2, "256") == 0) return EVP_sha256();
    if (strcmp(algorithm + 2, "384") == 0) return EVP_sha384();
    return strcmp(algorithm + 2, "512") == 0 ? EVP_sha512() : NULL;
}

bool jwt_verify(const struct jwt_parts *jwt, const char *algorithm, const struct jwt_key *key)
{
    uint8_t bytes[NUMBER_BYTES_LIMIT], mac[EVP_MAX_MD_SIZE];
    struct slice signature = {bytes, decode(jwt->signature, jwt->lenient, bytes, sizeof(bytes))};
    const EVP_MD *hash = hash_of(algorithm);
    if (signature.len == 0) return false;
    /* RFC 9864 replaces the algorithm name "EdDSA" with the curve's name, so accept both. */
    if (strcmp(algorithm, "EdDSA") == 0 || is_edwards_curve(algorithm))
        return key->pkey != NULL && is_edwards_curve(EVP_PKEY_get0_type_name(key->pkey)) &&
               public_key_verify(key->pkey, NULL, false, jwt->signed_text, signature);
    if (hash == NULL) return false;

    /* Choose the method by the key's type, so that a public key is never used as an HMAC secret. */
    if (key->pkey == NULL)
        return strcmp(algorithm, "HS256") == 0 &&
               hs256(key->secret, jwt->signed_text, mac).len == signature.len &&
               CRYPTO_memcmp(mac, bytes, signature.len) == 0;
    if (EVP_PKEY_base_id(key->pkey) == EVP_PKEY_EC)
        return starts_with(algorithm, "ES") && ecdsa_matches(key->pkey, hash, jwt, signature);
    bool pss = starts_with(algorithm, "PS");
    return EVP_PKEY_base_id(key->pkey) == EVP_PKEY_RSA && (pss || starts_with(algorithm, "RS")) &&
           public_key_verify(key->pkey, hash, pss, jwt->signed_text, signature);
}

/* ---- signing ---- */

static struct slice sign(const struct jwt_key *key, struct slice text,
                         uint8_t out[NUMBER_BYTES_LIMIT])
{
    size_t len = NUMBER_BYTES_LIMIT;
    if (key->pkey == NULL) return hs256(key->secret, text, out);
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    CHECK(EVP_DigestSignInit(context, NULL, EVP_sha256(), NULL, key->pkey) == 1);
    CHECK(EVP_DigestSign(context, out, &len, text.data, text.len) == 1);
    EVP_MD_CTX_free(context);
    if (EVP_PKEY_base_id(key->pkey) == EVP_PKEY_RSA) return (struct slice){out, len};

    /* Convert OpenSSL's DER signature to the JWT format, which concatenates r and s. */
    const uint8_t *der = out;
    ECDSA_SIG *pair = d2i_ECDSA_SIG(NULL, &der, (long)len);
    CHECK(pair != NULL);
    CHECK(BN_bn2binpad(ECDSA_SIG_get0_r(pair), out, P256_BYTES) == P256_BYTES);
    CHECK(BN_bn2binpad(ECDSA_SIG_get0_s(pair), out + P256_BYTES, P256_BYTES) == P256_BYTES);
    ECDSA_SIG_free(pair);
    return (struct slice){out, (size_t)2 * P256_BYTES};
}

void jwt_sign(const struct jwt_key *key, struct slice claims, struct buf *out)
{
    uint8_t bytes[NUMBER_BYTES_LIMIT];
    size_t start = out->len;
    json_t *header =
        json_pack("{s:s, s:s*, s:s}", "alg", jwt_key_algorithm(key), "kid", key->id, "typ", "JWT");
    char *text = json_dumps(header, JSON_COMPACT);
    CHECK(text != NULL);
    base64_encode(BASE64_URL, slice_str(text), out);
    buf_u8(out, '.');
    base64_encode(BASE64_URL, claims, out);
    struct slice signature = sign(key, slice_from(buf_bytes(out), start), bytes);
    buf_u8(out, '.');
    base64_encode(BASE64_URL, signature, out);
    free(text);
    json_decref(header);
}
