/* raft/program/set_aside.c -- see set_aside.h. */
#include "raft/program/set_aside.h"

#include <glob.h>

#include "log/base/bytes.h"

enum { PATHS_MAX = 16 };

static void add_siblings(json_t *paths, struct slice folder)
{
    struct buf pattern = {0};
    glob_t found = {0};
    for (const char *at = folder.data, *end = at + folder.len; at < end; at++) {
        if (strchr("\\*?[{},", *at) != NULL) buf_u8(&pattern, '\\');
        buf_u8(&pattern, (uint8_t)*at);
    }
    buf_str(&pattern, ".old{,-*}");
    buf_u8(&pattern, '\0');
    if (glob((const char *)pattern.data, GLOB_BRACE, NULL, &found) == 0)
        for (size_t i = 0; i < found.gl_pathc && json_array_size(paths) < PATHS_MAX; i++)
            json_array_append_new(paths, json_string(found.gl_pathv[i]));
    globfree(&found);
    buf_free(&pattern);
}

json_t *set_aside_list(const char *dir)
{
    json_t *paths = json_array();
    struct slice folder = slice_str(dir);
    while (folder.len > 1 && dir[folder.len - 1] == '/')
        folder.len--;
    add_siblings(paths, folder);
    /* Never look in the backup folder. It may be a network mount, which can hang the node. */
    if (slice_is(folder, "/var/lib/parley")) add_siblings(paths, slice_str("/etc/parley"));
    return paths;
}
