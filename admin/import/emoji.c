/* admin/import/emoji.c -- import the custom emoji whose images are in the archive. See import.h. */
#include "admin/import/import.h"
#include "chatd/db/custom_emoji.h"

static int skip(struct import *import, const char *reason, const char *name)
{
    stage_skip(&import->stage, STAGED_OTHER, reason, name);
    return 0;
}

/* Returns NULL, or the reason for skipping the emoji. */
static const char *read_image(struct import *import, const char *path, struct slice *image)
{
    if (!archive_has(&import->archive, path)) return SKIP_EMOJI;
    uint8_t *bytes = task_alloc(import->task, CUSTOM_EMOJI_BYTES_MAX + 1);
    struct archived entry;
    size_t len = 0;
    int64_t count = archived_open(&import->archive, path, &entry) == 0 ? 1 : ERR_IO;
    while (count > 0 && len <= CUSTOM_EMOJI_BYTES_MAX) {
        count = archived_read(&entry, bytes + len, CUSTOM_EMOJI_BYTES_MAX + 1 - len);
        if (count > 0) len += (size_t)count;
    }
    archived_close(&entry);
    *image = (struct slice){bytes, len};
    import->archive.damaged += count < 0;
    if (count < 0) return "custom emoji that are damaged or cannot be read";
    if (len > CUSTOM_EMOJI_BYTES_MAX) return "custom emoji of more than 128 KiB";
    return custom_emoji_type(*image) ? NULL : "custom emoji that are not PNG, JPEG, GIF or WebP";
}

/* Import one custom emoji. `list` holds the emoji that the cluster had before this import. */
static int write_one(struct import *import, const struct store_query *list, const char *text,
                     const char *path)
{
    struct task *task = import->task;
    struct tally *tally = &import->tally[STAGED_OTHER];
    struct slice name = custom_emoji_name_fold(task, slice_str(text)), image = {0};
    struct item_view earlier;
    const char *reason = read_image(import, path, &image);
    if (reason != NULL) return skip(import, reason, text);
    if (!custom_emoji_name_valid(name))
        return skip(import, "custom emoji with invalid names", text);
    int err =
        db_get(task, slice_str(CUSTOM_EMOJI_STREAM), KEY(CUSTOM_EMOJI_IMPORTED, name), &earlier);
    if (err != 0) return err;

    struct item_view existing = find_item(buf_bytes(&list->rows), KEY(CUSTOM_EMOJI_NAME, name));
    struct slice hash = custom_emoji_hash(task, image);
    if (slice_equal(existing.value, hash) || slice_equal(earlier.value, hash)) {
        tally->present++;
        return 0;
    }
    if (existing.version != 0 || custom_emoji_name_reserved(name))
        err = ERR_EXISTS;
    else if (list->rows_count + tally->imported >= CUSTOM_EMOJI_MAX)
        err = ERR_TOO_BIG;
    else if (!import->dry_run)
        err = custom_emoji_add(task, name, image, true);
    if (err == ERR_EXISTS) return skip(import, "custom emoji whose names are taken", text);
    if (err == ERR_TOO_BIG) return skip(import, "custom emoji over the limit of 500", text);
    tally->imported += err == 0;
    return err;
}

int emoji_write(struct import *import)
{
    struct stage *stage = &import->stage;
    const struct tally *tally = &import->tally[STAGED_OTHER];
    struct store_query list;
    sqlite3_stmt *row = stage_query(stage, "SELECT name, path, file, line FROM emoji", "");
    if (!stage_row(stage, row)) return 0;
    int err = custom_emoji_list(import->task, &list);
    const struct task_block *mark = task_mark(import->task);
    for (bool more = true; more && err == 0; more = stage_row(stage, row)) {
        output_progress("custom emoji");
        stage_place_from(stage, row, 2);
        err = write_one(import, &list, stage_text(row, 0), stage_text(row, 1));
        task_free_since(import->task, mark);
    }
    if (err != 0 || import->dry_run || tally->imported + tally->present == 0) return err;
    return custom_emoji_publish(import->task);
}
