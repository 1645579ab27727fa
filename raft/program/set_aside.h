/* raft/program/set_aside.h -- finds the old data that was moved aside on this machine.
 *
 * `parley-server` and the manual rename a folder to FOLDER.old or FOLDER.old-DATE before a restore
 * or a reset. Nothing deletes such a folder, so it keeps the messages that users delete later.
 * Thread: any; it lists up to two folders. Tests: set_aside_test. */
#ifndef RAFT_PROGRAM_SET_ASIDE_H_
#define RAFT_PROGRAM_SET_ASIDE_H_

#include <jansson.h>

/* Return a new array with the first 16 such paths for the data directory `dir`. For the package's
 * data directory, it includes the old settings. */
json_t *set_aside_list(const char *dir);

#endif /* RAFT_PROGRAM_SET_ASIDE_H_ */
