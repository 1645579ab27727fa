/* tests/lib/virtual/clock.c -- see clock.h. */
#include "tests/lib/virtual/clock.h"

#include <sys/time.h>
#include <sys/timex.h>
#include <time.h>

#include "log/env/lockstep.h"
#include "tests/lib/virtual/real.h"
#include "tests/lib/virtual/threads.h"

static uint64_t wall_offset_ms = LOCKSTEP_WALL_MS;

void clock_set_forward(uint64_t ms)
{
    wall_offset_ms += ms;
}

/* libwebsockets can round a timeout down to 0 ms. libuv then reruns that timer in a busy loop,
 * which ends only if the clock advances. So count the clock reads in each scheduler round. After
 * FREE_READS reads, each further read adds 1 us. */
static uint64_t monotonic_us(void)
{
    enum { FREE_READS = 200 };
    static uint64_t round_us, reads, crept_us;
    if (round_us != threads_now_us()) reads = 0;
    round_us = threads_now_us();
    if (++reads > FREE_READS) crept_us++;
    return round_us + crept_us;
}

/* The CPU-time clocks are virtual too, so that CPU budgets do not depend on the machine's speed. */
int clock_gettime(clockid_t clock, struct timespec *out)
{
    if (!threads_are_on()) return REAL(clock_gettime)(clock, out);
    bool wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    uint64_t us = monotonic_us() + (wall ? wall_offset_ms * 1000 : 0);
    *out = (struct timespec){(time_t)(us / 1000000), (long)(us % 1000000 * 1000)};
    return 0;
}

int gettimeofday(struct timeval *out, void *zone)
{
    struct timespec now;
    (void)zone;
    CHECK(clock_gettime(CLOCK_REALTIME, &now) == 0);
    *out = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
    return 0;
}

/* The virtual machine has NTP, so time that a test skips has really passed. */
int adjtimex(struct timex *query)
{
    return gettimeofday(&query->time, NULL) == 0 ? TIME_OK : -1;
}

time_t time(time_t *out)
{
    struct timespec now;
    CHECK(clock_gettime(CLOCK_REALTIME, &now) == 0);
    if (out != NULL) *out = now.tv_sec;
    return now.tv_sec;
}
