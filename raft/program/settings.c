/* raft/program/settings.c -- see settings.h.
 *
 * The bytes are split into lines; a setting is given away when the line behind it shows
 * that it does not go on. */
#include "raft/program/settings.h"

#include <ctype.h>
#include <errno.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"

struct parser {
    setting_cb take;
    void *arg;
    unsigned line;
    struct setting next; /* name NULL: none waits. Its texts are the line's; value is in value. */
    struct buf value;
    bool goes_on; /* Its last line ended with a backslash. */
    char fault[SETTINGS_FAULT_BYTES];
};

PRINTF_LIKE(2, 3) static int wrong(struct parser *parser, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(parser->fault, sizeof(parser->fault), format, args);
    va_end(args);
    return -1;
}

/* ---- one line ---- */

static char *skip_space(char *text)
{
    return text + strspn(text, " \t");
}

static void trim_end(char *text)
{
    size_t len = strlen(text);
    while (len > 0 && (text[len - 1] == ' ' || text[len - 1] == '\t'))
        text[--len] = '\0';
}

static bool is_comment(const char *text)
{
    return *text == '\0' || *text == '#' || *text == ';';
}

/* `name = ...`, or `name: ...` with a space: an address is none. */
static bool is_setting(const char *text)
{
    size_t word = 0;
    while (isalnum((unsigned char)text[word]) || text[word] == '-' || text[word] == '_')
        word++;
    const char *behind = text + word + strspn(text + word, " \t");
    return word > 0 && (*behind == '=' || (*behind == ':' && strchr(" \t", behind[1]) != NULL));
}

/* `[name]`, and nothing behind it: [::1]:7001 is an address. */
static bool is_section(const char *text)
{
    const char *end = strchr(text, ']');
    return *text == '[' && end != NULL && is_comment(end + 1 + strspn(end + 1, " \t"));
}

/* Where the value in quotes at text ends; *text is moved into them. NULL: a fault. */
static char *quoted_end(struct parser *parser, char **text)
{
    char *end = strchr(*text + 1, **text);
    if (end == NULL) {
        wrong(parser, "missing closing quote: %.80s", *text);
        return NULL;
    }
    char *rest = skip_space(end + 1);
    if (!is_comment(rest)) {
        wrong(parser, "only a comment may follow the closing quote, not %.80s", rest);
        return NULL;
    }
    ++*text;
    return end;
}

/* In `"Name" <address>`, the quotes belong to the value. */
static bool is_quoted(char *text)
{
    char *end = *text == '"' ? strchr(text + 1, '"') : NULL;
    return (*text == '"' || *text == '\'') && (end == NULL || *skip_space(end + 1) != '<');
}

/* Add what text says, without its comment, to the value of the setting that waits. */
static int value_add(struct parser *parser, char *text)
{
    text = skip_space(text);
    parser->goes_on = false;
    if (parser->value.len > 0) buf_u8(&parser->value, '\n');
    if (strncmp(text, "\xe2\x80\x9c", 3) == 0 || strncmp(text, "\xe2\x80\x98", 3) == 0)
        return wrong(parser, "typographic quotes are not allowed; use \" or no quotes: %.80s",
                     text);
    char *end = text;
    if (is_quoted(text)) {
        end = quoted_end(parser, &text);
        if (end == NULL) return -1;
        *end = '\0';
    } else {
        while (!(is_comment(end) && (*end == '\0' || end == text || strchr(" \t", end[-1]))))
            end++;
        *end = '\0';
        trim_end(text);
        size_t len = strlen(text);
        parser->goes_on = len > 0 && text[len - 1] == '\\';
        if (parser->goes_on) text[len - 1] = '\0';
        trim_end(text);
    }
    buf_put(&parser->value, text, strlen(text));
    return 0;
}

/* Nothing more belongs to the setting that waits. */
static int setting_end(struct parser *parser)
{
    if (parser->next.name == NULL) return 0;
    buf_u8(&parser->value, '\0');
    parser->next.value = (const char *)parser->value.data;
    int rv = parser->take(parser->arg, &parser->next, parser->fault);
    if (rv != 0) parser->line = parser->next.line;
    parser->next.name = NULL;
    parser->value.len = 0;
    return rv;
}

static int section_begin(struct parser *parser, char *text)
{
    if (!is_section(text))
        return wrong(parser, "a section header must be [name] on a line of its own");
    *strchr(text, ']') = '\0';
    parser->next.section = skip_space(text + 1);
    trim_end(skip_space(text + 1));
    return 0;
}

static int line_take(struct parser *parser, char *line)
{
    char *text = skip_space(line);
    for (const char *at = text; *at != '\0'; at++)
        if (iscntrl((unsigned char)*at) && *at != '\t')
            return wrong(parser, "unexpected control character 0x%02x; this must be a text file",
                         (unsigned char)*at);
    bool inside = parser->next.name != NULL;
    if (inside && parser->goes_on) return value_add(parser, text);
    if (is_comment(text)) return 0;
    if (inside && text > line && !is_section(text) && !is_setting(text))
        return value_add(parser, text);
    if (setting_end(parser) != 0) return -1;
    if (*text == '[') return section_begin(parser, text);
    char *value = text + strcspn(text, "=:");
    if (value == text || *value == '\0') return wrong(parser, "expected `name = value`");
    *value = '\0';
    trim_end(text);
    parser->next.name = text;
    parser->next.line = parser->line;
    return value_add(parser, value + 1);
}

/* ---- the file ---- */

static bool is_utf8(const char *text)
{
    json_t *string = json_string(text); /* Jansson validates its strings. */
    json_decref(string);
    return string != NULL;
}

/* Each line ends with \n alone, and spaces that do not break, as web pages have them, are spaces.
 */
static void plain_text(struct buf *text)
{
    char *from = (char *)text->data, *to = from;
    for (; *from != '\0'; from++) {
        bool space = from[0] == '\xc2' && from[1] == '\xa0';
        if (from[0] == '\r' && from[1] == '\n') continue;
        *to++ = *from == '\r' ? '\n' : *from;
        if (!space) continue;
        to[-1] = ' ';
        from++;
    }
    *to = '\0';
    text->len = (size_t)(to - (char *)text->data) + 1;
}

/* Append raw to text with \n and an end mark. What is wrong with it, or NULL. */
static const char *decode(struct slice raw, struct buf *text)
{
    if (slice_starts(raw, "\xff\xfe") || slice_starts(raw, "\xfe\xff"))
        return "the file is UTF-16, but must be UTF-8; convert it with `iconv -f UTF-16 -t UTF-8`";
    (void)slice_after(raw, "\xef\xbb\xbf", &raw);
    buf_append(text, raw);
    buf_u8(text, '\0');
    if (strlen((char *)text->data) != text->len - 1)
        return "unexpected control character 0x00; this must be a text file in UTF-8. If it is "
               "UTF-16, convert it with `iconv -f UTF-16LE -t UTF-8`, or with UTF-16BE";
    plain_text(text);
    return NULL;
}

int settings_parse(const char *path, struct slice raw, setting_cb take, void *arg,
                   char why[SETTINGS_WHY_BYTES])
{
    struct parser parser = {.take = take, .arg = arg, .line = 1, .next = {.section = ""}};
    struct buf text = {0};
    const char *fault = decode(raw, &text);
    int rv = fault == NULL ? 0 : wrong(&parser, "%s", fault);
    for (char *line = (char *)text.data; rv == 0 && *line != '\0';) {
        char *end = line + strcspn(line, "\n");
        bool last = *end == '\0';
        *end = '\0';
        rv = is_utf8(line) ? line_take(&parser, line)
                           : wrong(&parser,
                                   "this line is not valid UTF-8; convert the file, for example "
                                   "with `iconv -f WINDOWS-1252 -t UTF-8`");
        line = last ? end : end + 1;
        if (rv == 0) parser.line++;
    }
    if (rv == 0) rv = setting_end(&parser);
    if (rv != 0)
        snprintf(why, SETTINGS_WHY_BYTES, "%.200s:%u: %s", path, parser.line, parser.fault);
    buf_free(&parser.value);
    buf_free(&text);
    return rv;
}

static int file_read(const char *path, struct buf *raw, char why[SETTINGS_WHY_BYTES])
{
    FILE *file = fopen(path, "re");
    buf_reserve(raw, SETTINGS_BYTES_MAX + 1);
    if (file != NULL) raw->len = fread(raw->data, 1, SETTINGS_BYTES_MAX + 1, file);
    int number = errno, rv = -1;
    if (file == NULL || ferror(file) != 0) /* A folder can be opened, not read. */
        snprintf(why, SETTINGS_WHY_BYTES, "%.200s: cannot read the file: %s", path,
                 strerror(number));
    else if (raw->len > SETTINGS_BYTES_MAX)
        snprintf(why, SETTINGS_WHY_BYTES,
                 "%.200s: a configuration file cannot be larger than 1 MiB", path);
    else
        rv = 0;
    if (file != NULL) fclose(file);
    return rv;
}

int settings_read(const char *path, setting_cb take, void *arg, char why[SETTINGS_WHY_BYTES])
{
    struct buf raw = {0};
    int rv = file_read(path, &raw, why);
    if (rv == 0) rv = settings_parse(path, buf_bytes(&raw), take, arg, why);
    buf_free(&raw);
    return rv;
}

int settings_text(const char *path, struct buf *text, char why[SETTINGS_WHY_BYTES])
{
    struct buf raw = {0};
    int rv = file_read(path, &raw, why);
    const char *fault = rv == 0 ? decode(buf_bytes(&raw), text) : NULL;
    if (fault != NULL) {
        snprintf(why, SETTINGS_WHY_BYTES, "%.200s: %s", path, fault);
        rv = -1;
    }
    buf_free(&raw);
    return rv;
}
