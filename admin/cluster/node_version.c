/* admin/cluster/node_version.c -- see node_version.h.
 *
 * The script admin/version defines the format of version strings. */
#include "admin/cluster/node_version.h"

#include <stdio.h>
#include <string.h>

#include "log/base/level.h"

enum { LEVEL_MAX_OF_0_2 = 5 };

const char *node_version(const struct said *said)
{
    const char *version = json_string_value(json_object_get(said->tree, "version"));
    if (version == NULL || strcmp(version, "0.1.0") != 0) return version;

    /* All versions before 0.3 report 0.1.0, so tell them apart by the highest cluster level that
     * the node supports. */
    unsigned level = survey_knows(said);
    if (level == LEVEL_FIRST) return "0.1.0";
    return level <= LEVEL_MAX_OF_0_2 ? "0.2.0" : "0.3.0~dev";
}

const char *node_version_short(const struct said *said, char out[NODE_VERSION_BYTES])
{
    const char *version = node_version(said);
    char release[16], commit[24];
    if (version != NULL && sscanf(version, "%15[0-9.]+%*[0-9.]g%23s", release, commit) == 2)
        snprintf(out, NODE_VERSION_BYTES, "%s (%s)", release, commit);
    else
        snprintf(out, NODE_VERSION_BYTES, "%s", version == NULL ? "-" : version);
    return out;
}
