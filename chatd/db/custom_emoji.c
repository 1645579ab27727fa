/* chatd/db/custom_emoji.c -- see custom_emoji.h. */
#include "chatd/db/custom_emoji.h"

#include "chatd/db/conflicts.h"
#include "chatd/proto/secret.h"
#include "chatd/slack/emoji.h"
#include "log/base/bytes.h"

enum {
    PARTS = (PHOTO_BYTES_MAX + VALUE_BYTES_MAX - 1) / VALUE_BYTES_MAX,
};

bool custom_emoji_name_valid(struct slice name)
{
    const char *text = name.data;
    for (size_t i = 0; i < name.len; i++) {
        char c = text[i];
        bool joins = i > 0 && (c == '_' || c == '-' || c == '+');
        if (!joins && !(c >= 'a' && c <= 'z') && !(c >= '0' && c <= '9')) return false;
    }
    return name.len > 0 && name.len <= CUSTOM_EMOJI_NAME_BYTES_MAX;
}

bool custom_emoji_name_reserved(struct slice name)
{
    struct buf code = {0};
    const char *sign;
    buf_printf(&code, ":%.*s:", (int)name.len, (const char *)name.data);
    (void)emoji_find(buf_bytes(&code), &sign);
    buf_free(&code);
    return sign != NULL;
}

const char *custom_emoji_type(struct slice image)
{
    const struct photo_format *format = photo_format(image);
    if (format != NULL) return format->type;
    bool gif = slice_starts(image, "GIF87a") || slice_starts(image, "GIF89a");
    return gif && image.len <= PHOTO_BYTES_MAX ? "image/gif" : NULL;
}

struct slice custom_emoji_hash(struct task *task, struct slice image)
{
    char hash[SECRET_HASH_BYTES + 1];
    secret_hash(image, hash);
    return task_copy(task, slice_str(hash));
}

static const char *parts_prefix(struct task *task, struct slice name)
{
    return task_format(task, CUSTOM_EMOJI_PART "%.*s/", (int)name.len, (const char *)name.data)
        .data;
}

int custom_emoji_list(struct task *task, struct store_query *list)
{
    *list = query_attributes(slice_str(CUSTOM_EMOJI_STREAM), slice_str(CUSTOM_EMOJI_NAME),
                             CUSTOM_EMOJI_MAX);
    int err = db_query(task, list);
    return err == ERR_NO_STREAM ? 0 : err;
}

int custom_emoji_read(struct task *task, struct slice name, struct slice *image)
{
    struct slice rows, prefix = slice_str(parts_prefix(task, name));
    int err = db_list(task, slice_str(CUSTOM_EMOJI_STREAM), prefix, PARTS, &rows);
    if (err != 0) return err;
    struct buf *bytes = task_buf(task);
    for (struct item_view part; next_item(&rows, &part);)
        buf_append(bytes, part.value);
    *image = buf_bytes(bytes);
    return image->len == 0 || custom_emoji_type(*image) != NULL ? 0 : ERR_CORRUPT;
}

/* Store the image, split across several attributes. An empty image deletes them all. */
static void set_parts(struct db_txn *txn, struct slice name, struct slice image)
{
    const char *prefix = parts_prefix(txn->task, name);
    for (unsigned i = 0; i < PARTS; i++) {
        size_t len = image.len < VALUE_BYTES_MAX ? image.len : VALUE_BYTES_MAX;
        db_set_or_drop(txn, task_format(txn->task, "%s%u", prefix, i), slice_range(image, 0, len));
        image = slice_from(image, len);
    }
}

static int try_add(struct task *task, struct slice name, struct slice image, bool imported)
{
    struct slice key = db_name(task, CUSTOM_EMOJI_NAME, name),
                 hash = custom_emoji_hash(task, image);
    struct item_view fence;
    struct store_query list;
    int err = db_get(task, slice_str(CUSTOM_EMOJI_STREAM), slice_str(CUSTOM_EMOJI_FENCE), &fence);
    if (err == 0) err = custom_emoji_list(task, &list);
    if (err != 0) return err;
    struct item_view existing = find_item(buf_bytes(&list.rows), key);
    if (existing.version != 0) return slice_equal(existing.value, hash) ? 0 : ERR_EXISTS;
    if (list.rows_count >= CUSTOM_EMOJI_MAX) return ERR_TOO_BIG;

    struct db_txn *txn = db_txn(task, slice_str(CUSTOM_EMOJI_STREAM));
    db_if_version(txn, slice_str(CUSTOM_EMOJI_FENCE), fence.version);
    db_set(txn, slice_str(CUSTOM_EMOJI_FENCE), slice_str(VALUE_SET));
    db_set(txn, key, hash);
    set_parts(txn, name, image);
    if (imported) db_set(txn, db_name(task, CUSTOM_EMOJI_IMPORTED, name), hash);
    intent_record(txn, (struct intent){.kind = &EMOJI_INTENT});
    return db_commit(txn);
}

int custom_emoji_add(struct task *task, struct slice name, struct slice image, bool imported)
{
    CHECK(custom_emoji_name_valid(name));
    CHECK(custom_emoji_type(image) != NULL);
    return RETRY_CONFLICTS(task, try_add(task, name, image, imported));
}

int custom_emoji_remove(struct task *task, struct slice name)
{
    struct db_txn *txn = db_txn(task, slice_str(CUSTOM_EMOJI_STREAM));
    struct slice key = db_name(task, CUSTOM_EMOJI_NAME, name);
    db_if_present(txn, key);
    db_drop(txn, key);
    set_parts(txn, name, slice_str(""));
    intent_record(txn, (struct intent){.kind = &EMOJI_INTENT});
    int err = db_commit(txn);
    return err == ERR_REJECTED || err == ERR_NO_STREAM ? 0 : err;
}

/* Store the hash of the emoji list in the organization's profile. Read the profile's version first,
 * and the list second. The version check then fails if another writer has published a newer
 * list. */
static int try_publish(struct task *task)
{
    struct item_view profile;
    struct store_query list;
    int err = db_get(task, slice_str(ORG_STREAM), slice_str(USER_PROFILE_VERSION), &profile);
    if (err == 0) err = custom_emoji_list(task, &list);
    if (err != 0) return err;
    struct slice rows = buf_bytes(&list.rows);
    struct db_txn *txn = db_txn(task, slice_str(ORG_STREAM));
    db_if_version(txn, slice_str(USER_PROFILE_VERSION), profile.version);
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    db_set_or_drop(txn, slice_str(ORG_EMOJI), rows.len > 0 ? custom_emoji_hash(task, rows) : rows);
    return db_commit(txn);
}

static int finish_emoji(struct task *task, const struct intent *intent)
{
    (void)intent;
    return RETRY_CONFLICTS(task, try_publish(task));
}

const struct intent_kind EMOJI_INTENT = {"emoji", .run = finish_emoji};

int custom_emoji_publish(struct task *task)
{
    return intent_resume(task,
                         (struct intent){&EMOJI_INTENT, .stream = slice_str(CUSTOM_EMOJI_STREAM)});
}
