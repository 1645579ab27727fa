/* admin/users/user_silence.c -- parley user mute. */
#include "admin/users/user_change.h"

enum { HOUR_MS = 3600 * 1000 };

struct silence_options {
    uint64_t hours;
};

static const struct command_option OPTIONS[] = {
    {"hours", "N", "Mute the user for N hours from now; 0 unmutes the user (required)",
     OPTION_NUMBER(silence_options, hours, 0, 876000, "hours", OPTION_UNSET)},
    {0},
};

static int run(struct cli *cli)
{
    uint64_t hours = ((const struct silence_options *)cli->options)->hours;
    if (hours == OPTION_UNSET)
        return cli_fail(EXIT_USAGE, "--hours N is required; use 0 to unmute the user");
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct task *task = cli->link->task;
    struct user_change change = {.state = user_state_muted(task, 0),
                                 .result = "is no longer muted",
                                 .json_key = "hours",
                                 .json_value = json_of_uint(hours)};
    if (hours > 0) {
        change.state = user_state_muted(task, env_wall_ms(task->env) + (int64_t)hours * HOUR_MS);
        change.result = task_format(task, "is muted for %" PRIu64 " hour%s", PLURAL(hours)).data;
    }
    return user_change(cli, &change);
}

const struct command COMMAND_USER_SILENCE = {
    .name = "user mute",
    .arguments = "USER",
    .summary = "Stop a user from writing, reacting and calling for a while",
    .details = USER_ARGUMENT_HELP,
    .example = "parley user mute mallory --hours 24",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(silence_options, OPTIONS),
    .run = run,
};
