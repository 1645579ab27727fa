/* log/env/env_uv_impl.h -- what the files env_uv*.c share; nobody else includes it.
 *
 * env_uv.c: the loop, its clock, timers and turn. env_uv_work.c: lanes and classes. env_uv_name.c:
 * the look-up of names. env_uv_conn.c: connections and listeners. env_uv_peer_uid.c: whose they
 * are. env_uv_file.c: files. env_uv_brief.c: running the loop, and brief work between its turns. */
#ifndef LOG_ENV_ENV_UV_IMPL_H_
#define LOG_ENV_ENV_UV_IMPL_H_

#include <signal.h>

#include "log/env/env_uv.h"
#include "log/env/timer_heap.h"
#include "log/env/turn.h"

enum {
    ENV_UV_RANDOM_COUNT = 32,            /* Numbers drawn from the kernel at once. */
    ENV_UV_READ_BYTES = 256 * 1024,      /* One read from a socket: a few per turn at full speed. */
    ENV_UV_UNSENT_BYTES = 64 * 1024,     /* What the kernel keeps and has not sent. */
    ENV_UV_KEEP_BYTES = 256 * 1024,      /* A connection's buffer larger than that is given back
                                            once it is empty. */
    ENV_UV_CONNECT_US = 2 * 1000 * 1000, /* A connect that takes longer has failed. */
    ENV_UV_LOOKUP_US = 30 * 1000 * 1000, /* So has a name; a dead name server takes 5 s of that. */
    ENV_UV_LISTEN_BACKLOG = 511,
};

/* The clock: read once a turn, on first use. */
struct env_uv_clock {
    uint64_t now_us; /* 0: not read in this turn yet. */
    bool turned;     /* The loop runs: before, in start-up, each use reads the clock. */
    struct timer_heap timers;
    uv_timer_t timer;                 /* Set to the first of timers. */
    uint64_t timer_due_us;            /* What timer is set to; UINT64_MAX: stopped. */
    uint64_t slept_ms, slept_read_us; /* Cached, and the now_us at which it was read. */
    uint64_t late_us; /* Timers due by then wait until what came was read; 0: none do. */
};

struct env_uv_turns {
    struct turn turn;
    bool turning;         /* Tasks run right now. */
    bool stepping;        /* env_uv_step is running. */
    uv_prepare_t prepare; /* Runs the tasks of timers, before the wait. */
    uv_check_t check;     /* Runs the tasks of what the wait brought. */
    uv_idle_t idle;       /* Started while tasks are queued, so that the loop does not wait. */
};

struct env_uv_signals {
    struct env_uv_signal {
        uv_signal_t handle;
        void (*came)(void *arg);
        void *arg;
    } all[3]; /* SIGTERM, SIGINT, SIGHUP; count of them are watched. */
    size_t count;
};

struct env_uv_chance {
    uint64_t words[ENV_UV_RANDOM_COUNT];
    size_t left; /* Of words, not given out yet. */
};

/* env_uv_work.c */
struct env_uv_works {
    uv_async_t async;                      /* Lanes have something done. */
    struct env_lane *lanes;                /* All of them, those of classes included. */
    struct env_lane *classes[ENV_CLASSES]; /* NULL: had no work yet. */
    struct work_list *done;                /* Done, taken from its lane, not told yet. */
};

/* env_uv_brief.c */
struct env_uv_brief {
    bool possible;         /* The thread of env_uv_run is inside the loop. */
    bool asked;            /* The loop ends after this turn for the work of lane, */
    struct env_lane *lane; /* unless that was destroyed since: NULL. */
    bool stopped;          /* It ends for env_uv_stop. */
    uv_thread_t thread;    /* Stands in. */
    sigset_t signals;      /* Blocked before it was made. */
    int alarm;             /* A timerfd, which it waits for. */
    uint64_t armed_ns;     /* When the alarm was last set. */
    _Atomic bool back;     /* It is to leave the loop. */
    uv_mutex_t mutex;      /* Guards all below. */
    uv_cond_t changed;
    enum { BRIEF_HERE, BRIEF_AWAY, BRIEF_STOOD_IN } state;
    bool made; /* The thread and its alarm exist. */
};

/* env_uv_conn.c */
struct env_uv_net {
    struct env_task send;    /* Writes what the connections of sends gathered. */
    struct env_conn *sends;  /* Linked by next_send. */
    struct env_conn *drains; /* To be told that they drained, after the turn; by next_drain. */
    struct env_conn *conns;  /* All not yet freed. */
    struct env_listener *listeners;
    uint8_t *read_buffer; /* ENV_UV_READ_BYTES; lent to one read at a time. */
    size_t handles_count; /* Sockets on the loop whose last callback is to come. */
    bool own_only;        /* See env_uv_trust_only_own. */
};

struct env_uv {
    struct env_uv_face face; /* First: its env is what the ops are given. */
    uv_loop_t *loop;
    uv_loop_t own_loop;   /* loop points here unless one was given. */
    bool loop_given;      /* loop is somebody else's. */
    bool closing;         /* Inside env_uv_destroy: nothing calls back any more. */
    size_t handles_count; /* Others that are being closed. */
    struct env_uv_clock clock;
    struct env_uv_turns turns;
    struct env_uv_signals signals;
    struct env_uv_chance chance;
    struct env_uv_works works;
    struct env_uv_brief brief;
    struct env_uv_names *names; /* Being looked up; env_uv_name.c writes it. */
    struct env_uv_net net;
};

static inline struct env_uv *env_uv_of(struct env *env)
{
    return ((struct env_uv_face *)(void *)env)->uv;
}

/* env_uv.c: the loop must not wait before the next check. */
void env_uv_wake(struct env_uv *uv);
/* env_uv.c: run the tasks that are queued. */
void env_uv_turn_end(struct env_uv *uv);
/* env_uv.c: translate a negative UV_* code. */
int err_from_uv(int code);

/* env_uv_work.c */
/* A thread that takes no signals. ERR_*: the system refused. */
MUST_CHECK int env_uv_thread(uv_thread_t *thread, void (*run)(void *arg), void *arg);
void env_uv_work_init(struct env_uv *uv);
void env_uv_work_submit(struct env *env, struct env_lane *lane, struct env_work *work);
void env_uv_work_forget(struct env *env, struct env_work *work);
void env_uv_work_close(struct env_uv *uv); /* Waits for work of classes; lanes are gone. */
struct env_lane *env_uv_lane_create(struct env *env, const char *name);
void env_uv_lane_destroy(struct env *env, struct env_lane *lane);

/* A lane's brief work, for this thread to do; NULL, also without `wanted`: the lane does it. */
struct env_work *env_uv_work_claim(struct env_lane *lane, bool wanted);
void env_uv_work_do(struct env_work *work); /* What was claimed. Off the loop. */
void env_uv_work_tell(struct env_uv *uv);   /* Call done of all that is done. */

/* env_uv_brief.c */
/* True: the lane's work is claimed after this turn, and its thread need not be woken. */
bool env_uv_brief_ask(struct env_uv *uv, struct env_lane *lane);
void env_uv_brief_forget(struct env_uv *uv, const struct env_lane *lane); /* It is destroyed. */
void env_uv_brief_woken(struct env_uv *uv);                               /* By works.async. */

/* env_uv_peer_uid.c: env_uv_conn_own, for a connection's descriptor. */
bool env_uv_own(int fd);

/* env_uv_conn.c */
void env_uv_conn_init(struct env_uv *uv);
void env_uv_conn_drains(struct env_uv *uv);    /* At the start of a turn. */
void env_uv_conn_close_all(struct env_uv *uv); /* Without callbacks. */
int env_uv_listen(struct env *env, const struct env_address *address,
                  void (*accepted)(void *arg, struct env_conn *conn), void *arg,
                  struct env_listener **out);
uint16_t env_uv_listener_port(struct env *env, struct env_listener *listener);
void env_uv_listener_close(struct env *env, struct env_listener *listener);
struct env_conn *env_uv_connect(struct env *env, const struct env_address *address,
                                const struct env_conn_ops *ops, void *arg);
void env_uv_conn_accept(struct env *env, struct env_conn *conn, const struct env_conn_ops *ops,
                        void *arg);
struct buf *env_uv_conn_out(struct env *env, struct env_conn *conn);
size_t env_uv_conn_backlog(struct env *env, struct env_conn *conn);
const char *env_uv_conn_peer(struct env *env, struct env_conn *conn);
bool env_uv_conn_certificate(struct env *env, struct env_conn *conn, const struct x509_st **out);
bool env_uv_conn_looks_up(struct env *env, struct env_conn *conn);
void env_uv_conn_hold(struct env *env, struct env_conn *conn, bool hold);
void env_uv_conn_close(struct env *env, struct env_conn *conn);

/* env_uv_name.c */
struct env_uv_name;
void env_uv_names_init(struct env_uv *uv);
/* Look the address's host up; told runs on the loop, later, and owns found. NULL: nothing was
 * found. Returns NULL, and told never runs, when too many are being looked up. */
struct env_uv_name *env_uv_name_ask(struct env_uv *uv, const struct env_address *address,
                                    void (*told)(void *arg, struct addrinfo *found), void *arg);
void env_uv_name_forget(struct env_uv_name *name); /* told does not run. */
void env_uv_names_tell(struct env_uv *uv);         /* The loop was woken. */
void env_uv_names_close(struct env_uv *uv);        /* Waits for none. */

/* env_uv_file.c */
int env_uv_file_open(struct env *env, const char *path, int flags, struct env_file **out);
void env_uv_file_close(struct env *env, struct env_file *file);
int env_uv_file_read(struct env *env, struct env_file *file, void *out, size_t bytes,
                     uint64_t offset, size_t *got);
int env_uv_file_write(struct env *env, struct env_file *file, const void *data, size_t bytes,
                      uint64_t offset);
int env_uv_file_sync(struct env *env, struct env_file *file);
int env_uv_file_size(struct env *env, struct env_file *file, uint64_t *bytes);
uint64_t env_uv_file_identity(struct env *env, struct env_file *file);
int env_uv_file_truncate(struct env *env, struct env_file *file, uint64_t bytes);
int env_uv_file_allocate(struct env *env, struct env_file *file, uint64_t bytes);
int env_uv_rename(struct env *env, const char *from, const char *to);
int env_uv_replace(struct env *env, const char *dir, const char *from, const char *to);
int env_uv_unlink(struct env *env, const char *path);
int env_uv_dir_make(struct env *env, const char *path);
int env_uv_dir_sync(struct env *env, const char *path);
int env_uv_dir_list(struct env *env, const char *path, env_name_cb each, void *arg);
int env_uv_dir_lock(struct env *env, const char *path, struct env_file **lock);
int env_uv_disk_free(struct env *env, const char *path, uint64_t *bytes);

#endif /* LOG_ENV_ENV_UV_IMPL_H_ */
