/* chatd/previews/page.c -- see page.h. Calls libxml2.
 *
 * libxml2 takes superlinear time, so a simple scan first extracts the title and meta tags, and only
 * those tags are parsed. */
#include "chatd/previews/page.h"

#include <libxml/HTMLparser.h>
#include <strings.h>

#include "chatd/proto/charset.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum {
    TAG_BYTES = 4096,
    TAGS_BYTES = 32 * 1024,
};

/* The meta tags for each field, in order of preference. */
static const struct {
    const char *names[3];
    size_t bytes_max;
} FIELDS[PAGE_FIELDS] = {
    [PAGE_TITLE] = {{"og:title", "twitter:title"}, 200},
    [PAGE_TEXT] = {{"og:description", "twitter:description", "description"}, 400},
    [PAGE_SITE] = {{"og:site_name"}, 100},
    [PAGE_IMAGE] = {{"og:image", "twitter:image"}, 2048},
};

/* ---- extracting the tags ---- */

static bool begins(const char *at, const char *end, const char *text)
{
    return slice_starts_nocase((struct slice){at, (size_t)(end - at)}, text);
}

/* Return the position after the next match of `text`, or `end` if there is no match. `text` must
 * not start with a letter, because its first byte is matched case-sensitively. */
static const char *skip_past(const char *at, const char *end, const char *text)
{
    for (; (at = memchr(at, text[0], (size_t)(end - at))) != NULL; at++)
        if (begins(at, end, text)) return at + strlen(text);
    return end;
}

/* Return the position after the > that closes a tag, skipping quoted values. */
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

static void tags_extract(struct slice html, struct buf *out)
{
    const char *at = html.len == 0 ? "" : html.data, *end = at + html.len;
    while ((at = memchr(at, '<', (size_t)(end - at))) != NULL && out->len < TAGS_BYTES) {
        const char *from = at++;
        bool meta = begins(from, end, "<meta"), title = begins(from, end, "<title");
        if (begins(from, end, "<!--")) at = skip_past(at, end, "-->");
        if (begins(from, end, "<script")) at = skip_past(at, end, "</script");
        if (meta) at = tag_end(at, end);
        if (title) at = skip_past(at, end, "</title>");
        if ((meta || title) && at - from <= TAG_BYTES) buf_put(out, from, (size_t)(at - from));
    }
}

/* Return the charset that the page's meta tags declare, or UTF-8. */
static struct charset charset_of_tags(struct slice html)
{
    struct buf tags = {0};
    tags_extract(html, &tags);
    struct charset charset = charset_declared(html, buf_bytes(&tags), CHARSET_UTF8);
    buf_free(&tags);
    /* A tag that can be read as ASCII is wrong if it declares UTF-16. */
    return charset.wide ? CHARSET_UTF8 : charset;
}

/* Write the title and the meta tags to `out`, as UTF-8. Convert the page first, because in some
 * charsets a byte such as < or " can be part of another character. */
static void tags_decode(struct slice html, const char *type, struct buf *out)
{
    struct buf text = {0};
    struct charset charset = charset_declared(html, slice_str(type), charset_of_tags(html));
    (void)charset_decode(html, charset, &text);
    tags_extract(buf_bytes(&text), out);
    buf_free(&text);
}

/* ---- parsing the tags ---- */

struct parse_state {
    struct page *page;
    size_t ranks[PAGE_FIELDS]; /* The priority of each field's source tag; higher wins. */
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

static void on_start_tag(void *arg, const xmlChar *tag, const xmlChar **attributes)
{
    struct parse_state *state = arg;
    const char *content = value_of(attributes, "content"), *name = value_of(attributes, "property");
    state->in_title = !state->had_title && strcmp((const char *)tag, "title") == 0;
    state->had_title |= state->in_title;
    if (name[0] == '\0') name = value_of(attributes, "name");
    for (size_t field = 0; field < PAGE_FIELDS && content[0] != '\0'; field++) {
        const char *const *names = FIELDS[field].names;
        for (size_t i = 0; i < ARRAY_COUNT(FIELDS[0].names) && names[i] != NULL; i++) {
            size_t rank = ARRAY_COUNT(FIELDS[0].names) - i;
            if (strcasecmp(name, names[i]) != 0 || rank <= state->ranks[field]) continue;
            state->ranks[field] = rank;
            line_put(slice_str(content), FIELDS[field].bytes_max, &state->page->fields[field]);
        }
    }
}

static void on_text(void *arg, const xmlChar *text, int len)
{
    struct parse_state *state = arg;
    if (state->in_title) buf_put(&state->title, text, (size_t)len);
}

static void tags_parse(struct slice tags, struct parse_state *state)
{
    htmlSAXHandler calls = {.startElement = on_start_tag, .characters = on_text};
    htmlParserCtxtPtr parser =
        htmlCreatePushParserCtxt(&calls, state, NULL, 0, NULL, XML_CHAR_ENCODING_UTF8);
    CHECK(parser != NULL);
    (void)htmlCtxtUseOptions(parser, HTML_PARSE_NONET | HTML_PARSE_NOERROR | HTML_PARSE_NOWARNING |
                                         HTML_PARSE_IGNORE_ENC);
    (void)htmlParseChunk(parser, tags.data, (int)tags.len, 1);
    xmlFreeDoc(parser->myDoc);
    htmlFreeParserCtxt(parser);
}

void page_read(struct slice html, const char *type, struct page *out)
{
    struct parse_state state = {.page = out};
    struct buf tags = {0};
    *out = (struct page){0};
    tags_decode(html, type, &tags);
    if (tags.len > 0) tags_parse(buf_bytes(&tags), &state);
    if (out->fields[PAGE_TITLE].len == 0)
        line_put(buf_bytes(&state.title), FIELDS[PAGE_TITLE].bytes_max, &out->fields[PAGE_TITLE]);
    buf_free(&state.title);
    buf_free(&tags);
}

void page_free(struct page *page)
{
    for (size_t i = 0; i < PAGE_FIELDS; i++)
        buf_free(&page->fields[i]);
}
