/* tests/lib/test_keys.h -- key rings for tests. */
#ifndef TESTS_LIB_TEST_KEYS_H_
#define TESTS_LIB_TEST_KEYS_H_

#include "log/base/bytes.h"
#include "log/crypt/data_keys.h"

#define TEST_KEYS_PATH "/etc/data.key"

/* Build a key ring with one key for each character of `letters`, in order. A leading '-' stands for
 * the line `none` in a key file. An empty string gives an empty ring. */
static inline struct data_keys test_keys(const char *letters)
{
    struct data_keys keys = {0};
    struct buf text = {0};
    char why[256];
    for (const char *letter = letters; *letter != '\0'; letter++)
        if (*letter == '-')
            buf_str(&text, "none\n");
        else
            buf_printf(&text, "a-secret-for-tests-with-the-letter-%c\n", *letter);
    if (text.len > 0)
        CHECK(data_keys_parse(buf_bytes(&text), TEST_KEYS_PATH, &keys, why, sizeof(why)) == 0);
    buf_free(&text);
    return keys;
}

static inline key_id_t test_key_id(char letter)
{
    return test_keys((const char[]){letter, '\0'}).current;
}

#endif /* TESTS_LIB_TEST_KEYS_H_ */
