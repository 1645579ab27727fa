"""Directories as companies have them: nested, POSIX and empty groups, locked accounts and hidden attributes."""
from kit import main
from kit.ldap import GlobalCatalog, Slapd, ldif
from ldap_case import LdapCase, Passkey, attempt, log_in

dn = Slapd.dn


def group(name, *members):
    return ldif(dn(name), objectClass="groupOfNames", cn=name, member=list(map(dn, members)))


def posix_group(name, number, *uids):
    return ldif(dn(name), objectClass="posixGroup", cn=name, gidNumber=str(number), memberUid=uids)


def posix_person(login, number, **more):
    return Slapd.person(login, objectClass=["inetOrgPerson", "posixAccount", "shadowAccount"], uidNumber="1000",
                        gidNumber=str(number), homeDirectory="/", **more)


def codes(result):
    return [problem["code"] for problem in result["problems"]]


class WithKerberos(Slapd):
    schema = "attributetype ( 2.999.1.1 NAME 'krbPrincipalExpiration' SYNTAX 1.3.6.1.4.1.1466.115.121.1.24 )"


class FreeIpa(Slapd):
    schema = "attributetype ( 2.999.1.1 NAME 'ipaUniqueID' SUP name )"


class Untidy(LdapCase):
    def test_every_kind_of_group_gives_its_role(self):
        crowd = [f"temp{number}" for number in range(20)]
        directory = Slapd(self.cluster, ["anna", "ben", "cara", "dan", "gus", *crowd], [
            posix_person("eve", 500), posix_person("finn", 100, uid=["finn", "fberg"]),
            group("external", "ben", "agency", "deleted", "parley", *crowd),
            ldif(dn("agency"), objectClass=["device", "extensibleObject"], cn="agency",  # A class of the site's own.
                 member=list(map(dn, ["cara", "external", "interns", "vendors", "unused"]))),
            ldif(dn("interns"), objectClass="groupOfUniqueNames", cn="interns", uniqueMember=dn("dan") + "#'0101'B"),
            posix_group("vendors", 500, "FBerg"), posix_group("unused", 501),
            posix_group("wheel", 10, "anna", "root", "gus@example.test"),
            *(group(f"level{number}", f"level{number + 1}") for number in range(40))])
        self.start(directory, ldap_admins=dn("wheel"), ldap_guests=dn("external"))
        anna, cara, *others = map(log_in, ["anna", "cara", "dan", "eve", "finn", "gus"])
        self.assertEqual(self.roles(anna, cara, *others), ["guest"] * 6, "the deleted member may have been renamed")
        self.sync("--promote-guests")
        self.assertEqual(self.roles(anna, cara, *others), ["admin", *["guest"] * 4, "member"])
        for handle in "agency", "level0", "unused":
            anna.do("usergroup.set", handle=handle, ldap=dn(handle))
        self.assertEqual(self.sync("--promote-guests"), [])
        self.assertEqual([one["sync"] for one in anna.do("usergroups")["groups"]], ["ok", "failed", "ok"])
        self.assertIn(cara.id, anna.do("usergroup.get", handle="agency")["users"])

        result = self.doctor(ldap_admins=dn("wheel"), ldap_guests=dn("external"))
        self.assertEqual((result["summary"], codes(result)),
                         ("people: 27, administrators: 1, guests: 25", ["missing-member"]))
        self.assertIn("Ignored role group members who cannot log in: 4", result["notes"])
        self.assertEqual(codes(self.doctor(ldap_admins=None, ldap_guests=dn("unused"))), ["empty-group"])
        for attribute in "memberUid", "gidNumber", "uniqueMember":
            directory.restart(f"access to attrs={attribute} by * none")
            self.assertEqual(attempt("temp0"), "ok")
            result = self.doctor(ldap_admins=None, ldap_guests=dn("external"))
            self.assertRegex(str(result["problems"]), f"no access to {attribute}")

    def test_only_a_permanent_lock_deactivates(self):
        locks = {"anna": {"pwdAccountLockedTime": "000001010000Z"}, "ben": {"shadowExpire": "1"},
                 "cara": {"pwdEndTime": "20120101000000Z"},
                 "dan": {"pwdAccountLockedTime": "20120101000000Z", "shadowExpire": "-1",
                         "pwdEndTime": "99990101000000Z"}}
        directory = Slapd(self.cluster, more=[posix_person(name, 100) for name in locks])
        directory.restart("overlay ppolicy")
        self.start(directory)
        browsers = list(map(log_in, locks))
        for name, attributes in locks.items():
            directory.set(name, **attributes)
        self.assertEqual(self.sync(), [("deactivate", name) for name in ("Anna", "Ben", "Cara")])
        self.assertEqual([one.ask("me.get") for one in browsers], ["AUTH"] * 3 + ["ok"])
        self.assertEqual(self.doctor()["notes"][:2], ["Ignored disabled, expired or locked people: 3",
                                                      "Ignored lockouts after wrong passwords: 1"])

        directory.set("anna", pwdAccountLockedTime=[])
        directory.restart(f"access to dn.base={dn('dan')} attrs=entryUUID by * none")
        self.assertEqual(self.sync(), [("deactivate", "Dan"), ("reactivate", "Anna")])
        self.assertIn("Ignored people without a permanent id: 1", self.doctor()["notes"])

    def test_a_kerberos_expiry_of_zero_means_never(self):
        classes = ["inetOrgPerson", "extensibleObject"]
        directory = WithKerberos(self.cluster, more=[Slapd.person(one, objectClass=classes) for one in ("anna", "ben")])
        self.start(directory)
        for name, expiry in ("anna", "19700101000000Z"), ("ben", "20120101000000Z"):
            log_in(name)
            directory.set(name, krbPrincipalExpiration=expiry)
        self.assertEqual(self.sync(), [("deactivate", "Ben")])

    def test_freeipa_identifies_people_without_entry_uuid(self) -> None:
        classes = ["inetOrgPerson", "extensibleObject"]
        directory = FreeIpa(self.cluster, more=[Slapd.person(one, objectClass=classes, ipaUniqueID=f"id-of-{one}")
                                                for one in ("anna", "ben")])
        directory.restart("access to attrs=entryUUID by * none")
        self.start(directory)
        passkey, _ = Passkey(log_in("anna")), log_in("ben")
        self.assertEqual(passkey.attempt(), "ok")  # This finds the entry by its id.
        directory.delete("ben")
        self.assertEqual(self.sync(), [("deactivate", "Ben")])

    def test_an_unreadable_role_group_grants_nothing_and_holds_up_no_leaver(self):
        directory = Slapd(self.cluster, ["anna", "ben", "cara", "dan", "eve", "new"], [group("agency", "cara")])
        directory.set("admins", member=dn("anna"))
        directory.set("guests", member=dn("agency"))
        self.start(directory, ldap_users="(!(employeeType=former))")
        anna, ben, cara, dan, _ = map(log_in, ["anna", "ben", "cara", "dan", "eve"])
        directory.set("eve", employeeType="former")
        self.assertEqual(self.sync(), [("deactivate", "Eve")])

        directory.restart(f"access to dn.base={dn('agency')} attrs=member by * none")
        directory.set("admins", member=[dn("anna"), dn("ben")])
        directory.set("eve", employeeType="staff")
        directory.delete("dan")
        self.assertEqual(self.failing_sync("ldap-guests", "--promote-guests"), [("deactivate", "Dan")])
        self.assertEqual([attempt(name) for name in ("anna", "ben", "cara", "eve", "new")],
                         ["ok", "ok", "ok", "AUTH", "LDAP"])
        self.assertEqual((self.roles(anna, ben, cara), dan.ask("me.get")), (["admin", "member", "guest"], "AUTH"))
        self.ldap("link", dan.id, "new").want("a link could make a guest a member", 1, "ldap-guests")

        directory.restart()
        directory.delete("admins")
        self.assertEqual(self.failing_sync("ldap-admins"), [("reactivate", "Eve")])
        self.assertEqual(self.roles(log_in("anna"), log_in("new")), ["admin", "member"])

    def test_a_global_catalog_without_expiry_dates_is_reported(self):
        directory = GlobalCatalog(self.cluster, ["anna", "ben"])
        roles = {"ldap_admins": None, "ldap_guests": None}
        self.start(directory, **roles)
        passkey, _ = Passkey(log_in("anna")), log_in("ben")
        self.assertEqual(codes(self.doctor(**roles)), ["attribute"])
        directory.set("ben", userAccountControl="514")
        self.assertEqual(self.failing_sync("accountExpires"), [("deactivate", "Ben")])
        directory.set("ben", userAccountControl="512")
        self.assertEqual((self.failing_sync("accountExpires"), passkey.attempt()), ([], "LDAP"))
        for name in "anna", "ben":
            directory.set(name, accountExpires="0")
        self.assertEqual((self.sync(), passkey.attempt()), ([("reactivate", "Ben")], "ok"))

    def test_a_global_catalog_hides_the_members_of_global_groups(self) -> None:
        directory = GlobalCatalog(self.cluster, [], "defaultNamingContext: dc=home,dc=test\n")
        directory.add("anna", accountExpires="0", objectSid="S-1-5-1000", primaryGroupID="513")
        global_scope, universal_scope = "-2147483646", "-2147483640"
        directory.modify(ldif(dn("agency"), objectClass="group", cn="agency", groupType=global_scope, instanceType="0"))
        roles = {"ldap_admins": None, "ldap_guests": dn("agency")}
        self.start(directory, **roles)
        self.assertEqual(attempt("anna"), "LDAP")
        self.assertRegex(str(self.doctor(**roles)["problems"]), "universal groups")
        for scope, instance in (universal_scope, "0"), (global_scope, "4"):
            directory.set("agency", groupType=scope, instanceType=instance)
            self.assertEqual((self.sync(), attempt("anna")), ([], "ok"))


main()
