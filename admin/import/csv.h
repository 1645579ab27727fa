/* admin/import/csv.h -- read CSV files in the forms that spreadsheet programs save.
 *
 * Format: lines end with LF, CRLF or CR. The separator is whichever of comma, semicolon and tab is
 * most frequent outside quotes. Quoting is as in RFC 4180. White space around a cell is removed.
 * Thread: any. There is no I/O. */
#ifndef ADMIN_IMPORT_CSV_H_
#define ADMIN_IMPORT_CSV_H_

#include "chatd/proto/charset.h"

enum { CSV_CELLS_MAX = 64 }; /* Further cells of a row are ignored. */

struct csv_row {
    uint64_t line; /* The line on which the row begins, counting from 1. */
    unsigned count;
    const char *cells[CSV_CELLS_MAX]; /* UTF-8 text. The cells from index `count` on are "". */
};

#define CSV_NOT_TEXT "not a text file"

/* Call `each` for every row that is not empty. The row is valid only during the call. The file is
 * in `charset`, unless it starts with the byte order mark of UTF-8.
 *
 * Returns NULL on success. Otherwise returns an error message, and sets `*line` to the error's
 * line, or to 0 if the error concerns the whole file. */
const char *csv_parse(struct slice bytes, struct charset charset,
                      void (*each)(void *arg, const struct csv_row *row), void *arg,
                      uint64_t *line);

#endif /* ADMIN_IMPORT_CSV_H_ */
