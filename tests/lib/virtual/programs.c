/* tests/lib/virtual/programs.c -- runs the main functions of logd, chatd and parley as threads, and
 * gives them process ids and signals. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>
#include <uv.h>
#include <wordexp.h>

#include "admin/dev/process.h"
#include "tests/lib/virtual/clock.h"
#include "tests/lib/virtual/real.h"
#include "tests/lib/virtual/sockets.h"
#include "tests/lib/virtual/virtual.h"

enum {
    PROGRAMS_MAX = 4096, /* The most programs that one test case may start. */
    PID_FIRST = 1 << 23, /* Above every id that Linux can give a real process. */
    ARGS_MAX = 128,
};

/* CMakeLists.txt renames each program's main() to one of these names, and uses the linker's --wrap
 * option to redirect calls to the __wrap_ functions. */
int logd_main(int argc, char **argv);
int chatd_main(int argc, char **argv);
int parley_main(int argc, char **argv);
__typeof__(process_spawn) __wrap_process_spawn;
__typeof__(process_running) __wrap_process_running;
__typeof__(process_succeeds) __wrap_process_succeeds;
__typeof__(process_stop) __wrap_process_stop;
__typeof__(check_failed) __wrap_check_failed, __real_check_failed;

struct program {
    struct process process;
    char **argv;
    int argc, exit_code;
    bool running;
    /* The real-time signal that replaces SIGTERM for this program, or 0 until it installs a
     * handler. */
    int term_signal;
};

static struct program programs[PROGRAMS_MAX];
static int programs_count;
static FILE *test_stderr;

static struct program *program_of(pid_t pid)
{
    CHECK(pid >= PID_FIRST && pid < PID_FIRST + programs_count);
    return &programs[pid - PID_FIRST];
}

static int call_main(int argc, char **argv)
{
    const char *name = basename(argv[0]);
    if (strcmp(name, "logd") == 0) return logd_main(argc, argv);
    if (strcmp(name, "chatd") == 0) return chatd_main(argc, argv);
    CHECK(strcmp(name, "parley") == 0);
    output_use_json(false); /* Reset this global, which the previous command may have set. */
    return parley_main(argc, argv);
}

static void *program_main(void *arg)
{
    struct program *program = arg;
    char *argv[ARGS_MAX]; /* Pass a copy, because main() may modify its arguments. */
    memcpy(argv, program->argv, sizeof(argv));
    program->exit_code = call_main(program->argc, argv);
    CHECK(fclose(program->process.output) == 0);
    for (int i = 0; i < program->argc; i++)
        free(program->argv[i]);
    free(program->argv);
    program->running = false;
    threads_wake(program);
    return NULL;
}

static pid_t spawn(FILE *output, char *const argv[])
{
    CHECK(output != NULL);
    CHECK(programs_count < PROGRAMS_MAX);
    struct program *program = &programs[programs_count];
    *program = (struct program){
        .process.output = output, .argv = mem_zero(ARGS_MAX * sizeof(char *)), .running = true};
    for (; argv[program->argc] != NULL; program->argc++) {
        CHECK(program->argc + 1 < ARGS_MAX);
        program->argv[program->argc] = mem_string(slice_str(argv[program->argc]));
    }
    if (fileno(output) >= 0) setlinebuf(output);
    thread_detach(thread_create(&program->process, program_main, program));
    return PID_FIRST + programs_count++;
}

static pid_t start(FILE *output, const char *command)
{
    wordexp_t words = {0};
    CHECK(wordexp(command, &words, WRDE_NOCMD) == 0);
    pid_t pid = spawn(output, words.we_wordv);
    wordfree(&words);
    return pid;
}

static int await_end(pid_t pid)
{
    struct program *program = program_of(pid);
    if (program->running) threads_wait((struct wait){.channel = program, .timeout_us = FOREVER});
    return program->process.killed ? -1 : program->exit_code;
}

/* ---- signals ---- */

static bool is_handled(int number)
{
    struct sigaction action;
    return sigaction(number, NULL, &action) == 0 && action.sa_handler != SIG_DFL;
}

/* Map each program's SIGTERM to a separate real-time signal. Install no handlers for other signals,
 * so that Ctrl-C still ends the test. */
int uv_signal_start(uv_signal_t *handle, uv_signal_cb callback, int number)
{
    if (threads_are_on() && threads_process() != NULL) {
        if (number != SIGTERM) return 0;
        for (number = SIGRTMIN; is_handled(number); number++)
            CHECK(number < SIGRTMAX);
        CONTAINER_OF(threads_process(), struct program, process)->term_signal = number;
    }
    return REAL(uv_signal_start)(handle, callback, number);
}

static void terminate(const struct program *program)
{
    /* If the program was only just started, let it run one round to install its signal handler. */
    if (program->term_signal == 0) threads_wait((struct wait){0});
    if (!program->running) return;
    CHECK(program->term_signal != 0);
    if (is_handled(program->term_signal)) CHECK(raise(program->term_signal) == 0);
}

int kill(pid_t pid, int number)
{
    if (pid < PID_FIRST) return REAL(kill)(pid, number);
    struct program *program = program_of(pid);
    if (!program->running) {
        errno = ESRCH;
        return -1;
    }
    if (number == SIGSTOP || number == SIGCONT) {
        program->process.paused = number == SIGSTOP;
        program->process.pauses += number == SIGSTOP;
    } else if (number == SIGKILL) {
        /* Only the program itself can free its memory and ports. So simulate SIGKILL by
         * disconnecting the program from the network, and then asking it to shut down. */
        program->process.killed = true;
        program->process.paused = false;
        sockets_update(&program->process);
        terminate(program);
    } else if (number != 0) {
        CHECK(number == SIGTERM);
        terminate(program);
    }
    return 0;
}

/* ---- the daemons of `parley dev` ---- */

int __wrap_process_spawn(const char *dir, const char *name, uint64_t number, char *const argv[])
{
    char log[PATH_BYTES];
    process_path(dir, log, name, number, ".log");
    return process_write_pid(dir, name, number, spawn(fopen(log, "ae"), argv));
}

pid_t __wrap_process_running(const char *dir, const char *name, uint64_t number)
{
    pid_t pid = (pid_t)process_pid(dir, name, number);
    return pid != 0 && program_of(pid)->running ? pid : 0;
}

bool __wrap_process_succeeds(const char *dir, const char *name, uint64_t number)
{
    return await_end((pid_t)process_pid(dir, name, number)) == 0;
}

void __wrap_process_stop(const char *dir, const char *name, uint64_t count)
{
    for (uint64_t i = 1; i <= count; i++) {
        pid_t pid = __wrap_process_running(dir, name, i);
        if (pid != 0) CHECK(kill(pid, SIGCONT) == 0 && kill(pid, SIGTERM) == 0);
    }
    for (uint64_t i = 1; i <= count; i++) {
        pid_t pid = __wrap_process_running(dir, name, i);
        if (pid != 0) (void)await_end(pid);
    }
}

/* Print a failed CHECK to the test's stderr. The failure aborts the whole test, so the program's
 * own log would never be shown. */
void __wrap_check_failed(const char *cond, const char *file, int line, const char *func)
{
    if (test_stderr != NULL) stderr = test_stderr;
    __real_check_failed(cond, file, line, func);
}

/* ---- the implementation of `struct virtual_ops` ---- */

static void begin(void)
{
    test_stderr = stderr;
    threads_begin(sockets_settle);
}

static void end(void)
{
    for (int i = 0; i < programs_count; i++)
        CHECK(!programs[i].running);
    threads_end();
}

static void hold(pid_t pid, uint16_t first_port, uint16_t last_port)
{
    struct process *process = &program_of(pid)->process;
    process->held_first = first_port;
    process->held_last = last_port;
    sockets_update(process);
}

const struct virtual_ops VIRTUAL = {
    .begin = begin,
    .end = end,
    .is_on = threads_are_on,
    .start = start,
    .wait = await_end,
    .step = threads_step,
    .set_clock_forward = clock_set_forward,
    .hold = hold,
};
