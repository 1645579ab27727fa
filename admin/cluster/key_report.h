/* admin/cluster/key_report.h -- which data keys the nodes and the running front-ends use.
 *
 * Nodes report this in their status, and front-ends through the cluster (chatd/search/rekey.h).
 * Owns: the front-ends' reports. Borrows: the survey. Tests: at_rest_test, status_test. */
#ifndef ADMIN_CLUSTER_KEY_REPORT_H_
#define ADMIN_CLUSTER_KEY_REPORT_H_

#include "admin/cli/survey.h"
#include "log/crypt/data_keys.h"

enum { KEY_REPORT_WHY_BYTES = 256 };

struct key_report {
    const struct survey *survey;
    json_t *front_ends; /* An array. NULL: they could not be listed. */
};

/* Asks the cluster for its front-ends, on a loop of its own. */
void key_report_make(const struct survey *survey, struct key_report *out);
void key_report_free(struct key_report *report);

/* Whether everybody has answered, and the key is loaded somewhere but used nowhere. If not, why
 * gives the reason. */
bool key_report_deletable(const struct key_report *report, const char *id,
                          char why[KEY_REPORT_WHY_BYTES]);

/* For `parley status`. */
bool key_report_front_ends_healthy(const struct key_report *report); /* None rejected its keys. */
void key_report_print(const struct key_report *report);
json_t *key_report_json(const struct key_report *report);

#endif /* ADMIN_CLUSTER_KEY_REPORT_H_ */
