/* tests/fuzz/encode.c -- prints valid messages of the binary formats as seeds for the fuzz targets.
 *
 * Each line is a target's name and one seed in hex. The real encoders make the seeds, so they stay
 * valid when a format changes. */
#include <stdio.h>

#include "log/cold/object.h"
#include "log/store/backup.h"
#include "log/store/manifest.h"
#include "log/store/run_block.h"
#include "log/stream/entry.h"
#include "log/stream/packed.h"
#include "raft/gate/gate_msg.h"
#include "raft/wire/cut.h"
#include "raft/wire/links_msg.h"
#include "raft/wire/seed.h"
#include "raft/wire/wire.h"

#define TEXT(literal)                \
    {                                \
        literal, sizeof(literal) - 1 \
    }

enum { NO_SELECTOR = -1 };

static const struct slice STREAM = TEXT("c/a"), KEY = TEXT("key"), VALUE = TEXT("value");
static const struct stream_head HEAD = {.first = 1, .last = 2, .ordinal = 2, .version = 3};
static const struct record_view RECORD = {
    .seq = 3, .producer = TEXT("ana"), .n = 1, .payload = TEXT("hi"), .tags = TEXT("\1\1t")};
static const struct item_view ITEM = {.key = TEXT("key"), .value = TEXT("value"), .version = 1};
static const struct store_facts FACTS = {.index = 9, .term = 1, .configuration = TEXT("members")};
static const struct outcome OUTCOME = {.details = true, .first = 1, .last = 2, .version = 3};
static const struct txn_check CHECKS[] = {{TXN_IF_EQUALS, TEXT("key"), TEXT("value"), 0},
                                          {.kind = TXN_IF_LAST, .number = 2}};

static struct buf out;

/* Print `out` as a seed for `target`, then clear `out`. Some targets pick a decoder by the seed's
 * first byte. Pass that byte as `selector`, or pass NO_SELECTOR to omit it. */
static void emit(const char *target, int selector)
{
    printf("%s_fuzz ", target);
    if (selector != NO_SELECTOR) printf("%02x", (unsigned)selector);
    for (size_t i = 0; i < out.len; i++)
        printf("%02x", out.data[i]);
    printf("\n");
    out.len = 0;
}

/* Append a transaction with checks, an attribute, a cursor, an erasure, a trim and a record. */
static void put_txn(struct slice payload, struct buf *to)
{
    const struct txn_set set = {KEY, VALUE, TXN_SET_STAMP};
    const struct txn_advance advance = {.key = KEY, .seq = 1, .ordinal = 1};
    const struct txn_record record = {1, RECORD_COUNTED, 0, payload, &KEY, 1};
    const seq_t erased = 1;
    const struct txn txn = {.stream = STREAM,
                            .producer = KEY,
                            .n = 1,
                            .trim = 1,
                            .checks = CHECKS,
                            .checks_count = ARRAY_COUNT(CHECKS),
                            .sets = &set,
                            .sets_count = 1,
                            .advances = &advance,
                            .advances_count = 1,
                            .erases = &erased,
                            .erases_count = 1,
                            .records = &record,
                            .records_count = 1};
    CHECK(txn_encode(&txn, to) == 0);
}

static void emit_txns(void)
{
    static const uint8_t zeros[ENTRY_PACK_BYTES_MIN]; /* Long enough to be compressed. */
    put_txn(VALUE, &out);
    emit("txn", NO_SELECTOR);
    const struct txn keyed = {.stream = STREAM,
                              .records = &(struct txn_record){.payload = VALUE},
                              .records_count = 1,
                              .forget_producers = 1,
                              .keep_digest = true,
                              .packed = true,
                              .keys = {&(struct txn_key){KEY, 1}, 1}};
    CHECK(txn_encode(&keyed, &out) == 0);
    emit("txn", NO_SELECTOR);
    outcome_encode(&OUTCOME, &out);
    emit("txn", NO_SELECTOR);
    for (int large = 0; large <= 1; large++) {
        struct entry entry = {.seeded = large, .indexes_trims = large};
        struct buf txn = {0};
        put_txn(large ? (struct slice){zeros, sizeof(zeros)} : VALUE, &txn);
        entry_add(&entry, buf_bytes(&txn));
        entry_close(&entry, 1, &out);
        emit("txn", NO_SELECTOR);
        entry_free(&entry);
        buf_free(&txn);
    }
}

/* Emit seeds for cold history: the last two records of a `struct cold_piece`, the encoded piece,
 * its S3 object name, and transactions that archive or recall records. */
static void emit_cold(void)
{
    struct cold_object object = {0};
    struct cold_piece piece;
    struct record_view record = RECORD;
    struct buf part = {0};
    char name[COLD_NAME_TEXT_BYTES];
    for (record.seq = COLD_PIECE_RECORDS - 1; record.seq <= COLD_PIECE_RECORDS; record.seq++)
        record_encode(&record, &out);
    struct reader records = reader_of(buf_bytes(&out));
    CHECK(cold_object_add(&object, STREAM, &records, &piece) == 0);
    emit("cold", NO_SELECTOR);
    cold_piece_encode(&piece, &out);
    emit("cold", NO_SELECTOR);
    cold_name_text(&piece.object, name);
    buf_put(&out, name, strlen(name));
    emit("cold", NO_SELECTOR);
    for (enum txn_cold_kind kind = TXN_COLD_PIECE; kind <= TXN_COLD_RECALL; kind++, part.len = 0) {
        if (kind == TXN_COLD_PIECE)
            cold_piece_encode(&piece, &part);
        else
            record_encode(&RECORD, &part);
        struct txn txn = {.stream = STREAM, .cold_kind = kind, .cold = buf_bytes(&part)};
        CHECK(txn_encode(&txn, &out) == 0);
        emit("txn", NO_SELECTOR);
    }
    cold_object_close(&object);
    buf_free(&part);
}

/* store_fuzz adds the magic number and the checksum itself, so that mutated inputs still pass those
 * checks. */
static void strip_magic_and_checksum(void)
{
    out.len -= 16;
    memmove(out.data, out.data + 8, out.len);
}

/* The selector bytes must match the cases of LLVMFuzzerTestOneInput() in tests/log/store_fuzz.c. */
static void emit_store(void)
{
    struct rows_packer packer = {0};
    struct row_key key;
    CHECK(producer_row_add(&out, (struct slice){0},
                           &(struct producer_outcome){.first = 1, .last = 1}, true));
    emit("store", 0);
    head_row_put(&out, &(struct stream_head){.first = 2, .trimmed = 1, .producers_forgotten = 1});
    emit("store", 0);
    const struct txn_record batch[4] = {{.payload = VALUE}, {.flags = RECORD_COUNTED}};
    (void)packed_row_put(&out, &(struct record_view){.producer = KEY}, batch, ARRAY_COUNT(batch));
    emit("store", 0);
    record_row_put(&out, &RECORD);
    for (seq_t seq = 1; seq <= 2; seq++) {
        row_key_record(&key, STREAM, seq);
        rows_pack(&packer, &(struct row){row_key_bytes(&key), buf_bytes(&out), seq, 0});
    }
    emit("store", 0);
    buf_put(&out, packer.bytes.data, packer.bytes.len);
    emit("store", 1);
    run_footer_put(&out, &(struct run_footer){.id = 1,
                                              .to = 2,
                                              .rows_count = 2,
                                              .streams_count = 1,
                                              .filter_offset = 64,
                                              .filter_blocks = 1,
                                              .top = buf_bytes(&packer.bytes)});
    emit("store", 7);
    buf_free(&packer.bytes);

    struct manifest_run run = {.number = 1, .id = 1, .bytes = 100, .to = 9};
    manifest_encode(
        &(struct manifest){
            .facts = FACTS, .run_next = 2, .runs = &run, .runs_count = 1, .erased = {5, 1, true}},
        &out);
    strip_magic_and_checksum();
    emit("store", 3);
    facts_encode(&FACTS, &out);
    emit("store", 4);
    record_encode(&RECORD, &out);
    emit("store", 5);
    static struct backup_part part = {2, {{1, 0, 5, 100}, {2, 5, 9, 100}}};
    backup_encode(
        &(struct backup){.cluster = 1, .level = 1, .number = 2, .parts_count = 1, .parts = &part},
        &out);
    strip_magic_and_checksum();
    emit("store", 6);
    backup_rows_encode(&(struct backup_rows){.cluster = 1, .run_bytes = 100, .facts = FACTS}, &out);
    emit("store", 6);
    item_encode(&ITEM, &out);
    emit("store", 8);
    stream_head_encode(&HEAD, &out);
    emit("store", 9);
}

static void emit_requests(void)
{
    wire_hello_encode(&(struct wire_hello){1, WIRE_VERSION_MAX, 1, 1}, &out);
    emit("wire", WIRE_HELLO);
    wire_txn_begin(1, &out);
    put_txn(VALUE, &out);
    emit("wire", WIRE_TXN);
    const struct store_query query = {.kind = STORE_ATTRIBUTES,
                                      .stream = STREAM,
                                      .prefix = KEY,
                                      .checks = CHECKS,
                                      .checks_count = ARRAY_COUNT(CHECKS),
                                      .limit_count = 1,
                                      .limit_bytes = 100};
    CHECK(wire_query_encode(&(struct wire_query){.id = 1, .query = query}, &out) == 0);
    emit("wire", WIRE_QUERY);
    wire_heads_encode(1, 1, &STREAM, 1, &out);
    emit("wire", WIRE_HEADS);
    wire_tail_open_encode(&(struct wire_tail_open){1, STREAM, WIRE_TAIL_HEADS, 1, 1}, &out);
    emit("wire", WIRE_TAIL_OPEN);
    wire_signal_encode(&(struct wire_signal){STREAM, VALUE}, &out);
    emit("wire", WIRE_SIGNAL);
    wire_claim_encode(&(struct wire_claim){false, STREAM, KEY, VALUE}, &out);
    emit("wire", WIRE_CLAIMS);
    wire_changed_encode(&(struct wire_changed){1, 0, 1, STREAM, 1}, &out);
    emit("wire", WIRE_CHANGED);
    seed_encode(&(struct seed){SEED_BYTES, 1, 0, 1, VALUE}, &out);
    emit("wire", WIRE_SEED);
    cut_message_encode(&(struct cut_message){CUT_PIN, 0, 2, {{0, 1, 2, 1}, {3, 1, 2, 0}}}, &out);
    emit("wire", WIRE_CUT);
}

static void emit_replies(void)
{
    const struct wire_end end = {.id = 1};
    wire_welcome_encode(&(struct wire_welcome){WIRE_VERSION_MAX, 1, 1}, &out);
    emit("wire", WIRE_WELCOME);
    wire_map_encode(&(struct wire_map){1, 1, 4, 1, 1, {{1, {"127.0.0.1", 7001}}}}, &out);
    emit("wire", WIRE_MAP);
    wire_leaders_encode(&(struct wire_leader){0, 1, 1}, 1, &out);
    emit("wire", WIRE_LEADERS);
    wire_txn_done_encode(&(struct wire_txn_done){end, OUTCOME}, &out);
    emit("wire", WIRE_TXN_DONE);
    wire_query_done_encode(
        &(struct wire_query_done){.end = end, .head = HEAD, .rows_count = 1, .rows = VALUE}, &out);
    emit("wire", WIRE_QUERY_DONE);
    wire_heads_done_encode(&(struct wire_heads_done){end, 1, 1, VALUE}, &out);
    emit("wire", WIRE_HEADS_DONE);
    wire_changed_done_encode(&(struct wire_changed_done){end, 1, 1, false, 1, VALUE}, &out);
    emit("wire", WIRE_CHANGED_DONE);
    wire_events_begin(1, &out);
    for (enum wire_event_kind kind = WIRE_EVENT_STARTED; kind < WIRE_EVENT_KINDS_END; kind++)
        wire_event_encode(&(struct wire_event){kind, HEAD, RECORD, ITEM, KEY, VALUE}, &out);
    emit("wire", WIRE_TAIL_EVENTS);
}

static void emit_links(void)
{
    link_hello_encode(
        &(struct link_hello){.cluster = 1, .from = 257, .to = 2, .level = 14, .level_max = 15},
        &out);
    emit("links", NO_SELECTOR);
    link_alive_encode(&(struct link_alive){2, 1, 1, true}, &out);
    emit("links", NO_SELECTOR);
    link_items_begin(&(struct link_state){1, LINK_STATE_LOW}, &out);
    buf_u8(&out, 1);
    buf_u32(&out, (uint32_t)VALUE.len);
    buf_put(&out, VALUE.data, VALUE.len);
    emit("links", NO_SELECTOR);
    frame_put(&out, LINK_MAP, VALUE);
    frame_put(&out, LINK_ALIVE, KEY);
    emit("frame", 3); /* frame_fuzz splits its input into pieces of selector + 1 bytes. */
}

/* Emit an INSTALL_OPENED message. The other snapshot installation messages contain only integers,
 * so their seeds are listed in items_fuzz.seeds. */
static void emit_install(void)
{
    buf_u8(&out, INSTALL_OPENED);
    buf_u16(&out, 0);   /* The partition. */
    buf_u64(&out, 1);   /* The id of the replica copy. */
    buf_u64(&out, 0);   /* The copy's base index. */
    buf_u64(&out, 100); /* The copy's size. */
    facts_encode(&FACTS, &out);
    emit("items", 2);
}

static void emit_gate(void)
{
    char address[GATE_ADDRESS_BYTES], payload[8] = "payload";
    gate_address(257, address);
    struct raft_server server = {257, address, RAFT_VOTER};
    struct raft_entry entries[] = {
        {.term = 1, .type = RAFT_COMMAND, .buf = {payload, sizeof(payload)}},
        {.term = 2, .type = RAFT_BARRIER, .buf = {payload, sizeof(payload)}}};
    const struct raft_message messages[] = {
        {.type = RAFT_IO_APPEND_ENTRIES, .append_entries = {2, 1, 1, 1, entries, 2}},
        {.type = RAFT_IO_APPEND_ENTRIES_RESULT, .append_entries_result = {2, 0, 3}},
        {.type = RAFT_IO_REQUEST_VOTE, .request_vote = {2, 257, 1, 1, false, true}},
        {.type = RAFT_IO_REQUEST_VOTE_RESULT, .request_vote_result = {2, true, raft_tribool_true}},
        {.type = RAFT_IO_INSTALL_SNAPSHOT,
         .install_snapshot = {2, 3, 1, {&server, 1}, 1, {payload, sizeof(payload)}}},
        {.type = RAFT_IO_TIMEOUT_NOW, .timeout_now = {2, 3, 1}},
    };
    for (size_t i = 0; i < ARRAY_COUNT(messages); i++) {
        gate_msg_encode(&out, &(struct gate_envelope){.from = 257, .to = 258}, &messages[i]);
        emit("gate", NO_SELECTOR);
    }
    gate_configuration_write(&out, &(struct raft_configuration){&server, 1});
    emit("gate", NO_SELECTOR);
}

int main(void)
{
    emit_txns();
    emit_cold();
    emit_store();
    emit_requests();
    emit_replies();
    emit_links();
    emit_install();
    emit_gate();
    buf_free(&out);
    return 0;
}
