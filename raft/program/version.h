/* raft/program/version.h -- the version of the running program.
 *
 * admin/version generates the definitions, and programs get them by linking the parley_version
 * target. Everything else gets the defaults in version.c, so that a new Git commit does not force
 * the tests to be relinked. */
#ifndef RAFT_PROGRAM_VERSION_H_
#define RAFT_PROGRAM_VERSION_H_

extern const char parley_version[]; /* Such as "0.3.0+20261226181054.1.g2c63ba50". */
extern const char parley_commit[];  /* Such as "2c63ba50", or "unknown". */

#endif /* RAFT_PROGRAM_VERSION_H_ */
