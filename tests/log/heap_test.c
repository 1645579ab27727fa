/* tests/log/heap_test.c -- a process reuses freed memory, and returns it when it should.
 *
 * Method: the allocator and the kernel's page counts are real. The env has only a virtual clock and
 * one timer, and the process's CPU time is virtual too. */
#include <criterion/criterion.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <uv.h>

#include "log/base/aligned.h"
#include "log/env/env_uv_heap.h"

enum { MIB = 1024 * 1024, BLOCKS_MAX = 300, BUSY_PERCENT = 50, CALM_PERCENT = 3 };

static struct heap_trimmer trimmer;
static struct env_timer *timer;
static uint64_t now_us, cpu_us;
static void *pin; /* Keeps the freed blocks away from the end of the heap. */

int clock_gettime(clockid_t clock, struct timespec *time)
{
    if (clock != CLOCK_PROCESS_CPUTIME_ID) return (int)syscall(SYS_clock_gettime, clock, time);
    *time = (struct timespec){(time_t)(cpu_us / 1000000), (long)(cpu_us % 1000000 * 1000)};
    return 0;
}

static uint64_t virtual_now_us(struct env *env)
{
    (void)env;
    return now_us;
}

static void virtual_timer_start(struct env *env, struct env_timer *started, uint64_t delay_us)
{
    (void)env;
    timer = started;
    timer->due_us = now_us + delay_us;
}

static void start(size_t limit_mib)
{
    static const struct env_ops ops = {.now_us = virtual_now_us,
                                       .timer_start = virtual_timer_start};
    static struct env env = {&ops};
    cr_assert_eq(prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0), 0);
    heap_configure();
    heap_trimmer_start(&trimmer, &env, limit_mib * MIB);
}

static void run_for(uint64_t seconds, unsigned cpu_percent)
{
    for (uint64_t end_us = now_us + seconds * 1000000; now_us < end_us;) {
        cpu_us += (timer->due_us - now_us) * cpu_percent / 100;
        now_us = timer->due_us;
        timer->fired(timer);
    }
}

static size_t resident_mib(void)
{
    size_t bytes;
    cr_assert_eq(uv_resident_set_memory(&bytes), 0);
    return bytes / MIB;
}

static long page_faults(void)
{
    struct rusage usage;
    cr_assert_eq(getrusage(RUSAGE_SELF, &usage), 0);
    return usage.ru_minflt;
}

static void use_and_free(unsigned mib)
{
    static void *blocks[BLOCKS_MAX];
    for (unsigned i = 0; i < mib; i++)
        blocks[i] = memset(mem_alloc(MIB), 1, MIB);
    if (pin == NULL) pin = mem_alloc(MIB);
    for (unsigned i = 0; i < mib; i++)
        free(blocks[i]);
}

static void expect_reuse(unsigned mib)
{
    long before = 0;
    for (unsigned round = 0; round < 12; round++) {
        if (round == 2) before = page_faults();
        use_and_free(mib);
        run_for(10, BUSY_PERCENT);
    }
    long pages = page_faults() - before;
    cr_expect_lt(pages * getpagesize(), MIB, "%ld fresh pages", pages);
}

static void expect_resident_below(size_t mib)
{
    cr_expect_lt(resident_mib(), mib, "%zu MiB resident", resident_mib());
}

Test(heap, a_busy_process_reuses_its_memory)
{
    start(64);
    expect_reuse(40);
}

Test(heap, a_node_reuses_the_pages_of_many_reads_at_the_end_of_the_heap)
{
    start(64);
    heap_configure_bulk(SIZE_MAX);
    pin = mem_alloc(1);
    expect_reuse(12);
}

Test(heap, a_node_with_little_memory_keeps_no_large_free_blocks)
{
    start(32);
    heap_configure_bulk(32 * MIB);
    use_and_free(40);
    expect_resident_below(32);
}

/* Subscriptions, for example, do not count toward a node's limit. */
Test(heap, buffers_are_reused_even_if_the_memory_in_use_exceeds_the_limit)
{
    start(32);
    void *used = mem_alloc(40 * MIB);
    explicit_bzero(used, 40 * MIB);
    expect_reuse(8);
    free(used);
}

Test(heap, a_busy_process_returns_free_memory_above_its_limit)
{
    start(32);
    for (unsigned round = 0; round < 2; round++) {
        use_and_free(40);
        run_for(1, BUSY_PERCENT);
        expect_resident_below(32);
    }
}

Test(heap, free_memory_does_not_pile_up_under_a_large_limit)
{
    start(4096);
    use_and_free(BLOCKS_MAX);
    run_for(1, BUSY_PERCENT);
    expect_resident_below(256);
}

Test(heap, a_calm_process_returns_free_memory)
{
    start(256);
    size_t before = resident_mib();
    use_and_free(40);
    run_for(5, CALM_PERCENT);
    expect_resident_below(before + 4);
    use_and_free(40);
    run_for(60, CALM_PERCENT);
    expect_resident_below(before + 4);
}

Test(heap, aligned_buffers_do_not_grow_the_heap)
{
    static void *small[100];
    start(256);
    size_t before = resident_mib();
    for (size_t i = 0; i < ARRAY_COUNT(small); i++) {
        void *buffer = aligned_create(ENV_DIRECT_BYTES, MIB);
        cr_assert_eq((uintptr_t)buffer % ENV_DIRECT_BYTES, 0);
        explicit_bzero(buffer, MIB);
        small[i] = mem_alloc(100 + 16 * i);
        aligned_destroy(buffer);
    }
    expect_resident_below(before + 4);
    for (size_t i = 0; i < ARRAY_COUNT(small); i++)
        free(small[i]);
}
