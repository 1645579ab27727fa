"""Text that was edited out stays gone after a restore, even if the message or the edit is in cold history."""
from typing import Any

from kit import cli, main, until, watch, zipped
from with_buckets import OLD, WithBuckets


def import_messages(count: int, first: dict[str, Any]) -> None:
    messages = [{"type": "message", "user": "ana", "ts": f"{OLD + 1 + i}.000100", "text": f"{i}"} for i in range(count)]
    messages[0] |= first
    cli("import", zipped(f"{count}.zip", {
        "users.json": [{"id": "ana", "name": "ana", "profile": {"real_name": "ana", "email": "ana@x.example"}}],
        "channels.json": [{"id": "old", "name": "old", "created": OLD, "creator": "ana", "members": ["ana"]}],
        "old/2017-07-14.json": messages})).ok()


class ColdEdits(WithBuckets):
    def test_the_old_text_does_not_come_back(self) -> None:
        ana, chat, messages = self.make_cold_history()
        cli("backup", "backups").ok()
        import_messages(300, {"text": "edited long ago", "edited": {"ts": f"{OLD + 101}.000100"}})
        (edit,) = (event for event in ana.events(chat) if event["k"] == "edit")
        self.stop()
        self.start()  # The leader looks for old records when it starts.
        watch("cold", "status", "--json").until("the edit is cold", lambda status: status.json["records"] >= edit["s"])
        until(lambda: "s" in ana.ask("send", c=chat, key="k", k="edit", re=messages[1]["s"], b={"text": "edited now"}))
        self.parley("backup", "revocations", "backups").ok()
        self.restore("backups")
        shown = [event.get("e", event)["b"]["text"] for event in ana.events(chat, fold=True) if event["k"] == "msg"]
        self.assertEqual(shown[:3], ["(This message was edited, and a restore lost its new text.)", "edited now", "2"])


main()
