/* chatd/mail/mail.h -- sending a mail by a server that takes it, from a thread that may wait.
 *
 * What is sent is encrypted, and the server's certificate is one that this machine trusts; without
 * both only a server on this machine is spoken to. libcurl is known in mail.c.
 * Thread: any. Bounds: MAIL_MS for a mail. Format: RFC 5322, 2045, 8058; addresses in any script.
 */
#ifndef CHATD_MAIL_MAIL_H_
#define CHATD_MAIL_MAIL_H_

#include "log/base/base.h"

enum {
    MAIL_MS = 10000, /* Some servers let strangers wait on purpose; we are none. */
    MAIL_ADDRESS_BYTES_MAX = 254,
    MAIL_WHY_BYTES = 256,
};

/* All are text, borrowed until return. */
struct mail {
    const char *server;      /* smtp://HOST:PORT or smtps://HOST:PORT. */
    const char *login;       /* user:password; NULL: it takes mail without. */
    const char *from, *to;   /* Addresses that are good. */
    const char *subject;     /* One line of ASCII. */
    const char *text;        /* UTF-8; each line ends with \n. */
    const char *unsubscribe; /* The link that a POST ends such mails by, ASCII; NULL: none. */
    int64_t now_ms;          /* Since 1970. */
    uint64_t id;             /* Tells it from all others. */
};
/* 0: the server has it. -1, and why it does not. */
MUST_CHECK int mail_send(const struct mail *mail, char why[MAIL_WHY_BYTES]);

/* Whether url is such a server. */
bool mail_server_good(const char *url);
/* Whether text is somebody's address, and nothing that ends a line or names another. */
bool mail_address_good(struct slice text);

#endif /* CHATD_MAIL_MAIL_H_ */
