/* chatd/files/transfer.c -- see transfer.h. */
#include "chatd/files/transfer.h"

#include <stdlib.h>

void transfer_end(struct transfer *transfer)
{
    transfer->worker->visits.transfers -= transfer->running;
    budget_leave(&transfer->turn);
    budget_leave(&transfer->place);
    budget_disconnect(transfer->budget);
    budget_release(transfer->budget);
    if (transfer->upload != NULL) upload_close(transfer->upload);
    if (transfer->download != NULL) download_close(transfer->download);
    lease_end(&transfer->lease);
    buf_free(&transfer->query.query.rows);
    buf_free(&transfer->body.form.around);
    free(transfer->options.range);
    free(transfer->options.if_range);
    free(transfer->options.if_none_match);
    free(transfer);
}

void transfer_refuse(struct transfer *transfer, const struct fault *fault)
{
    request_refuse(transfer->request, fault);
    transfer_end(transfer);
}

void transfer_fail(struct transfer *transfer, int err)
{
    struct fault fault = fault_from_err(err);
    if (err == ERR_NOT_FOUND) (void)fault_set(&fault, FAULT_NOCHAT, FILE_WHY_MISSING);
    transfer_refuse(transfer, &fault);
}
