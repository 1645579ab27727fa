/* chatd/ldap/settings.c -- see settings.h. */
#include "chatd/ldap/settings.h"

#include <ldap.h>
#include <stdlib.h>

#include "raft/http/url.h"

const char *ldap_setting_check_url(const char *url)
{
    const char *host = strstr(url, "://"), *path = host == NULL ? NULL : strpbrk(host + 3, "/?#");
    bool valid =
        url_locality(url, "ldap") != URL_INVALID && (path == NULL || strcmp(path, "/") == 0);
    return valid ? NULL : "expected ldaps://HOST or ldap://HOST, with an optional port and no path";
}

bool ldap_setting_is_dn(const char *text)
{
    LDAPDN dn = NULL;
    bool valid = ldap_str2dn(text, &dn, LDAP_DN_FORMAT_LDAP) == LDAP_SUCCESS && dn != NULL;
    ldap_dnfree(dn);
    return valid;
}

/* The filter is embedded in larger filters, so it must be a single parenthesized expression. */
bool ldap_setting_is_filter(const char *text)
{
    int depth = 0;
    if (text[0] != '(') return false;
    do {
        depth += (*text == '(') - (*text == ')');
    } while (*++text != '\0' && depth > 0);
    return depth == 0 && *text == '\0';
}

const char *ldap_settings_conflict(const struct ldap_settings *settings)
{
    int count = (settings->urls_count > 0) + (settings->bind_dn != NULL) +
                (settings->password != NULL) + (settings->base != NULL);
    if (count == 0 || count == 4) return NULL;
    return "ldap-url, ldap-bind-dn, ldap-password-file and ldap-base must be set together";
}

void ldap_settings_free(struct ldap_settings *settings)
{
    for (size_t i = 0; i < settings->urls_count; i++)
        free(settings->urls[i]);
    free(settings->ca);
    free(settings->bind_dn);
    free(settings->password);
    free(settings->base);
    free(settings->users);
    free(settings->admins);
    free(settings->guests);
}
