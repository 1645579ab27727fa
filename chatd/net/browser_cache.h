/* chatd/net/browser_cache.h -- clears what a browser has cached once its session has ended. */
#ifndef CHATD_NET_BROWSER_CACHE_H_
#define CHATD_NET_BROWSER_CACHE_H_

#include "chatd/net/transport.h"

/* Make the coming response delete the browser's HTTP cache of this origin. */
static inline void request_clear_cache(struct request *request)
{
    request_field(request, "clear-site-data", slice_str("\"cache\""));
}

#endif /* CHATD_NET_BROWSER_CACHE_H_ */
