/* chatd/task/coroutine.c -- see coroutine.h. */
#include "chatd/task/coroutine.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <ucontext.h>

#if __has_include(<valgrind/valgrind.h>)
#include <valgrind/valgrind.h>
#else
#define VALGRIND_STACK_REGISTER(start, end) 0
#define VALGRIND_STACK_DEREGISTER(id) (void)(id)
#endif

#ifndef __has_feature
#define __has_feature(feature) 0
#endif
#if __has_feature(address_sanitizer) || defined(__SANITIZE_ADDRESS__)
#include <sanitizer/asan_interface.h>
#define ASAN(...) __VA_ARGS__
#else
#define ASAN(...)
#endif
#if __has_feature(thread_sanitizer) || defined(__SANITIZE_THREAD__)
#include <sanitizer/tsan_interface.h>
#define TSAN(...) __VA_ARGS__
#else
#define TSAN(...)
#endif

enum {
    /* The inaccessible area below the stack. A multiple of every page size. */
    GUARD_BYTES = 64 * 1024,
};

/* One side of a context switch: the coroutine, or the code that entered it. */
struct side {
    ucontext_t context;
    const void *stack;
    size_t stack_bytes;
    void *sanitizer; /* ASan's fake stack, or TSan's fiber. */
};

struct coroutine {
    struct side inside, outside;
    void (*body)(void *arg);
    void *arg;
    char *mapping; /* The mapped memory: GUARD_BYTES, followed by the stack. */
    unsigned valgrind_id;
};

/* Equivalent to swapcontext. That function is avoided because ASan intercepts it and prints a
 * warning, even when the switch is annotated. */
static void switch_sides(struct side *from, struct side *to)
{
    volatile bool resumed = false;
    CHECK(getcontext(&from->context) == 0);
    if (resumed) return;
    resumed = true;
    ASAN(__sanitizer_start_switch_fiber(&from->sanitizer, to->stack, to->stack_bytes));
    TSAN(__tsan_switch_to_fiber(to->sanitizer, 0));
    CHECK(setcontext(&to->context) == 0);
}

static void finish_switch_in(struct coroutine *coroutine)
{
    (void)coroutine;
    ASAN(__sanitizer_finish_switch_fiber(coroutine->inside.sanitizer, &coroutine->outside.stack,
                                         &coroutine->outside.stack_bytes));
}

/* The coroutine's entry point. makecontext passes only ints, so the pointer arrives in two
 * halves. */
static void start(unsigned high, unsigned low)
{
    struct coroutine *coroutine = (struct coroutine *)(uintptr_t)((uint64_t)high << 32 | low);
    finish_switch_in(coroutine);
    coroutine->body(coroutine->arg);
    CHECK(false);
}

static void prepare(struct coroutine *coroutine)
{
    ucontext_t *context = &coroutine->inside.context;
    uint64_t address = (uintptr_t)coroutine;
    CHECK(getcontext(context) == 0);
    context->uc_stack = (stack_t){.ss_sp = coroutine->mapping + GUARD_BYTES,
                                  .ss_size = coroutine->inside.stack_bytes};
    makecontext(context, (void (*)(void))start, 2, (unsigned)(address >> 32), (unsigned)address);
}

struct coroutine *coroutine_create(void (*body)(void *arg), void *arg, size_t stack_bytes)
{
    char *mapping = mmap(NULL, GUARD_BYTES + stack_bytes, PROT_NONE,
                         MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);
    if (mapping == MAP_FAILED) return NULL;
    char *stack = mapping + GUARD_BYTES;
    if (mprotect(stack, stack_bytes, PROT_READ | PROT_WRITE) != 0) {
        CHECK(munmap(mapping, GUARD_BYTES + stack_bytes) == 0);
        return NULL;
    }
    struct coroutine *coroutine = mem_alloc(sizeof(*coroutine));
    *coroutine =
        (struct coroutine){.inside = {.stack = stack, .stack_bytes = stack_bytes},
                           .body = body,
                           .arg = arg,
                           .mapping = mapping,
                           .valgrind_id = VALGRIND_STACK_REGISTER(stack, stack + stack_bytes)};
    TSAN(coroutine->inside.sanitizer = __tsan_create_fiber(0));
    prepare(coroutine);
    return coroutine;
}

void coroutine_destroy(struct coroutine *coroutine)
{
    /* The coroutine's functions never returned, so parts of its stack are still poisoned. Unpoison
     * them, or ASan would report errors in the next mapping at this address. */
    ASAN(__asan_unpoison_memory_region(coroutine->inside.stack, coroutine->inside.stack_bytes));
    TSAN(__tsan_destroy_fiber(coroutine->inside.sanitizer));
    VALGRIND_STACK_DEREGISTER(coroutine->valgrind_id);
    CHECK(munmap(coroutine->mapping, GUARD_BYTES + coroutine->inside.stack_bytes) == 0);
    free(coroutine);
}

void coroutine_enter(struct coroutine *coroutine)
{
    TSAN(coroutine->outside.sanitizer = __tsan_get_current_fiber());
    switch_sides(&coroutine->outside, &coroutine->inside);
    ASAN(__sanitizer_finish_switch_fiber(coroutine->outside.sanitizer, NULL, NULL));
}

void coroutine_leave(struct coroutine *coroutine)
{
    switch_sides(&coroutine->inside, &coroutine->outside);
    finish_switch_in(coroutine);
}
