/* raft/s3/xml.h -- finds elements in S3's responses.
 *
 * Those have no comments, CDATA or namespace prefixes, and no element contains another of the same
 * name. So a search for tags is enough, and logd needs no XML library.
 * Thread: any. Returned slices borrow from the input. Tests: strict_s3_test, s3_response_fuzz. */
#ifndef RAFT_S3_XML_H_
#define RAFT_S3_XML_H_

#include "log/base/codec.h"

/* Whether the document has a root element, including its end tag. */
bool xml_is_complete(struct slice xml);
/* Find the content of the next element with this name, including its end tag, and advance *xml past
 * it. */
bool xml_next(struct slice *xml, const char *name, struct slice *content);
/* The text of the first element with this name, still escaped. It is empty if there is none. */
struct slice xml_raw(struct slice xml, const char *name);
/* Replace out with that text, and return it as a string. Escaped ASCII characters are decoded. */
const char *xml_text(struct slice xml, const char *name, struct buf *out);

#endif /* RAFT_S3_XML_H_ */
