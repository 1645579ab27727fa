/* admin/cli/key_option.h -- the --data-key option of the commands that read a stopped node's files.
 *
 * The option may be repeated, because each machine has its own keys. Thread: the main thread. */
#ifndef ADMIN_CLI_KEY_OPTION_H_
#define ADMIN_CLI_KEY_OPTION_H_

#include "admin/cli/cli.h"
#include "log/crypt/data_keys.h"

/* Where `parley setup` puts a machine's keys. */
#define KEY_FILE_DEFAULT "/etc/parley/data.key"

struct key_options {
    const char *paths[DATA_KEYS_MAX]; /* Borrowed from argv. */
    unsigned count;
};
extern const struct command_option KEY_OPTIONS[];

/* Read all key files into one key ring. If none was given, use the data.key beside parley.ini, or
 * else KEY_FILE_DEFAULT, if it is readable. Returns 0, or an exit code after printing an error. */
MUST_CHECK int key_options_read(const struct key_options *options, struct data_keys *out);

#endif /* ADMIN_CLI_KEY_OPTION_H_ */
