/* tests/lib/program.c -- see program.h. */
#include "tests/lib/program.h"

#include <fcntl.h>
#include <poll.h>
#include <regex.h>
#include <signal.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "log/base/codec.h"
#include "tests/lib/virtual/virtual.h"

enum { COMMAND_BYTES = 4096, CHUNK_BYTES = 65536, LOG_WAIT_MS = 120000 };

/* A scanf format that reads the state (field 3) and the thread count (field 20) from
 * /proc/PID/stat. */
static const char STATE_AND_THREADS[] =
    "%*d %*s %c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %d";

#define FORMAT(line, format)                                                    \
    do {                                                                        \
        va_list list;                                                           \
        va_start(list, format);                                                 \
        CHECK(vsnprintf(line, sizeof(line), format, list) < (int)sizeof(line)); \
        va_end(list);                                                           \
    } while (0)

static const char *programs_folder(void)
{
    const char *folder = getenv("PARLEY_PROGRAMS");
    return folder != NULL ? folder : PARLEY_PROGRAMS;
}

static int exit_code(int status)
{
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void read_all(FILE *file, char **out)
{
    struct buf text = {0};
    while (!feof(file) && !ferror(file)) {
        buf_reserve(&text, CHUNK_BYTES);
        text.len += fread(text.data + text.len, 1, CHUNK_BYTES, file);
    }
    if (out != NULL) *out = mem_string(buf_bytes(&text));
    buf_free(&text);
}

pid_t program_start(const char *log, const char *command, ...)
{
    char line[COMMAND_BYTES], *script;
    pid_t pid;
    FORMAT(line, command);
    if (virtual_is_on()) return VIRTUAL.start(fopen(log, "ae"), line);
    CHECK(asprintf(&script, "exec '%s'/%s >>'%s' 2>&1 </dev/null", programs_folder(), line, log) >
          0);
    char *argv[] = {"sh", "-c", script, NULL};
    CHECK(posix_spawnp(&pid, argv[0], NULL, NULL, argv, environ) == 0);
    free(script);
    return pid;
}

int program_wait(pid_t pid)
{
    int status;
    if (virtual_is_on()) return VIRTUAL.wait(pid);
    CHECK(waitpid(pid, &status, 0) == pid);
    return exit_code(status);
}

bool program_is_running(pid_t pid)
{
    char path[64], state = 'Z';
    int threads_count = 0;
    if (virtual_is_on()) return kill(pid, 0) == 0;
    snprintf(path, sizeof(path), "/proc/%ld/stat", (long)pid);
    FILE *file = fopen(path, "re");
    if (file == NULL) return false;
    bool found = fscanf(file, STATE_AND_THREADS, &state, &threads_count) == 2;
    fclose(file);
    /* A zombie keeps its ports until its last thread has ended. */
    return found && (state != 'Z' || threads_count > 1);
}

int shell_run(char **out, const char *command, ...)
{
    char line[COMMAND_BYTES];
    FORMAT(line, command);
    FILE *pipe = popen(line, "re");
    CHECK(pipe != NULL);
    read_all(pipe, out);
    return exit_code(pclose(pipe));
}

int program_run(char **out, const char *command, ...)
{
    char line[COMMAND_BYTES], *text = NULL;
    size_t bytes;
    FORMAT(line, command);
    if (!virtual_is_on()) return shell_run(out, "'%s'/%s 2>&1", programs_folder(), line);
    int code = VIRTUAL.wait(VIRTUAL.start(open_memstream(out != NULL ? out : &text, &bytes), line));
    free(text);
    return code;
}

bool program_logged(const char *log, const char *pattern)
{
    char *all;
    FILE *file = fopen(log, "re");
    if (file == NULL) return false;
    read_all(file, &all);
    fclose(file);
    regex_t regex;
    CHECK(regcomp(&regex, pattern, REG_NEWLINE | REG_NOSUB) == 0);
    bool found = regexec(&regex, all, 0, NULL, 0) == 0;
    regfree(&regex);
    free(all);
    return found;
}

void program_await_log(const char *log, const char *pattern)
{
    for (int waited_ms = 0; !program_logged(log, pattern); waited_ms += 5) {
        CHECK(waited_ms < LOG_WAIT_MS);
        (void)poll(NULL, 0, 5);
    }
}
