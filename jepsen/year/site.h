/* jepsen/year/site.h -- five machines with their daemons, and the shell of their operator.
 *
 * Each machine has an address of its own: as root in a network namespace of its own
 * (jepsen/rig/switch.h), otherwise on loopback. This process and the shell are on one more.
 * Folder: machine-N/ has settings, certificates, data/ and the daemons' logs; operator.log has
 * every command with what it printed. The process and all that it starts work in that folder. Owns:
 * the network, the loop and all processes, which end with this one. Thread: one. Whatever waits
 * here runs the loop meanwhile, so it is not called from a callback. Errors: the first failure is
 * told to config.failed; from then on nothing is started, stopped or run. So a list of calls needs
 * no checks between them. */
#ifndef JEPSEN_YEAR_SITE_H_
#define JEPSEN_YEAR_SITE_H_

#include "jepsen/rig/rig.h"
#include "log/env/env_uv.h"

enum { SITE_MACHINES = 5 }; /* Numbered from 1, as their nodes are. */

enum daemon { LOGD, CHATD, MINIO, DAEMONS };
enum build { BUILD_THIS, BUILD_EARLIER };

struct site; /* Opaque. Made by site_open, freed by site_close. */

struct site_config {
    const char *dir; /* Made when absent; what an earlier site left there is removed, any other is
                        refused. */
    const char *earlier; /* The folder of BUILD_EARLIER, or NULL; borrowed until site_close. */
    const char *minio;   /* The program of MINIO, or NULL; likewise. */
    unsigned patience;   /* All bounds of time are multiplied by it. */
    void (*failed)(void *arg, const char *why);
    void *arg;
};

/* Before any thread is started: the calling one moves into another network. ERR_EXISTS, ERR_PERM,
 * ERR_IO: why has the words. On success it tells which network it is. */
MUST_CHECK int site_open(const struct site_config *config, struct site **out,
                         char why[RIG_WHY_BYTES]);
void site_close(struct site *site);          /* Kills what runs. */
struct env_uv *site_loop(struct site *site); /* Lives as long as the site. */

/* ---- failures and time ---- */

PRINTF_LIKE(2, 3) void site_fail(struct site *site, const char *format, ...);
bool site_failed(const struct site *site);
/* Tell of each daemon that has ended by itself, also after a failure. */
void site_check(struct site *site);
void site_pause(struct site *site, uint64_t ms); /* Also after a failure. */
/* Until over(arg); false: not within the bound. Also after a failure. */
bool site_wait(struct site *site, bool (*over)(void *arg), void *arg, unsigned seconds);

/* ---- machines ---- */

const char *site_host(const struct site *site, unsigned machine); /* Until it moves. */
struct env_address site_address(const struct site *site, unsigned machine, enum daemon daemon);
/* It gets an address that nobody has had. Its daemons are stopped; their settings are not changed.
 */
void site_move(struct site *site, unsigned machine);
/* What its daemons are started from in future; BUILD_THIS at first. */
void site_install(struct site *site, unsigned machine, enum build build);

/* Start it, and wait until it listens: with machine-N/logd.ini or chatd.ini; MINIO on the folder
 * machine-N/s3, with the key in machine-N/minio.env. */
void site_start(struct site *site, unsigned machine, enum daemon daemon);
/* Send SIGTERM, and wait for exit code 0; or SIGKILL. Nothing happens to one that does not run. */
void site_stop(struct site *site, unsigned machine, enum daemon daemon, int signal);
void site_reload(struct site *site, unsigned machine, enum daemon daemon); /* SIGHUP. */
/* Wait until it ends by itself, with this exit code. */
void site_ends(struct site *site, unsigned machine, enum daemon daemon, int code);
bool site_runs(const struct site *site, unsigned machine, enum daemon daemon);

/* ---- the operator's shell ---- */

/* Run a line of bash, once; every command in it must succeed. `parley` is this build's, with
 * machine-1/parley.ini; $EARLIER is the other's folder, $PATIENCE that of the config. Returns what
 * it printed, borrowed until the next one. */
PRINTF_LIKE(2, 3) const char *site_do(struct site *site, const char *format, ...);
/* The last one must have printed this text, or must not. */
void site_said(struct site *site, const char *text);
void site_said_not(struct site *site, const char *text);

#endif /* JEPSEN_YEAR_SITE_H_ */
