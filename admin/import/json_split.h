/* admin/import/json_split.h -- split a file into its JSON objects, one in memory at a time.
 *
 * Format: an array of objects, or objects one after the other (JSON Lines); with or without a byte
 * order mark. A file that is just `null` is an empty list. Half a surrogate pair, which is left
 * where a program cut a text, becomes U+FFFD.
 * Errors: what cannot be parsed is reported, and reading continues with the next object.
 * Thread: any; no I/O. Bounds: JSON_SPLIT_MEMORY_MAX for an object's text and its parsed form. */
#ifndef ADMIN_IMPORT_JSON_SPLIT_H_
#define ADMIN_IMPORT_JSON_SPLIT_H_

#include <jansson.h>

#include "log/base/codec.h"

/* Mattermost writes a whole thread as one object. This is enough for about 50,000 replies. */
enum { JSON_SPLIT_MEMORY_MAX = 160 << 20 };

/* What is wrong with an item of an array that is not an object, such as null. */
#define JSON_SPLIT_ODD_ITEM "an item of the list is not an object"
/* What is wrong with a file that ends inside an object or an array. */
#define JSON_SPLIT_TRUNCATED "unexpected end of file"

struct json_split {
    /* Gets an object, which is borrowed, or else NULL and what is wrong. line: where the object or
     * the error is. A result other than 0 ends the reading, and is passed on. */
    int (*each)(void *arg, uint64_t line, json_t *object, const char *why);
    void *arg;

    /* The rest is private, and starts as zeroes. */
    struct buf text; /* The current object so far, or the junk between two objects. */
    size_t memory;   /* An estimate for the object so far. */
    uint64_t newlines, text_line;
    uint64_t indent, text_indent; /* The blanks at the start of the line. */
    uint64_t arrays;              /* One bit for each open bracket, the innermost one lowest. */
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
