/* tests/chatd/accounts/totp_test.c -- which TOTP codes are accepted, and how guessing is throttled.
 * The expected codes come from oathtool. */
#include "chatd/accounts/totp.h"

#include <criterion/criterion.h>
#include <ctype.h>
#include <stdio.h>

#include "tests/chatd/lib/oathtool.h"

static const char SECRET[] = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ"; /* From RFC 6238, appendix B. */
static const int64_t NOW_MS = 1111111109000, YEAR_MS = 365LL * 24 * 3600 * 1000;
static struct totp totp;

static void set_up(void)
{
    cr_assert(totp_init(&totp, slice_str(SECRET)));
}
TestSuite(totp, .init = set_up, .timeout = 60);

/* Verify a code, then encode and decode the state, as a front-end does between attempts. */
static enum totp_result try(const char *input, int64_t now_ms)
{
    struct buf value = {0};
    enum totp_result result = totp_verify(&totp, slice_str(input), now_ms);
    totp_encode(&totp, &value);
    cr_assert_eq(totp_decode(buf_bytes(&value), &totp), 0);
    buf_free(&value);
    return result;
}

static struct app_code code_at(int64_t time_ms)
{
    struct app_code code;
    oathtool_codes(SECRET, time_ms, &code, 1);
    return code;
}

Test(totp, the_codes_of_oathtool_are_accepted_for_any_secret_and_time)
{
    static const int64_t STARTS_S[] = {59, 1790000000, 2147483600, 20000000000, 200000000000};
    struct app_code codes[200];
    char secret[TOTP_SECRET_LETTERS + 1];
    for (size_t i = 0; i < ARRAY_COUNT(STARTS_S); i++) {
        totp_secret_create(secret);
        cr_assert(totp_init(&totp, slice_str(secret)));
        oathtool_codes(secret, STARTS_S[i] * 1000, codes, ARRAY_COUNT(codes));
        for (size_t step = 0; step < ARRAY_COUNT(codes); step++) {
            /* Turn off replay detection, because two consecutive time steps can have the same
             * code. */
            totp.used_step = 0;
            cr_assert_eq(try(codes[step].text, STARTS_S[i] * 1000 + (int64_t)step * TOTP_STEP_MS),
                         TOTP_ACCEPTED, "%s, step %zu", secret, step);
        }
    }
}

Test(totp, a_clock_may_be_off_by_one_step)
{
    for (int64_t off = -2; off <= 2; off++) {
        set_up();
        cr_expect_eq(try(code_at(NOW_MS + off * TOTP_STEP_MS).text, NOW_MS),
                     off == -2 || off == 2 ? TOTP_WRONG : TOTP_ACCEPTED, "%d", (int)off);
    }
}

Test(totp, a_code_uses_up_itself_and_all_earlier_ones)
{
    cr_expect_eq(try(code_at(NOW_MS).text, NOW_MS), TOTP_ACCEPTED);
    cr_expect_eq(try(code_at(NOW_MS).text, NOW_MS), TOTP_WRONG);
    cr_expect_eq(try(code_at(NOW_MS).text, NOW_MS + TOTP_STEP_MS), TOTP_WRONG);
    cr_expect_eq(try(code_at(NOW_MS - TOTP_STEP_MS).text, NOW_MS), TOTP_WRONG);
    cr_expect_eq(try(code_at(NOW_MS + TOTP_STEP_MS).text, NOW_MS), TOTP_ACCEPTED);
}

Test(totp, input_is_accepted_as_people_type_or_paste_it)
{
    char codes[RECOVERY_CODES][RECOVERY_TEXT_BYTES + 1];
    cr_assert(totp_init(&totp, slice_str("gezd gnbv gy3t qojq gezd gnbv gy3t qojq\r\n")));
    cr_expect_eq(try("81804", NOW_MS), TOTP_UNKNOWN);
    cr_expect_eq(try("08180x", NOW_MS), TOTP_UNKNOWN);
    cr_expect_eq(totp.failures, 0, "neither could have been right");
    cr_expect_eq(try(" 081 804\n", NOW_MS), TOTP_ACCEPTED);
    do
        totp_recovery_create(&totp, codes);
    while (strchr(codes[0], 'o') == NULL || strchr(codes[0], 'l') == NULL);
    *strchr(codes[0], 'o') = '0';
    *strchr(codes[0], 'l') = '1';
    *strchr(codes[0], '-') = ' ';
    for (char *letter = codes[0]; *letter != '\0'; letter++)
        *letter = (char)toupper(*letter);
    cr_expect_eq(try(codes[0], NOW_MS), TOTP_RECOVERED);
    cr_expect_not(totp_init(&totp, slice_str("GEZDGNBVGY3TQOJQ")), "80 bits are too few");
    cr_expect_not(totp_init(&totp, slice_str("GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJ!")));
}

Test(totp, each_recovery_code_works_once_until_they_are_replaced)
{
    char old[RECOVERY_CODES][RECOVERY_TEXT_BYTES + 1], new[RECOVERY_CODES][RECOVERY_TEXT_BYTES + 1];
    totp_recovery_create(&totp, old);
    totp_recovery_create(&totp, new);
    for (size_t i = 0; i < RECOVERY_CODES; i++) {
        cr_expect_eq(try(old[i], NOW_MS), TOTP_UNKNOWN);
        cr_expect_eq(try(new[i], NOW_MS), TOTP_RECOVERED);
        cr_expect_eq(try(new[i], NOW_MS), TOTP_UNKNOWN);
    }
    cr_expect_eq(totp.recovery_count, 0);
}

Test(totp, a_recovery_code_survives_a_word_processor)
{
    char codes[RECOVERY_CODES][RECOVERY_TEXT_BYTES + 1], pasted[TOTP_INPUT_BYTES_MAX] = "\u00a0";
    totp_recovery_create(&totp, codes);
    for (const char *at = codes[0]; *at != '\0'; at++)
        snprintf(pasted + strlen(pasted), sizeof(pasted) - strlen(pasted), "%.*s",
                 *at == '-' ? 3 : 1, *at == '-' ? "\u2013" : at);
    cr_assert(strstr(pasted, "\u2013") != NULL);
    cr_expect_eq(try(pasted, NOW_MS), TOTP_RECOVERED);
}

Test(totp, a_year_allows_fewer_than_400_guesses_and_does_not_lock_the_user_out)
{
    char codes[RECOVERY_CODES][RECOVERY_TEXT_BYTES + 1];
    unsigned guesses = 0;
    int64_t now_ms = NOW_MS;
    totp_recovery_create(&totp, codes);
    for (;; now_ms += totp_wait_ms(&totp, now_ms)) {
        cr_assert_eq(try("000000", now_ms), TOTP_WRONG);
        cr_assert_lt(++guesses, 400);
        uint32_t wait_ms = totp_wait_ms(&totp, now_ms);
        cr_assert_eq(wait_ms > 0, guesses >= TOTP_FAILURES_FREE);
        if (wait_ms > 0) cr_assert_eq(try("000000", now_ms + wait_ms - 1), TOTP_THROTTLED);
        if (now_ms > NOW_MS + YEAR_MS) break;
    }
    cr_expect_eq(try(code_at(now_ms).text, now_ms), TOTP_THROTTLED, "even the right code");
    cr_expect_eq(try("000000", now_ms - 1000), TOTP_THROTTLED, "on a front-end that is behind");
    cr_expect_eq(try(codes[3], now_ms), TOTP_RECOVERED);
    cr_expect_eq(try(code_at(now_ms).text, now_ms), TOTP_ACCEPTED);
}
