"""OpenLDAP, 389 Directory Server and Samba's Active Directory on loopback, with made-up people."""
import base64
import getpass
import os
import re
from pathlib import Path

from .commands import run
from .files import write_settings
from .sandbox import PORT, at

BASE = "dc=example,dc=test"
PASSWORD = "Company-pass-1"


def ldif(dn, **attributes):
    """Return one record. A value is a text or a list of texts."""
    pairs = [(name, value) for name, values in {"dn": dn, **attributes}.items()
             for value in ([values] if isinstance(values, str) else values)]
    return "".join(f"{name}: {value}\n" if value.isascii() and value.isprintable()
                   else f"{name}:: {base64.b64encode(value.encode()).decode()}\n" for name, value in pairs) + "\n"


class Directory:
    """What all servers share. It has the groups admins and guests."""
    tls_flags = ("-ZZ",)

    def __init__(self, cluster):
        self.cluster, self.dir = cluster, cluster.dir / "ldap"
        self.dir.mkdir()
        (self.dir / "password").write_text(PASSWORD + "\n")
        self.certificate = cluster.web_certificate().rename(self.dir / "server.pem")

    def settings(self, **more):
        """Write the settings of front-end 1, and return their path. None leaves one out."""
        settings = {"listen": at(1001), "ops": at(1101), "nodes": at(1), "key": f"HS256::{self.cluster.secret}",
                    "ldap_url": self.url, "ldap_ca": self.certificate, "ldap_bind_dn": self.service,
                    "ldap_password_file": self.dir / "password", "ldap_base": BASE,
                    "ldap_admins": self.dn("admins"), "ldap_guests": self.dn("guests"), **more}
        path = self.cluster.dir / "chatd.ini"
        write_settings(path, **{name: value for name, value in settings.items() if value is not None})
        return path

    @staticmethod
    def dn(name):
        return f"cn={name},{BASE}"

    def tool(self, program, *words, **how):
        return run(program, "-x", *self.tls_flags, "-H", self.url, "-D", self.manager, "-w", PASSWORD, *words,
                   env={**os.environ, "LDAPTLS_CACERT": self.certificate}, **how).ok()

    def modify(self, *records):
        self.tool("ldapmodify", "-a", input="".join(records))

    def read(self, name, attribute):
        return self.tool("ldapsearch", "-LLL", "-s", "base", "-b", self.dn(name), attribute).stdout.split()[-1]

    def add(self, *logins, **attributes):
        self.modify(*(self.person(login, **attributes) for login in logins))

    def set(self, name, **attributes):
        self.modify(*(ldif(self.dn(name), changetype="modify", replace=key, **{key: value})
                      for key, value in attributes.items()))

    def delete(self, *names):
        self.modify(*(ldif(self.dn(name), changetype="delete") for name in names))


class Slapd(Directory):
    url, tls_url = f"ldap://{at(7)}", f"ldaps://{at(8)}"
    manager, service = f"cn=manager,{BASE}", f"cn=parley,{BASE}"
    schema = ""  # More lines for the global part of slapd.conf.

    def __init__(self, cluster, logins=(), more=()):
        """`more` are further records, which may have operational attributes."""
        super().__init__(cluster)
        records = [ldif(BASE, objectClass="domain", dc="example"),
                   ldif(self.service, objectClass=["applicationProcess", "simpleSecurityObject"], cn="parley",
                        userPassword=PASSWORD),
                   *(ldif(self.dn(name), objectClass="groupOfNames", cn=name, member=self.service)
                     for name in ("admins", "guests")), *map(self.person, logins), *more]
        run("/usr/sbin/slapadd", "-q", "-f", self.configure(""), input="".join(records)).ok()
        self.start()

    @classmethod
    def person(cls, login, **more):
        return ldif(cls.dn(login), **{"objectClass": "inetOrgPerson", "cn": login, "sn": login, "uid": login,
                                      "displayName": login.title(), "mail": f"{login}@example.test",
                                      "userPassword": PASSWORD, **more})

    def configure(self, rule):
        """With bind_anon_dn, the server accepts anyone's empty password."""
        path = self.dir / "slapd.conf"
        path.write_text("\n".join([
            *(f"include /etc/ldap/schema/{name}.schema" for name in ("core", "cosine", "inetorgperson", "nis")),
            "modulepath /usr/lib/ldap", "moduleload back_mdb", "moduleload ppolicy", "allow bind_anon_dn", self.schema,
            f"TLSCertificateFile {self.certificate}", f"TLSCertificateKeyFile {self.certificate}",
            "database mdb", "dbnosync", "maxsize 1073741824", f"directory {self.dir}", f"suffix {BASE}",
            f"rootdn {self.manager}", f"rootpw {PASSWORD}", "index objectClass,uid,mail,entryUUID eq", rule,
            "limits * size.prtotal=unlimited", "access to * by users read by anonymous auth", ""]))
        return path

    def start(self, rule=""):
        """`rule` is a line of slapd.conf that overrides the limits or the access rule."""
        self.process = self.cluster.spawn("slapd", "/usr/sbin/slapd", "-d", "none", "-f", self.configure(rule),
                                          "-h", f"{self.url} {self.tls_url}")
        self.process.listens(at(8))

    def restart(self, rule=""):
        self.process.stop()
        self.start(rule)


class GlobalCatalog(Slapd):
    """OpenLDAP with enough of Active Directory's schema to pass for it. Its people lack accountExpires."""

    def __init__(self, cluster, logins, root_dse=""):
        root = cluster.dir / "root.ldif"
        root.write_text("dn:\nsupportedCapabilities: 1.2.840.113556.1.4.800\n" + root_dse)
        names = ("supportedCapabilities objectGUID objectCategory sAMAccountName userAccountControl accountExpires "
                 "groupType instanceType defaultNamingContext objectSid primaryGroupID").split()
        self.schema = "\n".join([
            *(f"attributetype ( 2.999.1.{at} NAME '{name}' SUP name )" for at, name in enumerate(names)),
            f"objectclass ( 2.999.2 NAME 'user' AUXILIARY MAY ( {' $ '.join(names)} ) )",
            "objectclass ( 2.999.3 NAME 'group' MAY ( cn $ member $ groupType $ instanceType ) )", f"rootDSE {root}"])
        super().__init__(cluster, logins)

    @classmethod
    def person(cls, login, **more):
        return super().person(login, objectClass=["inetOrgPerson", "user"], objectCategory="person",
                              objectGUID=f"id of {login}", sAMAccountName=login, userAccountControl="512", **more)


class Ds389(Directory):
    """389 Directory Server, which FreeIPA uses. Its installer writes to /etc, so this fills in the template itself."""
    url, tls_flags = f"ldap://{at(7)}", ()
    manager, service = "cn=Directory Manager", Slapd.service
    person = Slapd.person

    def __init__(self, cluster):
        super().__init__(cluster)
        (self.dir / "schema").mkdir()
        values = {"schema_dir": self.dir / "schema", "fqdn": "localhost", "ds_port": PORT + 7, "ds_suffix": BASE,
                  "ds_user": getpass.getuser(), "rootdn": self.manager, "db_lib": "bdb",
                  "ds_passwd": run("pwdhash", PASSWORD).ok().stdout.strip(),
                  "ldapi_enabled": "off", "ldapi_autobind": "off"}
        template = Path("/usr/share/dirsrv/data/template-dse.ldif").read_text()
        template = template.replace("\nnsslapd-port:", "\nnsslapd-listenhost: 127.0.0.1\nnsslapd-port:")
        template = re.sub(r"%(\w+)%", lambda name: str(values.get(name[1], self.dir)), template)
        (self.dir / "dse.ldif").write_text(template)
        (self.dir / "slapd-collations.conf").touch()
        (self.dir / "schema/99user.ldif").write_text("dn: cn=schema\n")
        self.process = cluster.spawn("389", "/usr/sbin/ns-slapd", "-d", "0", "-D", self.dir, "-i", self.dir / "pid")
        self.process.listens(at(7))
        plugin = {"objectClass": ["top", "nsSlapdPlugin"], "nsslapd-pluginEnabled": "on",
                  **{f"nsslapd-plugin{name}": "none" for name in ("Id", "Version", "Vendor", "Description")}}
        self.modify(*(ldif(f"cn={name},cn=plugins,cn=config", cn=name, **plugin, **{
            "nsslapd-pluginPath": f"lib{name.replace('_', '-')}-plugin", "nsslapd-pluginType": kind,
            "nsslapd-pluginInitfunc": f"{name}_plugin_init"})
            for name, kind in (("entryuuid_syntax", "syntax"), ("entryuuid", "betxnpreoperation"))
            if f"cn={name}," not in (self.dir / "dse.ldif").read_text()))
        self.process.stop()
        self.process = cluster.spawn("389", "/usr/sbin/ns-slapd", "-d", "0", "-D", self.dir, "-i", self.dir / "pid")
        self.process.listens(at(7))
        self.modify(
            ldif("cn=root,cn=ldbm database,cn=plugins,cn=config", objectClass=["extensibleObject", "nsBackendInstance"],
                 cn="root", **{"nsslapd-suffix": BASE}),
            ldif(f'cn="{BASE}",cn=mapping tree,cn=config', objectClass=["extensibleObject", "nsMappingTree"], cn=BASE,
                 **{"nsslapd-state": "backend", "nsslapd-backend": "root"}),
            ldif(BASE, objectClass="domain", dc="example", aci=self.rule("allow", '!="userPassword"')),
            ldif(self.service, objectClass=["applicationProcess", "simpleSecurityObject"], cn="parley",
                 userPassword=PASSWORD),
            *(ldif(self.dn(name), objectClass="groupOfNames", cn=name) for name in ("admins", "guests")))

    @staticmethod
    def rule(verb, attributes):
        return f'(targetattr{attributes})(version 3.0; acl "t"; {verb} (read, search, compare) userdn="ldap:///all";)'

    def settings(self, **more):
        return super().settings(**{"ldap_ca": None, **more})


class Samba(Directory):
    """Its ports are fixed, so it needs a network namespace."""
    url, tls_url = "ldap://127.0.0.1", "ldaps://127.0.0.1"
    manager, service = "Administrator@example.test", "parley@example.test"

    def __init__(self, cluster):
        super().__init__(cluster)
        self.certificate.chmod(0o600)
        options = [f"--option={option}" for option in (
            "server services=ldap", "interfaces=127.0.0.1", "bind interfaces only=yes", f"log file={self.dir}/log",
            f"pid directory={self.dir}", f"ncalrpc dir={self.dir}/rpc",
            *(f"tls {kind}file={self.certificate}" for kind in ("key", "cert", "ca")))]
        run("samba-tool", "domain", "provision", "--realm=EXAMPLE.TEST", "--domain=EXAMPLE", "--host-name=dc",
            "--dns-backend=NONE", f"--adminpass={PASSWORD}", f"--targetdir={self.dir}", *options).ok()
        self.process = cluster.spawn("samba", "/usr/sbin/samba", "--foreground", "--debug-stdout", "--model=single",
                                     "-s", self.dir / "etc/smb.conf", *options)
        self.process.listens("127.0.0.1:636")
        self.modify(self.person("parley"), *(ldif(self.dn(name), objectClass="group") for name in ("admins", "guests")))

    def person(self, login, **more):
        return ldif(self.dn(login), **{"objectClass": "user", "sAMAccountName": login, "displayName": login.title(),
                                       "userPrincipalName": f"{login}@example.test", "userAccountControl": "512",
                                       "unicodePwd": f'"{PASSWORD}"'.encode("utf-16-le").decode(), **more})

    def hide_member_of(self, name):
        """Deny all authenticated users this attribute, which the rule names by its GUID."""
        run("samba-tool", "dsacl", "set", "-s", self.dir / "etc/smb.conf", "-H", self.dir / "private/sam.ldb",
            f"--objectdn={self.dn(name)}", "--sddl=(OD;;RP;bf967991-0de6-11d0-a285-00aa003049e2;;AU)").ok()
