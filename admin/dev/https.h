/* admin/dev/https.h -- the certificate with which a cluster of `parley dev` serves its page:
 * D/https/{ca.pem,ca.key,page.pem}.
 *
 * People tell their browsers to trust ca.pem, so it stays as long as the folder does.
 * Errors: 0, or an exit code after its message. */
#ifndef ADMIN_DEV_HTTPS_H_
#define ADMIN_DEV_HTTPS_H_

#include "log/base/base.h"

/* Make page.pem anew, for all names and addresses of this machine and for host (""  none); the
 * authority only when there is none yet. */
MUST_CHECK int dev_https_make(const char *dir, const char *host);

/* Say how other machines come to trust it. */
void dev_https_explain(const char *dir);

#endif /* ADMIN_DEV_HTTPS_H_ */
