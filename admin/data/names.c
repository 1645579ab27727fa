/* admin/data/names.c -- see names.h. */
#include "admin/data/names.h"

#include <stdlib.h>
#include <uthash.h>

#include "admin/users/people.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/hold.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

struct named {
    UT_hash_handle hh;
    struct person_view person;
};

static struct person_view *look_up(struct names *names, struct slice user)
{
    struct named *named;
    HASH_FIND(hh, names->by_id, user.data, user.len, named);
    if (named == NULL) {
        named = mem_zero(sizeof(*named));
        memcpy(named->person.id, user.data, user.len);
        const struct task_block *mark = task_mark(names->link->task);
        if (names->err == 0) names->err = people_read(names->link->task, &named->person, 1);
        task_free_since(names->link->task, mark);
        HASH_ADD_KEYPTR(hh, names->by_id, named->person.id, user.len, named);
    }
    return &named->person;
}

struct slice names_of(struct names *names, struct slice user)
{
    if (!id_valid(user)) return slice_str("?");
    const struct person_view *person = look_up(names, user);
    return slice_str(person->name != NULL ? person->name : person->id);
}

int names_add_held(struct names *names, struct slice chat)
{
    struct task *task = names->link->task;
    struct db_scan *scan = scan_attributes(task, db_name(task, HELD_STREAM, chat), HELD_NAME);
    const struct task_block *mark = task_mark(task);
    for (struct item_view item; db_next_item(scan, &item); task_free_since(task, mark)) {
        struct slice user, name;
        if (!key_strip(item.key, HELD_NAME, &user) || !id_valid(user)) return ERR_CORRUPT;
        int err = hold_recover_name(task, chat, user, &name);
        if (err == ERR_NOT_FOUND) continue;
        if (err != 0) return err;
        struct person_view *person = look_up(names, user);
        if (person->name == NULL) person->name = mem_string(name);
    }
    return scan->err;
}

int names_of_chat(struct names *names, struct slice chat, struct buf *title)
{
    struct slice users[2];
    if (chat_parse(chat, &users[0], &users[1]) == CHAT_DIRECT) {
        buf_keep(title, names_of(names, users[0]));
        buf_str(title, ", ");
        buf_append(title, names_of(names, users[1]));
        return names->err;
    }
    struct item_view item;
    int err = db_get(names->link->task, chat, slice_str(CHAT_TITLE), &item);
    buf_keep(title, item.value.len > 0 ? item.value : chat);
    if (err == 0 && item.value.len == 0) {
        err = db_get(names->link->task, chat, slice_str(CHAT_IMPORT_REPLACED), &item);
        if (err == 0 && item.version != 0)
            buf_keep(title, slice_str("(replaced by a later import)"));
        if (err == 0) err = db_get(names->link->task, chat, slice_str(CHAT_DELETED), &item);
        if (err == 0 && item.version != 0) buf_keep(title, slice_str("(deleted)"));
        if (err == 0 && item.version != 0)
            err = db_get(names->link->task, chat, slice_str(CHAT_UNDO CHAT_TITLE), &item);
        if (err == 0 && item.value.len > 0) {
            buf_u8(title, ' ');
            buf_append(title, item.value);
        }
    }
    return err != 0 ? err : names->err;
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
