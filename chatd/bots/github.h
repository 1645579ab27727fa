/* chatd/bots/github.h -- turns the requests of a GitHub webhook into messages.
 *
 * Strangers write the titles, commit messages and branch names. Such text appears only as the label
 * of a link to GitHub, or as code, where it cannot add markup, links or mentions.
 * Borrows: every argument until return. Thread: any; no state. Tests: webhook_test, slack_fuzz. */
#ifndef CHATD_BOTS_GITHUB_H_
#define CHATD_BOTS_GITHUB_H_

#include "log/base/codec.h"

/* Whether `header`, the value of X-Hub-Signature-256, is the signature of `body`. */
bool github_signed(struct slice secret, struct slice body, struct slice header);

/* Append the Markdown for a request. `event` is its X-GitHub-Event, and `type` its Content-Type.
 * Returns ERR_NOT_FOUND for an event that is not shown, and ERR_CORRUPT for a malformed request. */
MUST_CHECK int github_read(struct slice event, struct slice body, struct slice type,
                           struct buf *out);

#endif /* CHATD_BOTS_GITHUB_H_ */
