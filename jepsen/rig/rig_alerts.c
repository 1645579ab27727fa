/* jepsen/rig/rig_alerts.c -- runs a real Prometheus on the clients' network to monitor the test
 * cluster.
 *
 * Faults last only seconds, but the alert rules wait for minutes. So this file removes the rules'
 * `for` clauses, and turns each range of N minutes into N seconds. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/rig/rig_impl.h"

enum { UP_MS = 60000, POLL_MS = 50 };

static void rules_write(FILE *rules, FILE *out)
{
    char *line = NULL;
    size_t room = 0;
    while (getline(&line, &room, rules) > 0) {
        if (strncmp(line + strspn(line, " "), "for:", 4) == 0) continue;
        for (char *at = line; (at = strstr(at, "m]")) != NULL;)
            *at = 's';
        fputs(line, out);
    }
    free(line);
}

static void job_write(const struct rig *rig, const char *job, procs_t set, FILE *out)
{
    fprintf(out, "  - job_name: %s\n    static_configs:\n      - targets:\n", job);
    for (unsigned who = 0; who < rig_procs(rig); who++) {
        struct env_address ops = rig_port(rig, who, RIG_PORT_OPS);
        if (set >> who & 1) fprintf(out, "          - %s:%u\n", ops.host, ops.port);
    }
}

static void config_write(const struct rig *rig, FILE *out)
{
    fputs(
        "global: { scrape_interval: 1s, evaluation_interval: 500ms }\n"
        "rule_files: [alerts.yml]\nscrape_configs:\n",
        out);
    job_write(rig, "parley-logd", rig_all_nodes(rig), out);
    job_write(rig, "parley-chatd", rig_all_fronts(rig), out);
}

/* Write the alert rules or, if `rules` is NULL, the configuration. Sets errno on failure. */
static bool file_write(const struct rig *rig, const char *name, FILE *rules)
{
    char path[RIG_PATH_BYTES];
    snprintf(path, sizeof(path), "%s/%s", rig->dir, name);
    FILE *out = fopen(path, "we");
    if (out == NULL) return false;
    if (rules != NULL)
        rules_write(rules, out);
    else
        config_write(rig, out);
    return fclose(out) == 0;
}

static int prometheus_start(struct rig *rig, struct env_address at, char why[RIG_WHY_BYTES])
{
    char config[RIG_PATH_BYTES], data[RIG_PATH_BYTES], listen[128], log[RIG_PATH_BYTES];
    snprintf(config, sizeof(config), "--config.file=%s/prometheus.yml", rig->dir);
    snprintf(data, sizeof(data), "--storage.tsdb.path=%s/prometheus", rig->dir);
    snprintf(listen, sizeof(listen), "--web.listen-address=%s:%u", at.host, at.port);
    snprintf(log, sizeof(log), "%s/prometheus.log", rig->dir);
    char *argv[] = {"/usr/bin/env", "prometheus", config, data, listen, NULL};
    struct proc_start start = {.argv = argv, .log = log, .net_fd = -1, .in_fd = -1};
    int err = proc_start(rig->keeper, &start, &rig->prometheus);
    for (int ms = 0; err == 0 && !proc_listens(&rig->prometheus, at); ms += POLL_MS)
        if (ms > UP_MS || proc_ended(&rig->prometheus, POLL_MS)) err = ERR_IO;
    if (err == 0) return 0;
    char line[RIG_WHY_BYTES / 2];
    rig_last_line(log, line);
    snprintf(why, RIG_WHY_BYTES, "cannot start Prometheus: %s", line);
    return err;
}

int rig_alerts_start(struct rig *rig, const char *rules_path, struct env_address *at,
                     char why[RIG_WHY_BYTES])
{
    FILE *rules = fopen(rules_path, "re");
    bool written = rules != NULL && file_write(rig, "alerts.yml", rules) &&
                   file_write(rig, "prometheus.yml", NULL);
    if (!written) snprintf(why, RIG_WHY_BYTES, "%.200s: %s", rules_path, strerror(errno));
    if (rules != NULL) fclose(rules);
    if (!written) return ERR_INVAL;
    *at = rig_port(rig, rig_procs(rig), RIG_PORT_OPS);
    return prometheus_start(rig, *at, why);
}
