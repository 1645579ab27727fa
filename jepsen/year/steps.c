/* jepsen/year/steps.c -- see steps.h. Each step follows the manual in admin/docs/, and checks that
 * the result is as described there. A command is retried only where the manual says to retry it. */
#include "jepsen/year/steps.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/year/people.h"

enum {
    EXIT_REMOVED = 2,  /* logd's exit code after its node is removed. */
    STORE_MACHINE = 5, /* The machine that hosts the bucket. Its address never changes. */
    LIST_BYTES = SITE_MACHINES * 80,
    UNTIL_S = 120, /* Timeout for background work, such as leader rebalancing. */
};

#define ERASED_CHAT "d/yan/zoe"
#define LATE_CHAT "d/wim/yan" /* The user "wim" is erased after the last backup. */
/* This chat's retention policy keeps only the last few of its 40 messages. */
#define SHORT_CHAT "d/xia/yan"

/* ---- shared helpers ---- */

/* Repeat a command until it succeeds. */
static void until(struct site *site, const char *command)
{
    site_do(site,
            "until said=$(%s 2>&1); do ((SECONDS < %d * PATIENCE)) || { echo \"$said\"; exit 1; }; "
            "sleep 0.2; "
            "done",
            command, UNTIL_S);
}

/* Rerun a command that timed out on a busy machine, as the manual advises. */
#define AGAIN_IF_BUSY(command) \
    "until " command "; do code=$?; ((code == 10 && --PATIENCE > 0)) || exit $code; done"

/* Return the comma-separated client addresses of the running nodes. */
static const char *nodes_list(const struct site *site, char out[LIST_BYTES])
{
    size_t len = 0;
    out[0] = '\0';
    for (unsigned machine = 1; machine <= SITE_MACHINES; machine++) {
        struct env_address at = site_address(site, machine, LOGD);
        if (site_is_running(site, machine, LOGD))
            len += (size_t)snprintf(out + len, LIST_BYTES - len, "%s%s:%u", len == 0 ? "" : ",",
                                    at.host, at.port);
    }
    return out;
}

/* Update the `nodes` setting in all configuration files. */
static void nodes_setting_update(struct site *site)
{
    char list[LIST_BYTES];
    site_do(site, "sed -i 's/^nodes = .*/nodes = %s/' machine-*/*.ini", nodes_list(site, list));
}

static void start_each(struct site *site, unsigned first, unsigned last, enum daemon daemon)
{
    for (unsigned machine = first; machine <= last; machine++)
        site_start(site, machine, daemon);
}

static void fronts_stop(struct site *site)
{
    for (unsigned machine = 1; machine <= STEP_FRONTS; machine++)
        site_stop(site, machine, CHATD, SIGTERM);
}

void step_fronts(const struct site *site, struct env_address fronts[STEP_FRONTS])
{
    for (unsigned i = 0; i < STEP_FRONTS; i++)
        fronts[i] = site_address(site, i + 1, CHATD);
}

/* Restart a machine's daemons as a package upgrade does, after `parley upgrade-check` passes. */
static void restart(struct site *site, unsigned machine)
{
    until(site, "parley upgrade-check");
    for (enum daemon daemon = LOGD; daemon <= CHATD; daemon++) {
        site_stop(site, machine, daemon, SIGTERM);
        site_start(site, machine, daemon);
    }
}

/* ---- installation ---- */

/* Install the output of `parley setup` on machines 1 to 3. Replace system paths with each machine's
 * directory, and make each machine listen on its own address to avoid collisions on loopback.
 * The clients speak plain HTTP, as a load balancer would. */
static void set_up(struct site *site)
{
    site_do(site, "parley setup %s %s %s", site_host(site, 1), site_host(site, 2),
            site_host(site, 3));
    for (unsigned machine = 1; machine <= STEP_FRONTS; machine++)
        site_do(
            site,
            "m=machine-%u; cp -r parley-setup/%u $m; "
            "sed -i -E \"/^(web|index|tls-cert)/d; s,/etc/parley,$m,; s,/var/lib/parley,$m/data,; "
            "/^(listen|ops)/s/= .*:/= %s:/\" $m/*.ini; "
            "printf '%%s\\n' 'key = HS256::secret' 'proxy = 10.0.0.0/8' "
            "\"index = $PWD/$m/search\" >>$m/chatd.ini",
            machine, machine, site_host(site, machine));
}

void step_install(const struct scene *scene)
{
    struct site *site = scene->site;
    char list[LIST_BYTES];
    site_do(site,
            "for file in secret backup.key; do head -c 32 /dev/urandom | base64 >$file; done");
    set_up(site);
    if (scene->earlier) { /* A later step turns these settings on. */
        site_do(site,
                "sed -i -E -e 's/^(cluster-|data-key|index)/# &/' -e '$a cluster-tls = off' "
                "machine-*/*.ini");
        for (unsigned machine = 1; machine <= STEP_FRONTS; machine++)
            site_install(site, machine, BUILD_EARLIER);
    }
    start_each(site, 1, 3, LOGD);
    site_do(site, "%sparley cluster init --nodes %s", scene->earlier ? "\"$EARLIER\"/" : "",
            nodes_list(site, list));
    start_each(site, 1, STEP_FRONTS, CHATD);
}

static void users_create(const struct scene *scene)
{
    user_send_messages(scene->site, scene->load, "zoe", ERASED_CHAT, 3);
    user_send_messages(scene->site, scene->load, "yan", ERASED_CHAT, 3);
    user_send_messages(scene->site, scene->load, "wim", LATE_CHAT, 3);
    user_send_messages(scene->site, scene->load, "yan", LATE_CHAT, 3);
    user_send_messages(scene->site, scene->load, "xia", SHORT_CHAT, 40);
}

/* ---- upgrades and certificates ---- */

static void build_change(struct site *site, unsigned first, unsigned last, enum build build)
{
    for (unsigned machine = first; machine <= last; machine++) {
        site_install(site, machine, build);
        restart(site, machine);
    }
}

static void upgrade_two(const struct scene *scene)
{
    build_change(scene->site, 1, 2, BUILD_THIS);
}

static void roll_back(const struct scene *scene)
{
    build_change(scene->site, 1, 2, BUILD_EARLIER);
}

static void upgrade_all(const struct scene *scene)
{
    build_change(scene->site, 1, 3, BUILD_THIS);
    until(scene->site, "parley status");
    site_do(scene->site, AGAIN_IF_BUSY("parley cluster upgrade"));
}

static void encrypt_all(const struct scene *scene)
{
    struct site *site = scene->site;
    site_do(site,
            "sed -i -e 's/^# //' -e 's/^cluster-tls = off/cluster-tls = accept/' machine-*/*.ini");
    build_change(site, 1, 3, BUILD_THIS);
    site_do(site, "sed -i '/^cluster-tls/d' machine-*/*.ini");
    build_change(site, 1, 3, BUILD_THIS);
}

static void node_certify(struct site *site, unsigned machine)
{
    site_do(site,
            "n=%u; parley cert new node$n --role node --node $n --dir parley-setup; "
            "mv parley-setup/node$n.pem machine-$n",
            machine);
}

static void certificates_renew(const struct scene *scene)
{
    char command[128];
    for (unsigned machine = 1; machine <= 3; machine++) {
        node_certify(scene->site, machine);
        site_reload(scene->site, machine, LOGD);
        snprintf(command, sizeof(command), "grep 'configuration reloaded' machine-%u/logd.log",
                 machine);
        until(scene->site, command);
    }
}

/* Give machines 1 to 3 a zone each. Machines 4 and 5 later copy the zones of machines 1 and 2.
 * Restart only node 3 here. Later steps restart nodes 1 and 2 before their zones matter. */
static void zones_name(const struct scene *scene)
{
    site_do(scene->site, "for n in 1 2 3; do echo \"zone = rack$n\" >>machine-$n/logd.ini; done");
    restart(scene->site, 3);
}

/* ---- adding and removing machines ---- */

static void nodes_add(struct site *site, unsigned one, unsigned other)
{
    struct env_address a = site_address(site, one, LOGD), b = site_address(site, other, LOGD);
    until(site, "parley status");
    site_start(site, one, LOGD);
    site_start(site, other, LOGD);
    site_do(site, AGAIN_IF_BUSY("parley cluster add %s:%u %s:%u"), a.host, a.port, b.host, b.port);
    nodes_setting_update(site);
}

static void nodes_remove(struct site *site, unsigned one, unsigned other)
{
    until(site, "parley status");
    site_do(site, AGAIN_IF_BUSY("parley cluster remove %u %u"), one, other);
    site_expect_exit(site, one, LOGD, EXIT_REMOVED);
    site_expect_exit(site, other, LOGD, EXIT_REMOVED);
    site_do(site, "rm -r machine-%u/data machine-%u/data", one, other);
    nodes_setting_update(site);
}

static void three_to_one(const struct scene *scene)
{
    nodes_remove(scene->site, 1, 2);
}

static void one_to_three(const struct scene *scene)
{
    node_certify(scene->site, 1); /* Their removal has revoked the old certificates. */
    node_certify(scene->site, 2);
    nodes_add(scene->site, 1, 2);
}

static void three_to_five(const struct scene *scene)
{
    struct site *site = scene->site;
    for (unsigned machine = 4; machine <= 5; machine++) {
        unsigned like = machine - 3;
        site_do(site,
                "n=%u like=%u; mkdir -p machine-$n; cp machine-$like/ca.pem machine-$n; "
                "sed -E \"s/(node = |node|machine-)$like/\\1$n/g; s/= %s:/= %s:/\" "
                "machine-$like/logd.ini >machine-$n/logd.ini; "
                "parley data-key add machine-$n/data.key",
                machine, like, site_host(site, like), site_host(site, machine));
        node_certify(site, machine);
    }
    nodes_add(site, 4, 5);
}

static void three_replicas(const struct scene *scene)
{
    until(scene->site, "parley status");
    site_do(scene->site, AGAIN_IF_BUSY("parley cluster replicas 3"));
    site_expect_output(scene->site, "each partition has 3 replicas");
    site_expect_output(scene->site, "tolerates the failure of any one zone");
}

/* Drain and stop a node, and check that all partitions remain fully replicated. */
static void drain(const struct scene *scene)
{
    struct site *site = scene->site;
    until(site, "parley status");
    site_do(site, AGAIN_IF_BUSY("parley cluster drain 1"));
    site_stop(site, 1, LOGD, SIGTERM);
    until(site, "parley status");
}

static void undrain(const struct scene *scene)
{
    struct site *site = scene->site;
    site_start(site, 1, LOGD);
    until(site, "parley status");
    site_do(site, AGAIN_IF_BUSY("parley cluster undrain 1"));
    until(site, "parley status");
    site_do(site, AGAIN_IF_BUSY("parley cluster balance"));
}

static void five_to_three(const struct scene *scene)
{
    nodes_remove(scene->site, 4, 5);
}

/* ---- address changes and disk loss ---- */

static void machines_move(const struct scene *scene, unsigned first, unsigned last)
{
    struct site *site = scene->site;
    char before[80], list[LIST_BYTES];
    for (unsigned machine = first; machine <= last; machine++) {
        snprintf(before, sizeof(before), "%s", site_host(site, machine));
        site_move(site, machine);
        site_do(site, "sed -i -E 's/([ ,])%s:/\\1%s:/' machine-*/*.ini", before,
                site_host(site, machine));
    }
    start_each(site, first, last, LOGD);
    start_each(site, first, last, CHATD);
    step_fronts(site, scene->load->fronts);
    site_do(site, AGAIN_IF_BUSY("parley cluster move --nodes %s"), nodes_list(site, list));
}

static void move_one(const struct scene *scene)
{
    until(scene->site, "parley status");
    machines_move(scene, 2, 2);
}

static void move_all(const struct scene *scene)
{
    fronts_stop(scene->site);
    machines_move(scene, 1, 3);
}

/* Wipe and replace node 3, the only node that still has its original data directory. */
static void disk_lost(const struct scene *scene)
{
    struct site *site = scene->site;
    until(site, "parley status");
    site_stop(site, 3, LOGD, SIGKILL);
    site_do(site, "rm -r machine-3/data");
    site_start(site, 3, LOGD);
    site_do(site, AGAIN_IF_BUSY("parley cluster replace 3"));
}

/* ---- user data ---- */

static void top(const struct scene *scene)
{
    site_do(scene->site,
            "parley top | tee top.txt; awk '$1 + 0 > 0 { writes += $2 } END { exit writes == 0 }' "
            "top.txt");
}

static void export_chat(const struct scene *scene)
{
    struct site *site = scene->site;
    uint64_t before = waits_count(scene->waits, 0);
    site_do(site, "parley chat export %s export", room_chat(scene->rooms, 0));
    const char *said = site_do(site, "grep -c '\"k\":\"msg\"' export/chat-1/events.jsonl");
    if (strtoull(said, NULL, 10) < before)
        site_fail(site,
                  "the export is missing some of the %llu messages that were acknowledged before "
                  "it began",
                  (unsigned long long)before);
}

/* Check that the erased user's messages are gone, and that those of the user "yan" remain. */
static void erasure_check(struct site *site, const char *chat, const char *gone)
{
    site_do(site, "parley chat tail %s", chat);
    site_expect_output(site, "yan says 1.");
    site_expect_no_output(site, gone);
}

static void erase_user(const struct scene *scene)
{
    struct site *site = scene->site;
    site_do(site, "parley user export zoe zoe-data; cat zoe-data/chat-*/events.jsonl");
    site_expect_output(site, "zoe says 3.");
    site_expect_no_output(site, "yan says");
    site_do(site, "parley user erase --yes zoe");
    erasure_check(site, ERASED_CHAT, "zoe says");
}

static void retention_check(struct site *site)
{
    site_do(site, "parley chat tail " SHORT_CHAT " --limit 100");
    site_expect_output(site, "xia says 40.");
    site_expect_no_output(site, "xia says 1.");
}

/* Set retention policies. The organization's policy must not trim the workload's chats, which are
 * read at the end. */
static void retention(const struct scene *scene)
{
    struct site *site = scene->site;
    site_do(site,
            "parley org retention --days 365; parley retention " SHORT_CHAT " --bytes 1000 --yes");
    until(site, "parley retention " SHORT_CHAT " | grep -v 'records 1 to'");
    retention_check(site);
}

/* ---- backups ---- */

/* Run a backup or restore command, such as `parley backup verify`, on the backup directory or
 * bucket. `words` is the subcommand, and `more` holds extra options. */
static void with_backups(const struct scene *scene, const char *words, const char *more)
{
    struct env_address at = site_address(scene->site, STORE_MACHINE, MINIO);
    if (!scene->bucket)
        site_do(scene->site, "parley %s backups --key backup.key %s", words, more);
    else
        site_do(scene->site,
                "parley %s s3://backups/parley --key backup.key --s3-endpoint http://%s:%u "
                "--s3-login backup.login %s",
                words, at.host, at.port, more);
}

static void backup(const struct scene *scene)
{
    with_backups(scene, "backup", "");
    with_backups(scene, "backup verify", "");
}

static void bucket_make(struct site *site)
{
    struct env_address at = site_address(site, STORE_MACHINE, MINIO);
    char command[160];
    site_do(site,
            "m=machine-%u word=$(head -c 16 /dev/urandom | od -An -tx1 | tr -d ' '); "
            "mkdir -p $m/s3/backups; echo parley:$word >backup.login; "
            "echo export MINIO_ROOT_USER=parley MINIO_ROOT_PASSWORD=$word >$m/minio.env",
            STORE_MACHINE);
    site_start(site, STORE_MACHINE, MINIO);
    snprintf(command, sizeof(command), "curl -sSf --noproxy '*' http://%s:%u/minio/health/cluster",
             at.host, at.port);
    until(site, command);
}

static void backup_first(const struct scene *scene)
{
    if (scene->bucket) bucket_make(scene->site);
    backup(scene);
}

/* Destroy the cluster and restore it onto new machines. The front-ends stop first, so that the last
 * backup has every acknowledged write. One user is erased after that backup, to check that `parley
 * backup revocations` keeps the user erased after the restore. */
static void restore(const struct scene *scene)
{
    struct site *site = scene->site;
    char list[LIST_BYTES], nodes[LIST_BYTES + 8];
    fronts_stop(site);
    backup(scene);
    site_do(site, "parley user erase --yes wim");
    with_backups(scene, "backup revocations", "");
    for (unsigned machine = 1; machine <= 3; machine++) {
        site_stop(site, machine, LOGD, SIGKILL);
        site_move(site, machine);
    }
    site_do(site, "rm -r machine-[123]/data; mkdir lost; mv machine-[123] parley-setup lost");
    set_up(site);
    start_each(site, 1, 3, LOGD);
    snprintf(nodes, sizeof(nodes), "--nodes %s", nodes_list(site, list));
    with_backups(scene, "restore", nodes);
    site_do(site, "parley restore confirm all %s", nodes);
    start_each(site, 1, STEP_FRONTS, CHATD);
    step_fronts(site, scene->load->fronts);
    erasure_check(site, ERASED_CHAT, "zoe says");
    erasure_check(site, LATE_CHAT, "wim says");
    retention_check(site);
}

static void audit(const struct scene *scene)
{
    static const char *const ACTIONS[] = {"cluster.add", "cluster.remove", "cluster.move",
                                          "cluster.replace", "user.erase"};
    until(scene->site, "parley status");
    site_do(scene->site, "parley audit --json");
    for (size_t i = 0; i < ARRAY_COUNT(ACTIONS); i++)
        site_expect_output(scene->site, ACTIONS[i]);
}

const struct step STEPS[] = {
    {"create users", users_create, 0},
    {"upgrade two of three", upgrade_two, STEP_EARLIER},
    {"roll them back", roll_back, STEP_EARLIER},
    {"upgrade all", upgrade_all, STEP_EARLIER},
    {"enable TLS in two rounds", encrypt_all, STEP_EARLIER},
    {"renew certificates", certificates_renew, 0},
    {"set zones, restart a node", zones_name, 0},
    {"full backup", backup_first, 0},
    {"3 nodes to 1", three_to_one, 0},
    {"1 node to 3", one_to_three, 0},
    {"3 nodes to 5", three_to_five, 0},
    {"3 replicas on 5 nodes", three_replicas, 0},
    {"top", top, 0},
    {"drain and stop a node", drain, 0},
    {"incremental backup", backup, 0},
    {"undrain it, rebalance", undrain, 0},
    {"5 nodes to 3", five_to_three, 0},
    {"export a chat", export_chat, 0},
    {"erase a user", erase_user, 0},
    {"retention", retention, 0},
    {"change one node's address", move_one, 0},
    {"replace a lost disk", disk_lost, 0},
    {"change all addresses", move_all, STEP_OUTAGE},
    {"restore on new machines", restore, STEP_OUTAGE | STEP_NEW_CLUSTER},
    {"read the audit log", audit, 0},
};
const size_t STEPS_COUNT = ARRAY_COUNT(STEPS);
