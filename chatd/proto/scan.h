/* chatd/proto/scan.h -- where things stand in JSON text, without changing or copying it.
 *
 * For text that is JSON the answers are exact. For any other bytes they are a guess that
 * stays within the slice: good enough to find the number of a request that must be refused.
 * Borrows: every slice, results included. Thread: any; no state. */
#ifndef CHATD_PROTO_SCAN_H_
#define CHATD_PROTO_SCAN_H_

#include "log/base/base.h"

/* The value of the member key of the object that text is, as it stands there. False: none. */
bool scan_member(struct slice text, const char *key, struct slice *value);

/* The same in text that goes on behind a member of an object: ,"key":value */
bool scan_behind(struct slice text, const char *key, struct slice *value);

/* Bytes of the value that text begins with; 0: it begins with none. */
size_t scan_value(struct slice text);

/* How many objects and arrays are open at most at once. */
size_t scan_depth(struct slice text);

/* True when text holds nothing but JSON's white space. */
bool scan_blank(struct slice text);

#endif /* CHATD_PROTO_SCAN_H_ */
