/* admin/cluster/key_report.c -- see key_report.h. */
#include "admin/cluster/key_report.h"

#include "admin/cli/size_text.h"
#include "admin/cluster/health.h"
#include "chatd/db/cluster.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

/* ---- the front-ends ---- */

static json_t *list_front_ends(struct cli *cli)
{
    struct cli_link link;
    if (cli_open(cli, &link, false) != 0) return NULL;
    link.task->deadline_ms = SURVEY_ASK_MS;
    json_t *all = json_incref(db_sessions(link.task, slice_str(INDEX_STREAM)));
    cli_close(&link);
    return all;
}

void key_report_make(const struct survey *survey, struct key_report *out)
{
    struct part_view views[PARTITIONS_MAX];
    unsigned count = health_of_partitions(survey, views);
    bool supported = false;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        supported |= json_object_get(survey->nodes[i].tree, "data_keys") != NULL;
    /* List the front-ends only if INDEX_STREAM's partition has a leader. Otherwise the request
     * would just time out. */
    bool led = count > 0 && views[partition_of(slice_str(INDEX_STREAM), count)].leader != 0;
    *out = (struct key_report){survey, supported && led ? list_front_ends(survey->cli) : NULL};
}

void key_report_free(struct key_report *report)
{
    json_decref(report->front_ends);
}

/* ---- key usage of one node or front-end ---- */

struct holder {
    char name[96];
    bool down;
    /* The node is not a cluster member, so it has not opened its files and cannot say which keys
     * they use. */
    bool uncounted;
    const json_t *keys; /* An array of the keys that the process has loaded. */
    /* The id of the key for new data, or empty if new data is not encrypted. */
    const char *current;
    const char *error;        /* Why a front-end cannot rewrite its search index, or empty. */
    const char *reload_error; /* Why the process rejected its key file, or empty. */
    uint64_t plain_bytes, old_bytes;
};

static size_t holders_count(const struct key_report *report)
{
    return report->survey->cli->nodes_count + json_array_size(report->front_ends);
}

/* Return the key usage of the process at index `place`. The nodes are numbered first, followed by
 * the front-ends. */
static struct holder holder_at(const struct key_report *report, size_t place)
{
    size_t nodes_count = report->survey->cli->nodes_count, k;
    json_t *key, *tree = place < nodes_count
                             ? report->survey->nodes[place].tree
                             : json_array_get(report->front_ends, place - nodes_count);
    json_t *usage = json_object_get(tree, "data_keys");
    struct holder holder = {.down = tree == NULL,
                            .uncounted = tree != NULL && place < nodes_count &&
                                         report->survey->nodes[place].cluster == 0,
                            .keys = json_object_get(usage, "keys"),
                            .current = json_member_text(usage, "current"),
                            .error = place < nodes_count ? "" : json_member_text(tree, "error"),
                            .reload_error = json_member_text(usage, "reload_error"),
                            .plain_bytes = survey_number(usage, "plain_bytes")};
    if (place < nodes_count)
        snprintf(holder.name, sizeof(holder.name), "node %u",
                 survey_node(report->survey, (unsigned)place));
    else
        snprintf(holder.name, sizeof(holder.name), "front-end %s", json_member_text(tree, "name"));
    json_array_foreach(holder.keys, k, key)
    {
        if (strcmp(json_member_text(key, "id"), holder.current) != 0)
            holder.old_bytes += survey_number(key, "bytes");
    }
    return holder;
}

static const json_t *holder_key(const struct holder *holder, const char *id)
{
    size_t k;
    json_t *key;
    json_array_foreach(holder->keys, k, key)
    {
        if (strcmp(json_member_text(key, "id"), id) == 0) return key;
    }
    return NULL;
}

/* ---- keys that can be deleted ---- */

bool key_report_deletable(const struct key_report *report, const char *id,
                          char why[KEY_REPORT_WHY_BYTES])
{
    bool loaded = false;
    for (size_t i = 0; i < holders_count(report); i++) {
        struct holder holder = holder_at(report, i);
        const json_t *key = holder_key(&holder, id);
        loaded |= key != NULL;
        if (holder.down)
            snprintf(why, KEY_REPORT_WHY_BYTES, "%s is not responding, and may need it",
                     holder.name);
        else if (holder.uncounted)
            snprintf(why, KEY_REPORT_WHY_BYTES,
                     "%s is not a member of the cluster now, and its files may need it",
                     holder.name);
        else if (strcmp(holder.current, id) == 0)
            snprintf(why, KEY_REPORT_WHY_BYTES,
                     "%s still encrypts new data with it; reload it with a new first key",
                     holder.name);
        else if (survey_number(key, "bytes") > 0)
            snprintf(why, KEY_REPORT_WHY_BYTES, "%s still has %s under it", holder.name,
                     SIZE_TEXT(survey_number(key, "bytes")));
        else
            continue;
        return false;
    }
    snprintf(why, KEY_REPORT_WHY_BYTES, "%s",
             report->front_ends == NULL ? "the front-ends cannot be listed"
                                        : "no node or running front-end of this cluster has it");
    return loaded && report->front_ends != NULL;
}

/* Return the ids of the deletable keys, as the member names of a JSON object. Several processes may
 * have the same key, and an object removes the duplicates. */
static json_t *deletable_keys(const struct key_report *report)
{
    char why[KEY_REPORT_WHY_BYTES];
    json_t *ids = json_object(), *key;
    for (size_t i = 0, k; i < holders_count(report); i++) {
        struct holder holder = holder_at(report, i);
        json_array_foreach(holder.keys, k, key)
        {
            const char *id = json_member_text(key, "id");
            if (json_object_get(ids, id) == NULL && key_report_deletable(report, id, why))
                json_object_set_new(ids, id, json_true());
        }
    }
    return ids;
}

/* ---- output ---- */

static void holder_print(const struct holder *holder)
{
    size_t k;
    json_t *key;
    struct buf line = {0};
    bool on = holder->current[0] != '\0';
    buf_printf(&line, "  %s: %s%s", holder->name,
               holder->down ? "unknown"
               : on         ? "key "
                            : "off",
               holder->current);
    if (holder->uncounted) buf_str(&line, "; not a member, so its files are not counted");
    if (on && holder->plain_bytes > 0)
        buf_printf(&line, "; %s not encrypted yet", SIZE_TEXT(holder->plain_bytes));
    json_array_foreach(holder->keys, k, key)
    {
        const char *id = json_member_text(key, "id");
        if (strcmp(id, holder->current) != 0 && survey_number(key, "bytes") > 0)
            buf_printf(&line, "; %s still under old key %s", SIZE_TEXT(survey_number(key, "bytes")),
                       id);
    }
    if (holder->error[0] != '\0')
        buf_printf(&line, "; cannot rewrite its search index: %s", holder->error);
    if (holder->reload_error[0] != '\0')
        buf_printf(&line, "; cannot restart until its key file is fixed: %s", holder->reload_error);
    output_escaped(buf_bytes(&line));
    output_text("\n");
    buf_free(&line);
}

void key_report_print(const struct key_report *report)
{
    bool any = false, down = false;
    for (size_t i = 0; i < holders_count(report); i++) {
        struct holder holder = holder_at(report, i);
        any |= json_array_size(holder.keys) > 0 || holder.reload_error[0] != '\0';
        down |= holder.down;
    }
    if (!any) {
        output_text("encryption at rest: off%s\n", down ? " on the nodes that respond" : "");
        return;
    }
    output_text("encryption at rest:\n");
    for (size_t i = 0; i < holders_count(report); i++) {
        struct holder holder = holder_at(report, i);
        holder_print(&holder);
    }
    if (report->front_ends == NULL) output_text("  front-ends: unknown\n");
    const char *id;
    json_t *ids = deletable_keys(report), *unused;
    json_object_foreach(ids, id, unused)
    {
        output_text(
            "  key %.8s is no longer in use; delete it with `parley data-key remove FILE %.8s`\n",
            id, id);
    }
    json_decref(ids);
}

json_t *key_report_json(const struct key_report *report)
{
    const char *id;
    uint64_t plain_bytes = 0, old_bytes = 0;
    bool complete = report->front_ends != NULL;
    for (size_t i = 0; i < holders_count(report); i++) {
        struct holder holder = holder_at(report, i);
        plain_bytes += holder.plain_bytes;
        old_bytes += holder.old_bytes;
        complete &= holder.keys != NULL && !holder.uncounted;
    }
    json_t *list = json_array(), *ids = deletable_keys(report), *unused;
    json_object_foreach(ids, id, unused)
    {
        json_array_append_new(list, json_string(id));
    }
    json_decref(ids);
    return json_pack("{s:b, s:o, s:o, s:o, s:O?}", "complete", complete, "plain_bytes",
                     json_of_uint(plain_bytes), "old_key_bytes", json_of_uint(old_bytes),
                     "deletable_keys", list, "front_ends", report->front_ends);
}
