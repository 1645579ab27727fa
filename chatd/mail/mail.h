/* chatd/mail/mail.h -- validates and encodes email addresses, and formats emails for smtp_send.
 *
 * Thread: any; no state. Format: RFC 5322, 2045, 2047, 8058. Addresses may contain Unicode. Their
 * domains are converted to ASCII (IDNA 2008, as specified by UTS #46). */
#ifndef CHATD_MAIL_MAIL_H_
#define CHATD_MAIL_MAIL_H_

#include "log/base/codec.h"

enum {
    MAIL_ADDRESS_BYTES_MAX = 254,
    MAIL_DOMAIN_BYTES = 256,
    MAIL_ENCODED_BYTES = 64 + 1 + MAIL_DOMAIN_BYTES,
};

/* All strings are borrowed. */
struct mail {
    const char *from, *to;   /* Valid addresses. */
    const char *from_name;   /* The name from mail_parse_sender, or NULL for "Parley". */
    const char *subject;     /* One line of ASCII. */
    const char *text;        /* UTF-8; each line ends with \n. */
    const char *unsubscribe; /* The ASCII link for one-click unsubscribe, or NULL. */
    int64_t now_ms;          /* The current Unix time. */
    uint64_t id;             /* The unique part of the Message-ID header. */
};
/* Append the headers and the body to `out`, with CRLF line endings. The caller must first convert
 * both addresses with mail_encode_address. */
void mail_write(const struct mail *mail, struct buf *out);

/* Whether `text` is a single address, with no line breaks or address separators. */
bool mail_address_valid(struct slice text);
/* Parse `ADDRESS`, `NAME <ADDRESS>` or `"NAME" <ADDRESS>`. The caller frees *name and *address.
 * *name is NULL if the text has no display name. */
MUST_CHECK bool mail_parse_sender(const char *text, char **name, char **address);
/* Convert a domain, or the domain of a valid address, to ASCII, as in zoe@xn--exmple-cua.org. The
 * local part is unchanged. Returns false if IDNA does not allow the domain. */
MUST_CHECK bool mail_encode_domain(const char *domain, char out[MAIL_DOMAIN_BYTES]);
MUST_CHECK bool mail_encode_address(const char *address, char out[MAIL_ENCODED_BYTES]);
/* Convert the domain of a valid address to Unicode. Returns false if IDNA does not allow the
 * domain, or the result is too long. */
MUST_CHECK bool mail_decode_address(const char *address, char out[MAIL_ENCODED_BYTES]);

#endif /* CHATD_MAIL_MAIL_H_ */
