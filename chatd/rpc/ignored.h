/* chatd/rpc/ignored.h -- a request's unknown fields. A write is refused, because the field may be a
 * misspelled guard. A read of a namespace succeeds, and names them in its response.
 *
 * Both are automatic, except that a `start` handler of a read calls ignored_find and ignored_write.
 * Thread: any. Tests: unknown_test. */
#ifndef CHATD_RPC_IGNORED_H_
#define CHATD_RPC_IGNORED_H_

#include "chatd/proto/args.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"

/* Fail `args` if `row` writes and one of them is unknown, and return whether it did. A null counts
 * as absent. */
bool ignored_refuse_write(const struct op_row *row, struct args *args);

/* Write the names as a JSON array to the empty buffer `names`, which the caller frees. If there are
 * none, nothing is allocated. The list is cut to 16 names of 64 bytes. */
void ignored_find(const struct args *args, struct buf *names);

/* Add the result of ignored_find to a response, which is an unclosed JSON object. */
static inline void ignored_write(const struct buf *names, struct buf *response)
{
    if (names->len > 0) out_key_raw(response, "ignored", buf_bytes(names));
}

#endif /* CHATD_RPC_IGNORED_H_ */
