/* chatd/proto/audit_text.c -- see audit_text.h. */
#include "chatd/proto/audit_text.h"

#include "log/base/bytes.h"

/* The text template for each audit action. The first matching row is used. A row matches if `what`
 * equals the action, and `how` is NULL or a prefix of the event's details. The rest of the details
 * replaces {how}. If they are ids, {1} and {2} are the names for the first and the second. A
 * template with {on} or {1} matches only events that have a target or details. */
static const struct line {
    const char *what, *how, *words;
} LINES[] = {
    {"user.add", NULL, "created an account for {on}"},
    {"user.join", NULL, "signed up with an invitation from {on}"},
    {"user.join", NULL, "signed up {how}"},
    {"user.deactivate", NULL, "deactivated {on}"},
    {"user.activate", NULL, "reactivated {on}"},
    {"user.login", "as a confirmed address", "changed the login of {on} to a confirmed address"},
    {"user.login", NULL, "changed the login of {on}"},
    {"user.logout", "with the password",
     "logged out {on}, and removed their password and passkeys"},
    {"user.logout", "with the passkeys", "logged out {on}, and removed their passkeys"},
    {"user.logout", "by the provider",
     "ended the access of {on}, whom the provider no longer confirms"},
    {"user.logout", NULL, "logged out {on} everywhere"},
    {"user.link", NULL, "linked {on} to a single sign-on account"},
    {"user.unlink", NULL, "unlinked {on} from single sign-on"},
    {"org.issuer", NULL, "changed the single sign-on issuers: {how}"},
    {"user.reset", "with the second factor",
     "created a link that resets the password and second factor of {on}"},
    {"user.reset", NULL, "created a password reset link for {on}"},
    {"user.welcome", NULL, "sent a welcome email to {on}"},
    {"login", NULL, "logged in {how}"},
    {"keys.secret", NULL, "changed the recovery key or a passkey of their encrypted chats"},
    {"keys.identity", NULL, "replaced their encryption identity"},
    {"factor.enable", NULL, "set up an authenticator app"},
    {"factor.disable", "by a reset link", "removed their authenticator app with a reset link"},
    {"factor.disable", NULL, "removed their authenticator app"},
    {"factor.codes", NULL, "created new recovery codes"},
    {"passkey.add", NULL, "added a passkey"},
    {"passkey.remove", "by a password change", "removed passkeys by changing their password"},
    {"passkey.remove", "by a reset link", "removed their passkeys with a reset link"},
    {"passkey.remove", NULL, "removed a passkey"},
    {"org.factor", NULL, "set who needs a second factor to: {how}"},
    {"oidc.link", NULL, "linked their single sign-on account {how}"},
    {"oidc.unlink", NULL, "unlinked their single sign-on account"},
    {"user.role", "admin, ", "became an administrator {how}"},
    {"user.role", "member, ", "became a regular member {how}"},
    {"user.role", "guest, ", "became a guest {how}"},
    {"user.role", "admin", "made {on} an administrator"},
    {"user.role", "guest ", "made {on} a guest {how}"},
    {"user.role", "guest", "made {on} a guest"},
    {"user.role", "member", "made {on} a regular member"},
    {"user.silence", "no longer", "unmuted {on}"},
    {"user.silence", NULL, "muted {on} {how}"},
    {"bot.add", NULL, "created the bot {how}"},
    {"hook.add", NULL, "created the webhook {how} for {on}"},
    {"hook.remove", NULL, "removed the webhook {how} from {on}"},
    {"command.remove", NULL, "removed the command /{how} from {on}"},
    {"command.add", NULL, "created the command /{how} in {on}"},
    {"bot.actions", NULL, "changed where the clicks of {on} are sent"},
    {"bot.bind", NULL, "changed which channel a name means for {on}"},
    {"bot.token", NULL, "issued a new token for {on}"},
    {"bot.adopt", NULL, "took ownership of {on}"},
    {"bot.remove", NULL, "removed {on}"},
    {"namespace.create", NULL, "created the namespace {on}: {how}"},
    {"namespace.set", NULL, "changed the namespace {on}: {how}"},
    {"namespace.rotate", NULL, "issued a new token for the namespace {on}"},
    {"namespace.token", NULL, "added a token to the namespace {on}: {how}"},
    {"namespace.revoke", NULL, "revoked a token of the namespace {on}: {how}"},
    {"namespace.remove", NULL, "removed the namespace {on} and its streams"},
    {"invite.new", NULL, "created an invitation to {on}: {how}"},
    {"invite.new", NULL, "created an invitation: {how}"},
    {"invite.accept", NULL, "accepted an invitation to {on}"},
    {"invite.end", "to channels", "revoked an invitation to {on}"},
    {"invite.end", NULL, "revoked invitation {on}"},
    {"report.close", NULL, "closed {on}, about a message of {1} in {2}"},
    {"report.close", NULL, "closed {on}"},
    {"report.delete", NULL, "closed {on}, after deleting the message of {1} in {2}"},
    {"report.delete", NULL, "deleted the message of {on}"},
    {"message.delete", NULL, "deleted a message of {on} in {1}"},
    {"chat.owner", "to ", "transferred ownership of {on} to {1}"},
    {"chat.archive", NULL, "archived {on}"},
    {"chat.unarchive", NULL, "unarchived {on}"},
    {"chat.delete", NULL, "deleted the channel {on}"},
    {"chat.undelete", NULL, "brought back the channel {on}"},
    {"chat.private", NULL, "made {on} private"},
    {"user.kick", NULL, "removed {on} from {1}"},
    {"hold.add", "end-to-end encrypted",
     "placed a legal hold on {on}, which is end-to-end encrypted"},
    {"hold.add", NULL, "placed a legal hold on {on}"},
    {"check.repair", NULL, "checked and repaired the derived data"},
    {"hold.lift", NULL, "lifted the legal hold on {on}"},
    {"chat.restore", NULL, "restored {on} {how}"},
    {"restore.confirm", NULL, "confirmed that {on} was reset after a restore"},
    {"stream.reset", NULL, "changed the consumer {how} of {on}"},
    {"stream.read", NULL, "read {on}"},
    {"stream.append", NULL, "appended to {on}"},
    {"stream.delete", NULL, "deleted the stream {on}"},
    {"chat.tail", NULL, "read {on}"},
    {"chat.post", NULL, "posted in {on}"},
    {"chat.export", NULL, "exported {on} {how}"},
    {"chat.export", NULL, "exported all chats {how}"},
    {"user.export", NULL, "exported the data of {on}"},
    {"trace", NULL, "traced the requests of {on}"},
    {"user.erase", "finished", "finished erasing {on}"},
    {"user.erase", NULL, "erased {on}"},
    {"org.keep", "chats keep: ", "set the default retention of all chats to {how}"},
    {"org.keep", "groups keep: ", "set the default retention of channels to {how}"},
    {"org.keep", "direct chats keep: ", "set the default retention of direct messages to {how}"},
    {"org.keep", NULL, "set the default retention: {how}"},
    {"config.set", NULL, "changed the server settings: {how}"},
    {"config.unset", NULL, "removed the server settings: {how}"},
    {"config.import", NULL, "imported the server settings: {how}"},
    {"server.change", NULL, "changed the server setup: {how}"},
    {"cold.rule", NULL, "set cold history to: {how}"},
    {"cold.recall", NULL, "recalled cold history to local disks"},
    {"cold.sweep", NULL, "swept the bucket of objects that were unused for {how}"},
    {"search.rebuild", "engine ", "started switching search to {how}"},
    {"search.rebuild", NULL, "started rebuilding the search index"},
    {"search.cancel", NULL, "canceled the rebuild of the search index"},
    {"ldap.link", NULL, "linked {on} to the company directory"},
    {"ldap.unlink", NULL, "unlinked {on} from the company directory"},
    {"ldap.sync", NULL, "synced the accounts with the company directory {how}"},
    {"user.sync", NULL, "updated the profile of {on} from the company directory"},
    {"import", NULL, "imported an archive from {how}"},
    {"keep", "as all chats", "reset the retention of {on} to the default{how}"},
    {"keep", NULL, "set the retention of {on} to {how}"},
    {"usergroup.set", NULL, "saved the user group {how}"},
    {"usergroup.add", NULL, "added {on} to the user group {how}"},
    {"usergroup.remove", NULL, "removed {on} from the user group {how}"},
    {"usergroup.link", NULL, "added the user group {how} to {on}"},
    {"usergroup.unlink", NULL, "removed the user group {how} from {on}"},
    {"usergroup.delete", NULL, "deleted the user group {how}"},
    {"emoji.add", NULL, "added the emoji :{how}:"},
    {"emoji.remove", NULL, "removed the emoji :{how}:"},
    {"org.set", NULL, "changed the organization's profile: {how}"},
    {"org.people", "all", "let users see everyone"},
    {"org.people", "shared", "let users see only people who share a channel with them"},
    {"org.addresses", "members", "let members see each other's email addresses"},
    {"org.addresses", "hidden", "hid email addresses from members"},
    {"org.notices", NULL, "set the content of push notifications to: {how}"},
    {"org.notify", NULL, "set the default notification rule to: {how}"},
    {"org.encrypt", NULL, "set end-to-end encryption to: {how}"},
    {"cluster.add", NULL, "added {on} to the cluster"},
    {"cluster.remove", NULL, "removed {on} from the cluster"},
    {"cert.revoke", NULL, "revoked the certificates of {on}"},
    {"cluster.drain", NULL, "moved all partitions off {on}"},
    {"cluster.undrain", NULL, "moved partitions back onto {on}"},
    {"cluster.replicas", NULL, "set the number of replicas to {on}"},
    {"cluster.balance", NULL, "balanced the partitions among the nodes"},
    {"cluster.regions", NULL, "set the cluster's preferred zones"},
    {"cluster.replace", NULL, "replaced {on}"},
    {"cluster.move", NULL, "updated the addresses of the nodes"},
    {"cluster.upgrade", NULL, "finalized a cluster upgrade"},
    {"cluster.backup", NULL, "created a backup"},
    {"objects.restore", NULL, "restored lost S3 objects from a backup"},
    {"cluster.restore", NULL, "restored the backup of {how}"},
    {"cluster.supersede", NULL, "recorded which clusters this one supersedes"},
};

bool audit_action_is_known(struct slice what)
{
    for (size_t i = 0; i < ARRAY_COUNT(LINES); i++)
        if (slice_is(what, LINES[i].what)) return true;
    return false;
}

static bool fits(const struct line *line, const char *what, const char *on, const char *how)
{
    return strcmp(line->what, what) == 0 &&
           (line->how == NULL || strncmp(line->how, how, strlen(line->how)) == 0) &&
           (on[0] != '\0' || strstr(line->words, "{on}") == NULL) &&
           (how[0] != '\0' || strstr(line->words, "{1}") == NULL);
}

static void fill(const char *words, const char *on, const char *how, struct audit_names names,
                 struct buf *out)
{
    struct slice second = slice_str(how), first = slice_split(&second, ' ');
    for (const char *at = words; *at != '\0';) {
        size_t plain = strcspn(at, "{");
        buf_put(out, at, plain);
        at += plain;
        if (*at == '\0') break;
        if (at[1] == '1' || at[1] == '2')
            buf_str(out, names.label(names.arg, at[1] == '1' ? first : second));
        else
            buf_str(out, starts_with(at, "{on}") ? on : how);
        at = strchr(at, '}') + 1;
    }
    /* Remove the trailing space that an empty placeholder leaves. */
    if (out->data[out->len - 1] == ' ') out->len--;
}

void audit_describe(const char *what, const char *on, const char *how, struct audit_names names,
                    struct buf *out)
{
    for (size_t i = 0; i < ARRAY_COUNT(LINES); i++) {
        if (!fits(&LINES[i], what, on, how)) continue;
        fill(LINES[i].words, on, how + (LINES[i].how == NULL ? 0 : strlen(LINES[i].how)), names,
             out);
        return;
    }
    buf_str(out, what);
    buf_str(out, on[0] == '\0' ? "" : " ");
    buf_str(out, on);
    buf_str(out, how[0] == '\0' ? "" : " ");
    buf_str(out, how);
}
