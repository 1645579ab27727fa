/* chatd/bots/apps/slack_api_files.c -- the methods that upload files; see slack_api.h.
 *
 *     files.getUploadURLExternal -> POST the bytes (chatd/files/http.c)
 *         -> files.completeUploadExternal
 *
 * An app names the channel only in the last step, so until then the file belongs to the bot's chat
 * with itself. */
#include "chatd/bots/app_reply.h"
#include "chatd/bots/apps/slack_api.h"
#include "chatd/files/file.h"
#include "chatd/net/transport_socket.h"

enum { FILES_MAX = 10 };

/* Slack's libraries send no media type. Only these types are shown inline. */
static const char *type_of(struct slice name)
{
    static const char *const TYPES[][2] = {
        {".png", "image/png"},  {".jpg", "image/jpeg"},      {".jpeg", "image/jpeg"},
        {".gif", "image/gif"},  {".webp", "image/webp"},     {".mp4", "video/mp4"},
        {".mp3", "audio/mpeg"}, {".pdf", "application/pdf"}, {".txt", "text/plain"},
        {".log", "text/plain"}, {".csv", "text/csv"}};
    for (size_t i = 0; i < ARRAY_COUNT(TYPES); i++) {
        size_t len = strlen(TYPES[i][0]);
        if (name.len > len && slice_is_nocase(slice_from(name, name.len - len), TYPES[i][0]))
            return TYPES[i][1];
    }
    return "application/octet-stream";
}

static bool get_upload_url(struct api_call *call)
{
    struct slice name = api_text(call, "filename");
    json_int_t size = api_number(call, "length", 0, INT_MAX_53 - 1);
    if (name.len == 0 || size == 0)
        return api_fail(call, "invalid_arguments", "filename and a length above 0 are required");
    struct slice own = chat_direct(call->bot, call->bot, task_alloc(call->task, CHAT_BYTES_MAX));
    const json_t *file = api_ask(call, "file.new",
                                 json_pack("{s:o, s:I, s:o, s:s}", "c", slack_string(own), "size",
                                           size, "name", slack_string(name), "mime", type_of(name)),
                                 "file_upload_size_restricted");
    if (file == NULL) return false;
    struct buf *url = task_buf(call->task);
    buf_printf(url, "%s/v1/files/%s?" SLACK_QUERY, (const char *)call->site.data,
               json_member_text(file, "id"));
    buf_append(url, slice_from(call->bot, strlen(BOT_ID)));
    json_object_set(call->result, "file_id", json_object_get(file, "id"));
    slack_set(call->result, "upload_url", buf_bytes(url));
    return true;
}

/* `send` then checks that the bot may write in that chat. */
static bool move_file(struct api_call *call, struct slice id, struct slice chat, json_t *described)
{
    struct file file;
    int err = file_id_valid(id) ? file_read(call->task, id, &file) : ERR_NOT_FOUND;
    if (err == 0 && (!file_owned(&file, call->bot) || !file.done)) err = ERR_NOT_FOUND;
    if (err == 0 && !slice_equal(file.chat, chat))
        err = db_commit(file_move_txn(call->task, &file, chat));
    if (err == ERR_NOT_FOUND || err == ERR_REJECTED)
        return api_fail(call, "file_not_found", "the file was not uploaded, or was shared before");
    if (err != 0) return api_unavailable(call);
    json_array_append_new(
        described, json_pack("{s:o, s:o, s:o, s:o, s:I}", "id", slack_string(id), "name",
                             slack_string(file.name), "title", slack_string(file.name), "mimetype",
                             slack_string(file.mime), "size", (json_int_t)file.size));
    return true;
}

static bool complete_upload(struct api_call *call)
{
    const json_t *files = json_object_get(call->args, "files");
    struct slice channel = api_text(call, "channel_id");
    struct app_reply reply = {.rpc = call->rpc,
                              .bot = call->bot,
                              .mentions = true,
                              .media = slack_own(call->task, json_array())};
    json_t *described = json_array();
    json_object_set_new(call->result, "files", described);
    if (channel.len == 0) channel = api_text(call, "channels");
    if (channel.len == 0 || json_array_size(files) == 0 || json_array_size(files) > FILES_MAX)
        return api_fail(call, "invalid_arguments",
                        "Parley needs one channel_id, and 1 to 10 files");
    if (!api_find_chat(call, channel, &reply.chat) ||
        !api_find_thread(call, reply.chat, &reply.thread))
        return false;
    json_t *content =
        json_pack("{s:o, s:O*}", "text", slack_string(api_text(call, "initial_comment")), "blocks",
                  json_object_get(call->args, "blocks"));
    int err = app_reply_read_tree(&reply, slack_own(call->task, content), call->incomplete);
    if (err != 0 && err != ERR_NOT_FOUND) return api_unavailable(call);
    reply.message->all = true;
    struct app_refusal refusal = app_reply_check(&reply);
    if (refusal.error != NULL) return api_fail(call, refusal.error, refusal.message);
    for (size_t i = 0; i < json_array_size(files); i++) {
        const json_t *file = json_array_get(files, i);
        if (!move_file(call, json_member_slice(file, "id"), reply.chat, described)) return false;
        json_array_append_new(reply.media, json_pack("{s:O}", "id", json_object_get(file, "id")));
        json_t *title = json_object_get(file, "title");
        if (title != NULL &&
            !json_equal(title, json_object_get(json_array_get(described, i), "name")))
            api_warn(call, "argument_ignored", "Parley shows a file's name, and ignores its title");
    }
    return api_accept(call, app_reply_deliver(&reply), "restricted_action");
}

const struct api_method API_FILE_METHODS[] = {
    {"files.getUploadURLExternal", get_upload_url, " filename length ", true},
    {"files.completeUploadExternal", complete_upload,
     " files channel_id channels initial_comment blocks thread_ts ", true},
    {0},
};
