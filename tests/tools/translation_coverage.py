"""Which texts people read in a week and in a month. What a language still lacks of them, in the order of reading:

    python -m tests.tools.translation_coverage de > de.po
    # Fill it in, then:
    python -m commands.locales.update de de.po

They are found by a made-up language in which each text is its number. So nobody keeps a list.
"""

from __future__ import annotations

import asyncio
import re
import sys
from collections.abc import AsyncIterator, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

from babel.messages.catalog import Catalog, Message
from babel.messages.pofile import write_po

from adapters.console.gateway import Message as Post
from adapters.console.play import perform
from adapters.console.script import parse_script
from adapters.email.gateway import OutgoingEmail, written
from adapters.web.routes.public import Pages
from bot.engine.platform import HttpRequest
from bot.i18n import Text, catalog
from bot.models.interactions import Form, MessageContent, Response, UserLocale
from bot.rendering.formatter import PlainMarkup, placeholders
from bot.rendering.plain_text import plain_form, render_notification, render_plain_reply, render_plain_text
from commands.locales.update import all_texts, read, texts_of
from tests.support.harness import World

MADE_UP = "ka"
"""We have no translation into this language, and its dates have no Latin letters."""
NUMBER = re.compile(r"⟦(\d+)⟧")
Entry = tuple[str, str]
"""A text as a catalogue knows it: its context and its words, or its singular."""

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
"""What members do in an ordinary week. A language begins with what they read in it."""


class Ours(PlainMarkup):
    """Leaves out what people typed, and what they are to type."""

    def typed(self, text: str) -> str:
        return ""

    def code(self, text: str, reader: UserLocale) -> str:
        return ""


class Seen(PlainMarkup):
    """The same, but for our own texts in it: usual names, and examples."""

    def typed(self, text: str) -> str:
        return "".join(match[0] for match in NUMBER.finditer(text))

    def code(self, text: str, reader: UserLocale) -> str:
        return self.typed(text)


class MadeUp:
    """Where Convenor also speaks the made-up language. `texts` are all texts by their numbers."""

    def __init__(self, folder: Path) -> None:
        said = [message for message in all_texts() if message.id]
        self.texts = [entry(message) for message in said]
        self.read: dict[Entry, str] = {}
        """Those that people read, in that order, each with what first led to it."""
        self._folder = folder
        folder.mkdir(exist_ok=True)
        for language in catalog.list_languages()[1:]:
            (folder / language).symlink_to(catalog.FOLDER / language)
        file = folder / MADE_UP / catalog.FILE
        file.parent.mkdir(parents=True)
        file.write_text("\n".join(_numbered(said)), "utf-8")

    @contextmanager
    def spoken(self) -> Iterator[None]:
        before, catalog.FOLDER = catalog.FOLDER, self._folder
        try:
            yield
        finally:
            catalog.FOLDER = before

    def hear(self, answer: Response | None, views: Iterable[MessageContent], line: str) -> str:
        """Reads it all, and returns what is left without our texts: nobody could translate that."""
        with self.spoken():
            self.note(written_out(answer, views, Seen(), MADE_UP), line)
            return NUMBER.sub(" ", written_out(answer, views, Ours(), MADE_UP))

    def note(self, written: str, line: str) -> None:
        for number in NUMBER.findall(written):
            self.read.setdefault(self.texts[int(number)], line)


def _numbered(said: Sequence[Message]) -> Iterator[str]:
    yield 'msgid ""\nmsgstr "Plural-Forms: nplurals=1; plural=0;"\n'
    for number, message in enumerate(said):
        one, *many = texts_of(message)
        # Arguments in another order than the English one: no text may rely on it.
        args = " ".join(f"{{{name}}}" for name in sorted(placeholders(one + "".join(many)), reverse=True))
        context = f"msgctxt {_quoted(message.context)}\n" if message.context else ""
        plural = f"msgid_plural {_quoted(many[0])}\nmsgstr[0]" if many else "msgstr"
        yield f'{context}msgid {_quoted(one)}\n{plural} "⟦{number}⟧ {args}"\n'


def _quoted(text: str) -> str:
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n") + '"'


Heard = tuple[str, Response | None, tuple[MessageContent, ...]]
"""A line of a script, its answer, and what was posted or edited."""


async def heard(world: World, script: str) -> AsyncIterator[Heard]:
    lines, faults = parse_script(script)
    assert not faults
    posted: list[MessageContent] = []
    look = world.stage.recorder.on_change

    def keep(post: Post) -> None:
        look(post)
        posted.append(post.view)

    world.stage.recorder.on_change = keep
    for line in lines:
        await perform(world.stage, line)
        yield line.said, world.stage.answer, tuple(posted)
        posted.clear()


def written_out(
    answer: Response | None, views: Iterable[MessageContent], markup: PlainMarkup, language: str = ""
) -> str:
    """All of it in one language, or as people read it: in the chat, on phones, and by e-mail."""

    def reads(reader: UserLocale) -> UserLocale:
        return replace(reader, language=language) if language else reader

    said = []
    if isinstance(answer, Form):
        # The line to type stands last.
        said.append(plain_form(answer, reads(answer.reader), markup=markup).rpartition("\n")[0])
    elif answer is not None:
        said.append(render_plain_reply(answer, reads(answer.reader), markup=markup))
    for view in views:
        seen = replace(view, reader=reads(view.reader))
        said += render_plain_text(seen.blocks, seen.reader, markup=markup), render_notification(seen, markup)
    return "\n".join(said)


def frame_of_letters(reader: UserLocale) -> str:
    """What stands in each e-mail around what it says."""
    label = Text("Open my inbox")
    frame = OutgoingEmail(
        to="", subject="", said=(), reader=reader, label=label, link="", stop="/", answers=("ana", "")
    )
    return written(frame, "")[0]


async def page(world: World, address: str, language: str) -> str:
    """A public page, as a browser asks for it."""
    asked = HttpRequest("GET", address, {}, {"accept-language": language}, b"")
    sent = await Pages(world.app.engine, "https://forum.example.org").answer(asked)
    assert sent.status == 200, address
    return sent.body.decode()


async def read_in(world: World, script: str, pages: Iterable[str] = ()) -> dict[Entry, str]:
    """The texts that people read in a script and on pages."""
    with TemporaryDirectory() as folder:
        made_up = MadeUp(Path(folder))
        async for line, answer, views in heard(world, script):
            made_up.hear(answer, views, line)
        with made_up.spoken():
            made_up.note(frame_of_letters(UserLocale(MADE_UP)), "an e-mail")
            for address in pages:
                made_up.note(await page(world, address, MADE_UP), f"the page {address}")
        return made_up.read


def entry(message: Message) -> Entry:
    return message.context or "", texts_of(message)[0]


def lacks(language: str, wanted: Iterable[Entry]) -> list[Entry]:
    """Those texts that have no translation yet."""
    there = read(language) if language in catalog.list_languages() else ()
    done = {entry(message) for message in there if message.string and all(message.string)}
    return [each for each in wanted if each not in done]


async def _in_world(script: str, pages: Iterable[str] = ()) -> dict[Entry, str]:
    with TemporaryDirectory() as folder:
        world = World(f"sqlite:///{folder}/convenor.db")
        await world.stage.open()
        try:
            return await read_in(world, script, pages)
        finally:
            await world.stage.close()


def main(language: str) -> None:
    from tests.support.scenarios.french_month import MONTH, PAGES

    print("A week and a month are played first. This takes a minute or two.", file=sys.stderr)
    week = asyncio.run(_in_world(WEEK))
    month = {text: line for text, line in asyncio.run(_in_world(MONTH, PAGES)).items() if text not in week}
    known = {entry(message): message for message in all_texts()}
    missing = Catalog(locale=language, fuzzy=False)
    for step, seen in (("week", week), ("month", month)):
        left = lacks(language, seen)
        print(f"{step}: {len(left)} texts to translate", file=sys.stderr)
        for each in left:
            message = known[each]
            comment = f"{step}, {seen[each]}"
            missing.add(message.id, context=message.context, auto_comments=[comment])
    write_po(sys.stdout.buffer, missing, width=100)


if __name__ == "__main__":
    main(sys.argv[1])
