/* tests/chatd/rpc/rights_test.c -- every role tries every operation in four chats: a private group,
 * an open group, an announcement group and a direct chat. Only owners and admins may write in the
 * announcement group.
 *
 * Method: one node and one front-end. Each entry of LINES gets its own groups. The least privileged
 * user goes first, so that no request fails because of an earlier user's change. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/operations.h"
#include "tests/chatd/lib/people.h"

enum actor { OUTSIDER, LEFT, REMOVED, BANNED, READER, MEMBER, ADMIN, OWNER, TARGET, PEOPLE };
static const char *const USERS[PEOPLE] = {"outsider", "left",  "removed", "banned", "reader",
                                          "member",   "admin", "owner",   "victim"};

/* In the requests below, <C> is the chat, <N> is the caller's next send number, and <OWN> is the
 * seq of the caller's message (or of the owner's, if the caller has none).
 *
 * Each string of expected results has one character per user: y for success, 3 for 403, 4 for 404,
 * 9 for 409 and F for 422. For groups, the users are OUTSIDER through OWNER, in order. For a direct
 * chat, they are an outsider and then a member. */
#define SOME_ID "5feceb66ffc86f38d952786c6d696c79"
struct line {
    const char *operation, *request;
    const char *group, *open, *quiet, *direct;
};
static const struct line LINES[] = {
    {"hello", NULL, "", "", "", ""}, /* Not tested: a second hello is always refused. */
    {"auth", NULL, "", "", "", ""},
    /* Authorized users get 409, because no user has set up encryption. */
    {"chat.encrypt", "{\"c\":\"<C>\"}", "44443399", "44443333", "44443399", "49"},
    {"me.set", "{\"name\":\"Me\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"me.get", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"me.photo", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"org.get", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"org.set", "{\"name\":\"x\"}", "33333333", "33333333", "33333333", "33"},
    {"usergroup.set", "{\"handle\":\"x\"}", "33333333", "33333333", "33333333", "33"},
    {"usergroup.get", "{\"handle\":\"x\"}", "33333333", "33333333", "33333333", "33"},
    {"emoji.add", "{\"name\":\"x\",\"data\":\"x\"}", "33333333", "33333333", "33333333", "33"},
    {"emoji.remove", "{\"name\":\"x\"}", "33333333", "33333333", "33333333", "33"},
    {"usergroup.delete", "{\"handle\":\"x\"}", "33333333", "33333333", "33333333", "33"},
    {"usergroup.link", "{\"handle\":\"x\",\"c\":\"<C>\"}", "33333333", "33333333", "33333333",
     "33"},
    {"usergroup.unlink", "{\"handle\":\"x\",\"c\":\"<C>\"}", "444433yy", "444433yy", "444433yy",
     "44"},
    {"usergroup.members", "{\"handle\":\"x\"}", "99999999", "99999999", "99999999", "99"},
    {"usergroup.reach", "{\"c\":\"<C>\",\"ment\":[]}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"me.files", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"file.put", "{\"id\":\"f" SOME_ID "\"}", "44444444", "44444444", "44444444", "44"},
    {"link.get", "{\"url\":\"none\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"bot.add", "{\"name\":\"x\"}", "33333333", "33333333", "33333333", "33"},
    {"bot.adopt", "{\"user\":\"bot:abcdefghijklmno\"}", "33333333", "33333333", "33333333", "33"},
    {"bot.bind", "{\"user\":\"bot:abcdefghijklmno\",\"name\":\"x\",\"c\":\"<C>\"}", "33333333",
     "33333333", "33333333", "33"},
    {"bot.remove", "{\"user\":\"bot:abcdefghijklmno\"}", "33333333", "33333333", "33333333", "33"},
    {"user.get", "{\"user\":\"victim\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"user.batch", "{\"users\":[\"victim\"]}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"user.find", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"push.get", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"push.add",
     "{\"endpoint\":\"https://127.0.0.1:1/x\",\"keys\":{\"p256dh\":"
     "\"BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4\","
     "\"auth\":\"BTBZMqHH6r4Tts7J_aSIgg\"}}",
     "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"push.drop", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"push.test", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"push.set", "{\"rule\":\"all\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"me.block", "{\"user\":\"nobody\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"me.unblock", "{\"user\":\"nobody\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"me.blocks", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"turn", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"pres.set", "{\"active\":true}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"me.devices", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"me.device.drop", "{\"dev\":\"lost\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"me.password", "{\"login\":\"me\",\"new\":\"correct horse\"}", "33333333", "33333333",
     "33333333", "33"}, /* Always refused, because these users have tokens but no accounts. */
    {"me.passkey.new", "{\"name\":\"x\",\"client\":\"x\",\"data\":\"x\"}", "33333333", "33333333",
     "33333333", "33"},
    {"me.passkeys", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"me.passkey.drop", "{\"id\":\"x\"}", "33333333", "33333333", "33333333", "33"},
    {"me.sessions", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"me.session.end", "{\"id\":\"x\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"invite.new", "{}", "33333333", "33333333", "33333333", "33"},
    {"invites", "{}", "33333333", "33333333", "33333333", "33"},
    {"invite.end", "{\"id\":\"" SOME_ID "\"}", "33333333", "33333333", "33333333", "33"},
    {"inbox", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"pres.unwatch", "{\"users\":[\"victim\"]}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"chat.new", "{\"key\":\"another\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"close", "{\"c\":\"<C>\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"open", "{\"c\":\"<C>\"}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"hist", "{\"c\":\"<C>\"}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"mark", "{\"c\":\"<C>\",\"read\":1}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"seen", "{\"c\":\"<C>\",\"s\":1}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"pres.watch", "{\"c\":\"<C>\",\"users\":[\"victim\"]}", "4444yyyy", "4444yyyy", "4444yyyy",
     "4y"},
    {"chat.get", "{\"c\":\"<C>\"}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"chat.members", "{\"c\":\"<C>\"}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"report", "{\"c\":\"<C>\",\"s\":<OWN>}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"poll.get", "{\"c\":\"<C>\",\"s\":<OWN>}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    /* 422, because the message is not a bot's. */
    {"action", "{\"c\":\"<C>\",\"s\":<OWN>,\"action\":\"a\",\"key\":\"k\"}", "44443FFF", "44443FFF",
     "44443FFF", "4F"},
    {"action.take", "{\"id\":\"x\",\"key\":\"k\"}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"commands", "{\"c\":\"<C>\"}", "4444yyyy", "4444yyyy", "4444yyyy", "43"},
    {"command", "{\"c\":\"<C>\",\"name\":\"none\"}", "44443FFF", "44443FFF", "444433FF",
     "43"}, /* 422, because the command does not exist. */
    {"note", "{\"c\":\"<C>\",\"k\":\"typing\"}", "44443yyy", "44443yyy", "444433yy", "4y"},
    {"file.new", "{\"c\":\"<C>\",\"size\":1}", "44443yyy", "44443yyy", "444433yy", "4y"},
    {"file.get", "{\"c\":\"<C>\",\"id\":\"f" SOME_ID "\"}", "44444444", "44444444", "44444444",
     "44"}, /* No such file. files_test covers existing ones. */
    {"send msg", "{\"c\":\"<C>\",\"n\":<N>,\"k\":\"msg\",\"b\":{}}", "44443yyy", "44443yyy",
     "444433yy", "4y"},
    {"timer.send", "{\"id\":\"<C>\",\"at\":4000000000000,\"c\":\"<C>\",\"b\":{}}", "44443yyy",
     "44443yyy", "444433yy", "4y"},
    {"send call", "{\"c\":\"<C>\",\"n\":<N>,\"k\":\"call\"}", "44443yyy", "44443yyy", "444433yy",
     "4y"},
    {"call.join", "{\"c\":\"<C>\"}", "44443yyy", "44443yyy", "444433yy", "43"},
    {"call.leave", "{\"c\":\"<C>\"}", "4444yyyy", "4444yyyy", "4444yyyy", "43"},
    {"mention.send", "{\"c\":\"<C>\",\"s\":<OWN>,\"users\":[\"nobody\"]}", "44443yyy", "44443yyy",
     "444433yy", "4y"},
    {"send edit", "{\"c\":\"<C>\",\"n\":<N>,\"k\":\"edit\",\"re\":<OWN>,\"b\":{}}", "44443yyy",
     "44443yyy", "444433yy", "4y"},
    {"send react", "{\"c\":\"<C>\",\"n\":<N>,\"k\":\"react\",\"re\":<OWN>,\"b\":{\"e\":\"+1\"}}",
     "44443yyy", "44443yyy", "44443yyy", "4y"},
    {"send pin", "{\"c\":\"<C>\",\"n\":<N>,\"k\":\"pin\",\"re\":<OWN>}", "44443yyy", "44443yyy",
     "444433yy", "4y"},
    {"saved.set", "{\"c\":\"<C>\",\"s\":<OWN>,\"saved\":true}", "4444yyyy", "4444yyyy", "4444yyyy",
     "4y"},
    {"draft.set", "{\"c\":\"<C>\",\"th\":<N>,\"key\":\"<C><N>\",\"text\":\"x\"}", "4444yyyy",
     "4444yyyy", "4444yyyy", "4y"},
    {"send del", "{\"c\":\"<C>\",\"n\":<N>,\"k\":\"del\",\"re\":<OWN>}", "4444yyyy", "4444yyyy",
     "4444yyyy", "4y"},
    {"send void", "{\"c\":\"<C>\",\"n\":<N>,\"k\":\"void\"}", "4444yyyy", "4444yyyy", "4444yyyy",
     "4y"},
    {"chat.find", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"find", "{\"q\":\"x\",\"c\":\"<C>\"}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"chat.thread", "{\"c\":\"<C>\",\"th\":<OWN>}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"pins", "{\"c\":\"<C>\"}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"thread.mark", "{\"c\":\"<C>\",\"th\":<OWN>,\"read\":1}", "4444yyyy", "4444yyyy", "4444yyyy",
     "4y"},
    {"mention.mark", "{\"c\":\"<C>\",\"read\":[1]}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"mark.range", "{\"c\":\"<C>\",\"from\":1,\"to\":1}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"hist.batch", "{\"pages\":[{\"c\":\"<C>\"}]}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"threads", "{}", "yyyyyyyy", "yyyyyyyy", "yyyyyyyy", "yy"},
    {"chat.mine", "{\"c\":\"<C>\",\"pin\":false}", "4444yyyy", "4444yyyy", "4444yyyy", "4y"},
    {"reports", "{}", "33333333", "33333333", "33333333", "33"},
    {"audit", "{}", "33333333", "33333333", "33333333", "33"},
    {"user.silence", "{\"user\":\"nobody\",\"until\":0}", "33333333", "33333333", "33333333", "33"},
    {"admin.users", "{}", "33333333", "33333333", "33333333", "33"},
    {"user.role", "{\"user\":\"victim\",\"rank\":\"member\"}", "33333333", "33333333", "33333333",
     "33"},
    {"user.deactivate", "{\"user\":\"victim\"}", "33333333", "33333333", "33333333", "33"},
    {"user.activate", "{\"user\":\"victim\"}", "33333333", "33333333", "33333333", "33"},
    {"user.erase", "{\"user\":\"victim\"}", "33333333", "33333333", "33333333", "33"},
    {"admin.settings", "{}", "33333333", "33333333", "33333333", "33"},
    {"admin.set", "{\"setting\":\"visibility\",\"value\":\"all\"}", "33333333", "33333333",
     "33333333", "33"},
    {"retention", "{\"c\":\"<C>\"}", "33333333", "33333333", "33333333", "33"},
    {"admin.health", "{}", "33333333", "33333333", "33333333", "33"},
    {"chat.deleted", "{}", "33333333", "33333333", "33333333", "33"},
    {"user.owned", "{\"user\":\"victim\"}", "33333333", "33333333", "33333333", "33"},
    {"retention.count", "{\"c\":\"<C>\",\"days\":1}", "33333333", "33333333", "33333333", "33"},
    {"retention.set", "{\"c\":\"<C>\",\"days\":1}", "33333333", "33333333", "33333333", "33"},
    {"integrations", "{\"kind\":\"bot\"}", "33333333", "33333333", "33333333", "33"},
    {"report.delete", "{\"id\":1}", "33333333", "33333333", "33333333", "33"},
    {"webhook.add", "{\"c\":\"<C>\",\"name\":\"x\",\"url\":\"http://127.0.0.1:1/\"}", "33333333",
     "33333333", "33333333", "33"},
    {"command.add", "{\"c\":\"<C>\",\"name\":\"x\",\"url\":\"http://127.0.0.1:1/\"}", "33333333",
     "33333333", "33333333", "33"},
    {"admin.users.count", "{}", "33333333", "33333333", "33333333", "33"},
    {"user.login", "{\"user\":\"victim\",\"login\":\"x\"}", "33333333", "33333333", "33333333",
     "33"},
    {"user.logout", "{\"user\":\"victim\"}", "33333333", "33333333", "33333333", "33"},
    {"user.reset", "{\"user\":\"nobody\"}", "33333333", "33333333", "33333333", "33"},
    {"user.welcome", "{\"user\":\"nobody\"}", "33333333", "33333333", "33333333", "33"},
    {"report.close", "{\"id\":1}", "33333333", "33333333", "33333333", "33"},
    {"chat.ban", "{\"c\":\"<C>\",\"users\":[\"victim\"]}", "444433yy", "444433yy", "444433yy",
     "43"},
    {"chat.unban", "{\"c\":\"<C>\",\"users\":[\"victim\"]}", "444433yy", "444433yy", "444433yy",
     "43"},
    {"chat.bans", "{\"c\":\"<C>\"}", "444433yy", "444433yy", "444433yy", "43"},
    {"chat.join", "{\"c\":\"<C>\"}", "4444yyyy", "yyy4yyyy", "4444yyyy", "43"},
    {"chat.set", "{\"c\":\"<C>\",\"title\":\"New\"}", "444433yy", "444433yy", "444433yy", "43"},
    {"chat.add", "{\"c\":\"<C>\",\"users\":[\"another\"]}", "444433yy", "444433yy", "444433yy",
     "43"},
    {"hook.new", "{\"c\":\"<C>\",\"name\":\"x\"}", "444433yy", "444433yy", "444433yy", "43"},
    {"chat.kick", "{\"c\":\"<C>\",\"users\":[\"victim\"]}", "444433yy", "444433yy", "444433yy",
     "43"},
    {"chat.role", "{\"c\":\"<C>\",\"users\":[\"victim\"],\"role\":\"member\"}", "444433yy",
     "444433yy", "444433yy", "43"},
    {"chat.owner", "{\"c\":\"<C>\",\"user\":\"victim\"}", "4444333y", "4444333y", "4444333y", "43"},
    {"chat.archive", "{\"c\":\"<C>\"}", "444433yy", "444433yy", "444433yy", "43"},
    {"chat.unarchive", "{\"c\":\"<C>\"}", "444433yy", "444433yy", "444433yy", "43"},
    {"chat.undelete", "{\"c\":\"<C>\"}", "4444333y", "4444333y", "4444333y", "44"},
    {"chat.delete", "{\"c\":\"<C>\"}", "4444333y", "4444333y", "4444333y", "43"},
    {"chat.leave", "{\"c\":\"<C>\"}", "4yyyyyy3", "4yyyyyy3", "4yyyyyy3", "43"},
};

static struct cluster cluster = {.search = true};
static struct talker people[PEOPLE];
static void set_up(void)
{
    cluster_set_up(&cluster, 1, 1);
    for (int i = 0; i < PEOPLE; i++)
        connect_as(&people[i], &cluster, USERS[i], "phone", 1);
}
static void tear_down(void)
{
    for (int i = 0; i < PEOPLE; i++)
        ws_close(&people[i].ws);
    cluster_tear_down(&cluster);
}
TestSuite(rights, .init = set_up, .fini = tear_down, .timeout = 300);

struct chat {
    char id[64];
    /* The seq of each user's message, or of the owner's if that user has none. */
    json_int_t own[PEOPLE];
    int next[PEOPLE]; /* Each user's next send number. */
};

static void write_one(struct chat *chat, enum actor who)
{
    say(&people[who], "{\"i\":2,\"send\":{\"c\":\"%s\",\"n\":1,\"k\":\"msg\",\"b\":{}}}", chat->id);
    json_t *tree = answer(&people[who], 2);
    chat->own[who] = member(tree, "ok", "s");
    chat->next[who] = 2;
    cr_assert_gt(chat->own[who], 0, "%s", USERS[who]);
    json_decref(tree);
}

static void change(struct chat *chat, enum actor who, const char *op, const char *fields)
{
    say(&people[who], "{\"i\":3,\"%s\":{\"c\":\"%s\"%s}}", op, chat->id, fields);
    expect_ok(&people[who], 3);
}

/* Create a group in which each user has the role that they are named after. */
static struct chat make_group(const char *settings)
{
    static int made = 0;
    struct chat chat = {.id = ""};
    char fields[64];
    say(&people[OWNER],
        "{\"i\":2,\"chat.new\":{\"key\":\"%d\",\"users\":[\"left\",\"removed\","
        "\"banned\",\"reader\",\"member\",\"admin\",\"victim\"]}}",
        ++made);
    json_t *tree = answer(&people[OWNER], 2), *ok = json_object_get(tree, "ok");
    cr_assert_not_null(ok);
    snprintf(chat.id, sizeof(chat.id), "%s", json_string_value(json_object_get(ok, "c")));
    json_decref(tree);
    for (enum actor who = LEFT; who <= OWNER; who++)
        write_one(&chat, who);
    chat.own[OUTSIDER] = chat.own[OWNER];
    chat.next[OUTSIDER] = 1;
    snprintf(fields, sizeof(fields), ",\"settings\":%s", settings);
    change(&chat, OWNER, "chat.set", fields);
    change(&chat, LEFT, "chat.leave", "");
    change(&chat, OWNER, "chat.kick", ",\"users\":[\"removed\"]");
    change(&chat, OWNER, "chat.ban", ",\"users\":[\"banned\"]");
    change(&chat, OWNER, "chat.role", ",\"users\":[\"reader\"],\"role\":\"reader\"");
    change(&chat, OWNER, "chat.role", ",\"users\":[\"admin\"],\"role\":\"admin\"");
    return chat;
}

/* The direct chat can be reused, because its members never change. */
static struct chat make_direct(void)
{
    struct chat chat = {.id = "d/owner/victim"};
    write_one(&chat, OWNER);
    chat.own[OUTSIDER] = chat.own[OWNER];
    chat.next[OUTSIDER] = 1;
    return chat;
}

static void fill(struct buf *out, const char *request, const struct chat *chat, enum actor who)
{
    static const char *const NAMES[] = {"<C>", "<N>", "<OWN>"};
    char number[24], own[24];
    const char *values[] = {chat->id, number, own};
    snprintf(number, sizeof(number), "%d", chat->next[who]);
    snprintf(own, sizeof(own), "%lld", (long long)chat->own[who]);
    while (*request != '\0') {
        size_t i = 0;
        while (i < ARRAY_COUNT(NAMES) && strncmp(request, NAMES[i], strlen(NAMES[i])) != 0)
            i++;
        if (i < ARRAY_COUNT(NAMES)) {
            buf_put(out, values[i], strlen(values[i]));
            request += strlen(NAMES[i]);
        } else {
            buf_u8(out, (uint8_t)*request++);
        }
    }
    buf_u8(out, 0);
}

/* Send one request as `who`, and check the result. Send chat.get first, so that the front-end's
 * cache can catch up. */
static void try(const struct line *line, struct chat *chat, enum actor who, char want)
{
    struct buf args = {0};
    size_t name = strcspn(line->operation, " ");
    say(&people[who], "{\"i\":4,\"chat.get\":{\"c\":\"%s\"}}", chat->id);
    json_decref(answer(&people[who], 4));
    fill(&args, line->request, chat, who);
    say(&people[who], "{\"i\":5,\"%.*s\":%s}", (int)name, line->operation, (char *)args.data);
    json_t *tree = answer(&people[who], 5), *err = json_object_get(tree, "err");
    char *text = json_dumps(tree, 0), got = 'y';
    if (err != NULL) got = (char)('0' + json_integer_value(json_object_get(err, "code")) - 400);
    cr_expect_eq(got, want, "%s, asked by %s in %s, wants %c: %s", line->operation, USERS[who],
                 chat->id, want, text);
    if (strncmp(line->operation, "send", name) == 0) chat->next[who]++;
    free(text);
    buf_free(&args);
    json_decref(tree);
}

static void try_group(const char *settings, const struct line *line, const char *wants)
{
    struct chat chat = make_group(settings);
    for (enum actor who = OUTSIDER; who <= OWNER; who++)
        try(line, &chat, who, wants[who]);
}

Test(rights, permissions_match_the_table)
{
    struct chat direct = make_direct();
    for (size_t i = 0; i < ARRAY_COUNT(LINES); i++) {
        const struct line *line = &LINES[i];
        if (line->request == NULL) continue;
        try_group("{}", line, line->group);
        try_group("{\"join\":\"open\"}", line, line->open);
        try_group("{\"send\":\"admins\"}", line, line->quiet);
        try(line, &direct, OUTSIDER, line->direct[0]);
        try(line, &direct, OWNER, line->direct[1]);
    }
}

/* An administrator needs no role in any chat. '9' stands for 409 (no such report), and '4' for 404
 * (the chat is not a group). */
Test(rights, administrators_may_use_restricted_operations)
{
    static const struct {
        const char *operation;
        char want;
    } MAY[] = {{"reports", 'y'}, {"audit", 'y'},      {"report.close", '9'}, {"invite.new", 'y'},
               {"invites", 'y'}, {"invite.end", 'y'}, {"user.silence", 'y'}, {"chat.owner", '4'}};
    struct chat chat = make_direct();
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "user role outsider admin"), 0, "%s", out);
    free(out);
    for (size_t i = 0; i < ARRAY_COUNT(LINES); i++)
        for (size_t k = 0; k < ARRAY_COUNT(MAY); k++)
            if (strcmp(LINES[i].operation, MAY[k].operation) == 0)
                try(&LINES[i], &chat, OUTSIDER, MAY[k].want);
}

/* A front-end from before cluster level 6 copies an invitation's `rank` (organization role) to the
 * new user. A user can therefore have the rank "guest". That rank must not grant administrator
 * rights. */
Test(rights, no_other_rank_makes_an_administrator)
{
    put_attribute(&cluster, "u/outsider",
                  (struct txn_set){.key = slice_str("rank"), .value = slice_str("guest")});
    say(&people[OUTSIDER], "{\"i\":5,\"bot.adopt\":{\"user\":\"bot:abcdefghijklmno\"}}");
    expect_err(&people[OUTSIDER], 5, 403, "DENIED");
}

/* ---- without a cluster ---- */

TestSuite(rights_table);

/* LINES must include every operation that requires a role, so that it is tested with every role. */
Test(rights_table, each_restricted_operation_has_a_line_here)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    for (const struct op_row *row = rows; row < rows + count; row++) {
        size_t len = strlen(row->name), lines = 0;
        for (size_t k = 0; k < ARRAY_COUNT(LINES); k++)
            lines += strcspn(LINES[k].operation, " ") == len &&
                     strncmp(LINES[k].operation, row->name, len) == 0;
        if (row->allow.group != ROLE_NONE || (row->flags & OP_ORG_ADMIN))
            cr_expect_gt(lines, 0, "%s has no line in LINES", row->name);
    }
}

Test(rights_table, each_kind_of_send_has_a_line_here)
{
    const struct field *kind = op_row_find("send")->fields;
    while (strcmp(kind->name, "k") != 0)
        kind++;
    cr_assert_gt(kind->choices_count, 0);
    for (size_t i = 0; i < kind->choices_count; i++) {
        char name[32];
        size_t lines = 0;
        snprintf(name, sizeof(name), "send %s", kind->choices[i]);
        for (size_t k = 0; k < ARRAY_COUNT(LINES); k++)
            lines += strcmp(LINES[k].operation, name) == 0;
        cr_expect_eq(lines, 1, "%s", name);
    }
}
