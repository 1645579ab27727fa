/* chatd/config/values.c -- see values.h. */
#include "chatd/config/values.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <strings.h>

#include "chatd/mail/mail.h"
#include "log/base/bytes.h"
#include "raft/program/options.h"
#include "raft/program/small_file.h"

int config_flag(bool *flag, const char *value, const char **why)
{
    (void)value;
    (void)why;
    *flag = true;
    return 0;
}

int config_choice(bool *flag, const char *value, const char **why, const char *yes, const char *no,
                  const char *allowed)
{
    *flag = strcasecmp(value, yes) == 0;
    *why = allowed;
    return *flag || strcasecmp(value, no) == 0 ? 0 : -1;
}

int config_off(bool *off, const char *value, const char **why)
{
    bool on;
    if (option_switch(value, &on, why) != 0) return -1;
    *off = !on;
    return 0;
}

int config_number(uint64_t *number, const char *value, const char **why, uint64_t min, uint64_t max,
                  const char *allowed)
{
    int rv = option_number(value, min, max, number, why);
    *why = allowed;
    return rv;
}

int config_bytes(uint64_t *number, const char *value, const char **why, uint64_t min, uint64_t max,
                 const char *allowed)
{
    int rv = option_bytes(value, min, max, number, why);
    *why = allowed;
    return rv;
}

int config_seconds(uint64_t *number, const char *value, const char **why, uint64_t min,
                   uint64_t max, const char *allowed)
{
    int rv = option_seconds(value, min, max, number, why);
    *why = allowed;
    return rv;
}

int config_address(struct env_address *address, const char *value, const char **why)
{
    return option_address(value, address, why);
}

int config_text(char **text, const char *value, const char **why)
{
    *why = "the value must not be empty: set it or remove the option";
    if (value[0] == '\0') return -1;
    free(*text);
    *text = mem_string(slice_str(value));
    return 0;
}

int config_checked(char **text, const char *value, const char **why,
                   bool (*is_valid)(const char *value), const char *allowed)
{
    *why = allowed;
    return is_valid(value) ? config_text(text, value, why) : -1;
}

/* Append an origin as browsers send it: in lowercase and punycode, without a final slash or a
 * default port. An invalid origin is left for the caller's check to refuse. */
static void put_origin(struct buf *out, char *origin)
{
    char ascii[MAIL_DOMAIN_BYTES];
    size_t len = 0;
    for (; origin[len] != '\0'; len++)
        origin[len] = (char)tolower((unsigned char)origin[len]);
    if (len > 0 && origin[len - 1] == '/') origin[len - 1] = '\0';
    const char *host = strstr(origin, "://");
    host = host == NULL ? origin : host + strlen("://");
    const char *port = strrchr(host, ':');
    if (port == NULL) port = host + strlen(host);
    char *name = mem_string((struct slice){host, (size_t)(port - host)});
    buf_put(out, origin, (size_t)(host - origin));
    buf_str(out, mail_encode_domain(name, ascii) ? ascii : name);
    if (strcmp(port, starts_with(origin, "https") ? ":443" : ":80") != 0) buf_str(out, port);
    free(name);
}

int config_server(char **text, const char *value, const char **why,
                  bool (*is_valid)(const char *value), const char *allowed)
{
    struct buf origin = {0};
    char *typed = mem_string(slice_str(value));
    put_origin(&origin, typed);
    buf_u8(&origin, 0);
    int rv = config_checked(text, (const char *)origin.data, why, is_valid, allowed);
    buf_free(&origin);
    free(typed);
    return rv;
}

int config_origins(char *list[CONFIG_LIST_MAX], const char *value, const char **why, size_t *count,
                   const char *(*check)(const char *item))
{
    struct buf origins = {0};
    for (char *item; (item = config_next_item(&value)) != NULL; free(item)) {
        put_origin(&origins, item);
        buf_u8(&origins, ' ');
    }
    buf_u8(&origins, 0);
    int rv = config_list(list, (const char *)origins.data, why, count, check);
    buf_free(&origins);
    return rv;
}

/* Reject relative paths, which would depend on the daemon's working directory. */
int config_path(char **path, const char *value, const char **why)
{
    *why = "expected an absolute path (starting with /)";
    return value[0] == '/' ? config_text(path, value, why) : -1;
}

int config_secret(char **secret, const char *value, const char **why)
{
    size_t bytes = 0;
    char *content = config_file(value, &bytes);
    *why = content == NULL ? strerror(errno) : "the file is empty, or is a directory";
    free(*secret);
    *secret = bytes == 0 ? NULL : mem_string((struct slice){content, bytes});
    secret_warn_of_spaces(value, (struct slice){content, bytes});
    free(content);
    return bytes == 0 ? -1 : 0;
}

char *config_next_item(const char **value)
{
    static const char SEPARATORS[] = ", \t\n";
    const char *start = *value + strspn(*value, SEPARATORS);
    size_t len = strcspn(start, SEPARATORS);
    *value = start + len;
    return len == 0 ? NULL : mem_string((struct slice){start, len});
}

int config_list(char *list[CONFIG_LIST_MAX], const char *value, const char **why, size_t *count,
                const char *(*check)(const char *item))
{
    *why = check(""); /* The error to report if the value has no items. */
    for (char *item; (item = config_next_item(&value)) != NULL;) {
        *why = *count == CONFIG_LIST_MAX ? "at most 64 values are allowed" : check(item);
        if (*why != NULL) {
            free(item);
            return -1;
        }
        list[(*count)++] = item;
    }
    return *why == NULL ? 0 : -1;
}

void config_list_free(char *list[CONFIG_LIST_MAX], size_t *count)
{
    while (*count > 0)
        free(list[--*count]);
}

char *config_file(const char *path, size_t *bytes)
{
    char *memory = mem_alloc(KEY_FILE_BYTES_MAX);
    struct slice secret;
    if (!small_file_secret(path, memory, KEY_FILE_BYTES_MAX, &secret)) {
        free(memory);
        return NULL;
    }
    *bytes = secret.len;
    return memory;
}
