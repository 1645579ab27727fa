/* admin/cli/drill_folder.h -- recognizes the folder of `parley restore --drill`. A command whose
 * --dir names one enters drill mode (raft/program/drill.h). Deleting the marker only makes the
 * drill unreachable. */
#ifndef ADMIN_CLI_DRILL_FOLDER_H_
#define ADMIN_CLI_DRILL_FOLDER_H_

#include <unistd.h>

#include "admin/cli/cli.h"

#define DRILL_MARKER "restore-drill.txt"

static inline bool drill_is_folder(const char *dir)
{
    char path[CLI_PATH_BYTES + sizeof(DRILL_MARKER)];
    snprintf(path, sizeof(path), "%s/" DRILL_MARKER, dir);
    return access(path, F_OK) == 0;
}

#endif /* ADMIN_CLI_DRILL_FOLDER_H_ */
