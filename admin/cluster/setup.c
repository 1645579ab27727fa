/* admin/cluster/setup.c -- parley setup: the settings and certificates of a new cluster's machines,
 * from their addresses alone.
 *
 * In the folder: ca.pem and ca.key, and for machine i a folder i that becomes its /etc/parley.
 * Each has a logd, a chatd and an operator's certificate, and a data key. The folder is made here,
 * so that nothing is mixed with what was there and no key is replaced. After a failure it stays,
 * and the next try needs another one. */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "admin/certs/authority.h"
#include "admin/certs/key_file.h"
#include "admin/cli/installed.h"
#include "admin/cli/key_option.h"
#include "admin/cluster/cold_options.h"
#include "raft/program/small_file.h"

enum {
    MACHINES_MAX = 5, /* As nodes of a cluster that all have everything. */
    PATH_BYTES = CLI_PATH_BYTES + 64,
    CLIENT_PORT = 7001,
    PEER_PORT = 7101,
    LOGD_OPS_PORT = 7201,
    CHATD_PORT = 8001,
    CHATD_OPS_PORT = 8101,
};

static const char FOLDER[] = "parley-setup";
static const char ETC[] = "/etc/parley"; /* Where the machines have it. */
static const char ALONE[] =
    "expected one host name or IP address, without https://, a port or commas";

struct setup_options {
    const char *host;
    char dir[CLI_PATH_BYTES];
    struct cold_options cold;
};

static const struct command_option OPTIONS[] = {
    {"host", "NAME", "Serve the web client at https://NAME", OPTION_TEXT(setup_options, host)},
    {"dir", "DIR", "Create the folder DIR for the files (default: parley-setup)",
     OPTION_DIR(setup_options, dir)},
    {OPTION_GROUP(setup_options, cold, COLD_OPTIONS)},
    {0},
};

struct setup {
    const char *dir, *host;
    struct env_address machines[MACHINES_MAX];
    unsigned count;
    char nodes[MACHINES_MAX * 80]; /* "HOST:PORT,...": for whoever is a client. */
    int64_t now_ms;
    const struct cold_options *cold;
};

/* HOST:PORT as settings have it, IPv6 in brackets. */
static void address(const char *host, unsigned port, char out[80])
{
    bool ipv6 = strchr(host, ':') != NULL;
    snprintf(out, 80, "%s%s%s:%u", ipv6 ? "[" : "", host, ipv6 ? "]" : "", port);
}

/* A machine is named alone; its ports are always the same. */
static int take_machine(struct setup *setup, const char *word)
{
    char text[80];
    const char *why;
    struct env_address *machine = &setup->machines[setup->count];
    bool bare = strchr(word, ':') != strrchr(word, ':') && word[0] != '['; /* fe80::1 */
    int bytes = snprintf(text, sizeof(text), bare ? "[%s]:%u" : "%s:%u", word, CLIENT_PORT);
    if ((strchr(word, ':') != NULL && !bare) || strpbrk(word, "/, ") != NULL)
        return cli_fail(EXIT_USAGE, "invalid machine \"%.80s\": %s", word, ALONE);
    if (bytes >= (int)sizeof(text) || option_address(text, machine, &why) != 0)
        return cli_fail(EXIT_USAGE, "invalid machine \"%.80s\": %s", word,
                        bytes >= (int)sizeof(text) ? "the name is too long" : why);
    for (unsigned i = 0; i < setup->count; i++)
        if (strcasecmp(setup->machines[i].host, machine->host) == 0)
            return cli_fail(EXIT_USAGE, "%s is listed twice: each machine runs one node", word);
    setup->count++;
    return 0;
}

/* Where browsers find it: one name. */
static int check_host(const char *host)
{
    char text[CLI_PATH_BYTES + 8];
    struct env_address unused;
    const char *why;
    if (strpbrk(host, "/, ") != NULL || (host[0] != '[' && strchr(host, ':') != NULL))
        return cli_fail(EXIT_USAGE, "--host %s: %s", host, ALONE);
    snprintf(text, sizeof(text), "%s:443", host);
    if (host[0] == '\0' || option_address(text, &unused, &why) == 0) return 0;
    return cli_fail(EXIT_USAGE, "--host %s: %s", host, why);
}

static int take_machines(struct setup *setup, const char *const words[])
{
    char one[80];
    for (unsigned i = 0; i < COMMAND_WORDS_MAX && words[i] != NULL; i++) {
        int rv = setup->count == MACHINES_MAX
                     ? cli_fail(EXIT_USAGE, "too many machines: list at most five")
                     : take_machine(setup, words[i]);
        if (rv != 0) return rv;
    }
    if (setup->count % 2 == 0)
        return cli_fail(EXIT_USAGE,
                        "%u machines are listed, but a cluster needs one, three or five, so that a "
                        "vote cannot be tied",
                        setup->count);
    for (unsigned i = 0; i < setup->count; i++) {
        size_t len = strlen(setup->nodes);
        address(setup->machines[i].host, CLIENT_PORT, one);
        snprintf(setup->nodes + len, sizeof(setup->nodes) - len, "%s%s", i == 0 ? "" : ",", one);
    }
    return 0;
}

/* A new file in machine's folder. */
PRINTF_LIKE(4, 5)
static int write_file(const struct setup *setup, unsigned machine, const char *name,
                      const char *format, ...)
{
    char path[PATH_BYTES];
    snprintf(path, sizeof(path), "%s/%u/%s", setup->dir, machine, name);
    FILE *file = fopen(path, "wx");
    if (file == NULL) return cli_fail(EXIT_FAILED, "cannot create %s: %s", path, strerror(errno));
    va_list args;
    va_start(args, format);
    bool written = vfprintf(file, format, args) >= 0;
    va_end(args);
    written = fclose(file) == 0 && written;
    return written ? 0 : cli_fail(EXIT_FAILED, "cannot write %s: %s", path, strerror(errno));
}

static int write_settings(const struct setup *setup, unsigned i)
{
    char client[80], peer[80], web[CLI_PATH_BYTES];
    /* The machines are assumed to install Parley as this one did, or else from the packages. */
    if (!installed_web(web)) snprintf(web, sizeof(web), "/usr/share/parley/web");
    const char *host = setup->machines[i - 1].host, *people = setup->host;
    address(host, CLIENT_PORT, client);
    address(host, PEER_PORT, peer);
    int rv = write_file(setup, i, "logd.ini",
                        "[logd]\nnode = %u\ndir = /var/lib/parley\nclient = %s\npeer = %s\n"
                        "ops = 127.0.0.1:%u\ncluster-cert = %s/node%u.pem\ncluster-ca = %s/ca.pem\n"
                        "data-key = " KEY_FILE_DEFAULT "\n",
                        i, client, peer, LOGD_OPS_PORT, ETC, i, ETC);
    if (rv == 0)
        rv = write_file(setup, i, "chatd.ini",
                        "[chatd]\nlisten = 0.0.0.0:%u\nops = 127.0.0.1:%u\nnodes = %s\n"
                        "cluster-cert = %s/chat%u.pem\ncluster-ca = %s/ca.pem\n"
                        "web = %s\nindex = /var/cache/parley/search\n"
                        "data-key = " KEY_FILE_DEFAULT "\nrestrict-key = *\n%s%s%s",
                        CHATD_PORT, CHATD_OPS_PORT, setup->nodes, ETC, i, ETC, web,
                        people[0] == '\0' ? "" : "origin = https://", people,
                        people[0] == '\0' ? "" : "\n");
    if (rv == 0)
        rv = write_file(setup, i, "parley.ini",
                        "[parley]\nnodes = %s\ncluster-cert = %s/operator.pem\n"
                        "cluster-ca = %s/ca.pem\n",
                        setup->nodes, ETC, ETC);
    return rv;
}

/* Copy a small file with credentials into machine i's folder, readable only by its owner. */
static int copy_login(const struct setup *setup, unsigned i, const char *from, const char *name)
{
    char memory[16 * 1024], path[PATH_BYTES];
    struct slice text;
    if (!small_file_secret(from, memory, sizeof(memory), &text))
        return cli_fail(EXIT_FAILED, "cannot read %s", from);
    int rv = write_file(setup, i, name, "%.*s\n", (int)text.len, (const char *)text.data);
    snprintf(path, sizeof(path), "%s/%u/%s", setup->dir, i, name);
    if (rv != 0 || chmod(path, 0600) == 0) return rv;
    return cli_fail(EXIT_FAILED, "cannot protect %s: %s", path, strerror(errno));
}

/* Append the settings for cold history to machine i's logd.ini. */
static int write_cold(const struct setup *setup, unsigned i)
{
    char path[PATH_BYTES];
    struct cold_setting settings[COLD_SETTINGS];
    int rv = 0;
    cold_options_list(setup->cold, settings);
    snprintf(path, sizeof(path), "%s/%u/logd.ini", setup->dir, i);
    FILE *file = fopen(path, "ae");
    if (file == NULL) return cli_fail(EXIT_FAILED, "cannot write %s: %s", path, strerror(errno));
    for (const struct cold_setting *one = settings; one < settings + COLD_SETTINGS && rv == 0;
         one++) {
        if (one->value[0] == '\0') continue;
        if (one->copy != NULL) {
            rv = copy_login(setup, i, one->value, one->copy);
            fprintf(file, "%s = %s/%s\n", one->name, ETC, one->copy);
        } else {
            fprintf(file, "%s = %s\n", one->name, one->value);
        }
    }
    if (fclose(file) == 0 || rv != 0) return rv;
    return cli_fail(EXIT_FAILED, "cannot write %s: %s", path, strerror(errno));
}

/* Sign DIR/i/NAME.pem. */
static int sign(const struct setup *setup, const struct authority *authority, unsigned i,
                const char *name, const char *alt)
{
    char folder[PATH_BYTES];
    snprintf(folder, sizeof(folder), "%s/%u", setup->dir, i);
    struct certificate wanted = {name, alt, CERTIFICATE_DAYS};
    return authority_sign(authority, folder, &wanted, setup->now_ms);
}

/* The authority's certificate, not its key. */
static int link_authority(const struct setup *setup, unsigned i)
{
    char from[PATH_BYTES], to[PATH_BYTES];
    snprintf(from, sizeof(from), "%s/ca.pem", setup->dir);
    snprintf(to, sizeof(to), "%s/%u/ca.pem", setup->dir, i);
    return link(from, to) == 0 ? 0
                               : cli_fail(EXIT_FAILED, "cannot create %s: %s", to, strerror(errno));
}

static int write_certificates(const struct setup *setup, const struct authority *authority,
                              unsigned i)
{
    char name[16], alt[32];
    snprintf(name, sizeof(name), "node%u", i);
    snprintf(alt, sizeof(alt), "URI:parley:node/%u", i);
    int rv = sign(setup, authority, i, name, alt);
    snprintf(name, sizeof(name), "chat%u", i);
    if (rv == 0) rv = sign(setup, authority, i, name, "URI:parley:front-end");
    if (rv == 0) rv = sign(setup, authority, i, "operator", "URI:parley:operator");
    return rv == 0 ? link_authority(setup, i) : rv;
}

static int write_data_key(const struct setup *setup, unsigned i)
{
    char path[PATH_BYTES];
    key_id_t id;
    snprintf(path, sizeof(path), "%s/%u/data.key", setup->dir, i);
    return key_file_add(path, &id);
}

static int make_folder(const char *dir, unsigned machine)
{
    char path[PATH_BYTES];
    snprintf(path, sizeof(path), machine == 0 ? "%s" : "%s/%u", dir, machine);
    if (mkdir(path, 0700) == 0) return 0;
    return cli_fail(EXIT_FAILED, "cannot create %s: %s%s", path, strerror(errno),
                    errno == EEXIST ? "; choose another folder with --dir" : "");
}

static int write_all(const struct setup *setup)
{
    struct authority authority;
    int rv = make_folder(setup->dir, 0);
    if (rv == 0) rv = authority_create(setup->dir, AUTHORITY_DAYS, setup->now_ms);
    if (rv == 0) rv = authority_open(setup->dir, setup->now_ms, &authority);
    if (rv != 0) return rv;
    for (unsigned i = 1; i <= setup->count && rv == 0; i++) {
        rv = make_folder(setup->dir, i);
        if (rv == 0) rv = write_settings(setup, i);
        if (rv == 0) rv = write_cold(setup, i);
        if (rv == 0) rv = write_certificates(setup, &authority, i);
        if (rv == 0) rv = write_data_key(setup, i);
    }
    authority_close(&authority);
    return rv;
}

/* What is left to do, as commands to paste. */
static void tell(const struct setup *setup)
{
    const char *host = setup->host;
    const char *quote = strpbrk(setup->dir, " ()&;$") != NULL ? "'" : "";
    char page[80];
    printf("Copy the files to each machine that has no data key yet, and start its services:\n");
    for (unsigned i = 1; i <= setup->count; i++) {
        const char *machine = setup->machines[i - 1].host;
        bool ipv6 = strchr(machine, ':') != NULL;
        /* Replacing the key of a machine that is in use would make its data unreadable. */
        printf("  ssh root@%s 'test ! -e " KEY_FILE_DEFAULT "' && ", machine);
        printf("scp %s%s%s/%u/* root@%s%s%s:%s/\n", quote, setup->dir, quote, i, ipv6 ? "[" : "",
               machine, ipv6 ? "]" : "", ETC);
        /* The daemons' user must not have the operator's rights. */
        printf(
            "  ssh root@%s 'cd %s && chown -R parley: . && chown root . operator.pem parley.ini && "
            "systemctl enable --now logd chatd'\n",
            machine, ETC);
    }
    printf(
        "Then run these commands once, on any of the machines:\n"
        "  parley cluster init --nodes %s%s\n",
        setup->nodes, setup->count == 1 ? " --single-node" : "");
    address(setup->machines[0].host, CHATD_PORT, page);
    printf("  parley invite --admin --url %s%s\n", host[0] == '\0' ? "http://" : "https://",
           host[0] == '\0' ? page : host);
    if (setup->cold->url[0] != '\0') printf("  parley org retention --hot-days 90\n");
    if (host[0] != '\0')
        printf(
            "To serve https://%s, set up a reverse proxy that terminates TLS, or set `tls-cert`.\n",
            host);
    printf("Each machine encrypts its data with its own key, " KEY_FILE_DEFAULT
           ". Back up the "
           "copies, %s/*/data.key.\n"
           "  If a machine loses its key, its data is unreadable. If all do, only a backup can "
           "restore "
           "the cluster.\n"
           "  The key protects only disks and snapshots that do not contain it: see "
           "encryption-at-rest.md in the manual.\n",
           setup->dir);
    printf(
        "%s/ca.key signs this cluster's certificates: back it up, and keep it off the cluster's "
        "machines.\n",
        setup->dir);
}

static int run(struct cli *cli)
{
    const struct setup_options *options = cli->options;
    struct setup setup = {.host = options->host,
                          .cold = &options->cold,
                          .dir = options->dir[0] == '\0' ? FOLDER : options->dir,
                          .now_ms = (int64_t)time(NULL) * 1000};
    int rv = check_host(setup.host);
    if (rv == 0) rv = take_machines(&setup, cli->words);
    if (rv == 0) rv = cold_options_check(setup.cold);
    if (rv == 0) rv = write_all(&setup);
    if (rv == 0) tell(&setup);
    return rv;
}

const struct command COMMAND_SETUP = {
    .name = "setup",
    .arguments = "MACHINE ...",
    .summary = "Write the settings, certificates and data keys for a new cluster",
    .details =
        "List one, three or five machines. The command writes one folder per machine, and prints "
        "the remaining steps. Copy each folder to /etc/parley on its machine.",
    .example = "parley setup 10.0.0.1 10.0.0.2 10.0.0.3 --host chat.example.org",
    COMMAND_OPTIONS(setup_options, OPTIONS),
    .run = run,
};
