/* chatd/proto/duration.h -- formats a duration for operators to read. Thread: any; no state. */
#ifndef CHATD_PROTO_DURATION_H_
#define CHATD_PROTO_DURATION_H_

#include <stdint.h>
#include <stdio.h>

enum { DURATION_TEXT_BYTES = 32 };

/* Format `ms` as text such as "45 s" or "3 days", rounded down. Returns `out`. */
static inline const char *duration_text(uint64_t ms, char out[DURATION_TEXT_BYTES])
{
    unsigned long long s = ms / 1000;
    if (s < 120)
        snprintf(out, DURATION_TEXT_BYTES, "%llu s", s);
    else if (s < 7200)
        snprintf(out, DURATION_TEXT_BYTES, "%llu minutes", s / 60);
    else if (s < 172800)
        snprintf(out, DURATION_TEXT_BYTES, "%llu hours", s / 3600);
    else
        snprintf(out, DURATION_TEXT_BYTES, "%llu days", s / 86400);
    return out;
}

/* Call duration_text with a temporary buffer that lasts until the end of the enclosing block. */
#define DURATION_TEXT(ms) duration_text((uint64_t)(ms), (char[DURATION_TEXT_BYTES]){0})

#endif /* CHATD_PROTO_DURATION_H_ */
