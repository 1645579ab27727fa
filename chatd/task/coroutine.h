/* chatd/task/coroutine.h -- a function on a stack of its own, which can pause and continue.
 *
 * In chatd, only task.c uses this. It is built on glibc's ucontext, and tells the sanitizers and
 * Valgrind about every switch of stacks.
 *
 * Owns:   the stack, which has a guard page: an overflow stops the process.
 * Thread: one at a time. */
#ifndef CHATD_TASK_COROUTINE_H_
#define CHATD_TASK_COROUTINE_H_

#include "log/base/base.h"

struct coroutine;

/* A task's stack. This is address space; only the pages that are touched take memory. Libraries
 * such as OpenSSL and ICU run on this stack too. */
enum { COROUTINE_STACK_BYTES = 512 * 1024 };

/* The first coroutine_enter calls body(arg), which must never return. NULL: the system has no
 * memory for a stack. */
struct coroutine *coroutine_create(void (*body)(void *arg), void *arg, size_t stack_bytes);
/* It must be paused or never entered, and its frames must own nothing. */
void coroutine_destroy(struct coroutine *coroutine);

/* Run it until it calls coroutine_leave. One coroutine may enter another. */
void coroutine_enter(struct coroutine *coroutine);
/* Pause the running coroutine, and return from the coroutine_enter that ran it. */
void coroutine_leave(struct coroutine *coroutine);

#endif /* CHATD_TASK_COROUTINE_H_ */
