/* admin/users/audit_text.c -- see audit_text.h. */
#include "admin/users/audit_text.h"

#include "log/base/bytes.h"

/* The first line that fits counts: of this act, in a way that begins so unless how is NULL, the
 * rest of which is {how}, and with somebody or something it was done to where the words tell that.
 */
static const struct line {
    const char *what, *how, *words;
} LINES[] = {
    {"user.add", NULL, "made an account for {on}"},
    {"user.deactivate", NULL, "deactivated {on}"},
    {"user.activate", NULL, "let {on} sign in again"},
    {"user.reset", NULL, "made a link by which {on} sets a new password"},
    {"login", NULL, "logged in {how}"},
    {"oidc.link", NULL, "linked the company account {how}"},
    {"oidc.unlink", NULL, "unlinked the company account {how}"},
    {"user.role", "admin, ", "became an administrator {how}"},
    {"user.role", "member, ", "became a member like others {how}"},
    {"user.role", "admin", "made {on} an administrator"},
    {"user.role", "guest", "made {on} a guest"},
    {"user.role", "member", "made {on} a member like others"},
    {"user.silence", "no longer", "let {on} write again"},
    {"user.silence", NULL, "silenced {on} {how}"},
    {"bot.add", NULL, "made the bot {how}"},
    {"hook.add", NULL, "made the webhook {how} into {on}"},
    {"command.add", NULL, "made the command /{how} in {on}"},
    {"bot.token", NULL, "gave {on} a new token"},
    {"bot.adopt", NULL, "took over {on}"},
    {"bot.remove", NULL, "removed {on}"},
    {"invite.new", NULL, "invited people into {on}: {how}"},
    {"invite.new", NULL, "invited people: {how}"},
    {"invite.end", NULL, "ended invitation {on}"},
    {"report.close", NULL, "closed {on}"},
    {"chat.owner", NULL, "handed {on} over {how}"},
    {"chat.tail", NULL, "read {on}"},
    {"chat.post", NULL, "wrote in {on}"},
    {"chat.export", NULL, "exported {on} {how}"},
    {"chat.export", NULL, "exported all chats {how}"},
    {"user.export", NULL, "exported the data of {on}"},
    {"trace", NULL, "traced the requests of {on}"},
    {"user.erase", NULL, "erased {on}"},
    {"org.keep", NULL, "set what all {how}"},
    {"import", NULL, "imported an archive of {how}"},
    {"keep", NULL, "set what {on} keeps: {how}"},
    {"org.people", "all", "let people see everybody"},
    {"org.people", "shared", "let people see those alone with whom they share a group"},
    {"org.notices", NULL, "set what notices on people's devices tell: {how}"},
    {"cluster.add", NULL, "added {on} to the cluster"},
    {"cluster.remove", NULL, "removed {on} from the cluster"},
    {"cluster.replace", NULL, "replaced {on}"},
    {"cluster.move", NULL, "told the cluster where its nodes are"},
    {"cluster.upgrade", NULL, "kept a newer build"},
    {"cluster.backup", NULL, "made a backup"},
    {"cluster.restore", NULL, "restored the backup of {how}"},
};

static bool fits(const struct line *line, const char *what, const char *on, const char *how)
{
    return strcmp(line->what, what) == 0 &&
           (line->how == NULL || strncmp(line->how, how, strlen(line->how)) == 0) &&
           (on[0] != '\0' || strstr(line->words, "{on}") == NULL);
}

static void fill(const char *words, const char *on, const char *how, struct buf *out)
{
    for (const char *at = words; *at != '\0';) {
        size_t plain = strcspn(at, "{");
        buf_put(out, at, plain);
        at += plain;
        if (*at == '\0') break;
        buf_str(out, starts_with(at, "{on}") ? on : how);
        at = strchr(at, '}') + 1;
    }
}

void act_words(const char *what, const char *on, const char *how, struct buf *out)
{
    for (size_t i = 0; i < ARRAY_COUNT(LINES); i++) {
        if (!fits(&LINES[i], what, on, how)) continue;
        fill(LINES[i].words, on, how + (LINES[i].how == NULL ? 0 : strlen(LINES[i].how)), out);
        return;
    }
    buf_str(out, what);
    buf_str(out, on[0] == '\0' ? "" : " ");
    buf_str(out, on);
    buf_str(out, how[0] == '\0' ? "" : " ");
    buf_str(out, how);
}
