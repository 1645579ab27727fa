/* log/base/mutant.c -- see mutant.h. */
#include "log/base/mutant.h"

#ifdef PARLEY_MUTANTS
#include <stdio.h>
#include <stdlib.h>

/* Which bug a process has is of the whole process, as its code is. */
static const char *planted_name;
static enum mutant planted;

enum mutant mutant_planted(void)
{
    return planted;
}

bool mutant_is(const char *name)
{
    return planted_name != NULL && strcmp(planted_name, name) == 0;
}

void mutant_plant(const char *name)
{
    planted_name = name != NULL ? name : getenv("PARLEY_MUTANT");
    planted = MUTANT_none;
#define X(row, what) \
    if (mutant_is(#row)) planted = MUTANT_##row;
    MUTANTS(X)
    MUTANTS_OF_FRONTS(X)
    MUTANTS_OF_TESTS(X)
#undef X
}

/* Before main: no thread has asked yet. */
__attribute__((constructor)) static void plant_from_environment(void)
{
    const char *name = getenv("PARLEY_MUTANT");
    if (name == NULL || name[0] == '\0') return;
    mutant_plant(name);
    fprintf(stderr, "a bug is planted in this process: %s\n", name);
}
#endif
