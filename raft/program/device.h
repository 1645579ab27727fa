/* raft/program/device.h -- whether a folder lies on a device that Linux encrypts (dm-crypt).
 *
 * Thread: any; reads a few small files of sysfs.
 * Tests:  encrypted_test. */
#ifndef RAFT_PROGRAM_DEVICE_H_
#define RAFT_PROGRAM_DEVICE_H_

/* "yes": every way from the folder down to a disk leads through dm-crypt, also under LVM or md.
 * "no": one does not. "unknown": sysfs does not tell, as of btrfs, ZFS, a network file system or a
 * loop device. Static storage.
 * devices: /sys/dev/block. dir: absolute; one that is yet to be made lies where its parent does. */
const char *device_encrypted(const char *devices, const char *dir);

/* A text that is the same for two existing folders if they share a file system on one machine.
 * Returns out, or NULL if that is not known. */
enum { DEVICE_ID_BYTES = 64 };
const char *device_id(const char *dir, char out[DEVICE_ID_BYTES]);

#endif /* RAFT_PROGRAM_DEVICE_H_ */
