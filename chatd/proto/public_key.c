/* chatd/proto/public_key.c -- see public_key.h. */
#include "chatd/proto/public_key.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>

#include "log/base/codec.h"

/* Build a key from the parameters in `builder`, and free `builder`. Returns NULL if OpenSSL rejects
 * them, for example because a point is not on the curve. */
static EVP_PKEY *public_key_build(const char *type, OSSL_PARAM_BLD *builder)
{
    EVP_PKEY *pkey = NULL;
    OSSL_PARAM *params = OSSL_PARAM_BLD_to_param(builder);
    EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_name(NULL, type, NULL);
    CHECK(params != NULL && EVP_PKEY_fromdata_init(context) == 1);
    if (EVP_PKEY_fromdata(context, &pkey, EVP_PKEY_PUBLIC_KEY, params) != 1) ERR_clear_error();
    EVP_PKEY_CTX_free(context);
    OSSL_PARAM_free(params);
    OSSL_PARAM_BLD_free(builder);
    return pkey;
}

EVP_PKEY *public_key_rsa(struct slice modulus, struct slice exponent)
{
    EVP_PKEY *pkey = NULL;
    BIGNUM *n = BN_bin2bn(modulus.data, (int)modulus.len, NULL);
    BIGNUM *e = BN_bin2bn(exponent.data, (int)exponent.len, NULL);
    /* Compare the size in bytes rather than bits, because some key generators produce a 2047-bit
     * modulus. */
    if (BN_num_bytes(n) >= RSA_BITS_MIN / 8 && !BN_is_zero(e)) {
        OSSL_PARAM_BLD *builder = OSSL_PARAM_BLD_new();
        CHECK(OSSL_PARAM_BLD_push_BN(builder, OSSL_PKEY_PARAM_RSA_N, n) == 1);
        CHECK(OSSL_PARAM_BLD_push_BN(builder, OSSL_PKEY_PARAM_RSA_E, e) == 1);
        pkey = public_key_build("RSA", builder);
    }
    BN_free(n);
    BN_free(e);
    return pkey;
}

EVP_PKEY *public_key_ec(const char *curve, struct slice xy)
{
    struct buf point = {0};
    buf_u8(&point, POINT_CONVERSION_UNCOMPRESSED);
    buf_put(&point, xy.data, xy.len);
    OSSL_PARAM_BLD *builder = OSSL_PARAM_BLD_new();
    CHECK(OSSL_PARAM_BLD_push_utf8_string(builder, OSSL_PKEY_PARAM_GROUP_NAME, curve, 0) == 1);
    CHECK(
        OSSL_PARAM_BLD_push_octet_string(builder, OSSL_PKEY_PARAM_PUB_KEY, point.data, point.len));
    EVP_PKEY *pkey = public_key_build("EC", builder);
    buf_free(&point);
    return pkey;
}

bool public_key_verify(EVP_PKEY *pkey, const EVP_MD *hash, bool pss, struct slice text,
                       struct slice signature)
{
    EVP_PKEY_CTX *options;
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    CHECK(context != NULL);
    bool valid = EVP_DigestVerifyInit(context, &options, hash, NULL, pkey) == 1;
    if (valid && pss)
        valid = EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING) == 1 &&
                EVP_PKEY_CTX_set_rsa_pss_saltlen(options, RSA_PSS_SALTLEN_DIGEST) == 1;
    valid =
        valid && EVP_DigestVerify(context, signature.data, signature.len, text.data, text.len) == 1;
    EVP_MD_CTX_free(context);
    if (!valid) ERR_clear_error();
    return valid;
}
