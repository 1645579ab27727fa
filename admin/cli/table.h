/* admin/cli/table.h -- rows for people: each column is as wide as the longest text in it.
 *
 * Owns: the text put in, until it is printed. Texts may come from users: they are escaped as
 * log/base/escape.h describes. */
#ifndef ADMIN_CLI_TABLE_H_
#define ADMIN_CLI_TABLE_H_

#include "admin/cli/output.h"

/* All zeroes but for columns: how many a row has. */
struct table {
    unsigned columns;
    unsigned column; /* Private, as the rest: the next one. */
    size_t widths[TABLE_COLUMNS_MAX];
    struct buf cells;
};

/* The next cell, from left to right; after the last of a row, the first of the next. */
void table_put(struct table *table, const char *text);
void table_print(struct table *table); /* Whole rows; the table is empty again. */

#endif /* ADMIN_CLI_TABLE_H_ */
