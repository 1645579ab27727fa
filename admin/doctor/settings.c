/* admin/doctor/settings.c -- see settings.h. */
#include "admin/doctor/settings.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <unistd.h>

#include "admin/dev/dev.h"

static int read_arguments(int argc, char **argv, void *config)
{
    char why[OPTIONS_WHY_BYTES];
    if (front_config_read(argc, argv, config, why) == 0) return 0;
    return cli_fail(EXIT_USAGE, "chatd would not start with these settings: %s", why);
}

static int read_file(const char *path, struct front_config *config)
{
    char program[] = "chatd", flag[] = "--config", file[OPTION_TEXT_BYTES];
    snprintf(file, sizeof(file), "%s", path);
    output_note("checking the settings in %s\n", path);
    return read_arguments(3, (char *[]){program, flag, file, NULL}, config);
}

/* If running as root, switch to the user and working directory of chatd.service. Otherwise a check
 * could pass by reading a secret that the service cannot read. */
static int act_as_service(void)
{
    const struct passwd *user = getpwnam("parley");
    if (geteuid() != 0 || user == NULL) return 0;
    if (chdir("/") != 0 || initgroups(user->pw_name, user->pw_gid) != 0 ||
        setgid(user->pw_gid) != 0 || setuid(user->pw_uid) != 0)
        return cli_fail(EXIT_FAILED, "cannot switch to the user parley: %s", strerror(errno));
    output_note("running as the user parley, like the chatd service\n");
    return 0;
}

static bool is_dev_folder(const char *dir)
{
    char path[CLI_PATH_BYTES + 16];
    struct cli_cluster cluster;
    snprintf(path, sizeof(path), "%s/chatd.ini", dir);
    return cli_cluster_read(dir, &cluster) == 0 || access(path, F_OK) == 0;
}

int doctor_settings_read(const char *path, const char *dir, bool as_service,
                         struct front_config *config)
{
    char folder[CLI_PATH_BYTES];
    if (path[0] != '\0' && dir[0] != '\0')
        return cli_fail(EXIT_USAGE, "give either --config or --dir, not both");
    if (path[0] == '\0' && dir[0] == '\0' &&
        (access(SETTINGS_INSTALLED, F_OK) == 0 || errno == EACCES))
        path = SETTINGS_INSTALLED;
    if (path[0] != '\0') {
        int rv = as_service && strcmp(path, SETTINGS_INSTALLED) == 0 ? act_as_service() : 0;
        return rv != 0 ? rv : read_file(path, config);
    }
    int rv = cli_absolute(dir[0] != '\0' ? dir : "data", folder);
    if (rv != 0) return rv;
    if (!is_dev_folder(folder))
        return cli_fail(EXIT_USAGE,
                        "%s has no `parley dev` cluster%s; name the front-end's settings with "
                        "--config FILE or --dir DIR",
                        folder, dir[0] != '\0' ? "" : ", and there is no " SETTINGS_INSTALLED);
    output_note("checking the `parley dev` cluster in %s\n", folder);
    return dev_front_end_arguments(folder, read_arguments, config);
}

/* Pass --help along with --origin, so that chatd's option parser does not require any other
 * setting. */
int doctor_settings_origin(const char *origin, struct front_config *config)
{
    char program[] = "chatd", help[] = "--help", flag[OPTION_TEXT_BYTES + 16];
    char why[OPTIONS_WHY_BYTES];
    snprintf(flag, sizeof(flag), "--origin=%s", origin);
    if (front_config_read(3, (char *[]){program, help, flag, NULL}, config, why) == 0) return 0;
    return cli_fail(EXIT_USAGE, "%s", why);
}
