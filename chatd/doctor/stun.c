/* chatd/doctor/stun.c -- see stun.h. Calls OpenSSL. Numbers are big-endian, unlike in codec.h. */
#include "chatd/doctor/stun.h"

#include <netinet/in.h>
#include <openssl/hmac.h>
#include <openssl/md5.h>
#include <openssl/sha.h>

#include "log/base/bytes.h"

enum {
    ALLOCATE = 0x003,
    REFRESH = 0x004,
    IS_RESPONSE = 0x100,
    IS_ERROR = 0x010,

    USERNAME = 0x06,
    MESSAGE_INTEGRITY = 0x08,
    ERROR_CODE = 0x09,
    LIFETIME = 0x0d,
    REALM = 0x14,
    NONCE = 0x15,
    XOR_RELAYED_ADDRESS = 0x16,
    REQUESTED_TRANSPORT = 0x19,

    TEXT_BYTES_MAX = 763, /* The longest realm or nonce. */
};

static const uint8_t COOKIE[] = {0x21, 0x12, 0xa4, 0x42};
static const uint8_t ZEROES[SHA_DIGEST_LENGTH];

static size_t padding(size_t bytes)
{
    return (4 - bytes % 4) % 4;
}

static void put_attribute(struct buf *out, uint16_t type, struct slice value)
{
    buf_u16(out, htons(type));
    buf_u16(out, htons((uint16_t)value.len));
    buf_append(out, value);
    buf_put(out, ZEROES, padding(value.len));
    put_u16(out->data + 2, htons((uint16_t)(out->len - STUN_HEADER_BYTES)));
}

/* Append MESSAGE-INTEGRITY. The HMAC covers the bytes before this attribute, but the length in the
 * message header must already include the attribute. */
static void put_integrity(const struct stun_request *request, struct buf *out)
{
    struct buf login = {0};
    uint8_t key[MD5_DIGEST_LENGTH];
    size_t signed_bytes = out->len;
    buf_append(&login, request->username);
    buf_u8(&login, ':');
    buf_append(&login, request->realm);
    buf_u8(&login, ':');
    buf_append(&login, request->password);
    CHECK(EVP_Digest(login.data, login.len, key, NULL, EVP_md5(), NULL) == 1);
    buf_free(&login);
    put_attribute(out, MESSAGE_INTEGRITY, (struct slice){ZEROES, SHA_DIGEST_LENGTH});
    CHECK(HMAC(EVP_sha1(), key, sizeof(key), out->data, signed_bytes,
               out->data + out->len - SHA_DIGEST_LENGTH, NULL) != NULL);
}

void stun_write(const struct stun_request *request, struct buf *out)
{
    static const uint8_t UDP[4] = {IPPROTO_UDP};
    buf_u16(out, htons(request->release ? REFRESH : ALLOCATE));
    buf_u16(out, 0);
    buf_put(out, COOKIE, sizeof(COOKIE));
    buf_put(out, request->id, STUN_ID_BYTES);
    if (request->release)
        put_attribute(out, LIFETIME, (struct slice){ZEROES, 4});
    else
        put_attribute(out, REQUESTED_TRANSPORT, (struct slice){UDP, sizeof(UDP)});
    if (request->nonce.len == 0) return;
    put_attribute(out, USERNAME, request->username);
    put_attribute(out, REALM, request->realm);
    put_attribute(out, NONCE, request->nonce);
    put_integrity(request, out);
}

int stun_body_bytes(const uint8_t *header)
{
    return memcmp(header + 4, COOKIE, sizeof(COOKIE)) == 0 ? ntohs(get_u16(header + 2)) : -1;
}

/* Decode an address attribute, which is XORed with the magic cookie and the transaction id. The
 * port is ignored. */
static void read_address(struct slice value, const uint8_t *header, struct sockaddr_storage *out)
{
    const uint8_t *masked = value.data;
    if (value.len != 4 + sizeof(struct in_addr) && value.len != 4 + sizeof(struct in6_addr)) return;
    bool ipv4 = value.len == 4 + sizeof(struct in_addr);
    uint8_t *address = ipv4 ? (uint8_t *)&((struct sockaddr_in *)out)->sin_addr
                            : ((struct sockaddr_in6 *)out)->sin6_addr.s6_addr;
    out->ss_family = ipv4 ? AF_INET : AF_INET6;
    for (size_t i = 4; i < value.len; i++)
        address[i - 4] = masked[i] ^ header[i];
}

bool stun_read(struct slice message, const uint8_t id[STUN_ID_BYTES], struct stun_response *out)
{
    const uint8_t *header = message.data;
    if (message.len < STUN_HEADER_BYTES ||
        stun_body_bytes(header) != (int)(message.len - STUN_HEADER_BYTES) ||
        memcmp(header + STUN_HEADER_BYTES - STUN_ID_BYTES, id, STUN_ID_BYTES) != 0)
        return false;
    struct reader r = reader_of(slice_from(message, STUN_HEADER_BYTES));
    *out = (struct stun_response){0};
    while (reader_left(&r) >= 4) {
        uint16_t type = ntohs(read_u16(&r)), bytes = ntohs(read_u16(&r));
        if (bytes + padding(bytes) > reader_left(&r)) return false;
        struct slice value = slice_range(read_bytes(&r, bytes + padding(bytes)), 0, bytes);
        const uint8_t *data = value.data;
        if (type == REALM && bytes <= TEXT_BYTES_MAX) out->realm = value;
        if (type == NONCE && bytes <= TEXT_BYTES_MAX) out->nonce = value;
        if (type == XOR_RELAYED_ADDRESS) read_address(value, header, &out->relayed);
        if (type == ERROR_CODE && bytes >= 4) {
            out->error = (data[2] & 7) * 100 + data[3];
            out->reason = slice_from(value, 4);
        }
    }
    uint16_t type = ntohs(get_u16(header));
    return (type & IS_RESPONSE) != 0 && ((type & IS_ERROR) != 0) == (out->error != 0);
}
