/* admin/config/value.c -- see value.h. */
#include "admin/config/value.h"

#include <errno.h>
#include <limits.h>

#include "admin/config/ini.h"
#include "chatd/db/cluster.h"
#include "chatd/proto/base64.h"
#include "log/base/bytes.h"
#include "raft/program/small_file.h"
#include "raft/s3/credentials.h"

enum { FILE_BYTES_MAX = 64 * 1024 };

/* Return the part of `text` that names a file. It is empty if the value is malformed. */
static struct slice find_path(const struct shared_setting *setting, const char *text)
{
    struct slice path = slice_str(text);
    if ((setting->flags & SHARED_PATH_FIRST) != 0) path.len = strcspn(text, ", \t\n");
    for (int i = 0; i < 2 && (setting->flags & SHARED_PATH_THIRD) != 0; i++)
        (void)slice_split(&path, ':');
    return path;
}

/* An AWS file with several profiles counts as temporary if any of them is. */
static bool has_session_token(struct task *task, struct slice file)
{
    struct access_key key;
    char *copy = memcpy(task_alloc(task, file.len + 1), file.data, file.len);
    struct slice text = secret_clean(copy, file.len);
    if (strcasestr(copy, "aws_session_token") != NULL) return true;
    if (access_key_parse(text, "default", &key) != 0) return false;
    bool found = key.token[0] != '\0';
    access_key_free(&key);
    return found;
}

/* This and the next two functions return an error message, or NULL. */
static const char *read_file(const struct local *local, struct slice name, enum value_author author,
                             struct slice *out)
{
    struct task *task = local->task;
    char real[PATH_MAX];
    /* The services' working directory is /. */
    const char *path = task_format(task, "%s%.*s", author == VALUE_BY_DAEMON ? "/" : "",
                                   (int)name.len, (const char *)name.data)
                           .data;
    if (author == VALUE_BY_OPERATOR) {
        if (small_file_read(path, task_alloc(task, FILE_BYTES_MAX + 1), FILE_BYTES_MAX + 1, out))
            return NULL;
        return task_format(task,
                           "cannot read its file: %s; give the path of a file, or /dev/stdin, and "
                           "not the secret itself",
                           strerror(errno))
            .data;
    }
    if (!local_read(local, path, FILE_BYTES_MAX + 1, out))
        return task_format(task, "the daemons' user cannot read its file: %s", strerror(errno))
            .data;
    if (realpath(path, real) != NULL && starts_with(real, "/run/"))
        return "another program provides its file in /run, so set it on each machine";
    return NULL;
}

static const char *check_file(struct task *task, const struct shared_setting *setting,
                              struct slice file)
{
    static const char PEM[] = "CERTIFICATE-----";
    if (file.len == 0) return "its file is empty, or is not a regular file";
    if (file.len > FILE_BYTES_MAX) return "its file is larger than 64 KiB";
    if (strstr(setting->name, "-ca") != NULL &&
        memmem(file.data, file.len, PEM, strlen(PEM)) == NULL)
        return "its file has no PEM certificate";
    if ((setting->flags & SHARED_S3_LOGIN) != 0 && has_session_token(task, file))
        return "its file has temporary credentials, and a copy would expire, so set it on each "
               "machine";
    return NULL;
}

static const char *capture(const struct local *local, const struct shared_setting *setting,
                           const char *text, enum value_author author, json_t **out)
{
    struct task *task = local->task;
    if (text[0] == '\0') return "the value is empty; `parley config unset` removes a setting";
    if ((setting->flags & (SHARED_PATH | SHARED_PATH_FIRST | SHARED_PATH_THIRD)) == 0) {
        *out = json_string(text);
        return NULL;
    }
    struct slice path = find_path(setting, text), file = {0};
    if (path.len == 0) return "the value names no file; `chatd --help` shows its format";
    const char *why = read_file(local, path, author, &file);
    if (why == NULL) why = check_file(task, setting, file);
    if (why != NULL) return why;
    struct buf *encoded = task_secret_buf(task);
    base64_encode(BASE64, file, encoded);
    buf_u8(encoded, '\0');
    char *after = mem_string(slice_str((const char *)path.data + path.len));
    for (char *at = after; (at = strchr(at, '\n')) != NULL;)
        *at = ' ';
    *out = json_pack("{s:s%, s:s, s:s}", "before", text, (size_t)((const char *)path.data - text),
                     "file", (const char *)encoded->data, "after", after);
    free(after);
    return NULL;
}

json_t *values_capture(const struct local *local, const struct shared_setting *setting,
                       const json_t *texts, enum value_author author, const char **why)
{
    struct task *task = local->task;
    json_t *values = db_json(task, json_array());
    *why = "it has no value";
    for (size_t i = 0; i < json_array_size(texts); i++) {
        json_t *value = NULL;
        *why = capture(local, setting, json_string_value(json_array_get(texts, i)), author, &value);
        if (*why != NULL) return NULL;
        *why = "a value must be one line of UTF-8 text that a configuration file can hold";
        if (json_array_append_new(values, value) != 0 ||
            !ini_put(task_buf(task), setting->name, value_text(task, value, "/file")))
            return NULL;
    }
    return json_array_size(values) > 0 ? values : NULL;
}

static const char *member(const json_t *value, const char *key)
{
    const char *text = json_string_value(json_object_get(value, key));
    return text == NULL ? "" : text;
}

const char *value_text(struct task *task, const json_t *value, const char *path)
{
    if (json_is_string(value)) return json_string_value(value);
    return task_format(task, "%s%s%s", member(value, "before"), path, member(value, "after")).data;
}

struct slice value_file(struct task *task, const json_t *value)
{
    struct buf *file = task_secret_buf(task);
    return base64_decode(BASE64, slice_str(member(value, "file")), file) ? buf_bytes(file)
                                                                         : slice_str("");
}
