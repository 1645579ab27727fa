/* admin/backup/chain.h -- checks how much of a partition's chain of backup files is intact. A chain
 * is a full copy followed by incremental copies, and a `struct backup_link` describes each file.
 *
 * Thread: the functions block, but run the event loop between reads. Tests: backup_damage_test. */
#ifndef ADMIN_BACKUP_CHAIN_H_
#define ADMIN_BACKUP_CHAIN_H_

#include "admin/backup/folder.h"

/* The state for reading chains. The caller sets the pointers, which are borrowed. */
struct chain_reader {
    const struct backup_folder *folder;
    const struct backup *backup; /* Names the cluster that the files must belong to. */
    bool quick;                  /* Makes chain_trim check only the sizes of the files. */
    bool newest_first; /* Makes chain_verify read the files of a staged link in reverse. */
    /* If not NULL, chain_verify calls this for every row that it reads. */
    void (*each_row)(void *arg, const struct row *row);
    void *arg;
    uint64_t read_bytes;
    /* Private: the cached listing of the folder, which can have a million files. */
    struct backup_file *files;
    size_t files_count;
};

/* In a restore, a chain can end with a staged link, which stands for several temporary files
 * (continuous/stage.h). Its number is their count, with this bit set. */
#define CHAIN_STAGED (UINT64_C(1) << 63)
static inline uint64_t chain_files_count(const struct backup_link *link)
{
    return link->number & CHAIN_STAGED ? link->number & ~CHAIN_STAGED : 1;
}
/* Like backup_rows_open, for the link's file at `position`, which starts at 0. A link that has
 * only a number matches any file. */
MUST_CHECK int chain_open(const struct backup_folder *folder, part_t part,
                          const struct backup_link *link, uint64_t position,
                          struct backup_reader **file, const struct backup_rows **rows);
/* Write the path of the link's file, or of the folder with its staged files. */
void chain_path(char out[BACKUP_PATH_BYTES], const struct backup_folder *folder, part_t part,
                const struct backup_link *link);

/* Read the whole file that `link` describes, and check that it matches. Returns 0 or an ERR_*. */
MUST_CHECK int chain_verify(struct chain_reader *reader, part_t part,
                            const struct backup_link *link);
/* Read the term and time of the last Raft entry that `chain` covers. The chain must not be empty.
 * Returns 0 or an ERR_*. */
MUST_CHECK int chain_last_entry(const struct chain_reader *reader, part_t part,
                                const struct backup_part *chain, term_t *term, int64_t *time_ms);

/* Add a file to the chain, and drop the files that it supersedes. The new file must start at index
 * 0, or where one of the chain's files ends. */
void chain_append(struct backup_part *chain, const struct backup_link *link);

/* Truncate the chain at its first missing or damaged file, and print a warning that ends with the
 * text `consequence`. Returns 0, or an exit code after printing an error. */
MUST_CHECK int chain_trim(struct chain_reader *reader, part_t part, struct backup_part *chain,
                          const char *consequence);
/* Extend the chain with intact files from the backups numbered `first` to `last`. A file must
 * continue the chain, but need not be listed in a manifest. Returns 0, or an exit code after
 * printing an error. */
MUST_CHECK int chain_extend(struct chain_reader *reader, part_t part, uint64_t first, uint64_t last,
                            struct backup_part *chain);
/* Free the cached file list after the last chain_extend. The reader can still be used. */
void chain_forget_files(struct chain_reader *reader);

#endif /* ADMIN_BACKUP_CHAIN_H_ */
