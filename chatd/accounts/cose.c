/* chatd/accounts/cose.c -- see cose.h.
 *
 * A COSE key is a flat CBOR map (RFC 8949) from small integers to integers and byte strings, so
 * this needs no general CBOR parser. */
#include "chatd/accounts/cose.h"

#include <openssl/evp.h>

#include "chatd/proto/public_key.h"
#include "log/base/bytes.h"

enum { CBOR_UNSIGNED, CBOR_NEGATIVE, CBOR_BYTES, CBOR_TEXT, CBOR_MAP = 5 };
enum { LABEL_TYPE = 1, LABEL_ALGORITHM = 3, LABEL_CURVE = -1, LABEL_X = -2, LABEL_Y = -3 };
enum { LABEL_MODULUS = -1, LABEL_EXPONENT = -2 };
enum { TYPE_EC2 = 2, TYPE_RSA = 3, CURVE_P256 = 1, ES256 = -7, RS256 = -257 };
enum { COORDINATE_BYTES = 32, EXPONENT_BYTES = 3 };

/* An integer, a string or the head of a map. */
struct cbor_item {
    unsigned type;
    int64_t number; /* The value of an integer, or the size of a map. */
    struct slice bytes;
};

static struct cbor_item read_item(struct reader *r)
{
    uint8_t head = read_u8(r), size = head & 31;
    struct cbor_item item = {.type = head >> 5};
    int64_t argument = size < 24 ? size : 0;
    /* Reject 64-bit numbers and indefinite lengths, which no supported key uses. */
    if (size > 26) r->failed = true;
    for (int i = 0; !r->failed && size >= 24 && i < 1 << (size - 24); i++)
        argument = argument << 8 | read_u8(r);
    if (item.type == CBOR_BYTES || item.type == CBOR_TEXT)
        item.bytes = read_bytes(r, (size_t)argument);
    else
        item.number = item.type == CBOR_NEGATIVE ? -1 - argument : argument;
    return item;
}

/* Look up `label` in a CBOR map. Returns a zeroed item if the label is missing or the map is
 * malformed. */
static struct cbor_item member(struct slice cbor, int label)
{
    struct reader r = reader_of(cbor);
    struct cbor_item map = read_item(&r), found = {0};
    for (int64_t i = 0; map.type == CBOR_MAP && i < map.number && !r.failed; i++) {
        struct cbor_item key = read_item(&r), value = read_item(&r);
        if (key.type > CBOR_TEXT || value.type > CBOR_TEXT) r.failed = true;
        if (key.number == label) found = value;
    }
    return r.failed ? (struct cbor_item){0} : found;
}

static bool read_es256(struct slice cbor, struct buf *key)
{
    struct slice x = member(cbor, LABEL_X).bytes, y = member(cbor, LABEL_Y).bytes;
    if (member(cbor, LABEL_CURVE).number != CURVE_P256) return false;
    if (x.len != COORDINATE_BYTES || y.len != COORDINATE_BYTES) return false;
    buf_put(key, x.data, x.len);
    buf_put(key, y.data, y.len);
    return true;
}

static bool read_rs256(struct slice cbor, struct buf *key)
{
    struct slice modulus = member(cbor, LABEL_MODULUS).bytes;
    struct slice exponent = member(cbor, LABEL_EXPONENT).bytes;
    if (modulus.len < RSA_BITS_MIN / 8 || modulus.len + EXPONENT_BYTES > COSE_KEY_BYTES_MAX)
        return false;
    if (exponent.len == 0 || exponent.len > EXPONENT_BYTES) return false;
    buf_put(key, modulus.data, modulus.len);
    buf_put(key, "\0\0", EXPONENT_BYTES - exponent.len);
    buf_put(key, exponent.data, exponent.len);
    return true;
}

bool cose_key_read(struct slice cbor, uint32_t *algorithm, struct buf *key)
{
    int64_t type = member(cbor, LABEL_TYPE).number, named = member(cbor, LABEL_ALGORITHM).number;
    *algorithm = (uint32_t)named;
    if (type == TYPE_EC2 && named == ES256) return read_es256(cbor, key);
    return type == TYPE_RSA && named == RS256 && read_rs256(cbor, key);
}

bool cose_verify(uint32_t algorithm, struct slice key, struct slice text, struct slice signature)
{
    EVP_PKEY *pkey = NULL;
    if (algorithm == (uint32_t)ES256) pkey = public_key_ec("P-256", key);
    if (algorithm == (uint32_t)RS256 && key.len > EXPONENT_BYTES)
        pkey = public_key_rsa((struct slice){key.data, key.len - EXPONENT_BYTES},
                              slice_from(key, key.len - EXPONENT_BYTES));
    bool valid = pkey != NULL && public_key_verify(pkey, EVP_sha256(), false, text, signature);
    EVP_PKEY_free(pkey);
    return valid;
}
