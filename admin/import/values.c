/* admin/import/values.c -- see values.h.
 *
 * Brackets and quotes tell where an object ends; jansson judges what is in it. */
#include "admin/import/values.h"

#include <inttypes.h>

struct values {
    struct archive *archive;
    const char *path;
    int (*each)(void *arg, json_t *object);
    void *arg;
    struct buf text; /* Of the object that has begun. */
    uint64_t line, text_line;
    unsigned depth;
    bool quoted, escaped;
    bool any;      /* Something began. */
    bool in_array; /* Its ] is yet to come. */
};

static int fail_at(const struct values *values, uint64_t line, const char *why)
{
    char text[JSON_ERROR_TEXT_LENGTH + 40];
    snprintf(text, sizeof(text), "line %" PRIu64 ": %s", line, why);
    return archive_fail(values->archive, values->path, text);
}

/* Whether \uD800 ... \uDFFF stands there, with one of these as its second digit. */
static bool is_half(const struct buf *text, size_t i, const char *digits)
{
    const char *at = (const char *)text->data + i;
    return i + 6 <= text->len && memcmp(at, "\\u", 2) == 0 && (at[2] | 32) == 'd' &&
           strchr(digits, at[3] | 32) != NULL;
}

static void mend(struct buf *text)
{
    for (size_t i = 0; i < text->len; i++) {
        if (text->data[i] != '\\') continue;
        if (is_half(text, i, "89ab") && is_half(text, i + 6, "cdef"))
            i += 6;
        else if (is_half(text, i, "89abcdef") ||
                 (i + 6 <= text->len && memcmp(text->data + i, "\\u0000", 6) == 0))
            memcpy(text->data + i + 2, "fffd", 4);
        i++;
    }
}

static int object_end(struct values *values)
{
    json_error_t error;
    mend(&values->text);
    json_t *object = json_loadb((const char *)values->text.data, values->text.len, 0, &error);
    values->text.len = 0;
    if (object == NULL)
        return fail_at(values, values->text_line + (uint64_t)error.line - 1, error.text);
    stage_place(values->archive->stage, values->path, values->text_line);
    int rv = values->each(values->arg, object);
    json_decref(object);
    return rv;
}

static int take_inside(struct values *values, uint8_t c)
{
    if (values->text.len >= (size_t)VALUE_MIB_MAX << 20)
        return fail_at(values, values->text_line, "an object is larger than 64 MiB");
    buf_u8(&values->text, c);
    if (values->escaped)
        values->escaped = false;
    else if (values->quoted && c == '\\')
        values->escaped = true;
    else if (c == '"')
        values->quoted = !values->quoted;
    else if (!values->quoted && c == '{')
        values->depth++;
    else if (!values->quoted && c == '}' && --values->depth == 0)
        return object_end(values);
    return 0;
}

static int take_between(struct values *values, uint8_t c)
{
    bool first = !values->any;
    if (c == ' ' || c == '\n' || c == '\r' || c == '\t') return 0;
    if (first && (c == 0xef || c == 0xbb || c == 0xbf)) return 0; /* The byte order mark. */
    if (first && c >= 0xfe) return fail_at(values, 1, "the file is UTF-16; save it as UTF-8");
    values->any = true;
    values->text_line = values->line;
    if (c == '{') return take_inside(values, c);
    if (!(first ? c == '[' : values->in_array && (c == ',' || c == ']')))
        return fail_at(values, values->line, "expected a JSON object");
    values->in_array = c != ']';
    return 0;
}

int values_each(struct archive *archive, const char *path, int (*each)(void *arg, json_t *object),
                void *arg)
{
    struct values values = {.archive = archive, .path = path, .each = each, .arg = arg, .line = 1};
    uint8_t chunk[64 * 1024];
    struct archived entry;
    int rv = 0;
    int64_t got = archived_open(archive, path, &entry);
    while (rv == 0 && got >= 0 && (got = archived_read(&entry, chunk, sizeof(chunk))) > 0) {
        for (int64_t i = 0; i < got && rv == 0; i++) {
            rv = (values.depth > 0 ? take_inside : take_between)(&values, chunk[i]);
            values.line += chunk[i] == '\n';
        }
        output_progress("reading the archive: %" PRId64 " entries so far",
                        (int64_t)sqlite3_total_changes64(archive->stage->db));
    }
    if (rv == 0 && got < 0) rv = archive_fail(archive, path, entry.why);
    if (rv == 0 && (values.depth > 0 || values.in_array || !values.any))
        rv = fail_at(&values, values.line, "unexpected end of file");
    archived_close(&entry);
    buf_free(&values.text);
    return rv;
}
