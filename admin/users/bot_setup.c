/* admin/users/bot_setup.c -- see bot_setup.h. */
#include "admin/users/bot_setup.h"

#include "admin/cli/audit.h"
#include "admin/cli/find_chat.h"
#include "admin/users/display_name.h"
#include "chatd/bots/membership.h"
#include "chatd/bots/relay.h"
#include "log/base/bytes.h"

int bot_groups_add(void *field, const char *value, const char **why)
{
    struct bot_groups *groups = field;
    *why = "at most 32 groups are allowed";
    if (groups->count == BOT_GROUPS_MAX) return -1;
    groups->names[groups->count++] = value;
    return 0;
}

int bot_check_options(const struct cli *cli, bool needs_server)
{
    const struct bot_options *options = cli->options;
    if (options->groups.count != 1)
        return cli_fail(EXIT_USAGE, "--chat CHAT is required, exactly once");
    bool web = starts_with(options->to, "https://") || starts_with(options->to, "http://");
    if (needs_server && (!web || strlen(options->to) > RELAY_URL_BYTES_MAX))
        return cli_fail(EXIT_USAGE, "--to is required, with the server's http:// or https:// URL");
    return 0;
}

int bot_setup_begin(struct cli *cli, struct bot_setup *setup)
{
    const struct bot_groups *groups = &((const struct bot_options *)cli->options)->groups;
    int rv = display_name(cli->words[0], &setup->bot.name);
    if (rv == 0) rv = cli_connect_to_change(cli);
    for (unsigned i = 0; i < groups->count && rv == 0; i++) {
        struct stream_head head;
        rv = find_chat(cli->link, groups->names[i], FIND_GROUP, &setup->groups[i]);
        if (rv != 0) return rv;
        const char *id = setup->groups[i];
        int err = db_head(cli->link->task, slice_str(id), &head);
        if (head.version == 0)
            return cli_fail(EXIT_FAILED, "%s: %s", id, err == 0 ? "no such group" : err_text(err));
    }
    return rv;
}

int bot_count_hooks(struct task *task, struct slice prefix, unsigned max, struct slice *rows,
                    bool *full)
{
    struct store_query query = query_attributes(slice_str(HOOKS_STREAM), prefix, max);
    query.limit_bytes = 1024 * 1024;
    int err = db_query(task, &query);
    *rows = buf_bytes(&query.rows);
    *full = query.more || query.rows_count >= max;
    return err == 0 || err == ERR_NO_STREAM ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(err));
}

int bot_setup_finish(struct cli *cli, struct bot_setup *setup)
{
    const struct bot_groups *groups = &((const struct bot_options *)cli->options)->groups;
    struct task *task = cli->link->task;
    struct audit *audit;
    const char *target = strcmp(setup->action, "bot.add") == 0 ? "" : setup->groups[0];
    int rv = record_begin(cli, cli->link, setup->action, target,
                          task_copy(task, setup->bot.name).data, &audit);
    if (rv != 0) return rv;
    secret_key_make(setup->secret);
    int err = bot_create(task, &setup->bot);
    for (unsigned i = 0; i < groups->count && err == 0; i++)
        err = bot_join_group(task, slice_str(setup->groups[i]), setup->bot.id,
                             slice_str("operator"), &setup->joined);
    if (err == 0 && setup->configure != NULL) {
        struct db_txn *txn = db_txn(task, slice_str(HOOKS_STREAM));
        setup->configure(cli, setup, txn);
        err = db_commit(txn);
    }
    record_end(cli->link, audit, err);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
}
