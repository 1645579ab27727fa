/* chatd/sso/oidc_login.c -- coming in by the company's identity provider: GET /v1/oidc/login
 * and /v1/oidc/back; and going: POST /v1/oidc/logout.
 *
 *     login: a secret for the browser -> ask where the provider is -> send the browser there
 *     back:  is it the same browser -> ask who it is -> whose log-in name is that
 *                -> sign them in, or make their account -> send the browser to its page
 *
 * The browser has a cookie for the way: the secret, by which it is known to be the same, at any
 * front-end; whose account is to be linked (oidc_link.h), if that is what they want; and the page
 * that it left. Whatever goes wrong is told to that page, by its fragment,
 * and to the log. An account is made as in join.c; when a front-end died before it was written, the
 * log-in name is there already, and the account is made under the id that it names. */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/signin.h"
#include "chatd/db/directory.h"
#include "chatd/net/http_head.h"
#include "chatd/proto/out.h"
#include "chatd/sso/oidc.h"
#include "chatd/sso/oidc_link.h"
#include "chatd/sso/oidc_session.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

enum {
    ASKING_ADDRESS_MAX = 8, /* Of one address at a time, so that nobody keeps all others out. */
    SAY_MS = 1000,
    PAGE_BYTES_MAX = TRIP_BYTES_MAX - SECRET_BYTES - ID_BYTES_MAX,
};

static const char BACK[] = "/v1/oidc/back";

struct guest {
    struct worker *worker;
    struct request *request;
    uint64_t address; /* Of the browser; 0: on this machine, or not known. */
    char agent[AGENT_BYTES_MAX + 1];
    char page[PAGE_BYTES_MAX + 1]; /* Of this server. */
    struct oidc_trip trip;
    char linker[ID_BYTES_MAX + 1]; /* Who links; empty: somebody signs in. */
    struct buf back;               /* Its address. */
    struct env_work work;          /* Asks the provider; what follows is its. */
    void (*ask)(struct guest *guest);
    struct oidc *oidc;
    const struct front_oidc *settings; /* Of oidc: others may be read meanwhile. */
    int64_t now_ms;
    struct buf text; /* The code, or a token; or where the browser shall go. */
    struct oidc_person person;
    enum oidc_end end;
    char why[OIDC_WHY_BYTES];
    struct login_find find;
    struct login_claim claim;
    struct oidc_link link;
    struct oidc_session left; /* At the provider. */
    struct account_entry entry;
    struct account_with with; /* What the provider says of them: in sets. */
    struct txn_set sets[3];
    uint8_t now[8];
    char mail[LOGIN_STREAM_BYTES], confirm[LOGIN_STREAM_BYTES];
    char login[LOGIN_STREAM_BYTES], user[ID_BYTES_MAX + 1], stream[USER_STREAM_BYTES];
    struct slice login_name; /* In login. */
    bool made;               /* The account is new, or was tried to be made. */
};

static struct guest *guest_make(struct worker *worker, struct request *request,
                                const struct asked *asked)
{
    struct guest *guest = mem_zero(sizeof(*guest));
    worker->signins.open++;
    guest->worker = worker;
    guest->request = request;
    guest->oidc = worker->front->oidc;
    guest->settings = &worker->front->config->oidc;
    guest->now_ms = env_wall_ms(worker->env);
    guest->address = asked->address;
    form_agent(asked->agent, guest->agent);
    memcpy(guest->page, "/", 2);
    buf_put(&guest->back, asked->secure ? "https://" : "http://", asked->secure ? 8 : 7);
    buf_put(&guest->back, asked->host.data, asked->host.len);
    buf_put(&guest->back, BACK, sizeof(BACK));
    guest->trip.back = (const char *)guest->back.data;
    return guest;
}

static void guest_free(struct guest *guest)
{
    guest->worker->signins.open--;
    buf_free(&guest->back);
    buf_free(&guest->text);
    free(guest);
}

/* Once a second at most: strangers can have it said, too. */
static void guest_say(const struct guest *guest)
{
    struct worker_signins *signins = &guest->worker->signins;
    uint64_t now_ms = env_now_ms(guest->worker->env);
    char why[OIDC_WHY_BYTES];
    if (guest->why[0] == '\0' || now_ms < signins->quiet_ms) return;
    signins->quiet_ms = now_ms + SAY_MS;
    memcpy(why, guest->why, sizeof(why));
    for (char *quote = why; (quote = strchr(quote, '"')) != NULL;)
        *quote = '\''; /* It may be the provider's. */
    diag_warn(&guest->worker->diag, "chatd", "nobody signs in by the provider reason=\"%s\"", why);
}

/* The browser goes to its page, which is told how it went. */
static void guest_end(struct guest *guest, enum oidc_end end)
{
    static const char *const CODES[] = {
#define X(name, code) [OIDC_##name] = (code),
        OIDC_ENDS(X)
#undef X
    };
    char address[PAGE_BYTES_MAX + 32];
    int len = snprintf(address, sizeof(address), "%s#signin=%s", guest->page, CODES[end]);
    enum fault_kind why = end == OIDC_AWAY   ? FAULT_NOLEADER
                          : end == OIDC_BUSY ? FAULT_RATE
                                             : FAULT_AUTH;
    if (end != OIDC_IN && end != OIDC_LINKED) guest->worker->stats.logins_refused[why]++;
    guest_say(guest);
    request_go(guest->request, (struct slice){address, (size_t)len});
    guest_free(guest);
}

static void guest_err(struct guest *guest, int err)
{
    snprintf(guest->why, sizeof(guest->why), "%s", err_text(err));
    guest_end(guest, OIDC_BUSY);
}

static void ask_work(struct env_work *work)
{
    struct guest *guest = CONTAINER_OF(work, struct guest, work);
    if (guest->worker->stop.late)
        guest->end = OIDC_BUSY;
    else
        guest->ask(guest);
}

/* Take a place among those who ask. */
static bool place_take(struct worker_signins *signins, uint64_t address)
{
    unsigned same = 0;
    for (unsigned i = 0; i < signins->asking_count; i++)
        same += address != 0 && signins->asking[i] == address;
    if (signins->asking_count == SIGNINS_ASKING_MAX || same == ASKING_ADDRESS_MAX) return false;
    signins->asking[signins->asking_count++] = address;
    return true;
}

static void place_leave(struct worker_signins *signins, uint64_t address)
{
    unsigned i = 0;
    while (signins->asking[i] != address)
        i++;
    signins->asking[i] = signins->asking[--signins->asking_count];
}

/* Have ask run where it may wait, then done. False: too many do. */
static bool guest_ask(struct guest *guest, void (*ask)(struct guest *guest),
                      void (*done)(struct env_work *work))
{
    struct worker *worker = guest->worker;
    if (worker->stop.under_way || !place_take(&worker->signins, guest->address)) return false;
    guest->ask = ask;
    guest->work = (struct env_work){.work = ask_work, .done = done, .class = ENV_CLASS_REMOTE};
    env_work_submit(worker->env, NULL, &guest->work);
    return true;
}

static struct guest *guest_asked(struct env_work *work)
{
    struct guest *guest = CONTAINER_OF(work, struct guest, work);
    place_leave(&guest->worker->signins, guest->address);
    return guest;
}

/* ---- to the provider ---- */

/* Whether a browser may be sent there: a path of this server, and nothing that ends a header, a
 * cookie or the path. */
static bool page_good(struct slice page)
{
    static const char LETTERS[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/-._~%?=&+";
    const char *text = page.data;
    if (page.len == 0 || page.len > PAGE_BYTES_MAX || text[0] != '/') return false;
    for (size_t i = 0; i < page.len; i++)
        if (memchr(LETTERS, text[i], sizeof(LETTERS) - 1) == NULL) return false;
    return page.len == 1 || text[1] != '/'; /* Else a server's name follows. */
}

static void page_keep(struct guest *guest, struct slice page)
{
    if (!page_good(page)) return;
    memcpy(guest->page, page.data, page.len);
    guest->page[page.len] = '\0';
}

/* What the browser has for the way. False: nothing. */
static bool trip_read(struct guest *guest, struct slice trip)
{
    if (trip.len <= SECRET_BYTES) return false;
    const char *user = (const char *)trip.data + SECRET_BYTES,
               *end = (const char *)trip.data + trip.len;
    const char *page = memchr(user, '/', (size_t)(end - user));
    if (page == NULL) page = end;
    const struct slice linker = {user, (size_t)(page - user)};
    if (linker.len > 0 && !id_valid(linker)) return false;
    memcpy(guest->trip.secret, trip.data, SECRET_BYTES);
    memcpy(guest->linker, linker.data, linker.len);
    page_keep(guest, (struct slice){page, (size_t)(end - page)});
    return true;
}

/* A field of the query; the caller frees it. NULL: it is not there. */
static char *query_field(struct slice query, const char *name)
{
    struct buf key = {0}, value = {0};
    char *found = NULL;
    while (found == NULL && http_query_next(&query, &key, &value)) {
        if (slice_equal(buf_bytes(&key), slice_str(name))) found = mem_string(buf_bytes(&value));
        key.len = value.len = 0;
    }
    buf_free(&key);
    buf_free(&value);
    return found;
}

static void address_ask(struct guest *guest)
{
    guest->end = oidc_address(guest->oidc, guest->now_ms, &guest->trip, &guest->text, guest->why);
}

static void address_known(struct env_work *work)
{
    struct guest *guest = guest_asked(work);
    char trip[TRIP_BYTES_MAX + 1];
    if (guest->end != OIDC_IN) {
        guest_end(guest, guest->end);
        return;
    }
    int len =
        snprintf(trip, sizeof(trip), "%s%s%s", guest->trip.secret, guest->linker, guest->page);
    request_trip(guest->request, (struct slice){trip, (size_t)len});
    request_go(guest->request, buf_bytes(&guest->text));
    guest_free(guest);
}

static bool is_set(const struct worker *worker, struct request *request)
{
    if (worker->front->oidc != NULL) return true;
    request_reply(request, 404, "text/plain", slice_str("chatd has no setting oidc\n"));
    return false;
}

void signin_oidc(struct worker *worker, struct request *request, const struct asked *asked)
{
    if (!is_set(worker, request)) return;
    struct guest *guest = guest_make(worker, request, asked);
    char *page = query_field(asked->query, "page"), *link = query_field(asked->query, "link");
    bool late = link != NULL && (!trip_read(guest, asked->trip) || guest->linker[0] == '\0');
    if (link == NULL) secret_make(guest->trip.secret);
    if (page != NULL) page_keep(guest, slice_str(page));
    free(page);
    free(link);
    if (late)
        guest_end(guest, OIDC_LATE);
    else if (!guest_ask(guest, address_ask, address_known))
        guest_end(guest, OIDC_BUSY);
}

/* ---- whose account ---- */

static void guest_find(struct guest *guest);

static void guest_named(void *arg, int err)
{
    (void)err; /* If the directory did not take the name, it gets it later. */
    guest_end(arg, OIDC_IN);
}

/* What the provider calls them, for people. */
static struct slice person_login(const struct oidc_person *person)
{
    return slice_str(person->login[0] == '\0' ? person->subject : person->login);
}

static void guest_entered(struct account_entry *entry, int err);

/* Written as they sign in: whether they are an administrator or a guest, and that an address which
 * they may log in by is theirs. */
static void guest_enter(struct guest *guest)
{
    struct worker *worker = guest->worker;
    struct account_with *with = &guest->with;
    struct slice mail;
    *with = (struct account_with){.sets = guest->sets};
    bool confined = guest->person.guest, admin = guest->person.admin && !confined;
    put_u64(guest->now, (uint64_t)guest->now_ms);
    if (guest->settings->admins != NULL || confined)
        guest->sets[with->sets_count++] =
            (struct txn_set){.key = slice_str(USER_RANK),
                             .value = slice_str(admin ? RANK_ADMIN : ""),
                             .flags = admin ? 0 : TXN_SET_DROP};
    if (guest->settings->guests != NULL || admin)
        guest->sets[with->sets_count++] =
            (struct txn_set){.key = slice_str(USER_GUEST),
                             .value = {guest->now, confined ? sizeof(guest->now) : 0},
                             .flags = confined ? 0 : TXN_SET_DROP};
    if (guest->person.mail_theirs &&
        login_typed(slice_str(guest->person.login), guest->mail, &mail))
        guest->sets[with->sets_count++] =
            login_confirm(mail, (struct slice){NULL, 0}, guest->confirm);
    guest->entry.with = with;
    guest->entry.how = "by the identity provider";
    guest->entry.address = guest->address;
    guest->entry.done = guest_entered;
    account_enter(&guest->entry, worker->client, worker->env, slice_str(guest->user),
                  slice_str(guest->agent));
}

/* Rejected: they came by another tab in this moment. */
static void guest_made(struct account_entry *entry, int err)
{
    struct guest *guest = CONTAINER_OF(entry, struct guest, entry);
    if (err == 0 || err == ERR_NOT_FOUND)
        guest_enter(guest);
    else
        guest_err(guest, err);
}

static void account_write(struct guest *guest)
{
    struct worker *worker = guest->worker;
    const struct oidc_person *person = &guest->person;
    const struct account account = {
        .user = slice_str(guest->user),
        .came = slice_str(guest->settings->issuer),
        .name = slice_str(person->name[0] == '\0' ? person->subject : person->name),
        .login = person_login(person),
        .login_stream = guest->login_name,
    };
    guest->made = true;
    guest->entry.done = guest_made;
    account_make(&guest->entry, worker->client, worker->env, &account);
}

static void guest_entered(struct account_entry *entry, int err)
{
    struct guest *guest = CONTAINER_OF(entry, struct guest, entry);
    if (err == ERR_NOT_FOUND && !guest->made) {
        account_write(guest);
    } else if (err == ERR_NOT_FOUND) {
        guest_end(guest, OIDC_OFF);
    } else if (err != 0) {
        guest_err(guest, err);
    } else {
        request_cookie(guest->request, slice_str(entry->cookie));
        if (guest->person.session_told)
            oidc_session_note(guest->worker->client, guest->person.session, slice_str(guest->user),
                              guest->settings->days);
        directory_update(guest->worker->client, user_stream(guest->stream, slice_str(guest->user)),
                         guest_named, guest);
    }
}

static void guest_claimed(struct login_claim *claim, int err)
{
    struct guest *guest = CONTAINER_OF(claim, struct guest, claim);
    if (err == 0)
        account_write(guest);
    else if (err == ERR_EXISTS)
        guest_find(guest); /* They came by another tab in this moment. */
    else
        guest_err(guest, err);
}

static void guest_found(struct login_find *find, int err, struct slice user)
{
    struct guest *guest = CONTAINER_OF(find, struct guest, find);
    struct worker *worker = guest->worker;
    if (err == 0) {
        memcpy(guest->user, user.data, user.len);
        guest->user[user.len] = '\0';
        guest_enter(guest);
    } else if (err == ERR_NOT_FOUND) {
        account_id((struct slice){NULL, 0}, guest->user);
        login_claim(&guest->claim, worker->client, worker->env, (struct slice){NULL, 0},
                    guest->login_name, slice_str(guest->user));
    } else {
        guest_err(guest, err);
    }
}

static void guest_find(struct guest *guest)
{
    login_find(&guest->find, guest->worker->client, guest->login_name);
}

/* ---- and back ---- */

static void person_ask(struct guest *guest)
{
    guest->end = oidc_person(guest->oidc, guest->now_ms, &guest->trip, buf_bytes(&guest->text),
                             &guest->person, guest->why);
}

static void link_done(struct oidc_link *link, int err)
{
    struct guest *guest = CONTAINER_OF(link, struct guest, link);
    if (err == 0 || err == ERR_EXISTS || err == ERR_NOT_FOUND)
        guest_end(guest, err == 0 ? OIDC_LINKED : err == ERR_EXISTS ? OIDC_TAKEN : OIDC_LATE);
    else
        guest_err(guest, err);
}

static void guest_link(struct guest *guest)
{
    guest->link = (struct oidc_link){.done = link_done,
                                     .worker = guest->worker,
                                     .user = slice_str(guest->linker),
                                     .secret = slice_str(guest->trip.secret),
                                     .name = guest->login_name,
                                     .login = person_login(&guest->person),
                                     .address = guest->address};
    oidc_link(&guest->link);
}

static void person_known(struct env_work *work)
{
    struct guest *guest = guest_asked(work);
    if (guest->end == OIDC_IN && guest->person.guest &&
        client_level(guest->worker->client) < LEVEL_GUESTS) {
        snprintf(guest->why, sizeof(guest->why),
                 "guests can sign in after `parley cluster upgrade`");
        guest->end = OIDC_ODD;
    }
    if (guest->end != OIDC_IN) {
        guest_end(guest, guest->end);
        return;
    }
    guest->login_name = oidc_login(guest->settings->issuer, guest->person.subject, guest->login);
    memcpy(guest->entry.via, guest->person.session, sizeof(guest->entry.via));
    guest->find.done = guest_found;
    guest->claim.done = guest_claimed;
    if (guest->linker[0] != '\0')
        guest_link(guest);
    else
        guest_find(guest);
}

/* Whether it is the browser that was sent away; its page is known then. */
static bool guest_same(struct guest *guest, struct slice trip, const char *state)
{
    char right[SECRET_MARK_BYTES + 1];
    if (!trip_read(guest, trip) || state == NULL) return false;
    oidc_state(&guest->trip, right);
    return strcmp(right, state) == 0;
}

void signin_oidc_back(struct worker *worker, struct request *request, const struct asked *asked)
{
    if (!is_set(worker, request)) return;
    struct guest *guest = guest_make(worker, request, asked);
    char *state = query_field(asked->query, "state"), *code = query_field(asked->query, "code");
    char *error = query_field(asked->query, "error");
    enum oidc_end end = OIDC_IN;
    request_trip(request, (struct slice){NULL, 0}); /* It was good for once. */
    if (!guest_same(guest, asked->trip, state)) {
        end = OIDC_LATE;
    } else if (error != NULL && strcmp(error, "access_denied") == 0) {
        end = OIDC_DENIED;
    } else if (code == NULL) {
        snprintf(guest->why, sizeof(guest->why), "the provider refuses: %.64s",
                 error == NULL ? "it sends no code" : error);
        end = OIDC_ODD;
    } else {
        buf_str(&guest->text, code);
        if (!guest_ask(guest, person_ask, person_known)) end = OIDC_BUSY;
    }
    free(state);
    free(code);
    free(error);
    if (end != OIDC_IN) guest_end(guest, end);
}

/* ---- the provider tells that somebody left ---- */

static void logout_answer(struct guest *guest, int status)
{
    struct buf out = {0};
    out_object(&out);
    if (status != 200) out_key_string(&out, "error", slice_str("invalid_request"));
    struct slice why = {guest->why, utf8_valid_bytes(slice_str(guest->why))};
    if (why.len > 0) out_key_string(&out, "error_description", why);
    out_object_end(&out);
    request_json(guest->request, status, 0, buf_bytes(&out));
    buf_free(&out);
    guest_free(guest);
}

static void logout_done(struct account_entry *entry, int err)
{
    struct guest *guest = CONTAINER_OF(entry, struct guest, entry);
    if (err != 0 && err != ERR_NOT_FOUND)
        snprintf(guest->why, sizeof(guest->why), "%s", err_text(err));
    logout_answer(guest, guest->why[0] == '\0' ? 200 : 503);
}

static void logout_leave(struct guest *guest, int err, struct slice user)
{
    struct worker *worker = guest->worker;
    const struct slice all = {NULL, 0};
    snprintf(guest->entry.via, sizeof(guest->entry.via), "%s",
             guest->person.session_told ? guest->person.session : ACCOUNT_VIA_ANY);
    if (err == 0)
        account_leave(&guest->entry, worker->client, worker->env, user, all, all);
    else
        logout_done(&guest->entry, err);
}

static void logout_found(struct login_find *find, int err, struct slice user)
{
    logout_leave(CONTAINER_OF(find, struct guest, find), err, user);
}

static void session_found(struct oidc_session *left, int err, struct slice user)
{
    logout_leave(CONTAINER_OF(left, struct guest, left), err, user);
}

static void logout_ask(struct guest *guest)
{
    guest->end = oidc_logout(guest->oidc, guest->now_ms, buf_bytes(&guest->text), &guest->person,
                             guest->why);
}

static void logout_known(struct env_work *work)
{
    struct guest *guest = guest_asked(work);
    if (guest->end != OIDC_IN) {
        logout_answer(guest, guest->end == OIDC_AWAY || guest->end == OIDC_BUSY ? 503 : 400);
        return;
    }
    guest->login_name = oidc_login(guest->settings->issuer, guest->person.subject, guest->login);
    guest->find.done = logout_found;
    guest->left.done = session_found;
    guest->entry.done = logout_done;
    if (guest->person.subject[0] != '\0')
        guest_find(guest);
    else
        oidc_session_find(&guest->left, guest->worker->client, guest->person.session);
}

void signin_oidc_logout(struct worker *worker, struct request *request, const struct asked *asked)
{
    if (!is_set(worker, request)) return;
    struct guest *guest = guest_make(worker, request, asked);
    char *token = query_field(asked->body, "logout_token");
    if (token != NULL) buf_str(&guest->text, token);
    free(token);
    if (!guest_ask(guest, logout_ask, logout_known)) logout_answer(guest, 503);
}
