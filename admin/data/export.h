/* admin/data/export.h -- exports chats to a folder, as both JSON Lines and web pages, along with
 * their attachments.
 *
 * Format: admin/docs/import-and-export.md.
 * Owns: its open files. Borrows: `cli`.
 * Thread: the functions block, running the event loop of cli->link.
 * Errors: they return 0 or an ERR_*. ERR_IO means that the folder could not be written, and
 * outdir_end prints the cause. */
#ifndef ADMIN_DATA_EXPORT_H_
#define ADMIN_DATA_EXPORT_H_

#include "admin/data/in_bucket.h"
#include "admin/data/names.h"
#include "admin/data/outdir.h"

struct export
{
    struct cli *cli;  /* Must be connected. The command's second argument is the folder. */
    const char *chat; /* The chat's id, if only one is exported. */
    const struct in_bucket_options *bucket;
    int64_t since_ms, until_ms; /* Export the events in [since_ms, until_ms). 0 means no limit. */
    struct slice user; /* If not empty, export only this user's events, and no member lists. */
    int (*fill)(struct export * export); /* Calls export_chat for each chat. */

    struct task *task; /* export_run sets this and the following fields. */
    struct outdir outdir;
    struct names names;
    struct in_bucket in_bucket;
    FILE *index, *chats;
    char range[96]; /* The time range as text. */
    uint64_t chats_count, events_count, files_count;
    uint64_t encrypted_count; /* The number of encrypted chats. */
    uint64_t lost_count; /* Cold records that were left out, because their S3 object is lost. */
};

/* Write the export folder and print the totals. `what` and `on` are the action and target for the
 * audit log. Returns 0, or prints an error and returns an exit code. */
MUST_CHECK int export_run(struct export *export, const char *what, const char *on);
/* Export a chat, unless none of its events match the time range and user. `arg` is the struct
 * export. */
MUST_CHECK int export_chat(void *arg, struct slice id);

#endif /* ADMIN_DATA_EXPORT_H_ */
