/* tests/chatd/proto/value_same.h -- chatd/proto/value.h, with jansson as its judge. */
#ifndef TESTS_CHATD_PROTO_VALUE_SAME_H_
#define TESTS_CHATD_PROTO_VALUE_SAME_H_

#include "log/base/base.h"

enum likeness { BOTH_REFUSE, BOTH_READ, THEY_DIFFER };

/* BOTH_READ: the same values in the same order, and each one's text means that value. */
enum likeness value_same(struct slice text);

#endif /* TESTS_CHATD_PROTO_VALUE_SAME_H_ */
