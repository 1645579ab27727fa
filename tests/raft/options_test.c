/* tests/raft/options_test.c -- a daemon's configuration, and every way to get it wrong. */
#include "raft/program/options.h"

#include <criterion/criterion.h>
#include <criterion/redirect.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "tests/lib/mentions.h"

struct config {
    uint64_t number;
    struct env_address listen;
    bool check;
    struct env_address nodes[3];
    unsigned nodes_count;
    char names[64]; /* Of each --name, with a space behind it. */
};

static int set_number(void *config, const char *value, const char **why)
{
    return option_number(value, 1, 9, &((struct config *)config)->number, why);
}
static int set_listen(void *config, const char *value, const char **why)
{
    return option_address(value, &((struct config *)config)->listen, why);
}
static int set_check(void *config, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct config *)config)->check = true;
    return 0;
}

static int set_nodes(void *config, const char *value, const char **why)
{
    struct config *c = config;
    return option_addresses(value, c->nodes, 3, &c->nodes_count, why);
}
static int set_name(void *config, const char *value, const char **why)
{
    char *names = ((struct config *)config)->names;
    (void)why;
    size_t len = strlen(names);
    snprintf(names + len, 64 - len, "%s ", value);
    return 0;
}

static const struct option OPTIONS[] = {
    {"number", "1-9", "a number", set_number},
    {.name = "digit"},
    {"listen", "HOST:PORT", "an address", set_listen},
    {"check", NULL, "only check", set_check},
    {"nodes", "HOST:PORT,...", "addresses", set_nodes},
    {"name", "NAME ...", "several may be given", set_name},
};

static struct config config;
static char why[OPTIONS_WHY_BYTES];

static int read_file(const char *text)
{
    char path[] = "/tmp/options_test.XXXXXX";
    int fd = mkstemp(path);
    cr_assert(fd >= 0);
    cr_assert_eq(write(fd, text, strlen(text)), (ssize_t)strlen(text));
    close(fd);
    int rv = options_file(path, "it", OPTIONS, ARRAY_COUNT(OPTIONS), &config, why);
    unlink(path);
    return rv;
}

TestSuite(options, .timeout = 10);

Test(options, file_and_flags_set_the_same_and_flags_win)
{
    char *argv[] = {"it", "--number", "7", "--check"};
    cr_assert_eq(read_file("# comment\n[it]\nnumber = 3\nlisten = 127.0.0.1:80\n"), 0, "%s", why);
    cr_expect_eq(config.number, 3);
    cr_expect_str_eq(config.listen.host, "127.0.0.1");
    cr_expect_eq(config.listen.port, 80);
    cr_assert_eq(options_flags(4, argv, OPTIONS, ARRAY_COUNT(OPTIONS), &config, why), 0, "%s", why);
    cr_expect_eq(config.number, 7);
    cr_expect(config.check);
}

Test(options, an_alias_is_the_same_option_in_a_file_and_as_a_flag)
{
    char *argv[] = {"it", "--digit", "7"};
    cr_assert_eq(read_file("[it]\ndigit = 3\n"), 0, "%s", why);
    cr_expect_eq(config.number, 3);
    cr_assert_eq(options_flags(3, argv, OPTIONS, ARRAY_COUNT(OPTIONS), &config, why), 0, "%s", why);
    cr_expect_eq(config.number, 7);
    cr_expect_eq(read_file("[it]\nnumber = 1\ndigit = 2\n"), -1);
}

static int read_variable(const char *name, const char *value)
{
    cr_assert_eq(setenv(name, value, 1), 0);
    return options_environment("it", 0, NULL, OPTIONS, ARRAY_COUNT(OPTIONS), &config, why);
}

Test(options, a_variable_is_read_as_env_files_and_yaml_leave_it)
{
    static const char *const values[] = {"7", "7\r", " 7 \n", "\"7\"", "'7'\r"};
    for (size_t i = 0; i < ARRAY_COUNT(values); i++) {
        config.number = 0;
        cr_expect_eq(read_variable("IT_NUMBER", values[i]), 0, "%s", why);
        cr_expect_eq(config.number, 7);
    }
    cr_assert_eq(read_variable("IT_NAME", "x \r\n\r\n  y\n"), 0, "%s", why);
    cr_expect_str_eq(config.names, "x y ");
}

/* A start script for 0.2 could have said: logd --peer $LOGD_PEER:7101 */
Test(options, a_variable_is_not_read_if_its_flag_is_given)
{
    char *argv[] = {"it", "--listen", "a:1", "--name=x", "--digit", "1", NULL};
    setenv("IT_LISTEN", "a", 1);
    setenv("IT_NAME", "x", 1);
    setenv("IT_NUMBER", "0", 1);
    setenv("IT_NODES", "b:2", 1);
    cr_expect_eq(options_environment("it", 6, argv, OPTIONS, ARRAY_COUNT(OPTIONS), &config, why), 0,
                 "%s", why);
    cr_expect(config.names[0] == '\0' && config.nodes_count == 1);
}

Test(options, an_unknown_variable_is_an_error_unless_kubernetes_set_it)
{
    char fault[OPTIONS_WHY_BYTES];
    setenv("IT_PORT", "tcp://192.0.2.1:80", 1);
    setenv("IT_SERVICE_HOST", "192.0.2.1", 1);
    setenv("IT_0_SERVICE_PORT_HTTP", "80", 1);
    setenv("IT_OPS_PORT_80_TCP_ADDR", "192.0.2.1", 1);
    cr_expect_eq(options_environment_check("it", 0, NULL, OPTIONS, ARRAY_COUNT(OPTIONS), fault), 0);
    setenv("IT_NUMBR", "1", 1);
    cr_assert_eq(options_environment_check("it", 0, NULL, OPTIONS, ARRAY_COUNT(OPTIONS), fault),
                 -1);
    cr_expect_not_null(strstr(fault, "IT_NUMBR is not a setting"), "%s", fault);
}

Test(options, an_empty_variable_for_a_key_or_certificate_is_an_error_unless_a_flag_sets_it)
{
    static const struct option FILES[] = {{"data-key", "FILE", "", set_name},
                                          {"cluster-cert", "FILE", "", set_name},
                                          {"name", "NAME", "", set_name}};
    char fault[OPTIONS_WHY_BYTES], program[] = "it", flag[] = "--cluster-cert=a";
    char *argv[] = {program, flag};
    setenv("IT_NAME", "", 1);
    setenv("IT_CLUSTER_CERT", "\"\"", 1);
    cr_expect_eq(options_environment_check("it", 2, argv, FILES, 3, fault), 0, "%s", fault);
    cr_expect_eq(options_environment_check("it", 1, argv, FILES, 3, fault), -1);
    setenv("IT_DATA_KEY", "", 1);
    cr_assert_eq(options_environment_check("it", 2, argv, FILES, 3, fault), -1);
    cr_expect_not_null(strstr(fault, "IT_DATA_KEY is empty"), "%s", fault);
}

Test(options, empty_and_unrelated_variables_change_nothing)
{
    static const char *const variables[][2] = {
        {"IT_NUMBER", ""},   {"IT_CHECK", "1"},  {"IT_PORT", "tcp://192.0.2.1:1"},
        {"ITS_NUMBER", "1"}, {"it_number", "1"}, {"IT", "1"},
        {"IT_", "1"}};
    for (size_t i = 0; i < ARRAY_COUNT(variables); i++)
        cr_expect_eq(read_variable(variables[i][0], variables[i][1]), 0, "%s", why);
    cr_expect(config.number == 0 && !config.check);
}

Test(options, a_wrong_variable_is_named)
{
    cr_expect_eq(read_variable("IT_NUMBER", "12"), -1);
    cr_expect(mentions(why, "IT_NUMBER*12"), "%s", why);
    cr_expect_eq(read_variable("IT_NUMBER", "1\n2"), -1);
    cr_expect(mentions(why, "IT_NUMBER*single line"), "%s", why);
    cr_expect_eq(read_variable("IT_NUMBER", "1"), 0);
    cr_expect_eq(read_variable("IT_DIGIT", "2"), -1);
    cr_expect(mentions(why, "IT_DIGIT*different value"), "%s", why);
}

Test(options, a_secret_that_is_given_instead_of_its_file_is_not_printed)
{
    const struct option options[] = {{"secret", "KID:FILE", "fails to read it", set_number},
                                     {"secret", "FILE", "reads it later", set_name}};
    static const char *const secrets[] = {"hunter2", "/hunter2/x=", "//hunter2"};
    for (size_t i = 0; i < 2 * ARRAY_COUNT(secrets); i++) {
        cr_assert_eq(setenv("IT_SECRET", secrets[i / 2], 1), 0);
        cr_expect_eq(options_environment("it", 0, NULL, &options[i % 2], 1, &config, why), -1);
        cr_expect(strstr(why, "IT_SECRET") != NULL && strstr(why, "hunter2") == NULL, "%s", why);
    }
    cr_assert_eq(setenv("IT_SECRET", "/etc/not/created/yet", 1), 0);
    cr_expect_eq(options_environment("it", 0, NULL, &options[1], 1, &config, why), 0, "%s", why);
}

Test(options, a_wrong_value_in_a_file_names_file_line_and_what_is_allowed)
{
    cr_assert_eq(read_file("[it]\n\nnumber = 12\n"), -1);
    cr_expect(strstr(why, ":3: number = 12: ") != NULL, "%s", why);
}

Test(options, an_unknown_name_or_section_is_refused)
{
    cr_assert_eq(read_file("[it]\nnumbr = 1\n"), -1);
    cr_expect(strstr(why, ":2: numbr ") != NULL, "%s", why);
}

Test(options, a_wrong_section_is_refused)
{
    cr_assert_eq(read_file("[other]\nnumber = 1\n"), -1);
    cr_expect(strstr(why, "expected [it]") != NULL, "%s", why);
}

Test(options, a_line_before_any_section_is_refused)
{
    cr_assert_eq(read_file("number = 1\n"), -1);
    cr_expect(strstr(why, "after a [it] section header") != NULL, "%s", why);
}

/* A list may be broken anywhere; what may be given several times is, each on its line. */
Test(options, a_value_of_several_lines_is_a_list_or_several)
{
    cr_assert_eq(read_file("[it]\nnodes = a:1,\n  b:2\n  c:3\nname = x\n  y\nname = z\n"), 0, "%s",
                 why);
    cr_expect_eq(config.nodes_count, 3);
    cr_expect_str_eq(config.nodes[1].host, "b");
    cr_expect_str_eq(config.names, "x y z ");
}

Test(options, a_single_value_of_several_lines_is_refused)
{
    cr_assert_eq(read_file("[it]\nnumber = 1\n  2\n"), -1);
    cr_expect(mentions(why, ":2: number *single value"), "%s", why);
}

Test(options, two_values_for_one_option_are_refused)
{
    cr_assert_eq(read_file("[it]\nnumber = 1\nnumber = 1\n"), 0, "%s", why);
    cr_assert_eq(read_file("[it]\nnumber = 1\n\nnumber = 2\n"), -1);
    cr_expect(mentions(why, ":4: number *line 2"), "%s", why);
}

Test(options, a_missing_file_is_told)
{
    cr_assert_eq(options_file("/nowhere", "it", OPTIONS, 3, &config, why), -1);
    cr_expect(strstr(why, "/nowhere") != NULL, "%s", why);
    cr_assert_eq(options_file("/", "it", OPTIONS, 3, &config, why), -1);
    cr_expect(mentions(why, "/: *read"), "%s", why);
}

Test(options, a_value_may_stand_behind_an_equals_sign)
{
    char *argv[] = {"it", "--listen=a:80", "--number", "7", NULL};
    cr_assert_eq(options_flags(4, argv, OPTIONS, ARRAY_COUNT(OPTIONS), &config, why), 0, "%s", why);
    cr_expect_str_eq(config.listen.host, "a");
    cr_expect_str_eq(options_peek(4, argv, "listen"), "a:80");
    cr_expect_str_eq(options_peek(4, argv, "number"), "7");
    cr_expect_null(options_peek(4, argv, "num"));
    cr_expect_not(options_takes_next(OPTIONS, ARRAY_COUNT(OPTIONS), "--number=7"));
    argv[1] = "--check=yes";
    cr_expect_eq(options_flags(4, argv, OPTIONS, ARRAY_COUNT(OPTIONS), &config, why), -1);
}

Test(options, bad_flags_are_refused)
{
    char *unknown[] = {"it", "--bogus"}, *missing[] = {"it", "--number"},
         *wrong[] = {"it", "--listen", "nowhere"};
    cr_expect_eq(options_flags(2, unknown, OPTIONS, 3, &config, why), -1);
    cr_expect_eq(options_flags(2, missing, OPTIONS, 3, &config, why), -1);
    cr_expect(mentions(why, "--number *1-9"), "%s", why);
    cr_expect_eq(options_flags(3, wrong, OPTIONS, 3, &config, why), -1);
    cr_expect(strstr(why, "HOST:PORT") != NULL, "%s", why);
}

Test(options, an_address_is_a_host_and_a_port)
{
    static const char *const good[] = {"a.b-c_d:1", "192.0.2.1:7001", "[::1]:1",
                                       "::1:1",     "127.1:1",        "[fe80::1%eth0]:1"};
    static const char *const wrong[] = {
        "http://a:1",  "a b:1", "::1",    "fe80::7001", "a:1/",           "192.0.2.300:1",
        "010.0.0.1:1", " a:1",  "[a]b:1", "[]:1",       "a\xe2\x80\x93:1"};
    struct env_address address;
    const char *allowed;
    for (size_t i = 0; i < ARRAY_COUNT(good); i++)
        cr_expect_eq(option_address(good[i], &address, &allowed), 0, "%s: %s", good[i], allowed);
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++)
        cr_expect_eq(option_address(wrong[i], &address, &allowed), -1, "%s", wrong[i]);
}

Test(options, lists_of_addresses_are_bounded)
{
    struct env_address out[2];
    unsigned count = 0;
    const char *allowed;
    cr_expect_eq(option_addresses("a:1,[::1]:2", out, 2, &count, &allowed), 0);
    cr_expect_eq(count, 2);
    cr_expect_str_eq(out[1].host, "::1");
    cr_expect_eq(option_addresses(" a:1, b:2 ,", out, 2, &count, &allowed), 0);
    cr_expect_str_eq(out[1].host, "b");
    cr_expect_eq(option_addresses("a:1,b:2,c:3", out, 2, &count, &allowed), -1);
    cr_expect_eq(option_addresses("", out, 2, &count, &allowed), -1);
    cr_expect_eq(option_addresses("a:0", out, 2, &count, &allowed), -1);
    cr_expect_eq(option_addresses("a:65536", out, 2, &count, &allowed), -1);
}
