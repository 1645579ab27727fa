/* chatd/previews/page.h -- extracts a web page's Open Graph metadata, or else its title and
 * description.
 *
 * Thread: any; no state. Bounds: only a few KiB are parsed, however long the page is.
 * page.c uses libxml2. Tests: preview_test, page_fuzz. */
#ifndef CHATD_PREVIEWS_PAGE_H_
#define CHATD_PREVIEWS_PAGE_H_

#include "log/base/codec.h"

enum page_field { PAGE_TITLE, PAGE_TEXT, PAGE_SITE, PAGE_IMAGE, PAGE_FIELDS };

/* A page's metadata, which page_free frees. Each field is one line of UTF-8, truncated to fit a
 * preview card, or empty if missing. PAGE_IMAGE is a URL, which may be relative. */
struct page {
    struct buf fields[PAGE_FIELDS];
};

/* Extract the metadata from `html`, which may be truncated. `type` is the page's Content-Type.
 * If it declares no charset, the page's meta tags may. The default is UTF-8. */
void page_read(struct slice html, const char *type, struct page *out);
void page_free(struct page *page);

#endif /* CHATD_PREVIEWS_PAGE_H_ */
