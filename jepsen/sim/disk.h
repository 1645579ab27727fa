/* jepsen/sim/disk.h -- a simulated disk: what was written, and what a power cut leaves of it.
 *
 * A file has its present content and a durable one. A write changes the present at once and is
 * pending until a sync of the file completes, which takes virtual time. A power cut throws a die
 * for each pending sector of 512 bytes: it survives or not, whatever the order of writing, so
 * writes come out torn, lost and reordered. Sizes are kept as of some moment between the last
 * sync and the cut. Names (create, rename, unlink, mkdir) are pending until env_dir_sync of their
 * folder; a cut keeps the oldest few of a folder's pending changes (a journal keeps their order).
 * A rename is kept whole or not at all. A sync under way at the cut counts as not done.
 *
 * Owns:   all its files. Thread: one. Units: virtual us; sectors of DISK_SECTOR_BYTES.
 * Errors: ERR_* as log/env/env.h has it. path: absolute, copied. rename: inside one folder only. */
#ifndef JEPSEN_SIM_DISK_H_
#define JEPSEN_SIM_DISK_H_

#include "log/env/env.h"

enum { DISK_SECTOR_BYTES = 512, DISK_SOUGHT_MAX = 64 };

struct disk; /* Opaque. Made with its node by jepsen/sim/world.h. */

/* ---- faults, for tests and schedules ---- */

/* Let the power fail just before the count-th call from now that changes the disk (1: the very
 * next): that call and all later ones of the node say 0 and do nothing, and the node crashes when
 * the callback that made it returns, or with the next sim_node_crash. 0 takes it back.
 * Calls that change the disk: write, sync, truncate, allocate, create, rename, unlink, mkdir,
 * dir_sync. */
void disk_cut_before(struct disk *disk, uint64_t count);
uint64_t disk_changes(
    const struct disk *disk); /* Such calls made so far, those refused included. */

/* Decide yourself what the next power cuts leave, instead of the seed: keep(arg, n) for the n-th
 * pending sector, from 0, in the order of writing (files in the order of their creation); all
 * pending sizes and names are kept. NULL: the seed again. */
void disk_keep(struct disk *disk, bool (*keep)(void *arg, uint64_t n), void *arg);
uint64_t disk_pending_sectors(const struct disk *disk); /* How many keep would be asked for now. */

void disk_fail_syncs(struct disk *disk, uint64_t count); /* The next count file syncs: ERR_IO, and
                                                            what they should have saved is lost. */
/* The next count syncs of a folder: ERR_NO_SPACE, and its names stay pending. */
void disk_fail_dir_syncs(struct disk *disk, uint64_t count);
/* Whether that happened to a file of this folder since the last crash. */
bool disk_sync_failed(struct disk *disk, const char *dir);
void disk_fail_writes(struct disk *disk, uint64_t count);  /* The next count writes: ERR_IO, with a
                                                              part of the bytes written. */
void disk_set_capacity(struct disk *disk, uint64_t bytes); /* Full: ERR_NO_SPACE. */
uint64_t disk_used(const struct disk *disk);               /* Bytes of what can be reached. */
void disk_stall(struct disk *disk, uint64_t for_us); /* Calls on workers wait until that is over. */
/* Behave like a file system without fallocate: env_file_allocate returns ERR_INVAL. */
void disk_refuse_allocation(struct disk *disk);

/* Damage that a checksum must find: xor one byte of a file, durable or not. ERR_NOT_FOUND. */
MUST_CHECK int disk_flip(struct disk *disk, const char *path, uint64_t offset, uint8_t mask);
/* The medium forgot the file's end. ERR_NOT_FOUND; ERR_INVAL: it is no longer than bytes. */
MUST_CHECK int disk_cut_file(struct disk *disk, const char *path, uint64_t bytes);
/* All files and names are gone, as with a new disk. The node must be down. */
void disk_wipe(struct disk *disk);
/* Each is in the other's machine now, with the faults set for it. Both nodes must be down. */
void disk_swap(struct disk *a, struct disk *b);
/* A disk of no machine with what this one holds at this moment, as a snapshot of a running machine
 * has it. To be put into one by disk_swap; the caller frees it by disk_destroy. */
struct disk *disk_clone(const struct disk *disk);
void disk_destroy(struct disk *disk);

/* Whether these bytes, at most DISK_SOUGHT_MAX and not all zeroes, lie in some file, as the node
 * sees it. */
bool disk_holds(const struct disk *disk, struct slice bytes);

/* A hash over all names and contents as the node sees them: equal disks, equal hashes. */
uint64_t disk_hash(const struct disk *disk);

#endif /* JEPSEN_SIM_DISK_H_ */
