/* chatd/rpc/rows_groups.c -- the operations on groups, their members, calls and threads. */
#include "chatd/bots/bot.h"
#include "chatd/db/directory.h"
#include "chatd/rpc/rows.h"

static const struct op_row GROUPS[] = {
    {"chat.new", op_chat_new,
     "Makes a group with the user as owner. The same `key` from the same user is the same group: "
     "if in doubt, ask again.",
     "{\"key\":\"picnic\",\"title\":\"Picnic\",\"users\":[\"<USER>\"]}",
     FIELDS({"key", "string", 128, NEEDED, "any text, a new one for each group"},
            {"title", "string", 256, OPTION, "its title"},
            {"users", "user[]", 500, OPTION, "the other members"},
            {"settings", "object", 4096, OPTION, "as in `chat.set`"}),
     "{\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\",\"n\":0,\"seq\":1}",
     FIELDS({"c", "chat", 0, NEEDED, "the group's id"},
            {"n", "int", 0, NEEDED, "the last number that this device used in it"},
            {"seq", "seq", 0, NEEDED, "the event with which it began"})},

    {"chat.get", op_chat_get, "Tells what a chat is, and how far the user is in it.",
     "{\"c\":\"<GROUP>\"}", FIELDS({"c", "chat", 0, NEEDED, "the chat"}),
     "{\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\",\"kind\":\"group\",\"title\":\"Picnic\","
     "\"settings\":{},"
     "\n           \"role\":\"owner\",\"count\":2,\"head\":1,\"first\":1,\"recv\":1,\"read\":1,"
     "\"n\":0,\"ver\":1}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"},
            {"kind", "string", 0, NEEDED, "`group` or `direct`"},
            {"title", "string", 0, OPTION, "its title, if it has one"},
            {"settings", "object", 0, NEEDED, "as in `chat.set`"},
            {"role", "string", 0, NEEDED, "the user's role: `owner`, `admin`, `member`, `reader`"},
            {"count", "int", 0, NEEDED, "the number of members"},
            {"head", "seq", 0, NEEDED, "the last event"},
            {"first", "seq", 0, NEEDED, "the first event that the user can read"},
            {"recv", "seq", 0, NEEDED, "the user has received up to here"},
            {"read", "seq", 0, NEEDED, "the user has read up to here"},
            {"n", "int", 0, NEEDED, "the last number that this device used in it"},
            {"ver", "int", 0, NEEDED, "version of title and settings, for `if_ver`"})},

    {"call.join", op_call_join,
     "The device comes into a group's [call](#calls), which begins with the first one. Who is in "
     "it "
     "is told by `call` pushes. Asking again changes nothing: a client does after each `hello`. "
     "With another device of the same user the earlier one is out.",
     "{\"c\":\"<GROUP>\"}", FIELDS({"c", "chat", 0, NEEDED, "the group"}),
     "{\"ver\":57,\"seq\":41}",
     FIELDS(
         {"ver", "int", 0, NEEDED,
          "the call's state, from that `ver` on, has the device in it, or it was taken out since"},
         {"seq", "seq", 0, NEEDED, "the event with which the call began: each `offer` names it"})},

    {"call.leave", op_call_leave, "The device leaves a group's call, which ends with the last one.",
     "{\"c\":\"<GROUP>\"}", FIELDS({"c", "chat", 0, NEEDED, "the group"}),
     "{\"ver\":58,\"seq\":41}",
     FIELDS({"ver", "int", 0, NEEDED, "the call's state, from that `ver` on, is without it"},
            {"seq", "seq", 0, NEEDED, "the last event of the call; 0: there never was one"})},

    {"chat.set", op_chat_set,
     "Changes title or settings of a group. Owners and admins may; members see an event.",
     "{\"c\":\"<GROUP>\",\"title\":\"Picnic on Sunday\",\"settings\":{\"join\":\"open\"}}",
     FIELDS(
         {"c", "chat", 0, NEEDED, "the group"},
         {"title", "string", 256, OPTION,
          "the new title, empty for none; `title` or `settings` must be given"},
         {"settings", "object", 4096, OPTION,
          "replaces all settings. `history` is `joined` (the default: members read from their "
          "joining on) or `all`; `join` is `added` (the default: by owners and admins) or `open`: "
          "everybody finds the group by its title, and may join; `send` is `members` (the default) "
          "or `admins`: only owners and admins write; `pace` is how many seconds other members "
          "wait "
          "between two messages, up to a day. Other names, and other values of these three, are "
          "free "
          "for clients"},
         {"if_ver", "int", 0, OPTION, "change only if `ver` is still this; else 409 `VER`"}),
     "{\"seq\":2,\"ver\":2}",
     FIELDS({"seq", "seq", 0, NEEDED, "the event of the change"},
            {"ver", "int", 0, NEEDED, "the new version"})},

    {"chat.members", op_chat_members, "Lists the members of a chat, in byte order of their ids.",
     "{\"c\":\"<GROUP>\"}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"},
            {"from", "user", 0, OPTION, "begin after this user: the last one of the page before"},
            {"limit", "int", 1000, OPTION, "members in the answer; default 200"}),
     "{\"members\":[{\"u\":\"alice\",\"role\":\"owner\",\"joined\":1},"
     "{\"u\":\"bob\",\"role\":\"member\",\"joined\":1}],\"more\":false}",
     FIELDS({"members", "member[]", 0, NEEDED, "a page of members"},
            {"more", "bool", 0, NEEDED, "whether there are more"})},

    {"chat.add", op_chat_add,
     "Adds members to a group. Owners and admins may; users who are members already stay as they "
     "are.",
     "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     FIELDS({"c", "chat", 0, NEEDED, "the group"},
            {"users", "user[]", 500, NEEDED, "the new members"}),
     "{\"seq\":3}",
     FIELDS({"seq", "seq", 0, NEEDED, "the event of it; the last one, if nothing changed"})},

    {"hook.new", op_hook_new,
     "Makes a webhook: a bot of the group, and an address by which tools write there as it.",
     "{\"c\":\"<GROUP>\",\"name\":\"Monitoring\"}",
     FIELDS({"c", "chat", 0, NEEDED, "the group"},
            {"name", "string", ACCOUNT_NAME_BYTES_MAX, NEEDED, "what its bot is called"}),
     "{\"u\":\"bot:abcdefghijklmno\",\"path\":\"/hooks/abcdefghijklmno.SECRET\"}",
     FIELDS({"u", "user", 0, NEEDED, "its bot: removed from the group, it writes no more"},
            {"path", "string", 0, NEEDED,
             "the address, behind that of the server; it is told this once"})},

    {"chat.kick", op_chat_kick,
     "Removes members from a group. Owners and admins may, if their role is the higher one.",
     "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     FIELDS({"c", "chat", 0, NEEDED, "the group"},
            {"users", "user[]", 500, NEEDED, "the members to remove"}),
     "{\"seq\":4}",
     FIELDS({"seq", "seq", 0, NEEDED, "the event of it; the last one, if nothing changed"})},

    {"chat.ban", op_chat_ban,
     "Removes users from a group, and keeps them out: they cannot join, nor be added, before "
     "`chat.unban`. Owners and admins may, if their role is the higher one. Who was a member gets "
     "the event of a `kick`.",
     "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     FIELDS({"c", "chat", 0, NEEDED, "the group"},
            {"users", "user[]", 500, NEEDED, "the users, members or not"}),
     "{\"seq\":6}",
     FIELDS({"seq", "seq", 0, NEEDED, "the event of it; the last one, if nothing changed"})},

    {"chat.bans", op_chat_bans,
     "Lists the users who are banned from a group, in byte order of their ids. Owners and admins "
     "may.",
     "{\"c\":\"<GROUP>\"}",
     FIELDS({"c", "chat", 0, NEEDED, "the group"},
            {"from", "user", 0, OPTION, "begin after this user: the last one of the page before"},
            {"limit", "int", 1000, OPTION, "users in the answer; default 200"}),
     "{\"users\":[\"carol\"],\"more\":false}",
     FIELDS({"users", "user[]", 0, NEEDED, "a page of users"},
            {"more", "bool", 0, NEEDED, "whether there are more"})},

    {"chat.unban", op_chat_unban,
     "Lets banned users join a group again, or be added. Owners and admins may.",
     "{\"c\":\"<GROUP>\",\"users\":[\"carol\"]}",
     FIELDS({"c", "chat", 0, NEEDED, "the group"}, {"users", "user[]", 500, NEEDED, "the users"}),
     "{\"seq\":7}",
     FIELDS({"seq", "seq", 0, NEEDED, "the event of it; the last one, if nothing changed"})},

    {"chat.role", op_chat_role,
     "Gives members another role. Owners do so, and admins to those below them.",
     "{\"c\":\"<GROUP>\",\"users\":[\"<USER>\"],\"role\":\"admin\"}",
     FIELDS(
         {"c", "chat", 0, NEEDED, "the group"}, {"users", "user[]", 500, NEEDED, "the members"},
         {"role", "string", 0, NEEDED, "`admin`, `member`, or `reader`: one who does not write"}),
     "{\"seq\":5}",
     FIELDS({"seq", "seq", 0, NEEDED, "the event of it; the last one, if nothing changed"})},

    {"chat.owner", op_chat_owner,
     "Hands a group over to a member. Its owner does so, and is an admin from then on. Where the "
     "owner's account is deactivated or erased, its admins may, also to themselves, and "
     "administrators of the organisation.",
     "{\"c\":\"<GROUP>\",\"user\":\"<USER>\"}",
     FIELDS({"c", "chat", 0, NEEDED, "the group"}, {"user", "user", 0, NEEDED, "the new owner"}),
     "{\"seq\":6}",
     FIELDS({"seq", "seq", 0, NEEDED, "the event of it; the last one, if nothing changed"})},

    {"chat.leave", op_chat_leave, "Leaves a group. Its owner hands it over before.",
     "{\"c\":\"<GROUP>\"}", FIELDS({"c", "chat", 0, NEEDED, "the group"}), "{\"seq\":7}",
     FIELDS({"seq", "seq", 0, NEEDED, "the event of it; the last one, if nothing changed"})},

    {"chat.find", op_chat_find,
     "Finds open groups by words of their titles, whatever their case and accents; each word may "
     "be "
     "the beginning of one. Without `q`: all, by title.",
     "{\"q\":\"picnic sun\"}",
     FIELDS({"q", "string", 256, OPTION, "the words"},
            {"from", "string", DIRECTORY_KEY_BYTES, OPTION, "`next` of the page before"},
            {"limit", "int", 100, OPTION, "groups in the answer; default 20"}),
     "{\"groups\":[{\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\",\"title\":\"Picnic on Sunday\","
     "\n           \"member\":false}],\"more\":false}",
     FIELDS({"groups", "group[]", 0, NEEDED,
             "a page of groups; with rare combinations of words it may be short, or empty, and "
             "others follow"},
            {"next", "string", 0, OPTION, "if there are more: `from` of the next page"},
            {"more", "bool", 0, NEEDED, "whether there are more"})},

    {"chat.join", op_chat_join, "Joins an open group.", "{\"c\":\"<GROUP>\"}",
     FIELDS({"c", "chat", 0, NEEDED, "the group"}), "{\"seq\":11}",
     FIELDS({"seq", "seq", 0, NEEDED, "the event of it; the last one, if nothing changed"})},

    {"chat.thread", op_chat_thread,
     "Follows a thread, or does not any more. Who wrote its message, said something there or was "
     "mentioned there follows it by itself. Unfollowing also marks the thread as read.",
     "{\"c\":\"<CHAT>\",\"th\":1,\"follow\":true}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"},
            {"th", "seq", 0, NEEDED, "the message that the thread hangs on"},
            {"follow", "bool", 0, OPTION, "what to do; without it nothing changes"}),
     "{\"follow\":true}", FIELDS({"follow", "bool", 0, NEEDED, "whether the user follows it now"})},

    {"thread.mark", op_thread_mark,
     "Marks a thread as read up to an event, on all of the user's devices. The position never "
     "moves "
     "back. Available from cluster level 6.",
     "{\"c\":\"<CHAT>\",\"th\":1,\"read\":1}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"},
            {"th", "seq", 0, NEEDED, "the thread's root message"},
            {"read", "seq", 0, NEEDED, "the last reply that was read; at most the chat's head"}),
     "{}", NOTHING},

    {"pins", op_pins,
     "Lists the messages that are pinned in a chat, the latest first: what the last 99 pins come "
     "to.",
     "{\"c\":\"<CHAT>\"}", FIELDS({"c", "chat", 0, NEEDED, "the chat"}),
     "{\"pins\":[{\"s\":1,\"ts\":1790000000000,\"u\":\"alice\"}]}",
     FIELDS({"pins", "pinned[]", 0, NEEDED, "them"})},

    {"threads", op_threads,
     "Lists the threads that the user follows, in all chats or in one, the one where something was "
     "said last first. It has the latest 200: what is said in an older one brings that back.",
     "{}",
     FIELDS({"c", "chat", 0, OPTION, "only those of this chat"},
            {"from", "string", 0, OPTION, "`next` of the page before"},
            {"limit", "int", 50, OPTION, "threads in the answer; default 20"}),
     "{\"threads\":[{\"c\":\"c/5d0c2e7b9a1f4638c7e2d1b0a9f83746\",\"th\":7,\"s\":12,"
     "\n           "
     "\"ts\":1790000000000,\"u\":\"bob\",\"new\":true,\"read\":9,\"unread\":true,\"mentions\":0}],"
     "\n \"more\":false}",
     FIELDS({"threads", "thread[]", 0, NEEDED,
             "a page of them; it may be short where the user left chats, and others follow"},
            {"next", "string", 0, OPTION, "if there are more: `from` of the next page"},
            {"more", "bool", 0, NEEDED, "whether there are more"})},
};
const struct op_subject GROUPS_ROWS = {GROUPS, ARRAY_COUNT(GROUPS)};
