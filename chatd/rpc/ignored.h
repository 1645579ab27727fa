/* chatd/rpc/ignored.h -- names a request's unknown fields in its response, so that the author of an
 * application notices a misspelled one.
 *
 * This is automatic for OP_NAMESPACE rows with `run`. A `start` handler calls both functions.
 * Thread: any. Tests: unknown_test. */
#ifndef CHATD_RPC_IGNORED_H_
#define CHATD_RPC_IGNORED_H_

#include "chatd/proto/args.h"
#include "chatd/proto/out.h"

/* Write the names as a JSON array to the empty buffer `names`, which the caller frees. If there are
 * none, nothing is allocated. The list is cut to 16 names of 64 bytes. */
void ignored_find(const struct args *args, struct buf *names);

/* Add the result of ignored_find to a response, which is an unclosed JSON object. */
static inline void ignored_write(const struct buf *names, struct buf *response)
{
    if (names->len > 0) out_key_raw(response, "ignored", buf_bytes(names));
}

#endif /* CHATD_RPC_IGNORED_H_ */
