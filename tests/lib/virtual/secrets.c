/* tests/lib/virtual/secrets.c -- makes random bytes repeatable and password hashes cheap. */
#include <sodium.h>
#include <sys/random.h>

#include "tests/lib/soak.h"
#include "tests/lib/virtual/real.h"
#include "tests/lib/virtual/threads.h"

/* The virtual time that a password hash takes. It is realistic, so that concurrent logins
 * overlap. */
enum { HASH_US = 50 * 1000 };

ssize_t getrandom(void *out, size_t bytes, unsigned flags)
{
    static uint64_t calls;
    if (!threads_are_on()) return REAL(getrandom)(out, bytes, flags);
    uint64_t seed[randombytes_SEEDBYTES / sizeof(uint64_t)] = {test_seed(), calls++};
    randombytes_buf_deterministic(out, bytes, (const unsigned char *)seed);
    return (ssize_t)bytes;
}

int crypto_pwhash_str(char out[crypto_pwhash_STRBYTES], const char *const password,
                      unsigned long long bytes, unsigned long long passes, size_t memory_bytes)
{
    CHECK(sodium_init() == 1); /* The program must have initialized the library already. */
    if (threads_are_on()) {
        threads_wait((struct wait){.timeout_us = HASH_US});
        passes = crypto_pwhash_OPSLIMIT_MIN;
        memory_bytes = crypto_pwhash_MEMLIMIT_MIN;
    }
    return REAL(crypto_pwhash_str)(out, password, bytes, passes, memory_bytes);
}

/* Verification is already cheap, because it uses the cost parameters stored in the hash. */
int crypto_pwhash_str_verify(const char hash[crypto_pwhash_STRBYTES], const char *const password,
                             unsigned long long bytes)
{
    if (threads_are_on()) threads_wait((struct wait){.timeout_us = HASH_US});
    return REAL(crypto_pwhash_str_verify)(hash, password, bytes);
}
