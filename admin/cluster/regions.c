/* admin/cluster/regions.c -- parley cluster regions: show or set the preferred zones for leaders,
 * and the assumed round-trip time between nodes. */
#include <ctype.h>
#include <strings.h>

#include "admin/cluster/region_report.h"
#include "admin/cluster/resize.h"
#include "raft/client/regions.h"

struct regions_options {
    const char *lead;
    uint64_t round_trip_ms;
    bool dry_run;
};

static const struct command_option OPTIONS[] = {
    {"lead", "ZONE,...",
     "Keep leaders in these zones, in order of preference; `none` clears the list",
     OPTION_NONEMPTY(regions_options, lead)},
    {"round-trip", "MS", "Assume at least this round trip between nodes; 0 relies on measurements",
     OPTION_NUMBER(regions_options, round_trip_ms, 0, REGIONS_ROUND_TRIP_MS_MAX, "ms",
                   OPTION_UNSET)},
    {"dry-run", NULL, "Print the plan without changing anything",
     OPTION_FLAG(regions_options, dry_run)},
    {0},
};

/* Read a zone name up to the next comma. The name is normalized in the same way as logd's `zone`
 * setting. */
static bool zone_parse(const char **text, char zone[ZONE_BYTES])
{
    size_t len = 0;
    const char *c = *text;
    for (; *c != '\0' && *c != ','; c++) {
        if (*c == ' ' && (len == 0 || c[1] == ' ' || c[1] == ',' || c[1] == '\0')) continue;
        if (len + 1 == ZONE_BYTES) return false;
        zone[len++] = (char)tolower((unsigned char)*c);
    }
    zone[len] = '\0';
    *text = c;
    return len > 0;
}

static int lead_parse(const char *list, struct resize_regions *out)
{
    const char *text = list;
    if (*list == '\0' || strcasecmp(list, "none") == 0) return 0;
    do {
        if (out->lead_zones_count == IDENTITY_LEAD_ZONES_MAX)
            return cli_fail(EXIT_USAGE, "--lead takes at most %d zones", IDENTITY_LEAD_ZONES_MAX);
        char *zone = out->lead_zones[out->lead_zones_count];
        if (!zone_parse(&text, zone))
            return cli_fail(EXIT_USAGE,
                            "invalid --lead \"%s\": expected zone names of 1 to %d characters, "
                            "separated by commas",
                            list, ZONE_BYTES - 1);
        for (unsigned i = 0; i < out->lead_zones_count; i++)
            if (strcmp(out->lead_zones[i], zone) == 0)
                return cli_fail(EXIT_USAGE, "zone \"%s\" is listed twice", zone);
        out->lead_zones_count++;
    } while (*text++ == ',');
    return 0;
}

/* Check that every preferred zone has a node. A node that does not respond could be in any zone, so
 * it satisfies this check. A later step refuses the change because that node is down. */
static int zones_check(const struct survey *survey, const struct resize_regions *regions)
{
    for (unsigned z = 0; z < regions->lead_zones_count; z++) {
        bool possible = false;
        for (unsigned i = 0; i < survey->cli->nodes_count && !possible; i++)
            possible = survey->nodes[i].tree == NULL
                           ? !survey_drained(survey, survey_node(survey, i))
                           : strcmp(region_of(&survey->nodes[i]), regions->lead_zones[z]) == 0;
        if (!possible)
            return cli_fail(EXIT_FAILED,
                            "no node is in zone \"%s\": `parley cluster regions` lists the zones, "
                            "and the `zone` setting in logd.ini names that of a node",
                            regions->lead_zones[z]);
    }
    return 0;
}

static int change(struct cli *cli, const struct survey *survey, struct client_resize *request)
{
    const struct regions_options *options = cli->options;
    struct resize_regions *regions = &request->regions, current = resize_regions_of(&survey->map);
    int rv = zones_check(survey, regions);
    if (rv != 0) return rv;
    if (options->lead[0] == '\0') *regions = current;
    regions->round_trip_ms = options->round_trip_ms == OPTION_UNSET
                                 ? current.round_trip_ms
                                 : (unsigned)options->round_trip_ms;
    return resize_run(cli, request, options->dry_run);
}

static int run(struct cli *cli)
{
    const struct regions_options *options = cli->options;
    struct client_resize request = {.kind = RESIZE_REGIONS};
    struct survey survey;
    bool changes = options->lead[0] != '\0' || options->round_trip_ms != OPTION_UNSET;
    if (!changes && options->dry_run)
        return cli_fail(EXIT_USAGE, "--dry-run requires --lead or --round-trip");
    int rv = lead_parse(options->lead, &request.regions);
    if (rv == 0 && changes) rv = cli_acts(cli);
    if (rv == 0) rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    if (changes)
        rv = change(cli, &survey, &request);
    else
        region_report_table(&survey);
    survey_free(&survey);
    return rv;
}

const struct command COMMAND_CLUSTER_REGIONS = {
    .name = "cluster regions",
    .summary = "Show the zones, or choose those in which leaders should be",
    .details =
        "Leaders stay in the first zone of --lead. While that zone is unavailable they move to the "
        "next one, and afterward they return. The command copies no data. Without options, it "
        "lists the zones with their leaders and measured round trips.",
    .example = "parley cluster regions --lead eu,us --round-trip 80",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(regions_options, OPTIONS),
    .run = run,
};
