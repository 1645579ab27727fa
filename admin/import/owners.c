/* admin/import/owners.c -- see owners.h. */
#include "admin/import/owners.h"

#include <stdio.h>

void owners_note_creator(struct stage *stage, const char *chat, const char *person)
{
    stage_do(stage, "INSERT OR IGNORE INTO candidates VALUES(?, ?, 1, NULL)", "ss", chat, person);
}

void owners_note_departure(struct stage *stage, const char *chat, const char *person, int64_t at_ms)
{
    stage_do(stage,
             "INSERT INTO candidates VALUES(?1, ?2, 0, ?3)"
             " ON CONFLICT DO UPDATE SET left_at = max(coalesce(left_at, 0), ?3)",
             "ssi", chat, person, at_ms);
}

/* Choose an owner for a channel that has no members. Among the users who have not left, prefer one
 * who can log in, then the creator, and then the most recent author. If everyone has left, choose
 * the user who left last. */
static void assign_owner(struct stage *stage, const char *chat, const char *title)
{
    char detail[512];
    sqlite3_stmt *owner = stage_query(
        stage,
        "WITH seen AS (SELECT person, max(creator) creator, max(left_at) left_at, max(at) at FROM"
        "  (SELECT person, creator, left_at, 0 at FROM candidates WHERE chat = ?1 UNION ALL"
        "   SELECT person, 0, NULL, at FROM events WHERE chat = ?1) GROUP BY person)"
        " SELECT key, name FROM seen CROSS JOIN people ON key = person WHERE NOT bot"
        " ORDER BY iif(left_at > at, -left_at, NULL) NULLS FIRST, gone, guest, creator DESC,"
        "  at DESC, key LIMIT 1",
        "s", chat);
    if (!stage_row(stage, owner)) {
        stage_remark(stage, "note", "channels without members, for which no owner was found",
                     title);
        return;
    }
    snprintf(detail, sizeof(detail), "%s (%s)", title, stage_text(owner, 1));
    stage_remark(stage, "note", "channels without members, given to their creator or another user",
                 detail);
    stage_member(stage, chat, stage_text(owner, 0), true);
}

/* Add everyone who wrote in a direct chat as a member. This is safe because nobody is ever removed
 * from a direct chat. The chat is imported as a group, because it may have had another member who
 * never wrote anything. */
static void assign_authors(struct stage *stage, const char *chat)
{
    stage_do(stage, "UPDATE chats SET kind = ? WHERE key = ?", "is", (int64_t)STAGED_PRIVATE, chat);
    sqlite3_stmt *author =
        stage_query(stage, "SELECT DISTINCT person FROM events WHERE chat = ?", "s", chat);
    while (stage_row(stage, author))
        stage_member(stage, chat, stage_text(author, 0), false);
    stage_remark(stage, "note", "direct chats without members, given to their authors", chat);
}

void owners_assign(struct stage *stage)
{
    sqlite3_stmt *chat = stage_query(
        stage,
        "SELECT key, title, file, line FROM chats c"
        " WHERE NOT EXISTS (SELECT 1 FROM members CROSS JOIN people p"
        "  ON p.key = person WHERE chat = c.key AND (NOT bot OR c.kind = ?))"
        " AND (title != '' OR EXISTS (SELECT 1 FROM events WHERE chat = c.key)) ORDER BY rowid",
        "i", (int64_t)STAGED_DIRECT);
    while (stage_row(stage, chat)) {
        stage_place_from(stage, chat, 2);
        if (sql_text(chat, 1).len > 0)
            assign_owner(stage, stage_text(chat, 0), stage_text(chat, 1));
        else
            assign_authors(stage, stage_text(chat, 0));
        stage_do(stage, "UPDATE members SET guessed = 1 WHERE chat = ?", "s", stage_text(chat, 0));
    }
}
