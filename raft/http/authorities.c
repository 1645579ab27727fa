/* raft/http/authorities.c -- see authorities.h. Calls libcurl and OpenSSL.
 *
 * We cache the certificates ourselves, because libcurl does not share its cache between multi
 * handles. libcurl also disables that cache if a certificate directory is configured, and Debian's
 * build configures one. */
#include "raft/http/authorities.h"

#include <curl/curl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <stdlib.h>

#include "log/base/base.h"
#include "raft/program/small_file.h"

/* The certificate store is global, because the whole process must share one copy. */
static struct {
    pthread_mutex_t mutex;
    X509_STORE *store; /* NULL until it is first loaded. */
    /* A fingerprint of the files that `store` was read from, to detect changes. */
    uint64_t version;
} shared = {.mutex = PTHREAD_MUTEX_INITIALIZER};

/* Load the trusted certificates. An unreadable file is skipped, so servers that need its
 * certificates fail verification. */
static X509_STORE *store_load(const curl_version_info_data *system, const char *own)
{
    X509_STORE *store = X509_STORE_new();
    CHECK(store != NULL);
    if (system->cainfo != NULL) (void)X509_STORE_load_file(store, system->cainfo);
    if (system->capath != NULL) (void)X509_STORE_load_path(store, system->capath);
    if (own != NULL) (void)X509_STORE_load_file(store, own);
    /* As in libcurl, an intermediate certificate may be trusted without its root. */
    X509_STORE_set_flags(store, X509_V_FLAG_TRUSTED_FIRST | X509_V_FLAG_PARTIAL_CHAIN);
    ERR_clear_error();
    return store;
}

void authorities_load(void)
{
    const char *own = getenv("SSL_CERT_FILE");
    pthread_mutex_lock(&shared.mutex);
    const curl_version_info_data *system = curl_version_info(CURLVERSION_NOW);
    uint64_t version = small_file_version(system->cainfo) + small_file_version(system->capath) +
                       small_file_version(own);
    if (shared.store == NULL || shared.version != version) {
        X509_STORE_free(shared.store); /* Open connections have their own references. */
        shared.store = store_load(system, own);
        shared.version = version;
    }
    pthread_mutex_unlock(&shared.mutex);
}

static CURLcode context_created(CURL *curl, void *context, void *arg)
{
    (void)curl, (void)arg;
    authorities_load();
    pthread_mutex_lock(&shared.mutex);
    CHECK(SSL_CTX_set1_verify_cert_store(context, shared.store) == 1);
    pthread_mutex_unlock(&shared.mutex);
    return CURLE_OK;
}

void authorities_use(void *curl)
{
    CHECK(curl_easy_setopt(curl, CURLOPT_SSL_CTX_FUNCTION, context_created) == CURLE_OK);
    curl_easy_setopt(curl, CURLOPT_CAINFO, NULL);
    curl_easy_setopt(curl, CURLOPT_CAPATH, NULL);
    curl_easy_setopt(curl, CURLOPT_PROXY_CAINFO, NULL);
    curl_easy_setopt(curl, CURLOPT_PROXY_CAPATH, NULL);
}
