/* admin/ldap/settings.c -- see settings.h. */
#include "admin/ldap/settings.h"

static void free_config(void *config)
{
    front_config_free(config);
}

int ldap_command_begin(struct cli *cli, const char *path, bool dry_run,
                       const struct ldap_settings **settings)
{
    int rv = dry_run ? cli_connect(cli) : cli_connect_to_change(cli);
    if (rv != 0) return rv;
    struct front_config *config = task_alloc_with(cli->link->task, sizeof(*config), free_config);
    *settings = &config->ldap;
    rv = doctor_settings_read(path, path[0] != '\0' ? "" : cli->dir, false, config);
    if (rv == 0 && config->ldap.urls_count == 0)
        return cli_fail(EXIT_USAGE, "the front-end's settings have no ldap-url");
    return rv;
}
