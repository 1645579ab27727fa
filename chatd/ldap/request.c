/* chatd/ldap/request.c -- see request.h. */
#include "chatd/ldap/request.h"

#include "chatd/ldap/groups.h"

struct pending {
    struct ldap_link link;
    struct env *env;
    struct env_timer timer;
    struct buf *people;
    int64_t now_ms;
};

/* Verify the password by binding as the user. Several result codes count as a plain rejection,
 * because servers differ in how they refuse an account that is locked or has no password. */
static void check_password(struct ldap_link *link)
{
    struct ldap_request *request = link->request;
    int code = ldap_link_bind(link, request->dn, request->value);
    request->accepted = code == LDAP_SUCCESS;
    if (code != LDAP_SUCCESS && code != LDAP_INVALID_CREDENTIALS &&
        code != LDAP_INAPPROPRIATE_AUTH && code != LDAP_CONSTRAINT_VIOLATION &&
        code != LDAP_UNWILLING_TO_PERFORM)
        (void)ldap_link_fail(link, PROBLEM_CONNECTION, "cannot verify the password", code);
}

/* Run the request against one server. This blocks, so it runs on a background thread. */
static void ask_server(void *arg)
{
    struct pending *pending = arg;
    struct ldap_link *link = &pending->link;
    if (ldap_link_open(link)) {
        struct search_state state = {.link = link,
                                     .request = link->request,
                                     .now_ms = pending->now_ms,
                                     .people = pending->people};
        if (link->request->question == ASK_PASSWORD)
            check_password(link);
        else if (ldap_people_read(&state) && link->request->question != ASK_BY_ID)
            ldap_groups_read(&state);
    }
    ldap_link_close(link);
}

static void tick(struct env_timer *timer)
{
    struct pending *pending = CONTAINER_OF(timer, struct pending, timer);
    ldap_link_tick(&pending->link);
    env_timer_start(pending->env, timer, LINK_TICK_MS);
}

const char *ldap_first_doubt(const struct ldap_request *request)
{
    for (size_t i = 0; i < DOUBTS; i++)
        if (request->doubts[i].problem != PROBLEM_NONE) return request->doubts[i].why;
    return NULL;
}

bool ldap_ask(struct task *task, struct ldap_request *request)
{
    size_t count = request->settings->urls_count, first = request->server;
    struct buf *people = task_alloc_with(task, sizeof(*people), ldap_people_free);
    CHECK(count > 0);
    for (size_t i = 0; i < count; i++) {
        struct pending pending = {.link = LDAP_LINK_OF(request),
                                  .env = task->env,
                                  .people = people,
                                  .now_ms = env_wall_ms(task->env)};
        request->server = (first + i) % count;
        request->problem = PROBLEM_NONE;
        request->ignored = (struct ldap_ignored){0};
        memset(request->doubts, 0, sizeof(request->doubts));
        env_timer_init(&pending.timer, tick);
        env_timer_start(task->env, &pending.timer, LINK_TICK_MS);
        task_offload(task, NULL, ENV_CLASS_REMOTE, ask_server, &pending);
        env_timer_stop(task->env, &pending.timer);
        if (request->problem == PROBLEM_NONE) return true;
        ldap_people_free(people);
        request->people_count = 0;
        if (request->stop != NULL && *request->stop) break;
    }
    return false;
}
