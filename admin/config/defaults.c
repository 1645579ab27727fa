/* admin/config/defaults.c -- see defaults.h. */
#include "admin/config/defaults.h"

#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/machine.h"
#include "admin/cli/memory_file.h"
#include "admin/config/local.h"
#include "chatd/db/cluster.h"
#include "chatd/net/egress.h"
#include "log/base/bytes.h"
#include "raft/s3/credentials.h"

enum { SECRET_BYTES_MAX = 64 * 1024 };

static json_t *read_settings(const char *path, const char *daemon)
{
    char why[OPTIONS_WHY_BYTES];
    json_t *settings = json_object();
    if (shared_read_effective(path, daemon, settings, why) != 0) json_object_clear(settings);
    return settings;
}

static const char *first(const json_t *settings, const char *name)
{
    const char *value = json_string_value(json_array_get(json_object_get(settings, name), 0));
    return value == NULL ? "" : value;
}

bool default_origin(const struct cli *cli, char out[CLI_PATH_BYTES])
{
    char path[CLI_PATH_BYTES];
    json_t *settings = read_settings(machine_path("chatd.ini", path), "chatd");
    const char *origin = first(settings, "origin");
    snprintf(out, CLI_PATH_BYTES, "%.*s", (int)strcspn(origin, ", \t"), origin);
    json_decref(settings);
    return out[0] != '\0' && machine_is_in(cli);
}

/* ---- settings that name secrets ---- */

struct source {
    struct local local;
    const json_t *settings;
    bool trusted; /* Only the current user or root can have written the settings. */
};

static void source_open(struct source *source, struct task *task, const char *program)
{
    *source = (struct source){0};
    local_open(&source->local, task, machine_path("", task_alloc(task, CLI_PATH_BYTES)));
    for (size_t i = 0; i < source->local.daemons_count && source->settings == NULL; i++) {
        const struct local_daemon *daemon = &source->local.daemons[i];
        struct stat file;
        if (strcmp(daemon->program, program) != 0 || stat(daemon->path, &file) != 0) continue;
        source->settings = db_json(task, read_settings(daemon->path, program));
        source->trusted =
            (file.st_uid == 0 || file.st_uid == geteuid()) && (file.st_mode & 022) == 0;
    }
}

/* A daemon that owns its settings could have root send any file to a server. So in that case, the
 * command gets a copy that was read with the daemon's permissions. */
static const char *source_file(const struct source *source, const char *path)
{
    struct task *task = source->local.task;
    struct slice content;
    if (source->trusted || path[0] == '\0') return path;
    return local_read(&source->local, path, SECRET_BYTES_MAX, &content) ? memory_file(task, content)
                                                                        : "";
}

static bool has_login(const struct cold_options *options)
{
    if (options->credentials[0] != '\0') return true;
    struct credentials *found = credentials_from_environment();
    bool exists = found != NULL;
    credentials_destroy(found);
    return exists;
}

/* Store copies of the items of a list setting in `out`, and return their number. */
static size_t list_items(const json_t *settings, const char *name, char *out[], size_t count_max)
{
    const json_t *lines = json_object_get(settings, name);
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(lines); i++) {
        const char *rest = json_string_value(json_array_get(lines, i));
        while (count < count_max && *rest != '\0') {
            size_t len = strcspn(rest, ", \t");
            if (len > 0) out[count++] = mem_string((struct slice){rest, len});
            rest += len + (rest[len] != '\0');
        }
    }
    return count;
}

/* Returns false if no proxy is set. */
static bool read_proxy(const json_t *settings, struct outbound_proxy *proxy)
{
    if (outbound_proxy_set_url(proxy, first(settings, "outbound-proxy")) != 0) return false;
    proxy->exceptions_count =
        list_items(settings, "no-proxy", proxy->exceptions, OUTBOUND_EXCEPTIONS_MAX);
    return true;
}

/* Whether `no-proxy` covers the bucket's host. */
static bool is_exempt(const json_t *settings, const char *url)
{
    const char *start = strstr(url, "://");
    struct outbound_proxy proxy = {0};
    if (start == NULL || !read_proxy(settings, &proxy)) return false;
    bool is_ipv6 = start[3] == '[';
    start += 3 + is_ipv6;
    char *host = mem_string((struct slice){start, strcspn(start, is_ipv6 ? "]" : ":/")});
    bool exempt = !outbound_proxy_applies(&proxy, host);
    free(host);
    outbound_proxy_free(&proxy);
    return exempt;
}

void default_bucket(struct task *task, const char *daemon, struct cold_options *options)
{
    struct source source;
    bool cold = strcmp(daemon, "logd") == 0, named = options->url[0] != '\0';
    if (named && has_login(options)) return;
    source_open(&source, task, daemon);
    const json_t *settings = source.settings;
    const char *url = first(settings, cold ? "cold-bucket" : "s3");
    if (named && strcmp(options->url, url) != 0) return;
    options->url = url;
    if (options->region[0] == '\0')
        options->region = first(settings, cold ? "cold-bucket-region" : "s3-region");
    if (options->credentials[0] == '\0')
        options->credentials =
            source_file(&source, first(settings, cold ? "cold-bucket-login" : "s3-login"));
    if (options->proxy[0] != '\0' || is_exempt(settings, url)) return;
    options->proxy = first(settings, "outbound-proxy");
    options->proxy_login = source_file(&source, first(settings, "outbound-proxy-login"));
}

static void free_proxy(void *proxy)
{
    outbound_proxy_free(proxy);
}

struct egress *default_user_egress(struct task *task)
{
    struct source source;
    char *networks[EGRESS_NETWORKS_MAX];
    struct egress *egress = task_alloc(task, sizeof(*egress));
    struct outbound_proxy *proxy = task_alloc_with(task, sizeof(*proxy), free_proxy);
    source_open(&source, task, "chatd");
    size_t count = list_items(source.settings, "allow-user-network", networks, EGRESS_NETWORKS_MAX);
    for (size_t i = 0; i < count; i++) {
        egress->networks_count +=
            network_parse(networks[i], &egress->networks[egress->networks_count]) == 0;
        free(networks[i]);
    }
    if (!read_proxy(source.settings, proxy)) return egress;
    const char *login = source_file(&source, first(source.settings, "outbound-proxy-login"));
    if (login[0] != '\0' && outbound_proxy_read_login(proxy, login) != 0)
        output_note("parley: outbound-proxy-login: " OUTBOUND_LOGIN_EXPECTED "\n");
    proxy->resolves = strcmp(first(source.settings, "outbound-proxy-dns"), "proxy") == 0;
    egress->proxy = proxy;
    return egress;
}

struct default_signer default_signer(struct task *task)
{
    struct source source;
    const char *path = "";
    unsigned count = 0;
    source_open(&source, task, "chatd");
    const json_t *keys = json_object_get(source.settings, "key");
    for (size_t i = 0; i < json_array_size(keys); i++) {
        const char *key = json_string_value(json_array_get(keys, i));
        const char *colon = starts_with(key, "HS256:") ? strchr(key + strlen("HS256:"), ':') : NULL;
        if (colon != NULL) path = count++ == 0 ? colon + 1 : "";
    }
    return (struct default_signer){source_file(&source, path), first(source.settings, "issuer"),
                                   first(source.settings, "audience")};
}
