/* raft/program/logging.h -- a daemon's `log-level` and `log-format` settings.
 *
 * In JSON, each line is an object with `time`, `level`, `area` and `msg` (the plain message). Each
 * key=value pair in the message is also added as a string member.
 * Thread: any; no state. Tests: trace_test. */
#ifndef RAFT_PROGRAM_LOGGING_H_
#define RAFT_PROGRAM_LOGGING_H_

#include "log/base/codec.h"
#include "log/env/diag.h"

struct logging {
    enum diag_level level;
    bool json;
};
#define LOGGING_DEFAULT ((struct logging){.level = DIAG_INFO})

/* Parse a setting's value. Call these functions from the option's setter. */
MUST_CHECK int logging_set_level(struct logging *logging, const char *value, const char **why);
MUST_CHECK int logging_set_format(struct logging *logging, const char *value, const char **why);
#define LOGGING_OPTIONS(set_level, set_format)                                              \
    {"log-level", "LEVEL", "set the log level: error, warn, info or debug (default: info)", \
     set_level},                                                                            \
    {                                                                                       \
        "log-format", "text|json", "set the log line format (default: text)", set_format    \
    }

/* Set up `diag` to write to stderr with these settings. Borrows `env`. */
void logging_open(const struct logging *logging, struct env *env, struct diag *diag);
/* Convert a timestamped log line to JSON, and append the result to `out`. */
void logging_json(struct slice line, struct buf *out);

#endif /* RAFT_PROGRAM_LOGGING_H_ */
