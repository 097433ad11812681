"""The SMTP gateway, which notifies people who do not use a chat platform.

Each email is self-contained and has one main link.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import field, replace
from datetime import datetime, timedelta
from email.headerregistry import Address
from email.message import EmailMessage
from email.policy import SMTP
from email.utils import format_datetime, parseaddr
from typing import Final, Generic
from urllib.parse import unquote, urlsplit

import aiosmtplib
from markupsafe import Markup

from adapters.common.html.markup import EmailMarkup, SubjectMarkup
from adapters.common.html.renderer import Html, Renderer
from adapters.common.links.public_url import is_loopback
from adapters.common.links.scope import things_in
from adapters.common.links.short import OTHER, shorten
from adapters.common.links.signing import LIFETIMES, LinkClaims, LinkPurpose, LinkSigner
from adapters.email.mailing_lists import ListPosts
from adapters.email.page_links import as_text, in_html, title_links
from adapters.email.poll_text import with_texts
from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef, MessageRef
from bot.blocks import Block, Button, ButtonRow, ButtonStyle, Divider, Select
from bot.engine.platform import Services
from bot.errors import DeliveryFailure, DeliveryOutcome, GatewayError
from bot.framework.params import EntityParam
from bot.framework.payloads import encode_payload
from bot.framework.signature import GROUP, CommandSignature
from bot.frozen import frozen
from bot.i18n import LazyText, Plural, ShortDate, Text
from bot.i18n.catalog import get_text_direction
from bot.models.calendar_event import CalendarEvent
from bot.models.interactions import MessageContent, UserLocale
from bot.models.notifications import NO_MESSAGES
from bot.ports import ADDRESSES, CheckResult, Clock, SearchUnsupportedError, SentEmail, T
from bot.rendering.formatter import PlainMarkup, format_text, sanitize
from bot.rendering.plain_text import list_buttons, render_notification, render_plain_text
from bot.settings import Settings

PATIENCE: Final = 20.0
AFTERWARDS: Final = timedelta(days=7)
"""How long a link stays valid after the deadline that its email is about."""
SUBJECT: Final = 140
_LONG_LINES: Final = SMTP.clone(max_line_length=900)
"""A policy with long lines, so that no URL is folded in a header or in the body."""
_ALL_LETTERS: Final = _LONG_LINES.clone(utf8=True)
_PLAIN: Final = PlainMarkup()
_HTML: Final = Markup("""<!doctype html>
<html lang="{language}" dir="{direction}">
<head><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>{title}</title>
<style>
body{{margin:0;padding:24px 16px;font:17px/1.5 system-ui,sans-serif;color:#1c2327;background:#fff}}
main{{max-width:560px;margin:auto}}
h2{{font:700 20px/1.3 Charter,Cambria,serif;margin:24px 0 8px}}
p{{margin:0 0 14px}}
a{{color:#0b566b}}
.go{{display:inline-block;background:#0b566b;color:#fff;font-weight:600;text-decoration:none;padding:11px 20px}}
.small{{color:#545f66;font-size:15px}}
.state{{font-weight:700}}
.tone{{border-left:5px solid #80848e;padding-left:12px}}
.open{{border-color:#0072b2}}.done{{border-color:#009e73}}.not{{border-color:#d55e00}}.care{{border-color:#e69f00}}
blockquote{{margin:0 0 14px;padding-left:12px;border-left:3px solid #dcd9cf}}
hr{{border:0;border-top:1px solid #dcd9cf;margin:26px 0 16px}}
</style></head>
<body><main>
{cards}
<p><a class="go" href="{link}">{label}</a></p>
{hint}{more}<hr>
<p class="small">{own}{stop}</p>
</main></body>
</html>
""")
_STOP: Final = Markup(' <a href="{stop}">{label}</a>')


@frozen(kw_only=True)
class OutgoingEmail:
    """The content of an email before it is rendered. Its only button shows `label` and opens `link`."""

    to: str
    subject: str
    said: Sequence[Block]
    reader: UserLocale
    label: LazyText
    link: str
    stop: str = ""
    stop_label: LazyText = Text("Fewer e-mails")
    own: LazyText | None = None
    """The footer text, or None for the default."""
    groups: Sequence[int] = ()
    """The groups that the email is about. If there is only one, it is named as the sender instead of Convenor."""
    titles: Mapping[str, str] = field(default_factory=dict)
    """The URL for each linked title, by page path (see `make_title_urls`)."""
    answers: tuple[str, str] | None = None
    """The name and address for the Reply-To header."""
    hint: Sequence[Block] = ()
    """Instructions for voting by reply."""
    replies_to: str = ""
    """The Message-ID of the email that this one replies to. If set, this is sent as an automatic reply."""
    dates: Sequence[CalendarEvent] = ()
    """The events to attach as an iCalendar file."""


class EmailGateway(Generic[T]):
    """The gateway that delivers messages to web accounts and mailing lists by SMTP.

    `services` must be set before it can post.
    """

    def __init__(self, settings: Settings, links: LinkSigner, clock: Clock) -> None:
        self._server = settings.smtp_url.get_secret_value() if settings.smtp_url else ""
        self._sender = settings.mail_from or ""
        self._operator = settings.operator or ""
        self.works, self.reads = settings.mails, settings.reads_mail
        self._links = links
        self._clock = clock
        self.services: Services[T] | None = None
        self._takes_all: bool | None = None
        """Whether the server supports non-ASCII addresses (SMTPUTF8). None until it has been asked."""

    @property
    def address(self) -> str:
        """The address that emails are sent from, without its display name."""
        return parseaddr(self._sender)[1]

    # The gateway interface

    def place(self, channel: ChannelRef) -> str:
        """Return the same outage key for all recipients, because they share one SMTP server."""
        return f"{WEB_PLATFORM}:"

    async def reach(self, place: str) -> None:
        """Connect to the SMTP server, and raise `GatewayError` if it is unavailable."""
        try:
            async with _connection(self._server):
                pass
        except (aiosmtplib.SMTPException, OSError) as error:
            raise _away(error) from error

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        """Send a message by email to a person or a mailing list.

        Nothing is sent to an account without an email address. Its owner reads the message in the web inbox.
        """
        if self.services is None:
            raise GatewayError("not ready yet", retry_after=1)
        if channel.is_mailing_list:
            return MessageRef(channel, await self._post_on_list(self.services, channel, view))
        if direct := view.direct_email:
            email = OutgoingEmail(
                to=direct.to,
                subject=render_notification(view, SubjectMarkup()),
                said=view.blocks,
                reader=replace(view.reader, now=None),
                label=direct.label,
                link=direct.url,
            )
            await self.send(email, self._links.mark(view.nonce))
            return MessageRef(channel, view.nonce)
        # The public URL changed while the invitation was queued.
        if view.sender and self._links.unreachable is not None:
            raise GatewayError("the public address is not known to work", retry_after=60)
        account = channel.account
        recipient = await self.services.vault.get(ADDRESSES, str(account)) if self.works else None
        if recipient is not None and view.answers is not None:
            await self.send(*await self._answer(self.services, account, recipient, view))
        elif recipient is not None:
            await self.send(*await self._letter(self.services, account, recipient, view))
        return MessageRef(channel, view.nonce)

    async def _post_on_list(self, services: Services[T], channel: ChannelRef, view: MessageContent) -> str:
        """Send a message to a mailing list, and return the local part of its Message-ID."""
        view = replace(view, nonce=self._links.mark(view.nonce))
        message, sent_email = await ListPosts[T](self._links.url).write(
            services, channel, view, self._until(view)
        )
        domain = _domain(self._sender)
        message["From"], message["Message-ID"] = self._sender, f"<{sent_email.mark}@{domain}>"
        message["Reply-To"] = (_header("", channel.channel), _header("", self.address))
        for name in ("In-Reply-To", "References"):
            if name in message:
                message.replace_header(name, f"<{message[name]}@{domain}>")
        await services.engine.store.write(lambda tx: tx.keep_letter(sent_email))
        await self._hand_over(channel.channel, message)
        return sent_email.mark

    async def _letter(
        self, services: Services[T], account: AccountRef, to: str, view: MessageContent
    ) -> tuple[OutgoingEmail, str]:
        """Build a notification or an invitation, and return it with the local part of its Message-ID."""
        buttons, signatures = list_buttons(view.blocks), services.engine.specs
        poll_content = await with_texts(services.engine, account, view)
        extra_days = _more_days(view, self._clock.now())
        group_ids = view.groups or (() if view.sender else _groups_in(view.blocks))
        accepts_reply = self.reads and bool(poll_content.polls)
        email = OutgoingEmail(
            to=to,
            subject=render_notification(view, SubjectMarkup()),
            said=poll_content.blocks,
            reader=replace(view.reader, now=None),  # Relative times would be wrong when the email is read.
            label=Text("Open my inbox"),
            link="",
            groups=group_ids,
            titles=await title_links(services.engine, self._links, account, view.blocks),
            answers=None
            if accepts_reply
            else await self._who_answers(services, group_ids or _groups_in(view.blocks)),
            hint=poll_content.hint if accepts_reply else (),
        )
        if view.sender:  # An invitee may not know Convenor, so use a short link and offer to decline.
            accept, unsubscribe = buttons[:2]
            link_claims = (
                _pass(account, accept, extra_days),
                replace(_pass(account, unsubscribe, extra_days), is_limited=True),
            )
            link = await self._short_link(services, *link_claims)
            email = replace(
                email,
                label=accept.label,
                link=link,
                stop=f"{link}{OTHER}",
                stop_label=unsubscribe.label,
                own=self._sent_for(view.sender),
            )
        else:
            unsubscribe = Button(email.stop_label, NO_MESSAGES[0], tuple(NO_MESSAGES[1].items()))
            path, arguments = leads_to(view.blocks, signatures)
            claims = LinkClaims(
                account.user,
                path,
                arguments,
                more=extra_days,
                about="" if path else things_in(buttons, signatures),
            )
            label = email.label
            if path:
                label = Text("Read and vote") if poll_content.polls else Text("Read and answer")
            email = replace(
                email,
                label=buttons[0].label if _has_one_way(buttons) else label,
                link=self._links.link(replace(claims, is_verified=view.is_sign_in)),
                stop=self._links.link(replace(_pass(account, unsubscribe), is_limited=True)),
                dates=view.dates,
            )
            if view.public_page:
                footer = Text("You can forward this e-mail: everybody can open its link.")
                email = replace(email, link=f"{self._links.url}{view.public_page}", own=footer)
        return email, await self._keep(
            services, account, view, poll_content.polls, unsubscribe, poll_content.digest
        )

    def _sent_for(self, who: str) -> LazyText:
        footer: LazyText = Text(
            "Sent by Convenor for {who}. You do not know {who}? Then do nothing: you get one reminder, and no more.",
            who=who,
        )
        if self._operator:
            footer = Text("{own} This server is run by {operator}.", own=footer, operator=self._operator)
        return Text("No account, no password. {own}", own=footer)

    async def _answer(
        self, services: Services[T], account: AccountRef, to: str, view: MessageContent
    ) -> tuple[OutgoingEmail, str]:
        """Build the reply to an inbound email, and return it with the local part of its Message-ID.

        A further reply never counts as a vote, because this email lacks the poll's full text, and "yes"
        could mean "yes, that was me".
        """
        assert view.answers is not None, "the caller checks this"
        button, unsubscribe = list_buttons(view.blocks)
        email = OutgoingEmail(
            to=to,
            subject=render_notification(view, SubjectMarkup()),
            said=view.blocks,
            reader=replace(view.reader, now=None),
            label=button.label,
            link=await self._short_link(services, _pass(account, button)),
            replies_to=view.answers.message,
            groups=_groups_in(view.blocks),
        )
        polls = tuple(value for name, value in button.values if name == "poll")
        return email, await self._keep(services, account, view, polls, unsubscribe)

    async def _short_link(self, services: Services[T], *passes: LinkClaims) -> str:
        tokens = (self._links.sign(LinkPurpose.LINK, claims) for claims in passes)
        return f"{self._links.url}/in/{await shorten(services.vault, passes[0].account, *tokens)}"

    async def _keep(
        self,
        services: Services[T],
        account: AccountRef,
        view: MessageContent,
        polls: tuple[str, ...],
        stop: Button,
        digest: str = "",
    ) -> str:
        """Record what an email asks so that replies can be matched, and return its Message-ID's local part.

        A retry with different content gets a different id, because the first attempt may have arrived.
        """
        message_key = self._links.mark(" ".join((view.nonce, digest, *polls)))
        if self.reads:
            now, until = self._clock.now(), self._until(view)
            sent_email = SentEmail(
                message_key, account, polls, encode_payload(stop.path, stop.values), now, until, digest=digest
            )
            await services.engine.store.write(lambda tx: tx.keep_letter(sent_email))
        return message_key

    def _until(self, view: MessageContent) -> datetime:
        now = self._clock.now()
        return now + LIFETIMES[LinkPurpose.LINK] + timedelta(days=_more_days(view, now))

    async def _who_answers(self, services: Services[T], groups: Sequence[int]) -> tuple[str, str] | None:
        """Return the name and address of the first group's facilitator or coordinator, if one is known."""
        if not groups:
            return None
        for name, account in await services.engine.store.read(lambda tx: tx.who_answers(groups[0])):
            address = await services.vault.get(ADDRESSES, str(account))
            if address and address.isascii():  # A recipient's server may reject a non-ASCII address.
                return name, address
        return None

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        """Do nothing, because a sent email cannot be changed. Its link shows the current state."""
        return message

    async def delete(self, message: MessageRef) -> None:
        """Do nothing, because a sent email cannot be recalled."""

    async def find(self, channel: ChannelRef, nonce: str, around: datetime) -> MessageRef | None:
        """Raise `SearchUnsupportedError`, because SMTP cannot look up sent emails."""
        raise SearchUnsupportedError

    # Sending

    async def takes(self, address: str) -> bool:
        """Return whether the address is ASCII, or the server supports SMTPUTF8 (RFC 6531).

        Returns True if the server cannot be reached.
        """
        if not address.isascii() and self._takes_all is None:
            try:
                async with _connection(self._server) as server:
                    self._takes_all = server.supports_extension("smtputf8")
            except (aiosmtplib.SMTPException, OSError):
                return True  # A user who receives no email will ask again.
        return address.isascii() or bool(self._takes_all)

    async def send(self, letter: OutgoingEmail, mark: str) -> None:
        """Render an email and submit it to the SMTP server.

        Args:
            email: The content and recipient.
            message_key: The local part of the Message-ID. Keep it the same on retries, so that mailboxes
                discard duplicates.

        Raises:
            GatewayError: The server is unavailable or rejects the email.
        """
        message = EmailMessage(_LONG_LINES if letter.to.isascii() else _ALL_LETTERS)
        message["Subject"] = _cut(letter.subject)
        letterheads: list[tuple[str, str]] = []
        if letter.groups and self.services is not None:
            letterheads = await self.services.engine.store.read(
                lambda tx: [*map(tx.letterhead, letter.groups)]
            )
        message["From"] = (
            _header(sanitize(letterheads[0][0]), self.address) if len(letterheads) == 1 else self._sender
        )
        # Copies of the audit log's latest hash in members' mailboxes are beyond the operator's control.
        for name, head_hash in letterheads:
            message["Convenor-Record"] = (
                head_hash if len(letterheads) == 1 else f"{head_hash} ({_cut(sanitize(name))})"
            )
        message["To"] = _header("", letter.to)
        message["Date"] = format_datetime(self._clock.now())
        message["Message-ID"] = f"<{mark}@{_domain(self._sender)}>"
        message["Auto-Submitted"] = "auto-replied" if letter.replies_to else "auto-generated"
        if letter.replies_to:
            message["In-Reply-To"] = message["References"] = letter.replies_to
        if letter.answers is not None:
            message["Reply-To"] = _header(*letter.answers)
        if letter.stop:
            message["List-Unsubscribe"] = f"<{letter.stop}>"
            message["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"
        text, html = written(letter, message["Subject"])
        message.set_content(text)
        message.add_alternative(html, subtype="html")
        if letter.dates:
            # Imported late: it is slow to load and rarely needed.
            from bot.rendering.icalendar import render_calendar

            calendar = render_calendar(letter.dates, "Convenor", letter.reader)
            message.add_attachment(calendar, maintype="text", subtype="calendar", filename="meeting.ics")
        # A null reverse-path prevents bounces and automatic replies.
        await self._hand_over(letter.to, message, "" if letter.replies_to else self.address)

    async def _hand_over(self, to: str, mail: EmailMessage, sender: str | None = None) -> None:
        """Submit a message by SMTP.

        Raises:
            GatewayError: Permanent if the recipient or the content is rejected for good, and otherwise transient.
        """
        try:
            async with _connection(self._server) as server:
                # aiosmtplib's `send_message` would fold long lines.
                options = () if to.isascii() else ("SMTPUTF8",)
                sender = self.address if sender is None else sender
                await server.sendmail(sender, to, mail.as_bytes(), mail_options=options)
        except aiosmtplib.SMTPRecipientsRefused as error:
            code = error.recipients[0].code
            failure = DeliveryFailure.CLOSED if code >= 500 else None
            raise GatewayError(
                f"the address is refused ({code})", permanent=code >= 500, hindrance=failure
            ) from error
        except aiosmtplib.SMTPNotSupported as error:
            raise GatewayError(
                "the server knows no such letters in addresses",
                permanent=True,
                hindrance=DeliveryFailure.CLOSED,
            ) from error
        except aiosmtplib.SMTPDataError as error:
            raise GatewayError(f"the mail is refused ({error.code})", permanent=error.code >= 500) from error
        except aiosmtplib.SMTPReadTimeoutError as error:
            raise GatewayError("the mail server fell silent", fate=DeliveryOutcome.UNKNOWN) from error
        except (aiosmtplib.SMTPException, OSError) as error:
            raise _away(error) from error

    # Diagnostics

    async def check(self) -> Sequence[CheckResult]:
        """Test the SMTP connection, credentials and encryption, and report problems without raising."""
        if not (self._server and self._sender):
            return []  # The settings check reports what is missing.
        host, domain = urlsplit(self._server).hostname, _domain(self._sender)
        try:
            async with _connection(self._server) as server:
                encrypted = server.get_transport_info("ssl_object") is not None
        except aiosmtplib.SMTPAuthenticationError:
            remedy = (
                "Correct CONVENOR_SMTP_URL. Some providers want an app password in place of the usual one."
            )
            return [CheckResult("e-mail", f"{host} refuses the user or the password", remedy)]
        except (aiosmtplib.SMTPException, OSError) as error:
            remedy = (
                "Check host and port in CONVENOR_SMTP_URL: smtps:// goes with 465, smtp:// with 587."
                " Some providers of servers block these ports until you ask."
            )
            return [CheckResult("e-mail", f"{host} cannot be asked ({type(error).__name__})", remedy)]
        is_safe = encrypted or is_loopback(self._server)
        remedy = "" if is_safe else "Write smtps:// in CONVENOR_SMTP_URL, or let the server offer STARTTLS."
        spam_advice = f"ask your e-mail provider whether SPF and DKIM are set for {domain}"
        return [
            CheckResult(
                "e-mail", f"{host} takes it {'encrypted' if encrypted else 'without encryption'}", remedy
            ),
            CheckResult("spam filters", spam_advice, unsure=True),
        ]


def _pass(account: AccountRef, button: Button, days: int = 0) -> LinkClaims:
    return LinkClaims(account.user, button.path, dict(button.values), more=days)


def _groups_in(blocks: Sequence[Block]) -> tuple[int, ...]:
    """List the distinct groups that the blocks' buttons refer to, in order."""
    values = (value for button in list_buttons(blocks) for name, value in button.values if name == GROUP)
    return tuple(map(int, dict.fromkeys(values)))


def _has_one_way(buttons: Sequence[Button]) -> bool:
    """Return whether the only button is a primary one, which the email is then entirely about."""
    return len(buttons) == 1 and buttons[0].style is ButtonStyle.PRIMARY


def _header(name: str, address: str) -> Address:
    user, _, domain = address.rpartition("@")
    return Address(name, user, domain)  # Passing `addr_spec` would reject non-ASCII addresses.


def _away(fault: Exception) -> GatewayError:
    """Build the error for a server that is unavailable for all recipients."""
    return GatewayError(f"no mail server ({type(fault).__name__})", away=True)


def _connection(url: str) -> aiosmtplib.SMTP:
    """Build a client for `smtps://user:password@host:465`, or for `smtp://` with opportunistic STARTTLS."""
    parts = urlsplit(url)
    use_tls = parts.scheme == "smtps"
    return aiosmtplib.SMTP(
        hostname=parts.hostname,
        port=parts.port or (465 if use_tls else 587),
        use_tls=use_tls,
        username=unquote(parts.username) if parts.username else None,
        password=unquote(parts.password) if parts.password else None,
        timeout=PATIENCE,
    )


def _domain(sender: str) -> str:
    """Return the domain of a mailbox such as "Convenor <convenor@forum.example.org>"."""
    return parseaddr(sender)[1].rpartition("@")[2]


def written(letter: OutgoingEmail, title: str) -> tuple[str, str]:
    """Render an email's body, and return it as plain text and as HTML."""
    locale = letter.reader

    def format_plain(lazy_text: LazyText) -> str:
        return format_text(lazy_text, locale, _PLAIN)

    blocks = tuple(block for block in letter.said if not isinstance(block, ButtonRow | Select))
    end = next((index for index, block in enumerate(blocks) if isinstance(block, Divider)), len(blocks))
    blocks, extra_blocks = blocks[:end], blocks[end:]  # Blocks after a divider go below the button.
    label = format_plain(letter.label)
    footer = format_plain(letter.own or Text("This link is only for you: please do not forward it."))
    if letter.answers is not None and letter.own is None:
        footer += " " + format_plain(
            Text("You can answer this e-mail: {name} reads it.", name=letter.answers[0])
        )
    unsubscribe_label = format_plain(letter.stop_label)
    body = as_text(blocks, locale, letter.titles)
    hint = render_plain_text(letter.hint, locale, markup=EmailMarkup())
    below = "".join(f"{part}\n\n" for part in (hint, as_text(extra_blocks, locale, letter.titles)) if part)

    def render_html(part_blocks: Sequence[Block]) -> Html:
        return Html(in_html(Renderer(reader=locale).cards(part_blocks), letter.titles))

    text = f"{body}\n\n{label}:\n{letter.link}\n\n{below}-- \n{footer}\n"
    # Screen readers announce the first block as the email's heading.
    top = re.sub(r"^<(p|h2)\b", r'<\1 role="heading" aria-level="1"', render_html(blocks))
    page = _HTML.format(
        language=locale.language,
        direction=get_text_direction(locale.language),
        title=title,
        cards=Html(top),
        link=letter.link,
        label=label,
        own=footer,
        hint=render_html(letter.hint),
        more=render_html(extra_blocks),
        stop=_STOP.format(stop=letter.stop, label=unsubscribe_label) if letter.stop else "",
    )
    return (f"{text}{unsubscribe_label}: {letter.stop}\n" if letter.stop else text), page


def _more_days(view: MessageContent, now: datetime) -> int:
    """Count the days by which a link must be extended to outlast the message's latest date."""
    latest = max(_moments(view.push), default=now) if view.push else now
    return max((latest + AFTERWARDS - now - LIFETIMES[LinkPurpose.LINK]).days + 1, 0)


def _moments(words: LazyText) -> Iterator[datetime]:
    """Yield all dates among a text's arguments, recursively."""
    for arg in words.args.values():
        if isinstance(arg, Text | Plural):
            yield from _moments(arg)
        elif isinstance(arg, ShortDate):
            yield arg.at


def _cut(subject: str) -> str:
    """Collapse the subject to one line, and truncate it to the maximum length."""
    line = " ".join(subject.split())
    return line if len(line) <= SUBJECT else line[: SUBJECT - 1].rstrip() + "…"


def leads_to(blocks: Sequence[Block], specs: Mapping[str, CommandSignature]) -> tuple[str, Mapping[str, str]]:
    """Return the command path and arguments that an email's main link should open.

    This is the only primary button, or else the `show` command of the one entity that all buttons refer to.
    The path is empty, which means the inbox, if there are several entities or none.
    """
    buttons = [*list_buttons(blocks)]
    if _has_one_way(buttons):
        return buttons[0].path, dict(buttons[0].values)
    targets: dict[str, tuple[str, Mapping[str, str]]] = {}
    for button in buttons:
        values, signature = dict(button.values), specs.get(button.path)
        if signature is None or GROUP not in values:
            continue
        for param in signature.params:
            show_path = f"{param.kind.kind} show" if isinstance(param.kind, EntityParam) else ""
            if show_path in specs and param.name in values:
                arguments = {GROUP: values[GROUP], param.name: values[param.name]}
                targets[values[param.name]] = show_path, arguments
                break
        else:
            return "", {}
    return next(iter(targets.values())) if len(targets) == 1 else ("", {})
