/* admin/dev/process.h -- the processes of a `parley dev` cluster. Each has two files in the
 * cluster's folder: NAME-NUMBER.pid and NAME-NUMBER.log. NAME is the program name, and NUMBER
 * counts from 1.
 *
 * Thread: single-threaded, and the functions block.
 * Errors: they return 0, or an exit code after printing an error. */
#ifndef ADMIN_DEV_PROCESS_H_
#define ADMIN_DEV_PROCESS_H_

#include <signal.h>

#include "admin/cli/cli.h"

enum {
    PATH_BYTES = CLI_PATH_BYTES + 64,
    /* How long a daemon gets to hand over leadership and drain its connections before SIGKILL. */
    STOP_MS = 15000,
    POLL_MS = 20,
    LINE_BYTES = 1024, /* Enough for an error about a setting, with its path and value. */
};

/* Build the path DIR/NAME-NUMBER, followed by the suffix `ending`. */
void process_path(const char *dir, char out[PATH_BYTES], const char *name, uint64_t number,
                  const char *ending);
/* process_write_pid writes the pid file. process_pid reads it, and returns 0 if it is missing. */
MUST_CHECK int process_write_pid(const char *dir, const char *name, uint64_t number, pid_t pid);
long process_pid(const char *dir, const char *name, uint64_t number);
/* Whether the process is running. The name is checked because the pid may have been reused. */
bool process_alive(long pid, const char *name);
/* Return the daemon's pid, or 0 if it is not running. */
pid_t process_running(const char *dir, const char *name, uint64_t number);

/* Start argv[0] in a new session, and redirect its output to the log file. */
int process_spawn(const char *dir, const char *name, uint64_t number, char *const argv[]);
/* Kill the daemons that this process has just started. A signal handler may call this. */
void process_kill_children(void);
/* Have the kernel kill the daemons that are started from now on, however this process ends. */
void process_end_children_at_exit(void);
/* Wait for a child process to exit. Returns true if its exit code was 0. */
bool process_succeeds(const char *dir, const char *name, uint64_t number);
/* process_stop stops processes 1 to `count`. process_wait_exit only waits for them to exit, and
 * returns false if any is still running after `ms`. */
void process_stop(const char *dir, const char *name, uint64_t count);
bool process_wait_exit(const char *dir, const char *name, uint64_t count, long ms);
/* Read the last line of the process's log, which usually says why it exited. */
void process_last_line(const char *dir, const char *name, uint64_t number, char out[LINE_BYTES]);

/* Block or unblock SIGINT, SIGTERM, SIGHUP and SIGCHLD. Stores them in `set` unless it is NULL. */
void process_signals(int how, sigset_t *set);

#endif /* ADMIN_DEV_PROCESS_H_ */
