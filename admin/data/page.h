/* admin/data/page.h -- render an export as HTML pages that work offline.
 *
 * All user content is escaped, and the pages forbid scripts. Each function appends HTML to `out`.
 * Borrows: every argument until return. Thread: not thread-safe. */
#ifndef ADMIN_DATA_PAGE_H_
#define ADMIN_DATA_PAGE_H_

#include "admin/data/names.h"
#include "chatd/db/chat_codec.h"
#include "chatd/polls/result.h"

/* PAGE_FILE formats a page's file name from its number. page_of returns the number of the page that
 * shows event `seq`. */
#define PAGE_FILE "page-%llu.html"
static inline unsigned long long page_of(seq_t seq)
{
    return (seq - 1) / 2000 + 1;
}

/* Start a page. `about` appears below the title. */
void page_begin(struct slice title, const char *about, struct buf *out);
/* Write a link on its own line, followed by `note`. `path` is relative to the page. */
void page_link(const char *path, struct slice label, const char *note, struct buf *out);

struct page_event {
    const struct record_view *record;
    int64_t time_ms;
    seq_t linked; /* References to events before this seq are shown as plain text, not as links. */
};
void page_event(struct names *names, const struct page_event *event, struct buf *out);
/* Write the result of the poll in the previous event. If `names` is NULL, leave out the voters. */
void page_poll(struct names *names, const struct poll_result *result, struct buf *out);
/* Write an attachment of the previous event. `path` is relative to the export's folder, or NULL if
 * the file is gone. */
void page_file(const char *path, struct slice name, struct slice mime, struct buf *out);

#endif /* ADMIN_DATA_PAGE_H_ */
