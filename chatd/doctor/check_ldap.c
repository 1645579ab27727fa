/* chatd/doctor/check_ldap.c -- list all users on one LDAP server, as the directory sync does. */
#include "chatd/doctor/report.h"
#include "chatd/ldap/request.h"

#define PROBLEM(name, ...) [PROBLEM_##name] = {__VA_ARGS__, .match = NULL}
static const struct problem PROBLEMS[] = {
    PROBLEM(CONNECTION, "connection", "The server cannot be reached, or it closed the connection.",
            "Check the scheme, host and port in ldap-url, and that the server is running."),
    PROBLEM(TIMEOUT, "timeout", "The server did not respond in time.",
            "Check the scheme and port in ldap-url, and the server's load."),
    PROBLEM(TLS, "tls", "The server does not offer TLS here, or its certificate is not trusted.",
            "Set ldap-ca to the certificate's issuer, use a host name from the certificate in "
            "ldap-url, and check that it has not expired. Port 636 needs ldaps://."),
    PROBLEM(SERVICE_ACCOUNT, "login", "The server refused the service account.",
            "Check ldap-bind-dn and ldap-password-file, and that the account is not locked."),
    PROBLEM(SEARCH, "search", "The search for people failed.",
            "Check ldap-base and ldap-users, and that the service account may read ldap-base."),
    PROBLEM(TRUNCATED, "truncated",
            "The server returns only a part of the people, so the sync deactivates nobody.",
            "Raise the server's size and time limits for the service account. In OpenLDAP, set "
            "size.prtotal=unlimited in olcLimits."),
    PROBLEM(ATTRIBUTE, "attribute", "The server hides something that Parley needs.",
            "Let the service account read it."),
    PROBLEM(
        GROUP, "group", "The entry is not a group, or it is empty, or its members are hidden.",
        "Name a group that has a member, and let the service account read its member attribute."),
    PROBLEM(NO_GROUP, "no-group", "The service account finds no entry with this DN.",
            "Check the DN for typos, and that the service account may read the group."),
};

static void check_group(struct doctor *doctor, const char *setting, const char *dn, size_t count)
{
    if (dn == NULL || count > 0) return;
    REPORT(doctor, NULL, "empty-group",
           task_format(doctor->task, "Nobody gets a role from %s %s.", setting, dn).data,
           "If the group has members, check that they match ldap-base and ldap-users. In "
           "Active Directory, let the service account read memberOf.",
           .warning = true);
}

void check_ldap(struct doctor *doctor)
{
    struct ldap_settings settings = doctor->config->ldap;
    struct ldap_request request = {.settings = &settings};
    size_t admins = 0, guests = 0, nameless = 0;
    for (size_t i = 0; i < settings.urls_count; i++)
        if (strcmp(settings.urls[i], doctor->target) == 0) settings.urls[0] = settings.urls[i];
    settings.urls_count = 1;
    report_secret(doctor, slice_str(settings.password));
    if (!ldap_ask(doctor->task, &request)) {
        report_problem(doctor, &PROBLEMS[request.problem], request.why);
        return;
    }
    for (size_t i = 0; i < request.people_count; i++) {
        admins += request.people[i].admin && !request.people[i].guest;
        guests += request.people[i].guest;
        nameless += request.people[i].login.len == 0;
    }
    report_summary(doctor, "%speople: %zu, administrators: %zu, guests: %zu",
                   request.active_directory ? "Active Directory, " : "", request.people_count,
                   admins, guests);
    if (nameless == request.people_count) {
        REPORT(doctor, NULL, "nobody", "The search finds nobody who has a login.",
               "Check ldap-base and ldap-users, and what the service account may read.");
    } else {
        check_group(doctor, "ldap-admins", settings.admins, admins);
        check_group(doctor, "ldap-guests", settings.guests, guests);
    }
    report_note(doctor, "To see what the next sync will change, run `parley ldap sync --dry-run`");
}
