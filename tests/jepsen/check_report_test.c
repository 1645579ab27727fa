/* tests/jepsen/check_report_test.c -- the page of a verdict carries what the page needs. */
#include <criterion/criterion.h>
#include <jansson.h>
#include <stdlib.h>

#include "jepsen/check/report.h"
#include "tests/jepsen/ideal.h"
#include "tests/lib/dir.h"

static struct dir dir;
static char *path;

static void set_up(void)
{
    dir_set_up(&dir);
    path = dir_path(&dir, "report.html");
}
static void tear_down(void)
{
    free(path);
    dir_tear_down(&dir);
}
TestSuite(check_report, .init = set_up, .fini = tear_down, .timeout = 200);

/* The JSON between the two marks of the page; the caller drops it. */
static json_t *page_data(void)
{
    static const char BEGIN[] = "type=\"application/json\">", END[] = "</script>";
    uint8_t *bytes;
    size_t count;
    json_error_t error;
    dir_get(&dir, "report.html", &bytes, &count);
    const char *from = memmem(bytes, count, BEGIN, strlen(BEGIN));
    cr_assert_not_null(from);
    from += strlen(BEGIN);
    const char *to = memmem(from, count - (size_t)(from - (char *)bytes), END, strlen(END));
    cr_assert_not_null(to);
    cr_expect_null(memmem(bytes, count, "src=", 4), "the page needs no other file");
    json_t *data = json_loadb(from, (size_t)(to - from), 0, &error);
    cr_assert_not_null(data, "%s", error.text);
    free(bytes);
    return data;
}

static json_t *page_of(struct history *h)
{
    struct verdict *verdict = check_history(h);
    cr_assert_eq(report_write(verdict, path), 0);
    verdict_free(verdict);
    return page_data();
}

/* One message is acknowledged elsewhere than it stands. */
static struct history *contradictory(void)
{
    struct history *h;
    cr_assert_eq(history_create(NULL, &h), 0);
    ideal_run(&(struct ideal){3, 3000, 2}, h);
    history_about(h, "command", "</script><b>&\xff");
    size_t i = 1000;
    while (h->ops[i].f != OP_SEND || h->ops[i].outcome != OP_OK)
        i++;
    h->ops[i].send.seq += 5;
    return h;
}

Test(check_report, tells_what_contradicts_what)
{
    struct history *h = contradictory();
    json_t *data = page_of(h), *finding = json_array_get(json_object_get(data, "findings"), 0);
    cr_expect_str_eq(json_string_value(json_object_get(data, "verdict")), "broken");
    cr_expect_str_eq(json_string_value(json_object_get(finding, "check")), "kept");
    json_t *panel = json_array_get(json_object_get(finding, "panels"), 0);
    cr_expect_gt(json_array_size(json_object_get(panel, "ops")), 3, "what went on around it");
    cr_expect_gt(json_array_size(json_object_get(data, "faults")), 0);
    cr_expect_gt(json_array_size(json_object_get(data, "p99")), 10);
    json_decref(data);
    cr_assert_eq(history_close(h), 0);
}

/* The page draws itself: a browser must get to the end of it. */
Test(check_report, is_shown_by_a_browser)
{
    /* Markup from the first section, a finding and the last section. Only rendering produces it. */
    static const char *const TEXTS[] = {"<header class=\"broken\">", "G2 kept</span>",
                                        "<section id=\"reproduce\">"};
    static char shown[4 * 1024 * 1024];
    char command[400];
    struct history *h = contradictory();
    json_decref(page_of(h));
    cr_assert_eq(history_close(h), 0);
    (void)snprintf(command, sizeof(command),
                   "chromium --headless --no-sandbox --disable-gpu --user-data-dir=%s/browser "
                   "--dump-dom file://%s 2>%s/browser.txt",
                   dir.path, path, dir.path);
    FILE *browser = popen(command, "re");
    cr_assert_not_null(browser);
    shown[fread(shown, 1, sizeof(shown) - 1, browser)] = '\0';
    cr_expect_eq(pclose(browser), 0);
    for (size_t i = 0; i < ARRAY_COUNT(TEXTS); i++)
        cr_expect_not_null(strstr(shown, TEXTS[i]), "%s", TEXTS[i]);
}

Test(check_report, of_an_empty_history_proves_too_little)
{
    struct history *h;
    cr_assert_eq(history_create(NULL, &h), 0);
    json_t *data = page_of(h);
    cr_expect_str_eq(json_string_value(json_object_get(data, "verdict")), "little");
    cr_expect_gt(json_array_size(json_object_get(data, "lacks")), 0);
    json_decref(data);
    cr_assert_eq(history_close(h), 0);
    struct verdict *verdict;
    cr_assert_eq(history_create(NULL, &h), 0);
    verdict = check_history(h);
    cr_expect_eq(report_write(verdict, "/nowhere/at/all"), ERR_NOT_FOUND);
    verdict_free(verdict);
    cr_assert_eq(history_close(h), 0);
}

/* What `parley-jepsen check` and `report` answer. */
Test(check_report, judges_a_file)
{
    char *file = dir_path(&dir, "history.edn"), *none = dir_path(&dir, "none.edn");
    struct history *h;
    cr_assert_eq(history_create(file, &h), 0);
    ideal_run(&(struct ideal){4, 3000, 2}, h);
    cr_assert_eq(history_close(h), 0);
    cr_expect_eq(report_judge(file, path), 0);
    cr_expect(dir_has(&dir, "report.html"));
    cr_expect_eq(report_judge(none, NULL), 1);
    dir_put(&dir, "history.edn", 100, slice_str("\n{:time"));
    cr_expect_eq(report_judge(file, NULL), 1);
    free(file);
    free(none);
}
