/* tests/chatd/opensearch/response_fuzz.c -- parses the input as an OpenSearch bulk response, or as
 * part of one. Only complete actions may be retried, and any error message must be one printable
 * line. */
#include "chatd/opensearch/bulk.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static const char *const FRAMES[][2] = {
    {"", ""},
    {"{\"items\":[{\"index\":{\"status\":429}},{\"index\":{\"status\":", "}}]}"},
    {"{\"items\":[{\"index\":{\"error\":{\"type\":\"security_exception\",\"reason\":\"", "\"}}}]}"},
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    for (size_t i = 0; i < ARRAY_COUNT(FRAMES); i++) {
        char error[OPENSEARCH_ERROR_BYTES] = "";
        struct buf response = {0}, retry = {0};
        buf_reserve(&response, 1);
        buf_str(&response, FRAMES[i][0]);
        buf_put(&response, data, bytes);
        buf_str(&response, FRAMES[i][1]);
        int err = bulk_check(slice_str("a\n1\nb\n2\n"), buf_bytes(&response), &retry, error);
        CHECK(retry.len % 4 == 0 && retry.len <= 8);
        CHECK(err != 0 || retry.len == 0);
        CHECK((err != 0) == (error[0] != '\0'));
        for (const char *c = error; *c != '\0'; c++)
            CHECK(*c >= ' ' && *c <= '~');
        buf_free(&response);
        buf_free(&retry);
    }
    return 0;
}
