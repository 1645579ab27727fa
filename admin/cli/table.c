/* admin/cli/table.c -- see table.h. */
#include "admin/cli/table.h"

#include <stdio.h>

#include "chatd/accounts/text.h"
#include "log/base/escape.h"

enum { GAP = 2 }; /* Blanks between columns. */

void table_put(struct table *table, const char *text)
{
    struct buf shown = {0};
    CHECK(table->columns <= TABLE_COLUMNS_MAX);
    escape_text(slice_str(text), &shown);
    size_t width = text_width(buf_bytes(&shown)), *widest = &table->widths[table->column];
    if (width > *widest) *widest = width;
    buf_slice(&table->cells, buf_bytes(&shown));
    buf_free(&shown);
    table->column = (table->column + 1) % table->columns;
}

void table_print(struct table *table)
{
    struct reader r = reader_of(buf_bytes(&table->cells));
    size_t gap = 0; /* Before the next text: no line ends with blanks. */
    CHECK(table->column == 0);
    for (unsigned column = 0; reader_left(&r) > 0; column = (column + 1) % table->columns) {
        struct slice text = read_slice(&r, UINT32_MAX);
        if (text.len > 0) {
            printf("%*s%.*s", (int)gap, "", (int)text.len, (const char *)text.data);
            gap = 0;
        }
        gap += table->widths[column] - text_width(text) + GAP;
        if (column + 1 < table->columns) continue;
        putchar('\n');
        gap = 0;
    }
    buf_free(&table->cells);
    memset(table->widths, 0, sizeof(table->widths));
}
