/* admin/dev/demo_archive.h -- the fictional company of `parley dev --demo`, as an archive that
 * `parley import` reads. Only imported messages can have times in the past. */
#ifndef ADMIN_DEV_DEMO_ARCHIVE_H_
#define ADMIN_DEV_DEMO_ARCHIVE_H_

#include <stdint.h>
#include <stdio.h>

#define DEMO_COMPANY "Fernway Bikes"
#define DEMO_DOMAIN "fernway.example"

enum { DEMO_PEOPLE_COUNT = 8, DEMO_CHANNELS_COUNT = 7 };

/* A login is the username, @ and DEMO_DOMAIN. The first person is in every chat. */
extern const struct demo_person {
    const char *username, *first_name, *last_name, *job_title;
} DEMO_PEOPLE[DEMO_PEOPLE_COUNT];

extern const struct demo_channel {
    const char *name, *topic;
    enum { DEMO_DEFAULT, DEMO_PUBLIC, DEMO_PRIVATE } access;
} DEMO_CHANNELS[DEMO_CHANNELS_COUNT];

/* Write the archive in Mattermost's format. Its last message was sent shortly before now_ms. The
 * caller checks the file for errors. */
void demo_archive_write(FILE *file, int64_t now_ms);

#endif /* ADMIN_DEV_DEMO_ARCHIVE_H_ */
