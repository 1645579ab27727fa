/* admin/data/in_bucket.c -- see in_bucket.h. */
#include "admin/data/in_bucket.h"

#include <stdlib.h>

#include "admin/config/defaults.h"
#include "admin/data/s3_client.h"

const struct command_option IN_BUCKET_OPTIONS[] = {
    {"s3", "URL", "Read files from this S3 bucket (default: the one that chatd uses)",
     OPTION_NONEMPTY(in_bucket_options, url)},
    {"s3-region", "NAME", "Set the bucket's region (default: us-east-1)",
     OPTION_NONEMPTY(in_bucket_options, region)},
    {"s3-login", "FILE",
     "Read the bucket's KEY-ID:SECRET from FILE (default: AWS variables, or chatd's login)",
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

static int connect_bucket(struct in_bucket *in)
{
    const struct in_bucket_options *given = in->options;
    struct cold_options options = {given->url, given->region, given->login, given->proxy,
                                   given->proxy_login};
    in->options = NULL;
    default_bucket(in->link->task, "chatd", &options);
    if (options.url[0] == '\0') return 0;
    if (bucket_set_url(&in->bucket, options.url) != 0)
        return cli_fail(EXIT_USAGE, "--s3: expected https://HOST/BUCKET or https://BUCKET.HOST");
    int rv = in_bucket_proxy(&in->proxy, options.proxy, options.proxy_login);
    if (rv == 0) rv = in_bucket_login(&in->bucket, options.region, options.credentials);
    if (rv != 0) return rv;
    in->client = mem_zero(sizeof(*in->client));
    s3_client_start(in->client, in->link);
    in->client->session.bucket = &in->bucket;
    in->bucket.proxy = &in->proxy;
    return 0;
}

/* chatd's bucket is opened at the first read, so that it cannot fail an export without files. */
int in_bucket_open(struct in_bucket *in, const struct in_bucket_options *options,
                   struct cli_link *link)
{
    *in = (struct in_bucket){.link = link, .options = options};
    return options->url[0] == '\0' ? 0 : connect_bucket(in);
}

void in_bucket_close(struct in_bucket *in)
{
    if (in->client != NULL) s3_client_close(in->client);
    free(in->client);
    bucket_free(&in->bucket);
    outbound_proxy_free(&in->proxy);
}

int in_bucket_read(struct in_bucket *in, const struct file *file, uint64_t from, struct buf *out)
{
    uint64_t bytes = file->size - from < S3_RANGE_BYTES ? file->size - from : S3_RANGE_BYTES;
    if ((in->options != NULL && connect_bucket(in) != 0) || in->client == NULL) {
        snprintf(in->why, sizeof(in->why),
                 "files are stored in an S3 bucket; pass the --s3 and --s3-login that chatd uses");
        return ERR_IO;
    }
    out->len = 0;
    in->why[0] = in->client->why[0] = '\0';
    int err = s3_get(&in->client->session, file->data, from, bytes, out);
    /* Report a missing object as ERR_IO. The caller would take ERR_NOT_FOUND to mean that the file
     * was deleted on purpose. */
    if (err == ERR_NOT_FOUND || (err == 0 && out->len != bytes))
        err = s3_reject(&in->client->session, "the object is missing or too short");
    if (err == ERR_IO)
        snprintf(in->why, sizeof(in->why), "cannot read a file from the S3 store: %s",
                 in->client->why);
    return err;
}
