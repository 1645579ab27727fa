/* chatd/messages/media.c -- see media.h. */
#include "chatd/messages/media.h"

#include <stdio.h>

#include "chatd/messages/metadata.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

static bool is_described(const char *key)
{
    return strcmp(key, "name") == 0 || strcmp(key, "mime") == 0 || strcmp(key, "sha256") == 0;
}

static void item_write(const struct value *item, const struct media_edit *edit, struct buf *out)
{
    struct slice id = value_string(value_member(item, "id"));
    const struct file *file = edit->file_of == NULL ? NULL : edit->file_of(edit->arg, id);
    char hex[2 * SHA_BYTES];
    out_object(out);
    for (const struct value *member = NULL; (member = value_next(item, member)) != NULL;) {
        bool size = strcmp(member->key, "size") == 0;
        bool needed = size || is_described(member->key) || strcmp(member->key, "id") == 0;
        if (edit->brief && !(needed && file_id_valid(id))) continue;
        if (file != NULL && is_described(member->key)) continue;
        out_name(out, slice_str(member->key));
        if (file != NULL && size)
            out_uint(out, file->size);
        else
            out_raw(out, member->text);
    }
    if (file != NULL) {
        if (file->name.len > 0) out_key_string(out, "name", file->name);
        out_key_string(out, "mime", file->mime);
        out_key_string(out, "sha256", hex_encode(file->sha, SHA_BYTES, hex));
        if (value_member(item, "size") == NULL) out_key_uint(out, "size", file->size);
    }
    out_object_end(out);
}

void media_rewrite(struct slice payload, struct slice media, const struct media_edit *edit,
                   struct buf *out)
{
    struct values values = {0};
    const struct value *list = values_read(media, JSON_DEPTH_MAX, &values);
    size_t before = (size_t)((const char *)media.data - (const char *)payload.data);
    unsigned count = 0;
    buf_put(out, payload.data, before);
    out_array(out);
    for (const struct value *item = NULL; (item = value_next(list, item)) != NULL;)
        if (value_is(item, VALUE_OBJECT) && (!edit->brief || count++ < MEDIA_MAX))
            item_write(item, edit, out);
    out_array_end(out);
    buf_put(out, (const char *)media.data + media.len, payload.len - before - media.len);
    if (list != NULL) values_free(&values);
}
