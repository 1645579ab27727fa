/* admin/log/read_options.h -- the options that a command needs to read all records of a stopped
 * node: its data keys, and the bucket with its cold history. */
#ifndef ADMIN_LOG_READ_OPTIONS_H_
#define ADMIN_LOG_READ_OPTIONS_H_

#include "admin/cli/cold_options.h"
#include "admin/cli/key_option.h"

struct read_options {
    struct key_options keys;
    struct cold_options cold;
};
static const struct command_option READ_OPTIONS[] = {
    {OPTION_GROUP(read_options, keys, KEY_OPTIONS)},
    {OPTION_GROUP(read_options, cold, COLD_OPTIONS)},
    {0},
};

#endif /* ADMIN_LOG_READ_OPTIONS_H_ */
