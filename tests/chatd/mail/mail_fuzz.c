/* tests/chatd/mail/mail_fuzz.c -- parses the input as a sender address and as an OAuth token
 * response. Accepted input must not inject a header or an address into an email, or a line into a
 * request. */
#include <stdlib.h>

#include "chatd/mail/smtp.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static size_t count_headers(const char *name, const char *address)
{
    struct buf out = {0};
    size_t count = 0;
    mail_write(
        &(struct mail){
            .from = address, .from_name = name, .to = address, .subject = "", .text = ""},
        &out);
    for (size_t i = 0; i + 1 < out.len; i++)
        count += out.data[i] == '\n' && out.data[i + 1] != ' ';
    buf_free(&out);
    return count;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    char *text = mem_string((struct slice){data, bytes}), *name = NULL, *address = NULL;
    char encoded[MAIL_ENCODED_BYTES];
    struct buf token = {0};
    uint64_t usable_ms;
    if (mail_parse_sender(text, &name, &address) && mail_encode_address(address, encoded)) {
        CHECK(strpbrk(encoded, "<>, \r\n") == NULL &&
              strchr(encoded, '@') == strrchr(encoded, '@'));
        CHECK(count_headers(name, encoded) == count_headers(NULL, "a@b"));
    }
    if (oauth_token_read((struct slice){data, bytes}, &token, &usable_ms))
        CHECK(usable_ms > 0 && memchr(token.data, '\n', token.len) == NULL);
    buf_free(&token);
    free(address);
    free(name);
    free(text);
    return 0;
}
