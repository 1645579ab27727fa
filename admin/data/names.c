/* admin/data/names.c -- see names.h. */
#include "admin/data/names.h"

#include <stdlib.h>
#include <uthash.h>

#include "admin/cli/sync.h"
#include "admin/users/people.h"
#include "chatd/proto/out.h"

struct named {
    UT_hash_handle hh;
    struct person_view person;
};

struct slice names_of(struct names *names, struct slice user)
{
    struct named *named;
    if (!id_valid(user)) return slice_str("?");
    HASH_FIND(hh, names->by_id, user.data, user.len, named);
    if (named == NULL) {
        named = mem_zero(sizeof(*named));
        memcpy(named->person.id, user.data, user.len);
        if (names->err == 0) names->err = people_read(names->link, &named->person, 1);
        HASH_ADD_KEYPTR(hh, names->by_id, named->person.id, user.len, named);
    }
    return slice_str(named->person.name != NULL ? named->person.name : named->person.id);
}

int names_of_chat(struct names *names, struct slice chat, struct buf *title)
{
    struct slice users[2];
    int err = 0;
    title->len = 0;
    if (chat_parse(chat, &users[0], &users[1]) == CHAT_DIRECT) {
        for (unsigned i = 0; i < 2; i++) {
            struct slice name = names_of(names, users[i]);
            buf_put(title, ", ", i == 0 ? 0 : 2);
            buf_put(title, name.data, name.len);
        }
    } else {
        err = sync_attribute(names->link, chat, slice_str(CHAT_TITLE), title);
    }
    if (title->len == 0) buf_keep(title, chat);
    return err == 0 || err == ERR_NOT_FOUND ? names->err : err;
}

static void line_put(const struct person_view *person, struct buf *out)
{
    out_object(out);
    out_key_string(out, "u", slice_str(person->id));
    if (person->name != NULL) out_key_string(out, "name", slice_str(person->name));
    out_object_end(out);
    buf_u8(out, '\n');
}

void names_end(struct names *names, struct buf *out)
{
    struct named *named = names->by_id, *next;
    HASH_CLEAR(hh, names->by_id);
    for (; named != NULL; named = next) {
        next = named->hh.next;
        if (out != NULL) line_put(&named->person, out);
        people_free(&named->person, 1);
        free(named);
    }
}
