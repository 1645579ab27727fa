/* chatd/files/form_part.h -- takes a file of known size out of a multipart/form-data body, as it
 * arrives. Thread: any. Bounds: 8 KiB before the file, and 1 KiB after it. Tests: slack_fuzz. */
#ifndef CHATD_FILES_FORM_PART_H_
#define CHATD_FILES_FORM_PART_H_

#include "log/base/codec.h"

/* To initialize it, zero it and set `left`. The owner frees `around`. */
struct form_part {
    uint64_t left;     /* The bytes of the file that have not arrived. */
    bool has_begun;    /* The fields from here on are private. */
    struct buf around; /* What has come before the file, and later what has come after it. */
};

/* Reduce *bytes, the next piece of the body, to the part that belongs to the file. Returns false if
 * the body has no file, or the file does not have the expected size. That may show only in the
 * `last` piece. */
MUST_CHECK bool form_part_take(struct form_part *part, struct slice *bytes, bool last);

#endif /* CHATD_FILES_FORM_PART_H_ */
