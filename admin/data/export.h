/* admin/data/export.h -- chats into a folder: as JSON Lines, as pages, and their files.
 *
 * Format: admin/DATA.md. Owns: its open files. Borrows: cli, link. Thread: runs the link's loop.
 * Errors: 0, or an ERR_*; ERR_IO when the folder took no more, which outdir_end tells. */
#ifndef ADMIN_DATA_EXPORT_H_
#define ADMIN_DATA_EXPORT_H_

#include "admin/cli/progress.h"
#include "admin/data/in_bucket.h"
#include "admin/data/names.h"
#include "admin/data/outdir.h"

struct export
{
    struct cli *cli; /* Events from its --since on, and before its --until. */
    struct cli_link *link;
    struct slice user; /* Only what they did, and not who else is there; empty: all. */
    struct outdir outdir;
    struct names names; /* Private, as the rest. */
    struct progress progress;
    struct in_bucket in_bucket;
    FILE *index, *chats;
    char range[96]; /* In words. */
    uint64_t chats_count, events_count, files_count;
};

/* Write the folder at path by fill, which returns 0 or an ERR_*; record it as `what` on `on`, and
 * say how much it has. cli, link and user are set. 0, or an exit code after its message. */
MUST_CHECK int export_run(struct export *export, const char *path, const char *what, const char *on,
                          int (*fill)(struct export *export));
/* For fill: one more chat, unless none of its events is wanted. export: the struct. */
MUST_CHECK int export_chat(void *export, struct slice chat);

#endif /* ADMIN_DATA_EXPORT_H_ */
