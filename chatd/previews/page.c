/* chatd/previews/page.c -- see page.h. Calls libxml2 and iconv.
 *
 * The title and the meta tags are cut out first: the parser's time grows faster than its input. */
#include "chatd/previews/page.h"

#include <errno.h>
#include <iconv.h>
#include <libxml/HTMLparser.h>
#include <stdio.h>
#include <strings.h>

#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum {
    TAG_BYTES = 4096,
    TAGS_BYTES = 32 * 1024,
    CHARSET_BYTES = 32,
};

/* What a field is taken from: the first one of these that the page has. */
static const struct {
    const char *names[3];
    size_t bytes_max;
} FIELDS[PAGE_FIELDS] = {
    [PAGE_TITLE] = {{"og:title", "twitter:title"}, 200},
    [PAGE_TEXT] = {{"og:description", "twitter:description", "description"}, 400},
    [PAGE_SITE] = {{"og:site_name"}, 100},
    [PAGE_IMAGE] = {{"og:image", "twitter:image"}, 2048},
};

/* ---- its tags ---- */

static bool begins(const char *at, const char *end, const char *text)
{
    return slice_starts_nocase((struct slice){at, (size_t)(end - at)}, text);
}

/* Behind the next text, which begins with no letter; or end. */
static const char *behind(const char *at, const char *end, const char *text)
{
    for (; (at = memchr(at, text[0], (size_t)(end - at))) != NULL; at++)
        if (begins(at, end, text)) return at + strlen(text);
    return end;
}

/* Behind the > that ends a tag: values in quotes may have one. */
static const char *tag_end(const char *at, const char *end)
{
    for (char quote = 0; at < end; at++) {
        if (quote == 0 && *at == '>') return at + 1;
        if (*at == quote)
            quote = 0;
        else if (quote == 0 && (*at == '"' || *at == '\'') && at[-1] == '=')
            quote = *at;
    }
    return end;
}

static void tags_cut(struct slice html, struct buf *out)
{
    const char *at = html.len == 0 ? "" : html.data, *end = at + html.len;
    while ((at = memchr(at, '<', (size_t)(end - at))) != NULL && out->len < TAGS_BYTES) {
        const char *from = at++;
        bool meta = begins(from, end, "<meta"), title = begins(from, end, "<title");
        if (begins(from, end, "<!--")) at = behind(at, end, "-->");
        if (begins(from, end, "<script")) at = behind(at, end, "</script");
        if (meta) at = tag_end(at, end);
        if (title) at = behind(at, end, "</title>");
        if ((meta || title) && at - from <= TAG_BYTES) buf_put(out, from, (size_t)(at - from));
    }
}

/* False: text names none. */
static bool charset_find(const char *text, char out[CHARSET_BYTES])
{
    const char *at = strcasestr(text, "charset=");
    if (at == NULL) return false;
    at += strlen("charset=");
    return sscanf(at + strspn(at, "\"' "), "%31[A-Za-z0-9_-]", out) == 1;
}

/* What is no UTF-8 is in the encoding that the server or the page names; browsers read Latin-1 as
 * Windows does. */
static void tags_convert(struct buf *tags, const char *type)
{
    char charset[CHARSET_BYTES];
    if (utf8_valid_bytes(buf_bytes(tags)) == tags->len) return;
    buf_u8(tags, 0);
    bool named = charset_find(type, charset) || charset_find((char *)tags->data, charset);
    if (!named || strcasecmp(charset, "iso-8859-1") == 0)
        snprintf(charset, sizeof(charset), "cp1252");
    struct buf text = {0};
    size_t left = tags->len - 1, room = 4 * tags->len;
    char *from = (char *)tags->data, *to = (char *)buf_grow(&text, room);
    iconv_t converter = iconv_open("UTF-8", charset);
    if ((intptr_t)converter != -1) {
        while (iconv(converter, &from, &left, &to, &room) == (size_t)-1 && errno == EILSEQ &&
               left > 0) {
            from++;
            left--;
        }
        iconv_close(converter);
    }
    text.len = utf8_valid_bytes((struct slice){text.data, text.len - room});
    buf_free(tags);
    *tags = text;
}

/* ---- what they say ---- */

struct reading {
    struct page *page;
    size_t ranks[PAGE_FIELDS]; /* Of the name that each is from: 1 for the last one there is. */
    struct buf title;
    bool in_title, had_title;
};

static void line_put(struct slice text, size_t bytes_max, struct buf *out)
{
    const uint8_t *bytes = text.data;
    out->len = 0;
    for (size_t i = 0; i < text.len && out->len < bytes_max; i++) {
        if (bytes[i] > ' ')
            buf_u8(out, bytes[i]);
        else if (out->len > 0 && out->data[out->len - 1] != ' ')
            buf_u8(out, ' ');
    }
    out->len = utf8_valid_bytes(buf_bytes(out));
    if (out->len > 0 && out->data[out->len - 1] == ' ') out->len--;
}

static const char *value_of(const xmlChar **attributes, const char *name)
{
    for (; attributes != NULL && attributes[0] != NULL; attributes += 2)
        if (attributes[1] != NULL && strcmp((const char *)attributes[0], name) == 0)
            return (const char *)attributes[1];
    return "";
}

static void tag_begins(void *arg, const xmlChar *tag, const xmlChar **attributes)
{
    struct reading *reading = arg;
    const char *content = value_of(attributes, "content"), *name = value_of(attributes, "property");
    reading->in_title = !reading->had_title && strcmp((const char *)tag, "title") == 0;
    reading->had_title |= reading->in_title;
    if (name[0] == '\0') name = value_of(attributes, "name");
    for (size_t field = 0; field < PAGE_FIELDS && content[0] != '\0'; field++) {
        const char *const *names = FIELDS[field].names;
        for (size_t i = 0; i < ARRAY_COUNT(FIELDS[0].names) && names[i] != NULL; i++) {
            size_t rank = ARRAY_COUNT(FIELDS[0].names) - i;
            if (strcasecmp(name, names[i]) != 0 || rank <= reading->ranks[field]) continue;
            reading->ranks[field] = rank;
            line_put(slice_str(content), FIELDS[field].bytes_max, &reading->page->fields[field]);
        }
    }
}

static void text_comes(void *arg, const xmlChar *text, int len)
{
    struct reading *reading = arg;
    if (reading->in_title) buf_put(&reading->title, text, (size_t)len);
}

static void tags_parse(struct slice tags, struct reading *reading)
{
    htmlSAXHandler calls = {.startElement = tag_begins, .characters = text_comes};
    htmlParserCtxtPtr parser =
        htmlCreatePushParserCtxt(&calls, reading, NULL, 0, NULL, XML_CHAR_ENCODING_UTF8);
    CHECK(parser != NULL);
    (void)htmlCtxtUseOptions(parser, HTML_PARSE_NONET | HTML_PARSE_NOERROR | HTML_PARSE_NOWARNING |
                                         HTML_PARSE_IGNORE_ENC);
    (void)htmlParseChunk(parser, tags.data, (int)tags.len, 1);
    xmlFreeDoc(parser->myDoc);
    htmlFreeParserCtxt(parser);
}

void page_read(struct slice html, const char *type, struct page *out)
{
    struct reading reading = {.page = out};
    struct buf tags = {0};
    *out = (struct page){0};
    tags_cut(html, &tags);
    tags_convert(&tags, type);
    if (tags.len > 0) tags_parse(buf_bytes(&tags), &reading);
    if (out->fields[PAGE_TITLE].len == 0)
        line_put(buf_bytes(&reading.title), FIELDS[PAGE_TITLE].bytes_max, &out->fields[PAGE_TITLE]);
    buf_free(&reading.title);
    buf_free(&tags);
}

void page_prepare(void)
{
    xmlInitParser();
}

void page_free(struct page *page)
{
    for (size_t i = 0; i < PAGE_FIELDS; i++)
        buf_free(&page->fields[i]);
}
