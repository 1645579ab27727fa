/* raft/http/authorities.h -- the certificate authorities that outgoing connections trust.
 *
 * Parley trusts the system's authorities, and any in the file named by the environment variable
 * SSL_CERT_FILE. Parsing them takes tens of milliseconds, so the whole process shares one copy. It
 * is loaded for the first TLS connection, and reloaded when one of the files changes.
 * Thread: any. Tests: outbound_proxy_test. */
#ifndef RAFT_HTTP_AUTHORITIES_H_
#define RAFT_HTTP_AUTHORITIES_H_

/* Make a libcurl easy handle verify servers and HTTPS proxies with these authorities. */
void authorities_use(void *curl);
/* Load the certificates now, so that parsing does not count toward the first connection's
 * timeout. */
void authorities_load(void);

#endif /* RAFT_HTTP_AUTHORITIES_H_ */
