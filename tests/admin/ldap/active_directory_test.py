"""What is different in Active Directory, against Samba. It needs root."""
import os
import sys

if "IN_NETWORK_NAMESPACE" not in os.environ:
    os.execvp("unshare", ["unshare", "--net", "env", "IN_NETWORK_NAMESPACE=1",
                          "sh", "-c", 'ip link set lo up && exec "$@"', "sh", *sys.orig_argv])

from kit import main
from kit.ldap import PASSWORD, Samba, ldif
from ldap_case import LdapCase, attempt, log_in


class ActiveDirectory(LdapCase):
    def test_nested_groups_and_disabled_accounts(self):
        directory = Samba(self.cluster)
        directory.add("anna", "ben", "cara")
        directory.add("printer", objectClass="computer")
        admins = directory.dn("Admins (IT)")
        directory.modify(ldif(directory.dn("team"), objectClass="group", member=directory.dn("anna")),
                         ldif(admins, objectClass="group", member=directory.dn("team")))
        directory.set("guests", member=directory.dn("ben"))
        self.start(directory, ldap_admins=admins)
        anna, ben, cara = map(log_in, ["ANNA", "ben@example.test", "cara"])
        self.assertEqual([self.show(one.id).get("rank", "member") for one in (anna, ben, cara)],
                         ["admin", "guest", "member"])
        self.assertEqual([attempt("anna", "wrong"), attempt("an*"), attempt("printer")], ["AUTH"] * 3)
        anna.do("factor/disable", old=PASSWORD)  # This finds the entry by its binary id.
        self.assertEqual(self.sync(), [])

        directory.set("team", member=[])
        directory.set("ben", userAccountControl="514")
        directory.set("cara", accountExpires="130000000000000000")  # In 2012.
        self.assertEqual(self.sync(), [("deactivate", "Ben"), ("deactivate", "Cara"), ("make member", "Anna")])
        self.assertEqual([attempt("ben"), attempt("cara"), ben.ask("me.get")], ["AUTH"] * 3)
        directory.set("ben", userAccountControl="512", sAMAccountName="bert")
        self.assertEqual(self.sync(), [("reactivate", "Ben"), ("update profile", "Ben")])
        self.assertEqual(log_in("bert").id, ben.id)

        directory.add("dora")
        directory.set("team", member=directory.dn("dora"))
        directory.set("guests", member=[directory.dn("ben"), directory.dn("team")])
        directory.hide_member_of("dora")
        self.assertEqual(self.show(log_in("dora").id).get("rank"), "guest")
        self.assertEqual(self.sync("--promote-guests", "--dry-run"), [("make member", "Dora")])  # It is hidden.
        self.assertEqual(self.sync(), [])

        named = self.doctor(ldap_url=Samba.tls_url, ldap_users="(displayName=*)")  # Not the built-in accounts.
        self.assertIn("Active Directory, people: 4,", named["summary"])
        self.assertEqual(self.doctor(ldap_guests=directory.dn("Users"))["problems"][0]["code"], "group")

    def test_a_primary_group_counts_although_it_lists_no_members(self):
        directory = Samba(self.cluster)
        directory.add("anna", "ben")
        directory.modify(ldif(directory.dn("agency"), objectClass="group", member=directory.dn("anna")))
        directory.set("guests", member=directory.dn("agency"))
        directory.set("anna", primaryGroupID=directory.read("agency", "primaryGroupToken"))
        self.start(directory)
        self.assertEqual(self.roles(log_in("anna"), log_in("ben")), ["guest", "member"])
        self.assertEqual(self.sync("--promote-guests"), [])
        self.assertIn("guests: 1", self.doctor(ldap_guests=directory.dn("agency"))["summary"])
        catalog = self.doctor(ldap_url="ldaps://127.0.0.1:3269")
        self.assertIn("guests: 1", catalog["summary"])


main()
