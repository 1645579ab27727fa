/* jepsen/load/workload.c -- the table of workloads. */
#include "jepsen/load/workload.h"

static const struct workload WORKLOAD_SEND = {
    .name = "send",
    .help = "many concurrent numbered messages, retried through all front-ends",
    .talks = true,
};

const struct workload *const WORKLOAD_TABLE[] = {
    &WORKLOAD_SEND,     &WORKLOAD_HIST,    &WORKLOAD_FOLLOW,   &WORKLOAD_MARK,  &WORKLOAD_MEMBER,
    &WORKLOAD_SETTINGS, &WORKLOAD_TXN,     &WORKLOAD_PRESENCE, &WORKLOAD_INBOX, &WORKLOAD_DIRECT,
    &WORKLOAD_KEYS,     &WORKLOAD_STREAMS, &WORKLOAD_RETRY,
};
