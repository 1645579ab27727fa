/* chatd/rpc/rows_notices.c -- the operations that say what a user is notified of, and where. */
#include "chatd/notify/wish.h"
#include "chatd/rpc/rows.h"

static const struct op_row MINE[] = {
    {"chat.mine", op_chat_mine,
     "Sets what a chat is for the user alone, on all their devices. What is not given stays; "
     "leaving the chat ends all of it. The devices hear of it by an `inbox` push.",
     "{\"c\":\"<CHAT>\",\"mute\":true}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"},
            {"mute", "bool or time", 0, OPTION,
             "`true`: no sounds and notices for its messages, but for those that mention the user; "
             "or until a time"},
            {"rule", "string", 0, OPTION,
             "which of its messages the user is notified of, in place of the `rule` of `push.set`: "
             "`all`, `mentions`, `nothing`; `default` takes it back. `mute` holds besides"},
            {"pin", "bool", 0, OPTION,
             "on top of the list; 100 chats at most. The first page of `inbox` has all of them"},
            {"hide", "bool", 0, OPTION,
             "not in the list, until the next message, or an unread one in a thread that the user "
             "follows"},
            {"unseen", "bool", 0, OPTION, "marked as unread, until the user reads further"}),
     "{\"iv\":\"2.7\"}",
     FIELDS({"iv", "string", 0, NEEDED, "the last `iv` that `inbox` answered"})},
};
const struct op_subject MINE_ROWS = {MINE, ARRAY_COUNT(MINE)};

static const struct op_row PUSH[] = {
    {"push.set", op_push_set, "Says of what the user is told, on all their devices.",
     "{\"rule\":\"mentions\",\"quiet\":\"22:00-07:00\",\"tz\":\"Europe/London\"}",
     FIELDS(
         {"rule", "string", 0, OPTION,
          "`all` (default); `mentions`: what mentions the user, and direct chats; `nothing`. Of "
          "muted chats they hear what mentions them alone"},
         {"quiet", "string", 0, OPTION,
          "from when to when they hear nothing; empty: there is no such time"},
         {"tz", "string", WISH_ZONE_BYTES_MAX, OPTION, "by whose clock: with `quiet`; default UTC"},
         {"mail", "bool", 0, OPTION,
          "`true`: after an hour away they get one mail with what they were to be told of and have "
          "not read. It needs a `to` in `push.get`. Each has a link that takes this back: a `POST` "
          "to `/v1/unsubscribe`"}),
     "{}", NOTHING},

    {"push.add", op_push_add,
     "Has this device told of messages, until `push.drop`, or until the device is dropped or "
     "signed out. Saying it again is fine, and right whenever a page or an app begins. A browser "
     "gives the fields of its `PushSubscription`, a native app `provider` and `token`. A notice is "
     "an object with `c`, `s` and `ts` of the message, `name`, who said it, `title`, the group's, "
     "and `text`, the beginning of what was said; the last three are missing where the "
     "organisation wants that. By FCM these are the strings of a data message; by APNs the last "
     "three make the alert, and the others stand beside `aps`. The same `c` and `s` may come "
     "twice. Apps also get `badge`, the number of chats with a notice that is unread, 99 at most; "
     "and when one of those is read, on any device, `c`, `badge` and `read`: the app removes its "
     "notices of that chat up to this seq.",
     "{\"endpoint\":\"https://push.example.net/wpush/v2/gAAAAAB...\","
     "\n          \"keys\":{\"p256dh\":\"BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-"
     "AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4\","
     "\n                  "
     "\"auth\":\"BTBZMqHH6r4Tts7J_aSIgg\"},\"site\":\"https://chat.example.org\"}",
     FIELDS({"provider", "string", 0, OPTION, "`webpush` (default), `apns` or `fcm`"},
            {"token", "string", WISH_ADDRESS_BYTES_MAX, OPTION,
             "needed for an app: what its provider gave it; of APNs in hex digits"},
            {"endpoint", "string", WISH_ADDRESS_BYTES_MAX, OPTION,
             "needed for a browser: the push service's address"},
            {"keys", "object", WISH_KEYS_BYTES_MAX, OPTION, "likewise: `p256dh` and `auth`"},
            {"site", "string", WISH_SITE_BYTES_MAX, OPTION,
             "where the page is: some push services want to know whom to ask about us"}),
     "{}", NOTHING},

    {"push.get", op_push_get,
     "Tells how the user hears of messages while they look at no device of theirs.", "{}", NOTHING,
     "{\"key\":\"BEl6...\",\"providers\":[\"webpush\",\"apns\"],\"on\":true,\"mail\":false,\"to\":"
     "\"\","
     "\n           \"rule\":\"mentions\",\"quiet\":\"22:00-07:00\",\"tz\":\"Europe/London\"}",
     FIELDS(
         {"key", "string", 0, NEEDED, "the `applicationServerKey` with which a browser subscribes"},
         {"providers", "string[]", 0, NEEDED, "those that `push.add` takes here"},
         {"on", "bool", 0, NEEDED, "whether this device has a subscription"},
         {"to", "string", 0, NEEDED,
          "where mails can go: the address that the user logs in by and has confirmed. Empty: "
          "there is none, or the server sends no mails"},
         {"mail", "bool", 0, NEEDED, "see `push.set`"}, {"rule", "string", 0, NEEDED, "likewise"},
         {"quiet", "string", 0, OPTION, "likewise"}, {"tz", "string", 0, OPTION, "likewise"})},

    {"push.drop", op_push_drop, "Takes that back.", "{}", NOTHING, "{}", NOTHING},
};
const struct op_subject PUSH_ROWS = {PUSH, ARRAY_COUNT(PUSH)};
