/* chatd/accounts/op_passkey.h -- what me.passkey.new shares with POST /v1/factor/passkey. */
#ifndef CHATD_ACCOUNTS_OP_PASSKEY_H_
#define CHATD_ACCOUNTS_OP_PASSKEY_H_

#include "chatd/accounts/passkey.h"
#include "chatd/accounts/reauth.h"

#define NEW_PASSKEY_FIELDS                                                              \
    REQUIRED("name", STRING, "a label for the passkey", .max = PASSKEY_NAME_BYTES_MAX), \
        REQUIRED("client", STRING, "`clientDataJSON`, in base64url",                    \
                 .max = PASSKEY_FIELD_BYTES_MAX),                                       \
        REQUIRED("data", STRING, "`getAuthenticatorData()`, in base64url",              \
                 .max = PASSKEY_FIELD_BYTES_MAX),                                       \
        OLD_PASSWORD_FIELD

/* Add the passkey in the request's NEW_PASSKEY_FIELDS to the requesting user's account. */
MUST_CHECK int op_me_passkey_new(struct rpc *rpc);

#endif /* CHATD_ACCOUNTS_OP_PASSKEY_H_ */
