/* raft/program/options.h -- a daemon's configuration: a table of options, read from a file and from
 * flags.
 *
 * The same names serve both: `listen = 127.0.0.1:7000` in the file, `--listen 127.0.0.1:7000` as a
 * flag, and CHATD_LISTEN in the environment. Flags override the environment, which overrides the
 * file. Every error is one line that names the place, what is wrong and what is allowed.
 * Thread: any; no state. File format: raft/program/settings.h, one section. */
#ifndef RAFT_PROGRAM_OPTIONS_H_
#define RAFT_PROGRAM_OPTIONS_H_

#include "log/env/env.h"

struct option {
    const char *name; /* NULL: help is a heading. Alone in its row: an alias of the row above. */
    /* What it takes, for the usage: "HOST:PORT"; NULL: a flag without value. "X,..." is a list,
     * "X ..." may be given several times; in a file any other stands once. */
    const char *value;
    const char *help;
    /* Set it in config; value is NULL for a flag without one. 0, or -1 with *why (static storage)
     * saying what is allowed: "a port is 0 to 65535". Called again when given again. */
    int (*set)(void *config, const char *value, const char **why);
};

enum { OPTIONS_WHY_BYTES = 512 };

/* Read section of the file at path. -1: why is the line for the user. */
MUST_CHECK int options_file(const char *path, const char *section, const struct option options[],
                            size_t count, void *config, char why[OPTIONS_WHY_BYTES]);
/* Read the environment variables PROGRAM_NAME, such as LOGD_LOG_LEVEL. An empty variable counts as
 * unset. So does one whose flag is in argv, because a start script may build that flag from a
 * variable of the same name. -1 as above. */
MUST_CHECK int options_environment(const char *program, int argc, char **argv,
                                   const struct option options[], size_t count, void *config,
                                   char why[OPTIONS_WHY_BYTES]);
/* A variable's value without the white space and quotes around it; "" for NULL. Free the result. */
char *options_variable_value(const char *raw);
/* For a daemon: refuse a variable PROGRAM_NAME that is not a setting, or an empty one for a key or
 * a certificate. -1 as above. */
MUST_CHECK int options_environment_check(const char *program, int argc, char **argv,
                                         const struct option options[], size_t count,
                                         char why[OPTIONS_WHY_BYTES]);
/* Read argv[1 .. argc), "--name VALUE" or "--name=VALUE". -1 as above. */
MUST_CHECK int options_flags(int argc, char **argv, const struct option options[], size_t count,
                             void *config, char why[OPTIONS_WHY_BYTES]);
/* Whether the flag is one of these whose value is the next word: for who sorts words from flags. */
bool options_takes_next(const struct option options[], size_t count, const char *flag);
/* The value of --name in argv, or NULL: for --config, which is read before the others. */
const char *options_peek(int argc, char **argv, const char *name);
/* Print "  --name VALUE  help" for each. */
void options_usage(const struct option options[], size_t count);

/* Values. -1: *why says what is allowed; out untouched. */
MUST_CHECK int option_number(const char *value, uint64_t min, uint64_t max, uint64_t *out,
                             const char **why);
/* The same with an optional unit: 20GiB, 1.5 GB or 512M; 90s, 15m, 1h or 7d. */
MUST_CHECK int option_bytes(const char *value, uint64_t min, uint64_t max, uint64_t *out,
                            const char **why);
MUST_CHECK int option_seconds(const char *value, uint64_t min, uint64_t max, uint64_t *out,
                              const char **why);
MUST_CHECK int option_address(const char *value, struct env_address *out, const char **why);
/* Parse on/off, true/false, yes/no or 1/0, ignoring case. */
MUST_CHECK int option_switch(const char *value, bool *out, const char **why);
/* HOST:PORT,HOST:PORT,... into out[0 .. max); spaces and ends of lines may stand between, too. */
MUST_CHECK int option_addresses(const char *value, struct env_address *out, unsigned max,
                                unsigned *count, const char **why);

#endif /* RAFT_PROGRAM_OPTIONS_H_ */
