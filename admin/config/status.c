/* admin/config/status.c -- parley config status: what each machine last reported in `config apply`.
 */
#include "admin/cli/survey.h"
#include "admin/config/stored.h"
#include "chatd/db/cluster.h"

static const char *state_of(const struct stored *stored, const json_t *report)
{
    const json_t *serial = json_object_get(report, "serial");
    if (serial == NULL) return "unknown";
    if (json_is_string(json_object_get(report, "rejected"))) return "rejected";
    if ((uint64_t)json_integer_value(serial) != stored->document.serial) return "behind";
    if (json_array_size(json_object_get(report, "stale")) > 0) return "stale";
    return json_object_size(json_object_get(report, "restarts")) > 0 ? "restart" : "current";
}

static void print_advice(struct task *task, const json_t *report)
{
    json_int_t machine = json_integer_value(json_object_get(report, "machine"));
    const char *state = json_string_value(json_object_get(report, "state")), *daemon;
    const char *rejected = json_string_value(json_object_get(report, "rejected"));
    json_t *restarts = json_object_get(report, "restarts"),
           *stale = json_object_get(report, "stale"), *names;
    if (strcmp(state, "unknown") == 0)
        output_text(
            "machine %lld has never applied the stored settings: it needs the agent of "
            "parley-server\n",
            machine);
    if (strcmp(state, "behind") == 0)
        output_text(
            "machine %lld catches up within a minute if it is on; otherwise see `journalctl -u "
            "parley-agent` there\n",
            machine);
    if (rejected != NULL) {
        output_text("machine %lld keeps its previous settings: ", machine);
        output_escaped(slice_str(rejected));
        output_text("\n");
    }
    if (json_array_size(stale) > 0)
        output_text(
            "machine %lld has a newer file than the stored copy for %s: store it with `parley "
            "config set`, or delete it\n",
            machine, stored_join(task, stale));
    json_object_foreach(restarts, daemon, names)
    {
        const char *dash = strchr(daemon, '-'); /* logd-2.ini belongs to the unit logd@2. */
        output_text("machine %lld needs `systemctl restart %s%s` for %s\n", machine,
                    dash == NULL ? daemon : "logd@", dash == NULL ? "" : dash + 1,
                    stored_join(task, names));
    }
}

/* Mark the first node on each host, so that a machine without an agent is listed too. */
static int find_machines(struct cli *cli, bool machines[UINT8_MAX + 1])
{
    struct survey survey;
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    json_t *hosts = json_object();
    const json_t *nodes = NULL;
    for (unsigned i = 0; i < cli->nodes_count && json_array_size(nodes) == 0; i++)
        nodes = json_object_get(survey.nodes[i].tree, "nodes");
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        const char *client, *why;
        struct env_address address;
        int number;
        if (json_unpack(json_array_get(nodes, i), "{s:i, s:s}", "node", &number, "client",
                        &client) != 0 ||
            option_address(client, &address, &why) != 0 ||
            json_object_get(hosts, address.host) != NULL)
            continue;
        json_object_set_new(hosts, address.host, json_true());
        machines[(uint8_t)number] = true;
    }
    json_decref(hosts);
    survey_free(&survey);
    return 0;
}

static int read_reports(struct stored *stored, const bool machines[UINT8_MAX + 1], json_t *reports)
{
    json_t *names;
    int rv = vault_list(&stored->vault, "machine/", &names);
    for (int number = 1; rv == 0 && number <= UINT8_MAX; number++) {
        const char *name = task_format(stored->task, "machine/%d", number).data;
        struct vault_document report;
        if (!machines[number] && json_object_get(names, name) == NULL) continue;
        if ((rv = vault_read(&stored->vault, name, &report)) != 0) break;
        json_object_update_new(report.content, json_pack("{s:i, s:s}", "machine", number, "state",
                                                         state_of(stored, report.content)));
        json_array_append(reports, report.content);
    }
    return rv;
}

static int run(struct cli *cli)
{
    bool machines[UINT8_MAX + 1] = {false}, current = true;
    struct output_table table = {0};
    struct stored stored;
    int rv = find_machines(cli, machines);
    if (rv == 0) rv = stored_open(&stored, cli);
    if (rv != 0) return rv;
    json_t *reports = db_json(stored.task, json_array());
    if ((rv = read_reports(&stored, machines, reports)) != 0) return rv;
    output_text("stored settings: version %lld\n", stored_version(&stored));
    output_row(&table, NULL, "MACHINE\tVERSION\tSTATE\tLOCAL OVERRIDES");
    for (size_t i = 0; i < json_array_size(reports); i++) {
        json_t *report = json_array_get(reports, i);
        const char *state = state_of(&stored, report),
                   *names = stored_join(stored.task, json_object_get(report, "overrides"));
        current = current && strcmp(state, "current") == 0;
        json_object_del(report, "serial");
        output_row(&table, json_incref(report), "%lld\t%lld\t%s\t%s",
                   json_integer_value(json_object_get(report, "machine")),
                   json_integer_value(json_object_get(report, "version")), state,
                   names[0] == '\0' ? "-" : names);
    }
    output_json(json_pack("{s:I, s:b, s:o*}", "version", stored_version(&stored), "current",
                          current, "machines", output_table_finish(&table)));
    for (size_t i = 0; i < json_array_size(reports); i++)
        print_advice(stored.task, json_array_get(reports, i));
    return current ? EXIT_FINE : EXIT_UNHEALTHY;
}

const struct command COMMAND_CONFIG_STATUS = {
    .name = "config status",
    .summary = "Show which machines use the stored settings",
    .details =
        "It lists each machine's version, local overrides, rejected settings and pending restarts. "
        "The exit code is 10 unless all machines are current.",
    .example = "parley config status",
    .shared = CLI_NODES,
    .run = run,
};
