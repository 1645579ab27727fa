/* raft/program/device.h -- detects whether a directory is on an encrypted (dm-crypt) device.
 *
 * Thread: any; reads a few small files in sysfs.
 * Tests:  encrypted_test. */
#ifndef RAFT_PROGRAM_DEVICE_H_
#define RAFT_PROGRAM_DEVICE_H_

#include <stdbool.h>

/* Check whether `dir` is encrypted. Returns a static string: "yes", "no" or "unknown". "yes" means
 * that all underlying disks are accessed through dm-crypt, possibly under LVM or md. "unknown"
 * means that sysfs cannot tell, as with btrfs, ZFS, network file systems and loop devices.
 * `devices` is /sys/dev/block. `dir` must be absolute; if it does not exist yet, its parent is
 * used. */
const char *device_encrypted(const char *devices, const char *dir);

/* Get an id for the file system of `dir`, which must exist. Two directories have the same id if
 * they share a file system on one machine. Returns `out`, or NULL if the id cannot be
 * determined. */
enum { DEVICE_ID_BYTES = 64 };
const char *device_id(const char *dir, char out[DEVICE_ID_BYTES]);
/* Whether two such ids are from the same machine, since its last boot. Either may be empty. */
bool device_same_machine(const char *a, const char *b);

#endif /* RAFT_PROGRAM_DEVICE_H_ */
