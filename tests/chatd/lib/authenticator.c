/* tests/chatd/lib/authenticator.c -- see authenticator.h. */
#include "tests/chatd/lib/authenticator.h"

#include <criterion/criterion.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/rsa.h>
#include <openssl/sha.h>
#include <stdio.h>

enum {
    POINT_BYTES = 65,
    HALF_BYTES = 32,
    MODULUS_BYTES_MAX = 512,
    HAS_KEY = 0x40,
    HAS_EXTENSIONS = 0x80
};

static void encode(struct slice bytes, char *out, size_t capacity)
{
    cr_assert_lt(bytes.len * 4 / 3 + 4, capacity);
    EVP_EncodeBlock((unsigned char *)out, bytes.data, (int)bytes.len);
    for (char *at = out; *at != '\0'; at++) {
        if (*at == '+') *at = '-';
        if (*at == '/') *at = '_';
        if (*at == '=') *at = '\0';
    }
}

static void open_with(struct authenticator *a, const char *id, EVP_PKEY *key)
{
    cr_assert_not_null(key);
    a->key = key;
    a->id_bytes = id;
    encode(slice_str(id), a->id, sizeof(a->id));
}

void authenticator_open(struct authenticator *a, const char *id)
{
    open_with(a, id, EVP_EC_gen("P-256"));
}

void authenticator_open_rsa(struct authenticator *a, const char *id, unsigned bits)
{
    /* Three primes are much faster to find than two, and the public key looks the same. */
    EVP_PKEY *key = NULL;
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_name(NULL, "RSA", NULL);
    cr_assert_eq(EVP_PKEY_keygen_init(context), 1);
    cr_assert_eq(EVP_PKEY_CTX_set_rsa_keygen_bits(context, (int)bits), 1);
    cr_assert_eq(EVP_PKEY_CTX_set_rsa_keygen_primes(context, 3), 1);
    cr_assert_eq(EVP_PKEY_generate(context, &key), 1);
    EVP_PKEY_CTX_free(context);
    open_with(a, id, key);
}

void authenticator_close(struct authenticator *a)
{
    EVP_PKEY_free(a->key);
}

static void put_modulus(const struct authenticator *a, struct buf *data)
{
    static const uint8_t N[] = {0xa4, 1, 3, 3, 0x39, 1, 0, 0x20, 0x59}, E[] = {0x21, 0x43, 1, 0, 1};
    static const char EXTENSIONS[] =
        "\xa1\x6b"
        "credProtect\x02";
    BIGNUM *n = NULL;
    cr_assert_eq(EVP_PKEY_get_bn_param(a->key, OSSL_PKEY_PARAM_RSA_N, &n), 1);
    buf_put(data, N, sizeof(N));
    buf_u8(data, (uint8_t)(BN_num_bytes(n) >> 8));
    buf_u8(data, (uint8_t)BN_num_bytes(n));
    BN_bn2bin(n, buf_grow(data, (size_t)BN_num_bytes(n)));
    buf_put(data, E, sizeof(E));
    buf_put(data, EXTENSIONS, strlen(EXTENSIONS));
    BN_free(n);
}

static void put_point(const struct authenticator *a, struct buf *data)
{
    static const uint8_t X[] = {0xa5, 1, 2, 3, 0x26, 0x20, 1, 0x21, 0x58, HALF_BYTES},
                         Y[] = {0x22, 0x58, HALF_BYTES};
    uint8_t point[POINT_BYTES];
    size_t len;
    cr_assert_eq(EVP_PKEY_get_octet_string_param(a->key, OSSL_PKEY_PARAM_PUB_KEY, point,
                                                 sizeof(point), &len),
                 1);
    cr_assert_eq(len, sizeof(point));
    buf_put(data, X, sizeof(X));
    buf_put(data, point + 1, HALF_BYTES);
    buf_put(data, Y, sizeof(Y));
    buf_put(data, point + 1 + HALF_BYTES, HALF_BYTES);
}

static bool is_rsa(const struct authenticator *a)
{
    return EVP_PKEY_is_a(a->key, "RSA") == 1;
}

/* Append a zero AAGUID, the credential id and the COSE key (WebAuthn, section 6.5.1). */
static void put_key(const struct authenticator *a, struct buf *data)
{
    static const uint8_t ZERO_AAGUID[16] = {0};
    buf_put(data, ZERO_AAGUID, sizeof(ZERO_AAGUID));
    buf_u8(data, 0);
    buf_u8(data, (uint8_t)strlen(a->id_bytes));
    buf_put(data, a->id_bytes, strlen(a->id_bytes));
    if (is_rsa(a))
        put_modulus(a, data);
    else
        put_point(a, data);
}

static void sign(const struct authenticator *a, struct slice data, const uint8_t *hash, char *out,
                 size_t capacity)
{
    uint8_t signature[MODULUS_BYTES_MAX];
    size_t len = sizeof(signature);
    EVP_MD_CTX *run = EVP_MD_CTX_new();
    cr_assert_eq(EVP_DigestSignInit(run, NULL, EVP_sha256(), NULL, a->key), 1);
    cr_assert_eq(EVP_DigestSignUpdate(run, data.data, data.len), 1);
    cr_assert_eq(EVP_DigestSignUpdate(run, hash, SHA256_DIGEST_LENGTH), 1);
    cr_assert_eq(EVP_DigestSignFinal(run, signature, &len), 1);
    EVP_MD_CTX_free(run);
    encode((struct slice){signature, len}, out, capacity);
}

void authenticator_respond(const struct authenticator *a, const struct ceremony *ceremony,
                           struct authenticator_response *out)
{
    static const uint8_t COUNT[4] = {0};
    bool new = strcmp(ceremony->type, "webauthn.create") == 0;
    uint8_t hash[SHA256_DIGEST_LENGTH];
    struct buf data = {0};
    char client[512];
    int len =
        snprintf(client, sizeof(client), "{\"type\":\"%s\",\"challenge\":\"%s\",\"origin\":\"%s\"}",
                 ceremony->type, ceremony->challenge, ceremony->origin);
    cr_assert_lt(len, (int)sizeof(client));
    encode(slice_str(client), out->client, sizeof(out->client));
    buf_put(&data, SHA256((const uint8_t *)ceremony->host, strlen(ceremony->host), hash),
            sizeof(hash));
    buf_u8(&data, ceremony->flags | (new ? HAS_KEY : 0) | (new &&is_rsa(a) ? HAS_EXTENSIONS : 0));
    buf_put(&data, COUNT, sizeof(COUNT));
    if (new) put_key(a, &data);
    data.len -= ceremony->cut;
    encode(buf_bytes(&data), out->data, sizeof(out->data));
    SHA256((const uint8_t *)client, strlen(client), hash);
    out->signature[0] = '\0';
    if (!new) sign(a, buf_bytes(&data), hash, out->signature, sizeof(out->signature));
    buf_free(&data);
}
