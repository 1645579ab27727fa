/* raft/program/shared_settings.h -- the settings that a cluster can store for all its machines, and
 * how a daemon combines them with its own.
 *
 * `parley config` writes the stored settings to shared.ini, beside the daemons' files. A local
 * setting replaces the stored one, even if it is a list. A local server also hides the stored
 * credentials, which were meant for another server.
 *
 * Format: in memory, settings are a JSON object that maps each name to an array of strings.
 * Thread: any; blocks on files. Errors: -1, with one line for the user in `why`. */
#ifndef RAFT_PROGRAM_SHARED_SETTINGS_H_
#define RAFT_PROGRAM_SHARED_SETTINGS_H_

#include <jansson.h>

#include "raft/program/options.h"

#define SHARED_FILE "shared.ini"
/* A file that does not start with this line is the operator's own, and is ignored. */
#define SHARED_HEADER "# Written by `parley config`. Do not edit.\n"

enum shared_flag {
    SHARED_LOGD = 1 << 0,
    SHARED_CHATD = 1 << 1,
    SHARED_LIST = 1 << 2,
    SHARED_CREDENTIAL = 1 << 3, /* It is valid only with its parent. */
    SHARED_PATH = 1 << 4,       /* The value is FILE, */
    SHARED_PATH_THIRD = 1 << 5, /* or X:Y:FILE, */
    SHARED_PATH_FIRST = 1 << 6, /* or FILE and more words. */
    SHARED_S3_LOGIN = 1 << 7,   /* The daemon reads the file again whenever it changes. */
    SHARED_RESTART = 1 << 8,    /* A change needs a restart. */
    SHARED_RESTART_TO_TOGGLE = 1 << 9,
    SHARED_HOLDS_DATA = 1 << 10, /* It names a place where the cluster keeps data. */
};

struct shared_setting {
    const char *name;
    unsigned flags;
    const char *parent; /* The server or key that it belongs to; may be NULL. */
    const char *alias;  /* May be NULL. */
};

extern const struct shared_setting SHARED_SETTINGS[]; /* Ends with {0}. */

/* Return "logd" or "chatd". A setting of both daemons has two rows. */
const char *shared_daemon(const struct shared_setting *setting);
/* Look up a name in any spelling that the daemon accepts. Returns NULL unless it can be stored. */
const struct shared_setting *shared_find(const char *daemon, struct slice name);
/* Return the row of the setting's parent, or NULL. */
const struct shared_setting *shared_parent(const struct shared_setting *setting);
/* Whether the stored setting has no effect, given the names in the object `local`. */
bool shared_is_overridden(const struct shared_setting *setting, const json_t *local);

/* Add the daemon's shareable settings in `text`, which came from `path`, to `out`. */
MUST_CHECK int shared_parse(const char *path, struct slice text, const char *daemon, json_t *out,
                            char why[OPTIONS_WHY_BYTES]);
/* Add the shareable settings that flags or variables set to `out`, with `true` as their values. */
void shared_add_arguments(const char *daemon, int argc, char **argv, char **variables, json_t *out);
/* Add the settings in the shared.ini beside `path` to `out`, if that file exists. */
MUST_CHECK int shared_read_stored(const char *path, const char *daemon, json_t *out,
                                  char why[OPTIONS_WHY_BYTES]);
/* Add the shareable settings that result from the daemon's file and shared.ini to `out`. */
MUST_CHECK int shared_read_effective(const char *path, const char *daemon, json_t *out,
                                     char why[OPTIONS_WHY_BYTES]);

/* Fill a daemon's `config` from the file that --config names and from the shared.ini beside it. */
MUST_CHECK int shared_configure(const char *daemon, int argc, char **argv,
                                const struct option options[], size_t count, void *config,
                                char why[OPTIONS_WHY_BYTES]);

#endif /* RAFT_PROGRAM_SHARED_SETTINGS_H_ */
