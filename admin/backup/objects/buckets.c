/* admin/backup/objects/buckets.c -- see buckets.h. */
#include "admin/backup/objects/buckets.h"

#include <errno.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "raft/program/shared_settings.h"

enum { URL, REGION, LOGIN, PROXY, PROXY_LOGIN, SETTINGS_COUNT };

static const struct source {
    const char *what, *daemon, *names[SETTINGS_COUNT];
} SOURCES[OBJECT_KINDS] = {
    {"cold history",
     "logd",
     {"cold-bucket", "cold-bucket-region", "cold-bucket-login", "outbound-proxy",
      "outbound-proxy-login"}},
    {"uploads", "chatd", {"s3", "s3-region", "s3-login", "outbound-proxy", "outbound-proxy-login"}},
};

/* ---- settings ---- */

struct found_settings {
    const struct source *source;
    char values[SETTINGS_COUNT][OPTION_TEXT_BYTES];
};

static int settings_find(struct found_settings *found, const char *path)
{
    char why[OPTIONS_WHY_BYTES];
    json_t *settings = json_object();
    int rv = shared_read_effective(path, found->source->daemon, settings, why) == 0
                 ? 0
                 : cli_fail(EXIT_FAILED, "%s", why);
    for (unsigned i = 0; i < SETTINGS_COUNT && rv == 0; i++) {
        const char *name = found->source->names[i];
        const char *value = json_string_value(json_array_get(json_object_get(settings, name), 0));
        if (value != NULL &&
            snprintf(found->values[i], OPTION_TEXT_BYTES, "%s", value) >= OPTION_TEXT_BYTES)
            rv = cli_fail(EXIT_FAILED, "%s: %s is too long", path, name);
    }
    json_decref(settings);
    return rv;
}

/* Validate the bucket's URL and login before objects_open does, because its error messages would
 * name command-line flags instead of the settings. */
static int settings_check(const struct found_settings *found, const char *path)
{
    const char *login = found->values[LOGIN];
    struct bucket bucket = {0};
    int rv = 0;
    if (bucket_set_url(&bucket, found->values[URL]) != 0)
        rv = cli_fail(EXIT_FAILED, "%s: %s: expected https://HOST/BUCKET or https://BUCKET.HOST",
                      path, found->source->names[URL]);
    else if (bucket_set_login(&bucket, login[0] != '\0' ? login : NULL) != 0)
        rv = cli_fail(EXIT_FAILED, "%s: %s must name " CREDENTIALS_EXPECTED, path,
                      found->source->names[LOGIN]);
    bucket_free(&bucket);
    return rv;
}

static int open_one(struct buckets *buckets, struct cli_link *link, enum object_kind kind,
                    const char *path)
{
    struct found_settings found = {.source = &SOURCES[kind]};
    const struct cold_options options = {found.values[URL], found.values[REGION],
                                         found.values[LOGIN], found.values[PROXY],
                                         found.values[PROXY_LOGIN]};
    int rv = settings_find(&found, path);
    if (rv != 0 || options.url[0] == '\0') return rv;
    rv = settings_check(&found, path);
    if (rv == 0) rv = objects_open(&buckets->of[kind], link, &options, NULL);
    buckets->has[kind] = rv == 0;
    return rv;
}

int buckets_open(struct buckets *buckets, struct cli_link *link, const char *dir)
{
    char path[2 * OPTION_TEXT_BYTES];
    bool any = false;
    int rv = 0;
    *buckets = (struct buckets){.dir = dir};
    for (enum object_kind kind = 0; kind < OBJECT_KINDS && rv == 0; kind++) {
        snprintf(path, sizeof(path), "%s/%s.ini", dir, SOURCES[kind].daemon);
        if (access(path, F_OK) != 0 && (errno == ENOENT || errno == ENOTDIR)) continue;
        any = true;
        rv = open_one(buckets, link, kind, path);
    }
    if (any) return rv;
    return cli_fail(EXIT_FAILED,
                    "%s has neither logd.ini nor chatd.ini: put the buckets' settings there", dir);
}

void buckets_close(struct buckets *buckets)
{
    for (unsigned kind = 0; kind < OBJECT_KINDS; kind++)
        objects_close(&buckets->of[kind]);
}

int buckets_require(const struct buckets *buckets, enum object_kind kind)
{
    const struct source *source = &SOURCES[kind];
    if (buckets->has[kind]) return 0;
    return cli_fail(EXIT_FAILED, "the cluster has %s in S3, but %s/%s.ini has no `%s` setting",
                    source->what, buckets->dir, source->daemon, source->names[URL]);
}

int buckets_fail(const struct buckets *buckets, enum object_kind kind, int err)
{
    return cli_fail(EXIT_FAILED, "cannot use the bucket for %s: %s", SOURCES[kind].what,
                    objects_why(&buckets->of[kind], err));
}

/* ---- reading ---- */

static int read_range(struct buckets *buckets, const struct object_id *id, uint64_t offset,
                      uint64_t bytes, struct buf *out)
{
    char key[COLD_NAME_TEXT_BYTES];
    int err = objects_read(&buckets->of[id->kind], object_key(id, key), offset, bytes, out);
    return err == 0 || err == ERR_NOT_FOUND ? err : buckets_fail(buckets, id->kind, err);
}

int bucket_download(struct buckets *buckets, const struct object_id *id, const struct file *file,
                    int (*take)(void *arg, struct slice bytes), void *arg)
{
    uint64_t bytes_max = file != NULL ? file->size : COLD_OBJECT_BYTES + COLD_PIECE_BYTES_MAX;
    uint64_t offset = 0;
    uint8_t digest[SHA_BYTES];
    struct buf range = {0};
    struct sha sha;
    int rv;
    sha_init(&sha);
    sha_begin(&sha);
    do {
        rv = read_range(buckets, id, offset, S3_RANGE_BYTES, &range);
        if (rv == 0 && file != NULL) sha_add(&sha, buf_bytes(&range));
        if (rv == 0 && take != NULL) rv = take(arg, buf_bytes(&range));
        offset += range.len;
    } while (rv == 0 && range.len == S3_RANGE_BYTES && offset < bytes_max);
    sha_end(&sha, digest);
    sha_close(&sha);
    buf_free(&range);
    return rv == 0 && file != NULL && memcmp(digest, file->sha, SHA_BYTES) != 0 ? ERR_CORRUPT : rv;
}

int bucket_probe(struct buckets *buckets, const struct object_id *id, uint64_t bytes)
{
    struct buf last = {0};
    int rv = read_range(buckets, id, bytes - 1, 1, &last);
    if (rv == 0 && last.len == 0) rv = ERR_CORRUPT;
    buf_free(&last);
    return rv;
}
