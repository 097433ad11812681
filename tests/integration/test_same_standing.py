"""Every view of an item states the same standing, and the inbox, the Overview and the digest name the same duties.

The states come from the standings' own types, the chat's views from the registry, and the pages from their list.
"""

import re
from collections.abc import Iterable

import pytest

from adapters.console.users import make_console_account
from adapters.web.pages import GROUP, list_pages
from bot.addresses import ChannelRef
from bot.contracts.interactions import Reply, Request, RequestSource, UserLocale
from bot.engine.queries import run_queries
from bot.framework.signature import get_signature
from bot.rendering.formatter import format_plain_text
from commands.action_items.views import standing as task_words
from commands.polls.domain.details import RecordState
from commands.polls.selectors.standing import get_standing
from commands.polls.views.standing import describe_standing
from commands.rotation.domain.standing import TurnStanding
from commands.rotation.views.standing import STANDING_LABELS
from storage.decisions.decisions import DecisionStatus
from storage.polls import polls
from tests.support.harness import World, format_response
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site

pytestmark = [pytest.mark.all_modules, pytest.mark.sqlite]

START = """
ana: group create Tea zone:UTC rules:balanced
ana: member import @ana, government | @ben, private sector | @cleo, civil society | @dan, technical community
"""
CALL = 'ana: meet "in 1 hour" about:Call\n+3\nana: minutes write M-1 decisions:"Buy a buoy" confirmed:yes who:'
DISPUTE = '\nben: object P-1 "We only talked." confirmed:yes'
RECORD_HISTORIES = {
    RecordState.AGREED: CALL + '"ana, ben, cleo, dan"',
    RecordState.DISPUTED: CALL + '"ana, ben, cleo, dan"' + DISPUTE,
    RecordState.SHORT_OF_QUORUM: CALL + '"ana, ben"\nben: poll absent P-1',
    RecordState.LAST_CALL: CALL + '"ana, ben, cleo"\n+96',
    RecordState.ENDED: CALL + '"ana, ben, cleo, dan"' + DISPUTE + "\n+120",
}
ROTATION = """
ana: rotation create scribe "every monday" starts:"7 december" pool:"@ben, @cleo, @dan" balanced:no
ben: rotation accept T-1
"""
TURN_HISTORIES = {
    TurnStanding.SETTLED: ROTATION,
    TurnStanding.NEEDS_COVER: ROTATION + 'ben: away since:"7 december" until:"13 december"\n+1',
    TurnStanding.SWAP_REQUESTED: ROTATION + "ben: rotation swap T-1 @cleo",
}
DUTIES = """
ana: action "Send the bulletin" @ana due:"every wednesday"
ana: action "Draft the budget" @ben thursday
ben: action "Print the poster" @dan thursday
ana: rotation create scribe "every monday" pool:"@ben, @cleo, @dan"
ana: poll "Lunch?" options:"Pizza | Soup" closes:"in 12 days"
ana: poll "A new pot?" method:consent closes:"in 4 days"
cleo: object P-2 "It costs too much." confirmed:yes
ana: poll "Publish it?" binding:yes closes:"in 9 days"
"""


async def play(world: World, history: str) -> None:
    """Run lines of the form "name: command". "+3" lets three hours pass."""
    for line in filter(None, (START + history).splitlines()):
        if line.startswith("+"):
            await world.advance(hours=int(line))
        else:
            name, _, command = line.partition(": ")
            await world.get_actor(name).send(f"/{command}")


async def read_model(world: World, name: str, path: str, **arguments: str):
    account, channel = make_console_account(name), ChannelRef.for_page("~1")
    request = Request("", account, channel, RequestSource.PAGE, arguments=arguments)
    return (await run_queries(world.app.engine, request, [path]))[1][path]


async def read_views(site: Site, lines: Iterable[str], paths: Iterable[str]) -> dict[str, str]:
    """Return what Ana reads in each command and on each page that needs no argument, and in some further ones."""
    world = site.world
    commands = (handler.command for handler in world.app.engine.registry.commands.values())
    plain = [
        command.path
        for command in commands
        if command.read_only and command.permission.is_requestable_by_users
        if not any(param.required for param in get_signature(command).params)
    ]
    views = {}
    for line in (*plain, *lines):
        response = await world.dispatch(world.get_actor("ana").make_request(f"/{line}"))
        if isinstance(response, Reply):
            views[line] = format_response(response)
    client = await sign_in_as(site, "ana")
    pages = [page.path.removeprefix(GROUP) for page in list_pages() if page.path.startswith(GROUP)]
    for path in (*(path for path in pages if "{" not in path), *paths):
        views[f"page {path}"] = " ".join((await client.get(f"/~1{path}", expect="any")).dom.list_texts("main"))
    return {name: " ".join(text.split()) for name, text in views.items()}


def to_words(text) -> str:
    return format_plain_text(text, UserLocale("en"))


@pytest.mark.slow
@pytest.mark.parametrize("state", RecordState)
async def test_every_view_of_a_record_states_its_standing(site: Site, state: RecordState) -> None:
    world = site.world
    await play(world, RECORD_HISTORIES[state] + "\n+1")

    def read(tx):
        record = polls.find_by_number(tx, 1, 1)
        standing, for_public = (get_standing(tx, record, world.now, public=public) for public in (False, True))
        return standing, for_public, describe_standing(standing)

    standing, for_public, words = await world.read_db(read)
    condition = to_words(words.condition).removesuffix(".") if words.condition else ""
    views = await read_views(
        site, ("poll show P-1", "minutes show M-1", "search buoy"), ("/P-1", "/M-1", "/search?q=buoy")
    )
    cards = (message.text for message in world.simulation.recorder.messages.values() if message.content.is_card)
    views["card"] = " ".join(" ".join(text for text in cards if "Buy a buoy" in text).split())

    assert (standing.state, for_public.state, for_public.projection) == (state, state, None)
    (listed,) = (await read_model(world, "ana", "polls")).items
    assert listed.agreement.standing is state
    assert (await read_model(world, "ana", "polls/{poll}", poll="P-1")).agreement == listed.agreement
    showing = {name: text for name, text in views.items() if "Buy a buoy" in text}
    expected = {"card", "poll list", "poll show P-1", "digest show", "minutes show M-1", "search buoy"}
    assert expected | {"page /polls", "page /P-1", "page /M-1", "page /search?q=buoy"} <= showing.keys()
    if state is not RecordState.AGREED:
        assert [name for name, text in showing.items() if re.search(r"\bAgreed\b", text)] == []
    if state is not RecordState.ENDED:
        # A view that words a record at all gives one of its two statements.
        worded = {
            name: text for name, text in showing.items() if re.search("as recorded by ana|by ana as agreed", text)
        }
        assert expected - {"digest show"} <= worded.keys()  # There, a request to answer a dispute takes its row.
        assert [name for name, text in worded.items() if condition not in text] == []
        is_last_call = state is RecordState.LAST_CALL
        assert [name for name, text in worded.items() if ("Last call" in text) != is_last_call] == []


@pytest.mark.parametrize("standing", TurnStanding)
async def test_every_view_of_a_turn_states_its_standing(site: Site, standing: TurnStanding) -> None:
    await play(site.world, TURN_HISTORIES[standing])
    views = await read_views(site, ("rotation show T-1",), ("/R-1", "/T-1"))

    assert (await read_model(site.world, "ana", "turns/{turn}", turn="T-1")).standing is standing
    assert (await read_model(site.world, "ana", "rotations/current")).items[0].standing is standing
    expected = {"rotation show", "rotation show T-1", "digest show", "group show"}
    expected |= {"page ", "page /rotation", "page /R-1", "page /T-1", "page /digest"}
    for other, label in STANDING_LABELS.items():
        stating = {name for name, text in views.items() if to_words(label) in text}
        assert expected <= stating if other is standing else not stating


async def test_every_view_of_a_task_says_that_its_decision_is_superseded(site: Site) -> None:
    history = """
ana: agreed "Buy a buoy" present:all
ana: agreed "Buy a raft" present:all
+168
ana: action "Order the float" @ana tomorrow decision:D-1
ana: decision supersede D-1 by:D-2
"""
    await play(site.world, history)
    views = await read_views(site, ("action show A-1", "search float"), ("/A-1", "/search?q=float"))

    note = to_words(task_words.format_standing(DecisionStatus.SUPERSEDED))
    stating = {name for name, text in views.items() if note in text}
    assert {"action list", "action show A-1", "search float", "inbox", "digest show"} <= stating
    assert {"page ", "page /actions", "page /A-1", "page /search?q=float", "page /digest"} <= stating


@pytest.mark.slow
async def test_inbox_overview_and_digest_name_the_same_duties(site: Site) -> None:
    world = site.world
    await play(world, DUTIES)
    clients = {name: await sign_in_as(site, name) for name in ("ana", "ben", "cleo", "dan")}
    waiting = {}
    asked = set()

    for hours in (1, 72, 168):
        await world.advance(hours=hours)
        for name, client in clients.items():
            requests = (await read_model(world, name, "inbox")).requests
            digest = await read_model(world, name, "digest")
            duties = [item.subject_id for item in requests]
            assert [entry.subject_id for entry in digest.needs_you.entries] == duties, (name, hours)
            assert digest.needs_you.total == len(duties)
            cards = [card for card in (await client.get("/~1")).dom.select("section.card") if card.select("h2")]
            rows = [row for card in cards if card.list_texts("h2") == ["Needs you"] for row in card.select("li")]
            assert len(rows) == len(requests), (name, hours)
            assert all(item.title in row.text for item, row in zip(requests, rows, strict=True))
            waiting[name] = {entry.title: [each.command for each in entry.actions] for entry in digest.waiting.entries}
            assert waiting[name].keys().isdisjoint(item.title for item in requests), "a series is one topic"
            asked |= {(name, item.title, item.lead) for item in requests}

    assert ("ana", "A new pot?", "Choose what happens next") in asked
    assert waiting["ana"]["Draft the budget"] == waiting["ben"]["Print the poster"] == ["action remind"]
    assert waiting["cleo"]["Print the poster"] == []
