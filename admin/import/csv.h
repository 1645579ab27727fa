/* admin/import/csv.h -- read CSV files in the forms that spreadsheet programs save.
 *
 * Format: the encoding is UTF-8 or UTF-16, with or without a byte order mark, or else a legacy code
 * page. Lines end with LF, CRLF or CR. The separator is whichever of comma, semicolon and tab is
 * most frequent outside quotes. Quoting is as in RFC 4180. White space around a cell is removed.
 * Thread: any. There is no I/O. */
#ifndef ADMIN_IMPORT_CSV_H_
#define ADMIN_IMPORT_CSV_H_

#include "log/base/codec.h"

enum { CSV_CELLS_MAX = 64 }; /* Further cells of a row are ignored. */

struct csv_row {
    uint64_t line; /* The line on which the row begins, counting from 1. */
    unsigned count;
    const char *cells[CSV_CELLS_MAX]; /* UTF-8 text. The cells from index `count` on are "". */
};

/* Whether the file is UTF-8 or UTF-16. If it is not, csv_parse needs a code page. */
bool csv_is_unicode(struct slice bytes);

/* Call `each` for every row that is not empty. The row is valid only during the call. `code_page`
 * is the iconv name of the encoding to use if the file is not Unicode.
 *
 * Returns NULL on success. Otherwise returns an error message, and sets `*line` to the error's
 * line, or to 0 if the error concerns the whole file. */
const char *csv_parse(struct slice bytes, const char *code_page,
                      void (*each)(void *arg, const struct csv_row *row), void *arg,
                      uint64_t *line);

#endif /* ADMIN_IMPORT_CSV_H_ */
