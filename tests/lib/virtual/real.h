/* tests/lib/virtual/real.h -- REAL(name) is the original version of a library function that the
 * files in this directory replace. */
#ifndef TESTS_LIB_VIRTUAL_REAL_H_
#define TESTS_LIB_VIRTUAL_REAL_H_

#include <dlfcn.h>

/* Prefer ASan's interceptor if there is one, so that ASan still sees the call. */
#define REAL(name)                                                              \
    ({                                                                          \
        static void *_Atomic found;                                             \
        if (found == NULL) found = dlsym(RTLD_DEFAULT, "__interceptor_" #name); \
        if (found == NULL) found = dlsym(RTLD_NEXT, #name);                     \
        (__typeof__(&(name)))found;                                             \
    })

#endif /* TESTS_LIB_VIRTUAL_REAL_H_ */
