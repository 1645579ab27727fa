/* tests/admin/certs/authority_test.c -- `parley ca` and `parley cert` never overwrite files, and
 * report invalid arguments.
 *
 * Method: run the real commands. The tests that need a wrong clock call the underlying
 * functions. */
#include <criterion/criterion.h>
#include <criterion/redirect.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "admin/certs/authority.h"
#include "tests/lib/dir.h"
#include "tests/lib/mentions.h"

static const int64_t NOW_MS = 1800000000000, DAY_MS = 86400000;

static struct dir dir;

static void set_up(void)
{
    dir_set_up(&dir);
}
static void tear_down(void)
{
    dir_tear_down(&dir);
}
TestSuite(authority, .init = set_up, .fini = tear_down, .timeout = 60);

/* Run `parley ARGS` in the test directory. Expect exit code `code`, and `words` in the output. */
static void expect_command(int code, const char *words, const char *args)
{
    char command[512], said[2048];
    snprintf(command, sizeof(command), "cd '%s' && '%s/parley' %s 2>&1", dir.path, PARLEY_PROGRAMS,
             args);
    FILE *pipe = popen(command, "re");
    cr_assert(pipe != NULL);
    said[fread(said, 1, sizeof(said) - 1, pipe)] = '\0';
    int status = pclose(pipe);
    cr_expect_eq(WEXITSTATUS(status), code, "%s: %s", args, said);
    cr_expect(mentions(said, words), "%s: '%s' in '%s'", args, words, said);
}

static unsigned mode_of(const char *name)
{
    struct stat found;
    cr_assert_eq(fstatat(dir.fd, name, &found, 0), 0);
    return found.st_mode & 0777;
}

Test(authority, makes_what_a_cluster_needs)
{
    expect_command(0, "ca.pem: Parley authority ", "ca init");
    expect_command(0, "m3.pem: node 3, valid until ", "cert new m3 --role node --node 3");
    expect_command(0, "(397 days), signed by Parley authority ", "cert new chat1 --role front-end");
    expect_command(0, "(30 days)", "cert new anna --role Operator --days 30");
    expect_command(0, "Jürgen B.pem: viewer Jürgen B, valid until ",
                   "cert new 'Jürgen B' --role viewer");
    expect_command(0, "web.pem: web, valid until ",
                   "cert new web --host chat.example.org,192.0.2.1,::1");
    expect_command(0, "ca.pem: Parley authority ", "cert show ca.pem");
    expect_command(0, "m3.pem: node 3, valid until ", "cert show m3.pem");
    cr_expect_eq(mode_of("ca.key"), 0600);
    cr_expect_eq(mode_of("m3.pem"), 0600);
    cr_expect_eq(dir_count(&dir), 7);
}

Test(authority, existing_files_are_not_overwritten)
{
    uint8_t *before, *after;
    size_t bytes, again;
    expect_command(0, "", "ca init");
    dir_get(&dir, "ca.key", &before, &bytes);
    expect_command(1, "ca.key: *exists", "ca init");
    expect_command(1, "ca.pem: *exists", "cert new ca --role viewer");
    dir_get(&dir, "ca.key", &after, &again);
    cr_expect(bytes == again && memcmp(before, after, bytes) == 0);
    dir_remove(&dir, "ca.key");
    expect_command(1, "ca.pem: *exists", "ca init");
    cr_expect(!dir_has(&dir, "ca.key"), "half an authority is none");
    free(before);
    free(after);
}

/* Simulate a full disk with the shell's file size limit. */
Test(authority, a_partly_written_file_is_removed)
{
    char command[512];
    expect_command(0, "", "ca init");
    snprintf(command, sizeof(command),
             "cd '%s' && trap '' XFSZ && ulimit -f 0 && '%s/parley' cert new a --role viewer 2>&1 "
             "| grep -q 'a.pem: File too large'",
             dir.path, PARLEY_PROGRAMS);
    cr_expect_eq(system(command), 0);
    cr_expect(!dir_has(&dir, "a.pem"));
}

Test(authority, invalid_arguments_are_reported)
{
    expect_command(2, "ca.pem not found", "cert new a --role viewer");
    expect_command(0, "", "ca init");
    expect_command(2, "--role *required", "cert new a");
    expect_command(2, "node*front-end*operator*viewer", "cert new a --role boss");
    expect_command(2, "--node *required", "cert new a --role node");
    expect_command(2, "1 to 255", "cert new a --role node --node 0");
    expect_command(2, "--node *only*--role node", "cert new a --role viewer --node 1");
    expect_command(2, "invalid host \"a/b\"", "cert new a --host a.example,a/b");
    expect_command(2, "not both", "cert new a --host a.example --role viewer");
    expect_command(2, "invalid name \"a/b\"", "cert new a/b --role viewer");
    expect_command(2, "1 to 64", "cert new '' --role viewer");
    expect_command(
        2, "1 to 64",
        "cert new 12345678901234567890123456789012345678901234567890123456789012345 --role viewer");
    expect_command(1, "ca.key: *no certificate", "cert show ca.key");
}

Test(authority, a_mismatched_ca_key_is_rejected)
{
    expect_command(0, "", "ca init");
    dir_copy(&dir, "ca.key", "old");
    dir_remove(&dir, "ca.key");
    dir_remove(&dir, "ca.pem");
    expect_command(0, "", "ca init");
    dir_copy(&dir, "old", "ca.key");
    expect_command(1, "ca.key: *ca.pem", "cert new a --role viewer");
}

/* Check that stderr contains `words`. */
static void expect_stderr(const char *words)
{
    char said[512] = "";
    fflush(stderr);
    cr_assert(fgets(said, sizeof(said), cr_get_redirected_stderr()) != NULL);
    cr_expect(mentions(said, words), "'%s' in '%s'", words, said);
}

Test(authority, refuses_to_sign_outside_the_ca_validity)
{
    struct authority authority;
    cr_redirect_stderr();
    cr_expect_eq(authority_create(dir.path, 10, 3600000), 1);
    expect_stderr("clock*1970-01-01 01:00 UTC");
    cr_assert_eq(authority_create(dir.path, 10, NOW_MS), 0);
    cr_expect_eq(authority_open(dir.path, 3600000, &authority), 1);
    expect_stderr("clock*1970-01-01 01:00 UTC");
    cr_expect_eq(authority_open(dir.path, NOW_MS - DAY_MS, &authority), 1);
    expect_stderr("2027-01-15 07:00 UTC*clock*2027-01-14 08:00 UTC");
    cr_expect_eq(authority_open(dir.path, NOW_MS + 11 * DAY_MS, &authority), 1);
    expect_stderr("expired*2027-01-25 08:00 UTC*parley ca init");
}

/* A certificate must not outlive its CA, because expiration warnings do not check the CA. */
Test(authority, a_certificate_does_not_outlive_its_ca)
{
    char why[CERT_WHY_BYTES];
    struct authority authority;
    struct certificate wanted = {"a", "URI:parley:viewer", 397};
    STACK_OF(X509) *all;
    cr_assert_eq(authority_create(dir.path, 100, NOW_MS), 0);
    cr_assert_eq(authority_open(dir.path, NOW_MS + 90 * DAY_MS, &authority), 0);
    cr_assert_eq(authority_sign(&authority, dir.path, &wanted, NOW_MS + 90 * DAY_MS), 0);
    char *path = dir_path(&dir, "a.pem");
    cr_assert_eq(cert_read(path, &all, why), 0);
    cr_expect_eq(cert_until_ms(sk_X509_value(all, 0)), NOW_MS + 100 * DAY_MS);
    sk_X509_pop_free(all, X509_free);
    authority_close(&authority);
    free(path);
}
