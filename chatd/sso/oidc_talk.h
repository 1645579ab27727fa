/* chatd/sso/oidc_talk.h -- asking an identity provider: what it says of itself, its keys, and
 * what it signed.
 *
 * All is asked when it is needed, and kept: workers share it. Keys are asked anew when a token
 * names one that is not known.
 * Thread: those that may wait, several at once. A talk takes FETCH_MS at most, and as long when
 *         another one asks what it needs, too.
 * Errors: an end that is not OIDC_IN, and a line for the log in why. */
#ifndef CHATD_SSO_OIDC_TALK_H_
#define CHATD_SSO_OIDC_TALK_H_

#include "chatd/net/fetch.h"
#include "chatd/sso/oidc.h"

struct oidc_talk {
    struct oidc *oidc;
    const struct front_oidc *settings;
    int64_t now_ms;
    json_t *known; /* What the provider says of itself. */
    struct fetch *fetch;
    char *why; /* OIDC_WHY_BYTES. */
};

/* Begin, and have known; talk_end is due in any case. why: borrowed until then. */
enum oidc_end talk_begin(struct oidc_talk *talk, struct oidc *oidc, int64_t now_ms, char *why);
void talk_end(struct oidc_talk *talk);

/* It ends so, for this reason; returns end. */
enum oidc_end talk_fail(struct oidc_talk *talk, enum oidc_end end, const char *format, ...)
    PRINTF_LIKE(3, 4);
/* Ask for a JSON object, which the caller decrefs. *status: the answer's; NULL: only 200 is good.
 */
enum oidc_end talk_ask(struct oidc_talk *talk, const struct fetch_request *request, int *status,
                       json_t **out);
/* The same for a userinfo response, which is a JSON object or a JWT that the provider signed. */
enum oidc_end talk_ask_claims(struct oidc_talk *talk, const struct fetch_request *request,
                              json_t **out);
/* The claims of a token, which the caller decrefs, if the provider signed it. */
enum oidc_end talk_verify(struct oidc_talk *talk, struct slice token, json_t **out);

#endif /* CHATD_SSO_OIDC_TALK_H_ */
