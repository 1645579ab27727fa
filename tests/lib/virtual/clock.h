/* tests/lib/virtual/clock.h -- replaces the library functions that read a clock. */
#ifndef TESTS_LIB_VIRTUAL_CLOCK_H_
#define TESTS_LIB_VIRTUAL_CLOCK_H_

#include <stdint.h>

/* Move the wall clock, but not the monotonic one. */
void clock_set_forward(uint64_t ms);

#endif /* TESTS_LIB_VIRTUAL_CLOCK_H_ */
