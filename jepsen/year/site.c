/* jepsen/year/site.c -- see site.h. */
#include "jepsen/year/site.h"

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "jepsen/rig/net.h"
#include "jepsen/rig/proc.h"

enum {
    POLL_MS = 10,
    START_S = 60, /* The startup timeout, which allows for log replay. */
    STOP_S = 30,  /* The shutdown timeout, as in the systemd units. */
    /* The command timeout. The slowest commands copy an hour of writes, which takes about a
     * minute. */
    COMMAND_S = 600,
    COMMAND_BYTES = 1024,
    OUTPUT_BYTES = 256 * 1024, /* Command output beyond this is ignored. */
};

static const char TRANSCRIPT[] = "operator.log";
static const struct {
    const char *name;
    /* The client port. For logd and chatd, it must match what `parley setup` writes. */
    uint16_t port;
} DAEMON_ROWS[DAEMONS] = {
    [LOGD] = {"logd", 7001}, [CHATD] = {"chatd", 8001}, [MINIO] = {"minio", 9000}};

struct machine {
    unsigned place; /* The index of the machine's address in the test network. */
    char host[64];
    enum build build;
    struct proc procs[DAEMONS];
};

struct site {
    struct site_config config;
    char programs[PATH_MAX]; /* The directory with the current build's programs. */
    struct net *net;
    struct keeper *keeper;
    struct env_uv *uv;
    struct env_timer pause;
    struct machine machines[1 + SITE_MACHINES]; /* Indexed by machine number, from 1. */
    unsigned places_used;
    bool failed;
    char command[COMMAND_BYTES], output[OUTPUT_BYTES]; /* The latest command and its output. */
};

/* ---- failures and time ---- */

void site_fail(struct site *site, const char *format, ...)
{
    char why[2 * COMMAND_BYTES];
    va_list args;
    if (site->failed) return;
    va_start(args, format);
    vsnprintf(why, sizeof(why), format, args);
    va_end(args);
    site->failed = true;
    site->config.failed(site->config.arg, why);
}

bool site_failed(const struct site *site)
{
    return site->failed;
}

static void pause_over(struct env_timer *timer)
{
    env_uv_stop(CONTAINER_OF(timer, struct site, pause)->uv);
}

void site_pause(struct site *site, uint64_t ms)
{
    env_timer_start(env_uv_env(site->uv), &site->pause, ms);
    env_uv_run(site->uv);
}

bool site_wait(struct site *site, bool (*over)(void *arg), void *arg, unsigned seconds)
{
    struct env *env = env_uv_env(site->uv);
    uint64_t until_ms = env_now_ms(env) + (uint64_t)seconds * 1000 * site->config.patience;
    while (!over(arg)) {
        if (env_now_ms(env) > until_ms) return false;
        site_pause(site, POLL_MS);
    }
    return true;
}

/* ---- machines ---- */

const char *site_host(const struct site *site, unsigned machine)
{
    return site->machines[machine].host;
}

struct env_address site_address(const struct site *site, unsigned machine, enum daemon daemon)
{
    struct env_address address = {.port = DAEMON_ROWS[daemon].port};
    snprintf(address.host, sizeof(address.host), "%s", site_host(site, machine));
    return address;
}

void site_move(struct site *site, unsigned machine)
{
    struct machine *m = &site->machines[machine];
    CHECK(site->places_used < NET_PLACES_MAX - 1); /* This process uses the last address. */
    site_stop(site, machine, CHATD, SIGTERM);
    site_stop(site, machine, LOGD, SIGTERM);
    m->place = site->places_used++;
    net_address(site->net, m->place, m->place, m->host);
}

void site_install(struct site *site, unsigned machine, enum build build)
{
    CHECK(build == BUILD_THIS || site->config.earlier != NULL);
    site->machines[machine].build = build;
}

bool site_is_running(const struct site *site, unsigned machine, enum daemon daemon)
{
    return site->machines[machine].procs[daemon].pid != 0;
}

static bool has_ended(void *proc)
{
    return proc_ended(proc, 0);
}

/* Reap an exited process and return its exit code. As in a shell, the code is 128 + N if signal N
 * killed the process. */
static int exit_code(struct proc *proc)
{
    int status;
    proc_reap(proc, &status);
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* Reap the daemon, and fail unless its exit code is `wanted`. This is reported even after an
 * earlier failure, because the exit may have caused that failure. */
static void daemon_reap(struct site *site, unsigned machine, enum daemon daemon, int wanted)
{
    const char *name = DAEMON_ROWS[daemon].name;
    int code = exit_code(&site->machines[machine].procs[daemon]);
    if (code == wanted) return;
    site->failed = false;
    site_fail(site, "%s exited with code %d; see machine-%u/%s.log", name, code, machine, name);
}

void site_check(struct site *site)
{
    for (unsigned machine = 1; machine <= SITE_MACHINES; machine++)
        for (enum daemon daemon = 0; daemon < DAEMONS; daemon++)
            if (site_is_running(site, machine, daemon) &&
                has_ended(&site->machines[machine].procs[daemon]))
                daemon_reap(site, machine, daemon, -1);
}

struct starting {
    struct proc *proc;
    struct env_address at;
};

static bool has_started(void *arg)
{
    struct starting *starting = arg;
    return has_ended(starting->proc) || proc_listens(starting->proc, starting->at);
}

static int parley_start(struct site *site, unsigned machine, enum daemon daemon,
                        struct proc_start start)
{
    struct machine *m = &site->machines[machine];
    const char *name = DAEMON_ROWS[daemon].name;
    char program[PATH_MAX + 16], flag[] = "--config", file[64];
    snprintf(program, sizeof(program), "%s/%s",
             m->build == BUILD_THIS ? site->programs : site->config.earlier, name);
    snprintf(file, sizeof(file), "machine-%u/%s.ini", machine, name);
    start.argv = (char *[]){program, flag, file, NULL};
    return proc_start(site->keeper, &start, &m->procs[daemon]);
}

static int minio_start(struct site *site, unsigned machine, struct proc_start start)
{
    struct env_address at = site_address(site, machine, MINIO);
    char shell[] = "/bin/bash", flag[] = "-c", line[COMMAND_BYTES], program[PATH_MAX];
    snprintf(program, sizeof(program), "%s", site->config.minio);
    snprintf(line, sizeof(line),
             "cd machine-%u && source minio.env && HOME=$PWD MINIO_UPDATE=off MINIO_BROWSER=off "
             "exec \"$0\" server --quiet --address %s:%u s3",
             machine, at.host, at.port);
    start.argv = (char *[]){shell, flag, line, program, NULL};
    return proc_start(site->keeper, &start, &site->machines[machine].procs[MINIO]);
}

void site_start(struct site *site, unsigned machine, enum daemon daemon)
{
    struct machine *m = &site->machines[machine];
    const char *name = DAEMON_ROWS[daemon].name;
    char log[64];
    if (site->failed) return;
    CHECK(!site_is_running(site, machine, daemon));
    snprintf(log, sizeof(log), "machine-%u/%s.log", machine, name);
    struct proc_start start = {
        .log = log, .net_fd = net_namespace(site->net, m->place), .in_fd = -1};
    struct starting starting = {&m->procs[daemon], site_address(site, machine, daemon)};
    int err = daemon == MINIO ? minio_start(site, machine, start)
                              : parley_start(site, machine, daemon, start);
    if (err != 0)
        site_fail(site, "cannot start %s on machine %u: %s", name, machine, err_text(err));
    else if (!site_wait(site, has_started, &starting, START_S))
        site_fail(site, "%s is not listening; see %s", name, log);
    else if (has_ended(starting.proc))
        daemon_reap(site, machine, daemon, -1);
}

void site_expect_exit(struct site *site, unsigned machine, enum daemon daemon, int code)
{
    if (site->failed) return;
    if (site_wait(site, has_ended, &site->machines[machine].procs[daemon], STOP_S))
        daemon_reap(site, machine, daemon, code);
    else
        site_fail(site, "%s on machine %u did not exit", DAEMON_ROWS[daemon].name, machine);
}

void site_stop(struct site *site, unsigned machine, enum daemon daemon, int signal)
{
    if (site->failed || !site_is_running(site, machine, daemon)) return;
    proc_signal(&site->machines[machine].procs[daemon], signal);
    site_expect_exit(site, machine, daemon, signal == SIGKILL ? 128 + SIGKILL : 0);
}

void site_reload(struct site *site, unsigned machine, enum daemon daemon)
{
    if (!site->failed) proc_signal(&site->machines[machine].procs[daemon], SIGHUP);
}

/* ---- the operator's shell ---- */

/* Returns the exit code, or -1 if the shell failed to start or timed out. */
static int shell_run(struct site *site)
{
    char shell[] = "/bin/bash", flags[] = "-ceuo", pipefail[] = "pipefail";
    char config[] = "PARLEY_CONFIG=machine-1/parley.ini", nodes[] = "PARLEY_NODES=";
    char path[PATH_MAX + 32], earlier[PATH_MAX + 16], patience[32];
    snprintf(patience, sizeof(patience), "PATIENCE=%u", site->config.patience);
    snprintf(path, sizeof(path), "PATH=%s:/usr/bin:/bin", site->programs);
    snprintf(earlier, sizeof(earlier), "EARLIER=%s",
             site->config.earlier == NULL ? "" : site->config.earlier);
    /* Set the variables through env(1). If they were appended to the environment, bash would prefer
     * an inherited variable of the same name. */
    char env[] = "/usr/bin/env";
    char *argv[] = {env,   config, nodes,    path,          earlier, patience,
                    shell, flags,  pipefail, site->command, NULL};
    struct proc_start start = {.argv = argv, .log = TRANSCRIPT, .net_fd = -1, .in_fd = -1};
    struct proc proc;
    if (proc_start(site->keeper, &start, &proc) != 0) return -1;
    bool ended = site_wait(site, has_ended, &proc, COMMAND_S);
    /* Kill the shell's process group. The id is still valid, since the shell has not been
     * reaped. */
    if (!ended) (void)kill(-proc.pid, SIGKILL);
    int code = exit_code(&proc);
    return ended ? code : -1;
}

static const char *last_line(char *text)
{
    for (size_t len = strlen(text); len > 0 && text[len - 1] == '\n'; len--)
        text[len - 1] = '\0';
    const char *end = strrchr(text, '\n');
    return end == NULL ? text : end + 1;
}

const char *site_do(struct site *site, const char *format, ...)
{
    va_list args;
    site->output[0] = '\0';
    if (site->failed) return site->output;
    va_start(args, format);
    CHECK(vsnprintf(site->command, sizeof(site->command), format, args) < COMMAND_BYTES);
    va_end(args);
    FILE *transcript = fopen(TRANSCRIPT, "a+e");
    if (transcript == NULL || fprintf(transcript, "$ %s\n", site->command) < 0 ||
        fflush(transcript) != 0)
        site_fail(site, "%s: %s", TRANSCRIPT, strerror(errno));
    if (transcript == NULL) return site->output;
    int code = site->failed ? 0 : shell_run(site);
    site->output[fread(site->output, 1, OUTPUT_BYTES - 1, transcript)] = '\0';
    fclose(transcript);
    if (code < 0)
        site_fail(site, "`%s` did not finish: %s", site->command, last_line(site->output));
    if (code > 0)
        site_fail(site, "`%s`: exit code %d: %s", site->command, code, last_line(site->output));
    return site->output;
}

void site_expect_output(struct site *site, const char *text)
{
    if (strstr(site->output, text) == NULL)
        site_fail(site, "`%s` did not print \"%s\"", site->command, text);
}

void site_expect_no_output(struct site *site, const char *text)
{
    if (strstr(site->output, text) != NULL)
        site_fail(site, "`%s` unexpectedly printed \"%s\"", site->command, text);
}

/* ---- open and close ---- */

/* Use network namespaces if they are available, and plain loopback otherwise. */
static int network_make(struct site *site, char why[RIG_WHY_BYTES])
{
    struct rig_config best;
    bool own = rig_choose(&best, "tap", NULL, why) == 0;
    struct net_config config = {.kind = own ? RIG_NET_TAP : RIG_NET_NONE, .places = NET_PLACES_MAX};
    int err = net_create(&config, &site->net, why);
    if (err == 0)
        snprintf(why, RIG_WHY_BYTES, "the machines have the addresses %s.N, %s",
                 net_prefix(site->net),
                 own ? "each in a network namespace"
                     : "on loopback (network namespaces need root and /dev/net/tun)");
    return err;
}

/* Create the directory, or reuse one from an earlier run, and change into it. */
static int folder_enter(const char *dir, char why[RIG_WHY_BYTES])
{
    bool made = mkdir(dir, 0700) == 0;
    if ((!made && errno != EEXIST) || chdir(dir) != 0) {
        int number = errno;
        snprintf(why, RIG_WHY_BYTES, "%s: %s", dir, strerror(number));
        return err_from_errno(number);
    }
    if (made || access(TRANSCRIPT, F_OK) == 0) return 0;
    snprintf(why, RIG_WHY_BYTES, "%s already exists, and parley-jepsen did not create it", dir);
    return ERR_EXISTS;
}

int site_open(const struct site_config *config, struct site **out, char why[RIG_WHY_BYTES])
{
    int err = folder_enter(config->dir, why);
    if (err != 0) return err;
    struct site *site = mem_zero(sizeof(*site));
    site->config = *config;
    CHECK(readlink("/proc/self/exe", site->programs, sizeof(site->programs) - 1) > 0);
    *strrchr(site->programs, '/') = '\0';
    err = network_make(site, why);
    if (err == 0 && env_uv_create(NULL, &site->uv) != 0) {
        snprintf(why, RIG_WHY_BYTES, "cannot create the event loop");
        err = ERR_IO;
    }
    if (err != 0) {
        site_close(site);
        return err;
    }
    site->keeper = keeper_create();
    env_timer_init(&site->pause, pause_over);
    for (unsigned machine = 1; machine <= SITE_MACHINES; machine++)
        site_move(site, machine);
    site_do(site, "find . -mindepth 1 -delete");
    *out = site;
    return 0;
}

void site_close(struct site *site)
{
    for (unsigned machine = 1; machine <= SITE_MACHINES; machine++) {
        for (enum daemon daemon = 0; daemon < DAEMONS; daemon++) {
            struct proc *proc = &site->machines[machine].procs[daemon];
            proc_signal(proc, SIGKILL);
            if (proc->pid != 0) (void)exit_code(proc);
        }
    }
    if (site->keeper != NULL) keeper_destroy(site->keeper);
    if (site->uv != NULL) env_uv_destroy(site->uv);
    if (site->net != NULL) net_destroy(site->net);
    free(site);
}

struct env_uv *site_loop(struct site *site)
{
    return site->uv;
}
