/* admin/dev/process.c -- see process.h. */
#include "admin/dev/process.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

void process_signals(int how, sigset_t *set)
{
    sigset_t own;
    if (set == NULL) set = &own;
    sigemptyset(set);
    sigaddset(set, SIGINT);
    sigaddset(set, SIGTERM);
    sigaddset(set, SIGHUP);
    sigaddset(set, SIGCHLD);
    (void)sigprocmask(how, set, NULL);
}

void process_path(const char *dir, char out[PATH_BYTES], const char *name, uint64_t number,
                  const char *ending)
{
    snprintf(out, PATH_BYTES, "%s/%s-%llu%s", dir, name, (unsigned long long)number, ending);
}

/* Parses the program name, state and thread count from /proc/PID/stat. */
static const char STAT[] =
    "%*d (%63[^)]) %c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %*u %*u %*d %*d %*d %*d %d";

long process_pid(const char *dir, const char *name, uint64_t number)
{
    char path[PATH_BYTES];
    long pid = 0;
    process_path(dir, path, name, number, ".pid");
    FILE *file = fopen(path, "re");
    if (file == NULL) return 0;
    if (fscanf(file, "%ld", &pid) != 1 || pid <= 1) pid = 0;
    fclose(file);
    return pid;
}

/* A process releases its locks and ports when its last thread exits, so it counts as alive until
 * then. The zombie state shows only that the main thread has exited: other threads may still be
 * waiting for the disk. A zombie without other threads counts as dead, although init may take
 * seconds to reap it. */
bool process_alive(long pid, const char *name)
{
    char path[64], program[64] = "", state = 'R';
    int threads_count = 0;
    snprintf(path, sizeof(path), "/proc/%ld/stat", pid);
    FILE *file = fopen(path, "re");
    if (file == NULL) return false;
    int got = fscanf(file, STAT, program, &state, &threads_count);
    fclose(file);
    return got == 3 && strcmp(program, name) == 0 && (state != 'Z' || threads_count > 1);
}

pid_t process_running(const char *dir, const char *name, uint64_t number)
{
    long pid = process_pid(dir, name, number);
    return process_alive(pid, name) ? (pid_t)pid : 0;
}

int process_write_pid(const char *dir, const char *name, uint64_t number, pid_t pid)
{
    char path[PATH_BYTES];
    process_path(dir, path, name, number, ".pid");
    FILE *file = fopen(path, "we");
    if (file == NULL) return cli_fail(EXIT_USAGE, "%s: %s", path, strerror(errno));
    fprintf(file, "%ld\n", (long)pid);
    fclose(file);
    return 0;
}

static void signal_all(const char *dir, const char *name, uint64_t count, int number)
{
    for (uint64_t i = 1; i <= count; i++) {
        pid_t pid = process_running(dir, name, i);
        if (pid != 0) (void)kill(pid, number);
    }
}

bool process_wait_exit(const char *dir, const char *name, uint64_t count, long ms)
{
    for (long waited = 0;; waited += POLL_MS) {
        bool left = false;
        /* Reap exited daemons, which are our children if `parley dev` runs in the foreground. */
        while (waitpid(-1, NULL, WNOHANG) > 0)
            ;
        for (uint64_t i = 1; i <= count; i++)
            left |= process_running(dir, name, i) != 0;
        if (!left) return true;
        if (waited >= ms) return false;
        (void)poll(NULL, 0, POLL_MS);
    }
}

void process_stop(const char *dir, const char *name, uint64_t count)
{
    signal_all(dir, name, count, SIGTERM);
    if (process_wait_exit(dir, name, count, STOP_MS)) return;
    signal_all(dir, name, count, SIGKILL);
    (void)process_wait_exit(dir, name, count, STOP_MS);
}

static _Atomic pid_t recent[NODES_MAX + CLI_FRONTS_MAX]; /* A ring of the latest children. */
static size_t spawned_count;

static bool ends_children;

void process_end_children_at_exit(void)
{
    ends_children = true;
}

void process_kill_children(void)
{
    for (size_t i = 0; i < ARRAY_COUNT(recent); i++) {
        pid_t pid = recent[i];
        /* waitpid fails if the pid now belongs to an unrelated process. */
        if (pid > 0 && waitpid(pid, NULL, WNOHANG) == 0 && kill(pid, SIGKILL) == 0)
            (void)waitpid(pid, NULL, 0);
    }
}

/* Runs in the child and never returns. If exec fails, errno is written to the pipe `report`. A
 * successful exec closes that pipe. */
static void spawn_child(int log, int report, char *const argv[])
{
    int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
    process_signals(SIG_UNBLOCK, NULL);
    (void)setsid();
    if (ends_children) (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (null >= 0 && dup2(null, 0) >= 0 && dup2(log, 1) >= 0 && dup2(log, 2) >= 0)
        execv(argv[0], argv);
    int number = errno;
    (void)!write(report, &number, sizeof(number));
    _exit(127);
}

int process_spawn(const char *dir, const char *name, uint64_t number, char *const argv[])
{
    char path[PATH_BYTES];
    int report[2], failed = 0;
    process_path(dir, path, name, number, ".log");
    int log = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
    if (log < 0) return cli_fail(EXIT_USAGE, "%s: %s", path, strerror(errno));
    CHECK(pipe2(report, O_CLOEXEC) == 0);
    (void)signal(SIGCHLD, SIG_DFL); /* An inherited SIG_IGN would discard the exit status. */
    pid_t pid = fork();
    if (pid == 0) spawn_child(log, report[1], argv);
    recent[spawned_count++ % ARRAY_COUNT(recent)] = pid;
    close(log);
    close(report[1]);
    if (pid > 0 && read(report[0], &failed, sizeof(failed)) != sizeof(failed)) failed = 0;
    close(report[0]);
    if (pid < 0) return cli_fail(EXIT_FAILED, "fork: %s", strerror(errno));
    if (failed != 0) return cli_fail(EXIT_FAILED, "%s: %s", argv[0], strerror(failed));
    return process_write_pid(dir, name, number, pid);
}

bool process_succeeds(const char *dir, const char *name, uint64_t number)
{
    int status;
    pid_t pid = (pid_t)process_pid(dir, name, number);
    return pid != 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

void process_last_line(const char *dir, const char *name, uint64_t number, char out[LINE_BYTES])
{
    char path[PATH_BYTES], line[LINE_BYTES];
    process_path(dir, path, name, number, ".log");
    snprintf(out, LINE_BYTES, "it printed no message");
    FILE *file = fopen(path, "re");
    if (file == NULL) return;
    while (fgets(line, sizeof(line), file) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        if (line[0] != '\0') snprintf(out, LINE_BYTES, "%s", line);
    }
    fclose(file);
}
