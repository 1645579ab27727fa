/* tests/chatd/proto/value_same.h -- compares chatd/proto/value.h with jansson. */
#ifndef TESTS_CHATD_PROTO_VALUE_SAME_H_
#define TESTS_CHATD_PROTO_VALUE_SAME_H_

#include "log/base/base.h"

enum comparison { BOTH_REFUSE, BOTH_READ, THEY_DIFFER };

/* Parse `text` with both parsers. BOTH_READ means that they found the same values in the same
 * order, and that each value matches its source text. */
enum comparison value_same(struct slice text);

#endif /* TESTS_CHATD_PROTO_VALUE_SAME_H_ */
