/* admin/cluster/gaps.c -- see gaps.h. */
#include "admin/cluster/gaps.h"

#include "admin/cli/output.h"
#include "admin/cluster/backup_report.h"
#include "chatd/health/records.h"
#include "chatd/proto/json.h"
#include "raft/client/layout.h"
#include "raft/program/device.h"
#include "raft/program/drill.h"

enum { LOSS_MS_MAX = 60 * 1000 };

static void add_gap(json_t *gaps, const char *name, const char *summary, json_t *advice)
{
    if (advice != NULL)
        json_array_append_new(
            gaps, json_pack("{s:s, s:s, s:o}", "name", name, "summary", summary, "advice", advice));
}

/* Each function below returns advice, or NULL if the cluster lacks nothing. */

static json_t *check_backup(const json_t *backups)
{
    const char *advice = "there is no backup: see `parley backup init --help`";
    bool is_off_site = false;
    for (size_t i = 0; i < json_array_size(backups); i++) {
        const json_t *backup = json_array_get(backups, i);
        if (json_object_get(backup, BACKUP_REPLACED_BY) != NULL) continue;
        is_off_site |= health_flag(backup, "off_site");
        if (!is_off_site)
            advice =
                "the backups are on the cluster's own machines: move them to a bucket or a network "
                "mount";
        if (!health_flag(backup, "off_site")) continue;
        if (health_number(backup, "loss_ms") > LOSS_MS_MAX)
            advice =
                "the backup is more than a minute old: check that parley-backup-continuous runs";
        else if (health_number(backup, "uploads_omitted") > 0 ||
                 health_flag(backup, "cold_omitted"))
            advice = "the backup leaves out S3 objects: run `parley backup` to see why";
        else
            return NULL;
    }
    return json_string(advice);
}

static bool share_machine(const struct health_facts *facts, uint8_t a, uint8_t b)
{
    const struct identity_node *first = identity_find(facts->map, a),
                               *second = identity_find(facts->map, b);
    return a == b ||
           (first != NULL && second != NULL &&
            layout_same_machine(first->client.host, second->client.host)) ||
           device_same_machine(json_member_text(facts->by_number[a], "disk_id"),
                               json_member_text(facts->by_number[b], "disk_id"));
}

static bool survives_a_machine(const struct health_facts *facts, const struct replicas *row)
{
    for (unsigned lost = 0; lost < row->count; lost++) {
        unsigned left = 0;
        for (unsigned i = 0; i < row->count; i++)
            left += !share_machine(facts, row->at[i].node, row->at[lost].node);
        if (2 * left <= row->count) return false;
    }
    return true;
}

static struct slice host_of(const json_t *front_end)
{
    struct slice name = json_member_slice(front_end, "name");
    return slice_split(&name, ':');
}

static json_t *check_redundancy(const struct health_facts *facts)
{
    for (unsigned i = 0; i < facts->map->parts_count; i++)
        if (!survives_a_machine(facts, &facts->map->placement.parts[i]))
            return json_string(
                "one failed machine would stop the cluster: run nodes on three machines");
    for (size_t i = 1; i < json_array_size(facts->front_ends); i++)
        if (!slice_equal(host_of(json_array_get(facts->front_ends, i)),
                         host_of(json_array_get(facts->front_ends, 0))))
            return NULL;
    return json_string("one failed machine would stop the chat: run front-ends on two machines");
}

static json_t *check_alerts(const struct health_facts *facts)
{
    bool announces = false, mails = false;
    for (size_t i = 0; i < json_array_size(facts->front_ends); i++) {
        const json_t *front = json_array_get(facts->front_ends, i);
        announces |= !health_flag(front, "quiet");
        mails |= !health_flag(front, "quiet") && health_flag(front, "mail");
    }
    /* With health-messages = off, the operator relies on other monitoring. */
    if (!announces || (mails && json_object_get(facts->trials, TRIAL_ALERT) != NULL)) return NULL;
    return json_sprintf(
        "%s: see \"Get notified of problems\" in the manual",
        mails ? "no alert has been emailed yet" : "without email, nobody hears of an outage");
}

static json_t *check_site(const struct health_facts *facts)
{
    const json_t *failed = NULL;
    for (size_t i = 0; i < json_array_size(facts->front_ends); i++) {
        const json_t *site = json_object_get(json_array_get(facts->front_ends, i), "site");
        if (site != NULL && json_member_slice(site, "error").len == 0) return NULL;
        if (site != NULL) failed = site;
    }
    if (failed == NULL)
        return json_string(
            "no front-end has tried the public name, which is its first origin if that uses https");
    return json_sprintf("no front-end can reach %s, so it is unknown whether users can: %s",
                        json_member_text(failed, "origin"), json_member_text(failed, "error"));
}

json_t *gaps_find(const struct health_facts *facts, const json_t *backups)
{
    json_t *gaps = json_array();
    if (drill_is_active()) return gaps;
    add_gap(gaps, "backup", "not backed up", check_backup(backups));
    add_gap(gaps, "redundancy", "not redundant", check_redundancy(facts));
    add_gap(gaps, "alerts", "alerts untested", check_alerts(facts));
    add_gap(gaps, "site", "site untested", check_site(facts));
    return gaps;
}

void gaps_print(const json_t *gaps)
{
    for (size_t i = 0; i < json_array_size(gaps); i++) {
        printf("note: ");
        output_escaped(json_member_slice(json_array_get(gaps, i), "advice"));
        putchar('\n');
    }
    printf("healthy");
    for (size_t i = 0; i < json_array_size(gaps); i++)
        printf(", %s%s", i == 0 ? "but " : "",
               json_member_text(json_array_get(gaps, i), "summary"));
    putchar('\n');
}
