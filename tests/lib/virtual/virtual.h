/* tests/lib/virtual/virtual.h -- the interface through which cluster.c and program.c run programs
 * inside the test's process, on virtual time.
 *
 * README.md explains the design. Tests use tests/lib/cluster.h instead of this header. */
#ifndef TESTS_LIB_VIRTUAL_VIRTUAL_H_
#define TESTS_LIB_VIRTUAL_VIRTUAL_H_

#include <stdio.h>
#include <sys/types.h>

#include "log/base/base.h"

struct virtual_ops {
    /* begin() switches the calling thread to virtual time, and end() switches it back. All programs
     * must have exited before end() is called. */
    void (*begin)(void);
    void (*end)(void);
    bool (*is_on)(void);
    /* These implement program_start() and program_wait(). `output` is closed when the program
     * exits. */
    pid_t (*start)(FILE *output, const char *command);
    int (*wait)(pid_t pid);
    /* These implement cluster_step(), cluster_set_clock_forward() and cluster_hold_link(). */
    void (*step)(void);
    void (*set_clock_forward)(uint64_t ms);
    void (*hold)(pid_t pid, uint16_t first_port, uint16_t last_port);
};

/* This symbol is weak, because it is defined only in tests that link parley_test_virtual. */
extern const struct virtual_ops VIRTUAL __attribute__((weak));

static inline bool virtual_is_on(void)
{
    return &VIRTUAL != NULL && VIRTUAL.is_on();
}

#endif /* TESTS_LIB_VIRTUAL_VIRTUAL_H_ */
