"""A tool that lists the untranslated messages that users see in a typical week and month, in order of appearance.

Usage:

    python -m tests.tools.translation_coverage de > de.po
    python -m commands.locales.update de de.po    # After translating de.po.

The messages are found by running scenarios in a pseudo-locale that translates each message as its number,
so there is no list to maintain.
"""

from __future__ import annotations
import asyncio
import re
import sys
from collections.abc import AsyncIterator
from collections.abc import Iterable
from collections.abc import Iterator
from collections.abc import Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from babel.messages.catalog import Catalog
from babel.messages.catalog import Message
from babel.messages.pofile import write_po
from adapters.console.play import perform
from adapters.console.script import parse_script
from adapters.email.gateway import OutgoingEmail
from adapters.email.gateway import written
from adapters.web.routes.public import Pages
from bot.engine.platform import HttpRequest
from bot.i18n import Text
from bot.i18n import catalog
from bot.models.interactions import Form
from bot.models.interactions import MessageContent
from bot.models.interactions import Response
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup
from bot.rendering.formatter import placeholders
from bot.rendering.plain_text import plain_form
from bot.rendering.plain_text import render_notification
from bot.rendering.plain_text import render_plain_reply
from bot.rendering.plain_text import render_plain_text
from commands.locales.update import all_texts
from commands.locales.update import read
from commands.locales.update import texts_of
from tests.support.harness import World
from adapters.console.gateway import Message as ChannelPost

MADE_UP = "ka"
"""A language without a catalogue, whose dates have no Latin letters."""
NUMBER = re.compile(r"⟦(\d+)⟧")
Entry = tuple[str, str]
"""The context of a message and its English text, or its singular."""

WEEK = """
ana: /group create "Lago" zone:Lima
ana: /join government
ben: /join civil society
eva: /join private sector
ana: /settings zone:Lima
ana: /inbox
ben: /help
ben: /poll "¿Enviar el informe?" friday
eva: press "Yes" on P-1
eva: press "No" on P-1
ben: press "Details" on P-1
ben: /poll "¿Dónde?" Lima, Quito friday
eva: press "Quito" on P-2
ben: /poll "¿Adoptar el plan?" method:consent closes:friday
eva: press "Agree" on P-3
ana: press "Object" on P-3
ana: /object P-3 "Faltan las islas"
ben: /inbox
ben: /object O-1 answer "La parte 2 las nombra" changes
ana: /inbox
ben: /action "Reservar la sala" @eva friday
eva: /inbox
eva: /action A-1 done
ben: /action
ben: /remind friday "enviar el informe"
ben: /away friday
ana: /rota create facilitator "every monday" pool:government
ben: /meet friday 15:00 "El plan"
eva: press "I can come" on M-1
+1d
ben: /inbox
+2d
ben: /vote P-1 yes
+4d
ben: /inbox
ben: /poll P-1
ben: /settings
ben: /vote P-9 yes
ben: /poll "¿Otra vez?" asap
"""
"""What members do in a typical week. A new translation starts with the messages that this shows."""


class Ours(PlainMarkup):
    """A markup that omits user input and commands."""

    def typed(self, text: str) -> str:
        """Omit user input."""
        return ""

    def code(self, text: str, reader: UserLocale) -> str:
        """Omit commands and short ids."""
        return ""


class Seen(PlainMarkup):
    """A markup that reduces user input and commands to the messages in them, such as examples."""

    def typed(self, text: str) -> str:
        """Keep only the message numbers in user input."""
        return "".join(match[0] for match in NUMBER.finditer(text))

    def code(self, text: str, reader: UserLocale) -> str:
        """Keep only the message numbers in a command."""
        return self.typed(text)


class MadeUp:
    """A catalogue directory that adds the pseudo-locale, and a record of the messages shown in it."""

    def __init__(self, folder: Path) -> None:
        messages = [message for message in all_texts() if message.id]
        self.texts = [entry(message) for message in messages]
        """All messages, indexed by their number."""
        self.read: dict[Entry, str] = {}
        """The messages shown so far, in order, each with the script line that first produced it."""
        self._folder = folder
        folder.mkdir(exist_ok=True)
        for language in catalog.list_languages()[1:]:
            (folder / language).symlink_to(catalog.FOLDER / language)
        file = folder / MADE_UP / catalog.FILE
        file.parent.mkdir(parents=True)
        file.write_text("\n".join(_numbered(messages)), "utf-8")

    @contextmanager
    def spoken(self) -> Iterator[None]:
        """Use this catalogue directory for the duration of a `with` block."""
        previous, catalog.FOLDER = catalog.FOLDER, self._folder
        try:
            yield
        finally:
            catalog.FOLDER = previous

    def hear(self, answer: Response | None, views: Iterable[MessageContent], line: str) -> str:
        """Record the messages in some output, and return the remaining text, which is untranslatable."""
        with self.spoken():
            self.note(written_out(answer, views, Seen(), MADE_UP), line)
            return NUMBER.sub(" ", written_out(answer, views, Ours(), MADE_UP))

    def note(self, written: str, line: str) -> None:
        """Record the messages whose numbers occur in rendered text."""
        for number in NUMBER.findall(written):
            self.read.setdefault(self.texts[int(number)], line)


def _numbered(said: Sequence[Message]) -> Iterator[str]:
    yield 'msgid ""\nmsgstr "Plural-Forms: nplurals=1; plural=0;"\n'
    for number, message in enumerate(said):
        singular, *plurals = texts_of(message)
        # Reorder the placeholders, because no message may rely on their English order.
        args = " ".join(
            f"{{{name}}}" for name in sorted(placeholders(singular + "".join(plurals)), reverse=True)
        )
        context = f"msgctxt {_quoted(message.context)}\n" if message.context else ""
        plural = f"msgid_plural {_quoted(plurals[0])}\nmsgstr[0]" if plurals else "msgstr"
        yield f'{context}msgid {_quoted(singular)}\n{plural} "⟦{number}⟧ {args}"\n'


def _quoted(text: str) -> str:
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n") + '"'


Heard = tuple[str, Response | None, tuple[MessageContent, ...]]
"""A script line, its response, and the messages that were posted or edited."""


async def heard(world: World, script: str) -> AsyncIterator[Heard]:
    """Run a script and yield the output of each line."""
    lines, errors = parse_script(script)
    assert not errors
    posted: list[MessageContent] = []
    previous_callback = world.stage.recorder.on_change

    def capture(post: ChannelPost) -> None:
        previous_callback(post)
        posted.append(post.view)

    world.stage.recorder.on_change = capture
    for line in lines:
        await perform(world.stage, line)
        yield line.said, world.stage.answer, tuple(posted)
        posted.clear()


def written_out(
    answer: Response | None, views: Iterable[MessageContent], markup: PlainMarkup, language: str = ""
) -> str:
    """Render a response, posts and their notifications, in `language` or else in each recipient's own."""

    def override_language(locale: UserLocale) -> UserLocale:
        return replace(locale, language=language) if language else locale

    parts = []
    if isinstance(answer, Form):
        # Drop the last line, which is the command to type.
        parts.append(plain_form(answer, override_language(answer.reader), markup=markup).rpartition("\n")[0])
    elif answer is not None:
        parts.append(render_plain_reply(answer, override_language(answer.reader), markup=markup))
    for content in views:
        localized = replace(content, reader=override_language(content.reader))
        parts += (
            render_plain_text(localized.blocks, localized.reader, markup=markup),
            render_notification(localized, markup),
        )
    return "\n".join(parts)


def frame_of_letters(reader: UserLocale) -> str:
    """Render the fixed text that surrounds the content of every email."""
    label = Text("Open my inbox")
    email = OutgoingEmail(
        to="", subject="", said=(), reader=reader, label=label, link="", stop="/", answers=("ana", "")
    )
    return written(email, "")[0]


async def page(world: World, address: str, language: str) -> str:
    """Request a public page in a language, and return its HTML."""
    request = HttpRequest("GET", address, {}, {"accept-language": language}, b"")
    response = await Pages(world.app.engine, "https://forum.example.org").answer(request)
    assert response.status == 200, address
    return response.body.decode()


async def read_in(world: World, script: str, pages: Iterable[str] = ()) -> dict[Entry, str]:
    """Return the messages that a script, the email layout and some pages show, each with its origin."""
    with TemporaryDirectory() as folder:
        pseudo_locale = MadeUp(Path(folder))
        async for line, response, contents in heard(world, script):
            pseudo_locale.hear(response, contents, line)
        with pseudo_locale.spoken():
            pseudo_locale.note(frame_of_letters(UserLocale(MADE_UP)), "an e-mail")
            for address in pages:
                pseudo_locale.note(await page(world, address, MADE_UP), f"the page {address}")
        return pseudo_locale.read


def entry(message: Message) -> Entry:
    """Return the context and English text of a catalogue entry."""
    return message.context or "", texts_of(message)[0]


def lacks(language: str, wanted: Iterable[Entry]) -> list[Entry]:
    """List those of the messages that have no translation in a language."""
    messages = read(language) if language in catalog.list_languages() else ()
    translated = {entry(message) for message in messages if message.string and all(message.string)}
    return [key for key in wanted if key not in translated]


async def _in_world(script: str, pages: Iterable[str] = ()) -> dict[Entry, str]:
    with TemporaryDirectory() as folder:
        world = World(f"sqlite:///{folder}/convenor.db")
        await world.stage.open()
        try:
            return await read_in(world, script, pages)
        finally:
            await world.stage.close()


def main(language: str) -> None:
    """Write a `.po` file of a language's untranslated messages to standard output."""
    from tests.support.scenarios.french_month import MONTH, PAGES

    print("A week and a month are played first. This takes a minute or two.", file=sys.stderr)
    week = asyncio.run(_in_world(WEEK))
    month = {text: line for text, line in asyncio.run(_in_world(MONTH, PAGES)).items() if text not in week}
    messages = {entry(message): message for message in all_texts()}
    missing = Catalog(locale=language, fuzzy=False)
    for step, seen in (("week", week), ("month", month)):
        remaining = lacks(language, seen)
        print(f"{step}: {len(remaining)} texts to translate", file=sys.stderr)
        for key in remaining:
            message = messages[key]
            comment = f"{step}, {seen[key]}"
            missing.add(message.id, context=message.context, auto_comments=[comment])
    write_po(sys.stdout.buffer, missing, width=100)


if __name__ == "__main__":
    main(sys.argv[1])
