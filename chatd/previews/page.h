/* chatd/previews/page.h -- what a web page says of itself in its head: Open Graph, or else its
 * title and description.
 *
 * Thread: any; no state. Bounds: of a page of any length some KiB are parsed. libxml2 is known in
 * page.c. Tests: preview_test, page_fuzz. */
#ifndef CHATD_PREVIEWS_PAGE_H_
#define CHATD_PREVIEWS_PAGE_H_

#include "log/base/codec.h"

enum page_field { PAGE_TITLE, PAGE_TEXT, PAGE_SITE, PAGE_IMAGE, PAGE_FIELDS };

/* Each is one line of UTF-8, cut to what a card shows; empty: it does not say. PAGE_IMAGE is an
 * address, perhaps a relative one. Owned, until page_free. */
struct page {
    struct buf fields[PAGE_FIELDS];
};

void page_prepare(void); /* Call it once, before any other thread reads a page. */

/* html: its beginning. type: its Content-Type. */
void page_read(struct slice html, const char *type, struct page *out);
void page_free(struct page *page);

#endif /* CHATD_PREVIEWS_PAGE_H_ */
