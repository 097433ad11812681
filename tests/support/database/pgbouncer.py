"""A real PgBouncer in transaction mode, in front of a test database. It offers TLS with a certificate of its own."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from sqlalchemy.engine import make_url

from bot.frozen import frozen
from tests.support.processes.program import get_free_port
from tests.support.web.certificates import make_certificate

REQUIRE_PGBOUNCER = "CONVENOR_REQUIRE_PGBOUNCER"
_CONFIGURATION = """
[databases]
{database} = host={host} port={port} user={user} {password}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = {listen_port}
unix_socket_dir =
auth_type = scram-sha-256
auth_file = users.txt
pool_mode = transaction
default_pool_size = 3
server_round_robin = 1
client_tls_sslmode = allow
client_tls_key_file = key.pem
client_tls_cert_file = certificate.pem
log_connections = 0
log_disconnections = 0
"""


@frozen
class PgBouncer:
    """A running PgBouncer. `url` has the form that hosting providers give out."""

    url: str
    certificate: Path


def find_pgbouncer() -> str | None:
    """Return the path of the program, or None if it is not installed."""
    return shutil.which("pgbouncer", path=f"{os.environ['PATH']}:/usr/sbin")


@contextmanager
def start_pgbouncer(database_url: str) -> Iterator[PgBouncer]:
    """Run PgBouncer within this context. Skip the test if it is not installed, unless it is required."""
    program = find_pgbouncer()
    if program is None:
        assert not os.environ.get(REQUIRE_PGBOUNCER), f"{REQUIRE_PGBOUNCER} is set, but PgBouncer is not installed"
        pytest.skip("PgBouncer is not installed (on Debian: apt-get install pgbouncer)")
    server, port = make_url(database_url), get_free_port()
    with tempfile.TemporaryDirectory(prefix="pgbouncer-") as name:
        folder = Path(name)
        certificate, _ = make_certificate(folder)
        (folder / "users.txt").write_text('"convenor" "tea-for-two"\n')
        (folder / "pgbouncer.ini").write_text(
            _CONFIGURATION.format(
                database=server.database,
                host=server.query.get("host") or server.host,
                port=server.port or 5432,
                user=server.username,
                password=f"password={server.password}" if server.password else "",
                listen_port=port,
            )
        )
        user = "nobody" if os.geteuid() == 0 else None  # PgBouncer refuses to run as root.
        if user:
            for path in (folder, *folder.iterdir()):
                shutil.chown(path, user)
        with subprocess.Popen(
            [program, "pgbouncer.ini"], cwd=folder, user=user, stderr=subprocess.PIPE, text=True
        ) as process:
            try:
                assert process.stderr is not None
                assert any("process up" in line for line in process.stderr), "PgBouncer did not start"
                url = f"postgres://convenor:tea-for-two@localhost:{port}/{server.database}"
                yield PgBouncer(url, certificate)
            finally:
                process.kill()
