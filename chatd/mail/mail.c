/* chatd/mail/mail.c -- see mail.h. Calls libcurl. */
#include "chatd/mail/mail.h"

#include <curl/curl.h>
#include <stdio.h>
#include <time.h>

#include "chatd/net/url.h"
#include "log/base/bytes.h"

enum {
    CONNECT_MS = 5000,
    NAME_BYTES_MAX = 64,
    DATE_BYTES = 64,
    PLAIN_LINE_BYTES_MAX = 900, /* RFC 5322, section 2.1.1: 998. */
    QUOTED_LINE_BYTES_MAX = 76, /* RFC 2045, section 6.7. */
};

/* ---- what is good ---- */

/* RFC 5321, section 4.1.2, without quotes: nobody has them. */
static size_t letters(const char *at, const char *end, const char *signs)
{
    const char *from = at;
    while (at < end && ((unsigned char)*at >= 0x80 || is_alnum(*at) ||
                        (*at != '\0' && strchr(signs, *at) != NULL)))
        at++;
    return (size_t)(at - from);
}

bool mail_address_good(struct slice text)
{
    if (text.len == 0 || text.len > MAIL_ADDRESS_BYTES_MAX) return false;
    const char *name = text.data, *end = name + text.len;
    size_t name_len = letters(name, end, ".!#$%&'*+/=?^_`{|}~-");
    const char *host = name + name_len + 1;
    return name_len > 0 && name_len <= NAME_BYTES_MAX && host < end && host[-1] == '@' &&
           *host != '-' && letters(host, end, ".-") == (size_t)(end - host);
}

bool mail_server_good(const char *url)
{
    return url_place(url, "smtp") != URL_NOWHERE;
}

/* ---- sending ---- */

/* Whether every server passes it on as it is. */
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

/* Lines end with \r\n. libcurl doubles the dots that begin one. */
static void write_mail(const struct mail *mail, struct buf *out)
{
    char date[DATE_BYTES];
    time_t now = (time_t)(mail->now_ms / 1000);
    struct tm parts;
    strftime(date, sizeof(date), "%a, %d %b %Y %H:%M:%S +0000", gmtime_r(&now, &parts));
    buf_printf(out,
               "Date: %s\r\nFrom: Parley <%s>\r\nTo: <%s>\r\nSubject: %s\r\n"
               "Message-ID: <%016llx%s>\r\nAuto-Submitted: auto-generated\r\n"
               "MIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\n",
               date, mail->from, mail->to, mail->subject, (unsigned long long)mail->id,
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

static size_t give(char *to, size_t one, size_t room, void *arg)
{
    struct reader *left = arg;
    size_t bytes = reader_left(left) < one * room ? reader_left(left) : one * room;
    memcpy(to, read_bytes(left, bytes).data, bytes);
    return bytes;
}

int mail_send(const struct mail *mail, char why[MAIL_WHY_BYTES])
{
    char reason[CURL_ERROR_SIZE] = "", from[MAIL_ADDRESS_BYTES_MAX + 3];
    struct buf text = {0};
    CURL *curl = curl_easy_init();
    struct curl_slist *to = curl_slist_append(NULL, mail->to);
    CHECK(curl != NULL && to != NULL);
    write_mail(mail, &text);
    struct reader left = reader_of(buf_bytes(&text));
    snprintf(from, sizeof(from), "<%s>", mail->from);
    curl_easy_setopt(curl, CURLOPT_URL, mail->server);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "smtp,smtps");
    curl_easy_setopt(curl, CURLOPT_PROXY, "");
    curl_easy_setopt(
        curl, CURLOPT_USE_SSL,
        (long)(url_place(mail->server, "smtp") == URL_HERE ? CURLUSESSL_NONE : CURLUSESSL_ALL));
    curl_easy_setopt(curl, CURLOPT_USERPWD, mail->login);
    curl_easy_setopt(curl, CURLOPT_MAIL_FROM, from);
    curl_easy_setopt(curl, CURLOPT_MAIL_RCPT, to);
    curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(curl, CURLOPT_READFUNCTION, give);
    curl_easy_setopt(curl, CURLOPT_READDATA, &left);
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)MAIL_MS);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, reason);
    CURLcode code = curl_easy_perform(curl);
    if (code != CURLE_OK)
        snprintf(why, MAIL_WHY_BYTES, "%s", reason[0] != '\0' ? reason : curl_easy_strerror(code));
    curl_easy_cleanup(curl);
    curl_slist_free_all(to);
    buf_free(&text);
    return code == CURLE_OK ? 0 : -1;
}
