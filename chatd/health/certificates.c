/* chatd/health/certificates.c -- lists the cluster's certificates and their expiry; see facts.h. */
#include "chatd/health/facts.h"
#include "chatd/proto/json.h"
#include "raft/program/cert_watch.h"

enum { DAY_MS = 24 * 3600 * 1000 };

static void add_certificate(json_t *list, json_t *holder, const char *setting, int64_t from_ms,
                            int64_t until_ms)
{
    if (until_ms == 0) {
        json_decref(holder);
        return;
    }
    json_array_append_new(list, json_pack("{s:o, s:s, s:I, s:I}", "holder", holder, "setting",
                                          setting, "until_ms", (json_int_t)until_ms, "warn_ms",
                                          (json_int_t)cert_warn_from_ms(from_ms, until_ms)));
}

json_t *health_certificates(const struct health_facts *facts)
{
    json_t *list = json_array();
    for (const struct health_node *node = facts->nodes; node < facts->nodes + facts->nodes_count;
         node++) {
        int64_t until_ms = health_number(node->status, "cert_until_ms");
        add_certificate(list, json_sprintf("node %u", node->number), "cluster-cert", 0, until_ms);
    }
    for (size_t i = 0; i < json_array_size(facts->front_ends); i++) {
        const json_t *front = json_array_get(facts->front_ends, i);
        const char *name = json_member_text(front, "name");
        add_certificate(list, json_sprintf("front-end %s", name), "cluster-cert", 0,
                        health_number(front, "cluster_until_ms"));
        add_certificate(list, json_sprintf("front-end %s", name), "tls-cert",
                        health_number(front, "tls_from_ms"), health_number(front, "tls_until_ms"));
    }
    const json_t *own = json_object_get(facts->reports, REPORT_OPERATOR);
    add_certificate(list, json_string(json_member_text(own, "name")), "cluster-cert", 0,
                    health_number(own, "until_ms"));
    return list;
}
