/* tests/lib/virtual/threads.h -- threads as coroutines, which take turns in the rounds of lockstep.
 *
 * A thread runs until it waits. When the test itself waits, the rounds run on its stack.
 * Thread: only the one that called threads_begin. */
#ifndef TESTS_LIB_VIRTUAL_THREADS_H_
#define TESTS_LIB_VIRTUAL_THREADS_H_

#include <poll.h>
#include <stdio.h>

#include "log/base/base.h"

#define FOREVER UINT64_MAX

/* What the threads of one program share. A new thread inherits it from its creator. */
struct process {
    FILE *output;                   /* Its stdout and stderr. */
    bool paused;                    /* By SIGSTOP. */
    unsigned pauses;                /* How often that has happened. */
    bool killed;                    /* It is cut off from the network while it frees its memory. */
    uint16_t held_first, held_last; /* It receives nothing from the ports in this range. */
};

/* A wait ends when a descriptor is ready, threads_wake names the channel, or the time is up. */
struct wait {
    struct pollfd *fds;
    size_t fds_count;
    const void *channel;
    uint64_t timeout_us;
};

struct thread;

/* settle is called before the clock jumps, and returns when no data is on its way. threads_end
 * discards the threads that are still waiting. */
void threads_begin(void (*settle)(void));
void threads_end(void);
bool threads_are_on(void); /* Any real thread may ask; true only for the one that began. */

uint64_t threads_now_us(void);
bool threads_in_test(void);            /* The caller is the test, not one of the threads. */
struct process *threads_process(void); /* The caller's; NULL for the test and its own threads. */

/* A thread must be joined or detached. thread_find returns NULL if id is not one's address. */
struct thread *thread_create(struct process *process, void *(*run)(void *arg), void *arg);
struct thread *thread_find(uintptr_t id);
void *thread_join(struct thread *thread);
void thread_detach(struct thread *thread);

/* Let the others run, for at least one round. Returns false if the time is up. */
bool threads_wait(struct wait wait);
void threads_wake(const void *channel);
void threads_step(void); /* Wait for the next round in which some thread runs. */

#endif /* TESTS_LIB_VIRTUAL_THREADS_H_ */
