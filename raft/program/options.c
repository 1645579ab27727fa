/* raft/program/options.c -- see options.h. */
#include "raft/program/options.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "raft/program/settings.h"

enum { ADDRESS_BYTES_MAX = 80 };

/* What a line of the file gave an option before. */
struct given {
    unsigned line; /* 0: none did. */
    char *value;   /* Owned. */
};

struct reading {
    const char *section;
    const struct option *options;
    size_t count;
    void *config;
    struct given *given; /* Of each option. */
    /* Leave a FILE out of messages, because people often put the secret itself in a variable. */
    bool hides_files;
};

static void reading_free(struct reading *reading)
{
    for (size_t i = 0; i < reading->count; i++)
        free(reading->given[i].value);
    free(reading->given);
}

static bool is_alias(const struct option *row)
{
    return row->help == NULL && row->set == NULL;
}

/* A name may be typed like an environment variable: LOG_LEVEL is log-level. */
static bool same_name(const char *name, struct slice typed)
{
    const unsigned char *text = typed.data;
    if (strlen(name) != typed.len) return false;
    for (size_t i = 0; i < typed.len; i++)
        if (name[i] != (text[i] == '_' ? '-' : tolower(text[i]))) return false;
    return true;
}

static const struct option *option_find(const struct option options[], size_t count,
                                        struct slice name)
{
    for (size_t i = 0; i < count; i++)
        if (options[i].name != NULL && same_name(options[i].name, name))
            return &options[i > 0 && is_alias(&options[i]) ? i - 1 : i];
    return NULL;
}

/* Whether what it takes is written with this ending (options.h). */
static bool takes(const struct option *option, const char *ending)
{
    size_t len = strlen(option->value), end = strlen(ending);
    return len > end && strcmp(option->value + len - end, ending) == 0;
}

enum { SHOWN_BYTES = 81 };

/* The start of a value, for a message that may be logged. The password is left out of a URL, and
 * of a USER:PASSWORD that was given in place of its file. */
static const char *shown(const struct option *option, const char *value, char out[SHOWN_BYTES])
{
    const char *scheme_end = strstr(value, "://"), *at = strrchr(value, '@');
    const char *colon = strchr(scheme_end != NULL ? scheme_end + 1 : value, ':');
    bool is_url = scheme_end != NULL || strcmp(option->value, "URL") == 0;
    if (strstr(option->name, "-login") != NULL && strchr(value, ':') != NULL)
        snprintf(out, SHOWN_BYTES, "%.*s:***", (int)strcspn(value, ":"), value);
    else if (is_url && colon != NULL && at != NULL && colon < at)
        snprintf(out, SHOWN_BYTES, "%.*s:***%s", (int)(colon - value), value, at);
    else
        snprintf(out, SHOWN_BYTES, "%s", value);
    return out;
}

static int file_set(const struct reading *reading, const struct option *option, const char *value,
                    char fault[SETTINGS_FAULT_BYTES])
{
    const char *why = NULL;
    char text[SHOWN_BYTES];
    if (option->set(reading->config, value, &why) == 0) return 0;
    if (reading->hides_files && strstr(option->value, "FILE") != NULL)
        snprintf(fault, SETTINGS_FAULT_BYTES, "%s = %s: %s", option->name, option->value, why);
    else
        snprintf(fault, SETTINGS_FAULT_BYTES, "%s = %s: %s", option->name,
                 shown(option, value, text), why);
    return -1;
}

static struct slice trimmed(struct slice text)
{
    const unsigned char *first = text.data, *end = first + text.len;
    while (first < end && isspace(first[0]))
        first++;
    while (first < end && isspace(end[-1]))
        end--;
    return (struct slice){first, (size_t)(end - first)};
}

/* Each line is a value of its own. */
static int file_set_lines(const struct reading *reading, const struct option *option,
                          const char *lines, char fault[SETTINGS_FAULT_BYTES])
{
    int rv = 0;
    while (rv == 0 && *lines != '\0') {
        size_t bytes = strcspn(lines, "\n");
        char *value = mem_string(trimmed((struct slice){lines, bytes}));
        if (value[0] != '\0') rv = file_set(reading, option, value, fault);
        free(value);
        lines += bytes + (lines[bytes] == '\n');
    }
    return rv;
}

static bool is_setting(const struct option *option)
{
    return option != NULL && option->value != NULL && strcmp(option->name, "config") != 0;
}

static int file_setting(void *arg, const struct setting *setting, char fault[SETTINGS_FAULT_BYTES])
{
    struct reading *reading = arg;
    const struct option *option =
        option_find(reading->options, reading->count, slice_str(setting->name));
    if (setting->section[0] == '\0') {
        snprintf(fault, SETTINGS_FAULT_BYTES, "settings must come after a [%s] section header",
                 reading->section);
        return -1;
    }
    if (!same_name(reading->section, slice_str(setting->section))) {
        snprintf(fault, SETTINGS_FAULT_BYTES, "unknown section [%.40s]; expected [%s]",
                 setting->section, reading->section);
        return -1;
    }
    if (!is_setting(option)) {
        snprintf(fault, SETTINGS_FAULT_BYTES,
                 "%.60s is not a valid setting in a configuration file (see --help)",
                 setting->name);
        return -1;
    }
    if (takes(option, " ...") && setting->value[0] != '\0')
        return file_set_lines(reading, option, setting->value, fault);
    struct given *given = &reading->given[option - reading->options];
    if (given->line != 0 && strcmp(given->value, setting->value) != 0) {
        snprintf(fault, SETTINGS_FAULT_BYTES,
                 "%s is already set to a different value on line %u: remove one of them",
                 option->name, given->line);
        return -1;
    }
    if (!takes(option, ",...") && strchr(setting->value, '\n') != NULL) {
        snprintf(fault, SETTINGS_FAULT_BYTES,
                 "%s takes a single value, but it continues on the next line: %.80s", option->name,
                 strchr(setting->value, '\n') + 1);
        return -1;
    }
    free(given->value);
    *given = (struct given){setting->line, mem_string(slice_str(setting->value))};
    return file_set(reading, option, setting->value, fault);
}

int options_file(const char *path, const char *section, const struct option options[], size_t count,
                 void *config, char why[OPTIONS_WHY_BYTES])
{
    struct reading reading = {section, options, count, config,
                              .given = mem_zero(count * sizeof(*reading.given))};
    int rv = settings_read(path, file_setting, &reading, why);
    reading_free(&reading);
    return rv;
}

/* The NAME of an entry PROGRAM_NAME=VALUE of the environment; empty for any other entry. */
static struct slice variable_name(const char *program, const char *entry)
{
    size_t prefix = strlen(program), len = strcspn(entry, "=");
    bool ours = entry[len] == '=' && len > prefix && entry[prefix] == '_';
    for (size_t i = 0; i < prefix && ours; i++)
        ours = entry[i] == toupper((unsigned char)program[i]);
    return ours ? (struct slice){entry + prefix + 1, len - prefix - 1} : slice_str("");
}

/* `docker run --env-file` keeps the quotes and trailing spaces of its file, and a YAML block ends
 * with a line break. */
char *options_variable_value(const char *raw)
{
    struct slice value = trimmed(slice_str(raw != NULL ? raw : ""));
    const char *text = value.data;
    size_t len = value.len;
    bool quoted = len >= 2 && (text[0] == '"' || text[0] == '\'') &&
                  strchr(text + 1, text[0]) == text + len - 1;
    return mem_string(quoted ? (struct slice){text + 1, len - 2} : value);
}

/* Some files are opened only later, and that error would print a secret given in place of the path.
 * A missing file is not enough to go by, because ACME creates the certificate after the start. */
static bool looks_like_path(const char *value)
{
    size_t len = value[0] == '/' ? 1 + strcspn(value + 1, "/") : strlen(value);
    char *start = mem_string((struct slice){value, len});
    bool exists = access(start, F_OK) == 0 && strcmp(start, "/") != 0;
    free(start);
    return exists || access(value, F_OK) == 0;
}

static int variable_set(struct reading *reading, const struct option *option, const char *value,
                        char fault[SETTINGS_FAULT_BYTES])
{
    struct given *given = &reading->given[option - reading->options];
    if (takes(option, " ...")) return file_set_lines(reading, option, value, fault);
    if (given->value != NULL && strcmp(given->value, value) != 0) {
        snprintf(fault, SETTINGS_FAULT_BYTES,
                 "another variable sets %s to a different value: remove one of them", option->name);
        return -1;
    }
    if (!takes(option, ",...") && strchr(value, '\n') != NULL) {
        snprintf(fault, SETTINGS_FAULT_BYTES,
                 "expected a single line: %s (a key or certificate must be in a file)",
                 option->value);
        return -1;
    }
    if (strcmp(option->value, "FILE") == 0 && !looks_like_path(value)) {
        snprintf(fault, SETTINGS_FAULT_BYTES,
                 "no such file: expected the path of a file, not its contents");
        return -1;
    }
    free(given->value);
    given->value = mem_string(slice_str(value));
    return file_set(reading, option, value, fault);
}

/* The option that word ("--name" or "--name=value") names, or NULL. *value: behind the =, or NULL.
 */
static const struct option *flag_find(const struct option options[], size_t count, const char *word,
                                      const char **value)
{
    if (strncmp(word, "--", 2) != 0) return NULL;
    size_t len = strcspn(word + 2, "=");
    *value = word[2 + len] == '=' ? word + 2 + len + 1 : NULL;
    return option_find(options, count, (struct slice){word + 2, len});
}

static bool has_flag(const struct reading *reading, const struct option *option, int argc,
                     char **argv)
{
    const char *value;
    for (int i = 1; i < argc; i++)
        if (flag_find(reading->options, reading->count, argv[i], &value) == option) return true;
    return false;
}

int options_environment(const char *program, int argc, char **argv, const struct option options[],
                        size_t count, void *config, char why[OPTIONS_WHY_BYTES])
{
    struct reading reading = {program,
                              options,
                              count,
                              config,
                              mem_zero(count * sizeof(*reading.given)),
                              .hides_files = true};
    int rv = 0;
    for (char **entry = environ; entry != NULL && *entry != NULL && rv == 0; entry++) {
        const struct option *option = option_find(options, count, variable_name(program, *entry));
        if (!is_setting(option) || has_flag(&reading, option, argc, argv)) continue;
        char fault[SETTINGS_FAULT_BYTES], *value = options_variable_value(strchr(*entry, '=') + 1);
        if (value[0] != '\0') rv = variable_set(&reading, option, value, fault);
        if (rv != 0)
            snprintf(why, OPTIONS_WHY_BYTES, "environment variable %.*s: %s",
                     (int)strcspn(*entry, "="), *entry, fault);
        free(value);
    }
    reading_free(&reading);
    return rv;
}

/* Kubernetes sets CHATD_PORT, CHATD_PORT_80_TCP_ADDR, CHATD_SERVICE_HOST and more for a Service
 * named chatd, and the same for any Service whose name starts with "chatd-". */
static bool is_service_link(const char *entry)
{
    static const char *const PARTS[] = {"=tcp://", "=udp://", "_TCP_", "_UDP_", "_SERVICE_"};
    for (size_t i = 0; i < ARRAY_COUNT(PARTS); i++)
        if (strstr(entry, PARTS[i]) != NULL) return true;
    return false;
}

/* Without one of these, a daemon would run without encryption or authentication. */
static bool is_key_or_certificate(const struct option *option)
{
    const char *dash = strrchr(option->name, '-'), *last = dash != NULL ? dash + 1 : option->name;
    if (strstr(option->value, "FILE") == NULL) return false;
    return strcmp(last, "key") == 0 || strcmp(last, "cert") == 0 || strcmp(last, "ca") == 0;
}

int options_environment_check(const char *program, int argc, char **argv,
                              const struct option options[], size_t count,
                              char why[OPTIONS_WHY_BYTES])
{
    const struct reading reading = {.options = options, .count = count};
    for (char **entry = environ; entry != NULL && *entry != NULL; entry++) {
        struct slice name = variable_name(program, *entry);
        if (name.len == 0) continue;
        const struct option *option = option_find(options, count, name);
        char *value = options_variable_value(strchr(*entry, '=') + 1);
        const char *fault = NULL;
        if (!is_setting(option))
            fault =
                is_service_link(*entry) ? NULL : "not a setting: correct or unset it (see --help)";
        else if (value[0] == '\0' && is_key_or_certificate(option) &&
                 !has_flag(&reading, option, argc, argv))
            fault = "empty: give it a value, or unset it";
        free(value);
        if (fault == NULL) continue;
        snprintf(why, OPTIONS_WHY_BYTES, "environment variable %.*s is %s",
                 (int)strcspn(*entry, "="), *entry, fault);
        return -1;
    }
    return 0;
}

int options_flags(int argc, char **argv, const struct option options[], size_t count, void *config,
                  char why[OPTIONS_WHY_BYTES])
{
    for (int i = 1; i < argc; i++) {
        const char *allowed = NULL, *value = NULL;
        const struct option *option = flag_find(options, count, argv[i], &value);
        if (option == NULL || (option->value == NULL && value != NULL)) {
            snprintf(why, OPTIONS_WHY_BYTES, "unknown option %.80s (see --help)", argv[i]);
            return -1;
        }
        if (option->value != NULL && value == NULL && i + 1 == argc) {
            snprintf(why, OPTIONS_WHY_BYTES, "--%s requires a value: %s", option->name,
                     option->value);
            return -1;
        }
        if (option->value != NULL && value == NULL) value = argv[++i];
        if (option->set(config, value, &allowed) == 0) continue;
        char text[SHOWN_BYTES];
        snprintf(why, OPTIONS_WHY_BYTES, "--%s %s: %s", option->name,
                 value ? shown(option, value, text) : "", allowed);
        return -1;
    }
    return 0;
}

bool options_takes_next(const struct option options[], size_t count, const char *flag)
{
    const char *value;
    const struct option *option = flag_find(options, count, flag, &value);
    return option != NULL && option->value != NULL && value == NULL;
}

const char *options_peek(int argc, char **argv, const char *name)
{
    const struct option option = {.name = name};
    const char *value, *found = NULL;
    for (int i = 1; i < argc && found == NULL; i++)
        if (flag_find(&option, 1, argv[i], &value) != NULL) found = value ? value : argv[i + 1];
    return found;
}

void options_usage(const struct option options[], size_t count)
{
    for (size_t i = 0; i < count; i++) {
        char left[64];
        if (options[i].name == NULL) printf("\n%s:\n", options[i].help);
        if (options[i].name == NULL || is_alias(&options[i])) continue;
        snprintf(left, sizeof(left), "--%s %s", options[i].name,
                 options[i].value == NULL ? "" : options[i].value);
        printf("  %-28s  %s\n", left, options[i].help);
    }
}

int option_number(const char *value, uint64_t min, uint64_t max, uint64_t *out, const char **why)
{
    *why = "not a number in the allowed range";
    if (value[0] == '\0' || strspn(value, "0123456789") != strlen(value) || strlen(value) > 18)
        return -1;
    uint64_t number = strtoull(value, NULL, 10);
    if (number < min || number > max) return -1;
    *out = number;
    return 0;
}

struct unit {
    const char *name; /* NULL ends a table. */
    uint64_t factor;
};

/* A whole number, or a number with up to three decimals and one of the units. */
static int quantity(const struct unit *units, const char *value, uint64_t min, uint64_t max,
                    uint64_t *out, const char **why)
{
    char whole[13], decimals[4] = "";
    int len = 0, more = 0;
    if (option_number(value, min, max, out, why) == 0) return 0;
    if (sscanf(value, "%12[0-9]%n", whole, &len) != 1) return -1;
    if (sscanf(value + len, ".%3[0-9]%n", decimals, &more) == 1) len += more;
    const char *name = value + len + strspn(value + len, " ");
    while (units->name != NULL && strcasecmp(name, units->name) != 0)
        units++;
    uint64_t number = strtoull(whole, NULL, 10), divisor = 1;
    if (units->name == NULL || number > max / units->factor) return -1;
    for (size_t i = 0; decimals[i] != '\0'; i++)
        divisor *= 10;
    number = number * units->factor + strtoull(decimals, NULL, 10) * units->factor / divisor;
    if (number < min || number > max) return -1;
    *out = number;
    return 0;
}

/* The units are those of GNU coreutils. */
int option_bytes(const char *value, uint64_t min, uint64_t max, uint64_t *out, const char **why)
{
    static const struct unit UNITS[] = {{"K", 1ull << 10},
                                        {"Ki", 1ull << 10},
                                        {"KiB", 1ull << 10},
                                        {"KB", 1000},
                                        {"M", 1ull << 20},
                                        {"Mi", 1ull << 20},
                                        {"MiB", 1ull << 20},
                                        {"MB", 1000000},
                                        {"G", 1ull << 30},
                                        {"Gi", 1ull << 30},
                                        {"GiB", 1ull << 30},
                                        {"GB", 1000000000},
                                        {"T", 1ull << 40},
                                        {"Ti", 1ull << 40},
                                        {"TiB", 1ull << 40},
                                        {"TB", 1000000000000},
                                        {"B", 1},
                                        {0}};
    return quantity(UNITS, value, min, max, out, why);
}

int option_seconds(const char *value, uint64_t min, uint64_t max, uint64_t *out, const char **why)
{
    static const struct unit UNITS[] = {{"s", 1},    {"m", 60},    {"min", 60},
                                        {"h", 3600}, {"d", 86400}, {0}};
    return quantity(UNITS, value, min, max, out, why);
}

int option_switch(const char *value, bool *out, const char **why)
{
    static const char *const WORDS[][2] = {
        {"on", "off"}, {"true", "false"}, {"yes", "no"}, {"1", "0"}};
    *why = "expected on or off";
    for (size_t i = 0; i < ARRAY_COUNT(WORDS); i++) {
        bool on = strcasecmp(value, WORDS[i][0]) == 0;
        if (on || strcasecmp(value, WORDS[i][1]) == 0) {
            *out = on;
            return 0;
        }
    }
    return -1;
}

/* Why host cannot be one, or NULL. */
static const char *judge_host(const char *host)
{
    struct in6_addr ip;
    const char *letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
    size_t dots = 0;
    if (strchr(host, ':') != NULL) { /* fe80::1%eth0 */
        char number[sizeof(((struct env_address *)NULL)->host)];
        snprintf(number, sizeof(number), "%.*s", (int)strcspn(host, "%"), host);
        return inet_pton(AF_INET6, number, &ip) == 1
                   ? NULL
                   : "expected HOST:PORT; write an IPv6 address as [::1]:7001";
    }
    if (host[strspn(host, letters)] != '\0')
        return "expected HOST:PORT, where HOST is a name or an IP address, without http:// or "
               "spaces";
    for (const char *at = host; *at != '\0'; at++)
        dots += *at == '.';
    /* Some would take 010.0.0.1 for 8.0.0.1. */
    bool number = dots == 3 && strspn(host, "0123456789.") == strlen(host);
    return number && inet_pton(AF_INET, host, &ip) != 1 ? "not a valid IPv4 address" : NULL;
}

int option_address(const char *value, struct env_address *out, const char **why)
{
    uint64_t port;
    const char *colon = strrchr(value, ':');
    *why = "expected one address, without commas";
    if (strchr(value, ',') != NULL) return -1;
    *why = "expected HOST:PORT, with a port from 1 to 65535";
    if (colon == NULL || colon == value) return -1;
    const char *host = value;
    size_t host_bytes = (size_t)(colon - value);
    if (host[0] == '[' && host[host_bytes - 1] == ']') { /* [::1]:7000 */
        host++;
        host_bytes -= 2;
    }
    struct env_address address = {.port = 0};
    const char *range;
    if (option_number(colon + 1, 1, UINT16_MAX, &port, &range) != 0) return -1;
    *why = "the host must be 1 to 63 bytes long";
    if (host_bytes == 0 || host_bytes >= sizeof(address.host)) return -1;
    memcpy(address.host, host, host_bytes);
    address.port = (uint16_t)port;
    *why = judge_host(address.host);
    if (*why != NULL) return -1;
    *out = address;
    return 0;
}

int option_addresses(const char *value, struct env_address *out, unsigned max, unsigned *count,
                     const char **why)
{
    static const char between[] = ", \t\n";
    unsigned found = 0;
    for (value += strspn(value, between); *value != '\0'; value += strspn(value, between)) {
        char one[ADDRESS_BYTES_MAX];
        size_t bytes = strcspn(value, between);
        *why =
            "expected HOST:PORT,HOST:PORT,... with no more addresses than a cluster can have nodes";
        if (found == max || bytes >= sizeof(one)) return -1;
        memcpy(one, value, bytes);
        one[bytes] = '\0';
        if (option_address(one, &out[found], why) != 0) return -1;
        found++;
        value += bytes;
    }
    *why = "expected at least one address";
    if (found == 0) return -1;
    *count = found;
    return 0;
}
