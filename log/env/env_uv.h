/* log/env/env_uv.h -- the real world for log/env/env.h: one libuv loop, POSIX files, threads, TCP.
 *
 * The turn: callbacks of the loop's poll run, then the tasks they deferred, phase by phase; tasks
 * deferred by timers run before the next wait. The loop never waits while a task is queued, and
 * never wakes for itself: an idle env sleeps until its next timer.
 *
 * Owns:   its loop, unless one was given; all handles on it that serve env's calls.
 * Thread: create, run and destroy on one thread, the loop's. Lanes and workers are env's own, and
 * so is the thread that runs the loop while brief work turns out to take long. Errors: ERR_*. From
 * the first create on SIGPIPE is ignored, and malloc keeps to few arenas. */
#ifndef LOG_ENV_ENV_UV_H_
#define LOG_ENV_ENV_UV_H_

#include <uv.h>

#include "log/env/env.h"

struct env_uv; /* Opaque. Made by env_uv_create, freed by env_uv_destroy. */

/* loop: borrowed until env_uv_destroy (whoever else uses it, as libwebsockets does, closes its own
 * handles), or NULL for a loop of env's own. Success: *out is the caller's. ERR_IO: the system
 * refused. */
MUST_CHECK int env_uv_create(uv_loop_t *loop, struct env_uv **out);

struct env *env_uv_env(struct env_uv *uv); /* Lives as long as uv. */
uv_loop_t *env_uv_loop(struct env_uv *uv); /* Likewise. */

/* Another env on the same loop, which does some things in its own way: embedded first by its
 * implementation (raft/tls/tls.c). Fills ops, which the caller then changes, and which lives as
 * long as the face. */
struct env_uv_face {
    struct env env;
    struct env_uv *uv; /* Private. */
};
void env_uv_face_init(struct env_uv_face *face, struct env_uv *uv, struct env_ops *ops);

/* Run the loop until env_uv_stop. */
void env_uv_run(struct env_uv *uv);
/* Have env_uv_run return after this turn; from the loop's thread, also before env_uv_run. */
void env_uv_stop(struct env_uv *uv);

/* Call asked once for each SIGTERM or SIGINT, on the loop. Once per process and env. */
MUST_CHECK int env_uv_on_term(struct env_uv *uv, void (*asked)(void *arg), void *arg);
/* Call asked once for each SIGHUP, on the loop. Once per process and env. */
MUST_CHECK int env_uv_on_hup(struct env_uv *uv, void (*asked)(void *arg), void *arg);

/* The other end of this connection, which came to a listener, is a process of this machine that our
 * user started, or root. False when the system does not tell. */
bool env_uv_conn_own(const struct env_conn *conn);
/* From now on, env_conn_certificate reports a missing certificate for every other peer. */
void env_uv_trust_only_own(struct env_uv *uv);

/* Close everything: timers, tasks and work not done by now never call back; connections and
 * listeners still open are closed without a callback; waits for workers. All lanes must be
 * destroyed before. Runs the loop without waiting until its handles are closed. */
void env_uv_destroy(struct env_uv *uv);

#endif /* LOG_ENV_ENV_UV_H_ */
