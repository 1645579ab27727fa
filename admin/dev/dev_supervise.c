/* admin/dev/dev_supervise.c -- restarts daemons that exit, and stops the cluster. */
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "admin/dev/dev_impl.h"

enum {
    /* The delay before a daemon's first restart. It doubles with each further restart. */
    AGAIN_FIRST_MS = 1000,
    /* The longest restart delay. The delay is reset once a daemon has run for longer than this. */
    AGAIN_LAST_MS = 30000,
};

bool dev_anything_runs(const struct dev *dev)
{
    for (uint64_t i = 1; i <= dev->cluster.nodes_count; i++)
        if (process_running(dev->dir, "logd", i) != 0) return true;
    for (uint64_t j = 1; j <= dev->cluster.fronts_count; j++)
        if (process_running(dev->dir, "chatd", j) != 0) return true;
    return false;
}

/* Stop the front-ends first, so that they can notify their clients. There is no other front-end for
 * those clients to move to. */
void dev_stop_all(const struct dev *dev)
{
    process_stop(dev->dir, "chatd", dev->cluster.fronts_count);
    process_stop(dev->dir, "logd", dev->cluster.nodes_count);
}

/* ---- restarting daemons ---- */

struct life {
    const char *name;
    uint64_t number;
    /* When the daemon was last started, and when to restart it (0 while it is running). */
    int64_t began_ms, again_ms;
    int64_t pause_ms; /* The most recent restart delay. */
};

static int64_t now_ms(void)
{
    return (int64_t)(uv_hrtime() / 1000000);
}

static void life_ended(const struct dev *dev, struct life *life, int status)
{
    char line[LINE_BYTES];
    bool lasted = now_ms() - life->began_ms > AGAIN_LAST_MS;
    life->pause_ms = lasted || life->pause_ms == 0 ? AGAIN_FIRST_MS : 2 * life->pause_ms;
    if (life->pause_ms > AGAIN_LAST_MS) life->pause_ms = AGAIN_LAST_MS;
    life->again_ms = now_ms() + life->pause_ms;
    if (WIFSIGNALED(status))
        snprintf(line, sizeof(line), "killed by signal %d", WTERMSIG(status));
    else
        process_last_line(dev->dir, life->name, life->number, line);
    printf("%s %llu exited (%s), restarting in %lld s\n", life->name,
           (unsigned long long)life->number, line, (long long)life->pause_ms / 1000);
    fflush(stdout);
}

static void life_again(const struct dev *dev, struct life *life)
{
    life->again_ms = 0;
    life->began_ms = now_ms();
    int rv = life->name[0] == 'l' ? dev_spawn_logd(dev, life->number)
                                  : dev_spawn_chatd(dev, life->number);
    if (rv == 0) return;
    life->pause_ms = AGAIN_LAST_MS; /* The spawn failed and printed an error. Try again later. */
    life->again_ms = now_ms() + AGAIN_LAST_MS;
}

/* Restart daemons that exit, until a signal other than SIGCHLD arrives. */
static void keep_alive(const struct dev *dev, const sigset_t *set)
{
    struct life lives[NODES_MAX + CLI_FRONTS_MAX] = {{.name = NULL}};
    size_t count = 0;
    for (uint64_t i = 1; i <= dev->cluster.nodes_count; i++)
        lives[count++] = (struct life){.name = "logd", .number = i, .began_ms = now_ms()};
    for (uint64_t j = 1; j <= dev->cluster.fronts_count; j++)
        lives[count++] = (struct life){.name = "chatd", .number = j, .began_ms = now_ms()};
    for (int number = SIGCHLD; number == SIGCHLD || number < 0;) {
        int status;
        for (pid_t pid = waitpid(-1, &status, WNOHANG); pid > 0;
             pid = waitpid(-1, &status, WNOHANG))
            for (size_t i = 0; i < count; i++)
                if (process_pid(dev->dir, lives[i].name, lives[i].number) == pid)
                    life_ended(dev, &lives[i], status);
        int64_t wait_ms = AGAIN_LAST_MS;
        for (size_t i = 0; i < count; i++) {
            int64_t left_ms = lives[i].again_ms - now_ms();
            if (lives[i].again_ms == 0) continue;
            if (left_ms <= 0)
                life_again(dev, &lives[i]);
            else if (left_ms < wait_ms)
                wait_ms = left_ms;
        }
        struct timespec wait = {wait_ms / 1000, wait_ms % 1000 * 1000000};
        number = sigtimedwait(set, NULL, &wait);
    }
}

int dev_wait_for_end(const struct dev *dev)
{
    sigset_t set;
    char path[PATH_BYTES];
    process_signals(SIG_BLOCK, &set);
    /* Write a pid file, so that `parley dev --stop` in another terminal can find this process. */
    int rv = process_note(dev->dir, "parley", 1, getpid());
    process_path(dev->dir, path, "parley", 1, ".pid");
    printf("press Ctrl-C to stop\n");
    fflush(stdout);
    if (rv == 0) keep_alive(dev, &set);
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
    (void)process_wait_gone(dev->dir, "parley", 1, 2 * STOP_MS);
}

/* Stop the cluster that dev.json describes, which may differ from the one that the options request.
 * Returns whether it was running. */
bool dev_stop(const struct dev *dev)
{
    struct dev old = *dev;
    if (cli_cluster_read(dev->dir, &old.cluster) != 0) return false;
    bool ran = dev_anything_runs(&old);
    stop_foreground(&old);
    dev_stop_all(&old);
    return ran;
}
