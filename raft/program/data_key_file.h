/* raft/program/data_key_file.h -- reads the file that the data-key option names.
 *
 * Thread: any; blocks on the file. */
#ifndef RAFT_PROGRAM_DATA_KEY_FILE_H_
#define RAFT_PROGRAM_DATA_KEY_FILE_H_

#include "log/crypt/data_keys.h"
#include "log/env/diag.h"

/* Read and parse the key file. If `path` is NULL or empty, *out becomes an empty key ring. Returns
 * ERR_INVAL if the file is unusable, with its name and the problem in `why`. If the file has a key,
 * this also syncs the file, and turns off core dumps for the process. */
MUST_CHECK int data_key_file_read(const char *path, struct data_keys *out, char *why,
                                  size_t why_bytes);
/* Log a warning if the file's mode lets every user read it. This is not an error, because container
 * runtimes mount secrets that way by default. `path` may be NULL. */
void data_key_file_warn(struct diag *diag, const char *path);

#endif /* RAFT_PROGRAM_DATA_KEY_FILE_H_ */
