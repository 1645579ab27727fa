/* raft/wire/links_msg.h -- what travels on the links between nodes, below the items.
 *
 * Who connects says HELLO, and waits for WELCOME, REFUSED or, when a later incarnation took its
 * place, REPLACED; then it sends ITEMS, and hears ALIVE at once, and again now and then. Nothing
 * else comes back on a link: answers go on the link of the other direction.
 * A node that is not in the map of the one that it connects to gets MAP, that
 * map as JSON (raft/wire/identity.h), and answers with its own; then the connection ends.
 *
 * Owns: nothing; decoded slices borrow from the frame's body. Thread: any.
 * Errors: ERR_CORRUPT for bytes that are no such message; ERR_VERSION for another magic or version.
 *         What follows the fields known here belongs to newer builds.
 * Format: bodies of frames (raft/wire/frame.h) whose kind is an enum link_frame. */
#ifndef RAFT_WIRE_LINKS_MSG_H_
#define RAFT_WIRE_LINKS_MSG_H_

#include "raft/wire/frame.h"

enum link_frame {
    LINK_HELLO = 1,
    LINK_WELCOME,
    LINK_REFUSED,
    LINK_ITEMS,
    LINK_ALIVE,
    LINK_REPLACED,
    LINK_MAP,
    LINK_RELAY
};

enum {
    LINK_MAGIC = 0x6b6e4c50,           /* "PLnk", little endian. */
    LINK_VERSION = 2,                  /* Of HELLO. */
    LINK_REASON_BYTES_MAX = 256,       /* Words of a refusal. */
    LINK_ITEM_HEAD_BYTES = 1 + 4,      /* u8 kind, u32 bytes. */
    LINK_ITEM_BYTES_MAX = 2560 * 1024, /* One entry of 1 MiB, or a manifest, and heads. */
    /* Items may come in pieces, with others between them: of kind
     * LINK_ITEM_PIECE all but the last one, whose kind is the item's | LINK_ITEM_LAST. */
    LINK_ITEM_PIECE = 0xff,
    LINK_ITEM_LAST = 0x80, /* Items have kinds below it. */
    LINK_PIECE_BYTES = 32 * 1024,
    LINK_HELLO_BODY_MAX = 512, /* Before a peer said who it is, no more is read. */
};

/* Two connections each way: bulk never delays a heartbeat. */
enum link_class { LINK_MESSAGES, LINK_BULK, LINK_CLASSES };

/* Items on the bulk link: how rows come from another node's disk (raft/node/install.h). Programs
 * ask for them in the same way, in WIRE_ROWS. */
enum install_item {
    INSTALL_OPEN = 1,
    INSTALL_OPENED,
    INSTALL_READ,
    INSTALL_DATA,
    INSTALL_REFUSED,
    INSTALL_OPEN_PINNED, /* Like OPEN, for a program's pin (raft/wire/cut.h). */
};

enum {
    INSTALL_CHUNK_BYTES = 256 * 1024, /* What a READ returns, except at the end. */
    INSTALL_READS_MAX = 32,           /* Open READs of one delta. */
};

/* Programs that are no node have names above all raft ids. `client`: as in its hello. */
static inline uint64_t install_program(uint64_t client)
{
    return client | (uint64_t)1 << 63;
}
static inline bool install_is_program(uint64_t id)
{
    return id >> 63 != 0;
}

struct link_hello {
    uint64_t cluster;
    uint64_t from; /* Raft id of who connects. */
    uint8_t to;    /* Node number of whom it wants. */
    enum link_class class;
    uint64_t boot;      /* The batch that its log goes on with: never falls. */
    uint64_t start;     /* Drawn at each start: tells two of equal boot apart. */
    uint32_t count;     /* Grows with every connection of that start. */
    uint16_t level;     /* What `from` needs of its peers (identity_level_needed). */
    uint16_t level_max; /* The highest that its build knows. */
    bool met;           /* It takes part already. */
};
void link_hello_encode(const struct link_hello *m, struct buf *out);
MUST_CHECK int link_hello_decode(struct slice body, struct link_hello *m);

/* In place of HELLO: the rest of this connection is a client's, in both
 * directions (WIRE_RELAY in raft/wire/wire.h). */
struct link_relay {
    uint64_t cluster, from, start; /* The relaying node's, as in its HELLO. */
    uint8_t to;
    uint8_t role;        /* enum cert_role of the client's certificate; CERT_NONE: it has none. */
    struct slice client; /* The client's address, for people. Cut to LINK_CLIENT_BYTES_MAX. */
    struct slice hello;  /* The body of the client's HELLO. */
};
enum { LINK_CLIENT_BYTES_MAX = 63 };
void link_relay_encode(const struct link_relay *m, struct buf *out);
MUST_CHECK int link_relay_decode(struct slice body, struct link_relay *m);

/* Also the body of REPLACED. */
struct link_welcome {
    uint64_t from; /* Raft id of who was connected to; REPLACED: that counts in place of ours. */
};
void link_welcome_encode(const struct link_welcome *m, struct buf *out);
MUST_CHECK int link_welcome_decode(struct slice body, struct link_welcome *m);

/* What the node that takes a connection says of itself: right behind WELCOME, then with each ALIVE.
 */
struct link_alive {
    uint16_t level;       /* The highest that its build knows (log/base/level.h). */
    uint64_t boot, start; /* As in its own HELLO. */
    bool taken;           /* It knows who connected, and listens. */
};
void link_alive_encode(const struct link_alive *m, struct buf *out);
MUST_CHECK int link_alive_decode(struct slice body, struct link_alive *m);

/* The cluster that has superseded the refused node's (raft/node/node_fence.c). */
struct link_successor {
    uint64_t cluster; /* 0 if there is none. */
    bool forwarded;   /* The sender is another node of the superseded cluster. */
};

struct link_refused {
    struct slice reason; /* For people; at most LINK_REASON_BYTES_MAX. Decoded: borrowed. */
    batch_t beyond;      /* Not 0: who is refused has forgotten, its log was seen at this batch. */
    struct link_successor successor;
};
void link_refused_encode(const struct link_refused *m, struct buf *out);
MUST_CHECK int link_refused_decode(struct slice body, struct link_refused *m);

/* The one item that links send themselves: how far logs were seen
 * (raft/node/seen.h). Rows of u64 raft id, u64 start, u64 batch. */
enum { LINK_ITEM_PLACES = 0x7f, LINK_PLACE_BYTES = 3 * 8 };

/* What every ITEMS frame says of its sender. */
struct link_state {
    int64_t wall_ms; /* Its clock when the frame was made. */
    uint8_t flags;   /* LINK_STATE_*. */
};
enum {
    LINK_STATE_LOW = 1,     /* Its disk is nearly full. */
    LINK_STATE_STALLED = 2, /* Its disk does not answer. */
    LINK_STATES_UNWRITABLE = LINK_STATE_LOW | LINK_STATE_STALLED,
    /* It takes entries, but would be a slow leader. */
    LINK_STATE_SLOW = 4,   /* A recent sync took long. */
    LINK_STATE_BEHIND = 8, /* A replica has yet to apply much of its log. */
    /* What is left of its disk is kept for chat, and then for deletions. It is healthy otherwise.
     */
    LINK_STATE_SCARCE = 16,
    LINK_STATE_TIGHT = 32,
    LINK_STATES_BUDGET = LINK_STATE_SCARCE | LINK_STATE_TIGHT,
};

void link_items_begin(const struct link_state *state, struct buf *out); /* Items follow. */
/* Opens an ITEMS body; then link_item_next until it is false. */
MUST_CHECK int link_items_open(struct slice body, struct link_state *state, struct reader *r);
/* The next item; false at the end, or when damaged (r->failed tells). */
MUST_CHECK bool link_item_next(struct reader *r, uint8_t *kind, struct slice *bytes);

#endif /* RAFT_WIRE_LINKS_MSG_H_ */
