/* admin/cluster/certs/list.c -- parley cert list: the certificates in use, or the revoked ones. */
#include "admin/cli/dates.h"
#include "admin/cluster/conditions.h"
#include "chatd/proto/json.h"

struct list_options {
    bool revoked;
};

static const struct command_option OPTIONS[] = {
    {"revoked", NULL, "List the revoked certificates instead", OPTION_FLAG(list_options, revoked)},
    {0},
};

static void print_revoked(const struct denylist *list)
{
    struct output_table table = {0};
    output_row(&table, NULL, "HOLDER\tREVOKED IF ISSUED UNTIL");
    for (unsigned i = 0; i < list->count; i++) {
        char date[DATE_TEXT_BYTES];
        const char *holder = list->entries[i].holder;
        json_int_t until_ms = list->entries[i].cutoff_ms + CERT_BACKDATE_MS;
        output_row(&table, json_pack("{s:s, s:I}", "holder", holder, "issued_until_ms", until_ms),
                   "%s\t%s", holder, date_text(until_ms, date));
    }
    output_table_print(&table);
}

static void print_certificates(const struct health_facts *facts)
{
    struct output_table table = {0};
    json_t *all = health_certificates(facts);
    output_row(&table, NULL, "HOLDER\tSETTING\tEXPIRES\tSTATE");
    for (size_t i = 0; i < json_array_size(all); i++) {
        json_t *one = json_array_get(all, i);
        char date[DATE_TEXT_BYTES];
        int64_t left_ms = health_number(one, "until_ms") - facts->now_ms;
        output_row(&table, json_incref(one), "%s\t%s\t%s\t%s%s", json_member_text(one, "holder"),
                   json_member_text(one, "setting"),
                   date_text(health_number(one, "until_ms"), date),
                   left_ms <= 0                                    ? "EXPIRED"
                   : facts->now_ms > health_number(one, "warn_ms") ? "RENEW: expires in "
                                                                   : "valid for ",
                   left_ms <= 0 ? "" : DURATION_TEXT(left_ms));
    }
    output_table_print(&table);
    json_decref(all);
}

static int run(struct cli *cli)
{
    struct survey survey;
    struct health_facts facts;
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    if (((const struct list_options *)cli->options)->revoked) {
        print_revoked(&survey.map.revoked);
        survey_free(&survey);
        return EXIT_FINE;
    }
    conditions_of_survey(&survey, &facts);
    rv = cli_connect(cli);
    if (rv == 0) {
        conditions_read_stored(cli, cli->link, &facts);
        print_certificates(&facts);
    }
    if (rv == 0 && (facts.front_ends == NULL || survey.answers_count < cli->nodes_count))
        rv = cli_fail(EXIT_UNHEALTHY, "the list is incomplete: see `parley status`");
    survey_free(&survey);
    return rv;
}

const struct command COMMAND_CERT_LIST = {
    .name = "cert list",
    .summary = "List the certificates of all nodes and running front-ends, and the operator's",
    .example = "parley cert list",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(list_options, OPTIONS),
    .run = run,
};
