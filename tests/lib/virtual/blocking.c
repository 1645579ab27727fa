/* tests/lib/virtual/blocking.c -- replaces the library functions that create threads or block.
 *
 * The definitions here also take precedence inside shared libraries such as libuv and libcurl.
 * Mutexes need no replacement, because no thread blocks while it holds one. */
#include <errno.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>
#include <uv.h>

#include "tests/lib/virtual/real.h"
#include "tests/lib/virtual/threads.h"

enum { SPINS_MAX = 64 };

/* The bounds of the executable's code, defined by the linker. */
extern const char __executable_start[], etext[];

static uint64_t timespec_us(const struct timespec *time)
{
    return (uint64_t)time->tv_sec * 1000000 + (uint64_t)time->tv_nsec / 1000;
}

/* ---- descriptors and sleep ---- */

static void await_ready(struct pollfd *fds, size_t count, int timeout_ms)
{
    /* Yield after SPINS_MAX non-blocking polls, so that a busy-polling thread cannot stall the
     * other threads and the virtual clock. */
    static unsigned spins;
    if (timeout_ms == 0 && ++spins < SPINS_MAX) return;
    spins = 0;
    threads_wait((struct wait){
        fds, count, .timeout_us = timeout_ms < 0 ? FOREVER : (uint64_t)timeout_ms * 1000});
}

static int interrupted(void)
{
    errno = EINTR;
    return -1;
}

/* The event that woke a thread may be gone by the time the thread runs. A poll without a timeout
 * must not return 0, so report EINTR instead. */
static int poll_result(int count, int timeout_ms)
{
    return count != 0 || timeout_ms >= 0 ? count : interrupted();
}

int poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
    /* Criterion calls poll() from the test's thread to wait for its runner. The runner is a real
     * process, so such calls need the real poll(). */
    const char *caller = __builtin_return_address(0);
    bool from_library = caller < __executable_start || caller >= etext;
    if (!threads_are_on() || (from_library && threads_in_test()))
        return REAL(poll)(fds, count, timeout_ms);
    /* Do not yield if the test's descriptors are already ready. The test can then write several
     * requests before any server runs, so that they race. */
    int ready = threads_in_test() ? REAL(poll)(fds, count, 0) : 0;
    if (ready != 0) return ready;
    await_ready(fds, count, timeout_ms);
    return poll_result(REAL(poll)(fds, count, 0), timeout_ms);
}

int epoll_pwait(int fd, struct epoll_event *events, int count, int timeout_ms, const sigset_t *mask)
{
    if (!threads_are_on()) return REAL(epoll_pwait)(fd, events, count, timeout_ms, mask);
    const struct process *process = threads_process();
    unsigned pauses = process != NULL ? process->pauses : 0;
    await_ready(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, timeout_ms);
    /* As on Linux, SIGSTOP followed by SIGCONT interrupts the wait. The event loop therefore runs
     * its overdue timers before it reads input. */
    if (process != NULL && process->pauses != pauses) return interrupted();
    return poll_result(REAL(epoll_pwait)(fd, events, count, 0, mask), timeout_ms);
}

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout_ms)
{
    return epoll_pwait(fd, events, count, timeout_ms, NULL);
}

int nanosleep(const struct timespec *time, struct timespec *left)
{
    if (!threads_are_on()) return REAL(nanosleep)(time, left);
    threads_wait((struct wait){.timeout_us = timespec_us(time)});
    return 0;
}

/* Make timerfd_create() fail, because a timerfd would run on real time. Without one, env_uv_brief.c
 * runs small writes on a worker thread instead of on the event loop. */
int timerfd_create(clockid_t clock, int flags)
{
    if (!threads_are_on()) return REAL(timerfd_create)(clock, flags);
    errno = EMFILE;
    return -1;
}

/* ---- threads ---- */

int pthread_create(pthread_t *id, const pthread_attr_t *attributes, void *(*run)(void *), void *arg)
{
    if (!threads_are_on()) return REAL(pthread_create)(id, attributes, run, arg);
    *id = (pthread_t)thread_create(threads_process(), run, arg);
    return 0;
}

int pthread_join(pthread_t id, void **out)
{
    if (thread_find(id) == NULL) return REAL(pthread_join)(id, out);
    void *result = thread_join(thread_find(id));
    if (out != NULL) *out = result;
    return 0;
}

int pthread_detach(pthread_t id)
{
    if (thread_find(id) == NULL) return REAL(pthread_detach)(id);
    thread_detach(thread_find(id));
    return 0;
}

/* ---- condition variables and semaphores ---- */

static int cond_wait(pthread_cond_t *cond, pthread_mutex_t *mutex, uint64_t timeout_us)
{
    CHECK(pthread_mutex_unlock(mutex) == 0);
    bool woken = threads_wait((struct wait){.channel = cond, .timeout_us = timeout_us});
    CHECK(pthread_mutex_trylock(mutex) == 0);
    return woken ? 0 : ETIMEDOUT;
}

int pthread_cond_wait(pthread_cond_t *cond, pthread_mutex_t *mutex)
{
    if (!threads_are_on()) return REAL(pthread_cond_wait)(cond, mutex);
    return cond_wait(cond, mutex, FOREVER);
}

int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex,
                           const struct timespec *until)
{
    struct timespec now;
    if (!threads_are_on()) return REAL(pthread_cond_timedwait)(cond, mutex, until);
    CHECK(clock_gettime(CLOCK_REALTIME, &now) == 0);
    if (timespec_us(until) <= timespec_us(&now)) return ETIMEDOUT;
    return cond_wait(cond, mutex, timespec_us(until) - timespec_us(&now));
}

int pthread_cond_broadcast(pthread_cond_t *cond)
{
    if (threads_are_on()) threads_wake(cond);
    return REAL(pthread_cond_broadcast)(cond);
}

/* This wakes all waiters, which POSIX allows pthread_cond_signal() to do. */
int pthread_cond_signal(pthread_cond_t *cond)
{
    if (threads_are_on()) threads_wake(cond);
    return REAL(pthread_cond_signal)(cond);
}

void uv_sem_wait(uv_sem_t *semaphore)
{
    if (!threads_are_on()) {
        REAL(uv_sem_wait)(semaphore);
        return;
    }
    while (uv_sem_trywait(semaphore) != 0)
        threads_wait((struct wait){.channel = semaphore, .timeout_us = FOREVER});
}

void uv_sem_post(uv_sem_t *semaphore)
{
    if (threads_are_on()) threads_wake(semaphore);
    REAL(uv_sem_post)(semaphore);
}
