"""A tool that lists the untranslated messages that users see in a typical week and month, in order of appearance.

Usage:

    python -m scripts.i18n.translation_coverage de > de.po
    python -m scripts.i18n.update_catalogs de de.po    # After translating de.po.

The messages are found by running scenarios in a pseudo-locale that translates each message as its number,
so there is no list to maintain.
"""

import asyncio
import re
import sys
from collections.abc import AsyncIterator, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import override

from babel.messages.catalog import Message

from adapters.console.gateway import RecordedMessage as ChannelPost
from adapters.console.play import run_script_line
from adapters.console.script import parse_script
from adapters.email.rendering import OutgoingEmail, render_email
from adapters.web.services.pages import PublicPages
from bot.contracts.interactions import Form, MessageContent, Response, UserLocale
from bot.i18n import Text, catalog
from bot.rendering.formatter import PlainMarkup
from bot.rendering.plain_text import (
    render_plain_form,
    render_plain_reply,
    render_plain_text,
    render_push_notification_text,
)
from bot.rendering.translations import extract_placeholders
from scripts.i18n.update_catalogs import (
    build_message_template,
    format_catalog,
    get_message_id,
    list_translated,
    make_catalog,
    read_catalog,
)
from tests.support.harness import World
from tests.support.web import site

PSEUDO_LANGUAGE = "ka"
"""A language without a catalogue, whose dates have no Latin letters."""
MESSAGE_NUMBER = re.compile(r"⟦(\d+)⟧")
MessageKey = tuple[str, str]
"""The context of a message and its English text, or its singular."""

WEEK_SCRIPT = """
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
ben: press "Confirm"
eva: press "Quito" on P-2
ben: /poll "¿Adoptar el plan?" method:consent closes:friday
eva: press "Agree" on P-3
ana: press "Object" on P-3
ana: /object P-3 "Faltan las islas"
ben: /inbox
ben: /objection respond O-1 "La parte 2 las nombra" changes
ana: /inbox
ben: /action "Reservar la sala" @eva friday
eva: /inbox
eva: /action A-1 done
ben: /action
ben: /remind friday "enviar el informe"
ben: /away friday
ana: /rotation create facilitator "every monday" pool:government
ben: /meet friday 15:00 "El plan"
eva: press "I will attend" on M-1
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


class LiteralOnlyMarkup(PlainMarkup):
    """A markup that omits user input and commands."""

    @override
    def render_user_text(self, text: str) -> str:
        """Omit user input."""
        return ""

    @override
    def render_code(self, text: str, locale: UserLocale) -> str:
        """Omit commands and short ids."""
        return ""


class MessageNumberMarkup(PlainMarkup):
    """A markup that reduces user input and commands to the messages in them, such as examples."""

    @override
    def render_user_text(self, text: str) -> str:
        """Keep only the message numbers in user input."""
        return "".join(match[0] for match in MESSAGE_NUMBER.finditer(text))

    @override
    def render_code(self, text: str, locale: UserLocale) -> str:
        """Keep only the message numbers in a command."""
        return self.render_user_text(text)


class PseudoLocale:
    """A catalogue directory that adds the pseudo-locale, and a record of the messages shown in it."""

    def __init__(self, folder: Path) -> None:
        messages = [message for message in build_message_template() if message.id]
        self.message_keys = [get_message_key(message) for message in messages]
        """All messages, indexed by their number."""
        self.seen: dict[MessageKey, str] = {}
        """The messages shown so far, in order, each with the script line that first produced it."""
        self._folder = folder
        folder.mkdir(exist_ok=True)
        for language in catalog.list_languages()[1:]:
            (folder / language).symlink_to(catalog.LOCALES_DIR / language)
        file = folder / PSEUDO_LANGUAGE / catalog.PO_FILE
        file.parent.mkdir(parents=True)
        file.write_text("\n".join(_iter_po_entries(messages)), "utf-8")

    @contextmanager
    def activate(self) -> Iterator[None]:
        """Use this catalogue directory for the duration of a `with` block."""
        previous, catalog.LOCALES_DIR = catalog.LOCALES_DIR, self._folder
        try:
            yield
        finally:
            catalog.LOCALES_DIR = previous

    def record_output(self, response: Response | None, contents: Iterable[MessageContent], line: str) -> str:
        """Record the messages in some output, and return the remaining text, which is untranslatable."""
        with self.activate():
            self.record_numbers(render_output(response, contents, MessageNumberMarkup(), PSEUDO_LANGUAGE), line)
            return MESSAGE_NUMBER.sub(" ", render_output(response, contents, LiteralOnlyMarkup(), PSEUDO_LANGUAGE))

    def record_numbers(self, rendered: str, line: str) -> None:
        """Record the messages whose numbers occur in rendered text."""
        for number in MESSAGE_NUMBER.findall(rendered):
            self.seen.setdefault(self.message_keys[int(number)], line)


def _iter_po_entries(messages: Sequence[Message]) -> Iterator[str]:
    yield 'msgid ""\nmsgstr "Plural-Forms: nplurals=1; plural=0;"\n'
    for number, message in enumerate(messages):
        singular, *plurals = get_message_id(message)
        # Reorder the placeholders, because no message may rely on their English order.
        args = " ".join(
            f"{{{name}}}" for name in sorted(extract_placeholders(singular + "".join(plurals)), reverse=True)
        )
        context = f"msgctxt {_quote_po_string(message.context)}\n" if message.context else ""
        plural = f"msgid_plural {_quote_po_string(plurals[0])}\nmsgstr[0]" if plurals else "msgstr"
        yield f'{context}msgid {_quote_po_string(singular)}\n{plural} "⟦{number}⟧ {args}"\n'


def _quote_po_string(text: str) -> str:
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n") + '"'


StepOutput = tuple[str, Response | None, tuple[MessageContent, ...]]
"""A script line, its response, and the messages that were posted or edited."""


async def play_script(world: World, script: str) -> AsyncIterator[StepOutput]:
    """Run a script and yield the output of each line."""
    lines, errors = parse_script(script)
    assert not errors
    posted: list[MessageContent] = []
    previous_callback = world.simulation.recorder.on_change

    def capture(post: ChannelPost) -> None:
        previous_callback(post)
        posted.append(post.content)

    world.simulation.recorder.on_change = capture
    for line in lines:
        await run_script_line(world.simulation, line)
        yield line.text, world.simulation.last_response, tuple(posted)
        posted.clear()


def render_output(
    response: Response | None, contents: Iterable[MessageContent], markup: PlainMarkup, language: str = ""
) -> str:
    """Render a response, posts and their notifications, in `language` or else in each recipient's own."""

    def override_language(locale: UserLocale) -> UserLocale:
        return replace(locale, language=language) if language else locale

    parts = []
    if isinstance(response, Form):
        # Drop the last line, which is the command to type.
        parts.append(render_plain_form(response, override_language(response.locale), markup=markup).rpartition("\n")[0])
    elif response is not None:
        parts.append(render_plain_reply(response, override_language(response.locale), markup=markup))
    for content in contents:
        localized = replace(content, locale=override_language(content.locale))
        parts += (
            render_plain_text(localized.blocks, localized.locale, markup=markup),
            render_push_notification_text(localized, markup),
        )
    return "\n".join(parts)


def render_email_layout(locale: UserLocale) -> str:
    """Render the fixed text that surrounds the content of every email."""
    label = Text("Open my inbox")
    email = OutgoingEmail(
        recipient_address="",
        subject="",
        blocks=(),
        locale=locale,
        button_label=label,
        button_url="",
        unsubscribe_url="/",
    )
    return render_email(email, "", reads_replies=False)[0]


async def fetch_public_page(world: World, address: str, language: str) -> str:
    """Request a public page in a language, and return its HTML."""
    pages = PublicPages(world.app.engine, "https://forum.example.org")
    response = await site.fetch_public_page(pages, address, **{"accept-language": language})
    assert response.status == 200, address
    return response.text


async def collect_seen_messages(world: World, script: str, pages: Iterable[str] = ()) -> dict[MessageKey, str]:
    """Return the messages that a script, the email layout and some pages show, each with its origin."""
    with TemporaryDirectory() as folder:
        pseudo_locale = PseudoLocale(Path(folder))
        async for line, response, contents in play_script(world, script):
            pseudo_locale.record_output(response, contents, line)
        with pseudo_locale.activate():
            pseudo_locale.record_numbers(render_email_layout(UserLocale(PSEUDO_LANGUAGE)), "an e-mail")
            for address in pages:
                pseudo_locale.record_numbers(
                    await fetch_public_page(world, address, PSEUDO_LANGUAGE), f"the page {address}"
                )
        return pseudo_locale.seen


def get_message_key(message: Message) -> MessageKey:
    """Return the context and English text of a catalogue entry."""
    return message.context or "", get_message_id(message)[0]


def list_missing_keys(language: str, keys: Iterable[MessageKey]) -> list[MessageKey]:
    """List those of the messages that have no translation in a language."""
    messages = list_translated(read_catalog(language)) if language in catalog.list_languages() else ()
    translated = {get_message_key(message) for message in messages}
    return [key for key in keys if key not in translated]


async def _collect_in_new_world(script: str, pages: Iterable[str] = ()) -> dict[MessageKey, str]:
    with TemporaryDirectory() as folder:
        world = World(f"sqlite:///{folder}/convenor.db")
        await world.simulation.open()
        try:
            return await collect_seen_messages(world, script, pages)
        finally:
            await world.simulation.close()


def main(language: str) -> None:
    """Write a `.po` file of a language's untranslated messages to standard output."""
    from tests.support.scenarios.french_month import MONTH, PAGES

    print("A week and a month are played first. This takes a minute or two.", file=sys.stderr)
    week = asyncio.run(_collect_in_new_world(WEEK_SCRIPT))
    month = {text: line for text, line in asyncio.run(_collect_in_new_world(MONTH, PAGES)).items() if text not in week}
    messages = {get_message_key(message): message for message in build_message_template()}
    missing = make_catalog(language)
    if language in catalog.list_languages():  # Its plural forms can differ from Babel's.
        missing.mime_headers = read_catalog(language).mime_headers
    for step, seen in (("week", week), ("month", month)):
        remaining = list_missing_keys(language, seen)
        print(f"{step}: {len(remaining)} texts to translate", file=sys.stderr)
        for key in remaining:
            message = messages[key]
            comment = f"{step}, {seen[key]}"
            missing.add(message.id, context=message.context, locations=message.locations, auto_comments=[comment])
    sys.stdout.buffer.write(format_catalog(missing, is_sorted=False).encode())


if __name__ == "__main__":
    main(sys.argv[1])
