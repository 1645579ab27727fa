/* raft/program/list.h -- a circular, doubly linked list whose links are embedded in its items.
 *
 * One list can be spliced onto another in constant time, so many items can be queued at once.
 * Borrows: the links, while they are in a list. Thread: any, one at a time. Errors: none. */
#ifndef RAFT_PROGRAM_LIST_H_
#define RAFT_PROGRAM_LIST_H_

#include <stdbool.h>

/* The head of a list, or the link of an item. Neither may move in memory. */
struct list {
    struct list *next, *prev;
};

/* Make an empty list, or a link that is in no list. */
static inline void list_init(struct list *list)
{
    list->next = list->prev = list;
}

static inline bool list_empty(const struct list *list)
{
    return list->next == list;
}

/* Does nothing if the link is in no list. */
static inline void list_remove(struct list *link)
{
    link->prev->next = link->next;
    link->next->prev = link->prev;
    list_init(link);
}

/* Move the link to the end of the list, from wherever it was. */
static inline void list_append(struct list *list, struct list *link)
{
    list_remove(link);
    *link = (struct list){list, list->prev};
    link->prev->next = list->prev = link;
}

/* Move all items of `from` to the end of the list. */
static inline void list_splice(struct list *list, struct list *from)
{
    if (list_empty(from)) return;
    from->next->prev = list->prev;
    list->prev->next = from->next;
    from->prev->next = list;
    list->prev = from->prev;
    list_init(from);
}

#endif /* RAFT_PROGRAM_LIST_H_ */
