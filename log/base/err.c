/* log/base/err.c -- see err.h. */
#include "log/base/err.h"

#include <errno.h>

const char *err_text(int err)
{
    switch (err) {
        case 0:
            return "ok";
#define X(number, name, text) \
    case name:                \
        return text;
            ERR_TABLE(X)
#undef X
        default:
            return "unknown error";
    }
}

const char *err_name(int err)
{
    switch (err) {
        case 0:
            return "OK";
#define X(number, name, text) \
    case name:                \
        return &#name[sizeof("ERR_") - 1];
            ERR_TABLE(X)
#undef X
        default:
            return "NAMELESS";
    }
}

bool err_passes(int err)
{
    return err == ERR_FILES || err == ERR_IO || err == ERR_NO_SPACE;
}

int err_from_errno(int number)
{
    switch (number) {
        case ENOSPC:
        case EDQUOT:
            return ERR_NO_SPACE;
        case EMFILE:
        case ENFILE:
            return ERR_FILES;
        case ENOENT:
            return ERR_NOT_FOUND;
        case EEXIST:
            return ERR_EXISTS;
        case EACCES:
        case EPERM:
        case EROFS:
            return ERR_PERM;
        case EADDRINUSE:
            return ERR_ADDR_IN_USE;
        case EADDRNOTAVAIL:
            return ERR_ADDRESS;
        case ENOTDIR:
            return ERR_NOT_DIR;
        case EWOULDBLOCK:
            return ERR_LOCKED;
        case EINVAL:
            return ERR_INVAL;
        case ECONNREFUSED:
        case ECONNRESET:
        case ECONNABORTED:
        case EHOSTUNREACH:
        case ENETUNREACH:
        case ENOTCONN:
        case EPIPE:
            return ERR_CONNECT;
        case ETIMEDOUT:
            return ERR_TIMEOUT;
        case ECANCELED:
            return ERR_CANCELED;
        default:
            return ERR_IO;
    }
}
