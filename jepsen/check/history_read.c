/* jepsen/check/history_read.c -- a history file, back into memory.
 *
 * Each line is recorded again through the calls of history.h. Only process numbers differ then:
 * they are given anew. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/check/history.h"
#include "jepsen/check/line.h"
#include "jepsen/check/map.h"

struct reading {
    struct history *h;
    struct buf entries;
    struct map open; /* Process -> place of its operation, + 1. */
};

/* The entries of *op are borrowed from the reading. */
static bool op_read(struct reading *r, const struct line *line)
{
    struct op op = {0};
    uint64_t place = map_get(&r->open, line->process);
    if (line->outcome == OP_OPEN) {
        op.f = (uint8_t)line->kind;
        if (!line_read(line, r->h, &op, &r->entries)) return false;
        if (op.f == OP_SEND && op.send.entries_count == 0) return false;
        if (place != 0 && r->h->ops[place - 1].outcome == OP_OPEN) return false;
        history_invoke(r->h, &op);
        map_put(&r->open, line->process, (uint64_t)op.place + 1);
        return true;
    }
    if (place == 0) return false;
    op = r->h->ops[place - 1];
    if (op.outcome != OP_OPEN || op.f != line->kind || line->time_ns < op.invoked_ns) return false;
    if (!line_read(line, r->h, &op, &r->entries)) return false;
    op.outcome = (uint8_t)line->outcome;
    op.done_ns = line->time_ns;
    history_done(r->h, &op);
    return true;
}

static bool item_read(struct reading *r, const struct line *line)
{
    union {
        struct push push;
        struct fault fault;
        struct final final;
        struct membership membership;
        struct replica replica;
        struct presence presence;
        struct listing listing;
        struct trouble trouble;
        struct health health;
        struct stall stall;
        struct about about;
    } item;
    memset(&item, 0, sizeof(item));
    if (!line_read(line, r->h, &item, &r->entries)) return false;
    switch (line->kind) {
        case LINE_PUSH:
            history_push(r->h, &item.push);
            break;
        case LINE_FAULT:
            history_fault(r->h, &item.fault);
            break;
        case LINE_FINAL:
            history_final(r->h, &item.final);
            break;
        case LINE_MEMBERSHIP:
            history_membership(r->h, &item.membership);
            break;
        case LINE_REPLICA:
            history_replica(r->h, &item.replica);
            break;
        case LINE_PRESENCE:
            history_presence(r->h, &item.presence);
            break;
        case LINE_LISTING:
            history_listing(r->h, &item.listing);
            break;
        case LINE_TROUBLE:
            history_trouble(r->h, &item.trouble);
            break;
        case LINE_HEALTH:
            history_health(r->h, &item.health);
            break;
        case LINE_STALL:
            history_stall(r->h, &item.stall);
            break;
        default:
            history_about(r->h, history_text(r->h, item.about.key),
                          history_text(r->h, item.about.value));
    }
    return true;
}

static int file_read(struct reading *r, FILE *file, uint64_t *number)
{
    char *text = NULL;
    size_t room = 0;
    ssize_t len;
    int err = 0;
    while (err == 0 && (len = getline(&text, &room, file)) > 0) {
        struct line line;
        if (text[len - 1] != '\n') break; /* The run was cut while this was written. */
        ++*number;
        if (len == 1) continue;
        if (!line_parse((struct slice){text, (size_t)len}, &line))
            err = ERR_CORRUPT;
        else if (line.kind >= 0 && !(line.kind < OP_F_COUNT ? op_read : item_read)(r, &line))
            err = ERR_CORRUPT;
    }
    if (err == 0 && ferror(file)) err = ERR_IO;
    free(text);
    return err;
}

int history_read(const char *path, struct history **out, uint64_t *line)
{
    struct reading r = {0};
    *line = 0;
    FILE *file = fopen(path, "re");
    if (file == NULL) return err_from_errno(errno);
    int err = history_create(NULL, &r.h);
    CHECK(err == 0);
    err = file_read(&r, file, line);
    (void)fclose(file);
    map_free(&r.open);
    buf_free(&r.entries);
    if (err == 0)
        *out = r.h;
    else
        (void)history_close(r.h);
    return err;
}
