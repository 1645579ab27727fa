/* admin/restore/restore.h -- builds a new cluster from old data. Shared by `parley restore` and
 * `parley cluster recover`.
 *
 * A command calls restore_open, decides where each partition comes from, and calls restore_run.
 *
 * Thread: calls block while they run the CLI's event loop.
 * Errors: 0, or an exit code after printing an error, unless noted.
 * Tests:  backup_test, backup_damage_test, recover_test, web_restore_test. */
#ifndef ADMIN_RESTORE_RESTORE_H_
#define ADMIN_RESTORE_RESTORE_H_

#include "admin/backup/objects/refill.h"
#include "admin/backup/revocations.h"
#include "admin/backup/transfer.h"
#include "admin/cluster/bootstrap.h"
#include "raft/node/offline.h"

struct restore_options {
    struct folder_options folder;
    const char *revocations; /* A folder, "none", or empty to use the backup's folder. */
    bool salvage, dry_run;
    int64_t until_ms;    /* The value of --until, or 0. Only `parley restore` has this option. */
    uint64_t partitions; /* The new partition count, or 0 to keep the old one. */
    uint64_t replicas;   /* Replicas per partition, or 0 to keep the old number. */
};

/* What the new cluster takes over (admin/backup/repository/ownership.h). */
struct restore_succession {
    struct backup_folder later; /* Another repository with the revocations, if `env` is set. */
    /* The clusters whose heads have stood still in the job's folder and in `later`, or 0. */
    uint64_t silent_cluster, later_silent_cluster;
    bool is_unsure; /* --salvage has overridden nodes that may be running, so it takes over none. */
    bool is_copy;   /* The new cluster replaces none, so it takes over no repository. */
};

struct restore_job {
    struct cli *cli;
    struct restore_options options;
    struct cli_link link;
    struct backup_folder folder; /* The backup folder. folder.env is NULL if no backup is used. */
    /* The manifest of the data to restore. A partition that comes from a surviving node has no
     * backup files, so it lists one placeholder file, with backup number 0. */
    struct backup backup;
    struct restore_source {
        struct offline *node; /* Borrowed. NULL unless the source is a surviving node. */
        /* The source has all writes acknowledged before this time (0 if unknown). */
        int64_t complete_ms;
        int64_t last_ms;   /* If `node` is set, the time of its last log entry. */
        index_t committed; /* If `node` is set, its entries after this index may be uncommitted. */
    } sources[PARTITIONS_MAX];
    size_t segments_count; /* How many segments of the continuous backup are used. */
    bool mixed;            /* The partitions do not all come from one backup manifest. */
    bool was_encrypted;    /* The old cluster was encrypted at rest. */
    bool has_settings;     /* The backup has readable settings. */
    bool resuming;         /* The nodes hold an interrupted restore. */
    struct offline *nodes; /* The open folders of surviving nodes. Owned. */
    unsigned nodes_count;
    struct revocations revocations; /* revocations.time_ms is 0 if there are none to reapply. */
    struct redo_result redone;
    /* The accounts and bots that have "returned": an earlier restore lost them, and this one brings
     * them back. The array also lists accounts with conflicting credentials. All of them are
     * deactivated until the operator reviews them. Owned. */
    json_t *returned;
    json_t *applications; /* Those that need a confirmation. It is in the task's memory. */
    struct refill refill;
    unsigned parts_count;      /* The number of partitions in the new cluster. */
    unsigned place;            /* The index in cli->nodes of the node that is receiving data. */
    bool too_small[NODES_MAX]; /* Whether each of cli->nodes lacks disk space for its share. */
    struct restore_succession succession;
    uint64_t sent_bytes;
    struct transfer_sender senders[NODES_MAX]; /* Indexed like cli->nodes. */
    uint64_t cluster; /* The new cluster's id, or 0 when resuming an interrupted restore. */
};

/* Initialize *out, which is a large struct. On success, the caller must call restore_close. */
MUST_CHECK int restore_open(struct cli *cli, const struct restore_options *options,
                            struct restore_job *out);
/* Like restore_open, but without nodes. The job can only be planned, or be a dry run. */
MUST_CHECK int restore_open_offline(struct cli *cli, const struct restore_options *options,
                                    struct restore_job *out);
void restore_close(struct restore_job *job);

/* Select a backup in `folder` according to the options, and make it the source of every
 * partition. */
MUST_CHECK int restore_plan_backup(struct restore_job *job, const char *folder);
/* Call restore_require_silence. That takes a while for a repository, so first check the nodes. */
MUST_CHECK int restore_await_silence(struct restore_job *job, const struct backup_folder *folder);
/* Check the plan, and set parts_count. The next two functions do this themselves. */
MUST_CHECK int restore_plan_finish(struct restore_job *job);
/* Create the cluster, or resume an interrupted restore. */
MUST_CHECK int restore_run(struct restore_job *job);
/* Read the whole backup and check any nodes, but change nothing. Requires options.dry_run. */
MUST_CHECK int restore_dry_run(struct restore_job *job);

/* ---- old_cluster.c ---- */

/* Fail if a cluster still writes to the folder, or if the one that did so last still has a
 * majority. Drills and dry runs always pass. */
MUST_CHECK int restore_require_silence(struct restore_job *job, const struct backup_folder *folder);
/* Fail if `cluster` still writes to the repository that this machine used before its last move, as
 * the other machines do until they get the new recovery file. */
MUST_CHECK int restore_require_former_silence(struct restore_job *job, uint64_t cluster);
/* Fail if most nodes of `map` respond as members of its cluster. */
MUST_CHECK int restore_require_majority_lost(struct restore_job *job, const struct identity *map);

/* ---- result.c ---- */

/* Print the result of restore_run or restore_dry_run, and return its JSON form, which the caller
 * owns. With --json, only warnings are printed. */
json_t *restore_report(struct restore_job *job);
json_t *restore_report_plan(const struct restore_job *job);
uint64_t restore_backup_bytes(const struct restore_job *job); /* The size of the planned files. */

/* ---- layout.c ---- */

/* The option --replicas, and its parser. */
#define RESTORE_REPLICAS_OPTION(type, field)                                            \
    {                                                                                   \
        "replicas", "3|5|all",                                                          \
            "Store each partition on this many nodes (default: as in the old cluster)", \
            OPTION_CUSTOM(type, field, restore_parse_replicas)                          \
    }
MUST_CHECK int restore_parse_replicas(void *field, const char *value, const char **why);

/* Set the replicas and regions of the new cluster, from the options and the old cluster. */
MUST_CHECK int restore_layout_plan(struct restore_job *job, struct form_data *out);
/* Store the regions and the superseded clusters in partition 0, so that backups have them. */
MUST_CHECK int restore_layout_save(struct restore_job *job);

/* ---- confirm.c ---- */

/* Require a confirmation for every application, and set `applications`. Returns 0 or an ERR_*. */
MUST_CHECK int restore_mark_applications(struct restore_job *job);
void restore_print_applications(const struct restore_job *job);

/* ---- returned.c ---- */

/* Deactivate the accounts that the operator must review, and list them in the `returned` field.
 * Call this after reapplying the revocations. Returns 0 or an ERR_*. */
MUST_CHECK int restore_find_returned(struct restore_job *job);
void restore_print_returned(const struct restore_job *job);

/* ---- rolled_back.c ---- */

/* Fail if a backup job has reported a rollback of a surviving node. Such a node's history differs
 * from the history in `folder`. */
MUST_CHECK int restore_check_rollback(struct restore_job *job, const struct backup_folder *folder);

/* Whether a backup job has found that a surviving node was rolled back. */
bool restore_is_from_rollback(struct restore_job *job);

/* ---- space.c ---- */

/* For each partition, choose a node with enough free disk space to receive it, and store the node's
 * index in `places`. This is a form_filled callback, and `arg` is the struct that restore_open
 * initialized. */
MUST_CHECK int restore_choose_nodes(void *arg, const struct survey *survey, uint8_t *places);

/* ---- replication.c ---- */

/* Wait until all replicas have their data. A majority is enough if the remaining nodes are down or
 * out of space. */
MUST_CHECK int restore_await_replicas(struct restore_job *job);

/* ---- restore_seed.c ---- */

/* Send every partition to the node chosen in `places`. This is a form_filled callback, and `arg` is
 * the struct that restore_open initialized. */
MUST_CHECK int restore_seed(void *arg, uint64_t cluster, unsigned level, const uint8_t *places);

#endif /* ADMIN_RESTORE_RESTORE_H_ */
