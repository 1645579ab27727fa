/* chatd/config/config.c -- see config.h. Calls auth and the options of raft/program/. */
#include "chatd/config/config.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "chatd/config/default_workers.h"
#include "chatd/config/values.h"
#include "chatd/net/oauth.h"
#include "chatd/net/transport.h"
#include "log/base/bytes.h"
#include "raft/http/url.h"
#include "raft/program/drill.h"
#include "raft/program/shared_settings.h"
#include "raft/program/small_file.h"
#include "raft/program/start.h"

enum {
    UPGRADE_DAYS_DEFAULT = 7,
    /* A leaver is out within 10 minutes even if the job moves to another front-end meanwhile. */
    OIDC_INTERVAL_S_DEFAULT = 240,
    OIDC_INTERVAL_S_MAX = 6 * 3600,
    OIDC_DAYS_DEFAULT = 7,
    OIDC_DAYS_MAX = 365,          /* As long as any browser is signed in. */
    MEMORY_BYTES_MIN = 128 << 20, /* One password hash takes half of it. */
    WORK_MS_MAX = 64000,
    BLOCKS_LIMIT_MAX = 3000, /* The whole list must fit into one read of 256 KiB. */
    COUNT_MAX = 1000000000,
};

/* ---- checks of single values ---- */

static const char *judge_origin(const char *text)
{
    const char *host = strstr(text, "://");
    bool good = (starts_with(text, "http://") || starts_with(text, "https://")) &&
                host[3] != '\0' && strchr(host + 3, '/') == NULL;
    return good ? NULL : "expected an origin without a path: http://HOST:PORT or https://HOST";
}

/* It stands in a header, between others: nothing in it may end it there. */
static const char *judge_frame(const char *text)
{
    static const char HOST[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-:[]*";
    const char *why = judge_origin(text);
    if (why != NULL) return why;
    const char *host = strstr(text, "://") + 3;
    return host[strspn(host, HOST)] == '\0'
               ? NULL
               : "a host name may contain only letters, digits, dots and hyphens";
}

static const char *judge_alt(const char *text)
{
    bool good = starts_with(text, "ws://") || starts_with(text, "wss://");
    return good ? NULL : "expected the URL of another front-end: ws://HOST:PORT/ws or wss://...";
}

static const char TURN_EXPECTED[] =
    "expected the FILE with the relays' secret, then turn:HOST:PORT or turns:...";

static const char *judge_turn(const char *text)
{
    bool good = starts_with(text, "turn:") || starts_with(text, "turns:");
    return good ? NULL : TURN_EXPECTED;
}

static const char *judge_proxy(const char *text)
{
    struct network network;
    return transport_proxy_parse(text, &network) == 0 ? NULL
                                                      : "expected an IP address such as 192.0.2.1, "
                                                        "or a network such as 10.0.0.0/16 with all "
                                                        "host bits zero";
}

static const char *check_no_proxy(const char *text)
{
    return outbound_exception_valid(text)
               ? NULL
               : "expected a domain such as example.org or a network such as 10.0.0.0/8, without a "
                 "port";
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

static bool is_server(const char *url)
{
    return url_locality(url, "http") != URL_INVALID &&
           strpbrk(strstr(url, "://") + 3, "/?#") == NULL;
}

static bool is_https_server(const char *url)
{
    return starts_with(url, "https://") && is_server(url);
}

static int parse_rate(uint64_t *rate, const char *value, const char **why)
{
    return config_number(rate, value, why, 0, RATE_PER_S_MAX,
                         "expected 0 to 1000000 requests per second");
}

static int parse_count(uint64_t *count, const char *value, const char **why)
{
    return config_number(count, value, why, 0, COUNT_MAX,
                         "expected a number up to 1000000000, or 0 for no limit");
}

/* ---- options that fill one field ---- */

/* Define set_NAME for struct option. It calls a parser like those of values.h with the field, the
 * value, why, and any further arguments. */
#define SETTER(name, parse, field, ...)                                   \
    static int set_##name(void *arg, const char *value, const char **why) \
    {                                                                     \
        struct front_config *config = arg;                                \
        return parse(field, value, why, ##__VA_ARGS__);                   \
    }

SETTER(listen, config_address, &config->listen)
SETTER(http, config_address, &config->http)
SETTER(ops, config_address, &config->ops)
SETTER(tls_cert, config_path, &config->tls_cert)
SETTER(tls_key, config_path, &config->tls_key)
SETTER(acme, config_path, &config->acme)
SETTER(data_key, config_text, &config->data_key)
SETTER(web, config_path, &config->web)
SETTER(cluster_cert, tls_set_path, config->tls.cert)
SETTER(cluster_ca, tls_set_path, config->tls.ca)
SETTER(cluster_tls, tls_set_mode, &config->tls.mode)
SETTER(idle_timeout, config_seconds, &config->idle_timeout_s, 1, 7200, "1 to 7200 seconds")
SETTER(stop_delay, config_seconds, &config->stop_delay_s, 0, 300, "0 to 300 seconds")
SETTER(workers, config_number, &config->workers_count, 1, CONFIG_WORKERS_MAX, "1 to 64 workers")
SETTER(origin, config_origins, config->origins, &config->origins_count, judge_origin)
SETTER(frame, config_origins, config->frames, &config->frames_count, judge_frame)
SETTER(alt, config_list, config->alts, &config->alts_count, judge_alt)
SETTER(proxy, config_list, config->proxies, &config->proxies_count, judge_proxy)
SETTER(no_proxy, config_list, config->outbound.exceptions, &config->outbound.exceptions_count,
       check_no_proxy)
_Static_assert((int)OUTBOUND_EXCEPTIONS_MAX == CONFIG_LIST_MAX, "config_list fills the exceptions");
SETTER(outbound_dns, config_choice, &config->outbound.resolves, "proxy", "local",
       "expected `local` or `proxy`")
SETTER(plain_http, config_choice, &config->plain_for_all, "any", "local",
       "expected `local` or `any`")
SETTER(compression, config_off, &config->no_compression)
SETTER(previews, config_off, &config->no_previews)
SETTER(health_messages, config_off, &config->no_health_messages)
SETTER(upgrade_days, config_number, &config->upgrade_days, 1, 90, "expected a number from 1 to 90")
SETTER(log_level, logging_set_level, &config->logging)
SETTER(log_format, logging_set_format, &config->logging)
SETTER(check, config_flag, &config->check)
SETTER(help, config_flag, &config->help)
SETTER(version, config_flag, &config->version)
SETTER(protocol, config_flag, &config->protocol)

SETTER(issuer, config_text, &config->issuer)
SETTER(audience, config_text, &config->audience)
SETTER(oidc, config_checked, &config->oidc.issuer, oauth_url_valid,
       "expected the provider's issuer URL: https://HOST or https://HOST/PATH")
SETTER(oidc_client, config_text, &config->oidc.client)
SETTER(oidc_users, config_text, &config->oidc.users)
SETTER(oidc_admins, config_text, &config->oidc.admins)
SETTER(oidc_guests, config_text, &config->oidc.guests)
SETTER(oidc_secret, config_secret, &config->oidc.secret)
SETTER(oidc_days, config_number, &config->oidc.days, 1, OIDC_DAYS_MAX, "1 to 365 days")
SETTER(oidc_interval, config_seconds, &config->oidc.interval_s, 1, OIDC_INTERVAL_S_MAX,
       "expected 1 to 21600 seconds, or a duration such as 4m or 1h")

SETTER(ldap_url, config_list, config->ldap.urls, &config->ldap.urls_count, ldap_setting_check_url)
_Static_assert((int)LDAP_URLS_MAX == CONFIG_LIST_MAX, "config_list fills the URLs");
SETTER(ldap_ca, config_path, &config->ldap.ca)
SETTER(ldap_bind_dn, config_text, &config->ldap.bind_dn)
SETTER(ldap_password, config_secret, &config->ldap.password)
SETTER(ldap_base, config_checked, &config->ldap.base, ldap_setting_is_dn,
       "expected a DN such as dc=example,dc=org")
SETTER(ldap_users, config_checked, &config->ldap.users, ldap_setting_is_filter,
       "expected one LDAP filter in parentheses, such as (employeeType=staff)")
SETTER(ldap_admins, config_checked, &config->ldap.admins, ldap_setting_is_dn,
       "expected a group's DN, such as cn=admins,dc=example,dc=org")
SETTER(ldap_guests, config_checked, &config->ldap.guests, ldap_setting_is_dn,
       "expected a group's DN, such as cn=guests,dc=example,dc=org")
SETTER(ldap_interval, config_seconds, &config->ldap.interval_s, 1, LDAP_INTERVAL_S_MAX,
       "expected 1 to 86400 seconds, or a duration such as 2m or 1h")

SETTER(mail, config_checked, &config->mail.server, smtp_url_valid,
       "expected the mail server's URL: smtp://HOST:PORT or smtps://HOST:PORT")
SETTER(mail_from, config_mail_from, &config->mail)
SETTER(mail_oauth, config_checked, &config->mail.oauth.token_url, oauth_url_valid,
       "expected the URL of the provider's token endpoint: https://HOST/PATH")
SETTER(mail_oauth_client, config_text, &config->mail.oauth.id)
SETTER(mail_oauth_secret, config_secret, &config->mail.oauth.secret)
SETTER(mail_oauth_scope, config_text, &config->mail.oauth.scope)
SETTER(mail_oauth_refresh, config_secret, &config->mail.oauth.refresh_token)
SETTER(mail_oauth_user, config_text, &config->mail.oauth_user)
SETTER(mail_after, config_seconds, &config->mail.after_s, 1, MAIL_AFTER_S_MAX,
       "expected 1 to 604800 seconds, or a duration such as 15m, 1h or 7d")
SETTER(apns, config_server, &config->apps.apns.server, is_https_server,
       "expected https://api.push.apple.com or https://api.sandbox.push.apple.com, without a path")
SETTER(apns_key, config_apns_key, &config->apps.apns)
SETTER(apns_topic, config_checked, &config->apps.apns.topic, config_is_app_name,
       "expected the app's bundle id, such as org.example.chat")
SETTER(fcm, config_server, &config->apps.fcm.server, is_server,
       "expected https://fcm.googleapis.com, without a path")
SETTER(fcm_account, config_fcm_account, &config->apps.fcm)

SETTER(limit_user, parse_rate, &config->limit_user)
SETTER(limit_chat, parse_rate, &config->limit_chat)
SETTER(limit_address, parse_rate, &config->limit_address)
SETTER(limit_connections, parse_count, &config->limits.connections)
SETTER(limit_members, parse_count, &config->limits.members)
SETTER(limit_bots, parse_count, &config->limits.bots)
SETTER(limit_groups, parse_count, &config->limits.daily_groups)
SETTER(limit_adds, parse_count, &config->limits.daily_adds)
SETTER(limit_webhooks, parse_count, &config->limits.daily_webhooks)
SETTER(limit_work, config_number, &config->limits.work_ms, 0, WORK_MS_MAX,
       "expected 1 to 64000 milliseconds per second, or 0 for no limit")
SETTER(spare_capacity, config_off, &config->limits.no_spare_capacity)
SETTER(limit_blocks, config_number, &config->limits.blocks, 1, BLOCKS_LIMIT_MAX, "1 to 3000 users")
SETTER(limit_message_bytes, config_bytes, &config->limits.daily_bytes, 0, (uint64_t)1 << 50,
       "expected a size such as 1GiB, or 0 for no limit")
SETTER(memory_bytes, config_bytes, &config->limits.memory_bytes, MEMORY_BYTES_MIN,
       (uint64_t)1 << 40, "expected a size such as 1GiB, at least 134217728 bytes (128 MiB)")

static int set_memory(void *arg, const char *value, const char **why)
{
    ((struct front_config *)arg)->limits.memory_is_set = true;
    return set_memory_bytes(arg, value, why);
}

SETTER(file_bytes_max, config_bytes, &config->files.bytes_max, 0, FILE_LIMIT_MAX,
       "expected a size such as 2GiB, at most 1TiB")
SETTER(file_quota, config_bytes, &config->files.quota, 0, (uint64_t)1 << 52,
       "expected a size such as 20GiB")
SETTER(files, config_choice, &config->files.in_s3, "s3", "cluster", "expected `cluster` or `s3`")
SETTER(s3_region, config_text, &config->files.bucket.region)

/* ---- options that need code of their own ---- */

/* The file was read before the flags. */
static int set_config(void *arg, const char *value, const char **why)
{
    (void)arg;
    (void)value;
    (void)why;
    return 0;
}

static int set_drill(void *arg, const char *value, const char **why)
{
    (void)arg, (void)value, (void)why;
    drill_enter();
    return 0;
}

static int set_nodes(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    return option_addresses(value, config->nodes, CONFIG_NODES_MAX, &config->nodes_count, why);
}

/* Returns why the key cannot be used, or NULL. */
static const char *add_key(struct front_config *config, struct slice alg, struct slice kid,
                           struct slice bytes)
{
    if (config->keys_count == AUTH_KEYS_MAX) return "at most 16 keys are allowed";
    struct auth_key key = {.alg = mem_string(alg),
                           .kid = kid.len == 0 ? NULL : mem_string(kid),
                           .key = {mem_copy(bytes.data, bytes.len), bytes.len}};
    config->keys[config->keys_count++] = key;
    return judge_key(&key);
}

/* ALG:KID:FILE; KID may be empty. */
static int set_key(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    char memory[KEY_FILE_BYTES_MAX], copy[KEY_FILE_BYTES_MAX];
    struct slice path = slice_str(value), alg = slice_split(&path, ':'),
                 kid = slice_split(&path, ':'), raw;
    *why = "expected ALG:KID:FILE, where ALG is HS256, RS256 or ES256 and KID may be empty";
    if (path.len == 0) return -1;
    *why = "cannot read the key file";
    if (!small_file_read(path.data, memory, sizeof(memory), &raw)) return -1;
    struct slice clean = secret_clean(memcpy(copy, raw.data, raw.len), raw.len);
    bool shared = slice_is(alg, "HS256");
    raw = secret_trim(raw);
    if (shared) secret_warn_of_spaces(path.data, clean);
    /* An application may sign with the file's exact bytes, byte order mark included. */
    *why = add_key(config, alg, kid, shared ? raw : clean);
    if (*why == NULL && shared && clean.len != raw.len && clean.len >= AUTH_SECRET_BYTES_MIN)
        *why = add_key(config, alg, kid, clean);
    return *why == NULL ? 0 : -1;
}

static int set_restrict_key(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    *why = "at most 64 key ids are allowed";
    if (config->restricted_count == CONFIG_LIST_MAX) return -1;
    return config_text(&config->restricted[config->restricted_count++], value, why);
}

static int set_unrestricted_key(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    *why = "at most 64 key ids are allowed";
    if (config->unrestricted_count == CONFIG_LIST_MAX) return -1;
    return config_text(&config->unrestricted[config->unrestricted_count++], value, why);
}

static int set_mail_login(void *arg, const char *value, const char **why)
{
    char **login = &((struct front_config *)arg)->mail.login;
    int rv = config_secret(login, value, why);
    if (rv != 0) return rv;
    *why = "expected a file that contains USER:PASSWORD for the mail server";
    return strchr(*login, ':') != NULL ? 0 : -1;
}

/* FILE ADDRESS,... */
static int set_turn(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    char *path = config_next_item(&value);
    int rv = config_secret(&config->turn_secret, path == NULL ? "" : path, why);
    if (rv != 0 && path != NULL && judge_turn(path) == NULL) *why = TURN_EXPECTED;
    free(path);
    config_list_free(config->turns, &config->turns_count);
    return rv != 0 ? rv : config_list(config->turns, value, why, &config->turns_count, judge_turn);
}

/* NETWORK,... */
static int add_networks(struct egress *reach, const char *value, const char **why)
{
    int rv = -1;
    *why = "expected a network such as 10.0.0.0/8 or fd00::/8, with all host bits zero";
    for (char *item; (item = config_next_item(&value)) != NULL; reach->networks_count++) {
        bool full = reach->networks_count == EGRESS_NETWORKS_MAX;
        if (full) *why = "at most 64 networks are allowed";
        rv = full ? -1 : network_parse(item, &reach->networks[reach->networks_count]);
        free(item);
        if (rv != 0) break;
    }
    return rv;
}

static int set_reach(void *arg, const char *value, const char **why)
{
    return add_networks(&((struct front_config *)arg)->reach, value, why);
}

static int set_user_reach(void *arg, const char *value, const char **why)
{
    return add_networks(&((struct front_config *)arg)->user_reach, value, why);
}

static int set_outbound(void *arg, const char *value, const char **why)
{
    *why = OUTBOUND_URL_EXPECTED;
    return outbound_proxy_set_url(&((struct front_config *)arg)->outbound, value);
}

static int set_outbound_login(void *arg, const char *value, const char **why)
{
    *why = OUTBOUND_LOGIN_EXPECTED;
    return outbound_proxy_read_login(&((struct front_config *)arg)->outbound, value);
}

static int set_s3(void *arg, const char *value, const char **why)
{
    *why = "expected https://HOST/BUCKET or https://BUCKET.HOST, optionally followed by /FOLDER";
    return bucket_set_url(&((struct front_config *)arg)->files.bucket, value);
}

static int set_s3_login(void *arg, const char *value, const char **why)
{
    *why = "expected " CREDENTIALS_EXPECTED;
    return bucket_set_login(&((struct front_config *)arg)->files.bucket, value);
}

static int set_index(void *arg, const char *value, const char **why)
{
    struct front_index *index = &((struct front_config *)arg)->index;
    free(index->folder);
    *index = (struct front_index){.folder = NULL};
    if (value[0] == '/') return config_path(&index->folder, value, why);
    int rv = option_addresses(value, index->others, CONFIG_INDEXES_MAX, &index->others_count, why);
    *why = "expected an absolute path, or up to 8 front-ends that have an index: HOST:PORT,...";
    return rv;
}

static const char *check_opensearch_url(const char *url)
{
    bool valid = url_locality(url, "http") != URL_INVALID && strpbrk(url, "?#") == NULL;
    return valid
               ? NULL
               : "expected https://HOST:PORT or http://HOST:PORT; a login goes in opensearch-login";
}

static int set_opensearch(void *arg, const char *value, const char **why)
{
    struct opensearch_settings *settings = &((struct front_config *)arg)->opensearch;
    _Static_assert((int)OPENSEARCH_URLS_MAX == (int)CONFIG_LIST_MAX, "config_list fills it");
    return config_list(settings->urls, value, why, &settings->urls_count, check_opensearch_url);
}

static int set_opensearch_login(void *arg, const char *value, const char **why)
{
    char **login = &((struct front_config *)arg)->opensearch.login;
    if (config_secret(login, value, why) != 0) return -1;
    *why = "expected a file that contains USER:PASSWORD for OpenSearch";
    return strchr(*login, ':') != NULL ? 0 : -1;
}

static bool is_readable_file(const char *path)
{
    return access(path, R_OK) == 0;
}

static int set_opensearch_ca(void *arg, const char *value, const char **why)
{
    return config_checked(&((struct front_config *)arg)->opensearch.ca, value, why,
                          is_readable_file, "expected a readable file with PEM certificates");
}

static bool is_index_prefix(const char *text)
{
    size_t len = strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789_-");
    return len > 0 && len <= OPENSEARCH_PREFIX_BYTES_MAX && text[len] == '\0' && text[0] != '_' &&
           text[0] != '-';
}

static int set_opensearch_prefix(void *arg, const char *value, const char **why)
{
    return config_checked(
        &((struct front_config *)arg)->opensearch.prefix, value, why, is_index_prefix,
        "expected up to 64 lowercase letters, digits, - and _, starting with a letter or digit");
}

static const struct option OPTIONS[] = {
    {.help = "Listening for clients"},
    {"listen", "HOST:PORT", "serve WebSocket and HTTP clients on this address (required)",
     set_listen},
    {"tls-cert", "FILE", "serve clients over TLS with this certificate chain", set_tls_cert},
    {"tls-key", "FILE",
     "read the certificate's private key from FILE (default: the certificate file)", set_tls_key},
    {"http", "HOST:PORT", "redirect plain HTTP on this address to HTTPS; requires tls-cert",
     set_http},
    {"acme", "FOLDER", "answer ACME challenges from certbot's webroot FOLDER; requires http",
     set_acme},
    {"proxy", "ADDRESS|NETWORK ...",
     "trust X-Forwarded-For and X-Forwarded-Proto from reverse proxies at this IP address or "
     "in this network; repeatable",
     set_proxy},
    {"plain-http", "local|any",
     "without tls-cert, serve only loopback and the addresses in proxy, or anyone (default: local)",
     set_plain_http},
    {"idle-timeout", "SECONDS",
     "close an idle HTTP connection after this time, which must exceed the load balancer's "
     "(default: 75)",
     set_idle_timeout},
    {"stop-delay", "SECONDS",
     "after SIGTERM, fail /readyz but keep serving for this time, so that a load balancer can "
     "notice (default: 0)",
     set_stop_delay},
    {"web", "FOLDER", "serve the web client from FOLDER", set_web},
    {"compression", "on|off",
     "compress large WebSocket messages and API responses for clients that support it (default: "
     "on)",
     set_compression},
    {"origin", "ORIGIN ...",
     "allow pages from this origin (https://HOST) to connect; repeatable (default: this server's "
     "origin)",
     set_origin},
    {"embed-origin", "ORIGIN ...",
     "allow pages from this origin to embed <parley-chat>; repeatable", set_frame},
    {.name = "frame"},
    {"other-frontend", "URL ...",
     "give clients the URL of another front-end to fail over to: wss://HOST/ws; repeatable",
     set_alt},
    {.name = "alt"},
    {.help = "Connecting to the cluster"},
    {"nodes", "HOST:PORT,...",
     "connect to these logd client addresses; one reachable node is enough (required)", set_nodes},
    TLS_OPTIONS(set_cluster_cert, set_cluster_ca, set_cluster_tls),
    {.help = "Single sign-on"},
    {"oidc", "ISSUER",
     "enable single sign-on with this OpenID Connect provider: https://HOST or https://HOST/PATH",
     set_oidc},
    {"oidc-client", "ID", "set the client id that the provider issued for Parley", set_oidc_client},
    {"oidc-secret", "FILE", "read the client secret from FILE", set_oidc_secret},
    {"oidc-users", "GROUP|" OIDC_EVERYONE,
     "create accounts for members of this identity provider group, or for everyone who can log in "
     "there (default: for verified addresses in the organization's domains)",
     set_oidc_users},
    {"oidc-admins", "GROUP",
     "give the administrator role to members of this identity provider group", set_oidc_admins},
    {"oidc-guests", "GROUP", "give the guest role to members of this identity provider group",
     set_oidc_guests},
    {"oidc-days", "1-365", "end single sign-on sessions after this many days (default: 7)",
     set_oidc_days},
    {"oidc-sync-interval", "SECONDS",
     "ask the provider this often whether each user still has access (default: 240)",
     set_oidc_interval},
    {.help = "LDAP and Active Directory"},
    {"ldap-url", "URL ...",
     "check passwords and sync accounts with this server: ldaps://HOST or ldap://HOST (StartTLS); "
     "repeatable, for replicas",
     set_ldap_url},
    {"ldap-ca", "FILE",
     "trust the certificate authorities in FILE for LDAP (default: the system's)", set_ldap_ca},
    {"ldap-bind-dn", "DN", "search the directory as this service account", set_ldap_bind_dn},
    {"ldap-password-file", "FILE", "read the service account's password from FILE",
     set_ldap_password},
    {"ldap-base", "DN", "search for people under this entry", set_ldap_base},
    {"ldap-users", "FILTER", "admit only people who match this LDAP filter (default: all)",
     set_ldap_users},
    {"ldap-admins", "DN", "give the administrator role to members of this LDAP group",
     set_ldap_admins},
    {"ldap-guests", "DN", "give the guest role to members of this LDAP group", set_ldap_guests},
    {"ldap-sync-interval", "SECONDS",
     "suspend people who have left, and update roles and names, this often (default: 120)",
     set_ldap_interval},
    {.help = "Your own tokens (JWT)"},
    {"key", "ALG:KID:FILE ...",
     "verify tokens with the key in FILE; ALG is HS256, RS256 or ES256, and the key id KID may be "
     "empty; repeatable (default: accept no tokens)",
     set_key},
    {"unrestricted-key", "KID ...",
     "let tokens signed with key KID act as any Parley account or bot; * means all keys; "
     "repeatable",
     set_unrestricted_key},
    {"restrict-key", "KID ...",
     "exempt key KID from unrestricted-key; * means all keys; repeatable", set_restrict_key},
    {"issuer", "TEXT", "accept only tokens with this iss claim", set_issuer},
    {"audience", "TEXT", "accept only tokens with this aud claim", set_audience},
    {.help = "Email and push notifications"},
    {"mail", "SERVER",
     "send email through this server: smtp://HOST:PORT (STARTTLS) or smtps://HOST:PORT; requires "
     "mail-from and origin",
     set_mail},
    {"mail-from", "ADDRESS",
     "send email from this address, which may have a name: Example Chat <chat@example.org>",
     set_mail_from},
    {"mail-login", "FILE", "read USER:PASSWORD for the mail server from FILE", set_mail_login},
    {"mail-oauth", "URL",
     "log in to the mail server with OAuth (XOAUTH2), and get access tokens from this URL",
     set_mail_oauth},
    {"mail-oauth-client", "ID", "request those tokens with this client id", set_mail_oauth_client},
    {"mail-oauth-secret", "FILE", "read that client's secret from FILE", set_mail_oauth_secret},
    {"mail-oauth-scope", "SCOPE",
     "request this scope; Exchange Online requires https://outlook.office365.com/.default",
     set_mail_oauth_scope},
    {"mail-oauth-refresh-token", "FILE",
     "request tokens with the refresh token in FILE, as Gmail requires (default: use the client "
     "credentials grant)",
     set_mail_oauth_refresh},
    {"mail-oauth-user", "ADDRESS", "log in to this mailbox with the token (default: mail-from)",
     set_mail_oauth_user},
    {"digest-after", "SECONDS",
     "email a digest of unread messages to users who have been away for this many seconds "
     "(default: 3600)",
     set_mail_after},
    {.name = "mail-after"},
    {"health-messages", "on|off",
     "tell administrators and channels about health conditions, by message and email (default: on)",
     set_health_messages},
    {"upgrade-days", "1-90", "after an upgrade, allow a rollback for this many days (default: 7)",
     set_upgrade_days},
    {"apns", "SERVER",
     "send push notifications to your iOS app through this server: https://api.push.apple.com",
     set_apns},
    {"apns-key", "TEAM-ID:KEY-ID:FILE", "sign APNs requests with this .p8 key", set_apns_key},
    {"apns-topic", "BUNDLE-ID", "send APNs notifications to the iOS app with this bundle id",
     set_apns_topic},
    {"fcm", "SERVER",
     "send push notifications to your Android app through this server: https://fcm.googleapis.com",
     set_fcm},
    {"fcm-account", "FILE", "read the JSON key of the Firebase service account from FILE",
     set_fcm_account},
    {.help = "File storage"},
    {"files", "cluster|s3", "store new uploads in the cluster or in S3 (default: cluster)",
     set_files},
    {"s3", "URL",
     "use this S3 bucket, which browsers must also be able to reach: https://HOST/BUCKET", set_s3},
    {"s3-region", "NAME", "sign S3 requests for this region (default: us-east-1)", set_s3_region},
    {"s3-login", "FILE",
     "read KEY-ID:SECRET and an optional session token from FILE, and again when it changes "
     "(default: the AWS environment variables)",
     set_s3_login},
    {"file-bytes-max", "BYTES", "limit the size of an uploaded file (default: 2147483648)",
     set_file_bytes_max},
    {"file-quota", "BYTES", "limit the total size of one user's files (default: 21474836480)",
     set_file_quota},
    {.help = "Search, calls and outgoing requests"},
    {"index", "FOLDER|HOST:PORT,...",
     "keep a search index in FOLDER, or forward searches to the listed front-ends, which have an "
     "index (default: no search)",
     set_index},
    {"data-key", "FILE",
     "encrypt the search index with the first key in FILE, and decrypt it with any of them "
     "(default: no encryption)",
     set_data_key},
    {"opensearch", "URL ...",
     "keep the search index in the OpenSearch cluster with these nodes: https://HOST:9200; "
     "repeatable; if index is set too, `parley search rebuild --engine` chooses",
     set_opensearch},
    {"opensearch-login", "FILE", "read USER:PASSWORD for OpenSearch from FILE",
     set_opensearch_login},
    {"opensearch-ca", "FILE",
     "verify OpenSearch's certificate with the authorities in FILE (default: the system's)",
     set_opensearch_ca},
    {"opensearch-prefix", "NAME",
     "start the names of OpenSearch indexes with NAME (default: parley)", set_opensearch_prefix},
    {"turn", "FILE ADDRESS,...",
     "offer these TURN relays (turn:HOST:PORT) for calls, and read their shared secret from FILE",
     set_turn},
    {"previews", "on|off", "fetch link previews (default: on)", set_previews},
    {"allow-network", "NETWORK ...",
     "allow webhooks, commands and bots to connect to this private network, such as "
     "10.0.0.0/8; repeatable",
     set_reach},
    {.name = "reach"},
    {"allow-user-network", "NETWORK ...",
     "let every user, even a guest, preview the pages of this private network, and receive Web "
     "Push through it; repeatable",
     set_user_reach},
    {"outbound-proxy", "URL",
     "send push, webhook, link preview, S3 and OIDC requests through this HTTP proxy: "
     "http://HOST:PORT (default: none)",
     set_outbound},
    {"outbound-proxy-login", "FILE", "read USER:PASSWORD for the outbound proxy from FILE",
     set_outbound_login},
    {"outbound-proxy-dns", "local|proxy",
     "give the outbound proxy checked IP addresses, or let it resolve host names, in which case it "
     "must block private networks (default: local)",
     set_outbound_dns},
    {"no-proxy", "DOMAIN|NETWORK ...",
     "connect to this domain or network without the outbound proxy; repeatable", set_no_proxy},
    {.help = "Rate limits and quotas"},
    {"limit-user", "N",
     "limit requests per second per user, in each worker; 0: no limit (default: 2000)",
     set_limit_user},
    {"limit-chat", "N",
     "limit messages per second per chat, in each worker; 0: no limit (default: 4000)",
     set_limit_chat},
    {"limit-address", "N",
     "limit requests per second per IP address, in each worker; 0: no limit (default: 20000)",
     set_limit_address},
    {"limit-cpu", "MS",
     "throttle a user who uses more than MS milliseconds of CPU time per second; 0: no limit "
     "(default: 250)",
     set_limit_work},
    {.name = "limit-work"},
    {"spare-capacity", "on|off",
     "let a user exceed limit-user and limit-cpu while other users do not have to wait (default: "
     "on)",
     set_spare_capacity},
    {"limit-connections", "N",
     "limit open connections and HTTP requests per user; 0: no limit (default: 1000)",
     set_limit_connections},
    {"limit-members", "N", "limit members per channel; 0: no limit (default: 100000)",
     set_limit_members},
    {"limit-bots", "N", "limit bots and webhooks per channel; 0: no limit (default: 200)",
     set_limit_bots},
    {"limit-blocks", "1-3000", "limit how many users one user can block (default: 1000)",
     set_limit_blocks},
    {"limit-groups", "N", "limit channels created per user per day; 0: no limit (default: 10000)",
     set_limit_groups},
    {"limit-adds", "N",
     "limit how many times a day one user can add the same person to a channel; 0: no limit "
     "(default: 2500)",
     set_limit_adds},
    {"limit-webhooks", "N", "limit webhooks created per user per day; 0: no limit (default: 250)",
     set_limit_webhooks},
    {"limit-message-bytes", "BYTES",
     "limit bytes written per user per day, excluding files other than a bot's message.txt; 0: no "
     "limit (default: 1073741824)",
     set_limit_message_bytes},
    {.help = "Resources and monitoring"},
    {"workers", "1-64",
     "spread connections over this many worker threads (default: one per core, as memory allows, "
     "up to 8)",
     set_workers},
    {"memory", "BYTES",
     "limit memory for connections, caches, transfers and password hashing; at least 128 MiB "
     "(default: 1073741824, plus 15 KiB for each TLS connection)",
     set_memory},
    {"ops", "HOST:PORT", "serve /metrics, /healthz and /readyz on this address (default: off)",
     set_ops},
    LOGGING_OPTIONS(set_log_level, set_log_format),
    {.help = "Command line only"},
    {"config", "FILE", "read options from the [chatd] section of FILE; flags override them",
     set_config},
    {"drill", NULL, "serve only a restore drill, and contact no other server", set_drill},
    {"check", NULL, "check the configuration and exit", set_check},
    {"help", NULL, "show this help and exit", set_help},
    {"version", NULL, "show the version and exit", set_version},
    {"protocol", NULL, "show the protocol reference and exit", set_protocol},
};

void front_config_usage(void)
{
    printf(
        "usage: chatd --listen HOST:PORT --nodes HOST:PORT,... [options]\n"
        "Run a Parley front-end, which serves the chat protocol and the web client.\n"
        "Example: chatd --listen 0.0.0.0:8001 --nodes 192.0.2.1:7001 --web "
        "/usr/share/parley/web\n");
    options_usage(OPTIONS, ARRAY_COUNT(OPTIONS));
}

/* ---- checks of the whole configuration ---- */

static bool same_address(const struct env_address *a, const struct env_address *b)
{
    return a->port == b->port && strcmp(a->host, b->host) == 0;
}

/* Returns false if one of `ids` matches no key. */
static bool mark_keys(struct front_config *config, char *const ids[], size_t count, bool restricted)
{
    for (size_t i = 0; i < count; i++) {
        bool all = strcmp(ids[i], "*") == 0, found = all;
        for (struct auth_key *key = config->keys; key < config->keys + config->keys_count; key++) {
            if (!all && (key->kid == NULL || strcmp(key->kid, ids[i]) != 0)) continue;
            key->restricted = restricted;
            found = true;
        }
        if (!found) return false;
    }
    return true;
}

/* Returns the error, or NULL. */
static const char *restrict_keys(struct front_config *config)
{
    for (size_t i = 0; i < config->keys_count; i++)
        config->keys[i].restricted = true;
    if (!mark_keys(config, config->unrestricted, config->unrestricted_count, false))
        return "unrestricted-key matches no key: give the KID of a key, or * for all";
    if (!mark_keys(config, config->restricted, config->restricted_count, true))
        return "restrict-key matches no key: give the KID of a key, or * for all";
    return NULL;
}

/* This and the following functions return which options conflict, or NULL. */
static const char *judge_tls(const struct front_config *config)
{
    if (config->tls_cert == NULL && config->tls_key != NULL)
        return "tls-key requires tls-cert = FILE";
    if (config->tls_cert == NULL && config->http.port != 0)
        return "http redirects to HTTPS, so it requires tls-cert = FILE (without TLS, set only "
               "listen)";
    if (config->http.port == 0 && config->acme != NULL)
        return "acme requires http = HOST:80, because ACME challenges arrive on port 80";
    if (config->http.port != 0 &&
        (same_address(&config->http, &config->listen) || same_address(&config->http, &config->ops)))
        return "http must use a different address from listen and ops";
    return NULL;
}

static const char *judge_notices(const struct front_config *config)
{
    const struct front_apns *apns = &config->apps.apns;
    const struct front_fcm *fcm = &config->apps.fcm;
    if ((apns->server == NULL) != (apns->key == NULL) ||
        (apns->server == NULL) != (apns->topic == NULL))
        return "apns, apns-key and apns-topic must be set together";
    if ((fcm->server == NULL) != (fcm->key == NULL))
        return "fcm and fcm-account must be set together";
    if (config->mail.server == NULL) return NULL;
    if (config->mail.from == NULL) return "mail requires mail-from = ADDRESS";
    const char *conflict = config_mail_conflict(&config->mail);
    if (conflict != NULL) return conflict;
    /* If links used the request's Host header, an attacker could point them at another server. */
    return config->origins_count > 0
               ? NULL
               : "mail requires origin = https://HOST, for the links in emails";
}

static const char *judge_oidc(const struct front_oidc *oidc)
{
    bool whole = oidc->issuer != NULL && oidc->client != NULL && oidc->secret != NULL;
    bool none = oidc->issuer == NULL && oidc->client == NULL && oidc->secret == NULL;
    return whole || none ? NULL : "oidc, oidc-client and oidc-secret must be set together";
}

static const char *opensearch_conflict(const struct front_config *config)
{
    const struct opensearch_settings *settings = &config->opensearch;
    if (settings->urls_count > 0 && config->index.others_count > 0)
        return "with opensearch, searches are not forwarded: remove index = HOST:PORT";
    if (settings->urls_count == 0 &&
        (settings->login != NULL || settings->ca != NULL || settings->prefix != NULL))
        return "opensearch-login, opensearch-ca and opensearch-prefix require opensearch = URL";
    return NULL;
}

static const char *judge_files(struct front_files *files)
{
    if (files->in_s3 && files->bucket.origin == NULL)
        return "files = s3 requires the bucket's URL: s3 = URL";
    if (files->bucket.origin != NULL && files->bucket.login == NULL &&
        bucket_set_login(&files->bucket, NULL) != 0)
        return "s3 requires s3-login = FILE, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the "
               "environment";
    bool together = (files->bucket.origin == NULL) == (files->bucket.login == NULL);
    return together ? NULL : "s3 and s3-login must be set together";
}

/* Remove the settings that lead chatd or its clients to other servers. The bucket stays, but only
 * for downloads. */
static void remove_services(struct front_config *config)
{
    config_list_free(config->alts, &config->alts_count);
    config_list_free(config->turns, &config->turns_count);
    free(config->turn_secret);
    config->turn_secret = NULL;
    config_apps_free(&config->apps);
    config->apps = (struct front_apps){0};
    config_mail_free(&config->mail);
    config->mail = (struct front_mail){0};
    ldap_settings_free(&config->ldap);
    config->ldap = (struct ldap_settings){.interval_s = LDAP_INTERVAL_S_DEFAULT};
    free(config->oidc.issuer);
    free(config->oidc.client);
    free(config->oidc.secret);
    free(config->oidc.users);
    free(config->oidc.admins);
    free(config->oidc.guests);
    config->oidc =
        (struct front_oidc){.days = OIDC_DAYS_DEFAULT, .interval_s = OIDC_INTERVAL_S_DEFAULT};
    config_list_free(config->opensearch.urls, &config->opensearch.urls_count);
    free(config->opensearch.login);
    free(config->opensearch.ca);
    free(config->opensearch.prefix);
    config->opensearch = (struct opensearch_settings){0};
    config->index.others_count = 0;
    config->files.in_s3 = false;
    config->no_previews = true;
}

static void remove_https(struct front_config *config)
{
    free(config->tls_cert);
    free(config->tls_key);
    free(config->acme);
    config->tls_cert = config->tls_key = config->acme = NULL;
    config->http.port = 0;
}

int front_config_read(int argc, char **argv, struct front_config *config,
                      char why[OPTIONS_WHY_BYTES])
{
    const char *missing = NULL;
    *config = (struct front_config){
        .logging = LOGGING_DEFAULT,
        .upgrade_days = UPGRADE_DAYS_DEFAULT,
        .oidc = {.days = OIDC_DAYS_DEFAULT, .interval_s = OIDC_INTERVAL_S_DEFAULT},
        .ldap = {.interval_s = LDAP_INTERVAL_S_DEFAULT},
        .files = {.bytes_max = FILE_LIMIT_DEFAULT, .quota = 10 * FILE_LIMIT_DEFAULT},
        .limits = LIMITS_DEFAULT,
        .limit_user = RATE_USER_DEFAULT,
        .limit_chat = RATE_CHAT_DEFAULT,
        .limit_address = RATE_ADDRESS_DEFAULT};
    config->reach.proxy = config->user_reach.proxy = &config->outbound;
    config->oidc.proxy = config->files.bucket.proxy = &config->outbound;
    config->mail.oauth.proxy = &config->outbound;
    if (shared_configure("chatd", argc, argv, OPTIONS, ARRAY_COUNT(OPTIONS), config, why) != 0)
        return -1;
    if (options_environment_check("chatd", argc, argv, OPTIONS, ARRAY_COUNT(OPTIONS), why) != 0)
        return -1;
    if (options_environment("chatd", argc, argv, OPTIONS, ARRAY_COUNT(OPTIONS), config, why) != 0)
        return -1;
    /* A drill must not take the real front-end's port 80, so only flags can turn on HTTPS. */
    for (int i = 1; i < argc; i++)
        if (strcmp(argv[i], "--drill") == 0) remove_https(config);
    if (options_flags(argc, argv, OPTIONS, ARRAY_COUNT(OPTIONS), config, why) != 0) return -1;
    if (drill_is_active()) remove_services(config);
    if (config->workers_count == 0)
        config->workers_count = default_workers(resources_available(), config->limits.memory_bytes);
    if (config->help || config->version || config->protocol) return 0;
    if (config->listen.port == 0) missing = "--listen HOST:PORT";
    if (config->nodes_count == 0) missing = "--nodes HOST:PORT,...";
    const char *wrong = judge_tls(config);
    if (wrong == NULL) wrong = judge_notices(config);
    if (wrong == NULL) wrong = judge_oidc(&config->oidc);
    if (wrong == NULL) wrong = ldap_settings_conflict(&config->ldap);
    if (wrong == NULL) wrong = restrict_keys(config);
    if (wrong == NULL) wrong = judge_files(&config->files);
    if (wrong == NULL) wrong = opensearch_conflict(config);
    if (missing != NULL)
        snprintf(why, OPTIONS_WHY_BYTES,
                 "%s is required, as a flag, an environment variable or in the configuration file",
                 missing);
    else if (same_address(&config->listen, &config->ops))
        snprintf(why, OPTIONS_WHY_BYTES, "listen and ops must use different addresses");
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

void front_config_warn_restart(struct diag *diag, const struct front_config *old,
                               const struct front_config *new)
{
    start_warn_restart(diag, "chatd", !same_address(&old->listen, &new->listen), "listen");
    start_warn_restart(diag, "chatd", !same_address(&old->ops, &new->ops), "ops");
    start_warn_restart(diag, "chatd", !same_address(&old->http, &new->http), "http");
    start_warn_restart(diag, "chatd", !same_text(old->acme, new->acme), "acme");
    start_warn_restart(diag, "chatd", (old->tls_cert == NULL) != (new->tls_cert == NULL),
                       "tls-cert");
    start_warn_restart(diag, "chatd", old->tls.mode != new->tls.mode, "cluster-tls");
    start_warn_restart(diag, "chatd", old->idle_timeout_s != new->idle_timeout_s, "idle-timeout");
    start_warn_restart(diag, "chatd",
                       old->limits.memory_bytes != new->limits.memory_bytes ||
                           old->limits.memory_is_set != new->limits.memory_is_set,
                       "memory");
    start_warn_restart(diag, "chatd", old->workers_count != new->workers_count, "workers");
    start_warn_restart(diag, "chatd", old->logging.json != new->logging.json, "log-format");
    start_warn_restart(diag, "chatd", !same_text(old->web, new->web), "web");
    start_warn_restart(diag, "chatd", !same_text(old->index.folder, new->index.folder), "index");
    start_warn_restart(diag, "chatd",
                       (old->opensearch.urls_count == 0) != (new->opensearch.urls_count == 0),
                       "opensearch");
    start_warn_restart(diag, "chatd", !same_text(old->opensearch.prefix, new->opensearch.prefix),
                       "opensearch-prefix");
    bool alike = old->proxies_count == new->proxies_count;
    for (size_t i = 0; i < old->proxies_count && alike; i++)
        alike = strcmp(old->proxies[i], new->proxies[i]) == 0;
    start_warn_restart(diag, "chatd", !alike, "proxy");
    start_warn_restart(diag, "chatd", old->plain_for_all != new->plain_for_all, "plain-http");
    bool same = old->nodes_count == new->nodes_count;
    for (unsigned i = 0; i < old->nodes_count && same; i++)
        same = same_address(&old->nodes[i], &new->nodes[i]);
    start_warn_restart(diag, "chatd", !same, "nodes");
}

void front_config_free(struct front_config *config)
{
    for (size_t i = 0; i < config->keys_count; i++) {
        free((void *)(uintptr_t)config->keys[i].alg);
        free((void *)(uintptr_t)config->keys[i].kid);
        free((void *)(uintptr_t)config->keys[i].key.data);
    }
    config_list_free(config->origins, &config->origins_count);
    config_list_free(config->frames, &config->frames_count);
    config_list_free(config->proxies, &config->proxies_count);
    free(config->issuer);
    free(config->audience);
    config_list_free(config->restricted, &config->restricted_count);
    config_list_free(config->unrestricted, &config->unrestricted_count);
    bucket_free(&config->files.bucket);
    outbound_proxy_free(&config->outbound);
    free(config->web);
    free(config->index.folder);
    remove_services(config);
    free(config->data_key);
    remove_https(config);
    *config = (struct front_config){0};
}
