/* tests/raft/cert_watch_test.c -- an expiring certificate is reported daily for a month. */
#include "raft/program/cert_watch.h"

#include <criterion/criterion.h>

#include "jepsen/sim/world.h"

static const int64_t DAY_MS = 86400000;

static struct world *world;
static struct env *env;
static struct diag diag;
static struct cert_watch watch;
static struct buf last;
static unsigned lines_count;

static void sink(void *arg, struct slice line)
{
    (void)arg;
    last.len = 0;
    buf_put(&last, line.data, line.len);
    buf_u8(&last, 0);
    lines_count++;
}

static void set_up(void)
{
    world = world_create(7);
    env = sim_node_env(sim_node_create(world, "test", NULL, NULL));
    diag_init(&diag, DIAG_INFO, NULL, sink, NULL);
    cert_watch_init(&watch, env, &diag, "cluster-cert");
}
static void tear_down(void)
{
    cert_watch_stop(&watch);
    world_destroy(world);
    buf_free(&last);
}
TestSuite(cert_watch, .init = set_up, .fini = tear_down, .timeout = 60);

static void days_pass(unsigned days)
{
    world_run_for(world, days * (uint64_t)DAY_MS * 1000);
}

static bool last_has(const char *words)
{
    return last.len > 0 && strstr((const char *)last.data, words) != NULL;
}

Test(cert_watch, a_month_of_warnings_then_errors)
{
    cert_watch_set(&watch, env_wall_ms(env) + 40 * DAY_MS + 1000);
    days_pass(10);
    cr_expect_eq(lines_count, 0);
    days_pass(1);
    cr_expect_eq(lines_count, 1);
    cr_expect(last_has("warn cert ") && last_has("setting=cluster-cert days=29"), "%s", last.data);
    days_pass(29);
    cr_expect_eq(lines_count, 30);
    days_pass(1);
    cr_expect(last_has("error cert the certificate has expired"), "%s", last.data);
    cert_watch_set(&watch, env_wall_ms(env) + 397 * DAY_MS);
    days_pass(300);
    cr_expect_eq(lines_count, 31, "a new one says nothing");
}

/* certbot renews a 64-day certificate when 21 days are left, so an earlier warning would be a false
 * alarm. */
Test(cert_watch, a_short_lived_certificate_is_reported_only_after_its_renewal_was_due)
{
    watch.from_ms = env_wall_ms(env);
    cert_watch_set(&watch, watch.from_ms + 64 * DAY_MS);
    days_pass(64 - 20);
    cr_expect_eq(lines_count, 0);
    days_pass(10);
    cr_expect_gt(lines_count, 0);
}

Test(cert_watch, the_metric_is_in_seconds)
{
    struct buf text = {0};
    cert_watch_metric(&watch, "x_seconds", &text);
    cr_expect_eq(text.len, 0, "no certificate, no metric");
    cert_watch_set(&watch, env_wall_ms(env) + DAY_MS);
    cert_watch_metric(&watch, "x_seconds", &text);
    days_pass(2);
    cert_watch_metric(&watch, "x_seconds", &text);
    buf_u8(&text, 0);
    cr_expect(strstr((char *)text.data, "\nx_seconds 86400\n") != NULL, "%s", text.data);
    cr_expect(strstr((char *)text.data, "\nx_seconds 0\n") != NULL, "%s", text.data);
    buf_free(&text);
}
