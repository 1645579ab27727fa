/* admin/cluster/conditions.c -- see conditions.h.
 *
 * This code ignores errors from storing a health report, because the command's own result matters
 * more. If the cluster is unreachable, the operator notices that without a report. */
#include "admin/cluster/conditions.h"

#include <openssl/x509.h>
#include <unistd.h>

#include "chatd/health/records.h"
#include "chatd/proto/json.h"

enum { TEXT_BYTES_MAX = 1200, REPORT_MS = 3000, DAY_MS = 24 * 3600 * 1000 };

void conditions_of_survey(const struct survey *survey, struct health_facts *out)
{
    struct timespec now;
    CHECK(clock_gettime(CLOCK_REALTIME, &now) == 0);
    *out = (struct health_facts){.now_ms = (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000,
                                 .nodes_count = survey->cli->nodes_count};
    for (unsigned i = 0; i < out->nodes_count; i++)
        out->nodes[i] = (struct health_node){survey_node(survey, i), survey->nodes[i].tree};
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

void conditions_read_stored(const struct cli *cli, struct cli_link *link,
                            struct health_facts *facts)
{
    link->task->deadline_ms = SURVEY_ASK_MS;
    health_read_stored(link->task, facts);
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
                  one_line(task, run->advice), "text", one_line(task, run->failure));
    return record_write(task, RECORD_JOB, name, db_json(task, record));
}

int conditions_report_failure(struct cli_link *link, const char *kind, const char *where, int rv)
{
    struct slice text = slice_str(cli_last_failure());
    if (text.len > TEXT_BYTES_MAX) text.len = TEXT_BYTES_MAX;
    link->task->deadline_ms = REPORT_MS;
    (void)!health_report(link->task, kind,
                         json_pack("{s:o, s:o}", "where", json_of_text(slice_str(where)), "text",
                                   json_of_text(text)));
    return rv;
}

void conditions_clear(struct cli_link *link, const char *kind)
{
    (void)!health_report_clear(link->task, kind);
}

int conditions_report_job(struct cli *cli, const char *kind, int rv)
{
    if (cli->link == NULL || cli->link->client == NULL || rv == EXIT_NO_NODE) return rv;
    if (rv == 0) conditions_clear(cli->link, kind);
    /* Do not store EXIT_UNHEALTHY, because cluster health is reported separately. Store nothing if
     * stderr is a terminal, because the operator has already seen the error. */
    if (rv == 0 || rv == EXIT_UNHEALTHY || isatty(fileno(stderr))) return rv;
    return conditions_report_failure(cli->link, kind, "", rv);
}

bool conditions_reported(struct cli_link *link, const char *kind, const char *where)
{
    json_t *report;
    struct slice rest;
    return health_report_read(link->task, kind, &report) == 0 &&
           slice_after(json_member_slice(report, "where"), where, &rest) &&
           (rest.len == 0 || slice_starts(rest, "/"));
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
        survey_free(&cluster);
    }
    survey_free(&newcomer);
    return rv;
}
