/* log/base/level.h -- which formats may be written.
 *
 * A cluster has a level, in its map: all of its nodes read every format up to it. Everything that
 * has more than one format, on disk, in raft entries and between nodes, is written in the newest
 * one that the level allows, and read in all. So a cluster that runs two builds side by side works,
 * and every node can go back to its earlier build until the level is raised, which an operator does
 * once all nodes run the newer one. */
#ifndef LOG_BASE_LEVEL_H_
#define LOG_BASE_LEVEL_H_

#include <stddef.h>

enum {
    LEVEL_FIRST = 1,  /* Runs of version 2, everything else of version 1. */
    LEVEL_PIECES = 2, /* Between nodes: large items come in pieces, */
    LEVEL_PLACES = 2, /* and each tells how far logs were seen (raft/wire/links_msg.h). */
    LEVEL_TRIM = 2,   /* Transactions may move a stream's first record (struct txn). */
    LEVEL_STAMPS = 2, /* Sets may keep the stamp that an attribute has (struct txn_set). */
    LEVEL_SALTS =
        2, /* Entries bring a seed, from which each record gets a salt (log/stream/entry.h). */
    LEVEL_DIFFERS = 3,       /* TXN_IF_DIFFERS. */
    LEVEL_LISTS = 3,         /* RECORD_LISTED, and queries from STORE_ABOUT on. */
    LEVEL_TOLD = 3,          /* Clients hear the level with the map. */
    LEVEL_RESIZE = 4,        /* Nodes join the map and leave it (raft/wire/identity.h). */
    LEVEL_PLACE = 5,         /* The map tells where replicas are (raft/wire/placement.h). */
    LEVEL_FORGET = 5,        /* Transactions may forget attributes (struct txn). */
    LEVEL_GUESTS = 6,        /* Users may be guests (chatd/db/schema.h). */
    LEVEL_THREAD_READS = 6,  /* Threads have their own read positions. */
    LEVEL_DELETE_ANY = 6,    /* Calls, reactions and pins can be deleted by themselves. */
    LEVEL_RELAY = 7,         /* Nodes relay clients to each other (raft/wire/wire.h). */
    LEVEL_RESCAN = 7,        /* Manifests of version 3 (log/store/erased.c). */
    LEVEL_COPIES = 7,        /* Copied folders are detected (raft/node/seen.h). */
    LEVEL_PING = 7,          /* Nodes measure their round trips (raft/node/timing.h). */
    LEVEL_LONG_PASSKEYS = 7, /* RSA passkeys may exceed 2048 bits (chatd/accounts/cose.h). */
    LEVEL_SLACK_APPS = 7,    /* Webhooks and commands in Slack's format (chatd/bots/). */
    LEVEL_REPLY_DELS = 7,    /* The deletion of a reply names its thread. */
    LEVEL_NORMALIZED = 7,    /* Normalized directory keys and logins (chatd/db/directory.h). */
    LEVEL_ENCRYPTION = 7,    /* End-to-end encrypted chats and their keys (chatd/keys/). */
    LEVEL_DATA_KEYS = 8,     /* Runs and the write-ahead log may be encrypted. */
    LEVEL_COLD = 8,          /* Old records may be stored in a bucket. */
    LEVEL_SCALE = 9,         /* More than 7 nodes or 256 partitions, and maps above 16 KiB. */
    LEVEL_WORKPLACE = 9,     /* Channel settings, second factors and more (chatd/db/schema.h). */
    LEVEL_HOLDS = 10,        /* Legal holds, and revocations of version 2 (admin/backup/). */
    LEVEL_TRUSTED_TIME = 10, /* Nodes send each other that time (raft/node/node_clock.c). */
    LEVEL_ITEMS = 10,        /* STORE_ITEMS. */
    LEVEL_DEPENDENTS = 10,   /* Transactions may have dependents_max. */
    LEVEL_FILTERS = 10,      /* Queries may have latest_only, skip_listed and limit_rows. */
    LEVEL_QUIET_FEEDS = 10,  /* A feed's standby does not count receipts as work. */
    LEVEL_FANOUTS = 10,      /* Unfinished fan-outs are saved (chatd/notify/fanout.h). */
    LEVEL_KEY_EXPIRY = 11,   /* Transactions may have several keys, and may forget producers. */
    LEVEL_RECORD_FEEDS = 11, /* STORE_FEED, and heads with `trimmed`. */
    LEVEL_APPLICATIONS = 11, /* Shared consumers, deleted streams, and further tokens. */
    LEVEL_PACKED = 12,       /* Packed records (log/stream/packed.h). */
    LEVEL_SUPERSEDE = 13,    /* A recovered cluster stops the one that it replaces. */
    LEVEL_VAULT = 13,        /* Sealed documents, such as settings (admin/config/vault.h). */
    LEVEL_JOB_REPORTS = 13,  /* Front-ends and periodic jobs report that they are running. */
    LEVEL_CUT = 13,          /* Backups take a consistent cut (raft/wire/cut.h). */
    LEVEL_OUTBOX = 14,       /* Intents, and their retry queue (chatd/db/outbox/). */
    LEVEL_LIFE_CYCLE = 14,   /* What holds and erasure record about each other. */
    LEVEL_SEEN_RANGES = 14,  /* Seen ranges (chatd/chat/), and TXN_ADVANCE_IF_CURRENT. */
    LEVEL_QUIET_DAYS = 14,   /* Quiet days in notification preferences. */
    LEVEL_MAX = 14,          /* Of this build. */
};

/* The level to write by. level: the cluster's; NULL, as in tests of one disk: the newest. */
static inline unsigned level_of(const unsigned *level)
{
    return level != NULL ? *level : LEVEL_MAX;
}

#endif /* LOG_BASE_LEVEL_H_ */
