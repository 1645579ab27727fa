/* chatd/db/photo.c -- see photo.h.
 *
 * A photo's URL path is PHOTO_ROUTE, followed by the hash of the owner and a random secret. */
#include "chatd/db/photo.h"

#include "chatd/db/conflicts.h"
#include "chatd/proto/base64.h"
#include "chatd/proto/secret.h"
#include "log/base/bytes.h"

enum {
    PARTS = (PHOTO_BYTES_MAX + VALUE_BYTES_MAX - 1) / VALUE_BYTES_MAX,
};

const struct photo_format *photo_format(struct slice image)
{
    static const struct photo_format PNG = {"image/png", "png"}, JPEG = {"image/jpeg", "jpg"},
                                     WEBP = {"image/webp", "webp"};
    if (image.len < 12 || image.len > PHOTO_BYTES_MAX) return NULL;
    if (slice_starts(image, "\x89PNG\r\n\x1a\n")) return &PNG;
    if (slice_starts(image, "\xff\xd8\xff")) return &JPEG;
    return slice_starts(image, "RIFF") && slice_starts(slice_from(image, 8), "WEBP") ? &WEBP : NULL;
}

bool photo_decode(struct task *task, struct slice base64, struct slice *image)
{
    struct buf *bytes = task_buf(task);
    bool valid = base64.len == 0 ||
                 (base64_decode(BASE64, base64, bytes) && photo_format(buf_bytes(bytes)) != NULL);
    *image = buf_bytes(bytes);
    return valid;
}

struct slice photo_stream(struct task *task, struct slice owner)
{
    char hash[SECRET_HASH_BYTES + 1];
    secret_hash(owner, hash);
    return db_name(task, PHOTO_STREAM, slice_str(hash));
}

static int write_image(struct task *task, struct intent *intent, struct slice image)
{
    struct slice stream = intent->stream;
    struct db_txn *txn = db_txn(task, stream);
    const char *hash = (const char *)stream.data + strlen(PHOTO_STREAM);
    char secret[SECRET_BYTES + 1];
    secret_make(secret);
    struct slice path = task_format(task, PHOTO_ROUTE "%.*s%s", SECRET_HASH_BYTES, hash, secret);
    db_set_or_drop(txn, slice_str(PHOTO_PATH), image.len > 0 ? path : slice_str(""));
    for (unsigned i = 0; i < PARTS; i++) {
        size_t len = image.len < VALUE_BYTES_MAX ? image.len : VALUE_BYTES_MAX;
        db_set_or_drop(txn, task_format(task, PHOTO_PART "%u", i), (struct slice){image.data, len});
        if (len > 0) image = slice_from(image, len);
    }
    intent_record(txn, *intent);
    int err = db_commit(txn);
    intent->version = intent_version(txn);
    /* ERR_NO_STREAM means that there was no photo to remove. */
    return err == ERR_NO_STREAM ? 0 : err;
}

/* Copy the photo's path into the profile. The path is read back from the photo stream, so that the
 * two streams agree even after concurrent uploads. */
static int update_profile(struct task *task, struct slice owner, struct slice *path,
                          uint64_t *version)
{
    struct item_view profile, stored;
    int err = db_get(task, owner, slice_str(USER_PROFILE_VERSION), &profile);
    if (err == 0) err = db_get(task, photo_stream(task, owner), slice_str(PHOTO_PATH), &stored);
    if (err != 0) return err;
    struct db_txn *txn = db_txn(task, owner);
    db_if_version(txn, slice_str(USER_PROFILE_VERSION), profile.version);
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    db_set_or_drop(txn, slice_str(slice_is(owner, ORG_STREAM) ? ORG_LOGO : USER_PHOTO),
                   stored.value);
    err = db_commit(txn);
    *path = stored.value;
    *version = txn->outcome.version;
    return err;
}

static int finish_photo(struct task *task, const struct intent *intent)
{
    struct slice path;
    uint64_t version;
    return RETRY_CONFLICTS(task, update_profile(task, intent->subject, &path, &version));
}

const struct intent_kind PHOTO_INTENT = {"photo", .run = finish_photo};

int photo_store(struct task *task, struct slice owner, struct slice image, struct slice *path,
                uint64_t *version)
{
    CHECK(image.len <= PHOTO_BYTES_MAX);
    struct intent intent = {&PHOTO_INTENT, photo_stream(task, owner), .subject = owner};
    int err = write_image(task, &intent, image);
    if (err != 0) return err;
    if (RETRY_CONFLICTS(task, update_profile(task, owner, path, version)) != 0) return ERR_UNKNOWN;
    (void)intent_complete(task, &intent);
    return 0;
}

int photo_read(struct task *task, struct slice path, struct slice *image)
{
    struct slice id;
    if (!slice_after(path, PHOTO_ROUTE, &id) || id.len != SECRET_HASH_BYTES + SECRET_BYTES)
        return ERR_NOT_FOUND;
    struct slice hash = slice_range(id, 0, SECRET_HASH_BYTES);
    if (!id_valid(hash)) return ERR_NOT_FOUND;
    const struct txn_check current = {TXN_IF_EQUALS, .key = slice_str(PHOTO_PATH), .value = path};
    struct store_query query =
        query_attributes(db_name(task, PHOTO_STREAM, hash), slice_str(PHOTO_PART), PARTS);
    query.checks = &current;
    query.checks_count = 1;
    int err = db_query(task, &query);
    if (err != 0) return err == ERR_REJECTED || err == ERR_NO_STREAM ? ERR_NOT_FOUND : err;
    struct buf *bytes = task_buf(task);
    struct slice rows = buf_bytes(&query.rows);
    for (struct item_view part; next_item(&rows, &part);)
        buf_append(bytes, part.value);
    *image = buf_bytes(bytes);
    return photo_format(*image) != NULL ? 0 : ERR_CORRUPT;
}
