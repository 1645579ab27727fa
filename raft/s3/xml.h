/* raft/s3/xml.h -- finds elements in S3's XML responses.
 *
 * The responses have no comments, CDATA or namespace prefixes, and no element contains another of
 * the same name. So a search for tags is enough, and logd needs no XML library.
 * Thread: any. Returned slices borrow from the input. Tests: strict_s3_test, s3_response_fuzz. */
#ifndef RAFT_S3_XML_H_
#define RAFT_S3_XML_H_

#include "log/base/codec.h"

/* Whether the document has a root element, including its end tag. */
bool xml_is_complete(struct slice xml);
/* Find the next element called `name`, and advance *xml past it. *content receives the element's
 * content and its end tag. Returns false if there is no such element. */
bool xml_next(struct slice *xml, const char *name, struct slice *content);
/* Return the text of the first element called `name`, still escaped, or an empty slice if there is
 * no such element. */
struct slice xml_raw(struct slice xml, const char *name);
/* Like xml_raw, but decode the entities of ASCII characters. The text replaces the contents of
 * `out`, and is returned as a C string. */
const char *xml_text(struct slice xml, const char *name, struct buf *out);

#endif /* RAFT_S3_XML_H_ */
