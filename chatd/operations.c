/* chatd/operations.c -- see operations.h. */
#include "chatd/operations.h"

#include <pthread.h>
#include <stdlib.h>

#include "chatd/rpc/dispatch.h"
#include "chatd/rpc/openapi.h"
#include "chatd/sync/features.h"

/* The operation tables, one per op_*.c file. Lookups search them in this order, so the most
 * frequently used come first. reference_test runs their examples in this order too. */
#define OP_TABLES(X)                       \
    X(HELLO_OPS)         /* sync/ */       \
    X(SEND_OPS)          /* messages/ */   \
    X(FOLLOW_OPS)        /* sync/ */       \
    X(HIST_OPS)          /* messages/ */   \
    X(SEEN_OPS)          /* messages/ */   \
    X(NOTE_OPS)          /* sync/ */       \
    X(PRESENCE_OPS)      /* sync/ */       \
    X(FILE_OPS)          /* files/ */      \
    X(FILE_PUT_OPS)      /* files/ */      \
    X(LINK_OPS)          /* previews/ */   \
    X(KEYS_UPLOAD_OPS)   /* keys/ */       \
    X(KEYS_IDENTITY_OPS) /* keys/ */       \
    X(KEYS_SIGN_OPS)     /* keys/ */       \
    X(KEYS_MINE_OPS)     /* keys/ */       \
    X(KEYS_QUERY_OPS)    /* keys/ */       \
    X(KEYS_CLAIM_OPS)    /* keys/ */       \
    X(KEYS_QUEUE_OPS)    /* keys/ */       \
    X(KEYS_BACKUP_OPS)   /* keys/ */       \
    X(CHAT_OPS)          /* groups/ */     \
    X(INFO_OPS)          /* groups/ */     \
    X(CALL_OPS)          /* calls/ */      \
    X(TURN_OPS)          /* calls/ */      \
    X(HOOK_OPS)          /* bots/ */       \
    X(BAN_OPS)           /* groups/ */     \
    X(MEMBERS_OPS)       /* groups/ */     \
    X(ENCRYPT_OPS)       /* groups/ */     \
    X(OWNER_OPS)         /* groups/ */     \
    X(JOIN_OPS)          /* groups/ */     \
    X(COMMAND_OPS)       /* bots/ */       \
    X(ACTION_OPS)        /* bots/ */       \
    X(BOT_OPS)           /* bots/ */       \
    X(THREAD_OPS)        /* messages/ */   \
    X(THREADS_OPS)       /* messages/ */   \
    X(MENTION_OPS)       /* messages/ */   \
    X(PINS_OPS)          /* messages/ */   \
    X(POLL_OPS)          /* polls/ */      \
    X(MINE_OPS)          /* sync/ */       \
    X(INBOX_OPS)         /* sync/ */       \
    X(ACTIVITY_OPS)      /* sync/ */       \
    X(HIST_BATCH_OPS)    /* sync/ */       \
    X(SAVED_OPS)         /* sync/ */       \
    X(DRAFT_OPS)         /* sync/ */       \
    X(TIMER_OPS)         /* timers/ */     \
    X(USERGROUP_OPS)     /* usergroups/ */ \
    X(PREFS_OPS)         /* notify/ */     \
    X(PUSH_OPS)          /* notify/ */     \
    X(PUSH_CHECK_OPS)    /* doctor/ */     \
    X(REPORT_OPS)        /* moderation/ */ \
    X(REPORTS_OPS)       /* moderation/ */ \
    X(SILENCE_OPS)       /* admin/ */      \
    X(ADMIN_USER_OPS)    /* admin/ */      \
    X(USER_COUNT_OPS)    /* admin/ */      \
    X(WELCOME_OPS)       /* admin/ */      \
    X(SETTINGS_OPS)      /* admin/ */      \
    X(OWNED_OPS)         /* admin/ */      \
    X(RETENTION_OPS)     /* admin/ */      \
    X(INTEGRATION_OPS)   /* admin/ */      \
    X(HEALTH_OPS)        /* health/ */     \
    X(PROFILE_OPS)       /* users/ */      \
    X(PHOTO_OPS)         /* users/ */      \
    X(EMOJI_OPS)         /* users/ */      \
    X(ORG_OPS)           /* users/ */      \
    X(BLOCK_OPS)         /* users/ */      \
    X(DIRECTORY_OPS)     /* search/ */     \
    X(SEARCH_OPS)        /* search/ */     \
    X(ARCHIVE_OPS)       /* groups/ */     \
    X(UNDELETE_OPS)      /* groups/ */     \
    X(DIRECT_OPS)        /* accounts/ */   \
    X(DEVICE_OPS)        /* accounts/ */   \
    X(PASSWORD_OPS)      /* accounts/ */   \
    X(PASSKEY_OPS)       /* accounts/ */   \
    X(SESSIONS_OPS)      /* accounts/ */   \
    X(IDENTITY_OPS)      /* admin/ */      \
    X(ERASE_OPS)         /* erasure/ */    \
    X(INVITE_OPS)        /* accounts/ */   \
    X(RESET_OPS)         /* login/ */      \
    X(STREAM_APPEND_OPS) /* streams/ */    \
    X(STREAM_READ_OPS)   /* streams/ */    \
    X(STREAM_FEED_OPS)                     \
    X(STREAM_MANAGE_OPS)                   \
    X(STREAM_DELETE_OPS)

#define DECLARE(table) extern const struct op_row table[];
#define LIST(table) table,
OP_TABLES(DECLARE)
static const struct op_row *const TABLES[] = {OP_TABLES(LIST)};

enum { ROWS_MAX = 256 };

/* All operation tables, concatenated on first use and never changed afterwards. */
static struct {
    pthread_once_t once;
    struct op_row rows[ROWS_MAX];
    const struct op_row *by_name[ROWS_MAX];
    size_t count;
    struct buf announced;
} joined = {.once = PTHREAD_ONCE_INIT};

static int compare_name(const void *name, const void *row)
{
    return strcmp(name, (*(const struct op_row *const *)row)->name);
}

static int compare_rows(const void *a, const void *b)
{
    return compare_name((*(const struct op_row *const *)a)->name, b);
}

static void join_tables(void)
{
    for (size_t i = 0; i < ARRAY_COUNT(TABLES); i++)
        for (const struct op_row *row = TABLES[i]; row->name != NULL; row++) {
            CHECK(joined.count < ROWS_MAX);
            joined.by_name[joined.count] = &joined.rows[joined.count];
            joined.rows[joined.count++] = *row;
        }
    qsort(joined.by_name, joined.count, sizeof(*joined.by_name), compare_rows);
    features_of_operations(joined.rows, joined.count, &joined.announced);
}

const struct op_row *op_rows(size_t *count)
{
    CHECK(pthread_once(&joined.once, join_tables) == 0);
    *count = joined.count;
    return joined.rows;
}

const struct op_row *op_row_find(const char *name)
{
    CHECK(pthread_once(&joined.once, join_tables) == 0);
    const struct op_row *const *found =
        bsearch(name, joined.by_name, joined.count, sizeof(*joined.by_name), compare_name);
    return found != NULL ? *found : NULL;
}

struct slice ops_announced(void)
{
    CHECK(pthread_once(&joined.once, join_tables) == 0);
    return buf_bytes(&joined.announced);
}

void ops_reference(struct buf *out)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    reference_write(out, rows, count);
}

/* The OpenAPI description, generated on first use and never changed afterwards. */
static struct {
    pthread_once_t once;
    struct buf text;
} openapi = {.once = PTHREAD_ONCE_INIT};

static void write_openapi(void)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    openapi_write(&openapi.text, rows, count);
}

struct slice ops_openapi(void)
{
    CHECK(pthread_once(&openapi.once, write_openapi) == 0);
    return buf_bytes(&openapi.text);
}

void ops_line(struct session *session, struct slice line)
{
    dispatch_line(session, line, op_row_find);
}
