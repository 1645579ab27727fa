/* jepsen/rig/shim.c -- parley-shim.so: stands before the C library in a process of a rig, and does
 * to its clocks, syncs, event loop and connections what the harness writes into jepsen/rig/shim.h's
 * page.
 *
 * Here are no CHECK and nothing of ours: it is alone in the process with the C library. Timers of
 * the kernel keep the true time; a process that sleeps by its own clock wakes and sees another. */
#include "jepsen/rig/shim.h"

#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static struct shim_page nothing;
static struct shim_page *page = &nothing;

static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static int (*real_clock_gettime)(clockid_t, struct timespec *);
static int (*real_epoll_wait)(int, struct epoll_event *, int, int);
static int (*real_connect)(int, const struct sockaddr *, socklen_t);
static int (*real_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);

__attribute__((constructor)) static void shim_load(void)
{
    /* POSIX lets a pointer to data become one to a function here. */
    *(void **)&real_fsync = dlsym(RTLD_NEXT, "fsync");
    *(void **)&real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
    *(void **)&real_epoll_wait = dlsym(RTLD_NEXT, "epoll_wait");
    *(void **)&real_connect = dlsym(RTLD_NEXT, "connect");
    *(void **)&real_timedwait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    *(void **)&real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    const char *path = getenv(SHIM_PAGE_ENV);
    int fd = path == NULL ? -1 : open(path, O_RDWR | O_CLOEXEC);
    if (fd < 0) return;
    void *shared = mmap(NULL, sizeof(*page), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (shared != MAP_FAILED) page = shared;
    close(fd);
}

/* ---- clocks ---- */

static int clock_true(clockid_t clock, struct timespec *out)
{
    if (real_clock_gettime != NULL) return real_clock_gettime(clock, out);
    return (int)syscall(SYS_clock_gettime, clock, out); /* Before shim_load. */
}

static void time_add(struct timespec *time, int64_t ns)
{
    int64_t sum = time->tv_nsec + ns % 1000000000;
    time->tv_sec += ns / 1000000000 + (sum >= 1000000000) - (sum < 0);
    time->tv_nsec = sum + (sum < 0 ? 1000000000 : 0) - (sum >= 1000000000 ? 1000000000 : 0);
}

static struct shim_clocks clocks_read(void)
{
    for (;;) {
        uint32_t number = __atomic_load_n(&page->clocks_number, __ATOMIC_ACQUIRE);
        struct shim_clocks clocks = *(volatile struct shim_clocks *)&page->clocks;
        __atomic_thread_fence(__ATOMIC_ACQUIRE);
        if (number % 2 == 0 && number == __atomic_load_n(&page->clocks_number, __ATOMIC_RELAXED))
            return clocks;
    }
}

/* What the wall clock shows more than it should. */
static int64_t wall_error_ns(const struct shim_clocks *clocks, int64_t now_ns)
{
    int64_t error = clocks->real_offset_ns + shim_skew_ns(clocks, now_ns);
    if (clocks->half_ns != 0 && (now_ns - clocks->base_ns) / clocks->half_ns % 2 != 0)
        error += clocks->real_strobe_ns;
    return error;
}

int clock_gettime(clockid_t clock, struct timespec *out)
{
    int rv = clock_true(clock, out);
    bool wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    bool mono = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE ||
                clock == CLOCK_MONOTONIC_RAW || clock == CLOCK_BOOTTIME;
    if (rv != 0 || (!wall && !mono) || page->clocks_number == 0) return rv;
    struct shim_clocks clocks = clocks_read();
    struct timespec now = *out;
    if (wall) (void)clock_true(CLOCK_MONOTONIC, &now);
    int64_t now_ns = (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
    time_add(out, wall ? wall_error_ns(&clocks, now_ns)
                       : clocks.mono_offset_ns + shim_skew_ns(&clocks, now_ns));
    return 0;
}

int gettimeofday(struct timeval *out, void *zone)
{
    struct timespec time;
    (void)zone;
    if (clock_gettime(CLOCK_REALTIME, &time) != 0) return -1;
    *out = (struct timeval){time.tv_sec, time.tv_nsec / 1000};
    return 0;
}

time_t time(time_t *out)
{
    struct timespec now = {0};
    (void)clock_gettime(CLOCK_REALTIME, &now);
    if (out != NULL) *out = now.tv_sec;
    return now.tv_sec;
}

/* The kernel waits by the true wall clock, the caller counted from ours. */
int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex,
                           const struct timespec *until)
{
    struct timespec shown = {0}, truly = {0}, moved = *until;
    if (page->clocks_number == 0) return real_timedwait(cond, mutex, until);
    (void)clock_gettime(CLOCK_REALTIME, &shown);
    (void)clock_true(CLOCK_REALTIME, &truly);
    time_add(&moved,
             (int64_t)(truly.tv_sec - shown.tv_sec) * 1000000000 + (truly.tv_nsec - shown.tv_nsec));
    return real_timedwait(cond, mutex, &moved);
}

/* ---- a slow CPU ---- */

static void delay_by(const uint32_t *us)
{
    uint32_t delay_us = __atomic_load_n(us, __ATOMIC_RELAXED);
    struct timespec delay = {delay_us / 1000000, delay_us % 1000000 * 1000};
    if (delay_us > 0) (void)nanosleep(&delay, NULL);
}

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout_ms)
{
    delay_by(&page->turn_delay_us);
    return real_epoll_wait(fd, events, count, timeout_ms);
}

/* ---- disks ---- */

static bool is_log(int fd)
{
    char link[40], path[512];
    snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
    ssize_t len = readlink(link, path, sizeof(path) - 1);
    path[len < 0 ? 0 : len] = '\0';
    return strstr(path, "/wal/") != NULL;
}

/* False: this sync shall fail. */
static bool sync_allowed(int fd)
{
    delay_by(&page->sync_delay_us);
    if (__atomic_load_n(&page->syncs_fail, __ATOMIC_RELAXED) == 0) return true;
    if (is_log(fd)) __atomic_store_n(&page->syncs_fail, 0, __ATOMIC_RELAXED);
    errno = EIO;
    return false;
}

int fsync(int fd)
{
    return sync_allowed(fd) ? real_fsync(fd) : -1;
}

int fdatasync(int fd)
{
    return sync_allowed(fd) ? real_fdatasync(fd) : -1;
}

/* ---- connections ---- */

int connect(int fd, const struct sockaddr *address, socklen_t bytes)
{
    struct sockaddr_in led;
    if (page->net == 0 || address->sa_family != AF_INET || bytes < sizeof(led))
        return real_connect(fd, address, bytes);
    memcpy(&led, address, sizeof(led));
    uint32_t host = ntohl(led.sin_addr.s_addr), to = host & 255;
    if (host >> 8 == page->net && to < 16 && to != page->place + 1)
        led.sin_addr.s_addr = htonl(page->net << 8 | (16 * to + page->place));
    return real_connect(fd, (const struct sockaddr *)&led, sizeof(led));
}
