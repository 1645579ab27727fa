/* tests/chatd/timing/upgrade_test.c -- a cluster raises its level a week after the last daemon was
 * upgraded, and no sooner. rolling.test.mjs covers the real programs of the previous release. */
#include <criterion/criterion.h>
#include <signal.h>
#include <time.h>

#include "admin/cli/survey.h"
#include "chatd/health/records.h"
#include "log/base/bytes.h"
#include "log/base/level.h"
#include "tests/chatd/timing/scene.h"

enum { MINUTE = 60 * 1000, HOUR = 60 * MINUTE, DAY = 24 * HOUR };

static char *output;  /* The output of the last command. */
static bool acts_old; /* Front-ends describe themselves as those of the previous release do. */

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(survey_all_know) __wrap_survey_all_know;
__typeof__(client_claim) __real_client_claim, __wrap_client_claim;
__typeof__(record_write) __real_record_write, __wrap_record_write;

/* Form the cluster at the previous release's level. */
unsigned __wrap_survey_all_know(const struct survey *survey)
{
    (void)survey;
    return LEVEL_FLOOR;
}

void __wrap_client_claim(struct client *client, struct slice stream, struct slice key,
                         struct slice payload)
{
    if (acts_old && slice_is(stream, HEALTH_STREAM))
        payload = slice_str("{\"name\":\"old\",\"version\":\"0.5.0\",\"level\":14}");
    __real_client_claim(client, stream, key, payload);
}

int __wrap_record_write(struct task *task, const char *kind, const char *name, const json_t *record)
{
    if (acts_old && strcmp(kind, RECORD_FRONT_END) == 0) json_object_del((json_t *)record, "level");
    return __real_record_write(task, kind, name, record);
}
// NOLINTEND(bugprone-reserved-identifier)

#define PARLEY(...) (free(output), cluster_parley(&cluster, &output, __VA_ARGS__))

/* Skip time, and let the front-ends check the cluster's health twice. */
static void skip(uint64_t ms)
{
    cluster_set_clock_forward(ms);
    cluster_advance(2 * MINUTE);
}

static void set_up(unsigned nodes, unsigned fronts, const char *trust_clock)
{
    CHECK(setenv("LOGD_TRUST_CLOCK", trust_clock, 1) == 0);
    scene_set_up_with(nodes, fronts);
    skip(0);
}

static void tear_down(void)
{
    free(output);
    scene_tear_down();
}

TestSuite(upgrade, .fini = tear_down);

static int64_t status_number(const char *key)
{
    (void)PARLEY("status --json");
    json_t *status = json_loads(output, 0, NULL);
    cr_assert_not_null(status, "%s", output);
    int64_t number = json_integer_value(json_object_get(status, key));
    json_decref(status);
    return number;
}

static void expect_status(const char *text)
{
    (void)PARLEY("status");
    cr_expect_not_null(strstr(output, text), "%s", output);
}

static void restart_as(unsigned front, bool old, const char *options)
{
    char all[512]; /* With its certificate, a front-end has fewer rights than an operator. */
    snprintf(all, sizeof(all),
             "--cluster-tls require --cluster-cert '%s/certs/front-end.pem' "
             "--cluster-ca '%s/certs/ca.pem' %s",
             cluster.dir.path, cluster.dir.path, options);
    cluster_kill(&cluster, "chatd", front, SIGTERM);
    acts_old = old;
    cluster_restart_chatd_with(&cluster, front, all);
    cluster_advance(5000);
}

/* The level stays for all but an hour of this many days, and rises in the next two hours. */
static void expect_rise_after(uint64_t days)
{
    skip(days * DAY - HOUR);
    cr_expect_eq(status_number("level"), LEVEL_FLOOR);
    skip(2 * (uint64_t)HOUR);
    cr_expect_eq(status_number("level"), LEVEL_MAX);
}

Test(upgrade, the_level_rises_on_the_date_that_status_gives_despite_restarts)
{
    set_up(1, 2, "on");
    int64_t due_ms = status_number("upgrade_ms");
    cr_expect_lt(llabs(due_ms - (time(NULL) * 1000 + 7 * (int64_t)DAY)), 5 * MINUTE);
    expect_status("cluster level: 14; rises to 15 on 20");
    skip(3 * (uint64_t)DAY);
    restart_as(1, false, "");
    cr_expect_eq(status_number("upgrade_ms"), due_ms);
    expect_rise_after(4);
    expect_status("cluster level: 15\n");
    cr_expect_eq(status_number("upgrade_ms"), 0);
    cr_expect_eq(PARLEY("audit --action cluster.upgrade"), 0);
    cr_expect_not_null(strstr(output, "chatd  finalized a cluster upgrade"), "%s", output);
}

Test(upgrade, the_longest_setting_of_any_front_end_applies)
{
    set_up(1, 2, "on");
    restart_as(2, false, "--upgrade-days 30");
    expect_rise_after(30);
}

Test(upgrade, the_setting_of_a_front_end_that_is_down_still_applies)
{
    set_up(1, 2, "on");
    restart_as(2, false, "--upgrade-days 30");
    cluster_kill(&cluster, "chatd", 2, SIGKILL);
    expect_rise_after(30);
}

Test(upgrade, an_old_front_end_prevents_it_and_starts_the_week_again)
{
    set_up(1, 2, "on");
    restart_as(2, true, "");
    acts_old = false; /* It stays old, because it publishes its session only after a change. */
    skip(8 * (uint64_t)DAY);
    expect_status("cluster level: 14; cannot rise while front-end old runs 0.5.0");
    cr_expect_eq(PARLEY("cluster upgrade"), 10, "%s", output);
    restart_as(2, false, "");
    skip(0);
    expect_rise_after(7);
}

Test(upgrade, a_rollback_that_no_new_front_end_saw_starts_the_week_again)
{
    set_up(1, 1, "on");
    int64_t due_ms = status_number("upgrade_ms");
    restart_as(1, true, ""); /* It stops before its first health check. */
    cr_assert_eq(status_number("level"), LEVEL_FLOOR);
    cluster_set_clock_forward(8 * (uint64_t)DAY);
    restart_as(1, false, "");
    skip(0);
    cr_expect_gt(status_number("upgrade_ms"), due_ms + 8 * (int64_t)DAY);
    expect_rise_after(7);
}

Test(upgrade, so_does_a_rollback_of_a_front_end_that_never_returns)
{
    set_up(1, 2, "on");
    cluster_kill(&cluster, "chatd", 1, SIGTERM);
    restart_as(2, true, "");
    cluster_kill(&cluster, "chatd", 2, SIGTERM);
    cluster_set_clock_forward(8 * (uint64_t)DAY);
    acts_old = false;
    cluster_restart_chatd(&cluster, 1);
    skip(0);
    expect_rise_after(7);
}

Test(upgrade, a_node_that_is_down_delays_it_only_until_it_returns)
{
    set_up(3, 1, "on");
    cluster_kill(&cluster, "logd", 3, SIGTERM);
    skip(8 * (uint64_t)DAY);
    expect_status("cannot rise while node 3 is not responding");
    cluster_restart_logd(&cluster, 3);
    skip(0);
    cr_expect_eq(status_number("level"), LEVEL_MAX);
}

Test(upgrade, a_clock_that_jumps_does_not_end_the_week_but_the_command_does)
{
    set_up(1, 1, "off");
    skip(365 * (uint64_t)DAY);
    cr_expect_eq(status_number("level"), LEVEL_FLOOR);
    cr_expect_eq(PARLEY("cluster upgrade"), 0, "%s", output);
    cr_expect_eq(status_number("level"), LEVEL_MAX);
}

/* A front-end of version 0.5 would read these webhooks as Slack's, and check no signature. */
Test(upgrade, webhook_formats_are_refused_until_the_level_rises)
{
    static const char HOOK[] = "'c':'$C','name':'CI','format':'github'";
    set_up(1, 1, "on");
    must("ann#", "chat.get", "'c':'$C'");
    cr_expect_neq(PARLEY("webhook add CI --format markdown --chat %s --url http://127.0.0.1:1",
                         said(&response, "c")),
                  0);
    cr_expect_not_null(strstr(output, "see `parley cluster upgrade`"), "%s", output);
    cr_expect_eq(attempt("ann#", "hook.new", HOOK), 403);
    must("ann#", "hook.new", "'c':'$C','name':'CI','format':'slack'");
    cr_assert_eq(PARLEY("cluster upgrade"), 0, "%s", output);
    cluster_advance(5000);
    must("ann#", "hook.new", HOOK);
}

/* A front-end of version 0.5 builds a click's payload from these fields. */
Test(upgrade, a_slack_button_has_its_own_ids_until_the_level_rises)
{
    static const char IDS[] = "'slack':{'type':'button','block_id':'b','action_id':'go'}";
    char token[256], body[512], chat[128];
    set_up(1, 1, "on");
    must("ann#", "chat.get", "'c':'$C'");
    snprintf(chat, sizeof(chat), "%s", said(&response, "c"));
    cr_assert_eq(PARLEY("command add go Go --format slack --chat %s --to http://127.0.0.1:1/ "
                        "--url http://127.0.0.1:1 --json",
                        chat),
                 0, "%s", output);
    json_t *app = json_loads(output, 0, NULL);
    snprintf(token, sizeof(token), "%s", json_string_value(json_object_get(app, "token")));
    json_decref(app);
    cr_assert_eq(PARLEY("bot actions go --to http://127.0.0.1:1/ --url http://127.0.0.1:1"), 0,
                 "%s", output);
    snprintf(
        body, sizeof(body),
        "{\"channel\":\"%s\",\"blocks\":[{\"type\":\"actions\",\"block_id\":\"b\",\"elements\":"
        "[{\"type\":\"button\",\"action_id\":\"go\",\"text\":{\"text\":\"Go\"}}]}]}",
        chat);
    for (int is_raised = 0; is_raised < 2; is_raised++) {
        struct buf request = {0}, answer = {0};
        buf_printf(&request,
                   "POST /hooks/api/chat.postMessage HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                   "Authorization: Bearer %s\r\nContent-Type: application/json\r\n"
                   "Content-Length: %zu\r\n\r\n%s",
                   token, strlen(body), body);
        cr_assert_eq(http_exchange(cluster_front(&cluster, 1), buf_bytes(&request), &answer), 200);
        buf_free(&request);
        browser_read(&response, &answer);
        must("ann#", "hist", "'c':'$C','back':true,'limit':1");
        cr_expect_eq(occurrences("'id':'b/go'"), 1);
        cr_expect_eq(occurrences(IDS), !is_raised);
        if (!is_raised) cr_assert_eq(PARLEY("cluster upgrade"), 0, "%s", output);
        cluster_advance(5000);
    }
}
