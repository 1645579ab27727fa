/* admin/users/sso.c -- parley sso issuers, move, link and unlink.
 *
 * These commands permanently change who can log in to an account. They are therefore only for
 * operators, and the API has no equivalent for administrators. */
#include "admin/cli/audit.h"
#include "admin/users/people.h"
#include "chatd/accounts/account.h"
#include "chatd/admin/identity.h"
#include "chatd/db/accounts/sso_link.h"
#include "chatd/proto/out.h"
#include "chatd/sso/oidc.h"
#include "chatd/sso/oidc_groups.h"
#include "chatd/sso/oidc_issuers.h"
#include "chatd/sso/oidc_lease.h"
#include "log/base/bytes.h"

struct move_options {
    bool undo;
};

static const struct command_option MOVE_OPTIONS[] = {
    {"undo", NULL,
     "Stop giving the users of NEW the accounts that were created under OLD, and log out everyone "
     "who is linked to single sign-on",
     OPTION_FLAG(move_options, undo)},
    {0}};

static int check_url(const char *url)
{
    bool valid = (starts_with(url, "https://") || starts_with(url, "http://")) &&
                 strlen(url) <= ISSUER_BYTES_MAX && utf8_valid_bytes(slice_str(url)) == strlen(url);
    for (const char *at = url; *at != '\0'; at++)
        valid &= (unsigned char)*at > ' ';
    if (valid) return 0;
    return cli_fail(EXIT_USAGE, "%.80s is not an issuer URL; write it as in the setting oidc", url);
}

/* ---- issuers ---- */

static int list_issuers(struct cli *cli)
{
    struct issuer *all;
    unsigned count;
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    int err = issuers_list(cli->link->task, &all, &count);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    struct output_table table = {0};
    output_row(&table, NULL, "issuer\tformerly");
    for (const struct issuer *issuer = all; issuer < all + count; issuer++) {
        json_t *former = json_array();
        struct buf *text = task_buf(cli->link->task);
        for (unsigned i = 0; i < issuer->count; i++) {
            if (slice_equal(oidc_issuer(issuer->history[i]), oidc_issuer(issuer->url))) continue;
            json_array_append_new(former, json_string(issuer->history[i]));
            buf_str(text, text->len > 0 ? " " : "");
            buf_str(text, issuer->history[i]);
        }
        buf_u8(text, 0);
        output_row(&table, json_pack("{s:s, s:o}", "issuer", issuer->url, "former", former),
                   "%s\t%s", issuer->url, (const char *)text->data);
    }
    output_json(output_table_finish(&table));
    return EXIT_FINE;
}

/* Undo `sso move`: remove the URL of `former`, and all its earlier URLs, from the history of
 * `issuer`. */
static void undo_move(struct issuer *issuer, const struct issuer *former)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < issuer->count; i++)
        if (!issuer_has(former, issuer->history[i]) ||
            slice_equal(oidc_issuer(issuer->history[i]), oidc_issuer(issuer->url)))
            issuer->history[kept++] = issuer->history[i];
    issuer->count = kept;
}

struct logouts {
    struct task *task;
    int err;
};

static void log_out_if_linked(void *arg, const struct person_view *person)
{
    struct logouts *logouts = arg;
    if (!person->sso || logouts->err != 0) return;
    int err =
        identity_log_out(logouts->task, (struct identity_logout){.user = slice_str(person->id)});
    if (err != ERR_NOT_FOUND) logouts->err = err;
}

/* A session does not record its issuer, so any linked account may have a stranger in it. */
static int log_out_linked_users(struct task *task)
{
    struct logouts logouts = {.task = task};
    char after[DIRECTORY_KEY_BYTES + 1] = "", next[sizeof(after)];
    const struct people_query wanted = {
        .words = "", .after = after, .limit = PAGE_PEOPLE, .no_bots = true};
    const struct task_block *mark = task_mark(task);
    do {
        int err = people_list(task, &wanted, log_out_if_linked, &logouts, next);
        if (err != 0 || logouts.err != 0) return err != 0 ? err : logouts.err;
        memcpy(after, next, sizeof(after));
        task_free_since(task, mark);
    } while (after[0] != '\0');
    return 0;
}

static int move(struct cli *cli)
{
    const struct move_options *options = cli->options;
    const char *from = cli->words[0], *to = cli->words[1];
    int rv = check_url(from);
    if (rv == 0) rv = check_url(to);
    if (rv == 0 && slice_equal(oidc_issuer(from), oidc_issuer(to)))
        rv = cli_fail(EXIT_USAGE, "OLD and NEW are the same issuer");
    if (rv == 0) rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct task *task = cli->link->task;
    struct issuer former, issuer;
    int err = issuer_read(task, from, &former);
    if (err == 0) err = issuer_read(task, to, &issuer);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    if (options->undo && !issuer_has(&issuer, from))
        return cli_fail(EXIT_FAILED, "%s was not moved to %s; see `parley sso issuers`", from, to);
    if (options->undo)
        undo_move(&issuer, &former);
    else if (!issuer_inherit(&issuer, &former))
        return cli_fail(EXIT_FAILED, "a provider can have at most %d URLs", ISSUER_HISTORY_MAX);

    struct audit *audit;
    const char *result = task_format(task, "%s %s the accounts of %s", to,
                                     options->undo ? "no longer has" : "now has", from)
                             .data;
    rv = record_begin(cli, cli->link, "org.issuer", "", result, &audit);
    if (rv != 0) return rv;
    /* Log the users out before the write, because an interrupted undo cannot be repeated after it.
     * Do so again afterward, because they could log in until then. */
    err = options->undo ? log_out_linked_users(task) : 0;
    if (err == 0) err = issuer_write(task, &issuer);
    audit_close(audit, err);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "%s", err_text(err == ERR_REJECTED ? ERR_BUSY : err));
    err = options->undo ? log_out_linked_users(task) : 0;
    if (err != 0)
        return cli_fail(EXIT_FAILED,
                        "the move is undone, but users who logged in meanwhile may still be logged "
                        "in: %s",
                        err_text(err));
    return output_result(
        json_pack("{s:s, s:s, s:b}", "old", from, "new", to, "moved", !options->undo), "%s%s\n",
        result,
        options->undo         ? "; everyone who is linked to single sign-on was logged out"
        : former.version != 0 ? ""
                              : "; no login through that URL is on record, so check its spelling");
}

/* ---- linking and unlinking a user ---- */

static int find_account(struct cli *cli, struct person_view **user)
{
    int rv = cli_connect_to_change(cli);
    if (rv != 0) return rv;
    *user = person_new(cli->link->task);
    rv = people_find(cli->link, cli->words[0], false, *user);
    if (rv != 0 || (*user)->joined_ms > 0) return rv;
    /* Also accept a user who has a single sign-on link but no account, which can happen after a
     * restore. */
    struct slice links;
    int err = db_list(cli->link->task, KEY(USER_STREAM, slice_str((*user)->id)),
                      slice_str(LOGIN_OIDC), 1, &links);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
    if (links.len > 0) return 0;
    return cli_fail(EXIT_FAILED, "%s: the user has no Parley account", cli->words[0]);
}

/* Commit `txn`, and remove all of the user's single sign-on links except `keep`. If any link is
 * removed, the user is logged out. The user's stream lists the links, and is updated last. An
 * interrupted command can therefore find them again. */
static int replace_links(struct db_txn *txn, struct slice user, struct slice keep)
{
    struct task *task = txn->task;
    struct slice rows;
    bool removed = false;
    int err = db_list(task, txn->txn.stream, slice_str(LOGIN_OIDC), LOGIN_ROWS_MAX, &rows);
    for (struct item_view item; err == 0 && next_item(&rows, &item);) {
        if (slice_equal(item.key, keep)) continue;
        err = login_release_now(task, item.key, user);
        db_drop(txn, item.key);
        removed = true;
    }
    if (err == 0 && removed) err = identity_log_out(task, (struct identity_logout){.user = user});
    if (err == 0 && removed) err = login_index_email(task, user, slice_str(""));
    if (err != 0 || txn->txn.sets_count == 0) return err;
    if (removed) db_drop(txn, slice_str(LOGIN_EMAIL));
    if (removed) oidc_lease_drop(txn);
    sso_link_put_trust(txn, false);
    db_if_absent(txn, slice_str(USER_ERASED));
    account_put_notice(txn, USER_LOGIN_NOTICE, slice_str(""));
    err = db_commit(txn);
    /* Log the user out again, because a login in progress may have created a session between the
     * first logout and the commit. */
    return err == 0 && removed ? identity_log_out(task, (struct identity_logout){.user = user})
                               : err;
}

static int link_user(struct cli *cli)
{
    struct slice subject = slice_str(cli->words[2]), login = {0}, holder;
    struct person_view *user;
    struct issuer issuer;
    struct audit *audit;
    int rv = check_url(cli->words[1]);
    if (rv == 0 && (subject.len == 0 || subject.len > LOGIN_BYTES_MAX ||
                    utf8_valid_bytes(subject) != subject.len))
        rv = cli_fail(EXIT_USAGE, "the subject must be 1 to %d bytes of UTF-8", LOGIN_BYTES_MAX);
    if (rv == 0) rv = find_account(cli, &user);
    if (rv == 0) rv = record_begin(cli, cli->link, "user.link", user->id, "", &audit);
    if (rv != 0) return rv;

    struct task *task = cli->link->task;
    struct slice id = slice_str(user->id);
    int err = issuer_read(task, cli->words[1], &issuer);
    if (err == 0) err = issuer_login(task, &issuer, cli->words[2], &login);
    if (err == 0) err = login_claim(task, slice_str(""), login, id);
    if (err == 0) {
        struct db_txn *txn = account_txn(task, id);
        db_set(txn, login, subject);
        err = replace_links(txn, id, login);
    }
    audit_close(audit, err);
    if (err == 0) return person_result(user, "is linked to single sign-on");
    if (err == ERR_EXISTS && subject_find(task, login, &holder) == 0)
        return cli_fail(
            EXIT_FAILED,
            "another account has this subject; to free it, run `parley sso unlink %.*s`",
            (int)holder.len, (const char *)holder.data);
    return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0],
                    err == ERR_EXISTS ? WHY_SUBJECT_RESERVED : err_text(err));
}

static int unlink_user(struct cli *cli)
{
    struct person_view *user;
    struct audit *audit;
    int rv = find_account(cli, &user);
    if (rv == 0) rv = record_begin(cli, cli->link, "user.unlink", user->id, "", &audit);
    if (rv != 0) return rv;
    struct slice id = slice_str(user->id);
    struct db_txn *txn = account_txn(cli->link->task, id);
    int err = replace_links(txn, id, slice_str(""));
    audit_close(audit, err == 0 && txn->txn.sets_count == 0 ? AUDIT_UNCHANGED : err);
    /* The provider will never report this user's groups again. */
    static const struct oidc_person NO_GROUPS = {.groups_known = true};
    if (err == 0) err = oidc_groups_sync(cli->link->task, NULL, id, &NO_GROUPS);
    if (err == 0) return person_result(user, "is not linked to single sign-on");
    return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
}

const struct command COMMAND_SSO_ISSUERS = {
    .name = "sso issuers",
    .arguments = "",
    .summary = "List the issuer URLs that users have logged in through",
    .example = "parley sso issuers",
    .shared = CLI_CLUSTER,
    .run = list_issuers,
};

const struct command COMMAND_SSO_MOVE = {
    .name = "sso move",
    .arguments = "OLD NEW",
    .summary = "Keep all accounts when the provider's issuer URL changes",
    .details =
        "A user who logs in through NEW gets the account that has the same `sub` claim under OLD. "
        "Use this only if both URLs give each person the same `sub`.",
    .example = "parley sso move https://id.example.org/auth https://id.example.org",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(move_options, MOVE_OPTIONS),
    .run = move,
};

const struct command COMMAND_SSO_LINK = {
    .name = "sso link",
    .arguments = "USER ISSUER SUBJECT",
    .summary = "Link an account to a user of the provider",
    .details =
        "SUBJECT is that user's `sub` claim. If this replaces another link, the account is logged "
        "out everywhere. " USER_ARGUMENT_HELP,
    .example = "parley sso link anna@example.org https://id.example.org 7f3a9c12",
    .shared = CLI_CLUSTER,
    .run = link_user,
};

const struct command COMMAND_SSO_UNLINK = {
    .name = "sso unlink",
    .arguments = "USER",
    .summary = "Unlink an account from the provider, and log it out",
    .details = "The next single sign-on of that person creates a new account. " USER_ARGUMENT_HELP,
    .example = "parley sso unlink anna@example.org",
    .shared = CLI_CLUSTER,
    .run = unlink_user,
};
