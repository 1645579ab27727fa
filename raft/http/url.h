/* raft/http/url.h -- parses and classifies URLs from operators and other servers.
 *
 * Thread: any; no state. Format: RFC 3986, as libcurl reads it. */
#ifndef RAFT_HTTP_URL_H_
#define RAFT_HTTP_URL_H_

#include "log/base/codec.h"

enum url_locality {
    URL_INVALID, /* The URL is invalid, has the wrong scheme, or contains a username. */
    URL_LOCAL,   /* The host is this machine, so no encryption is needed. */
    URL_REMOTE,
};
/* Classify a URL. The `scheme` "http" also matches https, and "smtp" also matches smtps. */
enum url_locality url_locality(const char *url, const char *scheme);

enum { URL_HOST_BYTES = 256 };
/* Get the URL's lowercase host, without the port. Returns false in the URL_INVALID cases. */
bool url_host(const char *url, const char *scheme, char host[URL_HOST_BYTES]);

/* Resolve the reference `to` against `url` (NUL-terminated or empty), and store the result in
 * `url`. Returns false if the result is invalid. */
MUST_CHECK bool url_follow(struct buf *url, struct slice to);

#endif /* RAFT_HTTP_URL_H_ */
