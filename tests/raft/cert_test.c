/* tests/raft/cert_test.c -- certificate roles, and the errors for invalid certificates.
 *
 * Method: the CA code of `parley` issues the certificates, at times that the test chooses. */
#include <criterion/criterion.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/certs/authority.h"
#include "log/base/codec.h"
#include "tests/lib/dir.h"
#include "tests/lib/mentions.h"

static const int64_t NOW_MS = 1800000000000, DAY_MS = 86400000; /* 2027-01-15 08:00 */

static struct dir dir;
static char why[CERT_WHY_BYTES];

static void set_up(void)
{
    dir_set_up(&dir);
    cr_assert_eq(authority_create(dir.path, AUTHORITY_DAYS, NOW_MS), 0);
}
static void tear_down(void)
{
    dir_tear_down(&dir);
}
TestSuite(cert, .init = set_up, .fini = tear_down, .timeout = 60);

static void make(const char *name, const char *alt)
{
    struct authority authority;
    struct certificate wanted = {name, alt, CERTIFICATE_DAYS};
    cr_assert_eq(authority_open(dir.path, NOW_MS, &authority), 0);
    cr_assert_eq(authority_sign(&authority, dir.path, &wanted, NOW_MS), 0);
    authority_close(&authority);
}

static void want_role(const char *name, const char *alt, enum cert_role role, unsigned node,
                      const char *text)
{
    char file[32], description[CERT_TEXT_BYTES];
    unsigned found;
    STACK_OF(X509) *all;
    make(name, alt);
    snprintf(file, sizeof(file), "%s.pem", name);
    char *path = dir_path(&dir, file);
    cr_assert_eq(cert_read(path, &all, why), 0, "%s", why);
    cr_expect_eq(cert_role(sk_X509_value(all, 0), &found), role, "%s", alt);
    cr_expect_eq(found, node, "%s", alt);
    cert_text(sk_X509_value(all, 0), description);
    cr_expect_str_eq(description, text);
    sk_X509_pop_free(all, X509_free);
    free(path);
}

Test(cert, one_uri_gives_the_role)
{
    want_role("a", "URI:parley:node/1", CERT_NODE, 1, "node 1");
    want_role("b", "URI:parley:node/255", CERT_NODE, 255, "node 255");
    want_role("c", "DNS:c.example.org,URI:parley:front-end", CERT_FRONT_END, 0, "front-end c");
    want_role("d", "URI:parley:operator", CERT_OPERATOR, 0, "operator d");
    want_role("e", "URI:parley:viewer,URI:https://example.org/", CERT_VIEWER, 0, "viewer e");
}

/* A certificate with two roles, or a malformed one, has no role. */
Test(cert, an_invalid_role_uri_gives_no_role)
{
    static const char *const ALTS[] = {
        "DNS:a.example.org",    "DNS:parley:viewer",
        "URI:parley:",          "URI:parley:Operator",
        "URI:parley:operators", "URI:parley:none",
        "URI:parley:node",      "URI:parley:node/",
        "URI:parley:node/0",    "URI:parley:node/01",
        "URI:parley:node/256",  "URI:parley:node/4294967297",
        "URI:parley:node/1x",   "URI:parley:viewer,URI:parley:operator"};
    for (size_t i = 0; i < ARRAY_COUNT(ALTS); i++) {
        char name[8];
        snprintf(name, sizeof(name), "n%zu", i);
        want_role(name, ALTS[i], CERT_NONE, 0, name);
    }
}

/* Certificate names must be sanitized, because they are logged before the peer is verified. */
Test(cert, control_characters_in_names_are_replaced)
{
    char description[CERT_TEXT_BYTES], longest[300];
    X509 *x509 = X509_new();
    memset(longest, 'x', sizeof(longest));
    memcpy(longest, "a\n\x1b[2J", 6);
    X509_NAME *name = X509_get_subject_name(x509);
    cr_assert_eq(ASN1_STRING_set(X509_NAME_ENTRY_get_data((
                                     X509_NAME_add_entry_by_NID(name, NID_commonName, MBSTRING_UTF8,
                                                                (uint8_t *)"a", -1, -1, 0),
                                     X509_NAME_get_entry(name, 0))),
                                 longest, sizeof(longest)),
                 1);
    cert_text(x509, description);
    cr_expect_eq(strlen(description), sizeof(description) - 1);
    cr_expect_eq(strncmp(description, "a??[2Jxx", 8), 0, "%s", description);
    X509_free(x509);
}

/* Load a certificate and a CA file from the test directory. Returns the error from cert_load(), or
 * "" if they are valid at `now_ms`. */
static const char *load(const char *file, const char *authorities, int64_t now_ms)
{
    struct cert cert;
    char *path = dir_path(&dir, file), *authorities_path = dir_path(&dir, authorities);
    int rv = cert_load(path, authorities_path, now_ms, &cert, why);
    cr_expect_eq(ERR_peek_error(), 0, "the next call of OpenSSL finds no error of ours");
    if (rv == 0) cert_free(&cert);
    if (rv == 0) why[0] = '\0';
    free(path);
    free(authorities_path);
    return why;
}

static void expect_message(const char *message, const char *words)
{
    cr_expect(mentions(message, words), "'%s' in '%s'", words, message);
}

Test(cert, is_valid_from_an_hour_before_issue_until_expiry)
{
    make("m3", "URI:parley:node/3");
    cr_expect_str_eq(load("m3.pem", "ca.pem", NOW_MS), "");
    cr_expect_str_eq(load("m3.pem", "ca.pem", NOW_MS - DAY_MS / 24), "");
    cr_expect_str_eq(load("m3.pem", "ca.pem", NOW_MS + 396 * DAY_MS), "");
    expect_message(load("m3.pem", "ca.pem", NOW_MS + 398 * DAY_MS),
                   "m3.pem: *node 3*expired*2028-02-16 08:00 UTC*2028-02-17 08:00 UTC");
    expect_message(load("m3.pem", "ca.pem", 0),
                   "node 3*valid*2027-01-15 07:00 UTC*1970-01-01 00:00 UTC");
}

/* When a lost CA key is replaced, certificates from both the old and the new CA must be
 * accepted. */
Test(cert, several_authorities_are_taken_from_one_file)
{
    uint8_t *old, *new;
    size_t old_bytes, new_bytes;
    make("m3", "URI:parley:node/3");
    dir_get(&dir, "ca.pem", &old, &old_bytes);
    dir_remove(&dir, "ca.pem");
    dir_remove(&dir, "ca.key");
    cr_assert_eq(authority_create(dir.path, AUTHORITY_DAYS, NOW_MS), 0);
    make("m4", "URI:parley:node/4");
    expect_message(load("m3.pem", "ca.pem", NOW_MS), "node 3*untrusted*Parley authority ");
    dir_get(&dir, "ca.pem", &new, &new_bytes);
    dir_put(&dir, "ca.pem", new_bytes, (struct slice){old, old_bytes});
    cr_expect_str_eq(load("m3.pem", "ca.pem", NOW_MS), "");
    cr_expect_str_eq(load("m4.pem", "ca.pem", NOW_MS), "");
    free(old);
    free(new);
}

Test(cert, file_errors_name_their_cause)
{
    uint8_t *data;
    size_t bytes;
    make("m3", "URI:parley:node/3");
    make("m4", "URI:parley:node/4");
    make("web", "DNS:chat.example.org");
    expect_message(load("none.pem", "ca.pem", NOW_MS), "/none.pem: *No such");
    expect_message(load("ca.key", "ca.pem", NOW_MS), "/ca.key: *no certificate");
    expect_message(load("ca.pem", "ca.pem", NOW_MS), "/ca.pem: *no private key");
    expect_message(load("web.pem", "ca.pem", NOW_MS), "/web.pem: *no cluster role");
    expect_message(load("m3.pem", "m4.pem", NOW_MS), "/m4.pem: *node 4*not a CA");
    dir_get(&dir, "m4.pem", &data, &bytes);
    uint8_t *key = memmem(data, bytes, "-----BEGIN PRIVATE", 18);
    cr_assert(key != NULL);
    dir_put(&dir, "both.pem", 0, (struct slice){key, bytes - (size_t)(key - data)});
    free(data);
    dir_get(&dir, "m3.pem", &data, &bytes);
    dir_put(&dir, "both.pem", dir_size(&dir, "both.pem"), (struct slice){data, bytes});
    free(data);
    expect_message(load("both.pem", "ca.pem", NOW_MS), "/both.pem: *key*not match");
    dir_flip(&dir, "m3.pem", 100, 1);
    cr_expect_str_neq(load("m3.pem", "ca.pem", NOW_MS), "");
}

/* Simulate a file that was saved by a Windows editor. */
Test(cert, line_ends_and_a_byte_order_mark_do_no_harm)
{
    uint8_t *data;
    size_t bytes;
    struct buf text = {0};
    make("m3", "URI:parley:node/3");
    dir_get(&dir, "m3.pem", &data, &bytes);
    buf_put(&text, "\xef\xbb\xbf", 3);
    for (size_t i = 0; i < bytes; i++) {
        if (data[i] == '\n') buf_u8(&text, '\r');
        buf_u8(&text, data[i]);
    }
    dir_put(&dir, "saved.pem", 0, buf_bytes(&text));
    cr_expect_str_eq(load("saved.pem", "ca.pem", NOW_MS), "");
    buf_free(&text);
    free(data);
}

/* Write a certificate and its key to a PEM file, encrypting the key if `passphrase` is not NULL. */
static void put(const char *file, X509 *x509, EVP_PKEY *key, const char *passphrase)
{
    char *data;
    BIO *text = BIO_new(BIO_s_mem());
    cr_assert_eq(PEM_write_bio_X509(text, x509), 1);
    cr_assert_eq(
        PEM_write_bio_PKCS8PrivateKey(text, key, passphrase == NULL ? NULL : EVP_aes_128_cbc(),
                                      NULL, 0, NULL, (void *)(uintptr_t)passphrase),
        1);
    long bytes = BIO_get_mem_data(text, &data);
    dir_put(&dir, file, 0, (struct slice){data, (size_t)bytes});
    BIO_free(text);
}

/* A company's own CA may issue certificates that the daemons cannot use. */
Test(cert, unusable_certificates_are_reported)
{
    struct authority authority;
    struct cert cert;
    make("m3", "URI:parley:node/3");
    char *path = dir_path(&dir, "m3.pem"), *authorities_path = dir_path(&dir, "ca.pem");
    cr_assert_eq(authority_open(dir.path, NOW_MS, &authority), 0);
    cr_assert_eq(cert_load(path, authorities_path, NOW_MS, &cert, why), 0, "%s", why);
    put("locked.pem", cert.x509, cert.key, "secret");
    expect_message(load("locked.pem", "ca.pem", NOW_MS), "locked.pem: *passphrase");

    int at = X509_get_ext_by_NID(cert.x509, NID_ext_key_usage, -1);
    X509_EXTENSION_free(X509_delete_ext(cert.x509, at));
    X509_EXTENSION *server = X509V3_EXT_conf_nid(NULL, NULL, NID_ext_key_usage, "serverAuth");
    cr_assert_eq(X509_add_ext(cert.x509, server, -1), 1);
    cr_assert_gt(X509_sign(cert.x509, authority.key, EVP_sha256()), 0);
    X509_EXTENSION_free(server);
    put("server.pem", cert.x509, cert.key, NULL);
    expect_message(load("server.pem", "ca.pem", NOW_MS), "serverAuth*clientAuth");
    cert_free(&cert);
    authority_close(&authority);
    free(path);
    free(authorities_path);
}
