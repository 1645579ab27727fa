/* tests/chatd/previews/page_fuzz.c -- fuzzes the web page parser, which must not crash and must
 * produce only short lines of text. */
#include "chatd/previews/page.h"
#include "chatd/proto/out.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    static const char *const PREFIXES[] = {"", "<title>", "<meta name=description content="};
    struct buf html = {0};
    struct page page;
    if (bytes == 0) return 0;
    const char *beginning = PREFIXES[data[0] % ARRAY_COUNT(PREFIXES)];
    buf_put(&html, beginning, strlen(beginning));
    buf_put(&html, data + 1, bytes - 1);
    page_read(buf_bytes(&html), data[0] & 4 ? "text/html; charset=shift_jis" : "", &page);
    for (size_t i = 0; i < PAGE_FIELDS; i++) {
        struct slice line = buf_bytes(&page.fields[i]);
        CHECK(line.len <= 2048 && utf8_valid_bytes(line) == line.len);
        CHECK(line.len == 0 || memchr(line.data, '\n', line.len) == NULL);
    }
    page_free(&page);
    buf_free(&html);
    return 0;
}
