/* raft/program/commands.c -- see commands.h. */
#include "raft/program/commands.h"

#include <errno.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/escape.h"

/* A program and what it was asked. */
struct asked {
    const struct commands *commands;
    int argc;
    char **argv;
};

/* What the text quotes may be no UTF-8. */
static json_t *text_json(const char *text)
{
    json_t *string = json_string(text);
    if (string != NULL) return string;
    char *ascii = mem_string(slice_str(text));
    for (char *at = ascii; *at != '\0'; at++)
        if ((unsigned char)*at > 127) *at = '?';
    string = json_string(ascii);
    free(ascii);
    return string;
}

void commands_fail(const char *program, bool json, int exit_code, const char *text)
{
    struct buf line = {0};
    if (json) {
        json_t *error = json_pack("{s:o, s:i}", "error", text_json(text), "exit", exit_code);
        char *dumped = json_dumps(error, JSON_COMPACT);
        escape_json(slice_str(dumped), &line);
        free(dumped);
        json_decref(error);
    } else {
        buf_put(&line, program, strlen(program));
        buf_put(&line, ": ", 2);
        escape_text(slice_str(text), &line);
    }
    buf_u8(&line, '\n');
    fwrite(line.data, 1, line.len, stderr);
    buf_free(&line);
}

/* Wherever it stands: what is refused may come before it. */
static bool asks_json(const struct asked *asked)
{
    for (int i = 1; i < asked->argc && strcmp(asked->argv[i], "--") != 0; i++)
        if (strcmp(asked->argv[i], "--json") == 0) return true;
    return false;
}

PRINTF_LIKE(2, 3) static int refuse(const struct asked *asked, const char *format, ...)
{
    char text[OPTIONS_WHY_BYTES];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    commands_fail(asked->commands->program, asks_json(asked), EXIT_USAGE, text);
    return EXIT_USAGE;
}

/* Whether the command's first word is this one. */
static bool begins(const struct command *command, const char *word)
{
    size_t bytes = strlen(word);
    return strncmp(command->words, word, bytes) == 0 && command->words[bytes] == ' ';
}

static bool is_group(const struct commands *commands, const char *word)
{
    for (size_t i = 0; i < commands->count; i++)
        if (begins(&commands->table[i], word)) return true;
    return false;
}

/* All commands, or those of a group: "cluster" has init, move ... */
static void commands_list(const struct commands *commands, const char *group, FILE *out)
{
    for (size_t i = 0; i < commands->count; i++) {
        const struct command *command = &commands->table[i];
        char left[64];
        if (group != NULL && !begins(command, group)) continue;
        snprintf(left, sizeof(left), "%s %s", command->words, command->takes);
        fprintf(out, "  %-24s  %s\n", left, command->help);
    }
    if (group == NULL) fprintf(out, "  %-24s  %s\n", "version", "print the version");
}

static void usage(const struct commands *commands, const char *group, FILE *out)
{
    fprintf(out, "usage: %s COMMAND [options]; %s COMMAND --help\n", commands->program,
            commands->program);
    commands_list(commands, group, out);
    fprintf(out, "exit codes: %s\n", commands->exits);
}

/* How many of argv's words name this command; 0: they do not. */
static int command_match(const struct command *command, int argc, char **argv)
{
    const char *words = command->words;
    int used = 0;
    while (*words != '\0') {
        size_t bytes = strcspn(words, " ");
        if (used + 1 >= argc || strlen(argv[used + 1]) != bytes ||
            memcmp(argv[used + 1], words, bytes) != 0)
            return 0;
        used++;
        words += bytes + (words[bytes] == ' ');
    }
    return used;
}

static bool asks_help(const char *word)
{
    return strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0;
}

static int command_usage(const struct commands *commands, const struct command *command)
{
    printf("usage: %s %s%s%s%s -- %s\n", commands->program, command->words,
           command->takes[0] == '\0' ? "" : " ", command->takes,
           command->options_count == 0 ? "" : " [options]", command->help);
    options_usage(command->options, command->options_count);
    if (is_group(commands, command->words)) {
        printf("see also:\n");
        commands_list(commands, command->words, stdout);
    }
    printf("exit codes: %s\n", commands->exits);
    return EXIT_FINE;
}

/* Two dashes and a name, perhaps with "=VALUE": a mistyped option is not taken for a text. */
static bool is_option(const char *word)
{
    char behind_name = word[strcspn(word, " \n=")];
    return strncmp(word, "--", 2) == 0 && word[2] != '-' &&
           (behind_name == '=' || behind_name == '\0');
}

/* Sort what follows the command's name into words and options. */
static int command_run(const struct asked *asked, const struct command *command, int used,
                       const char *words[], struct cli *cli)
{
    char why[OPTIONS_WHY_BYTES], **argv = asked->argv;
    unsigned words_count = 0;
    bool options_ended = false;
    for (int i = used + 1; i < asked->argc; i++) {
        if (!options_ended && strcmp(argv[i], "--") == 0) {
            options_ended = true;
            continue;
        }
        if (!options_ended && asks_help(argv[i])) return command_usage(asked->commands, command);
        if (options_ended || !is_option(argv[i])) {
            if (words_count == command->words_max)
                return refuse(asked, "%s takes %s: what is %s?", command->words,
                              command->takes[0] == '\0' ? "options alone" : command->takes,
                              argv[i]);
            words[words_count++] = argv[i];
            continue;
        }
        bool takes_next = options_takes_next(command->options, command->options_count, argv[i]);
        int count = takes_next && i + 1 < asked->argc ? 2 : 1;
        if (options_flags(count + 1, argv + i - 1, command->options, command->options_count, cli,
                          why) != 0)
            return refuse(asked, "%s%s", why,
                          strstr(command->takes, "TEXT") != NULL && words_count < command->words_min
                              ? "; a text may follow `--`"
                              : "");
        i += count - 1;
    }
    if (words_count < command->words_min)
        return refuse(asked, "%s needs %s", command->words, command->takes);
    return command->run(cli);
}

/* The words name no command; they may name a group. People get the list, programs one line.
 * That comes last: the list is longer than a terminal. */
static int none_matches(const struct asked *asked, bool help)
{
    int argc = asked->argc;
    char **argv = asked->argv;
    const char *group = argc > 1 && is_group(asked->commands, argv[1]) ? argv[1] : NULL;
    int next = group != NULL ? 2 : 1;
    if (next < argc ? asks_help(argv[next]) || strcmp(argv[next], "help") == 0 : help) {
        usage(asked->commands, group, stdout);
        return EXIT_FINE;
    }
    if (!asks_json(asked)) usage(asked->commands, group, stderr);
    if (next >= argc) return EXIT_USAGE;
    return refuse(asked, "%s%s%s is no command%s", group != NULL ? group : "",
                  group != NULL ? " " : "", argv[next],
                  is_option(argv[next]) ? ": options come after the command" : "");
}

static int run(struct asked asked, const char *words[COMMAND_WORDS_MAX], struct cli *cli)
{
    const struct commands *commands = asked.commands;
    const char *first = asked.argc > 1 ? asked.argv[1] : "";
    bool help = strcmp(first, "help") == 0;
    if (strcmp(first, "version") == 0 || strcmp(first, "--version") == 0) {
        printf("%s " PARLEY_VERSION "\n", commands->program);
        return EXIT_FINE;
    }
    if (help) asked = (struct asked){commands, asked.argc - 1, asked.argv + 1};
    for (size_t i = 0; i < commands->count; i++) {
        const struct command *command = &commands->table[i];
        int used = command_match(command, asked.argc, asked.argv);
        if (used > 0)
            return help ? command_usage(commands, command)
                        : command_run(&asked, command, used, words, cli);
    }
    return none_matches(&asked, help);
}

/* A full disk, or a reader that is gone, shows when the last bytes are written. */
int commands_run(const struct commands *commands, int argc, char **argv,
                 const char *words[COMMAND_WORDS_MAX], struct cli *cli)
{
    const struct asked asked = {commands, argc, argv};
    char text[128];
    int rv = run(asked, words, cli);
    errno = 0;
    if (fflush(stdout) == 0 && ferror(stdout) == 0) return rv;
    int error = errno;
    if (rv == EXIT_FINE) rv = EXIT_FAILED;
    snprintf(text, sizeof(text), "the output is not whole: %s",
             error != 0 ? strerror(error) : "it could not be written");
    if (error != EPIPE) commands_fail(commands->program, asks_json(&asked), rv, text);
    return rv;
}
