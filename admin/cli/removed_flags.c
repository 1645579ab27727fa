/* admin/cli/removed_flags.c -- see removed_flags.h. */
#include "admin/cli/removed_flags.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#include "log/base/base.h"

#define USE_SERVICE                                                                           \
    "run `parley backup init FOLDER` once, and replace your scheduled commands with `parley " \
    "backup continuous`"

static const struct {
    const char *commands, *flags, *advice; /* The first two are patterns. */
} REMOVED[] = {
    {"backup", "--@(monthly|quick|record)", USE_SERVICE},
    {"backup", "--keep-*", "use a list such as --keep hourly=48,daily=30"},
    {"backup", "--take-over", "leave it out, and confirm when the command asks"},
    {"backup", "--new-folder", "after a rollback, run `parley backup --full`"},
    {"@(backup|restore|cluster)", "--?(no-)@(settings|objects)?(=*)",
     "leave it out, because the command uses the files beside parley.ini"},
    {"restore", "--revocations-key*", "pass that folder's recovery file to --revocations"},
};

void removed_flags_explain(int argc, char *const argv[])
{
    for (int i = 2; i < argc; i++)
        for (size_t k = 0; k < ARRAY_COUNT(REMOVED); k++)
            if (fnmatch(REMOVED[k].commands, argv[1], FNM_EXTMATCH) == 0 &&
                fnmatch(REMOVED[k].flags, argv[i], FNM_EXTMATCH) == 0)
                fprintf(stderr, "parley: version 0.6 has removed %.*s: %s\n",
                        (int)strcspn(argv[i], "="), argv[i], REMOVED[k].advice);
}
