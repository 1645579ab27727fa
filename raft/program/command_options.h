/* raft/program/command_options.h -- the options of a command (commands.h), declared as a table.
 *
 * A row names the struct field that it fills, so parsing, range checks, defaults and help all come
 * from that row. A table ends with {0}. Thread: any; no state. */
#ifndef RAFT_PROGRAM_COMMAND_OPTIONS_H_
#define RAFT_PROGRAM_COMMAND_OPTIONS_H_

#include "raft/program/options.h"

enum { OPTION_TEXT_BYTES = 1024 }; /* Maximum size of a text option, including the NUL. */
/* The default of a numeric option that must distinguish "not given" from 0. */
#define OPTION_UNSET UINT64_MAX

enum option_kind {
    OPTION_IS_CUSTOM,
    OPTION_IS_FLAG,
    OPTION_IS_NUMBER,
    OPTION_IS_TEXT,
    OPTION_IS_NONEMPTY,
    OPTION_IS_GROUP
};

struct command_option {
    /* The option's name, the placeholder for its value (such as "HOST:PORT") and its help text, as
     * in `struct option` (options.h). */
    const char *name, *value, *help;
    /* Parses a custom value into the field, or validates a text value. The return value is the same
     * as for the setter in struct option. */
    int (*set)(void *field, const char *value, const char **why);
    enum option_kind kind;
    size_t offset; /* The field's offset. With 0, `set` receives the whole struct. */
    uint64_t min, max, fallback;
    const char *unit;
    const struct command_option *group;
};

/* In a table row, put one of these macros after the option's name, value and help. The option is
 * stored in member `field` of struct `tag`, and the compiler checks the member's type. */
#define OPTION_AT(tag, field, type) \
    .offset = _Generic(((struct tag *)0)->field, type : offsetof(struct tag, field))
#define OPTION_FLAG(tag, field) .kind = OPTION_IS_FLAG, OPTION_AT(tag, field, bool)
/* A numeric option. The help shows the default, unless it is 0 or OPTION_UNSET. */
#define OPTION_NUMBER(tag, field, low, high, units, initial)                            \
    .kind = OPTION_IS_NUMBER, OPTION_AT(tag, field, uint64_t), .min = low, .max = high, \
    .unit = units, .fallback = initial
/* A text option. The value points into argv, or is "" when the option is absent. */
#define OPTION_TEXT(tag, field) .kind = OPTION_IS_TEXT, OPTION_AT(tag, field, const char *)
/* A text option that must not be empty. An empty value usually comes from an unset shell variable.
 * Treating the option as absent would be dangerous: a command might write an unencrypted backup, or
 * list every user's chats. */
#define OPTION_NONEMPTY(tag, field) .kind = OPTION_IS_NONEMPTY, OPTION_AT(tag, field, const char *)
#define OPTION_CUSTOM(tag, field, parse) .set = parse, .offset = offsetof(struct tag, field)
/* Expands to a complete row that includes another table. That table fills the struct `field`. */
#define OPTION_GROUP(tag, field, table) \
    .name = "", .kind = OPTION_IS_GROUP, .offset = offsetof(struct tag, field), .group = table

/* In the functions below, `table` may be NULL, and `config` is the struct that the table fills. */

/* Set the defaults in a zeroed config. */
void command_options_init(const struct command_option *table, void *config);
/* Look up `flag` ("--name" or "--name=value") and set *field. Returns NULL if no option matches. */
const struct command_option *command_options_find(const struct command_option *table, void *config,
                                                  const char *flag, void **field);
/* Return the option name that is most similar to `flag`, or NULL if none is close. */
const char *command_options_suggest(const struct command_option *table, const char *flag);
/* Store `value` in `field`. `value` is NULL for a boolean option. Returns 0, or -1 after writing an
 * error message that names `flag` to `why`. */
MUST_CHECK int command_option_set(const struct command_option *option, const char *flag,
                                  void *field, const char *value, char why[OPTIONS_WHY_BYTES]);
/* Print "  --name VALUE  help" for each option. */
void command_options_print(const struct command_option *table);

#endif /* RAFT_PROGRAM_COMMAND_OPTIONS_H_ */
