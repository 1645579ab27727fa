/* tests/raft/tls_rig.c -- see tls_rig.h. */
#include "tests/raft/tls_rig.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "admin/certs/authority.h"
#include "tests/lib/dir.h"

enum { ENVS_MAX = 8, AUTHORITY_DAYS_AGO = 200 };

static struct rig { /* Each test runs in its own process. */
    struct dir dir;
    struct tls_keys *keys[ENVS_MAX];
    struct tls *envs[ENVS_MAX];
    unsigned envs_count, files_count;
    struct diag diag;
} rig;

static int64_t ago_ms(unsigned days)
{
    return (time(NULL) - (int64_t)days * 86400) * 1000;
}

struct tls_settings rig_files(const char *authority, const char *alt, unsigned days_ago)
{
    char name[8];
    struct authority signer;
    struct tls_settings files = {0};
    if (rig.dir.path[0] == '\0') dir_set_up(&rig.dir);
    char *folder = dir_path(&rig.dir, authority);
    if (!dir_has(&rig.dir, authority)) {
        CHECK(mkdir(folder, 0700) == 0);
        CHECK(authority_create(folder, AUTHORITY_DAYS, ago_ms(AUTHORITY_DAYS_AGO)) == 0);
    }
    CHECK(authority_open(folder, ago_ms(days_ago), &signer) == 0);
    snprintf(name, sizeof name, "%u", rig.files_count++);
    struct certificate wanted = {.name = name, .alt = alt, .days = 1};
    CHECK(authority_sign(&signer, folder, &wanted, ago_ms(days_ago)) == 0);
    authority_close(&signer);
    snprintf(files.cert, sizeof files.cert, "%s/%s.pem", folder, name);
    snprintf(files.ca, sizeof files.ca, "%s/ca.pem", folder);
    free(folder);
    return files;
}

void rig_trust(const char *authority, const char *other)
{
    char from[32], to[32];
    uint8_t *text;
    size_t bytes;
    snprintf(from, sizeof from, "%s/ca.pem", other);
    snprintf(to, sizeof to, "%s/ca.pem", authority);
    dir_get(&rig.dir, from, &text, &bytes);
    dir_put(&rig.dir, to, dir_size(&rig.dir, to), (struct slice){text, bytes});
    free(text);
}

struct env *rig_env(struct env_uv *uv, const struct tls_settings *files, enum tls_mode mode,
                    unsigned days_ago)
{
    char why[CERT_WHY_BYTES] = "";
    struct tls_settings settings = *files;
    unsigned i = rig.envs_count++;
    CHECK(i < ENVS_MAX);
    settings.mode = mode;
    int rv = tls_keys_open(&settings, CERT_NONE, 0, ago_ms(days_ago), &rig.keys[i], why);
    fputs(why, stderr);
    CHECK(rv == 0);
    diag_init(&rig.diag, DIAG_INFO, env_uv_env(uv), NULL, NULL);
    rig.envs[i] = tls_create(uv, rig.keys[i], &rig.diag);
    return tls_env(rig.envs[i], uv);
}

struct tls_keys *rig_keys(void)
{
    return rig.keys[rig.envs_count - 1];
}

struct env *rig_open(struct env_uv *uv)
{
    const struct tls_settings files = rig_files("a", "URI:parley:node/1", 0);
    return rig_env(uv, &files, TLS_REQUIRE, 0);
}

void rig_close(void)
{
    for (unsigned i = 0; i < rig.envs_count; i++) {
        tls_destroy(rig.envs[i]);
        tls_keys_close(rig.keys[i]);
    }
    dir_tear_down(&rig.dir);
}
