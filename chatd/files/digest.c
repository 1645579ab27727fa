/* chatd/files/digest.c -- see digest.h.
 *
 * This file uses OpenSSL's low-level SHA-256 functions, because the EVP interface cannot export the
 * hash state. They are deprecated only because OpenSSL prefers EVP. EVP calls them internally, so
 * they are just as fast. */
#define OPENSSL_SUPPRESS_DEPRECATED
#include "chatd/files/digest.h"

#include <openssl/sha.h>

_Static_assert((int)DIGEST_BLOCK_BYTES == (int)SHA256_CBLOCK,
               "the digest block size must equal the SHA-256 block size");

static SHA256_CTX context_of(const struct digest *digest)
{
    SHA256_CTX context;
    SHA256_Init(&context);
    memcpy(context.h, digest->state, sizeof(digest->state));
    context.Nl = (uint32_t)(digest->bytes << 3); /* OpenSSL counts the length in bits. */
    context.Nh = (uint32_t)(digest->bytes >> 29);
    context.num = (unsigned)(digest->bytes % DIGEST_BLOCK_BYTES);
    memcpy(context.data, digest->rest, context.num);
    return context;
}

void digest_begin(struct digest *digest)
{
    SHA256_CTX context;
    SHA256_Init(&context);
    *digest = (struct digest){.bytes = 0};
    memcpy(digest->state, context.h, sizeof(digest->state));
}

void digest_add(struct digest *digest, struct slice bytes)
{
    SHA256_CTX context = context_of(digest);
    SHA256_Update(&context, bytes.data, bytes.len);
    memcpy(digest->state, context.h, sizeof(digest->state));
    memcpy(digest->rest, context.data, context.num);
    digest->bytes += bytes.len;
}

void digest_end(const struct digest *digest, uint8_t out[SHA_BYTES])
{
    SHA256_CTX context = context_of(digest);
    SHA256_Final(out, &context);
}

void digest_encode(const struct digest *digest, struct buf *out)
{
    for (size_t i = 0; i < ARRAY_COUNT(digest->state); i++)
        buf_u32(out, digest->state[i]);
    buf_varint(out, digest->bytes);
    buf_put(out, digest->rest, digest->bytes % DIGEST_BLOCK_BYTES);
}

void digest_decode(struct reader *r, struct digest *out)
{
    *out = (struct digest){.bytes = 0};
    for (size_t i = 0; i < ARRAY_COUNT(out->state); i++)
        out->state[i] = read_u32(r);
    out->bytes = read_varint(r);
    struct slice rest = read_bytes(r, out->bytes % DIGEST_BLOCK_BYTES);
    if (!r->failed) memcpy(out->rest, rest.data, rest.len);
}
