/* chatd/bots/github.c -- see github.h. */
#include "chatd/bots/github.h"

#include <openssl/crypto.h>
#include <stdio.h>

#include "chatd/bots/payload.h"
#include "chatd/proto/json.h"
#include "chatd/proto/secret.h"
#include "chatd/slack/document.h"
#include "chatd/slack/markdown.h"

enum { COMMITS_SHOWN_MAX = 5, LABEL_BYTES_MAX = 256, URL_BYTES_MAX = 500 };

struct event {
    const json_t *payload;
    bool incomplete; /* The payload was so large that the parser dropped the end of its lists. */
    struct document doc;
};

bool github_signed(struct slice secret, struct slice body, struct slice header)
{
    char expected[SECRET_HMAC_BYTES + 1];
    struct slice given;
    if (!slice_after(header, "sha256=", &given) || given.len != SECRET_HMAC_BYTES) return false;
    secret_hmac(secret, body, expected);
    return CRYPTO_memcmp(expected, given.data, SECRET_HMAC_BYTES) == 0;
}

/* ---- the parts of a message ---- */

/* Append the first line of untrusted text as a link to `url`, or as code if that is no link. */
static void put_inert(struct event *event, struct slice text, struct slice url)
{
    struct buf label = {0};
    text = trimmed(text);
    text = trimmed(slice_split(&text, '\n'));
    size_t bytes = whole_graphemes(text, LABEL_BYTES_MAX);
    buf_append(&label, slice_range(text, 0, bytes));
    if (bytes < text.len || bytes == 0) buf_str(&label, "\u2026");
    if (url.len <= URL_BYTES_MAX && is_linkable(url))
        doc_link(&event->doc, url, buf_bytes(&label), 0);
    else
        doc_text(&event->doc, buf_bytes(&label), DOC_CODE);
    buf_free(&label);
}

static void put_code(struct event *event, struct slice text)
{
    put_inert(event, text, slice_str(""));
}

/* Link to an object's page, with a label such as "#12 Fix the build". */
static void put_numbered(struct event *event, const json_t *object, const char *number,
                         const char *title)
{
    struct buf label = {0};
    buf_printf(&label, "#%lld ", (long long)json_integer_value(json_object_get(object, number)));
    buf_append(&label, json_member_slice(object, title));
    put_inert(event, buf_bytes(&label), json_member_slice(object, "html_url"));
    buf_free(&label);
}

static void put_repository(struct event *event)
{
    const json_t *repository = json_object_get(event->payload, "repository");
    put_inert(event, json_member_slice(repository, "full_name"),
              json_member_slice(repository, "html_url"));
    doc_str(&event->doc, ": ");
}

/* Begin a message with the repository, the user who acted, and `verb`. */
static void put_action(struct event *event, const char *verb)
{
    const json_t *sender = json_object_get(event->payload, "sender");
    put_repository(event);
    put_inert(event, json_member_slice(sender, "login"), json_member_slice(sender, "html_url"));
    doc_str(&event->doc, " ");
    doc_str(&event->doc, verb);
    doc_str(&event->doc, " ");
}

static bool has_flag(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

static bool has_action(const struct event *event, const char *action)
{
    return json_is_text(json_object_get(event->payload, "action"), action);
}

/* ---- the events: each function appends nothing if its event is not shown ---- */

static void put_commits(struct event *event, struct slice branch, const json_t *commits)
{
    char text[64];
    size_t count = json_array_size(commits);
    snprintf(text, sizeof(text), "%s%zu commit%s", event->incomplete ? "at least " : "", count,
             count == 1 ? "" : "s");
    put_inert(event, slice_str(text), json_member_slice(event->payload, "compare"));
    doc_str(&event->doc, " to ");
    put_code(event, branch);
    for (size_t i = 0; i < count && i < COMMITS_SHOWN_MAX; i++) {
        const json_t *commit = json_array_get(commits, i);
        doc_str(&event->doc, "\n- ");
        put_inert(event, json_member_slice(commit, "message"), json_member_slice(commit, "url"));
    }
    if (count > COMMITS_SHOWN_MAX) doc_str(&event->doc, "\n- \u2026");
}

static void put_push(struct event *event)
{
    const json_t *push = event->payload, *commits = json_object_get(push, "commits");
    struct slice name = json_member_slice(push, "ref");
    bool tag = slice_after(name, "refs/tags/", &name);
    if (!tag && !slice_after(name, "refs/heads/", &name)) return;
    const char *verb = has_flag(push, "forced") ? "force-pushed" : "pushed";
    if (!tag && json_array_size(commits) > 0) {
        put_action(event, verb);
        put_commits(event, name, commits);
        return;
    }
    put_action(event, has_flag(push, "deleted")   ? "deleted"
                      : has_flag(push, "created") ? "created"
                                                  : verb);
    doc_str(&event->doc, tag ? "the tag " : "the branch ");
    put_code(event, name);
}

/* Issues and pull requests have these actions in common. Returns NULL for any other. */
static const char *state_change(const struct event *event)
{
    static const char *const ACTIONS[] = {"opened", "closed", "reopened"};
    for (size_t i = 0; i < ARRAY_COUNT(ACTIONS); i++)
        if (has_action(event, ACTIONS[i])) return ACTIONS[i];
    return NULL;
}

static void put_pull_request(struct event *event)
{
    const json_t *pull = json_object_get(event->payload, "pull_request");
    const char *verb = state_change(event);
    if (has_action(event, "closed") && has_flag(pull, "merged")) verb = "merged";
    if (has_action(event, "ready_for_review")) verb = "asked for a review of";
    if (verb == NULL) return;
    put_action(event, verb);
    doc_str(&event->doc, has_flag(pull, "draft") ? "the draft pull request " : "the pull request ");
    put_numbered(event, pull, "number", "title");
}

static void put_issue(struct event *event)
{
    const char *verb = state_change(event);
    if (verb == NULL) return;
    put_action(event, verb);
    doc_str(&event->doc, "the issue ");
    put_numbered(event, json_object_get(event->payload, "issue"), "number", "title");
}

/* GitHub sends several events for one release. Only `published` also covers prereleases. */
static void put_release(struct event *event)
{
    const json_t *release = json_object_get(event->payload, "release");
    struct slice name = trimmed(json_member_slice(release, "name"));
    if (!has_action(event, "published")) return;
    put_action(event, "published");
    doc_str(&event->doc, has_flag(release, "prerelease") ? "the prerelease " : "the release ");
    put_inert(event, name.len > 0 ? name : json_member_slice(release, "tag_name"),
              json_member_slice(release, "html_url"));
}

static void put_workflow_run(struct event *event)
{
    static const struct {
        const char *conclusion, *text;
    } FAILURES[] = {{"failure", " failed on "},
                    {"timed_out", " timed out on "},
                    {"startup_failure", " could not start on "}};
    const json_t *run = json_object_get(event->payload, "workflow_run");
    if (!has_action(event, "completed")) return;
    for (size_t i = 0; i < ARRAY_COUNT(FAILURES); i++) {
        if (!json_is_text(json_object_get(run, "conclusion"), FAILURES[i].conclusion)) continue;
        doc_str(&event->doc, "\U0001f534 ");
        put_repository(event);
        doc_str(&event->doc, "the workflow run ");
        put_numbered(event, run, "run_number", "name");
        doc_str(&event->doc, FAILURES[i].text);
        put_code(event, json_member_slice(run, "head_branch"));
    }
}

int github_read(struct slice name, struct slice body, struct slice type, struct buf *out)
{
    static const struct {
        const char *name;
        void (*put)(struct event *event);
    } EVENTS[] = {{"push", put_push},
                  {"pull_request", put_pull_request},
                  {"issues", put_issue},
                  {"release", put_release},
                  {"workflow_run", put_workflow_run}};
    size_t from = out->len;
    if (name.len == 0) return ERR_CORRUPT;
    for (size_t i = 0; i < ARRAY_COUNT(EVENTS); i++) {
        if (!slice_is(name, EVENTS[i].name)) continue;
        struct event event = {0};
        json_t *payload = payload_parse(body, type, &event.incomplete);
        if (payload == NULL) return ERR_CORRUPT;
        event.payload = payload;
        EVENTS[i].put(&event);
        md_document(out, &event.doc);
        json_decref(payload);
    }
    return out->len > from ? 0 : ERR_NOT_FOUND;
}
