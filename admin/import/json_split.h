/* admin/import/json_split.h -- split a file into its JSON objects, keeping only one in memory at a
 * time.
 *
 * Format: the file is an array of objects, or a sequence of objects (JSON Lines). It may start with
 * a byte order mark. A file that contains just `null` is an empty list. An unpaired surrogate,
 * which results when a program truncates a string, becomes U+FFFD.
 * Errors: parse errors are reported to the callback, and reading continues with the next object.
 * Thread: any. There is no I/O.
 * Bounds: an object's text and its parsed form take at most JSON_SPLIT_MEMORY_MAX bytes. */
#ifndef ADMIN_IMPORT_JSON_SPLIT_H_
#define ADMIN_IMPORT_JSON_SPLIT_H_

#include <jansson.h>

#include "log/base/codec.h"

/* The memory limit per object. Mattermost writes a whole thread as one object, and this is enough
 * for about 50,000 replies. */
enum { JSON_SPLIT_MEMORY_MAX = 160 << 20 };

/* The error message for an array item that is not an object, such as null. */
#define JSON_SPLIT_NOT_OBJECT "an item of the list is not an object"
/* The error message for a file that ends inside an object or an array. */
#define JSON_SPLIT_TRUNCATED "unexpected end of file"

struct json_split {
    /* Called with each object, which is borrowed. On a parse error, `object` is NULL and `why`
     * describes the error. `line` is the line of the object or the error. A nonzero result stops
     * the parsing, and is returned to the caller. */
    int (*each)(void *arg, uint64_t line, json_t *object, const char *why);
    void *arg;

    /* The remaining fields are private, and must be zeroed at first. */
    struct buf text; /* The current object so far, or unexpected text between two objects. */
    size_t memory;   /* The estimated memory needed to parse the current object so far. */
    uint64_t newlines, text_line;
    /* The indentation of the current line, and of the current object's first line. */
    uint64_t indent, text_indent;
    /* A stack with one bit per open bracket: 1 for [ and 0 for {. Bit 0 is the innermost. */
    uint64_t arrays;
    uint64_t depth;
    uint8_t previous; /* The last character in the object that is not blank. */
    bool past_indent, quoted, escaped;
    bool begun, any_object, is_array, array_closed;
};

MUST_CHECK int json_split_feed(struct json_split *split, struct slice bytes);
/* Call this at the end of the file. */
MUST_CHECK int json_split_end(struct json_split *split);
void json_split_close(struct json_split *split);

#endif /* ADMIN_IMPORT_JSON_SPLIT_H_ */
