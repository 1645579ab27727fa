/* admin/cli/cold_options.c -- see cold_options.h. */
#include "admin/cli/cold_options.h"

#include "admin/cli/output.h"
#include "log/base/bytes.h"

const struct command_option COLD_OPTIONS[] = {
    {"cold-bucket", "URL", "Use this S3 bucket for cold history (https://HOST/BUCKET)",
     OPTION_NONEMPTY(cold_options, url)},
    {"cold-bucket-region", "NAME", "Set that bucket's region",
     OPTION_NONEMPTY(cold_options, region)},
    {"cold-bucket-login", "FILE",
     "Read that bucket's KEY-ID:SECRET from FILE (default: AWS variables, or logd's login)",
     OPTION_NONEMPTY(cold_options, credentials)},
    {"cold-bucket-proxy", "URL",
     "Connect to that bucket through this HTTP proxy (http://HOST:PORT)",
     OPTION_NONEMPTY(cold_options, proxy)},
    {"cold-bucket-proxy-login", "FILE", "Read that proxy's USER:PASSWORD from FILE",
     OPTION_NONEMPTY(cold_options, proxy_login)},
    {0},
};

static int set_proxy(struct outbound_proxy *proxy, const struct cold_options *options)
{
    if (options->proxy[0] != '\0' && outbound_proxy_set_url(proxy, options->proxy) != 0)
        return cli_fail(EXIT_USAGE, "--cold-bucket-proxy: " OUTBOUND_URL_EXPECTED);
    if (options->proxy_login[0] != '\0' &&
        outbound_proxy_read_login(proxy, options->proxy_login) != 0)
        return cli_fail(EXIT_USAGE, "--cold-bucket-proxy-login %s: " OUTBOUND_LOGIN_EXPECTED,
                        options->proxy_login);
    return 0;
}

int cold_options_parse(const struct cold_options *options, struct bucket *bucket,
                       struct outbound_proxy *proxy)
{
    const char *login = options->credentials;
    if (bucket_set_url(bucket, options->url) != 0)
        return cli_fail(EXIT_USAGE,
                        "--cold-bucket: expected https://HOST/BUCKET or https://BUCKET.HOST");
    if (options->region[0] != '\0') bucket->region = mem_string(slice_str(options->region));
    if (bucket_set_login(bucket, login[0] != '\0' ? login : NULL) != 0)
        return cli_fail(
            EXIT_USAGE, "--cold-bucket-login must name " CREDENTIALS_EXPECTED "%s",
            login[0] != '\0' ? "" : ", unless AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY are set");
    return set_proxy(proxy, options);
}

void cold_options_list(const struct cold_options *options, struct cold_setting out[COLD_SETTINGS])
{
    out[0] = (struct cold_setting){"cold-bucket", options->url, NULL};
    out[1] = (struct cold_setting){"cold-bucket-region", options->region, NULL};
    out[2] = (struct cold_setting){"cold-bucket-login", options->credentials, "cold.login"};
    out[3] = (struct cold_setting){"outbound-proxy", options->proxy, NULL};
    out[4] = (struct cold_setting){"outbound-proxy-login", options->proxy_login, "proxy.login"};
}

int cold_options_check(const struct cold_options *options)
{
    struct cold_setting settings[COLD_SETTINGS];
    struct bucket bucket = {0};
    struct outbound_proxy proxy = {0};
    cold_options_list(options, settings);
    for (size_t i = 0; i < COLD_SETTINGS && options->url[0] == '\0'; i++)
        if (settings[i].value[0] != '\0')
            return cli_fail(EXIT_USAGE, "--%s requires --cold-bucket", COLD_OPTIONS[i].name);
    int rv = options->url[0] == '\0' ? 0 : cold_options_parse(options, &bucket, &proxy);
    bucket_free(&bucket);
    outbound_proxy_free(&proxy);
    return rv;
}
