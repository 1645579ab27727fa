/* admin/cold/objects.c -- see objects.h. */
#include "admin/cold/objects.h"

#include "admin/cluster/cold_nodes.h"
#include "log/base/bytes.h"
#include "log/stream/row.h"

enum { HTTP_PARTIAL = 206, HTTP_BAD_RANGE = 416 };

static int set_bucket(struct objects *objects, struct cold_options options,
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
    int rv = cold_options_parse(&options, bucket, &objects->s3.proxy);
    if (rv != 0) return rv;
    /* Only the root of a bucket can be listed, so a folder becomes part of each key. */
    char *slash = strchr(bucket->path + 1, '/');
    buf_str(&objects->folder, slash != NULL ? slash + 1 : "");
    if (slash != NULL) slash[1] = '\0';
    return 0;
}

int objects_open(struct objects *objects, struct cli_link *link, const struct cold_options *options,
                 const struct survey *survey)
{
    *objects = (struct objects){0};
    s3_client_start(&objects->s3, link);
    int rv = set_bucket(objects, *options, survey);
    if (rv != 0) objects_close(objects);
    return rv;
}

void objects_close(struct objects *objects)
{
    s3_client_close(&objects->s3);
    buf_free(&objects->folder);
    *objects = (struct objects){0};
}

const char *objects_why(const struct objects *objects, int err)
{
    return err == ERR_IO && objects->s3.why[0] != '\0' ? objects->s3.why : err_text(err);
}

/* The caller frees the result. */
static struct buf key_of(const struct objects *objects, const struct cold_name *name)
{
    char text[COLD_NAME_TEXT_BYTES];
    struct buf key = {0};
    cold_name_text(name, text);
    buf_append(&key, buf_bytes(&objects->folder));
    buf_str(&key, text);
    return key;
}

int objects_read(struct objects *objects, const struct cold_name *name, uint64_t offset,
                 uint64_t bytes, struct buf *out)
{
    struct buf key = key_of(objects, name);
    struct s3_exchange exchange = {.request = {.from = offset, .to = offset + bytes}, .into = out};
    CHECK(bytes <= S3_RANGE_BYTES);
    int err = s3_ask(&objects->s3, &exchange,
                     (struct bucket_link){.method = "GET", .object = buf_bytes(&key)});
    int status = exchange.request.http.status;
    if (err == ERR_IO && status == HTTP_BAD_RANGE) { /* The object was truncated. */
        objects->s3.why[0] = '\0';
        out->len = 0;
        err = 0;
    } else if (err == 0 && status != HTTP_PARTIAL && offset > 0 && out->len > 0) {
        err = s3_fail(&objects->s3, &exchange.request); /* It ignored the range. */
    }
    s3_exchange_end(&exchange);
    buf_free(&key);
    return err;
}

struct key_filter {
    const struct objects *objects;
    uint64_t cluster;
    void (*each)(void *arg, const struct cold_name *name, uint64_t bytes);
    void *arg;
};

static void key_listed(void *arg, const char *key, uint64_t bytes)
{
    const struct key_filter *filter = arg;
    struct slice folder = buf_bytes(&filter->objects->folder);
    struct cold_name name;
    if (slice_begins(slice_str(key), folder) &&
        cold_name_parse(slice_str(key + folder.len), &name) && name.cluster == filter->cluster)
        filter->each(filter->arg, &name, bytes);
}

int objects_list(struct objects *objects, uint64_t cluster,
                 void (*each)(void *arg, const struct cold_name *name, uint64_t bytes), void *arg)
{
    struct buf prefix = {0};
    buf_append(&prefix, buf_bytes(&objects->folder));
    buf_printf(&prefix, "%016" PRIx64 "/", cluster);
    int err = s3_list(&objects->s3, buf_bytes(&prefix), key_listed,
                      &(struct key_filter){objects, cluster, each, arg});
    buf_free(&prefix);
    return err;
}

int objects_delete(struct objects *objects, const struct cold_name *name)
{
    struct buf key = key_of(objects, name);
    int err =
        s3_tell(&objects->s3, (struct bucket_link){.method = "DELETE", .object = buf_bytes(&key)},
                (struct slice){NULL, 0});
    buf_free(&key);
    return err == ERR_NOT_FOUND ? 0 : err;
}
