/* admin/backup/objects/copy.c -- see copy.h.
 *
 * The list of cold history objects comes from the backup's own rows, because the cluster may have
 * rewritten a piece since those rows were copied. The list of uploads comes from the running
 * cluster, after the rows were copied. That is safe because a file's object never changes, and is
 * deleted only with the file. Later backups reuse each copy, so an object must pass verification
 * before its copy is kept.
 *
 * If an object cannot be copied, the backup's inventory still lists it. `parley backup verify` then
 * reports the object, and the next backup tries again. */
#include "admin/backup/objects/copy.h"

#include <stdlib.h>

#include "admin/backup/chain.h"
#include "admin/backup/chain_pieces.h"
#include "admin/backup/objects/buckets.h"
#include "admin/backup/objects/omitted.h"
#include "admin/backup/objects/pool.h"
#include "admin/backup/objects/uploads.h"
#include "admin/cli/size_text.h"
#include "admin/cli/sync.h"
#include "admin/cold/reader.h"
#include "log/base/level.h"

struct copier {
    struct object_copy *copy;
    const struct object_changes *changes; /* If set, these rows take the place of a backup. */
    struct task *task;
    struct pool pool;
    struct buckets buckets;
    struct inventory needed;
    /* The previous backup's manifest. Zeroed if there is no such backup or it has no inventory. */
    struct backup previous;
    /* The ids of the files that changed since the previous backup, FILE_BYTES each. */
    struct buf changed_files;
    struct piece_reader pieces;
    struct sealed_writer *writer;
    uint64_t lost_count;
};

enum { FILE_BYTES = sizeof((struct inventory_entry){0}.file) };

static int cluster_fail(int err)
{
    return cli_fail(EXIT_FAILED, "cannot read the list of uploads from the cluster: %s",
                    err_text(err));
}

/* ---- listing the objects that the backup needs ---- */

static index_t previous_end(const struct copier *copier, unsigned part)
{
    return copier->previous.number == 0 ? 0 : backup_part_end(&copier->previous.parts[part]);
}

static int load_previous(struct copier *copier, struct inventory *out)
{
    const struct backup_folder *folder = copier->copy->folder;
    uint64_t number = copier->copy->previous;
    if (number == 0) return 0;
    int err = pool_load_inventory(&copier->pool, folder->path, number, out);
    if (err == 0)
        err = backup_load(folder->env, folder->path, &folder->key, number, &copier->previous);
    if (err != 0) out->count = 0;
    return err == 0 || folder_is_damage(folder, err) ? 0 : pool_fail(&copier->pool, err);
}

static bool next_change(struct reader *r, struct row *row)
{
    if (reader_left(r) == 0) return false;
    *row = (struct row){.key = read_slice(r, ROW_KEY_BYTES_MAX)};
    row->value = read_slice(r, ROW_VALUE_BYTES_MAX);
    return true;
}

static int visit_changed_pieces(struct copier *copier, pieces_cb *each)
{
    struct chain_pieces pieces = {.each = each, .arg = copier};
    struct reader r = reader_of(buf_bytes(&copier->changes->rows));
    for (struct row row; next_change(&r, &row);)
        chain_pieces_row(&pieces, &row);
    chain_pieces_reset(&pieces);
    return pieces.err < 0 ? cluster_fail(pieces.err) : pieces.err;
}

/* Call `each` for every piece of cold history in the backup's rows. With `only_new`, read only the
 * files added since the previous backup. `each` returns 0 or an exit code. */
static int visit_pieces(struct copier *copier, bool only_new, pieces_cb *each)
{
    char path[BACKUP_PATH_BYTES];
    const struct object_copy *copy = copier->copy;
    if (copier->changes != NULL) return visit_changed_pieces(copier, each);
    struct chain_pieces pieces = {.each = each, .arg = copier};
    struct chain_reader reader = {.folder = copy->folder,
                                  .backup = copy->backup,
                                  .each_row = chain_pieces_row,
                                  .arg = &pieces};
    int err = 0;
    for (unsigned i = 0; i < copy->backup->parts_count && err == 0; i++) {
        const struct backup_part *part = &copy->backup->parts[i];
        for (unsigned k = part->links_count; err == 0 && k-- > 0;) {
            if (only_new && part->links[k].number <= copier->previous.number) break;
            backup_rows_path(path, copy->folder->path, part->links[k].number, (part_t)i);
            err = chain_verify(&reader, (part_t)i, &part->links[k]);
            if (err == 0) err = pieces.err;
        }
        chain_pieces_reset(&pieces);
    }
    return err < 0 ? folder_fail(copy->folder, path, err) : err;
}

static int add_piece(void *arg, const struct piece_view *view)
{
    struct copier *copier = arg;
    inventory_add(&copier->needed,
                  (struct inventory_entry){.id = object_id_of_cold(&view->piece.object)});
    return 0;
}

static int add_upload(void *arg, struct slice stream, const struct stream_head *head)
{
    struct copier *copier = arg;
    struct inventory_entry entry;
    struct file file;
    (void)head;
    if (!upload_of_stream(stream, &entry)) return 0;
    if (copier->previous.number != 0) buf_put(&copier->changed_files, entry.file, FILE_BYTES);
    output_progress("listing objects: %zu so far", copier->needed.count);
    int err = upload_read(copier->task, &entry, &file);
    /* A segment does not wait for a file that no message has yet. Attaching the file changes its
     * stream, so the segment with the message lists it again. */
    if (err == 0 && (copier->changes == NULL || file.use_version != 0))
        inventory_add(&copier->needed, entry);
    return err == ERR_NOT_FOUND ? 0 : err;
}

static int file_order(const void *a, const void *b)
{
    return memcmp(a, b, FILE_BYTES);
}

static void add_unchanged(struct copier *copier, const struct inventory *old)
{
    uint8_t *changed = copier->changed_files.data;
    size_t count = copier->changed_files.len / FILE_BYTES;
    if (count > 0) qsort(changed, count, FILE_BYTES, file_order);
    for (size_t i = 0; i < old->count; i++) {
        const struct inventory_entry *entry = &old->entries[i];
        bool kept = entry->id.kind == OBJECT_COLD
                        ? copier->copy->quick
                        : count == 0 ||
                              bsearch(entry->file, changed, count, FILE_BYTES, file_order) == NULL;
        if (kept) inventory_add(&copier->needed, *entry);
    }
}

static int list_changed_uploads(struct copier *copier)
{
    for (unsigned i = 0; i < copier->copy->backup->parts_count; i++) {
        struct client_changed walk = {.part = (part_t)i, .since = previous_end(copier, i)};
        int err = db_changed(copier->task, &walk, add_upload, copier);
        if (err != 0) return cluster_fail(err);
    }
    return 0;
}

static int list_needed(struct copier *copier)
{
    struct inventory old = {0};
    int rv = load_previous(copier, &old);
    if (rv == 0) rv = list_changed_uploads(copier);
    if (rv == 0) rv = visit_pieces(copier, copier->copy->quick, add_piece);
    add_unchanged(copier, &old);
    inventory_sort(&copier->needed);
    free(old.entries);
    return rv;
}

/* ---- finding the objects that were already copied ---- */

static int mark_stored(struct copier *copier)
{
    struct inventory copies = {0};
    uint64_t bytes = 0;
    int err = pool_list(&copier->pool, &copies);
    for (size_t i = 0; i < copier->needed.count && err == 0; i++) {
        struct inventory_entry *entry = &copier->needed.entries[i];
        entry->stored = inventory_find(&copies, entry->id) != NULL;
        if (!entry->stored || copier->copy->quick) continue;
        output_progress("checking objects: %s so far", SIZE_TEXT(bytes));
        err = pool_check(&copier->pool, &entry->id, &bytes);
        if (!folder_is_damage(copier->copy->folder, err)) continue;
        folder_warn(copier->pool.path, err, "copying this object again");
        entry->stored = false;
        err = 0;
    }
    free(copies.entries);
    return err == 0 ? 0 : pool_fail(&copier->pool, err);
}

/* ---- checking cold objects ---- */

static void piece_checked(void *arg, const struct piece_view *view, enum piece_state state)
{
    struct copier *copier = arg;
    if (state == PIECE_DAMAGED)
        inventory_find(&copier->needed, object_id_of_cold(&view->piece.object))->damaged = true;
}

static int check_piece(void *arg, const struct piece_view *view)
{
    struct copier *copier = arg;
    struct inventory_entry *entry =
        inventory_find(&copier->needed, object_id_of_cold(&view->piece.object));
    if (entry == NULL)
        return cli_fail(
            EXIT_FAILED,
            "the previous backup's list of objects is incomplete: run `parley backup --full`");
    entry->dropped = false;
    if (entry->stored) return 0;
    int rv = buckets_require(&copier->buckets, OBJECT_COLD);
    int err = rv != 0 ? 0 : piece_reader_add(&copier->pieces, view);
    return err != 0 ? buckets_fail(&copier->buckets, OBJECT_COLD, err) : rv;
}

static void set_cold_dropped(struct inventory *inventory, bool dropped)
{
    for (size_t i = 0; i < inventory->count && inventory->entries[i].id.kind == OBJECT_COLD; i++)
        inventory->entries[i].dropped = dropped;
}

/* Before new cold history objects are copied, verify them by decrypting their pieces. Also remove
 * unused objects from the inventory. They accumulate because a quick backup starts from the
 * previous inventory. */
static int check_cold(struct copier *copier)
{
    bool any = false;
    for (size_t i = 0; i < copier->needed.count; i++)
        any |=
            copier->needed.entries[i].id.kind == OBJECT_COLD && !copier->needed.entries[i].stored;
    if (!any) return 0;
    copier->pieces = (struct piece_reader){
        .objects = &copier->buckets.of[OBJECT_COLD], .done = piece_checked, .arg = copier};
    set_cold_dropped(&copier->needed, true);
    int rv = visit_pieces(copier, false, check_piece);
    if (rv != 0) set_cold_dropped(&copier->needed, false);
    int err = rv != 0 ? 0 : piece_reader_flush(&copier->pieces);
    piece_reader_close(&copier->pieces);
    return err != 0 ? buckets_fail(&copier->buckets, OBJECT_COLD, err) : rv;
}

/* ---- copying ---- */

static int write_range(void *arg, struct slice bytes)
{
    struct copier *copier = arg;
    struct object_copy *copy = copier->copy;
    int rv = copy->admit(copy->arg, bytes.len);
    int err = rv != 0 ? 0 : sealed_put(copier->writer, bytes);
    copy->copied_bytes += bytes.len;
    output_progress("copying objects: %s so far", SIZE_TEXT(copy->copied_bytes));
    return err != 0 ? pool_fail(&copier->pool, err) : rv;
}

/* Copy one object to the pool. The return values are those of bucket_download. */
static int copy_object(struct copier *copier, const struct object_id *id, const struct file *file)
{
    int rv = buckets_require(&copier->buckets, id->kind);
    if (rv != 0) return rv;
    int err = pool_create(&copier->pool, id, file != NULL ? file->size : 0, &copier->writer);
    if (err != 0) return pool_fail(&copier->pool, err);
    rv = bucket_download(&copier->buckets, id, file, write_range, copier);
    if (rv != 0) {
        pool_discard(&copier->pool, copier->writer);
        return rv;
    }
    copier->copy->copied_count++;
    err = pool_commit(&copier->pool, id, copier->writer);
    return err == 0 ? 0 : pool_fail(&copier->pool, err);
}

static int copy_cold(struct copier *copier, struct inventory_entry *entry)
{
    int rv = entry->damaged ? ERR_CORRUPT : copy_object(copier, &entry->id, NULL);
    if (rv >= 0) return rv;
    object_warn_lost(&entry->id, NULL, rv);
    copier->lost_count++;
    return 0;
}

/* Copy one upload. It is not an error if the file was deleted before or during the download. */
static int copy_upload(struct copier *copier, struct inventory_entry *entry)
{
    struct file file;
    bool needed = false;
    int err = upload_read(copier->task, entry, &file);
    int rv = err == 0 ? copy_object(copier, &entry->id, &file) : err;
    if (rv >= 0) return rv;
    if (err == 0) err = upload_is_needed(copier->task, &file, &needed);
    if (err != 0 && err != ERR_NOT_FOUND) return cluster_fail(err);
    if (needed) object_warn_lost(&entry->id, &file, rv);
    copier->lost_count += needed;
    entry->dropped = !needed;
    return 0;
}

static int copy_kind(struct copier *copier, enum object_kind kind)
{
    const struct task_block *mark = task_mark(copier->task);
    int rv = kind == OBJECT_COLD ? check_cold(copier) : 0;
    for (size_t i = 0; i < copier->needed.count && rv == 0; i++) {
        struct inventory_entry *entry = &copier->needed.entries[i];
        if (entry->id.kind != kind || entry->stored || entry->dropped) continue;
        rv = (kind == OBJECT_COLD ? copy_cold : copy_upload)(copier, entry);
        task_free_since(copier->task, mark);
    }
    return rv;
}

/* Copy from both buckets. If one is down, the other is still copied. */
static int copy_all(struct copier *copier)
{
    int rv = buckets_open(&copier->buckets, copier->copy->folder->link, copier->copy->settings);
    if (rv == 0) rv = mark_stored(copier);
    if (rv != 0) return rv;
    rv = copy_kind(copier, OBJECT_COLD);
    if (copy_kind(copier, OBJECT_UPLOAD) != 0) rv = EXIT_FAILED;
    if (rv != 0 || copier->lost_count == 0) return rv;
    return cli_fail(
        EXIT_FAILED,
        "the backup lacks %" PRIu64
        " object%s that the buckets have lost: restore each from its bucket's earlier "
        "versions, or delete the messages that need it (the warnings name each file and its chat)",
        PLURAL(copier->lost_count));
}

/* Hold the pool's lock until the inventory is saved, because `parley backup forget` deletes every
 * copy that no inventory lists. */
static int copy_and_save(struct copier *copier)
{
    struct object_copy *copy = copier->copy;
    struct env_file *lock;
    int err = pool_lock(&copier->pool, true, &lock);
    if (err != 0) return pool_fail(&copier->pool, err);
    int rv = copy_all(copier);
    inventory_sort(&copier->needed);
    copy->count = copier->needed.count;
    if (!copy->is_abandoned)
        err = pool_save_inventory(&copier->pool, copy->folder->path, copy->backup->number,
                                  &copier->needed);
    env_file_close(copy->folder->env, lock);
    return err != 0 ? pool_fail(&copier->pool, err) : rv;
}

/* Write an empty marker file to show that this backup includes objects. If the inventory is
 * later lost, the marker shows that there should be one. */
static int save_marker(const struct backup_folder *folder, uint64_t number)
{
    char path[BACKUP_PATH_BYTES];
    folder_file_path(path, folder->path, number, INVENTORY_MARKER_SUFFIX);
    int err = backup_file_save(folder->env, folder->path, path, &folder->key, slice_str(""));
    return err == 0 ? 0 : folder_fail(folder, path, err);
}

int object_copy_run(struct object_copy *copy)
{
    struct copier copier = {.copy = copy, .task = copy->folder->link->task};
    pool_init(&copier.pool, copy->folder);
    int rv = list_needed(&copier);
    if (rv == 0) rv = copy_and_save(&copier);
    if (!copy->is_abandoned && save_marker(copy->folder, copy->backup->number) != 0)
        rv = EXIT_FAILED;
    buckets_close(&copier.buckets);
    backup_free(&copier.previous);
    buf_free(&copier.changed_files);
    free(copier.needed.entries);
    return rv;
}

/* ---- copying for a continuous backup ---- */

void object_changes_add(struct object_changes *changes, const struct row *row)
{
    struct slice stream, rest;
    enum row_class class;
    struct stream_head head;
    if (!row_key_split(row->key, &stream, &class, &rest)) return;
    if (class == ROW_PIECE ||
        (class == ROW_HEAD && (upload_of_stream(stream, &(struct inventory_entry){0}) ||
                               (head_row_get(row->value, &head) && head.cold_ever)))) {
        buf_slice(&changes->rows, row->key);
        buf_slice(&changes->rows, row->value);
    }
}

void object_changes_free(struct object_changes *changes)
{
    buf_free(&changes->rows);
}

static int list_changes(struct copier *copier)
{
    struct reader r = reader_of(buf_bytes(&copier->changes->rows));
    struct slice stream, rest;
    enum row_class class;
    for (struct row row; next_change(&r, &row);) {
        int err = row_key_split(row.key, &stream, &class, &rest) && class == ROW_HEAD
                      ? add_upload(copier, stream, NULL)
                      : 0;
        if (err != 0) return cluster_fail(err);
    }
    int rv = visit_changed_pieces(copier, add_piece);
    inventory_sort(&copier->needed);
    return rv;
}

/* Unlike mark_stored, this does not list the whole pool. */
static int probe_stored(struct copier *copier)
{
    for (size_t i = 0; i < copier->needed.count; i++) {
        struct inventory_entry *entry = &copier->needed.entries[i];
        struct sealed_reader *reader;
        int err = pool_open(&copier->pool, &entry->id, &reader);
        entry->stored = err == 0;
        if (err == 0) sealed_close(reader);
        if (err != 0 && !folder_is_damage(copier->copy->folder, err))
            return pool_fail(&copier->pool, err);
    }
    return 0;
}

/* This does not take the pool's lock, which a backup can hold for hours. Saving the list first
 * keeps `parley backup forget` from deleting the copies. */
static int copy_changes(struct copier *copier, const char *dir, const char *path)
{
    const struct backup_folder *folder = copier->copy->folder;
    struct buf *list = task_buf(copier->task);
    copier->pool.own_temp_path = task_format(copier->task, "%s.copy", path).data;
    inventory_encode(&copier->needed, list);
    int err = env_dir_make(folder->env, copier->pool.dir);
    if (err == 0)
        err = backup_file_save(folder->env, dir, path, &copier->pool.root.key, buf_bytes(list));
    int rv = err != 0 ? folder_fail(folder, path, err)
                      : buckets_open(&copier->buckets, folder->link, copier->copy->settings);
    if (rv == 0) rv = probe_stored(copier);
    /* Missing settings must not stop the segments. The next backup reports them. */
    for (enum object_kind kind = 0; kind < OBJECT_KINDS && rv == 0; kind++)
        if (copier->buckets.has[kind]) rv = copy_kind(copier, kind);
    return rv;
}

int object_copy_changes(struct object_copy *copy, const struct object_changes *changes,
                        const char *dir, const char *path)
{
    if (changes->rows.len == 0) return 0;
    struct copier copier = {.copy = copy, .changes = changes, .task = copy->folder->link->task};
    pool_init(&copier.pool, copy->folder);
    int rv = list_changes(&copier);
    if (rv == 0 && copier.needed.count > 0) rv = copy_changes(&copier, dir, path);
    buckets_close(&copier.buckets);
    free(copier.needed.entries);
    return rv;
}

/* ---- counting instead of copying ---- */

/* Start from the previous backup's list, if that backup counted its uploads too. */
static void load_omitted(struct copier *copier, struct inventory *out)
{
    const struct backup_folder *folder = copier->copy->folder;
    uint64_t number = copier->copy->previous, marked;
    if (folder_newest_file(folder, folder->path, INVENTORY_MARKER_SUFFIX, number, &marked) == 0 &&
        marked != number &&
        backup_load(folder->env, folder->path, &folder->key, number, &copier->previous) == 0 &&
        copier->previous.level >= LEVEL_JOB_REPORTS && omitted_load(folder, number, out) == 0)
        return;
    copier->previous.number = 0;
    out->count = 0;
}

int object_copy_omit(struct object_copy *copy)
{
    struct copier copier = {.copy = copy, .task = copy->folder->link->task};
    struct inventory old = {0};
    if (copy->quick) load_omitted(&copier, &old);
    int rv = list_changed_uploads(&copier);
    add_unchanged(&copier, &old);
    inventory_sort(&copier.needed);
    copy->omitted_count = copier.needed.count;
    int err = rv == 0 ? omitted_save(copy->folder, copy->backup->number, &copier.needed) : 0;
    backup_free(&copier.previous);
    buf_free(&copier.changed_files);
    free(copier.needed.entries);
    free(old.entries);
    return err != 0 ? folder_fail(copy->folder, copy->folder->path, err) : rv;
}
