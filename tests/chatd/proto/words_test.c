/* tests/chatd/proto/words_test.c -- splitting text into searchable words. */
#include <criterion/criterion.h>
#include <jansson.h>
#include <stdlib.h>

#include "chatd/notify/keywords.h"
#include "chatd/proto/normalize.h"
#include "chatd/proto/words.h"
#include "chatd/search/terms.h"

static void expect_words(const char *text, const char *folded)
{
    struct words words;
    words_of(slice_str(text), &words);
    cr_expect(slice_equal(buf_bytes(&words.text), slice_str(folded)), "%s: %.*s", text,
              (int)words.text.len, (char *)words.text.data);
    words_free(&words);
}

Test(words, case_accents_and_punctuation_do_not_count)
{
    expect_words("The Caf\u00e9, Z\u00fcrich!", "the cafe zurich");
    expect_words("Cafe\u0301", "cafe");
    expect_words("  C++ / C#  2026 ", "c c 2026");
    expect_words("\u041f\u0418\u041a\u041d\u0418\u041a \u0435\u0449\u0451",
                 "\u043f\u0438\u043a\u043d\u0438\u043a \u0435\u0449\u0435");
    expect_words("\U0001f389 Party \u2014 now", "party now");
    expect_words("Stra\u00dfe STRASSE", "strasse strasse");
    expect_words(
        "\u03a3\u03af\u03c3\u03c5\u03c6\u03bf\u03c2 \u03a3\u038a\u03a3\u03a5\u03a6\u039f\u03a3",
        "\u03c3\u03b9\u03c3\u03c5\u03c6\u03bf\u03c3 \u03c3\u03b9\u03c3\u03c5\u03c6\u03bf\u03c3");
    expect_words("", "");
    expect_words("...", "");
}

Test(words, each_chinese_character_is_a_word)
{
    expect_words("\u6771\u4eac\u65c5\u884c 2026", "\u6771 \u4eac \u65c5 \u884c 2026");
}

Test(words, invalid_utf_8_separates_words)
{
    expect_words(
        "a\xff"
        "b\xc3",
        "a b");
    expect_words("a\xf0\x9f", "a");
}

Test(words, there_is_a_limit_to_their_number_and_length)
{
    struct words words;
    char text[600];
    memset(text, 'x', sizeof(text));
    for (size_t i = 1; i < sizeof(text) / 2; i += 2)
        text[i] = ' ';
    words_of((struct slice){text, sizeof(text)}, &words);
    cr_expect_eq(words.count, WORDS_MAX);
    words_free(&words);
    memset(text, 'x', sizeof(text));
    words_of((struct slice){text, sizeof(text)}, &words);
    cr_expect_eq(words.count, 1);
    cr_expect_eq(words.at[0].len, WORD_BYTES_MAX);
    words_free(&words);
}

Test(words, words_match_by_prefix)
{
    struct words words;
    unsigned first = 0;
    words_of(slice_str("Sunday picnic"), &words);
    cr_expect(words_find_prefix(&words, slice_str("pic"), &first));
    cr_expect_eq(first, 1);
    cr_expect(words_find_prefix(&words, slice_str(""), &first));
    cr_expect_eq(first, 0);
    cr_expect_not(words_find_prefix(&words, slice_str("nic"), &first));
    words_free(&words);
}

static void digest_add(uint64_t *digest, const struct buf *bytes)
{
    for (size_t i = 0; i < bytes->len; i++)
        *digest = (*digest ^ bytes->data[i]) * 0x100000001b3; /* FNV-1a. */
}

/* The directory and the search index both store words on disk. The directory's digest comes from
 * release 594cd2a, and must never change. If the index's digest changes, INDEX_FORMAT must change
 * too.
 *
 * Method: each text tests four consecutive code points. For w, x, y and z, the text is
 * "AwAxAyAzwxyz". */
Test(words, the_stored_words_do_not_change_by_accident)
{
    uint64_t directory = 0, index = 0;
    for (uint32_t first = 0; first < 0x21000; first += 4) {
        struct buf text = {0}, terms = {0};
        struct words words;
        for (uint32_t i = 0; i < 8 && (first < 0xD800 || first > 0xDFFF); i++) {
            char encoded[4];
            if (i < 4) buf_u8(&text, 'A');
            buf_put(&text, encoded, char_encode(first + i % 4, encoded));
        }
        words_of(buf_bytes(&text), &words);
        terms_write(buf_bytes(&text), &terms);
        digest_add(&directory, &words.text);
        digest_add(&index, &terms);
        words_free(&words);
        buf_free(&terms);
        buf_free(&text);
    }
    cr_expect_eq(directory, 0xf01c741312d24a8e);
    /* libunistring 1.3 (Debian 13) knows more characters, so its digest differs. This is safe
     * because each index records the library version that built it. */
    uint64_t expected =
        normalize_tables_version() < 0x010300 ? 0x31caca068bac3fc3 : 0x7e05c975d7393dea;
    cr_expect_eq(index, expected, "%llx", (unsigned long long)index);
}

/* ---- cases shared with the JavaScript library ---- */

static void for_each_case(const char *section, void (*check)(json_t *row))
{
    json_t *table = json_load_file(PARLEY_SOURCE "/tests/lib/words.json", 0, NULL);
    json_t *rows = json_object_get(table, section);
    cr_assert_gt(json_array_size(rows), 0);
    for (size_t i = 0; i < json_array_size(rows); i++)
        check(json_array_get(rows, i));
    json_decref(table);
}

static const char *cell(json_t *row, size_t column)
{
    return json_string_value(json_array_get(row, column));
}

static void check_spellings(json_t *row)
{
    for (size_t i = 0; i < json_array_size(row); i++) {
        struct buf out = {0};
        normalize_phrase(slice_str(cell(row, i)), &out, NULL);
        cr_expect(slice_equal(buf_bytes(&out), slice_str(cell(row, 0))), "%s", cell(row, i));
        buf_free(&out);
    }
}

static void check_keyword(json_t *row)
{
    char list[KEYWORD_BYTES_MAX];
    struct buf keywords = {0};
    struct keyword_text text = {0};
    snprintf(list, sizeof(list), "[\"other\",\"%s\"]", cell(row, 0));
    keywords_load(&keywords, slice_str(list));
    buf_put(&text.raw, cell(row, 1), strlen(cell(row, 1)));
    cr_expect_eq(keywords_match(buf_bytes(&keywords), &text), json_is_true(json_array_get(row, 2)),
                 "%s in %s", cell(row, 0), cell(row, 1));
    keyword_text_free(&text);
    buf_free(&keywords);
}

/* Check a name search. Also check that words_of() leaves the indexed words unchanged. Version 0.3
 * relies on that: it passes those words to words_of() when it removes directory keys. */
static void check_name(json_t *row)
{
    struct words query, stored, removed;
    words_normalized(slice_str(cell(row, 1)), &query);
    cr_expect_eq(query.count > 0 && words_match(slice_str(cell(row, 0)), &query),
                 json_is_true(json_array_get(row, 2)), "%s by %s", cell(row, 0), cell(row, 1));
    words_indexed(slice_str(cell(row, 0)), &stored);
    words_of(buf_bytes(&stored.text), &removed);
    cr_expect(slice_equal(buf_bytes(&stored.text), buf_bytes(&removed.text)), "%s", cell(row, 0));
    words_free(&removed);
    words_free(&stored);
    words_free(&query);
}

Test(words, spellings_have_one_normal_form)
{
    for_each_case("spellings", check_spellings);
}

Test(words, keywords_match_whole_words_in_every_script)
{
    for_each_case("keywords", check_keyword);
}

Test(words, names_are_found_by_their_words_in_every_script)
{
    for_each_case("names", check_name);
}
