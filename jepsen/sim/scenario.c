/* jepsen/sim/scenario.c -- see scenario.h. */
#include "jepsen/sim/scenario.h"

#include <stdio.h>

static const char *const NAMES[] = {
#define X(name) #name,
    SCENARIOS(X)
#undef X
};

bool scenarios_parse(const char *text, uint32_t *set)
{
    uint32_t found = 0;
    do {
        struct slice name = {text, strcspn(text, ",")};
        size_t i = 0;
        while (i < ARRAY_COUNT(NAMES) && !slice_equal(name, slice_str(NAMES[i])))
            i++;
        if (i == ARRAY_COUNT(NAMES)) return false;
        found |= 1u << i;
        text += name.len;
    } while (*text++ == ',');
    *set = found;
    return true;
}

void scenarios_print(const char *title, uint32_t set)
{
    if (set == 0) return;
    fputs(title, stdout);
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++)
        if (set >> i & 1) printf(" %s", NAMES[i]);
    putchar('\n');
}
