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
