/* jepsen/rig/rig_proc.c -- one process of a rig: started, stopped, paused.
 *
 * struct proc of a process changes under the mutex and by the one thread alone that starts or stops
 * it, so that this thread may wait for its end without the mutex. */
#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "jepsen/rig/rig_impl.h"

enum {
    ARGS_MAX = 48,
    ARG_BYTES = 640,
    UP_MS = 60000,   /* A node that has a log to read, on a machine that is loaded by others. */
    STOP_MS = 40000, /* Handing over, draining; systemd is told 30 s. */
    POLL_MS = 10,
    MEMORY_BYTES = 32 * 1024 * 1024, /* The least that logd takes. */
};

struct args {
    char text[ARGS_MAX][ARG_BYTES];
    char *argv[ARGS_MAX + 1];
    int count;
};

PRINTF_LIKE(2, 3) static void arg(struct args *args, const char *format, ...)
{
    va_list list;
    CHECK(args->count < ARGS_MAX);
    va_start(list, format);
    int len = vsnprintf(args->text[args->count], ARG_BYTES, format, list);
    va_end(list);
    CHECK(len >= 0 && len < ARG_BYTES);
    args->argv[args->count] = args->text[args->count];
    args->argv[++args->count] = NULL;
}

static void arg_address(struct args *args, const char *name, struct env_address address)
{
    arg(args, "%s", name);
    arg(args, "%s:%u", address.host, address.port);
}

static void arg_config(const struct rig *rig, unsigned who, struct args *args)
{
    char config[RIG_PATH_BYTES];
    rig_path(rig, who, ".ini", config);
    if (access(config, F_OK) != 0) return;
    arg(args, "--config");
    arg(args, "%s", config);
}

/* folder: of its data. ports: what is added to each of its ports. */
static void args_logd(const struct rig *rig, unsigned who, const char *folder, unsigned ports,
                      struct args *args)
{
    arg(args, "%s/logd", rig->programs);
    arg(args, "--node");
    arg(args, "%u", who + 1);
    arg(args, "--dir");
    arg(args, "%s", folder);
    arg(args, "--memory"); /* The less, the more often it checkpoints: each at times of its own. */
    arg(args, "%u", MEMORY_BYTES << who % 3);
    arg_address(args, "--client", rig_port(rig, who, RIG_PORT_CLIENT + ports));
    arg_address(args, "--peer", rig_port(rig, who, RIG_PORT_PEER + ports));
    arg_address(args, "--ops", rig_port(rig, who, RIG_PORT_OPS + ports));
    arg(args, "--cluster-tls=off"); /* Only the harness's own processes are on its network. */
    if (rig->data_keys) arg(args, "--data-key=%s/secret", rig->dir);
    arg_config(rig, who, args);
}

static void args_chatd(const struct rig *rig, unsigned who, struct args *args)
{
    char nodes[RIG_LIST_BYTES];
    rig_node_list(rig, rig_all_nodes(rig), nodes);
    arg(args, "%s/chatd", rig->programs);
    arg_address(args, "--listen", rig_port(rig, who, RIG_PORT_CLIENT));
    arg_address(args, "--ops", rig_port(rig, who, RIG_PORT_OPS));
    arg(args, "--nodes");
    arg(args, "%s", nodes);
    arg(args, "--key");
    arg(args, "HS256::%s/secret", rig->dir);
    arg_config(rig, who, args);
    for (unsigned k = rig->nodes; k < rig_procs(rig); k++) {
        if (k == who) continue;
        struct env_address other = rig_address(rig, k);
        arg(args, "--other-frontend");
        arg(args, "ws://%s:%u/ws", other.host, other.port);
    }
}

/* ---- how it ended ---- */

/* Under the mutex: it ended, with that status; asked: by this signal, or 0 for by itself. */
static void note_end(struct rig *rig, unsigned who, int status, int asked)
{
    rig_log_scan(rig, who);
    if (rig->procs[who].forgiven) return;
    if (asked == SIGKILL && WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) return;
    if (asked != 0 && WIFEXITED(status) && WEXITSTATUS(status) == 0) return;
    rig_note(rig, who, "%s with %s %d",
             asked == 0 ? "exited unexpectedly" : "stopped on request, but",
             WIFEXITED(status) ? "exit code" : "signal",
             WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
}

/* Wait for its end and note it; false: it runs still. */
static bool end_wait(struct rig *rig, unsigned who, int ms, int asked)
{
    struct rig_proc *p = &rig->procs[who];
    int status;
    if (!proc_ended(&p->proc, ms)) return false;
    pthread_mutex_lock(&rig->mutex);
    proc_reap(&p->proc, &status);
    note_end(rig, who, status, asked);
    pthread_mutex_unlock(&rig->mutex);
    return true;
}

/* ---- start ---- */

/* ending: of the log's name. */
static int args_start(struct rig *rig, unsigned who, const char *ending, struct args *args,
                      struct proc *out)
{
    char log[RIG_PATH_BYTES], page[RIG_PATH_BYTES];
    char preload[RIG_PATH_BYTES], shared[RIG_PATH_BYTES + 32];
    rig_path(rig, who, ending, log);
    rig_path(rig, who, ".shim", page);
    snprintf(preload, sizeof(preload), "LD_PRELOAD=%s/parley-shim.so", rig->programs);
    snprintf(shared, sizeof(shared), "%s=%s", SHIM_PAGE_ENV, page);
    /* The clients are in another network namespace. Version 0.5 would refuse this as an option. */
    char *envs[] = {preload, shared, "CHATD_PLAIN_HTTP=any", NULL};
    struct proc_start start = {.argv = args->argv,
                               .envs = envs,
                               .log = log,
                               .net_fd = net_namespace(rig->net, who),
                               .in_fd = -1};
    return proc_start(rig->keeper, &start, out);
}

int rig_logd_start(struct rig *rig, unsigned who, const char *folder, unsigned ports,
                   struct proc *out)
{
    struct args *args = mem_zero(sizeof(*args));
    args_logd(rig, who, folder, ports, args);
    int err = args_start(rig, who, ".copy.log", args, out);
    free(args);
    return err;
}

static int spawn(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES])
{
    if (rig->procs[who].lost) {
        snprintf(why, RIG_WHY_BYTES, "%s has lost its disk", rig_name(rig, who));
        return ERR_CORRUPT;
    }
    struct args *args = mem_zero(sizeof(*args));
    struct proc proc;
    char folder[RIG_PATH_BYTES];
    rig_path(rig, who, "/data", folder);
    if (who < rig->nodes)
        args_logd(rig, who, folder, 0, args);
    else
        args_chatd(rig, who, args);
    int err = args_start(rig, who, ".log", args, &proc);
    free(args);
    if (err != 0) {
        snprintf(why, RIG_WHY_BYTES, "cannot start %s: %s", rig_name(rig, who), err_text(err));
        return err;
    }
    pthread_mutex_lock(&rig->mutex);
    rig->procs[who].proc = proc;
    rig->procs[who].ill &= ~(unsigned)RIG_ILL_PAUSED;
    rig->procs[who].ill |= RIG_ILL_STARTING;
    pthread_mutex_unlock(&rig->mutex);
    return 0;
}

static int listen_wait(struct rig *rig, unsigned who, char why[RIG_WHY_BYTES])
{
    struct rig_proc *p = &rig->procs[who];
    for (int waited_ms = 0; waited_ms < UP_MS; waited_ms += POLL_MS) {
        if (proc_listens(&p->proc, rig_port(rig, who, RIG_PORT_CLIENT))) {
            rig_mark(rig, (procs_t)1 << who, RIG_ILL_STARTING, false);
            return 0;
        }
        if (!end_wait(rig, who, POLL_MS, 0)) continue;
        char path[RIG_PATH_BYTES], line[RIG_WHY_BYTES / 2];
        rig_path(rig, who, ".log", path);
        rig_last_line(path, line);
        snprintf(why, RIG_WHY_BYTES, "%s exited during startup: %s", p->name, line);
        return ERR_IO;
    }
    snprintf(why, RIG_WHY_BYTES, "%s is not listening after %d s", p->name, UP_MS / 1000);
    pthread_mutex_lock(&rig->mutex);
    rig_note(rig, who, "is not listening after %d s", UP_MS / 1000);
    pthread_mutex_unlock(&rig->mutex);
    return ERR_TIMEOUT;
}

int rig_start(struct rig *rig, procs_t set, char why[RIG_WHY_BYTES])
{
    int err = 0;
    for (unsigned who = 0; who < rig_procs(rig); who++) {
        if (!(set >> who & 1)) continue;
        bool runs = rig->procs[who].proc.pid != 0 && !end_wait(rig, who, 0, 0);
        int rv = runs ? 0 : spawn(rig, who, why);
        if (runs || rv != 0) set &= ~((procs_t)1 << who);
        if (rv != 0) err = rv;
    }
    for (unsigned who = 0; who < rig_procs(rig); who++) {
        int rv = set >> who & 1 ? listen_wait(rig, who, why) : 0;
        if (rv != 0) err = rv;
    }
    return err;
}

/* ---- signals ---- */

static void signal_set(struct rig *rig, procs_t set, int signal)
{
    pthread_mutex_lock(&rig->mutex);
    for (unsigned who = 0; who < rig_procs(rig); who++) {
        struct rig_proc *p = &rig->procs[who];
        if (!(set >> who & 1)) continue;
        proc_signal(&p->proc, signal);
    }
    pthread_mutex_unlock(&rig->mutex);
}

void rig_stop(struct rig *rig, procs_t set, int signal)
{
    CHECK(signal == SIGKILL || signal == SIGTERM);
    /* Those that ended by themselves. Others than those in set are another thread's to wait for. */
    for (unsigned who = 0; who < rig_procs(rig); who++)
        if (set >> who & 1 && (rig->procs[who].proc.pid == 0 || end_wait(rig, who, 0, 0)))
            set &= ~((procs_t)1 << who);
    signal_set(rig, set, signal);
    signal_set(rig, set, SIGCONT); /* One that is paused would not hear of SIGTERM. */
    for (unsigned who = 0; who < rig_procs(rig); who++) {
        if (!(set >> who & 1) || end_wait(rig, who, STOP_MS, signal)) continue;
        pthread_mutex_lock(&rig->mutex);
        rig_note(rig, who, "did not exit within %d s of signal %d", STOP_MS / 1000, signal);
        pthread_mutex_unlock(&rig->mutex);
        signal_set(rig, (procs_t)1 << who, SIGKILL);
        CHECK(end_wait(rig, who, -1, SIGKILL));
    }
}

void rig_pause(struct rig *rig, procs_t set, bool pause)
{
    signal_set(rig, set, pause ? SIGSTOP : SIGCONT);
    rig_mark(rig, set, RIG_ILL_PAUSED, pause);
}

procs_t rig_up(struct rig *rig)
{
    procs_t up = 0;
    pthread_mutex_lock(&rig->mutex);
    for (unsigned who = 0; who < rig_procs(rig); who++) {
        const struct proc *proc = &rig->procs[who].proc;
        if (proc->pid != 0 && !proc_ended(proc, 0)) up |= (procs_t)1 << who;
    }
    pthread_mutex_unlock(&rig->mutex);
    return up;
}

void rig_forgive(struct rig *rig, procs_t set, bool forgive)
{
    pthread_mutex_lock(&rig->mutex);
    for (unsigned who = 0; who < rig_procs(rig); who++)
        if (set >> who & 1) {
            rig_log_scan(rig, who); /* What it said until now is judged as it was said. */
            rig->procs[who].forgiven = forgive;
        }
    pthread_mutex_unlock(&rig->mutex);
}

bool rig_ends(struct rig *rig, unsigned who, int ms)
{
    return rig->procs[who].proc.pid != 0 && end_wait(rig, who, ms, 0);
}

void rig_mark(struct rig *rig, procs_t set, unsigned ill, bool is)
{
    pthread_mutex_lock(&rig->mutex);
    for (unsigned who = 0; who < rig_procs(rig); who++)
        if (set >> who & 1) rig->procs[who].ill = (rig->procs[who].ill & ~ill) | (is ? ill : 0);
    pthread_mutex_unlock(&rig->mutex);
}

void rig_restarts(struct rig *rig, procs_t set, bool is)
{
    pthread_mutex_lock(&rig->mutex);
    for (unsigned who = 0; who < rig_procs(rig); who++)
        if (set >> who & 1) rig->procs[who].restarts = is;
    pthread_mutex_unlock(&rig->mutex);
}
