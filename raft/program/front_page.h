/* raft/program/front_page.h -- a short help for a program with too many commands to list.
 *
 * It shows the commands of daily work, the groups, and then the first word of every other command.
 * `PROGRAM help --all` stays complete. Thread: any; no state. */
#ifndef RAFT_PROGRAM_FRONT_PAGE_H_
#define RAFT_PROGRAM_FRONT_PAGE_H_

#include "raft/program/commands.h"

struct command_group {
    const char *name; /* The first word of its commands. */
    const char *summary;
};

struct front_page {
    const struct command_section *sections; /* Both lists end with {0}. */
    const struct command_group *groups;
};

/* Like commands_run, with `page` as the program's help. */
int commands_run_with_page(const struct commands *commands, const struct front_page *page, int argc,
                           char **argv);

#endif /* RAFT_PROGRAM_FRONT_PAGE_H_ */
