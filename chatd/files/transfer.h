/* chatd/files/transfer.h -- one request over HTTP for a file: its upload, or its bytes.
 *
 * Happy path: files.c finds out what is asked for, and has an operation judge whether the visitor
 * may; then tus.c takes the file's bytes, or file_out.c gives them.
 * Owns:   the request, until its answer; an upload or a download. Borrows: worker.
 * Thread: the worker's. Bounds: struct memory_plan; each has some chunks in memory. */
#ifndef CHATD_FILES_TRANSFER_H_
#define CHATD_FILES_TRANSFER_H_

#include "chatd/files/cluster_download.h"
#include "chatd/files/cluster_upload.h"
#include "chatd/files/lease.h"
#include "chatd/files/remove.h"
#include "chatd/live/visit.h"
#include "chatd/net/http_head.h"
#include "chatd/worker.h"

/* What a download was asked with, as sent; owned. */
struct transfer_wish {
    char *range, *if_range, *if_none; /* NULL: not said. */
    bool attach;
};

struct transfer {
    struct errand errand;
    struct worker *worker;
    struct request *request;
    struct budget *budget;      /* Retained, once the visitor is known. */
    struct budget_waiter place; /* In the user's share of transfers. */
    struct budget_waiter turn;  /* For budget to move the next bytes. */
    bool running;               /* It counts among the worker's transfers. */
    enum http_method method;
    bool tus; /* It is an upload's state that is asked for. */
    struct lease lease;
    struct file_ask ask;
    struct client_txn txn;
    struct upload *upload;
    uint64_t offset; /* Where the client goes on, */
    uint64_t bytes;  /* and how many come. */
    bool gone;       /* The client is. */
    struct download *download;
    struct transfer_wish wish;
};

/* What is known of the file is in ask, and the visitor may have it. */
void tus_begin(struct transfer *transfer);
void file_out_begin(struct transfer *transfer);

/* Frees it. The request was answered, or is by one of these. */
void transfer_end(struct transfer *transfer);
void transfer_refuse(struct transfer *transfer, const struct fault *fault);
void transfer_err(struct transfer *transfer, int err);

/* The time as HTTP has it, as a field of the answer. */
void transfer_date(struct request *request, const char *name, int64_t time_ms);

/* Serve anything under /v1/files. visitor: who asks, unless the method is OPTIONS. */
void files_request(struct worker *worker, struct request *request, const struct asked *asked,
                   const struct visitor *visitor);

#endif /* CHATD_FILES_TRANSFER_H_ */
