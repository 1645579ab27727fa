/* raft/program/commands.h -- a program that does one of several things: a table of its commands,
 * and picking one by its words.
 *
 * `PROGRAM help [COMMAND]`, `PROGRAM COMMAND --help` and `PROGRAM version` are there for every
 * program. What follows `--` is no option, nor is what cannot be one, such as "--- failed ---".
 * Exit codes: a command's own, or EXIT_USAGE after one line on stderr; EXIT_FAILED when its output
 * did not get where it goes. Thread: any; no state. */
#ifndef RAFT_PROGRAM_COMMANDS_H_
#define RAFT_PROGRAM_COMMANDS_H_

#include "raft/program/options.h"

enum { EXIT_FINE = 0, EXIT_FAILED = 1, EXIT_USAGE = 2 };
enum { COMMAND_WORDS_MAX = 8 };

struct cli; /* What options fill and commands read: each program defines its own. */

struct command {
    const char *words;             /* "chat tail": what it is called by. */
    const char *takes;             /* "CHAT": what follows, for the usage. */
    unsigned words_min, words_max; /* Of what follows; at most COMMAND_WORDS_MAX. */
    int (*run)(struct cli *cli);
    const char *help;
    const struct option *options;
    size_t options_count;
};
#define OPTIONS_OF(table) table, ARRAY_COUNT(table)

struct commands {
    const char *program;
    const struct command *table;
    size_t count;
    const char *exits; /* "0 done, 1 failed": its exit codes, for the usage. */
};

/* Run what argv asks for. words: gets what is neither option nor the command's name. The options'
 * setters and the command get cli. */
int commands_run(const struct commands *commands, int argc, char **argv,
                 const char *words[COMMAND_WORDS_MAX], struct cli *cli);

/* Say why in one line on stderr: "PROGRAM: text", or with json {"error": text, "exit": exit_code}.
 */
void commands_fail(const char *program, bool json, int exit_code, const char *text);

#endif /* RAFT_PROGRAM_COMMANDS_H_ */
