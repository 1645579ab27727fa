/* admin/backup/continuous/tail.c -- see tail.h. */
#include "admin/backup/continuous/tail.h"

#include <stdlib.h>

#include "admin/backup/series.h"
#include "admin/cli/dates.h"

static bool is_after(int64_t time_ms, int64_t until_ms)
{
    return until_ms != 0 && time_ms / 1000 > until_ms / 1000;
}

/* ---- choosing the segments ---- */

/* Reduce the list to the segments of backup `number` that have all their predecessors. Returns the
 * highest number of any of its segments. */
static uint64_t keep_connected(struct segment_list *list, uint64_t number)
{
    struct segment_file *files = list->files;
    size_t count = 0;
    uint64_t highest = 0;
    for (size_t i = 0; i < list->count; i++) {
        if (files[i].name.backup != number || strcmp(files[i].suffix, SEGMENT_SUFFIX) != 0)
            continue;
        highest = files[i].name.number;
        size_t before = count;
        while (before > 0 && files[before - 1].name.id != files[i].name.previous)
            before--;
        if (before > 0 || files[i].name.previous == 0) files[count++] = files[i];
    }
    list->count = count;
    return highest;
}

bool tail_reaches(const struct segment_list *list, uint64_t number, uint32_t id)
{
    if (list->count == 0) return false;
    struct segment_list copy = {mem_alloc(list->count * sizeof(*list->files)), list->count};
    bool found = false;
    memcpy(copy.files, list->files, list->count * sizeof(*list->files));
    (void)keep_connected(&copy, number);
    for (size_t i = 0; i < copy.count; i++)
        found |= copy.files[i].name.id == id;
    free(copy.files);
    return found;
}

/* Reduce the list to the tail of backup `number`. Returns false if there are later segments, whose
 * predecessor is missing. */
static bool keep_tail(struct segment_list *list, uint64_t number)
{
    uint64_t highest = keep_connected(list, number);
    struct segment_file *files = list->files;
    size_t count = list->count, first = count;
    for (size_t i = count; i-- > 0;)
        if (first == count || files[i].name.id == files[first].name.previous)
            files[--first] = files[i];
    list->count = count - first;
    if (count == 0) return highest == 0;
    memmove(files, files + first, list->count * sizeof(*files));
    return files[list->count - 1].name.number == highest;
}

/* ---- reading ---- */

struct tail_reader {
    const struct backup *backup;
    const struct segment_visitor *visitor;
    int64_t until_ms;
    uint32_t id; /* The id in the name of the current segment. */
    struct segment_head head;
    index_t ends[PARTITIONS_MAX];
};

static int check_head(void *arg, const struct segment_head *head)
{
    struct tail_reader *reader = arg;
    reader->head = *head;
    if (head->cluster != reader->backup->cluster || head->backup_ms != reader->backup->time_ms ||
        head->id != reader->id)
        return ERR_CORRUPT;
    return is_after(head->time_ms, reader->until_ms) ? ERR_CANCELED : 0;
}

static int check_run(void *arg, const struct backup_rows *rows)
{
    struct tail_reader *reader = arg;
    const struct segment_visitor *visitor = reader->visitor;
    if (rows->part >= reader->backup->parts_count || rows->from != reader->ends[rows->part])
        return ERR_CORRUPT;
    reader->ends[rows->part] = rows->facts.index;
    return visitor->run_begin != NULL ? visitor->run_begin(visitor->arg, rows) : 0;
}

static void pass_row(void *arg, const struct row *row)
{
    const struct segment_visitor *visitor = ((const struct tail_reader *)arg)->visitor;
    if (visitor->row != NULL) visitor->row(visitor->arg, row);
}

static int pass_bytes(void *arg, struct slice bytes)
{
    const struct segment_visitor *visitor = ((const struct tail_reader *)arg)->visitor;
    return visitor->run_bytes != NULL ? visitor->run_bytes(visitor->arg, bytes) : 0;
}

static int pass_end(void *arg)
{
    const struct segment_visitor *visitor = ((const struct tail_reader *)arg)->visitor;
    return visitor->run_end != NULL ? visitor->run_end(visitor->arg) : 0;
}

static int report_damage(const char *path, const char *problem, struct tail *tail)
{
    char time[DATE_TEXT_BYTES];
    tail->damaged = true;
    date_text(tail->time_ms, time);
    if (!tail->lenient)
        return cli_fail(EXIT_FAILED,
                        "%s: %s, so the continuous backup is intact only up to %s. If the cluster "
                        "is still running, run `parley backup`. Otherwise, restore with --salvage",
                        path, problem, time);
    fprintf(stderr, "parley: warning: %s: %s; using the continuous backup up to %s\n", path,
            problem, time);
    return 0;
}

int tail_read(const struct backup_folder *folder, const struct backup *backup,
              const struct segment_visitor *visitor, struct tail *tail)
{
    char path[BACKUP_PATH_BYTES];
    struct tail_reader reader = {.backup = backup, .visitor = visitor, .until_ms = tail->until_ms};
    const struct segment_visitor checker = {check_head, check_run, pass_row,
                                            pass_bytes, pass_end,  &reader};
    struct segment_list list;
    tail->time_ms = backup->time_ms;
    tail->level = backup->level;
    for (unsigned i = 0; i < backup->parts_count; i++)
        reader.ends[i] = backup_part_end(&backup->parts[i]);
    int err = segments_list(folder, SEGMENT_SUFFIX, &list);
    if (err != 0) return folder_fail(folder, segments_dir(folder, path), err);
    const struct segment_name *last = segments_last(&list, backup->number);
    /* A writer numbers its segments above the stale ones, so this backup has none of its own. */
    if (last != NULL && segment_is_stale(folder, last, backup)) list.count = 0;
    bool complete = keep_tail(&list, backup->number);
    while (err == 0 && tail->count < list.count) {
        const struct segment_name *name = &list.files[tail->count].name;
        output_progress("reading the continuous backup: %zu of %zu", tail->count, list.count);
        segment_path(folder, name, SEGMENT_SUFFIX, path);
        reader.id = name->id;
        err = segment_read(folder, name, &checker);
        if (err != 0) break;
        tail->time_ms = reader.head.time_ms;
        tail->level = reader.head.level;
        if (++tail->count == tail->count_max) err = ERR_CANCELED;
    }
    free(list.files);
    if (err == 0 && !complete)
        return report_damage(segments_dir(folder, path), "a segment is missing", tail);
    if (err >= 0 || err == ERR_CANCELED) return err > 0 ? err : 0;
    return folder_is_damage(folder, err) ? report_damage(path, err_text(err), tail)
                                         : folder_fail(folder, path, err);
}

/* ---- the end of a tail ---- */

struct comparison {
    const struct backup *other;
    int64_t until_ms, time_ms;
    bool ahead; /* The segment has entries that `other` lacks. */
};

static int note_time(void *arg, const struct segment_head *head)
{
    struct comparison *comparison = arg;
    comparison->time_ms = head->time_ms;
    return is_after(head->time_ms, comparison->until_ms) ? ERR_CANCELED : 0;
}

static int compare_run(void *arg, const struct backup_rows *rows)
{
    struct comparison *comparison = arg;
    const struct backup *other = comparison->other;
    comparison->ahead |= rows->cluster == other->cluster && rows->part < other->parts_count &&
                         rows->facts.index > backup_part_end(&other->parts[rows->part]);
    return 0;
}

/* Read the last segment of backup `number` that is not after `until_ms`. The result is zeroed if
 * there is none, or if it is unreadable. */
static struct comparison compare_end(const struct backup_folder *folder,
                                     const struct segment_list *list, uint64_t number,
                                     int64_t until_ms, const struct backup *other)
{
    for (size_t i = list->count; i-- > 0;) {
        struct comparison comparison = {.other = other, .until_ms = until_ms};
        const struct segment_visitor visitor = {note_time, compare_run, .arg = &comparison};
        if (list->files[i].name.backup != number) continue;
        int err = segment_read(folder, &list->files[i].name, &visitor);
        if (err == 0) return comparison;
        if (err != ERR_CANCELED) break;
    }
    return (struct comparison){0};
}

int64_t tail_end_ms(const struct backup_folder *folder, const struct segment_list *list,
                    const struct backup *backup)
{
    const struct segment_name *last = segments_last(list, backup->number);
    if (last == NULL || segment_is_stale(folder, last, backup)) return 0;
    return compare_end(folder, list, backup->number, 0, backup).time_ms;
}

/* Reduce the list to the segments of earlier backups. Returns whether `backup` has one of its own
 * that is not after `until_ms`. */
static bool keep_earlier(const struct backup_folder *folder, struct segment_list *list,
                         const struct backup *backup, int64_t until_ms)
{
    size_t count = list->count;
    while (list->count > 0 && list->files[list->count - 1].name.backup >= backup->number)
        list->count--;
    if (list->count == count || list->files[list->count].name.backup != backup->number)
        return false;
    const struct segment_list first = {list->files + list->count, 1};
    return until_ms == 0 ||
           compare_end(folder, &first, backup->number, until_ms, backup).time_ms != 0;
}

/* Set *found if there is a monthly subfolder before the folder's own, and enter it. */
static int enter_previous_month(struct backup_folder *folder, bool *found)
{
    struct series series = {0};
    *found = false;
    if (folder->path[folder->root_len] == '\0') return 0;
    struct backup_folder root = *folder;
    folder_enter(&root, NULL);
    int rv = series_list(&root, &series);
    for (size_t i = 1; rv == 0 && !*found && i < series.count; i++) {
        *found = strcmp(series.names[i], folder->path + folder->root_len + 1) == 0;
        if (*found) folder_enter(folder, series.names[i - 1]);
    }
    free(series.names);
    return rv;
}

int tail_choose_backup(struct backup_folder *folder, int64_t until_ms, struct backup *backup)
{
    char dir[BACKUP_PATH_BYTES];
    struct backup_folder source = *folder;
    struct backup earlier;
    struct segment_list list;
    bool moved = false;
    int err = segments_list(&source, SEGMENT_SUFFIX, &list), rv = 0;
    if (keep_earlier(&source, &list, backup, until_ms))
        list.count = 0;
    else if (err == 0 && list.count == 0)
        rv = enter_previous_month(&source, &moved);
    if (moved) {
        free(list.files);
        err = segments_list(&source, SEGMENT_SUFFIX, &list);
    }
    uint64_t number = list.count > 0 ? list.files[list.count - 1].name.backup : 0;
    struct comparison end = compare_end(&source, &list, number, until_ms, backup);
    free(list.files);
    if (err != 0) return folder_fail(folder, segments_dir(&source, dir), err);
    /* Indexes alone would mislead after a rollback, and times alone after a wrong clock. */
    if (rv != 0 || !end.ahead || end.time_ms <= backup->time_ms) return rv;
    err = backup_load(source.env, source.path, &source.key, number, &earlier);
    if (err != 0) return folder_is_damage(folder, err) ? 0 : folder_fail(folder, source.path, err);
    backup_free(backup);
    *backup = earlier;
    *folder = source;
    return 0;
}
