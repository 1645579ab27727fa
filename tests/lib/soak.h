/* tests/lib/soak.h -- lets a test sample in the default suite what it covers fully in a soak run.
 */
#ifndef TESTS_LIB_SOAK_H_
#define TESTS_LIB_SOAK_H_

#include <stdbool.h>
#include <stdlib.h>

/* True under `tests/run --soak`. */
static inline bool soaking(void)
{
    return getenv("PARLEY_SEED") != NULL;
}

#endif /* TESTS_LIB_SOAK_H_ */
