/* admin/data/erase.c -- parley user erase: see erase.h. */
#include "admin/data/erase.h"

#include <inttypes.h>
#include <stdlib.h>

#include "admin/cli/audit.h"
#include "admin/cli/dates.h"
#include "admin/cli/sync.h"
#include "admin/data/forget.h"
#include "admin/users/people.h"
#include "chatd/accounts/login.h"
#include "chatd/db/schema.h"
#include "chatd/db/user_codec.h"
#include "chatd/files/gc.h"
#include "chatd/proto/scan.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

enum {
    DROPS_MAX = 500,            /* Of one transaction. */
    GONE_MS = 24 * 3600 * 1000, /* What the log store promises of erased payloads. */
};

static struct txn_set drop_of(struct slice key)
{
    return (struct txn_set){.key = key, .flags = TXN_SET_DROP};
}

static int sets_write(struct erasure *erasure, struct slice stream, const struct txn_set sets[],
                      unsigned count)
{
    return sync_txn(erasure->link,
                    &(struct txn){.stream = stream, .sets = sets, .sets_count = count});
}

static int record_erase(struct erasure *erasure, struct slice stream, seq_t seq)
{
    return sync_txn(erasure->link,
                    &(struct txn){.stream = stream, .erases = &seq, .erases_count = 1});
}

/* ---- reports and files ---- */

/* One has a copy of their message, forwarded or not, or what they wrote about another's. */
static int report_take(void *arg, const struct record_view *record)
{
    struct slice event, origin;
    bool forwarded = scan_member(record->payload, "ev", &event) &&
                     scan_member(event, "fwd", &origin) && erase_names(arg, origin, "u");
    bool theirs =
        record->kind == REPORT_MADE && (forwarded || erase_names(arg, record->payload, "u") ||
                                        erase_names(arg, record->payload, "by"));
    return theirs ? record_erase(arg, slice_str(REPORTS_STREAM), record->seq) : 0;
}

/* As it would be looked at when its day is over: it stays if a message of another carries it. */
static int file_take(void *arg, const struct item_view *item)
{
    struct erasure *erasure = arg;
    struct task *task = erasure->link->task;
    struct slice id = {(const char *)item->key.data + 1, item->key.len - 1};
    char stream[FILE_STREAM_BYTES];
    if (!file_id_valid(id)) return 0;
    const struct task_block *mark = task_mark(task);
    int64_t later_ms = env_wall_ms(task->env) + 2 * (int64_t)FILE_LIFE_MS, again_ms;
    int err = gc_check_file(task, later_ms, id, &again_ms);
    task_free_since(task, mark);
    bool gone = err == 0 && again_ms == 0;
    erasure->files_count += gone;
    progress_tell(&erasure->progress, "erasing: %" PRIu64 " files so far", erasure->files_count);
    return gone ? forget_past(erasure->link, file_stream(stream, id)) : err;
}

/* ---- their own streams ---- */

struct dropping {
    struct erasure *erasure;
    struct slice stream;
    struct buf keys;
    unsigned count;
};

static int drops_write(struct dropping *dropping)
{
    struct txn_set sets[DROPS_MAX];
    struct reader r = reader_of(buf_bytes(&dropping->keys));
    unsigned count = dropping->count;
    for (unsigned i = 0; i < count; i++)
        sets[i] = drop_of(read_slice(&r, KEY_BYTES_MAX));
    dropping->keys.len = dropping->count = 0;
    return count == 0 ? 0 : sets_write(dropping->erasure, dropping->stream, sets, count);
}

/* The name is free for another. */
static int login_give_up(struct erasure *erasure, struct slice login)
{
    const struct txn_check check = {
        .kind = TXN_IF_EQUALS, .key = slice_str(LOGIN_USER), .value = erasure->user};
    const struct txn_set sets[] = {drop_of(slice_str(LOGIN_USER)),
                                   drop_of(slice_str(LOGIN_CLAIMED_AT))};
    int err = sync_txn(erasure->link, &(struct txn){.stream = login,
                                                    .checks = &check,
                                                    .checks_count = 1,
                                                    .sets = sets,
                                                    .sets_count = ARRAY_COUNT(sets)});
    bool free_or_others = err == 0 || err == ERR_REJECTED || err == ERR_NO_STREAM;
    return free_or_others ? forget_past(erasure->link, login) : err;
}

/* Those that they gave up earlier, too: the changes of a stream have the keys that were dropped. */
static int logins_give_up(struct erasure *erasure, struct slice own)
{
    struct buf after = {0};
    int err = 0;
    buf_u8(&after, 0); /* Among attributes. */
    buf_str(&after, LOGIN_STREAMS);
    for (bool more = true; more && err == 0;) {
        struct client_query answer;
        struct item_view item = {.version = 0};
        err = cli_ask(
            erasure->link,
            &(struct store_query){
                .kind = STORE_CHANGES, .stream = own, .after = buf_bytes(&after), .limit_count = 1},
            &answer);
        struct reader r = reader_of(buf_bytes(&answer.query.rows));
        if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
        more = item.key.len > strlen(LOGIN_STREAMS) &&
               memcmp(item.key.data, LOGIN_STREAMS, strlen(LOGIN_STREAMS)) == 0;
        after.len = 1;
        if (more) buf_put(&after, item.key.data, item.key.len);
        if (more) err = login_give_up(erasure, item.key);
        buf_free(&answer.query.rows);
    }
    buf_free(&after);
    return err;
}

/* What keeps them out stays, and the version of the profile, which is written anew. */
static int attribute_take(void *arg, const struct item_view *item)
{
    static const char *const STAY[] = {USER_OFF, USER_ERASED, USER_PROFILE_VERSION};
    struct dropping *dropping = arg;
    for (size_t i = 0; i < ARRAY_COUNT(STAY); i++)
        if (slice_equal(item->key, slice_str(STAY[i]))) return 0;
    buf_slice(&dropping->keys, item->key);
    return ++dropping->count == DROPS_MAX ? drops_write(dropping) : 0;
}

static int attributes_drop(struct erasure *erasure, struct slice stream)
{
    struct dropping dropping = {.erasure = erasure, .stream = stream};
    int err = sync_attributes(erasure->link, stream, "", attribute_take, &dropping);
    if (err == 0) err = drops_write(&dropping);
    buf_free(&dropping.keys);
    return err != 0 ? err : forget_past(erasure->link, stream);
}

/* Whom they blocked. */
static int own_record_take(void *arg, const struct record_view *record)
{
    struct erasure *erasure = arg;
    char name[USER_STREAM_BYTES];
    if (record->flags & RECORD_ERASED) return 0;
    return record_erase(erasure, user_stream(name, erasure->user), record->seq);
}

/* Devices of others read the profile anew, and the directory follows it. */
static int profile_tell(struct erasure *erasure, struct slice stream)
{
    const struct txn_set version = {.key = slice_str(USER_PROFILE_VERSION),
                                    .value = slice_str(VALUE_SET)};
    struct sync sync = {0};
    int err = sets_write(erasure, stream, &version, 1);
    if (err != 0) return err;
    directory_update(erasure->link->client, stream, sync_done, &sync);
    err = sync_wait(erasure->link, &sync);
    return err != 0 ? err : forget_past(erasure->link, slice_str(DIRECTORY_PEOPLE));
}

/* ---- the whole ---- */

int erase_all(struct erasure *erasure)
{
    char name[USER_STREAM_BYTES], files[FILE_STREAM_BYTES], threads[1 + USER_STREAM_BYTES + 1];
    uint8_t now[8];
    struct cli_link *link = erasure->link;
    struct slice own = user_stream(name, erasure->user);
    const struct txn_set marks[] = {{.key = slice_str(USER_OFF), .value = {now, sizeof(now)}},
                                    {.key = slice_str(USER_ERASED), .value = {now, sizeof(now)}}};
    put_u64(now, (uint64_t)env_wall_ms(link->env));
    snprintf(threads, sizeof(threads), FOLLOWED_STREAM "%.*s", (int)erasure->user.len,
             (const char *)erasure->user.data);
    int err = sets_write(erasure, own, marks, ARRAY_COUNT(marks));
    if (err == 0) err = sync_chats(link, erase_chat, erasure);
    if (err == 0) err = sync_records(link, slice_str(REPORTS_STREAM), report_take, erasure);
    if (err == 0)
        err = sync_attributes(link, file_owner_stream(files, erasure->user), FILE_TAG, file_take,
                              erasure);
    if (err == 0) err = attributes_drop(erasure, slice_str(threads)); /* Those that they follow. */
    if (err == 0) err = sync_records(link, own, own_record_take, erasure);
    if (err == 0) err = logins_give_up(erasure, own);
    if (err == 0) err = attributes_drop(erasure, own);
    return err == 0 ? profile_tell(erasure, own) : err;
}

static void tell(const struct cli *cli, const struct erasure *erasure,
                 const struct person_view *person)
{
    char until[DATE_TEXT_BYTES], *who = person_text(person);
    int64_t until_ms = env_wall_ms(erasure->link->env) + GONE_MS;
    date_text(until_ms, until);
    if (cli->json)
        printf("{\"user\":\"%s\",\"messages\":%" PRIu64 ",\"reactions\":%" PRIu64
               ",\"files\":%" PRIu64 ",\"until\":%" PRId64 "}\n",
               person->id, erasure->messages_count, erasure->reactions_count, erasure->files_count,
               until_ms);
    else
        printf(
            "%s is erased: %" PRIu64 " message%s, %" PRIu64 " reaction%s, %" PRIu64
            " file%s, profile and log-ins\n"
            "off the disks of all nodes that run by %s; backups and exports keep what they have\n",
            who, PLURAL(erasure->messages_count), PLURAL(erasure->reactions_count),
            PLURAL(erasure->files_count), until);
    free(who);
}

static int erase_person(struct cli *cli, struct cli_link *link, const struct person_view *person)
{
    struct erasure erasure = {
        .link = link, .user = slice_str(person->id), .progress.quiet = cli->json};
    struct audit *audit;
    if (id_is_bot(erasure.user) && !person->off)
        return cli_fail(EXIT_FAILED, "%s is a bot: remove it first", person->id);
    if (client_level(link->client) < LEVEL_FORGET)
        return cli_fail(EXIT_FAILED, "%s", err_text(ERR_LEVEL));
    int rv = record_begin(cli, link, "user.erase", person->id, "", &audit);
    if (rv != 0) return rv;
    int err = erase_all(&erasure);
    record_end(link, audit, err);
    if (err != 0)
        return cli_fail(EXIT_FAILED, "not all is erased, `parley user erase %s` goes on: %s",
                        person->id, err_text(err));
    tell(cli, &erasure, person);
    if (erasure.pins_left > 0)
        fprintf(stderr,
                "parley: %" PRIu64
                " pin%s cannot be erased below cluster level %d: run `parley "
                "cluster upgrade`, then `parley user erase %s` again\n",
                PLURAL(erasure.pins_left), LEVEL_DELETE_ANY, person->id);
    return EXIT_FINE;
}

int command_user_erase(struct cli *cli)
{
    struct cli_link link;
    struct person_view person;
    int rv = cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    rv = people_find(&link, cli->words[0], false, &person);
    if (rv == 0) rv = erase_person(cli, &link, &person);
    people_free(&person, 1);
    cli_close(&link);
    return rv;
}
