/* chatd/ldap/settings.h -- the ldap-* settings, which are a part of chatd/config/config.h.
 *
 * Owns: all its strings. Thread: any, once the settings are loaded. */
#ifndef CHATD_LDAP_SETTINGS_H_
#define CHATD_LDAP_SETTINGS_H_

#include "log/base/base.h"

enum { LDAP_URLS_MAX = 64, LDAP_INTERVAL_S_DEFAULT = 120, LDAP_INTERVAL_S_MAX = 24 * 3600 };

struct ldap_settings {
    char *urls[LDAP_URLS_MAX]; /* Replicas of one directory. */
    size_t urls_count;         /* 0 if LDAP is not used. */
    char *ca;                  /* The path of a CA file, or NULL for the system's CAs. */
    char *bind_dn, *password;  /* The service account. */
    char *base;
    char *users;           /* A search filter, or NULL for all people under `base`. */
    char *admins, *guests; /* Group DNs. Each is NULL if LDAP does not assign that role. */
    uint64_t interval_s;
};

/* Check the syntax of a setting. ldap_setting_check_url returns an error message, or NULL if `url`
 * is valid. */
const char *ldap_setting_check_url(const char *url);
bool ldap_setting_is_dn(const char *text);
bool ldap_setting_is_filter(const char *text);

/* Return an error message if only some of the required settings are set, or else NULL. */
const char *ldap_settings_conflict(const struct ldap_settings *settings);
void ldap_settings_free(struct ldap_settings *settings);

#endif /* CHATD_LDAP_SETTINGS_H_ */
