/* admin/import/import.c -- parley import: see import.h. */
#include "admin/import/import.h"

#include "admin/cli/audit.h"
#include "admin/import/emails.h"
#include "admin/import/owners.h"
#include "log/base/level.h"

struct import_options {
    const char *files, *emails;
    bool unconfirmed;
};

static const struct command_option OPTIONS[] = {
    {"files", "FOLDER", "Look in FOLDER for attachments that are not in the archive",
     OPTION_NONEMPTY(import_options, files)},
    {"emails", "FILE",
     "Read missing email addresses from this CSV file of user ids or usernames, and addresses",
     OPTION_NONEMPTY(import_options, emails)},
    {"unconfirmed", NULL, "Also match accounts by email addresses that are not confirmed",
     OPTION_FLAG(import_options, unconfirmed)},
    {0},
};

static int stage_fail(const struct import *import)
{
    return cli_fail(EXIT_FAILED, "cannot use the temporary file in TMPDIR or /var/tmp: %s",
                    err_text(import->stage.err));
}

static int read_archive(struct import *import, const char *files)
{
    static const struct source *const SOURCES[] = {&SOURCE_SLACK, &SOURCE_MATTERMOST};
    struct archive *archive = &import->archive;
    int rv = archive_open(archive, files);
    for (size_t i = 0; i < ARRAY_COUNT(SOURCES) && rv == 0 && import->source == NULL; i++)
        if (SOURCES[i]->knows(archive)) import->source = SOURCES[i];
    if (import->source != NULL) rv = import->source->read(archive);
    if (import->source != NULL && rv == 0) owners_assign(&import->stage);
    if (import->stage.err != 0) return stage_fail(import);
    if (rv != 0 || import->source != NULL) return rv;
    return archive_fail(archive, "",
                        "not a Slack export (no users.json and channels.json) or a Mattermost "
                        "export (no import.jsonl)");
}

/* The values in --json stay as programs know them; this is how they are shown to people. */
static const char *remark_text(const char *value)
{
    static const char *const TEXTS[][2] = {
        {"left out", "skipped"},
        {"made groups", "imported as groups"},
        {"direct chats of two who have one here already",
         "direct chats between users who already have one"},
        {"mail addresses that two people have", "email addresses shared by two users"},
        {"chats that exist already, with other messages",
         "chats that already exist with different messages"},
        {"days of chats that the archive does not list",
         "days of messages whose chat is missing from the archive's list of chats"},
        {"pictures of custom emoji", "custom emoji images"},
        {"reactions beyond 900 to one message", "reactions over the limit of 900 per message"},
        {LEFT_NOTICES, "system messages (joins and the like)"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(TEXTS); i++)
        if (strcmp(value, TEXTS[i][0]) == 0) return TEXTS[i][1];
    return value;
}

/* Print one line for each kind of thing that was skipped or changed, with a count and examples.
 * Returns the same as JSON. */
static json_t *print_remarks(struct stage *stage)
{
    json_t *remarks = json_array();
    sqlite3_stmt *row = stage_ask(
        stage,
        "SELECT how, what, count(*), (SELECT group_concat(which, '; ') FROM (SELECT DISTINCT which"
        "  FROM remarks WHERE what = r.what AND which != '' LIMIT 5)) FROM remarks r GROUP BY 1, 2",
        "");
    while (stage_row(stage, row)) {
        const char *how = stage_text(row, 0), *what = stage_text(row, 1);
        json_int_t count = sqlite3_column_int64(row, 2);
        struct slice first = sql_text(row, 3);
        json_array_append_new(remarks, json_pack("{s:s, s:s, s:I, s:o}", "how", how, "what", what,
                                                 "count", count, "first", json_of_text(first)));
        output_text("%s: %s: %lld%s", remark_text(how), remark_text(what), count,
                    first.len > 0 ? ", such as " : "");
        output_escaped(first);
        output_text("\n");
    }
    return remarks;
}

static void print_result(struct import *import)
{
    output_text(
        "imported from %s: %" PRIu64 " chat%s, %" PRIu64 " message%s, %" PRIu64 " file%s, %" PRIu64
        " account%s\nalready present: %" PRIu64 " chat%s, %" PRIu64 " account%s\n",
        import->source->name, PLURAL(import->count.chats_new), PLURAL(import->count.messages),
        PLURAL(import->count.files), PLURAL(import->count.people_new),
        PLURAL(import->count.chats_before), PLURAL(import->count.people_known));
    output_json(json_pack(
        "{s:s, s:o, s:o, s:o, s:o, s:o, s:o, s:o}", "source", import->source->name, "chats",
        json_of_uint(import->count.chats_new), "messages", json_of_uint(import->count.messages),
        "files", json_of_uint(import->count.files), "accounts",
        json_of_uint(import->count.people_new), "chats_before",
        json_of_uint(import->count.chats_before), "accounts_before",
        json_of_uint(import->count.people_known), "remarks", print_remarks(&import->stage)));
}

static int write_cluster(struct cli *cli, struct import *import, bool unconfirmed)
{
    struct audit *audit;
    import->link = cli->link;
    import->task = cli->link->task;
    if (client_level(cli->link->client) < LEVEL_LISTS)
        return cli_fail(EXIT_FAILED, "%s", err_text(ERR_LEVEL));
    int rv = accounts_match(import, unconfirmed);
    if (rv == 0 && import->stage.err != 0) rv = stage_fail(import);
    if (rv == 0) rv = record_begin(cli, cli->link, "import", "", import->source->name, &audit);
    if (rv != 0) return rv;
    int err = accounts_make(import);
    if (err == 0) err = chats_write(import);
    record_end(cli->link, audit, err != 0 ? err : import->stage.err);
    if (import->stage.err != 0) return stage_fail(import);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "the import is incomplete; run it again to continue: %s",
                        err_text(err));
    print_result(import);
    if (import->count.chats_other == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED,
                    "left %" PRIu64 " chat%s unchanged: already imported from another archive",
                    PLURAL(import->count.chats_other));
}

static int run(struct cli *cli)
{
    const struct import_options *options = cli->options;
    struct import import = {.archive = {.stage = &import.stage, .path = cli->words[0]}};
    int rv = cli_acts(cli);
    if (rv != 0) return rv;
    stage_open(&import.stage);
    rv = read_archive(&import, options->files);
    if (rv == 0 && options->emails[0] != '\0') rv = emails_read(&import.stage, options->emails);
    if (rv == 0) rv = cli_connect(cli);
    if (rv == 0) rv = write_cluster(cli, &import, options->unconfirmed);
    archive_close(&import.archive);
    stage_close(&import.stage);
    return rv;
}

const struct command COMMAND_IMPORT = {
    .name = "import",
    .arguments = "ARCHIVE",
    .summary = "Import users and chats from a Slack or Mattermost export",
    .details =
        "ARCHIVE is a zip file, an unpacked folder, or Mattermost's .jsonl file. Users are matched "
        "to existing accounts by email address. If the command is interrupted, run it again.",
    .example = "parley import slack-export.zip",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(import_options, OPTIONS),
    .run = run,
};
