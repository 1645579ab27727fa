/* admin/backup/objects/uploads.c -- see uploads.h. */
#include "admin/backup/objects/uploads.h"

#include <stdio.h>

#include "chatd/db/bulk/batch.h"
#include "chatd/db/hold.h"
#include "chatd/files/reference.h"
#include "log/base/bytes.h"
#include "log/base/escape.h"

bool upload_of_stream(struct slice stream, struct inventory_entry *out)
{
    struct slice id;
    *out = (struct inventory_entry){0};
    return key_strip(stream, FILE_STREAM, &id) && file_id_valid(id) &&
           hex_decode(slice_from(id, 1), out->file, sizeof(out->file));
}

int upload_read(struct task *task, struct inventory_entry *entry, struct file *out)
{
    char id[FILE_ID_BYTES] = "f";
    hex_encode(entry->file, sizeof(entry->file), id + 1);
    int err = file_read(task, task_copy(task, (struct slice){id, sizeof(id)}), out);
    if (err != 0) return err;
    if (!file_in_bucket(out) || out->size == 0) return ERR_NOT_FOUND;
    entry->id = (struct object_id){.kind = OBJECT_UPLOAD};
    return hex_decode(out->data, entry->id.random, sizeof(entry->id.random)) ? 0 : ERR_CORRUPT;
}

int upload_is_needed(struct task *task, const struct file *file, bool *needed)
{
    struct db_scan *chats = scan_attributes(task, db_name(task, FILE_STREAM, file->id), FILE_CHAT);
    *needed = false;
    for (struct item_view item; !*needed && db_next_item(chats, &item);) {
        struct slice chat = slice_from(item.key, strlen(FILE_CHAT));
        struct reference found;
        int err = reference_find(task, chat, file->id, 0, NULL, &found);
        *needed = found.seq > 0 || found.uncertain;
        if (err == 0 && !*needed) err = hold_read(task, chat, needed);
        if (err != 0 && err != ERR_NO_STREAM) return err;
    }
    return chats->err;
}

void object_warn_lost(const struct object_id *id, const struct file *file, int err)
{
    char key[COLD_NAME_TEXT_BYTES];
    fprintf(stderr, "parley: warning: object %s (", object_key(id, key));
    if (file == NULL) {
        fprintf(stderr, "cold history");
    } else {
        struct buf name = {0};
        escape_text(file->name, &name);
        buf_u8(&name, 0);
        fprintf(stderr, "file %.*s, \"%s\" in %.*s", (int)file->id.len, (const char *)file->id.data,
                (const char *)name.data, (int)file->chat.len, (const char *)file->chat.data);
        buf_free(&name);
    }
    fprintf(stderr, ") is %s its bucket, and the backup has no intact copy\n",
            err == ERR_NOT_FOUND ? "missing from" : "damaged in");
}
