/* chatd/streams/lag.c -- see lag.h. */
#include "chatd/streams/lag.h"

#include <stdio.h>

#include "chatd/streams/shared_list.h"
#include "chatd/streams/usage.h"
#include "log/base/bytes.h"

/* The state of one call of lag_scan_continue. */
struct round {
    struct task *task;
    struct slice namespace;
    struct lag_worst worst[LAG_KINDS];
    const struct lag_worst *previous_gap;
    struct lag_worst gap;
    size_t records_bytes; /* The size of the records that were read for their timestamps. */
};

struct page {
    size_t count;
    struct slice names[LAG_PAGE_STREAMS];
    struct app_info infos[LAG_PAGE_STREAMS];
    struct store_query queries[LAG_PAGE_STREAMS];
    int errs[LAG_PAGE_STREAMS];
};

static void name_copy(char out[APP_NAME_BYTES_MAX + 1], struct slice name)
{
    snprintf(out, APP_NAME_BYTES_MAX + 1, "%.*s", (int)name.len, (const char *)name.data);
}

static void note(struct lag_worst *worst, uint64_t value, struct slice consumer,
                 struct slice stream)
{
    if (value <= worst->value) return;
    worst->value = value;
    name_copy(worst->consumer, consumer);
    name_copy(worst->stream, stream);
}

/* Note a consumer whose next record has been deleted. A running consumer can be in that state
 * briefly, so it counts only if the previous round found it at the same `place`, which is not 0. */
static void note_gap(struct round *round, uint64_t place, struct slice consumer,
                     struct slice stream)
{
    const struct lag_worst *before = round->previous_gap;
    if (place == before->value && slice_is(consumer, before->consumer) &&
        slice_is(stream, before->stream))
        round->worst[LAG_MISSED] = *before;
    /* Prefer the lowest place, because a running consumer's keeps rising. */
    if (round->gap.value != 0 && round->gap.value <= place) return;
    round->gap.value = 0;
    note(&round->gap, place, consumer, stream);
}

/* Return the consumer with the lowest position, or NULL if the stream has none. */
static const struct app_consumer *slowest(const struct app_info *info)
{
    const struct app_consumer *found = NULL;
    for (size_t i = 0; i < info->consumers_count; i++)
        if (found == NULL || info->consumers[i].seq < found->seq) found = &info->consumers[i];
    return found;
}

/* Return the age of the record that `query` has read, or 0 if it was deleted meanwhile. */
static uint64_t age_ms(struct round *round, const struct store_query *query)
{
    struct record_view record;
    struct slice rows = buf_bytes(&query->rows);
    int64_t now_ms = env_wall_ms(round->task->env);
    round->records_bytes += rows.len;
    return next_record(&rows, &record) && now_ms > record.time_ms
               ? (uint64_t)(now_ms - record.time_ms)
               : 0;
}

/* Read the streams in page->names, set page->infos, and note their slowest consumers. */
static int check_streams(struct round *round, struct page *page)
{
    struct task *task = round->task;
    size_t behind[LAG_PAGE_STREAMS], behind_count = 0;
    for (size_t i = 0; i < page->count; i++)
        page->queries[i] =
            app_info_query(task, (struct app_stream){round->namespace, page->names[i]});
    db_query_all(task, page->queries, page->errs, page->count);
    for (size_t i = 0; i < page->count; i++) {
        if (page->errs[i] != 0 && page->errs[i] != ERR_NO_STREAM) return page->errs[i];
        const struct app_info *info = &page->infos[i];
        page->infos[i] = app_info_of(task, &page->queries[i]);
        const struct app_consumer *consumer = slowest(info);
        if (consumer == NULL) continue;
        seq_t next =
            1 + (consumer->seq > 0 ? consumer->seq : app_deleted_of(&page->queries[i]).last);
        if (next < info->first) note_gap(round, next, consumer->name, page->names[i]);
        if (consumer->lag == 0) continue;
        note(&round->worst[LAG_RECORDS], consumer->lag, consumer->name, page->names[i]);
        page->queries[behind_count] =
            query_records(page->queries[i].stream, info->last + 1 - consumer->lag, 1);
        behind[behind_count++] = i;
    }
    db_query_all(task, page->queries, page->errs, behind_count);
    for (size_t i = 0; i < behind_count; i++) {
        const struct app_info *info = &page->infos[behind[i]];
        int err = page->errs[i];
        if (err != 0 && err != ERR_RESET) return err;
        note(&round->worst[LAG_MS], age_ms(round, &page->queries[i]), slowest(info)->name,
             page->names[behind[i]]);
    }
    return 0;
}

static int check_previous_worst(struct round *round, const struct lag_scan *scan)
{
    struct page *page = task_alloc(round->task, sizeof(*page));
    for (size_t kind = 0; kind < LAG_KINDS; kind++) {
        struct slice name =
            slice_str(kind == LAG_MISSED ? scan->gap.stream : scan->worst[kind].stream);
        if (app_name_valid(name) && !slice_in(name, page->names, page->count))
            page->names[page->count++] = name;
    }
    return check_streams(round, page);
}

static int check_prefix_consumers(struct round *round)
{
    struct shared_info *all;
    size_t count = 0;
    int err = shared_list(round->task, round->namespace, (struct shared_pacer){}, &all, &count);
    for (size_t i = 0; i < count && err == 0; i++) {
        note(&round->worst[LAG_MS], all[i].lag_ms, all[i].name, slice_str(""));
        note(&round->worst[LAG_RECORDS], all[i].lag, all[i].name, slice_str(""));
        if (all[i].gap != 0) note_gap(round, all[i].gap, all[i].name, slice_str(""));
    }
    return err;
}

/* Check the page of the catalog after scan->after, which is empty again after the last page. */
static int check_next_page(struct round *round, struct lag_scan *scan)
{
    struct task *task = round->task;
    struct page *page = task_alloc(task, sizeof(*page));
    seq_t measured_first[LAG_PAGE_STREAMS] = {0};
    struct store_query query = query_attributes(db_name(task, APP_STREAM, round->namespace),
                                                slice_str(CATALOG_ENTRY), LAG_PAGE_STREAMS);
    query.after = db_name(task, CATALOG_ENTRY, slice_str(scan->after));
    int err = db_query(task, &query);
    if (err != 0 && err != ERR_NO_STREAM) return err;
    if (scan->after[0] == '\0') scan->large = query.more;
    struct slice rows = buf_bytes(&query.rows), name;
    for (struct item_view item; next_item(&rows, &item);) {
        if (!key_strip(item.key, CATALOG_ENTRY, &name) || !app_name_valid(name)) continue;
        measured_first[page->count] = catalog_entry_decode(item.value).first;
        page->names[page->count++] = name;
        name_copy(scan->after, name);
    }
    if (!query.more) scan->after[0] = '\0';
    err = check_streams(round, page);
    if (err != 0) return err;
    struct catalog_batch *shortened = catalog_batch(task, round->namespace);
    for (size_t i = 0; i < page->count; i++)
        if (measured_first[i] != 0 && measured_first[i] != page->infos[i].first)
            shortened->names[shortened->count++] = page->names[i];
    /* The next pass repeats a measurement that fails, and the lag is valid without it. */
    if (shortened->count > 0) (void)!usage_measure(task, shortened, NULL, page->errs);
    return 0;
}

int lag_scan_continue(struct task *task, struct slice namespace, size_t pages,
                      struct lag_scan *scan)
{
    const struct task_block *mark = task_mark(task);
    struct round round = {.task = task, .namespace = namespace, .previous_gap = &scan->gap};
    if (scan->worst[LAG_MISSED].value != 0) scan->gap = scan->worst[LAG_MISSED];
    int err = check_previous_worst(&round, scan);
    /* Large records count as further pages. */
    for (size_t done = 0; err == 0 && done + round.records_bytes / DB_PAGE_BYTES < pages; done++) {
        task_free_since(task, mark);
        err = check_next_page(&round, scan);
        if (scan->after[0] == '\0') break;
    }
    if (err == 0) err = check_prefix_consumers(&round);
    if (err == 0) scan->gap = round.gap;
    if (err == 0) memcpy(scan->worst, round.worst, sizeof(round.worst));
    task_free_since(task, mark);
    return err;
}
