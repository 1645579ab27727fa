/* admin/users/user_list.c -- parley user list and user show: who there is. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/cli/table.h"
#include "admin/cli/terminal.h"
#include "admin/users/people.h"

enum { LIMIT_DEFAULT = 1000 };

struct printing {
    const struct cli *cli;
    int64_t now_ms;
    unsigned count;
    struct table table;
};

static json_t *json_of(const struct person_view *person, int64_t now_ms)
{
    json_t *out = json_pack("{s:s, s:b}", "user", person->id, "active", !person->off);
    if (person->name != NULL) json_object_set_new(out, "name", json_string(person->name));
    if (person->login != NULL) json_object_set_new(out, "login", json_string(person->login));
    if (person->admin) json_object_set_new(out, "rank", json_string("admin"));
    if (person->guest) json_object_set_new(out, "rank", json_string("guest"));
    if (person->joined_ms > 0) json_object_set_new(out, "joined", json_integer(person->joined_ms));
    if (person->seen_ms > 0) json_object_set_new(out, "seen", json_integer(person->seen_ms));
    if (person->silent_ms > now_ms)
        json_object_set_new(out, "silent", json_integer(person->silent_ms));
    return out;
}

static void print_json(const struct person_view *person, int64_t now_ms)
{
    json_t *out = json_of(person, now_ms);
    terminal_json(out);
    json_decref(out);
}

/* What is not as with most people: "administrator, silenced until ...". */
static void state_text(const struct person_view *person, int64_t now_ms, char out[128])
{
    char date[CERT_DATE_BYTES], silenced[64] = "";
    bool silent = person->silent_ms > now_ms;
    if (silent) cert_date(person->silent_ms, date);
    if (silent) snprintf(silenced, sizeof(silenced), "silenced until %s", date);
    const char *off = person->off ? "deactivated" : "", *admin = person->admin   ? "administrator"
                                                                 : person->guest ? "guest"
                                                                                 : "";
    snprintf(out, 128, "%s%s%s%s%s", off, off[0] && admin[0] ? ", " : "", admin,
             (off[0] || admin[0]) && silent ? ", " : "", silenced);
}

static const char *or_none(const char *text)
{
    return text == NULL ? "-" : text;
}

static void put_row(struct table *table, const char *const cells[])
{
    for (unsigned i = 0; i < table->columns; i++)
        table_put(table, cells[i]);
}

static void list_one(void *arg, const struct person_view *person)
{
    static const char *const HEAD[] = {"name", "logs in as", "id", "last here", ""};
    struct printing *printing = arg;
    char date[CERT_DATE_BYTES] = "never", state[128];
    bool first = printing->count++ == 0;
    if (printing->cli->json) {
        fputs(first ? "[" : ",\n", stdout);
        print_json(person, printing->now_ms);
        return;
    }
    if (first) put_row(&printing->table, HEAD);
    if (person->seen_ms > 0) cert_date(person->seen_ms, date);
    state_text(person, printing->now_ms, state);
    const char *const cells[] = {or_none(person->name), or_none(person->login), person->id, date,
                                 state};
    put_row(&printing->table, cells);
}

int command_user_list(struct cli *cli)
{
    struct printing printing = {.cli = cli, .table = {.columns = 5}};
    const struct people_wanted wanted = {
        .words = cli->words[0] == NULL ? "" : cli->words[0],
        .after = cli->after,
        .limit = cli->limit == 0 ? LIMIT_DEFAULT : (unsigned)cli->limit};
    char next[DIRECTORY_KEY_BYTES + 1];
    struct cli_link link;
    int rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    printing.now_ms = env_wall_ms(link.env);
    int err = people_list(&link, &wanted, list_one, &printing, next);
    cli_close(&link);
    if (cli->json)
        puts(printing.count == 0 ? "[]" : "]");
    else
        table_print(&printing.table);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    fflush(stdout);
    /* Names have no quotes there. */
    if (next[0] != '\0') fprintf(stderr, "parley: there are others: --after '%s' goes on\n", next);
    return EXIT_FINE;
}

static void show(const struct person_view *person, int64_t now_ms)
{
    char joined[CERT_DATE_BYTES], seen[CERT_DATE_BYTES] = "never", state[128];
    struct table table = {.columns = 2};
    state_text(person, now_ms, state);
    cert_date(person->joined_ms, joined);
    if (person->seen_ms > 0) cert_date(person->seen_ms, seen);
    const char *const rows[][2] = {{"name", or_none(person->name)},
                                   {"logs in as", or_none(person->login)},
                                   {"id", person->id},
                                   {"joined", person->joined_ms > 0 ? joined : ""},
                                   {"last here", seen},
                                   {"is", state}};
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++)
        if (rows[i][1][0] != '\0') put_row(&table, rows[i]);
    table_print(&table);
}

int command_user_show(struct cli *cli)
{
    struct person_view person;
    struct cli_link link;
    int rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    int64_t now_ms = env_wall_ms(link.env);
    rv = people_find(&link, cli->words[0], false, &person);
    cli_close(&link);
    if (rv == 0 && cli->json) {
        print_json(&person, now_ms);
        putchar('\n');
    } else if (rv == 0) {
        show(&person, now_ms);
    }
    people_free(&person, 1);
    return rv;
}
