/* jepsen/load/follow.c -- workload follow: members of the rooms who follow what is written there,
 * one of each room slowly. (Who follows and is removed: member.c.) */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/follower.h"
#include "jepsen/load/workload.h"

enum { FOLLOWERS = 3 /* Of each room; the last one is slow. */ };

struct followers {
    struct follower *all[ROOMS_COUNT * FOLLOWERS];
};

static void *follow_begin(struct load *load, struct rooms *rooms)
{
    struct followers *followers = mem_zero(sizeof(*followers));
    for (unsigned i = 0; i < ROOMS_COUNT * FOLLOWERS; i++) {
        unsigned room = i / FOLLOWERS, number = i % FOLLOWERS;
        char user[LOAD_NAME_BYTES], device[16];
        room_reader(rooms, room, number % (ROOM_READERS - 1), user);
        snprintf(device, sizeof(device), "follow%u", number);
        struct follower_config config = {.user = user,
                                         .device = device,
                                         .chat = room_chat(rooms, room),
                                         .from_now = number > 0,
                                         .slow = number == FOLLOWERS - 1};
        followers->all[i] = follower_open(load, &config);
    }
    return followers;
}

static void follow_stop(void *work)
{
    struct followers *followers = work;
    for (unsigned i = 0; i < ROOMS_COUNT * FOLLOWERS; i++)
        follower_stop(followers->all[i]);
}

static bool follow_settled(void *work)
{
    struct followers *followers = work;
    bool settled = true;
    for (unsigned i = 0; i < ROOMS_COUNT * FOLLOWERS; i++)
        settled &= follower_settled(followers->all[i]);
    return settled;
}

static void follow_end(void *work)
{
    struct followers *followers = work;
    for (unsigned i = 0; i < ROOMS_COUNT * FOLLOWERS; i++)
        follower_close(followers->all[i]);
    free(followers);
}

const struct workload WORKLOAD_FOLLOW = {
    .name = "follow",
    .help = "subscribers resume from their last position, the beginning, or the end",
    .talks = true,
    .begin = follow_begin,
    .stop = follow_stop,
    .settled = follow_settled,
    .end = follow_end,
};
