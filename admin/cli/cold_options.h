/* admin/cli/cold_options.h -- the options that name the bucket for cold history.
 *
 * Errors: 0, or an exit code after printing an error. */
#ifndef ADMIN_CLI_COLD_OPTIONS_H_
#define ADMIN_CLI_COLD_OPTIONS_H_

#include "raft/http/outbound_proxy.h"
#include "raft/program/command_options.h"
#include "raft/s3/bucket.h"

struct cold_options {
    const char *url, *region, *credentials, *proxy, *proxy_login;
};
extern const struct command_option COLD_OPTIONS[];

/* Fill in `bucket` and `proxy`, which must be zeroed. The caller frees both, even on failure. */
MUST_CHECK int cold_options_parse(const struct cold_options *options, struct bucket *bucket,
                                  struct outbound_proxy *proxy);
/* Validate the options, all of which may be absent. The bucket is not contacted. */
MUST_CHECK int cold_options_check(const struct cold_options *options);

enum { COLD_SETTINGS = 5 };
struct cold_setting {
    const char *name, *value; /* Borrowed. The value is empty if the option is absent. */
    /* If the value names a file, this is the name of that file's copy in /etc/parley. */
    const char *copy;
};
/* Convert the options to the corresponding logd settings, in the order of COLD_OPTIONS. */
void cold_options_list(const struct cold_options *options, struct cold_setting out[COLD_SETTINGS]);

#endif /* ADMIN_CLI_COLD_OPTIONS_H_ */
