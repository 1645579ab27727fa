/* chatd/db/custom_emoji.c -- see custom_emoji.h. */
#include "chatd/db/custom_emoji.h"

#include "chatd/db/audit.h"
#include "chatd/db/conflicts.h"
#include "chatd/proto/normalize.h"
#include "chatd/proto/secret.h"
#include "chatd/slack/emoji.h"
#include "log/base/bytes.h"

enum {
    PARTS = CUSTOM_EMOJI_BYTES_MAX / VALUE_BYTES_MAX,
    SIGNATURE_BYTES = 12, /* What photo_format needs to detect a format. */
};
_Static_assert(PARTS <= 10, "a part's number is one digit");
_Static_assert(CUSTOM_EMOJI_BYTES_MAX % VALUE_BYTES_MAX == 0, "the parts hold the largest image");

struct slice custom_emoji_name_fold(struct task *task, struct slice name)
{
    struct buf *folded = task_buf(task);
    normalize_case(name, folded);
    return task_copy(task, buf_bytes(folded));
}

bool custom_emoji_name_valid(struct slice name)
{
    if (name.len == 0 || name.len > CUSTOM_EMOJI_NAME_BYTES_MAX) return false;
    if (!normalize_is_word(name, "_-+")) return false;
    struct buf folded = {0};
    normalize_case(name, &folded);
    bool is_folded = slice_equal(buf_bytes(&folded), name);
    buf_free(&folded);
    return is_folded;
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
    if (image.len > CUSTOM_EMOJI_BYTES_MAX) return NULL;
    const struct photo_format *format =
        image.len < SIGNATURE_BYTES ? NULL : photo_format(slice_range(image, 0, SIGNATURE_BYTES));
    if (format != NULL) return format->type;
    bool gif = slice_starts(image, "GIF87a") || slice_starts(image, "GIF89a");
    return gif ? "image/gif" : NULL;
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

static int read_parts(struct task *task, const char *prefix, struct slice *image)
{
    struct slice rows;
    int err = db_list(task, slice_str(CUSTOM_EMOJI_STREAM), slice_str(prefix), PARTS + 1, &rows);
    if (err != 0) return err;
    struct buf *bytes = task_buf(task);
    for (struct item_view part; next_item(&rows, &part);)
        buf_append(bytes, part.value);
    *image = buf_bytes(bytes);
    return 0;
}

int custom_emoji_read(struct task *task, struct slice name, struct slice *image)
{
    int err = read_parts(task, parts_prefix(task, name), image);
    if (err != 0) return err;
    return image->len == 0 || custom_emoji_type(*image) != NULL ? 0 : ERR_CORRUPT;
}

/* Store the image, split across several attributes. An empty image deletes them all. */
static void set_parts(struct db_txn *txn, const char *prefix, struct slice image)
{
    for (unsigned i = 0; i < PARTS; i++) {
        size_t len = image.len < VALUE_BYTES_MAX ? image.len : VALUE_BYTES_MAX;
        db_set_or_drop(txn, task_format(txn->task, "%s%u", prefix, i), slice_range(image, 0, len));
        image = slice_from(image, len);
    }
}

/* The last part of an upload is the hash of its owner. */
static void set_upload(struct db_txn *txn, struct slice owner_hash, struct slice image)
{
    set_parts(txn, CUSTOM_EMOJI_UPLOAD, image);
    db_set_or_drop(txn, task_format(txn->task, CUSTOM_EMOJI_UPLOAD "%d", PARTS), owner_hash);
}

int custom_emoji_upload_write(struct task *task, struct slice owner, struct slice image)
{
    CHECK(image.len <= CUSTOM_EMOJI_BYTES_MAX);
    struct db_txn *txn = db_txn(task, slice_str(CUSTOM_EMOJI_STREAM));
    set_upload(txn, custom_emoji_hash(task, owner), image);
    return db_commit(txn);
}

int custom_emoji_upload_read(struct task *task, struct slice owner, struct slice *image)
{
    struct slice stored, hash = custom_emoji_hash(task, owner);
    int err = read_parts(task, CUSTOM_EMOJI_UPLOAD, &stored);
    if (err != 0) return err;
    bool owned =
        stored.len > hash.len && slice_equal(slice_from(stored, stored.len - hash.len), hash);
    *image = owned ? slice_range(stored, 0, stored.len - hash.len) : slice_str("");
    return 0;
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
    set_parts(txn, parts_prefix(task, name), image);
    if (image.len > PHOTO_BYTES_MAX) set_upload(txn, slice_str(""), slice_str(""));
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
    set_parts(txn, parts_prefix(task, name), slice_str(""));
    intent_record(txn, (struct intent){.kind = &EMOJI_INTENT});
    struct audit *audit;
    int err = audit_open(task, "emoji.remove", slice_str(""), name, &audit);
    if (err == 0) err = db_commit(txn);
    return audit_close(audit, err == ERR_REJECTED || err == ERR_NO_STREAM ? AUDIT_UNCHANGED : err);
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
