"""What admin/docs/ldap.md promises, against OpenLDAP."""
import json
import os
import re
import socket
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from kit import FRONT, PORT, TESTED, at, cli, main, metric, paused, run, until, watch, zipped
from kit.client import DIRECT
from kit.ldap import BASE, PASSWORD, Slapd, ldif
from kit.one_node import clock_at
from ldap_case import Browser, LdapCase, Passkey, attempt, log_in, single_sign_on, start_provider

LOCAL = "a local password"
URL = "--url", FRONT


def local_account(name, login):
    browser = Browser()
    browser.do("join", code=re.search(r"#join=(\S+)", cli("invite", *URL).ok().out)[1], name=name, login=login,
               password=LOCAL)
    return browser


def reset_code(user, *flags):
    return re.search(r"#reset=(\S+)", cli("user", "reset", user, *URL, *flags).ok().out)[1]


def audited():
    entries = map(json.loads, cli("audit", "--json").ok().stdout.splitlines())
    return [(entry["what"], entry["on"]) for entry in entries if entry.get("operator") == "LDAP"]


class OpenLdap(LdapCase):
    def begin(self, *logins, **settings):
        self.start(Slapd(self.cluster, logins), **{"ldap_users": "(!(employeeType=former))", **settings})
        return self.directory

    def restore(self, *arguments):
        self.front.stop().ok()
        self.cluster.wipe(1)
        self.cluster.node(1)
        result = cli("restore", *arguments, "--nodes", at(1)).ok()
        self.front = self.cluster.front(1, build=TESTED, config="chatd.ini")
        until(lambda: metric(1101, "chatd_ldap_syncs_total"), "the first sync")
        return result

    def test_only_the_password_of_exactly_one_entry_logs_in(self):
        odd = "a*(b)\\2a"
        directory = self.begin("anna")
        self.assertIn({"way": "ldap"}, Browser().do("ways")["ways"])
        with ThreadPoolExecutor(6) as pool:
            browsers = list(pool.map(log_in, ["anna", " ANNA ", "anna@example.test"] * 2))
        self.assertEqual({browser.id for browser in browsers}, {self.show("anna")["user"]})
        self.assertEqual(self.show("anna")["name"], "Anna")
        for login in "*", "an*", "anna)(uid=anna", "\\61nna", "anna\0", "(", "parley":
            self.assertIn(attempt(login), ("AUTH", "FIELD"), login)
        for password in "", "\0", "wrong", "managed":
            self.assertIn(attempt("anna", password), ("AUTH", "FIELD"), password)
        directory.add("odd", uid=odd, mail="anna@example.test")
        directory.add("gone", employeeType="former")
        self.assertEqual([attempt(login) for login in (odd, "anna@example.test", "gone")], ["ok", "AUTH", "AUTH"])

    def test_guesses_count_for_the_entry_however_it_is_spelled(self):
        self.begin("anna berg", "ben")
        known = log_in("anna berg")
        known.do("logout")
        self.assertEqual(attempt("anna  berg"), "ok")
        for spaces in range(2, 12):
            self.assertEqual(attempt(f"anna{' ' * spaces}berg", "wrong"), "AUTH")
        self.assertEqual([attempt("anna berg"), attempt("ben")], ["AUTH", "ok"])
        known.do("login", login="anna berg@example.test", password=PASSWORD)

    def test_the_company_password_guards_the_second_factor_and_no_local_one_can_be_set(self):
        directory = self.begin("anna")
        log_in("anna")
        cli("user", "logout", "anna", "--remove-password").want("a warning", 0, "still works")
        anna = log_in("anna")
        self.assertTrue(anna.do("me.sessions")["ldap"])
        self.assertEqual(anna.ask("me.password", old=PASSWORD, new=LOCAL), "DENIED")
        secret = anna.do("factor")["secret"]
        app = {"secret": secret, "otp": run("oathtool", "--totp", "-b", secret).stdout.strip()}
        directory.set("anna", userPassword="changed")
        self.assertEqual([anna.ask("factor/enable", **app, **old) for old in ({}, {"old": PASSWORD})],
                         ["FIELD", "DENIED"])
        codes = anna.do("factor/enable", old="changed", **app)["codes"]
        self.assertEqual([attempt("anna", "changed"), attempt("anna", "changed", otp=codes[0])], ["OTP", "ok"])

        code = reset_code("anna", "--second-factor")
        self.assertEqual([Browser().ask("reset", code=code, password=one) for one in (LOCAL, "changed")],
                         ["AUTH", "ok"])
        self.assertEqual([attempt("anna", LOCAL), attempt("anna", "changed")], ["AUTH", "ok"])
        cli("org", "second-factor", "everyone").ok()
        anna = log_in("anna", "changed")
        until(lambda: anna.ask("me.get") == "FACTOR", "the policy applies to LDAP accounts")

    def test_nothing_outlives_the_entry_and_only_the_sync_undoes_its_own_work(self):
        directory = self.begin("anna", "ben", "cara")
        anna, ben = log_in("anna"), log_in("ben")
        passkey, code = Passkey(anna), reset_code("anna")

        def ways_in():
            return [attempt("anna"), passkey.attempt(), Browser().ask("reset", code=code, password=PASSWORD),
                    anna.ask("me.get")]

        self.assertEqual(passkey.attempt(), "ok")
        for name in "anna", "ben":
            directory.set(name, employeeType="former")
        leavers = [("deactivate", "Anna"), ("deactivate", "Ben")]
        self.assertEqual(self.sync("--dry-run"), leavers)
        self.assertEqual(ways_in(), ["AUTH", "AUTH", "AUTH", "ok"])
        self.assertEqual(self.sync(), leavers)
        cli("user", "deactivate", "ben").ok()
        for name in "anna", "ben":
            directory.set(name, employeeType="staff")
        self.assertEqual(attempt("anna"), "AUTH")
        self.assertEqual(self.sync(), [("reactivate", "Anna")])
        self.assertEqual([*ways_in(), attempt("ben")], ["ok", "AUTH", "RESET", "AUTH", "AUTH"])
        self.assertCountEqual(audited(), [("user.deactivate", anna.id), ("user.deactivate", ben.id),
                                          ("user.activate", anna.id)])

    def test_a_leaver_who_was_deactivated_first_loses_their_sessions_too(self):
        directory = self.begin("anna", "ben")
        anna = log_in("anna")
        passkey = Passkey(anna)
        cli("user", "deactivate", "anna").ok()
        directory.set("anna", employeeType="former")
        syncs = [self.sync(), self.sync()]
        directory.set("anna", employeeType="staff")
        self.assertEqual((self.sync(), attempt("anna")), ([], "AUTH"))
        cli("user", "activate", "anna").ok()
        self.assertEqual([anna.ask("me.get"), passkey.attempt(), attempt("anna")], ["AUTH", "AUTH", "ok"])
        self.assertEqual((syncs, audited()), ([[("log out", "Anna")], []], [("user.logout", anna.id)]))

    def test_administrators_are_told_what_the_directory_controls(self):
        self.begin("anna")
        anna, olga = log_in("anna"), local_account("Olga", "olga")
        self.assertEqual([self.show(one.id).get("ldap") for one in (anna, olga)], [True, None])
        self.assertEqual(cli("user", "list").ok().out.count("linked to LDAP"), 1)
        cli("user", "set-login", "anna", "other").want("the directory has the login", 1, "parley ldap unlink")
        cli("user", "activate", "anna").want("a warning", 0, "the sync will undo")
        cli("user", "role", "anna", "member").want("a warning", 0, "the sync will undo")
        self.assertNotIn("LDAP", cli("user", "role", olga.id, "admin").ok().out)
        until(lambda: olga.ask("admin.users") == "ok", "Olga is an administrator")
        self.assertEqual({user["u"]: user["ldap"] for user in olga.answer["users"]}, {anna.id: True, olga.id: False})
        olga.do("user.logout", user=anna.id, remove_password=True)
        cli("user", "logout", "anna", "--remove-password").ok()
        lines = cli("audit", "--action", "user.logout").ok().stdout
        self.assertEqual(re.findall(r"removed their (\w+)", lines), ["passkeys"] * 2)

    def test_a_manual_sync_ends_the_health_condition(self):
        directory = Slapd(self.cluster, ["anna"])
        directory.process.stop()
        self.start(directory)
        directory.start()
        self.sync("--dry-run")
        watch("status", "--json").says("ldap_sync_failed")
        self.sync()
        self.assertNotIn("ldap_sync_failed", cli("status", "--json").out)

    def test_an_import_finds_the_accounts_that_ldap_and_single_sign_on_made(self) -> None:
        self.begin("anna", **start_provider(self.cluster))
        browsers = {"anna@example.test": log_in("anna"), "bob@example.org": single_sign_on("bob")}
        archive = zipped("slack.zip", {
            "users.json": [{"id": address, "profile": {"email": address.title()}} for address in browsers],
            "groups.json": [{"id": "G1", "name": "board", "members": list(browsers)}]})
        self.assertEqual(cli("import", archive, "--json", build=TESTED).ok().json["accounts"], 0)
        chat = cli("chat", "list", "board", "--json").ok().json[0]["c"]
        for browser in browsers.values():
            self.assertEqual(browser.do("chat.get", c=chat)["count"], 2)

        # Bob has been given the address of someone who left, but must not get their direct messages.
        users = [{"id": "U1", "profile": {"email": "anna@example.test"}},
                 {"id": "U2", "deleted": True, "profile": {"email": "bob@example.org"}}]
        archive = zipped("leaver.zip", {"users.json": users, "dms.json": [{"id": "D1", "members": ["U1", "U2"]}],
                                        "D1/2017-07-14.json": [{"user": "U1", "ts": "1500000000.0", "text": "hi"}]})
        for accounts in 1, 0:
            created = cli("import", archive, "--json", build=TESTED).ok().json["accounts"]
            self.assertEqual([len(browser.do("inbox")["chats"]) for browser in browsers.values()], [2, 1])
            self.assertEqual(created, accounts)

    def test_single_sign_on_does_not_override_the_directory(self):
        sso = start_provider(self.cluster)
        directory = self.begin("boss", "ben", **sso, oidc_admins="admins", oidc_guests="visitors")
        directory.set("guests", member=directory.dn("boss"))
        first = single_sign_on("boss")
        user = first.do("me.get")["u"]
        self.assertEqual(self.show(user)["rank"], "admin")
        self.ldap("link", user, "boss").ok()
        second = single_sign_on("boss")
        self.assertEqual([first.ask("factor"), second.do("me.get")["u"], log_in("boss").id], ["AUTH", user, user])
        self.assertEqual((self.show(user)["rank"], self.sync()), ("guest", []))

        directory.process.stop()
        self.assertEqual([single_sign_on(name).result for name in ("boss", "unlinked")], ["busy", "in"])
        directory.start()
        directory.set("boss", employeeType="former")
        self.assertEqual(single_sign_on("boss").result, "off")
        self.assertEqual(self.sync(), [("deactivate", "Boss")])
        directory.set("boss", employeeType="staff")
        self.assertEqual(self.sync(), [("reactivate", "Boss")])
        self.assertEqual([second.ask("factor"), single_sign_on("boss").do("me.get")["u"]], ["AUTH", user])

    def test_roles_and_names_follow_the_entry_and_a_namesake_gets_a_new_account(self):
        directory = self.begin("anna", "ben")
        directory.add("Émile (IT)", uid="emile", mail="emile@example.test", displayName="Émile")
        directory.set("admins", member=[f"CN=éMILE (it), {BASE.upper()}", directory.dn("ben")])
        directory.set("guests", member=directory.dn("ben"))
        anna, *others = map(log_in, ["anna", "ben", "emile"])
        self.assertEqual([self.show(one.id).get("rank", "member") for one in (anna, *others)],
                         ["member", "guest", "admin"])
        self.assertEqual(self.sync(), [])

        cli("user", "role", others[0].id, "admin").ok()
        directory.set("admins", member=directory.service)
        directory.set("anna", uid="alund", displayName="Anna Lund", mail="alund@example.test")
        directory.modify(ldif(directory.dn("anna"), changetype="modrdn", newrdn="cn=alund", deleteoldrdn="1"))
        directory.add("anna")
        namesake = log_in("anna")
        self.assertEqual(self.sync(),
                         [("make guest", "Ben"), ("make member", "Émile"), ("update profile", "Anna Lund")])
        self.assertEqual([self.show(login)["user"] for login in ("alund", "anna")], [anna.id, namesake.id])
        self.assertEqual([log_in("alund").id == anna.id, namesake.id == anna.id], [True, False])

        cli("user", "erase", "--yes", "alund").ok()
        self.assertEqual(self.sync(), [])
        self.assertNotIn("lund", cli("audit").out.lower())
        self.assertNotEqual(log_in("alund").id, anna.id)

    def test_the_job_closes_a_leavers_connection_and_reports_an_outage(self):
        directory = self.begin("anna", "ben", ldap_sync_interval=1)
        anna, ben = log_in("anna"), log_in("ben")
        passkey = Passkey(anna)
        local_account("Olga", "olga")
        directory.process.stop()
        watch("status", "--json").says("ldap_sync_failed")
        until(lambda: metric(1101, "chatd_ldap_sync_failures_total"), "the metric counts the failure")
        self.assertEqual({attempt("anna") for _ in range(12)} | {passkey.attempt()}, {"LDAP"})
        self.assertEqual((anna.ask("factor/codes", old=PASSWORD), anna.status), ("LDAP", 503))
        self.assertEqual([attempt("olga", LOCAL), anna.ask("me.get"), audited()], ["ok", "ok", []])

        directory.start()
        watch("status", "--json").until("the condition ends", lambda result: "ldap_sync_failed" not in result.out)
        self.assertEqual(attempt("anna"), "ok")
        with DIRECT.open(urllib.request.Request(f"{FRONT}/v1/stream", headers=anna.headers), timeout=60) as stream:
            directory.delete("anna")
            until(lambda: not stream.readline(), "the connection closes")
        self.assertEqual([anna.ask("me.get"), ben.ask("me.get")], ["AUTH", "ok"])

        self.cluster.front(2, "--listen", at(1002), "--ops", at(1102), config="chatd.ini")
        self.front.stop().ok()
        directory.add("cara")
        directory.delete("ben")
        until(lambda: not self.show("ben")["active"], "the other front-end takes over")

    def test_an_outage_neither_reveals_local_accounts_nor_allows_more_guesses(self):
        directory = self.begin("anna")
        local_account("Olga", "olga")
        directory.process.stop()
        self.assertEqual({attempt("olga", LOCAL) for _ in range(11)}, {"ok"})
        for login in "nobody", "olga":
            self.assertEqual({attempt(login, "wrong") for _ in range(11)}, {"LDAP"}, login)
        self.assertEqual(attempt("olga", LOCAL), "LDAP")

    def test_an_incomplete_answer_deactivates_nobody_and_an_empty_one_only_suspends(self):
        logins = [f"user{number}" for number in range(600)]
        directory = self.begin(*logins)
        directory.set("guests", member=directory.dn(logins[-1]))
        *_, last = map(log_in, logins[-2:])
        self.assertEqual(self.sync(), [])
        for rule, code in [("limits users size=500", "truncated"), ("access to attrs=entryUUID by * none", "attribute"),
                           ("access to attrs=member by * none", "group"),
                           ("access to filter=(objectClass=person) by * none", "nobody")]:
            directory.restart(rule)
            self.assertEqual(self.doctor()["problems"][0]["code"], code)
            self.ldap("sync", *([] if code == "nobody" else ["--force"])).want(rule, 1)
            if code == "group":
                self.assertEqual([attempt(logins[0]), attempt(logins[-1])], ["LDAP", "ok"])
            elif code != "truncated":
                self.assertNotEqual(attempt(logins[-1]), "ok")
            self.assertEqual(last.ask("me.get"), "AUTH" if code == "nobody" else "ok")
        directory.restart("limits users size=1 size.prtotal=1")
        directory.add("twin", uid=logins[0])
        self.assertEqual(attempt(logins[0]), "LDAP")
        directory.restart()
        self.assertEqual([change for change, _ in self.sync()], ["reactivate"] * 2)
        self.assertEqual(last.ask("me.get"), "ok")

    def test_every_leaver_is_out_at_once_and_only_the_logout_waits_for_a_confirmation(self):
        logins = [f"user{number}" for number in range(9)]
        directory = self.begin(*logins)
        browsers = [log_in(login) for login in logins]
        passkey = Passkey(browsers[0])

        def set_type(kind, some):
            for login in some:
                directory.set(login, employeeType=kind)

        def readers():
            return [login for login, one in zip(logins, browsers, strict=True) if one.ask("me.get") == "ok"]

        set_type("former", logins[:6])
        self.ldap("sync").want("many people are missing", 1, "6 of 9", "--force")
        self.assertEqual((readers(), passkey.attempt()), (logins[6:], "AUTH"))
        set_type("former", logins[6:7])
        self.ldap("sync").want("a later leaver", 1, "7 of 9")
        self.assertEqual(readers(), logins[7:])

        set_type("staff", logins[:7])
        self.sync()
        self.assertEqual((readers(), passkey.attempt()), (logins, "ok"))

        set_type("former", logins[:6])
        self.ldap("sync").want("many people are missing", 1, "6 of 9")
        self.assertEqual([change for change, _ in self.sync("--force")], ["log out"] * 6)
        set_type("staff", logins[:6])
        self.sync()
        self.assertEqual((readers(), passkey.attempt(), attempt(logins[0])), (logins[6:], "AUTH", "ok"))

    def test_a_changed_company_password_ends_what_the_old_one_has_granted(self):
        directory = self.begin("anna", "ben")
        policy = directory.dn("policy")
        directory.modify(ldif(policy, objectClass=["device", "pwdPolicy"], cn="policy", pwdAttribute="userPassword"))
        directory.restart(f"overlay ppolicy\nppolicy_default {policy}")
        thief, ben = log_in("anna"), log_in("ben")
        passkey = Passkey(thief)
        self.assertIn("does not end their sessions", str(self.doctor()["notes"]))
        directory.set("anna", userPassword="a new password")
        changed_s = int(time.time())
        self.assertNotIn("does not end their sessions", str(self.doctor()["notes"]))
        self.assertEqual(self.sync(), [("log out after a password change", "Anna")])
        self.assertEqual([thief.ask("me.get"), passkey.attempt(), ben.ask("me.get")], ["AUTH", "AUTH", "ok"])

        thief = log_in("anna", "a new password")
        until(lambda: int(time.time()) > changed_s, "the directory's clock shows a new second")
        directory.set("anna", userPassword="a third password")
        anna = log_in("anna", "a third password")
        self.assertEqual((self.sync(), thief.ask("me.get"), anna.ask("me.get")), ([], "AUTH", "ok"))

    def test_an_outage_is_an_error_at_once_and_locks_people_out_after_a_day(self):
        directory = self.begin("anna", "ben", ldap_sync_interval=1)
        anna, ben, olga = log_in("anna"), log_in("ben"), local_account("Olga", "olga")

        def after(offset):
            self.front.stop().ok()
            self.front = self.cluster.front(1, config="chatd.ini", env=clock_at(offset))
            until(lambda: metric(1101, "chatd_ldap_syncs_total"), "a sync")
            return [one.ask("me.get") for one in (anna, ben, olga)]

        self.assertEqual(after("+3d"), ["ok"] * 3)
        directory.delete("ben")
        directory.process.stop()
        watch("status").says("the LDAP sync failed").want("it is an error", 10)
        self.assertEqual(after("+95h")[::2], ["ok", "ok"])
        self.assertEqual(after("+97h")[::2], ["LDAP", "ok"])
        self.assertNotEqual(ben.ask("me.get"), "ok")
        directory.start()
        until(lambda: anna.ask("me.get") == "ok", "her session works again")
        self.assertEqual(ben.ask("me.get"), "AUTH")

    def test_a_user_group_follows_its_directory_group_and_never_holds_up_a_leaver(self):
        directory = self.begin("anna", "ben", "cara", "dora")
        directory.set("admins", member=directory.dn("anna"))
        anna, ben, cara = map(log_in, ["anna", "ben", "cara"])
        directory.modify(ldif(directory.dn("team"), objectClass="groupOfNames", cn="team",
                              member=[directory.dn("ben").upper(), directory.dn("dora")]))
        anna.do("usergroup.set", handle="broken", ldap=directory.dn("typo"))
        anna.do("usergroup.set", handle="oncall", ldap=directory.dn("team"))
        anna.do("usergroup.set", handle="own", users=[ben.id])
        self.assertEqual(anna.ask("usergroup.set", handle="oncall", users=[]), "FIELD")

        def after_sync(*flags):
            self.sync(*flags)
            return [(group.get("sync"), anna.do("usergroup.get", handle=group["handle"])["users"])
                    for group in anna.do("usergroups")["groups"]]

        self.assertEqual(after_sync("--dry-run")[1], ("pending", []))
        self.assertEqual(after_sync(), [("failed", []), ("ok", [ben.id]), (None, [ben.id])])
        directory.set("team", member=directory.dn("cara"))
        self.assertEqual([after_sync()[1], after_sync()[1]], [("ok", [cara.id])] * 2)
        directory.delete("team", "ben")
        self.assertEqual(self.sync(), [("deactivate", "Ben")])
        self.assertEqual(after_sync()[1], ("failed", [cara.id]))
        self.assertEqual(cli("audit", "--action", "usergroup.set").ok().stdout.count("@oncall (1 member)"), 2)
        self.assertIn(f"({ben.id}) from the user group @oncall", cli("audit", "--user", ben.id).ok().stdout)

    def test_missing_people_keep_their_channels_until_that_is_confirmed(self) -> None:
        missing = [f"temp{number}" for number in range(6)]
        directory = self.begin("anna", "ben", "cara", *missing)
        directory.set("admins", member=directory.dn("anna"))
        anna, ben, cara, *temps = map(log_in, ["anna", "ben", "cara", *missing])
        directory.modify(ldif(directory.dn("team"), objectClass="groupOfNames", cn="team",
                              member=list(map(directory.dn, ["ben", *missing]))))
        chat = anna.do("chat.new", key="k", title="Team")["c"]
        anna.do("usergroup.set", handle="team", ldap=directory.dn("team"))
        anna.do("usergroup.link", handle="team", c=chat)

        def expect_members(*browsers: Browser) -> None:
            self.assertEqual({one["u"] for one in anna.do("chat.members", c=chat)["members"]},
                             {one.id for one in (anna, *browsers)})

        self.sync()
        expect_members(ben, *temps)
        directory.set("team", member=list(map(directory.dn, ["cara", *missing])))
        for name in missing:
            directory.set(name, employeeType="former")
        for _ in range(2):
            self.failing_sync("--force")
            expect_members(cara, *temps)
        self.sync("--force")
        expect_members(cara)
        directory.set("temp0", employeeType="staff")
        self.sync()
        expect_members(cara, temps[0])
        directory.set("cara", employeeType="former")
        for members in [cara, temps[0]], [temps[0]]:  # One search may have missed her.
            self.sync()
            expect_members(*members)

    def test_a_guest_is_promoted_only_on_request(self):
        directory = self.begin("anna", "ben", "cara")
        directory.set("guests", member=[directory.dn("anna"), directory.dn("ben")])
        anna, ben, cara = log_in("anna"), log_in("ben"), local_account("Cara", "cara")
        directory.set("anna", displayName="Anna Lund")
        directory.modify(ldif(directory.dn("anna"), changetype="modrdn", newrdn="cn=alund", deleteoldrdn="1"))
        self.assertEqual(self.sync("--force"), [("update profile", "Anna Lund")])
        log_in("anna")
        cli("user", "role", cara.id, "guest").ok()
        self.ldap("link", cara.id, "cara").ok()
        self.ldap("sync").want("the operator is told", 0, "2 guests", "--promote-guests")
        self.assertEqual([self.show(one.id).get("rank") for one in (anna, ben, cara)], ["guest"] * 3)

        cli("user", "role", cara.id, "member").ok()
        self.assertEqual(self.sync("--promote-guests"), [("make member", "Anna Lund")])
        self.assertEqual([self.show(one.id).get("rank") for one in (anna, ben, cara)], [None, "guest", None])

    def test_a_restore_keeps_links_but_does_not_bring_one_back(self):
        self.begin("anna", "ben", "cara", "dan", "eve")
        anna, _, eve = log_in("anna"), log_in("ben"), local_account("Old Eve", "another-login")
        cli("backup", "saved").ok()
        passkey = Passkey(anna)
        self.ldap("link", eve.id, "eve").ok()
        cli("user", "deactivate", eve.id).ok()
        cara, dan = log_in("cara"), log_in("dan")
        cli("user", "deactivate", cara.id).ok()
        cli("ldap", "unlink", "ben").ok()
        cli("backup", "revocations", "saved").ok()
        self.restore("saved")
        self.assertEqual([log_in("anna").id, attempt("ben")], [anna.id, "UNLINKED"])
        self.assertEqual(attempt("cara"), "AUTH", "she stays deactivated, although the backup lacks her account")
        cli("user", "activate", cara.id).ok()
        self.assertEqual([log_in("cara").id, log_in("dan").id], [cara.id, dan.id])
        self.assertEqual([attempt("eve"), passkey.attempt()], ["AUTH", "ok"])
        cli("user", "activate", eve.id).ok()
        self.assertEqual([log_in("eve").id, attempt("another-login", LOCAL)], [eve.id, "AUTH"])

    def test_an_account_that_a_restore_loses_keeps_both_of_its_links(self):
        names = "anna", "ben", "cara", "dan"
        directory = self.begin(*names, **start_provider(self.cluster))
        cli("backup", "saved").ok()
        ids = {name: single_sign_on(name).do("me.get")["u"] for name in names}
        for name, user in ids.items():
            self.ldap("link", user, name).ok()
        cli("user", "deactivate", ids["anna"]).ok()
        cli("backup", "revocations", "saved").ok()
        self.restore("saved")

        with self.subTest("a deactivated user tries both"):
            self.assertEqual([single_sign_on("anna").result, attempt("anna")], ["off", "AUTH"])
        with self.subTest("either login can be the first"):
            self.assertEqual([log_in("ben").id, single_sign_on("ben").do("me.get")["u"]], [ids["ben"]] * 2)
            self.assertEqual([single_sign_on("cara").do("me.get")["u"], log_in("cara").id], [ids["cara"]] * 2)
        with self.subTest("a user leaves who has only used single sign-on"):
            dan = single_sign_on("dan")
            self.assertEqual(dan.do("me.get")["u"], ids["dan"])
            directory.delete("dan")
            self.sync("--force")
            self.assertEqual([dan.ask("factor"), single_sign_on("dan").result], ["AUTH", "off"])

    def test_a_link_that_was_removed_between_two_restores_stays_removed(self):
        self.begin("carl", **start_provider(self.cluster))
        cli("backup", "early").ok()
        bob = single_sign_on("bob").do("me.get")["u"]
        self.ldap("link", bob, "carl").ok()
        cli("backup", "late").ok()
        cli("backup", "revocations", "early").ok()
        self.restore("early")
        self.assertEqual(single_sign_on("bob").do("me.get")["u"], bob)
        cli("ldap", "unlink", bob).ok()
        cli("user", "set-login", bob, "robert").ok()
        cli("backup", "revocations", "restored").ok()

        for backup in "early", "late":
            with self.subTest(backup):
                for row in self.restore(backup, "--revocations", "restored", "--json").json["returned"]:
                    cli("user", "activate", row["user"]).ok()
                self.assertNotEqual(log_in("carl").id, bob)
                self.assertEqual(single_sign_on("bob").do("me.get")["u"], bob)

    def test_nobody_escapes_a_deactivation_through_a_restore_without_revocations(self):
        self.begin("anna", "ben", "cara", "dan", **start_provider(self.cluster))
        cara = local_account("Old Cara", "another-login")
        cli("backup", "early").ok()
        anna, _, _ = log_in("anna"), log_in("ben"), single_sign_on("twice")
        cli("user", "deactivate", anna.id).ok()
        cli("user", "logout", cara.id).ok()
        cli("backup", "late").ok()
        cli("backup", "revocations", "early").ok()
        self.restore("early", "--revocations", "none")
        log_in("anna")
        dan = log_in("dan")
        self.ldap("link", cara.id, "cara").ok()
        for user in cara.id, log_in("ben").id, *(single_sign_on(name).do("me.get")["u"] for name in ("new", "twice")):
            cli("user", "deactivate", user).ok()
        cli("backup", "revocations", "restored").ok()

        for backup in "early", "late":
            with self.subTest(backup):
                result = self.restore(backup, "--revocations", "restored")
                self.assertEqual([single_sign_on(name).result for name in ("new", "twice")], ["off"] * 2)
                self.assertEqual([attempt(name) for name in ("anna", "ben", "cara")], ["AUTH"] * 3)
                self.assertEqual(log_in("dan").id, dan.id)
                for user in anna, cara:
                    self.assertRegex(result.out, f"{user.id} .*ldap")

    def test_the_first_login_claims_or_links_the_account_with_any_of_its_addresses(self):
        directory = self.begin("anna", "ben", "cara", "dan", "eve")
        for name, other in ("anna", "aberg"), ("ben", "bokafor"), ("cara", "sales"), ("dan", "sales"):
            directory.set(name, mail=[f"{name}@example.test", f"{other}@example.test"])
        users = [{"id": f"U{name.upper()}", "name": name, "real_name": f"Old {name}",
                  "profile": {"email": f"{name}@example.test"}} for name in ("aberg", "bokafor", "sales")]
        cli("import", zipped("slack.zip", {"users.json": users, "channels.json": []})).ok()
        anna, ben = (self.show(f"{name}@example.test")["user"] for name in ("aberg", "bokafor"))
        self.assertEqual(attempt("anna"), "UNLINKED", "no domain is trusted yet")
        cli("org", "profile", "--domains", "example.test").ok()
        self.assertEqual([log_in("anna").id, attempt("cara")], [anna, "UNLINKED"])
        self.ldap("link", "--by-email").want("a second address", 1, "linked 1 ", ben, "several entries")

        eve = local_account("Old Eve", "eve@example.test")
        secret = eve.do("factor")["secret"]
        first, otp = run("oathtool", "--totp", "--base32", "--window", 1, secret).stdout.split()
        eve.do("factor/enable", secret=secret, otp=first, old=LOCAL)
        self.assertEqual([attempt("eve"), attempt("eve", link_password="wrong"),
                          attempt("eve", "wrong", link_password=LOCAL), attempt("eve", link=reset_code(eve.id)),
                          attempt("eve", link_password=LOCAL)],
                         ["UNLINKED", "DENIED", "AUTH", "RESET", "OTP"])
        linked = Browser().do("login", login="eve", password=PASSWORD, link_password=LOCAL, otp=otp)
        self.assertEqual(linked["user"], eve.id)
        self.assertEqual([eve.ask("me.get"), attempt("eve@example.test", LOCAL)], ["AUTH"] * 2)

    def test_a_guest_who_is_renamed_before_the_first_login_is_a_guest(self):
        directory = self.begin("anna", "ben", "cara")
        directory.set("guests", member=directory.dn("ben"))
        anna = log_in("anna")
        directory.modify(ldif(directory.dn("ben"), changetype="modrdn", newrdn="cn=bokafor", deleteoldrdn="1"))
        ben = log_in("ben")
        self.assertEqual((self.sync(), self.roles(log_in("anna"), ben)), ([], ["member", "guest"]))
        directory.set("guests", member=directory.dn("bokafor"))
        self.assertEqual(self.roles(anna, log_in("cara")), ["member"] * 2)

    def test_an_operator_links_an_existing_account(self):
        directory = self.begin("anna", "ben", "cara")
        directory.add("twin", mail="cara@example.test")
        users = [{"id": f"U{name.upper()}", "name": name, "real_name": f"Old {name}",
                  "profile": {"email": f"{name}@example.test"}} for name in ("ben", "cara")]
        cli("import", zipped("slack.zip", {"users.json": users, "channels.json": []})).ok()
        anna, ben = local_account("Old Anna", "anna@example.test"), self.show("ben@example.test")["user"]
        passkey, code = Passkey(anna, LOCAL), reset_code(anna.id)
        self.ldap("link", "--by-email", "--dry-run").want("a dry run", 1, "would link 1 account")
        self.assertEqual([attempt("anna"), attempt("ben"), attempt("ben", "wrong")], ["UNLINKED", "UNLINKED", "AUTH"])
        self.ldap("link", "--by-email").want("only Ben is certain", 1, "linked 1 ", "not confirmed", "several entries")
        self.assertEqual(log_in("ben").id, ben)

        self.ldap("link", "anna@example.test", "anna").want("anyone may have this login", 1, "Old Anna")
        self.ldap("link", anna.id, "ben").want("the entry is taken", 1, ben)
        self.ldap("link", anna.id, "an*").want("a login is no pattern", 1, "no enabled entry")
        self.ldap("link", anna.id, "anna").ok()
        self.assertEqual([anna.ask("me.get"), attempt("anna@example.test", LOCAL), attempt("anna", LOCAL),
                          passkey.attempt(), Browser().ask("reset", code=code)], ["AUTH"] * 4 + ["RESET"])
        directory.delete("anna")
        self.assertEqual(self.sync(), [("deactivate", "Anna")])
        directory.add("anna")
        self.ldap("link", anna.id, "anna").ok()
        linked = log_in("anna")
        self.assertEqual(linked.id, anna.id)

        cli("ldap", "unlink", "anna", build=TESTED).ok()
        self.assertEqual([linked.ask("me.get"), attempt("anna")], ["AUTH", "UNLINKED"])
        Browser().do("reset", code=reset_code("anna"), password=LOCAL)
        directory.delete("anna")
        self.assertEqual((self.sync(), attempt("anna", LOCAL)), ([], "ok"))

    def test_every_address_that_logs_in_is_reserved_and_finds_its_account(self):
        directory = self.begin("carl")
        addresses = ["carl@example.test", "Sales@example.test"]
        directory.set("carl", mail=addresses)
        carl, guest = log_in("carl"), local_account("Guest", "guest@example.test")
        cli("user", "role", guest.id, "admin").ok()

        def rename(login):
            return guest.ask("me.password", old=LOCAL, new=LOCAL, login=login)

        def in_console(login):
            return {row["u"] for row in guest.do("admin.users", q=login)["users"]}

        for address in map(str.lower, addresses):
            self.assertEqual((self.show(address)["user"], in_console(address)), (carl.id, {carl.id}))
            self.assertNotEqual(rename(address), "ok")

        directory.set("carl", mail=["carl@example.test", "guest@example.test"])
        self.assertEqual([self.sync(), self.sync()], [[("update logins", "Carl")], []])
        cli("user", "deactivate", "guest@example.test").want("two accounts", 1, "several users", carl.id, guest.id)
        self.assertEqual(in_console("guest@example.test"), {carl.id, guest.id})
        self.assertEqual(rename("sales@example.test"), "ok")
        cli("user", "deactivate", "guest@example.test").want("only Carl", 0, carl.id)
        cli("user", "erase", "--yes", "carl@example.test").ok()
        self.assertEqual(rename("carl@example.test"), "ok")

    def test_a_server_that_hangs_is_skipped(self):
        with socket.create_server(("127.0.0.1", PORT + 9)):
            directory = self.begin("anna", ldap_url=f"ldaps://{at(9)} {Slapd.tls_url}")
        self.assertEqual([metric(1101, "chatd_ldap_sync_failures_total"), attempt("anna")], [0, "ok"])

        def cpu_seconds():
            with open(f"/proc/{self.front.pid}/stat") as file:
                return sum(map(int, file.read().split(") ")[1].split()[11:13])) / os.sysconf("SC_CLK_TCK")

        before = cpu_seconds()
        with paused(directory.process.pid):
            self.assertEqual(attempt("anna"), "LDAP")
        self.assertLess(cpu_seconds() - before, 1, "waiting for the TLS handshake is not a busy loop")

    def test_the_doctor_names_the_wrong_setting(self):
        self.directory = Slapd(self.cluster, ["anna", "ben"])
        self.directory.set("admins", member=self.directory.dn("anna"))
        self.assertEqual(self.doctor()["summary"], "people: 2, administrators: 1, guests: 0")
        stranger = self.cluster.web_certificate()
        os.environ["LDAPTLS_REQCERT"] = "never"
        for settings, codes in [({"ldap_guests": None, "ldap_ca": None}, []), ({}, ["empty-group"]),
                                ({"ldap_url": f"ldap://{at(9)}"}, ["connection"]), ({"ldap_ca": stranger}, ["tls"]),
                                ({"ldap_url": Slapd.tls_url, "ldap_ca": None}, ["tls"]),
                                ({"ldap_url": f"ldaps://localhost:{PORT + 8}"}, ["tls"]),
                                ({"ldap_password_file": self.cluster.secret}, ["login"]),
                                ({"ldap_base": f"ou=none,{BASE}"}, ["search"]), ({"ldap_users": "(uid)"}, ["search"]),
                                ({"ldap_admins": f"cn=none,{BASE}"}, ["no-group"])]:
            self.assertEqual([problem["code"] for problem in self.doctor(**settings)["problems"]], codes, settings)
        self.assertIn(f"ldap-guests cn=guests,{BASE}", str(self.doctor()["problems"]))
        self.assertIn(f"ldap-admins cn=admnis,{BASE}", str(self.doctor(ldap_admins=f"cn=admnis,{BASE}")["problems"]))
        for name, value in [("ldap_users", "(a=b))(|(c=d)"), ("ldap_base", None), ("ldap_admins", "admins"),
                            ("ldap_url", f"{Slapd.url}/{BASE}")]:
            done = cli("doctor", "ldap", "--config", self.directory.settings(**{name: value}))
            done.want("an invalid setting", 2, name.replace("_", "-"))


main()
