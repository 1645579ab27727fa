/* chatd/accounts/totp.c -- see totp.h. */
#include "chatd/accounts/totp.h"

#include <ctype.h>
#include <openssl/hmac.h>
#include <sodium.h>

enum {
    CODE_DIGITS = 6,
    CODE_MODULUS = 1000000,
    /* The accepted clock drift, in time steps. The phone's clock may be off, and typing takes time
     * (RFC 6238, 5.2). */
    DRIFT_STEPS = 1,
    RECOVERY_LETTERS = 16,
    RECOVERY_GROUP_LETTERS = 4,
    BASE32_BITS = 5,
};

static const char BASE32[] = "abcdefghijklmnopqrstuvwxyz234567";

void totp_encode(const struct totp *totp, struct buf *out)
{
    buf_put(out, totp->secret, sizeof(totp->secret));
    buf_u64(out, totp->used_step);
    buf_u32(out, totp->failures);
    buf_u64(out, (uint64_t)totp->failed_ms);
    buf_u8(out, totp->recovery_count);
    buf_put(out, totp->recovery, (size_t)totp->recovery_count * RECOVERY_HASH_BYTES);
}

int totp_decode(struct slice value, struct totp *out)
{
    struct reader r = reader_of(value);
    struct slice secret = read_bytes(&r, TOTP_SECRET_BYTES);
    *out = (struct totp){.used_step = read_u64(&r)};
    out->failures = read_u32(&r);
    out->failed_ms = (int64_t)read_u64(&r);
    out->recovery_count = read_u8(&r);
    struct slice hashes = read_bytes(&r, (size_t)out->recovery_count * RECOVERY_HASH_BYTES);
    if (r.failed || out->recovery_count > RECOVERY_CODES || out->failed_ms < 0) return ERR_CORRUPT;
    memcpy(out->secret, secret.data, secret.len);
    if (hashes.len > 0) memcpy(out->recovery, hashes.data, hashes.len);
    return 0;
}

/* Lowercase the input, and remove white space and dashes. Non-ASCII bytes are removed too, because
 * codes never contain them, and an editor may have substituted Unicode dashes or spaces. The result
 * is empty if the input is too long. */
static struct slice normalize(struct slice input, char out[TOTP_INPUT_BYTES_MAX])
{
    const uint8_t *bytes = input.data;
    size_t len = 0;
    for (size_t i = 0; i < input.len && input.len <= TOTP_INPUT_BYTES_MAX; i++)
        if (isascii(bytes[i]) && !isspace(bytes[i]) && bytes[i] != '-')
            out[len++] = (char)tolower(bytes[i]);
    return (struct slice){out, len};
}

static char random_letter(void)
{
    return BASE32[randombytes_uniform(sizeof(BASE32) - 1)];
}

/* ---- the secret ---- */

void totp_secret_create(char out[TOTP_SECRET_LETTERS + 1])
{
    for (size_t i = 0; i < TOTP_SECRET_LETTERS; i++)
        out[i] = (char)toupper(random_letter());
    out[TOTP_SECRET_LETTERS] = '\0';
}

bool totp_init(struct totp *totp, struct slice secret)
{
    char letters[TOTP_INPUT_BYTES_MAX];
    unsigned bits = 0, bits_count = 0, len = 0;
    *totp = (struct totp){0};
    if (normalize(secret, letters).len != TOTP_SECRET_LETTERS) return false;
    for (size_t i = 0; i < TOTP_SECRET_LETTERS; i++) {
        const char *found = memchr(BASE32, letters[i], sizeof(BASE32) - 1);
        if (found == NULL) return false;
        bits = (bits & 0xff) << BASE32_BITS | (unsigned)(found - BASE32);
        bits_count += BASE32_BITS;
        if (bits_count < 8) continue;
        bits_count -= 8;
        totp->secret[len++] = (uint8_t)(bits >> bits_count);
    }
    CHECK(len == TOTP_SECRET_BYTES);
    return true;
}

/* ---- recovery codes ---- */

/* Hash a recovery code. Codes never contain the digits 0 and 1, so read those as the letters o and
 * l. */
static void recovery_hash(struct slice letters, uint8_t out[RECOVERY_HASH_BYTES])
{
    uint8_t code[RECOVERY_LETTERS], hash[crypto_hash_sha256_BYTES];
    CHECK(letters.len == sizeof(code));
    memcpy(code, letters.data, sizeof(code));
    for (size_t i = 0; i < sizeof(code); i++)
        if (code[i] == '0' || code[i] == '1') code[i] = code[i] == '0' ? 'o' : 'l';
    crypto_hash_sha256(hash, code, sizeof(code));
    memcpy(out, hash, RECOVERY_HASH_BYTES);
}

void totp_recovery_create(struct totp *totp, char codes[RECOVERY_CODES][RECOVERY_TEXT_BYTES + 1])
{
    char letters[TOTP_INPUT_BYTES_MAX];
    for (size_t i = 0; i < RECOVERY_CODES; i++) {
        memset(codes[i], '-', RECOVERY_TEXT_BYTES);
        codes[i][RECOVERY_TEXT_BYTES] = '\0';
        for (size_t at = 0; at < RECOVERY_LETTERS; at++)
            codes[i][at + at / RECOVERY_GROUP_LETTERS] = random_letter();
        recovery_hash(normalize(slice_str(codes[i]), letters), totp->recovery[i]);
    }
    totp->recovery_count = RECOVERY_CODES;
}

static bool use_recovery_code(struct totp *totp, struct slice letters)
{
    uint8_t hash[RECOVERY_HASH_BYTES];
    recovery_hash(letters, hash);
    for (size_t i = 0; i < totp->recovery_count; i++) {
        if (sodium_memcmp(totp->recovery[i], hash, sizeof(hash)) != 0) continue;
        memmove(totp->recovery[i], totp->recovery[--totp->recovery_count], sizeof(hash));
        return true;
    }
    return false;
}

/* ---- codes from the authenticator app ---- */

/* This is HOTP (RFC 4226, section 5.3), with the time step as its counter. */
static uint32_t code_at(const struct totp *totp, uint64_t step)
{
    uint8_t counter[sizeof(step)], mac[EVP_MAX_MD_SIZE];
    unsigned mac_bytes;
    uint32_t number = 0;
    for (size_t i = 0; i < sizeof(counter); i++)
        counter[i] = (uint8_t)(step >> (8 * (sizeof(counter) - 1 - i)));
    CHECK(HMAC(EVP_sha1(), totp->secret, sizeof(totp->secret), counter, sizeof(counter), mac,
               &mac_bytes) != NULL);
    const uint8_t *chosen = mac + (mac[mac_bytes - 1] & 0x0f);
    for (size_t i = 0; i < sizeof(number); i++)
        number = number << 8 | chosen[i];
    return (number & INT32_MAX) % CODE_MODULUS;
}

static bool parse_code(struct slice text, uint32_t *code)
{
    const uint8_t *digits = text.data;
    *code = 0;
    if (text.len != CODE_DIGITS) return false;
    for (size_t i = 0; i < text.len; i++) {
        if (!isdigit(digits[i])) return false;
        *code = *code * 10 + (uint32_t)(digits[i] - '0');
    }
    return true;
}

/* Verify and consume a code. If it matches two time steps, mark the later step as used, so that the
 * code works only once. */
static bool use_code(struct totp *totp, uint32_t code, int64_t now_ms)
{
    int64_t now = now_ms / TOTP_STEP_MS;
    uint64_t before = totp->used_step;
    for (int64_t step = now - DRIFT_STEPS; step <= now + DRIFT_STEPS; step++)
        if (step > 0 && (uint64_t)step > before && code_at(totp, (uint64_t)step) == code)
            totp->used_step = (uint64_t)step;
    return totp->used_step != before;
}

uint32_t totp_wait_ms(const struct totp *totp, int64_t now_ms)
{
    if (totp->failures < TOTP_FAILURES_FREE) return 0;
    int64_t wait_ms = TOTP_WAIT_FIRST_MS, passed_ms = now_ms - totp->failed_ms;
    for (uint32_t i = TOTP_FAILURES_FREE; i < totp->failures && wait_ms < TOTP_WAIT_MAX_MS; i++)
        wait_ms *= 2;
    if (wait_ms > TOTP_WAIT_MAX_MS) wait_ms = TOTP_WAIT_MAX_MS;
    /* The failure is in the future, so the front-end that recorded it has a clock ahead of ours. */
    if (passed_ms < 0) return (uint32_t)wait_ms;
    return passed_ms < wait_ms ? (uint32_t)(wait_ms - passed_ms) : 0;
}

enum totp_result totp_verify(struct totp *totp, struct slice input, int64_t now_ms)
{
    char letters[TOTP_INPUT_BYTES_MAX];
    struct slice text = normalize(input, letters);
    uint32_t code;
    if (text.len == RECOVERY_LETTERS && use_recovery_code(totp, text)) {
        totp->failures = 0;
        return TOTP_RECOVERED;
    }
    if (!parse_code(text, &code)) return TOTP_UNKNOWN;
    if (totp_wait_ms(totp, now_ms) > 0) return TOTP_THROTTLED;
    if (use_code(totp, code, now_ms)) {
        totp->failures = 0;
        return TOTP_ACCEPTED;
    }
    if (totp->failures < UINT32_MAX) totp->failures++;
    totp->failed_ms = now_ms;
    return TOTP_WRONG;
}
