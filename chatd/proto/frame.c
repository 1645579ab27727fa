/* chatd/proto/frame.c -- see frame.h.
 *
 * values_read decides whether a line is JSON and gives the values. Of a line that it refuses,
 * jansson says why, and the scanner, which stays within its slice on any bytes, finds the "i". */
#include "chatd/proto/frame.h"

#include <jansson.h>
#include <stdlib.h>

#include "chatd/proto/attachment.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"

enum {
    LINE_BYTES = 64, /* More than frame_line puts around name and fields. */
    /* The id is also the key that encrypts the stored response, so it must be hard to guess. */
    REQUEST_ID_TEXT_MIN = 16,
    REQUEST_ID_TEXT_MAX = 128,
    FRAME_IDENTITY_BYTES = 1024, /* More than frame_identify adds for a valid id. */
};

#define WHY_TOO_BIG "a request must not exceed 64 KiB"

/* Return the number of bytes before the first newline or NUL. A frame may lack either, so a search
 * of all the rest for each object would take quadratic time. */
static size_t json_length(struct slice text)
{
    enum { STEP_BYTES = 1024 };
    const char *start = text.data;
    for (size_t at = 0; at < text.len; at += STEP_BYTES) {
        size_t step = text.len - at < STEP_BYTES ? text.len - at : STEP_BYTES;
        size_t before_nul = strnlen(start + at, step);
        const char *newline = memchr(start + at, '\n', before_nul);
        if (newline != NULL) return (size_t)(newline - start);
        if (before_nul < step) return at + before_nul;
    }
    return text.len;
}

static struct slice next_line(struct slice *text)
{
    struct slice whole = *text;
    size_t json_bytes = json_length(whole);
    size_t attached_bytes = attachment_size(slice_from(whole, json_bytes));
    if (attached_bytes == 0) return slice_split(text, '\n');
    *text = slice_from(whole, json_bytes + attached_bytes);
    return slice_range(whole, 0, json_bytes + attached_bytes);
}

int frame_split(struct slice text, struct slice lines[FRAME_LINES_MAX], size_t *count,
                struct fault *fault)
{
    size_t found = 0;
    while (text.len > 0) {
        struct slice line = next_line(&text);
        if (scan_blank(line)) continue;
        if (found == FRAME_LINES_MAX)
            return fault_set(
                fault, FAULT_FRAME,
                "a frame or POST must not contain more than %d objects: none was processed",
                FRAME_LINES_MAX);
        lines[found++] = line;
    }
    *count = found;
    return 0;
}

/* Why values_read refused text. */
static int refuse_text(struct slice text, struct fault *fault)
{
    json_error_t error;
    json_t *tree = json_loadb(text.data, text.len, JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, &error);
    if (tree != NULL) { /* jansson 2.14 overlooks one behind a number or a word. */
        json_decref(tree);
        return fault_set(fault, FAULT_FRAME, "invalid JSON: it contains a NUL byte");
    }
    switch (json_error_code(&error)) {
        case json_error_duplicate_key:
            return fault_set(fault, FAULT_FIELD, "an object has a duplicate key");
        case json_error_numeric_overflow:
            return fault_set(fault, FAULT_FIELD, "a number is too large");
        case json_error_null_byte_in_key:
            return fault_set(fault, FAULT_FIELD, "a key contains \\u0000");
        case json_error_invalid_utf8:
            return fault_set(fault, FAULT_FIELD, "the text is not valid UTF-8");
        default:
            break;
    }
    /* jansson has no code of its own for a lone surrogate, only this text (2.14, lex_unescape). */
    if (strstr(error.text, "invalid Unicode") != NULL)
        return fault_set(fault, FAULT_FIELD, "a string contains an unpaired surrogate");
    if (error.position > 0 && (size_t)error.position <= text.len &&
        ((const uint8_t *)text.data)[error.position - 1] == '\0')
        return fault_set(fault, FAULT_FRAME,
                         "a NUL byte must be followed by the attachment's size, in little-endian "
                         "order, and exactly that many bytes");
    return fault_set(fault, FAULT_FRAME, "invalid JSON at byte %d", error.position);
}

static struct op_id id_of(int64_t i)
{
    bool given = i >= 0 && i < (int64_t)1 << 53;
    return (struct op_id){.given = given, .i = given ? (uint64_t)i : 0};
}

/* The i of a line that is refused. */
static void rescue_id(struct slice line, struct op_id *id)
{
    struct slice raw;
    if (!scan_member(line, "i", &raw)) return;
    json_t *value = json_loadb(raw.data, raw.len, JSON_DECODE_ANY, NULL);
    if (json_is_integer(value)) *id = id_of(json_integer_value(value));
    json_decref(value);
}

static bool is_envelope(const char *key)
{
    return strcmp(key, "i") == 0 || strcmp(key, "must") == 0 || strcmp(key, "id") == 0 ||
           strcmp(key, "deadline") == 0 || strcmp(key, "after") == 0;
}

static int read_identity(const struct value *line, struct op *op, struct fault *fault)
{
    const struct value *id = value_member(line, "id"), *deadline = value_member(line, "deadline");
    op->request_id = value_string(id);
    op->id.deadline_ms = value_integer(deadline);
    if (value_given(id) &&
        (op->request_id.len < REQUEST_ID_TEXT_MIN || op->request_id.len > REQUEST_ID_TEXT_MAX))
        return fault_set(fault, FAULT_FIELD,
                         "a request's id must be a random string of %d to %d bytes",
                         REQUEST_ID_TEXT_MIN, REQUEST_ID_TEXT_MAX);
    if (value_given(deadline) && op->id.deadline_ms <= 0)
        return fault_set(fault, FAULT_FIELD,
                         "a request's deadline must be a time in milliseconds since 1970");
    return 0;
}

static int find_op(const struct value *line, op_known_cb known, void *arg, struct op *op,
                   struct fault *fault)
{
    const char *unknown = NULL;
    for (const struct value *member = NULL; (member = value_next(line, member)) != NULL;) {
        const char *key = member->key;
        if (is_envelope(key)) continue;
        if (!known(arg, key)) {
            if (unknown == NULL) unknown = key;
            continue;
        }
        if (op->name != NULL)
            return fault_set(fault, FAULT_FRAME, "two operations in one object: %s, %s", op->name,
                             key);
        op->name = key;
        op->args = member;
    }
    if (op->name != NULL) return 0;
    if (unknown != NULL) return fault_set(fault, FAULT_OP, "unknown operation: %.64s", unknown);
    if (op->id.given) return fault_set(fault, FAULT_FRAME, "the object contains no operation");
    return 0; /* {}: a sign of life. */
}

static int read_op(const struct value *line, op_known_cb known, void *arg, struct op *op,
                   struct fault *fault)
{
    if (!value_is(line, VALUE_OBJECT))
        return fault_set(fault, FAULT_FRAME, "each line must be a JSON object");
    const struct value *i = value_member(line, "i");
    if (value_is(i, VALUE_INTEGER)) op->id = id_of(value_integer(i));
    if (i != NULL && !op->id.given)
        return fault_set(fault, FAULT_FIELD, "i must be an integer from 0 to 2^53 - 1");
    const struct value *after = value_member(line, "after");
    if (value_is(after, VALUE_INTEGER)) op->after = id_of(value_integer(after));
    if (value_given(after) && !(op->after.given && op->id.given && op->after.i < op->id.i))
        return fault_set(fault, FAULT_FIELD, "after must be an i that is less than this request's");
    op->must = value_member(line, "must");
    if (find_op(line, known, arg, op, fault) != 0) return -1;
    if (op->name != NULL && !value_is(op->args, VALUE_OBJECT))
        return fault_set(fault, FAULT_FIELD, "%s must be an object", op->name);
    return read_identity(line, op, fault);
}

/* around: objects that text stands in. NULL: *fault says why it is refused. Strings may hold
 * \u0000: a body may. Ids and names may not, see args.c. */
static const struct value *load(struct slice text, unsigned around, struct values *values,
                                struct fault *fault)
{
    const struct value *value = values_read(text, JSON_DEPTH_MAX - around, values);
    if (value != NULL) return value;
    if (scan_depth(text) + around > JSON_DEPTH_MAX)
        (void)fault_set(fault, FAULT_FIELD,
                        "objects and arrays are nested more than %d levels deep", JSON_DEPTH_MAX);
    else
        (void)refuse_text(text, fault);
    return NULL;
}

int op_parse(struct slice line, op_known_cb known, void *arg, struct op *op, struct fault *fault)
{
    struct slice attachment = attachment_cut(&line);
    const struct value *value = NULL;
    *op = (struct op){.name = NULL};
    if (attachment.len > 0) op->attachment = slice_from(attachment, ATTACHMENT_HEADER_BYTES);
    if (op->attachment.len > ATTACHMENT_BYTES_MAX)
        (void)fault_set(fault, FAULT_BIG, "an attachment must not exceed 192 KiB");
    else if (line.len > CLIENT_FRAME_BYTES_MAX + FRAME_IDENTITY_BYTES)
        (void)fault_set(fault, FAULT_BIG, WHY_TOO_BIG);
    else
        value = load(line, 0, &op->values, fault);
    if (value == NULL) {
        rescue_id(line, &op->id);
        return -1;
    }
    int rv = read_op(value, known, arg, op, fault);
    if (rv != 0) op_free(op);
    return rv;
}

/* Make one line of JSON text, as what is stored and passed on must be. A string that goes on in
 * another line is no JSON, and was refused. */
static void join_lines(uint8_t *text, size_t bytes)
{
    for (size_t i = 0; i < bytes; i++)
        if (text[i] == '\n' || text[i] == '\r') text[i] = ' ';
}

int frame_line(uint64_t i, const char *name, struct slice fields, struct buf *line,
               struct fault *fault)
{
    struct values values;
    const struct value *value = load(fields, 1, &values, fault);
    if (value == NULL) return -1;
    bool object = value_is(value, VALUE_OBJECT);
    values_free(&values);
    if (!object) return fault_set(fault, FAULT_FRAME, "the body must be a JSON object");
    if (fields.len + strlen(name) + LINE_BYTES > CLIENT_FRAME_BYTES_MAX)
        return fault_set(fault, FAULT_BIG, WHY_TOO_BIG);
    out_object(line);
    out_key_uint(line, "i", i);
    out_key_raw(line, name, fields);
    out_object_end(line);
    join_lines(line->data, line->len);
    return 0;
}

void frame_identify(struct buf *line, struct slice request_id, int64_t deadline_ms)
{
    line->len--;
    if (request_id.data != NULL) out_key_string(line, "id", request_id);
    out_key_uint(line, "deadline", (uint64_t)deadline_ms);
    out_object_end(line);
}

void op_free(struct op *op)
{
    values_free(&op->values);
    *op = (struct op){.id = op->id}; /* An answer may still be due. */
}

static void reply_begin(struct buf *out, struct op_id id)
{
    out_object(out);
    if (id.given) out_key_uint(out, "i", id.i);
}

void reply_ok(struct buf *out, struct op_id id, struct slice ok)
{
    if (!id.given) return;
    reply_begin(out, id);
    out_key_raw(out, "ok", ok);
    out_object_end(out);
}

void reply_err(struct buf *out, struct op_id id, const struct fault *fault, struct slice more)
{
    reply_begin(out, id);
    out_key(out, "err");
    out_object(out);
    out_key_uint(out, "code", (uint64_t)fault_code(fault->kind));
    out_key_string(out, "t", slice_str(fault_name(fault->kind)));
    out_key_string(out, "msg", slice_str(fault_text(fault)));
    out_key_bool(out, "retry", fault_retry(fault->kind) && !fault->unsafe_retry);
    if (fault->after_ms > 0) out_key_uint(out, "after_ms", fault->after_ms);
    if (fault->until_ms > 0) out_key_uint(out, "until", (uint64_t)fault->until_ms);
    if (more.len > 0) out_raw(out, more);
    out_object_end(out);
    out_object_end(out);
}

/* The integer that is member key of object; 0: there is none. */
static uint64_t number_of(struct slice object, const char *key)
{
    struct slice value;
    return scan_member(object, key, &value) ? (uint64_t)slice_integer(value) : 0;
}

struct reply reply_read(struct slice text)
{
    struct reply reply = {.status = 200, .attachment = attachment_cut(&text)};
    reply.i = number_of(text, "i");
    reply.given = scan_member(text, "ok", &reply.body);
    if (reply.given || !scan_member(text, "err", &reply.body)) return reply;
    reply.given = true;
    reply.status = (int)number_of(reply.body, "code");
    reply.after_ms = (uint32_t)number_of(reply.body, "after_ms");
    return reply;
}
