/* tests/lib/soak.h -- lets a test run a small sample of its cases by default, and all of them in a
 * soak run. */
#ifndef TESTS_LIB_SOAK_H_
#define TESTS_LIB_SOAK_H_

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>

/* True under `tests/run --soak`. */
static inline bool soaking(void)
{
    return getenv("PARLEY_SOAK") != NULL;
}

/* Returns PARLEY_SEED, or 1 if it is not set. */
static inline uint64_t test_seed(void)
{
    const char *text = getenv("PARLEY_SEED");
    return text == NULL ? 1 : strtoull(text, NULL, 10);
}

#endif /* TESTS_LIB_SOAK_H_ */
