/* jepsen/year/site.h -- five machines with their daemons, and the operator's shell.
 *
 * Each machine has its own address: in a network namespace when run as root (jepsen/rig/switch.h),
 * otherwise on loopback. This process and the shell share another address.
 * Files: machine-N/ has settings, certificates, data/ and the daemons' logs; operator.log has every
 * command and its output. All processes run in the site's directory.
 * Owns: the network, the loop and all child processes, which exit when this process does.
 * Thread: one. Some functions run the event loop while they wait, so do not call them from a
 * callback.
 * Errors: the first failure is reported to config.failed. After that nothing is started, stopped or
 * run, so a sequence of calls needs no checks in between. */
#ifndef JEPSEN_YEAR_SITE_H_
#define JEPSEN_YEAR_SITE_H_

#include "jepsen/rig/rig.h"
#include "log/env/env_uv.h"

enum { SITE_MACHINES = 5 }; /* Machines are numbered from 1, and machine N runs node N. */

enum daemon { LOGD, CHATD, MINIO, DAEMONS };
enum build { BUILD_THIS, BUILD_EARLIER };

struct site; /* Opaque. Made by site_open, freed by site_close. */

struct site_config {
    /* Created if missing. An existing directory must come from an earlier run, and is emptied. */
    const char *dir;
    /* The directory with the older version's programs, or NULL. Borrowed until site_close. */
    const char *earlier;
    const char *minio; /* Path of the MinIO binary, or NULL; borrowed until site_close. */
    unsigned patience; /* Multiplies all timeouts. */
    void (*failed)(void *arg, const char *why);
    void *arg;
};

/* Create the site. Call this before starting any thread, because it changes the caller's network
 * namespace. On failure (ERR_EXISTS, ERR_PERM, ERR_IO), `why` receives an error message. On
 * success, `why` receives a description of the network. */
MUST_CHECK int site_open(const struct site_config *config, struct site **out,
                         char why[RIG_WHY_BYTES]);
void site_close(struct site *site);          /* Kills running daemons. */
struct env_uv *site_loop(struct site *site); /* Lives as long as the site. */

/* ---- failures and time ---- */

PRINTF_LIKE(2, 3) void site_fail(struct site *site, const char *format, ...);
bool site_failed(const struct site *site);
/* Report each daemon that exited unexpectedly, even after a failure. */
void site_check(struct site *site);
void site_pause(struct site *site, uint64_t ms); /* Run the loop for `ms`, even after a failure. */
/* Run the loop until `over(arg)` returns true, even after a failure. Returns false on timeout. */
bool site_wait(struct site *site, bool (*over)(void *arg), void *arg, unsigned seconds);

/* ---- machines ---- */

const char *site_host(const struct site *site, unsigned machine); /* Valid until site_move. */
struct env_address site_address(const struct site *site, unsigned machine, enum daemon daemon);
/* Stop the machine's daemons and give it an unused address. Their settings are not updated. */
void site_move(struct site *site, unsigned machine);
/* Choose the build for future starts of the machine's daemons. The default is BUILD_THIS. */
void site_install(struct site *site, unsigned machine, enum build build);

/* Start a daemon with machine-N/logd.ini or chatd.ini, and wait until it listens. MinIO stores its
 * data in machine-N/s3, and reads its credentials from machine-N/minio.env. */
void site_start(struct site *site, unsigned machine, enum daemon daemon);
/* Send SIGTERM or SIGKILL, and wait for the daemon to exit. After SIGTERM, the exit code must be 0.
 * Does nothing if the daemon is not running. */
void site_stop(struct site *site, unsigned machine, enum daemon daemon, int signal);
void site_reload(struct site *site, unsigned machine, enum daemon daemon); /* Sends SIGHUP. */
/* Wait for the daemon to exit on its own with this code. */
void site_expect_exit(struct site *site, unsigned machine, enum daemon daemon, int code);
bool site_is_running(const struct site *site, unsigned machine, enum daemon daemon);

/* ---- the operator's shell ---- */

/* Run a line of bash, in which every command must succeed. `parley` is the current build, and reads
 * machine-1/parley.ini. The variables $EARLIER and $PATIENCE are set from `struct site_config`.
 * Returns the output, which is valid until the next call. */
PRINTF_LIKE(2, 3) const char *site_do(struct site *site, const char *format, ...);
/* Require that the last command did, or did not, print this text. */
void site_expect_output(struct site *site, const char *text);
void site_expect_no_output(struct site *site, const char *text);

#endif /* JEPSEN_YEAR_SITE_H_ */
