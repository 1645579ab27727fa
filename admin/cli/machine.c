/* admin/cli/machine.c -- see machine.h. */
#include "admin/cli/machine.h"

#include <libgen.h>
#include <limits.h>
#include <unistd.h>

const char *machine_path(const char *name, char out[CLI_PATH_BYTES])
{
    char file[PATH_MAX], real[PATH_MAX];
    const char *named = getenv("PARLEY_CONFIG");
    snprintf(file, sizeof(file), "%s", named == NULL || named[0] == '\0' ? CLI_FILE : named);
    const char *dir = dirname(file);
    if (dir[0] != '/' && realpath(dir, real) != NULL) dir = real;
    snprintf(out, CLI_PATH_BYTES, "%.960s%s%.60s", dir, name[0] == '\0' ? "" : "/", name);
    return out;
}

bool machine_has(const char *name)
{
    char path[CLI_PATH_BYTES];
    return access(machine_path(name, path), F_OK) == 0;
}
