/* raft/part/part_members.c -- a leader makes its group what the cluster map says.
 *
 * A replica that the group lacks is added, gets the log as STANDBY, and becomes VOTER once it has
 * nearly all of it. One that the map does not want hands leadership over, and is removed. Each call
 * looks at what there is and takes the next step, so whoever leads next goes on.
 *
 * Where the map has a later incarnation of a node than the group, the old one is removed just
 * before the new one becomes VOTER. Here we differ from the usual order, which promotes first: the
 * old one's disk is gone, and with both as voters a majority would need the newcomer, whose loss
 * could end the group for good. As many of the others make a majority without the old one as with
 * it.
 *
 * Two voters need each other, so between one and three the group stays at two for one step only.
 * A voter is removed without being made STANDBY first: it could be alone in having that entry, and
 * would then neither stand for election nor vote for anyone.
 *
 * Failure modes: a newcomer that is lost in its turn is in no map any more, and removed before
 * anything else. One that libraft waits for when it is to vote is given up after 5 s. A leader
 * whose own map is behind leaves later incarnations and generations alone. */
#include "raft/part/part_impl.h"

enum { LAG_MAX = 8 }; /* Entries: what a newcomer catches up with in a round trip. */

/* The members as the leader has them. */
struct group {
    struct part *part;
    const struct part_members *map;
    struct gate_member members[GATE_MEMBERS_MAX];
    size_t count;
};

enum step { STEP_NONE, STEP_REMOVE, STEP_ADD, STEP_LEARN, STEP_VOTE };

/* ---- how members are ---- */

static bool caught_up(struct part *part, uint64_t id)
{
    int64_t wall_ms;
    uint8_t flags;
    index_t match = gate_match(part->gate, id);
    return match > 0 && match + LAG_MAX >= lead_expected_match(part) &&
           part->host.heard(part->host.arg, id, &wall_ms, &flags) &&
           (flags & LINK_STATES_UNWRITABLE) == 0;
}

/* It would acknowledge the next entry. While nothing is written, a dead node has caught up, too. */
static bool is_well(struct part *part, uint64_t id)
{
    return id == part->config.self || (caught_up(part, id) && gate_answers(part->gate, id));
}

/* Like is_well, but it asks for a link instead of recent answers. */
static bool is_working(struct part *part, uint64_t id)
{
    return id == part->config.self ||
           (caught_up(part, id) && part->host.room(part->host.arg, id) > 0);
}

static bool has_role(const struct group *group, uint64_t id, enum gate_role role)
{
    for (size_t i = 0; i < group->count; i++)
        if (group->members[i].id == id) return group->members[i].role == role;
    return false;
}

static bool is_leaving(const struct part_members *map, uint64_t id)
{
    for (unsigned i = 0; i < map->staying_count; i++)
        if ((uint8_t)map->staying[i] == (uint8_t)id) return false;
    return replica_generation(id) <= map->version;
}

/* Of the staying nodes: how many have this role, and are well. */
static unsigned staying_well(const struct group *group, enum gate_role role)
{
    unsigned count = 0;
    for (unsigned i = 0; i < group->map->staying_count; i++) {
        uint64_t id = group->map->staying[i];
        if (has_role(group, id, role) && is_well(group->part, id)) count++;
    }
    return count;
}

/* ---- nodes that stay ---- */

/* Whether three healthy voters are about to be joined by at least two that replace some of them. */
static bool swaps_several(const struct group *group)
{
    unsigned voters_count = 0, leaving_count = 0;
    for (size_t i = 0; i < group->count; i++) {
        if (group->members[i].role != GATE_VOTER) continue;
        if (!is_working(group->part, group->members[i].id)) return false;
        voters_count++;
        leaving_count += is_leaving(group->map, group->members[i].id);
    }
    return voters_count == 3 && leaving_count >= 2 && group->map->staying_count >= 3;
}

/* A sole voter takes a second one only when the third can follow at once. In a move, three
 * voters take a fourth only when the fifth can follow: a new replica often shares a machine or a
 * zone with an old one, and four voters do not survive the loss of two.
 *
 * Under the first map, a sole voter is being restored. It serves nobody until a majority votes, so
 * it does not wait for the third. */
static bool may_promote(const struct group *group)
{
    unsigned voters_count = 0;
    for (size_t i = 0; i < group->count; i++)
        if (group->members[i].role == GATE_VOTER) voters_count++;
    bool grows = voters_count <= 1 && group->map->staying_count >= 3 && group->map->version > 1;
    bool needs_pair = grows || swaps_several(group);
    return !needs_pair || staying_well(group, GATE_STANDBY) >= 2;
}

/* What is to be done next for the node whose replica is to be `id`; *on: to which raft id. */
static enum step staying_step(const struct group *group, uint64_t id, uint64_t *on)
{
    const struct gate_member *now = NULL, *past = NULL;
    for (size_t i = 0; i < group->count; i++) {
        const struct gate_member *member = &group->members[i];
        if ((uint8_t)member->id != (uint8_t)id) continue;
        if (member->id > id) return STEP_NONE;
        if (member->id == id)
            now = member;
        else if (past == NULL || past->role == GATE_VOTER)
            past = member;
    }
    *on = id;
    bool ready = now != NULL && (now->role == GATE_VOTER || caught_up(group->part, id));
    if (past != NULL && (past->role != GATE_VOTER || ready)) {
        *on = past->id;
        return STEP_REMOVE;
    }
    if (now == NULL) return STEP_ADD;
    if (now->role == GATE_SPARE) return STEP_LEARN;
    return ready && now->role == GATE_STANDBY && may_promote(group) ? STEP_VOTE : STEP_NONE;
}

/* ---- nodes that leave ---- */

/* Without it there are as many voters as the map wants, and a majority of them is well. A voter
 * that is down may be back long before its successor has the data. */
static bool does_without(const struct group *group, uint64_t id)
{
    unsigned voters_count = 0, well_count = 0;
    for (size_t i = 0; i < group->count; i++) {
        const struct gate_member *member = &group->members[i];
        if (member->role != GATE_VOTER || member->id == id) continue;
        voters_count++;
        if (is_well(group->part, member->id)) well_count++;
    }
    return voters_count >= group->map->staying_count && 2 * well_count > voters_count;
}

/* The member to remove next; 0: none now. A voter that works is needed until all staying nodes do.
 */
static uint64_t leaving_next(const struct group *group)
{
    struct part *part = group->part;
    bool spare = staying_well(group, GATE_VOTER) == group->map->staying_count;
    for (size_t i = 0; i < group->count; i++) {
        uint64_t id = group->members[i].id;
        if (!is_leaving(group->map, id)) continue;
        if (group->members[i].role != GATE_VOTER) return id;
        if ((spare || !is_working(part, id)) && does_without(group, id)) return id;
    }
    return 0;
}

/* To a staying voter: first to the one that the partition belongs with (raft/node/balance.h).
 * False: none can take it now. */
static bool leave_leadership(const struct group *group)
{
    struct part *part = group->part;
    const struct part_members *map = group->map;
    for (unsigned i = 0; i < map->staying_count; i++) {
        uint64_t id = map->staying[i];
        if (has_role(group, id, GATE_VOTER) && is_well(part, id) && lead_hand_to(part, id))
            return true;
    }
    return false;
}

/* ---- steps ---- */

static int step_take(struct part *part, enum step step, uint64_t id)
{
    switch (step) {
        case STEP_REMOVE:
            if (id != part->config.self) return gate_member_remove(part->gate, id);
            (void)part_hand_over_planned(
                part); /* We are the past: whoever leads next removes us. */
            return ERR_BUSY;
        case STEP_ADD:
            return gate_member_add(part->gate, id);
        case STEP_LEARN:
            return gate_member_assign(part->gate, id, GATE_STANDBY);
        default:
            return gate_member_assign(part->gate, id, GATE_VOTER);
    }
}

void part_set_members(struct part *part, const struct part_members *map)
{
    static const char *const words[] = {"", "removed", "added", "catching up", "promoted to voter"};
    struct group group = {.part = part, .map = map};
    enum step step = STEP_NONE;
    uint64_t on = 0;
    if (!part_leads(part) || gate_changing(part->gate) || gate_transferring(part->gate)) return;
    group.count = gate_members(part->gate, group.members);
    bool leaves = is_leaving(map, part->config.self);
    for (unsigned i = 0; i < map->staying_count && step == STEP_NONE; i++)
        step = staying_step(&group, map->staying[i], &on);
    /* Hand over before adding a newcomer, or the next leader would make its copy again. Promoting
     * one that has caught up comes first: the group may have only two voters now. */
    if (leaves && step != STEP_VOTE && leave_leadership(&group)) return;
    if (step == STEP_NONE && !leaves) {
        on = leaving_next(&group);
        if (on != 0) step = STEP_REMOVE;
    }
    if (step != STEP_NONE && step_take(part, step, on) == 0)
        diag_info(part->diag, "part", "member %s part=%u node=%u incarnation=%u", words[step],
                  (unsigned)part->number, (unsigned)(on & 0xff),
                  (unsigned)(replica_node_id(on) >> 8));
}

bool part_has_members(const struct part *part, const struct part_members *map)
{
    struct group group = {.map = map};
    if (!part_leads(part) || !lead_told(part) || gate_changing(part->gate)) return false;
    group.count = gate_members(part->gate, group.members);
    for (unsigned i = 0; i < map->staying_count; i++)
        if (!has_role(&group, map->staying[i], GATE_VOTER)) return false;
    return group.count == map->staying_count;
}
