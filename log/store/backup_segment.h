/* log/store/backup_segment.h -- the names and the content of segments.
 *
 * A segment has the rows that changed in all partitions between two consistent cuts. The first one
 * after a backup starts at that backup, and each later one names its predecessor.
 *
 * Thread: any. Errors: ERR_CORRUPT and ERR_VERSION. Format: log/FORMAT.md, "Continuous backup".
 * Tests: segment_fuzz, continuous_test. */
#ifndef LOG_STORE_BACKUP_SEGMENT_H_
#define LOG_STORE_BACKUP_SEGMENT_H_

#include "log/store/backup.h"

#define SEGMENT_SUFFIX ".segment"

enum { SEGMENT_NAME_BYTES = 80 };

struct segment_name {
    uint64_t backup;   /* The number of the backup that the segments continue. */
    uint64_t number;   /* Higher than the predecessor's. Two writers may use the same one. */
    uint32_t id;       /* Random, and never 0. */
    uint32_t previous; /* The predecessor's id, or 0 for the first segment. */
};
/* Write the file name with `suffix` to `out`, and return `out`. */
const char *segment_name_format(const struct segment_name *name, const char *suffix,
                                char out[SEGMENT_NAME_BYTES]);
/* Parse a file name, and return its suffix. Returns NULL for any other name. */
const char *segment_name_parse(const char *text, struct segment_name *out);

struct segment_head {
    uint64_t cluster;
    unsigned level;
    int64_t backup_ms; /* The backup's time, which tells apart backups with the same number. */
    int64_t time_ms;   /* The segment has every write acknowledged before this time. */
    uint32_t id;
    uint64_t repository;
};
/* Append the start of a segment, or the start of one partition's rows. The run follows that. */
void segment_put_head(const struct segment_head *head, struct buf *out);
void segment_put_rows(const struct backup_rows *rows, struct buf *out);

struct row;

/* Receives the content of a segment in order. Any callback may be NULL, and its arguments are valid
 * only during the call. A result other than 0 stops the parser, which returns it. */
struct segment_visitor {
    int (*head)(void *arg, const struct segment_head *head);
    int (*run_begin)(void *arg, const struct backup_rows *rows);
    void (*row)(void *arg, const struct row *row);
    int (*run_bytes)(void *arg, struct slice bytes);
    int (*run_end)(void *arg);
    void *arg;
};

struct segment_parser; /* Opaque. */
struct segment_parser *segment_parser_create(struct segment_visitor visitor);
/* Validate the next bytes. Do not call this again after an error. */
MUST_CHECK int segment_parser_put(struct segment_parser *parser, struct slice bytes);
/* Check that the bytes so far are a whole segment. */
MUST_CHECK int segment_parser_end(const struct segment_parser *parser);
void segment_parser_destroy(struct segment_parser *parser);

#endif /* LOG_STORE_BACKUP_SEGMENT_H_ */
