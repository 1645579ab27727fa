/* admin/import/photos.c -- import the users' profile photos. See import.h. */
#include "admin/import/import.h"
#include "chatd/db/photo.h"

enum { ID, NAME, PHOTO, SMALL_PHOTO, PLACE };

/* Returns NULL, or the reason for skipping the photo. */
static const char *read_photo(struct import *import, const char *path, struct slice *image)
{
    struct buf *bytes = task_buf(import->task);
    if (!archive_has(&import->archive, path))
        return archive_why_missing(&import->archive, path, "profile photos")
                   ?: "profile photos that are not in the archive";
    if (!archive_read_start(&import->archive, path, PHOTO_BYTES_MAX + 1, bytes))
        return "profile photos that are damaged or cannot be read";
    *image = buf_bytes(bytes);
    return photo_format(*image) != nullptr ? nullptr : "profile photos that are not " PHOTO_FORMATS;
}

/* The photo's stream remains when a user removes their photo, so that choice is kept too. */
static int write_photo(struct import *import, sqlite3_stmt *person)
{
    struct task *task = import->task;
    struct slice user = db_name(task, USER_STREAM, sql_text(person, ID)), image, path;
    struct stream_head head;
    struct item_view avatar, erased;
    uint64_t version;
    int err = db_head(task, photo_stream(task, user), &head);
    if (err == 0) err = db_get(task, user, slice_str(USER_AVATAR), &avatar);
    if (err != 0 || head.version != 0 || avatar.version != 0) return err;
    const char *why = read_photo(import, stage_text(person, PHOTO), &image);
    if (why != nullptr && sql_text(person, SMALL_PHOTO).len > 0)
        why = read_photo(import, stage_text(person, SMALL_PHOTO), &image);
    stage_place_from(&import->stage, person, PLACE);
    stage_remark(&import->stage, why != nullptr ? "left out" : "added", why ?: "profile photos",
                 stage_text(person, NAME));
    if (why != nullptr || import->dry_run) return 0;
    err = photo_store(task, user, image, &path, &version);
    /* An erasure marks the user first, so either this sees the mark, or the erasure the photo. */
    if (err == 0) err = db_get(task, user, slice_str(USER_ERASED), &erased);
    if (err != 0 || erased.version == 0) return err;
    return photo_store(task, user, slice_str(""), &path, &version);
}

int photos_write(struct import *import)
{
    const struct task_block *mark = task_mark(import->task);
    int err = 0;
    sqlite3_stmt *person =
        stage_query(&import->stage,
                    "SELECT id, name, photo, small_photo, file, line FROM people"
                    " WHERE photo IS NOT NULL AND id NOT IN erased AND NOT doubtful",
                    "");
    for (; err == 0 && stage_row(&import->stage, person); task_free_since(import->task, mark)) {
        output_progress("profile photos");
        err = write_photo(import, person);
    }
    return err;
}
