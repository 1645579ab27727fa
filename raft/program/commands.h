/* raft/program/commands.h -- a program with subcommands: their declarations, their help, and
 * running the one that the command line names.
 *
 * Every such program has `PROGRAM help [COMMAND]`, `PROGRAM COMMAND --help` and `PROGRAM version`.
 * What follows `--` is not an option, nor is what cannot be one, such as "--- failed ---".
 * Exit codes: the command's own; EXIT_USAGE after one line on stderr; EXIT_FAILED when the output
 * could not be written. Thread: any; no state. */
#ifndef RAFT_PROGRAM_COMMANDS_H_
#define RAFT_PROGRAM_COMMANDS_H_

#include "raft/program/command_options.h"

enum { EXIT_FINE = 0, EXIT_FAILED = 1, EXIT_USAGE = 2 };
enum { COMMAND_WORDS_MAX = 72 }; /* Enough to name every node of a cluster. */

struct cli; /* What all commands of a program share. Each program defines its own. */

struct command {
    const char *name; /* "chat tail" */
    /* "CHAT [TEXT]" or "NODE ...", from which their number is checked; NULL: none. */
    const char *arguments;
    unsigned arguments_max; /* With "...": the limit, if it is below COMMAND_WORDS_MAX. */
    const char *summary;    /* One line that starts with a verb, without a period. */
    const char *details;    /* Whole sentences, wrapped when printed; may be NULL. */
    const char *example;    /* Shell commands, one a line; may be NULL. */
    const struct command_option *shared;  /* The options that fill struct cli; may be NULL. */
    const struct command_option *options; /* The command's own; may be NULL. */
    size_t options_bytes;                 /* The size of the struct that those fill. */
    int (*run)(struct cli *cli);          /* Returns the exit code. */
};
#define COMMAND_OPTIONS(tag, table) .options = table, .options_bytes = sizeof(struct tag)

/* A heading in the program's help, and its commands. */
enum { SECTION_COMMANDS_MAX = 16 };
struct command_section {
    const char *title;
    const struct command *commands[SECTION_COMMANDS_MAX + 1];
};

struct commands {
    const char *program;
    const struct command_section *sections; /* Ends with {0}. */
    const char *exits;                      /* "0 done, 1 failed": its exit codes, for the help. */
    /* Filled before the command runs: the shared options, COMMAND_WORDS_MAX arguments, and (unless
     * NULL) a pointer to the command's own options, which is valid until it returns. */
    struct cli *cli;
    const char **words;
    const void **options;
};

/* Run the command that argv names, and return the program's exit code. */
int commands_run(const struct commands *commands, int argc, char **argv);

/* Print one line to stderr: "PROGRAM: text", or with json {"error": text, "exit": exit_code}. */
void commands_fail(const char *program, bool json, int exit_code, const char *text);

#endif /* RAFT_PROGRAM_COMMANDS_H_ */
