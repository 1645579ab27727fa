/* admin/import/csv.c -- see csv.h. */
#include "admin/import/csv.h"

#include "chatd/accounts/text.h"
#include "log/base/bytes.h"

/* Append the file to `out` as a UTF-8 C string in which every line ends with LF. Returns false if
 * the file is not text in `charset`. */
static bool decode(struct slice bytes, struct charset charset, struct buf *out)
{
    struct buf text = {0};
    bool good =
        charset_decode(bytes, slice_starts(bytes, UTF8_BOM) ? CHARSET_UTF8 : charset, &text);
    for (size_t i = 0; i < text.len; i++) {
        good &= text.data[i] != '\0';
        if (text.data[i] == '\r' && i + 1 < text.len && text.data[i + 1] == '\n') continue;
        buf_u8(out, text.data[i] == '\r' ? '\n' : text.data[i]);
    }
    buf_u8(out, '\n');
    buf_u8(out, '\0');
    buf_free(&text);
    return good;
}

static char separator_of(const char *text)
{
    size_t commas = 0, semicolons = 0, tabs = 0;
    for (bool quoted = false; *text != '\0'; text++) {
        if (*text == '"' || *text == '\n') quoted = *text == '"' && !quoted;
        commas += !quoted && *text == ',';
        semicolons += !quoted && *text == ';';
        tabs += !quoted && *text == '\t';
    }
    if (commas > semicolons && commas > tabs) return ',';
    return tabs > semicolons ? '\t' : ';';
}

/* Return the cell at `*at`, removing its quotes in place, and advance `*at` to the separator or
 * newline that ends it. The result's data is NULL if a quote is not closed. */
static struct slice read_cell(char **at, char separator, uint64_t *line)
{
    char *from = *at + strspn(*at, " "), *begin = from, *to = from;
    bool quoted = *from == '"';
    for (from += quoted; quoted || (*from != separator && *from != '\n'); from++) {
        if (*from == '\0') return (struct slice){NULL, 0};
        if (quoted && from[0] == '"' && from[1] != '"') {
            quoted = false;
            continue;
        }
        from += quoted && *from == '"';
        *line += *from == '\n';
        *to++ = *from;
    }
    *at = from;
    struct slice cell = text_trim((struct slice){begin, (size_t)(to - begin)});
    return cell.len == 0 ? (struct slice){begin, 0} : cell;
}

/* Returns where the next row begins, or NULL if a quote is not closed. */
static char *read_row(char *at, char separator, struct csv_row *row, uint64_t *line)
{
    *row = (struct csv_row){.line = *line};
    for (unsigned i = 0; i < CSV_CELLS_MAX; i++)
        row->cells[i] = "";
    for (size_t i = 0, more = 1; more; i++) {
        char *begin = at;
        struct slice cell = read_cell(&at, separator, line);
        if (cell.data == NULL) return NULL;
        more = *at++ == separator;
        if (i >= CSV_CELLS_MAX || cell.len == 0) continue;
        memmove(begin, cell.data, cell.len);
        begin[cell.len] = '\0';
        row->cells[i] = begin;
        row->count = (unsigned)i + 1;
    }
    ++*line;
    return at;
}

const char *csv_parse(struct slice bytes, struct charset charset,
                      void (*each)(void *arg, const struct csv_row *row), void *arg, uint64_t *line)
{
    struct buf text = {0};
    struct csv_row row = {.line = 0};
    const char *why = decode(bytes, charset, &text) ? NULL : CSV_NOT_TEXT;
    char separator = separator_of((char *)text.data);
    uint64_t next_line = 1;
    for (char *at = (char *)text.data; why == NULL && *at != '\0';) {
        at = read_row(at, separator, &row, &next_line);
        if (at == NULL)
            why = "a quotation mark is not closed";
        else if (row.count > 0)
            each(arg, &row);
    }
    *line = row.line;
    buf_free(&text);
    return why;
}
