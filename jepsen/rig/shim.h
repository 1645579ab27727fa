/* jepsen/rig/shim.h -- the page that a rig and one of its processes share: what shall go wrong
 * there.
 *
 * The process runs with parley-shim.so (jepsen/rig/shim.c) loaded before the C library. The harness
 * writes the page, the process obeys at its next call. All zeroes: nothing goes wrong.
 * Thread: one writer at a time; readers never wait. */
#ifndef JEPSEN_RIG_SHIM_H_
#define JEPSEN_RIG_SHIM_H_

#include <stdbool.h>
#include <stdint.h>

#define SHIM_PAGE_ENV "PARLEY_SHIM_PAGE" /* The path of the file that holds the page. */

/* How a process's clocks differ from the machine's. Since base_ns they run skew_ppm faster, by
 * turns of half_ns: the first number, the second, the first ... */
struct shim_clocks {
    int64_t base_ns;        /* Of the machine's CLOCK_MONOTONIC. */
    int64_t half_ns;        /* 0: no skew and no strobe. */
    int64_t skew_ppm[2];    /* Above -1,000,000: a clock never stands still. */
    int64_t mono_offset_ns; /* Only ever grows: a monotonic clock never goes back. */
    int64_t real_offset_ns;
    int64_t real_strobe_ns; /* Added to the wall clock in each second turn. */
};

struct shim_page {
    uint32_t clocks_number; /* Odd while clocks are written; readers look again when it changed. */
    uint32_t syncs_fail;    /* 1: each fsync and fdatasync fails with EIO, until one of a file in
                               a folder wal/ did: the shim writes 0 then. */
    uint32_t sync_delay_us; /* Each takes so much longer. */
    uint32_t turn_delay_us; /* So does each turn of an event loop. */
    struct shim_clocks clocks;
    /* Written before the start. Connections to NET.T are led to NET.(16 * T + place). */
    uint32_t net; /* The first three bytes of an IPv4 address; 0: nothing is led anywhere. */
    uint32_t place;
};

/* How far the skew has come at now_ns. */
static inline int64_t shim_skew_ns(const struct shim_clocks *clocks, int64_t now_ns)
{
    if (clocks->half_ns == 0) return 0;
    int64_t passed = now_ns - clocks->base_ns, half = clocks->half_ns;
    int64_t turns = passed / half, rest = passed % half;
    int64_t firsts = (turns + 1) / 2 * half, seconds = turns / 2 * half;
    if (turns % 2 == 0)
        firsts += rest;
    else
        seconds += rest;
    return (int64_t)((double)firsts * (double)clocks->skew_ppm[0] / 1e6 +
                     (double)seconds * (double)clocks->skew_ppm[1] / 1e6);
}

#endif /* JEPSEN_RIG_SHIM_H_ */
