/* chatd/files/http.h -- the HTTP requests under /v1/files: uploads and downloads. */
#ifndef CHATD_FILES_HTTP_H_
#define CHATD_FILES_HTTP_H_

#include "chatd/live/http_session.h"

/* Handle a request under /v1/files. `visitor` identifies the sender, and is not used for OPTIONS.
 * `asked` and `visitor` are borrowed. */
void files_request(struct worker *worker, struct request *request, const struct asked *asked,
                   const struct http_caller *visitor);
/* Handle the upload of a Slack app (chatd/bots/apps/slack_api_files.c), if the request is one. Its
 * URL is its only credential: the id of an unfinished file that a bot has created in its chat with
 * itself. */
bool files_serve_slack_upload(struct worker *worker, struct request *request,
                              const struct asked *asked);

#endif /* CHATD_FILES_HTTP_H_ */
