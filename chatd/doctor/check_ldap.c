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
            "Let the service account read it. A Global Catalog has accountExpires only if you add "
            "it to the partial attribute set."),
    PROBLEM(GROUP, "group", "The entry is not a group, or some of its members cannot be read.",
            "Name a group that lists its members. Let the service account read, search and compare "
            "the member attributes of the group and its subgroups."),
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

static void check_missing(struct doctor *doctor, const char *setting, size_t count)
{
    if (count == 0) return;
    REPORT(doctor, NULL, "missing-member",
           TEXT(doctor, "Members of %s that name no visible entry: %zu.", setting, count),
           "Remove deleted entries from the group, and correct renamed ones. If one is a subgroup, "
           "let the service account read it.",
           .warning = true);
}

static void note_ignored(struct doctor *doctor, const struct ldap_ignored *ignored, size_t nameless)
{
    const struct {
        const char *what;
        size_t count;
    } rows[] = {{"disabled, expired or locked people", ignored->disabled},
                {"lockouts after wrong passwords", ignored->lockouts},
                {"people without a permanent id", ignored->unidentified},
                {"people without a login", nameless},
                {"referrals to other servers", ignored->referrals},
                {"role group members who cannot log in", ignored->members}};
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++)
        if (rows[i].count > 0) report_note(doctor, "Ignored %s: %zu", rows[i].what, rows[i].count);
}

void check_ldap(struct doctor *doctor)
{
    struct ldap_settings settings = doctor->config->ldap;
    struct ldap_request request = {.settings = &settings, .count_missing = true};
    size_t admins = 0, guests = 0, nameless = 0, dated = 0;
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
        dated += request.people[i].password_changed != 0;
    }
    report_summary(doctor, "%speople: %zu, administrators: %zu, guests: %zu",
                   request.active_directory ? "Active Directory, " : "", request.people_count,
                   admins, guests);
    for (size_t i = 0; i < DOUBTS; i++)
        if (request.doubts[i].problem != PROBLEM_NONE)
            report_problem(doctor, &PROBLEMS[request.doubts[i].problem], request.doubts[i].why);
    if (nameless == request.people_count) {
        REPORT(doctor, NULL, "nobody", "The search finds nobody who has a login.",
               "Check ldap-base and ldap-users, and what the service account may read.");
    } else if (ldap_first_doubt(&request) == NULL) {
        check_group(doctor, "ldap-admins", settings.admins, admins);
        check_group(doctor, "ldap-guests", settings.guests, guests);
    }
    check_missing(doctor, "ldap-admins", request.ignored.missing[DOUBT_ADMINS]);
    check_missing(doctor, "ldap-guests", request.ignored.missing[DOUBT_GUESTS]);
    note_ignored(doctor, &request.ignored, nameless);
    if (dated == 0 && request.people_count > 0)
        report_note(doctor,
                    "No entry says when its password changed. Without that, a person's new "
                    "password does not end their sessions. In OpenLDAP, add the ppolicy overlay.");
    report_note(doctor, "To see what the next sync will change, run `parley ldap sync --dry-run`");
}
