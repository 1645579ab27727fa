/* admin/import/import.c -- parley import: see import.h. */
#include "admin/import/import.h"

#include <inttypes.h>

#include "admin/cli/audit.h"
#include "admin/cli/terminal.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "log/base/escape.h"
#include "log/base/level.h"

static int stage_fail(const struct import *import)
{
    return cli_fail(EXIT_FAILED, "the temporary file, in TMPDIR or /var/tmp: %s",
                    err_text(import->stage.err));
}

static int archive_read(struct import *import)
{
    static const struct source *const SOURCES[] = {&SOURCE_SLACK, &SOURCE_MATTERMOST};
    struct archive *archive = &import->archive;
    int rv = archive_open(archive, import->cli->files);
    for (size_t i = 0; i < ARRAY_COUNT(SOURCES) && rv == 0 && import->source == NULL; i++)
        if (SOURCES[i]->knows(archive)) import->source = SOURCES[i];
    if (import->source != NULL) rv = import->source->read(archive);
    if (import->stage.err != 0) return stage_fail(import);
    if (rv != 0 || import->source != NULL) return rv;
    return archive_fail(archive, "",
                        "no export of Slack, which has users.json and channels.json, nor of "
                        "Mattermost, which has import.jsonl");
}

/* ---- what became of it ---- */

/* One line for each kind of thing, with how many and the first few. */
static void remarks_write(struct import *import, struct buf *out)
{
    sqlite3_stmt *row = stage_ask(
        &import->stage,
        "WITH remarks(how, what, which) AS (SELECT 'left out', * FROM left_out UNION ALL"
        "  SELECT 'made groups', 'direct chats of two who have one here already', * FROM regrouped)"
        " SELECT how, what, count(*), (SELECT group_concat(which, '; ') FROM (SELECT DISTINCT which"
        "  FROM remarks WHERE what = r.what AND which != '' LIMIT 5)) FROM remarks r GROUP BY 1, 2",
        "");
    while (stage_row(&import->stage, row)) {
        char line[160];
        if (import->cli->json) {
            out_object(out);
            out_key_string(out, "how", sql_text(row, 0));
            out_key_string(out, "what", sql_text(row, 1));
            out_key_raw(out, "count", sql_text(row, 2));
            out_key_string(out, "first", sql_text(row, 3));
            out_object_end(out);
            continue;
        }
        snprintf(line, sizeof(line), "%s: %s: %s%s", stage_text(row, 0), stage_text(row, 1),
                 stage_text(row, 2), sql_text(row, 3).len > 0 ? ", such as " : "");
        buf_str(out, line);
        escape_text(slice_str(stage_text(row, 3)), out);
        buf_u8(out, '\n');
    }
}

static void tell(struct import *import)
{
    struct buf remarks = {0};
    remarks_write(import, &remarks);
    buf_u8(&remarks, 0);
    if (import->cli->json) {
        printf("{\"source\":\"%s\",\"chats\":%" PRIu64 ",\"messages\":%" PRIu64
               ",\"files\":%" PRIu64 ",\"accounts\":%" PRIu64 ",\"chats_before\":%" PRIu64
               ",\"accounts_before\":%" PRIu64 ",\"remarks\":[",
               import->source->name, import->count.chats_new, import->count.messages,
               import->count.files, import->count.people_new, import->count.chats_before,
               import->count.people_known);
        terminal_json_text(slice_str((const char *)remarks.data));
        puts("]}");
    } else {
        printf("imported from %s: %" PRIu64 " chat%s, %" PRIu64 " message%s, %" PRIu64
               " file%s, %" PRIu64 " account%s\nhere before: %" PRIu64 " chat%s, %" PRIu64
               " account%s\n%s",
               import->source->name, PLURAL(import->count.chats_new),
               PLURAL(import->count.messages), PLURAL(import->count.files),
               PLURAL(import->count.people_new), PLURAL(import->count.chats_before),
               PLURAL(import->count.people_known), (const char *)remarks.data);
    }
    buf_free(&remarks);
}

/* ---- the command ---- */

static int cluster_write(struct import *import)
{
    struct audit *audit;
    if (client_level(import->link.client) < LEVEL_LISTS)
        return cli_fail(EXIT_FAILED, "%s", err_text(ERR_LEVEL));
    int rv = accounts_match(import);
    if (rv == 0 && import->stage.err != 0) rv = stage_fail(import);
    if (rv == 0)
        rv = record_begin(import->cli, &import->link, "import", "", import->source->name, &audit);
    if (rv != 0) return rv;
    int err = accounts_make(import);
    if (err == 0) err = chats_write(import);
    record_end(&import->link, audit, err != 0 ? err : import->stage.err);
    if (import->stage.err != 0) return stage_fail(import);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "the import is not whole, run it again to go on: %s",
                        err_text(err));
    tell(import);
    if (import->count.chats_other == 0) return EXIT_FINE;
    return cli_fail(EXIT_FAILED,
                    "%" PRIu64
                    " chats were imported from another archive before: they stay as they are",
                    import->count.chats_other);
}

int command_import(struct cli *cli)
{
    struct import import = {.cli = cli};
    int rv = cli_acts(cli);
    if (rv != 0) return rv;
    stage_open(&import.stage);
    import.archive = (struct archive){
        .stage = &import.stage, .path = cli->words[0], .progress.quiet = cli->json};
    rv = archive_read(&import);
    if (rv == 0) rv = cli_open(cli, &import.link, true);
    if (rv == 0) {
        rv = cluster_write(&import);
        cli_close(&import.link);
    }
    archive_close(&import.archive);
    stage_close(&import.stage);
    return rv;
}
