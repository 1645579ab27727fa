/* tests/chatd/config/cert_keeper_test.c -- a renewed certificate is detected without a signal.
 *
 * Method: real files and simulated time. */
#include "chatd/config/cert_keeper.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#include "admin/certs/authority.h"
#include "jepsen/sim/world.h"
#include "tests/lib/dir.h"

static const uint64_t MINUTE_US = 60 * 1000000;

static struct dir dir;
static struct world *world;
static struct env *env;
static struct diag diag;
static struct buf log_output;
static struct front_config config;
static struct cert_keeper keeper;
static char why[CERT_WHY_BYTES];

static void sink(void *arg, struct slice line)
{
    (void)arg;
    buf_put(&log_output, line.data, line.len);
}

static void set_up(void)
{
    dir_set_up(&dir);
    world = world_create(7);
    env = sim_node_env(sim_node_create(world, "test", NULL, NULL));
    diag_init(&diag, DIAG_INFO, NULL, sink, NULL);
    cr_assert_eq(authority_create(dir.path, 100, env_wall_ms(env)), 0);
    config.tls_cert = dir_path(&dir, "web.pem");
}
static void tear_down(void)
{
    cert_keeper_close(&keeper);
    world_destroy(world);
    buf_free(&log_output);
    free(config.tls_cert);
    dir_tear_down(&dir);
}
TestSuite(cert_keeper, .init = set_up, .fini = tear_down, .timeout = 60);

static void make(void)
{
    struct authority authority;
    const struct certificate wanted = {"web", "DNS:localhost", 90};
    if (dir_has(&dir, "web.pem")) dir_remove(&dir, "web.pem");
    cr_assert_eq(authority_open(dir.path, env_wall_ms(env), &authority), 0);
    cr_assert_eq(authority_sign(&authority, dir.path, &wanted, env_wall_ms(env)), 0);
    authority_close(&authority);
}

static bool in_use(void)
{
    int64_t until_ms;
    return https_load(keeper.https, config.tls_cert, config.tls_cert, env_wall_ms(env), &until_ms,
                      why) == 1;
}

static bool was_logged(const char *words)
{
    return log_output.len > 0 &&
           memmem(log_output.data, log_output.len, words, strlen(words)) != NULL;
}

Test(cert_keeper, checks_the_file_every_hour)
{
    make();
    cr_assert_eq(cert_keeper_open(&keeper, env, &diag, &config, why), 0, "%s", why);
    world_run_for(world, 61 * MINUTE_US);
    cr_expect(in_use());
    make();
    log_output.len = 0;
    world_run_for(world, 61 * MINUTE_US);
    cr_expect(was_logged("certificate loaded"));
    cr_expect(in_use());
    dir_remove(&dir, "web.pem");
    world_run_for(world, 61 * MINUTE_US);
    cr_expect(was_logged("keeping the current certificate: "));
}

Test(cert_keeper, finds_a_pending_certificate_within_seconds)
{
    cr_expect_eq(cert_keeper_open(&keeper, env, &diag, &config, why), -1);
    cert_keeper_close(&keeper);
    config.acme = dir.path;
    cr_assert_eq(cert_keeper_open(&keeper, env, &diag, &config, why), 0);
    make();
    world_run_for(world, MINUTE_US / 4);
    cr_expect(was_logged("certificate loaded"));
}
