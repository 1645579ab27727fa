/* chatd/db/org_profile.h -- the organization's name, logo, email domains and default channels.
 *
 * Thread: the task's. Results are in the task's memory. Errors: those of chatd/db/db.h. */
#ifndef CHATD_DB_ORG_PROFILE_H_
#define CHATD_DB_ORG_PROFILE_H_

#include "chatd/db/db.h"

enum {
    ORG_NAME_BYTES_MAX = 256,
    /* Default channels are limited because a new member's login waits until all of them are
     * joined. */
    ORG_CHANNELS_MAX = 20,
};

/* The template from which clients make links to an outside meeting service. */
enum { MEETING_LINK_BYTES_MAX = 256 };

#define MEETING_LINK_FORMAT \
    "an https URL with {room} after the host, such as https://meet.example.org/{room}"

/* Whether `link` has that format. It may have only characters that need no escaping in a URL. */
bool meeting_link_valid(struct slice link);

enum { ORG_DOMAINS_BYTES_MAX = 1024 };
#define ORG_DOMAINS_FORMAT "email domains separated by commas, such as example.org,example.com"

/* Convert a typed list of domains to its stored form. Returns false if the list is invalid. */
MUST_CHECK bool org_domains_parse(struct task *task, struct slice typed, struct slice *out);

struct org_profile {
    struct slice name;
    struct slice logo;         /* A URL path (chatd/db/photo.h). */
    struct slice emoji;        /* A hash of the list of custom emoji (ORG_EMOJI). */
    struct slice meeting_link; /* A template, see meeting_link_valid. */
    struct slice domains;      /* See ORG_DOMAINS. */
    struct slice channels[ORG_CHANNELS_MAX];
    unsigned channels_count;
    int64_t sample_ms; /* When sample data was added, or 0. */
};
MUST_CHECK int org_profile_read(struct task *task, struct org_profile *out);
/* Whether `address` is an email address in one of the domains. Subdomains do not count. */
bool org_has_domain_of(const struct org_profile *org, struct slice address);

/* A change to the profile. A field is changed only if its `has_` flag is set, and an empty value
 * removes the field. */
struct org_change {
    bool has_name, has_logo, has_channels, has_meeting_link, has_domains;
    struct slice name, meeting_link;
    struct slice domains; /* From org_domains_parse. */
    struct slice logo;    /* The image data. */
    struct slice channels[ORG_CHANNELS_MAX];
    unsigned channels_count;
};
/* Append a default channel, ignoring duplicates. Returns false if the list is full. */
MUST_CHECK bool org_change_add_channel(struct org_change *change, struct slice chat);
/* Validate the new default channels. If one is archived or is not an open group, returns ERR_INVAL
 * and sets *invalid to its id. */
MUST_CHECK int org_change_check(struct task *task, const struct org_change *change,
                                struct slice *invalid);
/* Audit and apply the change. */
MUST_CHECK int org_change_apply(struct task *task, const struct org_change *change);

#endif /* CHATD_DB_ORG_PROFILE_H_ */
