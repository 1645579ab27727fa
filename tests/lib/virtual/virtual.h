/* tests/lib/virtual/virtual.h -- what cluster.c and program.c need from the in-process back end.
 *
 * README.md explains how it works. Tests use tests/lib/cluster.h instead of this header. */
#ifndef TESTS_LIB_VIRTUAL_VIRTUAL_H_
#define TESTS_LIB_VIRTUAL_VIRTUAL_H_

#include <stdio.h>
#include <sys/types.h>

#include "log/base/base.h"

struct virtual_ops {
    /* Put the calling thread on virtual time, and back. All programs must end before that. */
    void (*begin)(void);
    void (*end)(void);
    bool (*is_on)(void);
    /* See program.h. output is closed when the program ends. */
    pid_t (*start)(FILE *output, const char *command);
    int (*wait)(pid_t pid);
    /* See cluster.h. */
    void (*step)(void);
    void (*set_clock_forward)(uint64_t ms);
    void (*hold)(pid_t pid, uint16_t first_port, uint16_t last_port);
};

/* Weak, because only the tests that link parley_test_virtual contain the programs. */
extern const struct virtual_ops VIRTUAL __attribute__((weak));

static inline bool virtual_is_on(void)
{
    return &VIRTUAL != NULL && VIRTUAL.is_on();
}

#endif /* TESTS_LIB_VIRTUAL_VIRTUAL_H_ */
