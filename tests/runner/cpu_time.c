/* tests/runner/cpu_time.c -- runs a test, and writes its CPU seconds and wait status to a file.
 *
 *     cpu_time FILE COMMAND...
 *
 * Unlike time(1), it adopts orphans, so that detached daemons and browsers count too. */
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

enum { EXIT_NOT_STARTED = 127, EXIT_SIGNALED = 128 }; /* As in a shell. */

static void interrupt_wait(int number)
{
    (void)number;
}

/* A process counts only once it has been reaped, and those that the test killed last may still be
 * exiting. tests/run reports any that keep running. */
static void reap_orphans(void)
{
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = interrupt_wait}, NULL);
    setitimer(ITIMER_REAL, &(struct itimerval){{.tv_sec = 1}, {.tv_sec = 1}}, NULL);
    while (wait(NULL) > 0)
        continue;
}

static void write_result(const char *path, int status)
{
    struct rusage usage;
    struct timeval total;
    getrusage(RUSAGE_CHILDREN, &usage);
    timeradd(&usage.ru_utime, &usage.ru_stime, &total);
    FILE *file = fopen(path, "we");
    if (file == NULL) return; /* Only tests/run creates the folder; plain ctest does not. */
    fprintf(file, "%ld.%06ld %d\n", total.tv_sec, total.tv_usec, status);
    fclose(file);
}

int main(int argc, char **argv)
{
    if (argc < 3) return EXIT_NOT_STARTED;
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    pid_t test = fork();
    if (test == 0) execvp(argv[2], argv + 2);
    if (test <= 0) {
        perror(argv[2]);
        return EXIT_NOT_STARTED;
    }

    int status = 0;
    for (pid_t ended = 0; ended != test; ended = wait(&status))
        if (ended < 0) return EXIT_NOT_STARTED;
    reap_orphans();
    write_result(argv[1], status);
    if (WIFEXITED(status)) return WEXITSTATUS(status);
    fprintf(stderr, "%s: %s\n", argv[2], strsignal(WTERMSIG(status)));
    return EXIT_SIGNALED + WTERMSIG(status);
}
