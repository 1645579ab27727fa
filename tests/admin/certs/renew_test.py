"""`parley cert renew` reports what it could not renew."""
import os
import shutil
from pathlib import Path

from kit import TESTED, ClusterCase, cli, clock_at, main, run


def renew():
    return cli("cert", "renew", ".", build=TESTED)


class Renew(ClusterCase):
    def setUp(self):
        super().setUp()
        cli("ca", "init", "--days", 20).ok()
        cli("cert", "new", "front", "--days", 10, "--role", "front-end").ok()

    def test_a_certificate_cannot_outlive_the_ca(self):
        renew().want("ten more days", 0, "only until the CA expires")
        self.assertNotIn("renewed", renew().want("no more days", 1, "parley ca init").out)

    def test_an_expired_ca_is_extended_and_still_accepts_what_it_signed(self):
        os.mkdir("machine")
        for name in "ca.pem", "front.pem":
            shutil.copy(name, "machine")
        later = clock_at("+30d")
        cli("cert", "renew", "machine", "--extend-ca", env=later).want("both copies", 0, "renewed machine/ca.pem")
        cli("cert", "show", "machine/front.pem", env=later).want("the full lifetime", 0, "397 days")
        run("openssl", "verify", "-CAfile", "machine/ca.pem", "machine/front.pem", env=later).ok()
        for name in "front.pem", "machine/front.pem":  # Peers whose clocks are behind accept them too.
            run("openssl", "verify", "-CAfile", "machine/ca.pem", name).ok()

    def test_certificates_that_are_not_valid_yet_are_renewed(self):
        os.mkdir("machine")
        later = clock_at("+30d")
        cli("ca", "init", "--dir", "machine", env=later).ok()
        cli("cert", "new", "front", "--role", "front-end", "--dir", "machine", env=later).ok()
        cli("cert", "renew", "machine", "--dir", "machine", "--extend-ca").want("the clock was ahead", 0, "renewed")
        run("openssl", "verify", "-CAfile", "machine/ca.pem", "machine/front.pem").ok()

    def test_a_certificate_without_its_own_key_gets_no_new_one(self):
        cli("cert", "new", "anna", "--days", 10, "--role", "operator").ok()
        mixed = run("openssl", "x509", "-in", "anna.pem").stdout + run("openssl", "pkey", "-in", "front.pem").stdout
        Path("front.pem").write_text(mixed)
        renew().want("another role's certificate", 1, "front.pem lacks its private key")
        self.assertEqual(Path("front.pem").read_text(), mixed)

    def test_a_key_with_a_copied_public_point_gets_no_new_certificate(self):
        cli("cert", "new", "anna", "--days", 10, "--role", "operator").ok()
        for name in "anna", "front":
            run("openssl", "ec", "-in", f"{name}.pem", "-outform", "DER", "-out", f"{name}.der").ok()
        point = 65  # The key file ends with the public point.
        Path("mixed.der").write_bytes(Path("front.der").read_bytes()[:-point] + Path("anna.der").read_bytes()[-point:])
        key = run("openssl", "pkey", "-inform", "DER", "-in", "mixed.der").ok().stdout
        Path("front.pem").write_text(run("openssl", "x509", "-in", "anna.pem").stdout + key)
        renew().want("another role's public key", 1, "front.pem lacks its private key")

    def test_an_https_certificate_is_renewed_for_the_same_hosts(self):
        cli("cert", "new", "web", "--days", 5, "--host", "chat.example.org,192.0.2.1,::1").ok()
        hosts = "openssl", "x509", "-in", "web.pem", "-noout", "-ext", "subjectAltName"
        before = run(*hosts).ok().stdout
        renew().want("five days left", 0, "renewed ./web.pem")
        self.assertEqual(run(*hosts).stdout, before)

    def test_other_certificates_that_expire_are_named(self):
        self.cluster.web_certificate()
        renew().want("not ours to renew", 0, "cannot extend ./web.pem", "another authority", "cannot extend ./ca.pem")

    def test_a_damaged_certificate_fails_and_the_others_are_renewed(self):
        os.truncate(shutil.copy("front.pem", "cut.pem"), 200)
        renew().want("half a certificate", 1, "cut.pem", "damaged", "renewed ./front.pem")

    def test_a_file_without_a_certificate_is_only_mentioned(self):
        shutil.copy("ca.key", "key.pem")
        renew().want("a key", 0, "skipping ./key.pem")


main()
