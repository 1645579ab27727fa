/* tests/raft/logd_test.c -- a logd that cannot start says why in one line, and exits with 2; with 1
 * when that may pass.
 *
 * Method: the real program, in a temporary folder; those that should start are ended with SIGTERM.
 */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "log/env/env_uv.h"
#include "raft/wire/identity.h"
#include "tests/lib/dir.h"
#include "tests/lib/ports.h"
#include "tests/lib/program.h"

static struct dir dir;
static char *said; /* The last program's stderr and stdout. */

static void set_up(void)
{
    dir_set_up(&dir);
}
static void tear_down(void)
{
    dir_tear_down(&dir);
}
TestSuite(logd, .init = set_up, .fini = tear_down, .timeout = 240);

PRINTF_LIKE(1, 2) static int logd(const char *format, ...)
{
    char text[1024], args[1024];
    va_list list;
    va_start(list, format);
    vsnprintf(text, sizeof(text), format, list);
    va_end(list);
    ports_expand(text, args, sizeof(args));
    free(said);
    return program_run(&said, "logd %s", args);
}

static unsigned lines_said(void)
{
    unsigned count = 0;
    for (const char *at = said; *at != '\0'; at++)
        count += *at == '\n';
    return count;
}

static void expect_exit(int rv, int code, const char *words)
{
    char expanded[256];
    ports_expand(words, expanded, sizeof(expanded));
    cr_expect_eq(rv, code, "exit %d: %s", rv, said);
    cr_expect_eq(lines_said(), 1, "%s", said);
    cr_expect(strstr(said, expanded) != NULL, "%s", said);
}

static void expect_refused(int rv, const char *words)
{
    expect_exit(rv, 2, words);
}

static void expect_later(int rv, const char *words)
{
    expect_exit(rv, 1, words);
}

/* How logd reports err about an address. Valid until the next call. */
static const char *failure(const char *address, int err)
{
    static char text[128];
    snprintf(text, sizeof(text), "%s: %s", address, err_text(err));
    return text;
}

/* Starts a node on ports {0} and {1} that runs until stop. */
static pid_t start(const char *folder)
{
    pid_t pid = program_start(
        "/dev/stderr",
        "logd --node 1 --dir '%s/%s' --client 127.0.0.1:%u --peer 127.0.0.1:%u --log-level error",
        dir.path, folder, ports_get(0), ports_get(1));
    ports_await_listener(ports_get(0)); /* By then it has its lock and its other port. */
    return pid;
}

static void stop(pid_t pid)
{
    cr_expect_eq(kill(pid, SIGTERM), 0);
    cr_expect_eq(program_wait(pid), 0);
}

Test(logd, a_wrong_configuration_is_one_line)
{
    expect_refused(logd("--node 0"), "1 to 255");
    expect_refused(logd("--node 1"), "is required");
    expect_refused(logd("--config /nowhere/at/all"), "/nowhere/at/all");
}

Test(logd, check_only_checks)
{
    cr_expect_eq(logd("--node 1 --dir %s/a --client 127.0.0.1:{0} --peer 127.0.0.1:{1} "
                      "--check",
                      dir.path),
                 0);
    cr_expect_not(dir_has(&dir, "a"));
}

Test(logd, who_sees_that_it_listens_may_stop_it)
{
    for (unsigned i = 0; i < 10; i++)
        stop(start("a"));
}

Test(logd, a_folder_in_use_is_waited_for)
{
    pid_t pid = start("a");
    expect_later(logd("--node 1 --dir %s/a --client 127.0.0.1:{2} --peer 127.0.0.1:{3}", dir.path),
                 err_text(ERR_LOCKED));
    stop(pid);
}

/* Nothing of ours stays in it, not even a lock. */
Test(logd, a_folder_of_somebody_else_is_refused_and_left_alone)
{
    char *photos = dir_path(&dir, "photos");
    cr_assert_eq(mkdir(photos, 0700), 0);
    dir_put(&dir, "photos/sea.jpg", 0, slice_str("mine"));
    expect_refused(logd("--node 1 --dir %s --client 127.0.0.1:{0} --peer 127.0.0.1:{1}", photos),
                   "not a logd data directory");
    cr_expect_not(dir_has(&dir, "photos/LOCK"));
    free(photos);
}

Test(logd, a_port_in_use_is_waited_for)
{
    pid_t pid = start("a");
    expect_later(logd("--node 1 --dir %s/b --client 127.0.0.1:{0} --peer 127.0.0.1:{2}", dir.path),
                 failure("127.0.0.1:{0}", ERR_ADDR_IN_USE));
    /* A node without a cluster, too, though it has nobody to talk to yet. */
    expect_later(logd("--node 1 --dir %s/c --client 127.0.0.1:{2} --peer 127.0.0.1:{0}", dir.path),
                 failure("127.0.0.1:{0}", ERR_ADDR_IN_USE));
    stop(pid);
}

/* As when a machine boots: its address, or the name server, comes later. */
Test(logd, an_address_that_is_not_there_yet_is_waited_for)
{
    expect_later(
        logd("--cluster-tls off --node 1 --dir %s/a --client 192.0.2.1:{2} --peer 127.0.0.1:{3}",
             dir.path),
        failure("192.0.2.1:{2}", ERR_ADDRESS));
    expect_later(
        logd("--cluster-tls off --node 1 --dir %s/a --client 127.0.0.1:{2} --peer no..where:{3}",
             dir.path),
        failure("no..where:{3}", ERR_NAME));
    expect_later(
        logd("--cluster-tls off --node 1 --dir %s/a --client 127.0.0.1:{2} --peer 127.0.0.1:{3} "
             "--ops 192.0.2.1:{4}",
             dir.path),
        failure("192.0.2.1:{4}", ERR_ADDRESS));
}

Test(logd, a_folder_that_is_not_logds_is_refused)
{
    dir_put(&dir, "holiday.jpg", 0, slice_str("sun"));
    expect_refused(logd("--node 1 --dir %s --client 127.0.0.1:{0} --peer 127.0.0.1:{1}", dir.path),
                   "no identity");
}

Test(logd, a_folder_that_cannot_be_made_is_refused)
{
    expect_refused(logd("--node 1 --dir /proc/no/where --client 127.0.0.1:{0} "
                        "--peer 127.0.0.1:{1}"),
                   "/proc/no/where");
}

/* A folder that was formed and has lost its log may have voted: never again under this name. */
Test(logd, a_formed_folder_without_its_log_is_refused)
{
    struct env_uv *uv;
    struct identity identity;
    char why[256];
    char map[256];
    ports_expand(
        "{\"cluster\":\"00000000000000aa\",\"partitions\":4,\"nodes\":["
        "{\"node\":1,\"client\":\"127.0.0.1:{0}\",\"peer\":\"127.0.0.1:{1}\"}]}",
        map, sizeof(map));
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    cr_assert_eq(identity_parse_map(slice_str(map), &identity, why, sizeof(why)), 0);
    identity.node = 1;
    identity.incarnation = 1;
    identity.formed = true;
    cr_assert_eq(identity_save(env_uv_env(uv), dir.path, &identity), 0);
    env_uv_destroy(uv);
    expect_refused(logd("--node 1 --dir %s --client 127.0.0.1:{0} --peer 127.0.0.1:{1} "
                        "--log-level error",
                        dir.path),
                   "has lost its log");
    expect_refused(logd("--node 2 --dir %s --client 127.0.0.1:{0} --peer 127.0.0.1:{1}", dir.path),
                   "belongs to node 1");
    expect_refused(
        logd("--node 2 --dir %s --client 127.0.0.1:{0} --peer 127.0.0.1:{1} --check", dir.path),
        "belongs to node 1");
}

Test(logd, another_address_than_loopback_needs_a_certificate_or_an_explicit_off)
{
    static const char NODE[] = "--node 1 --client 127.0.0.2:{0} --peer localhost:{1} --check --dir";
    cr_expect_eq(logd("%s %s/a", NODE, dir.path), 0, "%s", said);
    expect_refused(logd("%s %s/a --listen-client 0.0.0.0:{0}", NODE, dir.path),
                   "0.0.0.0 requires cluster-cert");
    expect_refused(logd("%s %s/a --listen-peer node1.example:{1}", NODE, dir.path),
                   "node1.example requires cluster-cert");
    cr_expect_eq(logd("%s %s/a --listen-client 0.0.0.0:{0} --cluster-tls off", NODE, dir.path), 0,
                 "%s", said);
}

/* Its settings are read again, and those that are wrong change nothing. Its log is JSON here. */
Test(logd, sighup_ends_nothing)
{
    char *ini = dir_path(&dir, "logd.ini"), *log = dir_path(&dir, "log"), text[512];
    snprintf(text, sizeof(text),
             "    [logd]\n    node = 1\n    dir = %s/a # data\n    client = localhost:%u\n"
             "    peer = localhost:%u\n    log-level = warn\n",
             dir.path, ports_get(0), ports_get(1));
    dir_put(&dir, "logd.ini", 0, slice_str(text));
    pid_t pid = program_start(log, "logd --config '%s' --log-format json", ini);
    ports_await_listener(ports_get(0));
    dir_put(&dir, "logd.ini", strlen(text) - 5, slice_str("info\n"));
    cr_expect_eq(kill(pid, SIGHUP), 0);
    program_await_log(log, "\"msg\":\"configuration reloaded\"");
    dir_put(&dir, "logd.ini", strlen(text) - 5, slice_str("loud\n"));
    cr_expect_eq(kill(pid, SIGHUP), 0);
    program_await_log(log, "reload failed");
    cr_expect(program_logged(log, "logd.ini:6: log-level = loud"));
    stop(pid);
    free(ini);
    free(log);
}

/* It takes all the files it may have: the usual limit is too low for many clients. */
Test(logd, the_limit_of_open_files_is_raised)
{
    struct rlimit limit;
    cr_assert_eq(getrlimit(RLIMIT_NOFILE, &limit), 0);
    limit.rlim_cur = 256;
    cr_assert_eq(setrlimit(RLIMIT_NOFILE, &limit), 0);
    pid_t pid = start("a");
    cr_expect_eq(prlimit(pid, RLIMIT_NOFILE, NULL, &limit), 0);
    cr_expect_eq(limit.rlim_cur, limit.rlim_max);
    stop(pid);
}
