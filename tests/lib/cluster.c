/* tests/lib/cluster.c -- see cluster.h. */
#include "tests/lib/cluster.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "chatd/client/auth.h"
#include "tests/lib/ports.h"

enum {
    COMMAND_BYTES = 2048,
    TOKEN_MS = 24 * 3600 * 1000,
    GONE_MS = 20000,
    SETTLE_TRIES = 300,
};

/* Of /proc/PID/stat: the 3rd and the 20th field. */
static const char STATE_AND_THREADS[] =
    "%*d %*s %c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %d";

static void sleep_ms(long ms)
{
    struct timespec time = {ms / 1000, ms % 1000 * 1000000};
    (void)nanosleep(&time, NULL);
}

static int run(char **out, const char *command)
{
    size_t bytes = 0, capacity = 65536;
    char *text = mem_alloc(capacity);
    FILE *pipe = popen(command, "re");
    CHECK(pipe != NULL);
    for (;;) {
        size_t got = fread(text + bytes, 1, capacity - bytes - 1, pipe);
        if (got == 0) break;
        bytes += got;
        if (bytes + 1 == capacity) text = mem_resize(text, capacity *= 2);
    }
    text[bytes] = '\0';
    int status = pclose(pipe);
    if (out != NULL)
        *out = text;
    else
        free(text);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

int cluster_parley(const struct cluster *cluster, char **out, const char *args, ...)
{
    char words[COMMAND_BYTES / 2], command[COMMAND_BYTES];
    va_list list;
    va_start(list, args);
    vsnprintf(words, sizeof(words), args, list);
    va_end(list);
    snprintf(command, sizeof(command), "'%s/parley' %s --dir '%s' 2>&1", PARLEY_PROGRAMS, words,
             cluster->dir.path);
    return run(out, command);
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
    char command[COMMAND_BYTES], *text = NULL;
    snprintf(command, sizeof(command), "tail -n 20 '%s'/*.log 2>&1", cluster->dir.path);
    (void)run(&text, command);
    fputs(text, stderr);
    free(text);
}

void cluster_set_up(struct cluster *cluster, unsigned nodes, unsigned fronts)
{
    char *text = NULL;
    dir_set_up(&cluster->dir);
    cluster->port = ports_take();
    cluster->nodes = nodes;
    cluster->fronts = fronts;
    int rv = cluster_parley(
        cluster, &text, "dev --detach --port %u --nodes %u --fronts %u --web '%s'%s", cluster->port,
        nodes, fronts, PARLEY_WEB, cluster->search ? "" : " --no-search");
    if (rv != 0) {
        fputs(text, stderr);
        print_logs(cluster);
    }
    CHECK(rv == 0);
    free(text);
}

void cluster_settle(const struct cluster *cluster)
{
    char *text = NULL;
    for (unsigned tries = 0; cluster_parley(cluster, &text, "status") != 0; tries++) {
        if (tries == SETTLE_TRIES) fputs(text, stderr);
        CHECK(tries < SETTLE_TRIES);
        free(text);
        sleep_ms(100);
    }
    free(text);
}

void cluster_tear_down(struct cluster *cluster)
{
    char *text = NULL;
    (void)cluster_parley(cluster, &text, "dev --stop");
    free(text);
    /* A sanitizer's report in a log is a failure that nobody else would see. */
    char command[COMMAND_BYTES];
    snprintf(command, sizeof(command), "grep -lE 'Sanitizer|runtime error|CHECK' '%s'/*.log",
             cluster->dir.path);
    bool clean = run(NULL, command) != 0;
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
    return pid > 1 && kill((pid_t)pid, 0) == 0 ? (pid_t)pid : 0;
}

void cluster_kill(const struct cluster *cluster, const char *name, unsigned i, int signal)
{
    pid_t pid = cluster_pid(cluster, name, i);
    CHECK(pid != 0);
    CHECK(kill(pid, signal) == 0);
    for (long waited = 0; kill(pid, 0) == 0; waited++) {
        char path[64], state = 'R';
        int threads_count = 0;
        snprintf(path, sizeof(path), "/proc/%ld/stat", (long)pid);
        FILE *file = fopen(path, "re");
        if (file == NULL) break;
        if (fscanf(file, STATE_AND_THREADS, &state, &threads_count) != 2) state = 'R';
        fclose(file);
        /* Its parent is gone or does not look. While another thread ends it still has its ports. */
        if (state == 'Z' && threads_count <= 1) break;
        CHECK(waited < GONE_MS);
        sleep_ms(1);
    }
}

void cluster_restart_logd(const struct cluster *cluster, unsigned i)
{
    char command[COMMAND_BYTES];
    const char *dir = cluster->dir.path;
    snprintf(command, sizeof(command),
             "setsid '%s/logd' --node %u --dir '%s/logd-%u' --client 127.0.0.1:%u --peer "
             "127.0.0.1:%u --ops 127.0.0.1:%u --cluster-cert '%s/certs/node-%u.pem' --cluster-ca "
             "'%s/certs/ca.pem' --cluster-tls own >>'%s/logd-%u.log' 2>&1 </dev/null & echo $! "
             ">'%s/logd-%u.pid'",
             PARLEY_PROGRAMS, i, dir, i, cluster->port + i, cluster->port + 100 + i,
             cluster->port + 200 + i, dir, i, dir, dir, i, dir, i);
    CHECK(run(NULL, command) == 0);
}

void cluster_restart_chatd(const struct cluster *cluster, unsigned j)
{
    cluster_restart_chatd_with(cluster, j, "");
}

void cluster_restart_chatd_with(const struct cluster *cluster, unsigned j, const char *options)
{
    char command[COMMAND_BYTES], nodes[256] = "";
    const char *dir = cluster->dir.path;
    for (unsigned i = 1; i <= cluster->nodes; i++)
        snprintf(nodes + strlen(nodes), sizeof(nodes) - strlen(nodes), "%s127.0.0.1:%u",
                 i == 1 ? "" : ",", cluster->port + i);
    snprintf(command, sizeof(command),
             "setsid '%s/chatd' --listen 127.0.0.1:%u --ops 127.0.0.1:%u --nodes %s --key "
             "'HS256::%s/secret' --web '%s' %s >>'%s/chatd-%u.log' 2>&1 </dev/null & echo $! "
             ">'%s/chatd-%u.pid'",
             PARLEY_PROGRAMS, cluster_front(cluster, j), cluster->port + 1100 + j, nodes, dir,
             PARLEY_WEB, options, dir, j, dir, j);
    CHECK(run(NULL, command) == 0);
}
