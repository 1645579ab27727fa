/* chatd/rpc/rows_talk.c -- the operations on a connection, messages, files and presence. */
#include "chatd/files/file.h"
#include "chatd/live/inbox.h"
#include "chatd/rpc/rows.h"

static const struct op_row TALK[] = {
    {"hello", op_hello,
     "Authenticates and follows again the chats followed before. It is the first request; a "
     "refusal closes the connection.",
     "{\"v\":[1,1],\"tok\":\"<JWT>\",\"dev\":\"phone\",\"ua\":\"web/1\",\"pos\":{}}",
     FIELDS({"v", "int[]", 0, NEEDED, "lowest and highest version that the client speaks: `[1,1]`"},
            {"tok", "string", TOKEN_BYTES_MAX, OPTION,
             "the user's token; a page leaves it out where the browser is signed in"},
            {"dev", "device", 0, NEEDED, "this installation of the client, the same each time"},
            {"ua", "string", 128, OPTION, "name and version of the client"},
            {"epoch", "int", 0, OPTION, "`epoch` of the last `hello`"},
            {"pos", "{chat: seq}", SESSION_POS_MAX, OPTION,
             "chats to follow, each with the last event that the client has: like `open`, but "
             "without an answer, and the marks come as pushes"},
            {"iv", "string", POSITION_BYTES_MAX, OPTION,
             "the last `iv` that `inbox` answered: `inbox` pushes begin there"}),
     "{\"v\":1,\"user\":\"alice\",\"rank\":\"admin\",\"sid\":\"00000002-019b4e0f2a51-"
     "6c1f09d2b7a3e845\",\"epoch\":1,"
     "\n           \"now\":1790000000000,\"n\":{},\"alt\":[\"ws://127.0.0.1:8002/ws\"],"
     "\"back_ms\":3000,"
     "\n           \"lim\":{\"body\":32768,\"inflight\":32,\"follow\":2000,\"watch\":500,"
     "\"pos\":500,\"file\":2147483648},"
     "\n           "
     "\"feat\":[\"edit\",\"del\",\"react\",\"pin\",\"chat.role\",\"chat.owner\"]}",
     FIELDS(
         {"v", "int", 0, NEEDED, "the version to speak"}, {"user", "user", 0, NEEDED, "who it is"},
         {"rank", "string", 0, OPTION, "the user's role in the organization: `admin` or `guest`"},
         {"sid", "string", 0, NEEDED, "an id of this connection"},
         {"epoch", "int", 0, NEEDED, "changes when the cluster is restored from a backup"},
         {"now", "time", 0, NEEDED, "the server's clock"},
         {"n", "{chat: int}", 0, NEEDED,
          "the last number that this device used, for each chat of `pos`"},
         {"alt", "string[]", 0, NEEDED, "addresses of other front-ends"},
         {"back_ms", "int", 0, NEEDED,
          "after a loss, reconnect at a random moment within this time"},
         {"lim", "limits", 0, NEEDED, "what this server allows"},
         {"feat", "string[]", 0, NEEDED,
          "what this server knows beyond the first release: kinds of `send`, operations, roles and "
          "settings"})},

    {"auth", op_auth, "Renews the token of the connection.", "{\"tok\":\"<JWT>\"}",
     FIELDS({"tok", "string", TOKEN_BYTES_MAX, NEEDED, "a newer token of the same user"}), "{}",
     NOTHING},

    {"send", op_send,
     "Sends a message, or changes one: `edit`, `del`, `react` and `pin` name it in `re`. `ok` "
     "means "
     "that it is on disk at a majority. The first message to `d/<a>/<b>` creates that chat.",
     "{\"c\":\"<CHAT>\",\"n\":1,\"k\":\"msg\",\"b\":{\"text\":\"hello\"}}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"},
            {"n", "int", 0, NEEDED, "this device's next number in this chat: 1, 2, 3 ..."},
            {"key", "string", 128, OPTION,
             "in place of `n`, for programs that keep no numbers: any text that names the message. "
             "A user's messages of one `key` in a chat are one, whichever device sends them"},
            {"k", "string", 0, NEEDED,
             "`msg`, `edit`, `del`, `react`, `pin`, `call`, or `void`: store nothing, but use the "
             "number up"},
            {"b", "object", BODY_BYTES_MAX, NEEDED,
             "delivered byte for byte. Of `msg` and `edit` the text, as the client likes it; "
             "`b.mentions` of a `msg`, an array of at most 64 users, counts in their inbox. Of "
             "`react` `{\"e\":\"\u2764\",\"on\":true}`, of `pin` `{\"on\":true}`, false takes it "
             "back. Not "
             "needed for `pin`, `call`, `del` and `void`"},
            {"re", "seq", 0, OPTION,
             "the message that it is about, or answers; `del` also takes a call, reaction, pin or "
             "edit"},
            {"th", "seq", 0, OPTION,
             "say it in the thread of this message, which is in no thread itself"},
            {"ment", "string[]", 64, OPTION,
             "users whom a `msg` mentions: counts in their inbox. `@all` and `@here` are "
             "everybody; in "
             "groups of over 100 members owners and admins may, and not in threads"},
            {"media", "object[]", 10, OPTION,
             "what a `msg` shows beside its text, 16 KiB in all; files by their `id`, see Files"},
            {"fwd", "object", 0, OPTION,
             "in place of `b` and `media`: a message that the user can read, `{\"c\":\"<CHAT>\","
             "\"s\":1}`, whose text and media this one gets"},
            {"if_head", "seq", 0, OPTION, "send only if this is the chat's last event"}),
     "{\"s\":1,\"o\":1,\"ts\":1790000000123,\"h\":\"9c41d6a01b2c3d4e\"}",
     FIELDS({"s", "seq", 0, OPTION, "its event; missing for `void`"},
            {"o", "int", 0, OPTION, "`o` of the event; missing when the event is no longer kept"},
            {"ts", "time", 0, OPTION, "`ts` of the event; missing as `o` is"},
            {"h", "string", 0, OPTION, "hash of the chat up to the event; missing as `o` is"},
            {"dup", "bool", 0, OPTION, "`true`: sent before, and this was the outcome"})},

    {"file.new", op_file_new,
     "Announces a file for a chat. Its bytes come over HTTP, see Files, where this is asked by "
     "`POST "
     "/v1/files`.",
     "{\"c\":\"<CHAT>\",\"size\":0,\"name\":\"notes.txt\",\"mime\":\"text/plain\"}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"}, {"size", "int", 0, NEEDED, "its length in bytes"},
            {"name", "string", FILE_NAME_BYTES_MAX, OPTION, "what it is called"},
            {"mime", "string", FILE_MIME_BYTES_MAX, OPTION,
             "its type; default: `application/octet-stream`"},
            {"sha256", "string", 64, OPTION,
             "of its bytes, in hex: they are compared; a file that the user can already read in "
             "the chat is not uploaded again"}),
     "{\"id\":\"f27badc983df1780b60c2b3fa9d3a19a0\",\"until\":1790086400123}",
     FIELDS({"id", "string", 0, NEEDED, "the file"},
            {"until", "time", 0, NEEDED, "it goes then, unless a message carries it"},
            {"known", "bool", 0, OPTION,
             "`true`: the user began this upload before, or can read the file already"})},

    {"file.put", op_file_put,
     "Tells where the bytes of a file go that the user has announced, where files lie in a bucket: "
     "see Files. Ask again after each answer, until it is `done`.",
     "{\"id\":\"<FILE>\"}", FIELDS({"id", "string", FILE_ID_BYTES, NEEDED, "the file"}),
     "{\"parts\":[],\"have\":0,\"done\":true}",
     FIELDS({"parts", "object[]", 0, NEEDED,
             "the next ones that are missing, each `{from, to, url, headers}`; none: the file is "
             "being "
             "checked"},
            {"have", "int", 0, NEEDED, "how many of its bytes are there"},
            {"done", "bool", 0, NEEDED, "whether a message can carry it now"})},

    {"file.get", op_file_get, "Tells what is known of a file.",
     "{\"c\":\"<CHAT>\",\"id\":\"<FILE>\"}",
     FIELDS({"c", "chat", 0, OPTION,
             "a chat with a message that carries it; default: the one that "
             "it was sent to"},
            {"id", "string", FILE_ID_BYTES, NEEDED, "the file"},
            {"upload", "bool", 0, OPTION,
             "refuse an unfinished file unless the user may continue its upload"}),
     "{\"id\":\"f27badc983df1780b60c2b3fa9d3a19a0\",\"name\":\"notes.txt\",\"mime\":\"text/"
     "plain\","
     "\n           \"size\":0,"
     "\"sha256\":\"e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855\"}",
     FIELDS({"id", "string", 0, NEEDED, "the file"}, {"name", "string", 0, OPTION, "its name"},
            {"mime", "string", 0, NEEDED, "its type"},
            {"size", "int", 0, NEEDED, "its length in bytes"},
            {"sha256", "string", 0, OPTION, "in hex; missing while it is not whole"})},

    {"link.get", op_link_get,
     "Tells what a web page says of itself, for a preview: see Files. The answer is empty when the "
     "page says nothing, or cannot be had within 8 s. A user may ask 30 times a minute.",
     "{\"url\":\"https://example.org/ferry\"}",
     FIELDS({"url", "string", LINK_BYTES_MAX, NEEDED, "its address"}),
     "{\"title\":\"Ferry times\",\"text\":\"Every "
     "hour.\",\"site\":\"Harbour\",\"image\":\"data:image/png;base64,iVBO...\"}",
     FIELDS({"title", "string", 0, OPTION, "its title"},
            {"text", "string", 0, OPTION, "what it is about"},
            {"site", "string", 0, OPTION, "what its site is called"},
            {"image", "string", 0, OPTION, "its picture, of up to 512 KiB, as a `data:` address"})},

    {"open", op_open,
     "Follows a chat: its events, marks and notes come as pushes, after the answer.",
     "{\"c\":\"<CHAT>\",\"from\":0}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"},
            {"from", "int", 0, OPTION,
             "the last event that the client has, 0 for none; -1, the default: new events only"},
            {"what", "string[]", 0, OPTION, "some of `ev`, `mark`, `note`; default: all"}),
     "{\"head\":1,\"first\":1,\"n\":1,\"marks\":[{\"u\":\"alice\",\"recv\":1,\"read\":1}],"
     "\"mine\":{\"recv\":1,\"read\":1}}",
     FIELDS({"head", "seq", 0, NEEDED, "the chat's last event"},
            {"first", "seq", 0, NEEDED, "the first event that the user can read"},
            {"n", "int", 0, NEEDED, "the last number that this device used in the chat"},
            {"marks", "mark[]", 0, NEEDED, "of each member; empty in chats of over 256 members"},
            {"mine", "mark", 0, NEEDED, "the user's own"})},

    {"close", op_close, "Stops following a chat.", "{\"c\":\"<CHAT>\"}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"}), "{}", NOTHING},

    {"hist", op_hist,
     "Reads a page of a chat's events, always in the order of `s`; with `fold` its messages as "
     "they "
     "are now, see Messages.",
     "{\"c\":\"<CHAT>\",\"from\":1,\"limit\":50}",
     FIELDS(
         {"c", "chat", 0, NEEDED, "the chat"},
         {"from", "seq", 0, OPTION, "the first event wanted; with `back` the last one"},
         {"to", "seq", 0, OPTION, "the last event wanted"},
         {"limit", "int", 500, OPTION, "events in the answer; default 50, and fewer of large ones"},
         {"back", "bool", 0, OPTION, "`true`: the last events up to `from`, or of all"},
         {"around", "seq", 0, OPTION, "this event, with some before and after it"},
         {"at", "time", 0, OPTION, "begin with the first event of this time or later"},
         {"fold", "bool", 0, OPTION,
          "`true`: without events that change messages, but what they came to"},
         {"th", "seq", 0, OPTION,
          "the thread of this message, after the message itself. `from` and `next` count what was "
          "said there: 1, 2, 3 ..."}),
     "{\"ev\":[{\"c\":\"d/alice/bob\",\"s\":1,\"ts\":1790000000123,\"u\":\"alice\",\"n\":1,"
     "\"d\":\"phone\","
     "\n           \"k\":\"msg\",\"o\":1,\"b\":{\"text\":\"hello\"}}],\"next\":2,\"first\":1,"
     "\"head\":1,\"more\":false,\"h\":\"9c41d6a01b2c3d4e\"}",
     FIELDS(
         {"ev", "event[]", 0, NEEDED, "the events"},
         {"next", "seq", 0, NEEDED, "`from` of the next page, going forward"},
         {"first", "seq", 0, NEEDED, "the first event that the user can read"},
         {"head", "seq", 0, NEEDED, "the chat's last event"},
         {"more", "bool", 0, NEEDED,
          "whether there are more; with `back` before these: go on `from` the first one's `s` - 1"},
         {"prev", "seq", 0, OPTION,
          "with `fold` or `th`: `from` of the page before, with `back`, if there is one"},
         {"count", "int", 0, OPTION, "with `th`: how much was said in the thread"},
         {"h", "string", 0, OPTION, "hash of the chat up to the last of these events"})},

    {"mark", op_mark, "Tells how far the user has received and read a chat. Marks never go back.",
     "{\"c\":\"<CHAT>\",\"read\":1}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"},
            {"recv", "seq", 0, OPTION, "received up to here; `recv` or `read` must be given"},
            {"read", "seq", 0, OPTION, "received and read up to here"}),
     "{}", NOTHING},

    {"seen", op_seen,
     "Tells which members have received and read an event, in byte order of their ids.",
     "{\"c\":\"<CHAT>\",\"s\":1}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"}, {"s", "seq", 0, NEEDED, "the event"},
            {"from", "user", 0, OPTION, "begin after this user: `next` of the page before"},
            {"limit", "int", 500, OPTION, "members looked at for the answer; default 100"}),
     "{\"users\":[{\"u\":\"alice\",\"recv\":true,\"read\":true},"
     "{\"u\":\"bob\",\"recv\":true,\"read\":false}],\"recv\":2,\"read\":1,\"more\":false}",
     FIELDS({"users", "receipt[]", 0, NEEDED,
             "a page of members: those who can read the event, its author too"},
            {"recv", "int", 0, NEEDED, "how many of them have received it"},
            {"read", "int", 0, NEEDED, "how many have read it"},
            {"more", "bool", 0, NEEDED, "whether there are more"},
            {"next", "user", 0, OPTION, "if so: `from` of the next page"})},

    {"note", op_note,
     "Tells other members something that is not stored: that the user is typing, or how a "
     "[call](#calls) is set up. With `to` it reaches a member's devices whatever they follow; "
     "without, those who follow the chat, and of a device at most one in 3 s is passed on.",
     "{\"c\":\"<CHAT>\",\"k\":\"typing\"}",
     FIELDS(
         {"c", "chat", 0, NEEDED, "the chat"},
         {"k", "string", 0, NEEDED,
          "`typing`; with `to` also `offer`, `answer`, `ice`, `busy`, `end`"},
         {"re", "seq", 0, OPTION,
          "of an `offer` the event of its call, which is sent before; others may name it, too"},
         {"b", "object", CLIENT_SIGNAL_BYTES_MAX / 2, OPTION,
          "anything to pass on with it; with `to` at most 32768 bytes"},
         {"to", "object", 0, OPTION,
          "`{\"u\":USER}`: to all devices of this member. `{\"u\":USER,\"dev\":DEVICE}`: to one"}),
     "{}", NOTHING},

    {"turn", op_turn,
     "Tells the relays for [calls](#calls), with a name and password of the user's that are good "
     "for "
     "a day.",
     "{}", NOTHING,
     "{\"servers\":[{\"urls\":[\"turn:turn.example.org:3478\"],"
     "\"username\":\"1790086400:alice\","
     "\n           \"credential\":\"AoJdc2jFb1z5q7Q3v0JwQzq0cXk=\"}]}",
     FIELDS(
         {"servers", "object[]", 0, NEEDED,
          "as `RTCPeerConnection` wants them in `iceServers`; none: the operator has no relay"})},

    {"pres.watch", op_pres_watch,
     "Tells whether members of a chat are online: now, and by `pres` pushes when it changes.",
     "{\"c\":\"<CHAT>\",\"users\":[\"<USER>\"]}",
     FIELDS({"c", "chat", 0, NEEDED, "a chat that both are members of"},
            {"users", "user[]", SESSION_WATCH_MAX, NEEDED, "the users to watch"}),
     "{\"states\":[{\"u\":\"bob\",\"on\":true,\"devs\":1}]}",
     FIELDS({"states", "presence[]", 0, NEEDED,
             "those known now; the others come as pushes, unless they are no members"})},

    {"pres.unwatch", op_pres_unwatch, "Stops watching users.", "{\"users\":[\"<USER>\"]}",
     FIELDS({"users", "user[]", SESSION_WATCH_MAX, NEEDED, "the users"},
            {"c", "chat", 0, OPTION, "ignored"}),
     "{}", NOTHING},

    {"pres.set", op_pres_set,
     "Tells whether somebody looks at this device, or it is merely connected. Others see the user "
     "as away when no device is looked at. A client that never says so counts as looked at.",
     "{\"active\":false}", FIELDS({"active", "bool", 0, NEEDED, "whether somebody does"}), "{}",
     NOTHING},
};
const struct op_subject TALK_ROWS = {TALK, ARRAY_COUNT(TALK)};
