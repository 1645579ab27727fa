/* admin/import/import.c -- parley import: see import.h. */
#include "admin/import/import.h"

#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "admin/cli/audit.h"
#include "admin/import/download.h"
#include "admin/import/emails.h"
#include "admin/import/links.h"
#include "admin/import/owners.h"
#include "admin/import/report.h"
#include "admin/users/page_url.h"

struct import_options {
    const char *files, *slack_token_file, *url, *emails, *encoding, *report, *replace,
        *changed_address;
    bool no_download, unconfirmed, keep_public, dry_run;
};

static const struct command_option OPTIONS[] = {
    {"files", "FOLDER",
     "Look in FOLDER for files that are not in the archive, and download Slack's to it (default: "
     "ARCHIVE.files)",
     OPTION_NONEMPTY(import_options, files)},
    {"slack-token-file", "FILE",
     "Read a Slack token with the scopes emoji:read and files:read from FILE (default: the "
     "variable " SLACK_TOKEN_VARIABLE ")",
     OPTION_NONEMPTY(import_options, slack_token_file)},
    {"no-download", NULL, "Do not contact Slack, and import without the files that are missing",
     OPTION_FLAG(import_options, no_download)},
    PAGE_URL_OPTION(import_options),
    {"emails", "FILE",
     "Read missing email addresses from this CSV file of user ids or usernames, and addresses",
     OPTION_NONEMPTY(import_options, emails)},
    {"encoding", "NAME",
     "Read the --emails file and file names in this encoding, such as windows-1252 (default: "
     "UTF-8)",
     OPTION_NONEMPTY(import_options, encoding)},
    {"unconfirmed", NULL, "Also match accounts by email addresses that are not confirmed",
     OPTION_FLAG(import_options, unconfirmed)},
    {"changed-address", "match|create",
     "Match users whose email address has changed since an earlier import to their accounts, or "
     "create new ones (default: refuse the archive)",
     OPTION_NONEMPTY(import_options, changed_address)},
    {"keep-public", NULL,
     "Let everyone read public channels that only some workspaces or teams could read",
     OPTION_FLAG(import_options, keep_public)},
    {"dry-run", NULL, "Print what would be imported and skipped, but change nothing",
     OPTION_FLAG(import_options, dry_run)},
    {"report", "FILE",
     "List the skipped records in this CSV file (default: a new file in the current folder)",
     OPTION_NONEMPTY(import_options, report)},
    {"replace", "CHAT",
     "Import the chat with this id or title again, and erase the old one, if it is unchanged",
     OPTION_NONEMPTY(import_options, replace)},
    {0},
};

/* ---- interruptions ---- */

/* Print a message and re-raise the signal. Every step is idempotent, so no cleanup is needed. */
static void print_and_reraise(int number, const char *text)
{
    if (output_is_json())
        text = "{\"error\":\"interrupted; run the same command again to resume\"}\n";
    ssize_t written = write(STDERR_FILENO, text, strlen(text));
    (void)written;
    raise(number);
}

static void interrupted_reading(int number)
{
    print_and_reraise(number,
                      "\nparley: interrupted before anything was written; run the same command "
                      "again. Finished downloads are kept\n");
}

static void interrupted_writing(int number)
{
    print_and_reraise(number,
                      "\nparley: interrupted; run the same command again to resume. Nothing will "
                      "be imported twice\n");
}

/* Install `handler` for SIGINT and SIGTERM. A signal that the parent process set to be ignored
 * stays ignored. */
static void on_interrupt(void (*handler)(int number))
{
    static const int SIGNALS[] = {SIGINT, SIGTERM};
    struct sigaction action = {.sa_handler = handler, .sa_flags = (int)SA_RESETHAND}, before;
    for (size_t i = 0; i < ARRAY_COUNT(SIGNALS); i++)
        if (sigaction(SIGNALS[i], NULL, &before) == 0 && before.sa_handler != SIG_IGN)
            sigaction(SIGNALS[i], &action, NULL);
}

/* ---- the steps ---- */

static int stage_fail(const struct import *import)
{
    return cli_fail(EXIT_FAILED, "cannot use the temporary file in TMPDIR or /var/tmp: %s",
                    err_text(import->stage.err));
}

/* Add the files of --files, or of earlier downloads. The first download creates the folder. */
static int add_folder(struct import *import, const struct import_options *options)
{
    bool slack = import->source->is_slack, named = options->files[0] != '\0';
    char *archive = realpath(import->archive.path, NULL);
    struct buf folder = {0};
    buf_printf(&folder, "%s%s%c", named ? options->files : archive ?: import->archive.path,
               named ? "" : ".files", '\0');
    free(archive);
    import->folder = (char *)folder.data;
    import->downloads = slack && !options->no_download;
    bool required = named && !import->downloads;
    return required || ((named || slack) && access(import->folder, F_OK) == 0)
               ? archive_add_folder(&import->archive, import->folder)
               : 0;
}

static int read_archive(struct import *import, const struct import_options *options)
{
    struct archive *archive = &import->archive;
    struct charset charset = CHARSET_UTF8;
    if (options->encoding[0] != '\0' && !charset_named(slice_str(options->encoding), &charset))
        return cli_fail(
            EXIT_USAGE,
            "--encoding: unknown encoding \"%s\"; use a name such as windows-1252, cp866, "
            "Shift_JIS or utf-16",
            options->encoding);
    archive->charset = charset.wide ? CHARSET_UTF8 : charset; /* File names cannot be UTF-16. */
    int rv = archive_open(archive);
    if (rv == 0) rv = source_recognize(archive, &import->source);
    if (import->stage.err != 0) return stage_fail(import);
    if (rv == 0) rv = add_folder(import, options);
    if (rv == 0) rv = import->source->read(archive);
    if (rv == 0) owners_assign(&import->stage);
    if (rv == 0 && options->emails[0] != '\0')
        rv = emails_read(&import->stage, options->emails, charset);
    if (rv == 0) report_count_read(import);
    return import->stage.err != 0 ? stage_fail(import) : rv;
}

/* Run all checks that can reject the import. This writes nothing. */
static int check_cluster(struct import *import, const struct import_options *options)
{
    int err = chats_find_earlier(import);
    int rv = err == 0 ? accounts_match(import, options->unconfirmed) : 0;
    if (err == 0 && rv == 0) err = erased_find(import);
    if (import->stage.err != 0) return stage_fail(import);
    if (err != 0) return cli_fail(EXIT_FAILED, "cannot read the accounts: %s", err_text(err));
    return rv == 0 && options->replace[0] != '\0' ? replace_check(import, options->replace) : rv;
}

static int download(struct import *import)
{
    int rv = import->source->is_slack ? emoji_read_slack(import) : 0;
    if (rv == 0 && import->downloads) rv = download_missing(import);
    return rv == 0 && import->stage.err != 0 ? stage_fail(import) : rv;
}

static int write_failed(const struct import *import, int err)
{
    if (import->stage.err != 0) return stage_fail(import);
    if (err == ERR_EXISTS && import->replace_id != NULL)
        return cli_fail(EXIT_FAILED,
                        "cannot replace %s: somebody has just written in it, or put it under a "
                        "legal hold. The import is incomplete; run it again without --replace",
                        import->replace_id);
    return cli_fail(EXIT_FAILED, "the %s is incomplete; run it again to continue: %s",
                    import->dry_run ? "dry run" : "import",
                    err == ERR_DIVERGED ? "another import has replaced a chat" : err_text(err));
}

static int write_cluster(struct cli *cli, struct import *import)
{
    struct audit *audit;
    const char *replaced = import->replace_id != NULL ? import->replace_id : "";
    int rv = record_begin(cli, cli->link, "import", replaced, import->source->name, &audit);
    if (rv != 0) return rv;
    on_interrupt(interrupted_writing);
    int err = account_access_narrow(import);
    if (err == 0) err = accounts_create(import);
    if (err == 0) err = photos_write(import);
    if (err == 0) err = chats_write(import);
    if (err == 0) err = emoji_write(import);
    if (err == 0) err = import->stage.err;
    audit_close(audit, err);
    return err != 0 ? write_failed(import, err) : 0;
}

static int run_dry(struct import *import)
{
    int err = account_access_narrow(import);
    if (err == 0) err = photos_write(import);
    if (err == 0) err = chats_write(import);
    if (err == 0) err = emoji_write(import);
    return err != 0 || import->stage.err != 0 ? write_failed(import, err) : 0;
}

struct heartbeat {
    struct task *task; /* A separate task, because link->task may already be waiting. */
    int64_t last_ms;
};

/* Run the event loop during long local work, such as comparing a large chat, which takes minutes.
 * Otherwise the connections would time out. The next request would time out too, because its
 * deadline counts from the last loop iteration. */
static void run_loop(void *arg)
{
    enum { INTERVAL_MS = 100 };
    struct heartbeat *heartbeat = arg;
    int64_t now_ms = env_wall_ms(heartbeat->task->env);
    if (llabs(now_ms - heartbeat->last_ms) < INTERVAL_MS) return;
    heartbeat->last_ms = now_ms;
    int err = task_sleep(heartbeat->task, 0);
    (void)err; /* Safe to ignore, because the next request fails with the same error. */
}

/* Fail if part of the archive could not be imported, so that scripts notice. */
static int check_complete(const struct import *import)
{
    if (import->archive.damaged > 0)
        return cli_fail(EXIT_FAILED,
                        "%s is damaged or unreadable in %" PRIu64
                        " place%s, and messages or files are missing. "
                        "%s Importing an intact copy later adds what is missing",
                        import->archive.path, PLURAL(import->archive.damaged),
                        import->dry_run ? "The rest would be imported." : "The rest was imported.");
    const char *rest = import->dry_run ? "The rest would be imported" : "The rest was imported";
    if (import->archive.others > 0)
        return cli_fail(EXIT_FAILED,
                        "skipped %" PRIu64
                        " other export%s in %s; unpack the archive, and import "
                        "each export by itself. %s",
                        PLURAL(import->archive.others), import->archive.path, rest);
    if (import->archive.strays > 0)
        return cli_fail(
            EXIT_FAILED,
            "skipped %" PRIu64
            " message%s whose chat is not listed in %s. %s. "
            "Importing a complete export later adds what is missing. If the report shows "
            "garbled folder names, import the original zip file, or use another --encoding",
            PLURAL(import->archive.strays), import->archive.path, rest);
    if (import->count.chats_other == 0) return 0;
    return cli_fail(EXIT_FAILED,
                    "left %" PRIu64
                    " chat%s unchanged: already imported from an unrelated archive, "
                    "with other members and no message in common",
                    PLURAL(import->count.chats_other));
}

static int import_archive(struct cli *cli, struct import *import)
{
    const struct import_options *options = cli->options;
    int rv = options->report[0] != '\0' ? report_check(import, options->report) : 0;
    if (rv == 0) rv = download_read_token(import, options->slack_token_file);
    if (rv == 0) rv = read_archive(import, options);
    if (rv == 0 && links_find_targets(import)) rv = page_url(cli, options->url, import->page);
    if (rv == 0) rv = cli_connect(cli);
    if (rv != 0) return rv;
    import->link = cli->link;
    import->task = cli->link->task;
    struct heartbeat heartbeat = {.task = task_create(import->task->scheduler)};
    import->stage.yield = run_loop;
    import->stage.yield_arg = &heartbeat;
    rv = check_cluster(import, options);
    if (rv == 0) rv = download(import);
    if (rv == 0) rv = import->dry_run ? run_dry(import) : write_cluster(cli, import);
    import->stage.yield = NULL;
    task_destroy(heartbeat.task);
    if (rv == 0) rv = report_finish(import, options->report);
    return rv != 0 ? rv : check_complete(import);
}

static int run(struct cli *cli)
{
    const struct import_options *options = cli->options;
    struct import import = {.cli = cli,
                            .archive = {.stage = &import.stage,
                                        .path = cli->words[0],
                                        .keep_public = options->keep_public},
                            .dry_run = options->dry_run};
    if (strcmp(options->changed_address, "match") == 0) import.changed_address = CHANGED_MATCH;
    if (strcmp(options->changed_address, "create") == 0) import.changed_address = CHANGED_CREATE;
    if (options->changed_address[0] != '\0' && import.changed_address == CHANGED_REFUSE)
        return cli_fail(EXIT_USAGE, "--changed-address must be match or create, not \"%.80s\"",
                        options->changed_address);
    int rv = cli_acts(cli);
    if (rv != 0) return rv;
    on_interrupt(interrupted_reading);
    stage_open(&import.stage);
    rv = import_archive(cli, &import);
    archive_close(&import.archive);
    stage_close(&import.stage);
    free(import.folder);
    free(import.replace_key);
    free(import.replace_id);
    return rv;
}

const struct command COMMAND_IMPORT = {
    .name = "import",
    .arguments = "ARCHIVE",
    .summary = "Import users and chats from a Slack or Mattermost export",
    .details =
        "ARCHIVE is a zip file, an unpacked folder, or Mattermost's .jsonl file. Users are matched "
        "to existing accounts by email address. A Slack export's files and profile photos are "
        "downloaded first, and with a token also the custom emoji. If the command is interrupted, "
        "run it again. A "
        "later or repaired archive adds what is missing. A newer one first applies its removals, "
        "deactivations and private channels, and deletes no message.",
    .example =
        "parley import slack-export.zip --dry-run --report skipped.csv\n"
        "parley import slack-export.zip --slack-token-file slack.token",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(import_options, OPTIONS),
    .run = run,
};
