/* admin/users/org.c -- parley org visibility, notifications and encrypt: settings for the whole
 * organization. */
#include "admin/cli/audit.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

/* A setting, and what each of its values means. The first value is the default. */
struct org_setting {
    const char *key, *action, *allowed;
    struct org_value {
        const char *name, *meaning;
    } values[4];
    /* The cluster level that the other values need, and from which the second is the default. */
    unsigned level;
};

static const struct org_value *find_value(const struct org_setting *setting, struct slice name)
{
    for (const struct org_value *value = setting->values; value->name != NULL; value++)
        if (slice_is(name, value->name)) return value;
    return NULL;
}

static int store(struct cli *cli, const struct org_setting *setting, const char *name)
{
    struct audit *audit;
    if (find_value(setting, slice_str(name)) == NULL)
        return cli_fail(EXIT_USAGE, "%.80s: %s", name, setting->allowed);
    int rv = cli_connect_to_change(cli);
    if (rv == 0 && strcmp(name, setting->values[0].name) != 0 &&
        client_level(cli->link->client) < setting->level)
        return cli_fail(EXIT_FAILED,
                        "%s: not available until the cluster upgrade is finalized; see `parley "
                        "cluster upgrade`",
                        name);
    if (rv == 0) rv = record_begin(cli, cli->link, setting->action, "", name, &audit);
    if (rv != 0) return rv;
    struct db_txn *txn = db_txn(cli->link->task, slice_str(ORG_STREAM));
    db_set(txn, slice_str(setting->key), slice_str(name));
    int err = db_commit(txn);
    record_end(cli->link, audit, err);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(err));
}

static int show_or_set(struct cli *cli, const struct org_setting *setting)
{
    struct item_view item;
    int rv = cli->words[0] == NULL ? cli_connect(cli) : store(cli, setting, cli->words[0]);
    if (rv != 0) return rv;
    int err = db_get(cli->link->task, slice_str(ORG_STREAM), slice_str(setting->key), &item);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    const struct org_value *value = find_value(setting, item.value);
    bool unlocked = setting->level != 0 && client_level(cli->link->client) >= setting->level;
    if (value == NULL) value = &setting->values[unlocked];
    return output_result(json_pack("{s:s}", setting->key, value->name), "%s\n", value->meaning);
}

static int run_people(struct cli *cli)
{
    static const struct org_setting PEOPLE = {
        ORG_PEOPLE,
        "org.people",
        "expected all or shared",
        {{PEOPLE_ALL, "users see everyone in the organization"},
         {PEOPLE_SHARED, "users see only people who share a group with them"}},
        0};
    return show_or_set(cli, &PEOPLE);
}

static int run_notices(struct cli *cli)
{
    static const struct org_setting NOTICES = {
        ORG_NOTICES,
        "org.notices",
        "expected text, name or none",
        {{NOTICES_TEXT, "push notifications show the sender and the text"},
         {NOTICES_NAME, "push notifications show the sender and the chat"},
         {NOTICES_NONE, "push notifications say only that there is a message"}},
        0};
    return show_or_set(cli, &NOTICES);
}

static int run_encrypt(struct cli *cli)
{
    static const struct org_setting ENCRYPTION = {
        ORG_ENCRYPTION,
        "org.encrypt",
        "expected off, allowed or default",
        {{ENCRYPTION_OFF,
          "users cannot turn on end-to-end encryption; encrypted chats stay encrypted"},
         {ENCRYPTION_ALLOWED,
          "users can turn on end-to-end encryption in direct chats and private groups"},
         {ENCRYPTION_DEFAULT,
          "new direct chats and small private groups are end-to-end encrypted"}},
        LEVEL_ENCRYPTION};
    int rv = show_or_set(cli, &ENCRYPTION);
    if (rv == 0 && cli->words[0] != NULL && strcmp(cli->words[0], ENCRYPTION_OFF) != 0)
        output_note(
            "The web client now connects only to the hosts that its front-end lists. In "
            "each chatd.ini, list every other front-end as `other-frontend` (unless a load "
            "balancer serves them all), and make `s3` name the host that serves the "
            "bucket without a redirect.\n");
    return rv;
}

const struct command COMMAND_ORG_PEOPLE = {
    .name = "org visibility",
    .alias = "org people",
    .arguments = "[all|shared]",
    .summary = "Show or set which other users a user can see",
    .details =
        "With `all`, the default, users see everybody. With `shared`, they see only those with "
        "whom "
        "they share a group.",
    .example = "parley org visibility shared",
    .shared = CLI_CLUSTER,
    .run = run_people,
};

const struct command COMMAND_ORG_NOTICES = {
    .name = "org notifications",
    .alias = "org notices",
    .arguments = "[text|name|none]",
    .summary = "Show or set how much of a message push notifications reveal",
    .details =
        "With `text`, the default, they show the sender and the text. With `name`, they show the "
        "sender and the chat. With `none`, they say only that there is a message.",
    .example = "parley org notifications name",
    .shared = CLI_CLUSTER,
    .run = run_notices,
};

const struct command COMMAND_ORG_ENCRYPT = {
    .name = "org encrypt",
    .arguments = "[off|allowed|default]",
    .summary = "Show or set whether chats can be end-to-end encrypted",
    .details =
        "With `allowed`, the setting of a new cluster, users can turn on encryption in a direct "
        "chat "
        "or a private group. With `default`, clients also turn it on in new direct chats and new "
        "private groups of up to 50 members. With `off`, the setting of an upgraded cluster, "
        "nobody "
        "can turn it on. Chats that are encrypted always stay encrypted. Webhooks, slash commands "
        "and clients that do not support encryption cannot write in them. While encryption is "
        "allowed, and once a chat is encrypted, the web client connects only to its own front-end "
        "and to the hosts in that front-end's `other-frontend` and `s3` settings.",
    .example = "parley org encrypt allowed",
    .shared = CLI_CLUSTER,
    .run = run_encrypt,
};
