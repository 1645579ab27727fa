/* admin/data/deletion_preview.c -- see deletion_preview.h. */
#include "admin/data/deletion_preview.h"

#include "admin/cli/prompt.h"
#include "admin/cli/sync.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/cluster.h"
#include "chatd/erasure/erase.h"
#include "chatd/files/file.h"

enum {
    COUNT_MS_MAX = 10 * 1000, /* Stop counting after this long, and show the confirmation prompt. */
    OUT_OF_TIME = 1,          /* count_chat returns this to stop counting. It is not an error. */
};

const struct command_option DELETION_OPTIONS[] = {
    {"dry-run", NULL, "Print how much would be deleted, and change nothing",
     OPTION_FLAG(deletion_options, dry_run)},
    {OPTION_YES},
    {0},
};

struct deletion_count {
    struct cli_link *link;
    bool dry_run;
    uint64_t start_ms;
    const struct erasure *erasure; /* Count only this user's events. If NULL, count all events. */
    uint64_t messages, reactions, attachments, chats, lost;
    json_t *holds; /* For an erasure, the chats whose legal holds would keep data. */
};

static bool out_of_time(const struct deletion_count *count)
{
    return !count->dry_run && env_now_ms(count->link->env) - count->start_ms > COUNT_MS_MAX;
}

static void count_event(struct deletion_count *count, const struct record_view *record)
{
    struct reader tags = reader_of(record->tags);
    struct slice id;
    if (record->flags & RECORD_ERASED) return;
    if (count->erasure != NULL && !erase_covers(count->erasure, record)) return;
    count->messages += record->kind == EVENT_MSG;
    count->reactions += record->kind == EVENT_REACT;
    for (uint64_t left = read_bounded(&tags, RECORD_TAGS_MAX); left > 0; left--)
        count->attachments +=
            key_strip(read_slice(&tags, TAG_BYTES_MAX), FILE_TAG, &id) && file_id_valid(id);
}

static int count_chat(void *arg, struct slice chat)
{
    struct deletion_count *count = arg;
    struct db_scan *scan = scan_stored_records(count->link->task, chat);
    uint64_t before = count->messages + count->reactions;
    for (struct record_view record;
         !out_of_time(count) && scan_next_readable(scan, &record, &count->lost);) {
        output_progress("counting: %" PRIu64 " message%s so far", PLURAL(count->messages));
        count_event(count, &record);
    }
    count->chats += count->messages + count->reactions > before;
    return out_of_time(count) ? OUT_OF_TIME : scan->err;
}

static int find_hold(void *arg, struct slice chat)
{
    struct deletion_count *count = arg;
    bool held;
    int err = erase_meets_hold(count->erasure, chat, &held);
    if (err == 0 && held) json_array_append_new(count->holds, json_of_text(chat));
    return err;
}

static const char *holds_text(const struct deletion_count *count)
{
    uint64_t holds = json_array_size(count->holds);
    if (holds == 0) return "";
    return task_format(count->link->task,
                       " Legal holds would keep their messages and files in %" PRIu64
                       " chat%s (see `parley hold list`), with their name.",
                       PLURAL(holds))
        .data;
}

static json_t *count_json(const struct deletion_count *count, int err)
{
    return json_pack("{s:o, s:o, s:o, s:o, s:b, s:O*}", "messages", json_of_uint(count->messages),
                     "reactions", json_of_uint(count->reactions), "attachments",
                     json_of_uint(count->attachments), "chats", json_of_uint(count->chats),
                     "complete", err == 0 && count->lost == 0, "holds",
                     json_array_size(count->holds) > 0 ? count->holds : NULL);
}

static int review(const struct deletion_count *count, int err, const char *action, const char *name)
{
    struct task *task = count->link->task;
    if (count->dry_run && err != 0)
        return cli_fail(EXIT_FAILED, "cannot count the messages: %s", err_text(err));
    if (err == 0 && count->lost > 0) err = ERR_COLD_LOST;
    if (err != 0)
        output_note("parley: the count is incomplete: %s\n",
                    err == OUT_OF_TIME ? "use --dry-run to count everything" : err_text(err));
    const char *where =
        count->erasure == NULL
            ? ""
            : task_format(task, " in %" PRIu64 " chat%s", PLURAL(count->chats)).data;
    struct slice text =
        task_format(task,
                    "This would %s %s, with %s%" PRIu64 " message%s, %" PRIu64
                    " reaction%s and %" PRIu64 " attachment%s%s.%s",
                    action, name, err != 0 ? "at least " : "", PLURAL(count->messages),
                    PLURAL(count->reactions), PLURAL(count->attachments), where, holds_text(count));
    if (!count->dry_run) return prompt_deletion(count->link, "%s", (const char *)text.data);
    return output_result(count_json(count, err), "%s Nothing was changed.\n",
                         (const char *)text.data);
}

int deletion_preview_group(struct cli_link *link, struct slice chat, const char *name, bool dry_run,
                           json_t **amount)
{
    struct deletion_count count = {link, dry_run, .start_ms = env_now_ms(link->env)};
    int err = count_chat(&count, chat);
    *amount = db_json(link->task, count_json(&count, err));
    return review(&count, err, "delete the channel", name);
}

int deletion_preview_user(struct cli_link *link, struct slice user, const char *name, bool dry_run)
{
    struct erasure erasure = {.task = link->task, .user = user};
    struct deletion_count count = {link, dry_run, .erasure = &erasure};
    if (!dry_run && !prompt_possible())
        return prompt_deletion(link, "This erases the account of %s.", name);
    /* The search for holds has no time limit, so that a preview never lacks the warning. */
    count.holds = db_json(link->task, json_array());
    int err = sync_chats(link, find_hold, &count);
    count.start_ms = env_now_ms(link->env);
    if (err == 0) err = sync_chats(link, count_chat, &count);
    return review(&count, err, "erase the account of", name);
}
