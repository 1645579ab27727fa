/* raft/program/commands.c -- see commands.h and front_page.h. */
#include "raft/program/commands.h"

#include <errno.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/escape.h"
#include "raft/program/front_page.h"
#include "raft/program/typo.h"
#include "raft/program/version.h"

enum { HELP_COLUMNS = 80, HINT_BYTES = 96 };

/* A program and what it was asked. */
struct asked {
    const struct commands *commands;
    int argc;
    char **argv;
    const struct front_page *page; /* May be NULL. */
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

/* Whether the command's name has several words, and begins with this one. */
static bool in_group(const struct command *command, const char *group)
{
    size_t bytes = strlen(group);
    return strncmp(command->name, group, bytes) == 0 && command->name[bytes] == ' ';
}

/* A full section has no NULL at its end. */
static const struct command *section_at(const struct command_section *section, size_t n)
{
    return n < ARRAY_COUNT(section->commands) ? section->commands[n] : NULL;
}

/* The program's nth command, or NULL after the last one. */
static const struct command *command_at(const struct commands *commands, size_t n)
{
    for (const struct command_section *at = commands->sections; at->title != NULL; at++)
        for (size_t i = 0; section_at(at, i) != NULL; i++)
            if (n-- == 0) return at->commands[i];
    return NULL;
}

static bool is_group(const struct commands *commands, const char *word)
{
    const struct command *command;
    for (size_t i = 0; (command = command_at(commands, i)) != NULL; i++)
        if (in_group(command, word)) return true;
    return false;
}

static const char *arguments_of(const struct command *command)
{
    return command->arguments == NULL ? "" : command->arguments;
}

/* List all commands under their headings, or those of one group, such as "cluster". */
static void commands_list(const struct command_section *sections, const char *group, FILE *out)
{
    for (const struct command_section *at = sections; at->title != NULL; at++) {
        if (group == NULL) fprintf(out, "\n%s:\n", at->title);
        const struct command *command;
        for (size_t i = 0; (command = section_at(at, i)) != NULL; i++) {
            char left[64];
            if (group != NULL && !in_group(command, group)) continue;
            snprintf(left, sizeof(left), "%s %s", command->name, arguments_of(command));
            fprintf(out, "  %-26s  %s\n", left, command->summary);
        }
    }
}

static struct slice first_word(const char *name)
{
    return (struct slice){name, strcspn(name, " ")};
}

/* Whether the page, or one of the first `count` commands, starts a name with this word. */
static bool is_mentioned(const struct asked *asked, size_t count, struct slice word)
{
    const struct commands daily = {.sections = asked->page->sections};
    const struct command *command;
    for (const struct command_group *group = asked->page->groups; group->name != NULL; group++)
        if (slice_equal(word, slice_str(group->name))) return true;
    for (size_t i = 0; (command = command_at(&daily, i)) != NULL; i++)
        if (slice_equal(word, slice_str(command->name))) return true;
    for (size_t i = 0; i < count && (command = command_at(asked->commands, i)) != NULL; i++)
        if (slice_equal(word, first_word(command->name))) return true;
    return false;
}

static void front_page_print(const struct asked *asked, FILE *out)
{
    const struct command *command;
    commands_list(asked->page->sections, NULL, out);
    fprintf(out, "\nGroups of commands, which `%s help GROUP` lists:\n", asked->commands->program);
    for (const struct command_group *group = asked->page->groups; group->name != NULL; group++)
        fprintf(out, "  %-26s  %s\n", group->name, group->summary);
    fputs("\nOther commands and groups:\n", out);
    int column = fprintf(out, "  version");
    for (size_t i = 0; (command = command_at(asked->commands, i)) != NULL; i++) {
        struct slice word = first_word(command->name);
        if (is_mentioned(asked, i, word)) continue;
        bool wraps = column + 2 + (int)word.len >= HELP_COLUMNS;
        if (wraps) column = 0;
        column += fprintf(out, ",%s%.*s", wraps ? "\n  " : " ", (int)word.len, command->name);
    }
    fputc('\n', out);
}

static void usage(const struct asked *asked, const char *group, FILE *out)
{
    const struct commands *commands = asked->commands;
    fprintf(out, "usage: %s COMMAND [options]; %s COMMAND --help; %s help --all\n",
            commands->program, commands->program, commands->program);
    if (group == NULL && asked->page != NULL) {
        front_page_print(asked, out);
    } else {
        commands_list(commands->sections, group, out);
        if (group == NULL) fprintf(out, "\n  %-26s  %s\n", "version", "Print the version");
    }
    fprintf(out, "\nexit codes: %s\n", commands->exits);
}

/* The number of argv's words that make up this name; 0: they do not. */
static int name_match(const char *name, int argc, char **argv)
{
    const char *words = name;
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

/* How far the typed words are from name. If only the first word resembles it, *whole is false and
 * the distance is higher, so that a complete command is preferred to its group. */
static unsigned name_distance(const struct asked *asked, const char *name, bool *whole)
{
    enum { GROUP_PENALTY = 10 };
    size_t bytes = strcspn(name, " ");
    unsigned first = typo_distance(slice_str(asked->argv[1]), (struct slice){name, bytes});
    unsigned second = name[bytes] == '\0' ? 0 : TYPO_UNRELATED;
    if (name[bytes] != '\0' && asked->argc > 2)
        second = typo_distance(slice_str(asked->argv[2]), slice_str(name + bytes + 1));
    *whole = second < TYPO_UNRELATED;
    if (*whole) return first + second == 0 ? TYPO_UNRELATED : first + second;
    return first == 0 ? TYPO_UNRELATED : first + GROUP_PENALTY;
}

/* Write "; did you mean ...?" if the words resemble a command (of group, unless that is NULL), and
 * otherwise "". Returns hint. */
static const char *command_hint(const struct asked *asked, const char *group, char hint[HINT_BYTES])
{
    static const struct command BUILT_IN[] = {{.name = "help"}, {.name = "version"}};
    unsigned best = TYPO_UNRELATED;
    hint[0] = '\0';
    for (size_t i = 0;; i++) {
        const struct command *command =
            i < ARRAY_COUNT(BUILT_IN) ? &BUILT_IN[i]
                                      : command_at(asked->commands, i - ARRAY_COUNT(BUILT_IN));
        if (command == NULL) return hint;
        if (group != NULL && !in_group(command, group)) continue;
        bool whole;
        unsigned distance = name_distance(asked, command->name, &whole);
        if (distance >= best) continue;
        best = distance;
        snprintf(hint, HINT_BYTES, "; did you mean `%s %.*s`?", asked->commands->program,
                 (int)strcspn(command->name, whole ? "" : " "), command->name);
    }
}

static bool asks_help(const char *word)
{
    return strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0;
}

/* Print text in lines of at most width characters, broken at spaces and at its own line ends. */
static void print_wrapped(const char *indent, const char *text, size_t width)
{
    while (*text != '\0') {
        size_t bytes = strcspn(text, "\n");
        const char *space = bytes > width ? memrchr(text, ' ', width + 1) : NULL;
        if (space != NULL) bytes = (size_t)(space - text);
        printf("%s%.*s\n", indent, (int)bytes, text);
        text += bytes + (text[bytes] != '\0');
    }
}

/* admin/docs/generate.py, admin/package/manual and admin/package/completion parse this layout. */
static int command_usage(const struct commands *commands, const struct command *command)
{
    bool has_options = command->options != NULL || command->shared != NULL;
    printf("usage: %s %s%s%s%s\n\n%s.\n", commands->program, command->name,
           command->arguments == NULL ? "" : " ", arguments_of(command),
           has_options ? " [options]" : "", command->summary);
    if (command->details != NULL) {
        putchar('\n');
        print_wrapped("", command->details, HELP_COLUMNS);
    }
    if (has_options) printf("\noptions:\n");
    command_options_print(command->options);
    command_options_print(command->shared);
    if (command->example != NULL) {
        printf("\nexample:\n");
        print_wrapped("    ", command->example, SIZE_MAX);
    }
    if (is_group(commands, command->name)) {
        printf("\nsee also:\n");
        commands_list(commands->sections, command->name, stdout);
    }
    printf("\nexit codes: %s\n", commands->exits);
    return EXIT_FINE;
}

/* The list of commands, then the help of each. */
static int usage_of_all(const struct commands *commands)
{
    const struct command *command;
    usage(&(struct asked){.commands = commands}, NULL, stdout);
    for (size_t i = 0; (command = command_at(commands, i)) != NULL; i++) {
        putchar('\n');
        command_usage(commands, command);
    }
    return EXIT_FINE;
}

/* Two dashes and a name, perhaps with "=VALUE": a mistyped option is not taken for a text. */
static bool is_option(const char *word)
{
    char behind_name = word[strcspn(word, " \n=")];
    return strncmp(word, "--", 2) == 0 && word[2] != '-' &&
           (behind_name == '=' || behind_name == '\0');
}

/* "DIR [STREAM]" takes 1 to 2 arguments, and "NODE ..." 1 or more. */
static void arguments_count(const struct command *command, unsigned *min, unsigned *max)
{
    *min = *max = 0;
    for (const char *at = arguments_of(command); *at != '\0'; at += strspn(at, " ")) {
        *min += *at != '[' && *at != '.';
        *max += 1;
        if (*at == '.')
            *max = command->arguments_max == 0 ? COMMAND_WORDS_MAX : command->arguments_max;
        at += strcspn(at, " ");
    }
}

static void describe_unknown_option(const struct command *command, const char *flag,
                                    char why[OPTIONS_WHY_BYTES])
{
    const struct command_option all[] = {{"", .kind = OPTION_IS_GROUP, .group = command->options},
                                         {"", .kind = OPTION_IS_GROUP, .group = command->shared},
                                         {"help", .kind = OPTION_IS_FLAG},
                                         {0}};
    const char *closest = command_options_suggest(all, flag);
    char hint[HINT_BYTES] = "";
    if (closest != NULL) snprintf(hint, sizeof(hint), "; did you mean --%s?", closest);
    snprintf(why, OPTIONS_WHY_BYTES, "unknown option %.80s%s (see --help)", flag, hint);
}

/* Store the option at argv[*at], and advance *at if the next word is its value. */
static int option_read(const struct asked *asked, const struct command *command, void *options,
                       int *at, char why[OPTIONS_WHY_BYTES])
{
    void *field;
    const char *flag = asked->argv[*at], *equals = strchr(flag, '=');
    const char *value = equals == NULL ? NULL : equals + 1;
    const struct command_option *option =
        command_options_find(command->options, options, flag, &field);
    if (option == NULL)
        option = command_options_find(command->shared, asked->commands->cli, flag, &field);
    if (option == NULL) {
        describe_unknown_option(command, flag, why);
        return -1;
    }
    if (option->value == NULL && value != NULL) {
        snprintf(why, OPTIONS_WHY_BYTES, "%.*s does not take a value", (int)(equals - flag), flag);
        return -1;
    }
    if (option->value != NULL && value == NULL) {
        snprintf(why, OPTIONS_WHY_BYTES, "%s needs %s", flag, option->value);
        if (*at + 1 == asked->argc) return -1;
        value = asked->argv[++*at];
    }
    return command_option_set(option, flag, field, value, why);
}

/* In "backup lsit FOLDER", the argument that is too many follows a mistyped subcommand. */
static int refuse_argument(const struct asked *asked, const struct command *command,
                           const char *extra)
{
    char hint[HINT_BYTES];
    bool reads_input =
        command->summary != NULL && strstr(command->summary, "line of standard input") != NULL;
    return refuse(asked, "unexpected argument \"%.80s\": %s takes %s%s%s", extra, command->name,
                  command->arguments == NULL ? "only options" : command->arguments,
                  reads_input ? ", and reads its records from standard input" : "",
                  command_hint(asked, command->name, hint));
}

/* Sort what follows the command's name into arguments and options, then run the command. */
static int command_run(const struct asked *asked, const struct command *command, int used,
                       void *options)
{
    const struct commands *commands = asked->commands;
    char why[OPTIONS_WHY_BYTES], **argv = asked->argv;
    unsigned count = 0, min, max;
    bool options_ended = false;
    arguments_count(command, &min, &max);
    command_options_init(command->options, options);
    command_options_init(command->shared, commands->cli);
    for (int i = used + 1; i < asked->argc; i++) {
        if (!options_ended && strcmp(argv[i], "--") == 0) {
            options_ended = true;
        } else if (!options_ended && asks_help(argv[i])) {
            return command_usage(commands, command);
        } else if (options_ended || !is_option(argv[i])) {
            if (count == max) return refuse_argument(asked, command, argv[i]);
            commands->words[count++] = argv[i];
        } else if (option_read(asked, command, options, &i, why) != 0) {
            bool is_text = count < min && strstr(command->arguments, "TEXT") != NULL;
            return refuse(asked, "%s%s", why,
                          is_text ? "; to send it as text, put `--` before it" : "");
        }
    }
    if (count < min) return refuse(asked, "%s needs %s", command->name, command->arguments);
    if (commands->options != NULL) *commands->options = options;
    return command->run(commands->cli);
}

/* The words name no command; they may name a group. The list of commands is printed unless there
 * is a suggestion or --json. The error comes last, because the list is longer than a terminal. */
static int none_matches(const struct asked *asked, bool help)
{
    int argc = asked->argc;
    char **argv = asked->argv;
    const char *group = argc > 1 && is_group(asked->commands, argv[1]) ? argv[1] : NULL;
    int next = group != NULL ? 2 : 1;
    if (next < argc ? asks_help(argv[next]) || strcmp(argv[next], "help") == 0 : help) {
        usage(asked, group, stdout);
        return EXIT_FINE;
    }
    char hint[HINT_BYTES] = "";
    if (next < argc && !is_option(argv[next])) command_hint(asked, group, hint);
    if (!asks_json(asked) && hint[0] == '\0') usage(asked, group, stderr);
    if (next >= argc) return EXIT_USAGE;
    return refuse(asked, "unknown command \"%s%s%.80s\"%s", group != NULL ? group : "",
                  group != NULL ? " " : "", argv[next],
                  is_option(argv[next]) ? ": options come after the command" : hint);
}

static int run(struct asked asked)
{
    const struct commands *commands = asked.commands;
    const char *first = asked.argc > 1 ? asked.argv[1] : "";
    bool help = strcmp(first, "help") == 0;
    if (strcmp(first, "version") == 0 || strcmp(first, "--version") == 0) {
        printf("%s %s\n", commands->program, parley_version);
        return EXIT_FINE;
    }
    if (help && asked.argc == 3 && strcmp(asked.argv[2], "--all") == 0)
        return usage_of_all(commands);
    if (help) asked = (struct asked){commands, asked.argc - 1, asked.argv + 1, asked.page};
    const struct command *command,
        *best = NULL; /* The longest match: "backup list", not "backup". */
    int used = 0;
    for (size_t i = 0; (command = command_at(commands, i)) != NULL; i++) {
        int words = name_match(command->name, asked.argc, asked.argv);
        if (words <= used) continue;
        best = command;
        used = words;
    }
    if (best == NULL) return none_matches(&asked, help);
    if (help) return command_usage(commands, best);
    void *options = mem_zero(best->options_bytes + 1);
    int rv = command_run(&asked, best, used, options);
    free(options);
    return rv;
}

/* A full disk, or a reader that is gone, shows when the last bytes are written. */
int commands_run_with_page(const struct commands *commands, const struct front_page *page, int argc,
                           char **argv)
{
    const struct asked asked = {commands, argc, argv, page};
    char text[128];
    int rv = run(asked);
    errno = 0;
    if (fflush(stdout) == 0 && ferror(stdout) == 0) return rv;
    int error = errno;
    if (rv == EXIT_FINE) rv = EXIT_FAILED;
    snprintf(text, sizeof(text), "the output is incomplete: %s",
             error != 0 ? strerror(error) : "write error");
    if (error != EPIPE) commands_fail(commands->program, asks_json(&asked), rv, text);
    return rv;
}

int commands_run(const struct commands *commands, int argc, char **argv)
{
    return commands_run_with_page(commands, NULL, argc, argv);
}
