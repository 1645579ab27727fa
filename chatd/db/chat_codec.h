/* chatd/db/chat_codec.h -- how a chat lies in its stream: keys of attributes and cursors, kinds of
 * records.
 *
 * A chat's stream has the chat's id as its name. Attributes: "kind" (KIND_GROUP ...), written anew
 * with each change of "title" and "settings" (JSON text): its version is that of all three;
 * "m/<user>" for each member: the role, stamped with where they joined; "b/<user>" for each who is
 * banned, and "bans", written anew with each ban: its version tells that there was one; "alls"
 * likewise, with each message that mentions everybody; "call": who is in the group's call
 * (chatd/chat/meeting.h). Sessions on it say whose front-end still knows them.
 * Cursors: "d/<user>" delivered, "r/<user>" read. Everything that happens is one record.
 * A user's own stream is u/<user>: attributes "c/<chat>" for each chat that they are or were a
 * member of (struct listing), "s/<chat>" for what they set for it (chatd/chat/mine.h), "seen":
 * when they were last online, decimal milliseconds; sessions on it say who is online.
 * Thread: any; no state. */
#ifndef CHATD_DB_CHAT_CODEC_H_
#define CHATD_DB_CHAT_CODEC_H_

#include "chatd/proto/ids.h"
#include "log/store/store.h"

/* X(number of the record's kind, name on the wire). Numbers are on disk: never change them. */
#define EVENT_TABLE(X)          \
    X(1, MSG, "msg")            \
    X(2, EDIT, "edit")          \
    X(3, DEL, "del")            \
    X(4, REACT, "react")        \
    X(5, PIN, "pin")            \
    X(10, JOIN, "join")         \
    X(11, LEAVE, "leave")       \
    X(12, KICK, "kick")         \
    X(13, TITLE, "title")       \
    X(14, SETTINGS, "settings") \
    X(15, ROLE, "role")         \
    X(16, OWNER, "owner")       \
    X(17, BAN, "ban")           \
    X(18, UNBAN, "unban")       \
    X(20, CALL, "call")         \
    X(21, TOLD, "told")

enum event_kind {
    EVENT_NONE,
#define X(number, name, text) EVENT_##name = number,
    EVENT_TABLE(X)
#undef X
};
/* The name of a record's kind, or NULL for one that this build does not know. */
const char *event_name(uint16_t kind);
/* Whether it is about a message, and no news itself: an edit, a deletion, a reaction, a pin; and
 * that some are told of it later. */
bool event_changes(uint16_t kind);

/* Whether a member sent it, so that its body is their own words: no notice of the server. */
bool event_posted(const struct record_view *record);

/* The attribute that is written again whenever a reaction is deleted without its message: counts of
 * reactions that were cached before its version are stale. */
#define REACTIONS_ERASED "erased"

/* The tag of a message that mentions everybody, and the attribute that tells of it. */
#define MENTION_ALL "@all"
#define MENTION_ALLS "alls"

/* The attribute that is stamped before the chat's first reply at LEVEL_THREAD_READS, and the letter
 * of each member's read positions in threads (chatd/chat/thread_reads.h). Both sort before
 * "settings", from where the search index reads a chat's description. */
#define REPLIES_KEY "replies"
#define THREAD_READS_LETTER 'p'

/* The attribute that tells who is in a group's call. */
#define MEETING_KEY "call"

/* The tag of pins, and of those that take one back. */
#define PIN_TAG "@pin"

enum role { ROLE_NONE, ROLE_READER, ROLE_MEMBER, ROLE_ADMIN, ROLE_OWNER, ROLES };
const char *role_name(enum role role); /* "owner" ... ; "" for ROLE_NONE. Static storage. */
enum role role_of(struct slice name);  /* ROLE_NONE when it is none. */

/* A member as the attribute m/<user> holds them. */
struct member_value {
    enum role role;
    seq_t joined;            /* The seq of their join; earlier events are not theirs to see. */
    uint64_t joined_ordinal; /* Counted events up to it. */
};
/* ERR_CORRUPT: not the value of a member. */
MUST_CHECK int member_decode(struct slice value, struct member_value *out);

/* A chat in its user's list, as the attribute c/<chat> holds it: whether they were a member when
 * the chat's last event was seq. That of the later seq is true, in whatever order they are
 * written; so one that says "no longer" stays. */
struct listing {
    bool member;
    seq_t seq;
};
enum { LISTING_BYTES = 9 };
struct slice listing_encode(struct listing listing, uint8_t out[LISTING_BYTES]); /* Borrows out. */
/* ERR_CORRUPT: not the value of such an attribute. */
MUST_CHECK int listing_decode(struct slice value, struct listing *out);

/* What a chat's settings mean to a server; other names in them are the clients' own. */
struct chat_rules {
    bool history_all;  /* "history":"all": members read what was before they joined, too. */
    bool open;         /* "join":"open": whoever finds the group may join. */
    bool admins_write; /* "send":"admins": others only read and react. */
    unsigned pace_s;   /* "pace":60: members wait that long between two messages. */
};
/* The value of "kind" in a group, and in one whose settings let only owners and admins write. */
#define KIND_GROUP "group"
#define KIND_QUIET "group, admins write"

struct chat_rules chat_rules_of(const char *settings); /* JSON text, or NULL: none. */

/* A key: letter, slash, name. Borrowed from out. letter: one of those above. */
enum { CHAT_KEY_BYTES = 2 + CHAT_BYTES_MAX };
struct slice chat_key(char out[CHAT_KEY_BYTES], char letter, struct slice name);
/* True when key is letter/..., *name then is what follows, borrowed from key. */
bool chat_key_is(struct slice key, char letter, struct slice *name);

/* The first of rows, as item_encode gives them, if it has exactly this key; otherwise all zeroes.
 * A read by prefix may return the item of a longer key. Borrows from rows. */
struct item_view chat_item(struct slice rows, struct slice key);

/* The tag of a reply that mentions user. Their id alone is also on replies in threads that they
 * follow. Borrowed from out. */
struct slice reply_mention_tag(char out[CHAT_KEY_BYTES], struct slice user);

/* Write u/<user>; borrowed from out. */
enum { USER_STREAM_BYTES = 2 + ID_BYTES_MAX };
struct slice user_stream(char out[USER_STREAM_BYTES], struct slice user);

/* The two halves of a producer's name <user>/<device>; both empty when it has no slash. */
struct slice producer_user(struct slice producer);
struct slice producer_device(struct slice producer);

/* Write <user>/~<hash of key>: a producer of its own for what key names. No device is called so.
 * Borrowed from out. */
struct slice producer_keyed(char out[PRODUCER_BYTES_MAX], struct slice user, struct slice key);

/* The payload of what a client sends is the end of its event: the body as sent, then the fields
 * that stand behind it, so that front-ends which do not know those pass them on. In a thread
 * (RECORD_LISTED, ref is the message that it began with) the last of them may be "to": the event
 * that is answered, if it is another one. The payload of a notice: who did it, then the body. */
void notice_encode(struct buf *out, struct slice actor, struct slice body);
MUST_CHECK int notice_decode(struct slice payload, struct slice *actor, struct slice *body);

/* Append {"c":..,"s":..,...} of a record, as section Events of PROTOCOL.md says; with the device
 * when own is true: for the author's own connections. False, and nothing is appended, for a kind
 * this build does not know. */
bool event_write(struct buf *out, struct slice chat, const struct record_view *record, bool own);
/* Append "e":{..}, what a message says since this edit of it. */
void edit_write(struct buf *out, const struct record_view *edit);
/* The JSON object that begins at out->data + at and ends with out is a folded message. If it is an
 * edited forward, rename its `fwd` to `orig`: the first author did not write its current text. */
void edited_origin_rename(struct buf *out, size_t at);
/* Append the body of the `del` that deletes this event: which message a reaction or pin was about.
 */
void deletion_body_write(struct buf *out, const struct record_view *deleted);
/* Who did it, and the body as JSON, perhaps with fields behind it: borrowed from record; empty when
 * it is damaged. */
struct slice event_user(const struct record_view *record);
struct slice event_body(const struct record_view *record);
/* A field that stands behind the body, as JSON text; likewise borrowed. False: there is none. */
bool event_beside(const struct record_view *record, const char *name, struct slice *value);

/* When a message was written: `at` behind the body of one that was imported, else its record's
 * time. */
int64_t event_written_ms(const struct record_view *record);

/* The first 16 hex digits of a chain: h, opaque to clients. */
enum { CHAIN_TEXT_BYTES = 16 };
void chain_text(const uint8_t chain[32], char out[CHAIN_TEXT_BYTES]);

#endif /* CHATD_DB_CHAT_CODEC_H_ */
