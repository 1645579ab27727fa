/* admin/cli/output_table.c -- tables, and other output that depends on Unicode; see output.h. */
#include <stdarg.h>
#include <stdlib.h>

#include "admin/cli/output.h"
#include "chatd/accounts/text.h"
#include "chatd/proto/out.h"
#include "log/base/escape.h"

enum { GAP = 2 }; /* Spaces between columns. */

json_t *json_of_text(struct slice text)
{
    struct buf quoted = {0};
    out_string(&quoted, text);
    json_t *string =
        json_loadb((const char *)quoted.data, quoted.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
    buf_free(&quoted);
    return string;
}

static void add_cell(struct output_table *table, uint8_t column, struct slice text)
{
    struct buf shown = {0};
    CHECK(column < TABLE_COLUMNS_MAX);
    escape_text(text, &shown);
    size_t width = text_width(buf_bytes(&shown));
    if (width > table->widths[column]) table->widths[column] = width;
    buf_u8(&table->cells, column);
    buf_slice(&table->cells, buf_bytes(&shown));
    buf_free(&shown);
}

/* Tabs in `format` separate cells, but tabs in the arguments must not. To tell them apart, format
 * the row a second time, with spaces in place of the tabs in `format`. A cell ends wherever the two
 * results differ. */
void output_row(struct output_table *table, json_t *json, const char *format, ...)
{
    char *row, *spaced, *plain = mem_string(slice_str(format));
    va_list args, again;
    if (table->rows == NULL) table->rows = json_array();
    if (json != NULL) json_array_append_new(table->rows, json);
    for (char *tab = plain; (tab = strchr(tab, '\t')) != NULL;)
        *tab = ' ';
    va_start(args, format);
    va_copy(again, args);
    CHECK(vasprintf(&row, format, args) >= 0 && vasprintf(&spaced, plain, again) >= 0);
    va_end(again);
    va_end(args);
    uint8_t column = 0;
    for (size_t start = 0, end = 0, len = strlen(row); end <= len; end++) {
        if (end < len && row[end] == spaced[end]) continue;
        add_cell(table, column++, (struct slice){row + start, end - start});
        start = end + 1;
    }
    free(row);
    free(spaced);
    free(plain);
}

json_t *output_table_finish(struct output_table *table)
{
    struct reader r = reader_of(buf_bytes(&table->cells));
    /* Padding is held back until the next non-empty cell, so that no line has trailing spaces. */
    size_t gap = 0;
    while (reader_left(&r) > 0) {
        uint8_t column = read_u8(&r);
        struct slice text = read_slice(&r, UINT32_MAX);
        if (text.len > 0) {
            output_text("%*s%.*s", (int)gap, "", (int)text.len, (const char *)text.data);
            gap = 0;
        }
        gap += table->widths[column] - text_width(text) + GAP;
        struct reader next = r;
        if (reader_left(&r) > 0 && read_u8(&next) != 0) continue;
        output_text("\n");
        gap = 0;
    }
    json_t *rows = table->rows != NULL ? table->rows : json_array();
    buf_free(&table->cells);
    *table = (struct output_table){0};
    return rows;
}

void output_table_print(struct output_table *table)
{
    output_json(output_table_finish(table));
}
