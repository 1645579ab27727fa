/* chatd/files/file.h -- how a file lies in the log store, and what is known of it.
 *
 * Two kinds of streams. `file/<id>` tells of it by attributes: "a/about", what who sent it said;
 * "a/done", its SHA-256, once all of it is there; "a/own/<user>" for who sent it to that chat;
 * "a/carried", written anew each time a message is about to carry it; "a/gone", it is being
 * removed; and "r/<chat>" for each chat that had such a message. Its bytes lie in `f/<data>/<k>`,
 * records of at most FILE_CHUNK_BYTES, FILE_PART_BYTES in each of these streams: so partitions
 * share a large file. data is drawn anew when a file comes again after it was removed.
 *
 * With "a/s3" its bytes are in an S3 bucket instead, or on their way there
 * (chatd/files/s3_upload.h).
 *
 * A message that carries a file has the tag @<id>: by it a chat knows its files, also when the
 * message is deleted. Thread: the loop's. */
#ifndef CHATD_FILES_FILE_H_
#define CHATD_FILES_FILE_H_

#include "chatd/db/chat_codec.h"
#include "log/base/sha.h"
#include "raft/client/client.h"

enum {
    FILE_ID_BYTES = 33,           /* f and 128 bits in hex. */
    FILE_DATA_BYTES = 32,         /* 128 bits in hex. */
    FILE_NAME_BYTES_MAX = 255,    /* What file systems take. */
    FILE_MIME_BYTES_MAX = 127,    /* Type and subtype have 63 each (RFC 6838, section 4.2). */
    FILE_CHUNK_BYTES = 60 * 1024, /* With what stands before it a record's payload. */
    FILE_PART_BYTES = 1092 * FILE_CHUNK_BYTES, /* Some 64 MiB, in whole chunks. */
    FILE_STREAM_BYTES = 80,
    FILE_OWNERS_MAX = 100,           /* Who sent the same file before it stood in a message. */
    FILE_LIFE_MS = 24 * 3600 * 1000, /* Of one that is in no message. */
};

#define FILE_WHY_WRONG "the file's SHA-256 is not the one that was told: it is dropped"

/* The first byte of FILE_S3. Numbers are on disk: never change them. */
enum file_stage {
    FILE_IN_CLUSTER, /* There is no such attribute. */
    FILE_IN_PARTS,   /* The bucket takes its parts; the id of that upload follows. */
    FILE_IN_CHECK,   /* The object is read back; the digest so far follows. */
    FILE_IN_BOTH,    /* The bucket has it, since the time that follows; the cluster may, too. */
    FILE_IN_BUCKET,
};

/* What is known of a file. Borrowed from whoever gave it. */
struct file {
    struct slice chat; /* It was sent to. */
    struct slice user; /* Who did that first. */
    struct slice name, mime;
    uint64_t size;
    bool hashed; /* sha was told before it came, */
    bool done;   /* or all of it is there. */
    bool gone;   /* It is being removed; what is above and data are still known. */
    uint8_t sha[SHA_BYTES];
    struct slice data;
    int64_t until_ms;                    /* Unless a message carries it by then. */
    uint64_t about_version, use_version; /* use_version 0: no message was about to carry it. */
    int64_t use_ms;                      /* When the last one was. */
    enum file_stage stage;
    struct slice s3; /* The value of FILE_S3, */
    uint64_t s3_version;
};

/* Its bytes are read from the bucket, not from the cluster. */
static inline bool file_in_bucket(const struct file *file)
{
    return file->stage >= FILE_IN_BOTH;
}

bool file_id_valid(struct slice id); /* f and 32 hex digits. */
/* A new one; or the one that a file with this SHA-256 has in a chat. Different scopes give it
 * different ids (chatd/files/op_file.c). With an end mark. */
void file_id_make(char out[FILE_ID_BYTES + 1]);
void file_id_known(const struct file *file, struct slice scope, char out[FILE_ID_BYTES + 1]);

/* The names of its streams, and the tag of its messages; borrowed from out. */
struct slice file_stream(char out[FILE_STREAM_BYTES], struct slice id);
struct slice file_part_stream(char out[FILE_STREAM_BYTES], struct slice data, uint64_t part);
struct slice file_tag(char out[FILE_STREAM_BYTES], struct slice id);
struct slice file_owner_stream(char out[FILE_STREAM_BYTES], struct slice user); /* quota.c's. */

/* The value of FILE_ABOUT. */
void file_about_encode(const struct file *file, struct buf *out);

/* Read what is known of a file. Embedded by who asks. */
struct file_ask {
    /* ERR_NOT_FOUND: there is none (any more), or file.gone is set. Others as client_query's. */
    void (*told)(struct file_ask *ask, int err);
    struct file file; /* Borrowed from the ask, until file_ask_end. */
    struct client_query query;
    char stream[FILE_STREAM_BYTES], id[FILE_ID_BYTES + 1];
};
void file_ask(struct file_ask *ask, struct client *client, struct slice id);
/* Whether user uploaded it. FILE_OWNER does not count: older versions wrote it for anybody who
 * named the file's SHA-256. */
bool file_owned(const struct file_ask *ask, struct slice user);
void file_ask_end(struct file_ask *ask); /* Frees what it holds; it may ask again. */

#endif /* CHATD_FILES_FILE_H_ */
