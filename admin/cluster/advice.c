/* admin/cluster/advice.c -- see advice.h. */
#include "admin/cluster/advice.h"

#include <stdio.h>

#include "admin/cluster/health.h"

enum { NUMBERS_BYTES = 8 + 5 * NODES_MAX };

static bool has_data(const struct said *said)
{
    return health_has_data(said->tree);
}

bool advice_was_in_use(const struct survey *survey)
{
    struct health_facts facts;
    health_of_survey(survey, &facts);
    return partitions_were_used(&facts);
}

static unsigned lost_count(const struct survey *survey)
{
    struct health_facts facts;
    health_of_survey(survey, &facts);
    return facts.lost_count;
}

static bool needs_backup(const struct survey *survey)
{
    for (unsigned p = 0; p < survey->map.parts_count; p++) {
        bool held = false;
        for (unsigned i = 0; i < survey->cli->nodes_count; i++)
            held |= has_data(&survey->nodes[i]) && survey_holds(&survey->nodes[i], p);
        if (!held) return true;
    }
    return false;
}

bool advice_majority_lost(const struct survey *survey)
{
    return lost_count(survey) > 0;
}

/* Format a list such as "node 3" or "nodes 1, 2". `with_data` selects either the nodes with data or
 * the nodes without. */
static const char *numbers_text(const struct survey *survey, bool with_data,
                                char out[NUMBERS_BYTES])
{
    unsigned count = 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        count += has_data(&survey->nodes[i]) == with_data;
    const char *separator = count == 1 ? "node " : "nodes ";
    out[0] = '\0';
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        if (has_data(&survey->nodes[i]) != with_data) continue;
        snprintf(out + strlen(out), NUMBERS_BYTES - strlen(out), "%s%u", separator,
                 survey_node(survey, i));
        separator = ", ";
    }
    return out;
}

/* List the addresses for `parley cluster recover`. A two-node cluster is recovered as one node. */
static const char *addresses_text(const struct cli *cli, char *out, size_t bytes)
{
    char address[IDENTITY_ADDRESS_BYTES];
    bool drops = cli->nodes_count == 2;
    out[0] = '\0';
    for (unsigned i = 0; i < cli->nodes_count - drops; i++) {
        identity_address_text(&cli->nodes[i], address);
        snprintf(out + strlen(out), bytes - strlen(out), "%s%s", i == 0 ? "" : ",", address);
    }
    return out;
}

const char *advice_text(const struct survey *survey, char out[ADVICE_BYTES])
{
    char lost[NUMBERS_BYTES], left[NUMBERS_BYTES], nodes[NODES_MAX * IDENTITY_ADDRESS_BYTES];
    unsigned count = lost_count(survey);
    if (survey_conflict(survey, out)) return out;
    snprintf(out, ADVICE_BYTES, "%s", survey->restoring ? ADVICE_RESTORE : "");
    if (survey->restoring || count == 0) return out;
    snprintf(out, ADVICE_BYTES,
             "%u of %" PRIu64
             " partition%s %s no majority. If you can, bring %s back with the original data, and "
             "nothing will be lost. If that data is gone for good, a recovery may lose the last "
             "writes. With parley-server, only run `parley-server setup --recover --machines 3` on "
             "a surviving machine. Otherwise, stop logd on %s and move each "
             "data directory aside. Then start logd with an empty data directory on every node, "
             "and run `parley cluster recover OLD-FOLDER... --nodes %s` (use the new addresses if "
             "they change)%s",
             count, PLURAL(survey->map.parts_count), count == 1 ? "has" : "have",
             numbers_text(survey, false, lost), numbers_text(survey, true, left),
             addresses_text(survey->cli, nodes, sizeof(nodes)),
             needs_backup(survey)
                 ? ". Add --backup FOLDER, because some partitions have no replica left"
                 : "");
    return out;
}
