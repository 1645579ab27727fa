/* admin/cli/installed.c -- see installed.h. The build defines WEB_FROM_BIN as the web client's path
 * relative to the directory of the executables. */
#include "admin/cli/installed.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

bool installed_bin(char out[CLI_PATH_BYTES])
{
    ssize_t bytes = readlink("/proc/self/exe", out, CLI_PATH_BYTES - 1);
    if (bytes <= 0) return false;
    out[bytes] = '\0';
    *strrchr(out, '/') = '\0';
    return true;
}

bool installed_web(char out[CLI_PATH_BYTES])
{
    char bin[CLI_PATH_BYTES], path[CLI_PATH_BYTES + sizeof(WEB_FROM_BIN) + 8], real[PATH_MAX];
    if (!installed_bin(bin)) return false;
    snprintf(path, sizeof(path), "%s/web/.", bin);
    if (access(path, F_OK) == 0) return false;
    snprintf(path, sizeof(path), "%s/%s", bin, WEB_FROM_BIN);
    if (realpath(path, real) == NULL || strlen(real) >= CLI_PATH_BYTES) return false;
    memcpy(out, real, strlen(real) + 1);
    return true;
}
