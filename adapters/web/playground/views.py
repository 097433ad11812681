"""The playground's HTML: the personas, the clock, the tour and the channel's messages."""

from __future__ import annotations
from collections.abc import Callable
from collections.abc import Iterable
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from html import escape
from markupsafe import Markup
from adapters.common.html.renderer import Html
from adapters.common.html.renderer import Renderer
from adapters.common.html.renderer import hidden_inputs
from adapters.console.gateway import Message
from adapters.console.users import MAIN
from adapters.web.routes import guides
from adapters.web.views import layout
from adapters.web.views.forms import render_form
from bot.blocks import Button
from bot.framework.signature import CommandSignature
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.i18n import Plural
from bot.i18n import ShortDateTime
from bot.i18n import Text
from bot.models.interactions import Form
from bot.models.interactions import Reply
from bot.models.interactions import Response
from bot.models.interactions import UserLocale
from bot.models.members import Membership
from bot.models.members import Role
from bot.rendering.formatter import PlainMarkup
from bot.rendering.formatter import format_text
from bot.rendering.role_labels import format_role

_PAGE = Markup("""<!doctype html>
<html lang="{language}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>{title}</title>
<link rel="stylesheet" href="{style}">
<link rel="stylesheet" href="/play.css">
<link rel="icon" href="/icon.svg">
<script src="/play.js" defer></script>
</head>
<body class="play">
<a class="skip" href="#line">{skip}</a>
<header id="about"><p><b>Convenor</b> {about}</p></header>
<aside aria-label="{beside}">
<div id="tour"><details open><summary>{tour}</summary>
<ol class="tour">
{steps}</ol>{end}</details></div>
<form class="people" id="people"><fieldset><legend>{you_are}</legend>
{people}</fieldset><noscript><button>{become}</button></noscript></form>
</aside>
<section class="clock" id="clock" aria-label="{clock}">
<form class="row" method="post" action="/play">{hidden}
{now}
<button name="pass" value="1h">{hour}</button>
<button name="pass" value="1d">{day}</button>
<button name="pass" value="next">{next}</button></form>
</section>
<main id="main">
<h1 id="where">{where}</h1>
<section id="talk" aria-label="{talk}" tabindex="0"><div id="messages">
{earlier}{messages}</div></section>
<p id="news" role="status">{news}</p>
<form id="say" method="post" action="/do"><span id="speaker">{hidden}</span>
<label class="skip" for="line">{command}</label>
<p class="row"><input id="line" name="line" type="text" autocomplete="off" list="commands" required
placeholder="{type}"><button class="go">{send}</button></p>
<datalist id="commands">
{commands}</datalist></form>
</main>
<footer id="foot"><a href="/play/public">{public}</a> <a href="/help/">{guides}</a>
<form method="post" action="/play">{hidden}<button class="link" name="again" value="yes">{again}</button></form>
</footer>
</body>
</html>
""")
_TEXTS = {
    "skip": Text("Skip to the command line"),
    "about": Text("helps working groups decide: try it here, in a group of four invented people."),
    "hour": Text("+1 hour"),
    "day": Text("+1 day"),
    "next": Text("To what happens next"),
    "clock": Text("Clock"),
    "beside": Text("Tour and people"),
    "you_are": Text("You are"),
    "become": Text("Be this person"),
    "tour": Text("Two-minute tour"),
    "public": Text("See it as the public does"),
    "guides": Text("Guides"),
    "again": Text("Start again"),
    "talk": Text("Messages"),
    "command": Text("Command"),
    "type": Text("Type / and a command"),
    "send": Text("Send"),
}
"""The page's fixed texts, by placeholder."""
_PERSON = Markup("""<label class="pick"><input type="radio" name="who" value="{name}"{checked}>
<span>{name}<small>{seat}<b>{waits}</b></small></span></label>
""")
_MESSAGE = Markup("""<article id="{id}" class="{kind}" tabindex="-1"><p class="by"><b>Convenor</b> {note}</p>
<div class="card">{body}</div></article>
""")
_END = Markup("""<p><b>{said}</b> {own}</p>
<p><a class="go" href="{recipe}">{mine}</a></p>
<ul>{guides}</ul>""")
_GUIDE = Markup('<li><a href="{root}/guides/{file}">{title}</a></li>')
_GUIDES = {
    "costs": Text("What it costs"),
    "slack": Text("Convenor in your Slack, in five minutes"),
    "discord": Text("Convenor in your Discord, in five minutes"),
}
_PUBLIC = Markup('<article id="public"><p class="by">{note}</p>\n<div class="card">{body}</div></article>\n')
_EARLIER = Markup('<details id="earlier"><summary>{title}</summary>\n{messages}</details>\n')
_CHECKED = Markup(" checked")
_DONE = Markup(' class="ok"')
_STEP = Markup("<li{done}>{text}</li>\n")
_COMMAND = Markup('<option value="/{name} ">{about}</option>\n')
_NOTHING = Markup()
_ONLY_YOU = Text("Only you see this")


@frozen
class Person:
    """A person whom the visitor can act as."""

    name: str
    seat: Membership | None
    waiting: int
    """The number of items in their inbox."""


def page(
    who: str,
    reader: UserLocale,
    people: Iterable[Person],
    steps: Iterable[tuple[LazyText, bool]],
    earlier: Sequence[Markup],
    messages: Iterable[Markup],
    news: Iterable[LazyText],
    specs: Iterable[CommandSignature],
    *,
    is_outside: bool,
) -> bytes:
    """Render the whole playground page as one persona sees it.

    Args:
        persona_name: The selected persona.
        locale: The page's locale. The clock shows its `now`.
        personas: All personas to choose from.
        steps: The text of each tour step, and whether it is done.
        earlier: The messages from before the visit, which are collapsed.
        messages: The messages since the visit began.
        news: The texts for the status line.
        signatures: The commands. Those with a short name are suggested.
        is_outsider: Whether the persona sees the public page instead of the channel.
    """
    assert reader.now is not None

    def format_plain(lazy_text: LazyText) -> str:
        return format_text(lazy_text, reader, PlainMarkup())

    tour = [
        (_STEP.format(done=_DONE if is_done else "", text=format_plain(text)), is_done)
        for text, is_done in steps
    ]
    shortcuts = (signature.command for signature in specs if signature.command.get_slash_name())
    renderer = Renderer(reader=reader)
    collapsed = _EARLIER.format(title=format_plain(Text("Earlier messages")), messages=_NOTHING.join(earlier))
    return _PAGE.format(
        **{name: format_plain(lazy_text) for name, lazy_text in _TEXTS.items()},
        language=reader.language,
        title=format_plain(Text("{who} in the Convenor playground", who=who)),
        style=layout.STYLE,
        hidden=hidden_inputs(who=who),
        now=Html(renderer.say(Text("{at}", at=ShortDateTime(reader.now)))),
        where=format_plain(Text("The public page")) if is_outside else MAIN,
        news=" ".join(map(format_plain, news)),
        people=_NOTHING.join(_person(persona, persona.name == who, format_plain) for persona in people),
        steps=_NOTHING.join(step for step, _ in tour),
        end=_end(format_plain) if all(is_done for _, is_done in tour) else "",
        earlier=collapsed if earlier else "",
        messages=_NOTHING.join(messages),
        commands=_NOTHING.join(
            _COMMAND.format(name=command.get_slash_name(), about=format_plain(command.description))
            for command in shortcuts
        ),
    ).encode()


def _end(say: Callable[[LazyText], str]) -> Markup:
    guide_links = (
        _GUIDE.format(root=guides.ROOT, file=file, title=say(title)) for file, title in _GUIDES.items()
    )
    return _END.format(
        said=say(Text("That was all.")),
        own=say(Text("For your own group, a colleague sets up a server.")),
        recipe=guides.RECIPE,
        mine=say(Text("Set up a server")),
        guides=_NOTHING.join(guide_links),
    )


def _person(person: Person, chosen: bool, say: Callable[[LazyText], str]) -> Markup:
    membership, count = person.seat, person.waiting
    role = "" if membership is None or membership.role is Role.MEMBER else say(format_role(membership.role))
    return _PERSON.format(
        name=person.name,
        checked=_CHECKED if chosen else "",
        seat=", ".join(
            filter(None, (membership.stakeholder if membership else say(Text("not a member")), role))
        ),
        waits=say(Plural("{n} thing waits", "{n} things wait", n=count)) if count else "",
    )


def message(
    message: Message,
    who: str,
    posted: datetime,
    now: datetime,
    opens: Callable[[Button], bool],
    chosen: str,
    *,
    is_new: bool,
) -> Markup:
    """Render one of the bot's channel posts or private messages.

    The button whose payload is `voted_payload` is highlighted. `is_new` marks a message that arrived when
    the clock was last advanced.
    """
    content = message.view
    renderer = Renderer(
        reader=replace(content.reader, now=now),
        hidden=hidden_inputs(who=who, card=str(message.ref)),
        opens=opens,
    )
    timestamp = Html(renderer.say(Text("{at}", at=ShortDateTime(posted))))
    only_you = Html(renderer.say(_ONLY_YOU))
    is_private, body = message.channel.is_private, str(renderer.cards(content.blocks))
    if chosen:
        button = f'name="press" value="{escape(chosen)}"'
        body = body.replace(button, f'{button} aria-pressed="true"')
    return _MESSAGE.format(
        id=f"m-{content.nonce}",
        kind=("private" if is_private else "bot") + (" new" if is_new else ""),
        note=Markup("{}. {}").format(timestamp, only_you) if is_private else timestamp,
        body=Html(body),
    )


def answer(answer: Response, who: str, opens: Callable[[Button], bool]) -> Markup:
    """Render a reply or form that only the acting persona sees."""
    renderer = Renderer(reader=answer.reader, hidden=hidden_inputs(who=who), opens=opens)
    body = render_form(answer, renderer, 2) if isinstance(answer, Form) else renderer.cards(answer.blocks)
    return _MESSAGE.format(id="answer", kind="private", note=Html(renderer.say(_ONLY_YOU)), body=body)


def public(page: Reply, who: str, opens: Callable[[Button], bool]) -> Markup:
    """Render a group's public page as the outsider sees it."""
    renderer = Renderer(reader=page.reader, hidden=hidden_inputs(who=who), opens=opens)
    note = Text("On a real server, you would confirm your comment by a link in an e-mail.")
    return _PUBLIC.format(note=Html(renderer.say(note)), body=renderer.cards(page.blocks))
