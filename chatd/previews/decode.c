/* chatd/previews/decode.c -- see decode.h. Calls iconv and zlib. */
#include "chatd/previews/decode.h"

#include <errno.h>
#include <iconv.h>
#include <stdio.h>
#define ZLIB_CONST
#include <zlib.h>

#include "chatd/proto/out.h"
#include "log/base/bytes.h"

/* Translates the charset labels of web pages to iconv's names. iconv does not know some of these
 * labels. For others, it would use a smaller character set than browsers do. */
static const struct {
    const char *charset, *labels;
} ALIASES[] = {
    {"UTF-8", " utf-8 utf8 unicode-1-1-utf-8 "},
    {"CP1250", " x-cp1250 "},
    {"CP1251", " x-cp1251 "},
    {"CP1252", " iso-8859-1 iso8859-1 iso88591 iso_8859-1 latin1 l1 ascii us-ascii x-cp1252 "},
    {"CP1254", " iso-8859-9 iso8859-9 iso88599 iso_8859-9 latin5 l5 "},
    {"CP874", " tis-620 iso-8859-11 iso8859-11 iso885911 dos-874 "},
    {"ISO-8859-6", " iso-8859-6-i iso-8859-6-e "},
    {"ISO-8859-8", " iso-8859-8-i iso-8859-8-e logical visual "},
    {"KOI8-R", " koi koi8 koi8_r "},
    {"MACINTOSH", " x-mac-roman "},
    {"MAC-CYRILLIC", " x-mac-cyrillic x-mac-ukrainian "},
    {"GB18030", " gb2312 gb_2312 gb_2312-80 csgb2312 gbk x-gbk chinese "},
    {"BIG5", " cn-big5 csbig5 x-x-big5 "},
    {"CP932", " shift_jis shift-jis sjis x-sjis ms_kanji csshiftjis "},
    {"EUC-JP-MS", " euc-jp x-euc-jp "},
    {"ISO-2022-JP-3", " iso-2022-jp csiso2022jp "},
    {"CP949", " euc-kr cseuckr ks_c_5601-1987 ks_c_5601-1989 ksc5601 ksc_5601 korean windows-949 "},
    {"UTF-16LE", " utf-16 utf-16le unicode ucs-2 "},
    {"UTF-16BE", " utf-16be unicodefffe "},
};

struct slice decode_compressed(struct slice body, size_t bytes_max, struct buf *storage)
{
    enum { GZIP_OR_ZLIB = 32 };
    if (!slice_starts(body, "\x1f\x8b") && !slice_starts(body, "\x78")) return body;
    z_stream stream = {.next_in = body.data,
                       .avail_in = (uInt)body.len,
                       .next_out = buf_grow(storage, bytes_max),
                       .avail_out = (uInt)bytes_max};
    CHECK(inflateInit2(&stream, MAX_WBITS + GZIP_OR_ZLIB) == Z_OK);
    /* Ignore errors, because the page may be truncated and only its start is needed. */
    (void)inflate(&stream, Z_SYNC_FLUSH);
    storage->len = stream.total_out;
    (void)inflateEnd(&stream);
    return storage->len > 0 ? buf_bytes(storage) : body;
}

static bool charset_of_label(const char *label, char out[CHARSET_BYTES])
{
    char word[CHARSET_BYTES + 2];
    snprintf(word, sizeof(word), " %s ", label);
    for (size_t i = 0; i < ARRAY_COUNT(ALIASES); i++)
        if (strcasestr(ALIASES[i].labels, word) != NULL) label = ALIASES[i].charset;
    iconv_t converter = iconv_open("UTF-8", label);
    if ((intptr_t)converter == -1) return false;
    iconv_close(converter);
    snprintf(out, CHARSET_BYTES, "%s", label);
    return true;
}

bool decode_find_charset(const char *text, char out[CHARSET_BYTES])
{
    char label[CHARSET_BYTES];
    while ((text = strcasestr(text, "charset")) != NULL) {
        text += strlen("charset");
        text += strspn(text, " ");
        if (text[0] != '=') continue;
        return sscanf(text + strspn(text, "=\"' "), "%31[A-Za-z0-9_-]", label) == 1 &&
               charset_of_label(label, out);
    }
    return false;
}

void decode_text(struct slice text, const char *charset, struct buf *out)
{
    iconv_t converter = iconv_open("UTF-8", charset);
    if ((intptr_t)converter == -1) return;
    char *from = (char *)(uintptr_t)text.data;
    for (bool flushed = false; !flushed;) {
        char chunk[4096], *to = chunk;
        size_t space = sizeof(chunk);
        /* Flush at the end, because some converters hold a letter in case an accent follows. */
        flushed = text.len == 0;
        size_t result = iconv(converter, flushed ? NULL : &from, &text.len, &to, &space);
        bool invalid = result == (size_t)-1 && errno != E2BIG && text.len > 0;
        buf_put(out, chunk, utf8_valid_bytes((struct slice){chunk, sizeof(chunk) - space}));
        if (!invalid) continue;
        buf_str(out, "\ufffd");
        size_t unit = starts_with(charset, "UTF-16") && text.len > 1 ? 2 : 1;
        from += unit;
        text.len -= unit;
    }
    iconv_close(converter);
}
