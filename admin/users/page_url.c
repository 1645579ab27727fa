/* admin/users/page_url.c -- see page_url.h. */
#include "admin/users/page_url.h"

#include <strings.h>

#include "admin/config/defaults.h"

int page_url_check(void *field, const char *value, const char **why)
{
    (void)field;
    *why =
        "the web client's URL must start with https:// or http://, and contain no spaces or quotes";
    if (strncasecmp(value, "https://", 8) != 0 && strncasecmp(value, "http://", 7) != 0) return -1;
    return strpbrk(value, " \t\r\n\"\\") == NULL ? 0 : -1;
}

int page_url(struct cli *cli, const char *url, char out[CLI_PATH_BYTES])
{
    if (url[0] != '\0') {
        size_t len = strlen(url);
        while (len > 0 && url[len - 1] == '/')
            len--;
        snprintf(out, CLI_PATH_BYTES, "%.*s", (int)len, url);
        return 0;
    }
    int rv = cli_find_nodes(cli);
    if (rv == 0 && cli->dir[0] == '\0' && cli->port == 0 && !cli->guessed) {
        char origin[CLI_PATH_BYTES];
        const char *why;
        if (default_origin(cli, origin) && page_url_check(NULL, origin, &why) == 0)
            return page_url(cli, origin, out);
        return cli_fail(EXIT_USAGE, "--url https://... is required: the address of the web client");
    }
    struct cli_cluster cluster;
    if (rv == 0) rv = cli_cluster_find(cli, &cluster);
    if (rv == 0) memcpy(out, cluster.page, sizeof(cluster.page));
    return rv;
}
