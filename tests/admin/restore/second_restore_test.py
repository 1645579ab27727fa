"""A cluster that was itself restored is replaced with a backup of an earlier cluster."""
import json
from pathlib import Path

from kit import FRONT, MonthlyCase, User, cli, main, post, request, until

CHAT = "d/alice/alice"


class SecondRestore(MonthlyCase):
    def back_up(self) -> None:
        self.init_repository()
        cli("backup").ok()

    def save_revocations(self) -> None:
        self.init_repository()
        self.assertNotIn("warning", cli("backup", "revocations").ok().out)

    def test_what_each_restored_cluster_revoked_holds(self):
        _, first, second = (self.alice.send(CHAT, text) for text in ("kept", "first", "second"))
        group = self.alice.ask("chat.new", key="g", title="G", users=["banned", "off", "kept"])["c"]
        self.cluster.user("off").do("me.set", name="Off")
        self.back_up()
        (oldest,) = Path("backups").glob("2*")

        self.restore("backups", "--partitions", 2)
        self.alice.send(CHAT, k="del", re=first)
        self.alice.do("chat.ban", c=group, users=["banned"])
        self.save_revocations()
        self.restore("backups")  # The restored cluster has no backup yet.
        self.assertEqual(self.texts(CHAT), ["kept", "second"])

        self.alice.send(CHAT, k="del", re=second)
        cli("user", "deactivate", "u/off").ok()
        self.back_up()
        self.assertNotIn("not applied", self.restore(oldest, "--revocations", "backups").out)
        self.assertEqual(self.texts(CHAT), ["kept"])
        users = map(self.cluster.user, ["banned", "off", "kept"])
        self.assertEqual([user.id for user in users if "ev" in user.ask("hist", c=group)], ["kept"])

    def test_a_first_restore_that_went_too_far_back_costs_no_message_or_account(self):
        shared = self.alice.send(CHAT, "shared")
        cli("backup", "early").ok()
        code = cli("invite", "--url", FRONT, "--json").ok().json["code"]
        account = {"login": "new", "password": "a long password"}
        user = post("join", {"code": code, "name": "New", **account})["user"]
        cli("user", "role", user, "guest").ok()  # So the restored cluster knows the id, but not the account.
        bot = cli("bot", "add", "Helper", "--json").ok().json["user"]
        token = cli("bot", "token", bot).ok().stdout.strip()
        late = self.alice.send(CHAT, "late")
        cli("backup", "late").ok()

        self.restore("early", "--revocations", "late")
        self.assertEqual(self.alice.send(CHAT, "with the same number"), late)
        for seq in shared, late:
            self.alice.send(CHAT, k="del", re=seq)
        cli("backup", "revocations", "restored").ok()

        self.assertNotIn("warning", self.restore("late", "--revocations", "restored").out)
        self.assertEqual(self.texts(CHAT), ["late"])
        self.assertNotIn("user", post("login", account))
        for returned in user, bot:
            cli("user", "activate", returned).ok()
        self.assertEqual(post("login", account)["user"], user)
        self.assertNotIn("u", User(bot, token).ask("me.get"))
        renewed = User(bot, cli("bot", "token", bot).ok().stdout.strip())
        until(lambda: renewed.ask("me.get").get("u") == bot, "the new token works")

    def test_an_account_that_returns_is_deactivated_and_yields_to_a_newer_use_of_its_login(self):
        password = "a long password"

        def join(login: str) -> str:
            code = cli("invite", "--url", FRONT, "--json").ok().json["code"]
            return post("join", {"code": code, "name": "A colleague", "login": login, "password": password})["user"]

        def users_of(*logins: str) -> list[str | None]:
            return [post("login", {"login": login, "password": password}).get("user") for login in logins]

        older = join("older")
        cli("backup", "early").ok()
        left, displaced, away = map(join, ["left", "desk", "away"])
        self.back_up()
        (late,) = Path("backups").glob("2*")

        self.restore("early", "--revocations", "backups")
        cli("user", "deactivate", join("left")).ok()
        cli("user", "set-login", join("away"), "renamed").ok()
        cli("user", "set-login", older, "desk").ok()
        self.save_revocations()

        result = self.restore(late, "--revocations", "backups", "--partitions", 2)
        self.assertEqual(users_of("left", "desk", "away"), [None, older, None])
        for row in f"{left} +left", f"{displaced} +A colleague", f"{away} +away", "parley user activate":
            self.assertRegex(result.out, row)
        self.assertNotIn(older, result.out)

        cli("user", "activate", left).ok()
        self.save_revocations()
        self.assertEqual(self.restore(late, "--revocations", "backups", "--json").json["returned"], [])
        self.assertEqual(users_of("left", "desk", "away"), [left, older, None])

    def test_a_first_restore_without_revocations_undoes_nothing_in_a_newer_backup(self):
        alice, bob = self.alice, self.cluster.user("bob")
        group = alice.ask("chat.new", key="g", title="G", users=["banned"])["c"]
        cli("retention", group, "--yes", "--days", 7).ok()
        cli("backup", "early").ok()
        alice.do("chat.add", c=group, users=["bob"])
        alice.send(group, "for Bob")
        cli("retention", group, "--yes", "--days", 700).ok()
        cli("org", "second-factor", "admins").ok()
        cli("backup", "late").ok()

        self.restore("early", "--revocations", "none")
        alice.do("chat.ban", c=group, users=["banned"])
        alice.do("chat.add", c=group, users=["bob"])
        alice.do("chat.role", c=group, users=["bob"], role="admin")
        cli("org", "notifications", "none").ok()
        cli("backup", "revocations", "restored").ok()

        result = self.restore("late", "--revocations", "restored")
        cli("retention", group).want("the policy", 0, "700 days")
        cli("org", "second-factor").want("the requirement", 0, "administrators need")
        self.assertIn("for Bob", str(bob.events(group)))
        self.assertEqual(alice.ask("chat.bans", c=group)["users"], ["banned"])
        self.assertIn("repeat any changes", result.out)

    def test_a_logout_holds_for_a_session_that_a_restore_without_revocations_had_lost(self):
        account = {"login": "bob", "password": "a long password"}

        def log_in() -> dict[str, str]:
            def attempt() -> str | None:
                return request("/v1/login", json.dumps(account).encode(), {"Origin": FRONT})[1]["Set-Cookie"]

            return {"Cookie": until(attempt, "Bob logs in").split(";")[0]}

        code = cli("invite", "--url", FRONT, "--json").ok().json["code"]
        user = post("join", {"code": code, "name": "Bob", **account})["user"]
        desktop = log_in()
        cli("backup", "early").ok()
        laptop = log_in()
        cli("backup", "late").ok()

        self.restore("early", "--revocations", "none")
        self.assertNotIn("t", post("me.session.end", {"all": True}, desktop))
        cli("backup", "revocations", "restored").ok()

        self.restore("late", "--revocations", "restored")
        self.assertEqual([post("me.get", {}, browser).get("u") for browser in (desktop, laptop)], [user, None])

    def test_two_folders_with_the_same_revocations_cause_no_conflict(self):
        cli("backup", "early").ok()
        cli("org", "second-factor", "admins").ok()
        cli("backup", "late").ok()
        cli("backup", "revocations", "early").ok()
        self.restore("early", "--revocations", "late")
        cli("org", "second-factor", "everyone").ok()
        policy = cli("org", "second-factor", "--json").ok().json
        cli("backup", "revocations", "restored").ok()
        self.restore("early", "--revocations", "restored")
        self.assertEqual(cli("org", "second-factor", "--json").ok().json, policy)

    def check_both_clusters_revocations_hold(self, first: str, second: str) -> None:
        """Restore `first` without revocations, and then `second` with those of both clusters."""
        code = cli("invite", "--url", FRONT, "--uses", 9, "--json").ok().json["code"]
        fields = {"code": code, "name": "A colleague", "password": "a long password"}
        ids = {each: post("join", {"login": each, **fields})["user"] for each in ("before", "between", "idle", "same")}

        def working(*logins: str) -> list[str]:
            return [each for each in logins if "user" in post("login", {"login": each, "password": fields["password"]})]

        group = self.alice.ask("chat.new", key="g", title="G", users=["bob", "dana"])["c"]
        cli("user", "role", ids["same"], "admin").ok()
        cli("backup", "early").ok()
        self.assertEqual(working(*ids), list(ids))
        cli("chat", "owner", group, "u/bob").ok()
        cli("backup", "late").ok()
        for login in "before", "idle":
            cli("user", "logout", ids[login], "--remove-password").ok()
        cli("backup", "revocations", second).ok()

        self.restore(first, "--revocations", "none")
        self.assertEqual(working("before", "same"), ["before", "same"])
        cli("user", "logout", ids["between"], "--remove-password").ok()
        cli("user", "role", ids["same"], "member").ok()
        cli("chat", "owner", group, "u/dana").ok()
        self.back_up()

        listed = self.restore(second, "--revocations", "backups", "--json").json["returned"]
        for row in listed:
            cli("user", "activate", row["user"]).ok()
        self.assertEqual(working(*ids), ["same"])
        conflicts = {row["login"]: row["conflicts"] for row in listed}
        self.assertEqual(conflicts["before"], ["password"])
        self.assertNotIn("same", conflicts)
        self.assertNotEqual(cli("user", "show", ids["same"], "--json").ok().json.get("rank"), "admin")
        members = self.alice.ask("chat.members", c=group)["members"]
        self.assertEqual([member["u"] for member in members if member["role"] == "owner"], ["dana"])

    def test_the_same_backup_after_a_restore_without_revocations_gives_nothing_back(self):
        self.check_both_clusters_revocations_hold("early", "early")
        self.back_up()
        third = self.restore("early", "--revocations", "backups", "--json")
        self.assertEqual(third.json["returned"], [], "nobody needs a second review")

    def test_a_newer_backup_after_a_restore_without_revocations_gives_nothing_back(self):
        self.check_both_clusters_revocations_hold("early", "late")

    def test_an_older_backup_after_a_restore_without_revocations_gives_nothing_back(self):
        self.check_both_clusters_revocations_hold("late", "early")


main()
