"""Gets and renews the HTTPS certificate with certbot."""
import contextlib
import http.client
import os
import re
import ssl
import time
from pathlib import Path
from urllib.parse import quote

from .certificates import lifetime
from .cluster import Cluster, is_clustered
from .files import content, read, saved, value, values, write_content
from .network import address_hints, all_addresses
from .paths import CERTBOT, CERTBOT_LOG, ETC, RELOAD_PENDING, STATE, WEBROOT, WEB_CERTIFICATE
from .system import Failure, attempt, run

LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory"
READY_SECONDS = 60
# Patterns in certbot's output, and what to do about each. The first match counts.
ACME_ADVICE = [
    (r"Type:\s+dns|Detail: .*(resolve|lookup)", "The certificate authority cannot resolve {host}. Add an A or AAAA "
     "record to the public DNS; a new record can take an hour to spread."),
    (r"Type:\s+connection", "The certificate authority cannot reach port 80 of {host}. Open TCP ports 80 and 443 in "
     "the firewall and in your provider's security group, and check that every A and AAAA record of the name points "
     "to this machine."),
    (r"Type:\s+unauthorized", "Another web server answers on port 80 of {host}. Check that every A and AAAA record of "
     "the name points to this machine, and not to an old server or a CDN."),
    (r"Type:\s+caa", "A CAA record in the DNS forbids this certificate authority to issue certificates for {host}."),
    (r"temporarily prevented|unpause", "The certificate authority has paused requests for {host} after many failures. "
     "Fix their cause, and open the link below."),
    (r"rateLimited|too many", "The certificate authority's rate limit is reached. Wait until the time that it names."),
    (r"CERTIFICATE_VERIFY_FAILED", "This machine does not trust the certificate of {server}. Check the clock. For a "
     "private authority, put its root certificate in /usr/local/share/ca-certificates and run update-ca-certificates."),
    (r"ConnectionError|ConnectTimeout|Requesting \S+:", "This machine cannot reach {server}. Allow outgoing HTTPS, "
     "or set `outbound-proxy`."),
]


def https_settings() -> dict[str, list[str]]:
    return {"listen": [f"{all_addresses()}:443"], "http": [f"{all_addresses()}:80"],
            "tls-cert": [str(WEB_CERTIFICATE)], "acme": [str(WEBROOT)]}


def manages_https() -> bool:
    """The operator removes the `acme` setting once a load balancer terminates TLS."""
    return not (ETC / "chatd.ini").exists() or Path(value(ETC / "chatd.ini", "acme")) == WEBROOT


def is_due(host: str) -> bool:
    """Certificate authorities recommend renewal in the last third of a certificate's life."""
    start, end = lifetime(content(WEB_CERTIFICATE), host)
    due = end - (end - start) / 3
    if time.time() > due and is_clustered():  # One wrong clock must not use up the authority's rate limit.
        with contextlib.suppress(Failure):
            return Cluster().status().time > due
    return time.time() > due


def install_web_certificate(certificate: str, host: str, *, forced: bool = False) -> None:
    """Install a certificate unless this machine has a newer one."""
    own = content(WEB_CERTIFICATE)
    if certificate and certificate != own and (forced or lifetime(certificate, host) >= lifetime(own, host)):
        RELOAD_PENDING.touch()
        write_content(WEB_CERTIFICATE, certificate, for_daemons=True)
        print(f"Installed a new certificate for {host}.")


def wait_for_https() -> None:
    """Wait until chatd is ready and presents the installed certificate."""
    wanted = ssl.PEM_cert_to_DER_cert(run("openssl", "x509", "-in", WEB_CERTIFICATE))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE  # The certificate is compared instead.
    deadline = time.monotonic() + READY_SECONDS
    while True:
        try:
            with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", timeout=10, context=context)) as link:
                link.request("GET", "/readyz")
                presented = link.sock.getpeercert(binary_form=True)
                response = link.getresponse()
                if presented == wanted and response.status == 200:
                    return
                problem = response.read().decode().strip() if presented == wanted else "it uses another certificate"
        except (OSError, http.client.HTTPException) as error:
            problem = str(error)
        if time.monotonic() > deadline:
            raise Failure(f"chatd is not ready on port 443: {problem}. See `journalctl -u chatd` and `parley status`.")
        time.sleep(0.2)


def logged_problem() -> str:
    """Return the authority's last complaint. certbot 2.1 crashes instead of printing it."""
    with contextlib.suppress(OSError):
        problems = re.findall(r"acme\.messages\.Error: urn:ietf:params:acme:error:(.*)", read(CERTBOT_LOG))
        return "".join(f"\nDetail: {problem}" for problem in problems[-1:])
    return ""


def proxy_variables() -> dict[str, str]:
    """Return the environment that sends certbot's requests through chatd's outbound proxy, if it has one."""
    def setting(name: str) -> list[str]:
        files = [path for path in (ETC / "chatd.ini", ETC / "shared.ini") if path.exists()]
        return next(filter(None, (values(path, name) for path in files)), [])

    if not (proxy := "".join(setting("outbound-proxy")[:1])):
        # With a proxy that only the shell knows, `setup` would succeed, and every renewal by systemd would fail.
        return {} if os.environ.get("INVOCATION_ID") else {"https_proxy": "", "all_proxy": ""}
    for login in setting("outbound-proxy-login")[:1]:
        user, _, password = read(ETC / login).strip().partition(":")
        proxy = proxy.replace("://", f"://{quote(user, safe='')}:{quote(password, safe='')}@", 1)
    return {"https_proxy": proxy, "no_proxy": ",".join(" ".join(setting("no-proxy")).split())}


def renew_web_certificate(host: str, server: str, email: str, *, forced: bool = False) -> None:
    """Get a certificate unless certbot has one that is not due yet, and install it."""
    WEBROOT.mkdir(exist_ok=True)
    forced |= saved("acme-server") not in ("", server)
    method: list[str | Path] = ["--webroot", "--webroot-path", WEBROOT]
    if is_clustered():  # certbot does not know of the certificates that other machines got.
        if not forced and not is_due(host):
            return
        method = ["--manual", "--preferred-challenges", "http", "--manual-auth-hook", "parley-server share-challenge"]
    done = attempt("certbot", "certonly", "--non-interactive", "--agree-tos", "--server", server,
                   *(["--email", email, "--no-eff-email"] if email else ["--register-unsafely-without-email"]),
                   *method, "--cert-name", host, "--domains", host,
                   "--force-renewal" if forced or is_clustered() else "--keep-until-expiring",
                   "--config-dir", CERTBOT, "--work-dir", STATE / "work", "--logs-dir", STATE / "logs",
                   "--max-log-backups", "20", variables=proxy_variables())
    if done.returncode != 0:
        output = done.stdout + done.stderr
        if "AttributeError" in output:
            output += logged_problem()
        advice = next((text for pattern, text in ACME_ADVICE if re.search(pattern, output)), "")
        details = re.findall(r"Detail: (.*)", output) or [
            line for line in output.splitlines() if line and not line.startswith(("Saving debug", "Ask for help"))]
        raise Failure("\n".join([f"cannot get a certificate for {host}. {advice.format(host=host, server=server)}",
                                 *(address_hints(host) if re.search(r"Type:\s+(connection|unauth)", output) else []),
                                 *(f"  certbot: {line}" for line in details),
                                 f"  The full log is {CERTBOT_LOG}."]))
    issued = read(CERTBOT / "live" / host / "fullchain.pem") + read(CERTBOT / "live" / host / "privkey.pem")
    install_web_certificate(issued, host, forced=forced)
