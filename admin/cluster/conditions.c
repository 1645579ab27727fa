/* admin/cluster/conditions.c -- see conditions.h.
 *
 * This code ignores errors from storing a health report, because the command's own result matters
 * more. If the cluster is unreachable, the operator notices that without a report. */
#include "admin/cluster/conditions.h"

#include <limits.h>
#include <openssl/x509.h>
#include <unistd.h>

#include "admin/cluster/certs/revoke.h"
#include "admin/cluster/health.h"
#include "chatd/health/records.h"
#include "chatd/proto/json.h"
#include "log/base/escape.h"

enum { TEXT_BYTES_MAX = 1200, REPORT_MS = 3000, DAY_MS = 24 * 3600 * 1000 };
enum { SESSION_POLLS = 4, SESSION_PAUSE_MS = 500 };

void conditions_of_survey(const struct survey *survey, struct health_facts *out)
{
    struct timespec now;
    CHECK(clock_gettime(CLOCK_REALTIME, &now) == 0);
    health_of_survey(survey, out);
    out->now_ms = (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Return the operator certificate's name and expiration time, or NULL if TLS is off. */
static json_t *operator_json(const struct cli *cli)
{
    char name[CERT_TEXT_BYTES], why[CERT_WHY_BYTES];
    STACK_OF(X509) *chain;
    if (cli->tls.mode == TLS_OFF || cert_read(cli->tls.cert, &chain, why) != 0) return NULL;
    cert_text(sk_X509_value(chain, 0), name);
    json_t *report = json_pack("{s:o, s:I}", "name", json_of_text(slice_str(name)), "until_ms",
                               (json_int_t)cert_until_ms(sk_X509_value(chain, 0)));
    sk_X509_pop_free(chain, X509_free);
    return report;
}

static void note_finding(void *found, const struct finding *finding)
{
    (void)finding;
    *(bool *)found = true;
}

static bool lacks_front_ends(const struct health_facts *facts)
{
    bool found = false;
    condition_check(facts, CONDITION_NO_FRONT_END, note_finding, &found);
    if (json_array_size(facts->front_ends) == 0)
        condition_check(facts, CONDITION_SITE_DOWN, note_finding, &found);
    return found;
}

void conditions_read_stored(const struct cli *cli, struct cli_link *link,
                            struct health_facts *facts)
{
    link->task->deadline_ms = SURVEY_ASK_MS;
    health_read_stored(link->task, facts);
    /* A newly elected leader needs a moment to learn of the front-ends. */
    for (unsigned i = 0; i < SESSION_POLLS && lacks_front_ends(facts); i++) {
        cli_sleep(link, SESSION_PAUSE_MS);
        health_read_stored(link->task, facts);
    }
    json_t *own = db_json(link->task, operator_json(cli));
    const json_t *reported = json_object_get(facts->reports, REPORT_OPERATOR);
    if (own == NULL || facts->reports == NULL) return;
    /* Choose between the local operator certificate and the one that the last backup reported. Use
     * whichever expires first. If they have the same name, use the local certificate, because it
     * may have been renewed since that backup. */
    if (reported == NULL || survey_same(own, reported, "name") ||
        health_number(own, "until_ms") < health_number(reported, "until_ms"))
        json_object_set(facts->reports, REPORT_OPERATOR, own);
}

/* ---- reports ---- */

/* Join the lines of `text`, and shorten it. */
static json_t *one_line(struct task *task, const char *text)
{
    struct buf *line = task_buf(task);
    for (; *text != '\0' && line->len < TEXT_BYTES_MAX; text++) {
        if ((uint8_t)*text >= ' ')
            buf_u8(line, (uint8_t)*text);
        else if (line->len > 0 && (uint8_t)text[1] >= ' ')
            buf_str(line, *text == '\n' ? "; " : " ");
    }
    if (*text != '\0') buf_str(line, "...");
    return json_of_text(task_copy(task, buf_bytes(line)));
}

int conditions_record_run(struct task *task, const char *name, const struct job_run *run)
{
    json_int_t time_ms = health_clock_ms(health_read_nodes(task));
    json_t *record =
        json_pack("{s:I, s:o, s:o, s:o, s:o}", "time_ms", time_ms, "every_ms",
                  json_of_uint(run->every_s * 1000), "cluster",
                  json_of_uint(run->survives_restore ? 0 : client_cluster(task->client)), "advice",
                  one_line(task, run->advice), "text",
                  one_line(task, run->failure != NULL ? run->failure : ""));
    return record_write(task, RECORD_JOB, name, db_json(task, record));
}

static json_t *host_name(struct task *task)
{
    char host[HOST_NAME_MAX + 1] = "";
    (void)gethostname(host, HOST_NAME_MAX);
    return db_json(task, json_of_text(slice_str(host)));
}

int conditions_report_failure(struct cli_link *link, const char *kind, const char *where, int rv)
{
    link->task->deadline_ms = REPORT_MS;
    (void)!health_report(
        link->task, kind,
        json_pack("{s:o, s:O, s:o}", "where", json_of_text(slice_str(where)), "host",
                  host_name(link->task), "text", one_line(link->task, cli_last_failure())));
    return rv;
}

void conditions_clear(struct cli_link *link, const char *kind)
{
    (void)!health_report_clear(link->task, kind);
}

/* Whether the job failed on another machine during the last period and a half. If each machine has
 * its own backups, a success here must not hide that failure. */
static bool fails_elsewhere(struct task *task, const char *kind, uint64_t every_s)
{
    json_t *report;
    return health_report_read(task, kind, &report) == 0 &&
           json_object_get(report, "host") != NULL &&
           !json_equal(json_object_get(report, "host"), host_name(task)) &&
           imaxabs(env_wall_ms(task->env) - health_number(report, "time_ms")) <
               (int64_t)every_s * 1500;
}

void conditions_record_scheduled(struct task *task, const char *kind, uint64_t every_s)
{
    const char *name =
        strcmp(kind, REPORT_BACKUP_FAILED) == 0 ? kind : task_format(task, "backup-%s", kind).data;
    struct slice advice = task_format(
        task, "It last ran on %s. Check it there with `systemctl status 'parley-backup*'`",
        json_string_value(host_name(task)));
    uint32_t deadline_ms = task->deadline_ms;
    task->deadline_ms = REPORT_MS;
    (void)!conditions_record_run(task, name,
                                 &(struct job_run){every_s, advice.data, .survives_restore = true});
    task->deadline_ms = deadline_ms;
}

int conditions_report_job(struct cli *cli, const char *kind, uint64_t every_s, int rv)
{
    /* Do not store EXIT_UNHEALTHY, because cluster health is reported separately. */
    if (cli->link == NULL || cli->link->client == NULL || rv == EXIT_NO_NODE ||
        rv == EXIT_UNHEALTHY)
        return rv;
    if (rv == 0 && !fails_elsewhere(cli->link->task, kind, every_s))
        conditions_clear(cli->link, kind);
    /* Store no failure if stderr is a terminal, because the operator has already seen it. */
    return rv == 0 || isatty(fileno(stderr)) ? rv
                                             : conditions_report_failure(cli->link, kind, "", rv);
}

static void print_warning(void *arg, const struct finding *finding)
{
    struct buf *text = task_buf(arg);
    escape_text(slice_str(finding->sentence), text);
    fprintf(stderr, "parley: %.*s\n", (int)text->len, (const char *)text->data);
}

void conditions_warn_of_leftovers(struct task *task, bool buckets)
{
    task->deadline_ms = REPORT_MS;
    const struct health_facts *facts = health_read(task);
    condition_check(facts, CONDITION_SEARCH_LEFTOVER, print_warning, task);
    if (buckets) condition_check(facts, CONDITION_BUCKET_LEFTOVER, print_warning, task);
}

bool conditions_reported(struct cli_link *link, const char *kind, const char *where)
{
    json_t *report;
    struct slice rest;
    return health_report_read(link->task, kind, &report) == 0 &&
           slice_after(json_member_slice(report, "where"), where, &rest) &&
           (rest.len == 0 || slice_starts(rest, "/"));
}

bool conditions_reported_elsewhere(struct cli_link *link, const char *kind)
{
    return fails_elsewhere(link->task, kind, DAY_MS / 1000);
}

void conditions_report_operator(struct cli *cli)
{
    struct task *task = cli->link->task;
    json_t *own = db_json(task, operator_json(cli)), *known;
    if (own == NULL || health_report_read(task, REPORT_OPERATOR, &known) != 0) return;
    if (!survey_same(own, known, "until_ms") ||
        env_wall_ms(task->env) - health_number(known, "time_ms") > DAY_MS)
        (void)!health_report(task, REPORT_OPERATOR, json_incref(own));
}

/* ---- new nodes ---- */

static int compare_settings(const json_t *member, const json_t *newcomer, const char *address)
{
    const json_t *bucket = json_object_get(json_object_get(member, "cold"), "bucket");
    const json_t *own_bucket = json_object_get(newcomer, "cold_bucket");
    const json_t *own_key = json_object_get(json_object_get(newcomer, "data_keys"), "current");
    if (json_is_true(json_object_get(json_object_get(member, "data_keys"), "active")) &&
        json_is_null(own_key))
        return cli_fail(EXIT_FAILED,
                        "nothing was done: the cluster is encrypted at rest, but the node at %s "
                        "is not. Set data-key in its logd.ini, and restart it",
                        address);
    if (json_is_string(bucket) && own_bucket != NULL && !json_equal(bucket, own_bucket))
        return cli_fail(EXIT_FAILED,
                        "nothing was done: the node at %s could not read cold history. Set "
                        "cold-bucket = %s in its logd.ini, and restart it",
                        address, json_string_value(bucket));
    return 0;
}

int conditions_check_new_node(const struct cli *cli, const struct env_address *at)
{
    struct cli members = *cli, alone = *cli;
    struct survey cluster, newcomer;
    alone.nodes[0] = *at;
    alone.nodes_count = 1;
    int rv = survey_ask(&alone, &newcomer);
    if (rv != 0) return rv;
    const json_t *status = newcomer.nodes[0].tree;
    if (json_is_null(json_object_get(status, "cluster")) &&
        (rv = survey_make(&members, &cluster)) == 0) {
        rv = compare_settings(survey_newest(&cluster), status, ADDRESS_TEXT(at));
        if (rv == 0) rv = revoke_check_node(status, &cluster.map.revoked);
        survey_free(&cluster);
    }
    survey_free(&newcomer);
    return rv;
}
