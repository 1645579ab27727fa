/* chatd/accounts/ways.c -- POST /v1/ways: how one may sign in here, for the page to show. */
#include "chatd/accounts/signin.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

void signin_ways(struct worker *worker, struct request *request, const struct asked *asked)
{
    static const struct field FIELDS[] = {{0}};
    const struct front_config *config = worker->front->config;
    const struct {
        const char *name;
        bool set_up;
    } ways[] = {{"oidc", config->oidc.issuer != NULL}, /* In this order they are shown. */
                {"password", true},
                {"forgot", config->mail.server != NULL},
                {"passkey", true}};
    struct buf ok = {0};
    struct form form;
    struct args args;
    if (!form_open(&form, worker, request, asked, "ways", FIELDS, &args)) return;
    out_object(&ok);
    out_key(&ok, "ways");
    out_array(&ok);
    for (size_t i = 0; i < ARRAY_COUNT(ways); i++) {
        if (!ways[i].set_up) continue;
        out_object(&ok);
        out_key_string(&ok, "way", slice_str(ways[i].name));
        out_object_end(&ok);
    }
    out_array_end(&ok);
    out_object_end(&ok);
    form_ok(&form, &ok);
}
