/* admin/dev/cluster_certs.c -- see cluster_certs.h. */
#include "admin/dev/cluster_certs.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "admin/certs/authority.h"
#include "admin/cli/cli.h"

enum { PATH_BYTES = CLI_PATH_BYTES + 32 };

static void remove_file(const char *folder, const char *file)
{
    char path[PATH_BYTES + 32];
    snprintf(path, sizeof(path), "%s/%s", folder, file);
    (void)unlink(path); /* If this fails, the next write reports an error. */
}

static int sign(const struct authority *authority, const char *folder, const char *name,
                const char *alt, int64_t now_ms)
{
    char file[32];
    struct certificate wanted = {name, alt, AUTHORITY_DAYS};
    snprintf(file, sizeof(file), "%s.pem", name);
    remove_file(folder, file);
    return authority_sign(authority, folder, &wanted, now_ms);
}

int dev_certs_make(const char *dir, uint64_t nodes_count)
{
    char folder[PATH_BYTES];
    struct authority authority;
    int64_t now_ms = (int64_t)time(NULL) * 1000;
    snprintf(folder, sizeof(folder), "%s/certs", dir);
    if (mkdir(folder, 0700) != 0 && errno != EEXIST)
        return cli_fail(EXIT_USAGE, "%s: %s", folder, strerror(errno));
    remove_file(folder, "ca.pem");
    remove_file(folder, "ca.key");
    int rv = authority_create(folder, AUTHORITY_DAYS, now_ms);
    if (rv == 0) rv = authority_open(folder, now_ms, &authority);
    if (rv != 0) return rv;
    for (unsigned i = 1; i <= nodes_count && rv == 0; i++) {
        char name[16], alt[32];
        snprintf(name, sizeof(name), "node-%u", i);
        snprintf(alt, sizeof(alt), "URI:parley:node/%u", i);
        rv = sign(&authority, folder, name, alt, now_ms);
    }
    if (rv == 0) rv = sign(&authority, folder, "front-end", "URI:parley:front-end", now_ms);
    if (rv == 0) rv = sign(&authority, folder, "operator", "URI:parley:operator", now_ms);
    authority_close(&authority);
    return rv;
}
