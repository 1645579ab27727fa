/* tests/chatd/timing/edit_level_test.c -- the revocations keep the format that version 0.5 reads
 * until the cluster level rises, and then get the edits that were made until then. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "admin/cli/survey.h"
#include "log/base/level.h"
#include "tests/chatd/timing/scene.h"

static unsigned known_level = LEVEL_FLOOR; /* The level at which the cluster is formed. */
static char file[64 * 1024];
static size_t file_bytes;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes this name.
__typeof__(survey_all_know) __wrap_survey_all_know;

unsigned __wrap_survey_all_know(const struct survey *survey)
{
    (void)survey;
    return known_level;
}
// NOLINTEND(bugprone-reserved-identifier)

TestSuite(edit_level, .init = scene_set_up, .fini = scene_tear_down);

static void parley(const char *command, const char *folder)
{
    char *output;
    cr_assert_eq(cluster_parley(&cluster, &output, "%s %s", command, folder), 0, "%s", output);
    free(output);
}

static void record_and_read(void)
{
    char folder[256], path[300];
    snprintf(folder, sizeof(folder), "%s/backups", cluster.dir.path);
    snprintf(path, sizeof(path), "%s/revocations/latest", folder);
    parley("backup revocations", folder);
    FILE *stream = fopen(path, "rb");
    cr_assert_not_null(stream);
    file_bytes = fread(file, 1, sizeof(file), stream);
    fclose(stream);
}

static bool file_has(struct slice bytes)
{
    return memmem(file, file_bytes, bytes.data, bytes.len) != NULL;
}

Test(edit_level, edits_are_recorded_once_the_level_allows_it)
{
    char edit[128];
    must("bob#", "send", "'key':'a'," MESSAGE);
    snprintf(edit, sizeof(edit), "'key':'b','c':'$C','k':'edit','re':%lld,'b':{'text':'corrected'}",
             json_integer_value(json_object_get(response.body, "s")));
    must("bob#", "send", edit);
    record_and_read();
    cr_expect(file_has(slice_str("parlrevo\2")));
    cr_expect_not(file_has(slice_str("corrected")));

    known_level = LEVEL_MAX;
    parley("cluster upgrade", "");
    record_and_read();
    cr_expect(file_has(slice_str("parlrevo\3")));
    cr_expect(file_has(slice_str("corrected")));
}

static void edit_message(json_int_t message)
{
    static unsigned count;
    char fields[128];
    snprintf(fields, sizeof(fields), "'key':'%u','c':'$C','k':'edit','re':%lld,'b':{'text':'new'}",
             ++count, message);
    must("bob#", "send", fields);
    cluster_advance(100); /* Stay below the rate limit. */
}

Test(edit_level, a_tombstone_keeps_an_edit_that_thousands_of_others_follow)
{
    enum { OTHERS = 6 }; /* A message can be edited only 1,000 times. */
    char fields[512], chat[64], *output;
    snprintf(chat, sizeof(chat), "%s", said(&response, "c"));
    known_level = LEVEL_MAX;
    parley("cluster upgrade", "");
    must("bob#", "send", "'key':'a'," MESSAGE);
    json_int_t first = json_integer_value(json_object_get(response.body, "s"));
    for (int i = 0; i < OTHERS; i++) {
        snprintf(fields, sizeof(fields), "'key':'m%d'," MESSAGE, i);
        must("bob#", "send", fields);
    }
    snprintf(fields, sizeof(fields), "%s/backups", cluster.dir.path);
    parley("backup", fields);
    edit_message(first);
    for (int i = 0; i < VALUE_BYTES_MAX / 3 + 200; i++) /* Most edits take 3 bytes. */
        edit_message(first + 1 + i % OTHERS);
    parley("chat delete --now --yes", chat);
    cr_assert_eq(cluster_parley(&cluster, &output, "chat restore %s %s --json", fields, chat), 0);
    json_t *copy = json_loads(output, 0, NULL);
    snprintf(fields, sizeof(fields), "'c':'%s'", json_string_value(json_object_get(copy, "c")));
    must("bob#", "hist", fields);
    cr_expect_eq(occurrences("lost its new text"), 1 + OTHERS);
    json_decref(copy);
    free(output);
}
