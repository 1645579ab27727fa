/* admin/data/s3_client.c -- see s3_client.h. */
#include "admin/data/s3_client.h"

#include "admin/cli/output.h"
#include "chatd/s3/transport.h"

static int session_send(struct s3_session *session, struct s3_request *request)
{
    const struct s3_client *client = CONTAINER_OF(session, struct s3_client, session);
    struct task *task = task_create(client->link->task->scheduler);
    int err = s3_transfer(task, client->outgoing, session, request);
    task_destroy(task);
    return err;
}

static void session_pause(struct s3_session *session, uint64_t ms, bool slow)
{
    if (slow) /* Report a slow retry, so that the command does not seem to hang. */
        output_note("parley: %s is %s; trying again\n", session->bucket->origin,
                    session->status < 0 ? "not responding" : "busy or failing");
    cli_sleep(CONTAINER_OF(session, struct s3_client, session)->link, ms);
}

/* Keep only the first failure, because later ones come from the cleanup. */
static void session_failed(struct s3_session *session)
{
    struct s3_client *client = CONTAINER_OF(session, struct s3_client, session);
    const struct s3_session last = *session;
    if (client->why[0] != '\0') return;
    client->refused =
        last.status == 403 || last.status == 405 || last.status == 409 || last.status == 412;
    if (last.status < 0)
        snprintf(client->why, sizeof(client->why), "%.200s is not responding: %s",
                 last.bucket->origin, last.message);
    else
        snprintf(client->why, sizeof(client->why), "%.200s returned %d, %s%s%.230s",
                 last.bucket->origin, last.status, last.code, last.code[0] != '\0' ? ": " : "",
                 last.message);
}

void s3_client_start(struct s3_client *client, struct cli_link *link)
{
    client->link = link;
    client->bucket.proxy = &client->proxy;
    client->outgoing = outgoing_create(link->env);
    client->session = (struct s3_session){link->env, &client->bucket, session_send, session_pause,
                                          .failed = session_failed};
}

void s3_client_close(struct s3_client *client)
{
    outgoing_destroy(client->outgoing);
    bucket_free(&client->bucket);
    outbound_proxy_free(&client->proxy);
}

int s3_list(struct s3_client *client, struct slice prefix, s3_list_cb *each, void *arg)
{
    return s3_list_keys(&client->session, prefix, S3_ALL_OBJECTS, each, arg);
}
