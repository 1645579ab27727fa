/* chatd/config/config_notices.c -- see config_notices.h. Reads keys with OpenSSL and jansson. */
#include "chatd/config/config_notices.h"

#include <jansson.h>
#include <openssl/evp.h>
#include <stdlib.h>

#include "chatd/config/values.h"
#include "chatd/proto/jwt.h"
#include "raft/http/url.h"

int config_mail_from(struct front_mail *mail, const char *value, const char **why)
{
    char *name, *address;
    *why = "expected an email address such as chat@example.org, or Name <chat@example.org>";
    if (!mail_parse_sender(value, &name, &address)) return -1;
    free(mail->from);
    free(mail->from_name);
    mail->from = address;
    mail->from_name = name;
    return 0;
}

struct smtp_server config_smtp_server(const struct front_mail *mail, const char *origin)
{
    return (struct smtp_server){
        .url = mail->server,
        .origin = origin,
        .login = mail->login,
        .oauth = mail->oauth.token_url != NULL ? &mail->oauth : NULL,
        .oauth_user = mail->oauth_user != NULL ? mail->oauth_user : mail->from};
}

const char *config_mail_conflict(const struct front_mail *mail)
{
    const struct oauth_client *oauth = &mail->oauth;
    bool any = oauth->token_url != NULL || oauth->id != NULL || oauth->secret != NULL ||
               oauth->scope != NULL || oauth->refresh_token != NULL || mail->oauth_user != NULL;
    if (!any) return NULL;
    if (oauth->token_url == NULL || oauth->id == NULL || oauth->secret == NULL)
        return "OAuth for email requires mail-oauth, mail-oauth-client and mail-oauth-secret";
    return mail->login == NULL ? NULL : "set either mail-login or mail-oauth, but not both";
}

void config_mail_free(struct front_mail *mail)
{
    free(mail->server);
    free(mail->from);
    free(mail->from_name);
    free(mail->login);
    free(mail->oauth.token_url);
    free(mail->oauth.id);
    free(mail->oauth.secret);
    free(mail->oauth.scope);
    free(mail->oauth.refresh_token);
    free(mail->oauth_user);
}

bool config_is_app_name(const char *name)
{
    static const char GOOD[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.:_-";
    return name[0] != '\0' && name[strspn(name, GOOD)] == '\0';
}

static void apns_key_free(struct front_apns *apns)
{
    EVP_PKEY_free(apns->key);
    free(apns->key_id);
    free(apns->team);
}

int config_apns_key(struct front_apns *apns, const char *value, const char **why)
{
    const char *id = strchr(value, ':'), *path = id == NULL ? NULL : strchr(id + 1, ':');
    char curve[32] = "";
    size_t bytes = 0;
    *why = "expected TEAM-ID:KEY-ID:FILE, with the ids from your Apple developer account";
    if (path == NULL || id == value || path == id + 1) return -1;
    char *pem = config_file(path + 1, &bytes);
    *why = "cannot read the key file";
    if (pem == NULL) return -1;
    apns_key_free(apns);
    apns->team = mem_string((struct slice){value, (size_t)(id - value)});
    apns->key_id = mem_string((struct slice){id + 1, (size_t)(path - id - 1)});
    apns->key = jwt_read_private_pem((struct slice){pem, bytes});
    explicit_bzero(pem, bytes);
    free(pem);
    *why = "the file must contain a P-256 private key, such as Apple's .p8 file";
    if (apns->key == NULL || EVP_PKEY_get_group_name(apns->key, curve, sizeof(curve), NULL) != 1)
        return -1;
    return strcmp(curve, "prime256v1") == 0 ? 0 : -1;
}

static void fcm_account_free(struct front_fcm *fcm)
{
    EVP_PKEY_free(fcm->key);
    free(fcm->key_id);
    free(fcm->email);
    free(fcm->project);
    free(fcm->token_url);
}

int config_fcm_account(struct front_fcm *fcm, const char *value, const char **why)
{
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
    *why = "expected a readable file with the JSON key of a Google service account";
    if (rv != 0 || !config_is_app_name(fcm->project) ||
        url_locality(fcm->token_url, "http") == URL_INVALID)
        return -1;
    *why = "the file's private_key must be an RSA key of at least 2048 bits";
    return fcm->key != NULL && EVP_PKEY_is_a(fcm->key, "RSA") &&
                   EVP_PKEY_get_bits(fcm->key) >= JWT_RSA_BITS_MIN
               ? 0
               : -1;
}

void config_apps_free(struct front_apps *apps)
{
    free(apps->apns.server);
    free(apps->apns.topic);
    apns_key_free(&apps->apns);
    free(apps->fcm.server);
    fcm_account_free(&apps->fcm);
}
