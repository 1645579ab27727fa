/* raft/wire/placement.c -- see placement.h. */
#include "raft/wire/placement.h"

#include <stdio.h>

const struct placed *replicas_find(const struct replicas *row, uint8_t node)
{
    for (unsigned i = 0; i < row->count; i++)
        if (row->at[i].node == node) return &row->at[i];
    return NULL;
}

bool replicas_stay(const struct replicas *row, uint8_t node)
{
    const struct placed *replica = replicas_find(row, node);
    return replica != NULL && !replica->leaving;
}

bool replicas_any_leaving(const struct replicas *row)
{
    for (unsigned i = 0; i < row->count; i++)
        if (row->at[i].leaving) return true;
    return false;
}

void replicas_drop_leaving(struct replicas *row)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < row->count; i++)
        if (!row->at[i].leaving) row->at[kept++] = row->at[i];
    CHECK(kept > 0);
    row->count = kept;
}

/* ---- parsing and formatting ---- */

static bool skip(const char **text, char c)
{
    if (**text != c) return false;
    ++*text;
    return true;
}

/* Parse a number from 1 to max. Returns 0 on failure. */
static uint32_t number_take(const char **text, uint32_t max)
{
    uint32_t number = 0;
    for (; **text >= '0' && **text <= '9' && number <= max; ++*text)
        number = number * 10 + (uint32_t)(**text - '0');
    return number <= max ? number : 0;
}

bool replicas_parse(const char *text, struct replicas *out)
{
    struct replicas row = {0};
    unsigned staying = 0;
    do {
        struct placed replica = {.leaving = skip(&text, '-')};
        replica.node = (uint8_t)number_take(&text, UINT8_MAX);
        if (replica.node == 0 || row.count == REPLICAS_MOVING_MAX) return false;
        if (replicas_find(&row, replica.node) != NULL) return false;
        if (skip(&text, '.')) {
            replica.generation = number_take(&text, REPLICA_VACANT - 1);
            if (replica.generation == 0) return false;
        }
        row.at[row.count++] = replica;
        staying += !replica.leaving;
    } while (skip(&text, ' '));
    if (*text != '\0' || row.at[0].leaving || staying > REPLICAS_MAX) return false;
    *out = row;
    return true;
}

void replicas_text(const struct replicas *row, char out[REPLICAS_TEXT_BYTES])
{
    size_t used = 0;
    CHECK(row->count > 0);
    for (unsigned i = 0; i < row->count; i++) {
        const struct placed *replica = &row->at[i];
        CHECK(replica->generation < REPLICA_VACANT);
        used += (size_t)snprintf(out + used, REPLICAS_TEXT_BYTES - used, "%s%s%u", i > 0 ? " " : "",
                                 replica->leaving ? "-" : "", (unsigned)replica->node);
        if (replica->generation != 0)
            used += (size_t)snprintf(out + used, REPLICAS_TEXT_BYTES - used, ".%u",
                                     (unsigned)replica->generation);
    }
}
