/* admin/cold/objects.c -- see objects.h. */
#include "admin/cold/objects.h"

#include "admin/cluster/cold_nodes.h"
#include "admin/config/defaults.h"
#include "log/base/bytes.h"

/* Objects up to this size are uploaded in one request. The limit is large enough for any cold
 * history object, because the nodes' S3 credentials may not allow multipart uploads. */
enum { SINGLE_PUT_BYTES = 2 * COLD_OBJECT_BYTES };

static int set_bucket(struct objects *objects, struct task *task, struct cold_options options,
                      const struct survey *survey)
{
    struct bucket *bucket = &objects->s3.bucket;
    if (options.url[0] == '\0') {
        const char *region = cold_nodes_setting(survey, "region");
        options.url = cold_nodes_setting(survey, "bucket");
        if (options.region[0] == '\0' && region != NULL) options.region = region;
    }
    if (options.url == NULL)
        return cli_fail(EXIT_FAILED, "no node has a bucket: pass --cold-bucket URL");
    default_bucket(task, "logd", &options);
    return cold_options_parse(&options, bucket, &objects->s3.proxy);
}

int objects_open(struct objects *objects, struct cli_link *link, const struct cold_options *options,
                 const struct survey *survey)
{
    *objects = (struct objects){0};
    s3_client_start(&objects->s3, link);
    int rv = set_bucket(objects, link->task, *options, survey);
    if (rv != 0) objects_close(objects);
    return rv;
}

void objects_close(struct objects *objects)
{
    s3_client_close(&objects->s3);
    *objects = (struct objects){0};
}

const char *objects_why(const struct objects *objects, int err)
{
    return err == ERR_IO && objects->s3.why[0] != '\0' ? objects->s3.why : err_text(err);
}

int objects_read(struct objects *objects, const char *key, uint64_t offset, uint64_t bytes,
                 struct buf *out)
{
    CHECK(bytes <= S3_RANGE_BYTES);
    out->len = 0;
    return s3_get(&objects->s3.session, slice_str(key), offset, bytes, out);
}

struct part_source {
    int (*next)(void *arg, struct slice *out);
    void *arg;
    struct buf part;
    /* Data from `next` that did not fit into `part`. Empty at the end of the input. */
    struct slice rest;
};

static int next_part(struct part_source *source, size_t bytes)
{
    for (source->part.len = 0;;) {
        int err = source->rest.len == 0 ? source->next(source->arg, &source->rest) : 0;
        size_t room = bytes - source->part.len;
        if (err != 0 || source->rest.len == 0 || room == 0) return err;
        size_t taken = source->rest.len < room ? source->rest.len : room;
        buf_put(&source->part, source->rest.data, taken);
        source->rest = slice_from(source->rest, taken);
    }
}

/* Store an object with a multipart upload. The first part must already be in source->part. */
static int write_parts(struct s3_session *session, struct slice key, struct part_source *source)
{
    struct buf id = {0};
    int err = s3_multipart_begin(session, key, &id);
    struct s3_multipart upload = {.key = key, .id = buf_bytes(&id), .part_bytes = source->part.len};
    for (unsigned number = 1; err == 0; number++) {
        upload.bytes += source->part.len;
        err = s3_multipart_put(session, upload, number, buf_bytes(&source->part));
        if (err != 0 || source->rest.len == 0) break;
        err = next_part(source, upload.part_bytes);
    }
    if (err == 0) err = s3_multipart_complete(session, upload, NULL, NULL);
    if (err != 0 && id.len > 0) (void)!s3_multipart_abort(session, key, upload.id);
    buf_free(&id);
    return err;
}

int objects_write(struct objects *objects, const char *key, uint64_t bytes,
                  int (*next)(void *arg, struct slice *out), void *arg)
{
    struct s3_session *session = &objects->s3.session;
    struct part_source source = {.next = next, .arg = arg};
    int err =
        next_part(&source, bytes <= SINGLE_PUT_BYTES ? SINGLE_PUT_BYTES : s3_part_bytes(bytes));
    if (err == 0)
        err = source.rest.len == 0 ? s3_put(session, slice_str(key), buf_bytes(&source.part), false)
                                   : write_parts(session, slice_str(key), &source);
    buf_free(&source.part);
    return err;
}

struct key_filter {
    uint64_t cluster;
    void (*each)(void *arg, const struct cold_name *name, uint64_t bytes);
    void *arg;
};

static void key_listed(void *arg, const char *key, uint64_t bytes)
{
    const struct key_filter *filter = arg;
    struct cold_name name;
    if (cold_name_parse(slice_str(key), &name) && name.cluster == filter->cluster)
        filter->each(filter->arg, &name, bytes);
}

int objects_list(struct objects *objects, uint64_t cluster,
                 void (*each)(void *arg, const struct cold_name *name, uint64_t bytes), void *arg)
{
    struct buf prefix = {0};
    buf_printf(&prefix, "%016" PRIx64 "/", cluster);
    int err = s3_list(&objects->s3, buf_bytes(&prefix), key_listed,
                      &(struct key_filter){cluster, each, arg});
    buf_free(&prefix);
    return err;
}

int objects_delete(struct objects *objects, const char *key)
{
    return s3_delete(&objects->s3.session, slice_str(key));
}
