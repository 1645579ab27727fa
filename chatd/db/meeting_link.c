/* chatd/db/meeting_link.c -- see meeting_link.h. */
#include "chatd/db/meeting_link.h"

#include <string.h>

#include "log/base/bytes.h"

#define ROOM "{room}"
#define HOST_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.:"
#define PATH_CHARS HOST_CHARS "_~/?#@!$&+,;=%"

bool meeting_link_valid(struct slice link)
{
    char text[MEETING_LINK_BYTES_MAX + 1] = "";
    struct slice rest;
    if (link.len > MEETING_LINK_BYTES_MAX || !slice_after(link, "https://", &rest)) return false;
    memcpy(text, rest.data, rest.len);
    const char *path = text + strspn(text, HOST_CHARS);
    if (path == text || text[0] == ':' || *path != '/') return false;
    const char *room = path + strspn(path, PATH_CHARS);
    if (!starts_with(room, ROOM)) return false;
    const char *end = room + strlen(ROOM);
    return end + strspn(end, PATH_CHARS) == text + rest.len;
}
