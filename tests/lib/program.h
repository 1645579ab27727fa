/* tests/lib/program.h -- runs logd, chatd and parley for a test.
 *
 * A command is the program's name and its arguments, quoted as for the shell. It runs as a process,
 * or inside the test's process while a cluster is on virtual time (virtual/README.md). Either way,
 * kill(2) sends it a signal. Processes come from the test's build tree, or from the folder
 * $PARLEY_PROGRAMS.
 *
 * Errors: the test aborts (CHECK) if a program cannot be started. */
#ifndef TESTS_LIB_PROGRAM_H_
#define TESTS_LIB_PROGRAM_H_

#include <sys/types.h>

#include "log/base/base.h"

/* Start a program that appends its output to the file log. */
pid_t program_start(const char *log, const char *command, ...) PRINTF_LIKE(2, 3);
/* Wait for it to end. Returns its exit code, or -1 if a signal ended it. */
int program_wait(pid_t pid);
/* Returns false once the program has ended and released its ports. */
bool program_is_running(pid_t pid);

/* Run a program to its end, and return its exit code. *out, unless out is NULL, receives its
 * standard output and standard error; the caller frees it. */
int program_run(char **out, const char *command, ...) PRINTF_LIKE(2, 3);
/* The same for any shell command, which is always a process. *out receives its standard output. */
int shell_run(char **out, const char *command, ...) PRINTF_LIKE(2, 3);

/* Check whether the file log matches a basic regular expression, or wait until it does. */
bool program_logged(const char *log, const char *pattern);
void program_await_log(const char *log, const char *pattern);

#endif /* TESTS_LIB_PROGRAM_H_ */
