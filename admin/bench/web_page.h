/* admin/bench/web_page.h -- simulates one user's web client for the benchmarks. A `struct page`
 * sends the same requests as chatd/js/client.js, and checks that the events of its open chats
 * arrive exactly once and in order.
 *
 * The benchmark opens the connection in page->as, and passes each received line to page_receive.
 * Borrows: its chats and handlers. Thread: single-threaded.
 * Tests:   bench_traffic_test compares the requests with those of the real client. */
#ifndef ADMIN_BENCH_WEB_PAGE_H_
#define ADMIN_BENCH_WEB_PAGE_H_

#include "admin/bench/load_clients.h"

enum { PAGE_WATCHED_MAX = 400 }; /* The most users whose presence the web client watches. */

/* The actions that a user waits for. An action is done when all its requests have been answered. */
enum page_action {
    PAGE_LOAD, /* Loading the chat list. It starts when the response to `hello` arrives. */
    PAGE_WRITE,
    PAGE_READ,
    PAGE_OPEN,
    PAGE_VIEW_PROFILE,
    PAGE_REACT,
    PAGE_ACTIONS
};

struct page_chat {
    uint64_t head; /* The chat's last seq, as reported by the inbox. */
    /* If empty, this slot is free for the next new chat that appears in the inbox. */
    char id[CHAT_BYTES_MAX + 1];
    uint64_t n; /* The number `n` of the user's last `send` request in this chat. */
    /* The seqs of the last event and the last message received while the chat is open. */
    uint64_t seen, message;
    bool open;
    bool listed, large; /* These and the following fields are private. */
    /* The seqs of the user's latest delivery and read receipts, even if not sent yet. */
    uint64_t recv, read;
    bool recv_unsent, read_unsent;
    bool read_awaited; /* A PAGE_READ action is waiting for the unsent read receipt. */
    bool resumed;      /* The user has reconnected, and has sent nothing to this chat since. */
};

struct page;
struct page_handlers {
    void (*done)(struct page *page, enum page_action action);
    void (*failed)(struct page *page, struct slice why);
    /* Called for each event from another user in an open chat. `due_us` is the time that the sender
     * passed to page_write, or 0. */
    void (*event)(struct page *page, struct page_chat *chat, uint64_t due_us);
};

struct page {
    struct crowd_user as;
    struct page_chat *chats;
    unsigned chats_count;
    size_t listed_count; /* How many chats the inbox returned in the last PAGE_LOAD. */
    const struct page_handlers *handlers; /* This and the following fields are private. */
    /* The number of pending requests for each action. The last element counts background
     * requests. */
    unsigned waiting[PAGE_ACTIONS + 1];
    unsigned requests_count, features;
    struct env_timer marks;
    struct page_watch {
        uint16_t user, chat;
    } watched[PAGE_WATCHED_MAX];
    unsigned watched_count;
};

/* Initialize a page. The caller must first zero `page` and `chats`, and call crowd_name on
 * page->as. */
void page_init(struct page *page, const struct page_handlers *handlers, struct page_chat *chats,
               unsigned chats_count);
void page_close(struct page *page); /* After this, page_receive ignores its input. */

void page_receive(struct page *page, struct slice line);
/* Call this when the connection is lost. The next `hello` then resumes the open chats. */
void page_disconnected(struct page *page);
bool page_is_busy(const struct page *page); /* Whether a request or a receipt is pending. */

/* Each of these functions starts the `enum page_action` of the same name. */
void page_load(struct page *page); /* Loading starts automatically, so call this only to retry. */
void page_open(struct page *page, struct page_chat *chat);
void page_write(struct page *page, struct page_chat *chat, uint64_t due_us);
void page_react(struct page *page, struct page_chat *chat);  /* React to the last message. */
void page_view_profile(struct page *page, const char *user); /* View a user's profile. */
/* Mark an open chat as read, and start a PAGE_READ action. Returns false if no action was started,
 * because nothing was unread or an earlier PAGE_READ is still in progress. */
bool page_mark_read(struct page *page, struct page_chat *chat);

/* Send a typing notification, which gets no response. */
void page_typing(struct page *page, const struct page_chat *chat);

#endif /* ADMIN_BENCH_WEB_PAGE_H_ */
