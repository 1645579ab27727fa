/* admin/dev/https.h -- the HTTPS certificate of a `parley dev` cluster. The folder DIR/https holds
 * the certificate, page.pem, and its CA, ca.pem and ca.key.
 *
 * Users configure their browsers to trust ca.pem, so it is never regenerated.
 * Errors: returns 0, or an exit code after printing an error. */
#ifndef ADMIN_DEV_HTTPS_H_
#define ADMIN_DEV_HTTPS_H_

#include "log/base/base.h"

/* Reissue page.pem for this machine's names and addresses, and for `host`, which may be empty. The
 * CA is created only if it is missing. */
MUST_CHECK int dev_https_make(const char *dir, const char *host);

/* Print instructions for trusting the CA. */
void dev_https_explain(const char *dir);

#endif /* ADMIN_DEV_HTTPS_H_ */
