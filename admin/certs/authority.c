/* admin/certs/authority.c -- see authority.h. */
#include "admin/certs/authority.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/cli.h"
#include "raft/wire/denylist.h"

enum {
    SERIAL_BYTES = 16, /* X.509 allows up to 20. */
    PATH_BYTES = CLI_PATH_BYTES + 300,
};
static const int64_t DAY_MS = 24 * 3600 * 1000;
/* 2026-01-01. An earlier time means that the clock has not been set since boot. */
static const int64_t CLOCK_MS_MIN = 1767225600000;

#define HOST_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._*"

static void path_of(const char *dir, const char *name, const char *ending, char out[PATH_BYTES])
{
    snprintf(out, PATH_BYTES, "%s%s%s%s", dir, dir[0] == '\0' ? "" : "/", name, ending);
}

/* ---- files ---- */

/* Write `text` to a new file, and free `text`. */
static int file_write(const char *path, mode_t mode, BIO *text)
{
    char *data;
    long bytes = BIO_get_mem_data(text, &data);
    int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode), number = errno;
    bool good = fd >= 0 && write(fd, data, (size_t)bytes) == bytes && fsync(fd) == 0;
    if (fd >= 0 && !good) {
        number = errno;
        (void)unlink(path);
    }
    if (fd >= 0) close(fd);
    OPENSSL_cleanse(data, (size_t)bytes);
    BIO_free(text);
    if (good) return 0;
    return cli_fail(
        EXIT_FAILED, "cannot write %s: %s", path,
        number == EEXIST ? "the file already exists, and was left unchanged" : strerror(number));
}

static BIO *text_new(void)
{
    BIO *text = BIO_new(BIO_s_mem());
    CHECK(text != NULL);
    return text;
}

/* ---- certificates ---- */

static int validate_clock(int64_t now_ms)
{
    char now[CERT_DATE_BYTES];
    if (now_ms >= CLOCK_MS_MIN) return 0;
    cert_date(now_ms, now);
    return cli_fail(EXIT_FAILED, "this machine's clock says %s: set the correct time first", now);
}

static void extend(X509 *x509, X509 *issuer, int what, const char *value)
{
    X509V3_CTX context;
    X509V3_set_ctx(&context, issuer, x509, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, &context, what, value);
    CHECK(extension != NULL && X509_add_ext(x509, extension, -1) == 1);
    X509_EXTENSION_free(extension);
}

/* Create a certificate for `key` with a random serial number. Its validity starts an hour before
 * `now_ms`, to allow for clock skew. It starts no later than that of `old`, if there is one,
 * so that it is revoked with `old`, and because a clock that is far ahead triggers a renewal. */
static X509 *certificate_new(EVP_PKEY *key, const X509 *old, int64_t now_ms, int64_t until_ms)
{
    int64_t from_ms = now_ms - CERT_BACKDATE_MS;
    if (old != NULL && cert_from_ms(old) < from_ms) from_ms = cert_from_ms(old);
    uint8_t serial[SERIAL_BYTES];
    X509 *x509 = X509_new();
    CHECK(x509 != NULL && X509_set_version(x509, X509_VERSION_3) == 1);
    CHECK(RAND_bytes(serial, sizeof(serial)) == 1);
    /* Keep the first byte in 1..127, so that the serial number is positive and has no leading
     * zero. */
    serial[0] = (uint8_t)(serial[0] % 127 + 1);
    BIGNUM *number = BN_bin2bn(serial, sizeof(serial), NULL);
    CHECK(BN_to_ASN1_INTEGER(number, X509_get_serialNumber(x509)) != NULL);
    BN_free(number);
    CHECK(ASN1_TIME_set(X509_getm_notBefore(x509), (time_t)(from_ms / 1000)) != NULL);
    CHECK(ASN1_TIME_set(X509_getm_notAfter(x509), (time_t)(until_ms / 1000)) != NULL);
    CHECK(X509_set_pubkey(x509, key) == 1);
    return x509;
}

/* Set the common name. Returns false unless `name` is 1 to 64 characters of UTF-8. */
static bool set_name(X509 *x509, const char *name)
{
    bool good = X509_NAME_add_entry_by_NID(X509_get_subject_name(x509), NID_commonName,
                                           MBSTRING_UTF8, (const uint8_t *)name, -1, -1, 0) == 1;
    ERR_clear_error();
    return good;
}

static EVP_PKEY *key_new(void)
{
    EVP_PKEY *key = EVP_EC_gen("P-256");
    CHECK(key != NULL);
    return key;
}

/* ---- the authority ---- */

/* Create the CA's self-signed certificate. Its name includes part of the serial number, so that
 * operators can tell CAs apart. */
static X509 *authority_make(EVP_PKEY *key, uint64_t days, int64_t now_ms)
{
    char name[64];
    X509 *x509 = certificate_new(key, NULL, now_ms, now_ms + (int64_t)days * DAY_MS);
    const uint8_t *serial = ASN1_STRING_get0_data(X509_get0_serialNumber(x509));
    snprintf(name, sizeof(name), "Parley authority %02x%02x%02x%02x", serial[0], serial[1],
             serial[2], serial[3]);
    CHECK(set_name(x509, name));
    CHECK(X509_set_issuer_name(x509, X509_get_subject_name(x509)) == 1);
    extend(x509, x509, NID_basic_constraints, "critical,CA:TRUE,pathlen:0");
    extend(x509, x509, NID_key_usage, "critical,keyCertSign,cRLSign");
    extend(x509, x509, NID_subject_key_identifier, "hash");
    CHECK(X509_sign(x509, key, EVP_sha256()) > 0);
    return x509;
}

int authority_create(const char *dir, uint64_t days, int64_t now_ms)
{
    char pem_path[PATH_BYTES], key_path[PATH_BYTES];
    path_of(dir, "ca", ".pem", pem_path);
    path_of(dir, "ca", ".key", key_path);
    int rv = validate_clock(now_ms);
    if (rv != 0) return rv;
    EVP_PKEY *key = key_new();
    X509 *x509 = authority_make(key, days, now_ms);
    BIO *pem = text_new(), *secret = text_new();
    CHECK(PEM_write_bio_X509(pem, x509) == 1);
    CHECK(PEM_write_bio_PrivateKey(secret, key, NULL, NULL, 0, NULL, NULL) == 1);
    X509_free(x509);
    EVP_PKEY_free(key);
    rv = file_write(key_path, 0600, secret);
    if (rv != 0) {
        BIO_free(pem);
        return rv;
    }
    rv = file_write(pem_path, 0644, pem);
    if (rv != 0) (void)unlink(key_path); /* The key is useless without its certificate. */
    return rv;
}

/* Returns the CA certificate that matches `key`, or NULL. */
static X509 *authority_find(STACK_OF(X509) *all, EVP_PKEY *key)
{
    for (int i = 0; i < sk_X509_num(all); i++)
        if (X509_check_private_key(sk_X509_value(all, i), key) == 1) return sk_X509_value(all, i);
    ERR_clear_error();
    return NULL;
}

/* Check that the CA is valid at now_ms. Returns 0, or prints an error and returns an exit code. */
static int authority_validate(const X509 *x509, const char *path, int64_t now_ms)
{
    char date[CERT_DATE_BYTES], now[CERT_DATE_BYTES];
    cert_date(now_ms, now);
    if (now_ms < cert_from_ms(x509)) {
        cert_date(cert_from_ms(x509), date);
        return cli_fail(EXIT_FAILED,
                        "%s: this CA is not valid until %s, but this machine's clock says %s: set "
                        "the correct time first",
                        path, date, now);
    }
    if (now_ms < cert_until_ms(x509)) return 0;
    cert_date(cert_until_ms(x509), date);
    return cli_fail(EXIT_FAILED,
                    "%s: this CA expired on %s: create a new one in another folder with `parley ca "
                    "init --dir DIR`",
                    path, date);
}

int authority_read(const char *dir, int64_t now_ms, struct authority *out)
{
    char pem_path[PATH_BYTES], key_path[PATH_BYTES], why[CERT_WHY_BYTES];
    STACK_OF(X509) *all;
    struct authority found = {0};
    path_of(dir, "ca", ".pem", pem_path);
    path_of(dir, "ca", ".key", key_path);
    int rv = validate_clock(now_ms);
    if (rv != 0) return rv;
    if (access(pem_path, F_OK) != 0 || access(key_path, F_OK) != 0)
        return cli_fail(
            EXIT_USAGE,
            "%s not found: pass the CA's folder with --dir, or create a CA with `parley ca init`",
            access(pem_path, F_OK) != 0 ? pem_path : key_path);
    if (cert_read(pem_path, &all, why) != 0) return cli_fail(EXIT_FAILED, "%s", why);
    rv = cert_read_key(key_path, &found.key, why);
    if (rv != 0) rv = cli_fail(EXIT_FAILED, "%s", why);
    if (rv == 0) {
        found.x509 = authority_find(all, found.key);
        if (found.x509 == NULL)
            rv = cli_fail(EXIT_FAILED, "%s: this key does not match any CA certificate in %s",
                          key_path, pem_path);
    }
    if (rv == 0) CHECK(X509_up_ref(found.x509) == 1);
    sk_X509_pop_free(all, X509_free);
    if (rv == 0)
        *out = found;
    else
        EVP_PKEY_free(found.key);
    return rv;
}

int authority_open(const char *dir, int64_t now_ms, struct authority *out)
{
    char pem_path[PATH_BYTES];
    struct authority found;
    path_of(dir, "ca", ".pem", pem_path);
    int rv = authority_read(dir, now_ms, &found);
    if (rv != 0) return rv;
    rv = authority_validate(found.x509, pem_path, now_ms);
    if (rv == 0)
        *out = found;
    else
        authority_close(&found);
    return rv;
}

int authority_extend(const struct authority *authority, const char *path, int64_t now_ms)
{
    X509 *x509 =
        certificate_new(authority->key, authority->x509, now_ms, now_ms + AUTHORITY_DAYS * DAY_MS);
    CHECK(X509_set_subject_name(x509, X509_get_subject_name(authority->x509)) == 1);
    CHECK(X509_set_issuer_name(x509, X509_get_subject_name(x509)) == 1);
    for (int i = 0; i < X509_get_ext_count(authority->x509); i++)
        CHECK(X509_add_ext(x509, X509_get_ext(authority->x509, i), -1) == 1);
    CHECK(X509_sign(x509, authority->key, EVP_sha256()) > 0);
    BIO *text = text_new();
    CHECK(PEM_write_bio_X509(text, x509) == 1);
    X509_free(x509);
    return file_write(path, 0644, text);
}

void authority_close(struct authority *authority)
{
    X509_free(authority->x509);
    EVP_PKEY_free(authority->key);
}

/* ---- issuing certificates ---- */

static bool is_file_name(const char *name)
{
    bool good = name[0] != '\0' && name[0] != '.';
    for (const char *c = name; *c != '\0'; c++)
        good &= (unsigned char)*c >= ' ' && *c != 0x7f && *c != '/';
    return good;
}

int authority_hosts(const char *hosts, char alt[ALT_BYTES])
{
    size_t used = 0;
    alt[0] = '\0';
    for (hosts += strspn(hosts, ", "); *hosts != '\0'; hosts += strspn(hosts, ", ")) {
        char host[256];
        struct in6_addr address;
        int len = (int)strcspn(hosts, ", ");
        snprintf(host, sizeof(host), "%.*s", len, hosts);
        bool number =
            inet_pton(AF_INET, host, &address) == 1 || inet_pton(AF_INET6, host, &address) == 1;
        if (!number && (len > 253 || strspn(host, HOST_LETTERS) != (size_t)len))
            return cli_fail(
                EXIT_USAGE,
                "invalid host \"%s\": expected a host name or IP address, such as chat.example.org",
                host);
        used += (size_t)snprintf(alt + used, ALT_BYTES - used, "%s%s:%s", used == 0 ? "" : ",",
                                 number ? "IP" : "DNS", host);
        if (used >= ALT_BYTES)
            return cli_fail(EXIT_USAGE, "--host lists too many names for one certificate");
        hosts += len;
    }
    return used > 0
               ? 0
               : cli_fail(EXIT_USAGE, "--host needs at least one name, such as chat.example.org");
}

void authority_role(enum cert_role role, unsigned node, char alt[ALT_BYTES])
{
    int bytes = snprintf(alt, ALT_BYTES, "URI:parley:%s", cert_role_name(role));
    if (role == CERT_NODE) snprintf(alt + bytes, ALT_BYTES - (size_t)bytes, "/%u", node);
    /* With this name, a front-end can serve HTTPS to the proxies of admin/package/. */
    if (role == CERT_FRONT_END) snprintf(alt + bytes, ALT_BYTES - (size_t)bytes, ",DNS:chatd");
}

int authority_sign(const struct authority *authority, const char *dir,
                   const struct certificate *wanted, int64_t now_ms)
{
    return authority_renew(authority, dir, wanted, NULL, now_ms);
}

int authority_renew(const struct authority *authority, const char *dir,
                    const struct certificate *wanted, const X509 *old, int64_t now_ms)
{
    char path[PATH_BYTES];
    int64_t until_ms = now_ms + (int64_t)wanted->days * DAY_MS,
            last_ms = cert_until_ms(authority->x509);
    EVP_PKEY *key = key_new();
    X509 *x509 = certificate_new(key, old, now_ms, until_ms < last_ms ? until_ms : last_ms);
    if (!is_file_name(wanted->name) || !set_name(x509, wanted->name)) {
        X509_free(x509);
        EVP_PKEY_free(key);
        return cli_fail(EXIT_USAGE,
                        "invalid name \"%s\": it is used as a file name, so it must have 1 to 64 "
                        "characters, with no / and no leading dot",
                        wanted->name);
    }
    CHECK(X509_set_issuer_name(x509, X509_get_subject_name(authority->x509)) == 1);
    extend(x509, authority->x509, NID_basic_constraints, "critical,CA:FALSE");
    extend(x509, authority->x509, NID_key_usage, "critical,digitalSignature");
    extend(x509, authority->x509, NID_ext_key_usage, "serverAuth,clientAuth");
    extend(x509, authority->x509, NID_subject_key_identifier, "hash");
    extend(x509, authority->x509, NID_authority_key_identifier, "keyid:always");
    extend(x509, authority->x509, NID_subject_alt_name, wanted->alt);
    CHECK(X509_sign(x509, authority->key, EVP_sha256()) > 0);
    BIO *text = text_new();
    CHECK(PEM_write_bio_X509(text, x509) == 1);
    CHECK(PEM_write_bio_PrivateKey(text, key, NULL, NULL, 0, NULL, NULL) == 1);
    X509_free(x509);
    EVP_PKEY_free(key);
    path_of(dir, wanted->name, ".pem", path);
    return file_write(path, 0600, text);
}
