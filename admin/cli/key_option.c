/* admin/cli/key_option.c -- see key_option.h. */
#include "admin/cli/key_option.h"

#include <unistd.h>

#include "admin/cli/machine.h"
#include "raft/program/data_key_file.h"

static int add_path(void *arg, const char *value, const char **why)
{
    struct key_options *options = arg;
    *why = value[0] == '\0' ? "expected the path of a key file" : "give at most 16 key files";
    if (value[0] == '\0' || options->count == DATA_KEYS_MAX) return -1;
    options->paths[options->count++] = value;
    return 0;
}

const struct command_option KEY_OPTIONS[] = {
    {"data-key", "FILE",
     "Decrypt the data with the keys in FILE; may be repeated (default: " KEY_FILE_DEFAULT
     ", if it exists)",
     .set = add_path},
    {0},
};

static int merge(struct data_keys *all, const struct data_keys *one)
{
    size_t len = strlen(all->path);
    /* Only messages show this list, so it may be cut short. */
    CHECK(snprintf(all->path + len, sizeof(all->path) - len, "%s%s", len == 0 ? "" : " or ",
                   one->path) >= 0);
    if (all->current == KEY_ID_PLAIN) all->current = one->current;
    for (const struct data_key *key = one->keys; key < one->keys + one->count; key++) {
        if (data_keys_find(all, key->id) != NULL) continue;
        if (all->count == DATA_KEYS_MAX)
            return cli_fail(EXIT_USAGE, "the key files have more than %d keys; remove unused ones",
                            DATA_KEYS_MAX);
        all->keys[all->count++] = *key;
    }
    return 0;
}

int key_options_read(const struct key_options *options, struct data_keys *out)
{
    char path[CLI_PATH_BYTES];
    const struct key_options own = {
        {machine_has("data.key") ? machine_path("data.key", path) : KEY_FILE_DEFAULT}, 1};
    int rv = 0;
    if (options->count == 0 && access(own.paths[0], R_OK) == 0) options = &own;
    *out = (struct data_keys){0};
    for (unsigned i = 0; i < options->count && rv == 0; i++) {
        char why[2 * CLI_PATH_BYTES];
        struct data_keys one;
        rv = data_key_file_read(options->paths[i], &one, why, sizeof(why)) != 0
                 ? cli_fail(EXIT_USAGE, "%s", why)
                 : merge(out, &one);
    }
    return rv;
}
