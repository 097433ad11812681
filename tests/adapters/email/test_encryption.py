"""A password leaves the machine only with encryption, to a server with a trusted certificate."""

import asyncio
import ssl
from imaplib import IMAP4
from pathlib import Path

import pytest
from aiosmtpd.smtp import SMTP

from adapters.email.inbound import imap
from bot.app.bootstrap import make_web_and_email_platforms
from bot.settings import Settings
from bot.system import SystemClock
from tests.support.web.certificates import make_certificate

REMOTE_HOST = "127.1"
"""A loopback address that is not recognised as local."""


@pytest.fixture
def self_signed_context(tmp_path: Path) -> ssl.SSLContext:
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(*make_certificate(tmp_path, REMOTE_HOST))
    return context


async def test_untrusted_certificate_is_refused(self_signed_context: ssl.SSLContext) -> None:
    def log_in(port: int) -> None:
        with imap.open_mailbox(f"imaps://ana:secret@127.0.0.1:{port}"):
            pass

    server = await asyncio.start_server(lambda reader, writer: writer.close(), "127.0.0.1", 0, ssl=self_signed_context)
    async with server:
        with pytest.raises(ssl.SSLCertVerificationError):
            await asyncio.to_thread(log_in, server.sockets[0].getsockname()[1])


async def test_imap_password_is_not_sent_without_starttls() -> None:
    commands: list[bytes] = []

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        writer.write(b"* OK\r\n")
        async for line in reader:
            tag, command, *_ = line.split()
            commands.append(command)
            writer.write(b"* CAPABILITY IMAP4rev1\r\n" + tag + b" OK done\r\n")
            if command == b"LOGOUT":
                break
        writer.close()

    def log_in(port: int) -> None:
        with imap.open_mailbox(f"imap://ana:secret@{REMOTE_HOST}:{port}"):
            pass

    async with await asyncio.start_server(serve, "127.0.0.1", 0) as server:
        with pytest.raises(IMAP4.abort, match="TLS not supported"):
            await asyncio.to_thread(log_in, server.sockets[0].getsockname()[1])
    assert b"LOGIN" not in commands


@pytest.mark.parametrize(
    ("host", "certificate", "passwords"),
    [
        (REMOTE_HOST, "trusted", ["thé @#"]),
        (REMOTE_HOST, "none", []),
        ("127.0.0.1", "untrusted", ["thé @#"]),
        pytest.param(REMOTE_HOST, "untrusted", [], marks=pytest.mark.logs_errors("mail.log")),
    ],
)
async def test_smtp_password_needs_starttls_unless_the_server_is_local(
    host: str,
    certificate: str,
    passwords: list[str],
    self_signed_context: ssl.SSLContext,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    received: list[str] = []

    def authenticate(mechanism: str, user: bytes, password: bytes) -> bool:
        received.append(password.decode())
        return True

    def make_server() -> SMTP:
        context = None if certificate == "none" else self_signed_context
        return SMTP(
            object(), hostname="localhost", tls_context=context, auth_require_tls=False, auth_callback=authenticate
        )

    if certificate == "trusted":
        monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "certificate.pem"))
    async with await asyncio.get_running_loop().create_server(make_server, "127.0.0.1", 0) as server:
        url = f"smtp://bot%40example.org:thé%20%40%23@{host}:{server.sockets[0].getsockname()[1]}"
        settings = Settings.model_validate({"CONVENOR_SMTP_URL": url, "CONVENOR_MAIL_FROM": "bot@example.org"})
        _, email = make_web_and_email_platforms(settings, SystemClock())
        result, *_ = await email.gateway.check()
    is_distrusted = host == REMOTE_HOST and certificate == "untrusted"
    assert ("SSL_CERT_FILE" in result.remedy) is is_distrusted
    assert received == passwords
