/* chatd/search/xts.h -- a SQLite VFS that encrypts every file of a connection with AES-256-XTS.
 *
 * Debian 12 has no library for this: its SQLCipher 3.4.1 is built on SQLite 3.15 of 2016, without
 * FTS5. SQLCipher would also encrypt pages before wipe.h could see them.
 *
 * XTS keeps lengths and offsets, so SQLite's crash recovery works unchanged. Like disk encryption,
 * it hides the content but does not detect changes to it. The `-shm` file is not encrypted: it
 * holds only page numbers and checksums.
 *
 * Thread: the SQLite connection's. Tests: index_test.
 * Format: the database file starts with a header of XTS_HEADER_BYTES (see index_key.h). Files are
 * encrypted in units of 4 KiB. The WAL is an exception: its header, each frame header and each page
 * are separate units. A unit's XTS tweak is two little-endian u64: its offset and the kind of
 * file. */
#ifndef CHATD_SEARCH_XTS_H_
#define CHATD_SEARCH_XTS_H_

#include <sqlite3.h>

#include "log/base/codec.h"

enum { XTS_KEY_BYTES = 64, XTS_HEADER_BYTES = 4096 };

/* Fill in a VFS for sqlite3_vfs_register, or for another VFS to wrap. Call this only once. */
void xts_vfs_init(sqlite3_vfs *vfs);
/* Set a connection's key, right after sqlite3_open_v2 with this VFS. `key` is copied. */
void xts_set_key(sqlite3 *db, const uint8_t key[XTS_KEY_BYTES]);

/* Decrypt without SQLite, to inspect what a file still contains. `file` is a whole database or WAL.
 * Appends up to `count` decrypted bytes, starting at `offset`, to `out`. */
void xts_decrypt(const uint8_t key[XTS_KEY_BYTES], bool wal, struct slice file, size_t offset,
                 size_t count, struct buf *out);

#endif /* CHATD_SEARCH_XTS_H_ */
