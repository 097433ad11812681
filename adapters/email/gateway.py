"""E-mail: how people without a chat are told something. An e-mail says all by itself, and has one link."""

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
"""Seconds that we wait for the mail server."""
AFTERWARDS: Final = timedelta(days=7)
"""A link is good so long after what it is for has closed."""
SUBJECT: Final = 140
"""Characters at most."""
_LONG_LINES: Final = SMTP.clone(max_line_length=900)
"""Longer lines than usual: no link is broken, in a header or in the text."""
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
    """An e-mail before it is written. Its only button says `label` and leads to `link`."""

    to: str
    subject: str
    said: Sequence[Block]
    reader: UserLocale
    label: LazyText
    link: str
    stop: str = ""
    """Where one ends further ones."""
    stop_label: LazyText = Text("Fewer e-mails")
    own: LazyText | None = None
    """What we say of ourselves below. None: the usual."""
    groups: Sequence[int] = ()
    """The ids of the groups that it is about. If there is only one, that group is the sender. Else Convenor is."""
    titles: Mapping[str, str] = field(default_factory=dict)
    """Where its titles lead (`title_links`)."""
    answers: tuple[str, str] | None = None
    """Who reads what is answered: name and e-mail address."""
    hint: Sequence[Block] = ()
    """How to answer it by e-mail."""
    replies_to: str = ""
    """The Message-ID of the e-mail that it answers. Nobody's computer answers it."""
    dates: Sequence[CalendarEvent] = ()
    """What it invites to."""


class EmailGateway(Generic[T]):
    """The gateway of the web. `house` is there once the program runs."""

    def __init__(self, settings: Settings, links: LinkSigner, clock: Clock) -> None:
        self._server = settings.smtp_url.get_secret_value() if settings.smtp_url else ""
        self._sender = settings.mail_from or ""
        self._operator = settings.operator or ""
        self.works, self.reads = settings.mails, settings.reads_mail
        self._links = links
        self._clock = clock
        self.services: Services[T] | None = None
        self._takes_all: bool | None = None
        """Whether the server writes to addresses with any letters before the `@`. None: it was not asked yet."""

    @property
    def address(self) -> str:
        """From which our e-mails come."""
        return parseaddr(self._sender)[1]

    # For the dispatcher

    def place(self, channel: ChannelRef) -> str:
        return f"{WEB_PLATFORM}:"

    async def reach(self, place: str) -> None:
        try:
            async with _connection(self._server):
                pass
        except (aiosmtplib.SMTPException, OSError) as away:
            raise _away(away) from away

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        """People without an address read it in their inbox."""
        if self.services is None:
            raise GatewayError("not ready yet", retry_after=1)
        if channel.is_mailing_list:
            return MessageRef(channel, await self._post_on_list(self.services, channel, view))
        if direct := view.direct_email:
            letter = OutgoingEmail(
                to=direct.to,
                subject=render_notification(view, SubjectMarkup()),
                said=view.blocks,
                reader=replace(view.reader, now=None),
                label=direct.label,
                link=direct.url,
            )
            await self.send(letter, self._links.mark(view.nonce))
            return MessageRef(channel, view.nonce)
        if view.sender and self._links.unreachable is not None:  # It waited while the address changed.
            raise GatewayError("the public address is not known to work", retry_after=60)
        account = channel.account
        to = await self.services.vault.get(ADDRESSES, str(account)) if self.works else None
        if to is not None and view.answers is not None:
            await self.send(*await self._answer(self.services, account, to, view))
        elif to is not None:
            await self.send(*await self._letter(self.services, account, to, view))
        return MessageRef(channel, view.nonce)

    async def _post_on_list(self, services: Services[T], channel: ChannelRef, view: MessageContent) -> str:
        """Returns its mark."""
        view = replace(view, nonce=self._links.mark(view.nonce))
        mail, letter = await ListPosts[T](self._links.url).write(services, channel, view, self._until(view))
        domain = _domain(self._sender)
        mail["From"], mail["Message-ID"] = self._sender, f"<{letter.mark}@{domain}>"
        mail["Reply-To"] = (_header("", channel.channel), _header("", self.address))
        for name in ("In-Reply-To", "References"):
            if name in mail:
                mail.replace_header(name, f"<{mail[name]}@{domain}>")
        await services.engine.store.write(lambda tx: tx.keep_letter(letter))
        await self._hand_over(channel.channel, mail)
        return letter.mark

    async def _letter(
        self, services: Services[T], account: AccountRef, to: str, view: MessageContent
    ) -> tuple[OutgoingEmail, str]:
        """What waits for somebody, or an invitation. And its mark."""
        buttons, specs = list_buttons(view.blocks), services.engine.specs
        asked = await with_texts(services.engine, account, view)
        days = _more_days(view, self._clock.now())
        groups = view.groups or (() if view.sender else _groups_in(view.blocks))
        is_read = self.reads and bool(asked.polls)
        letter = OutgoingEmail(
            to=to,
            subject=render_notification(view, SubjectMarkup()),
            said=asked.blocks,
            reader=replace(view.reader, now=None),  # Nobody knows when it is read.
            label=Text("Open my inbox"),
            link="",
            groups=groups,
            titles=await title_links(services.engine, self._links, account, view.blocks),
            answers=None if is_read else await self._who_answers(services, groups or _groups_in(view.blocks)),
            hint=asked.hint if is_read else (),
        )
        if view.sender:  # They may not know us: a short link, and a way out.
            enter, stop = buttons[:2]
            passes = _pass(account, enter, days), replace(_pass(account, stop, days), is_limited=True)
            link = await self._short_link(services, *passes)
            letter = replace(
                letter,
                label=enter.label,
                link=link,
                stop=f"{link}{OTHER}",
                stop_label=stop.label,
                own=self._sent_for(view.sender),
            )
        else:
            stop = Button(letter.stop_label, NO_MESSAGES[0], tuple(NO_MESSAGES[1].items()))
            path, given = leads_to(view.blocks, specs)
            who = LinkClaims(
                account.user, path, given, more=days, about="" if path else things_in(buttons, specs)
            )
            label = letter.label
            if path:
                label = Text("Read and vote") if asked.polls else Text("Read and answer")
            letter = replace(
                letter,
                label=buttons[0].label if _has_one_way(buttons) else label,
                link=self._links.link(replace(who, is_verified=view.is_sign_in)),
                stop=self._links.link(replace(_pass(account, stop), is_limited=True)),
                dates=view.dates,
            )
            if view.public_page:
                own = Text("You can forward this e-mail: everybody can open its link.")
                letter = replace(letter, link=f"{self._links.url}{view.public_page}", own=own)
        return letter, await self._keep(services, account, view, asked.polls, stop, asked.digest)

    def _sent_for(self, who: str) -> LazyText:
        own: LazyText = Text(
            "Sent by Convenor for {who}. You do not know {who}? Then do nothing: you get one reminder, and no more.",
            who=who,
        )
        if self._operator:
            own = Text("{own} This server is run by {operator}.", own=own, operator=self._operator)
        return Text("No account, no password. {own}", own=own)

    async def _answer(
        self, services: Services[T], account: AccountRef, to: str, view: MessageContent
    ) -> tuple[OutgoingEmail, str]:
        """What came of an e-mail of theirs: in the same thread, with one button. And its mark. No answer to it is a
        vote: it holds no whole text, and "yes" may mean "yes, that was me"."""
        assert view.answers is not None, "it was asked"
        button, stop = list_buttons(view.blocks)
        letter = OutgoingEmail(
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
        return letter, await self._keep(services, account, view, polls, stop)

    async def _short_link(self, services: Services[T], *passes: LinkClaims) -> str:
        signed = (self._links.sign(LinkPurpose.LINK, each) for each in passes)
        return f"{self._links.url}/in/{await shorten(services.vault, passes[0].account, *signed)}"

    async def _keep(
        self,
        services: Services[T],
        account: AccountRef,
        view: MessageContent,
        polls: tuple[str, ...],
        stop: Button,
        digest: str = "",
    ) -> str:
        """Remembers what an e-mail asks, for the answers that come. Returns its mark. If a second try asks something
        else, it has another one: the first may have arrived."""
        mark = self._links.mark(" ".join((view.nonce, digest, *polls)))
        if self.reads:
            now, until = self._clock.now(), self._until(view)
            letter = SentEmail(
                mark, account, polls, encode_payload(stop.path, stop.values), now, until, digest=digest
            )
            await services.engine.store.write(lambda tx: tx.keep_letter(letter))
        return mark

    def _until(self, view: MessageContent) -> datetime:
        """So long an e-mail can be answered."""
        now = self._clock.now()
        return now + LIFETIMES[LinkPurpose.LINK] + timedelta(days=_more_days(view, now))

    async def _who_answers(self, services: Services[T], groups: Sequence[int]) -> tuple[str, str] | None:
        """Who facilitates the group that a message is about, if we know an e-mail address of theirs."""
        if not groups:
            return None
        for name, account in await services.engine.store.read(lambda tx: tx.who_answers(groups[0])):
            address = await services.vault.get(ADDRESSES, str(account))
            if address and address.isascii():  # Not every server of a reader would take another one.
                return name, address
        return None

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        """What was sent stays as it is; the link shows how things stand."""
        return message

    async def delete(self, message: MessageRef) -> None:
        """Nobody can take an e-mail back."""

    async def find(self, channel: ChannelRef, nonce: str, around: datetime) -> MessageRef | None:
        raise SearchUnsupportedError

    # Sending

    async def takes(self, address: str) -> bool:
        """Whether the server can write there, as far as its letters matter (SMTPUTF8, RFC 6531)."""
        if not address.isascii() and self._takes_all is None:
            try:
                async with _connection(self._server) as server:
                    self._takes_all = server.supports_extension("smtputf8")
            except (aiosmtplib.SMTPException, OSError):
                return True  # Nobody can tell now. Who gets no e-mail asks again.
        return address.isascii() or bool(self._takes_all)

    async def send(self, letter: OutgoingEmail, mark: str) -> None:
        """`mark` is the same for each try. So mailboxes drop the second. Raises GatewayError."""
        mail = EmailMessage(_LONG_LINES if letter.to.isascii() else _ALL_LETTERS)
        mail["Subject"] = _cut(letter.subject)
        heads: list[tuple[str, str]] = []
        if letter.groups and self.services is not None:
            heads = await self.services.engine.store.read(lambda tx: [*map(tx.letterhead, letter.groups)])
        mail["From"] = _header(sanitize(heads[0][0]), self.address) if len(heads) == 1 else self._sender
        for (
            name,
            fingerprint,
        ) in heads:  # It lies in mailboxes then, where nobody who runs Convenor can change it.
            mail["Convenor-Record"] = (
                fingerprint if len(heads) == 1 else f"{fingerprint} ({_cut(sanitize(name))})"
            )
        mail["To"] = _header("", letter.to)
        mail["Date"] = format_datetime(self._clock.now())
        mail["Message-ID"] = f"<{mark}@{_domain(self._sender)}>"
        mail["Auto-Submitted"] = "auto-replied" if letter.replies_to else "auto-generated"
        if letter.replies_to:
            mail["In-Reply-To"] = mail["References"] = letter.replies_to
        if letter.answers is not None:
            mail["Reply-To"] = _header(*letter.answers)
        if letter.stop:
            mail["List-Unsubscribe"] = f"<{letter.stop}>"
            mail["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"
        text, page = written(letter, mail["Subject"])
        mail.set_content(text)
        mail.add_alternative(page, subtype="html")
        if letter.dates:
            from bot.rendering.icalendar import render_calendar  # Slow to load, and few e-mails need it.

            file = render_calendar(letter.dates, "Convenor", letter.reader)
            mail.add_attachment(file, maintype="text", subtype="calendar", filename="meeting.ics")
        # Nobody answers an e-mail without a sender in its envelope.
        await self._hand_over(letter.to, mail, "" if letter.replies_to else self.address)

    async def _hand_over(self, to: str, mail: EmailMessage, sender: str | None = None) -> None:
        """An address that is refused parks the message. What else goes wrong is tried again."""
        try:
            async with _connection(self._server) as server:
                # The library's own way to write a message breaks long lines.
                options = () if to.isascii() else ("SMTPUTF8",)
                sender = self.address if sender is None else sender
                await server.sendmail(sender, to, mail.as_bytes(), mail_options=options)
        except aiosmtplib.SMTPRecipientsRefused as refused:
            code = refused.recipients[0].code
            closed = DeliveryFailure.CLOSED if code >= 500 else None
            raise GatewayError(
                f"the address is refused ({code})", permanent=code >= 500, hindrance=closed
            ) from refused
        except aiosmtplib.SMTPNotSupported as unknown:
            raise GatewayError(
                "the server knows no such letters in addresses",
                permanent=True,
                hindrance=DeliveryFailure.CLOSED,
            ) from unknown
        except aiosmtplib.SMTPDataError as refused:
            raise GatewayError(
                f"the mail is refused ({refused.code})", permanent=refused.code >= 500
            ) from refused
        except aiosmtplib.SMTPReadTimeoutError as silent:
            raise GatewayError("the mail server fell silent", fate=DeliveryOutcome.UNKNOWN) from silent
        except (aiosmtplib.SMTPException, OSError) as away:
            raise _away(away) from away

    # Whether it can work

    async def check(self) -> Sequence[CheckResult]:
        """Never raises."""
        if not (self._server and self._sender):
            return []  # The settings tell what is missing.
        host, domain = urlsplit(self._server).hostname, _domain(self._sender)
        try:
            async with _connection(self._server) as server:
                encrypted = server.get_transport_info("ssl_object") is not None
        except aiosmtplib.SMTPAuthenticationError:
            mend = "Correct CONVENOR_SMTP_URL. Some providers want an app password in place of the usual one."
            return [CheckResult("e-mail", f"{host} refuses the user or the password", mend)]
        except (aiosmtplib.SMTPException, OSError) as away:
            mend = (
                "Check host and port in CONVENOR_SMTP_URL: smtps:// goes with 465, smtp:// with 587."
                " Some providers of servers block these ports until you ask."
            )
            return [CheckResult("e-mail", f"{host} cannot be asked ({type(away).__name__})", mend)]
        is_safe = encrypted or is_loopback(self._server)
        mend = "" if is_safe else "Write smtps:// in CONVENOR_SMTP_URL, or let the server offer STARTTLS."
        spam = f"ask your e-mail provider whether SPF and DKIM are set for {domain}"
        return [
            CheckResult(
                "e-mail", f"{host} takes it {'encrypted' if encrypted else 'without encryption'}", mend
            ),
            CheckResult("spam filters", spam, unsure=True),
        ]


def _pass(account: AccountRef, button: Button, days: int = 0) -> LinkClaims:
    return LinkClaims(account.user, button.path, dict(button.values), more=days)


def _groups_in(blocks: Sequence[Block]) -> tuple[int, ...]:
    """Those that its buttons name, in their order."""
    named = (value for each in list_buttons(blocks) for name, value in each.values if name == GROUP)
    return tuple(map(int, dict.fromkeys(named)))


def _has_one_way(buttons: Sequence[Button]) -> bool:
    """Whether the e-mail is about nothing but this button."""
    return len(buttons) == 1 and buttons[0].style is ButtonStyle.PRIMARY


def _header(name: str, address: str) -> Address:
    user, _, domain = address.rpartition("@")
    return Address(name, user, domain)  # A whole address may only have letters from a to z.


def _away(fault: Exception) -> GatewayError:
    """The server takes no mail now, for anybody."""
    return GatewayError(f"no mail server ({type(fault).__name__})", away=True)


def _connection(url: str) -> aiosmtplib.SMTP:
    """To `smtps://user:password@host:465`. With `smtp://` it encrypts where the server can."""
    parts = urlsplit(url)
    secure = parts.scheme == "smtps"
    return aiosmtplib.SMTP(
        hostname=parts.hostname,
        port=parts.port or (465 if secure else 587),
        use_tls=secure,
        username=unquote(parts.username) if parts.username else None,
        password=unquote(parts.password) if parts.password else None,
        timeout=PATIENCE,
    )


def _domain(sender: str) -> str:
    """Of "Convenor <convenor@forum.example.org>"."""
    return parseaddr(sender)[1].rpartition("@")[2]


def written(letter: OutgoingEmail, title: str) -> tuple[str, str]:
    """The same as text and as HTML."""
    reader = letter.reader

    def say(words: LazyText) -> str:
        return format_text(words, reader, _PLAIN)

    blocks = tuple(block for block in letter.said if not isinstance(block, ButtonRow | Select))
    end = next((place for place, block in enumerate(blocks) if isinstance(block, Divider)), len(blocks))
    blocks, more = blocks[:end], blocks[end:]  # What is below a line stands below the button.
    label = say(letter.label)
    own = say(letter.own or Text("This link is only for you: please do not forward it."))
    if letter.answers is not None and letter.own is None:
        own += " " + say(Text("You can answer this e-mail: {name} reads it.", name=letter.answers[0]))
    no_more = say(letter.stop_label)
    said = as_text(blocks, reader, letter.titles)
    hint = render_plain_text(letter.hint, reader, markup=EmailMarkup())
    below = "".join(f"{part}\n\n" for part in (hint, as_text(more, reader, letter.titles)) if part)

    def html(some: Sequence[Block]) -> Html:
        return Html(in_html(Renderer(reader=reader).cards(some), letter.titles))

    text = f"{said}\n\n{label}:\n{letter.link}\n\n{below}-- \n{own}\n"
    # What stands first names the e-mail for screen readers.
    top = re.sub(r"^<(p|h2)\b", r'<\1 role="heading" aria-level="1"', html(blocks))
    page = _HTML.format(
        language=reader.language,
        direction=get_text_direction(reader.language),
        title=title,
        cards=Html(top),
        link=letter.link,
        label=label,
        own=own,
        hint=html(letter.hint),
        more=html(more),
        stop=_STOP.format(stop=letter.stop, label=no_more) if letter.stop else "",
    )
    return (f"{text}{no_more}: {letter.stop}\n" if letter.stop else text), page


def _more_days(view: MessageContent, now: datetime) -> int:
    """For which its link is good beyond the usual, since what it is for closes late."""
    last = max(_moments(view.push), default=now) if view.push else now
    return max((last + AFTERWARDS - now - LIFETIMES[LinkPurpose.LINK]).days + 1, 0)


def _moments(words: LazyText) -> Iterator[datetime]:
    """All that a sentence names."""
    for arg in words.args.values():
        if isinstance(arg, Text | Plural):
            yield from _moments(arg)
        elif isinstance(arg, ShortDate):
            yield arg.at


def _cut(subject: str) -> str:
    """In one line."""
    line = " ".join(subject.split())
    return line if len(line) <= SUBJECT else line[: SUBJECT - 1].rstrip() + "…"


def leads_to(blocks: Sequence[Block], specs: Mapping[str, CommandSignature]) -> tuple[str, Mapping[str, str]]:
    """The command that shows the one thing which a message is about, with its values. Empty where there are several, or
    none."""
    pressed = [*list_buttons(blocks)]
    if _has_one_way(pressed):
        return pressed[0].path, dict(pressed[0].values)
    shows: dict[str, tuple[str, Mapping[str, str]]] = {}
    for button in list_buttons(blocks):
        values, spec = dict(button.values), specs.get(button.path)
        if spec is None or GROUP not in values:
            continue
        for param in spec.params:
            show = f"{param.kind.kind} show" if isinstance(param.kind, EntityParam) else ""
            if show in specs and param.name in values:
                given = {GROUP: values[GROUP], param.name: values[param.name]}
                shows[values[param.name]] = show, given
                break
        else:
            return "", {}
    return next(iter(shows.values())) if len(shows) == 1 else ("", {})
