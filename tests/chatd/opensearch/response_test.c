/* tests/chatd/opensearch/response_test.c -- classifying the errors in OpenSearch bulk responses. */
#include <criterion/criterion.h>

#include "chatd/opensearch/bulk.h"

#define ITEMS(first, second) "{\"errors\":true,\"items\":[" first "," second "]}"
#define DONE "{\"index\":{\"status\":201}}"
#define FAILED(action, status, type, reason)                              \
    "{\"" action "\":{\"status\":" #status ",\"error\":{\"type\":\"" type \
    "\",\"reason\":\"" reason "\"}}}"

static const struct {
    const char *response;
    int err;
    const char *retry, *cause;
} CASES[] = {
    {"{\"errors\":false}", 0, "", ""},
    {ITEMS(DONE, FAILED("index", 409, "version_conflict_engine_exception", "")), 0, "", ""},
    {ITEMS(DONE, FAILED("update", 409, "version_conflict_engine_exception", "")), ERR_IO, "",
     "409"},
    {ITEMS(DONE, FAILED("index", 429, "rejected_execution_exception", "secret")), ERR_BUSY,
     "b\n2\n", "overloaded"},
    {ITEMS(FAILED("index", 429, "circuit_breaking_exception", "heap"), DONE), ERR_BUSY, "a\n1\n",
     "heap"},
    {ITEMS(DONE, FAILED("index", 429, "cluster_block_exception", "")), ERR_IO, "", "read-only"},
    {ITEMS(DONE, FAILED("index", 403, "cluster_block_exception", "")), ERR_IO, "", "read-only"},
    {ITEMS(DONE, FAILED("index", 404, "index_not_found_exception", "")), ERR_NOT_FOUND, "", "lost"},
    {ITEMS(DONE, FAILED("index", 400, "mapper_parsing_exception", "secret")), ERR_REJECTED, "",
     "mapper"},
    {ITEMS(DONE, FAILED("index", 400, "index_closed_exception", "")), ERR_IO, "", "closed"},
    {"{\"errors\":true,\"items\":[" DONE "]}", ERR_IO, "", "unexpected"},
    {"<html>Welcome</html>", ERR_IO, "", "unexpected"},
    {"", ERR_IO, "", "unexpected"},
};

Test(response, a_bulk_succeeds_only_if_every_action_is_accounted_for)
{
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        char error[OPENSEARCH_ERROR_BYTES] = "";
        struct buf retry = {0};
        int err =
            bulk_check(slice_str("a\n1\nb\n2\n"), slice_str(CASES[i].response), &retry, error);
        cr_expect_eq(err, CASES[i].err, "%s", CASES[i].response);
        cr_expect(slice_is(buf_bytes(&retry), CASES[i].retry), "%s", CASES[i].response);
        cr_expect_not_null(strstr(error, CASES[i].cause), "%s", error);
        cr_expect_null(strstr(error, "secret"), "a message's text must not reach the log");
        buf_free(&retry);
    }
}
