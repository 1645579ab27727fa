/* chatd/accounts/password.c -- see password.h. Calls text and libsodium. */
#include "chatd/accounts/password.h"

#include <sodium.h>

#include "chatd/accounts/text.h"
#include "chatd/worker.h"

_Static_assert((int)PASSWORD_HASH_BYTES == (int)crypto_pwhash_STRBYTES, "libsodium's");

/* Nobody's: a hash of the same cost, for names that nobody has. */
static const char NOBODYS[] =
    "$argon2id$v=19$m=65536,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$"
    "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/* What people take who are asked for eight letters; digits and signs behind a word count for
 * nothing, and neither does case. */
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

/* All the same, or each the next of the one before, up or down: 11111111, 12345678, 87654321. */
static bool in_a_row(struct slice text)
{
    const uint8_t *bytes = text.data;
    int step = text.len > 1 ? bytes[1] - bytes[0] : 0;
    if (step > 1 || step < -1) return false;
    for (size_t i = 1; i < text.len; i++)
        if (bytes[i] - bytes[i - 1] != step && !(bytes[i - 1] == '9' && bytes[i] == '0'))
            return false;
    return true;
}

const char *password_judge(struct slice password, struct slice login)
{
    struct buf text = {0}, name = {0};
    const char *why = NULL;
    if (text_letters(password) < PASSWORD_LETTERS_MIN) return "must have 8 characters at least";
    text_fold(password, &text);
    text_fold(text_trim(login), &name);
    if (in_a_row(buf_bytes(&text))) why = "is one of the first that are guessed";
    if (name.len > 0 && slice_equal(buf_bytes(&text), buf_bytes(&name)))
        why = "must not be the log-in name";
    size_t word = text.len, digits_min = 12;
    while (word > 0 && text.data[word - 1] < 'a') /* Digits and signs. */
        word--;
    if (word == 0 && text.len < digits_min) why = "is only digits and signs: make it longer";
    for (size_t i = 0; i < ARRAY_COUNT(COMMON); i++)
        if (slice_equal((struct slice){text.data, word}, slice_str(COMMON[i])) ||
            slice_equal(buf_bytes(&text), slice_str(COMMON[i])))
            why = "is one of the first that are guessed";
    sodium_memzero(text.data, text.len);
    buf_free(&text);
    buf_free(&name);
    return why;
}

/* ---- on a thread ---- */

static void work(struct env_work *env_work)
{
    struct password_job *job = CONTAINER_OF(env_work, struct password_job, work);
    uv_sem_t *hashing = job->worker->front->hashing;
    const char *text = (const char *)job->text.data;
    uv_sem_wait(hashing);
    if (job->verify)
        job->good = crypto_pwhash_str_verify(job->hash, text, job->text.len) == 0;
    else
        job->good =
            crypto_pwhash_str(job->hash, text, job->text.len, crypto_pwhash_OPSLIMIT_INTERACTIVE,
                              crypto_pwhash_MEMLIMIT_INTERACTIVE) == 0;
    uv_sem_post(hashing);
}

/* ---- on the loop ---- */

static void work_done(struct env_work *env_work)
{
    struct password_job *job = CONTAINER_OF(env_work, struct password_job, work);
    sodium_memzero(job->text.data, job->text.len);
    buf_free(&job->text);
    struct budgets *budgets = &job->worker->budgets;
    struct budget *owner = budget_retain(job->place.budget);
    job->worker->signins.hashing--;
    budget_leave(&job->place);
    budget_leave(&job->address_place);
    struct budget *before = budgets_switch(budgets, owner);
    job->done(job, job->good);
    (void)budgets_switch(budgets, before);
    budget_release(owner);
}

static void start(struct budget_waiter *place)
{
    struct password_job *job = CONTAINER_OF(place, struct password_job, address_place);
    budget_charge(job->place.budget, (uint64_t)WORK_PASSWORD_US * 1000);
    job->work = (struct env_work){.work = work, .done = work_done, .class = ENV_CLASS_LONG};
    env_work_submit(job->worker->env, NULL, &job->work);
}

/* The address only has a place here, and is not charged: it may be that of a whole office. */
static void placed(struct budget_waiter *place)
{
    struct password_job *job = CONTAINER_OF(place, struct password_job, place);
    uint8_t key[1 + sizeof(job->address)] = {'!'};
    put_u64(key + 1, job->address);
    struct budget *budget =
        job->address == 0 ? NULL : budget_open(job->worker, (struct slice){key, sizeof(key)});
    budget_wait(budget, POOL_PASSWORD, &job->address_place, start);
    budget_release(budget);
}

static int submit(struct password_job *job, struct worker *worker, struct slice owner,
                  struct slice password)
{
    if (worker->signins.hashing >= PASSWORD_JOBS_MAX || worker->stop.under_way) return ERR_BUSY;
    struct budget *budget = budget_open(worker, owner);
    bool full = budget_queued(budget, POOL_PASSWORD) >= PASSWORD_OWNER_JOBS_MAX;
    if (!full) {
        worker->signins.hashing++;
        job->worker = worker;
        job->text = (struct buf){0};
        buf_reserve(&job->text, 1);
        text_form(password, &job->text);
        job->place = job->address_place = (struct budget_waiter){0};
        budget_wait(budget, POOL_PASSWORD, &job->place, placed);
    }
    budget_release(budget);
    return full ? ERR_BUSY : 0;
}

int password_hash(struct password_job *job, struct worker *worker, struct slice owner,
                  struct slice password)
{
    job->verify = false;
    return submit(job, worker, owner, password);
}

int password_verify(struct password_job *job, struct worker *worker, struct slice owner,
                    struct slice password, struct slice hash)
{
    if (hash.len == 0) hash = slice_str(NOBODYS);
    if (hash.len >= PASSWORD_HASH_BYTES) return ERR_CORRUPT;
    memcpy(job->hash, hash.data, hash.len);
    memset(job->hash + hash.len, 0, PASSWORD_HASH_BYTES - hash.len);
    job->verify = true;
    return submit(job, worker, owner, password);
}
