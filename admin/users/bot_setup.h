/* admin/users/bot_setup.h -- what `bot add`, `hook add` and `command add` share: each creates a
 * bot and adds it to groups. */
#ifndef ADMIN_USERS_BOT_SETUP_H_
#define ADMIN_USERS_BOT_SETUP_H_

#include "admin/users/page_url.h"
#include "chatd/bots/bot.h"

enum { BOT_GROUPS_MAX = 32 };

struct bot_options {
    struct bot_groups {
        const char *names[BOT_GROUPS_MAX]; /* Ids or titles. */
        unsigned count;
    } groups;
    const char *to, *url;
};
/* The --chat row, which may be given several times. */
int bot_groups_add(void *groups, const char *value, const char **why);
#define BOT_CHAT_OPTION(help)                                                        \
    {                                                                                \
        "chat", "CHAT ...", help, OPTION_CUSTOM(bot_options, groups, bot_groups_add) \
    }

struct bot_setup {
    const char *action; /* For the audit log. */
    struct bot bot;     /* Its name comes from the first argument. */
    /* Optional: store an attribute of HOOKS_STREAM once the bot is a member. */
    void (*configure)(const struct cli *cli, const struct bot_setup *setup, struct db_txn *txn);
    const char *groups[BOT_GROUPS_MAX]; /* Their ids, set by bot_setup_begin. */
    seq_t joined;                       /* The event by which it joined the last group. */
    char secret[SECRET_KEY_BYTES + 1];  /* Signs the requests to its server. */
};

/* All of these return 0, or an exit code after its message. cli's options are struct bot_options.
 */

/* Refuse unless exactly one group is given, and a server if it is needed. */
MUST_CHECK int bot_check_options(const struct cli *cli, bool needs_server);
/* Check the name, connect, and find the groups. */
MUST_CHECK int bot_setup_begin(struct cli *cli, struct bot_setup *setup);
/* Read the keys of HOOKS_STREAM with this prefix. *full tells whether there are max already. */
MUST_CHECK int bot_count_hooks(struct task *task, struct slice prefix, unsigned max,
                               struct slice *rows, bool *full);
/* Create the bot, add it to the groups and configure it. */
MUST_CHECK int bot_setup_finish(struct cli *cli, struct bot_setup *setup);

#endif /* ADMIN_USERS_BOT_SETUP_H_ */
