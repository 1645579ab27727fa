/* tests/chatd/health/health_checks_test.c -- which problems the health checks find in given facts.
 * timing/outage_test.c follows faults all the way to the email. */
#include <criterion/criterion.h>

#include "chatd/health/conditions.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

static struct identity map = {.level = LEVEL_MAX};
static struct health_facts facts = {.map = &map, .now_ms = 1000};
static json_t *owned;

static void tear_down(void)
{
    json_decref(owned);
}

TestSuite(health_checks, .fini = tear_down);

/* Parse JSON in which ' stands for ". */
static json_t *parse(const char *text)
{
    char *copy = mem_string(slice_str(text));
    for (char *at = copy; (at = strchr(at, '\'')) != NULL;)
        *at = '"';
    json_t *tree = json_loads(copy, 0, NULL);
    free(copy);
    if (owned == NULL) owned = json_array();
    cr_assert_eq(json_array_append_new(owned, tree), 0, "%s", text);
    return tree;
}

static void add_subject(void *list, const struct finding *finding)
{
    buf_printf(list, "[%s]", finding->subject);
}

static void expect_subjects(enum condition_id id, const char *expected)
{
    struct buf list = {0};
    condition_check(&facts, id, add_subject, &list);
    buf_u8(&list, '\0');
    cr_expect_str_eq((const char *)list.data, expected, "%s: %s", CONDITIONS[id].name, list.data);
    buf_free(&list);
}

Test(health_checks, an_old_front_end_is_found_without_the_help_of_a_new_one)
{
    facts.front_ends = parse("[{'name':'old','level':14}]");
    expect_subjects(CONDITION_FRONT_END_OLD, "[old]");
    map.level = LEVEL_FLOOR;
    expect_subjects(CONDITION_FRONT_END_OLD, "");
    map.level = LEVEL_MAX;
    facts.front_ends = parse("[{'name':'new','level':15}]");
    expect_subjects(CONDITION_FRONT_END_OLD, "");
}

Test(health_checks, a_cold_bucket_is_left_over_only_if_no_node_may_have_it)
{
    facts.buckets = parse("{'b':{'url':'http://s3/old','cold':true}}");
    facts.nodes_count = 2;
    facts.nodes[0] = (struct health_node){.number = 1, .status = parse("{'cold_bucket':null}")};
    facts.nodes[1] = (struct health_node){.number = 2};
    expect_subjects(CONDITION_BUCKET_LEFTOVER, "");
    facts.nodes[1].status = parse("{'cold_bucket':'http://s3/old'}");
    expect_subjects(CONDITION_BUCKET_LEFTOVER, "");
    facts.nodes[1].status = parse("{'cold_bucket':'http://s3/new'}");
    expect_subjects(CONDITION_BUCKET_LEFTOVER, "[b]");
}

Test(health_checks, an_index_is_not_left_over_while_its_front_end_starts)
{
    facts.indexes = parse("{'family':{'serving':'live'}}");
    facts.search = parse("[]");
    facts.front_ends = parse("[{'search_starting':true}]");
    expect_subjects(CONDITION_SEARCH_LEFTOVER, "");
    facts.front_ends = parse("[{}]");
    expect_subjects(CONDITION_SEARCH_LEFTOVER, "[live]");
    facts.search = parse("[{'current':{'live':'a'}}]");
    expect_subjects(CONDITION_SEARCH_LEFTOVER, "");
}

/* Problems with the same subject are announced only once, so the first would hide the second. */
Test(health_checks, separate_problems_have_separate_subjects)
{
    facts.nodes_count = 2;
    for (unsigned i = 0; i < 2; i++)
        facts.nodes[i] =
            (struct health_node){.number = i + 1, .status = parse("{'disk_low':true}")};
    expect_subjects(CONDITION_DISK_FULL, "[node 1][node 2]");
    facts.namespaces = parse("{'a':{'used':1,'quota':1},'b':{'used':1,'quota':1}}");
    expect_subjects(CONDITION_NAMESPACE_FULL, "[a][b]");
    facts.front_ends = parse("[{'name':'a','cut_off':true},{'name':'b','cut_off':true}]");
    expect_subjects(CONDITION_FRONT_END_CUT_OFF, "[a][b]");
    facts.front_ends = parse("[{'name':'a','cluster_until_ms':1,'tls_until_ms':1}]");
    expect_subjects(CONDITION_CERTIFICATE_URGENT, "[cluster-cert of front-end a]");
    expect_subjects(CONDITION_CERTIFICATE, "[tls-cert of front-end a]");
}
