/* admin/restore/layout.c -- gives a restored cluster the replica count, the preferred regions, the
 * superseded clusters and the revoked certificates of the old one; see restore.h.
 *
 * All of these are in the cluster map, but partition 0 stores the map only once it has been
 * changed. If the map was never changed, the old cluster had no preferred regions, and its replica
 * count is inferred from the members of the Raft groups. */
#include <stdlib.h>
#include <strings.h>

#include "admin/backup/chain.h"
#include "admin/cluster/map.h"
#include "admin/restore/restore.h"
#include "chatd/db/schema.h"
#include "log/base/level.h"
#include "log/stream/row.h"
#include "raft/program/drill.h"
#include "raft/wire/map_txn.h"

enum { REPLICAS_ALL = NODES_MAX };

int restore_parse_replicas(void *field, const char *value, const char **why)
{
    uint64_t *count = field;
    *count = REPLICAS_ALL;
    int rv = strcasecmp(value, "all") == 0 ? 0 : option_number(value, 3, 5, count, why);
    *why = "expected 3, 5 or all";
    return rv == 0 && *count != 4 ? 0 : -1;
}

/* ---- the old cluster ---- */

struct map_piece {
    index_t index;
    struct buf text;
};

static void map_row(void *arg, const struct row *row)
{
    struct map_piece *pieces = arg;
    struct slice stream, key;
    enum row_class class;
    struct attribute_row attribute;
    if (!row_key_split(row->key, &stream, &class, &key) || class != ROW_ATTRIBUTE) return;
    if (!slice_equal(stream, slice_str(CLUSTER_STREAM))) return;
    for (unsigned i = 0; i < MAP_PIECES_MAX; i++) {
        if (!slice_equal(key, map_piece_key(i)) || row->index < pieces[i].index) continue;
        pieces[i].index = row->index;
        pieces[i].text.len = 0;
        if (!(row->flags & ROW_DELETED) && attribute_row_get(row->value, &attribute))
            buf_put(&pieces[i].text, attribute.value.data, attribute.value.len);
    }
}

static int file_fail(const struct restore_job *job, part_t part, const struct backup_link *link,
                     int err)
{
    char path[BACKUP_PATH_BYTES];
    chain_path(path, &job->folder, part, link);
    return folder_fail_salvage(&job->folder, path, err);
}

/* Read the cluster map from the backup of partition 0. If there is none, out->version stays 0. */
static int stored_map_read(const struct restore_job *job, struct identity *out)
{
    char why[256];
    struct map_piece pieces[MAP_PIECES_MAX] = {{0}};
    struct buf text = {0};
    const struct backup_part *chain = &job->backup.parts[0];
    struct chain_reader reader = {
        .folder = &job->folder, .backup = &job->backup, .each_row = map_row, .arg = pieces};
    int rv = 0;
    for (unsigned i = 0; i < chain->links_count && rv == 0; i++) {
        int err = chain_verify(&reader, 0, &chain->links[i]);
        if (err != 0) rv = file_fail(job, 0, &chain->links[i], err);
    }
    for (size_t i = 0; i < MAP_PIECES_MAX; i++) {
        if (text.len == i * VALUE_BYTES_MAX)
            buf_put(&text, pieces[i].text.data, pieces[i].text.len);
        buf_free(&pieces[i].text);
    }
    if (text.len > 0 && identity_parse_map(buf_bytes(&text), out, why, sizeof(why)) != 0)
        memset(out, 0, sizeof(*out));
    buf_free(&text);
    return rv;
}

/* Infer the old cluster's node and replica counts from the Raft configurations in the backup. The
 * other fields of *out are not set. */
static int first_map_infer(const struct restore_job *job, struct identity *out)
{
    const struct backup_folder *folder = &job->folder;
    bool members[IDENTITY_NODE_MAX + 1] = {false};
    unsigned most = 0;
    for (unsigned p = 0; p < job->backup.parts_count; p++) {
        const struct backup_part *chain = &job->backup.parts[p];
        struct backup_reader *file;
        const struct backup_rows *rows;
        if (chain->links_count == 0) continue;
        const struct backup_link *last = &chain->links[chain->links_count - 1];
        int err = chain_open(folder, (part_t)p, last, chain_files_count(last) - 1, &file, &rows);
        if (err != 0) return file_fail(job, (part_t)p, last, err);
        unsigned count = offline_members(rows->facts.configuration, members);
        if (count > most) most = count;
        backup_rows_close(file);
    }
    for (unsigned node = 1; node <= IDENTITY_NODE_MAX; node++)
        out->nodes_count += members[node];
    if (most < out->nodes_count && (most == 3 || most == 5)) out->replicas_count = most;
    return 0;
}

static int old_map_read(const struct restore_job *job, struct identity *out)
{
    for (unsigned i = 0; i < job->nodes_count; i++)
        if (job->nodes[i].identity.version > out->version) *out = job->nodes[i].identity;
    int rv = out->version == 0 ? stored_map_read(job, out) : 0;
    return rv == 0 && out->version == 0 ? first_map_infer(job, out) : rv;
}

/* ---- the new cluster ---- */

static bool has_zone(const struct survey *survey, const char *zone)
{
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const char *own = json_string_value(json_object_get(survey->nodes[i].tree, "zone"));
        if (own != NULL && strcmp(own, zone) == 0) return true;
    }
    return false;
}

static int regions_inherit(struct cli *cli, const struct identity *old, struct resize_regions *out)
{
    struct survey survey;
    int rv = survey_ask(cli, &survey);
    if (rv != 0) return rv;
    for (unsigned i = 0; i < old->lead_zones_count; i++) {
        if (has_zone(&survey, old->lead_zones[i]))
            memcpy(out->lead_zones[out->lead_zones_count++], old->lead_zones[i], ZONE_BYTES);
        else
            output_note(
                "parley: warning: the old cluster preferred leaders in zone \"%s\", but no "
                "node is in it; see `parley cluster regions`\n",
                old->lead_zones[i]);
    }
    if (out->lead_zones_count > 0 || old->lead_zones_count == 0)
        out->round_trip_ms = old->round_trip_ms;
    survey_free(&survey);
    return 0;
}

static int replicas_choose(const struct restore_job *job, const struct identity *old, unsigned *out)
{
    const struct cli *cli = job->cli;
    unsigned wanted = (unsigned)job->options.replicas;
    if (wanted == REPLICAS_ALL && cli->nodes_count > REPLICAS_MAX)
        return cli_fail(EXIT_USAGE, "with more than %d nodes, --replicas must be 3 or 5",
                        REPLICAS_MAX);
    if (wanted == 0 && old->replicas_count <= form_machines_count(cli))
        wanted = old->replicas_count;
    *out = wanted == REPLICAS_ALL ? 0 : wanted;
    return *out != 0 || cli->nodes_count == old->nodes_count ? 0 : form_check_nodes(cli);
}

/* A certificate stays revoked if any source says so, including those after the backup. */
static void revoked_inherit(struct restore_job *job, const struct identity *old,
                            struct denylist *out)
{
    denylist_merge(out, &old->revoked);
    for (struct revocations *each = &job->revocations; each != NULL; each = each->next) {
        const struct revocation *one = revocations_find(
            each, REVOKED_CERTIFICATES, slice_str(CLUSTER_STREAM), slice_str(""), false);
        if (one == NULL) continue;
        json_t *list = json_loadb((const char *)one->bytes.data, one->bytes.len, 0, NULL);
        if (!denylist_parse(list, out))
            output_note("parley: warning: the list of revoked certificates is damaged\n");
        json_decref(list);
    }
}

int restore_layout_plan(struct restore_job *job, struct form_data *out)
{
    struct identity *old = mem_zero(sizeof(*old));
    bool single = job->cli->nodes_count == 1;
    bool may_inherit =
        job->backup.level >= DENYLIST_LEVEL ||
        (identity_is_restored(job->backup.cluster) && job->backup.level >= LEVEL_SUPERSEDE);
    int rv = !single || may_inherit ? old_map_read(job, old) : 0;
    if (!drill_is_active()) {
        out->supersedes = supersedes_of(old);
        supersedes_add(&out->supersedes, job->backup.cluster);
        revoked_inherit(job, old, &out->revoked);
    }
    if (rv == 0 && !job->succession.is_copy && job->cli->nodes_count < old->nodes_count)
        output_note(
            "parley: warning: the old cluster had %u nodes, but --nodes lists only %u; "
            "`parley cluster add` can add more later\n",
            old->nodes_count, job->cli->nodes_count);
    if (single) memset(old, 0, sizeof(*old));
    if (rv == 0) rv = replicas_choose(job, old, &out->shape.replicas);
    if (rv == 0) rv = regions_inherit(job->cli, old, &out->regions);
    free(old);
    return rv;
}

int restore_layout_save(struct restore_job *job)
{
    struct survey survey;
    json_t *map = NULL;
    int rv = survey_ask(job->cli, &survey);
    if (rv != 0) return rv;
    bool has_regions = survey.map.lead_zones_count > 0 || survey.map.round_trip_ms > 0;
    bool supersedes = supersedes_of(&survey.map).count > 0;
    int err = has_regions || supersedes ? map_read(&job->link, &survey, &map) : 0;
    if (err != 0)
        rv = cli_fail(EXIT_FAILED, "cannot read the cluster map: %s; run the same command again",
                      err_text(err));
    else if (survey_version(map) == 1)
        rv = map_write(job->cli, &job->link, map,
                       has_regions ? "cluster.regions" : "cluster.supersede", "");
    json_decref(map);
    survey_free(&survey);
    return rv;
}
