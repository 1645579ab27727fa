/* admin/cluster/key_report.h -- which data keys the nodes and the running front-ends use.
 *
 * Nodes list their keys in their status reports. Front-ends publish their keys through the cluster
 * (see chatd/search/rekey.h).
 * Owns: the front-ends' reports. Borrows: `survey`. Tests: at_rest_test, status_test. */
#ifndef ADMIN_CLUSTER_KEY_REPORT_H_
#define ADMIN_CLUSTER_KEY_REPORT_H_

#include "admin/cli/survey.h"
#include "log/crypt/data_keys.h"

enum { KEY_REPORT_WHY_BYTES = 256 };

struct key_report {
    const struct survey *survey;
    /* An array of the front-ends' reports, or NULL if they could not be listed. */
    json_t *front_ends;
};

/* Initialize `out`. This fetches the front-ends' reports from the cluster, running its own event
 * loop. */
void key_report_make(const struct survey *survey, struct key_report *out);
void key_report_free(struct key_report *report);

/* Whether the key `id` can be deleted. All nodes and front-ends must have reported. At least one of
 * them must have the key loaded, and none may be using it. If the result is false, `why` gives the
 * reason. */
bool key_report_deletable(const struct key_report *report, const char *id,
                          char why[KEY_REPORT_WHY_BYTES]);

/* These functions produce the encryption section of `parley status`. */
void key_report_print(const struct key_report *report);
json_t *key_report_json(const struct key_report *report);

#endif /* ADMIN_CLUSTER_KEY_REPORT_H_ */
