/* admin/backup/remote.c -- see remote.h. Requests are sent with admin/data/s3_client.h. */
#include "admin/backup/remote.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "admin/backup/repository/shared_lock.h"
#include "admin/backup/series.h"
#include "admin/data/in_bucket.h"
#include "admin/data/s3_client.h"
#include "chatd/task/task.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

#define TEMP_SUFFIX ".new"

enum { NUMBER_DIGITS = 8, UPLOAD_ID_BYTES_MAX = 4096, SIZES_MAX = 500000 };

/* The file that is being written. */
struct writing {
    struct buf key; /* The S3 key, which ends in ".new". Empty if no file is being written. */
    /* `part` buffers the bytes that are not sent yet. `upload` is the multipart upload id, or is
     * empty if no such upload has begun. */
    struct buf part, upload;
    /* The number of bytes written, and a hash of the parts that have been sent. */
    uint64_t bytes, hash;
    size_t part_bytes;
    unsigned parts_count;
    bool is_unique; /* See remote_expect_unique. */
};

struct remote {
    struct env_uv_face face;
    struct env_ops ops;
    struct s3_client s3;
    size_t root_len; /* The length of "s3://BUCKET". */
    struct writing writing;
    json_t *sizes; /* The sizes of listed objects, by key, so that opening one needs no request. */
    uint64_t expected_bytes; /* The size of the next file to be written. */
    bool expects_unique;
    /* See remote_reuse_listing. The names are the keys of an object, which is NULL without one. */
    bool reuses_listing;
    struct buf listed_folder;
    json_t *listed_names;
};

/* An open file or a lock. Callers receive a pointer to it as a `struct env_file *`. */
struct object {
    struct buf key;
    uint64_t bytes;
    struct buf range;    /* The most recently read range. */
    uint64_t range_from; /* The offset of `range` in the object. */
    /* The Unix socket that dir_lock binds to lock a folder, or -1 if this is an open file. */
    int lock;
    uint64_t shared_id; /* The id of the lock in the cluster. */
};

static struct remote *remote_of(struct env *env)
{
    return CONTAINER_OF(env, struct remote, face.env);
}

static struct slice key_of(const struct remote *remote, const char *path)
{
    return slice_str(path + remote->root_len + (path[remote->root_len] == '/'));
}

/* ---- listing and locking folders ---- */

struct folder_walk {
    json_t *sizes; /* NULL when listing subfolders. */
    json_t *names; /* Collects the names, or is NULL. */
    struct buf prefix;
    env_name_cb each;
    void *arg;
};

static void name_listed(void *arg, const char *key, uint64_t bytes)
{
    const struct folder_walk *walk = arg;
    if (strlen(key) <= walk->prefix.len || strchr(key + walk->prefix.len, '/') != NULL) return;
    const char *name = key + walk->prefix.len;
    /* Only revocations/latest can change its size, and it is listed before each read. */
    if (walk->sizes != NULL && json_object_size(walk->sizes) < SIZES_MAX)
        json_object_set_new(walk->sizes, key, json_of_uint(bytes));
    if (walk->names != NULL) json_object_set_new(walk->names, name, json_null());
    walk->each(walk->arg, name);
}

static void folder_listed(void *arg, const char *key, uint64_t bytes)
{
    char *name = mem_string((struct slice){key, strlen(key) - (key[0] != '\0')});
    name_listed(arg, name, bytes);
    free(name);
}

static int names_list(struct remote *remote, const char *path, bool folders,
                      struct folder_walk walk)
{
    if (json_object_size(remote->sizes) == SIZES_MAX) json_object_clear(remote->sizes);
    walk.sizes = folders ? NULL : remote->sizes;
    buf_keep(&walk.prefix, key_of(remote, path));
    if (walk.prefix.len > 0) buf_u8(&walk.prefix, '/');
    int err = s3_list_keys(&remote->s3.session, buf_bytes(&walk.prefix),
                           folders ? S3_FOLDERS : S3_OBJECTS, folders ? folder_listed : name_listed,
                           &walk);
    buf_free(&walk.prefix);
    return err;
}

static void listing_drop(struct remote *remote)
{
    json_decref(remote->listed_names);
    remote->listed_names = NULL;
}

static bool is_listed(const struct remote *remote, struct slice folder)
{
    return remote->listed_names != NULL && slice_equal(folder, buf_bytes(&remote->listed_folder));
}

/* Keep the listing and the sizes current after this process has created or deleted a file. */
static void listing_update(struct remote *remote, const char *path, const uint64_t *bytes)
{
    struct slice key = key_of(remote, path);
    const char *name = strrchr(path, '/');
    bool listed = is_listed(remote, (struct slice){path, (size_t)(name++ - path)});
    json_object_deln(remote->sizes, key.data, key.len);
    if (bytes != NULL && json_object_size(remote->sizes) < SIZES_MAX)
        json_object_setn_new(remote->sizes, key.data, key.len, json_of_uint(*bytes));
    if (listed && bytes != NULL) json_object_set_new(remote->listed_names, name, json_null());
    if (listed && bytes == NULL) json_object_del(remote->listed_names, name);
}

static int dir_list(struct env *env, const char *path, env_name_cb each, void *arg)
{
    struct remote *remote = remote_of(env);
    if (is_listed(remote, slice_str(path))) {
        json_t *names = json_copy(remote->listed_names), *value; /* `each` may delete files. */
        const char *name;
        json_object_foreach(names, name, value) each(arg, name);
        json_decref(names);
        return 0;
    }
    bool is_month = remote->reuses_listing && series_is_month(strrchr(path, '/') + 1);
    if (is_month) {
        listing_drop(remote);
        remote->listed_names = json_object();
        buf_keep(&remote->listed_folder, slice_str(path));
    }
    struct folder_walk walk = {
        .names = is_month ? remote->listed_names : NULL, .each = each, .arg = arg};
    int err = names_list(remote, path, false, walk);
    if (is_month && err != 0) listing_drop(remote);
    return err;
}

void remote_reuse_listing(struct remote *remote)
{
    if (remote == NULL) return;
    listing_drop(remote);
    json_object_clear(remote->sizes);
    remote->reuses_listing = true;
}

int remote_subfolders(struct remote *remote, const char *path, env_name_cb each, void *arg)
{
    return names_list(remote, path, true, (struct folder_walk){.each = each, .arg = arg});
}

struct size_search {
    struct slice key;
    uint64_t bytes;
    bool found;
};

static void size_listed(void *arg, const char *key, uint64_t bytes)
{
    struct size_search *search = arg;
    if (!slice_is(search->key, key)) return;
    search->bytes = bytes;
    search->found = true;
}

static int object_size(struct remote *remote, struct slice key, uint64_t *bytes)
{
    const json_t *known = json_object_getn(remote->sizes, key.data, key.len);
    struct size_search search = {key, (uint64_t)json_integer_value(known), known != NULL};
    int err = search.found ? 0 : s3_list(&remote->s3, key, size_listed, &search);
    if (known == NULL && search.found && json_object_size(remote->sizes) < SIZES_MAX)
        json_object_setn_new(remote->sizes, key.data, key.len, json_of_uint(search.bytes));
    *bytes = search.bytes;
    return err == 0 && !search.found ? ERR_NOT_FOUND : err;
}

static int dir_make(struct env *env, const char *path)
{
    (void)env;
    (void)path;
    return 0;
}

/* Lock a folder against other local processes, by binding an abstract Unix socket that is named
 * after the folder. The kernel releases the name even if the process crashes. */
static int dir_lock(struct env *env, const char *path, struct env_file **lock)
{
    struct sockaddr_un name = {.sun_family = AF_UNIX};
    uint64_t hash =
        hash64_seed(slice_str(path), hash64(slice_str(remote_of(env)->s3.bucket.origin)));
    snprintf(name.sun_path + 1, sizeof(name.sun_path) - 1, "parley-backup-%016" PRIx64, hash);
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) return ERR_IO;
    /* Machines may reach the same bucket under different addresses. */
    uint64_t shared_id = hash64(slice_str(path));
    if (bind(fd, (const struct sockaddr *)&name, sizeof(name)) != 0 ||
        !shared_lock_take(remote_of(env)->s3.link, shared_id)) {
        close(fd);
        return ERR_LOCKED;
    }
    struct object *object = mem_zero(sizeof(*object));
    if (is_listed(remote_of(env), slice_str(path))) listing_drop(remote_of(env));
    object->lock = fd;
    object->shared_id = shared_id;
    *lock = (struct env_file *)object;
    return 0;
}

/* ---- writing ---- */

static void writing_end(struct writing *writing)
{
    buf_free(&writing->key);
    buf_free(&writing->part);
    buf_free(&writing->upload);
    *writing = (struct writing){0};
}

static struct slice final_key(struct slice temp_key)
{
    CHECK(temp_key.len > strlen(TEMP_SUFFIX));
    return (struct slice){temp_key.data, temp_key.len - strlen(TEMP_SUFFIX)};
}

bool remote_clear_refusal(struct remote *remote)
{
    if (remote == NULL || !remote->s3.refused) return false;
    remote->s3.refused = false;
    remote->s3.why[0] = '\0';
    return true;
}

/* Delete the ".new" object that stores the upload id. A refusal by the bucket is ignored, because
 * the leftover object is harmless. */
static int marker_delete(struct remote *remote, struct slice key)
{
    bool failed_before = remote->s3.why[0] != '\0';
    int err = s3_delete(&remote->s3.session, key);
    return err == ERR_IO && !failed_before && remote_clear_refusal(remote) ? 0 : err;
}

/* Read the start of an object that usually does not exist. */
static int probe(struct remote *remote, struct slice key, uint64_t bytes, struct buf *out)
{
    char *why = remote->s3.why;
    bool failed_before = why[0] != '\0';
    int err = s3_get(&remote->s3.session, key, 0, bytes, out);
    if (err != 0 && !failed_before && remote->s3.session.status == 403 &&
        strcmp(remote->s3.session.code, "AccessDenied") == 0)
        snprintf(why + strlen(why), sizeof(remote->s3.why) - strlen(why),
                 "; the login needs GetObject, and on some servers ListBucket without a limit to a "
                 "prefix");
    return err;
}

static int file_unlink(struct env *env, const char *path)
{
    struct remote *remote = remote_of(env);
    struct slice key = key_of(remote, path);
    struct buf upload = {0};
    listing_update(remote, path, NULL);
    if (key.len <= strlen(TEMP_SUFFIX) ||
        !slice_is(slice_from(key, key.len - strlen(TEMP_SUFFIX)), TEMP_SUFFIX))
        return s3_delete(&remote->s3.session, key);
    if (slice_equal(key, buf_bytes(&remote->writing.key))) writing_end(&remote->writing);
    int err = probe(remote, key, UPLOAD_ID_BYTES_MAX, &upload);
    if (err == 0 && upload.len > 0)
        err = s3_multipart_abort(&remote->s3.session, final_key(key), buf_bytes(&upload));
    buf_free(&upload);
    return err != 0 ? err : marker_delete(remote, key);
}

static bool is_numbered(struct slice key)
{
    struct slice name = key;
    uint64_t number;
    while (key.len > 0)
        name = slice_split(&key, '/');
    name = slice_split(&name, '.');
    name = slice_split(&name, '-');
    return name.len == NUMBER_DIGITS && slice_number(name, &number);
}

static struct s3_multipart upload_of(const struct writing *writing)
{
    struct slice key = final_key(buf_bytes(&writing->key));
    return (struct s3_multipart){key, buf_bytes(&writing->upload), writing->bytes,
                                 writing->part_bytes, !writing->is_unique && is_numbered(key)};
}

static int part_send(struct remote *remote)
{
    struct s3_session *session = &remote->s3.session;
    struct writing *writing = &remote->writing;
    struct slice key = buf_bytes(&writing->key), part = buf_bytes(&writing->part);
    int err = 0;
    if (writing->upload.len == 0) {
        err = s3_multipart_begin(session, final_key(key), &writing->upload);
        if (err == 0) err = s3_put(session, key, buf_bytes(&writing->upload), false);
    }
    if (err == 0) err = s3_multipart_put(session, upload_of(writing), ++writing->parts_count, part);
    writing->hash = hash64_seed(part, writing->hash);
    writing->part.len = 0;
    return err;
}

static int file_write(struct env *env, struct env_file *file, const void *data, size_t bytes,
                      uint64_t offset)
{
    struct writing *writing = &remote_of(env)->writing;
    (void)file;
    CHECK(offset == writing->bytes);
    while (bytes > 0) {
        size_t most = writing->part_bytes;
        size_t now = most - writing->part.len < bytes ? most - writing->part.len : bytes;
        int err = now == 0 ? part_send(remote_of(env)) : 0;
        if (err != 0) return err;
        buf_put(&writing->part, data, now);
        writing->bytes += now;
        data = (const uint8_t *)data + now;
        bytes -= now;
    }
    return 0;
}

/* Store the finished file as an object. Some S3 servers ignore `create_only`, so first check that
 * the object does not exist. The check uses GET, because listings can be incomplete. An incomplete
 * listing may be why the caller chose a name that is taken. */
static int object_create(struct remote *remote)
{
    struct s3_session *session = &remote->s3.session;
    const struct writing *writing = &remote->writing;
    struct s3_multipart upload = upload_of(writing);
    struct buf byte = {0};
    int err = upload.create_only ? probe(remote, upload.key, 1, &byte) : ERR_NOT_FOUND;
    buf_free(&byte);
    if (err != ERR_NOT_FOUND) return err == 0 ? ERR_EXISTS : err;
    return upload.id.len > 0
               ? s3_multipart_complete(session, upload, NULL, NULL)
               : s3_put(session, upload.key, buf_bytes(&writing->part), upload.create_only);
}

/* Whether the stored object has exactly the content of the file being written. */
static bool object_matches(struct s3_session *session, struct writing *writing)
{
    struct buf *part = &writing->part;
    uint64_t wanted = writing->upload.len > 0 ? writing->hash : hash64_seed(buf_bytes(part), 0);
    uint64_t hash = 0;
    for (uint64_t at = 0; at < writing->bytes; at += writing->part_bytes) {
        /* For the last part, request one extra byte to detect an object that is too long. */
        bool last = writing->bytes - at <= writing->part_bytes;
        part->len = 0;
        if (s3_get(session, upload_of(writing).key, at, writing->part_bytes + last, part) != 0)
            return false;
        hash = hash64_seed(buf_bytes(part), hash);
    }
    return hash == wanted;
}

/* Create the object. If an attempt succeeds but its response is lost, S3 rejects the retry. The
 * error may report an existing object, a locked object or a missing upload. A rejection therefore
 * counts as success if the object has the expected content. */
static int writing_commit(struct remote *remote)
{
    struct s3_client *s3 = &remote->s3;
    int err = object_create(remote);
    if (err == 0 || s3->session.status < 0 || s3->session.status >= 500) return err;
    if (object_matches(&s3->session, &remote->writing)) {
        s3->why[0] = '\0';
        s3->refused = false;
        return 0;
    }
    if (err != ERR_EXISTS && err != ERR_NOT_FOUND) return err;
    struct slice key = upload_of(&remote->writing).key;
    s3->refused = false;
    snprintf(s3->why, sizeof(s3->why),
             "%.*s %s. Check that only one machine writes to this folder, and try again",
             (int)key.len, (const char *)key.data,
             err == ERR_EXISTS ? "already exists, and was not overwritten"
                               : "was not stored, because its upload was aborted (NoSuchUpload)");
    return ERR_IO;
}

static int file_replace(struct env *env, const char *dir, const char *from, const char *to)
{
    struct remote *remote = remote_of(env);
    struct writing *writing = &remote->writing;
    struct slice key = key_of(remote, to);
    (void)dir;
    CHECK(slice_equal(key_of(remote, from), buf_bytes(&writing->key)));
    CHECK(slice_equal(key, final_key(buf_bytes(&writing->key))));
    int err = writing->upload.len > 0 ? part_send(remote) : 0;
    if (err == 0) err = writing_commit(remote);
    if (err == 0) listing_update(remote, to, &writing->bytes);
    if (err == 0 && writing->upload.len > 0) err = marker_delete(remote, buf_bytes(&writing->key));
    writing_end(writing);
    return err;
}

/* A no-op: the file becomes durable when it is renamed. */
static int file_sync(struct env *env, struct env_file *file)
{
    (void)env;
    (void)file;
    return 0;
}

static int file_truncate(struct env *env, struct env_file *file, uint64_t bytes)
{
    (void)file;
    CHECK(bytes == remote_of(env)->writing.bytes);
    return 0;
}

/* A bucket cannot reserve space. */
static int file_allocate(struct env *env, struct env_file *file, uint64_t bytes)
{
    (void)env;
    (void)file;
    (void)bytes;
    return ERR_INVAL;
}

/* ---- reading ---- */

static void file_close(struct env *env, struct env_file *file)
{
    struct object *object = (struct object *)file;
    if (object->lock >= 0) {
        shared_lock_release(remote_of(env)->s3.link, object->shared_id);
        close(object->lock);
    }
    buf_free(&object->key);
    buf_free(&object->range);
    free(object);
}

/* Opening a file for writing aborts any interrupted upload of it. */
static int file_open(struct env *env, const char *path, int flags, struct env_file **out)
{
    struct remote *remote = remote_of(env);
    struct object *object = mem_zero(sizeof(*object));
    int err;
    *object = (struct object){.bytes = UINT64_MAX, .lock = -1};
    buf_keep(&object->key, key_of(remote, path));
    if (flags & ENV_WRITE) {
        err = remote->expects_unique ? 0 : file_unlink(env, path);
        if (err == ERR_NOT_FOUND) err = 0;
        writing_end(&remote->writing);
        buf_keep(&remote->writing.key, buf_bytes(&object->key));
        remote->writing.part_bytes = s3_part_bytes(remote->expected_bytes);
        remote->writing.is_unique = remote->expects_unique;
        remote->expected_bytes = 0;
        remote->expects_unique = false;
    } else {
        err = object_size(remote, buf_bytes(&object->key), &object->bytes);
    }
    if (err == 0)
        *out = (struct env_file *)object;
    else
        file_close(env, (struct env_file *)object);
    return err;
}

static int file_size(struct env *env, struct env_file *file, uint64_t *bytes)
{
    (void)env;
    *bytes = ((const struct object *)file)->bytes;
    return 0;
}

static int range_read(struct remote *remote, struct object *object, uint64_t from)
{
    uint64_t bytes = object->bytes - from < S3_RANGE_BYTES ? object->bytes - from : S3_RANGE_BYTES;
    object->range.len = 0;
    int err = s3_get(&remote->s3.session, buf_bytes(&object->key), from, bytes, &object->range);
    if (err == 0 && object->range.len != bytes) err = ERR_CORRUPT;
    if (err != 0) object->range.len = 0;
    object->range_from = from;
    return err;
}

static int object_read(struct env *env, struct env_file *file, void *out, size_t bytes,
                       uint64_t offset, size_t *got)
{
    struct object *object = (struct object *)file;
    uint64_t left = offset < object->bytes ? object->bytes - offset : 0;
    CHECK(bytes <= S3_RANGE_BYTES);
    if (bytes > left) bytes = (size_t)left;
    bool cached =
        offset >= object->range_from && offset + bytes <= object->range_from + object->range.len;
    int err = bytes == 0 || cached ? 0 : range_read(remote_of(env), object, offset);
    if (err != 0) return err;
    if (bytes > 0) memcpy(out, object->range.data + (offset - object->range_from), bytes);
    *got = bytes;
    return 0;
}

/* ---- opening and closing ---- */

/* Validate the endpoint and `path`, and configure the bucket. Object keys are not escaped in URLs,
 * so the folder name may use only the characters that bucket_set_url accepts. */
static int bucket_find(struct remote *remote, const struct folder_options *options,
                       const char *path)
{
    char url[2 * CLI_PATH_BYTES + 2];
    const char *name = path + strlen(REMOTE_SCHEME);
    size_t name_len = strcspn(name, "/");
    if (options->s3_endpoint[0] == '\0')
        return cli_fail(EXIT_USAGE,
                        "--s3-endpoint is required: the URL of the bucket's S3 server, such as "
                        "https://s3.eu-central-1.amazonaws.com");
    if (bucket_set_url(&remote->s3.bucket, options->s3_endpoint) != 0 ||
        strcmp(remote->s3.bucket.path, "/") != 0)
        return cli_fail(EXIT_USAGE,
                        "--s3-endpoint must have the form https://HOST, without the bucket");
    snprintf(url, sizeof(url), "%s/%s", remote->s3.bucket.origin, name);
    if (name_len == 0 || strstr(name, "//") != NULL || strstr(name, "/.") != NULL ||
        bucket_set_url(&remote->s3.bucket, url) != 0)
        return cli_fail(EXIT_USAGE,
                        "%s: expected s3://BUCKET/FOLDER, with only letters, digits, '-', '_' and "
                        "'.' between the slashes",
                        path);
    remote->s3.bucket.path[name_len + 2] = '\0'; /* Truncate the path to "/BUCKET/". */
    remote->root_len = strlen(REMOTE_SCHEME) + name_len;
    int rv = in_bucket_proxy(&remote->s3.proxy, options->proxy, options->proxy_login);
    return rv != 0 ? rv
                   : in_bucket_login(&remote->s3.bucket, options->s3_region, options->s3_login);
}

int remote_open(const struct folder_options *options, struct cli_link *link, const char *path,
                struct remote **out)
{
    struct remote *remote = mem_zero(sizeof(*remote));
    int rv = bucket_find(remote, options, path);
    if (rv != 0) {
        remote_close(remote);
        return rv;
    }
    remote->sizes = json_object();
    s3_client_start(&remote->s3, link);
    env_uv_face_init(&remote->face, link->uv, &remote->ops);
    remote->ops.file_open = file_open;
    remote->ops.file_close = file_close;
    remote->ops.file_read = object_read;
    remote->ops.file_write = file_write;
    remote->ops.file_sync = file_sync;
    remote->ops.file_size = file_size;
    remote->ops.file_truncate = file_truncate;
    remote->ops.file_allocate = file_allocate;
    remote->ops.replace = file_replace;
    remote->ops.unlink = file_unlink;
    remote->ops.dir_make = dir_make;
    remote->ops.dir_list = dir_list;
    remote->ops.dir_lock = dir_lock;
    *out = remote;
    return 0;
}

void remote_close(struct remote *remote)
{
    if (remote == NULL) return;
    s3_client_close(&remote->s3);
    writing_end(&remote->writing);
    json_decref(remote->sizes);
    listing_drop(remote);
    buf_free(&remote->listed_folder);
    free(remote);
}

void remote_expect(struct remote *remote, uint64_t bytes)
{
    if (remote != NULL) remote->expected_bytes = bytes;
}

void remote_expect_unique(struct remote *remote)
{
    if (remote != NULL) remote->expects_unique = true;
}

bool remote_configuration(struct remote *remote, const char *name, struct buf *out)
{
    struct s3_client *s3 = &remote->s3;
    struct s3_request request = {0};
    struct bucket_link link = {"GET", slice_str(""), .fields = {{name, slice_str("")}}};
    int err = s3_send(&s3->session, link, &request);
    if (err == 0) buf_append(out, buf_bytes(&request.response));
    buf_free(&request.response);
    s3->why[0] = '\0';
    s3->refused = false;
    return err == 0 || s3->session.status == 404 || s3->session.status == 501;
}

struct env *remote_env(struct remote *remote)
{
    return &remote->face.env;
}

const char *remote_why(const struct remote *remote)
{
    return remote->s3.why;
}
