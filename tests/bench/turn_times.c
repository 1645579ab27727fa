/* tests/bench/turn_times.c -- an LD_PRELOAD library that reports slow event loop iterations.
 *
 * It measures a thread's CPU time between two calls of epoll_wait, so other load on the machine has
 * little effect. For each iteration above a millisecond, it prints "turn_us N" on stderr. */
#include <stdio.h>
#include <sys/epoll.h>
#include <time.h>

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout_ms)
{
    static _Thread_local long long began_us;
    struct timespec now;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    long long now_us = now.tv_sec * 1000000LL + now.tv_nsec / 1000;
    if (began_us != 0 && now_us - began_us > 1000)
        fprintf(stderr, "turn_us %lld\n", now_us - began_us);
    began_us = now_us;
    return epoll_pwait(fd, events, count, timeout_ms, NULL);
}
