/* admin/users/page_url.h -- the web client's base URL, for the links that commands print. */
#ifndef ADMIN_USERS_PAGE_URL_H_
#define ADMIN_USERS_PAGE_URL_H_

#include "admin/cli/cli.h"

/* The --url option of a command whose options struct has `const char *url`. */
int page_url_check(void *field, const char *value, const char **why);
#define PAGE_URL_OPTION(tag)                                                                \
    {                                                                                       \
        "url", "URL",                                                                       \
            "Start links with the web client's URL (default: this machine's first origin)", \
            OPTION_NONEMPTY(tag, url), .set = page_url_check                                \
    }

/* Write `url` to `out` without a trailing slash. If `url` is empty, use this machine's `origin`,
 * or the URL of the `parley dev` cluster. Returns 0, or an exit code after printing an error. */
MUST_CHECK int page_url(struct cli *cli, const char *url, char out[CLI_PATH_BYTES]);

#endif /* ADMIN_USERS_PAGE_URL_H_ */
