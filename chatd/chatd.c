/* chatd/chatd.c -- the front-end daemon: workers that carry chat between clients and the cluster.
 *
 * Happy path: settings, keys, web client into memory, workers one after another, then wait for
 * SIGTERM; drain; end. SIGHUP reads the settings again: keys, issuer, audience, oidc, origin, alt,
 * limits and the certificate count from then on. Exit codes: 0 fine; with one line that says why, 1
 * it cannot start yet (try again), 2 it cannot start so. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "chatd/config/cert_keeper.h"
#include "chatd/front.h"
#include "chatd/libraries.h"
#include "chatd/limits/ledger.h"
#include "chatd/metrics.h"
#include "chatd/net/http_redirect.h"
#include "chatd/operations.h"
#include "chatd/proto/out.h"
#include "chatd/search/index.h"
#include "chatd/sso/oidc.h"
#include "chatd/worker.h"
#include "log/env/env_uv_heap.h"
#include "raft/client/choice.h"
#include "raft/program/data_key_file.h"
#include "raft/program/start.h"
#include "raft/program/version.h"
#include "raft/tls/tls_renewal.h"

enum {
    FILES_OWN = 256, /* Reserved for listeners, loops, the search index and outgoing requests. */
};

/* Settings as they were read once. Workers may look at them until they end: a few KB each. */
struct settings {
    struct front_config config;
    struct auth *auth;
    struct oidc *oidc;
    struct buf alt;
    struct data_keys data_keys; /* Wiped once newer settings replace these. */
    struct front front;
    struct settings *older;
};

struct daemon {
    int argc;
    char **argv;
    struct settings *settings; /* The newest. */
    struct env_uv *uv;         /* Main's loop: signals, the operators' port. */
    struct heap_trimmer trimmer;
    struct diag diag;
    struct webroot *files;
    struct cert_keeper keeper;
    struct tls_keys *keys; /* NULL: nothing is encrypted to the nodes. */
    struct cert_watch cluster;
    struct cluster_choice choice; /* The workers and the index all use the same cluster. */
    struct index *index;          /* NULL: it does not index. */
    unsigned conns_max;
    struct transport_group group;
    uv_sem_t hashing;
    struct ledger *ledger;
    struct worker *workers[CONFIG_WORKERS_MAX];
    unsigned workers_count;
    struct http_redirect *plain; /* NULL: no --http. */
    struct metrics *metrics;     /* NULL: no --ops. */
    struct env_timer stop_timer;
    bool stopping;
};

static int refuse(const char *why)
{
    return start_failed("chatd", ERR_INVAL, why);
}

static void print_protocol(void)
{
    struct buf text = {0};
    ops_reference(&text);
    (void)fwrite(text.data, 1, text.len, stdout);
    buf_free(&text);
}

/* Take as many descriptors as the hard limit allows and the memory plan has use for. Returns how
 * many of them are for clients. */
static unsigned limit_files(const struct front_config *config)
{
    struct rlimit limit;
    CHECK(getrlimit(RLIMIT_NOFILE, &limit) == 0);
    rlim_t files = memory_plan(config).files;
    if (files > limit.rlim_max) files = limit.rlim_max;
    struct rlimit wanted = {files, limit.rlim_max};
    if (setrlimit(RLIMIT_NOFILE, &wanted) != 0 && files > limit.rlim_cur) files = limit.rlim_cur;
    /* Each worker connects to every node, and the cluster may grow while we run. */
    rlim_t own = FILES_OWN + config->workers_count * (NODES_MAX + TRANSPORT_FILES_MORE);
    return (unsigned)(own > files / 2 ? files / 2 : files - own);
}

static void settings_free(struct settings *settings)
{
    auth_destroy(settings->auth);
    oidc_destroy(settings->oidc);
    buf_free(&settings->alt);
    data_keys_wipe(&settings->data_keys);
    front_config_free(&settings->config);
    free(settings);
}

/* A key file that a reload rejects would also stop the next start, so the index reports it. */
static int read_data_keys(struct daemon *d, struct settings *made, char why[OPTIONS_WHY_BYTES])
{
    int rv = data_key_file_read(made->config.data_key, &made->data_keys, why, OPTIONS_WHY_BYTES);
    if (rv == 0) rv = index_check_reload(d->index, &made->data_keys, why);
    if (rv != 0) index_reload_failed(d->index, why);
    return rv;
}

/* Not 0: why is the line for the user. */
static int settings_open(struct daemon *d, char why[OPTIONS_WHY_BYTES])
{
    struct settings *made = mem_zero(sizeof(*made));
    struct front_config *config = &made->config;
    const char *wrong = NULL;
    size_t which = 0;
    int rv = front_config_read(d->argc, d->argv, config, why);
    bool tokens = config->keys_count > 0;
    struct auth_config keys = {config->keys, config->keys_count, config->issuer, config->audience};
    if (rv == 0 && tokens && auth_create(&keys, &made->auth, &which, &wrong) != 0) {
        snprintf(why, OPTIONS_WHY_BYTES, "key %zu: %s", which + 1, wrong);
        rv = -1;
    }
    if (rv == 0 && !config->help && !config->version && !config->protocol)
        rv = read_data_keys(d, made, why);
    if (rv == 0 && d->keys != NULL)
        rv = tls_keys_renew(d->keys, &config->tls, env_wall_ms(env_uv_env(d->uv)), why);
    if (rv != 0) {
        settings_free(made);
        return rv;
    }
    if (config->oidc.issuer != NULL) made->oidc = oidc_create(&config->oidc);
    out_array(&made->alt);
    for (size_t i = 0; i < config->alts_count; i++)
        out_string(&made->alt, slice_str(config->alts[i]));
    out_array_end(&made->alt);
    buf_u8(&made->alt, 0);
    made->older = d->settings;
    d->settings = made;
    return 0;
}

static void front_make(struct daemon *d, struct settings *settings)
{
    settings->front = (struct front){.config = &settings->config,
                                     .auth = settings->auth,
                                     .files = d->files,
                                     .oidc = settings->oidc,
                                     .https = d->keeper.https,
                                     .keys = d->keys,
                                     .index = d->index,
                                     .alt = (const char *)settings->alt.data,
                                     .operations = ops_announced(),
                                     .conns_max = d->conns_max,
                                     .group = &d->group,
                                     .ledger = d->ledger,
                                     .hashing = &d->hashing};
}

static int open_front(struct daemon *d)
{
    const struct front_config *config = &d->settings->config;
    char line[OPTIONS_WHY_BYTES];
    int err = config->web == NULL ? 0 : webroot_load(env_uv_env(d->uv), config->web, &d->files);
    if (err != 0) {
        snprintf(line, sizeof(line),
                 "--web %s: %s; the web client is in web/ in the build directory", config->web,
                 err_text(err));
        return refuse(line);
    }
    if (config->index.folder != NULL &&
        index_check_key(config->index.folder, &d->settings->data_keys, line) != 0)
        return refuse(line);
    data_key_file_warn(&d->diag, config->data_key);
    char why[CERT_WHY_BYTES];
    int loaded = cert_keeper_open(&d->keeper, env_uv_env(d->uv), &d->diag, config, why);
    if (loaded == 0)
        loaded = tls_keys_open(&config->tls, CERT_FRONT_END, 0, env_wall_ms(env_uv_env(d->uv)),
                               &d->keys, why);
    if (loaded != 0) return start_failed("chatd", cert_start_error(loaded), why);
    cert_watch_init(&d->cluster, env_uv_env(d->uv), &d->diag, "cluster-cert");
    cert_watch_follow(&d->cluster, d->keys, tls_load_renewal);
    d->conns_max = limit_files(config);
    d->group.transports = (unsigned)config->workers_count;
    CHECK(uv_sem_init(&d->hashing, memory_plan(config).hashes) == 0);
    d->ledger = ledger_create();
    front_make(d, d->settings);
    return 0;
}

/* Before the workers, which search in it. */
static int open_index(struct daemon *d)
{
    const struct front_config *config = &d->settings->config;
    if (!front_config_indexes(config)) return 0;
    struct index_config index = {.folder = config->index.folder,
                                 .opensearch = &config->opensearch,
                                 .choice = &d->choice,
                                 .nodes = config->nodes,
                                 .nodes_count = config->nodes_count,
                                 .keys = d->keys,
                                 .data_keys = &d->settings->data_keys,
                                 .port = config->listen.port,
                                 .memory_bytes = memory_plan(config).index_bytes,
                                 .logging = config->logging};
    int err = index_create(&index, &d->index);
    front_make(d, d->settings);
    return err == 0 ? 0 : start_failed("chatd", err, err_text(err));
}

/* What is refused changes nothing. */
static void reload(void *arg)
{
    struct daemon *d = arg;
    char why[OPTIONS_WHY_BYTES];
    if (settings_open(d, why) != 0) {
        diag_error(&d->diag, "chatd", "reload failed, keeping the current configuration: %s", why);
        return;
    }
    const struct settings *first = d->settings;
    while (first->older != NULL)
        first = first->older;
    front_config_warn_restart(&d->diag, &first->config, &d->settings->config);
    d->diag.level = d->settings->config.logging.level;
    index_reload(d->index, &d->settings->data_keys, &d->settings->config.opensearch);
    data_keys_wipe(&d->settings->older->data_keys);
    data_key_file_warn(&d->diag, d->settings->config.data_key);
    cert_keeper_renew(&d->keeper, &d->settings->config);
    cert_watch_follow(&d->cluster, d->keys, tls_load_renewal);
    front_make(d, d->settings);
    for (unsigned i = 0; i < d->workers_count; i++)
        worker_renew(d->workers[i], &d->settings->front);
    diag_info(&d->diag, "chatd", "configuration reloaded");
}

static int port_failed(const char *option, const struct env_address *address, int err)
{
    char line[OPTIONS_WHY_BYTES];
    snprintf(line, sizeof(line), "--%s %s:%u: %s", option, address->host, address->port,
             err_text(err));
    return start_failed("chatd", err, line);
}

/* Workers share the port: whether it is free is asked before, and a name is resolved once for all.
 */
static int open_workers(struct daemon *d)
{
    struct front_config *config = &d->settings->config;
    const struct env_address named = config->listen;
    int err = start_resolve(&named, &config->listen);
    if (err == 0) err = transport_probe(config->listen.host, named.port);
    (void)start_warn_hidden(&d->diag, "listen", &named);
    for (unsigned i = 0; i < config->workers_count && err == 0; i++) {
        err = front_worker_create(&d->settings->front, i == 0, &d->workers[i]);
        if (err != 0) break;
        d->workers_count++;
        client_share_choice(d->workers[i]->client, &d->choice);
        client_await_all_nodes(d->workers[i]->client, CHOICE_WAIT_MS_MAX);
    }
    config->listen = named;
    return err == 0 ? 0 : port_failed("listen", &named, err);
}

/* The ports beside that of the clients. */
static int open_ports(struct daemon *d)
{
    const struct front_config *config = &d->settings->config;
    int err = 0;
    if (config->http.port != 0)
        err = http_redirect_create(&config->http, config->listen.port, config->acme, &d->plain);
    if (err != 0) return port_failed("http", &config->http, err);
    if (config->ops.port != 0)
        err = metrics_create(env_uv_env(d->uv), &config->ops, d->workers, d->workers_count,
                             &d->keeper.watch, &d->cluster, &d->metrics);
    return err == 0 ? 0 : port_failed("ops", &config->ops, err);
}

static void stop_now(struct env_timer *timer)
{
    env_uv_stop(CONTAINER_OF(timer, struct daemon, stop_timer)->uv);
}

/* A second signal cuts the delay short. */
static void asked_to_stop(void *arg)
{
    struct daemon *d = arg;
    uint32_t delay_s = d->stopping ? 0 : (uint32_t)d->settings->config.stop_delay_s;
    d->stopping = true;
    for (unsigned i = 0; i < d->workers_count; i++)
        d->workers[i]->stop.announced = true;
    if (delay_s > 0)
        diag_info(&d->diag, "chatd", "no longer ready, stopping soon delay_s=%u", delay_s);
    env_timer_start(env_uv_env(d->uv), &d->stop_timer, (uint64_t)delay_s * 1000);
}

static void run(struct daemon *d)
{
    const struct env_address listen = d->settings->config.listen;
    for (unsigned i = 0; i < d->workers_count; i++)
        worker_start(d->workers[i]);
    diag_info(&d->diag, "chatd", "serving address=%s:%u workers=%u version=%s max_connections=%u",
              listen.host, listen.port, d->workers_count, parley_version, d->conns_max);
    start_notify("READY=1");
    env_timer_init(&d->stop_timer, stop_now);
    env_uv_run(d->uv);
    env_timer_stop(env_uv_env(d->uv), &d->stop_timer);
    start_notify("STOPPING=1");
    diag_info(&d->diag, "chatd", "stopping");
}

static void close_all(struct daemon *d)
{
    for (unsigned i = 0; i < d->workers_count; i++)
        worker_ask_stop(d->workers[i]);
    for (unsigned i = 0; i < d->workers_count; i++)
        worker_join(d->workers[i]);
    metrics_destroy(d->metrics);
    http_redirect_destroy(d->plain);
    for (unsigned i = 0; i < d->workers_count; i++)
        worker_destroy(d->workers[i]);
    index_destroy(d->index);
    ledger_destroy(d->ledger);
    uv_sem_destroy(&d->hashing);
    webroot_destroy(d->files);
    cert_keeper_close(&d->keeper);
    cert_watch_stop(&d->cluster);
    tls_keys_close(d->keys);
    env_uv_destroy(d->uv);
    while (d->settings != NULL) {
        struct settings *older = d->settings->older;
        settings_free(d->settings);
        d->settings = older;
    }
}

/* Returns whether an option asked for a text instead of a server. */
static bool print_requested(const struct front_config *config)
{
    if (config->help)
        front_config_usage();
    else if (config->version)
        printf("chatd %s\n", parley_version);
    else if (config->protocol)
        print_protocol();
    return config->help || config->version || config->protocol;
}

int main(int argc, char **argv)
{
    struct daemon d = {.argc = argc, .argv = argv};
    char why[OPTIONS_WHY_BYTES];
    libraries_init();
    if (settings_open(&d, why) != 0) return refuse(why);
    if (print_requested(&d.settings->config)) {
        settings_free(d.settings);
        return 0;
    }
    if (env_uv_create(NULL, &d.uv) != 0) return refuse("cannot create the event loop");
    logging_open(&d.settings->config.logging, env_uv_env(d.uv), &d.diag);
    int rv = open_front(&d);
    if (rv != 0 || d.settings->config.check) {
        close_all(&d);
        return rv;
    }
    /* Whoever sees that it listens may ask it to stop. */
    if (env_uv_on_term(d.uv, asked_to_stop, &d) != 0 || env_uv_on_hup(d.uv, reload, &d) != 0)
        return refuse("cannot install the signal handlers");
    rv = open_index(&d);
    if (rv == 0) rv = open_workers(&d);
    if (rv == 0) rv = open_ports(&d);
    if (rv != 0) return rv;
    /* Password hashing may need half of the memory at any moment, outside the heap. */
    heap_trimmer_start(&d.trimmer, env_uv_env(d.uv), d.settings->config.limits.memory_bytes / 2);
    run(&d);
    close_all(&d);
    return 0;
}
