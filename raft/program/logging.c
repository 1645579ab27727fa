/* raft/program/logging.c -- see logging.h. Calls jansson. */
#include "raft/program/logging.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

int logging_set_level(struct logging *logging, const char *value, const char **why)
{
    *why = "expected error, warn, info or debug";
    return diag_level_parse(value, &logging->level) == 0 ? 0 : -1;
}

int logging_set_format(struct logging *logging, const char *value, const char **why)
{
    *why = "expected text or json";
    logging->json = strcasecmp(value, "json") == 0;
    return logging->json || strcasecmp(value, "text") == 0 ? 0 : -1;
}

/* Add a string to the JSON object, unless `key` exists. If `text` is not valid UTF-8, for example
 * because it was truncated, its non-ASCII bytes become '?'. */
static void member_add(json_t *object, const char *key, const char *text, size_t len)
{
    if (json_object_get(object, key) != NULL) return;
    json_t *value = json_stringn(text, len);
    char *plain = value != NULL ? NULL : mem_string((struct slice){text, len});
    for (size_t i = 0; plain != NULL && i < len; i++)
        if ((unsigned char)plain[i] > '~') plain[i] = '?';
    json_object_set_new(object, key, value != NULL ? value : json_string(plain));
    free(plain);
}

static void pairs_add(json_t *object, char *at)
{
    while (*at != '\0') {
        char *key = at + strspn(at, " "),
             *equals = key + strspn(key, "abcdefghijklmnopqrstuvwxyz_");
        bool pair = equals > key && *equals == '=', quoted = pair && equals[1] == '"';
        const char *value = pair ? equals + 1 + quoted : key;
        size_t len = strcspn(value, quoted ? "\"" : " ");
        at = key + (value - key) + len + (quoted && value[len] == '"');
        if (!pair) continue;
        *equals = '\0';
        member_add(object, key, value,
                   len - (!quoted && len > 0 && strchr(",:", value[len - 1]) != NULL));
    }
}

void logging_json(struct slice line, struct buf *out)
{
    static const char *const HEAD[] = {"time", "level", "area"};
    char *text = mem_string((struct slice){line.data, line.len - 1}), *at = text;
    json_t *object = json_object();
    for (size_t i = 0; i < ARRAY_COUNT(HEAD); i++) {
        size_t len = strcspn(at, " ");
        member_add(object, HEAD[i], at, len);
        at += len + (at[len] == ' ');
    }
    member_add(object, "msg", at, strlen(at));
    pairs_add(object, at);
    char *json = json_dumps(object, JSON_COMPACT);
    buf_put(out, json, strlen(json));
    buf_u8(out, '\n');
    free(json);
    json_decref(object);
    free(text);
}

static void json_sink(void *arg, struct slice line)
{
    struct buf out = {0};
    (void)arg;
    logging_json(line, &out);
    fwrite(out.data, 1, out.len, stderr);
    buf_free(&out);
}

void logging_open(const struct logging *logging, struct env *env, struct diag *diag)
{
    diag_init(diag, logging->level, env, logging->json ? json_sink : NULL, NULL);
}
