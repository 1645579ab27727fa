/* admin/chat_restore/search.c -- find the chat, and the newest backup that has its lost messages.
 *
 * By the time somebody notices a loss, the latest backups usually lack the messages too. So both
 * the search by title and the search by id go from the newest backup to older ones. The backups in
 * a folder share most of their files, so each file's result is cached. For a deleted chat, the
 * backup is extended with the segments from before the deletion. */
#include <stdlib.h>

#include "admin/backup/chain.h"
#include "admin/backup/continuous/stage.h"
#include "admin/backup/series.h"
#include "admin/chat_restore/chat_restore.h"
#include "admin/cli/dates.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "log/stream/row.h"

enum { CANDIDATES_MAX = 10 }; /* The most groups that an error message lists. */

struct backup_search {
    struct chat_restore *restore;
    struct chain_reader reader;
    /* Called for each backup, which is in restore->backup. */
    int (*visit)(struct backup_search *search);
    struct slice title;
    struct segment_list segments; /* Those in the current folder. */
    struct tail tail;             /* The current backup's segments. */
    size_t usable_count;          /* How many of them precede the chat's deletion, */
    seq_t usable_first;           /* and the chat's first seq after those. */
    bool found;                   /* Stop searching after the current folder. */
    bool chosen; /* Stop searching at the current backup, which is the one to restore from. */
    bool seen;   /* At least one backup contains the chat. */
    unsigned backups_count;
    /* If a backup was skipped because it belongs to another cluster, that cluster's id. */
    uint64_t foreign;
    struct file_facts {
        /* The chat's first seq, or 0 if the file does not contain the chat's stream head. */
        seq_t first;
        bool deleted, undeleted, damaged;
    } file;
};

/* ---- walking through the backups ---- */

/* Scan one backup file, or use its cached result, and set search->file. */
static int read_file(struct backup_search *search, part_t part, const struct backup_link *link)
{
    char path[BACKUP_PATH_BYTES];
    struct stage *stage = &search->restore->stage;
    const struct backup_folder *folder = search->reader.folder;
    struct file_facts *file = &search->file;
    backup_rows_path(path, folder->path, link->number, part);
    sqlite3_stmt *row = stage_query(
        stage, "SELECT first, deleted, damaged FROM searched WHERE path = ?", "s", path);
    *file = (struct file_facts){0};
    if (stage_row(stage, row)) {
        *file =
            (struct file_facts){(seq_t)sqlite3_column_int64(row, 0), sqlite3_column_int(row, 1) > 0,
                                sqlite3_column_int(row, 1) < 0, sqlite3_column_int(row, 2)};
        return 0;
    }
    int err = chain_verify(&search->reader, part, link);
    if (err != 0 && !(search->restore->options->salvage && folder_is_damage(folder, err)))
        return folder_fail_salvage(folder, path, err);
    if (err != 0) folder_warn(path, err, "skipping this file");
    file->damaged = err != 0;
    stage_do(stage, "INSERT INTO searched VALUES(?, ?, ?, ?)", "siii", path, (int64_t)file->first,
             (int64_t)(file->deleted - file->undeleted), (int64_t)file->damaged);
    return chat_restore_check(search->restore, 0);
}

static bool has_segments(const struct backup_search *search)
{
    return segments_last(&search->segments, search->restore->backup.number) != NULL;
}

static int read_segments(struct backup_search *search, void (*each)(void *, const struct row *))
{
    const struct chat_restore *restore = search->restore;
    search->tail = (struct tail){.until_ms = restore->options->until_ms, .lenient = true};
    return tail_read(&restore->folder, &restore->backup,
                     &(struct segment_visitor){.row = each, .arg = search}, &search->tail);
}

/* Call search->visit for the current backup. Skip a backup that is newer than --until or has
 * another cluster id. A restore changes the cluster id, so a restored cluster accepts backups with
 * any id. */
static int visit_backup(struct backup_search *search)
{
    const struct chat_restore *restore = search->restore;
    uint64_t cluster = client_cluster(restore->task->client);
    int64_t until_ms = restore->options->until_ms;
    if (until_ms != 0 && restore->backup.time_ms / 1000 > until_ms / 1000) return 0;
    if (restore->backup.cluster != cluster && !identity_is_restored(cluster)) {
        search->foreign = restore->backup.cluster;
        return 0;
    }
    search->backups_count++;
    return search->visit(search);
}

static int visit_folder(struct backup_search *search)
{
    char path[BACKUP_PATH_BYTES];
    const struct backup_folder *folder = &search->restore->folder;
    struct backup *backup = &search->restore->backup;
    uint64_t *numbers;
    unsigned count;
    int err = backup_lists(folder->env, folder->path, &numbers, &count), rv = 0;
    if (err != 0) return folder_fail(folder, folder->path, err);
    if ((err = segments_list(folder, SEGMENT_SUFFIX, &search->segments)) != 0)
        rv = folder_fail(folder, folder->path, err);
    while (rv == 0 && err != ERR_PERM && !search->chosen && count-- > 0) {
        backup_free(backup);
        backup_list_path(path, folder->path, numbers[count]);
        err = backup_load(folder->env, folder->path, &folder->key, numbers[count], backup);
        if (err == 0)
            rv = visit_backup(search);
        else if (err == ERR_PERM && search->backups_count > 0)
            folder_warn(folder->path, err, "skipping this folder, which may have another key");
        else if (folder_is_damage(folder, err))
            folder_warn(path, err, "skipping this backup");
        else
            rv = folder_fail(folder, path, err);
    }
    free(numbers);
    free(search->segments.files);
    return rv;
}

static int visit_all(struct backup_search *search, const struct series *series)
{
    char until[DATE_TEXT_BYTES];
    struct chat_restore *restore = search->restore;
    search->reader.folder = &restore->folder;
    search->reader.backup = &restore->backup;
    search->reader.arg = search;
    stage_do(&restore->stage, "DELETE FROM searched", "");
    int rv = series->count == 0 ? visit_folder(search) : 0;
    for (size_t i = series->count; rv == 0 && !search->found && i-- > 0;) {
        folder_enter(&restore->folder, series->names[i]);
        rv = visit_folder(search);
    }
    if (!search->chosen) folder_enter(&restore->folder, NULL);
    if (rv != 0 || search->backups_count > 0) return rv;
    if (search->foreign != 0) return folder_foreign(&restore->folder, search->foreign);
    if (restore->options->until_ms == 0)
        return cli_fail(EXIT_FAILED, "%s: no complete backup found", restore->folder.path);
    return cli_fail(EXIT_FAILED, "%s has no backup from %s or earlier; see `parley backup list`",
                    restore->folder.path, date_text(restore->options->until_ms, until));
}

/* ---- finding a group by its title ---- */

static void match_title(void *arg, const struct row *row)
{
    struct backup_search *search = arg;
    struct slice stream, key;
    enum row_class class;
    struct attribute_row title;
    if (row_key_split(row->key, &stream, &class, &key) && class == ROW_ATTRIBUTE &&
        slice_is(key, CHAT_TITLE) && attribute_row_get(row->value, &title) &&
        slice_equal(title.value, search->title) && chat_parse(stream, NULL, NULL) == CHAT_GROUP)
        stage_do(&search->restore->stage, "INSERT OR IGNORE INTO titled(chat) VALUES(?)", "b",
                 stream);
}

static int collect_titles(struct backup_search *search)
{
    struct chat_restore *restore = search->restore;
    int rv = 0, err = 0;
    for (unsigned i = 0; i < restore->backup.parts_count; i++)
        for (unsigned k = 0; rv == 0 && k < restore->backup.parts[i].links_count; k++)
            rv = read_file(search, (part_t)i, &restore->backup.parts[i].links[k]);
    if (rv == 0 && has_segments(search)) rv = read_segments(search, match_title);
    sqlite3_stmt *row =
        stage_query(&restore->stage, "SELECT chat FROM titled WHERE lost IS NULL", "");
    const struct task_block *mark = task_mark(restore->task);
    while (rv == 0 && err == 0 && stage_row(&restore->stage, row)) {
        struct stream_head head = {0};
        err = db_head(restore->task, sql_text(row, 0), &head);
        search->found |= head.first > 1;
        stage_do(&restore->stage, "UPDATE titled SET lost = ?, time = ? WHERE chat = ?", "iib",
                 (int64_t)(head.first > 1), head.time_ms, sql_text(row, 0));
        task_free_since(restore->task, mark);
    }
    return rv != 0 ? rv : chat_restore_check(restore, err);
}

/* Find a group by title. Prefer groups that have lost messages, because users often recreate a
 * deleted group under the same title. */
static int find_title(struct chat_restore *restore, const struct series *series, const char *title)
{
    char time[DATE_TEXT_BYTES];
    struct backup_search search = {restore, .reader.each_row = match_title, .visit = collect_titles,
                                   .title = slice_str(title)};
    int rv = visit_all(&search, series);
    if (rv != 0) return rv;
    struct buf *list = task_buf(restore->task);
    unsigned count = 0;
    sqlite3_stmt *row = stage_query(
        &restore->stage, "SELECT chat, time FROM titled WHERE lost = ? ORDER BY time DESC LIMIT ?",
        "ii", (int64_t)search.found, (int64_t)CANDIDATES_MAX);
    while (stage_row(&restore->stage, row)) {
        restore->chat = task_copy(restore->task, sql_text(row, 0));
        buf_printf(list, "%s%s (last event %s)", count++ > 0 ? ", " : "", stage_text(row, 0),
                   date_text(sqlite3_column_int64(row, 1), time));
    }
    if (count == 0)
        return cli_fail(
            EXIT_FAILED,
            "no channel has the exact title \"%.80s\" in the backups in %s; `parley chat "
            "list deleted` shows the ids of deleted channels",
            title, restore->folder.path);
    if (count == 1) return 0;
    return cli_fail(EXIT_USAGE,
                    "several channels had the title \"%.80s\"; use one of their ids: %.*s", title,
                    (int)list->len, (const char *)list->data);
}

/* ---- finding a backup of a given chat ---- */

static void match_chat(void *arg, const struct row *row)
{
    struct backup_search *search = arg;
    struct slice stream, key;
    enum row_class class;
    struct stream_head head;
    if (!row_key_split(row->key, &stream, &class, &key) ||
        !slice_equal(stream, search->restore->chat))
        return;
    if (class == ROW_HEAD && head_row_get(row->value, &head)) search->file.first = head.first;
    if (class != ROW_ATTRIBUTE || !slice_is(key, CHAT_DELETED)) return;
    search->file.undeleted = row->flags & ROW_DELETED;
    search->file.deleted = !search->file.undeleted;
}

static void match_until_deleted(void *arg, const struct row *row)
{
    struct backup_search *search = arg;
    if (search->file.deleted) return;
    seq_t first = search->file.first;
    match_chat(search, row);
    /* The deletion may be anywhere in a segment, so one counts only once the next begins. */
    if (search->tail.count > search->usable_count) {
        search->usable_count = search->tail.count;
        search->usable_first = first;
    }
}

/* Add the segments from before the chat's deletion to the backup, if the chat exists in it or in
 * them. Updates *first. */
static int add_segments(struct backup_search *search, seq_t *first)
{
    struct chat_restore *restore = search->restore;
    struct backup *backup = &restore->backup;
    search->file = (struct file_facts){.first = *first};
    search->usable_count = 0;
    int rv = read_segments(search, match_until_deleted);
    if (!search->file.deleted && !search->tail.damaged) {
        search->usable_count = search->tail.count;
        search->usable_first = search->file.first;
    }
    if (rv != 0 || search->usable_count == 0 || search->usable_first == 0) return rv;
    struct tail tail = {.count_max = search->usable_count};
    struct backup_link *links = task_alloc(restore->task, backup->parts_count * sizeof(*links));
    rv = stage_tail(&restore->folder, backup, &tail, links);
    for (unsigned i = 0; rv == 0 && i < backup->parts_count; i++)
        if (links[i].number != 0) backup->parts[i].links[backup->parts[i].links_count++] = links[i];
    *first = search->usable_first;
    restore->time_ms = tail.time_ms;
    return rv;
}

static int consider_backup(struct backup_search *search)
{
    struct chat_restore *restore = search->restore;
    part_t part = partition_of(restore->chat, restore->backup.parts_count);
    const struct backup_part *chain = &restore->backup.parts[part];
    seq_t first = 0;
    bool undeleted = false; /* A later file has undone any deletion. */
    for (unsigned i = chain->links_count; i-- > 0;) {
        int rv = read_file(search, part, &chain->links[i]);
        if (rv != 0 || (search->file.deleted && !undeleted) || search->file.damaged) return rv;
        undeleted |= search->file.undeleted;
        if (first == 0) first = search->file.first;
    }
    restore->time_ms = restore->backup.time_ms;
    int rv = restore->deleted && has_segments(search) ? add_segments(search, &first) : 0;
    if (rv != 0 || first == 0) return rv;
    search->seen = true;
    /* Repeating the command that has brought back a deleted channel must not copy it. */
    bool copies_intact = restore->deleted || restore->cli->words[1] != NULL;
    search->found = search->chosen = (first == 1 && copies_intact) ||
                                     first < restore->original.first ||
                                     restore->options->until_ms != 0;
    return 0;
}

static int find_backup(struct chat_restore *restore, const struct series *series)
{
    const char *chat = restore->chat.data;
    struct backup_search search = {restore, .reader.each_row = match_chat,
                                   .visit = consider_backup};
    struct item_view deleted = {0};
    int err = db_head(restore->task, restore->chat, &restore->original);
    if (err == 0) err = db_get(restore->task, restore->chat, slice_str(CHAT_DELETED), &deleted);
    if (err != 0) return chat_restore_check(restore, err);
    if (restore->original.version == 0)
        return cli_fail(EXIT_FAILED,
                        "this cluster has never had the chat %s; see `parley chat list`", chat);
    restore->deleted = deleted.version != 0;
    int rv = visit_all(&search, series);
    if (rv != 0 || search.chosen) return rv;
    if (search.seen)
        return cli_fail(EXIT_FAILED,
                        "no backup in %s has messages that %s has lost; to copy the chat anyway, "
                        "select a backup with --until",
                        restore->folder.path, chat);
    return cli_fail(EXIT_FAILED, "no backup in %s%s has the messages of %s", restore->folder.path,
                    restore->options->until_ms != 0 ? " up to that time" : "", chat);
}

int search_backups(struct chat_restore *restore, const char *typed)
{
    struct series series;
    restore->chat = slice_str(typed);
    int rv = series_list(&restore->folder, &series);
    if (rv == 0 && chat_parse(restore->chat, NULL, NULL) == CHAT_INVALID)
        rv = find_title(restore, &series, typed);
    if (rv == 0) rv = find_backup(restore, &series);
    free(series.names);
    return rv;
}
