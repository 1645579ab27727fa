/* admin/bench/kill_target.c -- see kill_target.h. */
#include "admin/bench/kill_target.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "raft/program/small_file.h"

bool victim_find(struct victim *victim, const struct cli *cli, const char *program, unsigned number)
{
    char path[CLI_PATH_BYTES + 64];
    long pid = 0;
    *victim = (struct victim){.cli = cli};
    snprintf(victim->name, sizeof(victim->name), "%s-%u", program, number);
    snprintf(path, sizeof(path), "%s/%s.pid", cli->dir, victim->name);
    FILE *file = fopen(path, "re");
    if (file == NULL) return false;
    if (fscanf(file, "%ld", &pid) != 1) pid = 0;
    fclose(file);
    snprintf(path, sizeof(path), "/proc/%ld/cmdline", pid);
    struct slice arguments;
    if (!small_file_read(path, victim->text, sizeof(victim->text) - 1, &arguments)) return false;
    int count = 0;
    for (size_t at = 0; at < arguments.len && count < VICTIM_ARGUMENTS_MAX;
         at += strlen(victim->text + at) + 1)
        victim->argv[count++] = victim->text + at;
    victim->pid = pid;
    return count > 0;
}

bool victim_kill(const struct victim *victim)
{
    char path[CLI_PATH_BYTES + 64];
    snprintf(path, sizeof(path), "%s/%s.pid", victim->cli->dir, victim->name);
    (void)unlink(path); /* `parley dev` leaves the rest to us. */
    return kill((pid_t)victim->pid, SIGKILL) == 0;
}

/* A killed process lives on while the disk is busy for one of its threads, the first of which may
 * have ended. */
bool victim_gone(const struct victim *victim)
{
    static const char STATE_AND_THREADS[] = /* The 3rd and the 20th field. */
        "%*d %*s %c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %d";
    int threads_count = 0;
    char path[64], state = 'Z';
    snprintf(path, sizeof(path), "/proc/%ld/stat", victim->pid);
    FILE *file = fopen(path, "re");
    if (file == NULL) return true;
    if (fscanf(file, STATE_AND_THREADS, &state, &threads_count) != 2) state = 'Z';
    fclose(file);
    return state == 'Z' && threads_count <= 1;
}

void victim_start(const struct victim *victim)
{
    char path[CLI_PATH_BYTES + 64];
    snprintf(path, sizeof(path), "%s/%s.log", victim->cli->dir, victim->name);
    pid_t pid = fork();
    if (pid == 0) {
        int log = open(path, O_WRONLY | O_APPEND | O_CLOEXEC), null = open("/dev/null", O_RDONLY);
        (void)setsid();
        if (log >= 0 && null >= 0 && dup2(null, 0) >= 0 && dup2(log, 1) >= 0 && dup2(log, 2) >= 0)
            execv(victim->argv[0], victim->argv);
        _exit(127);
    }
    snprintf(path, sizeof(path), "%s/%s.pid", victim->cli->dir, victim->name);
    FILE *file = fopen(path, "we");
    if (file == NULL) return;
    fprintf(file, "%ld\n", (long)pid);
    fclose(file);
}
