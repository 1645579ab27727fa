/* chatd/search/wipe.h -- a SQLite VFS that zeroes the unused middle of every page it writes.
 *
 * `PRAGMA secure_delete` zeroes only the current copy of a deleted row. But SQLite moves rows when
 * it rebalances pages, and leaves old copies in the pages' free space. Without this VFS, those
 * copies would survive the deletion. This VFS wipes only the database file. index_store_purge
 * truncates the WAL.
 *
 * Thread: any. Tests: index_test. */
#ifndef CHATD_SEARCH_WIPE_H_
#define CHATD_SEARCH_WIPE_H_

#include <stdbool.h>

/* Returns the VFS's name for sqlite3_open_v2, registering it on first use. If `encrypted` is set,
 * the VFS also encrypts pages (xts.h) after wiping them. */
const char *wipe_vfs(bool encrypted);

#endif /* CHATD_SEARCH_WIPE_H_ */
