/* admin/dev/dev_supervise.c -- restarts daemons that exit, and stops the cluster. */
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "admin/dev/dev_impl.h"

enum {
    /* The delay before a daemon's first restart. It doubles with each further restart. */
    RESTART_MS_MIN = 1000,
    /* The longest restart delay. The delay is reset once a daemon has run for longer than this. */
    RESTART_MS_MAX = 30000,
};

bool dev_any_running(const struct dev *dev)
{
    for (uint64_t i = 1; i <= dev->cluster.nodes_count; i++)
        if (process_running(dev->dir, "logd", i) != 0) return true;
    for (uint64_t j = 1; j <= dev->cluster.fronts_count; j++)
        if (process_running(dev->dir, "chatd", j) != 0) return true;
    return false;
}

/* Stop the front-ends before the nodes, so that they can notify their clients of the shutdown. */
void dev_stop_all(const struct dev *dev)
{
    process_stop(dev->dir, "chatd", dev->cluster.fronts_count);
    process_stop(dev->dir, "logd", dev->cluster.nodes_count);
}

/* ---- restarting daemons ---- */

struct child {
    const char *name;
    uint64_t number;
    /* When the daemon was last started, and when to restart it (0 while it is running). */
    int64_t began_ms, restart_ms;
    int64_t pause_ms; /* The most recent restart delay. */
};

static int64_t now_ms(void)
{
    return (int64_t)(uv_hrtime() / 1000000);
}

static void child_exited(const struct dev *dev, struct child *child, int status)
{
    char line[LINE_BYTES];
    bool lasted = now_ms() - child->began_ms > RESTART_MS_MAX;
    child->pause_ms = lasted || child->pause_ms == 0 ? RESTART_MS_MIN : 2 * child->pause_ms;
    if (child->pause_ms > RESTART_MS_MAX) child->pause_ms = RESTART_MS_MAX;
    child->restart_ms = now_ms() + child->pause_ms;
    if (WIFSIGNALED(status))
        snprintf(line, sizeof(line), "killed by signal %d", WTERMSIG(status));
    else
        process_last_line(dev->dir, child->name, child->number, line);
    printf("%s %llu exited (%s), restarting in %lld s\n", child->name,
           (unsigned long long)child->number, line, (long long)child->pause_ms / 1000);
    fflush(stdout);
}

static void child_restart(const struct dev *dev, struct child *child)
{
    child->restart_ms = 0;
    child->began_ms = now_ms();
    int rv = child->name[0] == 'l' ? dev_spawn_logd(dev, child->number)
                                   : dev_spawn_chatd(dev, child->number);
    if (rv == 0) return;
    child->pause_ms = RESTART_MS_MAX; /* The spawn failed and printed an error. Try again later. */
    child->restart_ms = now_ms() + RESTART_MS_MAX;
}

/* Restart daemons that exit, until a signal other than SIGCHLD arrives. */
static void supervise(const struct dev *dev, const sigset_t *set)
{
    struct child children[NODES_MAX + CLI_FRONTS_MAX] = {{.name = NULL}};
    size_t count = 0;
    for (uint64_t i = 1; i <= dev->cluster.nodes_count; i++)
        children[count++] = (struct child){.name = "logd", .number = i, .began_ms = now_ms()};
    for (uint64_t j = 1; j <= dev->cluster.fronts_count; j++)
        children[count++] = (struct child){.name = "chatd", .number = j, .began_ms = now_ms()};
    for (int number = SIGCHLD; number == SIGCHLD || number < 0;) {
        int status;
        for (pid_t pid = waitpid(-1, &status, WNOHANG); pid > 0;
             pid = waitpid(-1, &status, WNOHANG))
            for (size_t i = 0; i < count; i++)
                if (process_pid(dev->dir, children[i].name, children[i].number) == pid)
                    child_exited(dev, &children[i], status);
        int64_t wait_ms = RESTART_MS_MAX;
        for (size_t i = 0; i < count; i++) {
            int64_t left_ms = children[i].restart_ms - now_ms();
            if (children[i].restart_ms == 0) continue;
            if (left_ms <= 0)
                child_restart(dev, &children[i]);
            else if (left_ms < wait_ms)
                wait_ms = left_ms;
        }
        struct timespec wait = {wait_ms / 1000, wait_ms % 1000 * 1000000};
        number = sigtimedwait(set, NULL, &wait);
    }
}

int dev_supervise(const struct dev *dev)
{
    sigset_t set;
    char path[PATH_BYTES];
    process_signals(SIG_BLOCK, &set);
    /* Write a pid file, so that `parley dev --stop` in another terminal can find this process. */
    int rv = process_write_pid(dev->dir, "parley", 1, getpid());
    process_path(dev->dir, path, "parley", 1, ".pid");
    printf("press Ctrl-C to stop\n");
    fflush(stdout);
    if (rv == 0) supervise(dev, &set);
    printf("stopping\n");
    fflush(stdout);
    dev_stop_all(dev);
    (void)unlink(path);
    return rv;
}

/* If `parley dev` is running in another terminal, send it SIGTERM and wait. It stops its own
 * daemons. */
static void stop_foreground(const struct dev *dev)
{
    pid_t pid = process_running(dev->dir, "parley", 1);
    if (pid == 0) return;
    (void)kill(pid, SIGTERM);
    (void)process_wait_exit(dev->dir, "parley", 1, 2 * STOP_MS);
}

/* Stop the cluster that dev.json describes, which may differ from the one that the options request.
 * Returns whether it was running. */
bool dev_stop(const struct dev *dev)
{
    struct dev old = *dev;
    if (cli_cluster_read(dev->dir, &old.cluster) != 0) return false;
    bool ran = dev_any_running(&old);
    stop_foreground(&old);
    dev_stop_all(&old);
    return ran;
}
