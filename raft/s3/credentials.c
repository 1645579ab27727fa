/* raft/s3/credentials.c -- see credentials.h. */
#include "raft/s3/credentials.h"

#include <pthread.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "log/base/bytes.h"
#include "raft/program/small_file.h"

enum { FILE_BYTES_MAX = 64 * 1024 }; /* Enough for dozens of profiles with session tokens. */

struct credentials {
    pthread_mutex_t mutex;
    struct access_key key; /* The mutex guards `key` and `version`. */
    uint64_t version;      /* The file's version when `key` was read. */
    char *path;            /* The file to reload; NULL if the key never changes. */
};

/* ---- parsing ---- */

/* Trim the characters in `around` from both ends. */
static struct slice strip(struct slice text, const char *around)
{
    while (text.len > 0 && strchr(around, ((const char *)text.data)[text.len - 1]) != NULL)
        text.len--;
    while (text.len > 0 && strchr(around, *(const char *)text.data) != NULL)
        text = slice_from(text, 1);
    return text;
}

static struct slice trim(struct slice text)
{
    return strip(text, " \t\r\n");
}

/* Copy a value and remove all spaces, since pasting can add them by accident. Returns NULL if the
 * value contains a control character. */
static char *value_copy(struct slice text)
{
    const uint8_t *bytes = text.data;
    char *copy = mem_zero(text.len + 1), *end = copy;
    for (size_t i = 0; i < text.len; i++) {
        if (bytes[i] < ' ') {
            free(copy);
            return NULL;
        }
        if (bytes[i] != ' ') *end++ = (char)bytes[i];
    }
    return copy;
}

static int key_make(struct slice id, struct slice secret, struct slice token,
                    struct access_key *out)
{
    struct access_key key = {value_copy(id), value_copy(secret), value_copy(token)};
    if (id.len == 0 || secret.len == 0 || key.id == NULL || key.secret == NULL ||
        key.token == NULL) {
        access_key_free(&key);
        return -1;
    }
    *out = key;
    return 0;
}

/* Parse credentials in the name=value format. Returns false if no section has a key id, which means
 * that the text is in the ID:SECRET format. */
static bool read_named(struct slice text, const char *profile, struct slice values[3])
{
    static const char *const NAMES[] = {"aws_access_key_id", "aws_secret_access_key",
                                        "aws_session_token"};
    bool wanted = true, named = false;
    while (text.len > 0) {
        struct slice line = trim(slice_split(&text, '\n'));
        if (slice_starts(line, "[")) wanted = slice_is(strip(line, "[] "), profile);
        (void)slice_after(line, "export ", &line);
        struct slice name = trim(slice_split(&line, '='));
        named |= slice_is_nocase(name, NAMES[0]);
        for (size_t i = 0; i < ARRAY_COUNT(NAMES) && wanted; i++)
            if (slice_is_nocase(name, NAMES[i])) values[i] = strip(line, " \t\"'");
    }
    return named;
}

int access_key_parse(struct slice text, const char *profile, struct access_key *out)
{
    struct slice values[3] = {0};
    if (read_named(text, profile, values)) return key_make(values[0], values[1], values[2], out);
    struct slice line = slice_split(&text, '\n'), id = slice_split(&line, ':');
    /* Reject a second ID:SECRET line, which would be mistaken for a session token. */
    if (text.len > 0 && memchr(text.data, ':', text.len) != NULL) return -1;
    return key_make(trim(id), trim(line), trim(text), out);
}

void access_key_free(struct access_key *key)
{
    free(key->id);
    free(key->secret);
    free(key->token);
}

/* ---- loading from a file or the environment ---- */

static struct slice variable(const char *name)
{
    const char *value = getenv(name);
    return slice_str(value == NULL ? "" : value);
}

static int key_read(const char *path, struct access_key *out)
{
    char *memory = mem_alloc(FILE_BYTES_MAX);
    struct slice text, profile = variable("AWS_PROFILE");
    int rv = small_file_secret(path, memory, FILE_BYTES_MAX, &text)
                 ? access_key_parse(text, profile.len > 0 ? profile.data : "default", out)
                 : -1;
    free(memory);
    return rv;
}

static struct credentials *credentials_create(struct access_key key)
{
    struct credentials *credentials = mem_zero(sizeof(*credentials));
    CHECK(pthread_mutex_init(&credentials->mutex, NULL) == 0);
    credentials->key = key;
    return credentials;
}

struct credentials *credentials_from_file(const char *path)
{
    struct access_key key;
    struct stat file;
    if (key_read(path, &key) != 0) return NULL;
    struct credentials *credentials = credentials_create(key);
    /* Reload only regular files, because a pipe can be read only once. */
    if (stat(path, &file) == 0 && S_ISREG(file.st_mode))
        credentials->path = mem_string(slice_str(path));
    return credentials;
}

struct credentials *credentials_from_environment(void)
{
    struct access_key key;
    if (key_make(variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY"),
                 variable("AWS_SESSION_TOKEN"), &key) == 0)
        return credentials_create(key);
    return credentials_from_file(variable("AWS_SHARED_CREDENTIALS_FILE").data);
}

void credentials_destroy(struct credentials *credentials)
{
    if (credentials == NULL) return;
    CHECK(pthread_mutex_destroy(&credentials->mutex) == 0);
    access_key_free(&credentials->key);
    free(credentials->path);
    free(credentials);
}

struct access_key credentials_get(struct credentials *credentials)
{
    struct access_key *key = &credentials->key, fresh;
    uint64_t version = small_file_version(credentials->path);
    pthread_mutex_lock(&credentials->mutex);
    if (version != 0 && version != credentials->version &&
        key_read(credentials->path, &fresh) == 0) {
        access_key_free(key);
        *key = fresh;
        credentials->version = version;
    }
    struct access_key copy = {mem_string(slice_str(key->id)), mem_string(slice_str(key->secret)),
                              mem_string(slice_str(key->token))};
    pthread_mutex_unlock(&credentials->mutex);
    return copy;
}
