/* tests/chatd/proto/args_test.c -- each kind of field: what passes, what is refused and how it is
 * told.
 */
#include "chatd/proto/args.h"

#include <criterion/criterion.h>
#include <signal.h>
#include <stdio.h>

#include "tests/lib/mentions.h"

static struct op op;
static struct fault fault;
static struct args a;
static void tear_down(void)
{
    op_free(&op);
}
TestSuite(args, .fini = tear_down, .timeout = 10);

static bool any(void *arg, const char *name)
{
    (void)arg;
    (void)name;
    return true;
}

static struct field fields[2] = {{.name = "n"}};

/* Make field the one that is declared. */
static struct args *declare(struct field field)
{
    fields[0] = field;
    return &a;
}
#define DECLARE(...) declare((struct field)__VA_ARGS__)
#define READ(read, presence, name, ...) read(DECLARE(presence(name, __VA_ARGS__)), name)

/* a reads the fields of this object from here on. */
static void given(const char *object)
{
    static char line[4096]; /* Each test runs in its own process. */
    op_free(&op);
    snprintf(line, sizeof(line), "{\"i\":1,\"op\":%s}", object);
    cr_assert_eq(op_parse(slice_str(line), any, NULL, &op, &fault), 0, "%s", line);
    a = args_of(&op, fields);
}

static bool text_is(struct slice text, const char *expected)
{
    return slice_equal(text, slice_str(expected));
}

/* names: the field, with which the message must start, and then what it expects of the field. */
static bool refused(const char *names)
{
    const char *text = fault_text(&a.fault);
    bool named = strncmp(text, names, strcspn(names, "*")) == 0 && mentions(text, names);
    return args_failed(&a) && a.fault.kind == FAULT_FIELD && named;
}

Test(args, what_is_as_it_must_be_is_read)
{
    given("{\"c\":\"d/a/b\",\"u\":\"bob\",\"t\":\"\xc3\xa9\",\"n\":9007199254740991,\"y\":true}");
    cr_expect(text_is(READ(arg_text, REQUIRED, "c", CHAT, ""), "d/a/b"));
    cr_expect(text_is(READ(arg_text, REQUIRED, "u", USER, ""), "bob"));
    cr_expect(text_is(READ(arg_text, REQUIRED, "t", STRING, "", .max = 2), "\xc3\xa9"));
    cr_expect_eq(READ(arg_number, REQUIRED, "n", INT, "", .min = 1, .max = INT_MAX_53 - 1),
                 INT_MAX_53 - 1);
    cr_expect(READ(arg_flag, REQUIRED, "y", BOOL, ""));
    cr_expect_not(args_failed(&a));
}

Test(args, what_is_absent_or_null_reads_as_nothing)
{
    given("{\"n\":null}");
    cr_expect_eq(READ(arg_text, OPTIONAL, "c", CHAT, "").len, 0);
    cr_expect_eq(READ(arg_text, OPTIONAL, "t", STRING, "", .max = 9).len, 0);
    cr_expect_eq(READ(arg_number, OPTIONAL, "n", INT, "", .min = 1, .max = 9, .absent = 5), 5);
    cr_expect_not(READ(arg_flag, OPTIONAL, "y", BOOL, ""));
    cr_expect_eq(READ(arg_text, OPTIONAL, "b", OBJECT, "", .max = 9).len, 0);
    cr_expect_not_null(READ(arg_text, OPTIONAL, "b", OBJECT, "", .max = 9).data,
                       "it may be copied");
    cr_expect_not(args_failed(&a));
    READ(arg_number, REQUIRED, "n", INT, "", .min = 1, .max = 9);
    cr_expect(refused("n *missing"));
}

Test(args, the_first_fault_is_told_and_all_later_reads_give_nothing)
{
    given("{\"c\":\"x\",\"u\":7,\"n\":3}");
    READ(arg_text, REQUIRED, "c", CHAT, "");
    cr_expect_eq(READ(arg_text, REQUIRED, "u", USER, "").len, 0);
    cr_expect_eq(READ(arg_number, OPTIONAL, "n", INT, "", .min = 1, .max = 9, .absent = 5), 0);
    cr_expect(refused("c *chat id"), "%s", fault_text(&a.fault));
}

#define EXPECT_REFUSED(fields, read, field)                                \
    do {                                                                   \
        given(fields);                                                     \
        (void)(read);                                                      \
        cr_expect(refused(field), "%s: %s", fields, fault_text(&a.fault)); \
    } while (0)

Test(args, every_kind_refuses_what_it_must)
{
    const char *const words[] = {"msg", "void"};
    struct slice users[2];
    struct chat_pos pos[1];
    EXPECT_REFUSED("{\"u\":\"a\\u0000\"}", READ(arg_text, REQUIRED, "u", USER, ""), "u *user id");
    EXPECT_REFUSED("{\"d\":\"\"}", READ(arg_text, REQUIRED, "d", DEVICE, ""), "d *device id");
    EXPECT_REFUSED("{\"t\":\"abc\"}", READ(arg_text, REQUIRED, "t", STRING, "", .max = 2),
                   "t *string");
    EXPECT_REFUSED("{\"t\":\"\"}", READ(arg_text, REQUIRED, "t", STRING, "", .max = 2),
                   "t *string*1 to 2");
    EXPECT_REFUSED("{\"t\":\"\\u0000\"}", READ(arg_text, OPTIONAL, "t", STRING, "", .max = 2),
                   "t must be");
    EXPECT_REFUSED("{\"n\":0}", READ(arg_number, REQUIRED, "n", INT, "", .min = 1, .max = 9),
                   "n *integer*1 to 9");
    EXPECT_REFUSED("{\"n\":10}", READ(arg_number, REQUIRED, "n", INT, "", .min = 1, .max = 9),
                   "n *integer");
    EXPECT_REFUSED("{\"n\":1.0}", READ(arg_number, REQUIRED, "n", INT, "", .min = 1, .max = 9),
                   "n *integer");
    EXPECT_REFUSED("{\"n\":\"1\"}",
                   READ(arg_number, OPTIONAL, "n", INT, "", .min = 1, .max = 9, .absent = 1),
                   "n *integer");
    EXPECT_REFUSED("{\"y\":1}", READ(arg_flag, REQUIRED, "y", BOOL, ""), "y *true*false");
    EXPECT_REFUSED("{\"k\":\"x\"}", READ(arg_choice, REQUIRED, "k", CHOICE, "", CHOICES(words)),
                   "k *msg, void");
    EXPECT_REFUSED("{\"k\":[\"msg\",7]}",
                   READ(arg_choices, OPTIONAL, "k", CHOICES, "", CHOICES(words), .absent = 0),
                   "k *array");
    EXPECT_REFUSED("{\"k\":\"msg\"}",
                   READ(arg_choices, OPTIONAL, "k", CHOICES, "", CHOICES(words), .absent = 0),
                   "k *array");
    EXPECT_REFUSED("{\"m\":[]}",
                   arg_user_list(DECLARE(REQUIRED("m", USERS, "", .max = 2)), "m", users),
                   "m *array");
    EXPECT_REFUSED("{\"m\":[\"a\",\"/\"]}",
                   arg_user_list(DECLARE(REQUIRED("m", USERS, "", .max = 2)), "m", users),
                   "m[1] must");
    EXPECT_REFUSED("{\"m\":[\"a\",\"b\",\"c\"]}",
                   arg_user_list(DECLARE(REQUIRED("m", USERS, "", .max = 2)), "m", users),
                   "m *array*1 to 2");
    EXPECT_REFUSED("{\"p\":{\"c/1\":-1}}",
                   arg_positions(DECLARE(OPTIONAL("p", CUSTOM(""), "", .max = 1)), "p", pos),
                   "p must map");
    EXPECT_REFUSED("{\"p\":{\"x\":1}}",
                   arg_positions(DECLARE(OPTIONAL("p", CUSTOM(""), "", .max = 1)), "p", pos),
                   "p must map");
    EXPECT_REFUSED("{\"p\":{\"c/1\":1,\"c/2\":1}}",
                   arg_positions(DECLARE(OPTIONAL("p", CUSTOM(""), "", .max = 1)), "p", pos),
                   "p must be");
    EXPECT_REFUSED("{\"b\":[]}", READ(arg_text, REQUIRED, "b", OBJECT, "", .max = 9), "b *object");
}

Test(args, words_lists_and_positions_are_read)
{
    const char *const words[] = {"ev", "mark", "note"};
    struct slice users[3];
    struct chat_pos pos[2];
    given(
        "{\"k\":\"mark\",\"w\":[\"note\",\"ev\"],\"m\":[\"a\",\"b\",\"a\"],\"p\":{\"c/1\":5},"
        "\"none\":[]}");
    cr_expect_eq(READ(arg_choice, REQUIRED, "k", CHOICE, "", CHOICES(words)), 1);
    cr_expect_eq(READ(arg_choices, OPTIONAL, "w", CHOICES, "", CHOICES(words), .absent = 1), 5);
    cr_expect_eq(READ(arg_choices, OPTIONAL, "absent", CHOICES, "", CHOICES(words), .absent = 1),
                 1);
    cr_expect_eq(arg_user_list(DECLARE(REQUIRED("m", USERS, "", .max = 3)), "m", users), 2,
                 "each once");
    cr_expect(text_is(users[1], "b"));
    cr_expect_eq(arg_user_list(DECLARE(OPTIONAL("none", USERS, "", .max = 3)), "none", users), 0,
                 "a group of one's own");
    cr_expect_eq(arg_positions(DECLARE(OPTIONAL("p", CUSTOM(""), "", .max = 2)), "p", pos), 1);
    cr_expect(text_is(pos[0].chat, "c/1"));
    cr_expect_eq(pos[0].seq, 5);
    cr_expect_not(args_failed(&a));
}

Test(args, a_body_is_what_was_sent_and_bounded)
{
    given("{\"a\":{\"b\":0}, \"b\" : { \"t\":\"\\u0000\",  \"x\": 1.0 } }");
    struct slice body = READ(arg_text, REQUIRED, "b", OBJECT, "", .max = 64);
    cr_expect(text_is(body, "{ \"t\":\"\\u0000\",  \"x\": 1.0 }"));
    READ(arg_text, REQUIRED, "b", OBJECT, "", .max = body.len - 1);
    cr_expect(args_failed(&a));
    cr_expect_eq(a.fault.kind, FAULT_BIG);
}

Test(args, what_must_be_understood_is_or_is_refused)
{
    given("{\"must\":[\"n\"]}");
    args_must(&a, &op);
    cr_expect_not(args_failed(&a));
    given("{\"must\":[\"n\",\"fold\"]}");
    args_must(&a, &op);
    cr_expect(refused("fold *must"), "%s", fault_text(&a.fault));
}

Test(args, all_fields_are_validated_in_order_except_those_on_demand)
{
    given("{\"a\":1,\"b\":1,\"c\":1}");
    a = args_of(&op, FIELDS(OPTIONAL("a", BOOL, "", .on_demand = true), OPTIONAL("c", CHAT, ""),
                            OPTIONAL("b", BOOL, "")));
    args_validate(&a);
    cr_expect(refused("c *chat id"), "%s", fault_text(&a.fault));
}

/* So no operation can have a field that the reference lacks. */
Test(args, what_is_no_field_of_the_operation_is_a_bug_to_read, .signal = SIGABRT)
{
    given("{}");
    (void)arg_number(&a, "fold");
}
