"""The files and folders of a machine."""
from pathlib import Path

ETC = Path("/etc/parley")
SETTINGS = ETC / "server.ini"  # Its existence marks an installation as ours.
CLUSTER_ID = ETC / "cluster-id"
AUTHORITY = ETC / "ca"
TRUSTED = ETC / "ca.pem"
CONFIG_KEY = ETC / "config.key"
KEEPALIVED = ETC / "keepalived.conf"
CERTBOT = ETC / "certbot"
WEB_CERTIFICATE = ETC / "web.pem"  # The chain and the key are in one file, so that they change together.
BACKUP_KEY = ETC / "backup.key"
BACKUP_ENVIRONMENT = ETC / "backup.env"
RECOVERY_FILE = ETC / "recovery.json"
DEFAULT_BACKUPS = "/var/backups/parley"
BACKUP_LOGIN = ETC / "backup.login"
DATA = Path("/var/lib/parley")
CACHE = Path("/var/cache/parley")
STATE = Path("/var/lib/parley-server")
RUNTIME = Path("/run/parley-server")
WEBROOT = STATE / "webroot"
CHALLENGES = WEBROOT / ".well-known/acme-challenge"
CERTBOT_LOG = STATE / "logs/letsencrypt.log"
RELOAD_PENDING = STATE / "reload-pending"
MANUAL = "/usr/share/doc/parley/admin/docs"
