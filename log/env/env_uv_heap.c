/* log/env/env_uv_heap.c -- see env_uv_heap.h.
 *
 * Trimming runs on the loop. A worker would gain nothing, because it would hold malloc's lock. */
#include "log/env/env_uv_heap.h"

#include <malloc.h>
#include <time.h>
#include <uv.h>

#include "log/base/mutant.h"
#include "log/env/env_uv_cpu.h"
#include "log/env/timer_grid.h"

enum {
    ARENAS = 2, /* With one for each thread, a node kept 37 MiB more. */
    /* A block of this size gets its own mapping. Entries, pages and WAL batches are smaller. */
    MAPPED_BYTES = 8 * 1024 * 1024,
    /* malloc keeps this much free memory at the end of each arena. A trim returns it only from the
     * first, so a front-end with little memory cannot afford more. */
    KEPT_BYTES = 4 * 1024 * 1024,
    BULK_KEPT_BYTES = 16 * 1024 * 1024,
    /* Below this limit, a node has no room for free memory. */
    SMALL_LIMIT_BYTES = 128 * 1024 * 1024,
    SMALL_MAPPED_BYTES = 128 * 1024,
    CHECK_MS = 500,
    CALM_CPU_US = CHECK_MS * 1000 / 10, /* A calm process uses less than a tenth of a core. */
    CALM_FIRST_MS = 5 * 1000,
    CALM_REPEAT_MS = 60 * 1000, /* Background work can free memory later. */
    /* A busy process needs some free memory, and would take it back right after a trim. So even
     * above its limit, it may grow by GROWTH_BYTES plus 1/GROWTH_SHARE of the limit. */
    GROWTH_BYTES = 16 * 1024 * 1024,
    GROWTH_SHARE = 8,
    /* Returning this much takes about 50 ms. A much longer pause could cause an election. */
    SPARE_BYTES_MAX = 256 * 1024 * 1024,
    MEASURE_SHARE = 1000, /* mallinfo2 visits every free block, and gets 0.1% of the time. */
};

void heap_configure(void)
{
    (void)mallopt(M_ARENA_MAX, ARENAS);
    if (!MUTANT(heap_unmapped)) (void)mallopt(M_MMAP_THRESHOLD, MAPPED_BYTES);
    (void)mallopt(M_TRIM_THRESHOLD, KEPT_BYTES);
}

void heap_configure_bulk(size_t limit_bytes)
{
    if (limit_bytes < SMALL_LIMIT_BYTES)
        (void)mallopt(M_MMAP_THRESHOLD, SMALL_MAPPED_BYTES);
    else
        (void)mallopt(M_TRIM_THRESHOLD, BULK_KEPT_BYTES);
}

/* Returns 0 if /proc cannot be read. */
static size_t resident_bytes(void)
{
    size_t bytes;
    return uv_resident_set_memory(&bytes) == 0 ? bytes : 0;
}

static uint64_t process_cpu_us(void)
{
    struct timespec time;
    CHECK(clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time) == 0);
    return (uint64_t)time.tv_sec * 1000000 + (uint64_t)time.tv_nsec / 1000;
}

static bool has_outgrown_limit(const struct heap_trimmer *trimmer, size_t resident)
{
    if (resident <= trimmer->limit_bytes || MUTANT(heap_unlimited)) return false;
    return resident > trimmer->trimmed_bytes + GROWTH_BYTES + trimmer->limit_bytes / GROWTH_SHARE;
}

/* Return how much of the resident memory is not allocated. */
static size_t measure_spare(struct heap_trimmer *trimmer, size_t resident)
{
    uint64_t began_ns = env_uv_thread_cpu_ns();
    struct mallinfo2 heap = mallinfo2();
    uint64_t took_us = (env_uv_thread_cpu_ns() - began_ns) / 1000;
    trimmer->measure_us = env_now_us(trimmer->env) + took_us * MEASURE_SHARE;
    size_t allocated = heap.uordblks + heap.hblkhd;
    return resident > allocated ? resident - allocated : 0;
}

/* A trim cannot be done in steps, so free memory must not pile up under a large limit. */
static bool has_much_to_spare(struct heap_trimmer *trimmer, size_t resident)
{
    if (resident <= SPARE_BYTES_MAX || MUTANT(heap_hoarded)) return false;
    return env_now_us(trimmer->env) >= trimmer->measure_us &&
           measure_spare(trimmer, resident) > trimmer->spare_bytes + SPARE_BYTES_MAX;
}

static void check_fired(struct env_timer *timer)
{
    struct heap_trimmer *trimmer = CONTAINER_OF(timer, struct heap_trimmer, timer);
    uint64_t cpu_us = process_cpu_us();
    bool calm = cpu_us - trimmer->cpu_us < CALM_CPU_US && !MUTANT(heap_never_calm);
    trimmer->cpu_us = cpu_us;
    trimmer->calm_ms = calm ? trimmer->calm_ms + CHECK_MS : 0;
    size_t resident = resident_bytes();
    if (trimmer->calm_ms % CALM_REPEAT_MS == CALM_FIRST_MS ||
        has_outgrown_limit(trimmer, resident) || has_much_to_spare(trimmer, resident)) {
        (void)malloc_trim(0);
        trimmer->trimmed_bytes = resident_bytes();
        trimmer->spare_bytes = measure_spare(trimmer, trimmer->trimmed_bytes);
    }
    env_timer_start_aligned(trimmer->env, timer, CHECK_MS, CHECK_MS);
}

void heap_trimmer_start(struct heap_trimmer *trimmer, struct env *env, size_t limit_bytes)
{
    *trimmer = (struct heap_trimmer){.env = env, .limit_bytes = limit_bytes};
    env_timer_init(&trimmer->timer, check_fired);
    env_timer_start_aligned(env, &trimmer->timer, CHECK_MS, CHECK_MS);
}
