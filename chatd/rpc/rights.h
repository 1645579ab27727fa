/* chatd/rpc/rights.h -- who may do what in a chat: one table, which all operations ask.
 *
 * A line has the lowest role that may, for each kind of chat. Users who are no members get 404,
 * whether the chat exists or not; members whose role is too low get 403 and the line's text. What a
 * line cannot say stands in the operation: that an admin removes only those below, for example.
 * What every member may is checked by chatd/rpc/reading.h at the read point. Thread: any; no state.
 * Tests: rights_test asks for everything as everybody. */
#ifndef CHATD_RPC_RIGHTS_H_
#define CHATD_RPC_RIGHTS_H_

#include "chatd/chat/room.h"
#include "chatd/rpc/permission.h"

#define WHY_RANK "this is for administrators of the organisation"

/* X(name, operation and kind of send, lowest role in a group, in one where only owners and admins
 * write, in a direct chat, why not). ROLE_NONE: it is not about a chat, or needs no membership;
 * with WHY_RANK it is for administrators of the organisation (chatd/rpc/admin_call.h). */
#define RIGHT_TABLE(X)                                                                      \
    X(HELLO, "hello", NONE, NONE, NONE, "")                                                 \
    X(AUTH, "auth", NONE, NONE, NONE, "")                                                   \
    X(ME_SET, "me.set", NONE, NONE, NONE, "")                                               \
    X(ME_GET, "me.get", NONE, NONE, NONE, "")                                               \
    X(ME_FILES, "me.files", NONE, NONE, NONE, "")                                           \
    X(FILE_PUT, "file.put", NONE, NONE, NONE, "")                                           \
    X(LINK, "link.get", NONE, NONE, NONE, "")                                               \
    X(USER_GET, "user.get", NONE, NONE, NONE, "")                                           \
    X(USER_FIND, "user.find", NONE, NONE, NONE, "")                                         \
    X(DEVICES, "me.devices", NONE, NONE, NONE, "")                                          \
    X(PASSWORD, "me.password", NONE, NONE, NONE, "")                                        \
    X(PASSKEY, "me.passkey.new", NONE, NONE, NONE, "")                                      \
    X(PASSKEYS, "me.passkeys", NONE, NONE, NONE, "")                                        \
    X(PASSKEY_DROP, "me.passkey.drop", NONE, NONE, NONE, "")                                \
    X(SESSIONS, "me.sessions", NONE, NONE, NONE, "")                                        \
    X(SESSION_END, "me.session.end", NONE, NONE, NONE, "")                                  \
    X(INVITE, "invite.new", NONE, NONE, NONE, WHY_RANK)                                     \
    X(INVITES, "invites", NONE, NONE, NONE, WHY_RANK)                                       \
    X(INVITE_END, "invite.end", NONE, NONE, NONE, WHY_RANK)                                 \
    X(BLOCK, "me.block", NONE, NONE, NONE, "")                                              \
    X(UNBLOCK, "me.unblock", NONE, NONE, NONE, "")                                          \
    X(BLOCKS, "me.blocks", NONE, NONE, NONE, "")                                            \
    X(PUSH_GET, "push.get", NONE, NONE, NONE, "")                                           \
    X(PUSH_ADD, "push.add", NONE, NONE, NONE, "")                                           \
    X(PUSH_DROP, "push.drop", NONE, NONE, NONE, "")                                         \
    X(PUSH_SET, "push.set", NONE, NONE, NONE, "")                                           \
    X(TURN, "turn", NONE, NONE, NONE, "")                                                   \
    X(PRES_SET, "pres.set", NONE, NONE, NONE, "")                                           \
    X(DEVICE_DROP, "me.device.drop", NONE, NONE, NONE, "")                                  \
    X(INBOX, "inbox", NONE, NONE, NONE, "")                                                 \
    X(UNWATCH, "pres.unwatch", NONE, NONE, NONE, "")                                        \
    X(CLOSE, "close", NONE, NONE, NONE, "")                                                 \
    X(FIND, "chat.find", NONE, NONE, NONE, "")                                              \
    X(SEARCH, "find", NONE, NONE, NONE, "")                                                 \
    X(NEW, "chat.new", NONE, NONE, NONE, "")                                                \
    X(OPEN, "open", READER, READER, MEMBER, "")                                             \
    X(HIST, "hist", READER, READER, MEMBER, "")                                             \
    X(MARK, "mark", READER, READER, MEMBER, "")                                             \
    X(SEEN, "seen", READER, READER, MEMBER, "")                                             \
    X(WATCH, "pres.watch", READER, READER, MEMBER, "")                                      \
    X(GET, "chat.get", READER, READER, MEMBER, "")                                          \
    X(MEMBERS, "chat.members", READER, READER, MEMBER, "")                                  \
    X(JOIN, "chat.join", READER, READER, NOBODY, "")                                        \
    X(MINE, "chat.mine", READER, READER, MEMBER, "")                                        \
    X(THREAD, "chat.thread", READER, READER, MEMBER, "")                                    \
    X(THREAD_MARK, "thread.mark", READER, READER, MEMBER, "")                               \
    X(PINS, "pins", READER, READER, MEMBER, "")                                             \
    X(THREADS, "threads", NONE, NONE, NONE, "")                                             \
    X(REPORT, "report", READER, READER, MEMBER, "")                                         \
    X(REPORTS, "reports", NONE, NONE, NONE, WHY_RANK)                                       \
    X(REPORT_CLOSE, "report.close", NONE, NONE, NONE, WHY_RANK)                             \
    X(AUDIT, "audit", NONE, NONE, NONE, WHY_RANK)                                           \
    X(SILENCE, "user.silence", NONE, NONE, NONE, WHY_RANK)                                  \
    X(RESET, "user.reset", NONE, NONE, NONE, WHY_RANK)                                      \
    X(BOT_ADD, "bot.add", NONE, NONE, NONE, WHY_RANK)                                       \
    X(BOT_ADOPT, "bot.adopt", NONE, NONE, NONE, WHY_RANK)                                   \
    X(BOT_REMOVE, "bot.remove", NONE, NONE, NONE, WHY_RANK)                                 \
    X(LEAVE, "chat.leave", READER, READER, NOBODY, "")                                      \
    X(COMMAND, "command", MEMBER, ADMIN, NOBODY, "your role does not write here")           \
    X(COMMANDS, "commands", READER, READER, NOBODY, "")                                     \
    X(NOTE, "note", MEMBER, ADMIN, MEMBER, "your role does not write here")                 \
    X(FILE_NEW, "file.new", MEMBER, ADMIN, MEMBER, "your role does not write here")         \
    X(FILE_GET, "file.get", READER, READER, MEMBER, "")                                     \
    X(WRITE, "send msg", MEMBER, ADMIN, MEMBER, "your role does not write here")            \
    X(CALL, "send call", MEMBER, ADMIN, MEMBER, "your role does not call here")             \
    X(CALL_JOIN, "call.join", MEMBER, ADMIN, NOBODY, "your role does not call here")        \
    X(CALL_LEAVE, "call.leave", READER, READER, NOBODY, "")                                 \
    X(EDIT, "send edit", MEMBER, ADMIN, MEMBER, "your role does not write here")            \
    X(REACT, "send react", MEMBER, MEMBER, MEMBER, "readers do not react")                  \
    X(PIN, "send pin", MEMBER, ADMIN, MEMBER, "your role does not pin here")                \
    X(ERASE, "send del", READER, READER, MEMBER, "")                                        \
    X(VOID, "send void", READER, READER, MEMBER, "")                                        \
    X(SET, "chat.set", ADMIN, ADMIN, NOBODY, "owners and admins change title and settings") \
    X(ADD, "chat.add", ADMIN, ADMIN, NOBODY, "owners and admins add and remove members")    \
    X(HOOK, "hook.new", ADMIN, ADMIN, NOBODY, "owners and admins make webhooks")            \
    X(KICK, "chat.kick", ADMIN, ADMIN, NOBODY, "owners and admins add and remove members")  \
    X(ROLE, "chat.role", ADMIN, ADMIN, NOBODY, "owners and admins give roles")              \
    X(BAN, "chat.ban", ADMIN, ADMIN, NOBODY, "owners and admins ban")                       \
    X(UNBAN, "chat.unban", ADMIN, ADMIN, NOBODY, "owners and admins ban")                   \
    X(BANS, "chat.bans", ADMIN, ADMIN, NOBODY, "owners and admins see who is banned")       \
    X(OWNER, "chat.owner", ADMIN, ADMIN, NOBODY, "the owner hands the chat over")

enum right {
#define X(name, text, group, quiet, direct, why) RIGHT_##name,
    RIGHT_TABLE(X)
#undef X
        RIGHTS
};

/* Whether user may, as the room is now. False: *fault is the refusal. */
MUST_CHECK bool right_held(enum right right, struct room *room, struct slice user,
                           struct fault *fault);

/* The same for a transaction on a group, of a member who has this role as far as is known: what
 * must hold at the commit point, behind a check that they are a member. quiet: only owners and
 * admins write there, as far as is known. key: m/<user>, borrowed. Returns how many. From
 * LEVEL_DIFFERS on; before that there are neither readers nor such groups. */
enum { RIGHT_CHECKS_MAX = 2 };
unsigned right_checks(enum right right, enum role role, bool quiet, struct slice key,
                      struct txn_check out[RIGHT_CHECKS_MAX]);
/* Why one of them did not hold. */
struct fault right_fault(enum right right);

/* The operation that a line is about: "send edit" is one of send. NULL behind the last one. */
const char *right_operation(enum right right);

#endif /* CHATD_RPC_RIGHTS_H_ */
