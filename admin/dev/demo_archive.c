/* admin/dev/demo_archive.c -- see demo_archive.h. The company and its people are invented, and the
 * text is model-written. */
#include "admin/dev/demo_archive.h"

#include <jansson.h>

#include "log/base/bytes.h"

#define TEAM "fernway"

const struct demo_person DEMO_PEOPLE[] = {
    {"priya", "Priya", "Raman", "Head of Product"},
    {"marcus", "Marcus", "Webb", "CEO"},
    {"sofia", "Sofia", "Alvarez", "Backend Engineer"},
    {"kenji", "Kenji", "Mori", "Mobile Engineer"},
    {"amara", "Amara", "Okafor", "Product Designer"},
    {"lena", "Lena", "Fischer", "Support Lead"},
    {"omar", "Omar", "Haddad", "Fleet Operations"},
    {"tom", "Tom", "Lindqvist", "Marketing Manager"},
};
enum { PRIVATE_MEMBERS = 3 }; /* The private channel contains the first three DEMO_PEOPLE. */

const struct demo_channel DEMO_CHANNELS[] = {
    {"general", "Sample data: Fernway Bikes and its people are fictional", DEMO_DEFAULT},
    {"launch-harbor", "40 new stations in the harbor district", DEMO_DEFAULT},
    {"engineering", "Deploys, incidents and code review", DEMO_DEFAULT},
    {"random", "Lunch, rides and everything else", DEMO_DEFAULT},
    {"design", "Work in progress and feedback", DEMO_PUBLIC},
    {"support", "What riders tell us", DEMO_PUBLIC},
    {"hiring", "Candidates and interviews", DEMO_PRIVATE},
};

enum { HOUR = 60, DAY = 24 * HOUR };
/* As the `chat` of a post, this marks a reply in the preceding message's thread. */
#define REPLY NULL

static const struct post {
    /* A channel name, or "@user" for that user's direct chat with DEMO_PEOPLE[0]. */
    const char *chat;
    int minutes_ago;
    const char *user, *text;
    /* Emoji and the users who reacted with each, as in "tada tom lena,bike kenji". May be NULL. */
    const char *reactions;
    bool pinned;
} POSTS[] = {
    {"general", 3 * DAY, "marcus",
     "Welcome to Fernway Bikes! **This is sample data:** the company and its people are "
     "fictional. Look around, open a thread, or write something.",
     "wave priya sofia kenji amara lena", true},
    {"general", DAY + 3 * HOUR, "marcus",
     "Last month in numbers:\n- **48,200** rides, up 12%\n- **96%** of bikes available at 8 am\n"
     "- **4.7** stars in the app stores\n\nThank you all.",
     "tada priya tom lena omar,bike kenji amara", false},
    {"general", DAY + 2 * HOUR, "lena", "And the fewest support tickets per ride so far.",
     "muscle marcus sofia", false},
    {"general", 3 * HOUR, "tom", "Where should we hold the team day? Ideas in the thread, please.",
     NULL, false},
    {REPLY, 170, "omar", "A ride along the coast. I can bring eight bikes.", "+1 tom lena", false},
    {REPLY, 161, "amara", "Only if it ends at the fish market.", "joy omar kenji", false},
    {REPLY, 150, "tom", "Coast and fish market it is. I will send an invitation.", NULL, false},
    {"general", 52, "omar", "The new batteries have arrived. The workshop is full until noon.",
     NULL, false},
    {"general", 18, "priya", "Reminder: the harbor launch review starts in an hour. All welcome.",
     "+1 marcus kenji amara", false},

    {"launch-harbor", 2 * DAY, "priya",
     "Launch plan:\n1. Install the last stations\n2. Release app 4.2\n3. Send the announcement\n"
     "4. Ride",
     "rocket marcus omar tom", true},
    {"launch-harbor", DAY, "omar", "36 of 40 stations are installed. The rest need a permit.", NULL,
     false},
    {"launch-harbor", 135, "omar", "The permit came through. All 40 will be live tonight.",
     "tada priya marcus tom sofia", false},
    {"launch-harbor", 96, "kenji",
     "One blocker: on a slow network, tapping **Unlock** twice starts two rides.",
     "eyes sofia priya", false},
    {REPLY, 92, "priya", "Good catch. @sofia can you take this?", NULL, false},
    {REPLY, 90, "sofia", "On it.", NULL, false},
    {REPLY, 58, "sofia",
     "Each retry had a new id, so I gave it a stable one:\n```js\nawait unlock(bike, {\n"
     "  idempotencyKey: reservation.id,\n});\n```",
     "raised_hands kenji priya", false},
    {REPLY, 41, "kenji", "Retested in the parking garage. It is fixed.",
     "white_check_mark sofia priya", false},
    {"launch-harbor", 35, "amara", "The new map pins are in the release build.", NULL, false},
    {"launch-harbor", 27, "lena", "Help articles are ready in all three languages.", "heart priya",
     false},

    {"engineering", DAY + HOUR, "sofia",
     "The station map is fast again: the query went from 840 ms to 12 ms.\n```sql\n"
     "CREATE INDEX ON docks (station_id) WHERE bike_id IS NULL;\n```",
     "zap kenji marcus", false},
    {"engineering", 5 * HOUR, "kenji", "Can we drop the old Bluetooth pairing in 4.2?", NULL,
     false},
    {REPLY, 290, "omar", "Not yet. 60 bikes still have the old lock.", NULL, false},
    {REPLY, 284, "kenji", "Then it stays until spring.", "+1 omar", false},
    {"engineering", 44, "sofia", "Deployed `api 2.31.0`. Error rates look normal.", NULL, false},

    {"random", DAY + 4 * HOUR, "lena", "A rider returned a bike with a basil plant in the basket.",
     "herb amara tom,joy kenji omar priya", false},
    {"random", DAY + 230, "omar", "It lives in the workshop now. We call it Gary.", "heart lena",
     false},
    {"random", 75, "kenji", "Ramen at 12:30, anyone?", "ramen sofia amara tom", false},

    {"design", 6 * HOUR, "amara", "Should an empty station be gray on the map, or hidden?", NULL,
     false},
    {REPLY, 350, "lena", "Gray, please. Riders still need it to return a bike.", "+1 amara priya",
     false},
    {"design", 2 * HOUR, "amara", "Gray it is. @priya the prototype is updated.", NULL, false},

    {"support", DAY + 5 * HOUR, "lena",
     "From a rider:\n> I sold my car. Please never move the station on Mill Street.",
     "heart marcus priya omar", false},
    {"support", 110, "lena", "Three reports of a stuck dock at Central Library.", NULL, false},
    {REPLY, 80, "omar", "Fixed. It was a coin.", "pray lena", false},

    {"hiring", DAY, "marcus", "Two strong candidates for the firmware role. Who can interview?",
     NULL, false},
    {"hiring", DAY - 20, "sofia", "I can take both this week.", "+1 marcus", false},

    {"@marcus", 4 * HOUR, "marcus", "Are we still on track for the launch?", NULL, false},
    {"@marcus", 235, "priya", "Yes. Only the permit is open, and Omar expects it today.",
     "+1 marcus", false},
    {"@amara", 64, "amara", "Do you have ten minutes for the onboarding screens?", NULL, false},
    {"@amara", 61, "priya", "Sure, right after the review.", NULL, false},
};

/* Write one line of the archive. Takes ownership of `fields`. */
static void write_line(FILE *file, const char *type, json_t *fields)
{
    json_t *line = json_pack("{s:s, s:o}", "type", type, type, fields);
    CHECK(line != NULL);
    (void)json_dumpf(line, file, JSON_COMPACT);
    fputc('\n', file);
    json_decref(line);
}

static void write_person(FILE *file, size_t index)
{
    const struct demo_person *person = &DEMO_PEOPLE[index];
    json_t *channels = json_array();
    for (size_t i = 0; i < DEMO_CHANNELS_COUNT; i++)
        if (DEMO_CHANNELS[i].access != DEMO_PRIVATE || index < PRIVATE_MEMBERS)
            json_array_append_new(channels, json_pack("{s:s, s:s}", "name", DEMO_CHANNELS[i].name,
                                                      "roles", index == 0 ? "channel_admin" : ""));
    write_line(
        file, "user",
        json_pack("{s:s, s:s, s:s, s:s+, s:[{s:s, s:o}]}", "username", person->username,
                  "first_name", person->first_name, "last_name", person->last_name, "email",
                  person->username, "@" DEMO_DOMAIN, "teams", "name", TEAM, "channels", channels));
}

static json_t *message_of(const struct post *post, int64_t now_ms)
{
    json_t *reactions = json_array();
    struct slice rest = slice_str(post->reactions != NULL ? post->reactions : "");
    while (rest.len > 0) {
        struct slice users = slice_split(&rest, ','), emoji = slice_split(&users, ' ');
        while (users.len > 0) {
            struct slice user = slice_split(&users, ' ');
            json_array_append_new(reactions, json_pack("{s:s%, s:s%}", "user", user.data, user.len,
                                                       "emoji_name", emoji.data, emoji.len));
        }
    }
    return json_pack("{s:s, s:s, s:I, s:b, s:o}", "user", post->user, "message", post->text,
                     "create_at", (json_int_t)(now_ms - (int64_t)post->minutes_ago * 60000),
                     "is_pinned", post->pinned, "reactions", reactions);
}

/* Write a message with its replies, and return the next message. */
static const struct post *write_thread(FILE *file, const struct post *post, int64_t now_ms)
{
    const char *chat = post->chat;
    json_t *message = message_of(post, now_ms), *replies = json_array();
    for (post++; post < POSTS + ARRAY_COUNT(POSTS) && post->chat == REPLY; post++)
        json_array_append_new(replies, message_of(post, now_ms));
    json_object_set_new(message, "replies", replies);
    if (chat[0] == '@') {
        json_object_set_new(message, "channel_members",
                            json_pack("[s, s]", DEMO_PEOPLE[0].username, chat + 1));
    } else {
        json_object_set_new(message, "team", json_string(TEAM));
        json_object_set_new(message, "channel", json_string(chat));
    }
    write_line(file, chat[0] == '@' ? "direct_post" : "post", message);
    return post;
}

void demo_archive_write(FILE *file, int64_t now_ms)
{
    write_line(file, "version", json_integer(1));
    write_line(file, "team", json_pack("{s:s}", "name", TEAM));
    for (size_t i = 0; i < DEMO_CHANNELS_COUNT; i++) {
        const struct demo_channel *channel = &DEMO_CHANNELS[i];
        write_line(file, "channel",
                   json_pack("{s:s, s:s, s:s, s:s, s:s}", "team", TEAM, "name", channel->name,
                             "display_name", channel->name, "header", channel->topic, "type",
                             channel->access == DEMO_PRIVATE ? "P" : "O"));
    }
    for (size_t i = 0; i < DEMO_PEOPLE_COUNT; i++)
        write_person(file, i);
    for (const struct post *post = POSTS; post < POSTS + ARRAY_COUNT(POSTS);)
        post = write_thread(file, post, now_ms);
}
