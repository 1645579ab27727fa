/* admin/certs/renew.c -- parley cert renew: replace the cluster certificates in a folder.
 *
 * Each new certificate is written to a temporary file and then renamed over the old one, so a
 * daemon never reads a partial file. */
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "admin/certs/authority.h"
#include "admin/cli/machine.h"
#include "log/base/bytes.h"
#include "raft/program/cert_watch.h"

enum {
    /* Any later, the CA's expiration would shorten the certificates that it issues. */
    AUTHORITY_RENEW_DAYS = 500,
    PATH_BYTES = 2 * CLI_PATH_BYTES,
};

struct renew_options {
    char dir[CLI_PATH_BYTES];
    uint64_t days, within_days;
    bool extend_ca;
};

static const struct command_option OPTIONS[] = {
    {"dir", "DIR",
     "Read ca.pem and ca.key from DIR (default: the current folder, or /etc/parley/ca)",
     OPTION_DIR(renew_options, dir)},
    {"within", "DAYS", "Renew the certificates that expire within DAYS days",
     OPTION_NUMBER(renew_options, within_days, 1, 36500, "days", CERT_RENEW_DAYS)},
    {"days", "N", "Make the new certificates valid for N days",
     OPTION_NUMBER(renew_options, days, 1, 36500, "days", CERTIFICATE_DAYS)},
    {"extend-ca", NULL, "Also extend the CA by ten years if it expires within 500 days",
     OPTION_FLAG(renew_options, extend_ca)},
    {0},
};

struct renewal {
    const struct renew_options *options;
    const char *folder;
    struct authority authority;
    int64_t now_ms;
    unsigned found_count, renewed_count, skipped_count;
};

/* Replace `path` with the file `draft`. Keep the old owner and permissions, so that the daemons can
 * still read the certificate. */
static int install_like(const char *draft, const char *path)
{
    struct stat old;
    if (stat(path, &old) == 0 && chown(draft, old.st_uid, old.st_gid) == 0 &&
        chmod(draft, old.st_mode & 0777) == 0 && rename(draft, path) == 0)
        return 0;
    return cli_fail(EXIT_FAILED, "cannot replace %s: %s", path, strerror(errno));
}

/* Copy the host names and addresses of an HTTPS certificate. False: it has none, or other names. */
static bool copy_hosts(const X509 *x509, char alt[ALT_BYTES])
{
    GENERAL_NAMES *names = X509_get_ext_d2i(x509, NID_subject_alt_name, NULL, NULL);
    struct buf hosts = {0};
    bool known = sk_GENERAL_NAME_num(names) > 0;
    for (int i = 0; known && i < sk_GENERAL_NAME_num(names); i++) {
        char address[INET6_ADDRSTRLEN];
        int type;
        const ASN1_STRING *name = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names, i), &type);
        if (type == GEN_DNS)
            buf_printf(&hosts, "%.*s,", name->length, (const char *)name->data);
        else if (type == GEN_IPADD && (name->length == 4 || name->length == 16))
            buf_printf(&hosts, "%s,",
                       inet_ntop(name->length == 4 ? AF_INET : AF_INET6, name->data, address,
                                 sizeof(address)));
        else
            known = false;
    }
    buf_u8(&hosts, '\0');
    known = known && authority_hosts((const char *)hosts.data, alt) == 0;
    buf_free(&hosts);
    GENERAL_NAMES_free(names);
    return known;
}

static int reissue(struct renewal *renewal, const char *path, const X509 *old, const char *alt)
{
    char name[CERT_TEXT_BYTES] = "", drafts[PATH_BYTES];
    char draft[PATH_BYTES + 2 * CERT_TEXT_BYTES];
    char date[CERT_DATE_BYTES];
    int64_t limit_ms = cert_until_ms(renewal->authority.x509);
    bool capped = limit_ms < renewal->now_ms + (int64_t)renewal->options->days * 86400000;
    cert_date(limit_ms, date);
    if (capped && limit_ms <= cert_until_ms(old) && cert_from_ms(old) <= renewal->now_ms)
        return cli_fail(EXIT_FAILED,
                        "cannot extend %s, because the CA expires on %s: add --extend-ca, or "
                        "create a new CA with `parley ca init --dir DIR`",
                        path, date);
    (void)X509_NAME_get_text_by_NID(X509_get_subject_name(old), NID_commonName, name, sizeof(name));
    snprintf(drafts, sizeof(drafts), "%s/.renew-XXXXXX", renewal->folder);
    if (mkdtemp(drafts) == NULL)
        return cli_fail(EXIT_FAILED, "cannot write to %s: %s", renewal->folder, strerror(errno));
    snprintf(draft, sizeof(draft), "%s/%s.pem", drafts, name);
    unsigned node;
    /* Browsers limit the total lifetime, so an HTTPS certificate cannot keep its old start. */
    const X509 *start = cert_role(old, &node) == CERT_NONE ? NULL : old;
    const struct certificate wanted = {name, alt, renewal->options->days};
    int rv = authority_renew(&renewal->authority, drafts, &wanted, start, renewal->now_ms);
    if (rv == 0) rv = install_like(draft, path);
    (void)cli_remove_tree(drafts);
    if (rv != 0) return rv;
    renewal->renewed_count++;
    if (capped)
        printf("renewed %s, but only until the CA expires on %s\n", path, date);
    else
        printf("renewed %s\n", path);
    return 0;
}

/* A daemon owns its certificate's file. Without this check, it could put another role's public
 * certificate there, and get a key for that role. */
static bool has_own_key(const char *path, X509 *x509)
{
    char why[CERT_WHY_BYTES];
    EVP_PKEY *key = NULL;
    bool matches = cert_read_key(path, &key, why) == 0 && X509_check_private_key(x509, key) == 1;
    if (matches) {
        /* That compared only the public key, which anyone can copy into a key file. */
        EVP_PKEY_CTX *context = EVP_PKEY_CTX_new(key, NULL);
        matches = context != NULL && EVP_PKEY_pairwise_check(context) == 1;
        EVP_PKEY_CTX_free(context);
    }
    EVP_PKEY_free(key);
    ERR_clear_error();
    return matches;
}

/* Return why a certificate without a role cannot be renewed here. Otherwise fill in `alt`. */
static const char *https_obstacle(const struct renewal *renewal, const char *path, X509 *old,
                                  char alt[ALT_BYTES])
{
    if (X509_cmp(old, renewal->authority.x509) == 0)
        return "it is the CA, so add --extend-ca, or create a new one with `parley ca init --dir "
               "DIR`";
    if (X509_verify(old, renewal->authority.key) != 1) return "another authority issued it";
    if (cert_until_ms(renewal->authority.x509) <= cert_until_ms(old))
        return "the CA expires then too";
    if (!has_own_key(path, old)) return "its key is in another file, so use `parley cert new`";
    return copy_hosts(old, alt) ? NULL : "`parley cert new` did not issue it";
}

static int renew_https(struct renewal *renewal, const char *path, X509 *old)
{
    char alt[ALT_BYTES], date[CERT_DATE_BYTES];
    const char *obstacle = https_obstacle(renewal, path, old, alt);
    if (obstacle == NULL) return reissue(renewal, path, old, alt);
    cert_date(cert_until_ms(old), date);
    output_note("parley: warning: cannot extend %s, which is valid until %s: %s\n", path, date,
                obstacle);
    renewal->skipped_count++;
    return 0;
}

/* If the certificate in the file `name` expires soon, renew it or say why that is not possible. */
static int renew_file(struct renewal *renewal, const char *name)
{
    char path[PATH_BYTES], why[CERT_WHY_BYTES], alt[ALT_BYTES];
    STACK_OF(X509) *chain;
    unsigned node;
    snprintf(path, sizeof(path), "%s/%s", renewal->folder, name);
    if (access(path, R_OK) != 0)
        return cli_fail(EXIT_FAILED, "cannot read %s: %s", path, strerror(errno));
    if (cert_read(path, &chain, why) != 0) {
        /* A file without a certificate is not an error, because it may be an HTTPS key. */
        if (strstr(why, "contains no certificate") == NULL) return cli_fail(EXIT_FAILED, "%s", why);
        output_note("parley: skipping %s\n", why);
        return 0;
    }
    X509 *old = sk_X509_value(chain, 0);
    enum cert_role role = cert_role(old, &node);
    bool ours = X509_verify(old, renewal->authority.key) == 1;
    bool due = cert_is_due(cert_from_ms(old), cert_until_ms(old), renewal->now_ms,
                           renewal->options->within_days);
    int rv = 0;
    renewal->found_count += role != CERT_NONE || (ours && X509_check_ca(old) == 0);
    /* Unattended runs must not fail while the operator replaces the authority. */
    if (role != CERT_NONE && !ours && (due || !renewal->options->extend_ca)) {
        rv = cli_fail(EXIT_FAILED, "%s was signed by another authority, so it was not renewed",
                      path);
    } else if (due && role == CERT_NONE) {
        rv = renew_https(renewal, path, old);
    } else if (due && !has_own_key(path, old)) {
        rv = cli_fail(EXIT_FAILED, "%s lacks its private key, so it was not renewed", path);
    } else if (due) {
        authority_role(role, node, alt);
        rv = reissue(renewal, path, old, alt);
    }
    sk_X509_pop_free(chain, X509_free);
    return rv;
}

static int is_pem(const struct dirent *entry)
{
    return fnmatch("*.pem", entry->d_name, FNM_PERIOD) == 0;
}

static int renew_folder(struct renewal *renewal)
{
    struct dirent **names;
    int count = scandir(renewal->folder, &names, is_pem, alphasort), rv = 0;
    if (count < 0) return cli_fail(EXIT_FAILED, "%s: %s", renewal->folder, strerror(errno));
    for (int i = 0; i < count; i++) {
        if (renew_file(renewal, names[i]->d_name) != 0) rv = EXIT_FAILED;
        free(names[i]);
    }
    free(names);
    if (renewal->found_count == 0 && rv == 0)
        return cli_fail(EXIT_FAILED, "%s has no cluster certificates", renewal->folder);
    if (rv == 0 && renewal->renewed_count == 0 && renewal->skipped_count == 0)
        printf("no certificate in %s expires within %" PRIu64 " day%s\n", renewal->folder,
               PLURAL(renewal->options->within_days));
    return rv;
}

/* Extend `folder`/ca.pem if it is due, and has only this authority. With several, the operator is
 * replacing one. The CA keeps its name and key, so each machine can extend its copy by itself. */
static int extend_copy(struct renewal *renewal, const struct authority *authority,
                       const char *folder)
{
    char path[PATH_BYTES], drafts[PATH_BYTES], draft[PATH_BYTES + 8], why[CERT_WHY_BYTES];
    STACK_OF(X509) *all;
    snprintf(path, sizeof(path), "%s/ca.pem", folder);
    if (cert_read(path, &all, why) != 0) return 0; /* renew_file reports a damaged file. */
    const X509 *old = sk_X509_value(all, 0);
    bool due =
        sk_X509_num(all) == 1 && EVP_PKEY_eq(X509_get0_pubkey(old), authority->key) == 1 &&
        cert_is_due(cert_from_ms(old), cert_until_ms(old), renewal->now_ms, AUTHORITY_RENEW_DAYS);
    sk_X509_pop_free(all, X509_free);
    if (!due) return 0;
    snprintf(drafts, sizeof(drafts), "%s/.renew-XXXXXX", folder);
    if (mkdtemp(drafts) == NULL)
        return cli_fail(EXIT_FAILED, "cannot write to %s: %s", folder, strerror(errno));
    snprintf(draft, sizeof(draft), "%s/ca.pem", drafts);
    int rv = authority_extend(authority, draft, renewal->now_ms);
    if (rv == 0) rv = install_like(draft, path);
    (void)cli_remove_tree(drafts);
    if (rv == 0) printf("renewed %s\n", path);
    renewal->renewed_count += rv == 0;
    return rv;
}

static int extend_authority(struct renewal *renewal, const char *dir)
{
    struct authority authority;
    int rv = authority_read(dir, renewal->now_ms, &authority);
    if (rv != 0) return rv;
    rv = extend_copy(renewal, &authority, dir[0] != '\0' ? dir : ".");
    if (rv == 0) rv = extend_copy(renewal, &authority, renewal->folder);
    authority_close(&authority);
    return rv;
}

static int run(struct cli *cli)
{
    char own[CLI_PATH_BYTES], installed[CLI_PATH_BYTES];
    struct renewal renewal = {
        .options = cli->options,
        .folder = cli->words[0] != NULL ? cli->words[0] : machine_path("", own),
        .now_ms = (int64_t)time(NULL) * 1000};
    if (strlen(renewal.folder) >= CLI_PATH_BYTES)
        return cli_fail(EXIT_USAGE, "the folder name is too long");
    const char *dir = machine_authority(renewal.options->dir, installed);
    int rv = renewal.options->extend_ca ? extend_authority(&renewal, dir) : 0;
    if (rv == 0) rv = authority_open(dir, renewal.now_ms, &renewal.authority);
    if (rv != 0) return rv;
    rv = renew_folder(&renewal);
    authority_close(&renewal.authority);
    return rv;
}

const struct command COMMAND_CERT_RENEW = {
    .name = "cert renew",
    .arguments = "[FOLDER]",
    .summary = "Renew the certificates in a folder that expire soon",
    .details =
        "Each file keeps its name, role, owner and permissions, and gets a new key. FOLDER is "
        "/etc/parley by default. HTTPS certificates from the cluster's authority are renewed too, "
        "and any other certificate that expires soon is named. Running programs load a new "
        "certificate by themselves once their old one expires within 60 days.",
    .example = "parley cert renew /etc/parley --dir parley-setup",
    COMMAND_OPTIONS(renew_options, OPTIONS),
    .run = run,
};
