/* raft/wire/background.h -- tells background writes from the interactive ones that may pass them.
 *
 * The classes affect only scheduling, so nodes and clients need not agree on them. Files
 * (log/base/bulk.h) and the cluster's own streams belong to neither class.
 *
 * Thread: any. Tests: grid_schedule_test. */
#ifndef RAFT_WIRE_BACKGROUND_H_
#define RAFT_WIRE_BACKGROUND_H_

#include "log/base/bulk.h"
#include "log/base/bytes.h"
#include "log/stream/entry.h"

enum {
    BACKGROUND_BYTES_MIN = 8 * 1024,
    INTERACTIVE_BYTES_MAX = 4 * 1024, /* Of payloads. Well below that, so the classes are apart. */
    INTERACTIVE_RECORDS_MAX = 4,
};

/* Whether all writes to the stream are background writes, because it is an application's. */
static inline bool is_background_stream(struct slice stream)
{
    return slice_starts(stream, "app/");
}

/* Size does not count in a chat, where the messages after a long one would have to wait with it. */
static inline bool is_chat_stream(struct slice stream)
{
    return slice_starts(stream, "c/") || slice_starts(stream, "d/");
}

/* txn: an encoded transaction of this stream. */
static inline bool is_background_write(struct slice stream, struct slice txn)
{
    if (bulk_is(stream) || slice_starts(stream, "sys/") || is_chat_stream(stream)) return false;
    return is_background_stream(stream) || txn.len >= BACKGROUND_BYTES_MIN || txn_peek_packed(txn);
}

/* Whether it looks like a chat message. Leases and cursors, which have no records, do not. */
static inline bool is_interactive_write(const struct txn *txn)
{
    if (txn->packed || txn->records_count == 0 || txn->records_count > INTERACTIVE_RECORDS_MAX)
        return false;
    size_t bytes = 0;
    for (unsigned i = 0; i < txn->records_count; i++)
        bytes += txn->records[i].payload.len;
    return bytes <= INTERACTIVE_BYTES_MAX && !is_background_stream(txn->stream) &&
           !bulk_is(txn->stream) && !slice_starts(txn->stream, "sys/");
}

#endif /* RAFT_WIRE_BACKGROUND_H_ */
