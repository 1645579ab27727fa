/* raft/http/url.h -- where an address leads that an operator or another server names.
 *
 * Thread: any; no state. Format: RFC 3986, as libcurl reads it. */
#ifndef RAFT_HTTP_URL_H_
#define RAFT_HTTP_URL_H_

#include "log/base/codec.h"

enum url_place {
    URL_NOWHERE, /* It is none, or of another scheme; or it names a user. */
    URL_HERE,    /* This machine: what is said to it needs no encryption. */
    URL_AWAY,
};
/* scheme: "http" also stands for https, "smtp" for smtps. */
enum url_place url_place(const char *url, const char *scheme);

enum { URL_HOST_BYTES = 256 };
/* The host that url names, without its port, in small letters. False as URL_NOWHERE. */
bool url_host(const char *url, const char *scheme, char host[URL_HOST_BYTES]);

/* url, text with an end mark or empty, becomes where `to` leads from there. False: nowhere. */
MUST_CHECK bool url_follow(struct buf *url, struct slice to);

#endif /* RAFT_HTTP_URL_H_ */
