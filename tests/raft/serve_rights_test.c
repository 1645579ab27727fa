/* tests/raft/serve_rights_test.c -- what the role in a client's certificate allows. */
#include <criterion/criterion.h>

#include "raft/serve/rights.h"

static const struct slice none = {NULL, 0};

static bool may(enum cert_role role, enum wire_kind kind, const char *stream)
{
    return rights_allow(role, kind, stream == NULL ? none : slice_str(stream));
}

Test(rights, a_front_end_can_access_streams_but_not_change_the_cluster)
{
    cr_expect(may(CERT_FRONT_END, WIRE_TXN, "c/42"));
    cr_expect(may(CERT_FRONT_END, WIRE_TXN, "sys/feed/finish/3"));
    cr_expect(may(CERT_FRONT_END, WIRE_QUERY, "sys/cluster"));
    cr_expect(may(CERT_FRONT_END, WIRE_TAIL_OPEN, "c/42"));
    cr_expect(may(CERT_FRONT_END, WIRE_CHANGED, NULL));
    cr_expect_not(may(CERT_FRONT_END, WIRE_TXN, "sys/cluster"));
    cr_expect_not(may(CERT_FRONT_END, WIRE_TXN, "sys/config"));
    cr_expect_not(may(CERT_FRONT_END, WIRE_FORM, NULL));
    cr_expect_not(may(CERT_FRONT_END, WIRE_ROWS, NULL));
    cr_expect_not(may(CERT_FRONT_END, WIRE_SEED, NULL));
    cr_expect_not(may(CERT_FRONT_END, WIRE_CUT, NULL));
}

Test(rights, a_viewer_can_read_only_cluster_state)
{
    cr_expect(may(CERT_VIEWER, WIRE_STATUS, NULL));
    cr_expect(may(CERT_VIEWER, WIRE_QUERY, "sys/cluster"));
    cr_expect(may(CERT_VIEWER, WIRE_QUERY, "sys/restore"));
    static const enum wire_kind KINDS[] = {WIRE_TXN,     WIRE_QUERY,  WIRE_HEADS,  WIRE_TAIL_OPEN,
                                           WIRE_CHANGED, WIRE_SIGNAL, WIRE_CLAIMS, WIRE_FORM,
                                           WIRE_ROWS,    WIRE_SEED,   WIRE_CUT};
    for (size_t i = 0; i < ARRAY_COUNT(KINDS); i++)
        cr_expect_not(may(CERT_VIEWER, KINDS[i], "c/42"), "%d", KINDS[i]);
    cr_expect_not(may(CERT_VIEWER, WIRE_TXN, "sys/cluster"));
}

Test(rights, an_operator_may_do_everything_and_a_stranger_nothing)
{
    for (enum wire_kind kind = WIRE_PROBE; kind <= WIRE_SEED; kind++) {
        cr_expect(may(CERT_OPERATOR, kind, "c/42"), "%d", kind);
        cr_expect_not(may(CERT_NONE, kind, "c/42"), "%d", kind);
    }
    cr_expect(may(CERT_OPERATOR, WIRE_TXN, "sys/cluster"));
}

Test(rights, only_an_operator_may_list_cold_pieces)
{
    cr_expect(rights_allow_query(CERT_OPERATOR, STORE_PIECES));
    cr_expect_not(rights_allow_query(CERT_FRONT_END, STORE_PIECES));
    cr_expect_not(rights_allow_query(CERT_VIEWER, STORE_PIECES));
    cr_expect(rights_allow_query(CERT_FRONT_END, STORE_RECORDS));
}
