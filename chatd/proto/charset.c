/* chatd/proto/charset.c -- see charset.h. Calls ICU. */
#include "chatd/proto/charset.h"

#include <ctype.h>
#include <unicode/ucnv.h>
#include <unicode/ucnv_cb.h>

#include "log/base/bytes.h"

/* Text with these labels is usually in a larger charset, which is also how browsers read it. For
 * ICU, cp949 is IBM's code page, which has no backslash and so cannot hold JSON. */
static const char *const SUPERSETS[][2] = {
    {"iso-8859-1", "windows-1252"}, {"latin1", "windows-1252"}, {"us-ascii", "windows-1252"},
    {"gb2312", "gb18030"},          {"euc-kr", "windows-949"},  {"cp949", "windows-949"},
};

bool charset_named(struct slice name, struct charset *out)
{
    struct charset charset = {0};
    UErrorCode status = U_ZERO_ERROR;
    for (size_t i = 0; i < ARRAY_COUNT(SUPERSETS); i++)
        if (slice_is_nocase(name, SUPERSETS[i][0])) name = slice_str(SUPERSETS[i][1]);
    if (name.len == 0 || name.len >= sizeof(charset.name)) return false;
    memcpy(charset.name, name.data, name.len);
    /* Check the name first, because ucnv_open searches the disk for one that it does not know. */
    if (ucnv_countAliases(charset.name, &status) == 0) return false;
    UConverter *converter = ucnv_open(charset.name, &status);
    if (U_FAILURE(status)) return false;
    charset.wide = ucnv_getMinCharSize(converter) > 1;
    ucnv_close(converter);
    *out = charset;
    return true;
}

/* Return the number of characters at the start of `text` that are in `set`. */
static size_t span(struct slice text, const char *set)
{
    size_t len = 0;
    while (len < text.len && memchr(set, ((const char *)text.data)[len], strlen(set)) != NULL)
        len++;
    return len;
}

/* Return NAME from the first "charset=NAME" in `text`, or an empty slice. */
static struct slice find_name(struct slice text)
{
    for (; text.len > 0; text = slice_from(text, 1)) {
        if (!slice_starts_nocase(text, "charset")) continue;
        struct slice name = slice_from(text, strlen("charset"));
        if (!slice_after(slice_from(name, span(name, " \t")), "=", &name)) continue;
        name = slice_from(name, span(name, " \t\"'"));
        const uint8_t *at = name.data;
        size_t len = 0;
        while (len < name.len && (isalnum(at[len]) || at[len] == '-' || at[len] == '_'))
            len++;
        return slice_range(name, 0, len);
    }
    return text;
}

struct charset charset_declared(struct slice body, struct slice type, struct charset otherwise)
{
    struct charset charset;
    if (slice_starts(body, UTF8_BOM)) return CHARSET_UTF8;
    if (slice_starts(body, "\xff\xfe") || slice_starts(body, "\xfe\xff"))
        return (struct charset){.name = "UTF-16", .wide = true};
    struct slice name = find_name(type);
    /* Without a byte order mark, ICU assumes big-endian. Browsers and .NET mean little-endian. */
    if (slice_is_nocase(name, "utf-16")) name = slice_str("UTF-16LE");
    return charset_named(name, &charset) ? charset : otherwise;
}

struct charset charset_of_payload(struct slice body, struct slice type)
{
    struct charset charset = charset_declared(body, type, CHARSET_UTF8);
    bool has_nul = body.len > 0 && memchr(body.data, '\0', body.len) != NULL;
    return charset.wide && !has_nul ? CHARSET_UTF8 : charset;
}

/* ICU's own callback writes the control character U+001A in some charsets, such as Shift_JIS. */
static void replace_invalid(const void *valid, UConverterToUnicodeArgs *args, const char *bytes,
                            int32_t len, UConverterCallbackReason reason, UErrorCode *status)
{
    (void)bytes;
    (void)len;
    if (reason > UCNV_IRREGULAR) return; /* The converter is being reset or closed. */
    *(bool *)(uintptr_t)valid = false;
    *status = U_ZERO_ERROR;
    ucnv_cbToUWriteUChars(args, &(UChar){0xfffd}, 1, 0, status);
}

bool charset_decode(struct slice bytes, struct charset charset, struct buf *out)
{
    enum { BYTES_MAX = 128 << 20 }; /* ICU counts the output, which may be longer, in 31 bits. */
    CHECK(bytes.len <= BYTES_MAX);
    if (bytes.len == 0) return true;
    bool valid = true;
    UErrorCode status = U_ZERO_ERROR;
    UConverter *converter = ucnv_open(charset.name, &status);
    ucnv_setToUCallBack(converter, replace_invalid, &valid, NULL, NULL, &status);
    CHECK(U_SUCCESS(status));

    /* If the text does not fit, ICU returns the length that it needs. */
    int32_t len = (int32_t)bytes.len;
    do {
        status = U_ZERO_ERROR;
        buf_reserve(out, (size_t)len);
        len = ucnv_toAlgorithmic(UCNV_UTF8, converter, (char *)out->data + out->len, len,
                                 bytes.data, (int32_t)bytes.len, &status);
    } while (status == U_BUFFER_OVERFLOW_ERROR);
    ucnv_close(converter);

    struct slice text = {out->data + out->len, (size_t)len};
    if (slice_after(text, UTF8_BOM, &text)) memmove(out->data + out->len, text.data, text.len);
    out->len += text.len;
    return valid && U_SUCCESS(status);
}
