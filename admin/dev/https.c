/* admin/dev/https.c -- see https.h. */
#include "admin/dev/https.h"

#include <errno.h>
#include <ifaddrs.h>
#include <limits.h>
#include <netdb.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "admin/certs/authority.h"
#include "admin/cli/cli.h"
#include "log/base/bytes.h"
#include "log/base/codec.h"

enum {
    PATH_BYTES = CLI_PATH_BYTES + 32,
    /* The most IP addresses to put in the certificate. Any others are unlikely to be used. */
    ADDRESSES_MAX = 16,
};

static void add(struct buf *hosts, const char *host)
{
    buf_str(hosts, host);
    buf_u8(hosts, ',');
}

/* Add this machine's IP addresses to `hosts`. Skip loopback and scoped (link-local) addresses,
 * which other machines cannot use. */
static void add_addresses(struct buf *hosts)
{
    struct ifaddrs *all = NULL;
    unsigned count = 0;
    if (getifaddrs(&all) != 0) return;
    for (const struct ifaddrs *at = all; at != NULL && count < ADDRESSES_MAX; at = at->ifa_next) {
        char number[NI_MAXHOST];
        int family = at->ifa_addr == NULL ? AF_UNSPEC : at->ifa_addr->sa_family;
        socklen_t bytes = family == AF_INET    ? sizeof(struct sockaddr_in)
                          : family == AF_INET6 ? sizeof(struct sockaddr_in6)
                                               : 0;
        if (bytes == 0 ||
            getnameinfo(at->ifa_addr, bytes, number, sizeof(number), NULL, 0, NI_NUMERICHOST) != 0)
            continue;
        if (starts_with(number, "127.") || strcmp(number, "::1") == 0 ||
            strchr(number, '%') != NULL)
            continue;
        add(hosts, number);
        count++;
    }
    freeifaddrs(all);
}

int dev_https_make(const char *dir, const char *host)
{
    char folder[PATH_BYTES], path[PATH_BYTES + 16], name[HOST_NAME_MAX + 1] = "", alt[ALT_BYTES];
    struct buf hosts = {0};
    struct authority authority;
    int64_t now_ms = (int64_t)time(NULL) * 1000;
    (void)gethostname(name, sizeof(name) - 1);
    add(&hosts, "localhost,127.0.0.1,::1");
    add(&hosts, host);
    add(&hosts, name);
    add_addresses(&hosts);
    buf_u8(&hosts, 0);
    int rv = authority_hosts((const char *)hosts.data, alt);
    buf_free(&hosts);
    if (rv != 0) return rv;
    snprintf(folder, sizeof(folder), "%s/https", dir);
    if (mkdir(folder, 0700) != 0 && errno != EEXIST)
        return cli_fail(EXIT_USAGE, "%s: %s", folder, strerror(errno));
    snprintf(path, sizeof(path), "%s/ca.pem", folder);
    if (access(path, F_OK) != 0) rv = authority_create(folder, AUTHORITY_DAYS, now_ms);
    if (rv == 0) rv = authority_open(folder, now_ms, &authority);
    if (rv != 0) return rv;
    snprintf(path, sizeof(path), "%s/page.pem", folder);
    (void)unlink(path); /* If this fails, the next write reports an error. */
    const struct certificate wanted = {"page", alt, CERTIFICATE_DAYS};
    rv = authority_sign(&authority, folder, &wanted, now_ms);
    authority_close(&authority);
    return rv;
}

void dev_https_explain(const char *dir)
{
    printf(
        "trust:   browsers show a warning until you trust the certificate authority "
        "%s/https/ca.pem\n",
        dir);
    printf("         in a browser: Settings, Certificates, Authorities, Import\n");
    printf(
        "         on Debian: copy it to /usr/local/share/ca-certificates/parley.crt and run "
        "update-ca-certificates\n");
}
