/* chatd/proto/args.h -- the fields of a request: how they are declared, validated and read.
 *
 * Reading works like struct reader of log/base/codec.h: the first invalid field sets the fault,
 * which names the field and what is allowed, and all later reads return zeroes. A null counts as
 * absent.
 * Borrows: the op, until the last read. What the reads return is borrowed from it too.
 * Thread: any, one at a time. */
#ifndef CHATD_PROTO_ARGS_H_
#define CHATD_PROTO_ARGS_H_

#include "chatd/proto/frame.h"
#include "log/base/base.h"

#define INT_MAX_53                                                                \
    ((int64_t)1 << 53) /* Integers stay below it: a JavaScript number holds them. \
                        */

enum { ARG_USERS_MAX = 1000 }; /* The most that any field of user ids takes. */

enum presence {
    ARG_REQUIRED,
    ARG_OPTIONAL, /* Absent reads as zero, an empty slice, false. */
};

enum field_kind {
    FIELD_CUSTOM, /* The handler validates it, from arg_value. Also every field of an answer. */
    FIELD_TEXT,   /* UTF-8 of at most max bytes, without \u0000. Not empty if it is required. */
    FIELD_USER,
    FIELD_DEVICE,
    FIELD_CHAT,
    FIELD_NUMBER, /* An integer from min to max. */
    FIELD_FLAG,
    FIELD_OBJECT,  /* Any JSON object of at most max bytes. */
    FIELD_USERS,   /* At most max user ids. At least one if it is required. */
    FIELD_CHOICE,  /* One of choices. */
    FIELD_CHOICES, /* An array of some of choices. */
};

/* A field of a request, an answer or a push. It is validated from this, and is a line in the tables
 * of REFERENCE.md. */
struct field {
    const char *name; /* NULL ends a list. */
    const char *type; /* As REFERENCE.md says: "chat", "event[]". */
    uint64_t max; /* The largest number, most bytes or most members. For a number 0 is 2^53-1. */
    enum presence presence; /* In an answer or a push: whether it is always there. */
    const char *means;
    enum field_kind kind;
    int64_t min;
    int64_t absent;             /* What an absent number or set of choices reads as. */
    const char *const *choices; /* See CHOICES. */
    size_t choices_count;
    bool on_demand; /* It is ignored unless the handler reads it. */
};

/* Declare the fields of a request, with a type from the list below, a description, and then any
 * other members:
 *
 *     FIELDS(REQUIRED("c", CHAT, "the chat"),
 *            OPTIONAL("limit", INT, "members per page", .min = 1, .max = 500, .absent = 100)) */
#define FIELDS(...) ((const struct field[]){__VA_ARGS__, {0}})
#define NO_FIELDS ((const struct field[]){{0}})
#define REQUIRED(key, of, ...)                       \
    {                                                \
        .name = key, TYPE_##of, .means = __VA_ARGS__ \
    }
#define OPTIONAL(key, of, ...)                                                 \
    {                                                                          \
        .name = key, TYPE_##of, .presence = ARG_OPTIONAL, .means = __VA_ARGS__ \
    }
#define CHOICES(array) .choices = (array), .choices_count = ARRAY_COUNT(array)
/* Declare the fields of an answer or a push. */
#define ALWAYS(key, text, ...)                          \
    {                                                   \
        .name = key, .type = text, .means = __VA_ARGS__ \
    }
#define MAYBE(key, text, ...)                                                     \
    {                                                                             \
        .name = key, .type = text, .presence = ARG_OPTIONAL, .means = __VA_ARGS__ \
    }

#define TYPE_STRING .type = "string", .kind = FIELD_TEXT
#define TYPE_USER .type = "user", .kind = FIELD_USER
#define TYPE_DEVICE .type = "device", .kind = FIELD_DEVICE
#define TYPE_CHAT .type = "chat", .kind = FIELD_CHAT
#define TYPE_INT .type = "int", .kind = FIELD_NUMBER
#define TYPE_SEQ .type = "seq", .kind = FIELD_NUMBER
#define TYPE_TIME .type = "time", .kind = FIELD_NUMBER
#define TYPE_BOOL .type = "bool", .kind = FIELD_FLAG
#define TYPE_OBJECT .type = "object", .kind = FIELD_OBJECT
#define TYPE_USERS .type = "user[]", .kind = FIELD_USERS
#define TYPE_CHOICE .type = "string", .kind = FIELD_CHOICE
#define TYPE_CHOICES .type = "string[]", .kind = FIELD_CHOICES
#define TYPE_CUSTOM(text) .type = text

struct args {
    const struct value *object; /* Private. */
    const struct field *fields; /* Private: those that the operation knows. */
    bool failed;                /* Private: see args_failed. */
    struct fault fault;         /* What to answer when args_failed. */
};

/* A chat and a position in it. */
struct chat_pos {
    struct slice chat;
    uint64_t seq;
};

/* The arguments of op, none read yet and none wrong. Borrows op's line, as all slices below do.
 * fields: all that will be read, though more may be; borrowed. */
struct args args_of(const struct op *op, const struct field fields[]);
static inline bool args_failed(const struct args *a)
{
    return a->failed;
}

/* All fields, as the JSON text that was sent. */
static inline struct slice args_json(const struct args *a)
{
    return a->object->text;
}

/* Refuse a name of the request's "must" that is not among the fields. */
void args_must(struct args *a, const struct op *op);

/* Refuse field with a text that says what is allowed: "c must be the id of a chat". */
void args_refuse(struct args *a, const char *field, const char *allowed);

bool arg_given(const struct args *a, const char *field); /* Empty is given, null is not. */

/* Read every field that is not on_demand, so that the reads below cannot fail afterwards. */
void args_validate(struct args *a);

/* Read a field as it is declared. An absent one is empty, false or its declared `absent`. */
struct slice arg_text(struct args *a,
                      const char *field); /* A string, an id, or an object's JSON. */
int64_t arg_number(struct args *a, const char *field);
bool arg_flag(struct args *a, const char *field);
size_t arg_choice(struct args *a, const char *field);    /* Its position; 0 when absent. */
uint32_t arg_choices(struct args *a, const char *field); /* One bit for each position. */
/* Write each user once to out, which has room for the declared max, and return how many. */
size_t arg_user_list(struct args *a, const char *field, struct slice out[]);
/* The same for an object that maps chats to seqs. */
size_t arg_positions(struct args *a, const char *field, struct chat_pos out[]);
/* The value itself, unchecked. NULL: it is absent, which is refused if it is required. */
const struct value *arg_value(struct args *a, const char *field);

/* As arg_text, for an object whose limit depends on another field. */
struct slice arg_object_within(struct args *a, const char *field, size_t bytes_max);

#endif /* CHATD_PROTO_ARGS_H_ */
