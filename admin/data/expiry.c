/* admin/data/expiry.c -- see expiry.h. */
#include "admin/data/expiry.h"

#include "admin/cli/dates.h"
#include "admin/cli/prompt.h"
#include "chatd/admin/expiry.h"
#include "chatd/db/cluster.h"
#include "chatd/proto/ids.h"

/* Stop counting after this long, and show the confirmation prompt. */
enum { COUNT_MS_MAX = 10 * 1000 };

#define EXPIRY_TEXT "This policy would delete %s%" PRIu64 " record%s in %" PRIu64 " chat%s now."

const struct command_option EXPIRY_OPTIONS[] = {
    {"undo", NULL, "Undo the last shortening of the past 7 days, and bring back its messages",
     OPTION_FLAG(expiry_options, undo)},
    {"now", NULL, "Do not keep hidden messages for 7 days; this also works after a shortening",
     OPTION_FLAG(expiry_options, now)},
    {"dry-run", NULL, "Print how much history the policy would delete, and change nothing",
     OPTION_FLAG(expiry_options, dry_run)},
    {0},
};

json_t *expiry_print_undo(struct task *task, struct retention_undo undo, const char *command)
{
    char until[DATE_TEXT_BYTES];
    if (undo.until_ms == 0) return NULL;
    const char *policy = retention_text(task, undo.policy).data;
    output_text("until %s, `%s --undo` brings back the earlier policy (%s) and its messages\n",
                date_text(undo.until_ms, until), command, policy);
    return json_pack("{s:I, s:s}", "until_ms", (json_int_t)undo.until_ms, "policy", policy);
}

static void announce_undo(struct slice stream, struct expiry_options options)
{
    if (!options.now && (stream.len == 0 || chat_parse(stream, nullptr, nullptr) != CHAT_INVALID))
        prompt_set_undo("--undo can bring them back for 7 days.");
}

static int review(struct cli_link *link, const struct expiry_count *count, int err, bool dry_run,
                  json_t **amount)
{
    bool complete = err == 0 && !count->partial;
    if (dry_run && err != 0)
        return cli_fail(EXIT_FAILED, "cannot count the records: %s", err_text(err));
    if (dry_run)
        return output_result(json_pack("{s:o, s:o}", "records", json_of_uint(count->records),
                                       "chats", json_of_uint(count->chats)),
                             EXPIRY_TEXT " Nothing was changed.\n", "", PLURAL(count->records),
                             PLURAL(count->chats));
    if (complete && count->records == 0) return 0;
    *amount =
        db_json(link->task, json_pack("{s:o, s:o, s:b}", "records", json_of_uint(count->records),
                                      "chats", json_of_uint(count->chats), "complete", complete));
    if (!complete)
        output_note("parley: the count is incomplete: %s\n",
                    count->partial ? "use --dry-run to count all chats" : err_text(err));
    return prompt_deletion(link, EXPIRY_TEXT, complete ? "" : "at least ", PLURAL(count->records),
                           PLURAL(count->chats));
}

int expiry_review_default(struct cli_link *link, enum retention_kind kind, uint64_t days,
                          struct expiry_options options, json_t **amount)
{
    struct expiry_count count = {0};
    int err = expiry_of_default(link->task, kind, days, options.now,
                                options.dry_run ? INT64_MAX : COUNT_MS_MAX, &count);
    announce_undo(slice_str(""), options);
    return review(link, &count, err, options.dry_run, amount);
}

int expiry_review_policy(struct cli_link *link, struct slice stream, struct retention policy,
                         struct expiry_options options, json_t **amount)
{
    struct expiry_count count = {0};
    struct item_view hold;
    int err = db_get(link->task, stream, slice_str(KEEP_HOLD), &hold);
    if (err == 0 && hold.version == 0)
        err = expiry_of_policy(link->task, stream, policy, options.now, &count);
    announce_undo(stream, options);
    return review(link, &count, err, options.dry_run, amount);
}
