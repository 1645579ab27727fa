/* raft/s3/bucket.h -- an S3-compatible bucket, and presigned URLs ("links") for it.
 *
 * A link lets its holder make one kind of request for one object until it expires. Our own requests
 * use such links, too.
 * Thread: any; a bucket never changes once it is set.
 * Format: AWS Signature Version 4, in the query. Tests: s3_test. */
#ifndef RAFT_S3_BUCKET_H_
#define RAFT_S3_BUCKET_H_

#include "raft/s3/credentials.h"

struct outbound_proxy;

/* The struct owns every field except `proxy`. Release them with bucket_free. */
struct bucket {
    char *origin; /* https://HOST, plus any non-default port. NULL if no bucket is set. */
    char *path;   /* Object path prefix: "/", "/bucket/" or "/bucket/folder/". */
    char *region; /* NULL means us-east-1. That also works for services that have no regions. */
    struct credentials *login;          /* NULL if there are no credentials. */
    const struct outbound_proxy *proxy; /* The proxy for the server's own requests, or NULL. */
};

/* `url` is https://HOST/BUCKET[/FOLDER] or https://BUCKET.HOST. Returns -1 if it is invalid. */
MUST_CHECK int bucket_set_url(struct bucket *bucket, const char *url);
/* Read the credentials from the file at `path`. If `path` is NULL, read them from the environment,
 * along with the region if it is unset. Returns -1 if no credentials are found. */
MUST_CHECK int bucket_set_login(struct bucket *bucket, const char *path);
void bucket_free(struct bucket *bucket);

enum { LINK_FIELDS_MAX = 5, BUCKET_MD5_BYTES = 25 };

/* A request to presign. All pointers are borrowed for the duration of the call. */
struct bucket_link {
    const char *method;
    struct slice object; /* The object's name. It may contain letters, digits and "-._~/". */
    struct link_field {
        /* A query parameter's name, or NULL to end the list. Names must be sorted and start with a
         * lowercase letter, so that they sort after the X-Amz-* parameters. */
        const char *name;
        struct slice value;
    } fields[LINK_FIELDS_MAX];
    uint64_t body_bytes;        /* If not 0, the required body size; see bucket_needs_guard. */
    char md5[BUCKET_MD5_BYTES]; /* If not empty, the request must have this Content-MD5. */
    int64_t from_ms;            /* Start of validity, in Unix time. */
    unsigned life_s;
    /* If not 0, use only this many bytes of the bucket's path. List requests set this to leave out
     * the folder. */
    size_t path_len;
    /* The request must have If-None-Match: *, so that it fails if the object exists. Stores without
     * conditional writes replace the object anyway. */
    bool create_only;
};
/* bucket_needs_guard returns whether an upload (body_bytes > 0) must have the header BUCKET_GUARD
 * with the value BUCKET_GUARD_VALUE. Unlike Amazon, MinIO accepts unsigned x-amz-* headers, so the
 * holder of an upload URL could add x-amz-copy-source and copy any object. The signed guard header
 * is a precondition that makes every such copy fail. */
#define BUCKET_GUARD "x-amz-copy-source-if-match"
#define BUCKET_GUARD_VALUE "never"
bool bucket_needs_guard(const struct bucket *bucket);

/* Set link->md5 to the checksum of `body`. A bucket with Object Lock rejects uploads that have no
 * checksum. The field stays empty if OpenSSL is configured to forbid MD5. */
void bucket_link_checksum(struct bucket_link *link, struct slice body);

/* Append the presigned URL to `out`, followed by a NUL that out->len does not count. */
void bucket_link(const struct bucket *bucket, const struct bucket_link *link, struct buf *out);

#endif /* RAFT_S3_BUCKET_H_ */
