/* tests/chatd/config/config_test.c -- a front-end's settings, as operators write them. */
#include "chatd/config/config.h"
#include "chatd/limits/memory.h"

#include <criterion/criterion.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "chatd/config/default_workers.h"
#include "log/base/bytes.h"
#include "tests/lib/dir.h"
#include "tests/lib/mentions.h"

static struct dir dir;
static struct front_config config;
static char why[OPTIONS_WHY_BYTES];
static char *path;

static void set_up(void)
{
    dir_set_up(&dir);
    dir_put(&dir, "secret", 0, slice_str("0123456789abcdef0123456789abcdef\n"));
    path = dir_path(&dir, "chatd.ini");
}
static void tear_down(void)
{
    front_config_free(&config);
    free(path);
    dir_tear_down(&dir);
}
TestSuite(front_config, .init = set_up, .fini = tear_down, .timeout = 20);

/* The settings that must be there, and more. */
static int read_more(const char *more)
{
    char text[2048];
    char *argv[] = {"chatd", "--config", path};
    snprintf(
        text, sizeof(text),
        "[chatd]\nlisten = [::1]:8001\nnodes = a:1,\n    b:2\nkey = HS256::%s/secret # ours\n%s",
        dir.path, more);
    (void)unlink(path);
    dir_put(&dir, "chatd.ini", 0, slice_str(text));
    front_config_free(&config);
    return front_config_read(3, argv, &config, why);
}

/* `parley dev` tells each of 16 front-ends three names of each. */
Test(front_config, forty_eight_origins_are_taken_and_sixty_five_are_not)
{
    struct buf lines = {.data = NULL};
    for (int i = 1; i <= 65; i++) {
        char line[40];
        int bytes = snprintf(line, sizeof(line), "origin = http://h:%d\n", i);
        buf_put(&lines, line, (size_t)bytes);
        if (i != 48 && i != 65) continue;
        buf_u8(&lines, 0);
        int rv = read_more((const char *)lines.data);
        cr_expect_eq(rv == 0, i == 48, "%s", why);
        lines.len--;
    }
    cr_expect_not_null(strstr(why, "at most 64"));
    buf_free(&lines);
}

Test(front_config, limits_have_defaults_and_ranges)
{
    cr_assert_eq(read_more("limit-members = 0\nlimit-message-bytes = 5000000000\n"), 0, "%s", why);
    cr_expect_eq(config.limits.members, 0);
    cr_expect_eq(config.limits.daily_bytes, 5000000000);
    cr_expect_eq(config.limits.memory_bytes, 1 << 30);
    cr_expect_neq(read_more("memory = 134217727\n"), 0);
    cr_expect_not_null(strstr(why, "at least 134217728"));
    cr_expect_neq(read_more("limit-blocks = 0\n"), 0);
}

Test(front_config, memory_bounds_the_descriptors_and_includes_tls_once_it_is_set)
{
    cr_assert_eq(read_more("tls-cert = /web.pem\n"), 0, "%s", why);
    struct memory_plan plan = memory_plan(&config);
    cr_expect_eq(plan.files, 65536);
    cr_expect_gt(config.workers_count * plan.connections_bytes / plan.session_bytes, plan.files);
    cr_assert_eq(read_more("tls-cert = /web.pem\nmemory = 4Gi\n"), 0, "%s", why);
    cr_expect_eq(memory_plan(&config).files, 4 * 65536);
    cr_expect_eq(memory_plan(&config).session_bytes, plan.session_bytes + 15 * 1024);
    cr_assert_eq(read_more("memory = 1024Gi\n"), 0, "%s", why);
    cr_expect_eq(memory_plan(&config).files, 1024 * 1024);
}

Test(front_config, the_default_is_a_worker_per_core_as_memory_allows)
{
    static const struct {
        uint64_t cores, available_mib, setting_mib, workers;
    } CASES[] = {{1, 8192, 1024, 1}, {2, 8192, 1024, 2}, {3, 8192, 1024, 3}, {64, 8192, 1024, 4},
                 {64, 800, 1024, 3}, {64, 8192, 128, 2}, {64, 8192, 4096, 8}};
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        struct resources available = {CASES[i].cores, CASES[i].available_mib << 20};
        cr_expect_eq(default_workers(available, CASES[i].setting_mib << 20), CASES[i].workers,
                     "case %zu", i);
    }
}

Test(front_config, workers_follow_the_cpu_affinity_unless_they_are_set)
{
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET((size_t)sched_getcpu(), &one);
    cr_assert_eq(sched_setaffinity(0, sizeof(one), &one), 0);
    cr_assert_eq(read_more(""), 0, "%s", why);
    cr_expect_eq(config.workers_count, 1);
    cr_assert_eq(read_more("workers = 20\n"), 0, "%s", why);
    cr_expect_eq(config.workers_count, 20);
}

Test(front_config, sizes_and_durations_may_have_units)
{
    static const struct {
        const char *text;
        uint64_t bytes;
    } SIZES[] = {{"20GiB", 20ull << 30}, {"20 gib", 20ull << 30}, {"1.5G", 3ull << 29},
                 {"2.25 MB", 2250000},   {"512Mi", 512 << 20},    {"7", 7}};
    static const char *const WRONG[] = {"1.5",     "1,5G",          "G",  "-1G", "1 GiBs",
                                        "1.2345G", "999999999999T", "1e3"};
    char line[64];
    for (size_t i = 0; i < ARRAY_COUNT(SIZES); i++) {
        snprintf(line, sizeof(line), "file-quota = %s\n", SIZES[i].text);
        cr_expect_eq(read_more(line), 0, "%s", why);
        cr_expect_eq(config.files.quota, SIZES[i].bytes, "%s", line);
    }
    for (size_t i = 0; i < ARRAY_COUNT(WRONG); i++) {
        snprintf(line, sizeof(line), "file-quota = %s\n", WRONG[i]);
        cr_expect_neq(read_more(line), 0, "%s", line);
    }
    cr_assert_eq(read_more("digest-after = 1.5h\nidle-timeout = 15m\nstop-delay = 30s\n"), 0, "%s",
                 why);
    cr_expect_eq(config.idle_timeout_s, 900);
    cr_expect_eq(config.stop_delay_s, 30);
    cr_expect_eq(config.mail.after_s, 5400);
}

Test(front_config, case_and_a_final_slash_make_no_difference)
{
    cr_assert_eq(
        read_more("[ChatD]\nPREVIEWS = False\nLOG_LEVEL = WARNING\ncluster-tls = OFF\n"
                  "Origin = https://Chat.Example.org:443/, http://b:8001/, https://Пример.рф:8443\n"
                  "embed-origin = https://*.example.org/\n"),
        0, "%s", why);
    cr_expect(config.no_previews);
    cr_expect_eq(config.logging.level, DIAG_WARN);
    cr_expect_str_eq(config.origins[0], "https://chat.example.org");
    cr_expect_str_eq(config.origins[1], "http://b:8001");
    cr_expect_str_eq(config.origins[2], "https://xn--e1afmkfd.xn--p1ai:8443");
    cr_expect_str_eq(config.frames[0], "https://*.example.org");
    cr_expect_neq(read_more("origin = https://example.org/chat/\n"), 0);
    cr_expect_neq(read_more("origin = https://\n"), 0);
}

Test(front_config, a_secret_is_the_same_however_its_file_was_saved)
{
    const struct slice files[] = {slice_str("\xef\xbb\xbfp\xc3\xa4ss\r\n"),
                                  {"\xff\xfep\0\xe4\0s\0s\0\r\0\n\0", 14},
                                  {"\xfe\xff\0p\0\xe4\0s\0s\0\n", 12}};
    char lines[512], name[] = "file-0";
    for (size_t i = 0; i < ARRAY_COUNT(files); i++, name[5]++) {
        dir_put(&dir, name, 0, files[i]);
        snprintf(lines, sizeof(lines), "turn = %s/%s turn:h:1\n", dir.path, name);
        cr_assert_eq(read_more(lines), 0, "%s", why);
        cr_expect_str_eq(config.turn_secret, "päss");
    }
    const struct slice marked = slice_str("\xef\xbb\xbfghijklmnopqrstuvwxyz0123456789GHIJ");
    dir_put(&dir, "marked", 0, marked);
    snprintf(lines, sizeof(lines), "key = HS256:shop:%s/marked\n", dir.path);
    cr_assert_eq(read_more(lines), 0, "%s", why);
    cr_assert_eq(config.keys_count, 3);
    cr_expect(slice_equal(config.keys[1].key, marked), "tokens that 0.2 accepted stay valid");
    cr_expect(slice_equal(config.keys[2].key, slice_from(marked, 3)));
}

Test(front_config, a_file_is_read_as_it_is_meant)
{
    cr_assert_eq(read_more("issuer = \"corp\" # the log-in service\n"
                           "origin = https://a.example.org:443, http://localhost:80\n"
                           "    http://b.example.org:8080\norigin = https://c.example.org # page\n"
                           "alt = wss://a/ws, wss://b/ws\n"),
                 0, "%s", why);
    cr_expect_str_eq(config.listen.host, "::1");
    cr_expect_eq(config.nodes_count, 2);
    cr_expect_eq(config.keys_count, 1);
    cr_expect_eq(config.keys[0].key.len, 32);
    cr_expect_str_eq(config.issuer, "corp");
    cr_assert_eq(config.origins_count, 4);
    cr_expect_str_eq(config.origins[0], "https://a.example.org", "as a browser says it");
    cr_expect_str_eq(config.origins[1], "http://localhost");
    cr_expect_str_eq(config.origins[2], "http://b.example.org:8080");
    cr_expect_str_eq(config.origins[3], "https://c.example.org");
    cr_expect_eq(config.alts_count, 2);
}

Test(front_config, the_token_audience_and_the_s3_region_are_read)
{
    char lines[512];
    dir_put(&dir, "login", 0, slice_str("parley:a-secret-word\n"));
    snprintf(lines, sizeof(lines),
             "audience = chat\ns3 = https://s3.example.org/files\ns3-login = %s/login\n"
             "s3-region = eu-west-1\n",
             dir.path);
    cr_assert_eq(read_more(lines), 0, "%s", why);
    cr_expect_str_eq(config.audience, "chat");
    cr_expect_str_eq(config.files.bucket.region, "eu-west-1");
}

Test(front_config, what_is_wrong_is_named_with_its_line)
{
    static const char *const wrong[][2] = {
        {"issuer =\n", ":6: issuer = : *empty"},
        {"origin = https://a/b\n", ":6: origin = https://a/b: expected an origin"},
        {"origin = https://a, b\n", "expected an origin"},
        {"frame = b.example.org\n", "expected an origin"},
        {"frame = https://a;script-src\n", "only letters"},
        {"alt = https://a/ws\n", "ws://HOST:PORT/ws"},
        {"workers = 0\n", "1 to 64"},
        {"key = HS256::/dev/null\n", ":6: key = HS256::/dev/null: *32 bytes"},
        {"key = RS256::/no/where\n", ":6: key = RS256::/no/where: *read"},
        {"ops = [::1]:8001\n", "different addresses"},
        {"mail = https://mail.example.org\n", "smtp://HOST:PORT"},
        {"mail = smtp://mail.example.org\norigin = https://a\n", "requires mail-from"},
        {"mail = smtp://mail.example.org\nmail-from = a@b\n", "requires origin"},
        {"mail-from = A <a@b>, c@d\n", "an email address"},
        {"mail-oauth = http://login.example.org/token\n", "https://HOST/PATH"},
        {"mail = smtp://a\nmail-from = A <a@b>\nmail-oauth-client = c\n", "requires mail-oauth,"},
        {"mail-login = /dev/null\n", "the file is empty"},
        {"listen = a:1\n", ":6: listen *line 2"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++) {
        cr_expect_eq(read_more(wrong[i][0]), -1, "%s", wrong[i][0]);
        cr_expect(mentions(why, wrong[i][1]), "%s: %s", wrong[i][0], why);
    }
}

Test(front_config, an_identity_provider_takes_three_lines)
{
    char lines[512];
    snprintf(lines, sizeof(lines),
             "oidc = https://idp.example.org/\noidc-client = parley\noidc-secret = %s/secret\n",
             dir.path);
    cr_expect_eq(read_more(lines), 0, "%s", why);
    cr_expect_str_eq(config.oidc.secret, "0123456789abcdef0123456789abcdef");
    cr_expect_eq(config.oidc.days, 7);
    cr_expect_neq(read_more("oidc = https://idp.example.org\n"), 0);
    cr_expect(mentions(why, "oidc-client*oidc-secret"), "%s", why);
    static const char *const WRONG[] = {"http://idp.example.org", "http://127.0.0.1.example.org",
                                        "http://127.0.0.1@idp.example.org", "ftp://idp.example.org",
                                        "idp.example.org"};
    for (size_t i = 0; i < ARRAY_COUNT(WRONG); i++) {
        snprintf(lines, sizeof(lines), "oidc = %s\n", WRONG[i]);
        cr_expect_neq(read_more(lines), 0, "%s", WRONG[i]);
        cr_expect_not_null(strstr(why, "issuer"), "%s", why);
    }
}

Test(front_config, networks_are_named_by_their_first_bits)
{
    cr_assert_eq(read_more("reach = 10.0.0.0/8, fd00::/8\nreach = 127.0.0.1\n"), 0, "%s", why);
    cr_expect_eq(config.reach.networks_count, 3);
    cr_expect_neq(read_more("reach = 10.0.0.1/8\n"), 0);
    cr_expect_not_null(strstr(why, "10.0.0.0/8"), "%s", why);
}

Test(front_config, the_outbound_proxy_serves_all_hosts_but_its_exceptions)
{
    static const char *const DIRECT[] = {"example.org", "A.Example.org", "a.corp",    "10.1.2.3",
                                         "[fd00::1]",   "localhost",     "127.0.0.2", "[::1]"};
    static const char *const PROXIED[] = {"notexample.org", "example.org.example", "192.0.2.1"};
    cr_assert_eq(read_more("outbound-proxy = alice:p%40ss@proxy.example/\n"
                           "no-proxy = .example.org, *.corp\nno-proxy = 10.0.0.0/8 fd00::/8\n"),
                 0, "%s", why);
    cr_expect_str_eq(config.reach.proxy->url, "http://proxy.example:80");
    cr_expect_str_eq(config.oidc.proxy->login, "alice:p%40ss");
    for (size_t i = 0; i < ARRAY_COUNT(DIRECT); i++)
        cr_expect_not(outbound_proxy_applies(config.reach.proxy, DIRECT[i]), "%s", DIRECT[i]);
    for (size_t i = 0; i < ARRAY_COUNT(PROXIED); i++)
        cr_expect(outbound_proxy_applies(config.files.bucket.proxy, PROXIED[i]), "%s", PROXIED[i]);
    cr_expect_neq(read_more("outbound-proxy = socks5://proxy.example:1080\n"), 0);
    cr_expect_neq(read_more("outbound-proxy = http://proxy.example/proxy.pac\n"), 0);
    cr_expect_neq(read_more("no-proxy = example.org:443\n"), 0);
}

Test(front_config, overriding_a_proxy_url_drops_its_login_but_not_one_from_a_file)
{
    char *argv[] = {"chatd", "--config", path, "--outbound-proxy", "new.example"}, lines[512];
    cr_assert_eq(read_more("outbound-proxy = alice:secret@old.example\n"), 0, "%s", why);
    front_config_free(&config);
    cr_assert_eq(front_config_read(5, argv, &config, why), 0, "%s", why);
    cr_expect_null(config.outbound.login);

    dir_put(&dir, "login", 0, slice_str("bob:word\n"));
    snprintf(lines, sizeof(lines),
             "outbound-proxy = alice:secret@old.example\noutbound-proxy-login = %s/login\n",
             dir.path);
    cr_assert_eq(read_more(lines), 0, "%s", why);
    front_config_free(&config);
    cr_assert_eq(front_config_read(5, argv, &config, why), 0, "%s", why);
    cr_expect_str_eq(config.outbound.login, "bob:word");
}

Test(front_config, an_error_tells_a_missing_secret_file_from_a_wrong_value)
{
    char line[512];
    cr_expect_neq(read_more("turn = turn:h:1\n"), 0);
    cr_expect_not_null(strstr(why, "expected the FILE"), "%s", why);
    snprintf(line, sizeof(line), "mail-login = %s/missing\n", dir.path);
    cr_expect_neq(read_more(line), 0);
    cr_expect_not_null(strstr(why, "No such file"), "%s", why);
    cr_expect_not_null(strstr(why, "mail-login"), "%s", why);
    cr_expect_neq(read_more("ldap-password-file = /dev/null\n"), 0);
    cr_expect_not_null(strstr(why, "the file is empty"), "%s", why);
    snprintf(line, sizeof(line), "mail-login = %s/secret\n", dir.path);
    cr_expect_neq(read_more(line), 0);
    cr_expect_not_null(strstr(why, "contains USER:PASSWORD"), "%s", why);
}

/* The message goes to the log when a reload fails. */
Test(front_config, a_refused_url_is_shown_without_its_password)
{
    static const char *const LINES[] = {
        "outbound-proxy = socks5://bob:hunter2@host.example\n",
        "outbound-proxy = bob:a@b/hunter2@host.example\n",
        "outbound-proxy = http://bob:123#hunter2@host.example\n", /* Not port 123 of "bob". */
        "mail = smtps://bob:hunter2@host.example\n"};
    char *argv[] = {"chatd", "--outbound-proxy=ftp://bob:hunter2@host.example"};
    cr_assert_neq(front_config_read(2, argv, &config, why), 0);
    cr_expect_not_null(strstr(why, "ftp://bob:***@host.example: "), "%s", why);
    for (size_t i = 0; i < ARRAY_COUNT(LINES); i++) {
        cr_expect_neq(read_more(LINES[i]), 0, "%s", LINES[i]);
        cr_expect_not_null(strstr(why, "bob:***@host.example: "), "%s", why);
    }
}
