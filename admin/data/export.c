/* admin/data/export.c -- the folder of an export (export.h), and parley chat export. */
#include "admin/data/export.h"

#include <inttypes.h>

#include "admin/cli/audit.h"
#include "admin/cli/dates.h"
#include "admin/cli/sync.h"
#include "admin/data/page.h"

static void range_tell(struct export *export)
{
    const struct cli *cli = export->cli;
    char since[DATE_TEXT_BYTES] = "the beginning", until[DATE_TEXT_BYTES];
    if (cli->since_ms != 0) date_text(cli->since_ms, since);
    date_text(cli->until_ms != 0 ? cli->until_ms : env_wall_ms(export->link->env), until);
    snprintf(export->range, sizeof(export->range), "from %s until %s", since, until);
}

static int folder_fill(struct export *export, int (*fill)(struct export *export))
{
    struct outdir *outdir = &export->outdir;
    struct buf text = {0};
    export->names.link = export->link;
    export->progress.quiet = export->cli->json;
    export->index = outdir_create(outdir, "index.html");
    export->chats = outdir_create(outdir, "chats.jsonl");
    page_begin(export->user.len > 0 ? names_of(&export->names, export->user) : slice_str("Chats"),
               export->range, &text);
    outdir_write(outdir, export->index, &text);
    int err = fill(export);
    FILE *people = outdir_create(outdir, "people.jsonl");
    names_end(&export->names, &text);
    outdir_write_json(outdir, people, &text);
    outdir_close(outdir, people);
    outdir_close(outdir, export->chats);
    outdir_close(outdir, export->index);
    buf_free(&text);
    return err != 0 ? err : export->names.err;
}

static int folder_write(struct export *export, const char *path, const char *what, const char *on,
                        int (*fill)(struct export *export))
{
    struct audit *audit = NULL;
    range_tell(export);
    int rv = outdir_begin(&export->outdir, path);
    if (rv != 0) return rv;
    rv = record_begin(export->cli, export->link, what, on, export->range, &audit);
    int err = rv == 0 ? folder_fill(export, fill) : ERR_CANCELED;
    if (outdir_end(&export->outdir, err == 0) != 0) {
        err = ERR_IO;
        rv = EXIT_FAILED;
    }
    if (audit != NULL) record_end(export->link, audit, err);
    if (rv != 0) return rv;
    const char *why = export->in_bucket.why[0] != '\0' ? export->in_bucket.why : err_text(err);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s was not written: %s", path, why);
}

int export_run(struct export *export, const char *path, const char *what, const char *on,
               int (*fill)(struct export *export))
{
    int rv = in_bucket_open(&export->in_bucket, export->cli, export->link);
    if (rv == 0) rv = folder_write(export, path, what, on, fill);
    in_bucket_close(&export->in_bucket);
    if (rv != 0) return rv;
    if (export->cli->json)
        printf("{\"chats\":%" PRIu64 ",\"events\":%" PRIu64 ",\"files\":%" PRIu64 "}\n",
               export->chats_count, export->events_count, export->files_count);
    else
        printf("exported: %" PRIu64 " chat%s, %" PRIu64 " event%s, %" PRIu64
               " file%s\n"
               "to read it, open %s/index.html\n",
               PLURAL(export->chats_count), PLURAL(export->events_count),
               PLURAL(export->files_count), path);
    return EXIT_FINE;
}

/* ---- chat export ---- */

static int fill_one(struct export *export)
{
    return export_chat(export, slice_str(export->cli->words[0]));
}

static int fill_all(struct export *export)
{
    return sync_chats(export->link, export_chat, export);
}

int command_chat_export(struct cli *cli)
{
    struct cli_link link;
    struct export export = {.cli = cli, .link = &link};
    struct stream_head head = {.version = 1};
    const char *chat = cli->words[0];
    bool all = strcmp(chat, "all") == 0;
    if (!all && chat_parse(slice_str(chat), NULL, NULL) == CHAT_INVALID)
        return cli_fail(EXIT_USAGE,
                        "%.80s is no chat: c/<id>, d/<a>/<b> for two users in order, or all", chat);
    if (cli->until_ms != 0 && cli->until_ms <= cli->since_ms)
        return cli_fail(EXIT_USAGE,
                        "--until is not after --since: it names the first moment that is left out");
    int rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    int err = all ? 0 : sync_head(&link, slice_str(chat), &head);
    if (err != 0 || head.version == 0)
        rv = cli_fail(EXIT_FAILED, "%s: %s", chat,
                      err != 0 ? err_text(err) : "no such chat; `parley chat list` tells them");
    else
        rv = export_run(&export, cli->words[1], "chat.export", all ? "" : chat,
                        all ? fill_all : fill_one);
    cli_close(&link);
    return rv;
}
