/* jepsen/check/check_online.c -- online: presence is best effort, but once all was quiet for a
 * while every front-end shows who is there. */
#include "jepsen/check/finding.h"

void check_online(struct verdict *verdict)
{
    const struct history *h = verdict->history;
    struct map truth = {0}; /* User -> 1 + online. */
    for (size_t i = 0; i < h->presences_count; i++)
        if (h->presences[i].node == 0)
            map_put(&truth, h->presences[i].user, 1 + (uint64_t)h->presences[i].online);
    for (size_t i = 0; i < h->presences_count; i++) {
        const struct presence *shown = &h->presences[i];
        uint64_t is = map_get(&truth, shown->user);
        if (shown->node == 0 || is == 0) continue;
        judged(verdict, CHECK_ONLINE, 1);
        if (is != 1 + (uint64_t)shown->online)
            found(verdict, CHECK_ONLINE, 0, -1, NULL, 0, "%s is %s, but %s shows the opposite",
                  history_text(h, shown->user), is == 2 ? "online" : "offline",
                  history_text(h, shown->node));
    }
    map_free(&truth);
}
