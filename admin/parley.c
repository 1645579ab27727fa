/* admin/parley.c -- the operators' command: its table of commands. */
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#include "admin/cli/cli.h"
#include "admin/cluster/rows.h"
#include "chatd/accounts/invite.h"
#include "raft/program/cert.h"

static int set_wanted(void *arg, const char *value, const char **why)
{
    uint64_t nodes;
    *why = "a cluster has 1, 3 or 5 nodes";
    const char *range;
    if (option_number(value, 1, 5, &nodes, &range) != 0 || nodes % 2 == 0) return -1;
    ((struct cli *)arg)->nodes_wanted = nodes;
    return 0;
}

#define NUMBER_OPTION(name, min, max, text)                                       \
    static int set_##name(void *arg, const char *value, const char **why)         \
    {                                                                             \
        int rv = option_number(value, min, max, &((struct cli *)arg)->name, why); \
        *why = text;                                                              \
        return rv;                                                                \
    }
NUMBER_OPTION(fronts_wanted, 1, CLI_FRONTS_MAX, "1 to 16 front-ends")
NUMBER_OPTION(users, 2, 10000, "2 to 10000 users")
NUMBER_OPTION(rate, 1, 1000000, "1 to 1000000 a second")
NUMBER_OPTION(inflight, 1, 100000, "1 to 100000 at once")
NUMBER_OPTION(size, 1, PAYLOAD_BYTES_MAX, "1 to 65536 bytes")
NUMBER_OPTION(seconds, 1, 3600, "1 to 3600 seconds")
NUMBER_OPTION(streams, 1, 1000000, "1 to 1000000 streams")
NUMBER_OPTION(limit, 1, 100000, "1 to 100000")
NUMBER_OPTION(rounds, 1, 1000, "1 to 1000 rounds")
NUMBER_OPTION(records, 1, 10000000000, "1 to 10000000000 records")
NUMBER_OPTION(batch, 1, AGE_BATCH_MAX, "1 to 64 messages")
NUMBER_OPTION(memory_mib, 32, 1000000, "32 to 1000000 MiB")
NUMBER_OPTION(ttl_s, 1, 365 * 86400, "1 second to a year, in seconds")

NUMBER_OPTION(days, 1, 36500, "1 to 36500 days")
NUMBER_OPTION(node, 1, CERT_NODE_MAX, "a node's number is 1 to 255")
NUMBER_OPTION(uses, 1, INVITE_USES_MAX, "1 to 1000 people")
NUMBER_OPTION(bytes, 1, UINT64_MAX / 16, "a number of bytes from 1")

static int set_hours(void *arg, const char *value, const char **why)
{
    struct cli *cli = arg;
    int rv = option_number(value, 0, 24 * 36500, &cli->hours, why);
    *why = "0 to 876000 hours";
    cli->hours_given = true;
    return rv;
}

#define FLAG_OPTION(name)                                                 \
    static int set_##name(void *arg, const char *value, const char **why) \
    {                                                                     \
        (void)value;                                                      \
        (void)why;                                                        \
        ((struct cli *)arg)->name = true;                                 \
        return 0;                                                         \
    }
FLAG_OPTION(detach)
FLAG_OPTION(stop)
FLAG_OPTION(fresh)
FLAG_OPTION(follow)
FLAG_OPTION(https)
FLAG_OPTION(no_search)
FLAG_OPTION(forever)
FLAG_OPTION(as_all)
FLAG_OPTION(admin)
FLAG_OPTION(guest)
FLAG_OPTION(unconfirmed)
FLAG_OPTION(quick)
FLAG_OPTION(record)
FLAG_OPTION(salvage)

#define PATH_OPTION(name)                                                                        \
    static int set_##name(void *arg, const char *value, const char **why)                        \
    {                                                                                            \
        *why = "this path is too long";                                                          \
        return snprintf(((struct cli *)arg)->name, CLI_PATH_BYTES, "%s", value) < CLI_PATH_BYTES \
                   ? 0                                                                           \
                   : -1;                                                                         \
    }
PATH_OPTION(host)
PATH_OPTION(web)
PATH_OPTION(group)
PATH_OPTION(to)
PATH_OPTION(secret)
PATH_OPTION(issuer)
PATH_OPTION(origin)
PATH_OPTION(audience)
PATH_OPTION(ca)
PATH_OPTION(after)
PATH_OPTION(what)

/* An empty one is mostly a variable that a script did not set. To go on as without the option would
 * make a backup that is not encrypted, or list everybody's chats. */
static int name_take(char out[CLI_PATH_BYTES], const char *value, const char **why)
{
    *why = value[0] == '\0' ? "it is empty" : "this is too long";
    return value[0] != '\0' && snprintf(out, CLI_PATH_BYTES, "%s", value) < CLI_PATH_BYTES ? 0 : -1;
}

#define NAME_OPTION(name)                                                 \
    static int set_##name(void *arg, const char *value, const char **why) \
    {                                                                     \
        return name_take(((struct cli *)arg)->name, value, why);          \
    }
NAME_OPTION(who)
NAME_OPTION(key)
NAME_OPTION(revocations)
NAME_OPTION(backup)
NAME_OPTION(files)
NAME_OPTION(s3)
NAME_OPTION(s3_region)
NAME_OPTION(s3_login)

/* Links begin with it, also in JSON. */
static int set_url(void *arg, const char *value, const char **why)
{
    *why =
        "where people open the page begins with https:// or http://, and has no blanks or quotes";
    if (strncasecmp(value, "https://", 8) != 0 && strncasecmp(value, "http://", 7) != 0) return -1;
    if (strpbrk(value, " \t\r\n\"\\") != NULL) return -1;
    return name_take(((struct cli *)arg)->url, value, why);
}

/* The length of a unit of time in seconds; 0: unknown. Case matters, because M may mean months. */
static int64_t unit_seconds(const char *name, size_t len)
{
    static const struct {
        const char *names[5];
        int64_t seconds;
    } UNITS[] = {{{"s", "sec", "secs", "second", "seconds"}, 1},
                 {{"m", "min", "mins", "minute", "minutes"}, 60},
                 {{"h", "hr", "hrs", "hour", "hours"}, 3600},
                 {{"d", "day", "days"}, 86400},
                 {{"w", "week", "weeks"}, 7 * 86400}};
    for (size_t i = 0; i < ARRAY_COUNT(UNITS); i++)
        for (size_t k = 0; k < ARRAY_COUNT(UNITS[i].names); k++) {
            const char *known = UNITS[i].names[k];
            if (known != NULL && strlen(known) == len && memcmp(known, name, len) == 0)
                return UNITS[i].seconds;
        }
    return 0;
}

/* "12h", "1h30m" or "2 days ago": that long before now. */
static bool ago_parse(const char *value, int64_t *ms)
{
    int64_t at_s = (int64_t)time(NULL);
    do {
        size_t digits = strspn(value, "0123456789");
        const char *unit = value + digits + strspn(value + digits, " ");
        size_t len = strspn(unit, "abcdefghijklmnopqrstuvwxyz");
        int64_t seconds = unit_seconds(unit, len);
        if (digits == 0 || digits > 9 || seconds == 0) return false;
        if (at_s > 0) at_s -= strtoll(value, NULL, 10) * seconds;
        value = unit + len + strspn(unit + len, " ");
    } while (*value != '\0' && strcmp(value, "ago") != 0);
    *ms = at_s > 0 ? at_s * 1000 : 1; /* 0 means that no time was given. */
    return true;
}

/* What may follow a date: nothing, " UTC" or "Z", or after a time of day an offset such as +02:00.
 */
static bool zone_parse(const char *text, bool has_time, long *offset_s)
{
    struct tm zone = {0};
    *offset_s = 0;
    if (*text == '\0' || strcasecmp(text, " UTC") == 0 || strcasecmp(text, "Z") == 0) return true;
    const char *end = has_time ? strptime(text, "%z", &zone) : NULL;
    *offset_s = zone.tm_gmtoff;
    return end != NULL && *end == '\0' && labs(*offset_s) <= 14 * 3600;
}

/* As dates are printed, or as ISO 8601 has them. */
static int date_parse(const char *value, int64_t *ms, const char **why)
{
    static const char *const FORMS[] = {"%Y-%m-%d", "%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S",
                                        "%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S"};
    if (ago_parse(value, ms)) return 0;
    *why =
        "expected a duration before now (30m, 12h, 1h30m, 7d) or a date in UTC (2026-12-24, "
        "'2026-12-24 18:30')";
    for (size_t i = 0; i < ARRAY_COUNT(FORMS); i++) {
        struct tm parts = {0};
        const char *end = strptime(value, FORMS[i], &parts);
        long offset_s;
        if (end == NULL || !zone_parse(end, i > 0, &offset_s)) continue;
        int day = parts.tm_mday;
        *ms = ((int64_t)timegm(&parts) - offset_s) * 1000; /* It makes 2 March of 30 February. */
        *why =
            *ms > 0 ? "that month has no such day" : "a date is after 1970-01-01, the year first";
        return *ms > 0 && parts.tm_mday == day ? 0 : -1;
    }
    return -1;
}

static int set_since(void *arg, const char *value, const char **why)
{
    return date_parse(value, &((struct cli *)arg)->since_ms, why);
}

static int set_until(void *arg, const char *value, const char **why)
{
    return date_parse(value, &((struct cli *)arg)->until_ms, why);
}

static int set_fronts(void *arg, const char *value, const char **why)
{
    struct cli *cli = arg;
    return option_addresses(value, cli->fronts, CLI_FRONTS_MAX, &cli->fronts_count, why);
}

static int set_chat(void *arg, const char *value, const char **why)
{
    struct cli *cli = arg;
    *why = "32 groups at most";
    if (cli->chats_count == CLI_CHATS_MAX) return -1;
    cli->chats[cli->chats_count++] = value;
    return 0;
}

static int set_role(void *arg, const char *value, const char **why)
{
    *why = "a role is node, front-end, operator or viewer";
    for (enum cert_role role = CERT_NODE; role < CERT_ROLES; role++) {
        if (strcasecmp(value, cert_role_name(role)) != 0) continue;
        ((struct cli *)arg)->role = role;
        return 0;
    }
    return -1;
}

static const struct option DEV[] = {
    {"dir", "D", "where data, logs and process ids live", cli_set_dir},
    {"port", "P", "node i on P+i (peers P+100+i), front-end j on P+1000+j (7000)", cli_set_port},
    {"nodes", "1|3|5", "how many logd (3)", set_wanted},
    {"fronts", "N", "how many chatd (2)", set_fronts_wanted},
    {"partitions", "N", "of a new cluster (16)", cluster_set_partitions},
    {"detach", NULL, "leave it running", set_detach},
    {"stop", NULL, "stop what runs in D", set_stop},
    {"fresh", NULL, "start from empty data", set_fresh},
    {"tls", NULL, "serve people by https, with a certificate of its own", set_https},
    {"host", "NAME", "let others in this network in, who reach this machine by NAME", set_host},
    {"web", "FOLDER", "serve the web client in FOLDER", set_web},
    {"origin", "ORIGIN",
     "a page of yours that may connect, and show the chat: http://localhost:5173", set_origin},
    {"no-search", NULL, "without search: its indexes take as much room as the messages",
     set_no_search},
};
static const struct option CLUSTER[] = {CLI_CLUSTER_OPTIONS};
static const struct option SETUP[] = {
    {"host", "NAME", "by which browsers will reach it: chat.example.org", set_host},
    {"dir", "D", "a folder to make for them (parley-setup)", cli_set_dir},
};
static const struct option CA[] = {
    {"dir", "D", "where ca.pem and ca.key are put (here)", cli_set_dir},
    {"days", "N", "how long it is good for (3650)", set_days},
};
static const struct option CERT[] = {
    {"role", "ROLE", "node, front-end, operator, or viewer, who may only look", set_role},
    {"node", "NUMBER", "of a node: its number", set_node},
    {"host", "NAME,...", "instead of a role: what browsers reach by these names or addresses",
     set_host},
    {"dir", "D", "where ca.pem and ca.key are, and the new file is put (here)", cli_set_dir},
    {"days", "N", "how long it is good for (397)", set_days},
};
static const struct option TOKEN[] = {
    {"dir", "D", "sign with the secret of the cluster that `parley dev --dir D` made", cli_set_dir},
    {"secret", "FILE", "sign with the secret in FILE (HS256)", set_secret},
    {"key", "FILE", "sign with the private key in FILE: RSA (RS256) or P-256 (ES256), PEM",
     set_secret},
    {"issuer", "TEXT", "who issues it, where chatd has an `issuer`", set_issuer},
    {"audience", "TEXT", "likewise for an `audience`", set_audience},
    {"ttl", "SECONDS", "how long it is good for (a day)", set_ttl_s},
};
static const struct option TAIL[] = {
    CLI_CLUSTER_OPTIONS,
    {"limit", "N", "the last N events (20)", set_limit},
    {"follow", NULL, "go on as events come", set_follow},
};
static const struct option CHATS[] = {
    CLI_CLUSTER_OPTIONS,
    {"who", "USER", "those that this person is in, or was", set_who},
    {"limit", "N", "N chats at most (1000)", set_limit},
    {"after", "CHAT", "those behind it: the last list ends with it", set_after},
};
static const struct option IMPORT[] = {
    CLI_CLUSTER_OPTIONS,
    {"files", "FOLDER", "where the files lie that the archive names and does not have", set_files},
    {"unconfirmed", NULL, "know people by mail addresses that they have not confirmed, too",
     set_unconfirmed},
};
#define S3_OPTIONS                                                      \
    {"s3", "URL", "the bucket where files lie, as for chatd", set_s3},  \
        {"s3-region", "NAME", "its region (us-east-1)", set_s3_region}, \
    {                                                                   \
        "s3-login", "FILE", "KEY-ID:SECRET for it", set_s3_login        \
    }
static const struct option USER_EXPORT[] = {CLI_CLUSTER_OPTIONS, S3_OPTIONS};
static const struct option EXPORT[] = {
    CLI_CLUSTER_OPTIONS,
    S3_OPTIONS,
    {"since", "DATE", "from then on: 2026-12-24, or '2026-12-24 18:30', in UTC", set_since},
    {"until", "DATE", "what was before then", set_until},
};
static const struct option KEEP[] = {
    CLI_CLUSTER_OPTIONS,
    {"days", "N", "records of the last N days; older ones are gone for good", set_days},
    {"bytes", "N", "the last N bytes of records; with --days, of those", set_bytes},
    {"forever", NULL, "all records from now on", set_forever},
    {"as-all", NULL, "what all chats of its kind keep: `parley org keep`", set_as_all},
};
static const struct option ORG_KEEP[] = {
    CLI_CLUSTER_OPTIONS,
    {"days", "N", "what was said in the last N days; older things are gone for good", set_days},
    {"forever", NULL, "everything from now on", set_forever},
};
static const struct option RESET[] = {
    CLI_CLUSTER_OPTIONS,
    {"url", "URL", "where people open the page: https://chat.example.org", set_url},
};
static const struct option PEOPLE[] = {
    CLI_CLUSTER_OPTIONS,
    {"limit", "N", "so many at most (1000)", set_limit},
    {"after", "KEY", "those behind it: the last list ends with it", set_after},
};
static const struct option SILENCE[] = {
    CLI_CLUSTER_OPTIONS,
    {"hours", "N", "for so long from now; 0: they may write again", set_hours},
};
static const struct option BOT[] = {
    CLI_CLUSTER_OPTIONS,
    {"chat", "CHAT ...", "it is a member of this group", set_chat},
};
static const struct option HOOK[] = {
    CLI_CLUSTER_OPTIONS,
    {"chat", "CHAT ...", "the group", set_chat},
    {"to", "URL", "post there what happens in the group, and print the secret that signs it",
     set_to},
    {"url", "URL", "where people open the page: https://chat.example.org", set_url},
};
static const struct option COMMAND[] = {
    CLI_CLUSTER_OPTIONS,
    {"chat", "CHAT ...", "the group", set_chat},
    {"to", "URL", "the server that is asked", set_to},
    {"url", "URL", "where people open the page: https://chat.example.org", set_url},
};
static const struct option INVITE[] = {
    CLI_CLUSTER_OPTIONS,
    {"uses", "N", "how many people it lets in (1)", set_uses},
    {"days", "N", "how long it is good for (7, with --admin 1)", set_days},
    {"admin", NULL, "they are administrators of the organisation", set_admin},
    {"guest", NULL, "make them guests, who see only the groups they are added to", set_guest},
    {"group", "CHAT", "they are members of this group", set_group},
    {"url", "ADDRESS", "where people open the page: https://chat.example.org", set_url},
};
static const struct option TRACE[] = {
    CLI_CLUSTER_OPTIONS,
    {"seconds", "S", "how long, unless Ctrl-C ends it (600)", set_seconds},
};
static const struct option AUDIT[] = {
    CLI_CLUSTER_OPTIONS,
    {"since", "DATE", "from then on: '2026-12-24 18:30', in UTC (30 days ago)", set_since},
    {"who", "NAME", "by or to this person, by their name or id", set_who},
    {"what", "ACT", "user.role alone, or user: all with users", set_what},
};
#define REMOTE_OPTIONS                                                                       \
    {"s3-endpoint", "URL", "of a FOLDER s3://BUCKET/NAME: the store, https://HOST", set_s3}, \
        {"s3-region", "NAME", "the bucket's region (us-east-1)", set_s3_region},             \
    {                                                                                        \
        "s3-login", "FILE", "KEY-ID:SECRET for it", set_s3_login                             \
    }
static const struct option REVOCATIONS[] = {
    CLI_CLUSTER_OPTIONS,
    REMOTE_OPTIONS,
    {"key", "FILE", "the secret that the backups are encrypted with", set_key},
};
static const struct option BACKUP[] = {
    CLI_CLUSTER_OPTIONS,
    REMOTE_OPTIONS,
    {"key", "FILE", "encrypt it with the secret in FILE, at least 32 bytes", set_key},
    {"rate", "MIB", "at most so many MiB a second (32)", set_rate},
    {"quick", NULL, "check only the sizes of earlier files instead of reading them", set_quick},
};
static const struct option RESTORE[] = {
    {"nodes", "HOST:PORT,...", "client addresses of all its nodes, none of a cluster yet",
     cli_set_nodes},
    CLI_TLS_OPTIONS,
    REMOTE_OPTIONS,
    {"key", "FILE", "the secret that the backup is encrypted with", set_key},
    {"revocations", "FOLDER", "take them from a later folder; none: what was deleted comes back",
     set_revocations},
    {"until", "DATE", "the last backup that began by then: '2026-12-24 18:30', in UTC", set_until},
    {"salvage", NULL, "restore what is readable; damaged partitions may be older, or empty",
     set_salvage},
    {"json", NULL, "print JSON, for programs", cli_set_json},
};
static const struct option RECOVER[] = {
    {"nodes", "HOST:PORT,...", "client addresses of all new nodes, each on an empty folder",
     cli_set_nodes},
    CLI_TLS_OPTIONS,
    {"backup", "FOLDER", "take partitions from this backup where no DIR has a newer replica",
     set_backup},
    REMOTE_OPTIONS,
    {"key", "FILE", "decrypt the backup with the secret in FILE", set_key},
    {"revocations", "FOLDER", "apply the revocations of this folder, or none (those of --backup)",
     set_revocations},
    {"salvage", NULL, "skip damaged sources, and start partitions without a source empty",
     set_salvage},
    {"json", NULL, "print JSON, for programs", cli_set_json},
};
static const struct option LOG[] = {{"json", NULL, "print JSON, for programs", cli_set_json}};
static const struct option LIST[] = {
    REMOTE_OPTIONS,
    {"key", "FILE", "the secret that they are encrypted with", set_key},
    {"json", NULL, "print JSON, for programs", cli_set_json},
};
static const struct option VERIFY[] = {
    REMOTE_OPTIONS,
    {"key", "FILE", "the secret that it is encrypted with", set_key},
    {"until", "DATE", "the last backup that began by then: '2026-12-24 18:30', in UTC", set_until},
    {"record", NULL, "record a success in the cluster, for its metric and alert", set_record},
    CLI_CLUSTER_OPTIONS,
};
static const struct option APPEND[] = {
    CLI_CLUSTER_OPTIONS,
    {"inflight", "K", "appends without an answer at once (64)", set_inflight},
    {"size", "BYTES", "of one payload (256)", set_size},
    {"seconds", "S", "how long (10)", set_seconds},
    {"streams", "N", "over how many streams (1024, at least --inflight)", set_streams},
};
static const struct option FILES[] = {
    CLI_CLUSTER_OPTIONS,
    {"streams", "N", "files at once (1)", set_streams},
    {"inflight", "K", "pieces of each without an answer at once (16)", set_inflight},
    {"size", "BYTES", "of one piece (61440)", set_size},
    {"rate", "N", "messages a second (1000)", set_rate},
    {"seconds", "S", "how long without files, and again with them (10)", set_seconds},
};
static const struct option SEARCH[] = {
    CLI_CLUSTER_OPTIONS,
    {"records", "N", "messages in all, in chats of 1000 (1000000)", set_records},
    {"inflight", "K", "transactions of 100 without an answer at once (64)", set_inflight},
};
static const struct option AGE[] = {
    {"dir", "D", "where the data lie meanwhile (here)", cli_set_dir},
    {"json", NULL, "print JSON, for programs", cli_set_json},
    {"records", "N", "transactions in all: messages, edits, erasures, read marks (100000000)",
     set_records},
    {"batch", "N", "messages in each, and nothing else (1, and all of these)", set_batch},
    {"chats", "N", "over how many chats (1000000)", set_streams},
    {"size", "BYTES", "of one message, on average (256)", set_size},
    {"inflight", "K", "transactions without an answer at once (1024)", set_inflight},
    {"partitions", "N", "of the node (16)", cluster_set_partitions},
    {"memory", "MIB", "the node's `memory` (256)", set_memory_mib},
};
#define FRONT_OPTIONS                                                                     \
    {"fronts", "HOST:PORT,...", "front-ends of another cluster", set_fronts},             \
        {"tls", NULL, "they speak TLS", set_https},                                       \
        {"ca", "FILE", "with certificates of its authorities, not the system's", set_ca}, \
    {                                                                                     \
        "secret", "FILE", "sign the users' tokens with the secret in FILE", set_secret    \
    }
static const struct option FAN[] = {
    CLI_CLUSTER_OPTIONS,
    FRONT_OPTIONS,
    {"users", "U", "who all follow one group (1000)", set_users},
    {"seconds", "S", "how long, each way (10)", set_seconds},
    {"size", "BYTES", "of one message's text (100)", set_size},
};
static const struct option LOGIN[] = {
    CLI_CLUSTER_OPTIONS,
    FRONT_OPTIONS,
    {"users", "U", "people, each in 20 groups of 20 (1000)", set_users},
    {"inflight", "K", "how many log in at once (100)", set_inflight},
};
static const struct option COMPANY[] = {
    CLI_CLUSTER_OPTIONS,
    FRONT_OPTIONS,
    {"users", "U", "people, in teams of 10 (1000)", set_users},
    {"rate", "R", "how many log in a second (500)", set_rate},
    {"seconds", "S", "how long they work, once all are there (30)", set_seconds},
    {"size", "BYTES", "of one message's text (100)", set_size},
};
static const struct option BACK[] = {
    {"dir", "D", "the cluster that `parley dev --dir D` made", cli_set_dir},
    {"users", "U", "people, each in 20 groups of 20 (1000)", set_users},
    {"rounds", "N", "how often a front-end is killed (2)", set_rounds},
    {"json", NULL, "print JSON, for programs", cli_set_json},
};
static const struct option COUNT[] = {
    {"dir", "D", "where the data lie meanwhile (/dev/shm); callgrind's profiles stay there",
     cli_set_dir},
    {"json", NULL, "print JSON, for programs", cli_set_json},
};
static const struct option FAILOVER[] = {
    {"dir", "D", "the cluster that `parley dev --dir D` made", cli_set_dir},
    {"rounds", "N", "how often a leader is killed (5)", set_rounds},
    {"json", NULL, "print JSON, for programs", cli_set_json},
};
static const struct option CHAT[] = {
    CLI_CLUSTER_OPTIONS,
    FRONT_OPTIONS,
    {"users", "U", "in pairs (200)", set_users},
    {"rate", "R", "messages a second, of all together (2000)", set_rate},
    {"seconds", "S", "how long (10)", set_seconds},
    {"size", "BYTES", "of one message's text (100)", set_size},
};

static const struct command COMMANDS[] = {
    {"dev", "", 0, 0, command_dev, "run a cluster on this machine", OPTIONS_OF(DEV)},
    {"setup", "MACHINE ...", 1, COMMAND_WORDS_MAX, command_setup,
     "write settings and certificates for the machines of a new cluster", OPTIONS_OF(SETUP)},
    CLUSTER_CHANGE_COMMANDS,
    {"cluster recover", "DIR ...", 1, NODES_MAX, command_recover,
     "build a new cluster from the data folders of stopped nodes, after a majority is lost",
     OPTIONS_OF(RECOVER)},
    {"ca init", "", 0, 0, command_ca_init, "make the authority that signs a cluster's certificates",
     OPTIONS_OF(CA)},
    {"cert new", "NAME", 1, 1, command_cert_new, "make a certificate and its key: NAME.pem",
     OPTIONS_OF(CERT)},
    {"cert show", "FILE", 1, 1, command_cert_show, "whom a certificate is for, and until when",
     NULL, 0},
    CLUSTER_LOOK_COMMANDS,
    {"backup list", "FOLDER", 1, 1, command_backup_list, "which backups there are, and of when",
     OPTIONS_OF(LIST)},
    {"backup revocations", "FOLDER", 1, 1, command_backup_revocations,
     "note what was deleted or ended since the last time: a restore does it again",
     OPTIONS_OF(REVOCATIONS)},
    {"backup verify", "FOLDER", 1, 1, command_backup_verify, "read a backup, and check all of it",
     OPTIONS_OF(VERIFY)},
    {"backup", "FOLDER", 1, 1, command_backup,
     "put all that the cluster stores into a folder, or what changed since the last time",
     OPTIONS_OF(BACKUP)},
    {"restore", "FOLDER", 1, 1, command_restore, "make a new cluster with all that a backup has",
     OPTIONS_OF(RESTORE)},
    {"log stat", "DIR", 1, 1, command_log_stat, "what the folder of a stopped logd holds",
     OPTIONS_OF(LOG)},
    {"log dump", "DIR [STREAM]", 1, 2, command_log_dump,
     "print its streams, attributes and records", OPTIONS_OF(LOG)},
    {"log verify", "DIR", 1, 1, command_log_verify, "read all of it, and check every byte",
     OPTIONS_OF(LOG)},
    {"log search", "DIR TEXT ...", 2, COMMAND_WORDS_MAX, command_log_search,
     "whether texts are in any file of stopped nodes or search indexes there; 1: they may be",
     OPTIONS_OF(LOG)},
    {"keep", "STREAM", 1, 1, command_keep, "what a chat or another stream keeps, or shall keep",
     OPTIONS_OF(KEEP)},
    {"token", "USER", 1, 1, command_token, "print a token for a user", OPTIONS_OF(TOKEN)},
    {"invite", "", 0, 0, command_invite, "print a link that lets people in", OPTIONS_OF(INVITE)},
    {"user list", "[NAME]", 0, 1, command_user_list, "who there is, or whose name or id begins so",
     OPTIONS_OF(PEOPLE)},
    {"user show", "USER", 1, 1, command_user_show, "what is known of a user", OPTIONS_OF(CLUSTER)},
    {"user add", "NAME", 1, 1, command_user_add,
     "make an account, and print a link by which its owner comes in", OPTIONS_OF(RESET)},
    {"user deactivate", "USER", 1, 1, command_user_deactivate,
     "close a user's connections, and let nobody in as them", OPTIONS_OF(CLUSTER)},
    {"user activate", "USER", 1, 1, command_user_activate, "take that back", OPTIONS_OF(CLUSTER)},
    {"user reset", "USER", 1, 1, command_user_reset,
     "print a link by which a user sets a new password", OPTIONS_OF(RESET)},
    {"user role", "USER admin|member|guest", 2, 2, command_user_role,
     "set a user's role in the organization", OPTIONS_OF(CLUSTER)},
    {"user silence", "USER", 1, 1, command_user_silence, "let a user write nowhere for a time",
     OPTIONS_OF(SILENCE)},
    {"user export", "USER FOLDER", 2, 2, command_user_export,
     "write what is known of a user, and all that they said, into a new folder",
     OPTIONS_OF(USER_EXPORT)},
    {"user erase", "USER", 1, 1, command_user_erase,
     "erase a user's messages, files and account for good", OPTIONS_OF(CLUSTER)},
    {"bot add", "NAME", 1, 1, command_bot_add, "make a user that is a program, and print its token",
     OPTIONS_OF(BOT)},
    {"bot list", "", 0, 0, command_bot_list, "which bots there are", OPTIONS_OF(CLUSTER)},
    {"bot token", "BOT", 1, 1, command_bot_token, "print a new token; the old one ends",
     OPTIONS_OF(CLUSTER)},
    {"bot remove", "BOT", 1, 1, command_bot_remove, "end its token, and take it out of its groups",
     OPTIONS_OF(CLUSTER)},
    {"hook add", "NAME", 1, 1, command_hook_add,
     "print an address by which tools write into a group, as they do into Slack", OPTIONS_OF(HOOK)},
    {"command add", "NAME [HELP]", 1, 2, command_command_add,
     "let people in a group ask a server by /NAME; print the secret that signs it, and the address "
     "that takes its later answers",
     OPTIONS_OF(COMMAND)},
    {"org people", "[all|shared]", 0, 1, command_org_people,
     "tell or set whom people see: all, or those with whom they share a group",
     OPTIONS_OF(CLUSTER)},
    {"org notices", "[text|name|none]", 0, 1, command_org_notices,
     "tell or set how much of a message notices on people's devices show", OPTIONS_OF(CLUSTER)},
    {"org keep", "[groups|direct]", 0, 1, command_org_keep,
     "tell or set how long all chats, or those of one kind, keep what was said",
     OPTIONS_OF(ORG_KEEP)},
    {"audit", "", 0, 0, command_audit, "tell what administrators and operators did",
     OPTIONS_OF(AUDIT)},
    {"trace", "USER", 1, 1, command_trace,
     "print a person's requests as they are answered, with their times", OPTIONS_OF(TRACE)},
    {"import", "ARCHIVE", 1, 1, command_import,
     "bring in people and chats from an export of Slack or Mattermost", OPTIONS_OF(IMPORT)},
    {"chat list", "[WORDS]", 0, 1, command_chat_list,
     "which chats there are, or whose title has words that begin so", OPTIONS_OF(CHATS)},
    {"chat export", "CHAT|all FOLDER", 2, 2, command_chat_export,
     "write chats and their files into a new folder: JSON Lines, and pages to read",
     OPTIONS_OF(EXPORT)},
    {"chat tail", "CHAT", 1, 1, command_chat_tail, "print a chat's events", OPTIONS_OF(TAIL)},
    {"chat post", "CHAT TEXT", 2, 2, command_chat_post, "say something as the operator",
     OPTIONS_OF(CLUSTER)},
    {"bench age", "", 0, 0, command_bench_age, "age a store within minutes, and measure it",
     OPTIONS_OF(AGE)},
    {"bench append", "", 0, 0, command_bench_append, "measure durable appends", OPTIONS_OF(APPEND)},
    {"bench back", "", 0, 0, command_bench_back,
     "measure log-ins, and how soon all are back when a front-end is killed", OPTIONS_OF(BACK)},
    {"bench chat", "", 0, 0, command_bench_chat, "measure chat through WebSockets",
     OPTIONS_OF(CHAT)},
    {"bench company", "", 0, 0, command_bench_company, "measure what people at work do, each deed",
     OPTIONS_OF(COMPANY)},
    {"bench count", "", 0, 0, command_bench_count,
     "count the instructions, system calls and allocations of each path", OPTIONS_OF(COUNT)},
    {"bench fan", "", 0, 0, command_bench_fan, "measure one group's messages to all who follow it",
     OPTIONS_OF(FAN)},
    {"bench failover", "", 0, 0, command_bench_failover,
     "measure how fast a killed leader is replaced", OPTIONS_OF(FAILOVER)},
    {"bench files", "", 0, 0, command_bench_files,
     "measure how fast files are stored, and what messages suffer", OPTIONS_OF(FILES)},
    {"bench login", "", 0, 0, command_bench_login, "measure log-ins, first ones and later ones",
     OPTIONS_OF(LOGIN)},
    {"bench search", "", 0, 0, command_bench_search, "measure how soon messages are found",
     OPTIONS_OF(SEARCH)},
};

int main(int argc, char **argv)
{
    static const struct commands PARLEY = {
        "parley", COMMANDS, ARRAY_COUNT(COMMANDS),
        "0 done, 1 failed, 2 not understood, 3 no node answers, 10 the cluster is not healthy"};
    struct cli cli = {.argc = argc, .argv = argv};
    return commands_run(&PARLEY, argc, argv, cli.words, &cli);
}
