/* admin/certs/cert.c -- parley ca and parley cert: the certificates of a cluster's machines and
 * people. */
#include <stdio.h>
#include <time.h>

#include "admin/certs/authority.h"
#include "admin/cli/cli.h"

static const int64_t DAY_MS = 86400000;

static int64_t now_ms(void)
{
    return (int64_t)time(NULL) * 1000;
}

/* "FILE: node 3, until 2028-01-25 04:27 UTC (397 days), signed by Parley authority 0a1b2c3d" */
static void print_one(const char *path, const X509 *x509)
{
    char who[CERT_TEXT_BYTES], issuer[CERT_TEXT_BYTES], date[CERT_DATE_BYTES];
    int64_t left_ms = cert_until_ms(x509) - now_ms();
    cert_text(x509, who);
    cert_issuer(x509, issuer);
    cert_date(cert_until_ms(x509), date);
    printf("%s: %s, ", path, who);
    if (left_ms < 0)
        printf("ended %s", date);
    else
        printf("until %s (%lld days)", date, (long long)((left_ms + DAY_MS / 2) / DAY_MS));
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

static int print_made(const struct cli *cli, const char *name)
{
    char path[2 * CLI_PATH_BYTES];
    snprintf(path, sizeof(path), "%s%s%s.pem", cli->dir, cli->dir[0] == '\0' ? "" : "/", name);
    return print_file(path);
}

int command_ca_init(struct cli *cli)
{
    int rv = authority_create(cli->dir, cli->days == 0 ? AUTHORITY_DAYS : cli->days, now_ms());
    if (rv == 0) rv = print_made(cli, "ca");
    if (rv == 0) printf("ca.pem belongs on every machine; ca.key on none: keep it, and a copy\n");
    return rv;
}

/* The alternative names that stand for what was asked for, or an exit code after a message. */
static int alt_name(const struct cli *cli, char out[ALT_BYTES])
{
    if (cli->role == CERT_NONE && cli->host[0] != '\0') return authority_hosts(cli->host, out);
    if (cli->role == CERT_NONE)
        return cli_fail(EXIT_USAGE, "--role is needed: node, front-end, operator or viewer");
    if (cli->host[0] != '\0')
        return cli_fail(EXIT_USAGE,
                        "--host is for what people reach, --role for the cluster: one of them");
    if (cli->role == CERT_NODE && cli->node == 0)
        return cli_fail(EXIT_USAGE, "--node NUMBER is needed: as in the settings of that logd");
    if (cli->role != CERT_NODE && cli->node != 0)
        return cli_fail(EXIT_USAGE, "--node belongs to --role node alone");
    int bytes = snprintf(out, ALT_BYTES, "URI:parley:%s", cert_role_name(cli->role));
    if (cli->role == CERT_NODE)
        snprintf(out + bytes, ALT_BYTES - (size_t)bytes, "/%u", (unsigned)cli->node);
    return 0;
}

int command_cert_new(struct cli *cli)
{
    char alt[ALT_BYTES];
    struct authority authority;
    struct certificate wanted = {cli->words[0], alt, cli->days == 0 ? CERTIFICATE_DAYS : cli->days};
    int rv = alt_name(cli, alt);
    if (rv == 0) rv = authority_open(cli->dir, now_ms(), &authority);
    if (rv != 0) return rv;
    rv = authority_sign(&authority, cli->dir, &wanted, now_ms());
    authority_close(&authority);
    return rv == 0 ? print_made(cli, cli->words[0]) : rv;
}

int command_cert_show(struct cli *cli)
{
    return print_file(cli->words[0]);
}
