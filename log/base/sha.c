/* log/base/sha.c -- see sha.h.
 *
 * OpenSSL 3 would rather have EVP called, which allocates and wipes a context for each hash: that
 * takes longer than hashing 256 bytes. Its plain functions cannot fail. */
#include "log/base/sha.h"

#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>
#include <stdlib.h>

_Static_assert(SHA_BYTES == SHA256_DIGEST_LENGTH, "a digest is written where callers have room");

void sha_init(struct sha *sha)
{
    sha->run = mem_alloc(sizeof(*sha->run));
}

void sha_close(struct sha *sha)
{
    free(sha->run);
    *sha = (struct sha){0};
}

void sha_256(struct sha *sha, struct slice bytes, uint8_t out[SHA_BYTES])
{
    sha_begin(sha);
    sha_add(sha, bytes);
    sha_end(sha, out);
}

void sha_begin(struct sha *sha)
{
    CHECK(SHA256_Init(sha->run) == 1);
}

void sha_add(struct sha *sha, struct slice bytes)
{
    COST(COST_OF_SHA(bytes.len));
    CHECK(SHA256_Update(sha->run, bytes.data, bytes.len) == 1);
}

void sha_end(struct sha *sha, uint8_t out[SHA_BYTES])
{
    CHECK(SHA256_Final(out, sha->run) == 1);
}
