/* chatd/sso/oidc_session.h -- who came by which session of the identity provider: some tell
 * that one has ended, and not whose it was.
 *
 * Each log-in is a record of one stream, with the session's mark as its tag; retention removes it
 * when nobody can be signed in by it any more.
 * Thread: the loop's of the client. */
#ifndef CHATD_SSO_OIDC_SESSION_H_
#define CHATD_SSO_OIDC_SESSION_H_

#include "chatd/db/chat_codec.h"
#include "chatd/proto/secret.h"
#include "raft/client/client.h"

/* user came by the session of this mark, and stays for days at most: best effort. All copied. */
void oidc_session_note(struct client *client, const char *mark, struct slice user, uint64_t days);

struct oidc_session {
    /* 0: user (borrowed until return) came by it. ERR_NOT_FOUND: nobody did. */
    void (*done)(struct oidc_session *session, int err, struct slice user);
    struct client *client; /* Private, as the rest. */
    struct client_query query;
};
/* mark: borrowed until done, which is set. */
void oidc_session_find(struct oidc_session *session, struct client *client, const char *mark);

#endif /* CHATD_SSO_OIDC_SESSION_H_ */
