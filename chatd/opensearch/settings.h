/* chatd/opensearch/settings.h -- where OpenSearch is, and how to log in. The configuration owns the
 * strings. */
#ifndef CHATD_OPENSEARCH_SETTINGS_H_
#define CHATD_OPENSEARCH_SETTINGS_H_

#include <stddef.h>

enum { OPENSEARCH_URLS_MAX = 64, OPENSEARCH_PREFIX_BYTES_MAX = 64 };

struct opensearch_settings {
    char *urls[OPENSEARCH_URLS_MAX];
    size_t urls_count; /* 0: OpenSearch is not configured. */
    char *login;       /* USER:PASSWORD, or NULL. */
    char *ca;          /* A CA file to use instead of the system's trust store, or NULL. */
    char *prefix;      /* The prefix of index names, or NULL for the default. */
};

static inline const char *opensearch_prefix(const struct opensearch_settings *settings)
{
    return settings->prefix != NULL ? settings->prefix : "parley";
}

#endif /* CHATD_OPENSEARCH_SETTINGS_H_ */
