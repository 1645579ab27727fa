/* admin/users/user_show.c -- parley user show. */
#include "admin/users/user_format.h"

static int run(struct cli *cli)
{
    char joined[CERT_DATE_BYTES] = "", seen[CERT_DATE_BYTES], state[USER_STATE_BYTES];
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    struct person_view *user = person_new(cli->link->task);
    int64_t now_ms = env_wall_ms(cli->link->env);
    rv = people_find(cli->link, cli->words[0], false, user);
    if (rv != 0) return rv;

    if (user->joined_ms > 0) cert_date(user->joined_ms, joined);
    const char *const rows[][2] = {{"name", or_dash(user->name)},
                                   {"login", or_dash(user->login)},
                                   {"id", user->id},
                                   {"joined", joined},
                                   {"last seen", user_last_seen(user, seen)},
                                   {"status", user_state(user, now_ms, state)}};
    struct output_table table = {0};
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++)
        if (rows[i][1][0] != '\0') output_row(&table, NULL, "%s\t%s", rows[i][0], rows[i][1]);
    json_decref(output_table_finish(&table));
    output_json(user_json(user, now_ms));
    return EXIT_FINE;
}

const struct command COMMAND_USER_SHOW = {
    .name = "user show",
    .arguments = "USER",
    .summary = "Show a user's name, login, role and status",
    .details = USER_ARGUMENT_HELP,
    .example = "parley user show anna@example.org",
    .shared = CLI_CLUSTER,
    .run = run,
};
