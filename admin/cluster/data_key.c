/* admin/cluster/data_key.c -- parley data-key add, list and remove: a machine's keys for encryption
 * at rest. */
#include "admin/certs/key_file.h"
#include "admin/cluster/key_report.h"
#include "raft/program/data_key_file.h"

enum { ID_TEXT_BYTES = 9 };

static int read_keys(const char *path, struct data_keys *out)
{
    char why[2 * CLI_PATH_BYTES];
    if (path[0] == '\0') return cli_fail(EXIT_USAGE, "the name of the key file is empty");
    if (data_key_file_read(path, out, why, sizeof(why)) == 0) return 0;
    return cli_fail(EXIT_FAILED, "%s", why);
}

static int run_add(struct cli *cli)
{
    char path[CLI_PATH_BYTES];
    key_id_t id;
    if (cli->words[0][0] == '\0') return cli_fail(EXIT_USAGE, "the name of the key file is empty");
    int rv = cli_absolute(cli->words[0], path);
    if (rv == 0) rv = key_file_add(path, &id);
    if (rv != 0) return rv;
    return output_result(json_pack("{s:o, s:o}", "file", json_of_text(slice_str(path)), "key",
                                   json_sprintf("%08x", id)),
                         "added key %08x to %s\n"
                         "Back up the file: without it, this machine's data cannot be read.\n"
                         "Then make sure that logd.ini and chatd.ini have `data-key = %s`, and run "
                         "`systemctl reload logd chatd`.\n",
                         id, path, path);
}

const struct command COMMAND_DATA_KEY_ADD = {
    .name = "data-key add",
    .arguments = "FILE",
    .summary = "Create a key file for encryption at rest, or add a new key to it",
    .details =
        "The new key comes first in the file, and the existing keys are kept. After a reload, logd "
        "and chatd encrypt their data with the new key. `parley status` shows their progress.",
    .example = "parley data-key add /etc/parley/data.key\nsystemctl reload logd chatd",
    .shared = CLI_JSON,
    .run = run_add,
};

static int run_list(struct cli *cli)
{
    struct data_keys keys;
    struct output_table table = {0};
    int rv = read_keys(cli->words[0], &keys);
    if (rv != 0) return rv;
    output_row(&table, NULL, "KEY\tUSE");
    for (const struct data_key *key = keys.keys; key < keys.keys + keys.count; key++) {
        bool current = key->id == keys.current;
        output_row(
            &table,
            json_pack("{s:o, s:b}", "key", json_sprintf("%08x", key->id), "current", current),
            "%08x\t%s", key->id, current ? "encrypts and decrypts" : "only decrypts");
    }
    output_table_print(&table);
    return EXIT_FINE;
}

const struct command COMMAND_DATA_KEY_LIST = {
    .name = "data-key list",
    .arguments = "FILE",
    .summary = "List the ids of the keys in a key file",
    .example = "parley data-key list /etc/parley/data.key",
    .shared = CLI_JSON,
    .run = run_list,
};

static int check_unused(struct cli *cli, const char *id)
{
    char why[KEY_REPORT_WHY_BYTES];
    struct survey survey;
    struct key_report report;
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    key_report_make(&survey, &report);
    if (!key_report_deletable(&report, id, why))
        rv = cli_fail(EXIT_FAILED, "key %s was not removed: %s", id, why);
    key_report_free(&report);
    survey_free(&survey);
    return rv;
}

static int run_remove(struct cli *cli)
{
    const char *path = cli->words[0];
    char id[ID_TEXT_BYTES];
    struct data_keys keys;
    int rv = read_keys(path, &keys);
    if (rv != 0) return rv;
    for (const struct data_key *key = keys.keys; key < keys.keys + keys.count; key++) {
        snprintf(id, sizeof(id), "%08x", key->id);
        if (strcasecmp(id, cli->words[1]) != 0) continue;
        if (key->id == keys.current)
            return cli_fail(EXIT_FAILED, "key %s is the first key in %s; add a new key first", id,
                            path);
        rv = check_unused(cli, id);
        if (rv == 0) rv = key_file_remove(path, key->id);
        if (rv != 0) return rv;
        return output_result(
            json_pack("{s:o, s:s}", "file", json_of_text(slice_str(path)), "key", id),
            "removed key %s from %s; now run `systemctl reload logd chatd`\n", id, path);
    }
    return cli_fail(EXIT_FAILED, "%s has no key with the id \"%.20s\"; see `parley data-key list`",
                    path, cli->words[1]);
}

const struct command COMMAND_DATA_KEY_REMOVE = {
    .name = "data-key remove",
    .arguments = "FILE KEY",
    .summary = "Delete an old key from a key file, if the cluster no longer uses it",
    .details =
        "The command fails if a node or a running front-end still needs the key, or if a node does "
        "not respond. Disk snapshots from before the rotation cannot be read without the key.",
    .example = "parley data-key remove /etc/parley/data.key 5e6f7a8b",
    .shared = CLI_CLUSTER,
    .run = run_remove,
};
