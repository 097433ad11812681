"""Visitors read only what is declared public. `public_content.play` declares every text that a command accepts."""

import re
from dataclasses import dataclass, field, replace
from datetime import timedelta
from itertools import zip_longest
from pathlib import Path

import pytest
from sqlmodel import select

from adapters.console.play import run_script_line
from adapters.console.script import ClickLine, CommandLine, ScriptLine, parse_script
from adapters.web.services.pages import PublicPages
from bot.domain.audit_chain import parse_facts
from bot.domain.audit_export import compare_with_older_log, parse_audit_file
from bot.framework.params import CustomParam, ListParam, LongTextParam, PersonParam, TextParam
from storage.audit_tables import AuditEntry
from storage.polls.polls import Poll
from tests.support.harness import World
from tests.support.web.site import Site, fetch_public_page
from tests.support.web.visitor_crawl import read_as_stranger, read_as_visitor
from tests.support.web.webhook_receiver import WebhookReceiver

SCRIPT = Path(__file__).with_name("public_content.play")
GROUPS = {"tea": 1, "policy": 2, "old": 4}

NEVER_STORED_AS_TYPED = {
    "*": "group hash every starts until skip unskip pause when days quorum threshold group_quorum group_threshold"
    " language zone columns earlier_columns",
    "account link": "code",
    "account revert": "change",
    "action add": "meeting",
    "action import": "meeting",
    "agenda edit": "item",
    "agenda next": "item",
    "agenda postpone": "item",
    "agenda remove": "item",
    "call": "kind",
    "charter kind": "name duration",  # They become overrides, which are part of the rules.
    "charter propose": "overrides",
    "decision record": "present",
    "group allow": "code",
    "group create": "channel ask stakeholder people",  # The browser passes `people` to /member import.
    "group modules": "on off",
    "group remap": "role",
    "group settings": "reviewed address",
    "meeting date": "meeting",
    "meeting decide": "present",
    "member import": "answer answers",
    "member join": "name",  # The browser passes it. It is the name that /member rename changes.
    "member profile": "name",  # Only somebody without a chat account can give it.
    "minutes write": "previewed",
    "poll choose": "time",
    "poll edit": "closes present",
    "poll hide": "option",
    "poll open": "kind suggested",
    "poll remove": "option",
    "poll vote": "choice",
    "rotation create": "pool platform_role seed",
    "rotation edit": "pool platform_role",
    "subgroup approve": "version",
    "undo": "step",
}
"""By command, the parameters that are only parsed or looked up."""

WITHHELD_FACTS = {"action.added": {"due", "every"}, "action.edited": {"every"}, "action.rescheduled": {"from", "to"}}
"""By public kind of audit entry, the facts that are private on purpose."""

_DECLARATION = re.compile(r"(PUBLIC|PRIVATE|REPLACED)(\d?)")
_EVER_PUBLIC = re.compile("PUBLIC|REPLACED")
_ARGUMENT = re.compile(r'(\w+):("[^"]*"|\S+)')
_MARKER = re.compile(r"zq\d+z", re.IGNORECASE)
_OWNERS_TIMEZONE = re.compile(r"mandu|18:14|T1814|05:45", re.IGNORECASE)


@dataclass
class Markers:
    """The markers of a played script, each with its declaration and its line."""

    declared: dict[str, tuple[str, str]] = field(default_factory=dict)
    _numbered: dict[str, str] = field(default_factory=dict)

    def fill(self, line: str) -> str:
        def make_marker(match: re.Match[str]) -> str:
            marker = f"zq{len(self.declared)}z"
            if match[2]:
                marker = self._numbered.setdefault(match[0], marker)
            self.declared.setdefault(marker, (match[1], f"{line[: match.end()]} …"))
            return marker

        return _DECLARATION.sub(make_marker, line)

    def list_found(self, outputs: dict[str, str], *declarations: str) -> list[str]:
        return [
            f"{self.declared[marker][1]} is on {', '.join(places[:3])}"
            for marker, places in find_markers(outputs).items()
            if self.declared[marker][0] in declarations
        ]


def find_markers(outputs: dict[str, str]) -> dict[str, list[str]]:
    found: dict[str, list[str]] = {}
    for place, text in outputs.items():
        for marker in {*_MARKER.findall(text.lower())}:
            found.setdefault(marker, []).append(place)
    return found


def read_script() -> list[ScriptLine]:
    lines, faults = parse_script(SCRIPT.read_text(encoding="utf-8"))
    assert not faults, faults
    return list(lines)


async def play(world: World, markers: Markers, lines: list[ScriptLine], port: int) -> None:
    """Play lines with their markers. Only one that a press follows may be answered with a question."""
    for line, following in zip_longest(lines, lines[1:]):
        if isinstance(line, CommandLine):
            line = replace(line, text=markers.fill(line.text).replace("PORT", str(port)))
        step = await run_script_line(world.simulation, line)
        assert step.is_successful or isinstance(following, ClickLine), f"{step.input_line}\n{step.text}"


def test_every_text_that_a_command_accepts_is_declared(world: World) -> None:
    signatures = world.app.engine.signatures
    declared = {(path, name) for path, names in NEVER_STORED_AS_TYPED.items() for name in names.split()}
    for line in read_script():
        if isinstance(line, CommandLine) and _DECLARATION.search(line.text):
            path = max((path for path in signatures if line.text.startswith(f"/{path} ")), key=len)
            declared |= {(path, name) for name, value in _ARGUMENT.findall(line.text) if _DECLARATION.search(value)}
    missing = [
        f"/{path} {param.name}:"
        for path, signature in signatures.items()
        for param in signature.params
        if not signature.command.read_only
        and not path.startswith(("email ", "workspace "))  # Adapters send these, and they end in other commands.
        and declared.isdisjoint({(path, param.name), ("*", param.name)})
        and (
            isinstance(param.type, TextParam | LongTextParam | ListParam | CustomParam)
            or (isinstance(param.type, PersonParam) and param.type.allow_unknown_names)
        )
    ]
    assert not missing, (
        f"Declare who may read {', '.join(missing)}. In tests/adapters/web/{SCRIPT.name}, add name:PUBLIC or"
        " name:PRIVATE to a line with that command, or add such a line. If the value is only parsed or looked up,"
        " add its name to NEVER_STORED_AS_TYPED in this file instead."
    )


def test_each_form_knows_which_of_its_texts_are_public(world: World) -> None:
    signatures = world.app.engine.signatures
    planted = set()
    for line in read_script():
        if isinstance(line, CommandLine) and _DECLARATION.search(line.text):
            path = max((path for path in signatures if line.text.startswith(f"/{path} ")), key=len)
            planted |= {(path, name) for name, value in _ARGUMENT.findall(line.text) if _EVER_PUBLIC.search(value)}
    declared = {(path, name) for path, signature in signatures.items() for name in signature.command.public_texts}
    # A new group is private, and publishing it shows its texts first.
    assert declared == {(path, name) for path, name in planted if path != "group create"}, "See Command.public_texts."


async def read_open_polls(site: Site) -> dict[str, str]:
    """Return the pages of the first polls and objections, their data, what a stranger's commands show, and the log."""
    pages = PublicPages(site.world.app.engine, site.url)
    short_ids = [*(f"P-{number}" for number in range(1, 9)), "O-1", "O-2"]
    addresses = ["/tea/record.json", *(f"/tea/{short_id}{end}" for short_id in short_ids for end in ("", ".json"))]
    outputs = {address: (await fetch_public_page(pages, address)).text for address in addresses}
    return outputs | await read_as_stranger(site.world, GROUPS["tea"], short_ids)


def check_nothing_private(markers: Markers, outputs: dict[str, str]) -> None:
    leaks = markers.list_found(outputs, "PRIVATE", "REPLACED")
    assert not leaks, "\n".join(["Visitors can read what is declared private, or was edited out:", *leaks])
    with_zone = [place for place, text in outputs.items() if _OWNERS_TIMEZONE.search(text)]
    assert not with_zone, f"Ben's time zone, or the end of his day, is on {with_zone}"


async def check_facts_are_declared(world: World) -> None:
    acts = world.app.engine.registry.audit.public_acts
    entries = await world.read_db(lambda tx: list(tx.exec(select(AuditEntry.kind, AuditEntry.body))))
    undeclared = {
        f"{name!r} of {kind}"
        for kind, body in entries
        if kind in acts
        for name in parse_facts(body).keys() - {*acts[kind].public_facts, *acts[kind].public_texts}
        if name not in WITHHELD_FACTS.get(kind, ())
    }
    assert not undeclared, (
        f"Declare the facts {', '.join(sorted(undeclared))}. Where the feature's audit_kinds has that kind, add the"
        " name to public_facts=, or to public_texts= if members can edit the wording. If visitors must not read it,"
        " pass it to log_event in member_facts= instead."
    )


async def check_publishing_again(site: Site, markers: Markers) -> None:
    """Make everything private, and publish again. Visitors then find only the texts that the review showed."""
    ana = site.world.get_actor("ana")
    reviews = {}
    for slug in ("tea", "policy"):
        await ana.send("/group settings public:no", f"#{slug}")
        review = await ana.send("/group settings public:yes", f"#{slug}", expect="any")
        if not review.ok:
            reviews[slug] = review.text
            await ana.click("Publish these too")
    shown = find_markers(reviews)
    await site.world.advance(days=14)
    found = find_markers(await read_as_visitor(site, GROUPS))
    assert found.keys() & shown.keys()
    # Whoever publishes a group knows that this shows its name and its stakeholder groups.
    names = re.compile(r'.*/group .*(name|stakeholders):"[^"]*$')
    lines = {marker: markers.declared[marker][1] for marker in found.keys() - shown.keys()}
    unshown = [f"{line} is on {found[marker][:3]}" for marker, line in lines.items() if not names.match(line)]
    assert not unshown, "\n".join(["List these texts with hooks.lasting_texts_hook, or keep them private:", *unshown])


@pytest.mark.timeout(900)  # It makes some 2,000 requests.
async def test_visitors_read_only_what_is_declared_public(webhook_site: Site, receiver: WebhookReceiver) -> None:
    world, markers, lines = webhook_site.world, Markers(), read_script()
    (long_wait,) = (index for index, line in enumerate(lines) if getattr(line, "duration", None) == timedelta(days=10))
    await play(world, markers, lines[:long_wait], receiver.port)
    earlier = await read_open_polls(webhook_site)
    check_nothing_private(markers, earlier)

    await play(world, markers, lines[long_wait:], receiver.port)
    outputs = await read_as_visitor(webhook_site, GROUPS)
    payloads = receiver.take_payloads()
    assert payloads
    check_nothing_private(markers, outputs | {"the webhook": str(payloads)})
    seen = find_markers(earlier) | find_markers(outputs)
    unseen = [line for marker, (kind, line) in markers.declared.items() if kind == "PUBLIC" and marker not in seen]
    assert not unseen, "\n".join(["Visitors find these nowhere, so declare them PRIVATE:", *unseen])
    # With a poll's key, its earlier wording could be guessed from its public digest.
    keys = await world.read_db(lambda tx: list(tx.exec(select(Poll.key))))
    assert not [place for place, text in outputs.items() if any(key in text for key in keys)]
    await check_facts_are_declared(world)
    compare_with_older_log(*(parse_audit_file(each["/tea/record.json"]) for each in (outputs, earlier)))

    await check_publishing_again(webhook_site, markers)
