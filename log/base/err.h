/* log/base/err.h -- every error Parley knows: one code, one text.
 *
 * Functions that can fail return int: 0, or a negative ERR_* of this table. errno, UV_*, RAFT_*
 * and LZ4 codes are translated at the edge, by one function per library, and go no further.
 * The numbers travel on the wire (raft/wire/wire.h): add at the end, never renumber. */
#ifndef LOG_BASE_ERR_H_
#define LOG_BASE_ERR_H_

#include <stdbool.h>

#define ERR_TABLE(X)                                                                            \
    X(1, ERR_INVAL, "a value is invalid or out of range")                                       \
    X(2, ERR_IO, "I/O error")                                                                   \
    X(3, ERR_CORRUPT, "data is damaged: bad checksum or invalid format")                        \
    X(4, ERR_NO_SPACE, "no space left on the disk")                                             \
    X(5, ERR_EXISTS, "already exists")                                                          \
    X(6, ERR_NOT_FOUND, "not found")                                                            \
    X(7, ERR_BUSY, "overloaded; try again after the suggested delay")                           \
    X(8, ERR_TIMEOUT, "timed out")                                                              \
    X(9, ERR_CLOSED, "closed")                                                                  \
    X(10, ERR_CONNECT, "no connection")                                                         \
    X(11, ERR_VERSION, "incompatible protocol or format version")                               \
    X(12, ERR_FOREIGN, "belongs to another cluster")                                            \
    X(13, ERR_LOCKED, "in use by another process")                                              \
    X(14, ERR_NO_LEADER, "the partition has no leader and nothing was done; try again")         \
    X(15, ERR_NOT_LEADER, "another node leads the partition; nothing was done")                 \
    X(16, ERR_UNKNOWN, "the request may or may not have been applied; resend it unchanged")     \
    X(17, ERR_REJECTED, "a precondition failed")                                                \
    X(18, ERR_GAP, "the producer skipped a sequence number; nothing was done")                  \
    X(19, ERR_REUSED, "the producer reused a sequence number with different content")           \
    X(20, ERR_NO_STREAM, "the stream does not exist")                                           \
    X(21, ERR_TOO_BIG, "exceeds the size limit")                                                \
    X(22, ERR_RESET, "the position is too old to resume from; start over")                      \
    X(23, ERR_PERM, "permission denied")                                                        \
    X(24, ERR_ADDR_IN_USE, "the address is in use")                                             \
    X(25, ERR_CANCELED, "canceled before it finished")                                          \
    X(26, ERR_NOT_FORMED, "the node has not joined a cluster yet")                              \
    X(27, ERR_DIVERGED, "the replica stopped because its history differs from the majority's")  \
    X(28, ERR_ADDRESS, "this machine has no such address")                                      \
    X(29, ERR_NOT_DIR, "not a directory")                                                       \
    X(30, ERR_FILES, "too many open files")                                                     \
    X(31, ERR_NAME, "the name does not resolve")                                                \
    X(32, ERR_NOT_NODE, "the service at that address is not a logd client port")                \
    X(33, ERR_LEVEL, "this requires a higher cluster level: run `parley cluster upgrade`")      \
    X(34, ERR_TLS, "the connection could not be encrypted")                                     \
    X(35, ERR_TLS_OFF, "the peer does not use TLS: its cluster-tls setting is off")             \
    X(36, ERR_TLS_ONLY, "only TLS connections are accepted: set cluster-cert and cluster-ca")   \
    X(37, ERR_CERT, "a certificate was rejected: check its role, and cluster-ca on both sides") \
    X(38, ERR_CERT_TIME, "a certificate has expired or is not yet valid, or a clock is wrong")  \
    X(39, ERR_ROLE, "the certificate's role does not allow this operation")                     \
    X(40, ERR_DATA_KEY, "encrypted with a key that the data-key file does not contain")         \
    X(41, ERR_COLD, "the object store that holds old history is unavailable; try again")        \
    X(42, ERR_COLD_LOST, "an object that holds old history is missing or damaged")              \
    X(43, ERR_EXPIRED, "the deadline has passed; nothing was done")                             \
    X(44, ERR_NOT_OWNER, "belongs to another token")

enum {
#define X(number, name, text) name = -(number),
    ERR_TABLE(X)
#undef X
};

/* The text of an ERR_* code, "ok" for 0; never NULL. Static storage. */
const char *err_text(int err);

/* The symbol of an ERR_* code without its prefix ("NO_SPACE"), "OK" for 0; never NULL. */
const char *err_name(int err);

/* Whether the same call may well work a while later: too many files were open, there was no memory
 * or no room, or the disk failed once. */
bool err_passes(int err);

/* Translate a positive errno into an ERR_*. */
int err_from_errno(int number);

#endif /* LOG_BASE_ERR_H_ */
