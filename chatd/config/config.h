/* chatd/config/config.h -- a front-end's configuration, from a file and from flags.
 *
 * Owns:   all it points to, until front_config_free. Thread: any, once read; it never changes.
 * Errors: -1, and one line for the user. Format: INI, section [chatd]; see `chatd --help`. */
#ifndef CHATD_CONFIG_CONFIG_H_
#define CHATD_CONFIG_CONFIG_H_

#include "chatd/client/auth.h"
#include "chatd/config/config_limits.h"
#include "chatd/config/config_notices.h"
#include "chatd/config/values.h"
#include "chatd/ldap/settings.h"
#include "chatd/net/egress.h"
#include "chatd/opensearch/settings.h"
#include "raft/http/outbound_proxy.h"
#include "raft/program/logging.h"
#include "raft/program/options.h"
#include "raft/s3/bucket.h"
#include "raft/tls/tls_keys.h"

enum {
    CONFIG_WORKERS_MAX = 64,
    CONFIG_NODES_MAX = NODES_MAX,
};

#define OIDC_EVERYONE "everyone"

/* The company's identity provider: chatd/sso/oidc.h. All owned. */
struct front_oidc {
    char *issuer; /* NULL: there is none. */
    char *client, *secret;
    char *users;   /* The group that may have accounts, OIDC_EVERYONE, or NULL. */
    char *admins;  /* The group of administrators; NULL: the provider does not say who is one. */
    char *guests;  /* The group of guests; NULL: the provider does not say who is one. */
    uint64_t days; /* So long people are signed in by it. */
    uint64_t interval_s; /* How often the provider is asked whether people still have access. */
    const struct outbound_proxy *proxy; /* Borrowed. */
};

/* What people may send: chatd/files/. */
struct front_files {
    uint64_t bytes_max; /* Of one file, */
    uint64_t quota;     /* and of all of one user's. */
    bool in_s3;         /* Files go into the bucket. Those that are there are read in any case. */
    struct bucket bucket;
};

enum { CONFIG_INDEXES_MAX = 8 };

/* Where `find` looks: in one of the two, or nowhere. */
struct front_index {
    char *folder;                                  /* Of its own index; owned. */
    struct env_address others[CONFIG_INDEXES_MAX]; /* Front-ends that have one. */
    unsigned others_count;
};

struct front_config {
    struct env_address listen; /* Clients: WebSocket and HTTP. */
    struct env_address ops;    /* Operators: raft/program/ops.h; port 0: none. */
    struct env_address http;   /* Beside TLS: chatd/net/http_redirect.h; port 0: none. */
    char *tls_cert, *tls_key;  /* Files: chatd/net/https.h; NULL: clients speak HTTP. */
    char *acme;                /* Folder of challenges; NULL: none are answered. */
    struct env_address nodes[CONFIG_NODES_MAX];
    unsigned nodes_count;
    struct tls_settings tls; /* To the nodes. */
    uint64_t workers_count;
    uint64_t idle_timeout_s; /* 0: the default of the transport. */
    uint64_t stop_delay_s;
    struct auth_key keys[AUTH_KEYS_MAX]; /* Owned. */
    size_t keys_count;
    char *restricted[CONFIG_LIST_MAX], *unrestricted[CONFIG_LIST_MAX]; /* Ids of keys, or "*". */
    size_t restricted_count, unrestricted_count;
    char *issuer, *audience; /* Owned; NULL: not checked. */
    struct front_mail mail;
    struct front_apps apps;
    struct front_oidc oidc;
    struct ldap_settings ldap;
    struct front_files files;
    char *origins[CONFIG_LIST_MAX];
    size_t origins_count;
    char *frames[CONFIG_LIST_MAX]; /* Origins whose pages may show /frame.html. */
    size_t frames_count;
    char *alts[CONFIG_LIST_MAX]; /* ws:// or wss:// addresses of the other front-ends. */
    size_t alts_count;
    char *turn_secret;            /* Shared with the relays for calls; NULL: there are none. */
    char *turns[CONFIG_LIST_MAX]; /* Their addresses: turn: or turns: URIs. */
    size_t turns_count;
    char *proxies[CONFIG_LIST_MAX]; /* Addresses that tell for whom they ask. */
    size_t proxies_count;
    bool plain_for_all;
    struct egress reach;            /* For URLs from operators and administrators. */
    struct egress user_reach;       /* For URLs that any user can choose. */
    struct outbound_proxy outbound; /* Those, oidc and the bucket point to it. */
    uint64_t limit_user, limit_chat, limit_address; /* Requests a second; 0: as many as come. */
    struct front_limits limits;
    char *web; /* Folder of the web client; NULL: none is served. */
    struct front_index index;
    struct opensearch_settings opensearch;
    char *data_key; /* The file with the keys that encrypt the index; NULL: there is none. */
    struct logging logging;
    bool no_compression;
    bool no_previews; /* Of links. */
    bool no_health_messages;
    uint64_t upgrade_days; /* The waiting period of chatd/health/upgrade.h. */
    bool check;            /* Only read the configuration. */
    bool help, version, protocol;
};

/* Whether this front-end maintains a search index, with either engine. */
static inline bool front_config_indexes(const struct front_config *config)
{
    return config->index.folder != NULL || config->opensearch.urls_count > 0;
}

/* Defaults, then the file of --config, then the flags; then what must be there is checked. */
MUST_CHECK int front_config_read(int argc, char **argv, struct front_config *config,
                                 char why[OPTIONS_WHY_BYTES]);
/* Warn of each option that differs between them, but cannot change while chatd runs. */
void front_config_warn_restart(struct diag *diag, const struct front_config *old,
                               const struct front_config *new);
void front_config_usage(void);
void front_config_free(struct front_config *config);

#endif /* CHATD_CONFIG_CONFIG_H_ */
