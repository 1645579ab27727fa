/* tests/chatd/timing/health_test.c -- administrators are notified once when a health problem
 * starts, and once when it is resolved. */
#include <criterion/criterion.h>
#include <glob.h>
#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include "chatd/db/db.h"
#include "chatd/db/schema.h"
#include "log/base/bytes.h"
#include "tests/chatd/timing/mail_user.h"
#include "tests/chatd/timing/repository.h"

enum { MINUTE = 60 * 1000 };

/* While this is set, a front-end cannot record that it has made an announcement. */
static bool recording_fails;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(db_commit) __real_db_commit, __wrap_db_commit;

int __wrap_db_commit(struct db_txn *txn)
{
    const struct txn_set *first = (const void *)txn->sets.data;
    bool fails = recording_fails && slice_is(txn->txn.stream, HEALTH_STREAM) &&
                 slice_starts(first->key, HEALTH_ANNOUNCED);
    return fails ? ERR_UNKNOWN : __real_db_commit(txn);
}
// NOLINTEND(bugprone-reserved-identifier)

TestSuite(health, .init = scene_set_up, .fini = scene_tear_down);

static void back_up(const char *options, int code)
{
    cr_assert_eq(cluster_parley(&cluster, NULL, "backup %s/backups %s", cluster.dir.path, options),
                 code);
}

/* Fetch the history of Ann's direct chat with the health bot into `response`. */
static void read_announcements(void)
{
    char fields[128];
    must("ann#", "inbox", "");
    char *inbox = json_dumps(response.body, JSON_COMPACT), *chat = strstr(inbox, "\"d/");
    cr_assert_not_null(chat, "%s", inbox);
    snprintf(fields, sizeof(fields), "'c':'%.*s','from':1", (int)strcspn(chat + 1, "\""), chat + 1);
    free(inbox);
    must("ann#", "hist", fields);
}

Test(health, a_failing_backup_is_announced_once_and_so_is_its_end)
{
    scene_make_admin("ann#");
    back_up("--key /no/such/key", 2);
    must("ann#", "admin.health", "");
    cr_expect_eq(occurrences("'backup_failed'"), 1);
    cr_expect_eq(attempt("bob#", "admin.health", ""), 403);
    cluster_advance(4 * MINUTE);
    for (unsigned front = 1; front <= 2; front++) {
        cluster_kill(&cluster, "chatd", front, SIGTERM);
        cluster_restart_chatd(&cluster, front);
    }
    cluster_advance(4 * MINUTE);
    read_announcements();
    cr_expect_eq(occurrences("Warning: A backup job has failed"), 1);
    cr_expect_eq(occurrences("/no/such/key"), 1);
    cr_expect_eq(occurrences("Resolved"), 0);
    cr_expect_eq(occurrences("no confirmed email address"), 0, "email is not set up");
    cr_expect_eq(occurrences("no recent backup"), 0, "a new server gets a day for that");
    must("bob#", "inbox", "");
    cr_expect_eq(occurrences("'d/"), 0, "only administrators are told");

    back_up("", 0);
    cluster_advance(4 * MINUTE);
    read_announcements();
    cr_expect_eq(occurrences("Resolved: A backup job has failed"), 1);
    cr_expect_eq(occurrences("Warning"), 1);
}

Test(health, a_retry_posts_no_duplicate_but_a_recurring_problem_is_announced_again)
{
    scene_make_admin("ann#");
    recording_fails = true;
    back_up("--key /no/such/key", 2);
    cluster_advance(4 * MINUTE);
    back_up("--key /no/such/key", 2); /* This report changes the version of HEALTH_STREAM. */
    recording_fails = false;
    cluster_advance(2 * MINUTE);
    read_announcements();
    cr_assert_eq(occurrences("Warning: A backup job has failed"), 1);

    back_up("", 0);
    cluster_advance(4 * MINUTE);
    back_up("--key /no/such/key", 2);
    cluster_advance(4 * MINUTE);
    back_up("", 0);
    cluster_advance(4 * MINUTE);
    read_announcements();
    cr_expect_eq(occurrences("Warning: A backup job has failed"), 2);
    cr_expect_eq(occurrences("Resolved: A backup job has failed"), 2);
}

Test(health, only_administrators_are_emailed_when_a_backup_fails_its_verification)
{
    char text[sizeof(cluster.dir.path) + 128];
    struct receiver mailbox;
    receiver_open(&mailbox);
    snprintf(text, sizeof(text),
             "--mail smtp://127.0.0.1:%u --mail-from chat@example.org --origin http://127.0.0.1:%u",
             mailbox.port, cluster_front(&cluster, 1));
    cluster_kill(&cluster, "chatd", 1, SIGTERM);
    cluster_restart_chatd_with(&cluster, 1, text);
    join_with_confirmed_address(&mailbox, "ann", "--admin");
    join_with_confirmed_address(&mailbox, "bob", "");
    scene_make_admin("ann#"); /* Another account, which has no address. */

    glob_t files;
    init_repository();
    back_up("", 0);
    snprintf(text, sizeof(text), "%s/backups/*/00000001-000.rows", cluster.dir.path);
    cr_assert_eq(glob(text, 0, NULL, &files), 0);
    cr_assert_eq(unlink(files.gl_pathv[0]), 0);
    globfree(&files);
    cr_assert_neq(cluster_parley(&cluster, NULL, "backup verify"), 0);

    const char *email = receiver_take_email(&mailbox, 4 * MINUTE);
    cr_expect(strstr(email, "RCPT TO:<ann@example.org>") && !strstr(email, "bob@"), "%s", email);
    cr_expect(strstr(email, "Subject: Parley needs attention"), "%s", email);
    cr_expect(strstr(email, "Error: The backup is damaged"), "%s", email);
    cr_expect_eq(poll(&(struct pollfd){.fd = mailbox.listener, .events = POLLIN}, 1, MINUTE), 0,
                 "there is a second email");
    read_announcements();
    cr_expect_eq(occurrences("no confirmed email address"), 1);
    receiver_close(&mailbox);
}
