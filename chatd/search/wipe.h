/* chatd/search/wipe.h -- a SQLite VFS that zeroes the unused middle of every page it writes.
 *
 * `PRAGMA secure_delete` zeroes a row where it is deleted. But when SQLite rebalances pages, it
 * leaves old copies of the rows it moved in their free space, and those would outlive the deletion.
 * Only the database file is wiped; its log is truncated by index_store_purge.
 *
 * Thread: any. Tests: index_test. */
#ifndef CHATD_SEARCH_WIPE_H_
#define CHATD_SEARCH_WIPE_H_

#include <stdbool.h>

/* Returns the VFS's name for sqlite3_open_v2, registering it on first use. If `encrypted` is set,
 * the VFS also encrypts pages (xts.h) after wiping them. */
const char *wipe_vfs(bool encrypted);

#endif /* CHATD_SEARCH_WIPE_H_ */
