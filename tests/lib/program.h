/* tests/lib/program.h -- runs logd, chatd and parley for a test.
 *
 * A command is the program's name and its arguments, quoted as for the shell. The program runs as a
 * separate process, or inside the test's process if the cluster uses virtual time (see
 * virtual/README.md). In both cases, kill(2) sends it a signal. Executables are taken from the
 * directory $PARLEY_PROGRAMS if that is set, and otherwise from the test's build tree.
 *
 * Errors: the test aborts (CHECK) if a program cannot be started. */
#ifndef TESTS_LIB_PROGRAM_H_
#define TESTS_LIB_PROGRAM_H_

#include <sys/types.h>

#include "log/base/base.h"

/* Start a program, appending its output to the file at path `log`. */
pid_t program_start(const char *log, const char *command, ...) PRINTF_LIKE(2, 3);
/* Wait for a program to exit. Returns its exit code, or -1 if a signal killed it. */
int program_wait(pid_t pid);
/* Returns false once the program has ended and released its ports. */
bool program_is_running(pid_t pid);

/* Run a program to completion, and return its exit code. If `out` is not NULL, *out receives the
 * program's standard output and standard error, and the caller frees it. */
int program_run(char **out, const char *command, ...) PRINTF_LIKE(2, 3);
/* Like program_run(), but for any shell command, which always runs as a real process. *out receives
 * only standard output. */
int shell_run(char **out, const char *command, ...) PRINTF_LIKE(2, 3);

/* program_logged() returns true if the file at path `log` matches a POSIX basic regular expression.
 * program_await_log() waits until it matches. */
bool program_logged(const char *log, const char *pattern);
void program_await_log(const char *log, const char *pattern);

#endif /* TESTS_LIB_PROGRAM_H_ */
