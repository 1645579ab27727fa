/* tests/chatd/lib/oathtool.c -- see oathtool.h. */
#include "tests/chatd/lib/oathtool.h"

#include <criterion/criterion.h>
#include <stdio.h>

void oathtool_codes(const char *secret, int64_t first_ms, struct app_code codes[], unsigned count)
{
    char command[256];
    snprintf(command, sizeof(command), "oathtool --totp --base32 --now @%lld --window %u '%s'",
             (long long)(first_ms / 1000), count - 1, secret);
    FILE *output = popen(command, "r");
    cr_assert_not_null(output);
    for (unsigned i = 0; i < count; i++)
        cr_assert_eq(fscanf(output, "%7s", codes[i].text), 1, "%s", command);
    cr_assert_eq(pclose(output), 0, "%s", command);
}
