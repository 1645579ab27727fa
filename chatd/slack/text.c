/* chatd/slack/text.c -- parses one string: mrkdwn, plain text, or Markdown with Slack's additions.
 *
 * The current character selects a scan function. That function either consumes a construct, such as
 * a link, or leaves the character as text.
 *
 * Parsing takes linear time, although scan functions look ahead for the end of a construct. A
 * successful lookahead consumes the text that it read. A failed lookahead stops where the next one
 * would start. */
#include <ctype.h>

#include "chatd/slack/convert_impl.h"
#include "chatd/slack/emoji.h"

enum { USERNAME_BYTES_MAX = 64 };

static const char DELIMITERS[] = "*_~"; /* DELIMITERS[k] is the markup for the style flag 1 << k. */

struct scanner {
    struct converter *c;
    struct slice text;
    unsigned syntax, flags;
    unsigned quote_depth; /* The quote depth of the surrounding text. */
    bool quotes_rest;     /* A >>> has started a quote that runs to the end. */
    bool no_more_closers; /* No '>' remains in the text, so do not search again. */
    size_t url_end;       /* The end offset of the current bare URL. */
    size_t emoji_end;     /* The end offset of the most recent :emoji: name. */
    struct {
        size_t at, bytes; /* The delimiter's offset in the document, and its length. */
    } openers[3]; /* For each style, the latest unmatched opening delimiter on the current line. */
};

/* Each scan_ function returns the offset after what it consumed, or `i` if nothing matches at
 * `i`. */

static void put(struct scanner *s, size_t from, size_t to)
{
    doc_text(&s->c->doc, slice_range(s->text, from, to), s->flags);
}

/* Return the offset of the next character that is in `bytes`, starting at `i`, or text.len if there
 * is none. */
static size_t find_any(struct slice text, size_t i, const char *bytes)
{
    while (i < text.len && !is_one_of(byte_at(text, i), bytes))
        i++;
    return i;
}

static size_t run_bytes(struct slice text, size_t i)
{
    size_t end = i;
    while (byte_at(text, end) == byte_at(text, i))
        end++;
    return end - i;
}

static size_t scan_entity(struct scanner *s, size_t i)
{
    static const char *const ENTITIES[][2] = {{"&amp;", "&"}, {"&lt;", "<"}, {"&gt;", ">"}};
    for (size_t k = 0; k < ARRAY_COUNT(ENTITIES); k++) {
        if (!slice_starts(slice_from(s->text, i), ENTITIES[k][0])) continue;
        doc_text(&s->c->doc, slice_str(ENTITIES[k][1]), s->flags);
        return i + strlen(ENTITIES[k][0]);
    }
    return i;
}

/* Whether offset `i` is inside a word or path, where no emoji name or @username can start. Examples
 * are 10:100:1, std::thread::id and alice@example.org. */
static bool continues_word(const struct scanner *s, size_t i)
{
    char before = byte_at(s->text, i - 1);
    return is_alnum(before) || before == '/';
}

static size_t scan_emoji(struct scanner *s, size_t i)
{
    const char *emoji;
    if (continues_word(s, i) || (byte_at(s->text, i - 1) == ':' && i != s->emoji_end)) return i;
    size_t end = i + emoji_find(slice_from(s->text, i), &emoji);
    if (emoji != NULL)
        doc_text(&s->c->doc, slice_str(emoji), s->flags);
    else
        put(s, i, end);
    return s->emoji_end = end;
}

/* Scan a bare @username. Trailing punctuation, as in "@alice.", may or may not be part of the name,
 * so try the name with and without it. */
static size_t scan_username(struct scanner *s, size_t i)
{
    char id[USERNAME_BYTES_MAX];
    struct buf name = {0};
    size_t len = 0;
    if (!s->c->options->bare_mentions || continues_word(s, i)) return i;
    size_t escape = strlen(MARKDOWN_ESCAPE);
    if (i >= escape && slice_starts(slice_from(s->text, i - escape), MARKDOWN_ESCAPE)) return i;
    for (char c;
         len < sizeof(id) && (is_alnum(c = byte_at(s->text, i + 1 + len)) || is_one_of(c, "._-"));)
        id[len++] = (char)tolower(c);
    for (; len > 0; len--) {
        struct slice key = {id, len};
        if (mention_resolve(s->c, is_broadcast(key) ? SLACK_BROADCAST : SLACK_USERNAME, key, true,
                            &name)) {
            doc_text(&s->c->doc, buf_bytes(&name), s->flags);
            buf_free(&name);
            return i + 1 + len;
        }
        if (is_alnum(id[len - 1])) break;
    }
    return i;
}

/* ---- links and references ---- */

/* Append a link. In two cases, append only its label:
 * - Slack generated the link from a host name or email address inside code.
 * - The link is a phone number, which the renderer does not support. */
static void put_link(struct scanner *s, struct slice target, struct slice label)
{
    struct buf url = {0}, shown = {0};
    unsigned syntax = s->syntax & (TEXT_PLAIN | TEXT_STYLES);
    (void)text_flatten(s->c, target, syntax & TEXT_ENTITIES, &url);
    unsigned flags = s->flags | text_flatten(s->c, label, syntax, &shown);
    bool in_code = !(s->syntax & TEXT_EMOJI);
    bool phone = slice_starts(target, "tel:") && is_one_of(byte_at(label, 0), "+(0123456789");
    if (phone || (in_code && is_autolink(buf_bytes(&url), buf_bytes(&shown))))
        doc_text(&s->c->doc, buf_bytes(&shown), flags);
    else
        doc_link(&s->c->doc, buf_bytes(&url), buf_bytes(&shown), flags);
    buf_free(&url);
    buf_free(&shown);
}

/* Append a date reference, which has the form <!date^seconds^format^url|fallback>. */
static void put_date(struct scanner *s, struct slice fields, struct slice fallback)
{
    struct buf formatted = {0};
    int64_t seconds = slice_integer(slice_split(&fields, '^'));
    date_format(seconds, slice_split(&fields, '^'), &formatted);
    put_link(s, fields, either(fallback, buf_bytes(&formatted)));
    buf_free(&formatted);
}

static void put_mention(struct scanner *s, enum slack_mention_kind kind, struct slice id,
                        struct slice label)
{
    struct buf shown = {0};
    (void)text_flatten(s->c, label, s->syntax & TEXT_ENTITIES, &shown);
    mention_put(s->c, kind, id, buf_bytes(&shown), s->flags);
    buf_free(&shown);
}

static bool is_url(struct slice target, bool labeled)
{
    const char *colon = memchr(target.data, ':', target.len);
    return has_scheme(target) &&
           (labeled || colon[1] == '/' || is_linkable(target) || slice_starts(target, "tel:"));
}

/* Scan a link, mention or date in angle brackets. Senders often leave < and > unescaped, so
 * anything else in brackets is kept as text. */
static size_t scan_reference(struct scanner *s, size_t i)
{
    size_t bar = find_any(s->text, i + 1, "|<>\n");
    if (s->no_more_closers || !is_one_of(byte_at(s->text, bar), "|>")) return i;
    struct slice target = trimmed(slice_range(s->text, i + 1, bar)), id = target;
    bool word = target.len > 1 && find_any(target, 0, " \t") == target.len;
    bool date = slice_after(target, "!date^", &id), mention = word && !date;
    enum slack_mention_kind kind = SLACK_BROADCAST;
    if (mention && slice_after(target, "@", &id))
        kind = SLACK_USER;
    else if (mention && slice_after(target, "#", &id))
        kind = SLACK_CHANNEL;
    else if (mention && slice_after(target, "!subteam^", &id))
        kind = SLACK_GROUP;
    else
        mention = mention && slice_after(target, "!", &id) && is_broadcast(id);
    if (!date && !mention && !is_url(target, byte_at(s->text, bar) == '|')) return i;

    size_t end = find_any(s->text, bar, ">");
    s->no_more_closers = end == s->text.len;
    if (s->no_more_closers) return i;
    struct slice label = trimmed(slice_range(s->text, bar + (bar < end), end));
    if (date)
        put_date(s, id, label);
    else if (mention)
        put_mention(s, kind, id, label);
    else
        put_link(s, target, label);
    return end + 1;
}

/* Find the bracket that closes the one at i, or return 0. Brackets may nest two levels deep. */
static size_t find_closer(struct slice text, size_t i, const char pair[2], const char *stops)
{
    for (int depth = 0; i < text.len && depth <= 2 && !is_one_of(byte_at(text, i), stops); i++) {
        depth += (byte_at(text, i) == pair[0]) - (byte_at(text, i) == pair[1]);
        if (depth == 0) return i;
    }
    return 0;
}

/* An odd number of backticks means that a code span continues past the end of `text`. */
static bool has_odd_backticks(struct slice text)
{
    bool odd = false;
    for (size_t i = 0; i < text.len; i++)
        odd ^= byte_at(text, i) == '`';
    return odd;
}

/* Scan a [label](url) link. Slack's mrkdwn lacks this syntax, but tools written for Mattermost send
 * it. */
static size_t scan_markdown_link(struct scanner *s, size_t i)
{
    size_t middle = find_closer(s->text, i, "[]", "\n");
    if (middle == 0 || byte_at(s->text, middle + 1) != '(') return i;
    struct slice label = slice_range(s->text, i + 1, middle);
    bool angled = byte_at(s->text, middle + 2) == '<';
    size_t url = middle + 2 + angled;
    if (!is_linkable(slice_from(s->text, url)) || has_odd_backticks(label)) return i;
    size_t end =
        angled ? find_any(s->text, url, "<>|\n") : find_closer(s->text, middle + 1, "()", " \n<");
    if (end == 0 || (angled && !slice_starts(slice_from(s->text, end), ">)"))) return i;
    put_link(s, slice_range(s->text, url, end), label);
    return end + 1 + angled;
}

/* ---- styles, code and quotes ---- */

/* Scan a run of *, _ or ~. An opening delimiter is first appended as text, and is hidden once its
 * closing delimiter is found. Markdown's **bold** and ~~strike~~ are accepted too. A delimiter
 * cannot open a style after a slash, a backslash or '=', or before ')'. This protects logs/_old_/,
 * the shrug emoticon and count(*). */
static size_t scan_delimiter(struct scanner *s, size_t i)
{
    static const size_t RUN_MAX[] = {3, 1, 2};
    struct document *doc = &s->c->doc;
    size_t k = (size_t)(strchr(DELIMITERS, byte_at(s->text, i)) - DELIMITERS);
    size_t bytes = run_bytes(s->text, i), at = s->openers[k].at;
    enum char_class before = class_before(s->text, i), after = class_at(s->text, i + bytes);
    if (s->openers[k].bytes == bytes && before != CHAR_SPACE && after != CHAR_WORD) {
        doc_restyle(doc, at, at + bytes, DOC_HIDDEN);
        doc_restyle(doc, at, doc->text.len, 1u << k | (bytes == 3 ? DOC_ITALIC : 0));
        s->openers[k].bytes = 0;
        return i + bytes;
    }
    bool stored = !doc_is_full(doc);
    put(s, i, i + bytes);
    if (stored && bytes <= RUN_MAX[k] && before != CHAR_WORD && after != CHAR_SPACE &&
        !is_one_of(byte_at(s->text, i - 1), "/\\=") && byte_at(s->text, i + bytes) != ')') {
        s->openers[k].at = doc->text.len - bytes;
        s->openers[k].bytes = bytes;
    }
    return i + bytes;
}

/* Return the end of the code opened by `ticks` backticks at i, or 0. Only ``` can span lines. */
static size_t find_code_end(struct slice text, size_t i, size_t ticks)
{
    for (size_t end = i + ticks + 1; end < text.len; end++) {
        if (ticks < 3 && byte_at(text, end - 1) == '\n') break;
        if (byte_at(text, end) == '`' && slice_starts(slice_from(text, end), &"```"[3 - ticks]))
            return end;
    }
    return 0;
}

static void put_code(struct scanner *s, struct slice code, bool block)
{
    struct buf plain = {0};
    (void)text_flatten(s->c, code, s->syntax & (TEXT_ENTITIES | TEXT_REFERENCES), &plain);
    if (block) {
        doc_code_block(&s->c->doc, buf_bytes(&plain));
        memset(s->openers, 0, sizeof(s->openers));
    } else {
        doc_text(&s->c->doc, buf_bytes(&plain), s->flags | DOC_CODE);
    }
    buf_free(&plain);
}

static size_t scan_code(struct scanner *s, size_t i)
{
    size_t run = run_bytes(s->text, i), ticks = run < 3 ? run : 3;
    size_t end = run < 6 ? find_code_end(s->text, i, ticks) : 0;
    if (end == 0) {
        put(s, i, i + run);
        return i + run;
    }
    if (s->syntax & TEXT_RAW) {
        if (ticks == 3 && i == 0) doc_newline(&s->c->doc);
        unsigned kind = ticks == 3 ? DOC_FENCED : DOC_CODE;
        doc_text(&s->c->doc, slice_range(s->text, i, end), s->flags | kind);
        put(s, end, end + ticks);
        return end + ticks;
    }
    bool block = ticks == 3 && (s->syntax & TEXT_STRUCTURE);
    put_code(s, slice_range(s->text, i + ticks, end), block);
    return end + ticks + (block && byte_at(s->text, end + ticks) == '\n');
}

/* Set the quote depth for the line that starts at i, and skip its > or >>>. */
static size_t scan_line_start(struct scanner *s, size_t i)
{
    struct slice line = slice_from(s->text, i), rest = line;
    unsigned count = 0;
    for (struct slice after = line; !s->quotes_rest && count < 3;) {
        if (!slice_after(after, ">", &after) && !slice_after(after, "&gt;", &after)) break;
        if (++count != 2) rest = after;
    }
    if (count == 1 && byte_at(rest, 0) == '=') count = 0; /* ">= 5" is a comparison. */
    s->quotes_rest |= count == 3;
    if (count > 0) doc_newline(&s->c->doc);
    s->c->doc.quote_depth = s->quote_depth + (count > 0 || s->quotes_rest);
    return count == 0 ? i : i + line.len - rest.len + (byte_at(rest, 0) == ' ');
}

/* ---- the whole string ---- */

static size_t scan_construct(struct scanner *s, size_t i)
{
    char c = byte_at(s->text, i);
    unsigned syntax = i < s->url_end ? s->syntax & TEXT_ENTITIES : s->syntax;
    if (c == '&' && (syntax & TEXT_ENTITIES)) return scan_entity(s, i);
    if (c == ':' && (syntax & TEXT_EMOJI)) return scan_emoji(s, i);
    if (c == '@' && (syntax & TEXT_NAMES)) return scan_username(s, i);
    if (c == '<' && (syntax & TEXT_REFERENCES)) return scan_reference(s, i);
    if (c == '[' && (syntax & TEXT_STRUCTURE)) return scan_markdown_link(s, i);
    if (c == '`' && (syntax & (TEXT_STYLES | TEXT_RAW))) return scan_code(s, i);
    if (is_one_of(c, DELIMITERS) && (syntax & TEXT_STYLES)) return scan_delimiter(s, i);
    return i;
}

/* Append the byte at i, and the text after it up to the next construct or line. */
static size_t scan_text(struct scanner *s, size_t i)
{
    size_t end = i;
    do {
        if (end >= s->url_end) s->url_end = end + bare_url_bytes(s->text, end);
        if (byte_at(s->text, end++) != '\n') continue;
        memset(s->openers, 0, sizeof(s->openers));
        break;
    } while (end < s->text.len &&
             (is_alnum(byte_at(s->text, end)) || !is_one_of(byte_at(s->text, end), "&:@<[`*_~")));
    put(s, i, end);
    return end;
}

/* Return the end of the terminal escape sequence at i: a color, a window title or a character
 * set. */
static size_t escape_sequence_end(struct slice text, size_t i)
{
    char kind = byte_at(text, ++i);
    if (kind == ']') return find_any(text, i, "\a\033\n");
    if (!is_one_of(kind, "[(")) return i + (kind == '\\');
    for (i++; kind == '[' && byte_at(text, i) >= ' ' && byte_at(text, i) < '@';)
        i++;
    return i + (byte_at(text, i) >= '@' && byte_at(text, i) <= '~');
}

/* Strip terminal escape sequences, and convert carriage returns to line breaks. */
static struct slice without_terminal_codes(struct slice text, struct buf *clean)
{
    if (memchr(text.data, '\033', text.len) == NULL && memchr(text.data, '\r', text.len) == NULL)
        return text;
    for (size_t i = 0; i < text.len;) {
        char c = byte_at(text, i);
        if (c != '\033' && (c != '\r' || byte_at(text, i + 1) != '\n'))
            buf_u8(clean, c == '\r' ? '\n' : (uint8_t)c);
        i = c == '\033' ? escape_sequence_end(text, i) : i + 1;
    }
    return buf_bytes(clean);
}

void text_put(struct converter *c, struct slice text, unsigned syntax, unsigned flags)
{
    struct buf clean = {0};
    if (text.len == 0) return;
    struct scanner s = {.c = c,
                        .text = without_terminal_codes(text, &clean),
                        .syntax = syntax,
                        .flags = syntax & TEXT_RAW ? DOC_RAW : flags,
                        .quote_depth = c->doc.quote_depth};
    for (size_t i = 0; i < s.text.len;) {
        if ((syntax & TEXT_STRUCTURE) && (i == 0 || byte_at(s.text, i - 1) == '\n'))
            i = scan_line_start(&s, i);
        if (i == s.text.len) break;
        size_t end = scan_construct(&s, i);
        i = end > i ? end : scan_text(&s, i);
    }
    c->doc.quote_depth = s.quote_depth;
    buf_free(&clean);
}

unsigned text_flatten(struct converter *c, struct slice text, unsigned syntax, struct buf *out)
{
    struct document outer = c->doc;
    c->doc = (struct document){0};
    text_put(c, text, syntax, 0);
    unsigned flags = doc_plain(&c->doc, out);
    doc_free(&c->doc);
    c->doc = outer;
    return flags;
}

void text_link(struct converter *c, struct slice url, struct slice label, unsigned syntax)
{
    struct buf shown = {0}, target = {0};
    if (trimmed(url).len == 0) {
        text_put(c, label, syntax, 0);
        return;
    }
    (void)text_flatten(c, label, syntax, &shown);
    (void)text_flatten(c, url, TEXT_ENTITIES, &target);
    doc_link(&c->doc, buf_bytes(&target), buf_bytes(&shown), 0);
    buf_free(&shown);
    buf_free(&target);
}
