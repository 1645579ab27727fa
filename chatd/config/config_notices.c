/* chatd/config/config_notices.c -- see config_notices.h. Calls OpenSSL and jansson, to read keys.
 */
#include "chatd/config/config_notices.h"

#include <jansson.h>
#include <openssl/evp.h>
#include <stdlib.h>

#include "chatd/config/config.h"
#include "chatd/config/values.h"
#include "chatd/net/mail.h"
#include "chatd/net/url.h"
#include "chatd/proto/jwt.h"
#include "log/base/bytes.h"

/* ---- mail ---- */

int config_mail(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    *why = "the server that takes mail: smtp://HOST:PORT or smtps://HOST:PORT";
    return mail_server_good(value) ? config_text(&config->mail.server, value, why) : -1;
}

int config_mail_from(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    *why = "an address like chat@example.org";
    return mail_address_good(slice_str(value)) ? config_text(&config->mail.from, value, why) : -1;
}

int config_mail_login(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    size_t bytes = 0;
    char *login = config_file(value, &bytes);
    free(config->mail.login);
    config->mail.login = login == NULL ? NULL : mem_string((struct slice){login, bytes});
    free(login);
    *why = "a file with USER:PASSWORD for the mail server";
    return config->mail.login != NULL && strchr(config->mail.login, ':') != NULL ? 0 : -1;
}

int config_mail_after(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    int rv = option_number(value, 1, MAIL_AFTER_S_MAX, &config->mail.after_s, why);
    *why = "1 to 604800 seconds";
    return rv;
}

/* ---- push providers ---- */

/* It may stand in a header, and in the path of an address. */
static bool name_good(const char *name)
{
    static const char GOOD[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.:_-";
    return name[0] != '\0' && name[strspn(name, GOOD)] == '\0';
}

static bool server_good(const char *url)
{
    return url_place(url, "http") != URL_NOWHERE && strpbrk(strstr(url, "://") + 3, "/?#") == NULL;
}

int config_apns(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    *why = "https://api.push.apple.com, or https://api.sandbox.push.apple.com; without a path";
    if (!starts_with(value, "https://") || !server_good(value)) return -1;
    return config_text(&config->apps.apns.server, value, why);
}

static void apns_key_free(struct front_apns *apns)
{
    EVP_PKEY_free(apns->key);
    free(apns->key_id);
    free(apns->team);
}

int config_apns_key(void *arg, const char *value, const char **why)
{
    struct front_apns *apns = &((struct front_config *)arg)->apps.apns;
    const char *id = strchr(value, ':'), *path = id == NULL ? NULL : strchr(id + 1, ':');
    char curve[32] = "";
    size_t bytes = 0;
    *why = "TEAM-ID:KEY-ID:FILE, as Apple's developer account tells them";
    if (path == NULL || id == value || path == id + 1) return -1;
    char *pem = config_file(path + 1, &bytes);
    *why = "the key's file cannot be read";
    if (pem == NULL) return -1;
    apns_key_free(apns);
    apns->team = mem_string((struct slice){value, (size_t)(id - value)});
    apns->key_id = mem_string((struct slice){id + 1, (size_t)(path - id - 1)});
    apns->key = jwt_read_private_pem((struct slice){pem, bytes});
    explicit_bzero(pem, bytes);
    free(pem);
    *why = "the file must have a private key of P-256, as Apple's .p8 does";
    if (apns->key == NULL || EVP_PKEY_get_group_name(apns->key, curve, sizeof(curve), NULL) != 1)
        return -1;
    return strcmp(curve, "prime256v1") == 0 ? 0 : -1;
}

int config_apns_topic(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    *why = "the app's bundle id, like org.example.chat";
    return name_good(value) ? config_text(&config->apps.apns.topic, value, why) : -1;
}

int config_fcm(void *arg, const char *value, const char **why)
{
    struct front_config *config = arg;
    *why = "https://fcm.googleapis.com, without a path";
    return server_good(value) ? config_text(&config->apps.fcm.server, value, why) : -1;
}

static void fcm_account_free(struct front_fcm *fcm)
{
    EVP_PKEY_free(fcm->key);
    free(fcm->key_id);
    free(fcm->email);
    free(fcm->project);
    free(fcm->token_url);
}

int config_fcm_account(void *arg, const char *value, const char **why)
{
    struct front_fcm *fcm = &((struct front_config *)arg)->apps.fcm;
    const char *pem, *key_id, *email, *project, *token_url;
    json_t *tree = json_load_file(value, 0, NULL);
    int rv = json_unpack(tree, "{s:s, s:s, s:s, s:s, s:s}", "private_key", &pem, "private_key_id",
                         &key_id, "client_email", &email, "project_id", &project, "token_uri",
                         &token_url);
    if (rv == 0) {
        fcm_account_free(fcm);
        fcm->key = jwt_read_private_pem(slice_str(pem));
        fcm->key_id = mem_string(slice_str(key_id));
        fcm->email = mem_string(slice_str(email));
        fcm->project = mem_string(slice_str(project));
        fcm->token_url = mem_string(slice_str(token_url));
    }
    json_decref(tree);
    *why = "a file that can be read, with the JSON key of a service account as Google gives it";
    if (rv != 0 || !name_good(fcm->project) || url_place(fcm->token_url, "http") == URL_NOWHERE)
        return -1;
    *why = "its private_key must be one of RSA, with 2048 bits or more";
    return fcm->key != NULL && EVP_PKEY_is_a(fcm->key, "RSA") &&
                   EVP_PKEY_get_bits(fcm->key) >= JWT_RSA_BITS_MIN
               ? 0
               : -1;
}

/* ---- all of them ---- */

/* Whoever asks for a mail could name another server in its place, if the link went where they came
 * from. */
static const char *judge_mail(const struct front_config *config)
{
    if (config->mail.server == NULL) return NULL;
    if (config->mail.from == NULL) return "mail needs mail-from = ADDRESS";
    return config->origins_count > 0 ? NULL : "mail needs origin = https://HOST, where links lead";
}

const char *notices_config_judge(const struct front_config *config)
{
    const struct front_apns *apns = &config->apps.apns;
    const struct front_fcm *fcm = &config->apps.fcm;
    if ((apns->server == NULL) != (apns->key == NULL) ||
        (apns->server == NULL) != (apns->topic == NULL))
        return "apns, apns-key and apns-topic are needed together";
    if ((fcm->server == NULL) != (fcm->key == NULL))
        return "fcm and fcm-account are needed together";
    return judge_mail(config);
}

void notices_config_free(struct front_config *config)
{
    free(config->mail.server);
    free(config->mail.from);
    free(config->mail.login);
    free(config->apps.apns.server);
    free(config->apps.apns.topic);
    apns_key_free(&config->apps.apns);
    free(config->apps.fcm.server);
    fcm_account_free(&config->apps.fcm);
}
