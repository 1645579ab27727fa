/* chatd/accounts/password.c -- see password.h. */
#include "chatd/accounts/password.h"

#include <sodium.h>

#include "chatd/accounts/text.h"
#include "chatd/rpc/rpc.h"

/* A hash that matches no password. It is verified when a login does not exist, so that the response
 * takes as long as for a real account. */
static const char DUMMY_HASH[] =
    "$argon2id$v=19$m=65536,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$"
    "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/* Common passwords. The comparison ignores case, and any trailing digits and symbols. */
static const char *const COMMON[] = {
    "password",   "passwort",   "passw0rd",   "p@ssw0rd", "p@ssword", "motdepasse", "contrasena",
    "contraseña", "senha",      "wachtwoord", "haslo",    "parola",   "parley",     "qwerty",
    "qwertyui",   "qwertyuiop", "qwertz",     "qwertzui", "azerty",   "azertyui",   "asdfghjk",
    "asdfghjkl",  "asdfasdf",   "abcdefgh",   "abcdabcd", "letmein",  "welcome",    "willkommen",
    "bienvenue",  "changeme",   "iloveyou",   "sunshine", "princess", "football",   "baseball",
    "superman",   "starwars",   "trustno",    "whatever", "computer", "internet",   "administrator",
    "admin",      "secret",     "geheim",     "hallo",    "hello",    "1q2w3e4r",   "1qaz2wsx",
    "zaq12wsx",   "q1w2e3r4",
};

/* A repeated character, or an ascending or descending run: 11111111, 12345678, 87654321. */
static bool is_sequence(struct slice text)
{
    const uint8_t *bytes = text.data;
    int step = text.len > 1 ? bytes[1] - bytes[0] : 0;
    if (step > 1 || step < -1) return false;
    for (size_t i = 1; i < text.len; i++)
        if (bytes[i] - bytes[i - 1] != step && !(bytes[i - 1] == '9' && bytes[i] == '0'))
            return false;
    return true;
}

const char *password_validate(struct slice password, struct slice login)
{
    struct buf text = {0}, name = {0};
    const char *why = NULL;
    if (text_letters(password) < PASSWORD_LETTERS_MIN) return "must be at least 8 characters long";
    text_fold(password, &text);
    text_fold(text_trim(login), &name);
    if (is_sequence(buf_bytes(&text))) why = "is too common and easy to guess";
    if (name.len > 0 && slice_equal(buf_bytes(&text), buf_bytes(&name)))
        why = "must not be the same as the login name";
    size_t word = text.len, digits_min = 12;
    while (word > 0 && text.data[word - 1] < 'a') /* Strip trailing digits and symbols. */
        word--;
    if (word == 0 && text.len < digits_min)
        why = "must be at least 12 characters long if it contains only digits and symbols";
    for (size_t i = 0; i < ARRAY_COUNT(COMMON); i++)
        if (slice_equal((struct slice){text.data, word}, slice_str(COMMON[i])) ||
            slice_equal(buf_bytes(&text), slice_str(COMMON[i])))
            why = "is too common and easy to guess";
    sodium_memzero(text.data, text.len);
    buf_free(&text);
    buf_free(&name);
    return why;
}

/* ---- hashing ---- */

struct hash_job {
    uv_sem_t *hashing;
    struct buf *password;
    char hash[crypto_pwhash_STRBYTES];
    const atomic_bool *too_late; /* The worker's shutdown deadline has passed. */
    bool verify, computed, good;
};

/* Hash or verify the password. Runs on a background thread. */
static void compute(void *arg)
{
    struct hash_job *job = arg;
    const char *text = (const char *)job->password->data;
    size_t len = job->password->len;
    uv_sem_wait(job->hashing);
    job->computed = !*job->too_late;
    if (job->computed && job->verify)
        job->good = crypto_pwhash_str_verify(job->hash, text, len) == 0;
    else if (job->computed)
        job->good = crypto_pwhash_str(job->hash, text, len, crypto_pwhash_OPSLIMIT_INTERACTIVE,
                                      crypto_pwhash_MEMLIMIT_INTERACTIVE) == 0;
    uv_sem_post(job->hashing);
}

struct slot {
    struct budget_waiter waiter;
    struct task *task;
};

static void slot_granted(struct budget_waiter *waiter)
{
    task_wake(CONTAINER_OF(waiter, struct slot, waiter)->task, 0);
}

static void wait_for_slot(struct task *task, struct budget *budget, struct slot *slot)
{
    *slot = (struct slot){.task = task};
    budget_wait(budget, POOL_PASSWORD, &slot->waiter, slot_granted);
    (void)task_wait(task);
}

static void release(void *budget)
{
    budget_release(budget);
}

static struct budget *open_budget(struct rpc *rpc, struct slice owner)
{
    struct budget *budget = budget_open(rpc->worker, owner);
    task_defer(rpc->task, release, budget);
    return budget;
}

static int run_job(struct rpc *rpc, struct slice payer, uint64_t address, struct slice password,
                   struct hash_job *job)
{
    struct worker *worker = rpc->worker;
    struct slot payer_slot, address_slot;
    uint8_t key[1 + sizeof(address)] = {'!'};
    put_u64(key + 1, address);
    if (worker->signins.hashing >= PASSWORD_JOBS_MAX || worker->stop.under_way) return ERR_BUSY;
    struct budget *budget = open_budget(rpc, payer);
    if (budget_queued(budget, POOL_PASSWORD) >= PASSWORD_PAYER_JOBS_MAX) return ERR_BUSY;
    job->hashing = worker->front->hashing;
    job->too_late = &worker->stop.late;
    job->password = task_secret_buf(rpc->task);
    buf_reserve(job->password, 1);
    text_nfkc(password, job->password);

    worker->signins.hashing++;
    wait_for_slot(rpc->task, budget, &payer_slot);
    /* Also queue fairly by IP address. The work is not charged to the address's budget, because a
     * whole office may share one address. */
    wait_for_slot(rpc->task,
                  address == 0 ? NULL : open_budget(rpc, (struct slice){key, sizeof(key)}),
                  &address_slot);
    budget_charge(budget, (uint64_t)WORK_PASSWORD_US * 1000);
    /* Skip the hash during shutdown, which must not wait for the whole queue. */
    if (!worker->stop.under_way) task_offload(rpc->task, NULL, ENV_CLASS_LONG, compute, job);
    worker->signins.hashing--;
    budget_leave(&payer_slot.waiter);
    budget_leave(&address_slot.waiter);
    /* Charge the rest of the request to the budget of `payer` too. */
    (void)budgets_switch(&worker->budgets, budget);
    return job->computed ? 0 : ERR_BUSY;
}

int password_hash(struct rpc *rpc, struct slice payer, struct slice password, struct slice *hash)
{
    struct hash_job job = {0};
    int err = run_job(rpc, payer, 0, password, &job);
    *hash = task_copy(rpc->task, slice_str(job.hash));
    /* Hashing fails only if there is not enough memory, so report that as ERR_BUSY. */
    return err == 0 && !job.good ? ERR_BUSY : err;
}

int password_verify(struct rpc *rpc, struct slice payer, uint64_t address, struct slice password,
                    struct slice hash)
{
    struct hash_job job = {.verify = true};
    if (hash.len == 0) hash = slice_str(DUMMY_HASH);
    if (hash.len >= sizeof(job.hash)) return ERR_CORRUPT;
    memcpy(job.hash, hash.data, hash.len);
    int err = run_job(rpc, payer, address, password, &job);
    return err == 0 && !job.good ? ERR_NOT_FOUND : err;
}
