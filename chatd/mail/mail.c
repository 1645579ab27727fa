/* chatd/mail/mail.c -- see mail.h. Calls ICU. */
#include "chatd/mail/mail.h"

#include <stdio.h>
#include <time.h>
#include <unicode/uidna.h>

#include "chatd/proto/base64.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum {
    NAME_BYTES_MAX = 64,
    DISPLAY_NAME_BYTES_MAX = 200,
    /* Bytes per encoded word, so that a line fits in 76 characters (RFC 2047, section 2). */
    WORD_BYTES_MAX = 39,
    DATE_BYTES = 64,
    PLAIN_LINE_BYTES_MAX = 900, /* RFC 5322, section 2.1.1 allows 998. */
    QUOTED_LINE_BYTES_MAX = 76, /* RFC 2045, section 6.7. */
};

/* ---- addresses ---- */

/* Count the leading bytes that are alphanumeric, non-ASCII or listed in `punctuation`. This covers
 * the address syntax of RFC 5321, section 4.1.2, except for quoted strings. Quoted strings are too
 * rare to support. */
static size_t count_allowed(const char *at, const char *end, const char *punctuation)
{
    const char *from = at;
    while (at < end && ((unsigned char)*at >= 0x80 || is_alnum(*at) ||
                        (*at != '\0' && strchr(punctuation, *at) != NULL)))
        at++;
    return (size_t)(at - from);
}

bool mail_address_valid(struct slice text)
{
    if (text.len == 0 || text.len > MAIL_ADDRESS_BYTES_MAX) return false;
    const char *name = text.data, *end = name + text.len;
    size_t name_len = count_allowed(name, end, ".!#$%&'*+/=?^_`{|}~-");
    const char *host = name + name_len + 1;
    return name_len > 0 && name_len <= NAME_BYTES_MAX && host < end && host[-1] == '@' &&
           *host != '-' && count_allowed(host, end, ".-") == (size_t)(end - host);
}

/* Unquote a display name. Inside quotes, a backslash escapes the next character. */
static void read_display_name(const char *start, const char *end, struct buf *out)
{
    while (end > start && end[-1] == ' ')
        end--;
    bool quoted = end - start >= 2 && *start == '"' && end[-1] == '"';
    for (start += quoted, end -= quoted; start < end; start++) {
        if (quoted && *start == '\\' && start + 1 < end) start++;
        buf_u8(out, (uint8_t)*start);
    }
}

bool mail_parse_sender(const char *text, char **name, char **address)
{
    struct slice mailbox = slice_str(text);
    struct buf display = {0};
    const char *bracket = strrchr(text, '<');
    if (bracket != NULL && text[mailbox.len - 1] == '>') {
        mailbox = slice_range(mailbox, (size_t)(bracket - text) + 1, mailbox.len - 1);
        read_display_name(text, bracket, &display);
    }
    bool valid = mail_address_valid(mailbox) && display.len <= DISPLAY_NAME_BYTES_MAX &&
                 utf8_valid_bytes(buf_bytes(&display)) == display.len;
    for (size_t i = 0; i < display.len; i++)
        valid = valid && display.data[i] >= ' ' && display.data[i] != 0x7f;
    if (valid) {
        *name = display.len > 0 ? mem_string(buf_bytes(&display)) : NULL;
        *address = mem_string(mailbox);
    }
    buf_free(&display);
    return valid;
}

/* Convert a domain to ASCII or Unicode with IDNA. Without the STD3 rules, a fullwidth @ or > would
 * become the ASCII one. Without nontransitional processing, straße.example would become
 * strasse.example, another domain. */
static bool convert_domain(const char *domain, bool to_ascii, char out[MAIL_DOMAIN_BYTES])
{
    UErrorCode error = U_ZERO_ERROR;
    UIDNAInfo info = UIDNA_INFO_INITIALIZER;
    UIDNA *idna = uidna_openUTS46(
        UIDNA_USE_STD3_RULES | UIDNA_NONTRANSITIONAL_TO_ASCII | UIDNA_NONTRANSITIONAL_TO_UNICODE,
        &error);
    int32_t len = (to_ascii ? uidna_nameToASCII_UTF8 : uidna_nameToUnicodeUTF8)(
        idna, domain, -1, out, MAIL_DOMAIN_BYTES, &info, &error);
    uidna_close(idna);
    return U_SUCCESS(error) && info.errors == 0 && len < MAIL_DOMAIN_BYTES;
}

/* libcurl could encode the domain, but only in a process whose locale is UTF-8. */
bool mail_encode_domain(const char *domain, char out[MAIL_DOMAIN_BYTES])
{
    const char *end = domain;
    while (*end != '\0' && (unsigned char)*end < 0x80)
        end++;
    if (*end == '\0') return snprintf(out, MAIL_DOMAIN_BYTES, "%s", domain) < MAIL_DOMAIN_BYTES;
    return convert_domain(domain, true, out);
}

/* Copy the address up to and including the @ to `out`, and return the number of bytes copied. */
static size_t copy_local_part(const char *address, char out[MAIL_ENCODED_BYTES])
{
    size_t local_len = strcspn(address, "@");
    CHECK(local_len <= NAME_BYTES_MAX && address[local_len] == '@');
    memcpy(out, address, local_len + 1);
    return local_len + 1;
}

bool mail_encode_address(const char *address, char out[MAIL_ENCODED_BYTES])
{
    size_t at = copy_local_part(address, out);
    return mail_encode_domain(address + at, out + at);
}

bool mail_decode_address(const char *address, char out[MAIL_ENCODED_BYTES])
{
    size_t at = copy_local_part(address, out);
    return convert_domain(address + at, false, out + at);
}

/* ---- the message ---- */

/* Whether the text can be sent without a transfer encoding. */
static bool text_plain(const char *text)
{
    for (size_t line = 0; *text != '\0'; text++) {
        line = *text == '\n' ? 0 : line + 1;
        if (line > PLAIN_LINE_BYTES_MAX || (line > 0 && (*text < ' ' || *text > '~'))) return false;
    }
    return true;
}

static void put_plain(struct buf *out, const char *text)
{
    for (; *text != '\0'; text++) {
        if (*text == '\n') buf_u8(out, '\r');
        buf_u8(out, (uint8_t)*text);
    }
}

static void put_quoted(struct buf *out, const char *text)
{
    for (size_t line = 0; *text != '\0'; text++) {
        char piece[4] = {*text};
        if (*text == '\n') {
            buf_str(out, "\r\n");
            line = 0;
            continue;
        }
        if (*text < ' ' || *text > '~' || *text == '=' || (*text == ' ' && text[1] == '\n'))
            snprintf(piece, sizeof(piece), "=%02X", (unsigned char)*text);
        if (line + strlen(piece) >= QUOTED_LINE_BYTES_MAX) {
            buf_str(out, "=\r\n");
            line = 0;
        }
        buf_str(out, piece);
        line += strlen(piece);
    }
}

/* Append the display name, quoted or encoded as needed. Encoded words never split a character. */
static void put_display_name(struct buf *out, const char *name)
{
    struct slice left = slice_str(name);
    if (count_allowed(name, name + left.len, " -") == left.len && text_plain(name)) {
        buf_printf(out, " %s ", name);
        return;
    }
    if (text_plain(name) && strpbrk(name, "\"\\") == NULL) {
        buf_printf(out, " \"%s\" ", name);
        return;
    }
    while (left.len > 0) {
        size_t len = utf8_valid_bytes(
            slice_range(left, 0, left.len < WORD_BYTES_MAX ? left.len : WORD_BYTES_MAX));
        CHECK(len > 0);
        buf_str(out, " =?utf-8?b?");
        base64_encode(BASE64, slice_range(left, 0, len), out);
        buf_str(out, "?=\r\n");
        left = slice_from(left, len);
    }
    buf_str(out, " ");
}

void mail_write(const struct mail *mail, struct buf *out)
{
    char date[DATE_BYTES];
    time_t now = (time_t)(mail->now_ms / 1000);
    struct tm parts;
    strftime(date, sizeof(date), "%a, %d %b %Y %H:%M:%S +0000", gmtime_r(&now, &parts));
    buf_printf(out, "Date: %s\r\nFrom:", date);
    put_display_name(out, mail->from_name != NULL ? mail->from_name : "Parley");
    buf_printf(out,
               "<%s>\r\nTo: <%s>\r\nSubject: %s\r\n"
               "Message-ID: <%016llx%s>\r\nAuto-Submitted: auto-generated\r\n"
               "MIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\n",
               mail->from, mail->to, mail->subject, (unsigned long long)mail->id,
               strchr(mail->from, '@'));
    if (mail->unsubscribe != NULL)
        buf_printf(
            out, "List-Unsubscribe: <%s>\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n",
            mail->unsubscribe);
    if (text_plain(mail->text)) {
        buf_str(out, "\r\n");
        put_plain(out, mail->text);
    } else {
        buf_str(out, "Content-Transfer-Encoding: quoted-printable\r\n\r\n");
        put_quoted(out, mail->text);
    }
}
