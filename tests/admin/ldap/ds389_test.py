"""What is different in 389 Directory Server: empty groups, nsAccountLock, and its access rules."""
from kit import main
from kit.ldap import Ds389, ldif
from ldap_case import LdapCase, attempt, log_in


class DirectoryServer(LdapCase):
    def test_empty_groups_and_locked_accounts(self):
        directory = Ds389(self.cluster)
        directory.add("ben", "cara", "dan", "eve")
        directory.add("anna", objectClass=["nsPerson", "nsAccount", "nsOrgPerson"], sn=[])  # As dsidm creates people.
        directory.modify(ldif(directory.dn("agency"), objectClass="groupOfUniqueNames", cn="agency",
                              uniqueMember=directory.dn("ben") + "#'01'B"))
        directory.set("guests", member=directory.dn("agency"))
        self.start(directory)
        anna, ben, cara = map(log_in, ["anna", "ben", "cara"])
        self.assertEqual(self.roles(anna, ben), ["member", "guest"])

        directory.delete("ben")
        directory.set("guests", member=[])
        directory.set("cara", nsAccountLock="TRUE")
        self.assertEqual(self.sync(), [("deactivate", "Ben"), ("deactivate", "Cara")])
        self.assertEqual([ben.ask("me.get"), cara.ask("me.get"), attempt("dan")], ["AUTH", "AUTH", "ok"])
        self.assertEqual([problem["code"] for problem in self.doctor()["problems"]], ["empty-group"] * 2)

        directory.set("guests", member=directory.dn("eve"), aci=directory.rule("deny", '="member"'))
        directory.delete("dan")
        self.assertEqual(self.failing_sync("no access to member"), [("deactivate", "Dan")])
        self.assertEqual([attempt("anna"), attempt("eve")], ["ok", "LDAP"])


main()
