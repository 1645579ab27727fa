/* admin/backup/continuous/spawn.c -- see spawn.h. */
#include "admin/backup/continuous/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "log/base/bytes.h"

enum { NICENESS = 10 };

static void add_word(struct buf *argv, const char *word)
{
    buf_put(argv, (const void *)&word, sizeof(word));
}

static void add_option(struct task *task, struct buf *argv, const char *name, const char *value)
{
    if (value != NULL && value[0] != '\0')
        add_word(argv, task_format(task, "--%s=%s", name, value).data);
}

static void add_cluster_options(const struct cli *cli, struct buf *argv)
{
    static const char *const MODES[] = {
        [TLS_OFF] = "off", [TLS_ACCEPT] = "accept", [TLS_OWN] = "own", [TLS_REQUIRE] = "require"};
    struct task *task = cli->link->task;
    struct buf *nodes = task_buf(task);
    for (unsigned i = 0; i < cli->nodes_count; i++)
        buf_printf(nodes, "%s%s", i > 0 ? "," : "", ADDRESS_TEXT(&cli->nodes[i]));
    buf_u8(nodes, 0);
    add_option(task, argv, "nodes", (const char *)nodes->data);
    add_option(task, argv, "cluster-cert", cli->tls.cert);
    add_option(task, argv, "cluster-ca", cli->tls.ca);
    add_option(task, argv, "cluster-tls", MODES[cli->tls.mode]);
}

/* /proc/self/exe works even if an upgrade has replaced the program. */
static _Noreturn void run_child(pid_t parent, bool quiet, char *const argv[])
{
    int null = open("/dev/null", O_RDWR);
    bool ready = prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent &&
                 dup2(null, STDIN_FILENO) >= 0 && (!quiet || dup2(null, STDOUT_FILENO) >= 0);
    closefrom(STDERR_FILENO + 1);
    (void)!nice(NICENESS);
    if (ready) execv("/proc/self/exe", argv);
    _exit(EXIT_FAILED);
}

pid_t spawn_backup_command(const struct cli *cli, const struct spawn_request *request)
{
    struct task *task = cli->link->task;
    struct buf *argv = task_buf(task);
    add_word(argv, "parley");
    for (size_t i = 0; i < ARRAY_COUNT(request->words) && request->words[i] != NULL; i++)
        add_word(argv, request->words[i]);
    if (!request->offline) add_cluster_options(cli, argv);
    add_word(argv, NULL);
    (void)signal(SIGCHLD, SIG_DFL); /* An inherited SIG_IGN would discard the exit status. */
    pid_t parent = getpid(), pid = fork();
    if (pid == 0) run_child(parent, request->quiet, (void *)argv->data);
    if (pid < 0) (void)cli_fail(EXIT_FAILED, "cannot start a backup job: %s", strerror(errno));
    return pid < 0 ? 0 : pid;
}
