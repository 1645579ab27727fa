/* chatd/rpc/rows_org.c -- slash commands, and the operations of administrators. */
#include "chatd/bots/bot.h"
#include "chatd/bots/command.h"
#include "chatd/rpc/rows.h"

static const struct op_row ORG[] = {
    {"command", op_command,
     "Asks the server of a slash command, as `/deploy web` does in the web client. It has 3 s.",
     "{\"c\":\"<GROUP>\",\"name\":\"deploy\",\"text\":\"web\"}",
     FIELDS({"c", "chat", 0, NEEDED, "the group"},
            {"name", "string", COMMAND_NAME_BYTES_MAX, NEEDED, "which command, without the slash"},
            {"text", "string", BODY_BYTES_MAX, OPTION, "what stands behind it"}),
     "{\"text\":\"web is on its way\"}",
     FIELDS(
         {"text", "string", 0, OPTION,
          "the answer, for the asker alone; one for everybody is a message of the command's bot"})},

    {"commands", op_commands, "Lists the slash commands of a group.", "{\"c\":\"<GROUP>\"}",
     FIELDS({"c", "chat", 0, NEEDED, "the group"}),
     "{\"commands\":[{\"name\":\"deploy\",\"help\":\"SERVICE: brings out its latest build\"}]}",
     FIELDS({"commands", "offer[]", 0, NEEDED, "by name"})},

    {"report", op_report,
     "Shows a message to the administrators of the organisation, as it is now. Once more for the "
     "same message changes nothing.",
     "{\"c\":\"<CHAT>\",\"s\":1,\"why\":\"spam\"}",
     FIELDS({"c", "chat", 0, NEEDED, "the chat"},
            {"s", "seq", 0, NEEDED,
             "the message, or a call, reaction, pin or edit that a member sent"},
            {"why", "string", 1000, OPTION, "what is wrong with it"}),
     "{}", NOTHING},

    {"reports", op_reports,
     "Lists what was reported, the latest first; for administrators of the organisation.",
     "{\"limit\":20}",
     FIELDS(
         {"before", "int", 0, OPTION, "`before` of the last page"},
         {"limit", "int", 100, OPTION, "reports in the answer; default 20, fewer of large ones"}),
     "{\"reports\":[{\"id\":1,\"ts\":1790000000456,\"by\":\"alice\",\"c\":\"d/alice/bob\",\"s\":1,"
     "\n           "
     "\"u\":\"bob\",\"why\":\"spam\",\"ev\":{\"c\":\"d/alice/bob\",\"s\":1,\"ts\":1790000000123,"
     "\n           "
     "\"u\":\"bob\",\"n\":1,\"k\":\"msg\",\"o\":1,\"b\":{\"text\":\"Buy!\"}}}],\"more\":false}",
     FIELDS({"reports", "report[]", 0, NEEDED, "a page of reports"},
            {"before", "int", 0, OPTION, "for the next page, if there are more"},
            {"more", "bool", 0, NEEDED, "whether there are more"})},

    {"report.close", op_report_close,
     "Erases the copy of a message that was reported; `reports` tells who did it. For "
     "administrators of the organisation. 409 `GONE`: it is closed, or there is none.",
     "{\"id\":1}", FIELDS({"id", "int", 0, NEEDED, "the report"}), "{}", NOTHING},

    {"audit", op_audit,
     "Lists what administrators and operators did, the latest first; for administrators of the "
     "organisation.",
     "{\"limit\":20}",
     FIELDS({"before", "int", 0, OPTION, "`before` of the last page"},
            {"limit", "int", 100, OPTION, "acts in the answer; default 20"}),
     "{\"acts\":[{\"id\":2,\"ts\":1790000000456,\"by\":\"alice\",\"from\":\"192.0.2.7\","
     "\n           "
     "\"what\":\"user.silence\",\"on\":\"mallory\",\"how\":\"no longer\",\"end\":\"done\"}],"
     "\n           \"more\":false}",
     FIELDS({"acts", "act[]", 0, NEEDED, "a page of acts; it may be short, and others follow"},
            {"before", "int", 0, OPTION, "for the next page, if there are more"},
            {"more", "bool", 0, NEEDED, "whether there are more"})},

    {"bot.add", op_bot_add, "Makes a [bot](#bots). For administrators of the organisation.",
     "{\"name\":\"Build bot\"}",
     FIELDS({"name", "string", ACCOUNT_NAME_BYTES_MAX, NEEDED, "what it is called"}),
     "{\"u\":\"bot:abcdefghijklmno\",\"token\":\"bot:abcdefghijklmno.SECRET\"}",
     FIELDS({"u", "user", 0, NEEDED, "the bot"},
            {"token", "string", 0, NEEDED, "its token, which is told only now"})},

    {"bot.adopt", op_bot_adopt,
     "Takes over a [suspended](#bots) webhook or bot, and replaces its secret. Owners and admins "
     "of "
     "a group adopt its webhooks; administrators of the organization adopt other bots.",
     "{\"user\":\"<SUSPENDED>\"}",
     FIELDS({"user", "user", 0, NEEDED, "the bot"},
            {"c", "chat", 0, OPTION, "the group of a webhook; leave it out for other bots"}),
     "{\"u\":\"bot:abcdefghijklmno\",\"token\":\"bot:abcdefghijklmno.SECRET\"}",
     FIELDS(
         {"u", "user", 0, NEEDED, "the bot"},
         {"token", "string", 0, OPTION, "its new token, returned only once"},
         {"path", "string", 0, OPTION, "instead, for a webhook: its new path, as in `hook.new`"})},

    {"bot.remove", op_bot_remove,
     "Ends a bot's token, on every front-end, and takes it out of its groups. For administrators "
     "of the organisation.",
     "{\"user\":\"<BOT>\"}", FIELDS({"user", "user", 0, NEEDED, "the bot"}), "{}", NOTHING},

    {"user.silence", op_user_silence,
     "Silences a user until a time: they write, react and call nowhere, on no device. For "
     "administrators of the organisation; whom operators named one, operators silence.",
     "{\"user\":\"mallory\",\"until\":4000000000000}",
     FIELDS({"user", "user", 0, NEEDED, "whom"},
            {"until", "time", 0, NEEDED, "then it ends by itself; 0: now"}),
     "{}", NOTHING},

    {"user.reset", op_user_reset,
     "Makes a link by which somebody who has an account here sets a new password: the page with "
     "`#reset=` and the code behind. It is good for a day, and once. For administrators of the "
     "organisation; whom operators named one, operators make it.",
     "{\"user\":\"<ACCOUNT>\"}", FIELDS({"user", "user", 0, NEEDED, "whose"}),
     "{\"code\":\"ua2b3c4d5e6f7g2h.LSoDp2pm_q4pr8rrfMDOhg3SomETPb_MO_7FJ-4AuqM\","
     "\n           \"until\":1790000000000}",
     FIELDS({"code", "string", 0, NEEDED, "told this once: a hash of it is kept"},
            {"until", "time", 0, NEEDED, "when it ends"})},
};
const struct op_subject ORG_ROWS = {ORG, ARRAY_COUNT(ORG)};
