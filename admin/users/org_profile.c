/* admin/users/org_profile.c -- parley org profile: the name, logo, domains and default channels. */
#include "chatd/db/org_profile.h"

#include <errno.h>

#include "admin/cli/find_chat.h"
#include "chatd/db/photo.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

struct profile_options {
    const char *name, *logo, *domains, *channels, *meeting_link;
};

static const struct command_option OPTIONS[] = {
    {"name", "NAME", "Set the organization's name", OPTION_NONEMPTY(profile_options, name)},
    {"logo", "FILE", "Set the logo to " PHOTO_FORMATS ", or remove it with `none`",
     OPTION_NONEMPTY(profile_options, logo)},
    {"domains", "DOMAIN,...", "Set the company's email domains, or clear them with `none`",
     OPTION_NONEMPTY(profile_options, domains)},
    {"channels", "CHAT,...",
     "Set the public channels that new members join, by id or title, or clear them with `none`",
     OPTION_NONEMPTY(profile_options, channels)},
    {"meeting-link", "URL",
     "Set the template for meeting links, such as https://meet.example.org/{room}, or remove it "
     "with `none`",
     OPTION_NONEMPTY(profile_options, meeting_link)},
    {0},
};

static int read_logo(struct task *task, const char *path, struct slice *image)
{
    if (strcmp(path, "none") == 0) return 0;
    FILE *file = fopen(path, "re");
    if (file == NULL) return cli_fail(EXIT_USAGE, "%s: %s", path, strerror(errno));
    void *bytes = task_alloc(task, PHOTO_BYTES_MAX + 1);
    *image = (struct slice){bytes, fread(bytes, 1, PHOTO_BYTES_MAX + 1, file)};
    fclose(file);
    if (photo_format(*image) != NULL) return 0;
    return cli_fail(EXIT_USAGE, "%s: expected " PHOTO_FORMATS, path);
}

static int read_channels(struct cli_link *link, const char *text, struct org_change *change)
{
    struct slice rest = slice_str(strcmp(text, "none") == 0 ? "" : text), invalid;
    while (rest.len > 0) {
        const char *chat = task_copy(link->task, slice_split(&rest, ',')).data;
        int rv = find_chat(link, chat + strspn(chat, " "), FIND_GROUP, &chat);
        if (rv != 0) return rv;
        if (!org_change_add_channel(change, slice_str(chat)))
            return cli_fail(EXIT_USAGE, "--channels: at most %d are allowed", ORG_CHANNELS_MAX);
    }
    int err = org_change_check(link->task, change, &invalid);
    if (err == ERR_INVAL)
        return cli_fail(EXIT_FAILED,
                        "%s is archived or not a public channel, so new members could not join it",
                        (const char *)invalid.data);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(err));
}

static int change_profile(struct cli *cli, struct org_change *change)
{
    const struct profile_options *options = cli->options;
    if (change->name.len > ORG_NAME_BYTES_MAX || utf8_valid_bytes(change->name) != change->name.len)
        return cli_fail(EXIT_USAGE, "--name: expected at most %d bytes of UTF-8",
                        ORG_NAME_BYTES_MAX);
    if (change->meeting_link.len > 0 && !meeting_link_valid(change->meeting_link))
        return cli_fail(EXIT_USAGE, "--meeting-link: expected " MEETING_LINK_FORMAT);
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct task *task = cli->link->task;
    if (strcmp(options->domains, "none") != 0 &&
        !org_domains_parse(task, slice_str(options->domains), &change->domains))
        return cli_fail(EXIT_USAGE, "--domains: expected " ORG_DOMAINS_FORMAT);
    if (change->has_logo) rv = read_logo(task, options->logo, &change->logo);
    if (rv == 0 && change->has_channels) rv = read_channels(cli->link, options->channels, change);
    if (rv != 0) return rv;
    int err = org_change_apply(task, change);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(err));
}

static int show_profile(struct task *task)
{
    struct org_profile org;
    int err = org_profile_read(task, &org);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    json_t *channels = json_array();
    output_text("name:             ");
    output_escaped(org.name.len > 0 ? org.name : slice_str("none"));
    output_text("\nlogo:             ");
    output_escaped(org.logo.len > 0 ? org.logo : slice_str("none"));
    output_text("\ndefault channels:%s", org.channels_count == 0 ? " none" : "");
    for (unsigned i = 0; i < org.channels_count; i++) {
        json_array_append_new(channels, json_of_text(org.channels[i]));
        output_text(" %.*s", (int)org.channels[i].len, (const char *)org.channels[i].data);
    }
    json_t *result = json_pack("{s:o, s:o, s:o}", "name", json_of_text(org.name), "logo",
                               json_of_text(org.logo), "channels", channels);
    if (org.domains.len > 0) {
        json_object_set_new(result, "domains", json_of_text(org.domains));
        output_text("\nemail domains:    ");
        output_escaped(org.domains);
    }
    if (org.meeting_link.len > 0) {
        json_object_set_new(result, "meeting_link", json_of_text(org.meeting_link));
        output_text("\nmeeting link:     ");
        output_escaped(org.meeting_link);
    }
    return output_result(result, "\n");
}

static int run(struct cli *cli)
{
    const struct profile_options *options = cli->options;
    struct org_change change = {.has_name = options->name[0] != '\0',
                                .has_logo = options->logo[0] != '\0',
                                .has_channels = options->channels[0] != '\0',
                                .has_meeting_link = options->meeting_link[0] != '\0',
                                .has_domains = options->domains[0] != '\0',
                                .name = slice_str(options->name)};
    if (strcmp(options->meeting_link, "none") != 0)
        change.meeting_link = slice_str(options->meeting_link);
    bool changes = change.has_name || change.has_logo || change.has_channels ||
                   change.has_meeting_link || change.has_domains;
    int rv = changes ? change_profile(cli, &change) : cli_connect(cli);
    return rv != 0 ? rv : show_profile(cli->link->task);
}

const struct command COMMAND_ORG_PROFILE = {
    .name = "org profile",
    .summary = "Show or set the organization's name, logo, email domains and default channels",
    .details =
        "A user who joins by an invitation or by single sign-on is added to the default channels, "
        "unless they are a guest. Existing users are not added. A verified address in one of the "
        "domains admits a user by single sign-on. At a first login by single sign-on or LDAP, it "
        "also claims the imported account with that address.",
    .example = "parley org profile --name Acme --logo logo.png --channels general,random",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(profile_options, OPTIONS),
    .run = run,
};
