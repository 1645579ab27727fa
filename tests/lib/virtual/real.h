/* tests/lib/virtual/real.h -- calls the library function that this folder has replaced. */
#ifndef TESTS_LIB_VIRTUAL_REAL_H_
#define TESTS_LIB_VIRTUAL_REAL_H_

#include <dlfcn.h>

/* ASan replaces some of the same functions, and must still see the calls. */
#define REAL(name)                                                              \
    ({                                                                          \
        static void *_Atomic found;                                             \
        if (found == NULL) found = dlsym(RTLD_DEFAULT, "__interceptor_" #name); \
        if (found == NULL) found = dlsym(RTLD_NEXT, #name);                     \
        (__typeof__(&(name)))found;                                             \
    })

#endif /* TESTS_LIB_VIRTUAL_REAL_H_ */
