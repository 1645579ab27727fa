/* raft/part/election_log.c -- see election_log.h. */
#include "raft/part/election_log.h"

struct diag *election_log_take(struct election_log *log)
{
    if (log->lines_count++ == 0) log->window_ms = env_now_ms(log->env);
    return log->lines_count <= ELECTION_LOG_LINES_MAX ? log->diag : NULL;
}

void election_log_tick(struct election_log *log)
{
    if (env_now_ms(log->env) - log->window_ms < ELECTION_LOG_WINDOW_MS) return;
    if (log->lines_count > ELECTION_LOG_LINES_MAX)
        diag_warn(log->diag, "election", "too many elections to log them all suppressed=%llu",
                  (unsigned long long)(log->lines_count - ELECTION_LOG_LINES_MAX));
    log->lines_count = 0;
}
