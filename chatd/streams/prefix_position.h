/* chatd/streams/prefix_position.h -- how far a reader of many streams has come: one cursor for each
 * partition.
 *
 * The size of a position does not depend on the number of streams. log/store/feed.h explains
 * passes. Borrows: a position and the names in it live in a task's memory. Format: log/FORMAT.md,
 * chapter "Application streams". Tests: stream_follow_test, prefix_position_fuzz. */
#ifndef CHATD_STREAMS_PREFIX_POSITION_H_
#define CHATD_STREAMS_PREFIX_POSITION_H_

#include "chatd/streams/app_stream.h"

enum { POSITION_TEXT_BYTES_MAX = 48 * 1024 }; /* Enough for PARTITIONS_MAX. */

struct prefix_cursor {
    bool included; /* An instance of a shared consumer reads only some partitions. */
    index_t done;  /* All records up to this entry have been read. */
    index_t seen;  /* The newest entry that had such a record. A restore may lose the later ones. */
    /* If `to` is not 0, the pass up to that entry has reached record `seq` of `stream`. */
    index_t to;
    struct slice stream; /* Its name in the log store. */
    seq_t seq;
};

struct prefix_position {
    uint64_t cluster;
    unsigned parts_count;
    part_t next; /* The partitions take turns, starting with this one. */
    struct prefix_cursor cursors[];
};

/* The position before all records, with all partitions or with none. */
struct prefix_position *prefix_position_start(struct task *task, bool included);
/* Whether a reader at `a` has certainly read all that one at `b` has. If two readers have made
 * different passes, neither may cover the other. */
bool prefix_cursor_covers(const struct prefix_cursor *a, const struct prefix_cursor *b);

void prefix_position_encode(const struct prefix_position *position, struct buf *out);
/* Returns NULL if the bytes are invalid. The result borrows from the reader. */
struct prefix_position *prefix_position_decode(struct task *task, struct reader *r);
/* After an encoded position, note that a page went on to read `part` in a pass up to entry `to`. */
void prefix_step_encode(part_t part, index_t to, index_t seen, struct buf *out);

/* Return the text that clients get for an encoded position, which is valid only for `prefix`. If it
 * has steps, the client appends "~SEQ~STREAM~" for the record that it has reached. */
struct slice prefix_position_text(struct task *task, struct app_stream prefix,
                                  struct slice encoded);
/* Returns NULL if `text` is not a position in this prefix. */
struct prefix_position *prefix_position_parse(struct task *task, struct app_stream prefix,
                                              struct slice text);

/* Carry a position from before a restore over to this cluster, which may have more partitions.
 * Returns ERR_VERSION if its reader has seen records that the restore lost, and *position is then
 * where the histories part. A position that is `stored` in the cluster was restored with the
 * records, so it moves there without an error. */
MUST_CHECK int prefix_position_adopt(struct task *task, struct prefix_position **position,
                                     bool stored);

#endif /* CHATD_STREAMS_PREFIX_POSITION_H_ */
