/* tests/lib/cluster.c -- see cluster.h. */
#include "tests/lib/cluster.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "chatd/client/auth.h"
#include "tests/lib/ports.h"
#include "tests/lib/program.h"
#include "tests/lib/virtual/virtual.h"

enum {
    COMMAND_BYTES = 2048,
    TOKEN_MS = 24 * 3600 * 1000,
    GONE_MS = 20000,
    SETTLE_TRIES = 300,
};

int cluster_parley(const struct cluster *cluster, char **out, const char *args, ...)
{
    char words[COMMAND_BYTES];
    va_list list;
    va_start(list, args);
    vsnprintf(words, sizeof(words), args, list);
    va_end(list);
    return program_run(out, "parley %s --dir '%s'", words, cluster->dir.path);
}

/* As `parley token` does, whose start under the sanitizers costs more than most tests' own work. */
char *cluster_token(const struct cluster *cluster, const char *user)
{
    char secret[256] = "", jti[20];
    uint64_t chance;
    struct timespec now;
    struct buf token = {0};
    int fd = openat(cluster->dir.fd, "secret", O_RDONLY | O_CLOEXEC);
    CHECK(fd >= 0 && read(fd, secret, sizeof(secret) - 1) > 0);
    close(fd);
    secret[strcspn(secret, "\r\n")] = '\0';
    CHECK(getrandom(&chance, sizeof(chance), 0) == sizeof(chance));
    snprintf(jti, sizeof(jti), "%llx", (unsigned long long)chance);
    CHECK(clock_gettime(CLOCK_REALTIME, &now) == 0);
    int64_t now_ms = now.tv_sec * 1000 + now.tv_nsec / 1000000;
    struct auth_grant grant = {
        .user = slice_str(user), .exp_ms = now_ms + TOKEN_MS, .iat_ms = now_ms, .jti = jti};
    CHECK(auth_sign(&grant, slice_str(secret), &token) == 0);
    buf_u8(&token, '\0');
    return (char *)token.data;
}

static void print_logs(const struct cluster *cluster)
{
    (void)shell_run(NULL, "tail -n 20 '%s'/*.log >&2", cluster->dir.path);
}

bool cluster_is_virtual(void)
{
    const char *name = getenv("PARLEY_CLUSTER");
    if (name == NULL || strcmp(name, "process") == 0) return false;
    CHECK(strcmp(name, "virtual") == 0);
    CHECK(&VIRTUAL != NULL); /* The test must be registered with chat_test. */
    return true;
}

/* Loading the real web client would cost a tenth of a typical case on virtual time. */
static const char *web_folder(void)
{
    return cluster_is_virtual() ? PARLEY_WEB "-blank" : PARLEY_WEB;
}

static void start_all(const struct cluster *cluster, const char *options)
{
    char *text = NULL;
    int rv = cluster_parley(cluster, &text,
                            "dev --detach --port %u --nodes %u --frontends %u --web '%s'%s%s",
                            cluster->port, cluster->nodes, cluster->fronts, web_folder(),
                            cluster->search ? "" : " --no-search", options);
    if (rv != 0) {
        fputs(text, stderr);
        print_logs(cluster);
    }
    CHECK(rv == 0);
    free(text);
}

void cluster_set_up(struct cluster *cluster, unsigned nodes, unsigned fronts)
{
    dir_set_up(&cluster->dir);
    cluster->port = ports_take();
    cluster->nodes = nodes;
    cluster->fronts = fronts;
    if (cluster_is_virtual()) VIRTUAL.begin();
    start_all(cluster, "");
}

void cluster_restore(const struct cluster *cluster, const char *backups, unsigned partitions)
{
    char options[COMMAND_BYTES];
    snprintf(options, sizeof(options), " --fresh --restore '%s' --partitions %u", backups,
             partitions);
    CHECK(cluster_parley(cluster, NULL, "dev --stop") == 0);
    start_all(cluster, options);
}

void cluster_settle(const struct cluster *cluster)
{
    char *text = NULL;
    for (unsigned tries = 0; cluster_parley(cluster, &text, "status") != 0; tries++) {
        if (tries == SETTLE_TRIES) fputs(text, stderr);
        CHECK(tries < SETTLE_TRIES);
        free(text);
        cluster_advance(100);
    }
    free(text);
}

void cluster_tear_down(struct cluster *cluster)
{
    char *text = NULL;
    (void)cluster_parley(cluster, &text, "dev --stop");
    free(text);
    if (cluster_is_virtual()) VIRTUAL.end();
    /* A sanitizer's report in a log is a failure that nobody else would see. */
    bool clean = shell_run(NULL, "grep -lE 'Sanitizer|runtime error|CHECK' '%s'/*.log",
                           cluster->dir.path) != 0;
    if (!clean) print_logs(cluster);
    dir_tear_down(&cluster->dir);
    CHECK(clean);
}

pid_t cluster_pid(const struct cluster *cluster, const char *name, unsigned i)
{
    char path[128];
    long pid = 0;
    snprintf(path, sizeof(path), "%s/%s-%u.pid", cluster->dir.path, name, i);
    FILE *file = fopen(path, "re");
    if (file == NULL) return 0;
    if (fscanf(file, "%ld", &pid) != 1) pid = 0;
    fclose(file);
    return pid > 1 && program_is_running((pid_t)pid) ? (pid_t)pid : 0;
}

void cluster_kill(const struct cluster *cluster, const char *name, unsigned i, int signal)
{
    pid_t pid = cluster_pid(cluster, name, i);
    CHECK(pid != 0);
    CHECK(kill(pid, signal) == 0);
    for (long waited = 0; program_is_running(pid); waited++) {
        CHECK(waited < GONE_MS);
        cluster_advance(1);
    }
}

/* Use the same log and pid files as `parley dev`, so that it can stop the daemon. */
static void start_daemon(const struct cluster *cluster, const char *name, unsigned i,
                         const char *args)
{
    char path[128];
    snprintf(path, sizeof(path), "%s/%s-%u.log", cluster->dir.path, name, i);
    pid_t pid = program_start(path, "%s %s", name, args);
    snprintf(path, sizeof(path), "%s/%s-%u.pid", cluster->dir.path, name, i);
    FILE *file = fopen(path, "we");
    CHECK(file != NULL);
    fprintf(file, "%ld\n", (long)pid);
    CHECK(fclose(file) == 0);
}

void cluster_restart_logd(const struct cluster *cluster, unsigned i)
{
    char args[COMMAND_BYTES];
    const char *dir = cluster->dir.path;
    snprintf(args, sizeof(args),
             "--node %u --dir '%s/logd-%u' --client 127.0.0.1:%u --peer 127.0.0.1:%u "
             "--ops 127.0.0.1:%u --cluster-cert '%s/certs/node-%u.pem' "
             "--cluster-ca '%s/certs/ca.pem' --cluster-tls own",
             i, dir, i, cluster->port + i, cluster->port + 100 + i, cluster->port + 200 + i, dir, i,
             dir);
    start_daemon(cluster, "logd", i, args);
}

void cluster_restart_chatd(const struct cluster *cluster, unsigned j)
{
    cluster_restart_chatd_with(cluster, j, "");
}

void cluster_restart_chatd_with(const struct cluster *cluster, unsigned j, const char *options)
{
    char args[COMMAND_BYTES], nodes[256] = "";
    const char *dir = cluster->dir.path;
    for (unsigned i = 1; i <= cluster->nodes; i++)
        snprintf(nodes + strlen(nodes), sizeof(nodes) - strlen(nodes), "%s127.0.0.1:%u",
                 i == 1 ? "" : ",", cluster->port + i);
    snprintf(args, sizeof(args),
             "--listen 127.0.0.1:%u --ops 127.0.0.1:%u --nodes %s --key 'HS256::%s/secret' "
             "--unrestricted-key '*' "
             "--web '%s' %s",
             cluster_front(cluster, j), cluster->port + 1100 + j, nodes, dir, web_folder(),
             options);
    start_daemon(cluster, "chatd", j, args);
}

void cluster_advance(int ms)
{
    (void)poll(NULL, 0, ms);
}

void cluster_step(void)
{
    CHECK(virtual_is_on());
    VIRTUAL.step();
}

void cluster_set_clock_forward(uint64_t ms)
{
    CHECK(virtual_is_on());
    VIRTUAL.set_clock_forward(ms);
}

void cluster_skip_time(uint64_t ms)
{
    enum { PROBE_MS = 2100 };
    CHECK(ms > PROBE_MS);
    cluster_set_clock_forward(ms - PROBE_MS);
    cluster_advance(PROBE_MS);
}

void cluster_hold_link(const struct cluster *cluster, unsigned j)
{
    CHECK(virtual_is_on());
    VIRTUAL.hold(cluster_pid(cluster, "chatd", j), cluster->port + 1,
                 (uint16_t)(cluster->port + cluster->nodes));
}

void cluster_release_link(const struct cluster *cluster, unsigned j)
{
    CHECK(virtual_is_on());
    VIRTUAL.hold(cluster_pid(cluster, "chatd", j), 0, 0);
}

void cluster_hold_peers(const struct cluster *cluster, unsigned i, unsigned first, unsigned last)
{
    CHECK(virtual_is_on());
    VIRTUAL.hold(cluster_pid(cluster, "logd", i), (uint16_t)(cluster->port + 100 + first),
                 (uint16_t)(cluster->port + 100 + last));
}
