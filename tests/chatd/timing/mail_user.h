/* tests/chatd/timing/mail_user.h -- creates users who can receive email. */
#ifndef TESTS_CHATD_TIMING_MAIL_USER_H_
#define TESTS_CHATD_TIMING_MAIL_USER_H_

#include <criterion/criterion.h>

#include "tests/chatd/lib/receiver.h"
#include "tests/chatd/timing/scene.h"

/* Create NAME@example.org through front-end 1, which must send its emails to `mailbox`. */
static inline void join_with_confirmed_address(struct receiver *mailbox, const char *name,
                                               const char *invite_options)
{
    char body[256], cookie[sizeof(response.cookie)], *code = invite(&response, invite_options);
    snprintf(body, sizeof(body), ",\"login\":\"%s@example.org\",\"password\":\"correct horse\"",
             name);
    cr_assert_eq(join(&response, code, name, body), 200);
    free(code);
    memcpy(cookie, response.cookie, sizeof(cookie));
    code = strstr(receiver_take_email(mailbox, 60 * 1000), "#confirm=");
    cr_assert_not_null(code);
    code += strlen("#confirm=");
    snprintf(body, sizeof(body), "{\"code\":\"%.*s\"}", (int)strcspn(code, "\r"), code);
    cr_assert_eq(post_as(&response, cookie, 1, "confirm", body), 200);
}

#endif /* TESTS_CHATD_TIMING_MAIL_USER_H_ */
