/* chatd/config/config.c -- see config.h. Calls auth and the options of raft/program/. */
#include "chatd/config/config.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "chatd/config/values.h"
#include "chatd/net/fetch.h"
#include "chatd/net/sock.h"
#include "log/base/bytes.h"

enum {
    WORKERS_DEFAULT = 2,
    OIDC_DAYS_DEFAULT = 7,
    OIDC_DAYS_MAX = 365, /* As long as any browser is signed in. */
};

static bool same_address(const struct env_address *a, const struct env_address *b)
{
    return a->port == b->port && strcmp(a->host, b->host) == 0;
}

/* Add each text of value, which may name several with commas or spaces between. judge: why a text
 * is wrong, or NULL. */
static int list_add(char **list, size_t *count, const char *value,
                    const char *(*judge)(const char *text), const char **why)
{
    static const char between[] = ", \t\n";
    size_t before = *count;
    for (value += strspn(value, between); *value != '\0'; value += strspn(value, between)) {
        size_t bytes = strcspn(value, between);
        *why = "at most 64 of these";
        if (*count == CONFIG_LIST_MAX) return -1;
        char *text = list[(*count)++] = mem_string((struct slice){value, bytes});
        *why = judge(text);
        if (*why != NULL) return -1;
        value += bytes;
    }
    *why = judge("");
    return *count > before ? 0 : -1;
}

static int set_listen(void *arg, const char *value, const char **why)
{
    return option_address(value, &((struct front_config *)arg)->listen, why);
}

static int set_ops(void *arg, const char *value, const char **why)
{
    return option_address(value, &((struct front_config *)arg)->ops, why);
}

static int set_http(void *arg, const char *value, const char **why)
{
    return option_address(value, &((struct front_config *)arg)->http, why);
}

static int set_nodes(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    return option_addresses(value, config->nodes, CONFIG_NODES_MAX, &config->nodes_count, why);
}

static int set_workers(void *arg, const char *value, const char **why)
{
    int rv = option_number(value, 1, CONFIG_WORKERS_MAX,
                           &((struct front_config *)arg)->workers_count, why);
    *why = "1 to 64 workers";
    return rv;
}

/* Why it verifies nothing; NULL: it does. */
static const char *judge_key(const struct auth_key *key)
{
    const struct auth_config alone = {.keys = key, .keys_count = 1};
    struct auth *auth = NULL;
    const char *why = NULL;
    size_t which;
    if (auth_create(&alone, &auth, &which, &why) != 0) return why;
    auth_destroy(auth);
    return NULL;
}

/* ALG:KID:FILE; KID may be empty. */
static int set_key(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    const char *kid = strchr(value, ':');
    const char *path = kid == NULL ? NULL : strchr(kid + 1, ':');
    *why = "a key is ALG:KID:FILE, ALG one of HS256 RS256 ES256, KID may be empty";
    if (path == NULL || path[1] == '\0') return -1;
    *why = "at most 16 keys";
    if (config->keys_count == AUTH_KEYS_MAX) return -1;
    *why = "the key's file cannot be read";
    size_t bytes = 0;
    char *key = config_file(path + 1, &bytes);
    if (key == NULL) return -1;
    struct slice kid_text = {kid + 1, (size_t)(path - kid - 1)};
    struct auth_key *added = &config->keys[config->keys_count++];
    *added = (struct auth_key){
        .alg = mem_string((struct slice){value, (size_t)(kid - value)}),
        .kid = kid_text.len == 0 ? NULL : mem_string(kid_text),
        .key = {key, bytes},
    };
    *why = judge_key(added);
    return *why == NULL ? 0 : -1;
}

static int set_restrict_key(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    *why = "at most 64 key ids";
    if (config->restricted_count == CONFIG_LIST_MAX) return -1;
    return config_text(&config->restricted[config->restricted_count++], value, why);
}

/* A mistyped id would leave its key unrestricted, so it is an error. NULL: all were found. */
static const char *restrict_keys(struct front_config *config)
{
    for (size_t i = 0; i < config->restricted_count; i++) {
        bool all = strcmp(config->restricted[i], "*") == 0, found = all;
        for (struct auth_key *key = config->keys; key < config->keys + config->keys_count; key++)
            if (all || (key->kid != NULL && strcmp(key->kid, config->restricted[i]) == 0))
                found = key->restricted = true;
        if (!found) return "restrict-key matches no key: give the KID of a key, or * for all";
    }
    return NULL;
}

static int set_issuer(void *arg, const char *value, const char **why)
{
    return config_text(&((struct front_config *)arg)->issuer, value, why);
}

static int set_audience(void *arg, const char *value, const char **why)
{
    return config_text(&((struct front_config *)arg)->audience, value, why);
}

static int set_oidc(void *arg, const char *value, const char **why)
{
    *why = "the provider's issuer: https://HOST or https://HOST/PATH";
    return fetch_allowed(value)
               ? config_text(&((struct front_config *)arg)->oidc.issuer, value, why)
               : -1;
}

static int set_oidc_client(void *arg, const char *value, const char **why)
{
    return config_text(&((struct front_config *)arg)->oidc.client, value, why);
}

static int set_oidc_secret(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    size_t bytes = 0;
    char *secret = config_file(value, &bytes);
    *why = "the file with the provider's secret cannot be read, or is empty";
    free(config->oidc.secret);
    config->oidc.secret =
        secret == NULL || bytes == 0 ? NULL : mem_string((struct slice){secret, bytes});
    free(secret);
    return config->oidc.secret == NULL ? -1 : 0;
}

static int set_oidc_guests(void *arg, const char *value, const char **why)
{
    return config_text(&((struct front_config *)arg)->oidc.guests, value, why);
}

static int set_oidc_admins(void *arg, const char *value, const char **why)
{
    return config_text(&((struct front_config *)arg)->oidc.admins, value, why);
}

static int set_oidc_days(void *arg, const char *value, const char **why)
{
    int rv = option_number(value, 1, OIDC_DAYS_MAX, &((struct front_config *)arg)->oidc.days, why);
    *why = "1 to 365 days";
    return rv;
}

static const char *judge_origin(const char *text)
{
    const char *host = strstr(text, "://");
    bool good = (starts_with(text, "http://") || starts_with(text, "https://")) &&
                host[3] != '\0' && strchr(host + 3, '/') == NULL;
    return good ? NULL : "an origin is http://HOST:PORT or https://HOST, without a path";
}

/* Browsers leave out a port that goes without saying. */
static void origin_short(char *origin)
{
    const char *port = starts_with(origin, "https") ? ":443" : ":80";
    size_t len = strlen(origin), port_len = strlen(port);
    if (strcmp(origin + len - port_len, port) == 0) origin[len - port_len] = '\0';
}

static int set_origin(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    size_t before = config->origins_count;
    int rv = list_add(config->origins, &config->origins_count, value, judge_origin, why);
    for (size_t i = before; i < config->origins_count && rv == 0; i++)
        origin_short(config->origins[i]);
    return rv;
}

/* It stands in a header, between others: nothing in it may end it there. */
static const char *judge_frame(const char *text)
{
    static const char HOST[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-:[]*";
    const char *why = judge_origin(text);
    if (why != NULL) return why;
    const char *host = strstr(text, "://") + 3;
    return host[strspn(host, HOST)] == '\0' ? NULL : "a host has letters, digits, dots and dashes";
}

static int set_frame(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    return list_add(config->frames, &config->frames_count, value, judge_frame, why);
}

static const char *judge_alt(const char *text)
{
    bool good = starts_with(text, "ws://") || starts_with(text, "wss://");
    return good ? NULL : "another front-end is ws://HOST:PORT/ws or wss://...";
}

static int set_alt(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    return list_add(config->alts, &config->alts_count, value, judge_alt, why);
}

static const char *judge_turn(const char *text)
{
    bool good = starts_with(text, "turn:") || starts_with(text, "turns:");
    return good ? NULL : "relays are a FILE with their secret, then turn:HOST:PORT or turns:...";
}

static void turn_free(struct front_config *config)
{
    for (size_t i = 0; i < config->turns_count; i++)
        free(config->turns[i]);
    free(config->turn_secret);
    config->turn_secret = NULL;
    config->turns_count = 0;
}

/* FILE ADDRESS,... */
static int set_turn(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    size_t path_len = strcspn(value, ", \t\n"), bytes = 0;
    char *path = mem_string((struct slice){value, path_len});
    char *secret = config_file(path, &bytes);
    free(path);
    *why = "the file with the relays' secret cannot be read, or is empty";
    turn_free(config);
    if (secret != NULL && bytes > 0)
        config->turn_secret = mem_string((struct slice){secret, bytes});
    free(secret);
    if (config->turn_secret == NULL) return -1;
    return list_add(config->turns, &config->turns_count, value + path_len, judge_turn, why);
}

static const char *judge_proxy(const char *text)
{
    return sock_host_of(slice_str(text)) != 0 ? NULL : "a proxy is an address like 192.0.2.1";
}

static int set_proxy(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    return list_add(config->proxies, &config->proxies_count, value, judge_proxy, why);
}

/* NETWORK,... */
static int set_reach(void *arg, const char *value, const char **why)
{
    static const char between[] = ", \t\n";
    struct reach *reach = &((struct front_config *)arg)->reach;
    size_t before = reach->networks_count;
    for (value += strspn(value, between); *value != '\0'; value += strspn(value, between)) {
        size_t bytes = strcspn(value, between);
        *why = "at most 64 networks";
        if (reach->networks_count == REACH_NETWORKS_MAX) return -1;
        char *text = mem_string((struct slice){value, bytes});
        int rv = network_parse(text, &reach->networks[reach->networks_count]);
        free(text);
        *why = "a network is like 10.0.0.0/8 or fd00::/8, all 0 behind its first bits";
        if (rv != 0) return -1;
        reach->networks_count++;
        value += bytes;
    }
    return reach->networks_count > before ? 0 : -1;
}

static int set_cluster_cert(void *arg, const char *value, const char **why)
{
    return tls_set_path(((struct front_config *)arg)->tls.cert, value, why);
}

static int set_cluster_ca(void *arg, const char *value, const char **why)
{
    return tls_set_path(((struct front_config *)arg)->tls.ca, value, why);
}

static int set_cluster_tls(void *arg, const char *value, const char **why)
{
    return tls_set_mode(&((struct front_config *)arg)->tls.mode, value, why);
}

static int set_limit(const char *value, uint64_t *limit, const char **why)
{
    int rv = option_number(value, 0, RATE_PER_S_MAX, limit, why);
    *why = "0 to 1000000 requests a second";
    return rv;
}

static int set_limit_user(void *arg, const char *value, const char **why)
{
    return set_limit(value, &((struct front_config *)arg)->limit_user, why);
}

static int set_limit_chat(void *arg, const char *value, const char **why)
{
    return set_limit(value, &((struct front_config *)arg)->limit_chat, why);
}

static int set_limit_address(void *arg, const char *value, const char **why)
{
    return set_limit(value, &((struct front_config *)arg)->limit_address, why);
}

static int set_file_bytes_max(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    int rv = option_number(value, 0, FILE_LIMIT_MAX, &config->files.bytes_max, why);
    *why = "0 to 1099511627776 bytes";
    return rv;
}

static int set_file_quota(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    int rv = option_number(value, 0, (uint64_t)1 << 52, &config->files.quota, why);
    *why = "a number of bytes";
    return rv;
}

static int set_files(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    config->files.in_s3 = strcasecmp(value, "s3") == 0;
    *why = "files lie in the `cluster`, or in `s3`";
    return config->files.in_s3 || strcasecmp(value, "cluster") == 0 ? 0 : -1;
}

static int set_s3(void *arg, const char *value, const char **why)
{
    *why = "a bucket is https://HOST/BUCKET or https://BUCKET.HOST, perhaps with a /FOLDER";
    return bucket_set_url(&((struct front_config *)arg)->files.bucket, value);
}

static int set_s3_region(void *arg, const char *value, const char **why)
{
    return config_text(&((struct front_config *)arg)->files.bucket.region, value, why);
}

static int set_s3_login(void *arg, const char *value, const char **why)
{
    size_t bytes = 0;
    char *text = config_file(value, &bytes);
    *why = "a file with one line, KEY-ID:SECRET, that chatd can read";
    int rv =
        bucket_set_login(&((struct front_config *)arg)->files.bucket, (struct slice){text, bytes});
    free(text);
    return rv;
}

/* A daemon may begin in any folder. */
static int path_set(char **path, const char *value, const char **why)
{
    *why = "an absolute path, which begins with /";
    return value[0] == '/' ? config_text(path, value, why) : -1;
}

static int set_web(void *arg, const char *value, const char **why)
{
    return path_set(&((struct front_config *)arg)->web, value, why);
}

static int set_index(void *arg, const char *value, const char **why)
{
    struct front_index *index = &((struct front_config *)arg)->index;
    free(index->folder);
    *index = (struct front_index){.folder = NULL};
    if (value[0] == '/') return path_set(&index->folder, value, why);
    int rv = option_addresses(value, index->others, CONFIG_INDEXES_MAX, &index->others_count, why);
    *why =
        "an absolute path, which begins with /; or up to 8 front-ends that have one: HOST:PORT,...";
    return rv;
}

static int set_previews(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    config->no_previews = strcasecmp(value, "off") == 0;
    *why = "on or off";
    return config->no_previews || strcasecmp(value, "on") == 0 ? 0 : -1;
}

static int set_tls_cert(void *arg, const char *value, const char **why)
{
    return path_set(&((struct front_config *)arg)->tls_cert, value, why);
}

static int set_tls_key(void *arg, const char *value, const char **why)
{
    return path_set(&((struct front_config *)arg)->tls_key, value, why);
}

static int set_acme(void *arg, const char *value, const char **why)
{
    return path_set(&((struct front_config *)arg)->acme, value, why);
}

static int set_log_level(void *arg, const char *value, const char **why)
{
    return logging_set_level(&((struct front_config *)arg)->logging, value, why);
}

static int set_log_format(void *arg, const char *value, const char **why)
{
    return logging_set_format(&((struct front_config *)arg)->logging, value, why);
}

static int set_nothing(void *arg, const char *value, const char **why)
{
    (void)arg; /* --config was read before the others. */
    (void)value;
    (void)why;
    return 0;
}

static int set_check(void *arg, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct front_config *)arg)->check = true;
    return 0;
}

static int set_help(void *arg, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct front_config *)arg)->help = true;
    return 0;
}

static int set_version(void *arg, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct front_config *)arg)->version = true;
    return 0;
}

static int set_protocol(void *arg, const char *value, const char **why)
{
    (void)value;
    (void)why;
    ((struct front_config *)arg)->protocol = true;
    return 0;
}

static const struct option OPTIONS[] = {
    {"config", "FILE", "read these options from FILE, section [chatd]; flags win", set_nothing},
    {"listen", "HOST:PORT", "serve clients here: WebSocket and HTTP", set_listen},
    {"tls-cert", "FILE", "speak TLS with clients: the certificate and its chain", set_tls_cert},
    {"tls-key", "FILE", "its private key, unless it is in the same file", set_tls_key},
    {"http", "HOST:PORT", "beside TLS: send everybody who comes here to https", set_http},
    {"acme", "FOLDER", "answer challenges there: FOLDER is the webroot of certbot", set_acme},
    {"ops", "HOST:PORT", "serve /metrics, /healthz and /readyz to operators here", set_ops},
    {"nodes", "HOST:PORT,...", "client addresses of the log store; one that answers is enough",
     set_nodes},
    TLS_OPTIONS(set_cluster_cert, set_cluster_ca, set_cluster_tls),
    {"workers", "1-64", "threads, each with a part of the connections (2)", set_workers},
    {"key", "ALG:KID:FILE ...",
     "a key that tokens are verified with; several may be given (none: no tokens)", set_key},
    {"restrict-key", "KID ...",
     "refuse this key's tokens for accounts and bots; * restricts all keys (none)",
     set_restrict_key},
    {"issuer", "TEXT", "refuse tokens whose iss is another", set_issuer},
    {"audience", "TEXT", "refuse tokens whose aud is another", set_audience},
    {"oidc", "ISSUER", "people log in by this OpenID Connect provider: https://...", set_oidc},
    {"oidc-client", "ID", "what the provider calls this server", set_oidc_client},
    {"oidc-secret", "FILE", "the secret that the provider gave for it", set_oidc_secret},
    {"oidc-admins", "GROUP", "its members there are administrators here (none: it does not say)",
     set_oidc_admins},
    {"oidc-guests", "GROUP", "make the members of this provider group guests (none)",
     set_oidc_guests},
    {"oidc-days", "1-365", "so long somebody is signed in by the provider (7)", set_oidc_days},
    {"origin", "ORIGIN ...", "a page that may connect; several (none: this server's own)",
     set_origin},
    {"frame", "ORIGIN ...", "whose pages may show <parley-chat>; several may be given (none)",
     set_frame},
    NOTICES_OPTIONS,
    {"alt", "WS-ADDRESS ...", "another front-end, told to clients; several may be given", set_alt},
    {"turn", "FILE ADDRESS,...", "relays for calls, and the secret that they share with us",
     set_turn},
    {"proxy", "ADDRESS ...", "a proxy whose X-Forwarded-For is believed; several may be given",
     set_proxy},
    {"reach", "NETWORK ...",
     "beside the public internet, ask servers there that users name: 10.0.0.0/8 (none)", set_reach},
    {"limit-user", "N", "requests a second of one user, in each worker; 0: no limit (2000)",
     set_limit_user},
    {"limit-chat", "N", "messages a second to one chat, likewise (4000)", set_limit_chat},
    {"limit-address", "N", "requests a second from one address, likewise (20000)",
     set_limit_address},
    LIMITS_OPTIONS,
    {"file-bytes-max", "BYTES", "the largest file that people may send (2147483648)",
     set_file_bytes_max},
    {"file-quota", "BYTES", "what all files of one user may take (21474836480)", set_file_quota},
    {"files", "cluster|s3", "where the files that people send lie (cluster)", set_files},
    {"s3", "URL", "the bucket: https://HOST/BUCKET, as browsers reach it, too", set_s3},
    {"s3-region", "NAME", "its region (us-east-1)", set_s3_region},
    {"s3-login", "FILE", "KEY-ID:SECRET for it", set_s3_login},
    {"web", "FOLDER", "serve the web client in FOLDER", set_web},
    {"index", "FOLDER|HOST:PORT,...",
     "keep a search index in FOLDER, which may be deleted; or ask front-ends that do (none: no "
     "search)",
     set_index},
    {"previews", "on|off", "ask the pages that people link to for a preview (on)", set_previews},
    LOGGING_OPTIONS(set_log_level, set_log_format),
    {"check", NULL, "only check the configuration", set_check},
    {"help", NULL, "print this", set_help},
    {"version", NULL, "print the version", set_version},
    {"protocol", NULL, "print the reference of the operations", set_protocol},
};

void front_config_usage(void)
{
    printf("usage: chatd --listen HOST:PORT --nodes HOST:PORT,... [options]\n");
    options_usage(OPTIONS, ARRAY_COUNT(OPTIONS));
}

/* What does not go together; NULL: nothing. */
static const char *judge_tls(const struct front_config *config)
{
    if (config->tls_cert == NULL && config->tls_key != NULL)
        return "tls-key is of no use without tls-cert = FILE";
    if (config->tls_cert == NULL && config->http.port != 0)
        return "http is the port beside TLS: it needs tls-cert = FILE (without TLS, listen is all)";
    if (config->http.port == 0 && config->acme != NULL)
        return "challenges are answered at port 80: acme needs http = HOST:80";
    if (config->http.port != 0 &&
        (same_address(&config->http, &config->listen) || same_address(&config->http, &config->ops)))
        return "http needs an address of its own";
    return NULL;
}

static const char *judge_oidc(const struct front_oidc *oidc)
{
    bool whole = oidc->issuer != NULL && oidc->client != NULL && oidc->secret != NULL;
    bool none = oidc->issuer == NULL && oidc->client == NULL && oidc->secret == NULL;
    return whole || none ? NULL : "oidc, oidc-client and oidc-secret are needed together";
}

static const char *judge_files(const struct front_files *files)
{
    if (files->in_s3 && files->bucket.origin == NULL)
        return "files = s3 needs s3 = URL: the bucket";
    bool together = (files->bucket.origin == NULL) == (files->bucket.login == NULL);
    return together ? NULL : "s3 and s3-login are needed together";
}

int front_config_read(int argc, char **argv, struct front_config *config,
                      char why[OPTIONS_WHY_BYTES])
{
    const char *file = options_peek(argc, argv, "config"), *missing = NULL;
    *config = (struct front_config){
        .workers_count = WORKERS_DEFAULT,
        .logging = LOGGING_DEFAULT,
        .oidc = {.days = OIDC_DAYS_DEFAULT},
        .files = {.bytes_max = FILE_LIMIT_DEFAULT, .quota = 10 * FILE_LIMIT_DEFAULT},
        .limits = LIMITS_DEFAULT,
        .limit_user = RATE_USER_DEFAULT,
        .limit_chat = RATE_CHAT_DEFAULT,
        .limit_address = RATE_ADDRESS_DEFAULT};
    if (file != NULL &&
        options_file(file, "chatd", OPTIONS, ARRAY_COUNT(OPTIONS), config, why) != 0)
        return -1;
    if (options_flags(argc, argv, OPTIONS, ARRAY_COUNT(OPTIONS), config, why) != 0) return -1;
    if (config->help || config->version || config->protocol) return 0;
    if (config->listen.port == 0) missing = "--listen HOST:PORT";
    if (config->nodes_count == 0) missing = "--nodes HOST:PORT,...";
    const char *wrong = judge_tls(config);
    if (wrong == NULL) wrong = notices_config_judge(config);
    if (wrong == NULL) wrong = judge_oidc(&config->oidc);
    if (wrong == NULL) wrong = restrict_keys(config);
    if (wrong == NULL) wrong = judge_files(&config->files);
    if (missing != NULL)
        snprintf(why, OPTIONS_WHY_BYTES, "%s is needed, as a flag or in the file", missing);
    else if (same_address(&config->listen, &config->ops))
        snprintf(why, OPTIONS_WHY_BYTES, "listen and ops need an address each");
    else if (wrong != NULL)
        snprintf(why, OPTIONS_WHY_BYTES, "%s", wrong);
    else
        return tls_settings_whole(&config->tls, why);
    return -1;
}

/* Each may be NULL. */
static bool same_text(const char *a, const char *b)
{
    return a == b || (a != NULL && b != NULL && strcmp(a, b) == 0);
}

const char *front_config_fixed(const struct front_config *old, const struct front_config *new)
{
    if (!same_address(&old->listen, &new->listen)) return "listen";
    if (!same_address(&old->ops, &new->ops)) return "ops";
    if (!same_address(&old->http, &new->http)) return "http";
    if (!same_text(old->acme, new->acme)) return "acme";
    if ((old->tls_cert == NULL) != (new->tls_cert == NULL)) return "tls-cert";
    if (old->tls.mode != new->tls.mode) return "cluster-tls";
    if (old->workers_count != new->workers_count) return "workers";
    if (old->limits.memory_bytes != new->limits.memory_bytes) return "memory";
    if (old->logging.json != new->logging.json) return "log-format";
    if (!same_text(old->web, new->web)) return "web";
    if (!same_text(old->index.folder, new->index.folder)) return "index";
    bool alike = old->proxies_count == new->proxies_count;
    for (size_t i = 0; i < old->proxies_count && alike; i++)
        alike = strcmp(old->proxies[i], new->proxies[i]) == 0;
    if (!alike) return "proxy";
    bool same = old->nodes_count == new->nodes_count;
    for (unsigned i = 0; i < old->nodes_count && same; i++)
        same = same_address(&old->nodes[i], &new->nodes[i]);
    return same ? NULL : "nodes";
}

void front_config_free(struct front_config *config)
{
    for (size_t i = 0; i < config->keys_count; i++) {
        free((void *)(uintptr_t)config->keys[i].alg);
        free((void *)(uintptr_t)config->keys[i].kid);
        free((void *)(uintptr_t)config->keys[i].key.data);
    }
    for (size_t i = 0; i < config->origins_count; i++)
        free(config->origins[i]);
    for (size_t i = 0; i < config->frames_count; i++)
        free(config->frames[i]);
    for (size_t i = 0; i < config->alts_count; i++)
        free(config->alts[i]);
    turn_free(config);
    for (size_t i = 0; i < config->proxies_count; i++)
        free(config->proxies[i]);
    free(config->issuer);
    notices_config_free(config);
    free(config->audience);
    free(config->oidc.issuer);
    free(config->oidc.client);
    free(config->oidc.secret);
    free(config->oidc.admins);
    free(config->oidc.guests);
    for (size_t i = 0; i < config->restricted_count; i++)
        free(config->restricted[i]);
    bucket_free(&config->files.bucket);
    free(config->web);
    free(config->index.folder);
    free(config->tls_cert);
    free(config->tls_key);
    free(config->acme);
    *config = (struct front_config){0};
}
