/* tests/chatd/accounts/passkey_fuzz.c -- fuzzes the parser of passkey responses. No input may cause
 * a crash, and an accepted passkey must survive being encoded and decoded. */
#include "chatd/accounts/passkey.h"

#include <openssl/evp.h>
#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

/* Parse `text` as a response. It is either base64url or the raw fuzzer input. */
static void check_response(struct slice text)
{
    const struct slice origin = slice_str("http://localhost:1");
    struct buf memory = {0}, row = {0};
    struct passkey made = {.name = origin}, again;
    char challenge[CHALLENGE_BYTES + 1];
    (void)passkey_client(text, PASSKEY_ASSERTION, origin, challenge);
    if (passkey_parse_new(text, origin, &made, &memory) == NULL) {
        passkey_encode(&made, &row);
        CHECK(passkey_decode(buf_bytes(&row), &again) == 0);
        CHECK(slice_equal(made.key, again.key) && slice_equal(made.id, again.id));
        CHECK(!passkey_signed(&made, text, text, text));
    }
    buf_free(&memory);
    buf_free(&row);
}

/* Prefix the input with the start of a valid response, so that it gets deeper into the parser. */
static void check_encoded(struct slice head, struct slice rest)
{
    struct buf whole = {0};
    buf_put(&whole, head.data, head.len);
    buf_put(&whole, rest.data, rest.len);
    char *text = mem_alloc(whole.len / 3 * 4 + 5);
    int len = EVP_EncodeBlock((unsigned char *)text, whole.data, (int)whole.len);
    for (int i = 0; i < len; i++) {
        if (text[i] == '+') text[i] = '-';
        if (text[i] == '/') text[i] = '_';
        if (text[i] == '=') len = i;
    }
    check_response((struct slice){text, (size_t)len});
    free(text);
    buf_free(&whole);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    enum { FLAGS = 32, HEAD = 37, ID = HEAD + 17, X = ID + 2, Y = X + 10 + 32 };
    static const uint8_t KEY[] = {0xa5, 1, 2, 3, 0x26, 0x20, 1, 0x21, 0x58, 32};
    uint8_t good[Y + 3] = {[FLAGS] = 0x45, [ID] = 1, [Y] = 0x22, [Y + 1] = 0x58, [Y + 2] = 32};
    const struct slice rest = {data, bytes};
    EVP_Digest("localhost", 9, good, NULL, EVP_sha256(), NULL);
    memcpy(good + X, KEY, sizeof(KEY));
    check_response(rest);
    check_encoded((struct slice){NULL, 0}, rest);
    check_encoded((struct slice){good, HEAD}, rest);
    check_encoded((struct slice){good, sizeof(good)}, rest);
    return 0;
}
