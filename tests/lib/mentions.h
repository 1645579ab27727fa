/* tests/lib/mentions.h -- checks that an error message contains certain key words, without
 * depending on its exact wording. */
#ifndef TESTS_LIB_MENTIONS_H_
#define TESTS_LIB_MENTIONS_H_

#include <stdbool.h>
#include <string.h>

/* Return true if `text` contains a match for the pattern `names`. A '*' matches any text, as in
 * "node1.pem: *expired*2028-02-16". Every other character is literal. */
static inline bool mentions(const char *text, const char *names)
{
    for (;;) {
        size_t len = strcspn(names, "*");
        text = memmem(text, strlen(text), names, len);
        if (text == NULL || names[len] == '\0') return text != NULL;
        text += len;
        names += len + 1;
    }
}

#endif /* TESTS_LIB_MENTIONS_H_ */
