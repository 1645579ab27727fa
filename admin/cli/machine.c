/* admin/cli/machine.c -- see machine.h. */
#include "admin/cli/machine.h"

#include <libgen.h>
#include <limits.h>
#include <strings.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "raft/program/settings.h"

static const char *cli_file(void)
{
    const char *named = getenv("PARLEY_CONFIG");
    return named == NULL || named[0] == '\0' ? CLI_FILE : named;
}

const char *machine_path(const char *name, char out[CLI_PATH_BYTES])
{
    char file[PATH_MAX], real[PATH_MAX];
    snprintf(file, sizeof(file), "%s", cli_file());
    const char *dir = dirname(file);
    if (dir[0] != '/' && realpath(dir, real) != NULL) dir = real;
    snprintf(out, CLI_PATH_BYTES, "%.960s%s%.60s", dir, name[0] == '\0' ? "" : "/", name);
    return out;
}

bool machine_has(const char *name)
{
    char path[CLI_PATH_BYTES];
    return access(machine_path(name, path), F_OK) == 0;
}

const char *machine_authority(const char *dir, char out[CLI_PATH_BYTES])
{
    bool chosen = dir[0] != '\0' || access("ca.key", F_OK) == 0;
    return chosen || !machine_has("ca/ca.key") ? dir : machine_path("ca", out);
}

static int take_nodes(void *cli, const struct setting *setting, char fault[SETTINGS_FAULT_BYTES])
{
    const char *why;
    (void)fault;
    if (strcasecmp(setting->name, "nodes") == 0) (void)cli_set_nodes(cli, setting->value, &why);
    return 0;
}

bool machine_is_in(const struct cli *cli)
{
    char why[SETTINGS_WHY_BYTES];
    struct cli own = {0};
    if (settings_read(cli_file(), take_nodes, &own, why) != 0) return false;
    for (unsigned i = 0; i < own.nodes_count; i++)
        for (unsigned k = 0; k < cli->nodes_count; k++)
            if (strcmp(ADDRESS_TEXT(&own.nodes[i]), ADDRESS_TEXT(&cli->nodes[k])) == 0) return true;
    return false;
}

static int take_number(void *number, const struct setting *setting,
                       char fault[SETTINGS_FAULT_BYTES])
{
    (void)fault;
    if (strcmp(setting->name, "machine") == 0)
        (void)!slice_number(slice_str(setting->value), number);
    return 0;
}

uint64_t machine_number(void)
{
    char path[CLI_PATH_BYTES], why[SETTINGS_WHY_BYTES];
    uint64_t number = 0;
    (void)!settings_read(machine_path("server.ini", path), take_number, &number, why);
    return number;
}

static int take_host(void *origin, const struct setting *setting, char fault[SETTINGS_FAULT_BYTES])
{
    (void)fault;
    if (strcmp(setting->name, "host") == 0)
        snprintf(origin, CLI_PATH_BYTES, "https://%.253s", setting->value);
    return 0;
}

bool machine_origin(char out[CLI_PATH_BYTES])
{
    char path[CLI_PATH_BYTES], why[SETTINGS_WHY_BYTES];
    out[0] = '\0';
    (void)!settings_read(machine_path("server.ini", path), take_host, out, why);
    return out[0] != '\0';
}

static int note_retired(void *arg, const struct setting *setting, char fault[SETTINGS_FAULT_BYTES])
{
    (void)arg;
    (void)fault;
    if (strcmp(setting->name, "retired") == 0)
        output_note(
            "this machine was replaced or removed, and its services are stopped. It keeps its "
            "data and the cluster's keys until you erase its disks. To add it again, run "
            "`parley-server join --reset`\n");
    return 0;
}

void machine_note_if_retired(void)
{
    char path[CLI_PATH_BYTES], why[SETTINGS_WHY_BYTES];
    (void)!settings_read(machine_path("server.ini", path), note_retired, NULL, why);
}

int machine_require_own(struct cli *cli, const char *advice)
{
    int rv = cli_find_nodes(cli);
    if (rv != 0 || machine_is_in(cli)) return rv;
    return cli_fail(EXIT_USAGE, "%s does not list this cluster's nodes, so %s", cli_file(), advice);
}
