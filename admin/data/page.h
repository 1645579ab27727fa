/* admin/data/page.h -- an export as pages that a person reads in a browser, without a network.
 *
 * Whatever people wrote is text there; the pages have no script and may run none. Each function
 * appends HTML to out. Borrows: every argument until return. Thread: one. */
#ifndef ADMIN_DATA_PAGE_H_
#define ADMIN_DATA_PAGE_H_

#include "admin/data/names.h"
#include "chatd/db/chat_codec.h"

/* Event seq of a chat stands on its page of this number, PAGE_FILE. */
#define PAGE_FILE "page-%llu.html"
static inline unsigned long long page_of(seq_t seq)
{
    return (seq - 1) / 2000 + 1;
}

/* What a page begins with. about: a line below the title. */
void page_begin(struct slice title, const char *about, struct buf *out);
/* A link in a line of its own. path: from the page on; note: behind the link. */
void page_link(const char *path, struct slice label, const char *note, struct buf *out);

struct page_event {
    const struct record_view *record;
    int64_t time_ms;
    seq_t linked; /* Events from this one on have a page: those before it are only named. */
};
void page_event(struct names *names, const struct page_event *event, struct buf *out);
/* A file of the event before. path: from the export's folder on; NULL: it is gone. */
void page_file(const char *path, struct slice name, struct slice mime, struct buf *out);

#endif /* ADMIN_DATA_PAGE_H_ */
