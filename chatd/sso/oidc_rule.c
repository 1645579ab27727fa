/* chatd/sso/oidc_rule.c -- see oidc_rule.h. */
#include "chatd/sso/oidc_rule.h"

#include "chatd/db/org_profile.h"

static bool is_in(const struct oidc_person *person, const char *group)
{
    return group != NULL && oidc_person_in(person, oidc_group_hash(slice_str(group)));
}

int oidc_rule_apply(struct task *task, const struct front_oidc *settings,
                    struct oidc_person *person)
{
    struct org_profile org;
    /* person->guest is not enough, because it is also set if the groups are unknown. */
    person->admitted = is_in(person, settings->users) || is_in(person, settings->admins) ||
                       is_in(person, settings->guests) ||
                       (settings->users != NULL && strcmp(settings->users, OIDC_EVERYONE) == 0);
    if (person->admitted || settings->users != NULL || !person->email_is_verified) return 0;
    int err = org_profile_read(task, &org);
    person->admitted = err == 0 && org_has_domain_of(&org, slice_str(person->login));
    return err;
}

const char *oidc_rule_advice(struct task *task, const struct front_oidc *settings,
                             const struct oidc_person *person)
{
    if (settings->users != NULL)
        return task_format(task,
                           "the provider does not list them in %.100s, which oidc-users names",
                           settings->users)
            .data;
    if (!person->email_is_verified)
        return "the provider sent no verified email address. Make it send email_verified (in Entra "
               "ID, the optional claim xms_edov), or set oidc-users to a group or "
               "to " OIDC_EVERYONE;
    return "their email address is outside the organization's domains. Run `parley org profile "
           "--domains DOMAIN`, or set oidc-users to a group or to " OIDC_EVERYONE;
}
