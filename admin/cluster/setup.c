/* admin/cluster/setup.c -- parley setup: generate the settings and certificates for a new cluster
 * from its machines' addresses.
 *
 * The output folder holds ca.pem, ca.key and a subfolder per machine, which becomes its
 * /etc/parley. Each machine has one or more logd, a chatd, an operator's certificate and a data
 * key. A single logd reads logd.ini; with several, node N reads logd-N.ini and runs as
 * logd@N.service. The folder must be new, so that no old files are mixed in and no key is replaced.
 * A failed run leaves the folder behind, so the next attempt needs a new folder. */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "admin/certs/authority.h"
#include "admin/certs/key_file.h"
#include "admin/cli/cold_options.h"
#include "admin/cli/installed.h"
#include "admin/cli/key_option.h"
#include "log/base/bytes.h"
#include "raft/http/network.h"
#include "raft/program/small_file.h"
#include "raft/wire/identity.h"

enum {
    MACHINES_MAX = NODES_MAX,
    MACHINES_SHARED_MIN = 3, /* The fewest machines that --nodes-per-machine needs. */
    /* The most addresses to list in a front-end's `nodes` setting. It discovers the other nodes. */
    SEEDS_MAX = 7,
    PATH_BYTES = CLI_PATH_BYTES + 64,
    CLIENT_PORT = 7001, /* The port of a machine's first node. The second uses 7002, and so on. */
    PEER_PORT = 7101,
    LOGD_OPS_PORT = 7201,
    CHATD_PORT = 8001,
    CHATD_OPS_PORT = 8101,
};

static const char FOLDER[] = "parley-setup";
static const char ETC[] = "/etc/parley"; /* Where the files are installed. */
static const char ZONE_CHARACTERS[] =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 -_.";
static const char HOST_EXPECTED[] =
    "expected one host name or IP address, without https://, a port or commas";

struct setup_options {
    const char *host;
    char dir[CLI_PATH_BYTES];
    uint64_t per_machine;
    const char *zones;
    struct cold_options cold;
};

static const struct command_option OPTIONS[] = {
    {"host", "NAME", "Serve the web client at https://NAME", OPTION_TEXT(setup_options, host)},
    {"dir", "DIR", "Create the folder DIR for the files (default: parley-setup)",
     OPTION_DIR(setup_options, dir)},
    {"nodes-per-machine", "N", "Run N nodes on each machine; allow two cores for each",
     OPTION_NUMBER(setup_options, per_machine, 1, NODES_MAX / MACHINES_SHARED_MIN, "nodes", 1)},
    {"zones", "NAME,...",
     "Put the machines into these zones in order, repeating the list as needed",
     OPTION_NONEMPTY(setup_options, zones)},
    {OPTION_GROUP(setup_options, cold, COLD_OPTIONS)},
    {0},
};

struct setup {
    const char *dir, *host;
    struct env_address machines[MACHINES_MAX];
    unsigned count, per_machine;
    char zones[MACHINES_MAX][ZONE_BYTES];
    unsigned zones_count;
    char seeds[SEEDS_MAX * 80]; /* "HOST:PORT,...", for the settings of front-ends. */
    char nodes[NODES_MAX * 80]; /* All nodes, because `cluster init` and `restore` need them. */
    int64_t now_ms;
    const struct cold_options *cold;
};

/* Format HOST:PORT for a settings file, with IPv6 addresses in brackets. */
static void address(const char *host, unsigned port, char out[80])
{
    bool ipv6 = strchr(host, ':') != NULL;
    snprintf(out, 80, "%s%s%s:%u", ipv6 ? "[" : "", host, ipv6 ? "]" : "", port);
}

/* Parse one MACHINE argument and add it to `setup`. It must have no port, because the ports are
 * fixed. */
static int parse_machine(struct setup *setup, const char *word)
{
    char text[80];
    const char *why;
    struct env_address *machine = &setup->machines[setup->count];
    bool bracketed = word[0] == '[' && word[strlen(word) - 1] == ']';
    /* An IPv6 address without brackets, such as fe80::1. */
    bool bare = strchr(word, ':') != strrchr(word, ':') && word[0] != '[';
    int bytes = snprintf(text, sizeof(text), bare ? "[%s]:%u" : "%s:%u", word, CLIENT_PORT);
    if ((strchr(word, ':') != NULL && !bare && !bracketed) || strpbrk(word, "/, ") != NULL)
        return cli_fail(EXIT_USAGE, "invalid machine \"%.80s\": %s", word, HOST_EXPECTED);
    if (bytes >= (int)sizeof(text) || option_address(text, machine, &why) != 0)
        return cli_fail(EXIT_USAGE, "invalid machine \"%.80s\": %s", word,
                        bytes >= (int)sizeof(text) ? "the name is too long" : why);
    for (unsigned i = 0; i < setup->count; i++)
        if (strcasecmp(setup->machines[i].host, machine->host) == 0)
            return cli_fail(
                EXIT_USAGE,
                "%s is listed twice: use --nodes-per-machine to run several nodes on a machine",
                word);
    setup->count++;
    return 0;
}

/* --host must be a single host name, the one that browsers use. */
static int check_host(const char *host)
{
    char text[CLI_PATH_BYTES + 8];
    struct env_address unused;
    const char *why;
    if (strpbrk(host, "/, ") != NULL || (host[0] != '[' && strchr(host, ':') != NULL))
        return cli_fail(EXIT_USAGE, "--host %s: %s", host, HOST_EXPECTED);
    snprintf(text, sizeof(text), "%s:443", host);
    if (host[0] == '\0' || option_address(text, &unused, &why) == 0) return 0;
    return cli_fail(EXIT_USAGE, "--host %s: %s", host, why);
}

/* Parse --zones. Names follow the same rules as logd's `zone` setting. */
static int parse_zones(struct setup *setup, const char *list)
{
    while (*(list += strspn(list, ", ")) != '\0') {
        size_t len = strcspn(list, ",");
        while (list[len - 1] == ' ')
            len--;
        if (len >= ZONE_BYTES || strspn(list, ZONE_CHARACTERS) < len)
            return cli_fail(EXIT_USAGE,
                            "invalid zone \"%.*s\": a name can have up to 32 characters: letters a "
                            "to z, digits, spaces and - _ .",
                            (int)len, list);
        if (setup->zones_count == setup->count)
            return cli_fail(EXIT_USAGE, "--zones lists more zones than there are machines");
        memcpy(setup->zones[setup->zones_count++], list, len);
        list += len;
    }
    return 0;
}

static int check_zones(const struct setup *setup)
{
    unsigned distinct = 0;
    for (unsigned i = 0; i < setup->zones_count; i++) {
        unsigned first = 0;
        while (strcmp(setup->zones[first], setup->zones[i]) != 0)
            first++;
        distinct += first == i;
    }
    /* Reject a single zone, which is probably a mistake: in `--zones a b c`, b and c are parsed as
     * machines. */
    if (distinct == 1 && setup->count > 1)
        return cli_fail(EXIT_USAGE,
                        "--zones puts all machines into one zone: separate the zones with commas, "
                        "as in --zones a,b,c, or leave the option out");
    if (distinct == 2)
        fprintf(stderr, "warning: a cluster needs three zones to survive the loss of any one\n");
    return 0;
}

static int check_counts(const struct setup *setup)
{
    unsigned total = setup->count * setup->per_machine;
    if (total > NODES_MAX)
        return cli_fail(EXIT_USAGE, "that makes %u nodes, but a cluster can have at most %u", total,
                        (unsigned)NODES_MAX);
    if (setup->per_machine > 1 && setup->count < MACHINES_SHARED_MIN)
        return cli_fail(EXIT_USAGE,
                        "--nodes-per-machine needs at least three machines, because a partition "
                        "never has two replicas on one machine");
    if (total > REPLICAS_MAX || setup->count % 2 == 1) return 0;
    return cli_fail(EXIT_USAGE,
                    "%u machines are listed, but a cluster of up to seven nodes needs an odd "
                    "number, so that a vote cannot be tied",
                    setup->count);
}

static void list_add(char *list, size_t bytes, const char *host, unsigned port)
{
    char one[80];
    size_t len = strlen(list);
    address(host, port, one);
    snprintf(list + len, bytes - len, "%s%s", len == 0 ? "" : ",", one);
}

static int parse_machines(struct setup *setup, const char *const words[])
{
    int rv = 0;
    for (unsigned i = 0; i < COMMAND_WORDS_MAX && words[i] != NULL && rv == 0; i++)
        rv =
            setup->count == MACHINES_MAX
                ? cli_fail(EXIT_USAGE, "too many machines: list at most %u", (unsigned)MACHINES_MAX)
                : parse_machine(setup, words[i]);
    if (rv == 0) rv = check_counts(setup);
    for (unsigned i = 0; i < setup->count && rv == 0; i++) {
        const char *host = setup->machines[i].host;
        if (i < SEEDS_MAX) list_add(setup->seeds, sizeof(setup->seeds), host, CLIENT_PORT);
        for (unsigned k = 0; k < setup->per_machine; k++)
            list_add(setup->nodes, sizeof(setup->nodes), host, CLIENT_PORT + k);
    }
    return rv;
}

/* The number of node k (0-based) on machine i (1-based). */
static unsigned node_number(const struct setup *setup, unsigned i, unsigned k)
{
    return (i - 1) * setup->per_machine + k + 1;
}

/* Create a file in the machine's folder. */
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
    char web[CLI_PATH_BYTES], tls[64] = "";
    if (!host_is_loopback(setup->machines[i - 1].host))
        snprintf(tls, sizeof(tls), "tls-cert = %s/chat%u.pem\n", ETC, i);
    /* Assume that the web client is installed at the same path on every machine. If it is not found
     * on this machine, use the Debian package's path. */
    if (!installed_web(web)) snprintf(web, sizeof(web), "/usr/share/parley/web");
    const char *public_host = setup->host;
    const char *any = strchr(setup->machines[i - 1].host, ':') != NULL ? "[::]" : "0.0.0.0";
    int rv = write_file(setup, i, "chatd.ini",
                        "[chatd]\nlisten = %s:%u\n%sops = 127.0.0.1:%u\nnodes = %s\n"
                        "cluster-cert = %s/chat%u.pem\ncluster-ca = %s/ca.pem\n"
                        "web = %s\nindex = /var/cache/parley/search\n"
                        "data-key = " KEY_FILE_DEFAULT "\n%s%s%s",
                        any, CHATD_PORT, tls, CHATD_OPS_PORT, setup->seeds, ETC, i, ETC, web,
                        public_host[0] == '\0' ? "" : "origin = https://", public_host,
                        public_host[0] == '\0' ? "" : "\n");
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

static int copy_cold_logins(const struct setup *setup, unsigned i)
{
    struct cold_setting settings[COLD_SETTINGS];
    int rv = 0;
    cold_options_list(setup->cold, settings);
    for (unsigned k = 0; k < COLD_SETTINGS && rv == 0; k++)
        if (settings[k].value[0] != '\0' && settings[k].copy != NULL)
            rv = copy_login(setup, i, settings[k].value, settings[k].copy);
    return rv;
}

/* The settings that are the same for all nodes of machine i. */
static void shared_settings(const struct setup *setup, unsigned i, struct buf *out)
{
    struct cold_setting settings[COLD_SETTINGS];
    cold_options_list(setup->cold, settings);
    buf_printf(out, "cluster-ca = %s/ca.pem\ndata-key = " KEY_FILE_DEFAULT "\n", ETC);
    if (setup->zones_count > 0)
        buf_printf(out, "zone = %s\n", setup->zones[(i - 1) % setup->zones_count]);
    for (const struct cold_setting *one = settings; one < settings + COLD_SETTINGS; one++) {
        if (one->value[0] == '\0') continue;
        if (one->copy != NULL)
            buf_printf(out, "%s = %s/%s\n", one->name, ETC, one->copy);
        else
            buf_printf(out, "%s = %s\n", one->name, one->value);
    }
}

static int write_node_settings(const struct setup *setup, unsigned i, unsigned k)
{
    char client[80], peer[80], suffix[8] = "", name[24];
    struct buf shared = {0};
    unsigned number = node_number(setup, i, k);
    if (setup->per_machine > 1) snprintf(suffix, sizeof(suffix), "-%u", number);
    snprintf(name, sizeof(name), "logd%s.ini", suffix);
    address(setup->machines[i - 1].host, CLIENT_PORT + k, client);
    address(setup->machines[i - 1].host, PEER_PORT + k, peer);
    shared_settings(setup, i, &shared);
    int rv = write_file(setup, i, name,
                        "[logd]\nnode = %u\ndir = /var/lib/parley%s\nclient = %s\npeer = %s\n"
                        "ops = 127.0.0.1:%u\ncluster-cert = %s/node%u.pem\n%.*s",
                        number, suffix, client, peer, LOGD_OPS_PORT + k, ETC, number,
                        (int)shared.len, (const char *)shared.data);
    buf_free(&shared);
    return rv;
}

/* Create and sign the certificate `name`.pem in machine i's folder. */
static int sign(const struct setup *setup, const struct authority *authority, unsigned i,
                const char *name, const char *alt)
{
    char folder[PATH_BYTES];
    snprintf(folder, sizeof(folder), "%s/%u", setup->dir, i);
    struct certificate wanted = {name, alt, CERTIFICATE_DAYS};
    return authority_sign(authority, folder, &wanted, setup->now_ms);
}

/* Each machine's operator.pem has its own name, so that it can be revoked without the others. */
static int sign_operator(const struct setup *setup, const struct authority *authority, unsigned i)
{
    char name[24], from[PATH_BYTES], to[PATH_BYTES];
    snprintf(name, sizeof(name), "operator%u", i);
    snprintf(from, sizeof(from), "%s/%u/%s.pem", setup->dir, i, name);
    snprintf(to, sizeof(to), "%s/%u/operator.pem", setup->dir, i);
    int rv = sign(setup, authority, i, name, "URI:parley:operator");
    if (rv != 0 || rename(from, to) == 0) return rv;
    return cli_fail(EXIT_FAILED, "cannot create %s: %s", to, strerror(errno));
}

/* Link the CA's certificate, but not its key, into the machine's folder. */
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
    char name[16], alt[ALT_BYTES];
    int rv = 0;
    for (unsigned k = 0; k < setup->per_machine && rv == 0; k++) {
        snprintf(name, sizeof(name), "node%u", node_number(setup, i, k));
        authority_role(CERT_NODE, node_number(setup, i, k), alt);
        rv = sign(setup, authority, i, name, alt);
    }
    snprintf(name, sizeof(name), "chat%u", i);
    authority_role(CERT_FRONT_END, 0, alt);
    if (rv == 0) rv = sign(setup, authority, i, name, alt);
    if (rv == 0) rv = sign_operator(setup, authority, i);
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
        for (unsigned k = 0; k < setup->per_machine && rv == 0; k++)
            rv = write_node_settings(setup, i, k);
        if (rv == 0) rv = copy_cold_logins(setup, i);
        if (rv == 0) rv = write_certificates(setup, &authority, i);
        if (rv == 0) rv = write_data_key(setup, i);
    }
    authority_close(&authority);
    return rv;
}

/* Print the remaining steps as commands to paste. */
static void print_next_steps(const struct setup *setup)
{
    const char *host = setup->host;
    const char *quote = strpbrk(setup->dir, " ()&;$") != NULL ? "'" : "";
    char page[80];
    printf("Copy the files to each machine that has no data key yet, and start its services:\n");
    for (unsigned i = 1; i <= setup->count; i++) {
        const char *machine = setup->machines[i - 1].host;
        bool ipv6 = strchr(machine, ':') != NULL;
        /* Copy the files only if the machine has no data key yet. Overwriting a key that is in use
         * would make the machine's data unreadable. */
        printf("  ssh root@%s 'test ! -e " KEY_FILE_DEFAULT "' && ", machine);
        printf("scp %s%s%s/%u/* root@%s%s%s:%s/\n", quote, setup->dir, quote, i, ipv6 ? "[" : "",
               machine, ipv6 ? "]" : "", ETC);
        /* Leave the operator's certificate owned by root, so that the daemons cannot use it. */
        printf(
            "  ssh root@%s 'cd %s && chown -R parley: . && chown root . operator.pem parley.ini && "
            "systemctl enable --now",
            machine, ETC);
        for (unsigned k = 0; k < setup->per_machine; k++)
            printf(setup->per_machine > 1 ? " logd@%u" : " logd", node_number(setup, i, k));
        printf(" chatd'\n");
    }
    printf(
        "Then run these commands once, on any of the machines:\n"
        "  parley cluster init --nodes %s%s\n",
        setup->nodes, setup->count == 1 ? " --single-node" : "");
    address(setup->machines[0].host, CHATD_PORT, page);
    bool is_local = host_is_loopback(setup->machines[0].host);
    printf("  parley invite --admin --url %s%s\n",
           host[0] == '\0' && is_local ? "http://" : "https://",
           host[0] != '\0' ? host
           : is_local      ? page
                           : "HOST");
    if (setup->cold->url[0] != '\0') printf("  parley org retention --hot-days 90\n");
    if (host[0] != '\0' || !is_local)
        printf(
            "To serve https://%s, set up a reverse proxy that terminates TLS, or set `tls-cert` to "
            "a certificate that browsers trust.\n",
            host[0] != '\0' ? host : "HOST");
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
        "%s/ca.key signs this cluster's certificates, which expire in 397 days: back it up.\n"
        "  A machine renews its certificates by itself if it has ca.key and ca.pem in "
        "/etc/parley/ca, readable only by root.\n"
        "  If you keep the key offline instead, run `parley cert renew` for each machine every "
        "year.\n",
        setup->dir);
}

static int run(struct cli *cli)
{
    const struct setup_options *options = cli->options;
    struct setup setup = {.host = options->host,
                          .per_machine = (unsigned)options->per_machine,
                          .cold = &options->cold,
                          .dir = options->dir[0] == '\0' ? FOLDER : options->dir,
                          .now_ms = (int64_t)time(NULL) * 1000};
    int rv = check_host(setup.host);
    if (rv == 0) rv = parse_machines(&setup, cli->words);
    if (rv == 0) rv = parse_zones(&setup, options->zones);
    if (rv == 0) rv = check_zones(&setup);
    if (rv == 0) rv = cold_options_check(setup.cold);
    if (rv == 0) rv = write_all(&setup);
    if (rv == 0) print_next_steps(&setup);
    return rv;
}

const struct command COMMAND_SETUP = {
    .name = "setup",
    .arguments = "MACHINE ...",
    .summary = "Write the settings, certificates and data keys for a new cluster",
    .details =
        "List one, three or five machines, or more for a large cluster of up to 64 nodes. The "
        "command writes one folder per machine, and prints "
        "the remaining steps. Copy each folder to /etc/parley on its machine. With a public DNS "
        "name, `parley-server setup` does all of this for you.",
    .example =
        "parley setup 10.0.0.1 10.0.0.2 10.0.0.3 --host chat.example.org\nparley setup 10.0.0.1 "
        "10.0.0.2 10.0.0.3 --nodes-per-machine 4 --zones a,b,c",
    COMMAND_OPTIONS(setup_options, OPTIONS),
    .run = run,
};
