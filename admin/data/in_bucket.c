/* admin/data/in_bucket.c -- see in_bucket.h. */
#include "admin/data/in_bucket.h"

#include "chatd/net/outgoing.h"

enum {
    RANGE_BYTES = 8 * 1024 * 1024,
    RANGE_MS = 120 * 1000,
    LINK_S = 15 * 60, /* Stores let clocks differ as much. */
    TRIES_MAX = 3,
};

const struct command_option IN_BUCKET_OPTIONS[] = {
    {"s3", "URL", "Read files from this S3 bucket, the one that chatd uses",
     OPTION_NONEMPTY(in_bucket_options, url)},
    {"s3-region", "NAME", "Set the bucket's region (default: us-east-1)",
     OPTION_NONEMPTY(in_bucket_options, region)},
    {"s3-login", "FILE", "Read the bucket's KEY-ID:SECRET from FILE (default: AWS variables)",
     OPTION_NONEMPTY(in_bucket_options, login)},
    {"outbound-proxy", "URL", "Connect to S3 through this HTTP proxy (http://HOST:PORT)",
     OPTION_NONEMPTY(in_bucket_options, proxy)},
    {"outbound-proxy-login", "FILE", "Read the proxy's USER:PASSWORD from FILE",
     OPTION_NONEMPTY(in_bucket_options, proxy_login)},
    {0},
};

int in_bucket_login(struct bucket *bucket, const char *region, const char *login)
{
    if (region[0] != '\0') bucket->region = mem_string(slice_str(region));
    if (bucket_set_login(bucket, login[0] != '\0' ? login : NULL) == 0) return 0;
    return cli_fail(
        EXIT_USAGE, "--s3-login must name " CREDENTIALS_EXPECTED "%s",
        login[0] != '\0' ? "" : ", unless AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY are set");
}

int in_bucket_proxy(struct outbound_proxy *proxy, const char *url, const char *login)
{
    if (url[0] != '\0' && outbound_proxy_set_url(proxy, url) != 0)
        return cli_fail(EXIT_USAGE, "--outbound-proxy: " OUTBOUND_URL_EXPECTED);
    if (login[0] != '\0' && outbound_proxy_read_login(proxy, login) != 0)
        return cli_fail(EXIT_USAGE, "--outbound-proxy-login %s: " OUTBOUND_LOGIN_EXPECTED, login);
    return 0;
}

int in_bucket_open(struct in_bucket *in, const struct in_bucket_options *options,
                   struct cli_link *link)
{
    *in = (struct in_bucket){.link = link};
    if (options->url[0] == '\0') return 0;
    if (bucket_set_url(&in->bucket, options->url) != 0)
        return cli_fail(EXIT_USAGE, "--s3: expected https://HOST/BUCKET or https://BUCKET.HOST");
    in->outgoing = outgoing_create(link->env);
    int rv = in_bucket_proxy(&in->proxy, options->proxy, options->proxy_login);
    return rv != 0 ? rv : in_bucket_login(&in->bucket, options->region, options->login);
}

void in_bucket_close(struct in_bucket *in)
{
    outgoing_destroy(in->outgoing);
    bucket_free(&in->bucket);
    outbound_proxy_free(&in->proxy);
}

static int range_read(struct in_bucket *in, const char *url, uint64_t from, uint64_t bytes,
                      struct buf *out)
{
    char range[64];
    const char *const headers[] = {range, NULL};
    snprintf(range, sizeof(range), "Range: bytes=%" PRIu64 "-%" PRIu64, from, from + bytes - 1);
    struct reach reach = REACH_ALL;
    reach.proxy = &in->proxy;
    struct outgoing_request request = {.reach = &reach,
                                       .url = url,
                                       .headers = headers,
                                       .limit_ms = RANGE_MS,
                                       .bytes_max = RANGE_BYTES};
    const struct task_block *mark = task_mark(in->link->task);
    int err = outgoing_fetch(in->link->task, in->outgoing, &request);
    buf_keep(out, buf_bytes(&request.answer));
    task_free_since(in->link->task, mark);
    if (err != 0 || (request.status / 100 == 2 && out->len == bytes)) return err;
    if (request.status < 0)
        snprintf(in->why, sizeof(in->why), "cannot reach the S3 store: %s", request.why);
    else
        snprintf(in->why, sizeof(in->why), "cannot read a file from the S3 store: status %d",
                 request.status);
    return ERR_IO;
}

int in_bucket_read(struct in_bucket *in, const struct file *file, uint64_t from, struct buf *out)
{
    struct buf url = {0};
    uint64_t bytes = file->size - from < RANGE_BYTES ? file->size - from : RANGE_BYTES;
    int err = ERR_IO;
    if (in->bucket.origin == NULL) {
        snprintf(in->why, sizeof(in->why),
                 "files are stored in an S3 bucket; pass the --s3 and --s3-login that chatd uses");
        return err;
    }
    bucket_link(&in->bucket,
                &(struct bucket_link){.method = "GET",
                                      .object = file->data,
                                      .from_ms = env_wall_ms(in->link->env),
                                      .life_s = LINK_S},
                &url);
    for (unsigned i = 0; i < TRIES_MAX && err == ERR_IO; i++)
        err = range_read(in, (const char *)url.data, from, bytes, out);
    if (err == 0) in->why[0] = '\0';
    buf_free(&url);
    return err;
}
