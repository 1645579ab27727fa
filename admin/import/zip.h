/* admin/import/zip.h -- read a zip file, including zip64, with one entry in memory at a time.
 *
 * The existing libraries are unsuitable. libzip and libarchive keep the whole central directory in
 * memory, and a large Slack export has millions of files. For example, libzip 1.7.3 needs 324 MB to
 * open a zip with a million entries. Debian 12's minizip cannot read zip64 entries, which every zip
 * over 4 GiB has.
 *
 * Format: PKWARE's APPNOTE.TXT. Entries may be uncompressed, or use Deflate or bzip2.
 * Borrows: the FILE, which any number of readers can share. Thread: not thread-safe. */
#ifndef ADMIN_IMPORT_ZIP_H_
#define ADMIN_IMPORT_ZIP_H_

#include <stdio.h>

#include "log/base/codec.h"

/* Call `each` for every entry except symbolic links. `name` is borrowed, and may be in any
 * encoding. `place` identifies the entry for zip_reader_create. Returns false if the central
 * directory is missing or damaged. */
MUST_CHECK bool zip_list(FILE *file, void (*each)(void *arg, const char *name, int64_t place),
                         void *arg);

struct zip_reader;

/* Returns NULL and sets *why if the entry cannot be read. */
struct zip_reader *zip_reader_create(FILE *file, int64_t place, const char **why);
/* Read `bytes_max` bytes into `out`, or fewer at the end of the entry. Returns the number of bytes
 * read. On error, returns -1 and sets `*why`. The checksum is verified before the last bytes are
 * returned. */
int64_t zip_read(struct zip_reader *reader, uint8_t *out, size_t bytes_max, const char **why);
void zip_reader_destroy(struct zip_reader *reader);

#endif /* ADMIN_IMPORT_ZIP_H_ */
