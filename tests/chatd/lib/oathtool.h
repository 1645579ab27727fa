/* tests/chatd/lib/oathtool.h -- an authenticator app for tests. It runs OATH Toolkit's oathtool, so
 * that our codes are checked against an independent implementation. */
#ifndef TESTS_CHATD_LIB_OATHTOOL_H_
#define TESTS_CHATD_LIB_OATHTOOL_H_

#include <stdint.h>

struct app_code {
    char text[8];
};
/* Generate the TOTP codes for `count` consecutive time steps, starting at `first_ms`. `secret` is
 * in base32. An error fails the test. */
void oathtool_codes(const char *secret, int64_t first_ms, struct app_code codes[], unsigned count);

#endif /* TESTS_CHATD_LIB_OATHTOOL_H_ */
