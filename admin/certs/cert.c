/* admin/certs/cert.c -- parley ca init, cert new and cert show: create and inspect the certificates
 * of a cluster's machines and operators. */
#include <openssl/x509.h>
#include <strings.h>
#include <time.h>

#include "admin/certs/authority.h"
#include "admin/cli/cli.h"
#include "admin/cli/machine.h"

static const int64_t DAY_MS = 86400000;

static int64_t now_ms(void)
{
    return (int64_t)time(NULL) * 1000;
}

/* Print a summary of a certificate, such as:
 * FILE: node 3, valid until 2028-01-25 04:27 UTC (397 days), signed by Parley authority 0a1b2c3d */
static void print_one(const char *path, const X509 *x509)
{
    char who[CERT_TEXT_BYTES], issuer[CERT_TEXT_BYTES], date[CERT_DATE_BYTES];
    int64_t left_ms = cert_until_ms(x509) - now_ms();
    cert_text(x509, who);
    cert_issuer(x509, issuer);
    cert_date(cert_until_ms(x509), date);
    printf("%s: %s, ", path, who);
    if (left_ms < 0)
        printf("expired %s", date);
    else
        printf("valid until %s (%" PRIu64 " day%s)", date, PLURAL((left_ms + DAY_MS / 2) / DAY_MS));
    if (strcmp(who, issuer) != 0) printf(", signed by %s", issuer);
    putchar('\n');
}

static int print_file(const char *path)
{
    char why[CERT_WHY_BYTES];
    STACK_OF(X509) *all;
    if (cert_read(path, &all, why) != 0) return cli_fail(EXIT_FAILED, "%s", why);
    for (int i = 0; i < sk_X509_num(all); i++)
        print_one(path, sk_X509_value(all, i));
    sk_X509_pop_free(all, X509_free);
    return EXIT_FINE;
}

static int print_made(const char *dir, const char *name)
{
    char path[2 * CLI_PATH_BYTES];
    snprintf(path, sizeof(path), "%s%s%s.pem", dir, dir[0] == '\0' ? "" : "/", name);
    return print_file(path);
}

/* ---- ca init ---- */

struct ca_options {
    char dir[CLI_PATH_BYTES];
    uint64_t days;
};

static const struct command_option CA_OPTIONS[] = {
    {"dir", "DIR", "Write ca.pem and ca.key to DIR (default: the current folder)",
     OPTION_DIR(ca_options, dir)},
    {"days", "N", "Make the certificate valid for N days",
     OPTION_NUMBER(ca_options, days, 1, 36500, "days", AUTHORITY_DAYS)},
    {0},
};

static int run_ca_init(struct cli *cli)
{
    const struct ca_options *options = cli->options;
    int rv = authority_create(options->dir, options->days, now_ms());
    if (rv == 0) rv = print_made(options->dir, "ca");
    if (rv == 0) printf("Copy ca.pem to every machine. Back up ca.key, and keep it secret.\n");
    return rv;
}

const struct command COMMAND_CA_INIT = {
    .name = "ca init",
    .summary = "Create the certificate authority of a cluster",
    .details =
        "Copy ca.pem to every machine. The file ca.key signs the certificates, so back it up and "
        "keep it secret. A machine that has both files in /etc/parley/ca renews its certificates "
        "by itself.",
    .example = "parley ca init --dir certs",
    COMMAND_OPTIONS(ca_options, CA_OPTIONS),
    .run = run_ca_init,
};

/* ---- cert new ---- */

struct cert_options {
    enum cert_role role;
    uint64_t node, days;
    const char *host;
    char dir[CLI_PATH_BYTES];
};

static int set_role(void *field, const char *value, const char **why)
{
    enum cert_role *role = field;
    *why = "expected node, front-end, operator or viewer";
    for (*role = CERT_NODE; *role < CERT_ROLES; ++*role)
        if (strcasecmp(value, cert_role_name(*role)) == 0) return 0;
    return -1;
}

static int set_node(void *field, const char *value, const char **why)
{
    int rv = option_number(value, 1, CERT_NODE_MAX, field, why);
    *why = "expected a node number from 1 to 255";
    return rv;
}

static const struct command_option CERT_OPTIONS[] = {
    {"role", "ROLE", "Set the certificate's role: node, front-end, operator or viewer (read-only)",
     OPTION_CUSTOM(cert_options, role, set_role)},
    {"node", "NUMBER", "Set the node number, for --role node",
     OPTION_CUSTOM(cert_options, node, set_node)},
    {"host", "NAME,...",
     "Issue an HTTPS certificate for these names or addresses, instead of a cluster certificate "
     "with a role",
     OPTION_TEXT(cert_options, host)},
    {"dir", "DIR",
     "Read ca.pem and ca.key from DIR, and write the new certificate there (default: the current "
     "folder)",
     OPTION_DIR(cert_options, dir)},
    {"days", "N", "Make the certificate valid for N days",
     OPTION_NUMBER(cert_options, days, 1, 36500, "days", CERTIFICATE_DAYS)},
    {0},
};

/* Build the alternative names from the options, or print an error and return an exit code. */
static int alt_name(const struct cert_options *options, char out[ALT_BYTES])
{
    if (options->role == CERT_NONE && options->host[0] != '\0')
        return authority_hosts(options->host, out);
    if (options->role == CERT_NONE)
        return cli_fail(EXIT_USAGE, "--role is required: node, front-end, operator or viewer");
    if (options->host[0] != '\0')
        return cli_fail(EXIT_USAGE,
                        "use either --host (for an HTTPS certificate) or --role (for a cluster "
                        "certificate), not both");
    if (options->role == CERT_NODE && options->node == 0)
        return cli_fail(
            EXIT_USAGE,
            "--node NUMBER is required, and must match the `node` setting of that logd");
    if (options->role != CERT_NODE && options->node != 0)
        return cli_fail(EXIT_USAGE, "--node can only be used with --role node");
    authority_role(options->role, (unsigned)options->node, out);
    return 0;
}

static int run_cert_new(struct cli *cli)
{
    const struct cert_options *options = cli->options;
    char alt[ALT_BYTES], installed[CLI_PATH_BYTES];
    struct authority authority;
    struct certificate wanted = {cli->words[0], alt, options->days};
    int rv = alt_name(options, alt);
    if (rv == 0)
        rv = authority_open(machine_authority(options->dir, installed), now_ms(), &authority);
    if (rv != 0) return rv;
    rv = authority_sign(&authority, options->dir, &wanted, now_ms());
    authority_close(&authority);
    return rv == 0 ? print_made(options->dir, cli->words[0]) : rv;
}

const struct command COMMAND_CERT_NEW = {
    .name = "cert new",
    .arguments = "NAME",
    .summary = "Issue a certificate, and write it with its key to NAME.pem",
    .details =
        "Without --dir, and if the current folder has no ca.key, the authority in /etc/parley/ca "
        "signs it.",
    .example =
        "parley cert new node1 --role node --node 1\n"
        "parley cert new web --host chat.example.org",
    COMMAND_OPTIONS(cert_options, CERT_OPTIONS),
    .run = run_cert_new,
};

/* ---- cert show ---- */

static int run_cert_show(struct cli *cli)
{
    return print_file(cli->words[0]);
}

const struct command COMMAND_CERT_SHOW = {
    .name = "cert show",
    .arguments = "FILE",
    .summary = "Show the subject, issuer and expiration date of a certificate",
    .example = "parley cert show /etc/parley/node1.pem",
    .run = run_cert_show,
};
