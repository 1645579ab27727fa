/* tests/chatd/timing/outage_test.c -- whenever a fault stops sends or a job, an administrator gets
 * an email within five minutes, and `parley status` agrees with it. */
#include <criterion/criterion.h>
#include <criterion/parameterized.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "chatd/db/db.h"
#include "log/base/bytes.h"
#include "tests/chatd/timing/mail_user.h"
#include "tests/chatd/timing/repository.h"

enum { SECOND = 1000, MINUTE = 60 * SECOND };

static struct receiver mailbox;
static char *output;       /* The output of the last command. */
static bool links_to_ldap; /* Link the next user whose role changes to an LDAP entry. */
static bool acts_like_0_5; /* The next front-end to start reports the previous release's level. */
static bool acts_like_0_4; /* Announcements about backups are recorded without their subject. */

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(db_commit) __real_db_commit, __wrap_db_commit;
__typeof__(client_claim) __real_client_claim, __wrap_client_claim;

void __wrap_client_claim(struct client *client, struct slice stream, struct slice key,
                         struct slice payload)
{
    if (acts_like_0_5 && slice_is(stream, HEALTH_STREAM)) {
        acts_like_0_5 = false;
        payload = slice_str("{\"name\":\"old\",\"version\":\"0.5.0\",\"level\":14}");
    }
    __real_client_claim(client, stream, key, payload);
}

int __wrap_db_commit(struct db_txn *txn)
{
    if (links_to_ldap && slice_starts(txn->txn.stream, USER_STREAM)) {
        db_set(txn, slice_str(USER_MANAGED), slice_str("entry"));
        links_to_ldap = false;
    }
    struct txn_set *first = (void *)txn->sets.data;
    if (acts_like_0_4 && txn->sets.len > 0 &&
        slice_starts(first->key, HEALTH_ANNOUNCED "backup_failed/")) {
        first->key.len = strlen(HEALTH_ANNOUNCED "backup_failed");
        acts_like_0_4 = false;
    }
    return __real_db_commit(txn);
}
// NOLINTEND(bugprone-reserved-identifier)

#define PARLEY(...) (free(output), cluster_parley(&cluster, &output, __VA_ARGS__))
#define MUST(...) cr_assert_eq(PARLEY(__VA_ARGS__), 0, "%s", output)

static void relaunch(unsigned front, const char *options)
{
    char all[512];
    snprintf(all, sizeof(all),
             "--mail smtp://127.0.0.1:%u --mail-from chat@example.org --origin http://127.0.0.1:%u "
             "%s %s",
             mailbox.port, cluster_front(&cluster, front),
             strstr(options, "--workers") ? "" : "--workers 1", options);
    if (cluster_pid(&cluster, "chatd", front) != 0) cluster_kill(&cluster, "chatd", front, SIGTERM);
    cluster_restart_chatd_with(&cluster, front, all);
}

static void set_up(unsigned nodes, unsigned fronts)
{
    scene_set_up_with(nodes, fronts);
    CHECK(setenv("CACHE_DIRECTORY", cluster.dir.path, 1) == 0);
    receiver_open(&mailbox);
    for (unsigned front = 1; front <= fronts; front++)
        relaunch(front, "");
    join_with_confirmed_address(&mailbox, "root", "--admin");
    cluster_advance(35 * SECOND); /* The first health check finds the administrator. */
}

static void tear_down(void)
{
    free(output);
    receiver_close(&mailbox);
    scene_tear_down();
}

TestSuite(outage, .fini = tear_down);

static int64_t now_ms(void)
{
    struct timespec now;
    CHECK(clock_gettime(CLOCK_MONOTONIC, &now) == 0);
    return now.tv_sec * SECOND + now.tv_nsec / 1000000;
}

static bool email_arrives(int64_t wait_ms)
{
    struct pollfd listener = {.fd = mailbox.listener, .events = POLLIN};
    return wait_ms > 0 && poll(&listener, 1, (int)wait_ms) == 1;
}

/* Wait up to five minutes for an email with `text`. Each problem in it must name a command. */
static void expect_email(const char *text)
{
    int64_t end_ms = now_ms() + 5 * MINUTE;
    char *email = NULL;
    while (email == NULL || strstr(email, text) == NULL) {
        cr_assert(email_arrives(end_ms - now_ms()), "no email says \"%s\"; the last was: %s", text,
                  email != NULL ? email : "none");
        (void)receiver_take_email(&mailbox, MINUTE);
        email = (char *)mailbox.heard.data;
        for (char *at; (at = strstr(email, "=\r\n")) != NULL;) /* Undo soft line breaks. */
            memmove(at, at + 3, strlen(at + 3) + 1);
    }
    const char *resolved = strstr(email, "Resolved: ");
    for (char *at = email; (at = strstr(at + 1, "\n- ")) != NULL && (!resolved || at < resolved);)
        cr_expect(memchr(at, '`', strcspn(at, "\r")) != NULL, "no command in: %s", at);
}

static void expect_status(const char *condition, bool holds)
{
    char name[64];
    snprintf(name, sizeof(name), "\"name\":\"%s\"", condition);
    int code = PARLEY("status --json");
    const char *conditions = strstr(output, "\"conditions\"");
    cr_assert_not_null(conditions, "%s", output);
    cr_expect_eq(strstr(conditions, name) != NULL, holds, "%s: %s", condition, conditions);
    cr_expect_eq(code, strstr(conditions, "\"severity\":\"error\"") != NULL ? 10 : 0);
}

/* ---- faults ---- */

static void block_all_peer_ports(void)
{
    for (unsigned node = 1; node <= 3; node++)
        cluster_hold_peers(&cluster, node, 1, 3);
}

static void block_one_peer_port(void)
{
    for (unsigned node = 1; node <= 2; node++)
        cluster_hold_peers(&cluster, node, 3, 3);
    cluster_hold_peers(&cluster, 3, 1, 2);
}

static void lose_majority(void)
{
    cluster_kill(&cluster, "logd", 3, SIGKILL);
    expect_email("`parley-server join --replace 3`");
    cr_expect_null(strstr((char *)mailbox.heard.data, "invalid"), "the cause is the connection");
    expect_status("node_down", true);
    cluster_kill(&cluster, "logd", 2, SIGKILL);
}

static void start_node_2(void)
{
    cr_expect(strstr((char *)mailbox.heard.data, "node 2: down"), "the second node is named too");
    cluster_restart_logd(&cluster, 2);
}

static void lose_front_2(void)
{
    cluster_kill(&cluster, "chatd", 2, SIGKILL);
}

static void start_front_2(void)
{
    relaunch(2, "");
}

static void start_old_front(void)
{
    acts_like_0_5 = true;
    start_front_2();
}

/* Each front-end must send an email, because the other one may have been lost too. This takes the
 * first one. */
static void lose_node_of_two_fronts(void)
{
    cluster_kill(&cluster, "logd", 1, SIGKILL);
    expect_email("Error: Messages cannot be sent");
}

static void restart_front_without_nodes(void)
{
    cluster_kill(&cluster, "logd", 1, SIGKILL);
    relaunch(1, "");
}

static void start_node_1(void)
{
    cluster_restart_logd(&cluster, 1);
}

static void cut_off_front(void)
{
    scene_make_admin("ann#");
    cluster_hold_link(&cluster, 1);
}

/* The direct message about the outage can only be sent afterward. */
static void reconnect_front(void)
{
    char fields[128];
    cluster_release_link(&cluster, 1);
    cluster_advance(100 * SECOND);
    must("ann#", "inbox", "");
    char *inbox = json_dumps(response.body, JSON_COMPACT), *chat = strstr(inbox, "\"d/");
    cr_assert_not_null(chat, "%s", inbox);
    snprintf(fields, sizeof(fields), "'c':'%.*s','from':1", (int)strcspn(chat + 1, "\""), chat + 1);
    free(inbox);
    must("ann#", "hist", fields);
    cr_expect_gt(occurrences("Error: "), 0);
    cr_expect_eq(occurrences("seems to be over"), occurrences("Error: "));
}

static void stop_job(void)
{
    MUST("job report machine-3 --every 60 --advice 'Run `systemctl start parley-agent`.'");
}

static void forget_job(void)
{
    MUST("job forget machine-3");
    MUST("job forget machine-3");
}

static void fail_second_job(void)
{
    MUST("job report one --every 3600 --advice 'See `dmesg`' --failed first");
    expect_email("job one failed: first. See `dmesg`");
    MUST("job report two --every 3600 --advice 'See `dmesg`' --failed 'line 1\nline 2\n'");
}

static void fail_job_and_mail_server(void)
{
    MUST("job report one --every 3600 --advice 'See `dmesg`' --failed first");
    cr_assert(email_arrives(5 * MINUTE));
    CHECK(close(accept(mailbox.listener, NULL, NULL)) == 0);
}

static void miss_three_backups_and_restart(void)
{
    init_repository();
    MUST("backup");
    cluster_set_clock_forward(170 * MINUTE);
    expect_status("job_overdue", false);
    cluster_set_clock_forward(11 * MINUTE);
    relaunch(1, "");
}

static void skip_first_backup_and_restart(void)
{
    cluster_set_clock_forward(25 * 60 * MINUTE);
    relaunch(1, "");
}

static void add_ldap_account(void)
{
    links_to_ldap = true;
    scene_make_admin("bob#");
    relaunch(1, "");
}

static void deactivate_ldap_account(void)
{
    MUST("user deactivate u/bob1");
}

static void mute_webhook_owner(void)
{
    must("ann#", "hook.new", "'c':'$C','name':'Alerts`'");
    MUST("user mute u/ann1 --hours 1");
}

static void unmute_webhook_owner(void)
{
    must("bob#", "hist", "'c':'$C','from':1");
    cr_expect_eq(occurrences("is suspended"), 1, "the channel is told once");
    MUST("bot list");
    cr_expect_not_null(strstr(output, "(suspended)"), "%s", output);
    MUST("user mute u/ann1 --hours 0");
}

static void remove_setting(const char *options)
{
    relaunch(1, options);
    cluster_advance(5 * SECOND);
    MUST("status");
    cr_expect_null(strstr(output, "deletions"), "%s", output);
    relaunch(1, "");
}

static const char *bucket_options(unsigned port)
{
    static char options[96];
    CHECK(setenv("AWS_ACCESS_KEY_ID", "id", 1) == 0 &&
          setenv("AWS_SECRET_ACCESS_KEY", "key", 1) == 0);
    snprintf(options, sizeof(options), "--s3 http://127.0.0.1:%u/files --files s3 --workers 3",
             port);
    return options;
}

static void remove_bucket(void)
{
    remove_setting(bucket_options(cluster.port + 9U));
}

static void remove_cold_bucket(void)
{
    char url[64];
    (void)bucket_options(0); /* This sets the credentials. */
    snprintf(url, sizeof(url), "http://127.0.0.1:%u/cold", cluster.port + 9);
    cluster_kill(&cluster, "logd", 1, SIGTERM);
    CHECK(setenv("LOGD_COLD_BUCKET", url, 1) == 0);
    start_node_1();
    cluster_advance(70 * SECOND);
    expect_status("bucket_leftover", false);
    cluster_kill(&cluster, "logd", 1, SIGTERM);
    CHECK(unsetenv("LOGD_COLD_BUCKET") == 0);
    start_node_1();
}

static void begin_upload(struct ws *ws, unsigned bucket_port)
{
    relaunch(1, bucket_options(bucket_port));
    cluster_advance(5 * SECOND);
    must("ann#", "file.new", "'c':'$C','size':9,'name':'a'");
    scene_keep("id");
    attempt_begin(ws, 1, (struct request_template){"ann#", "file.put", "'id':'$X'"});
}

static void forget_bucket(void)
{
    char name[32];
    MUST("user erase --yes u/eve1");
    const char *advice = strstr(output, "job forget ");
    cr_assert(advice != NULL && sscanf(advice, "job forget %31[^`]", name) == 1, "%s", output);
    MUST("job forget %s", name);
}

static void remove_index(void)
{
    char options[sizeof(cluster.dir.path) + 32];
    snprintf(options, sizeof(options), "--index %s/index", cluster.dir.path);
    remove_setting(options);
}

static void delete_index(void)
{
    char path[sizeof(cluster.dir.path) + 32];
    MUST("user erase --yes u/eve1");
    cr_expect_not_null(strstr(output, "old search index"), "%s", output);
    (void)PARLEY("search status");
    cr_expect_not_null(strstr(output, "old search index"), "%s", output);
    snprintf(path, sizeof(path), "%s/index/search.db", cluster.dir.path);
    cr_assert_eq(unlink(path), 0);
}

static const struct fault_case {
    unsigned nodes, fronts;
    void (*cause)(void);
    const char *email;
    const char *condition; /* NULL if no node is left to answer `parley status`. */
    void (*repair)(void);  /* Optional. */
} FAULTS[] = {
    {3, 1, block_all_peer_ports, "Error: Messages cannot be sent", "sends_failing", NULL},
    {3, 1, block_one_peer_port, "open that port", "node_unreachable", NULL},
    {3, 1, lose_majority, "`parley-server setup --recover`", "sends_failing", start_node_2},
    {1, 2, lose_node_of_two_fronts, "Error: Messages cannot be sent", NULL, NULL},
    {1, 1, restart_front_without_nodes, "Error: Messages cannot be sent", NULL, start_node_1},
    {1, 1, cut_off_front, "cannot read from the cluster", "no_front_end", reconnect_front},
    {1, 2, start_old_front, "A front-end is too old", "front_end_old", NULL},
    {1, 2, lose_front_2, "Warning: A front-end is down", "front_end_down", start_front_2},
    {1, 1, stop_job, "parley-agent`. If it is no longer needed", "job_overdue", forget_job},
    {1, 1, fail_second_job, "job two failed: line 1; line 2. See", "job_failed", NULL},
    {1, 1, fail_job_and_mail_server, "job one failed", "job_failed", NULL},
    {1, 1, miss_three_backups_and_restart, "systemctl status", "job_overdue", NULL},
    {1, 1, skip_first_backup_and_restart, "no verified backup yet", "backup_old", NULL},
    {1, 1, add_ldap_account, "Nothing syncs the LDAP", "ldap_unsynced", deactivate_ldap_account},
    {1, 1, mute_webhook_owner, "`Alerts ` is suspended", "bot_suspended", unmute_webhook_owner},
    {1, 1, remove_bucket, "An old bucket remains", "bucket_leftover", forget_bucket},
    {1, 1, remove_cold_bucket, "the setting `cold-bucket`", "bucket_leftover", NULL},
    {1, 1, remove_index, "An old search index remains", "search_leftover", delete_index},
};

ParameterizedTestParameters(outage, an_administrator_hears_within_five_minutes)
{
    static size_t rows[ARRAY_COUNT(FAULTS)];
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++)
        rows[i] = i;
    return cr_make_param_array(size_t, rows, ARRAY_COUNT(rows));
}

ParameterizedTest(const size_t *row, outage, an_administrator_hears_within_five_minutes)
{
    const struct fault_case *fault = &FAULTS[*row];
    set_up(fault->nodes, fault->fronts);
    fault->cause();
    expect_email(fault->email);
    if (fault->condition != NULL) expect_status(fault->condition, true);
    if (fault->repair == NULL) return;
    fault->repair();
    expect_email("Resolved: ");
    if (fault->condition != NULL) expect_status(fault->condition, false);
}

Test(outage, health_messages_come_only_from_front_ends_that_have_them_on)
{
    set_up(1, 2);
    relaunch(1, "--health-messages off");
    relaunch(2, "--health-messages off");
    mute_webhook_owner();
    cr_expect_not(email_arrives(5 * MINUTE));
    expect_status("bot_suspended", true);
    must("bob#", "hist", "'c':'$C','from':1");
    cr_expect_eq(occurrences("is suspended"), 0);
    relaunch(2, "");
    expect_email("`Alerts ` is suspended");
}

Test(outage, an_outgoing_webhook_waits_for_its_server_however_long_that_takes)
{
    static const char UNAVAILABLE[] =
        "HTTP/1.1 503 Unavailable\r\nRetry-After: 600\r\nContent-Length: 0\r\n\r\n";
    struct receiver server = {0};
    set_up(1, 1);
    relaunch(1, RECEIVER_REACH);
    cluster_advance(5 * SECOND);
    receiver_open(&server);
    must("ann#", "chat.get", "'c':'$C'");
    MUST("webhook add Archive --chat %s --to http://127.0.0.1:%u/", said(&response, "c"),
         server.port);
    must("ann#", "send", "'c':'$C','key':'1','k':'msg','b':{'text':'Friday'}");
    receiver_take(&server);
    receiver_write(&server, UNAVAILABLE);
    expect_email("because its server returns HTTP 503");
    expect_status("webhook_failing", true);

    scene_move_clock(26 * 60 * MINUTE);
    must("ann#", "send", "'c':'$C','key':'2','k':'msg','b':{'text':'Sunday'}");
    receiver_take(&server);
    receiver_write(&server, UNAVAILABLE);
    cluster_advance(10 * MINUTE - 5 * SECOND);
    MUST("bot list");
    cr_expect_not_null(strstr(output, "(failing since "), "%s", output);
    static const char *const WAITING[] = {"Friday", "Sunday"};
    for (size_t i = 0; i < ARRAY_COUNT(WAITING); i++) {
        receiver_take(&server);
        cr_expect_not_null(strstr(server.body, WAITING[i]), "%s", server.body);
        receiver_answer(&server, 204, "");
    }
    cluster_advance(2 * MINUTE);
    expect_status("webhook_failing", false);
    receiver_close(&server);
}

Test(outage, a_slack_app_is_reported_until_it_takes_its_events)
{
    struct receiver server = {0};
    set_up(1, 1);
    relaunch(1, RECEIVER_REACH);
    cluster_advance(5 * SECOND);
    receiver_open(&server);
    must("ann#", "chat.get", "'c':'$C'");
    MUST("app add Deployer --events message.channels --chat %s --url http://127.0.0.1:1",
         said(&response, "c"));
    must("ann#", "send", "'c':'$C','key':'1','k':'msg','b':{'text':'Lost'}");
    expect_email("because it is not connected");
    scene_move_clock(20 * MINUTE); /* The event is now too old for Socket Mode. */
    relaunch(1, RECEIVER_REACH);
    cluster_advance(MINUTE);
    must("ann#", "send", "'c':'$C','key':'2','k':'msg','b':{'text':'Next'}");
    MUST("bot list");
    cr_expect_not_null(
        strstr(output, "(Slack app; to: socket; events: message.channels) (failing since "), "%s",
        output);
    cr_expect_not_null(strstr(output, "; waiting events: 2)"), "%s", output);
    expect_status("webhook_failing", true);

    MUST("app add --app Deployer --to http://127.0.0.1:%u/ --url http://127.0.0.1:1", server.port);
    for (int i = 0; i < 2; i++) {
        receiver_take(&server);
        receiver_answer(&server, 204, "");
    }
    cluster_advance(2 * MINUTE);
    expect_status("webhook_failing", false);
    receiver_close(&server);
}

/* Any worker may handle the upload, and the user does not try again. */
Test(outage, a_bucket_that_stays_down_is_reported_after_one_upload)
{
    struct ws ws;
    set_up(1, 1);
    begin_upload(&ws, cluster.port + 9U);
    cr_assert_geq(attempt_finish(&ws), 500);
    expect_email("The bucket for files is failing");
    expect_status("files_bucket_failing", true);
}

Test(outage, a_bucket_that_fails_once_sends_no_email)
{
    static struct receiver bucket;
    struct ws ws;
    set_up(1, 1);
    receiver_open(&bucket);
    begin_upload(&ws, bucket.port);
    receiver_take(&bucket);
    receiver_answer(&bucket, 400, "");
    cr_assert_geq(attempt_finish(&ws), 500);
    for (int i = 0; i < 3;
         i++) { /* The front-end stores and deletes a test object, and asks for its versions. */
        cr_assert_eq(poll(&(struct pollfd){.fd = bucket.listener, .events = POLLIN}, 1, 2 * MINUTE),
                     1);
        receiver_take(&bucket);
        receiver_answer(&bucket, i < 2 ? 200 : 403, "");
    }
    cr_expect_not(email_arrives(3 * MINUTE));
    expect_status("files_bucket_failing", false);
    receiver_close(&bucket);
}

Test(outage, an_upgrade_does_not_resolve_what_0_4_announced)
{
    set_up(1, 1);
    acts_like_0_4 = true;
    init_repository();
    cr_assert_neq(PARLEY("backup verify"), 0);
    expect_email("could not be verified");
    expect_email("could not be verified");
    cr_expect_null(strstr((char *)mailbox.heard.data, "Resolved"));
}

Test(outage, the_saved_addresses_are_deleted_when_email_is_turned_off)
{
    char path[sizeof(cluster.dir.path) + 32];
    set_up(1, 1);
    snprintf(path, sizeof(path), "%s/health-%u.json", cluster.dir.path, cluster_front(&cluster, 1));
    cluster_kill(&cluster, "chatd", 1, SIGTERM);
    cluster_restart_chatd(&cluster, 1);
    cluster_advance(35 * SECOND);
    json_t *saved = json_load_file(path, 0, NULL);
    cr_expect(saved != NULL && json_object_size(saved) == 0);
    json_decref(saved);
}

Test(outage, alerts_count_as_tested_once_one_was_delivered)
{
    set_up(1, 1);
    MUST("status");
    cr_expect_not_null(strstr(output, "alerts untested"), "%s", output);
    mute_webhook_owner();
    expect_email("is suspended");
    cluster_advance(2 * MINUTE);
    MUST("status");
    cr_expect_null(strstr(output, "alerts untested"), "%s", output);
}

Test(outage, status_tells_failed_front_ends_from_stopped_ones)
{
    set_up(1, 2);
    cluster_kill(&cluster, "chatd", 2, SIGTERM);
    cr_expect_not(email_arrives(4 * MINUTE));
    cluster_kill(&cluster, "chatd", 1, SIGKILL);
    cluster_advance(20 * SECOND);
    expect_status("no_front_end", true);
    relaunch(1, "");
    cluster_advance(SECOND);
    cluster_kill(&cluster, "chatd", 1, SIGTERM);
    MUST("status");
    cr_expect_not_null(strstr(output, "front-ends: none"), "%s", output);
}

Test(outage, a_restored_cluster_expects_backups_but_not_the_old_machines)
{
    char backups[sizeof(cluster.dir.path) + 16];
    set_up(1, 1);
    snprintf(backups, sizeof(backups), "%s/backups", cluster.dir.path);
    stop_job();
    init_repository();
    for (int i = 0; i < 2; i++)
        MUST("backup");
    cluster_restore(&cluster, backups, 16);
    MUST("job list");
    cr_expect(strstr(output, "backup") != NULL && strstr(output, "machine-3") == NULL, "%s",
              output);
}
