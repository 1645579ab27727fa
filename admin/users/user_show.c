/* admin/users/user_show.c -- parley user show. */
#include "admin/users/user_format.h"
#include "chatd/db/db.h"

static int read_factors(struct task *task, const char *user, bool *totp, bool *passkey)
{
    struct slice stream = db_name(task, USER_STREAM, slice_str(user)), passkeys = {0};
    struct item_view item = {0};
    int err = db_get(task, stream, slice_str(USER_FACTOR), &item);
    if (err == 0) err = db_list(task, stream, slice_str(USER_PASSKEY), 1, &passkeys);
    *totp = item.version != 0;
    *passkey = passkeys.len > 0;
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(err));
}

static int run(struct cli *cli)
{
    char joined[CERT_DATE_BYTES] = "", seen[CERT_DATE_BYTES], state[USER_STATE_BYTES];
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    struct person_view *user = person_new(cli->link->task);
    int64_t now_ms = env_wall_ms(cli->link->env);
    bool totp, passkey;
    rv = people_find(cli->link, cli->words[0], false, user);
    if (rv == 0) rv = read_factors(cli->link->task, user->id, &totp, &passkey);
    if (rv != 0) return rv;

    if (user->joined_ms > 0) cert_date(user->joined_ms, joined);
    static const char *const FACTORS[2][2] = {{"", "passkey"},
                                              {"authenticator app", "authenticator app, passkey"}};
    const char *const rows[][2] = {{"name", or_dash(user->name)},
                                   {"login", or_dash(user->login)},
                                   {"id", user->id},
                                   {"joined", joined},
                                   {"last seen", user_last_seen(user, seen)},
                                   {"second factor", FACTORS[totp][passkey]},
                                   {"status", user_state(user, now_ms, state)}};
    struct output_table table = {0};
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++)
        if (rows[i][1][0] != '\0') output_row(&table, NULL, "%s\t%s", rows[i][0], rows[i][1]);
    json_decref(output_table_finish(&table));
    json_t *json = user_json(user, now_ms);
    if (totp) json_object_set_new(json, "totp", json_true());
    if (passkey) json_object_set_new(json, "passkey", json_true());
    output_json(json);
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
