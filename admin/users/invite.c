/* admin/users/invite.c -- parley invite. */
#include "admin/users/invite.h"

#include "admin/cli/audit.h"
#include "admin/cli/find_chat.h"
#include "admin/users/page_url.h"
#include "chatd/accounts/invite.h"
#include "chatd/db/chat_codec.h"

enum { DAY_MS = 24 * 3600 * 1000 };

static const struct command_option OPTIONS[] = {
    {"uses", "N", "Let N people join with the link",
     OPTION_NUMBER(invite_options, uses, 1, INVITE_USES_MAX, "people", 1)},
    {"days", "N", "Expire after N days (default: 7, or 1 with --admin)",
     OPTION_NUMBER(invite_options, days, 1, INVITE_DAYS_MAX, "days", 0)},
    {"admin", NULL, "Make the new users administrators of the organization",
     OPTION_FLAG(invite_options, admin)},
    {"guest", NULL, "Make the new users guests, who see only the channels they are added to",
     OPTION_FLAG(invite_options, guest)},
    {"channel", "CHAT", "Add the new users to the channel with this id or title",
     OPTION_TEXT(invite_options, group)},
    PAGE_URL_OPTION(invite_options),
    {0},
};

/* Find the group's owner, on whose behalf the invited users will be added to the group. */
static int find_owner(struct task *task, const char *group, struct slice *owner)
{
    struct db_scan *scan =
        db_scan(task, query_attributes(slice_str(group), slice_str(CHAT_MEMBER), 1000));
    struct member_value member;
    for (struct item_view item; db_next_item(scan, &item);)
        if (key_strip(item.key, CHAT_MEMBER, owner) && member_decode(item.value, &member) == 0 &&
            member.role == ROLE_OWNER)
            return 0;
    return cli_fail(EXIT_FAILED, "%s: no such channel, or it has no owner", group);
}

int invite_issue(struct cli *cli, const struct invite_options *options, struct slice *code)
{
    struct cli_link *link = cli->link;
    if (options->admin && options->guest)
        return cli_fail(EXIT_USAGE, "--admin and --guest cannot be used together");
    const char *group = options->group;
    int rv = group[0] == '\0' ? 0 : find_chat(link, group, FIND_GROUP, &group);
    if (rv == 0 && group[0] != '\0') rv = find_chat_channel(link, group, "choose a channel");
    if (rv != 0) return rv;
    uint64_t days = options->admin ? INVITE_DAYS_ADMIN : INVITE_DAYS;
    if (options->days != 0) days = options->days;
    struct invite invite = {.made_ms = env_wall_ms(link->env),
                            .left = options->uses,
                            .by_operator = true,
                            .chat = slice_str(group),
                            .rank = slice_str(options->admin   ? RANK_ADMIN
                                              : options->guest ? RANK_GUEST
                                                               : "")};
    invite.until_ms = invite.made_ms + (int64_t)days * DAY_MS;
    rv = invite.chat.len > 0 ? find_owner(link->task, group, &invite.by) : 0;
    if (rv == 0 && invite.chat.len > 0)
        rv = find_chat_plain(link, group,
                             "invite people without --channel, and let a channel admin add them");
    if (rv != 0) return rv;

    struct audit *audit;
    char details[INVITE_DESCRIPTION_BYTES];
    invite_describe(&invite, details);
    rv = record_begin(cli, link, "invite.new", group, details, &audit);
    if (rv != 0) return rv;
    int err = invite_create(link->task, &invite, code);
    record_end(link, audit, err);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "cannot create the invitation: %s", err_text(err));
}

static int run(struct cli *cli)
{
    const struct invite_options *options = cli->options;
    char page[CLI_PATH_BYTES];
    struct slice code;
    int rv = page_url(cli, options->url, page);
    if (rv == 0) rv = cli_connect_to_change(cli);
    if (rv == 0) rv = invite_issue(cli, options, &code);
    if (rv != 0) return rv;
    struct slice url = task_format(cli->link->task, "%s/#join=%s", page, (const char *)code.data);
    return output_result(json_pack("{s:o, s:s}", "url", json_of_text(url), "code", code.data),
                         "%s\n", (const char *)url.data);
}

const struct command COMMAND_INVITE = {
    .name = "invite",
    .summary = "Print an invitation link that lets people create an account",
    .example = "parley invite --admin\nparley invite --uses 20 --days 3",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(invite_options, OPTIONS),
    .run = run,
};
