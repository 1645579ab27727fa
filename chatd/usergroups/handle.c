/* chatd/usergroups/handle.c -- see handle.h. */
#include "chatd/usergroups/handle.h"

#include "chatd/accounts/login.h"
#include "chatd/accounts/text.h"
#include "chatd/db/directory.h"
#include "chatd/proto/normalize.h"
#include "log/base/bytes.h"

/* The page size and the total limit when scanning for a user name that conflicts with a handle. */
enum { NAMES_PAGE = 500, NAMES_MAX = 5000 };

static const char *const RESERVED[] = {"channel", "all", "everyone", "here", "online"};

static struct slice normalized(struct task *task, struct slice text)
{
    struct buf *out = task_buf(task);
    normalize_phrase(text, out, NULL);
    return buf_bytes(out);
}

const char *handle_validate(struct task *task, struct slice handle)
{
    if (!text_is_word(handle) || !text_is_word(normalized(task, handle)))
        return "must be letters and digits, optionally joined by -, _ or a period, without the @";
    return text_one_alphabet(handle) ? NULL : "must not mix letters from different alphabets";
}

static int check_id(struct task *task, struct slice id)
{
    struct stream_head head = {0};
    int err = id_valid(id) ? db_head(task, db_name(task, USER_STREAM, id), &head) : 0;
    return err == 0 && head.version != 0 ? ERR_EXISTS : err;
}

static int check_login(struct task *task, struct slice typed)
{
    char name[LOGIN_STREAM_BYTES];
    struct slice stream, user;
    int err = login_resolve(task, typed, name, &stream);
    if (err == 0) err = login_find(task, stream, &user);
    return err == 0 ? ERR_EXISTS : err == ERR_NOT_FOUND ? 0 : err;
}

/* Return ERR_EXISTS if the normalized handle `plain` equals the first word of any user's display
 * name. */
static int check_first_names(struct task *task, struct slice plain)
{
    char memory[DIRECTORY_KEY_BYTES];
    struct words words;
    words_normalized(plain, &words);
    struct slice prefix = directory_prefix(memory, words.count > 0 ? words.at[0] : slice_str(""));
    words_free(&words);
    struct db_scan *scan =
        db_scan(task, query_attributes(slice_str(DIRECTORY_PEOPLE), prefix, NAMES_PAGE));
    struct buf *name = task_buf(task);
    struct item_view item;
    for (unsigned i = 0; i < NAMES_MAX && db_next_item(scan, &item); i++) {
        struct directory_entry entry;
        if (directory_decode(&item, &entry) != 0) continue;
        name->len = 0;
        normalize_phrase(entry.title, name, NULL);
        struct slice rest = buf_bytes(name);
        if (slice_equal(slice_split(&rest, ' '), plain)) return ERR_EXISTS;
    }
    return scan->err;
}

int handle_check_unused(struct task *task, struct slice handle)
{
    struct slice plain = normalized(task, handle);
    const struct slice spellings[] = {handle, plain};
    for (size_t i = 0; i < ARRAY_COUNT(RESERVED); i++)
        if (slice_is(plain, RESERVED[i])) return ERR_EXISTS;
    int err = check_first_names(task, plain);
    for (size_t i = 0; i < ARRAY_COUNT(spellings) && err == 0; i++) {
        err = check_id(task, spellings[i]);
        if (err == 0) err = check_login(task, spellings[i]);
    }
    return err;
}
