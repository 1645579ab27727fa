/* admin/users/user.c -- parley user ...: what operators decide about one user. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "admin/cli/audit.h"
#include "admin/users/people.h"
#include "chatd/db/chat_codec.h"
#include "chatd/db/directory.h"
#include "chatd/db/user_codec.h"
#include "log/base/level.h"

enum { WAIT_MS = 15000, HOUR_MS = 3600 * 1000 };

/* One decision: an attribute of the user's stream. */
struct deciding {
    const char *what, *how; /* As it is recorded. */
    struct txn_set set;
    struct txn_set also; /* Optional: a second attribute. */
    unsigned level;      /* The cluster level that it needs. */
    bool new_too;        /* It may be about somebody who never came. */
    bool restricts;      /* See people_find_to_restrict. */
    struct client_txn txn;
    bool done, followed; /* The directory, by which others find who is active. */
    int err;
    struct person_view person; /* As they were before. */
};

static void decided(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct deciding *deciding = CONTAINER_OF(txn, struct deciding, txn);
    (void)after_ms;
    deciding->err = err != 0 ? err : outcome->status;
    deciding->done = true;
}

static void followed(void *arg, int err)
{
    (void)err; /* It follows when they come, or at the next decision. */
    *(bool *)arg = true;
}

static int decide_now(struct cli *cli, struct cli_link *link, struct deciding *deciding)
{
    char stream[USER_STREAM_BYTES];
    struct audit *audit;
    /* With a new version of the profile, so that the user's devices read it anew. */
    struct txn_set sets[] = {
        deciding->set, {.key = slice_str(USER_PROFILE_VERSION), .value = {"1", 1}}, deciding->also};
    struct txn txn = {.stream = user_stream(stream, slice_str(deciding->person.id)),
                      .sets = sets,
                      .sets_count = deciding->also.key.len > 0 ? 3 : 2};
    if (client_level(link->client) < deciding->level)
        return cli_fail(EXIT_FAILED, "%s: %s", deciding->how, err_text(ERR_LEVEL));
    int rv = record_begin(cli, link, deciding->what, deciding->person.id, deciding->how, &audit);
    if (rv != 0) return rv;
    deciding->err = ERR_TIMEOUT;
    deciding->txn = (struct client_txn){.txn = &txn, .done = decided};
    client_txn(link->client, &deciding->txn);
    (void)cli_run(link, &deciding->done, WAIT_MS);
    record_end(link, audit, deciding->err);
    if (deciding->err == 0) {
        directory_update(link->client, txn.stream, followed, &deciding->followed);
        (void)cli_run(link, &deciding->followed, WAIT_MS);
        return 0;
    }
    return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(deciding->err));
}

/* About the user that the first word names. 0, or an exit code after its message; the caller ends
 * it with people_free in both cases. */
static int decide(struct cli *cli, struct deciding *deciding)
{
    struct cli_link link;
    int rv = cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    rv = deciding->restricts
             ? people_find_to_restrict(&link, cli->words[0], &deciding->person)
             : people_find(&link, cli->words[0], deciding->new_too, &deciding->person);
    if (rv == 0) rv = decide_now(cli, &link, deciding);
    cli_close(&link);
    return rv;
}

/* Say what was decided: JSON, or for people. */
static void told(const struct cli *cli, struct deciding *deciding, const char *json,
                 const char *text)
{
    char *who = person_text(&deciding->person);
    if (cli->json)
        printf("{\"user\":\"%s\",%s}\n", deciding->person.id, json);
    else
        printf("%s %s%s\n", who, text,
               deciding->person.known ? "" : "; they never signed in so far");
    free(who);
}

int command_user_role(struct cli *cli)
{
    const char *role = cli->words[1];
    bool admin = strcmp(role, RANK_ADMIN) == 0, guest = strcmp(role, RANK_GUEST) == 0;
    uint8_t now[8];
    char json[32];
    put_u64(now, (uint64_t)time(NULL) * 1000);
    struct deciding deciding = {.what = "user.role",
                                .how = role,
                                .new_too = admin,
                                .restricts = guest,
                                .level = guest ? LEVEL_GUESTS : 0,
                                .set = {.key = slice_str(USER_RANK),
                                        .value = slice_str(admin ? RANK_ADMIN : ""),
                                        .flags = admin ? 0 : TXN_SET_DROP},
                                .also = {.key = slice_str(USER_GUEST),
                                         .value = {now, guest ? sizeof(now) : 0},
                                         .flags = guest ? 0 : TXN_SET_DROP}};
    if (!admin && !guest && strcmp(role, "member") != 0)
        return cli_fail(EXIT_USAGE, "%.80s is no role: admin, member or guest", role);
    snprintf(json, sizeof(json), "\"rank\":\"%s\"", role);
    int rv = decide(cli, &deciding);
    if (rv == 0)
        told(cli, &deciding, json,
             admin   ? "is an administrator of the organisation"
             : guest ? "is a guest, and sees only their own groups"
                     : "is a member like others");
    people_free(&deciding.person, 1);
    return rv;
}

int command_user_silence(struct cli *cli)
{
    struct deciding deciding = {.what = "user.silence"};
    struct buf value = {0};
    char how[48] = "no longer", json[48], text[64] = "may write again";
    if (!cli->hours_given)
        return cli_fail(EXIT_USAGE, "--hours N is needed: for how long; 0 ends it");
    unsigned long long hours = cli->hours;
    buf_u64(&value, hours == 0 ? 0 : (uint64_t)time(NULL) * 1000 + hours * HOUR_MS);
    deciding.set = (struct txn_set){.key = slice_str(USER_SILENCE), .value = buf_bytes(&value)};
    deciding.how = how;
    snprintf(json, sizeof(json), "\"hours\":%llu", hours);
    if (hours > 0) {
        snprintf(how, sizeof(how), "for %" PRIu64 " hour%s", PLURAL(hours));
        snprintf(text, sizeof(text), "is silenced for %" PRIu64 " hour%s", PLURAL(hours));
    }
    int rv = decide(cli, &deciding);
    if (rv == 0) told(cli, &deciding, json, text);
    people_free(&deciding.person, 1);
    buf_free(&value);
    return rv;
}

int command_user_deactivate(struct cli *cli)
{
    struct deciding deciding = {.what = "user.deactivate", .how = ""};
    struct buf value = {0};
    buf_u64(&value, (uint64_t)time(NULL) * 1000);
    deciding.set = (struct txn_set){.key = slice_str(USER_OFF), .value = buf_bytes(&value)};
    deciding.also = (struct txn_set){.key = slice_str(USER_RESET_CUT), .value = buf_bytes(&value)};
    int rv = decide(cli, &deciding);
    if (rv == 0)
        told(cli, &deciding, "\"active\":false", "is deactivated: nobody signs in as them");
    people_free(&deciding.person, 1);
    buf_free(&value);
    return rv;
}

int command_user_activate(struct cli *cli)
{
    struct deciding deciding = {.what = "user.activate",
                                .how = "",
                                .set = {.key = slice_str(USER_OFF), .flags = TXN_SET_DROP}};
    int rv = decide(cli, &deciding);
    if (rv == 0) told(cli, &deciding, "\"active\":true", "may sign in");
    people_free(&deciding.person, 1);
    return rv;
}
