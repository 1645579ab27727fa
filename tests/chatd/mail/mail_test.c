/* tests/chatd/mail/mail_test.c -- addresses and sender names cannot break out of their header. */
#include "chatd/mail/mail.h"

#include <criterion/criterion.h>
#include <stdlib.h>

#include "chatd/mail/smtp.h"

TestSuite(mail, .timeout = 60);

Test(mail, an_address_has_one_mailbox_and_no_line_break)
{
    static const char *const GOOD[] = {"a@b", "zoe.smith+x@mail.example.org", "zoë@exämple.org"},
                             *const BAD[] = {"",
                                             "zoe",
                                             "@example.org",
                                             "zoe@",
                                             "zoe@@example.org",
                                             "zoe@example.org,eve@example.org",
                                             "zoe@example.org\r\nBcc: eve@example.org",
                                             "zoe @example.org",
                                             "<zoe@example.org>",
                                             "\"a b\"@example.org",
                                             "zoe@-example.org"};
    for (size_t i = 0; i < ARRAY_COUNT(GOOD); i++)
        cr_expect(mail_address_valid(slice_str(GOOD[i])), "%s", GOOD[i]);
    for (size_t i = 0; i < ARRAY_COUNT(BAD); i++)
        cr_expect_not(mail_address_valid(slice_str(BAD[i])), "%s", BAD[i]);
    cr_expect(smtp_url_valid("smtp://mail.example.org:587"));
    cr_expect_not(smtp_url_valid("http://mail.example.org"));
    cr_expect_not(smtp_url_valid("smtp://user:password@mail.example.org"));
}

Test(mail, an_international_domain_is_written_in_ascii)
{
    static const char *const CASES[][2] = {{"zoë@Exämple.org", "zoë@xn--exmple-cua.org"},
                                           {"zoe@straße.example", "zoe@xn--strae-oqa.example"},
                                           {"Zoe@Example.org", "Zoe@Example.org"}};
    char out[MAIL_ENCODED_BYTES];
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        cr_assert(mail_encode_address(CASES[i][0], out), "%s", CASES[i][0]);
        cr_expect_str_eq(out, CASES[i][1]);
    }
    cr_expect_not(mail_encode_address("zoe@example.org＞，＜eve＠example.org", out));
    cr_expect_not(mail_encode_address("zoe@ex\xe4mple.org", out));
}

Test(mail, the_sender_may_have_a_name)
{
    static const char *const CASES[][2] = {
        {"a@b", "From: Parley <a@b>\r\n"},
        {"<a@b>", "From: Parley <a@b>\r\n"},
        {"Parley Chat <a@b>", "From: Parley Chat <a@b>\r\n"},
        {"\"Example, Inc. <IT>\"<a@b>", "From: \"Example, Inc. <IT>\" <a@b>\r\n"},
        {"\"a\\\"b\" <a@b>", "From: =?utf-8?b?YSJi?=\r\n <a@b>\r\n"},
        {"Zoë <a@b>", "From: =?utf-8?b?Wm/Dqw==?=\r\n <a@b>\r\n"}};
    static const char *const BAD[] = {"", "A <a@b", "A <>", "A\r\nBcc: c@d <a@b>", "Zo\xeb <a@b>"};
    char *name, *address;
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        struct buf out = {0};
        cr_assert(mail_parse_sender(CASES[i][0], &name, &address), "%s", CASES[i][0]);
        mail_write(
            &(struct mail){
                .from = address, .from_name = name, .to = "c@d", .subject = "", .text = ""},
            &out);
        buf_u8(&out, 0);
        cr_expect_not_null(strstr((char *)out.data, CASES[i][1]), "%s", (char *)out.data);
        buf_free(&out);
        free(name);
        free(address);
    }
    for (size_t i = 0; i < ARRAY_COUNT(BAD); i++)
        cr_expect_not(mail_parse_sender(BAD[i], &name, &address), "%s", BAD[i]);
}
