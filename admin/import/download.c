/* admin/import/download.c -- see download.h.
 *
 * Each of SLOTS slots works on one download, through its redirects and retries. The callbacks only
 * write bytes and set flags. Everything else happens in `run_slots`, because a query of the staging
 * database can itself run the event loop. */
#include "admin/import/download.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/size_text.h"
#include "admin/config/defaults.h"
#include "chatd/net/outgoing.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"
#include "raft/http/url.h"
#include "raft/program/small_file.h"

enum {
    SLOTS = 16,
    REDIRECTS_MAX = 8,
    RETRIES_MAX = 3, /* After a server or network error. The pause doubles from RETRY_MS. */
    RETRY_MS = 500,
    THROTTLES_MAX = 20, /* Stop after this many pauses for status 429 without progress. */
    PAUSE_MS_MAX = 15 * 60 * 1000, /* Stop if Retry-After asks for more. */
    OUTAGES_MAX = 2 * SLOTS,    /* Give up after this many downloads in a row without an answer. */
    TIMEOUT_MS = 5 * 60 * 1000, /* For a request, plus a millisecond per SLOWEST_BYTES_PER_MS. */
    SLOWEST_BYTES_PER_MS = 50,
    FILE_BYTES_LIMIT = 1100 << 20, /* Slack's limit is 1 GB. */
    OTHER_BYTES_LIMIT = 16 << 20,
    TICK_MS = 100,
    REASONS_SHOWN_MAX = 5,
};

#define EMOJI_LIST_URL "https://slack.com/api/emoji.list"
#define LOGIN_PAGE "Slack answered with a login page"
#define NOT_FOUND "Slack no longer has them"

struct slot {
    enum { SLOT_FREE, SLOT_WAITING, SLOT_SENT, SLOT_ANSWERED } state;
    struct downloader *downloader;
    struct outgoing_request request;
    struct buf path, name, url, redirect; /* All NUL-terminated. */
    enum download_kind kind;
    uint64_t size;     /* According to the archive, or 0. */
    uint64_t received; /* Belongs to the transfer's thread while SLOT_SENT, as does write_errno. */
    int write_errno;
    int fd;
    char partial[16]; /* The name of that file. */
    unsigned redirects_count, retries_count;
    uint64_t due_ms;
};

struct downloader {
    struct import *import;
    struct outgoing *outgoing;
    struct egress *egress;
    const char *authorized[2]; /* The headers with the token. */
    int folder_fd;
    int rv;                   /* An exit code, which stops all downloads. */
    bool answered;            /* A slot has become SLOT_ANSWERED. */
    uint64_t paused_until_ms; /* Slack's rate limits apply to all requests together. */
    unsigned file_outages_count, image_outages_count, throttles_count;
    char failed_host[URL_HOST_BYTES]; /* No more images are requested from it. */
    uint64_t done_count, total_count, done_bytes;
    struct slot slots[SLOTS];
};

int download_read_token(struct import *import, const char *path)
{
    char *token = import->slack_token;
    struct slice text = slice_str(getenv(SLACK_TOKEN_VARIABLE) ?: "");
    /* The path is not printed, in case it is the token itself. */
    if (path[0] != '\0' && !small_file_secret(path, token, sizeof(import->slack_token), &text))
        return cli_fail(EXIT_USAGE, "cannot read the file in --slack-token-file: %s",
                        strerror(errno));
    bool valid = text.len < sizeof(import->slack_token) && (text.len > 0 || path[0] == '\0');
    for (size_t i = 0; valid && i < text.len; i++)
        valid = ((const char *)text.data)[i] > ' ';
    if (!valid)
        return cli_fail(EXIT_USAGE, "%s must hold only a Slack token, such as xoxp-...",
                        path[0] != '\0' ? "the file in --slack-token-file" : SLACK_TOKEN_VARIABLE);
    memmove(token, text.data, text.len);
    token[text.len] = '\0';
    return 0;
}

/* ---- one download ---- */

static const char *text_of(const struct buf *text)
{
    return (const char *)text->data;
}

static uint64_t now_ms(const struct downloader *downloader)
{
    return env_now_ms(downloader->import->link->env);
}

/* An archive's URLs get the token only on Slack's file servers. On Slack's other hosts, they could
 * call any method of the API with it. */
static bool gets_token(const struct slot *slot)
{
    char host[URL_HOST_BYTES];
    const char *url = text_of(&slot->url);
    if (slot->kind == DOWNLOAD_EMOJI_LIST) return strcmp(url, EMOJI_LIST_URL) == 0;
    return url_host(url, "https", host) &&
           (strcmp(host, "files.slack.com") == 0 || strcmp(host, "files-origin.slack.com") == 0);
}

static bool is_login_url(const char *url)
{
    char host[URL_HOST_BYTES];
    return url_host(url, "http", host) && source_is_slack_host(slice_str(host)) &&
           strstr(url, "?redir=") != nullptr;
}

/* Slack sends a canvas as HTML whose root element has this class. */
static bool is_canvas(const struct slot *slot)
{
    char start[1024] = {0};
    return slot->kind == DOWNLOAD_CANVAS && pread(slot->fd, start, sizeof(start) - 1, 0) > 0 &&
           strstr(start, "quip-canvas-content") != nullptr;
}

/* Slack can send its login page with status 200. A file that is itself a web page has the size that
 * the archive states. A canvas does not. */
static bool is_login_page(const struct slot *slot)
{
    return slice_starts_nocase(slice_str(slot->request.type), "text/html") &&
           slot->received != slot->size && !is_canvas(slot);
}

static bool write_body(struct outgoing_request *request, struct slice bytes)
{
    struct slot *slot = CONTAINER_OF(request, struct slot, request);
    slot->received += bytes.len;
    if (slot->received > (slot->kind <= DOWNLOAD_CANVAS ? FILE_BYTES_LIMIT : OTHER_BYTES_LIMIT))
        return false;
    for (ssize_t written; bytes.len > 0; bytes = slice_from(bytes, (size_t)written)) {
        written = write(slot->fd, bytes.data, bytes.len);
        if (written >= 0) continue;
        slot->write_errno = errno;
        return false;
    }
    return true;
}

static void request_done(struct outgoing_request *request)
{
    struct slot *slot = CONTAINER_OF(request, struct slot, request);
    buf_free(&request->answer);
    slot->state = SLOT_ANSWERED;
    slot->downloader->answered = true;
}

static int folder_failed(const struct import *import, int code)
{
    return cli_fail(EXIT_FAILED,
                    "cannot download to %s: %s. Nothing was imported; choose a folder with "
                    "--files, or add --no-download",
                    import->folder,
                    code == EWOULDBLOCK ? "another import is doing so" : strerror(code));
}

/* `why` is the reason for a failure, or NULL. */
static void finish(struct slot *slot, const char *why)
{
    struct downloader *downloader = slot->downloader;
    struct import *import = downloader->import;
    slot->state = SLOT_FREE;
    downloader->done_count++;
    downloader->throttles_count = 0;
    if (why != nullptr) {
        stage_do(&import->stage, "UPDATE downloads SET why = ? WHERE path = ?", "ss", why,
                 text_of(&slot->path));
    } else if (fdatasync(slot->fd) != 0 ||
               renameat(downloader->folder_fd, slot->partial, downloader->folder_fd,
                        text_of(&slot->name)) != 0) {
        downloader->rv = folder_failed(import, errno);
    } else {
        downloader->done_bytes += slot->received;
        stage_do(&import->stage,
                 "INSERT OR REPLACE INTO entries(path, place, disk) VALUES(?, -1, ? || '/' || ?)",
                 "sss", text_of(&slot->path), import->folder, text_of(&slot->name));
    }
}

/* Slack reports errors with status 200. They must not replace the list of an earlier run. */
static void finish_emoji_list(struct slot *slot)
{
    json_t *list = lseek(slot->fd, 0, SEEK_SET) == 0 ? json_loadfd(slot->fd, 0, nullptr) : nullptr;
    const char *error = json_member_text(list, "error");
    if (error[0] == '\0') error = "the response is not valid";
    finish(slot, json_is_true(json_object_get(list, "ok")) ? nullptr : error);
    json_decref(list);
}

static void send_request(struct slot *slot)
{
    struct downloader *downloader = slot->downloader;
    char host[URL_HOST_BYTES];
    if (slot->kind == DOWNLOAD_IMAGE && url_host(text_of(&slot->url), "https", host) &&
        strcmp(host, downloader->failed_host) == 0) {
        finish(slot, "their server keeps failing");
        return;
    }
    if (slot->fd >= 0) close(slot->fd);
    (void)unlinkat(downloader->folder_fd, slot->partial, 0);
    slot->fd =
        openat(downloader->folder_fd, slot->partial, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (slot->fd < 0) {
        downloader->rv = folder_failed(downloader->import, errno);
        return;
    }
    uint64_t size = slot->size < FILE_BYTES_LIMIT ? slot->size : FILE_BYTES_LIMIT;
    slot->received = slot->redirect.len = 0;
    slot->request =
        (struct outgoing_request){.reach = downloader->egress,
                                  .url = text_of(&slot->url),
                                  .headers = gets_token(slot) ? downloader->authorized : nullptr,
                                  .limit_ms = (uint32_t)(TIMEOUT_MS + size / SLOWEST_BYTES_PER_MS),
                                  .on_body = write_body,
                                  .done = request_done,
                                  .redirect_url = &slot->redirect};
    slot->state = SLOT_SENT;
    if (outgoing_submit(downloader->outgoing, &slot->request) != 0)
        finish(slot, "the URL is not valid");
}

static void pause_all(struct downloader *downloader, uint64_t pause_ms)
{
    uint64_t until_ms = now_ms(downloader) + pause_ms;
    if (downloader->paused_until_ms < until_ms) downloader->paused_until_ms = until_ms;
    if (pause_ms > PAUSE_MS_MAX || downloader->throttles_count > THROTTLES_MAX)
        downloader->rv = cli_fail(EXIT_FAILED,
                                  "Slack's rate limit allows no downloads. Nothing was imported; "
                                  "run the command again in %" PRIu64 " minute%s",
                                  PLURAL(pause_ms / 60000 + 1));
}

static unsigned *outages_of(struct slot *slot)
{
    return slot->kind == DOWNLOAD_IMAGE ? &slot->downloader->image_outages_count
                                        : &slot->downloader->file_outages_count;
}

/* Images never stop the import. If their host is unavailable, its other images are skipped. */
static void handle_error(struct slot *slot)
{
    struct downloader *downloader = slot->downloader;
    const struct outgoing_request *request = &slot->request;
    char why[OUTGOING_WHY_BYTES];
    int status = request->status;
    bool image = slot->kind == DOWNLOAD_IMAGE;
    bool outage = status < 0 || status >= 500 || status == 408 || status == 429;
    bool hopeless = image && request->retry_after_ms > PAUSE_MS_MAX;
    if (status == 429 && !image) {
        downloader->throttles_count += now_ms(downloader) >= downloader->paused_until_ms;
        pause_all(downloader,
                  request->retry_after_ms ?: downloader->throttles_count * UINT64_C(1000));
        return;
    }
    if (outage && !hopeless && !request->unconnected && slot->retries_count < RETRIES_MAX) {
        slot->due_ms = now_ms(downloader) + ((uint64_t)RETRY_MS << slot->retries_count++);
        pause_all(downloader, request->retry_after_ms);
        return;
    }
    snprintf(why, sizeof(why), "HTTP status %d", status);
    finish(slot, status < 0 ? request->why : status == 404 || status == 410 ? NOT_FOUND : why);
    if (!outage || (++*outages_of(slot) < OUTAGES_MAX && !hopeless)) return;
    *outages_of(slot) = 0;
    if (!image)
        downloader->rv = cli_fail(EXIT_FAILED,
                                  "the downloads keep failing: %s. Nothing was imported; run the "
                                  "command again to resume, or add --no-download",
                                  status < 0 ? request->why : why);
    else if (!url_host(text_of(&slot->url), "https", downloader->failed_host))
        downloader->failed_host[0] = '\0';
}

static void handle_response(struct slot *slot)
{
    const struct outgoing_request *request = &slot->request;
    slot->state = SLOT_WAITING;
    if (request->status > 0 && request->status < 408) *outages_of(slot) = 0;
    if (slot->write_errno != 0)
        slot->downloader->rv = folder_failed(slot->downloader->import, slot->write_errno);
    else if (request->status == 200 && slot->kind == DOWNLOAD_EMOJI_LIST && !request->truncated)
        finish_emoji_list(slot);
    else if (request->status == 200)
        finish(slot, request->truncated    ? "the response is too large"
                     : is_login_page(slot) ? LOGIN_PAGE
                                           : nullptr);
    else if (request->status / 100 != 3 || slot->redirect.len == 0)
        handle_error(slot);
    else if (is_login_url(text_of(&slot->redirect)))
        finish(slot, LOGIN_PAGE);
    else if (slot->redirects_count++ == REDIRECTS_MAX ||
             !url_follow(&slot->url, slice_str(text_of(&slot->redirect))))
        finish(slot, "the redirects lead nowhere");
}

/* ---- all downloads ---- */

enum { PATH, URL, KIND, SIZE };
/* A download is unnecessary if only erased users have it. */
#define MISSING                                                                    \
    " FROM downloads WHERE why IS NULL AND path NOT IN (SELECT path FROM entries)" \
    " AND NOT EXISTS (SELECT 1 FROM people WHERE key = person AND id IN erased)"

static void set_text(struct buf *buf, const char *text)
{
    buf_keep(buf, (struct slice){text, strlen(text) + 1});
}

static void start(struct slot *slot, sqlite3_stmt *row)
{
    const char *path = stage_text(row, PATH), *slash = strrchr(path, '/');
    set_text(&slot->path, path);
    set_text(&slot->name, slash != nullptr ? slash + 1 : path);
    slot->kind = (enum download_kind)sqlite3_column_int(row, KIND);
    slot->size = (uint64_t)sqlite3_column_int64(row, SIZE);
    slot->redirects_count = slot->retries_count = 0;
    slot->due_ms = slot->url.len = 0;
    slot->state = SLOT_WAITING;
    if (!url_follow(&slot->url, sql_text(row, URL))) finish(slot, "the URL is not valid");
}

static void run_slots(struct downloader *downloader, sqlite3_stmt *row)
{
    struct stage *stage = &downloader->import->stage;
    for (bool more = true, busy = true; busy && downloader->rv == 0;) {
        busy = downloader->answered = false;
        for (size_t i = 0; i < SLOTS && downloader->rv == 0; i++)
            if (downloader->slots[i].state == SLOT_ANSWERED) handle_response(&downloader->slots[i]);
        for (size_t i = 0; i < SLOTS && downloader->rv == 0; i++) {
            struct slot *slot = &downloader->slots[i];
            while (slot->state == SLOT_FREE && more && (more = stage_row(stage, row)))
                start(slot, row);
            if (slot->state == SLOT_WAITING && now_ms(downloader) >= slot->due_ms &&
                now_ms(downloader) >= downloader->paused_until_ms)
                send_request(slot);
            busy |= more || slot->state != SLOT_FREE;
        }
        output_progress("downloading: %" PRIu64 " of %" PRIu64 " (%s)%s", downloader->done_count,
                        downloader->total_count, SIZE_TEXT(downloader->done_bytes),
                        now_ms(downloader) < downloader->paused_until_ms
                            ? ", waiting for Slack's rate limit"
                            : "");
        if (busy) (void)cli_run(downloader->import->link, &downloader->answered, TICK_MS);
    }
    (void)sqlite3_reset(row);
}

/* Download the `count` rows of a query. */
static int download_rows(struct import *import, sqlite3_stmt *rows, uint64_t count)
{
    struct task *task = import->task;
    if (mkdir(import->folder, 0700) != 0 && errno != EEXIST) return folder_failed(import, errno);
    struct downloader *downloader = task_alloc(task, sizeof(*downloader));
    *downloader =
        (struct downloader){.import = import,
                            .outgoing = outgoing_create(task->env),
                            .egress = default_user_egress(task),
                            .folder_fd = open(import->folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC),
                            .total_count = count};
    if (downloader->folder_fd < 0 || flock(downloader->folder_fd, LOCK_EX | LOCK_NB) != 0)
        downloader->rv = folder_failed(import, errno);
    if (import->slack_token[0] != '\0')
        downloader->authorized[0] =
            task_format(task, "Authorization: Bearer %s", import->slack_token).data;
    for (unsigned i = 0; i < SLOTS; i++) {
        downloader->slots[i] = (struct slot){.downloader = downloader, .fd = -1};
        snprintf(downloader->slots[i].partial, sizeof(downloader->slots[i].partial), ".partial-%u",
                 i);
    }
    run_slots(downloader, rows);
    outgoing_destroy(downloader->outgoing);
    for (struct slot *slot = downloader->slots; slot < downloader->slots + SLOTS; slot++) {
        if (slot->fd >= 0) close(slot->fd);
        if (slot->fd >= 0) (void)unlinkat(downloader->folder_fd, slot->partial, 0);
        buf_free(&slot->path);
        buf_free(&slot->name);
        buf_free(&slot->url);
        buf_free(&slot->redirect);
    }
    if (downloader->folder_fd >= 0) close(downloader->folder_fd);
    return downloader->rv;
}

int download_emoji_list(struct import *import)
{
    stage_download(&import->stage, &(struct staged_download){DOWNLOAD_EMOJI_LIST, EMOJI_LIST_PATH,
                                                             .url = EMOJI_LIST_URL});
    sqlite3_stmt *row =
        stage_query(&import->stage, "SELECT path, url, kind, size FROM downloads WHERE path = ?",
                    "s", EMOJI_LIST_PATH);
    return download_rows(import, row, 1);
}

static int check_attachments(struct import *import)
{
    struct buf *reasons = task_buf(import->task);
    sqlite3_stmt *row =
        stage_query(&import->stage,
                    "SELECT why, count(*), substr(min(path), length(?1) + 1)"
                    " FROM downloads WHERE kind <= ?2 AND why != '" NOT_FOUND
                    "' GROUP BY 1 ORDER BY 2 DESC LIMIT ?3",
                    "sii", SLACK_FILE_BY_ID, (int64_t)DOWNLOAD_CANVAS, (int64_t)REASONS_SHOWN_MAX);
    while (stage_row(&import->stage, row))
        buf_printf(reasons, "%s%s (%s, such as %s)", reasons->len > 0 ? "; " : "",
                   stage_text(row, 0), stage_text(row, 1), stage_text(row, 2));
    if (reasons->len == 0) return 0;
    return cli_fail(EXIT_FAILED,
                    "nothing was imported, because files could not be downloaded: %.*s. Run the "
                    "command again to retry them, with --slack-token-file if they need a login. To "
                    "import without them, add --no-download",
                    (int)reasons->len, text_of(reasons));
}

int download_missing(struct import *import)
{
    struct stage *stage = &import->stage;
    sqlite3_stmt *row = stage_query(stage, "SELECT count(*), total(size)" MISSING, "");
    uint64_t count = (uint64_t)stage_number(stage, row);
    if (count == 0) return 0;
    output_note("parley: %s %" PRIu64 " file%s (%s) to %s\n",
                import->dry_run ? "would download" : "downloading", PLURAL(count),
                SIZE_TEXT((uint64_t)sqlite3_column_int64(row, 1)), import->folder);
    if (import->dry_run) {
        stage_do(stage, "UPDATE downloads SET why = 'this is a dry run'", "");
        return 0;
    }
    row = stage_query(stage, "SELECT path, url, kind, size" MISSING " ORDER BY rowid", "");
    int rv = download_rows(import, row, count);
    return rv != 0 ? rv : check_attachments(import);
}
