/* raft/program/start.h -- what the daemons share when they start: where they listen, and how they
 * say that they cannot.
 *
 * Thread: any; a name blocks on the resolver. */
#ifndef RAFT_PROGRAM_START_H_
#define RAFT_PROGRAM_START_H_

#include "log/env/diag.h"

/* Exit codes of a daemon that did not start. */
enum {
    START_LATER = 1,   /* It may pass by itself: whoever started it tries again. */
    START_REFUSED = 2, /* Somebody must mend something first. */
};

/* Say why on stderr, in one line; which of the two exit codes err means. */
int start_failed(const char *program, int err, const char *why);

/* Send a state such as "READY=1" to the service manager, as sd_notify(3) describes. Does nothing
 * unless NOTIFY_SOCKET is set. A failure is reported on stderr. */
void start_notify(const char *state);

/* After a boot, let NTP correct the clock before anything is dated by it. This waits only if the
 * file at `path` is over an hour older than wall_ms, and only until the kernel reports that the
 * clock is synchronized or the machine has been up for two minutes. Blocks. */
void start_wait_for_clock(struct diag *diag, const char *path, int64_t wall_ms);

/* Whether the kernel's clock is synchronized, and is within a minute of wall_ms. */
bool start_ntp_confirms(int64_t wall_ms);

/* If `changed` is set, warn that a reload cannot apply this option. */
void start_warn_restart(struct diag *diag, const char *program, bool changed, const char *option);

/* Put numbers in place of a name: an IPv4 address, if it has one. ERR_NAME. out may be address. */
MUST_CHECK int start_resolve(const struct env_address *address, struct env_address *out);

/* Warn when address, which this option gave, is a name other than localhost that stands for this
 * machine alone (127.0.1.1 in Debian's /etc/hosts): others do not reach what listens there. True:
 * so it is. diag: may be NULL. */
bool start_warn_hidden(struct diag *diag, const char *option, const struct env_address *address);

/* Listen there; a name is resolved. The caller owns *fd. ERR_NAME, ERR_ADDR_IN_USE, ERR_ADDRESS,
 * ERR_PERM, ERR_IO. */
MUST_CHECK int start_listen(const struct env_address *address, int *fd);

#endif /* RAFT_PROGRAM_START_H_ */
