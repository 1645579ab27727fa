/* chatd/rpc/rows_user.c -- the operations on the user's inbox, profile and account; search. */
#include "chatd/accounts/passkey.h"
#include "chatd/live/inbox.h"
#include "chatd/rpc/rows.h"
#include "chatd/search/look.h"

/* Answers of more than one operation. */
static const struct field PROFILE[] = {
    {"u", "user", 0, NEEDED, "the user"},
    {"name", "string", 0, OPTION, "their name, for people: two users may have the same"},
    {"avatar", "string", 0, OPTION, "address of their picture"},
    {"status", "string", 0, OPTION, "what they are up to"},
    {"tz", "string", 0, OPTION, "their time zone"},
    {"dnd", "time", 0, OPTION, "do not disturb until then"},
    {"rank", "string", 0, OPTION,
     "of `me.get`: the user's role in the organization, `admin` or `guest`"},
    {"suspended", "bool", 0, OPTION, "`true` for a bot that is [suspended](#bots)"},
    {"ver", "int", 0, NEEDED, "version of all that; 0: they never told anything"},
    {0}};

static const struct op_row USER[] = {
    {"inbox", op_inbox,
     "Lists the user's chats with what is unread. With `iv`: those that changed since. Without: "
     "all, the latest first.",
     "{\"limit\":50}",
     FIELDS({"iv", "string", POSITION_BYTES_MAX, OPTION, "the last `iv` answered"},
            {"limit", "int", INBOX_PAGE_MAX, OPTION,
             "chats in the answer; default 50. The first page of all has the pinned ones besides"},
            {"before", "int", 0, OPTION, "without `iv`: `before` of the last page"}),
     "{\"chats\":[{\"c\":\"d/alice/bob\",\"head\":1,\"last\":{\"c\":\"d/alice/bob\",\"s\":1,"
     "\"ts\":1790000000123,"
     "\n           \"u\":\"alice\",\"n\":1,\"k\":\"msg\",\"o\":1,\"b\":{\"text\":\"hello\"}},"
     "\"unread\":0,\"ment\":0,\"mentions\":0,\"threads\":0,\"recv\":1,"
     "\n           \"read\":1,\"mute\":true,\"pin\":false,\"hide\":false,\"unseen\":false}],"
     "\"gone\":[],\"iv\":\"2.7\",\"more\":false}",
     FIELDS(
         {"chats", "entry[]", 0, NEEDED, "a page of chats"},
         {"gone", "chat[]", 0, NEEDED, "with `iv`: chats that the user is no member of any more"},
         {"iv", "string", 0, NEEDED,
          "how far the client knows its list: for the next `inbox` or `hello`"},
         {"before", "int", 0, OPTION, "without `iv`: for the next page"},
         {"more", "bool", 0, NEEDED, "whether there are more: ask with `iv`, or with `before`"})},

    {"me.set", op_me_set,
     "Changes what the user tells of themselves. An empty text takes a field back.",
     "{\"name\":\"Alice Liddell\",\"avatar\":\"https://example.com/alice.png\","
     "\"status\":\"on holiday\",\"tz\":\"Europe/London\",\"dnd\":4000000000000}",
     FIELDS({"name", "string", 128, OPTION, "for people; one of the fields must be given"},
            {"avatar", "string", 2048, OPTION, "address of a picture, `https://...`"},
            {"status", "string", 256, OPTION, "any text"},
            {"tz", "string", 64, OPTION, "time zone, as `Europe/London`"},
            {"dnd", "time", 0, OPTION, "do not disturb until then; 0 takes it back"}),
     "{\"ver\":4}", FIELDS({"ver", "int", 0, NEEDED, "version of the profile"})},

    {"me.get", op_me_get, "Tells the user's own profile.", "{}", NOTHING,
     "{\"u\":\"alice\",\"name\":\"Alice Liddell\",\"avatar\":\"https://example.com/alice.png\","
     "\n           \"status\":\"on "
     "holiday\",\"tz\":\"Europe/London\",\"dnd\":4000000000000,\"rank\":\"admin\","
     "\"ver\":4}",
     PROFILE},

    {"me.files", op_me_files,
     "Tells how many bytes the files take that the user sent, and how many they may.", "{}",
     NOTHING, "{\"used\":1000,\"max\":21474836480}",
     FIELDS({"used", "int", 0, NEEDED, "of all that are there"},
            {"max", "int", 0, NEEDED, "beyond it, `file.new` is 429 `QUOTA`"})},

    {"user.get", op_user_get,
     "Tells the profile of a user. Whom the asker does not see, as of nobody, only `ver` 0 is "
     "told. "
     "Members of common chats, online or not, are told by `pres.watch`.",
     "{\"user\":\"alice\"}", FIELDS({"user", "user", 0, NEEDED, "the user"}),
     "{\"u\":\"alice\",\"name\":\"Alice Liddell\",\"avatar\":\"https://example.com/alice.png\","
     "\n           \"status\":\"on "
     "holiday\",\"tz\":\"Europe/London\",\"dnd\":4000000000000,\"ver\":4}",
     PROFILE},

    {"user.find", op_user_find,
     "Finds people by words of the names that they gave themselves, whatever their case and "
     "accents; each word may be the beginning of one. Without `q`: all, by name. Whom the asker "
     "does "
     "not see is left out.",
     "{\"q\":\"ali\"}",
     FIELDS({"q", "string", 256, OPTION, "the words"},
            {"from", "string", 640, OPTION, "`next` of the page before"},
            {"limit", "int", 100, OPTION, "people in the answer; default 20"}),
     "{\"users\":[{\"u\":\"alice\",\"name\":\"Alice Liddell\"}],\"more\":false}",
     FIELDS({"users", "named[]", 0, NEEDED,
             "a page of people; with rare combinations of words it may be short, or empty, and "
             "others follow"},
            {"next", "string", 0, OPTION, "if there are more: `from` of the next page"},
            {"more", "bool", 0, NEEDED, "whether there are more"})},

    {"find", op_search,
     "Finds messages in all chats of the user, the latest first: as they are now, within a second. "
     "See [Search](#search) for what `q` may say. A server without an index does not name `find` "
     "in "
     "`feat`.",
     "{\"q\":\"hello\"}",
     FIELDS({"q", "string", SIFT_QUERY_BYTES_MAX, OPTION,
             "what to look for; may be left out where another field narrows it down"},
            {"c", "chat", 0, OPTION, "only in this chat"},
            {"u", "user", 0, OPTION, "only what this user wrote"},
            {"from", "time", 0, OPTION, "only from this time on"},
            {"to", "time", 0, OPTION, "only before this time"},
            {"has", "string[]", 0, OPTION, "only messages with all of these: `link`, `file`"},
            {"zone", "int", 14 * 60, OPTION,
             "minutes that the user's clock is ahead of UTC, for days and months in `q`"},
            {"best", "bool", 0, OPTION,
             "`true`: of the latest 1000 those that fit best, the best first, on one page"},
            {"next", "string", 0, OPTION, "`next` of the page before"},
            {"limit", "int", LOOK_HITS_MAX, OPTION, "messages in the answer; default 20"}),
     "{\"hits\":[{\"c\":\"d/alice/bob\",\"s\":1,\"ts\":1790000000123,\"u\":\"alice\","
     "\n           \"text\":[\"\",\"hello\",\"\"]}],\"more\":false,\"whole\":true}",
     FIELDS({"hits", "hit[]", 0, NEEDED,
             "a page of messages; it may be short where some were deleted this moment"},
            {"next", "string", 0, OPTION, "if there are more: `next` of the next page"},
            {"more", "bool", 0, NEEDED, "whether there are more"},
            {"whole", "bool", 0, NEEDED,
             "`false`: others may be missing, since the index is still being made, or looking "
             "took more than a second"})},

    {"me.devices", op_me_devices, "Lists where the user signed in: the latest 50 devices.", "{}",
     NOTHING,
     "{\"devices\":[{\"dev\":\"phone\",\"ua\":\"web/1\",\"first\":1790000000000,"
     "\"last\":1790000000000,\"on\":true}]}",
     FIELDS({"devices", "signin[]", 0, NEEDED, "the devices, in byte order of their ids"})},

    {"me.device.drop", op_me_device_drop,
     "Signs devices out, on every front-end: their connections are closed with 4501. A device that "
     "was dropped, and the token that it used last, are refused from then on; so are, with `all`, "
     "all tokens issued up to now.",
     "{\"dev\":\"lost-phone\"}",
     FIELDS({"dev", "device", 0, OPTION, "this device; it or `all` must be given"},
            {"all", "bool", 0, OPTION, "`true`: all devices, this one too"}),
     "{}", NOTHING},

    {"me.password", op_me_password,
     "Sets what the user logs in with, and signs all their other browsers out. Those who come by "
     "tokens of another application have no "
     "account here: 403.",
     "{\"login\":\"zoe@example.org\",\"new\":\"correct horse\"}",
     FIELDS({"old", "string", 1024, OPTION, "the password there is; needed when there is one"},
            {"login", "string", 256, OPTION,
             "a name or mail address to log in with; needed when there is none yet"},
            {"new", "string", 1024, NEEDED, "the new password: 8 characters or more"}),
     "{}", NOTHING},

    {"me.passkey.new", op_me_passkey_new,
     "Adds a passkey that the browser has made, for the host of its page and a `challenge` of "
     "`/v1/challenge`: see [Signing in](#signing-in). Those who come by tokens of another "
     "application have no account here: 403.",
     "{\"name\":\"My "
     "phone\",\"client\":\"eyJ0eXBlIjoi...\",\"data\":\"SZYN5YgOjGh0...\",\"old\":\"correct "
     "horse\"}",
     FIELDS(
         {"name", "string", PASSKEY_NAME_BYTES_MAX, NEEDED, "for the user"},
         {"client", "string", PASSKEY_SAID_BYTES_MAX, NEEDED, "`clientDataJSON`, in base64url"},
         {"data", "string", PASSKEY_SAID_BYTES_MAX, NEEDED, "`getAuthenticatorData()`, likewise"},
         {"old", "string", 1024, OPTION, "the user's password; needed when there is one"}),
     "{}", NOTHING},

    {"me.passkeys", op_me_passkeys, "Lists the user's passkeys, at most 20.", "{}", NOTHING,
     "{\"passkeys\":[{\"id\":\"kf3tYQ\",\"name\":\"My phone\",\"host\":\"chat.example.org\","
     "\n           \"made\":1790000000000,\"last\":1790000000000}]}",
     FIELDS({"passkeys", "passkey[]", 0, NEEDED, "the passkeys"})},

    {"me.passkey.drop", op_me_passkey_drop,
     "Removes a passkey: it signs nobody in any more. Browsers that are signed in stay so.",
     "{\"id\":\"kf3tYQ\"}", FIELDS({"id", "string", PASSKEY_ID_BYTES_MAX, NEEDED, "this passkey"}),
     "{}", NOTHING},

    {"me.sessions", op_me_sessions,
     "Lists the browsers that are signed in, at most 50: of more, the one that was used longest "
     "ago "
     "is signed out.",
     "{}", NOTHING,
     "{\"sessions\":[{\"id\":\"5feceb66ffc86f38d952786c6d696c79\",\"ua\":\"Mozilla/5.0\","
     "\n           \"first\":1790000000000,\"last\":1790000000000,\"this\":true}],"
     "\"login\":\"zoe@example.org\",\"unconfirmed\":true,\"oidc\":false}",
     FIELDS({"sessions", "browser[]", 0, NEEDED, "the browsers"},
            {"login", "string", 0, OPTION,
             "what the user logs in with; missing: there is no password yet"},
            {"unconfirmed", "bool", 0, OPTION,
             "`true`: `login` is a mail address that was not confirmed; see `/v1/confirm`"},
            {"oidc", "bool", 0, NEEDED,
             "whether the company's identity provider signs the user in. Who has neither, nor a "
             "passkey, cannot come back after signing out"})},

    {"me.session.end", op_me_session_end,
     "Signs a browser out, on every front-end: its connections are closed with 4501.",
     "{\"id\":\"5feceb66ffc86f38d952786c6d696c79\"}",
     FIELDS({"id", "string", 32, OPTION, "this browser; it or `all` must be given"},
            {"all", "bool", 0, OPTION, "`true`: all but the one that asks"}),
     "{}", NOTHING},

    {"invite.new", op_invite_new,
     "Makes an invitation: the page with `#join=` and its code behind lets people in who have no "
     "account. Administrators of the organisation may.",
     "{\"uses\":9,\"note\":\"new colleagues\"}",
     FIELDS({"uses", "int", 1000, OPTION, "how many people it lets in; default 1"},
            {"days", "int", 365, OPTION, "how long it is good for; default 7, and 1 with `rank`"},
            {"c", "chat", 0, OPTION, "a group that they enter, in which the user adds members"},
            {"rank", "string", 0, OPTION,
             "their role in the organization: `admin`, or [`guest`](#guests)"},
            {"note", "string", 256, OPTION, "for the list of invitations"}),
     "{\"code\":\"LSoDp2pm_q4pr8rrfMDOhg3SomETPb_MO_7FJ-4AuqM\",\"until\":1790000000000}",
     FIELDS({"code", "string", 0, NEEDED, "told this once: a hash of it is kept"},
            {"until", "time", 0, NEEDED, "when it ends"})},

    {"invites", op_invites, "Lists the invitations, of all administrators.", "{}", NOTHING,
     "{\"invites\":[{\"id\":\"5feceb66ffc86f38d952786c6d696c79\",\"by\":\"alice\",\"left\":9,"
     "\n           \"made\":1790000000000,\"until\":1790000000000}]}",
     FIELDS({"invites", "invite[]", 0, NEEDED, "those that are not used up and have not ended"})},

    {"invite.end", op_invite_end, "Ends an invitation.",
     "{\"id\":\"5feceb66ffc86f38d952786c6d696c79\"}",
     FIELDS({"id", "string", 32, NEEDED, "of `invites`"}), "{}", NOTHING},

    {"me.block", op_me_block,
     "Blocks another user. Neither writes in the direct chat of the two any more (403). The "
     "blocked "
     "one's notes do not arrive, they see nothing of whether the user is online, and whomever they "
     "add to groups, this user is left out. They are not told.",
     "{\"user\":\"mallory\"}", FIELDS({"user", "user", 0, NEEDED, "whom; at most 1000 users"}),
     "{}", NOTHING},

    {"me.unblock", op_me_unblock, "Takes that back.", "{\"user\":\"mallory\"}",
     FIELDS({"user", "user", 0, NEEDED, "whom"}), "{}", NOTHING},

    {"me.blocks", op_me_blocks, "Lists whom the user has blocked.", "{}", NOTHING,
     "{\"users\":[\"mallory\"]}", FIELDS({"users", "user[]", 0, NEEDED, "them"})},
};
const struct op_subject USER_ROWS = {USER, ARRAY_COUNT(USER)};
