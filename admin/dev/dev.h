/* admin/dev/dev.h -- what other commands need to know about `parley dev`. */
#ifndef ADMIN_DEV_DEV_H_
#define ADMIN_DEV_DEV_H_

#include "log/base/base.h"

/* Call use with the command line of the first front-end of the cluster in dir, and return its
 * result. The flags for the web client, for tokens and of `parley dev --origin` are left out. If
 * the cluster has never run, it has the default ports. */
MUST_CHECK int dev_front_end_arguments(const char *dir,
                                       int (*use)(int argc, char **argv, void *data), void *data);

#endif /* ADMIN_DEV_DEV_H_ */
