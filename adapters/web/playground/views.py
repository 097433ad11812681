"""What the playground looks like: people to be, a clock, a tour, and a channel with its messages."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from datetime import datetime
from html import escape

from markupsafe import Markup

from adapters.common.html.renderer import Html, Renderer, hidden_inputs
from adapters.console.gateway import Message
from adapters.console.users import MAIN
from adapters.web.routes import guides
from adapters.web.views import layout
from adapters.web.views.forms import render_form
from bot.blocks import Button
from bot.framework.signature import CommandSignature
from bot.frozen import frozen
from bot.i18n import LazyText, Plural, ShortDateTime, Text
from bot.models.interactions import Form, Reply, Response, UserLocale
from bot.models.members import Membership, Role
from bot.rendering.formatter import PlainMarkup, format_text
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
"""What is the same for everybody, by its place in the page."""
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
    """Somebody to be. `waiting`: things."""

    name: str
    seat: Membership | None
    waiting: int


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
    """As `who` sees it. `steps` are those of the tour, and whether they are done. What is `earlier` than the visit is
    folded. The clock shows the time of `reader`."""
    assert reader.now is not None

    def say(words: LazyText) -> str:
        return format_text(words, reader, PlainMarkup())

    tour = [(_STEP.format(done=_DONE if done else "", text=say(text)), done) for text, done in steps]
    short = (spec.command for spec in specs if spec.command.get_slash_name())
    html = Renderer(reader=reader)
    folded = _EARLIER.format(title=say(Text("Earlier messages")), messages=_NOTHING.join(earlier))
    return _PAGE.format(
        **{name: say(words) for name, words in _TEXTS.items()},
        language=reader.language,
        title=say(Text("{who} in the Convenor playground", who=who)),
        style=layout.STYLE,
        hidden=hidden_inputs(who=who),
        now=Html(html.say(Text("{at}", at=ShortDateTime(reader.now)))),
        where=say(Text("The public page")) if is_outside else MAIN,
        news=" ".join(map(say, news)),
        people=_NOTHING.join(_person(person, person.name == who, say) for person in people),
        steps=_NOTHING.join(step for step, _ in tour),
        end=_end(say) if all(done for _, done in tour) else "",
        earlier=folded if earlier else "",
        messages=_NOTHING.join(messages),
        commands=_NOTHING.join(
            _COMMAND.format(name=each.get_slash_name(), about=say(each.description)) for each in short
        ),
    ).encode()


def _end(say: Callable[[LazyText], str]) -> Markup:
    more = (_GUIDE.format(root=guides.ROOT, file=file, title=say(title)) for file, title in _GUIDES.items())
    return _END.format(
        said=say(Text("That was all.")),
        own=say(Text("For your own group, a colleague sets up a server.")),
        recipe=guides.RECIPE,
        mine=say(Text("Set up a server")),
        guides=_NOTHING.join(more),
    )


def _person(person: Person, chosen: bool, say: Callable[[LazyText], str]) -> Markup:
    seat, number = person.seat, person.waiting
    role = "" if seat is None or seat.role is Role.MEMBER else say(format_role(seat.role))
    return _PERSON.format(
        name=person.name,
        checked=_CHECKED if chosen else "",
        seat=", ".join(filter(None, (seat.stakeholder if seat else say(Text("not a member")), role))),
        waits=say(Plural("{n} thing waits", "{n} things wait", n=number)) if number else "",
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
    """A message of Convenor in the channel, or to this person alone. `chosen`: the token of the button with which they
    voted. `is_new`: it came when the clock was moved."""
    view = message.view
    renderer = Renderer(
        reader=replace(view.reader, now=now),
        hidden=hidden_inputs(who=who, card=str(message.ref)),
        opens=opens,
    )
    at, only_you = Html(renderer.say(Text("{at}", at=ShortDateTime(posted)))), Html(renderer.say(_ONLY_YOU))
    private, body = message.channel.is_private, str(renderer.cards(view.blocks))
    if chosen:
        button = f'name="press" value="{escape(chosen)}"'
        body = body.replace(button, f'{button} aria-pressed="true"')
    return _MESSAGE.format(
        id=f"m-{view.nonce}",
        kind=("private" if private else "bot") + (" new" if is_new else ""),
        note=Markup("{}. {}").format(at, only_you) if private else at,
        body=Html(body),
    )


def answer(answer: Response, who: str, opens: Callable[[Button], bool]) -> Markup:
    """What only the person sees who did something."""
    renderer = Renderer(reader=answer.reader, hidden=hidden_inputs(who=who), opens=opens)
    body = render_form(answer, renderer, 2) if isinstance(answer, Form) else renderer.cards(answer.blocks)
    return _MESSAGE.format(id="answer", kind="private", note=Html(renderer.say(_ONLY_YOU)), body=body)


def public(page: Reply, who: str, opens: Callable[[Button], bool]) -> Markup:
    """A page of the group, as somebody from outside reads it."""
    renderer = Renderer(reader=page.reader, hidden=hidden_inputs(who=who), opens=opens)
    note = Text("On a real server, you would confirm your comment by a link in an e-mail.")
    return _PUBLIC.format(note=Html(renderer.say(note)), body=renderer.cards(page.blocks))
