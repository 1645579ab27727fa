/* admin/data/expiry.c -- see expiry.h. */
#include "admin/data/expiry.h"

#include "admin/cli/prompt.h"
#include "admin/cli/sync.h"
#include "log/stream/times.h"

enum {
    COUNT_MS_MAX = 10 * 1000, /* How long a person waits for the question. */
    PAGE_RECORDS = 500,
};

#define EXPIRY_TEXT "This policy would delete %s%" PRIu64 " record%s in %" PRIu64 " chat%s now."

struct expiry {
    struct cli_link *link;
    enum retention_kind kind;
    uint64_t keep_ms;
    uint64_t end_ms; /* Counting stops then, and `partial` is set. */
    uint64_t records_count, chats_count;
    bool partial;
};

/* ---- counting ---- */

static int count_older(struct expiry *expiry, struct slice stream, uint64_t *count)
{
    uint64_t now_ms = (uint64_t)env_wall_ms(expiry->link->env);
    *count = 0;
    if (expiry->keep_ms == 0 || expiry->keep_ms >= now_ms) return 0;
    struct store_query query = query_page(STORE_RECORDS_AT, stream, 1);
    query.from = now_ms - expiry->keep_ms;
    struct item_view imported; /* Imported records expire by their original times. */
    int err = db_query(expiry->link->task, &query);
    if (err == 0) err = db_get(expiry->link->task, stream, slice_str(KEEP_TIMES), &imported);
    if (err != 0) return err;
    struct reader rows = reader_of(buf_bytes(&query.rows));
    struct record_view kept = {.seq = query.head.last + 1};
    if (query.rows_count > 0) record_decode(&rows, &kept);
    seq_t first = keep_time_first(imported.value, now_ms - expiry->keep_ms);
    if (first < kept.seq) first = kept.seq;
    if (first > query.head.first) *count = first - query.head.first;
    return 0;
}

/* Reads backwards until the bytes are used up. The nodes keep up to 1/16 more than that. */
static int count_beyond(struct task *task, struct slice stream, uint64_t bytes, uint64_t *count)
{
    const struct task_block *mark = task_mark(task);
    for (seq_t from = 0;; task_free_since(task, mark)) {
        struct store_query query = query_page(STORE_RECORDS, stream, PAGE_RECORDS);
        query.from = from;
        query.backwards = true;
        int err = db_query(task, &query);
        if (err != 0) return err;
        struct reader rows = reader_of(buf_bytes(&query.rows));
        struct record_view record = {0};
        while (reader_left(&rows) > 0 && bytes > 0) {
            size_t before = reader_left(&rows);
            record_decode(&rows, &record);
            if (rows.failed) return ERR_CORRUPT;
            size_t size = before - reader_left(&rows);
            bytes -= size < bytes ? size : bytes;
        }
        *count = record.seq > query.head.first ? record.seq - query.head.first : 0;
        if (bytes == 0 || *count == 0) return 0;
        from = record.seq - 1;
    }
}

static void add(struct expiry *expiry, uint64_t count)
{
    expiry->records_count += count;
    expiry->chats_count += count > 0;
}

static int count_chat(void *arg, struct slice chat)
{
    struct expiry *expiry = arg;
    struct item_view own;
    uint64_t count;
    bool direct = chat_parse(chat, NULL, NULL) == CHAT_DIRECT;
    if (expiry->kind == (direct ? RETENTION_GROUPS : RETENTION_DIRECT)) return 0;
    expiry->partial = env_now_ms(expiry->link->env) >= expiry->end_ms;
    if (expiry->partial) return ERR_CANCELED;
    int err = count_older(expiry, chat, &count);
    if (err != 0 || count == 0) return err;
    err = db_get(expiry->link->task, chat, slice_str(KEEP_MS), &own);
    if (err == 0 && own.version == 0) add(expiry, count);
    return err;
}

/* ---- reporting ---- */

static int review(const struct expiry *expiry, int err, bool dry_run)
{
    if (dry_run && err != 0)
        return cli_fail(EXIT_FAILED, "cannot count the records: %s", err_text(err));
    if (dry_run)
        return output_result(json_pack("{s:o, s:o}", "records", json_of_uint(expiry->records_count),
                                       "chats", json_of_uint(expiry->chats_count)),
                             EXPIRY_TEXT " Nothing was changed.\n", "",
                             PLURAL(expiry->records_count), PLURAL(expiry->chats_count));
    if (err == 0 && expiry->records_count == 0) return 0;
    if (err != 0)
        output_note("parley: the count is incomplete: %s\n",
                    expiry->partial ? "use --dry-run to count all chats" : err_text(err));
    return prompt_deletion(expiry->link, EXPIRY_TEXT, err != 0 ? "at least " : "",
                           PLURAL(expiry->records_count), PLURAL(expiry->chats_count));
}

int expiry_review_default(struct cli_link *link, enum retention_kind kind, uint64_t days,
                          bool dry_run)
{
    struct expiry expiry = {.link = link,
                            .kind = kind,
                            .keep_ms = days * DAY_MS,
                            .end_ms = dry_run ? UINT64_MAX : env_now_ms(link->env) + COUNT_MS_MAX};
    if (!dry_run && !prompt_possible()) return 0;
    return review(&expiry, days == 0 ? 0 : sync_chats(link, count_chat, &expiry), dry_run);
}

int expiry_review_policy(struct cli_link *link, struct slice stream, struct retention policy,
                         bool dry_run)
{
    struct expiry expiry = {.link = link, .keep_ms = policy.days * DAY_MS};
    uint64_t older = 0, beyond = 0;
    int err = 0;
    if (!dry_run && !prompt_possible()) return 0;
    if (policy.days == 0 && !policy.forever)
        err = retention_default_of(link->task, stream, &expiry.keep_ms);
    if (err == 0) err = count_older(&expiry, stream, &older);
    if (err == 0 && policy.bytes > 0) err = count_beyond(link->task, stream, policy.bytes, &beyond);
    add(&expiry, older > beyond ? older : beyond);
    return review(&expiry, err, dry_run);
}
