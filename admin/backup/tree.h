/* admin/backup/tree.h -- packs a small directory tree into a buffer, and unpacks it, like tar. The
 * archive has the files, subfolders and symbolic links, with their permissions and owner names.
 *
 * Thread: blocks. Errors: 0, or an exit code after printing an error.
 * Format: log/FORMAT.md, chapter "A backup". Tests: series_test. */
#ifndef ADMIN_BACKUP_TREE_H_
#define ADMIN_BACKUP_TREE_H_

#include "log/base/codec.h"

enum { TREE_BYTES_MAX = 16 << 20 };

/* Append an archive of `dir` to `out`. Special files, *.pid, *.log, data directories, search
 * indexes and backup folders are skipped. A link that leads out of `dir` is replaced with its
 * target, or causes a warning. */
MUST_CHECK int tree_pack(const char *dir, struct buf *out);

struct tree_counts {
    unsigned written, existing; /* Folders are not counted. */
};
/* Unpack the archive `tree` into `dir`, without overwriting existing files. File ownership is
 * restored only when running as root. A daemon's file gets the settings that it lacks. */
MUST_CHECK int tree_unpack(struct slice tree, const char *dir, struct tree_counts *counts);

#endif /* ADMIN_BACKUP_TREE_H_ */
