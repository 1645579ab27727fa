/* chatd/task/coroutine.h -- stackful coroutines.
 *
 * In chatd, only task.c uses this module. It is built on glibc's ucontext, and reports its stacks
 * and context switches to the sanitizers and Valgrind.
 *
 * Owns:   the stack, which has a guard page so that an overflow crashes the process.
 * Thread: one at a time. */
#ifndef CHATD_TASK_COROUTINE_H_
#define CHATD_TASK_COROUTINE_H_

#include "log/base/base.h"

struct coroutine;

/* The size of a task's stack. It is large because libraries such as OpenSSL and ICU run on it too.
 * Only the pages that are touched use physical memory. */
enum { COROUTINE_STACK_BYTES = 512 * 1024 };

/* Create a coroutine, or return NULL if its stack cannot be allocated. The first coroutine_enter
 * calls body(arg), which must never return. */
struct coroutine *coroutine_create(void (*body)(void *arg), void *arg, size_t stack_bytes);
/* Free a coroutine that is paused or was never entered. The stack is not unwound, so its frames
 * must not own any resources. */
void coroutine_destroy(struct coroutine *coroutine);

/* Run the coroutine until it calls coroutine_leave. One coroutine may enter another. */
void coroutine_enter(struct coroutine *coroutine);
/* Pause the running coroutine, and return from the coroutine_enter that ran it. */
void coroutine_leave(struct coroutine *coroutine);

#endif /* CHATD_TASK_COROUTINE_H_ */
