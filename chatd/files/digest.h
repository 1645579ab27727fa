/* chatd/files/digest.h -- a running SHA-256 whose state can be stored. This lets any front-end
 * resume an upload without rehashing the bytes that are already stored.
 *
 * Thread: any; no state of its own. Tests: files_test. */
#ifndef CHATD_FILES_DIGEST_H_
#define CHATD_FILES_DIGEST_H_

#include "log/base/codec.h"
#include "log/base/sha.h"

enum { DIGEST_BLOCK_BYTES = 64 }; /* The SHA-256 block size. */

struct digest {
    uint32_t state[8];
    uint64_t bytes;                   /* The number of bytes hashed so far. */
    uint8_t rest[DIGEST_BLOCK_BYTES]; /* The bytes after the last whole block. */
};

void digest_begin(struct digest *digest);
void digest_add(struct digest *digest, struct slice bytes); /* Hashes more data. */
void digest_end(const struct digest *digest, uint8_t out[SHA_BYTES]);

void digest_encode(const struct digest *digest, struct buf *out);
void digest_decode(struct reader *r, struct digest *out); /* Sets r->failed on error. */

#endif /* CHATD_FILES_DIGEST_H_ */
