/* admin/backup/repository/ownership.c -- see ownership.h. */
#include "admin/backup/repository/ownership.h"

#include "admin/backup/repository/head.h"
#include "admin/backup/repository/successor.h"
#include "admin/backup/series.h"
#include "admin/cli/dates.h"
#include "admin/cli/survey.h"
#include "admin/cluster/backups/progress.h"
#include "admin/cluster/bootstrap.h"
#include "chatd/db/cluster.h"

enum { STOP_MS = 3000 };

static const char *marker_path(const struct backup_folder *root, uint64_t cluster)
{
    return task_format(root->link->task, "%s/repository/%016" PRIx64 ".superseded", root->path,
                       cluster)
        .data;
}

int ownership_is_lost(const struct backup_folder *root, uint64_t cluster, bool *lost)
{
    const char *path = marker_path(root, cluster);
    int err = backup_file_load(root->env, path, &root->named_key, 1, task_buf(root->link->task));
    *lost = err == 0;
    return err == 0 || err == ERR_NOT_FOUND || folder_is_damage(root, err)
               ? 0
               : folder_fail(root, path, err);
}

static int mark_lost(const struct backup_folder *root, uint64_t cluster)
{
    bool lost;
    const char *path = marker_path(root, cluster);
    const char *dir = task_format(root->link->task, "%s/repository", root->path).data;
    int rv = ownership_is_lost(root, cluster, &lost);
    if (rv != 0 || lost) return rv;
    int err = backup_file_save(root->env, dir, path, &root->named_key, slice_str("1"));
    return err == 0 ? 0 : folder_fail(root, path, err);
}

int ownership_take(const struct cli *cli, const struct backup_folder *root,
                   struct repository *repository)
{
    struct cli nodes = *cli;
    struct survey survey;
    const uint64_t owner = repository->cluster;
    repository->cluster = client_cluster(root->link->client);
    int rv = owner == 0 || owner == repository->cluster ? 0 : mark_lost(root, owner);
    if (rv == 0 && owner != repository->cluster) rv = repository_save(root, repository);
    if (rv != 0 || owner == 0) return rv;
    rv = survey_ask(&nodes, &survey);
    if (rv != 0) return rv;
    rv = survey.map.cluster == repository->cluster
             ? head_pass_on(root, &survey.map)
             : cli_fail(EXIT_FAILED, "cannot read the cluster map: check `parley status`");
    survey_free(&survey);
    return rv;
}

/* Whether something has accepted the connection, but will not say which cluster it belongs to. */
static bool is_refusal(int err)
{
    return err == ERR_TLS || err == ERR_TLS_OFF || err == ERR_TLS_ONLY || err == ERR_CERT ||
           err == ERR_CERT_TIME || err == ERR_ROLE || err == ERR_VERSION;
}

static bool is_new_node(const struct cli *cli, const struct env_address *address)
{
    for (unsigned i = 0; i < cli->nodes_count; i++)
        if (strcmp(ADDRESS_TEXT(&cli->nodes[i]), ADDRESS_TEXT(address)) == 0) return true;
    return false;
}

int ownership_require_majority_lost(const struct cli *cli, const struct identity *map,
                                    const char *advice, const char *unsure_advice, bool *is_unsure)
{
    struct cli old = {.tls = cli->tls, .pinned = map->cluster};
    struct survey survey;
    for (unsigned i = 0; i < map->nodes_count; i++)
        if (!is_new_node(cli, &map->nodes[i].client))
            old.nodes[old.nodes_count++] = map->nodes[i].client;
    if (old.nodes_count == 0) return 0;
    int rv = survey_ask(&old, &survey);
    if (rv != 0) return rv;
    unsigned running = 0, refusing = 0, last = 0;
    for (unsigned i = 0; i < old.nodes_count; i++) {
        running += survey.nodes[i].tree != NULL && survey.nodes[i].cluster == map->cluster &&
                   json_object_get(survey.nodes[i].tree, "superseded") == NULL;
        if (!is_refusal(survey.nodes[i].err)) continue;
        refusing++;
        last = i;
    }
    const int err = survey.nodes[last].err;
    survey_free(&survey);
    if (2 * running > map->nodes_count)
        return cli_fail(EXIT_FAILED,
                        HEAD_RUNNING ", and may have newer data: %u of its %u nodes respond. %s",
                        running, map->nodes_count, advice);
    if (2 * (running + refusing) <= map->nodes_count) return 0;
    if (is_unsure == NULL)
        return cli_fail(EXIT_FAILED,
                        "nothing was done, because a cluster may be running: %u of its %u nodes "
                        "accept connections, but the one at %s cannot be asked (%s). %s",
                        running + refusing, map->nodes_count, ADDRESS_TEXT(&old.nodes[last]),
                        err_text(err), unsure_advice);
    *is_unsure = true;
    return 0;
}

void ownership_inherit(const struct cli *cli, const struct backup_folder *folder,
                       uint64_t predecessor)
{
    struct backup_folder root = *folder;
    struct repository repository;
    const char *successor = NULL;
    if (folder->env == NULL) return;
    series_leave_month(&root);
    if (!repository_exists(&root)) return;
    int rv = repository_load(&root, &repository);
    /* A new identity would cancel the pointer to the newer repository. */
    if (rv == 0) rv = successor_read(&root, &successor);
    if (rv == 0 && successor != NULL) return;
    /* An interrupted restore may have taken it already. */
    bool may_take = rv == 0 && repository.cluster != 0 &&
                    (repository.cluster == predecessor ||
                     repository.cluster == client_cluster(folder->link->client));
    if (may_take && ownership_take(cli, &root, &repository) == 0)
        output_note("parley: the repository %s now belongs to the new cluster\n", root.path);
    else
        fprintf(stderr,
                "parley: warning: the new cluster has not taken over the repository %s, because "
                "%s. To continue the backups there, run `parley backup init`\n",
                root.path,
                rv != 0 || may_take ? "of the error above"
                                    : "nothing there proves that its owner has stopped");
}

int ownership_stop_if_lost(const struct backup_folder *folder, const struct repository *repository,
                           unsigned nodes_count)
{
    char time[DATE_TEXT_BYTES];
    struct cli_link *link = folder->link;
    uint64_t cluster = client_cluster(link->client), successor = repository->cluster;
    bool lost;
    if (repository->id == 0 || successor == cluster || !identity_is_restored(successor)) return 0;
    int rv = ownership_is_lost(folder, cluster, &lost);
    if (rv != 0 || !lost) return rv;
    struct backup_progress *progress = task_alloc(link->task, sizeof(*progress));
    (void)!backup_progress_read(link->task, repository->id, progress);
    const json_t *notice = db_json(
        link->task, json_pack("{s:o, s:o}", "superseded", json_sprintf("%016" PRIx64, cluster),
                              "by", json_sprintf("%016" PRIx64, successor)));
    /* One node is enough, because it tells its peers. The service repeats this after a failure. */
    for (unsigned i = 0; i < nodes_count; i++)
        (void)!form_send(link, i, notice, STOP_MS, &(const char *){NULL});
    return cli_fail(EXIT_FAILED,
                    "the repository %s belongs to another cluster (%016" PRIx64
                    "), which has replaced this one, so the nodes stop. They keep their data. The "
                    "new cluster lacks what they accepted after %s, which `parley log dump` can "
                    "read",
                    folder->path, successor,
                    progress->time_ms != 0 ? date_text(progress->time_ms, time) : "the backup");
}
