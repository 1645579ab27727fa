/* tests/jepsen/check_small_test.c -- small histories, and runs that prove too little. */
#include <criterion/criterion.h>

#include "tests/jepsen/tale.h"

TestSuite(check_small, .timeout = 60);

/* ---- the tales; each with its lie if `lie` ---- */

static void a_raised_cursor_stands_there(struct tale *t, bool lie)
{
    mark(t, OP_MARK, t->ann, 3, 3, 10);
    mark(t, OP_MARK, t->ann, 5, lie ? 3 : 5, 20);
    mark(t, OP_MARK, t->bob, 4, UNSAID, 30);
    mark(t, OP_MARKS, t->bob, 0, 4, 40);
}
static void a_pushed_cursor_never_goes_back(struct tale *t, bool lie)
{
    follow(t, 0, 10);
    push(t, PUSH_MARK, 0, 3, 20);
    push(t, PUSH_MARK, 0, lie ? 2 : 3, 30);
}
static void the_last_mark_arrives(struct tale *t, bool lie)
{
    follow(t, 0, 10);
    push(t, PUSH_MARK, 0, 0, 15);
    mark(t, OP_MARK, t->ann, 3, 3, 20);
    if (!lie) push(t, PUSH_MARK, 0, 3, 30);
    push(t, PUSH_END, 0, 0, 20000);
}
static void the_last_record_arrives(struct tale *t, bool lie)
{
    t->entries[t->length++] = entry(1);
    follow(t, UNSAID, 1);
    send(t, 1, 1, 10, 11, OP_OK);
    if (!lie) push(t, PUSH_RECORD, 1, 1, 12);
    push(t, PUSH_END, 0, 0, 20000);
}
static void nobody_waits_in_vain(struct tale *t, bool lie)
{
    the_last_record_arrives(t, lie);
    t->h->pushes[t->h->pushes_count - 1].why = WHY_TIMEOUT;
}
static void who_reads_slowly_misses_nothing(struct tale *t, bool lie)
{
    sends(t, 6);
    follow(t, 0, 100);
    push(t, PUSH_RECORD, 1, 1, 110);
    end(t, WHY_BUSY, 120);
    t->entries[0] = entry(2); /* It reads on, */
    hist(t, 2, 1, 6, 130);
    t->entries[0] = entry(1);
    follow(t, 2, 140); /* and follows from there. */
    if (!lie) push(t, PUSH_RECORD, 3, 3, 150);
    push(t, PUSH_RECORD, 4, 4, 160);
    end(t, WHY_LEADER, 170);
}
static void who_is_removed_has_all_up_to_that(struct tale *t, bool lie)
{
    sends(t, 6);
    member(t, 1, true), member(t, 5, false);
    follow(t, 3, 100);
    push(t, PUSH_RECORD, 4, 4, 110);
    if (!lie) push(t, PUSH_RECORD, 5, 5, 120);
    end(t, WHY_DENIED, 130);
}
static void who_is_removed_hears_no_more(struct tale *t, bool lie)
{
    sends(t, 6);
    member(t, 1, true), member(t, 5, false);
    follow(t, 4, 100);
    push(t, PUSH_RECORD, 5, 5, 110);
    if (lie) push(t, PUSH_RECORD, 6, 6, 120);
    end(t, WHY_DENIED, 130);
}
static void nothing_comes_after_the_end(struct tale *t, bool lie)
{
    sends(t, 2);
    follow(t, 0, 100);
    push(t, PUSH_RECORD, 1, 1, 110);
    if (lie) end(t, WHY_BUSY, 120);
    push(t, PUSH_RECORD, 2, 2, 130);
    if (!lie) end(t, WHY_BUSY, 140);
}
static void nor_does_a_mark(struct tale *t, bool lie)
{
    follow(t, 0, 100);
    if (lie) end(t, WHY_NONE, 110); /* He left by himself. */
    push(t, PUSH_MARK, 0, 1, 120);
    if (!lie) end(t, WHY_NONE, 130);
}
static void a_member_is_not_told_to_be_none(struct tale *t, bool lie)
{
    sends(t, 6);
    member(t, 1, true);
    if (!lie) member(t, 5, false);
    follow(t, 4, 100);
    push(t, PUSH_RECORD, 5, 5, 110);
    end(t, WHY_DENIED, 130);
}
static void who_joins_sees_nothing_from_before(struct tale *t, bool lie)
{
    sends(t, 4);
    member(t, 3, true);
    if (lie)
        hist(t, 1, 4, 4, 100);
    else
        hist(t, 5, 0, 4, 100);
}
static void a_number_has_one_content(struct tale *t, bool lie)
{
    t->entries[t->length++] = entry(1);
    t->entries[t->length++] = entry(2);
    send(t, 1, 1, 10, 11, OP_OK);
    send(t, 2, 2, 20, 21, OP_OK);
    if (lie) t->h->ops[1].send.n = 1;
}
/* The first attempt is lost on its way; the second is told what became of the number. */
static void a_refused_number_stays_refused(struct tale *t, bool lie)
{
    if (lie) t->entries[t->length++] = entry(1);
    t->entries[t->length++] = entry(2);
    send(t, 1, 0, 10, 11, OP_INFO);
    send(t, 1, 0, 20, 21, OP_FAIL);
    t->h->ops[1].why = WHY_OTHER;
}
static void a_number_that_was_free_is_used_later(struct tale *t, bool lie)
{
    t->entries[t->length++] = entry(1);
    send(t, 1, 0, 10, 11, OP_FAIL);
    send(t, 1, 1, 20, 21, OP_OK);
    if (lie) t->h->ops[0].why = WHY_REUSED;
}
static void an_acknowledged_number_is_not_ahead(struct tale *t, bool lie)
{
    t->entries[t->length++] = entry(1);
    send(t, 1, 1, 10, 20, OP_OK);
    send(t, 1, 0, lie ? 21 : 19, 30, OP_FAIL);
    t->h->ops[1].why = WHY_GAP;
}
static void a_version_is_made_once(struct tale *t, bool lie)
{
    set(t, 7, 0, 5, 10, OP_OK);
    set(t, 8, UNSAID, lie ? 5 : 6, 10, OP_OK);
}
static void a_version_is_made_for_one_that_was(struct tale *t, bool lie)
{
    set(t, 7, 0, 5, 10, OP_OK);
    if (!lie) set(t, 8, 5, 0, 20, OP_INFO); /* It made 6, and nobody saw it. */
    set(t, 9, 6, 7, 30, OP_OK);
}
static void a_set_for_the_version_is_not_refused(struct tale *t, bool lie)
{
    set(t, 7, 0, 5, 10, OP_OK);
    set(t, 8, lie ? 5 : 4, 5, 20, OP_FAIL);
}
static void a_version_that_is_read_was_made(struct tale *t, bool lie)
{
    set(t, 7, 0, 5, 10, OP_OK);
    if (!lie) set(t, 8, 5, 0, 20, OP_INFO);
    get(t, 8, 6, 30);
    get(t, 8, 6, 40);
}
static void versions_go_up(struct tale *t, bool lie)
{
    set(t, 7, 0, 5, 10, OP_OK);
    set(t, 8, 5, 6, 20, OP_OK);
    get(t, lie ? 7 : 8, lie ? 5 : 6, 30);
}
static void a_page_without_a_head_has_what_was_there(struct tale *t, bool lie)
{
    t->entries[t->length++] = entry(1);
    t->entries[t->length++] = entry(2);
    send(t, 1, 1, 10, 11, OP_OK);
    hist(t, 1, 1, UNSAID, 20);
    hist(t, lie ? 1 : 2, 0, UNSAID, 30);
    send(t, 2, 2, 40, 41, OP_OK);
}
static void nothing_is_read_where_nothing_is(struct tale *t, bool lie)
{
    t->entries[t->length++] = entry(1);
    send(t, 1, 1, 10, 11, OP_OK);
    hist(t, lie ? 1 : 2, 0, 1, 20);
}
static void a_page_ends_with_the_log(struct tale *t, bool lie)
{
    t->entries[t->length++] = entry(1);
    t->entries[t->length++] = entry(2);
    send(t, 1, 1, 10, 11, OP_OK);
    send(t, 2, 2, 12, 30, OP_OK);
    hist(t, 1, 2, lie ? 1 : 2, 20);
}
static void all_are_shown_the_same(struct tale *t, bool lie)
{
    follow(t, 0, 1); /* The log is never read: they are held against each other. */
    push(t, PUSH_RECORD, 1, 1, 10);
    t->entries[0] = entry(lie ? 2 : 1);
    hist(t, 1, 1, 1, 20);
    push(t, PUSH_RECORD, 3, 2, 30);
    send(t, lie ? 4 : 3, 2, 25, 40, OP_OK);
}
static void pushes_agree(struct tale *t, bool lie)
{
    push(t, PUSH_RECORD, 1, 1, 10);
    push(t, PUSH_RECORD, lie ? 2 : 1, 1, 20); /* On connections that nobody told of. */
}
static void an_erased_record_may_look_empty(struct tale *t, bool lie)
{
    t->entries[t->length++] = entry(1);
    send(t, 1, 1, 10, 11, OP_OK);
    hist(t, 1, 1, 1, 20);
    t->entries[0] = lie ? entry(3) : (struct entry){0};
    hist(t, 1, 1, 1, 30);
}
static struct op erase(struct tale *t, uint64_t seq)
{
    struct op op = base(t, OP_ERASE, t->ann);
    op.erase.seq = seq;
    return op;
}
static void an_erased_record_is_shown_no_more(struct tale *t, bool lie)
{
    t->entries[0] = entry(1);
    send(t, 1, 1, 10, 11, OP_OK);
    tell(t, erase(t, 1), 20, 30, OP_OK);
    hist(t, 1, 1, 1, 29);
    t->entries[0] = lie ? entry(1) : (struct entry){0};
    hist(t, 1, 1, 1, 31);
}
static void an_erasure_stays(struct tale *t, bool lie)
{
    t->entries[t->length++] = lie ? entry(1) : (struct entry){0};
    send(t, 1, 1, 10, 11, OP_OK);
    tell(t, erase(t, 1), 20, 30, OP_OK);
}
static void all_replicas_erase(struct tale *t, bool lie)
{
    struct entry wiped = {0};
    struct final final = {80000 * MS, t->log, history_word(t->h, "n1"), 0, 1, 1, &wiped, 1};
    t->entries[t->length++] = lie ? entry(1) : wiped;
    send(t, 1, 1, 10, 11, OP_OK);
    tell(t, erase(t, 1), 20, 30, OP_INFO);
    history_final(t->h, &final);
}
static void time_stamps_go_on(struct tale *t, bool lie)
{
    for (uint64_t key = 1; key <= 4; key++) {
        t->entries[t->length] = entry(key);
        t->entries[t->length++].time_ms = key == 2 ? 0 : 1000 + key / 2; /* One was not told. */
    }
    if (lie) t->entries[3].time_ms = 999;
}
/* Of the times 1000, 1001, 1001, 1002: from the first that is not before 1001 on. */
static void a_page_by_time_begins_with_the_first(struct tale *t, bool lie)
{
    for (uint64_t key = 1; key <= 4; key++) {
        t->entries[t->length] = entry(key);
        t->entries[t->length++].time_ms = 1000 + key / 2;
    }
    struct op op = base(t, OP_HIST, t->bob);
    op.hist = (struct op_hist){.since_ms = 1001, .head = 4};
    op.hist.first = lie ? 3 : 2;
    op.hist.entries = t->entries + op.hist.first - 1;
    op.hist.entries_count = 2;
    tell(t, op, 10, 11, OP_OK);
    op.hist = (struct op_hist){.since_ms = 1003, .head = 4};
    tell(t, op, 20, 21, OP_OK);
}
static void a_log_takes_writes_when_all_is_calm(struct tale *t, bool lie)
{
    for (int64_t at = 1000; at < 9000; at += 1000)
        send(t, (uint64_t)at, 0, at, at + 900, OP_FAIL);
    if (!lie) fault(t, true, 500), fault(t, false, 8500);
}
static void writes_resume_within(struct tale *t, const char *fault_name, int64_t ms)
{
    name_t name = history_word(t->h, fault_name);
    history_fault(t->h, &(struct fault){500 * MS, 1, true, false, name, 0});
    t->entries[t->length++] = entry(1);
    send(t, 1, 1, 1000, 1000 + ms, OP_OK);
    history_fault(t->h, &(struct fault){40000 * MS, 1, false, true, name, 0});
}
static void writes_resume_within_5_s_on_disks_of_250_ms(struct tale *t, bool lie)
{
    writes_resume_within(t, "slowkill", lie ? 5100 : 4900);
}
static void writes_resume_within_30_s_on_slower_nodes(struct tale *t, bool lie)
{
    writes_resume_within(t, "crawl", lie ? 30100 : 29900);
}
static void no_log_is_left_alone_while_others_go_on(struct tale *t, bool lie)
{
    name_t kill = history_word(t->h, "kill"), alone = t->log, other = history_word(t->h, "c/2");
    history_fault(t->h, &(struct fault){500 * MS, 1, true, true, kill, 0});
    for (int64_t at = 1000; at < 30000; at += 500) {
        uint64_t key = (uint64_t)at;
        bool answered = !lie && at % 10000 == 0;
        t->log = alone;
        send(t, key, key, at, at + 400, answered ? OP_OK : OP_FAIL);
        t->log = other;
        send(t, key + 1, key + 1, at, at + 1, OP_OK);
    }
    history_fault(t->h, &(struct fault){30000 * MS, 1, false, true, kill, 0});
}
static void clients_get_on(struct tale *t, bool lie)
{
    uint64_t key = 0;
    for (int64_t at = 0; at < 60000; at += 500) {
        if (lie && at >= 20000 && at < 24000) continue;
        if (!lie && at >= 20000 && at < 35000) continue;
        key++;
        send(t, key, key, at, at + 1, OP_OK);
    }
    if (!lie) fault(t, true, 19000), fault(t, false, 34000); /* There was no majority. */
}

/* A write takes 8 s. That is excused right after a fault that lingers, but not later. */
static void a_fault_that_lingers_delays_only_the_first_writes(struct tale *t, bool lie)
{
    history_about(t->h, "limit linger_s", "4");
    fault(t, true, 0), fault(t, false, 1000);
    send(t, 1, 1, lie ? 3000 : 1000, lie ? 11000 : 9000, OP_OK);
}

static void a_stall_of_the_clients_is_not_part_of_the_wait(struct tale *t, bool lie)
{
    send(t, 1, 1, 2000, 10000, OP_OK);
    history_stall(t->h, &(struct stall){(lie ? 0 : 3000) * (int64_t)MS, 4000 * (uint64_t)MS});
}

/* Nothing is acknowledged from 20 s to 28 s. The lie is a stall that explains only half of that. */
static void stalled_clients_excuse_only_their_stall(struct tale *t, bool lie)
{
    uint64_t key = 0;
    for (int64_t at = 0; at < 60000; at += 500) {
        if (at >= 20000 && at < 28000) continue;
        key++;
        send(t, key, key, at, at + 1, OP_OK);
    }
    history_stall(t->h, &(struct stall){19600 * (int64_t)MS, (lie ? 4400 : 8400) * (uint64_t)MS});
}

/* Two messages, of which one names bob, who read the first. */
enum wrong { NONE, LENGTH, READ, UNREAD, MENTIONS };
static void list_tells(struct tale *t, enum wrong wrong)
{
    t->entries[t->length++] = (struct entry){0, 7, 0, 0};
    for (uint64_t key = 1; key <= 2; key++) {
        struct entry sent = entry(key);
        struct op op = base(t, OP_SEND, t->ann);
        op.send = (struct op_send){.entries = &sent,
                                   .entries_count = 1,
                                   .if_last = UNSAID,
                                   .mention = key == 2 ? t->bob : 0,
                                   .seq = key + 1};
        tell(t, op, (int64_t)key * 10, (int64_t)key * 10 + 1, OP_OK);
        t->entries[t->length++] = (struct entry){key, (uint32_t)key + 100, (uint32_t)key, 0};
    }
    mark(t, OP_MARK, t->bob, 2, 2, 40);
    history_membership(t->h, &(struct membership){t->log, t->ann, 1, true});
    history_membership(t->h, &(struct membership){t->log, t->bob, 1, true});
    history_listing(t->h, &(struct listing){.log = t->log,
                                            .user = t->bob,
                                            .head = wrong == LENGTH ? 2 : 3,
                                            .read = wrong == READ ? 1 : 2,
                                            .unread = wrong == UNREAD ? 2 : 1,
                                            .mentions = wrong == MENTIONS ? 0 : 1});
}
static void a_list_tells_all_of_a_chat(struct tale *t, bool lie)
{
    list_tells(t, lie ? LENGTH : NONE);
}
static void a_list_tells_how_far_one_read(struct tale *t, bool lie)
{
    list_tells(t, lie ? READ : NONE);
}
static void a_list_tells_what_is_unread(struct tale *t, bool lie)
{
    list_tells(t, lie ? UNREAD : NONE);
}
static void a_list_tells_who_is_named(struct tale *t, bool lie)
{
    list_tells(t, lie ? MENTIONS : NONE);
}

/* Its disk was damaged; in the end the node has another one. */
static void a_stopped_replica_is_replaced(struct tale *t, bool lie)
{
    name_t n1 = history_word(t->h, "n1");
    history_replica(t->h, &(struct replica){.time_ns = 10 * MS, .node = n1, .stopped = true});
    history_replica(t->h, &(struct replica){.time_ns = 20 * MS, .node = n1, .stopped = lie});
}

static const struct tale_row tales[] = {
    {a_raised_cursor_stands_there, CHECK_CURSOR},
    {a_pushed_cursor_never_goes_back, CHECK_CURSOR},
    {the_last_mark_arrives, CHECK_FOLLOW},
    {the_last_record_arrives, CHECK_FOLLOW},
    {nobody_waits_in_vain, CHECK_FOLLOW},
    {who_reads_slowly_misses_nothing, CHECK_FOLLOW},
    {who_is_removed_has_all_up_to_that, CHECK_FOLLOW},
    {who_is_removed_hears_no_more, CHECK_MEMBER},
    {nothing_comes_after_the_end, CHECK_FOLLOW},
    {nor_does_a_mark, CHECK_FOLLOW},
    {a_member_is_not_told_to_be_none, CHECK_MEMBER},
    {who_joins_sees_nothing_from_before, CHECK_MEMBER},
    {a_number_has_one_content, CHECK_ONCE},
    {a_refused_number_stays_refused, CHECK_HONEST},
    {a_number_that_was_free_is_used_later, CHECK_HONEST},
    {an_acknowledged_number_is_not_ahead, CHECK_HONEST},
    {a_version_is_made_once, CHECK_VERSION},
    {a_version_is_made_for_one_that_was, CHECK_VERSION},
    {a_set_for_the_version_is_not_refused, CHECK_VERSION},
    {a_version_that_is_read_was_made, CHECK_VERSION},
    {versions_go_up, CHECK_VERSION},
    {a_page_without_a_head_has_what_was_there, CHECK_ORDER},
    {nothing_is_read_where_nothing_is, CHECK_SAME},
    {a_page_ends_with_the_log, CHECK_SAME},
    {all_are_shown_the_same, CHECK_SAME},
    {pushes_agree, CHECK_SAME},
    {an_erased_record_may_look_empty, CHECK_SAME},
    {an_erased_record_is_shown_no_more, CHECK_SAME},
    {an_erasure_stays, CHECK_SAME},
    {all_replicas_erase, CHECK_DENSE},
    {time_stamps_go_on, CHECK_TIME},
    {a_page_by_time_begins_with_the_first, CHECK_SAME},
    {a_log_takes_writes_when_all_is_calm, CHECK_WORKS},
    {writes_resume_within_5_s_on_disks_of_250_ms, CHECK_WORKS},
    {writes_resume_within_30_s_on_slower_nodes, CHECK_WORKS},
    {no_log_is_left_alone_while_others_go_on, CHECK_WORKS},
    {a_fault_that_lingers_delays_only_the_first_writes, CHECK_WORKS},
    {a_stall_of_the_clients_is_not_part_of_the_wait, CHECK_WORKS},
    {clients_get_on, CHECK_PROGRESS},
    {stalled_clients_excuse_only_their_stall, CHECK_PROGRESS},
    {a_stopped_replica_is_replaced, CHECK_WORKS},
    {a_list_tells_all_of_a_chat, CHECK_INBOX},
    {a_list_tells_how_far_one_read, CHECK_INBOX},
    {a_list_tells_what_is_unread, CHECK_INBOX},
    {a_list_tells_who_is_named, CHECK_INBOX},
};

Test(check_small, each_tale_holds_and_each_lie_is_found)
{
    tales_check(tales, ARRAY_COUNT(tales));
}

/* Who is a member before the first record that retention left is not known. Method: bob joined
 * before, left, and joined again; only the last of it can still be read. */
Test(check_small, a_log_without_its_beginning_says_nothing_of_members_then)
{
    enum { FIRST = 5, LAST = 6 };
    struct tale t;
    tale_begin(&t);
    sends(&t, LAST);
    struct op add = base(&t, OP_ADD, t.ann);
    add.member.who = t.bob; /* Was one already: no record tells of it. */
    tell(&t, add, 32, 33, OP_OK);
    hist(&t, 1, 3, 3, 35);
    history_membership(t.h, &(struct membership){t.log, t.bob, LAST, true});
    history_final(t.h, &(struct final){.time_ns = 90000 * MS,
                                       .log = t.log,
                                       .first = FIRST,
                                       .head = LAST,
                                       .entries = &t.entries[FIRST - 1],
                                       .entries_count = LAST - FIRST + 1});
    struct verdict *verdict = check_history(t.h);
    bool violated = verdict_code(verdict) == VERDICT_VIOLATION;
    tale_words(verdict, violated);
    cr_expect_not(violated);
    verdict_free(verdict);
    cr_assert_eq(history_close(t.h), 0);
}

/* ---- runs that prove too little ---- */

enum lack { NOTHING, SECONDS, RETRIES, UNKNOWN, LACKS };

/* A minute in which everything is sent twice; what proves something is sent again because the first
 * attempt had no answer, and is found done. */
static void minute(struct tale *t, enum lack lack)
{
    int64_t end = lack == SECONDS ? 25000 : 60000;
    fault(t, true, 10), fault(t, false, 20);
    for (int64_t at = 100; at < end; at += 300) {
        uint64_t key = t->length + 1;
        bool lost = key % 10 == 0 && lack != UNKNOWN;
        t->entries[t->length++] = entry(key);
        send(t, key, lost ? 0 : key, at, at + 10, lost ? OP_INFO : OP_OK);
        send(t, key, key, at + 20, at + 30, OP_OK);
        t->h->ops[t->h->ops_count - 1].send.dup = !lost || lack != RETRIES;
    }
}

Test(check_small, what_a_run_lacked_is_told)
{
    static const uint64_t FOUND[LACKS] = {[SECONDS] = 1, [RETRIES] = 1, [UNKNOWN] = 2};
    for (enum lack lack = NOTHING; lack < LACKS; lack++) {
        struct tale t;
        tale_begin(&t);
        minute(&t, lack);
        struct verdict *verdict = tale_judge(&t);
        bool fine = verdict->checks[CHECK_ENOUGH].found == FOUND[lack];
        tale_words(verdict, !fine);
        cr_expect(fine, "lack %d", lack);
        cr_expect_eq(verdict->checks[CHECK_PROGRESS].judged > 0, lack != SECONDS);
        cr_expect_eq(verdict_code(verdict), lack == NOTHING ? 0 : VERDICT_TOO_LITTLE);
        verdict_free(verdict);
        cr_assert_eq(history_close(t.h), 0);
    }
}
