/* chatd/files/file.h -- where an uploaded file is stored, and its metadata.
 *
 * The metadata is the attributes of the stream `file/<id>` (chatd/db/schema.h). The bytes are in
 * one of two places:
 *
 * - In the cluster (cluster_upload.c, cluster_download.c): as records of at most FILE_CHUNK_BYTES
 *   in the streams `f/<data id>/<part>`. Each part holds FILE_PART_BYTES, so a large file is spread
 *   across partitions. A file that is uploaded again after its removal gets a new data id.
 * - In an S3 bucket (s3_upload.c, s3_move.c): as one object that is named after the data id.
 *
 * A message that attaches a file has the tag @<id>. The tag remains when the message is deleted.
 * Thread: the loop's. Tests: files_test, s3_test. */
#ifndef CHATD_FILES_FILE_H_
#define CHATD_FILES_FILE_H_

#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"
#include "log/base/sha.h"

enum {
    FILE_ID_BYTES = 33,           /* "f" and 128 bits in hex. */
    FILE_DATA_BYTES = 32,         /* The length of a data id: 128 bits in hex. */
    FILE_NAME_BYTES_MAX = 255,    /* The usual file system limit. */
    FILE_MIME_BYTES_MAX = 127,    /* 63 bytes each for type and subtype (RFC 6838, section 4.2). */
    FILE_CHUNK_BYTES = 60 * 1024, /* Together with its header, this fits in a record. */
    FILE_PART_BYTES = 1092 * FILE_CHUNK_BYTES, /* About 64 MiB, in whole chunks. */
    FILE_STREAM_BYTES = 80,
    FILE_OWNERS_MAX = 100,           /* The most FILE_OWNER attributes per file. */
    FILE_LIFE_MS = 24 * 3600 * 1000, /* How long a file is kept if no message attaches it. */
    DUE_KEY_BYTES = 16 + 1 + FILE_ID_BYTES,
};

#define FILE_WHY_MISSING "no such file, or you cannot read it"
#define FILE_WHY_HASH_MISMATCH \
    "the file was discarded because its SHA-256 does not match the declared one"

/* Where a file's contents are stored. This is the first byte of the FILE_S3 attribute, so never
 * change the numbers. */
enum file_stage {
    FILE_IN_CLUSTER, /* The file is only in the cluster, and has no FILE_S3 attribute. */
    /* A multipart upload to the bucket is in progress. FILE_S3 also holds the upload's id. */
    FILE_IN_PARTS,
    /* The object is being read back to verify it. FILE_S3 also holds the digest so far. */
    FILE_IN_CHECK,
    /* The file is in the bucket, and may still be in the cluster. FILE_S3 also holds the time when
     * the file reached the bucket. */
    FILE_IN_BOTH,
    FILE_IN_BUCKET,
};

/* A file's metadata. All slices are borrowed. */
struct file {
    struct slice id;
    struct slice chat; /* The chat that the file was uploaded to. */
    struct slice user; /* The uploader. */
    struct slice name, mime;
    uint64_t size;
    bool hashed; /* The uploader declared `sha` in advance. */
    bool done;   /* The upload is complete, and `sha` is the computed hash. */
    bool gone;   /* The file is being removed. The other fields are still valid. */
    uint8_t sha[SHA_BYTES];
    struct slice data; /* The random id that names the streams or S3 object with the contents. */
    int64_t until_ms;  /* When the file expires, unless a message attaches it. */
    /* The versions of FILE_ABOUT and FILE_USE. `use_version` is 0 until the first attempt to attach
     * the file to a message. */
    uint64_t about_version, use_version;
    int64_t use_ms; /* The time of the last attempt to attach the file. */
    enum file_stage stage;
    struct slice s3; /* The value of FILE_S3. */
    uint64_t s3_version;
};

/* Whether the file's bytes are read from the bucket instead of the cluster. */
static inline bool file_in_bucket(const struct file *file)
{
    return file->stage >= FILE_IN_BOTH;
}

/* Whether `user` uploaded the file. FILE_OWNER is ignored, because older versions wrote it for
 * anybody who knew the file's SHA-256. */
static inline bool file_owned(const struct file *file, struct slice user)
{
    return slice_equal(file->user, user);
}

/* ---- names ---- */

bool file_id_valid(struct slice id);
/* Write a NUL-terminated file id. file_id_make picks a random id. file_id_derive derives the id
 * from `scope` and the file's chat, size and SHA-256 (chatd/files/op_file.c). */
void file_id_make(char out[FILE_ID_BYTES + 1]);
void file_id_derive(const struct file *file, struct slice scope, char out[FILE_ID_BYTES + 1]);

/* Append a file name. A name longer than `bytes_max` is truncated at a character boundary, and
 * keeps its extension. `bytes_max` must be at least 64. */
void file_name_fit(struct slice name, size_t bytes_max, struct buf *out);
/* Validate a media type. Its parameters are dropped if they are too long or could be mistaken for
 * another type. */
MUST_CHECK bool file_mime_fit(struct slice *mime);
/* A media type without its parameters. */
struct slice file_mime_essence(struct slice mime);

/* Each of these functions writes a name to `out` and returns it. file_tag is the tag of messages
 * that attach the file, and due_key is the file's key in the garbage collector's queue. */
struct slice file_stream(char out[FILE_STREAM_BYTES], struct slice id);
struct slice file_part_stream(char out[FILE_STREAM_BYTES], struct slice data, uint64_t part);
struct slice file_tag(char out[FILE_STREAM_BYTES], struct slice id);
struct slice due_key(char out[DUE_KEY_BYTES + 1], int64_t time_ms, struct slice id);

/* ---- reading ---- */

/* Read a file's metadata. `id` must be valid, and *file borrows it. Returns ERR_NOT_FOUND if the
 * file does not exist, or is being removed (file->gone is then set). */
MUST_CHECK int file_read(struct task *task, struct slice id, struct file *file);
/* These two functions split up file_read, for use with callbacks or db_query_all. file_query builds
 * the query, and file_decode decodes the response. `err` is the query's result. *file points into
 * the query's rows. */
struct store_query file_query(struct slice stream);
MUST_CHECK int file_decode(struct slice id, const struct store_query *query, int err,
                           struct file *file);

/* ---- writing: these build a transaction, which the caller commits ---- */

/* Queue the file for the garbage collector to check at `time_ms`. `kind` is DUE_FILE or
 * DUE_ONCE. */
struct db_txn *file_due_txn(struct task *task, struct slice id, int64_t time_ms, const char *kind);
/* Create the file with a new data id. The transaction is rejected if the file exists or is being
 * removed. Commit file_due_txn first, so that the garbage collector finds the file even after a
 * crash. */
struct db_txn *file_create_txn(struct task *task, const struct file *file);
/* An empty transaction that is rejected if the file has been removed since it was read. */
struct db_txn *file_txn(struct task *task, const struct file *file);
/* Like file_txn, but also protects the file from garbage collection. Use it before attaching the
 * file to a message in `chat`. */
struct db_txn *file_attach_txn(struct task *task, const struct file *file, struct slice chat);
/* Like file_txn, but give the file to another chat. It is rejected if the file was ever attached.
 */
struct db_txn *file_move_txn(struct task *task, const struct file *file, struct slice chat);
/* Make `txn` mark the upload as complete, or fail if it is already complete. `sha` is borrowed. */
void file_set_done(struct db_txn *txn, const uint8_t sha[SHA_BYTES]);

#endif /* CHATD_FILES_FILE_H_ */
