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
    /* The first two are patterns. `commands` is matched against the first two words. */
    const char *commands, *flags, *advice;
} REMOVED[] = {
    {"backup *", "--@(monthly|quick|record)", USE_SERVICE},
    {"backup !(init|continuous)", "--every?(=*)", USE_SERVICE},
    {"backup *", "--keep-*", "use a list such as --keep hourly=48,daily=30"},
    {"backup *", "--take-over", "leave it out, and confirm when the command asks"},
    {"backup *", "--new-folder", "after a rollback, run `parley backup --full`"},
    {"@(backup|restore|cluster) *", "--?(no-)@(settings|objects)?(=*)",
     "leave it out, because the command uses the files beside parley.ini"},
    {"restore *", "--revocations-key*", "pass that folder's recovery file to --revocations"},
    {"restore *", "--supersede", "leave it out, because every restore supersedes the old cluster"},
};

void removed_flags_explain(int argc, char *const argv[])
{
    char command[256];
    bool names_repository = false;
    if (argc < 3) return;
    snprintf(command, sizeof(command), "%.100s %.100s", argv[1], argv[2]);
    for (int i = 2; i < argc; i++) {
        for (size_t k = 0; k < ARRAY_COUNT(REMOVED); k++)
            if (fnmatch(REMOVED[k].commands, command, FNM_EXTMATCH) == 0 &&
                fnmatch(REMOVED[k].flags, argv[i], FNM_EXTMATCH) == 0)
                fprintf(stderr, "parley: version 0.6 has removed %.*s: %s\n",
                        (int)strcspn(argv[i], "="), argv[i], REMOVED[k].advice);
        names_repository |=
            (i == 3 && argv[i][0] != '-') || fnmatch("--@(key|s3-)*", argv[i], FNM_EXTMATCH) == 0;
    }
    if (names_repository && strcmp(command, "backup continuous") == 0)
        fprintf(stderr,
                "parley: the service uses this machine's repository: pass the folder and its "
                "options to `parley backup init` once, and leave them out here\n");
}
