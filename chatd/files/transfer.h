/* chatd/files/transfer.h -- the state of one HTTP request under /v1/files.
 *
 * http.c creates the transfer and checks the user's access. Then http_upload.c or http_download.c
 * moves the bytes, and ends the transfer with one of the functions below.
 * Owns:   the request until it is answered, and an upload or a download. Borrows: the worker.
 * Thread: the worker's.
 * Bounds: struct memory_plan limits the number of transfers. Each has a few chunks in memory. */
#ifndef CHATD_FILES_TRANSFER_H_
#define CHATD_FILES_TRANSFER_H_

#include "chatd/files/cluster_download.h"
#include "chatd/files/cluster_upload.h"
#include "chatd/files/form_part.h"
#include "chatd/files/lease.h"
#include "chatd/net/http_head.h"
#include "chatd/worker.h"

/* Owned copies of a download's request headers. A missing header is NULL. */
struct download_options {
    char *range, *if_range, *if_none_match;
    bool attachment; /* The URL has the `download` parameter. */
};

struct transfer {
    struct internal_request internal;
    struct worker *worker;
    struct request *request;
    struct budget *budget;      /* The user's budget, held once the user is known. */
    struct budget_waiter place; /* Waits for a slot in the user's share of transfers. */
    /* Waits until the user's work budget allows transferring more data. */
    struct budget_waiter turn;
    bool running; /* Counted in the worker's running transfers. */
    enum http_method method;
    bool by_cookie;
    bool tus;           /* The request is a tus upload request, not a download. */
    struct lease lease; /* Also holds the file's id. */
    struct client_query query;
    char stream[FILE_STREAM_BYTES];
    struct file file; /* Points into `query`. */

    struct upload *upload;
    uint64_t offset; /* The offset at which the client resumes the upload. */
    /* This starts as the body's length, or 0 for a chunked body. Once the body starts to arrive, it
     * counts the file's remaining bytes. */
    uint64_t bytes;
    bool receiving; /* The body has not ended. */
    struct {
        /* The file's last byte is held back in `last_byte` until the body ends. This keeps an
         * oversized body from completing the upload. */
        bool holding;
        uint8_t last_byte;
        /* A Slack app sends a whole file in one request, either by itself or in a form. */
        bool is_whole, is_form;
        struct form_part form;
    } body;
    bool gone; /* The client has disconnected. */

    struct download *download;
    struct download_options options;
    struct {
        uint64_t from, to; /* The bytes to download. */
        bool partial;      /* The client requested a range. */
        bool begun;        /* It is too late for an error code. */
    } response;
};

/* Start the upload or download, after the user's access has been checked and transfer->file has
 * been loaded. */
void http_upload_begin(struct transfer *transfer);
void http_download_begin(struct transfer *transfer);

/* Free the transfer. transfer_refuse and transfer_fail first send an error response. */
void transfer_end(struct transfer *transfer);
void transfer_refuse(struct transfer *transfer, const struct fault *fault);
void transfer_fail(struct transfer *transfer, int err);

#endif /* CHATD_FILES_TRANSFER_H_ */
