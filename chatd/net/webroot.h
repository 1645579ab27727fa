/* chatd/net/webroot.h -- the files of the web client, read into memory at start.
 *
 * A file is found by its exact path ("/app.js"; "/" is "/index.html"): nothing outside the folder
 * can be named, whatever a request holds.
 * Owns:   the contents. Thread: any, once made; it never changes.
 * Errors: 0 or ERR_*. Limits: WEBROOT_FILES_MAX files of WEBROOT_BYTES_MAX in sum, one folder
 *         without folders inside. */
#ifndef CHATD_NET_WEBROOT_H_
#define CHATD_NET_WEBROOT_H_

#include "log/base/base.h"
#include "log/env/env.h"

enum {
    WEBROOT_FILES_MAX = 128,              /* Packed forms not counted. */
    WEBROOT_BYTES_MAX = 32 * 1024 * 1024, /* Packed forms counted. */
    WEBFORMS_MAX = 3,
};

struct webroot;

/* Everything here is borrowed from the webroot. */
struct webform {
    const char *coding; /* How it is packed, as Content-Encoding says it; NULL: it is not. */
    const char *etag;   /* Of these very bytes, in its quotes. */
    struct slice body;
};

struct webfile {
    const char *path; /* "/app.js" */
    const char *type; /* The content type. */
    bool lasting;     /* Its name has its hash ("-XXXXXXXX."): never other bytes. */
    struct webform forms[WEBFORMS_MAX]; /* The smallest first; the last one is not packed. */
    size_t forms_count;
};

/* Read folder (absolute; blocking). app.js.br and app.js.gz are packed forms of app.js. Names with
 * another ending than those of a web page (.html .js .css .svg .png .ico .webmanifest .json .map
 * .woff2 .wasm .mjs) are left out. ERR_NOT_FOUND: no such folder, or no index.html; ERR_TOO_BIG:
 * beyond a limit. */
MUST_CHECK int webroot_load(struct env *env, const char *folder, struct webroot **out);
void webroot_destroy(struct webroot *root); /* NULL is fine. */

/* The file at path, NULL when there is none. */
const struct webfile *webroot_find(const struct webroot *root, const char *path);

#endif /* CHATD_NET_WEBROOT_H_ */
