/* log/env/env_uv_cpu.c -- see env_uv_cpu.h. */
#include "log/env/env_uv_cpu.h"

#include <time.h>

#include "log/base/base.h"

uint64_t env_uv_thread_cpu_ns(void)
{
    struct timespec time;
    CHECK(clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time) == 0);
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
}
