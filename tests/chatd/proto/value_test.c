/* tests/chatd/proto/value_test.c -- our JSON parser agrees with jansson on validity and values. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "log/base/codec.h"
#include "tests/chatd/proto/value_same.h"

static struct buf text;
static unsigned counts[THEY_DIFFER + 1];
static void tear_down(void)
{
    buf_free(&text);
}
TestSuite(value, .fini = tear_down, .timeout = 60);

static enum comparison compare(struct slice what)
{
    enum comparison comparison = value_same(what);
    counts[comparison]++;
    if (comparison == THEY_DIFFER) cr_assert_fail("%.*s", (int)what.len, (const char *)what.data);
    return comparison;
}

/* Valid JSON texts, chosen so that changing a single byte reaches many edge cases. */
static const char *const VALID[] = {
    "{\"i\":7,\"send\":{\"k\":\"\",\"b\":{\"k\":[]}}}",
    " [ null , true,false , {\t} ,\r\n[ 1 ] ] ",
    "[0,-0,10,-1.5,2e3,0.1E-2,1e+308,1e-999]",
    "[9223372036854775807,-9223372036854775808]",
    "[\"\\\"\\\\\\/\\b\\f\\n\\r\\t \x7f\"]",
    "[\"\\u0000\\u007f\\u0080\\u07FF\\u0800\\uffff\"]",
    "[\"\\ud7ff\\ud800\\udc00\\uDBFF\\uDFFF\\ue000\"]",
    "[\"\xc2\x80\xe0\xa0\x80\\n\xed\x9f\xbf\xf0\x90\x80\x80\xf4\x8f\xbf\xbf\"]",
    "{\"a\":1,\"\\u0062\":2,\"\\u0001\":3,\"ab\":4,\"\":5}",
};

/* At each position, insert every byte, substitute every byte, delete the byte, and truncate. */
Test(value, agrees_with_jansson_on_every_one_byte_change)
{
    for (size_t i = 0; i < ARRAY_COUNT(VALID); i++) {
        struct slice valid = slice_str(VALID[i]);
        cr_assert_eq(compare(valid), BOTH_READ, "%s", VALID[i]);
        for (size_t at = 0; at < valid.len; at++) {
            compare((struct slice){valid.data, at});
            for (unsigned change = 0; change <= 2 * 256; change++) {
                size_t rest = at + (change >= 256);
                text.len = 0;
                buf_put(&text, valid.data, at);
                if (change < 2 * 256) buf_u8(&text, (uint8_t)change);
                buf_put(&text, VALID[i] + rest, valid.len - rest);
                compare(buf_bytes(&text));
            }
        }
    }
    cr_expect_gt(counts[BOTH_READ], 5000);
    cr_expect_gt(counts[BOTH_REFUSE], 5000);
}

/* To find duplicate keys, the parser compares all pairs in a small object, and sorts the keys of a
 * large one. For each object size, the last key duplicates each earlier key in turn. In the final
 * round, the last key is unique. */
Test(value, duplicate_keys_are_found_in_small_and_large_objects)
{
    for (int count = 1; count < 40; count++)
        for (int last = 0; last <= count; last++) {
            char member[32];
            text.len = 0;
            for (int i = 0; i <= count; i++) {
                snprintf(member, sizeof(member), "%c\"%d\":{}", i == 0 ? '{' : ',',
                         i < count ? i : last);
                buf_put(&text, member, strlen(member));
            }
            buf_u8(&text, '}');
            cr_assert_eq(compare(buf_bytes(&text)), last == count ? BOTH_READ : BOTH_REFUSE);
        }
}
