/* admin/users/user_list.c -- parley user list. */
#include "admin/users/user_format.h"

struct list_options {
    uint64_t limit;
    const char *after;
};

static const struct command_option OPTIONS[] = {
    {"limit", "N", "List at most N users",
     OPTION_NUMBER(list_options, limit, 1, 100000, "users", 1000)},
    {"after", "KEY",
     "Show the next page of the list; KEY is printed at the end of the previous page",
     OPTION_TEXT(list_options, after)},
    {0},
};

struct user_listing {
    int64_t now_ms;
    bool any;
    struct output_table table;
};

static void add_row(void *arg, const struct person_view *user)
{
    struct user_listing *list = arg;
    char seen[CERT_DATE_BYTES], state[USER_STATE_BYTES];
    if (!list->any) output_row(&list->table, NULL, "name\tlogin\tid\tlast seen\t");
    list->any = true;
    output_row(&list->table, user_json(user, list->now_ms), "%s\t%s\t%s\t%s\t%s",
               or_dash(user->name), or_dash(user->login), user->id, user_last_seen(user, seen),
               user_state(user, list->now_ms, state));
}

static int run(struct cli *cli)
{
    const struct list_options *options = cli->options;
    const struct people_query wanted = {.words = cli->words[0] == NULL ? "" : cli->words[0],
                                        .after = options->after,
                                        .limit = (unsigned)options->limit};
    char next[DIRECTORY_KEY_BYTES + 1];
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    struct user_listing list = {.now_ms = env_wall_ms(cli->link->env)};
    int err = people_list(cli->link->task, &wanted, add_row, &list, next);
    output_table_print(&list.table);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    fflush(stdout);
    /* Print this even with --json, because scripts need it to fetch the next page. The key contains
     * no quotes, so it needs no escaping. */
    if (next[0] != '\0')
        fprintf(stderr, "parley: there are more users; continue with --after '%s'\n", next);
    return EXIT_FINE;
}

const struct command COMMAND_USER_LIST = {
    .name = "user list",
    .arguments = "[NAME]",
    .summary = "List users, or find them by the start of their name or id",
    .example = "parley user list\nparley user list ann --json",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(list_options, OPTIONS),
    .run = run,
};
