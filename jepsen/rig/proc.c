/* jepsen/rig/proc.c -- see proc.h.
 *
 * proc_start hands its request to the keeper's thread and waits for the answer. The child reports
 * a failure between fork and exec through a pipe that closes by itself when the program runs. */
#include "jepsen/rig/proc.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { ENVS_MAX = 256 };

struct keeper {
    pthread_t thread;
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    /* The request that is served; NULL: none. Guarded by mutex, as all that follows. */
    const struct proc_start *start;
    pid_t answer; /* A pid, or a negative errno; 0: not answered yet. */
    bool stopping;
};

/* ---- in the child: between fork and exec only what may follow a fork of a threaded process ----
 */

static void child_run(const struct proc_start *start, char *const *envs, int log, pid_t parent)
{
    sigset_t none;
    sigemptyset(&none);
    int in = start->in_fd >= 0 ? start->in_fd : open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent) return;
    if (start->net_fd >= 0 && setns(start->net_fd, CLONE_NEWNET) != 0) return;
    if (setsid() < 0 || sigaction(SIGPIPE, &(struct sigaction){.sa_handler = SIG_DFL}, NULL) != 0)
        return;
    if (sigprocmask(SIG_SETMASK, &none, NULL) != 0) return;
    if (dup2(in, 0) < 0 || dup2(log, 1) < 0 || dup2(log, 2) < 0) return;
    execve(start->argv[0], start->argv, envs);
}

/* ---- the keeper's thread ---- */

/* Ours and those of start, which win since getenv finds the first. */
static void envs_join(char *const *more, char *out[ENVS_MAX])
{
    size_t count = 0;
    for (size_t i = 0; more != NULL && more[i] != NULL; i++)
        out[count++] = more[i];
    for (size_t i = 0; environ[i] != NULL && count < ENVS_MAX - 1; i++)
        out[count++] = environ[i];
    out[count] = NULL;
}

static pid_t keeper_fork(const struct proc_start *start)
{
    int report[2], failed = 0;
    char *envs[ENVS_MAX];
    envs_join(start->envs, envs);
    int log = open(start->log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
    if (log < 0) return -errno;
    CHECK(pipe2(report, O_CLOEXEC) == 0);
    pid_t own = getpid(), pid = fork();
    if (pid == 0) {
        child_run(start, envs, log, own);
        failed = errno;
        (void)!write(report[1], &failed, sizeof(failed));
        _exit(127);
    }
    int number = errno;
    close(log);
    close(report[1]);
    if (pid > 0 && read(report[0], &failed, sizeof(failed)) == sizeof(failed)) {
        (void)waitpid(pid, NULL, 0);
        number = failed == 0 ? EIO : failed;
        pid = -1;
    }
    close(report[0]);
    return pid > 0 ? pid : -number;
}

static void *keeper_run(void *arg)
{
    struct keeper *keeper = arg;
    pthread_mutex_lock(&keeper->mutex);
    while (!keeper->stopping) {
        if (keeper->start != NULL && keeper->answer == 0) {
            keeper->answer = keeper_fork(keeper->start);
            pthread_cond_broadcast(&keeper->changed);
        }
        pthread_cond_wait(&keeper->changed, &keeper->mutex);
    }
    pthread_mutex_unlock(&keeper->mutex);
    return NULL;
}

struct keeper *keeper_create(void)
{
    struct keeper *keeper = mem_zero(sizeof(*keeper));
    sigset_t all, before;
    CHECK(pthread_mutex_init(&keeper->mutex, NULL) == 0);
    CHECK(pthread_cond_init(&keeper->changed, NULL) == 0);
    sigfillset(&all); /* Signals are the harness's business. */
    CHECK(pthread_sigmask(SIG_BLOCK, &all, &before) == 0);
    CHECK(pthread_create(&keeper->thread, NULL, keeper_run, keeper) == 0);
    CHECK(pthread_sigmask(SIG_SETMASK, &before, NULL) == 0);
    return keeper;
}

void keeper_destroy(struct keeper *keeper)
{
    pthread_mutex_lock(&keeper->mutex);
    keeper->stopping = true;
    pthread_cond_broadcast(&keeper->changed);
    pthread_mutex_unlock(&keeper->mutex);
    CHECK(pthread_join(keeper->thread, NULL) == 0);
    pthread_cond_destroy(&keeper->changed);
    pthread_mutex_destroy(&keeper->mutex);
    free(keeper);
}

/* ---- for everybody ---- */

int proc_start(struct keeper *keeper, const struct proc_start *start, struct proc *out)
{
    pthread_mutex_lock(&keeper->mutex);
    while (keeper->start != NULL)
        pthread_cond_wait(&keeper->changed, &keeper->mutex);
    keeper->start = start;
    keeper->answer = 0;
    pthread_cond_broadcast(&keeper->changed);
    while (keeper->answer == 0)
        pthread_cond_wait(&keeper->changed, &keeper->mutex);
    pid_t pid = keeper->answer;
    keeper->start = NULL;
    pthread_cond_broadcast(&keeper->changed);
    pthread_mutex_unlock(&keeper->mutex);
    if (pid < 0) return err_from_errno(-pid);
    int fd = pidfd_open(pid, 0); /* Not reaped yet, so the pid is still its own. */
    CHECK(fd >= 0);
    *out = (struct proc){.pid = pid, .fd = fd};
    return 0;
}

bool proc_ended(const struct proc *proc, int ms)
{
    struct pollfd poll_fd = {.fd = proc->fd, .events = POLLIN};
    int got;
    CHECK(proc->pid != 0);
    do
        got = poll(&poll_fd, 1, ms);
    while (got < 0 && errno == EINTR);
    return got > 0;
}

bool proc_listens(const struct proc *proc, struct env_address address)
{
    char path[64], line[256], wanted[64];
    struct in_addr host;
    bool found = false;
    CHECK(inet_pton(AF_INET, address.host, &host) == 1);
    snprintf(wanted, sizeof(wanted), " %08X:%04X 00000000:0000 0A ", host.s_addr, address.port);
    snprintf(path, sizeof(path), "/proc/%ld/net/tcp", (long)proc->pid);
    FILE *file = fopen(path, "re");
    if (file == NULL) return false;
    while (!found && fgets(line, sizeof(line), file) != NULL)
        found = strstr(line, wanted) != NULL;
    fclose(file);
    return found;
}

void proc_reap(struct proc *proc, int *status)
{
    CHECK(waitpid(proc->pid, status, 0) == proc->pid);
    close(proc->fd);
    *proc = (struct proc){0};
}

void proc_signal(const struct proc *proc, int signal)
{
    if (proc->pid != 0) (void)pidfd_send_signal(proc->fd, signal, NULL, 0);
}

int proc_run(struct keeper *keeper, const struct proc_start *start, int ms)
{
    struct proc proc;
    int status;
    if (proc_start(keeper, start, &proc) != 0) return -1;
    if (!proc_ended(&proc, ms)) proc_signal(&proc, SIGKILL);
    proc_reap(&proc, &status);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}
