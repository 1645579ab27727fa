/* tests/chatd/files/s3_credentials_fuzz.c -- fuzzes the parser for S3 credentials files. The parser
 * must not crash, and any key that it accepts must have an id and a secret, without whitespace. */
#include "raft/s3/credentials.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    struct access_key key;
    if (access_key_parse((struct slice){data, bytes}, "default", &key) != 0) return 0;
    const char *const parts[] = {key.id, key.secret, key.token};
    CHECK(key.id[0] != '\0' && key.secret[0] != '\0');
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++)
        CHECK(strpbrk(parts[i], " \t\r\n") == NULL);
    access_key_free(&key);
    return 0;
}
