/* admin/dev/demo_archive.h -- generates the sample data of `parley dev --demo` as an archive for
 * `parley import`. The data is imported rather than sent, because only imported messages can have
 * timestamps in the past. */
#ifndef ADMIN_DEV_DEMO_ARCHIVE_H_
#define ADMIN_DEV_DEMO_ARCHIVE_H_

#include <stdint.h>
#include <stdio.h>

#define DEMO_COMPANY "Fernway Bikes"
#define DEMO_DOMAIN "fernway.example"

enum { DEMO_PEOPLE_COUNT = 8, DEMO_CHANNELS_COUNT = 7 };

/* The sample users. Each one's login is username@DEMO_DOMAIN. The first user is in every chat. */
extern const struct demo_person {
    const char *username, *first_name, *last_name, *job_title;
} DEMO_PEOPLE[DEMO_PEOPLE_COUNT];

extern const struct demo_channel {
    const char *name, *topic;
    enum { DEMO_DEFAULT, DEMO_PUBLIC, DEMO_PRIVATE } access;
} DEMO_CHANNELS[DEMO_CHANNELS_COUNT];

/* Write the archive in Mattermost's format. Its last message is dated shortly before `now_ms`. The
 * caller checks `file` for write errors. */
void demo_archive_write(FILE *file, int64_t now_ms);

#endif /* ADMIN_DEV_DEMO_ARCHIVE_H_ */
