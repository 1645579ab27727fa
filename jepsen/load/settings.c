/* jepsen/load/settings.c -- workload settings: a chat's title is changed on several devices at
 * once, each change for the version that it was decided upon: no update is lost. */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/host.h"
#include "jepsen/load/visitor.h"
#include "jepsen/load/workload.h"

enum {
    CHATS = 2,
    DEVICES = 3,
    EVERY_MS = 250,
    BLIND = 8 /* One of so many sets looks at nothing. */
};

struct settings {
    struct host *hosts[CHATS];
    struct crowd *crowd;
};

static uint64_t version_of(json_t *tree)
{
    return (uint64_t)json_integer_value(json_object_get(tree, "ver"));
}

static void told(struct visitor *v, json_t *ok)
{
    const char *title = json_string_value(json_object_get(ok, "title"));
    v->op.setting.version = v->known = version_of(ok);
    /* Titles of ours are "t" and a number; the one that the chat was made with is none. */
    if (v->op.f == OP_GET && title != NULL && title[0] == 't')
        v->op.setting.value = (uint32_t)strtoul(title + 1, NULL, 10);
    load_op_done(v->load, &v->op, OP_OK, WHY_NONE);
}

static void refused(struct visitor *v, json_t *err)
{
    if (json_object_get(err, "ver") != NULL) v->op.setting.version = version_of(err);
    v->known = 0; /* Looks again. */
}

static void turn(struct visitor *v)
{
    bool blind = splitmix_below(&v->chance, BLIND) == 0;
    bool set = blind || (v->known != 0 && splitmix_below(&v->chance, 2) == 0);
    v->op = visitor_op(v, set ? OP_SET : OP_GET);
    v->op.setting = (struct op_setting){.key = history_word(v->load->history, "title"),
                                        .if_version = blind || !set ? UNSAID : v->known,
                                        .version = UNSAID};
    if (!set) {
        visitor_ask(v, "chat.get", "\"c\":\"%s\"", v->chat);
        return;
    }
    v->op.setting.value = load_writer(v->load); /* A number that no other set has. */
    if (blind)
        visitor_ask(v, "chat.set", "\"c\":\"%s\",\"title\":\"t%u\"", v->chat, v->op.setting.value);
    else
        visitor_ask(v, "chat.set", "\"c\":\"%s\",\"title\":\"t%u\",\"if_ver\":%llu", v->chat,
                    v->op.setting.value, (unsigned long long)v->known);
    v->known = 0;
}

static void *settings_begin(struct load *load, struct rooms *rooms)
{
    struct settings *settings = mem_zero(sizeof(*settings));
    (void)rooms;
    settings->crowd = crowd_make(CHATS * DEVICES);
    for (unsigned i = 0; i < CHATS; i++) {
        char name[16], users[LOAD_NAME_BYTES];
        snprintf(name, sizeof(name), "set%u", i);
        snprintf(users, sizeof(users), "[\"%s-guest\"]", load->tag); /* A group has two at least. */
        settings->hosts[i] = host_open(load, name, users, false);
    }
    for (unsigned i = 0; i < settings->crowd->count; i++) {
        const struct host *host = settings->hosts[i / DEVICES];
        char device[16];
        snprintf(device, sizeof(device), "set%u", i % DEVICES);
        settings->crowd->all[i] = (struct visitor){
            .chat = host_chat(host), .turn = turn, .told = told, .refused = refused};
        visitor_come(&settings->crowd->all[i], load, host_user(host), device, EVERY_MS);
    }
    return settings;
}

static void settings_stop(void *work)
{
    crowd_stop(((struct settings *)work)->crowd);
}

static bool settings_settled(void *work)
{
    struct settings *settings = work;
    return crowd_settled(settings->crowd) && hosts_have_read(settings->hosts, CHATS);
}

static void settings_end(void *work)
{
    struct settings *settings = work;
    crowd_end(settings->crowd);
    for (unsigned i = 0; i < CHATS; i++)
        host_close(settings->hosts[i]);
    free(settings);
}

const struct workload WORKLOAD_SETTINGS = {
    .name = "settings",
    .help = "several devices change a chat's title with compare-and-set",
    .begin = settings_begin,
    .stop = settings_stop,
    .settled = settings_settled,
    .end = settings_end,
};
