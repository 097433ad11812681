"""Denial-of-service attacks that one stranger or member could use to stop others from voting.

Each attack repeats a few requests on many concurrent connections. benchmarks/abuse.py runs them and
measures the votes of other members.
"""

import asyncio
import imaplib
import json
import re
import sys
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from gzip import compress
from itertools import count, cycle
from urllib.parse import urlencode

from bot.frozen import frozen
from tests.support.web.dom import parse_html

LEAKED_MESSAGE_ID = "a-forwarded-email"
"""The message id of a personal email. Only replies to such an email are read beyond their headers."""
EMAILS_PER_SECOND = 20
MAX_SECONDS = 60.0
"""The time after which an attack always stops."""
_FORM = "application/x-www-form-urlencoded"
_MIB = 1024 * 1024
_NUMBERS = count(1)


@frozen
class Target:
    """The ports and credentials that the attacker knows."""

    port: int
    session: str
    """The session cookie of a signed-in member."""
    signing_secret: str
    """The secret with which Slack signs that member's requests."""
    response_url: str
    """The URL at which Slack accepts responses."""
    imap_port: str
    """The port of the IMAP server that holds Convenor's mailbox."""


RequestFactory = Callable[[Target], Iterator[bytes]]


@frozen
class Attack:
    """A stream of requests spread over concurrent connections. `pause_seconds` delays each body byte."""

    description: str
    requests: RequestFactory
    connections: int = 32
    pause_seconds: float = 0.0
    is_email: bool = False
    """Whether the requests are emails, which are appended to the mailbox."""


def make_request(method: str, path: str, body: bytes = b"", headers: Mapping[str, str | bytes] | None = None) -> bytes:
    """Build a raw HTTP request."""
    # Without Accept-Encoding, Caddy would decompress the response and omit its length.
    default_headers = {"Host": "127.0.0.1", "Accept-Encoding": "identity"}
    if body:
        default_headers |= {"Content-Type": _FORM, "Content-Length": str(len(body))}
    parts = [f"{method} {path} HTTP/1.1".encode()]
    for name, value in {**default_headers, **(headers or {})}.items():
        parts.append(name.encode() + b": " + (value if isinstance(value, bytes) else value.encode()))
    return b"\r\n".join((*parts, b"", body))


def repeat_requests(*requests: bytes) -> RequestFactory:
    return lambda target: cycle(requests)


def repeat_get(*paths: str, **headers: str) -> RequestFactory:
    """Request each path in turn, replacing `#` with a new number each time."""

    def generate(target: Target) -> Iterator[bytes]:
        for path in cycle(paths):
            yield make_request("GET", path.replace("#", str(next(_NUMBERS))), headers=headers)

    return generate


def repeat_post(address: str, page: str, **fields: str) -> RequestFactory:
    """Submit a page's form repeatedly, replacing `#` in values with a new number each time."""

    def generate(target: Target) -> Iterator[bytes]:
        token = _fetch_csrf_token(target, page)
        while True:
            values = {name: value.replace("#", str(next(_NUMBERS))) for name, value in fields.items()}
            yield make_request("POST", address, urlencode({"once": token, **values}).encode())

    return generate


def with_session(requests: RequestFactory) -> RequestFactory:
    """Add a member's session cookie to each request."""

    def generate(target: Target) -> Iterator[bytes]:
        cookie = f"\r\nCookie: convenor={target.session}\r\n".encode()
        for raw in requests(target):
            yield raw.replace(b"\r\n", cookie, 1)

    return generate


def repeat_member_form(path: str, **fields: str) -> RequestFactory:
    """Submit a command's web form repeatedly as a member."""

    def generate(target: Target) -> Iterator[bytes]:
        token = _fetch_csrf_token(target, "/harmattan/polls", {"Cookie": f"convenor={target.session}"})
        while True:
            values = {f"f-{name}": value.replace("#", str(next(_NUMBERS))) for name, value in fields.items()}
            yield make_request("POST", "/do", urlencode({"once": token, "path": path, **values}).encode())

    return with_session(generate)


def repeat_slack_commands(*lines: str) -> RequestFactory:
    """Send each command in turn from Slack as a member."""

    def generate(target: Target) -> Iterator[bytes]:
        from tests.adapters.slack.users import make_signature_headers

        for line in cycle(lines):
            body = urlencode(
                {
                    "command": "/wg",
                    "text": line.replace("#", str(next(_NUMBERS))),
                    "team_id": "T1",
                    "user_id": "U0",
                    "user_name": "ana",
                    "channel_id": "C1",
                    "trigger_id": f"{next(_NUMBERS)}",
                    "response_url": target.response_url,
                }
            ).encode()
            yield make_request(
                "POST", "/slack/events", body, make_signature_headers(body, secret=target.signing_secret)
            )

    return generate


def repeat_badly_signed(
    path: str, body: bytes, timestamp_header: str, signature_header: str, value: str
) -> RequestFactory:
    """Post a platform request repeatedly with an invalid signature."""

    def generate(target: Target) -> Iterator[bytes]:
        while True:
            now = str(int(time.time()))  # noqa: TID251 - the program has the real clock
            yield make_request("POST", path, body, {timestamp_header: now, signature_header: value})

    return generate


def repeat_gzip_bomb() -> Iterator[bytes]:
    """Repeat a request of 248 KB that decompresses to 250 MB."""
    return cycle([make_request("POST", "/do", compress(bytes(8 * _MIB), 9) * 31, {"Content-Encoding": "gzip"})])


_CHUNKS = make_request("POST", "/do", headers={"Transfer-Encoding": "chunked"}) + b"1\r\na\r\n" * 150_000 + b"0\r\n\r\n"
_JOIN_PATH = "/harmattan/ask/member.join"
_HUGE_HEADERS = {f"X-{number}": "a" * 8000 for number in range(120)}
_FILES = ("/harmattan.json", "/harmattan.csv", "/harmattan.ics", "/harmattan.atom")
_COOKIES = [make_request("GET", "/inbox", headers={"Cookie": each}) for each in (b"convenor=\xff", b"a=b;" * 2000)]
_LINES = [f'poll open "A#?" {each * 1300}' for each in ("a ", "1 ", "@a ")]
_NAMES = ", ".join(f"vater{number}" for number in range(25))
_ANSWERS = " | ".join(f"Answer {number}" for number in range(25))

ATTACKS = {
    # One stranger
    "packed": Attack("packed bodies", lambda target: repeat_gzip_bomb(), 4),
    "packed_more": Attack("the same on more connections", lambda target: repeat_gzip_bomb()),
    "escapes": Attack(
        "forms of escaped letters",
        repeat_requests(make_request("POST", "/do", b"once=x&a=" + b"%41" * 21_000)),
    ),
    "fields": Attack("forms of many fields", repeat_requests(make_request("POST", "/do", b"a=b&" * 16_000))),
    "long": Attack("bodies of 1 MB", repeat_requests(make_request("POST", "/do", b"a" * _MIB))),
    "longer": Attack("bodies of 8 MB", repeat_requests(make_request("POST", "/do", b"a" * 8 * _MIB))),
    "chunks": Attack("bodies in pieces of one byte", repeat_requests(_CHUNKS)),
    "headers": Attack("headers of 1 MB", repeat_requests(make_request("GET", "/", headers=_HUGE_HEADERS))),
    "garbage": Attack("what is no HTTP", repeat_requests(b"\x16\x03\x01" + bytes(500) + b"\r\n\r\n")),
    "broken": Attack("requests that lack something", repeat_requests(b"GET / HTTP/1.1\r\n\r\n")),
    "ampersands": Attack(
        "a Slack request of nothing but &",
        repeat_requests(make_request("POST", "/slack/events", b"&" * _MIB)),
    ),
    "slack": Attack(
        "Slack requests with a wrong signature",
        repeat_badly_signed(
            "/slack/events", b"a" * _MIB, "X-Slack-Request-Timestamp", "X-Slack-Signature", f"v0={'a' * 64}"
        ),
    ),
    "discord": Attack(
        "deep Discord requests with a wrong signature",
        repeat_badly_signed(
            "/discord/interactions", b"[" * 500_000, "X-Signature-Timestamp", "X-Signature-Ed25519", "ab" * 64
        ),
    ),
    "files": Attack("all that a group has, as files", repeat_get(*_FILES)),
    "search": Attack("searches", repeat_get("/harmattan/polls?search=draft#")),
    "record": Attack("the record", repeat_get("/harmattan/audit?hash=#", "/harmattan/record.json")),
    "forms": Attack("forms for strangers", repeat_get(f"{_JOIN_PATH}?role=#")),
    "missing": Attack("pages that are not there", repeat_get("/harmattan/P-#", "/no/such/page")),
    "links": Attack("links by e-mail", repeat_post("/in", "/in", mail="a#@example.org")),
    "codes": Attack("wrong codes", repeat_post("/in", "/in", code="K7QF-3M9X-#")),
    "joining": Attack(
        "wishes to join",
        repeat_post(
            "/do",
            _JOIN_PATH,
            path="member join",
            **{"f-own_name": "a" * 60_000, "f-own_mail": "a#@example.org"},
        ),
    ),
    "cookies": Attack("odd cookies", repeat_requests(*_COOKIES)),
    "languages": Attack("odd languages", repeat_get("/in", **{"Accept-Language": "x-" + "é" * 3000})),
    "ready": Attack("whether all is well", repeat_get("/readyz", "/metrics")),
    "slow": Attack("bodies that drip in", repeat_requests(make_request("POST", "/do", b"a" * 1000)), 300, 0.5),
    "silent": Attack("connections without a request", repeat_requests(b""), 300, 1.0),
    "storm": Attack(
        "connections that end at once",
        repeat_requests(make_request("GET", "/in", headers={"Connection": "close"})),
        300,
    ),
    "queries": Attack("long queries", repeat_get(f"/harmattan/polls?search={'a%20' * 1900}#", f"/in?{'a=b&' * 1900}#")),
    "upgrades": Attack("other protocols", repeat_get("/in", Upgrade="websocket", Connection="Upgrade")),
    # One member
    "member_files": Attack(
        "the same files, drawn for a member", with_session(repeat_get("/harmattan.json", "/harmattan.csv"))
    ),
    "member_inbox": Attack("the inbox", with_session(repeat_get("/inbox"))),
    "member_names": Attack(
        "actions for 25 unknown people", repeat_member_form("action add", text="Write it", who=_NAMES)
    ),
    "member_polls": Attack("polls with 25 answers", repeat_member_form("poll open", question="A#?", options=_ANSWERS)),
    "member_texts": Attack(
        "huge fields", repeat_member_form("poll open", question="a " * 15_000, text="b\u2800" * 3_000)
    ),
    "member_votes": Attack("votes in Slack, again and again", repeat_slack_commands("vote P-1 yes", "vote P-1 no")),
    "member_reads": Attack(
        "long lists in Slack", repeat_slack_commands("poll list", "digest show", "member list", "inbox")
    ),
    "member_copies": Attack(
        "copies of one's data, and the record", repeat_slack_commands("privacy export", "audit verify")
    ),
    "member_search": Attack(
        "searches in Slack", repeat_slack_commands(f'poll list search:"{"a " * 45}#"', "poll draft #")
    ),
    "member_lines": Attack("long lines in Slack", repeat_slack_commands(*_LINES)),
}


def repeat_emails(*bodies: tuple[str, str]) -> RequestFactory:
    """Reply to the leaked email from ever new addresses, cycling through (headers, text) pairs."""

    def generate(target: Target) -> Iterator[bytes]:
        for number, (headers, text) in zip(_NUMBERS, cycle(bodies), strict=False):
            base_headers = f"From: a{number}@example.org\nTo: bot@example.org\nMessage-ID: <{number}@example.org>\n"
            yield f"{base_headers}In-Reply-To: <{LEAKED_MESSAGE_ID}@example.org>\n{headers}\n{text}".encode()

    return generate


_HTML = "Content-Type: text/html\n"
ATTACKS |= {
    "mail_texts": Attack(
        "e-mails of 59 and 250 kB whose text takes parsers the square of its length",
        repeat_emails(
            ("", "bot@example.org\n>\n" * 3300),
            ("", "a\n" + "\n" * 29_000 + ">\n" * 15_000),
            (_HTML, "<a " * 20_000),
            (_HTML, "<b>x" * 60_000),
            ("", "From: a\n" * 30_000),
            ("", "yes" + " ," * 30_000),
        ),
        is_email=True,
    ),
    "mail_headers": Attack(
        "the same for their headers",
        repeat_emails(
            (f"Cc: {'(' * 59_000}\n", "a"),
            (f"Reply-To: {'a@b.example, ' * 15_000}\n", "a"),
            (f'Content-Type: text/plain; a="{";" * 59_000}\n', "a"),
            (f"References: {'<a@example.org> ' * 15_000}\n", "a"),
            (f"Reply-To: {'=?utf-8?q?a?= ' * 4200} <a@b.example>\n", "a"),
        ),
        is_email=True,
    ),
    "mail_replies": Attack("replies by e-mail", repeat_emails(("", "A word. " * 240)), is_email=True),
}


# The attacker process


def _fetch_csrf_token(target: Target, page: str, headers: Mapping[str, str] | None = None) -> str:
    response = asyncio.run(_send_once(target.port, make_request("GET", page, headers=headers)))
    return parse_html(response.partition(b"\r\n\r\n")[2].decode()).get("[name=once]")["value"]


async def _send_once(port: int, data: bytes) -> bytes:
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    writer.write(data)
    response = await _read_response(reader)
    writer.close()
    return response


async def _read_response(reader: asyncio.StreamReader) -> bytes:
    head = await reader.readuntil(b"\r\n\r\n")
    length = re.search(rb"(?i)content-length: (\d+)", head)
    return head + (await reader.readexactly(int(length[1])) if length else b"")


async def _run_attack(attack: Attack, requests: Iterator[bytes], port: int, seconds: float) -> Mapping[str, int]:
    """Run an HTTP attack, and return the number of responses by status."""
    # Each attack has its own loopback address, so that it starts with an unused allowance.
    attack_ip = f"127.1.{[*ATTACKS.values()].index(attack)}.1"
    deadline, statuses = time.monotonic() + seconds, dict[str, int]()

    async def run_connection() -> None:
        while time.monotonic() < deadline:
            with suppress(OSError, EOFError, asyncio.LimitOverrunError, TimeoutError):
                async with asyncio.timeout(max(deadline - time.monotonic(), 0.01)):
                    reader, writer = await asyncio.open_connection("127.0.0.1", port, local_addr=(attack_ip, 0))
                    try:
                        while not reader.at_eof():
                            await _send_slowly(writer, next(requests), attack.pause_seconds)
                            status = (await _read_response(reader))[9:12].decode()
                            statuses[status] = statuses.get(status, 0) + 1
                    finally:
                        writer.transport.abort()

    await asyncio.gather(*(run_connection() for _ in range(attack.connections)))
    return statuses


async def _send_slowly(writer: asyncio.StreamWriter, data: bytes, pause: float) -> None:
    if not pause:
        writer.write(data)
        return
    head, end, body = data.partition(b"\r\n\r\n")
    writer.write(head + end)
    for index in range(len(body) or 100):
        await asyncio.sleep(pause)
        writer.write(body[index : index + 1])


def _send_emails(emails: Iterator[bytes], port: int, seconds: float) -> Mapping[str, int]:
    """Append emails to the mailbox for the given time, and return their count."""
    deadline, sent = time.monotonic() + seconds, 0
    with imaplib.IMAP4("127.0.0.1", port) as mailbox:
        mailbox.login("bot", "secret")
        while time.monotonic() < deadline:
            mailbox.append("INBOX", "", "", next(emails))
            sent += 1
            time.sleep(1 / EMAILS_PER_SECOND)
    return {"e-mails": sent}


def main() -> None:
    name, seconds, port, *target_args = sys.argv[1:]
    attack = ATTACKS[name]
    target, duration = Target(int(port), *target_args), min(float(seconds), MAX_SECONDS)
    requests = attack.requests(target)
    next(requests)  # Fetch any CSRF token before the measurement starts.
    print("ready", flush=True)
    if attack.is_email:
        counts = _send_emails(requests, int(target.imap_port), duration)
    else:
        counts = asyncio.run(_run_attack(attack, requests, target.port, duration))
    print(json.dumps(counts), flush=True)


if __name__ == "__main__":
    main()
