/* chatd/db/life_cycle/table.c -- a row for every stream and key; see life_cycle.h.
 *
 * The columns are: keys, owner, deletion, export, erasure, hold, restore. */
#include "chatd/db/followed.h"
#include "chatd/db/integrations.h"
#include "chatd/db/life_cycle/life_cycle.h"
#include "chatd/db/tombstone.h"
#include "chatd/db/welcome_sent.h"
#include "raft/client/restored.h"
#include "raft/part/keep.h"

// clang-format off
#define KEYS(...) (const char *const[]){__VA_ARGS__, NULL}
#define ROWS(...) (const struct life_cycle[]){__VA_ARGS__, {0}}
#define ANY_KEY ""

#define DO(action) {action, NULL}
#define NO(reason) {0, reason}
#define DELETED_BY(what) {DELETION_BY, what}
#define EXPORTED_AS(what) {EXPORT_ELSEWHERE, what}
#define ERASED_WITH(what) {ERASURE_ELSEWHERE, what}
#define ON_RESTORE(what) {RESTORE_ELSEWHERE, what}
#define DROPPED DO(ERASURE_DROP)

/* The common reasons. */
#define PERMANENT NO("it is needed for as long as its stream exists")
#define SECRET NO("it is a credential, or serves only to check one")
#define CIPHERTEXT NO("only the user's devices can decrypt it")
#define INTERNAL NO("it is bookkeeping, with nothing that a user wrote")
#define DERIVED NO("it is derived from other rows")
#define ONLY_IDS NO("it has only ids, positions and times, which an erasure leaves")
#define SHARED NO("it belongs to no single user")
#define NOT_EVIDENCE NO("it is not part of a chat's history")
#define AS_BACKED_UP NO("an older value gives nobody access")
#define REAPPLIED ON_RESTORE("deletions, removals and restrictions are applied again")

/* Whole rows, except for the keys. */
#define BOOKKEEPING(deletion) OWNER_SYSTEM, deletion, INTERNAL, INTERNAL, NOT_EVIDENCE, AS_BACKED_UP
#define WORK_QUEUE BOOKKEEPING(DELETED_BY("the job that does the work"))
#define ORGANIZATION(deletion, restore) \
    OWNER_ORGANIZATION, deletion, SHARED, SHARED, NOT_EVIDENCE, restore
#define APPLICATION(deletion, restore) \
    OWNER_APPLICATION, deletion, SHARED, SHARED, NOT_EVIDENCE, restore
#define PERSONAL(deletion, export, restore) \
    OWNER_STREAM_USER, deletion, export, DROPPED, NOT_EVIDENCE, restore
#define IN(member, format) {EXPORT_##format, member}
#define INTENT_RECORDS {KEYS(STREAM_RECORDS), WORK_QUEUE}
#define NOTHING_STORED (const struct life_cycle[]){{0}}

const struct life_cycle ANY_STREAM_ROWS[] = {
    {KEYS(KEEP_MS, KEEP_BYTES, KEEP_HOLD, KEEP_RULE, KEEP_UNDO),
     ORGANIZATION(DELETED_BY("parley retention, parley hold lift"), DO(RESTORE_POLICY))},
    {KEYS(KEEP_HOT, KEEP_SIZES, KEEP_PAUSE, TXN_TRIMMED, TXN_HIDDEN), BOOKKEEPING(PERMANENT)},
    {KEYS(INTENT_KEY), PERSONAL(DELETED_BY("the outbox"), INTERNAL, ON_RESTORE("it is finished"))},
    {0},
};

static const struct life_cycle CHAT_ROWS[] = {
    {KEYS(CHAT_IMPORT_FENCE), OWNER_SYSTEM, PERMANENT,
     INTERNAL, DO(ERASURE_IMPORT), NOT_EVIDENCE, AS_BACKED_UP},
    /* An erasure removes the member first, so that they cannot add events that it would miss. */
    {KEYS(CHAT_MEMBER), OWNER_KEY_USER, DELETED_BY("chat.leave, chat.kick, chat.delete"),
     EXPORTED_AS("chats"), DO(ERASURE_MEMBERSHIP), NO("events record each change"), REAPPLIED},
    {KEYS(CHAT_PROOF), OWNER_KEY_USER, DELETED_BY("chat.leave, chat.kick, chat.delete"),
     SECRET, ERASED_WITH("the membership"), NOT_EVIDENCE, REAPPLIED},
    {KEYS(CHAT_VIA), OWNER_KEY_USER, DELETED_BY("leaving the user group, usergroup.unlink"),
     DERIVED, DROPPED, NO("events record each change"), REAPPLIED},
    {KEYS(CHAT_THREAD_READS), OWNER_KEY_USER, PERMANENT,
     INTERNAL, DROPPED, NOT_EVIDENCE, AS_BACKED_UP},
    {KEYS(STREAM_RECORDS), OWNER_NAMED_USER, DELETED_BY("a del event, retention, chat.delete"),
     EXPORTED_AS("events.jsonl"), DO(ERASURE_EVENTS), DO(HOLD_COPIES), REAPPLIED},
    {KEYS(CHAT_DELIVERED, CHAT_READ), OWNER_KEY_USER, NO("a cursor cannot be dropped"),
     INTERNAL, ONLY_IDS, NOT_EVIDENCE, AS_BACKED_UP},
    {KEYS(CHAT_PRIVATE_READ), OWNER_KEY_USER, DELETED_BY("mark, once receipts are on"),
     DERIVED, NO("it hides how far the user has read"), NOT_EVIDENCE, AS_BACKED_UP},
    {KEYS(CHAT_BAN), OWNER_CHAT, DELETED_BY("chat.unban"),
     SHARED, ONLY_IDS, NO("events record each change"), REAPPLIED},
    {KEYS(CHAT_TITLE, CHAT_TOPIC), OWNER_CHAT, DO(DELETION_WITH_CHANNEL),
     SHARED, SHARED, NO("events record each change"), AS_BACKED_UP},
    {KEYS(CHAT_SETTINGS, CHAT_PREVIEW), OWNER_CHAT, DO(DELETION_WITH_CHANNEL),
     SHARED, SHARED, NO("events record each change"), REAPPLIED},
    {KEYS(KEEP_TIMES), BOOKKEEPING(DO(DELETION_WITH_CHANNEL))},
    {KEYS(CHAT_UNDO_UNTIL, CHAT_UNDO_SINCE, CHAT_UNDO), OWNER_CHAT, DELETED_BY("chat.undelete, or the end of the week to undo"),
     SHARED, SHARED, NO("events record each change"), REAPPLIED},
    {KEYS(CHAT_KIND, CHAT_DELETED, CHAT_BLOCKS, CHAT_BLOCKED, TOMBSTONE_EVENTS, TOMBSTONE_MEMBER,
          TOMBSTONE_EDITS, TOMBSTONE_NO_HISTORY),
     OWNER_CHAT, PERMANENT, INTERNAL, ONLY_IDS, NOT_EVIDENCE, REAPPLIED},
    {KEYS(CHAT_ROSTER), OWNER_CHAT, PERMANENT, INTERNAL, INTERNAL,
     NO("a hold refuses chat.encrypt instead"), REAPPLIED},
    {KEYS(MEETING_KEY), BOOKKEEPING(DELETED_BY("the end of the call"))},
    {KEYS(CHAT_BANS, CHAT_MENTIONS_ALL, CHAT_REACTIONS_ERASED, CHAT_REPLIES, CHAT_IMPORT,
          CHAT_IMPORT_WHOLE, CHAT_IMPORT_LISTED, CHAT_IMPORT_WRITER, CHAT_IMPORT_REPLACED,
          CHAT_IMPORT_ERASED, CHAT_IMPORT_APPLIED, CHAT_PINS, CHAT_VIA_FENCE, COPY_SOURCE),
     BOOKKEEPING(PERMANENT)},
    {0},
};

static const struct life_cycle USER_ROWS[] = {
    /* The profile. */
    {KEYS(USER_NAME), OWNER_STREAM_USER, DELETED_BY("me.set"),
     IN("profile", TEXT_MEMBER), DROPPED, DO(HOLD_COPIES), AS_BACKED_UP},
    {KEYS(USER_AVATAR, USER_STATUS, USER_STATUS_UNTIL, USER_TIME_ZONE, USER_JOB_TITLE, USER_PHOTO,
          USER_QUIET),
     PERSONAL(DELETED_BY("me.set, me.photo"), IN("profile", TEXT_MEMBER), AS_BACKED_UP)},
    {KEYS(USER_RESET_NOTICE, USER_LOGIN_NOTICE),
     PERSONAL(NO("it warns of a takeover"), IN("profile", TEXT_MEMBER), DO(ACCESS_LOGIN))},
    {KEYS(USER_PROFILE_VERSION), OWNER_STREAM_USER, PERMANENT,
     INTERNAL, NO("its new version makes devices reload the profile"), NOT_EVIDENCE, AS_BACKED_UP},
    {KEYS(USER_SEEN), PERSONAL(PERMANENT, EXPORTED_AS("seen"), AS_BACKED_UP)},

    /* The account and its logins. ERASURE_LOGINS releases the logins of every kind. */
    {KEYS(USER_ACCOUNT), PERSONAL(PERMANENT, IN("account", ORIGIN), DO(ACCESS_ORIGIN))},
    {KEYS(LOGIN_NAMES), OWNER_STREAM_USER, DELETED_BY("me.password, user.login"),
     IN("logins", VALUE), DO(ERASURE_LOGINS), NOT_EVIDENCE, DO(ACCESS_LOGIN)},
    {KEYS(LOGIN_OIDC), PERSONAL(DELETED_BY("unlinking"), IN("provider", VALUE), DO(ACCESS_LOGIN))},
    {KEYS(LOGIN_EMAIL),
     PERSONAL(DELETED_BY("unlinking"), IN("provider_emails", VALUE), DO(ACCESS_LOGIN))},
    {KEYS(LOGIN_MANAGED),
     PERSONAL(DELETED_BY("unlinking"), IN("directory_logins", VALUE), DO(ACCESS_LOGIN))},
    {KEYS(USER_MANAGED, USER_MANAGED_PENDING),
     PERSONAL(DELETED_BY("unlinking"), INTERNAL, DO(ACCESS_LOGIN))},
    {KEYS(USER_LEASE, USER_LEASE_GUEST, USER_LEASE_LDAP, USER_LEASE_OIDC),
     PERSONAL(DELETED_BY("unlinking, user.role"), INTERNAL, DO(ACCESS_LOGIN))},
    {KEYS(USER_LINK_TRUST), PERSONAL(DELETED_BY("unlinking"), INTERNAL, DO(ACCESS_RESTRICTION))},
    {KEYS(USER_REFRESH_TOKEN), PERSONAL(DELETED_BY("unlinking"), SECRET, DO(ACCESS_GRANT))},
    {KEYS(LOGIN_CONFIRM), PERSONAL(DELETED_BY("confirming the address"), SECRET, DO(ACCESS_LOGIN))},
    {KEYS(USER_PASSWORD), PERSONAL(DELETED_BY("user.logout"), SECRET, DO(ACCESS_LOGIN))},
    {KEYS(USER_PASSKEY),
     PERSONAL(DELETED_BY("me.passkey.drop"), IN("passkeys", PASSKEY), DO(ACCESS_LOGIN))},
    {KEYS(USER_FACTOR), PERSONAL(DELETED_BY("removing the authenticator"),
                                 IN("authenticators", AUTHENTICATOR), DO(ACCESS_RESTRICTION))},
    {KEYS(USER_TOTP),
     PERSONAL(DELETED_BY("removing the authenticator"), SECRET, DO(ACCESS_RESTRICTION))},
    {KEYS(USER_RESET, USER_LINKING), PERSONAL(DELETED_BY("its use"), SECRET, DO(ACCESS_GRANT))},
    {KEYS(USER_QR_LOGIN), PERSONAL(DELETED_BY("its use"), SECRET, DO(ACCESS_GRANT))},
    {KEYS(USER_BOT), PERSONAL(PERMANENT, INTERNAL, DO(ACCESS_OWNER))},
    {KEYS(USER_HOOK), PERSONAL(DELETED_BY("bot.remove"), SECRET, DO(ACCESS_SECRET))},
    {KEYS(USER_CHANNEL_NAME, USER_APP_POSITION, USER_APP_FAILURE), PERSONAL(PERMANENT, INTERNAL, AS_BACKED_UP)},
    {KEYS(USER_TOKEN_LIMITS),
     PERSONAL(DELETED_BY("parley bot token"), INTERNAL, DO(ACCESS_RESTRICTION))},

    /* Sessions and rights. */
    {KEYS(USER_DEVICE),
     PERSONAL(DELETED_BY("me.device.drop"), IN("devices", DEVICE), DO(ACCESS_GRANT))},
    {KEYS(USER_BROWSER),
     PERSONAL(DELETED_BY("me.session.end"), IN("browsers", DEVICE), DO(ACCESS_GRANT))},
    {KEYS(USER_REVOKED_DEVICE, USER_REVOKED_TOKEN, USER_CUT, USER_FLOOR, USER_RESET_CUT),
     PERSONAL(NO("revoked credentials must stay invalid"), SECRET, DO(ACCESS_RESTRICTION))},
    {KEYS(USER_RANK), PERSONAL(DELETED_BY("user.role"), EXPORTED_AS("admin"), DO(ACCESS_GRANT))},
    {KEYS(USER_GUEST, USER_SILENCE), PERSONAL(DELETED_BY("user.role, user.silence"),
                                              IN("account", TIME_MEMBER), DO(ACCESS_RESTRICTION))},
    {KEYS(USER_OFF, USER_ERASED), OWNER_STREAM_USER, DELETED_BY("user.activate"),
     EXPORTED_AS("active"), NO("it locks the user out"), NOT_EVIDENCE, DO(ACCESS_RESTRICTION)},

    /* Lists and preferences. */
    {KEYS(USER_CHAT), PERSONAL(NO("devices must learn that the user has left"), IN("chats", CHAT),
                               ON_RESTORE("it follows the chat's members"))},
    {KEYS(USER_BLOCK),
     PERSONAL(DELETED_BY("me.unblock"), IN("blocked", KEY), DO(ACCESS_RESTRICTION))},
    {KEYS(USER_CHAT_PREFS), PERSONAL(DELETED_BY("chat.mine, or leaving the chat"),
                                     IN("chat_preferences", CHAT_PREFS), AS_BACKED_UP)},
    {KEYS(USER_KEYWORDS, USER_REACTIONS_READ, USER_SECTIONS),
     PERSONAL(DELETED_BY("me.prefs"), IN("preferences", JSON_MEMBER), AS_BACKED_UP)},
    {KEYS(USER_RECEIPTS),
     PERSONAL(DELETED_BY("me.prefs"), IN("preferences", JSON_MEMBER), DO(ACCESS_RESTRICTION))},
    {KEYS(USER_PUSH),
     PERSONAL(DELETED_BY("push.set"), IN("preferences", NOTIFICATIONS), AS_BACKED_UP)},
    {KEYS(USER_DIGEST),
     PERSONAL(DELETED_BY("push.set"), IN("preferences", DIGEST), DO(ACCESS_GRANT))},
    {KEYS(USER_PUSH_DEVICE),
     PERSONAL(DELETED_BY("push.drop"), IN("push_subscriptions", SUBSCRIPTION), DO(ACCESS_GRANT))},
    {KEYS(USER_UNREAD, USER_DIGEST_SENT),
     PERSONAL(PERMANENT, INTERNAL, ON_RESTORE("pending digests are canceled"))},
    {KEYS(STREAM_RECORDS, USER_DEVICES, USER_PASSKEYS, USER_TRIES, USER_MANAGED_PROFILE,
          USER_MANAGED_PASSWORD, USER_HOOK_MENTIONS, USER_SAVED, USER_TIMERS, USER_DRAFTS),
     PERSONAL(PERMANENT, INTERNAL, AS_BACKED_UP)},
    {KEYS(USER_WELCOMED), PERSONAL(PERMANENT, INTERNAL, AS_BACKED_UP)},
    {0},
};

/* The rows that have an access rule are in key order, which is the order of the revocations. */
static const struct life_cycle KEYS_ROWS[] = {
    {KEYS(KEYS_EARLIER), OWNER_STREAM_USER, PERMANENT,
     SECRET, NO("others verify the messages that they received"), NOT_EVIDENCE, DO(ACCESS_LIST)},
    {KEYS(KEYS_IDENTITY), OWNER_STREAM_USER, DELETED_BY("keys.identity"),
     SECRET, DO(ERASURE_IDENTITY), NOT_EVIDENCE, DO(ACCESS_ORIGIN)},
    {KEYS(KEYS_REMOVED), PERSONAL(PERMANENT, INTERNAL, DO(ACCESS_LIST))},
    /* After a restore, the latest recovery key must work, and replaced keys must not. */
    {KEYS(KEYS_SECRET), PERSONAL(DELETED_BY("keys.secret"), CIPHERTEXT, DO(ACCESS_RESTRICTION))},
    {KEYS(KEYS_STATE),
     PERSONAL(DELETED_BY("keys.remove"), IN("encryption_devices", KEY_DEVICES), REAPPLIED)},
    {KEYS(KEYS_DEVICE, KEYS_FALLBACK, KEYS_UPLOADED, KEYS_DEVICE_DATA, KEYS_SIGNATURE),
     PERSONAL(DELETED_BY("keys.remove, keys.identity"), SECRET, REAPPLIED)},
    {KEYS(KEYS_CLAIMS, KEYS_CLAIM, KEYS_STOCK, KEYS_SLOT),
     PERSONAL(DELETED_BY("keys.claim"), SECRET, ON_RESTORE("dropped, as they may have been used"))},
    {KEYS(KEYS_CHAT, KEYS_FENCE, KEYS_LOST),
     PERSONAL(PERMANENT, INTERNAL, AS_BACKED_UP)},
    {KEYS(KEYS_VERSION, STREAM_RECORDS), BOOKKEEPING(PERMANENT)},
    {0},
};

#define DIRECTORY_KEYS \
    KEYS(DIRECTORY_SUBJECT, DIRECTORY_WORD, DIRECTORY_NAMELESS, DIRECTORY_PREVIEW, DIRECTORY_LIST, \
         DIRECTORY_LISTS_COMPLETE)
#define UPLOAD \
    OWNER_NAMED_USER, DELETED_BY("garbage collection, once no message has the file"), \
    EXPORTED_AS("the files of the user's messages"), ERASED_WITH("the user's quota"), \
    DO(HOLD_KEEPS), ON_RESTORE("it follows its messages")

const struct stream_kind STREAM_KINDS[] = {
    /* ---- Chats ---- */
    {GROUP_STREAM, .purge = PURGE_DELETED_CHAT, .rows = CHAT_ROWS, .restores_policy = true},
    {DIRECT_STREAM, .rows = CHAT_ROWS, .restores_policy = true},
    {HELD_STREAM, .rows = ROWS(
        {KEYS(STREAM_RECORDS, HELD_EVENT, HELD_NAME), OWNER_CHAT, DELETED_BY("parley hold lift"),
         NO("members are not told of holds"), NO("a hold overrides an erasure"), DO(HOLD_KEEPS),
         ON_RESTORE("it follows the hold")},
        {KEYS(HELD_FENCE), BOOKKEEPING(PERMANENT)})},
    {THREADS_STREAM, .rows = ROWS(
        INTENT_RECORDS,
        {KEYS(THREAD_LAST), OWNER_CHAT, PERMANENT, DERIVED, ONLY_IDS, NOT_EVIDENCE, AS_BACKED_UP},
        {KEYS(ANY_KEY), OWNER_NAMED_USER, NO("it also records that a user has unfollowed"),
         EXPORTED_AS("threads"), ONLY_IDS, NOT_EVIDENCE, AS_BACKED_UP})},
    {DIRECTORY_GROUPS, .purge = PURGE_DROPS, .rows = ROWS(
        {DIRECTORY_KEYS, OWNER_CHAT, DELETED_BY("chat.set, chat.delete"),
         DERIVED, SHARED, DERIVED, ON_RESTORE("it follows the chat")})},

    /* ---- Moderation ---- */
    {REPORTS_STREAM, .rows = ROWS(
        {KEYS(STREAM_RECORDS), OWNER_NAMED_USER, DELETED_BY("report.close, retention"),
         IN("reports", REPORTS), DO(ERASURE_REPORTS), NOT_EVIDENCE, REAPPLIED}),
     .restores_policy = true},
    {AUDIT_STREAM, .rows = ROWS(
        {KEYS(STREAM_RECORDS), OWNER_ORGANIZATION, DELETED_BY("retention"),
         NO("parley audit --user lists it"), DO(ERASURE_AUDIT), NOT_EVIDENCE, AS_BACKED_UP}),
     .restores_policy = true},

    /* ---- The organization ---- */
    {ORG_STREAM, .rows = ROWS(
        {KEYS(ORG_PEOPLE, ORG_NOTICES, ORG_ENCRYPTION, ORG_ENCRYPTED, ORG_FACTOR),
         ORGANIZATION(PERMANENT, DO(ACCESS_RESTRICTION))},
        {KEYS(ORG_ADDRESSES), ORGANIZATION(PERMANENT, DO(ACCESS_RESTRICTION))},
        {KEYS(ORG_DOMAINS), ORGANIZATION(DELETED_BY("org.set"), DO(ACCESS_RESTRICTION))},
        {KEYS(ORG_NAME, ORG_LOGO, ORG_CHANNELS, ORG_MEETING_LINK),
         ORGANIZATION(DELETED_BY("org.set"), AS_BACKED_UP)},
        {KEYS(ORG_LEASE), BOOKKEEPING(PERMANENT)},
        {KEYS(ORG_UNCONFIRMED), BOOKKEEPING(DELETED_BY("parley restore confirm"))},
        {KEYS(ORG_NOTIFY_RULE, ORG_EMOJI, ORG_SAMPLE, ORG_TRACE, USER_PROFILE_VERSION),
         ORGANIZATION(PERMANENT, AS_BACKED_UP)})},
    {USERGROUPS_STREAM, .purge = PURGE_CHANGES, .rows = ROWS(
        INTENT_RECORDS,
        {KEYS(USERGROUP_KEY, USERGROUP_MEMBERS), OWNER_ORGANIZATION, DELETED_BY("usergroup.delete"),
         IN("user_groups", USER_GROUPS), DO(ERASURE_USER_GROUPS), NOT_EVIDENCE, REAPPLIED},
        {KEYS(USERGROUPS_FENCE), BOOKKEEPING(PERMANENT)})},
    {CUSTOM_EMOJI_STREAM, .purge = PURGE_DROPS, .rows = ROWS(
        INTENT_RECORDS,
        {KEYS(CUSTOM_EMOJI_NAME, CUSTOM_EMOJI_PART),
         ORGANIZATION(DELETED_BY("emoji.remove"), ON_RESTORE("a removed emoji stays removed"))},
        {KEYS(CUSTOM_EMOJI_UPLOAD), ORGANIZATION(DELETED_BY("emoji.add"), AS_BACKED_UP)},
        {KEYS(CUSTOM_EMOJI_IMPORTED, CUSTOM_EMOJI_FENCE), BOOKKEEPING(PERMANENT)})},
    {HOOKS_STREAM, .purge = PURGE_DROPS, .rows = ROWS(
        {KEYS(HOOKS_TARGET), ORGANIZATION(DELETED_BY("bot.remove"), DO(ACCESS_GRANT))},
        {KEYS(HOOKS_COMMAND, HOOKS_ACTIONS), ORGANIZATION(DELETED_BY("bot.remove"), DO(ACCESS_SECRET))},
        {KEYS(HOOKS_APP), ORGANIZATION(DELETED_BY("bot.remove"), AS_BACKED_UP)},
        {KEYS(HOOKS_PROGRESS),
         ORGANIZATION(DELETED_BY("bot.remove"), ON_RESTORE("pending events are skipped"))})},
    {RESPONSES_STREAM, .rows = ROWS(
        {KEYS(RESPONSES_URL, RESPONSES_CLICK, RESPONSES_SWEPT),
         ORGANIZATION(DELETED_BY("expiry"), ON_RESTORE("all URLs expire"))})},

    /* ---- Logging in ---- */
    /* An invitation needs its latest value, which says how many uses are left. */
    {INVITES_STREAM, .purge = PURGE_DROPS, .rows = ROWS(
        INTENT_RECORDS,
        {KEYS(INVITE_KEY), OWNER_NAMED_USER, DELETED_BY("invite.end, or its last use"),
         IN("invitations", INVITATION), DO(ERASURE_INVITATIONS), NOT_EVIDENCE, DO(ACCESS_SECRET)})},
    {LOGIN_STREAMS, .rows = ROWS(
        {KEYS(LOGIN_USER, LOGIN_CLAIMED_AT), OWNER_NAMED_USER, DELETED_BY("the login's next user"),
         DERIVED, ERASED_WITH("the user's logins"), NOT_EVIDENCE,
         ON_RESTORE("it follows the user's logins")},
        {KEYS(LOGIN_ALIAS), OWNER_NAMED_USER, DELETED_BY("the LDAP sync, or a new address"), DERIVED,
         ERASED_WITH("the user's logins"), NOT_EVIDENCE, AS_BACKED_UP},
        {KEYS(USER_TRIES), BOOKKEEPING(PERMANENT)})},
    {CHALLENGES_STREAM, .rows = ROWS({KEYS(CHALLENGES_SECRET), BOOKKEEPING(PERMANENT)})},
    {OIDC_SESSIONS_STREAM, .rows = ROWS(
        {KEYS(STREAM_RECORDS), BOOKKEEPING(DELETED_BY("retention"))})},
    /* Undoing a change of issuer URL would change all user ids. */
    {OIDC_ISSUERS_STREAM, .rows = ROWS(
        {KEYS(ANY_KEY), ORGANIZATION(PERMANENT, DO(ACCESS_RESTRICTION))})},
    {IMPORT_STREAM, .rows = ROWS(
        {KEYS(IMPORT_STATUS), OWNER_NAMED_USER, PERMANENT,
         INTERNAL, ONLY_IDS, NOT_EVIDENCE, AS_BACKED_UP},
        {KEYS(ANY_KEY), OWNER_NAMED_USER, PERMANENT,
         INTERNAL, NO("a later import must not bring the user back"), NOT_EVIDENCE, AS_BACKED_UP})},

    /* ---- Notifications ---- */
    {PUSH_STREAM, .rows = ROWS(
        {KEYS(PUSH_SUBSCRIBER, PUSH_COUNTED), OWNER_KEY_USER, PERMANENT,
         DERIVED, DROPPED, NOT_EVIDENCE, AS_BACKED_UP},
        {KEYS(PUSH_VAPID), BOOKKEEPING(PERMANENT)})},
    {WAITERS_STREAM, .rows = ROWS({KEYS(ANY_KEY), WORK_QUEUE})},
    {PUSH_RETRY_STREAM, .rows = ROWS(
        {KEYS(PUSH_RETRY, PUSH_RETRY_FENCE), OWNER_SYSTEM, DELETED_BY("delivery or expiry"),
         INTERNAL, ONLY_IDS, NOT_EVIDENCE, ON_RESTORE("pending notifications are dropped")})},

    /* ---- Files ---- */
    {FILE_STREAM, .rows = ROWS(
        INTENT_RECORDS,
        {KEYS(FILE_ABOUT, FILE_DONE, FILE_USE, FILE_GONE, FILE_OWNER, FILE_S3, FILE_CHAT),
         UPLOAD})},
    {FILE_DATA_STREAM, .rows = ROWS({KEYS(STREAM_RECORDS), UPLOAD})},
    /* The keys of files start with FILE_TAG. */
    {QUOTA_STREAM, .rows = ROWS(
        {KEYS(QUOTA_USED), OWNER_STREAM_USER, PERMANENT,
         DERIVED, ERASED_WITH("the files"), NOT_EVIDENCE, AS_BACKED_UP},
        {KEYS(ANY_KEY), OWNER_STREAM_USER, DELETED_BY("garbage collection"),
         DERIVED, DO(ERASURE_FILES), DO(HOLD_KEEPS), AS_BACKED_UP})},
    {DUE_STREAM, .rows = ROWS({KEYS(ANY_KEY), WORK_QUEUE})},
    {FILE_TRASH_STREAM, .rows = ROWS({KEYS(ANY_KEY), WORK_QUEUE})},

    /* ---- Applications ---- */
    {NAMESPACES_STREAM, .rows = ROWS(
        /* Going back to a shorter lifetime would expire keys that an application relies on. */
        {KEYS(NAMESPACE_TOKEN, NAMESPACE_KEY_TTL),
         APPLICATION(DELETED_BY("parley namespace remove"), DO(ACCESS_SECRET))},
        {KEYS(NAMESPACE_REMOVED), APPLICATION(PERMANENT, DO(ACCESS_RESTRICTION))},
        {KEYS(NAMESPACE_QUOTA, NAMESPACE_UNTHROTTLED, NAMESPACE_LAG_WARNING),
         APPLICATION(DELETED_BY("parley namespace remove"), AS_BACKED_UP)})},
    {APP_STREAM, .rows = ROWS(
        {KEYS(STREAM_RECORDS, APP_CONSUMER, APP_CONSUMERS_FENCE, APP_LEASE, APP_EXPIRY,
              APP_OWNER, CATALOG_ENTRY, CATALOG_SHRINKS),
         APPLICATION(DELETED_BY("stream.delete"), ON_RESTORE("a removed namespace stays empty"))},
        {KEYS(APP_REMOVED, APP_DELETED, APP_RESTORED, CATALOG_USED, CATALOG_ROUND,
              CATALOG_COUNTDOWN),
         BOOKKEEPING(PERMANENT)}),
     .restores_policy = true},
    {SHARED_STREAM, .rows = ROWS(
        {KEYS(SHARED_NAME, SHARED_STATE, APP_CONSUMERS_FENCE, APP_REMOVED),
         APPLICATION(DELETED_BY("stream.reset"), AS_BACKED_UP)})},
    {DELETIONS_STREAM, .rows = ROWS({KEYS(STREAM_RECORDS), WORK_QUEUE})},

    /* ---- The cluster and its jobs ---- */
    {RULE_STREAMS, .rows = ROWS(INTENT_RECORDS, {KEYS(RULE_FENCE), BOOKKEEPING(PERMANENT)}),
     .restores_policy = true},
    {CLUSTER_STREAM, .rows = ROWS({KEYS(CLUSTER_BACKUP, ANY_KEY), BOOKKEEPING(PERMANENT)})},
    {BACKUPS_STREAM, .rows = ROWS(
        {KEYS(BACKUPS_GENERATION, BACKUPS_CONTINUOUS, ANY_KEY), BOOKKEEPING(PERMANENT)})},
    {RESTORE_STREAM, .rows = ROWS(
        {KEYS(ANY_KEY), ORGANIZATION(PERMANENT, ON_RESTORE("it is written"))})},
    {RESTORE_ENDS_STREAM, .rows = ROWS(
        {KEYS(ANY_KEY), ORGANIZATION(PERMANENT, ON_RESTORE("it is written"))})},
    {HEALTH_STREAM, .rows = ROWS(
        {KEYS(HEALTH_REPORT, HEALTH_ANNOUNCED, HEALTH_BOT, RECORD_JOB, RECORD_FRONT_END,
              RECORD_BUCKET, RECORD_BACKUP_FOLDER, RECORD_TRIAL, RECORD_UPGRADE),
         BOOKKEEPING(PERMANENT)})},
    {VAULT_STREAM, .rows = ROWS(
        {KEYS(ANY_KEY), ORGANIZATION(DELETED_BY("parley config"),
                                     NO("settings are restored as they were backed up"))})},
    {PURGE_STREAM, .rows = ROWS({KEYS(ANY_KEY), BOOKKEEPING(PERMANENT)})},
    {COLD_STREAM, .rows = ROWS({KEYS(COLD_UNUSED, COLD_SWEPT), WORK_QUEUE})},
    {INDEX_STREAM, .rows = ROWS({KEYS(INDEX_KEY), BOOKKEEPING(PERMANENT)})},
    {SEARCH_STREAM, .rows = ROWS({KEYS(SEARCH_REBUILD, SEARCH_INDEXES), BOOKKEEPING(PERMANENT)})},
    {FEED_STREAM, .rows = ROWS({KEYS(FEED_CURSOR, ANY_KEY), BOOKKEEPING(PERMANENT)})},
    {HIDDEN_STREAM, .purge = PURGE_DROPS, .rows = ROWS({KEYS(ANY_KEY), WORK_QUEUE})},
    {OUTBOX_STREAM, .rows = ROWS({KEYS(ANY_KEY), WORK_QUEUE})},
    {COLD_REPAIRS_STREAM, .rows = ROWS({KEYS(ANY_KEY), WORK_QUEUE})},
    {TIMER_INDEX_STREAM, .rows = ROWS({KEYS(TIMER_INDEX_USER, TIMER_INDEX_CLOCK), WORK_QUEUE})},
    {LOCKS_STREAM, .rows = ROWS(
        {KEYS(LOCK_ADMINS, LOCK_LDAP, LOCK_OIDC, ANY_KEY), BOOKKEEPING(DELETED_BY("its holder"))})},
    {REQUESTS_STREAM, .rows = ROWS({KEYS(REQUEST_OUTCOME, REQUESTS_SWEEP), OWNER_SYSTEM,
        DELETED_BY("later requests, after 10 minutes"), INTERNAL,
        NO("only the caller has the key that decrypts it"), NOT_EVIDENCE, AS_BACKED_UP})},
    {TRACE_STREAM, .rows = NOTHING_STORED},
    {LAG_STREAM, .rows = NOTHING_STORED},
    {JOBS_STREAM, .rows = NOTHING_STORED},
    {SEARCH_JOBS_STREAM, .rows = NOTHING_STORED},

    /* ---- Users ---- */
    /* Timers are erased first, so that none posts to a chat that the erasure has already read. */
    {TIMERS_STREAM, .purge = PURGE_CHANGES, .rows = ROWS(
        {KEYS(TIMERS_CANCELED), PERSONAL(DELETED_BY("a later timer.cancel"), INTERNAL, AS_BACKED_UP)},
        {KEYS(TIMER_HEADER, TIMER_DETAILS),
         OWNER_STREAM_USER, DELETED_BY("timer.cancel, or firing"),
         IN("timers", TIMERS), DO(ERASURE_TIMERS), NO("a hold covers a message once it is posted"),
         ON_RESTORE("scheduled messages are held back; a series continues unless it was canceled")},
        {KEYS(STREAM_RECORDS), BOOKKEEPING(DELETED_BY("later changes"))}),
     .erased_first = true},
    {KEYS_STREAM, .rows = KEYS_ROWS, .erased_first = true},
    {KEY_BACKUP_STREAM, .rows = ROWS(
        {KEYS(KEY_BACKUP_OWNER, KEY_BACKUP_SESSION),
         PERSONAL(DELETED_BY("the backup of a new identity"), CIPHERTEXT, AS_BACKED_UP)}),
     .erased_first = true},
    {KEY_QUEUE_STREAM, .rows = ROWS(
        {KEYS(STREAM_RECORDS), PERSONAL(DELETED_BY("keys.receive"), CIPHERTEXT, AS_BACKED_UP)},
        {KEYS(KEY_QUEUE_SENDER), OWNER_KEY_USER, PERMANENT,
         INTERNAL, DO(ERASURE_SENT_KEYS), NOT_EVIDENCE, AS_BACKED_UP}),
     .erased_first = true},
    {FOLLOWED_STREAM, .rows = ROWS(
        {KEYS(ANY_KEY), PERSONAL(DELETED_BY("chat.thread"), IN("threads", THREAD), AS_BACKED_UP)})},
    {SAVED_STREAM, .rows = ROWS(
        INTENT_RECORDS,
        {KEYS(SAVED_MESSAGE), PERSONAL(DELETED_BY("saved.set"), IN("saved", SAVED), AS_BACKED_UP)},
        {KEYS(SAVED_FENCE), PERSONAL(PERMANENT, INTERNAL, AS_BACKED_UP)})},
    {DRAFTS_STREAM, .purge = PURGE_CHANGES, .rows = ROWS(
        INTENT_RECORDS,
        {KEYS(DRAFT_SLOT), PERSONAL(DELETED_BY("draft.set"), IN("drafts", JSON), AS_BACKED_UP)},
        {KEYS(DRAFTS_CHANGES), PERSONAL(PERMANENT, INTERNAL, AS_BACKED_UP)})},
    {PHOTO_STREAM, .purge = PURGE_CHANGES, .rows = ROWS(
        INTENT_RECORDS,
        {KEYS(PHOTO_PATH, PHOTO_PART),
         PERSONAL(DELETED_BY("me.photo, org.set"), EXPORTED_AS("an image file"), AS_BACKED_UP)})},
    {DIRECTORY_PEOPLE, .purge = PURGE_DROPS, .rows = ROWS(
        {DIRECTORY_KEYS, OWNER_NAMED_USER, DELETED_BY("me.set"),
         DERIVED, ERASED_WITH("the profile"), DERIVED, ON_RESTORE("it follows the user")})},
    /* This comes last, so that an operator can still find the user after an interrupted erasure.
     * Only an erasure purges it: devices sync from its dropped keys, which also list former logins.
     * The keys have no text, and the store's weekly sweep removes old values (log/store/erased.c).
     */
    {USER_STREAM, .rows = USER_ROWS},
    {0},
};
// clang-format on
