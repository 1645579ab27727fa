/* admin/cli/survey.h -- every node is asked at once what it says of itself.
 *
 * Owns: the answers, until survey_free. Borrows: cli. Thread: runs a loop of its own until done. */
#ifndef ADMIN_CLI_SURVEY_H_
#define ADMIN_CLI_SURVEY_H_

#include <jansson.h>

#include "admin/cli/cli.h"
#include "raft/wire/identity.h"

enum { SURVEY_ASK_MS = 1500, SURVEY_CONFLICT_BYTES = 1400 };

struct survey {
    struct cli *cli;
    struct said {
        struct client_status request;
        struct survey *survey;
        int err;
        uint64_t cluster; /* The one that the node belongs to; 0: none, or unknown. */
        json_t *tree;     /* NULL: no answer. Owned. */
        json_t *mapped;   /* Of one that moved: what answers at its address in the cluster map. */
    } nodes[NODES_MAX];   /* In the order of cli->nodes. */
    struct identity map;  /* The newest; of no partitions when none was told that is understood. */
    /* Private. These indexes avoid searching the responses of a large cluster repeatedly. */
    bool answers[IDENTITY_NODE_MAX + 1], connected[IDENTITY_NODE_MAX + 1]; /* By node number. */
    const json_t *leaders[PARTITIONS_MAX];
    void (*answered)(struct survey *survey); /* May be NULL. */
    unsigned pending_count, answers_count;
    bool done;
    bool ambiguous; /* The named nodes belong to several clusters. Set by survey_make. */
    bool restoring; /* A restore or a recovery has begun and not finished. Set by survey_make. */
};

/* Ask the nodes that cli names. 0, or an exit code after its message; no answer is no error. */
MUST_CHECK int survey_ask(struct cli *cli, struct survey *survey);
/* The same on the loop of the caller's client, without waiting. places: where each node of cli is
 * in the client's list; borrowed until return. answered runs once, and may free the survey. */
void survey_begin(struct survey *survey, struct cli *cli, struct client *client,
                  const unsigned places[], void (*answered)(struct survey *survey));
/* Ask only the node at this place in the link's list. Returns its status, which the caller frees,
 * or NULL with the reason in *err. */
json_t *survey_ask_node(struct cli_link *link, unsigned place, uint32_t deadline_ms, int *err);
/* Like survey_ask, but fails if the nodes belong to several clusters. Sets cli->pinned. */
MUST_CHECK int survey_one_cluster(struct cli *cli, struct survey *survey);
/* Ask every node of the cluster that cli names a part of, put them into cli->nodes, and set
 * cli->pinned. If the named nodes belong to several clusters, only they are asked, and the answers
 * are those of the cluster that has most of them. 0, or an exit code after its message:
 * EXIT_NO_NODE when none answers. */
MUST_CHECK int survey_make(struct cli *cli, struct survey *survey);
void survey_free(struct survey *survey);

/* The cluster that most nodes belong to, or on a tie the first one's; 0: there is none. */
uint64_t survey_cluster(const struct survey *survey);
/* Whether the nodes belong to several clusters; then out says which, and what to do. */
bool survey_conflict(const struct survey *survey, char out[SURVEY_CONFLICT_BYTES]);

/* A field that is a number; 0: there is none, or it is below. */
uint64_t survey_number(const json_t *tree, const char *key);
/* Whether the field is equal in both. */
bool survey_same(const json_t *a, const json_t *b, const char *key);
/* The version of a cluster map: text, or a number. 0: there is no map. */
uint64_t survey_version(const json_t *map);
/* What the member with the newest cluster map said; NULL: no member answered. */
const json_t *survey_newest(const struct survey *survey);

/* The leader's status of this partition, or NULL if no node leads it. */
const json_t *survey_leader(const struct survey *survey, unsigned part);

/* Whether the node that said it is to have that partition. Without a map, all are. */
bool survey_holds(const struct said *said, size_t part);

/* Whether the node of this number is drained, to the last replica: nothing needs it. */
bool survey_drained(const struct survey *survey, uint64_t number);

/* The number of the node at cli->nodes[place], as it or the map of any node tells; 0: none does. */
unsigned survey_node(const struct survey *survey, unsigned place);
/* Whether others can find a node, which may have moved since the cluster map was made. */
enum survey_place {
    PLACE_KNOWN, /* It is where the map has it, or answers there as well. */
    PLACE_MOVED,
    PLACE_TWICE, /* Another process of the same node runs there: one of the two is a copy. */
};
/* Ask, for survey_place, at the addresses that moved nodes have in the map; survey_make did. 0, or
 * an exit code after its message. */
MUST_CHECK int survey_ask_mapped(struct survey *survey);
enum survey_place survey_place(const struct said *said);
/* Whether another node is connected to the node of this number. */
bool survey_connected(const struct survey *survey, uint64_t number);
/* The highest cluster level that all responding nodes support, or UINT_MAX. */
unsigned survey_all_know(const struct survey *survey);
/* The level of the cluster, as the node with the newest map has it; 0: nobody belongs to one. */
unsigned survey_level(const struct survey *survey);

#endif /* ADMIN_CLI_SURVEY_H_ */
