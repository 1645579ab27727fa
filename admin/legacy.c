/* admin/legacy.c -- the commands that do not declare themselves yet. The declarations here are
 * weak: the one in a command's own file overrides them. */
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "admin/cli/cli.h"
#include "admin/cli/dates.h"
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

static int set_since(void *arg, const char *value, const char **why)
{
    return date_parse(&((struct cli *)arg)->since_ms, value, why);
}

static int set_until(void *arg, const char *value, const char **why)
{
    return date_parse(&((struct cli *)arg)->until_ms, value, why);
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

static const struct command_option DEV[] = {
    {"dir", "D", "where data, logs and process ids live", OPTION_DIR(cli, dir)},
    {"port", "P", "node i on P+i (peers P+100+i), front-end j on P+1000+j (7000)",
     .set = cli_set_port},
    {"nodes", "1|3|5", "how many logd (3)", .set = set_wanted},
    {"fronts", "N", "how many chatd (2)", .set = set_fronts_wanted},
    {"partitions", "N", "of a new cluster (16)", .set = cluster_set_partitions},
    {"detach", NULL, "leave it running", .set = set_detach},
    {"stop", NULL, "stop what runs in D", .set = set_stop},
    {"fresh", NULL, "start from empty data", .set = set_fresh},
    {"tls", NULL, "serve people by https, with a certificate of its own", .set = set_https},
    {"host", "NAME", "let others in this network in, who reach this machine by NAME",
     .set = set_host},
    {"web", "FOLDER", "serve the web client in FOLDER", .set = set_web},
    {"origin", "ORIGIN",
     "a page of yours that may connect, and show the chat: http://localhost:5173",
     .set = set_origin},
    {"no-search", NULL, "without search: its indexes take as much room as the messages",
     .set = set_no_search},
    {0},
};
static const struct command_option CLUSTER[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {0},
};
static const struct command_option SETUP[] = {
    {"host", "NAME", "by which browsers will reach it: chat.example.org", .set = set_host},
    {"dir", "D", "a folder to make for them (parley-setup)", OPTION_DIR(cli, dir)},
    {0},
};
static const struct command_option CA[] = {
    {"dir", "D", "where ca.pem and ca.key are put (here)", OPTION_DIR(cli, dir)},
    {"days", "N", "how long it is good for (3650)", .set = set_days},
    {0},
};
static const struct command_option CERT[] = {
    {"role", "ROLE", "node, front-end, operator, or viewer, who may only look", .set = set_role},
    {"node", "NUMBER", "of a node: its number", .set = set_node},
    {"host", "NAME,...", "instead of a role: what browsers reach by these names or addresses",
     .set = set_host},
    {"dir", "D", "where ca.pem and ca.key are, and the new file is put (here)",
     OPTION_DIR(cli, dir)},
    {"days", "N", "how long it is good for (397)", .set = set_days},
    {0},
};
static const struct command_option TOKEN[] = {
    {"dir", "D", "sign with the secret of the cluster that `parley dev --dir D` made",
     OPTION_DIR(cli, dir)},
    {"secret", "FILE", "sign with the secret in FILE (HS256)", .set = set_secret},
    {"key", "FILE", "sign with the private key in FILE: RSA (RS256) or P-256 (ES256), PEM",
     .set = set_secret},
    {"issuer", "TEXT", "who issues it, where chatd has an `issuer`", .set = set_issuer},
    {"audience", "TEXT", "likewise for an `audience`", .set = set_audience},
    {"ttl", "SECONDS", "how long it is good for (a day)", .set = set_ttl_s},
    {0},
};
static const struct command_option TAIL[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"limit", "N", "the last N events (20)", .set = set_limit},
    {"follow", NULL, "go on as events come", .set = set_follow},
    {0},
};
static const struct command_option CHATS[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"who", "USER", "those that this person is in, or was", .set = set_who},
    {"limit", "N", "N chats at most (1000)", .set = set_limit},
    {"after", "CHAT", "those behind it: the last list ends with it", .set = set_after},
    {0},
};
static const struct command_option IMPORT[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"files", "FOLDER", "where the files lie that the archive names and does not have",
     .set = set_files},
    {"unconfirmed", NULL, "know people by mail addresses that they have not confirmed, too",
     .set = set_unconfirmed},
    {0},
};
#define S3_OPTIONS                                                             \
    {"s3", "URL", "the bucket where files lie, as for chatd", .set = set_s3},  \
        {"s3-region", "NAME", "its region (us-east-1)", .set = set_s3_region}, \
    {                                                                          \
        "s3-login", "FILE", "KEY-ID:SECRET for it", .set = set_s3_login        \
    }
static const struct command_option USER_EXPORT[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    S3_OPTIONS,
    {0},
};
static const struct command_option EXPORT[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    S3_OPTIONS,
    {"since", "DATE", "from then on: 2026-12-24, or '2026-12-24 18:30', in UTC", .set = set_since},
    {"until", "DATE", "what was before then", .set = set_until},
    {0},
};
static const struct command_option KEEP[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"days", "N", "records of the last N days; older ones are gone for good", .set = set_days},
    {"bytes", "N", "the last N bytes of records; with --days, of those", .set = set_bytes},
    {"forever", NULL, "all records from now on", .set = set_forever},
    {"as-all", NULL, "what all chats of its kind keep: `parley org keep`", .set = set_as_all},
    {0},
};
static const struct command_option ORG_KEEP[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"days", "N", "what was said in the last N days; older things are gone for good",
     .set = set_days},
    {"forever", NULL, "everything from now on", .set = set_forever},
    {0},
};
static const struct command_option RESET[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"url", "URL", "where people open the page: https://chat.example.org", .set = set_url},
    {0},
};
static const struct command_option PEOPLE[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"limit", "N", "so many at most (1000)", .set = set_limit},
    {"after", "KEY", "those behind it: the last list ends with it", .set = set_after},
    {0},
};
static const struct command_option SILENCE[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"hours", "N", "for so long from now; 0: they may write again", .set = set_hours},
    {0},
};
static const struct command_option BOT[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"chat", "CHAT ...", "it is a member of this group", .set = set_chat},
    {0},
};
static const struct command_option HOOK[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"chat", "CHAT ...", "the group", .set = set_chat},
    {"to", "URL", "post there what happens in the group, and print the secret that signs it",
     .set = set_to},
    {"url", "URL", "where people open the page: https://chat.example.org", .set = set_url},
    {0},
};
static const struct command_option COMMAND[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"chat", "CHAT ...", "the group", .set = set_chat},
    {"to", "URL", "the server that is asked", .set = set_to},
    {"url", "URL", "where people open the page: https://chat.example.org", .set = set_url},
    {0},
};
static const struct command_option INVITE[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"uses", "N", "how many people it lets in (1)", .set = set_uses},
    {"days", "N", "how long it is good for (7, with --admin 1)", .set = set_days},
    {"admin", NULL, "they are administrators of the organisation", .set = set_admin},
    {"guest", NULL, "make them guests, who see only the groups they are added to",
     .set = set_guest},
    {"group", "CHAT", "they are members of this group", .set = set_group},
    {"url", "ADDRESS", "where people open the page: https://chat.example.org", .set = set_url},
    {0},
};
static const struct command_option TRACE[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"seconds", "S", "how long, unless Ctrl-C ends it (600)", .set = set_seconds},
    {0},
};
static const struct command_option AUDIT[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"since", "DATE", "from then on: '2026-12-24 18:30', in UTC (30 days ago)", .set = set_since},
    {"who", "NAME", "by or to this person, by their name or id", .set = set_who},
    {"what", "ACT", "user.role alone, or user: all with users", .set = set_what},
    {0},
};
#define REMOTE_OPTIONS                                                                  \
    {"s3-endpoint", "URL", "of a FOLDER s3://BUCKET/NAME: the store, https://HOST",     \
     .set = set_s3},                                                                    \
        {"s3-region", "NAME", "the bucket's region (us-east-1)", .set = set_s3_region}, \
    {                                                                                   \
        "s3-login", "FILE", "KEY-ID:SECRET for it", .set = set_s3_login                 \
    }
static const struct command_option REVOCATIONS[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    REMOTE_OPTIONS,
    {"key", "FILE", "the secret that the backups are encrypted with", .set = set_key},
    {0},
};
static const struct command_option BACKUP[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    REMOTE_OPTIONS,
    {"key", "FILE", "encrypt it with the secret in FILE, at least 32 bytes", .set = set_key},
    {"rate", "MIB", "at most so many MiB a second (32)", .set = set_rate},
    {"quick", NULL, "check only the sizes of earlier files instead of reading them",
     .set = set_quick},
    {0},
};
static const struct command_option RESTORE[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_NODES},
    REMOTE_OPTIONS,
    {"key", "FILE", "the secret that the backup is encrypted with", .set = set_key},
    {"revocations", "FOLDER", "take them from a later folder; none: what was deleted comes back",
     .set = set_revocations},
    {"until", "DATE", "the last backup that began by then: '2026-12-24 18:30', in UTC",
     .set = set_until},
    {"salvage", NULL, "restore what is readable; damaged partitions may be older, or empty",
     .set = set_salvage},
    {0},
};
static const struct command_option RECOVER[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_NODES},
    {"backup", "FOLDER", "take partitions from this backup where no DIR has a newer replica",
     .set = set_backup},
    REMOTE_OPTIONS,
    {"key", "FILE", "decrypt the backup with the secret in FILE", .set = set_key},
    {"revocations", "FOLDER", "apply the revocations of this folder, or none (those of --backup)",
     .set = set_revocations},
    {"salvage", NULL, "skip damaged sources, and start partitions without a source empty",
     .set = set_salvage},
    {0},
};
static const struct command_option LOG[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_JSON},
    {0},
};
static const struct command_option LIST[] = {
    REMOTE_OPTIONS,
    {"key", "FILE", "the secret that they are encrypted with", .set = set_key},
    {"", .kind = OPTION_IS_GROUP, .group = CLI_JSON},
    {0},
};
static const struct command_option VERIFY[] = {
    REMOTE_OPTIONS,
    {"key", "FILE", "the secret that it is encrypted with", .set = set_key},
    {"until", "DATE", "the last backup that began by then: '2026-12-24 18:30', in UTC",
     .set = set_until},
    {"record", NULL, "record a success in the cluster, for its metric and alert",
     .set = set_record},
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {0},
};
static const struct command_option APPEND[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"inflight", "K", "appends without an answer at once (64)", .set = set_inflight},
    {"size", "BYTES", "of one payload (256)", .set = set_size},
    {"seconds", "S", "how long (10)", .set = set_seconds},
    {"streams", "N", "over how many streams (1024, at least --inflight)", .set = set_streams},
    {0},
};
static const struct command_option FILES[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"streams", "N", "files at once (1)", .set = set_streams},
    {"inflight", "K", "pieces of each without an answer at once (16)", .set = set_inflight},
    {"size", "BYTES", "of one piece (61440)", .set = set_size},
    {"rate", "N", "messages a second (1000)", .set = set_rate},
    {"seconds", "S", "how long without files, and again with them (10)", .set = set_seconds},
    {0},
};
static const struct command_option SEARCH[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"records", "N", "messages in all, in chats of 1000 (1000000)", .set = set_records},
    {"inflight", "K", "transactions of 100 without an answer at once (64)", .set = set_inflight},
    {0},
};
static const struct command_option AGE[] = {
    {"dir", "D", "where the data lie meanwhile (here)", OPTION_DIR(cli, dir)},
    {"", .kind = OPTION_IS_GROUP, .group = CLI_JSON},
    {"records", "N", "transactions in all: messages, edits, erasures, read marks (100000000)",
     .set = set_records},
    {"batch", "N", "messages in each, and nothing else (1, and all of these)", .set = set_batch},
    {"chats", "N", "over how many chats (1000000)", .set = set_streams},
    {"size", "BYTES", "of one message, on average (256)", .set = set_size},
    {"inflight", "K", "transactions without an answer at once (1024)", .set = set_inflight},
    {"partitions", "N", "of the node (16)", .set = cluster_set_partitions},
    {"memory", "MIB", "the node's `memory` (256)", .set = set_memory_mib},
    {0},
};
#define FRONT_OPTIONS                                                                            \
    {"fronts", "HOST:PORT,...", "front-ends of another cluster", .set = set_fronts},             \
        {"tls", NULL, "they speak TLS", .set = set_https},                                       \
        {"ca", "FILE", "with certificates of its authorities, not the system's", .set = set_ca}, \
    {                                                                                            \
        "secret", "FILE", "sign the users' tokens with the secret in FILE", .set = set_secret    \
    }
static const struct command_option FAN[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    FRONT_OPTIONS,
    {"users", "U", "who all follow one group (1000)", .set = set_users},
    {"seconds", "S", "how long, each way (10)", .set = set_seconds},
    {"size", "BYTES", "of one message's text (100)", .set = set_size},
    {0},
};
static const struct command_option LOGIN[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    FRONT_OPTIONS,
    {"users", "U", "people, each in 20 groups of 20 (1000)", .set = set_users},
    {"inflight", "K", "how many log in at once (100)", .set = set_inflight},
    {0},
};
static const struct command_option COMPANY[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    FRONT_OPTIONS,
    {"users", "U", "people, in teams of 10 (1000)", .set = set_users},
    {"rate", "R", "how many log in a second (500)", .set = set_rate},
    {"seconds", "S", "how long they work, once all are there (30)", .set = set_seconds},
    {"size", "BYTES", "of one message's text (100)", .set = set_size},
    {0},
};
static const struct command_option BACK[] = {
    {"dir", "D", "the cluster that `parley dev --dir D` made", OPTION_DIR(cli, dir)},
    {"users", "U", "people, each in 20 groups of 20 (1000)", .set = set_users},
    {"rounds", "N", "how often a front-end is killed (2)", .set = set_rounds},
    {"", .kind = OPTION_IS_GROUP, .group = CLI_JSON},
    {0},
};
static const struct command_option COUNT[] = {
    {"dir", "D", "where the data lie meanwhile (/dev/shm); callgrind's profiles stay there",
     OPTION_DIR(cli, dir)},
    {"", .kind = OPTION_IS_GROUP, .group = CLI_JSON},
    {0},
};
static const struct command_option FAILOVER[] = {
    {"dir", "D", "the cluster that `parley dev --dir D` made", OPTION_DIR(cli, dir)},
    {"rounds", "N", "how often a leader is killed (5)", .set = set_rounds},
    {"", .kind = OPTION_IS_GROUP, .group = CLI_JSON},
    {0},
};
static const struct command_option CHAT[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    FRONT_OPTIONS,
    {"users", "U", "in pairs (200)", .set = set_users},
    {"rate", "R", "messages a second, of all together (2000)", .set = set_rate},
    {"seconds", "S", "how long (10)", .set = set_seconds},
    {"size", "BYTES", "of one message's text (100)", .set = set_size},
    {0},
};

static const struct command_option TOP[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"since", "TIME", "count who sent most since then: 12h, or '2026-12-24 18:30' in UTC",
     .set = set_since},
    {"until", "TIME", "stop counting at that time (default: now)", .set = set_until},
    {0},
};
static const struct command_option INIT[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_NODES},
    {"alone", NULL, "a cluster of one node is meant: nothing outlives its disk",
     .set = cluster_set_alone},
    {"partitions", "N", "fixed for ever (16)", .set = cluster_set_partitions},
    {0},
};
static const struct command_option MOVE[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_NODES},
    {0},
};
static const struct command_option RESIZE[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"plan", NULL, "print the plan, and change nothing", .set = cluster_set_plan},
    {0},
};
static const struct command_option REPLACE[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {"at", "HOST:PORT", "client address of the new logd, when it is not the old one's",
     .set = cluster_set_at},
    {0},
};

static const struct command_option NAMED[] = {
    {"", .kind = OPTION_IS_GROUP, .group = CLI_CLUSTER},
    {0},
};

#pragma weak command_dev
__attribute__((weak)) const struct command COMMAND_DEV = {
    "dev", NULL, 0, "run a cluster on this machine", .shared = DEV, .run = command_dev};

#pragma weak command_setup
__attribute__((weak)) const struct command COMMAND_SETUP = {
    "setup",           "MACHINE ...",
    COMMAND_WORDS_MAX, "write settings and certificates for the machines of a new cluster",
    .shared = SETUP,   .run = command_setup};

#pragma weak command_recover
__attribute__((weak)) const struct command COMMAND_CLUSTER_RECOVER = {
    "cluster recover",
    "DIR ...",
    NODES_MAX,
    "build a new cluster from the data folders of stopped nodes, after a majority is lost",
    .shared = RECOVER,
    .run = command_recover};

#pragma weak command_ca_init
__attribute__((weak))
const struct command COMMAND_CA_INIT = {"ca init",
                                        NULL,
                                        0,
                                        "make the authority that signs a cluster's certificates",
                                        .shared = CA,
                                        .run = command_ca_init};

#pragma weak command_cert_new
__attribute__((weak))
const struct command COMMAND_CERT_NEW = {"cert new",
                                         "NAME",
                                         1,
                                         "make a certificate and its key: NAME.pem",
                                         .shared = CERT,
                                         .run = command_cert_new};

#pragma weak command_cert_show
__attribute__((weak))
const struct command COMMAND_CERT_SHOW = {"cert show",
                                          "FILE",
                                          1,
                                          "whom a certificate is for, and until when",
                                          .shared = NULL,
                                          .run = command_cert_show};

#pragma weak command_backup_list
__attribute__((weak))
const struct command COMMAND_BACKUP_LIST = {"backup list",
                                            "FOLDER",
                                            1,
                                            "which backups there are, and of when",
                                            .shared = LIST,
                                            .run = command_backup_list};

#pragma weak command_backup_revocations
__attribute__((weak)) const struct command COMMAND_BACKUP_REVOCATIONS = {
    "backup revocations",
    "FOLDER",
    1,
    "note what was deleted or ended since the last time: a restore does it again",
    .shared = REVOCATIONS,
    .run = command_backup_revocations};

#pragma weak command_backup_verify
__attribute__((weak))
const struct command COMMAND_BACKUP_VERIFY = {"backup verify",
                                              "FOLDER",
                                              1,
                                              "read a backup, and check all of it",
                                              .shared = VERIFY,
                                              .run = command_backup_verify};

#pragma weak command_backup
__attribute__((weak)) const struct command COMMAND_BACKUP = {
    "backup",
    "FOLDER",
    1,
    "put all that the cluster stores into a folder, or what changed since the last time",
    .shared = BACKUP,
    .run = command_backup};

#pragma weak command_restore
__attribute__((weak))
const struct command COMMAND_RESTORE = {"restore",
                                        "FOLDER",
                                        1,
                                        "make a new cluster with all that a backup has",
                                        .shared = RESTORE,
                                        .run = command_restore};

#pragma weak command_log_stat
__attribute__((weak))
const struct command COMMAND_LOG_STAT = {"log stat",
                                         "DIR",
                                         1,
                                         "what the folder of a stopped logd holds",
                                         .shared = LOG,
                                         .run = command_log_stat};

#pragma weak command_log_dump
__attribute__((weak)) const struct command COMMAND_LOG_DUMP = {
    "log dump",    "DIR [STREAM]",         2, "print its streams, attributes and records",
    .shared = LOG, .run = command_log_dump};

#pragma weak command_log_verify
__attribute__((weak))
const struct command COMMAND_LOG_VERIFY = {"log verify",
                                           "DIR",
                                           1,
                                           "read all of it, and check every byte",
                                           .shared = LOG,
                                           .run = command_log_verify};

#pragma weak command_log_search
__attribute__((weak)) const struct command COMMAND_LOG_SEARCH = {
    "log search",
    "DIR TEXT ...",
    COMMAND_WORDS_MAX,
    "whether texts are in any file of stopped nodes or search indexes there; 1: they may be",
    .shared = LOG,
    .run = command_log_search};

#pragma weak command_keep
__attribute__((weak)) const struct command COMMAND_KEEP = {
    "keep",         "STREAM",           1, "what a chat or another stream keeps, or shall keep",
    .shared = KEEP, .run = command_keep};

#pragma weak command_token
__attribute__((weak)) const struct command COMMAND_TOKEN = {
    "token", "USER", 1, "print a token for a user", .shared = TOKEN, .run = command_token};

#pragma weak command_invite
__attribute__((weak)) const struct command COMMAND_INVITE = {
    "invite", NULL, 0, "print a link that lets people in", .shared = INVITE, .run = command_invite};

#pragma weak command_user_list
__attribute__((weak))
const struct command COMMAND_USER_LIST = {"user list",
                                          "[NAME]",
                                          1,
                                          "who there is, or whose name or id begins so",
                                          .shared = PEOPLE,
                                          .run = command_user_list};

#pragma weak command_user_show
__attribute__((weak)) const struct command COMMAND_USER_SHOW = {
    "user show", "USER", 1, "what is known of a user", .shared = CLUSTER, .run = command_user_show};

#pragma weak command_user_add
__attribute__((weak)) const struct command COMMAND_USER_ADD = {
    "user add",
    "NAME",
    1,
    "make an account, and print a link by which its owner comes in",
    .shared = RESET,
    .run = command_user_add};

#pragma weak command_user_deactivate
__attribute__((weak)) const struct command COMMAND_USER_DEACTIVATE = {
    "user deactivate",
    "USER",
    1,
    "close a user's connections, and let nobody in as them",
    .shared = CLUSTER,
    .run = command_user_deactivate};

#pragma weak command_user_activate
__attribute__((weak)) const struct command COMMAND_USER_ACTIVATE = {
    "user activate", "USER", 1, "take that back", .shared = CLUSTER, .run = command_user_activate};

#pragma weak command_user_reset
__attribute__((weak))
const struct command COMMAND_USER_RESET = {"user reset",
                                           "USER",
                                           1,
                                           "print a link by which a user sets a new password",
                                           .shared = RESET,
                                           .run = command_user_reset};

#pragma weak command_user_role
__attribute__((weak)) const struct command COMMAND_USER_ROLE = {
    "user role",       "USER admin|member|guest", 2, "set a user's role in the organization",
    .shared = CLUSTER, .run = command_user_role};

#pragma weak command_user_silence
__attribute__((weak))
const struct command COMMAND_USER_SILENCE = {"user silence",
                                             "USER",
                                             1,
                                             "let a user write nowhere for a time",
                                             .shared = SILENCE,
                                             .run = command_user_silence};

#pragma weak command_user_export
__attribute__((weak)) const struct command COMMAND_USER_EXPORT = {
    "user export",
    "USER FOLDER",
    2,
    "write what is known of a user, and all that they said, into a new folder",
    .shared = USER_EXPORT,
    .run = command_user_export};

#pragma weak command_user_erase
__attribute__((weak))
const struct command COMMAND_USER_ERASE = {"user erase",
                                           "USER",
                                           1,
                                           "erase a user's messages, files and account for good",
                                           .shared = CLUSTER,
                                           .run = command_user_erase};

#pragma weak command_bot_add
__attribute__((weak))
const struct command COMMAND_BOT_ADD = {"bot add",
                                        "NAME",
                                        1,
                                        "make a user that is a program, and print its token",
                                        .shared = BOT,
                                        .run = command_bot_add};

#pragma weak command_bot_list
__attribute__((weak)) const struct command COMMAND_BOT_LIST = {
    "bot list", NULL, 0, "which bots there are", .shared = CLUSTER, .run = command_bot_list};

#pragma weak command_bot_token
__attribute__((weak))
const struct command COMMAND_BOT_TOKEN = {"bot token",
                                          "BOT",
                                          1,
                                          "print a new token; the old one ends",
                                          .shared = CLUSTER,
                                          .run = command_bot_token};

#pragma weak command_bot_remove
__attribute__((weak))
const struct command COMMAND_BOT_REMOVE = {"bot remove",
                                           "BOT",
                                           1,
                                           "end its token, and take it out of its groups",
                                           .shared = CLUSTER,
                                           .run = command_bot_remove};

#pragma weak command_hook_add
__attribute__((weak)) const struct command COMMAND_HOOK_ADD = {
    "hook add",
    "NAME",
    1,
    "print an address by which tools write into a group, as they do into Slack",
    .shared = HOOK,
    .run = command_hook_add};

#pragma weak command_command_add
__attribute__((weak)) const struct command COMMAND_COMMAND_ADD = {
    "command add",
    "NAME [HELP]",
    2,
    "let people in a group ask a server by /NAME; print the secret that signs it, and the address "
    "that takes its later answers",
    .shared = COMMAND,
    .run = command_command_add};

#pragma weak command_org_people
__attribute__((weak)) const struct command COMMAND_ORG_PEOPLE = {
    "org people",
    "[all|shared]",
    1,
    "tell or set whom people see: all, or those with whom they share a group",
    .shared = CLUSTER,
    .run = command_org_people};

#pragma weak command_org_notices
__attribute__((weak)) const struct command COMMAND_ORG_NOTICES = {
    "org notices",
    "[text|name|none]",
    1,
    "tell or set how much of a message notices on people's devices show",
    .shared = CLUSTER,
    .run = command_org_notices};

#pragma weak command_org_keep
__attribute__((weak)) const struct command COMMAND_ORG_KEEP = {
    "org keep",
    "[groups|direct]",
    1,
    "tell or set how long all chats, or those of one kind, keep what was said",
    .shared = ORG_KEEP,
    .run = command_org_keep};

#pragma weak command_audit
__attribute__((weak))
const struct command COMMAND_AUDIT = {"audit",
                                      NULL,
                                      0,
                                      "tell what administrators and operators did",
                                      .shared = AUDIT,
                                      .run = command_audit};

#pragma weak command_trace
__attribute__((weak)) const struct command COMMAND_TRACE = {
    "trace",
    "USER",
    1,
    "print a person's requests as they are answered, with their times",
    .shared = TRACE,
    .run = command_trace};

#pragma weak command_import
__attribute__((weak)) const struct command COMMAND_IMPORT = {
    "import",
    "ARCHIVE",
    1,
    "bring in people and chats from an export of Slack or Mattermost",
    .shared = IMPORT,
    .run = command_import};

#pragma weak command_chat_list
__attribute__((weak)) const struct command COMMAND_CHAT_LIST = {
    "chat list",
    "[WORDS]",
    1,
    "which chats there are, or whose title has words that begin so",
    .shared = CHATS,
    .run = command_chat_list};

#pragma weak command_chat_export
__attribute__((weak)) const struct command COMMAND_CHAT_EXPORT = {
    "chat export",
    "CHAT|all FOLDER",
    2,
    "write chats and their files into a new folder: JSON Lines, and pages to read",
    .shared = EXPORT,
    .run = command_chat_export};

#pragma weak command_chat_tail
__attribute__((weak)) const struct command COMMAND_CHAT_TAIL = {
    "chat tail", "CHAT", 1, "print a chat's events", .shared = TAIL, .run = command_chat_tail};

#pragma weak command_chat_post
__attribute__((weak)) const struct command COMMAND_CHAT_POST = {"chat post",
                                                                "CHAT TEXT",
                                                                2,
                                                                "say something as the operator",
                                                                .shared = CLUSTER,
                                                                .run = command_chat_post};

#pragma weak command_bench_age
__attribute__((weak))
const struct command COMMAND_BENCH_AGE = {"bench age",
                                          NULL,
                                          0,
                                          "age a store within minutes, and measure it",
                                          .shared = AGE,
                                          .run = command_bench_age};

#pragma weak command_bench_append
__attribute__((weak)) const struct command COMMAND_BENCH_APPEND = {"bench append",
                                                                   NULL,
                                                                   0,
                                                                   "measure durable appends",
                                                                   .shared = APPEND,
                                                                   .run = command_bench_append};

#pragma weak command_bench_back
__attribute__((weak)) const struct command COMMAND_BENCH_BACK = {
    "bench back",
    NULL,
    0,
    "measure log-ins, and how soon all are back when a front-end is killed",
    .shared = BACK,
    .run = command_bench_back};

#pragma weak command_bench_chat
__attribute__((weak)) const struct command COMMAND_BENCH_CHAT = {"bench chat",
                                                                 NULL,
                                                                 0,
                                                                 "measure chat through WebSockets",
                                                                 .shared = CHAT,
                                                                 .run = command_bench_chat};

#pragma weak command_bench_company
__attribute__((weak))
const struct command COMMAND_BENCH_COMPANY = {"bench company",
                                              NULL,
                                              0,
                                              "measure what people at work do, each deed",
                                              .shared = COMPANY,
                                              .run = command_bench_company};

#pragma weak command_bench_count
__attribute__((weak)) const struct command COMMAND_BENCH_COUNT = {
    "bench count",
    NULL,
    0,
    "count the instructions, system calls and allocations of each path",
    .shared = COUNT,
    .run = command_bench_count};

#pragma weak command_bench_fan
__attribute__((weak))
const struct command COMMAND_BENCH_FAN = {"bench fan",
                                          NULL,
                                          0,
                                          "measure one group's messages to all who follow it",
                                          .shared = FAN,
                                          .run = command_bench_fan};

#pragma weak command_bench_failover
__attribute__((weak))
const struct command COMMAND_BENCH_FAILOVER = {"bench failover",
                                               NULL,
                                               0,
                                               "measure how fast a killed leader is replaced",
                                               .shared = FAILOVER,
                                               .run = command_bench_failover};

#pragma weak command_bench_files
__attribute__((weak)) const struct command COMMAND_BENCH_FILES = {
    "bench files",
    NULL,
    0,
    "measure how fast files are stored, and what messages suffer",
    .shared = FILES,
    .run = command_bench_files};

#pragma weak command_bench_login
__attribute__((weak))
const struct command COMMAND_BENCH_LOGIN = {"bench login",
                                            NULL,
                                            0,
                                            "measure log-ins, first ones and later ones",
                                            .shared = LOGIN,
                                            .run = command_bench_login};

#pragma weak command_bench_search
__attribute__((weak))
const struct command COMMAND_BENCH_SEARCH = {"bench search",
                                             NULL,
                                             0,
                                             "measure how soon messages are found",
                                             .shared = SEARCH,
                                             .run = command_bench_search};

#pragma weak command_init
__attribute__((weak)) const struct command COMMAND_CLUSTER_INIT = {
    "cluster init", NULL, 0, "make a cluster of fresh nodes", .shared = INIT, .run = command_init};

#pragma weak command_add
__attribute__((weak)) const struct command COMMAND_CLUSTER_ADD = {
    "cluster add",    "HOST:PORT ...",
    NODES_MAX - 1,    "add nodes: the client addresses of logd on empty folders",
    .shared = RESIZE, .run = command_add};

#pragma weak command_remove
__attribute__((weak)) const struct command COMMAND_CLUSTER_REMOVE = {
    "cluster remove", "NODE ...",           NODES_MAX - 1, "take nodes out of the cluster for good",
    .shared = RESIZE, .run = command_remove};

#pragma weak command_replicas
__attribute__((weak))
const struct command COMMAND_CLUSTER_REPLICAS = {"cluster replicas",
                                                 "3|5|all",
                                                 1,
                                                 "keep each partition on that many nodes",
                                                 .shared = RESIZE,
                                                 .run = command_replicas};

#pragma weak command_balance
__attribute__((weak)) const struct command COMMAND_CLUSTER_BALANCE = {
    "cluster balance",     NULL, 0, "even out data and load, and spread zones", .shared = RESIZE,
    .run = command_balance};

#pragma weak command_drain
__attribute__((weak)) const struct command COMMAND_CLUSTER_DRAIN = {
    "cluster drain",  "NODE ...",          NODES_MAX - 1, "move all partitions away from nodes",
    .shared = RESIZE, .run = command_drain};

#pragma weak command_undrain
__attribute__((weak)) const struct command COMMAND_CLUSTER_UNDRAIN = {
    "cluster undrain", "NODE ...",
    NODES_MAX - 1,     "give drained nodes partitions again",
    .shared = RESIZE,  .run = command_undrain};

#pragma weak command_replace
__attribute__((weak)) const struct command COMMAND_CLUSTER_REPLACE = {
    "cluster replace",     "NODE", 1, "bring back a node that lost its disk", .shared = REPLACE,
    .run = command_replace};

#pragma weak command_move
__attribute__((weak)) const struct command COMMAND_CLUSTER_MOVE = {
    "cluster move",     NULL, 0, "tell the cluster where its nodes are now", .shared = MOVE,
    .run = command_move};

#pragma weak command_upgrade
__attribute__((weak)) const struct command COMMAND_CLUSTER_UPGRADE = {
    "cluster upgrade",
    NULL,
    0,
    "keep a newer build: older ones no longer start on its folders",
    .shared = NAMED,
    .run = command_upgrade};

#pragma weak command_status
__attribute__((weak)) const struct command COMMAND_STATUS = {
    "status", NULL, 0, "how the cluster is", .shared = NAMED, .run = command_status};

#pragma weak command_top
__attribute__((weak))
const struct command COMMAND_TOP = {"top",
                                    NULL,
                                    0,
                                    "what each node does now, what is slow, who sends most",
                                    .shared = TOP,
                                    .run = command_top};

#pragma weak command_upgrade_check
__attribute__((weak))
const struct command COMMAND_UPGRADE_CHECK = {"upgrade-check",
                                              NULL,
                                              0,
                                              "whether the next node may be stopped",
                                              .shared = NAMED,
                                              .run = command_upgrade_check};

#pragma weak command_partitions
__attribute__((weak)) const struct command COMMAND_PARTITIONS = {
    "partitions", NULL, 0, "where each partition is", .shared = NAMED, .run = command_partitions};
