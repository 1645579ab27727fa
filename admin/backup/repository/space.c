/* admin/backup/repository/space.c -- see space.h. */
#include "admin/backup/repository/space.h"

#include "admin/cli/size_text.h"
#include "chatd/proto/json.h"
#include "raft/program/device.h"

/* A node rejects uploads when its free space falls below this plus an eighth of its data. */
enum { RESERVE_BYTES = 768 << 20 };

uint64_t space_reserve(const struct backup_folder *folder, const struct survey *survey)
{
    char disk[DEVICE_ID_BYTES];
    uint64_t bytes = 0;
    if (folder->remote != NULL || device_id(folder->path, disk) == NULL) return 0;
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *node = survey->nodes[i].tree;
        const json_t *parts = json_object_get(node, "partitions");
        if (!json_is_text(json_object_get(node, "disk_id"), disk)) continue;
        if (bytes == 0) bytes = RESERVE_BYTES;
        for (size_t p = 0; p < json_array_size(parts); p++)
            bytes +=
                survey_number(json_object_get(json_array_get(parts, p), "store"), "runs_bytes") / 8;
    }
    return bytes;
}

bool space_allows_objects(const struct backup_folder *folder, uint64_t reserve_bytes)
{
    uint64_t free_bytes;
    /* The reserve includes an eighth of the data. */
    return reserve_bytes == 0 || env_disk_free(folder->env, folder->path, &free_bytes) != 0 ||
           free_bytes / 9 >= reserve_bytes;
}

int space_require(const struct backup_folder *folder, uint64_t reserve_bytes, uint64_t bytes)
{
    uint64_t free_bytes;
    if (reserve_bytes == 0 || env_disk_free(folder->env, folder->path, &free_bytes) != 0 ||
        free_bytes >= reserve_bytes + bytes)
        return 0;
    return cli_fail(EXIT_FAILED,
                    "%s is on the same disk as the cluster's data, and the backup would leave less "
                    "than %s free: use another disk, or run `parley backup forget`",
                    folder->path, SIZE_TEXT(reserve_bytes));
}
