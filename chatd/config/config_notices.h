/* chatd/config/config_notices.h -- the options by which a front-end reaches people who are away:
 * a mail server, and the push providers of native apps. A part of config.h. */
#ifndef CHATD_CONFIG_CONFIG_NOTICES_H_
#define CHATD_CONFIG_CONFIG_NOTICES_H_

#include <openssl/types.h>

#include "log/base/base.h"

struct front_config;

enum { MAIL_AFTER_S_DEFAULT = 3600, MAIL_AFTER_S_MAX = 7 * 24 * 3600 };

/* How mails are sent: chatd/accounts/letter.h. All owned. */
struct front_mail {
    char *server; /* NULL: they are not. */
    char *from;
    char *login;      /* user:password; NULL: the server wants none. */
    uint64_t after_s; /* So long somebody is away before a summary; 0: the default. */
};

/* Apple's push provider: chatd/notify/apns.h. All owned. */
struct front_apns {
    char *server; /* https://HOST; NULL: it is not asked. */
    EVP_PKEY *key;
    char *key_id, *team;
    char *topic; /* The app's bundle id. */
};

/* Google's: chatd/notify/fcm.h. All owned. */
struct front_fcm {
    char *server;  /* Likewise. */
    EVP_PKEY *key; /* Of the service account, as what follows. */
    char *key_id, *email, *project, *token_url;
};

struct front_apps {
    struct front_apns apns;
    struct front_fcm fcm;
};

/* Rows of struct option, and their setters. */
/* clang-format off */
#define NOTICES_OPTIONS \
    {"mail", "SERVER", \
     "mail links and summaries: smtp://HOST:PORT (STARTTLS) or smtps://...", config_mail}, \
    {"mail-from", "ADDRESS", "whom they come from", config_mail_from}, \
    {"mail-login", "FILE", "USER:PASSWORD for that server (none: it wants none)", \
     config_mail_login}, \
    {"mail-after", "SECONDS", "mail what is unread to who has been away so long (3600)", \
     config_mail_after}, \
    {"apns", "SERVER", "notify an app on Apple's devices: https://api.push.apple.com", \
     config_apns}, \
    {"apns-key", "TEAM-ID:KEY-ID:FILE", "the .p8 key that Apple gave for it", config_apns_key}, \
    {"apns-topic", "BUNDLE-ID", "which app it is", config_apns_topic}, \
    {"fcm", "SERVER", "notify an app on Android: https://fcm.googleapis.com", config_fcm}, \
    {"fcm-account", "FILE", "the JSON key of a service account of its Firebase project", \
     config_fcm_account}
/* clang-format on */
MUST_CHECK int config_mail(void *arg, const char *value, const char **why);
MUST_CHECK int config_mail_from(void *arg, const char *value, const char **why);
MUST_CHECK int config_mail_login(void *arg, const char *value, const char **why);
MUST_CHECK int config_mail_after(void *arg, const char *value, const char **why);
MUST_CHECK int config_apns(void *arg, const char *value, const char **why);
MUST_CHECK int config_apns_key(void *arg, const char *value, const char **why);
MUST_CHECK int config_apns_topic(void *arg, const char *value, const char **why);
MUST_CHECK int config_fcm(void *arg, const char *value, const char **why);
MUST_CHECK int config_fcm_account(void *arg, const char *value, const char **why);

/* Which of these options do not go together; NULL: all is well. */
const char *notices_config_judge(const struct front_config *config);
void notices_config_free(struct front_config *config);

#endif /* CHATD_CONFIG_CONFIG_NOTICES_H_ */
