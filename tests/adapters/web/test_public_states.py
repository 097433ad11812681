"""Each sort of item in each of its states, before and after publishing. `test_public_content` covers its fields."""

import re
from dataclasses import dataclass
from enum import Enum

import pytest
from sqlmodel import select

from adapters.web.services.pages import PublicPages
from bot.domain.audit_export import compare_with_older_log, parse_audit_file
from storage.action_items.tables import ActionItem, ActionItemStatus
from storage.decisions.decisions import Decision, DecisionStatus
from storage.objections.objections import Objection, ObjectionStatus
from storage.optional.liaisons import LiaisonRequest, LiaisonSide, LiaisonStatus
from storage.optional.meetings.meetings import Meeting, MeetingStatus
from storage.polls.polls import Poll
from storage.polls.states import PollCategory, PollStatus
from storage.reminders import Reminder
from storage.rotation.rotations import Rotation
from storage.session import UnitOfWork
from tests.support.harness import World
from tests.support.scenarios.groups import publish_group
from tests.support.web.site import Site, fetch_public_page
from tests.support.web.visitor_crawl import read_as_visitor


class Seen(Enum):
    """When visitors read an item's words."""

    NEVER = "never"
    IF_NEW = "if it was made after the group became public"
    IF_NOT_ENDED_IN_PRIVATE = "unless it got into this state in private"
    ALWAYS = "even if it was made in private, because the review before publishing lists it"


class Made(Enum):
    """When an item is made and brought into its state."""

    BEFORE = "before"
    ACROSS = "across"
    """It is made in private, and gets into its state in public."""
    AFTER = "after"


@dataclass(frozen=True)
class Case:
    """An item's way into a state. WORD is its marker, and ID its id. Ana writes each line that names nobody."""

    name: str
    state: Enum | None
    """The stored state, or None if it has none or no longer exists."""
    seen: Seen
    lines: tuple[str, ...]

    def is_public(self, made: Made) -> bool:
        first = {Seen.NEVER: 3, Seen.IF_NEW: 2, Seen.IF_NOT_ENDED_IN_PRIVATE: 1, Seen.ALWAYS: 0}[self.seen]
        return list(Made).index(made) >= first

    def is_possible(self, made: Made) -> bool:
        if made is Made.ACROSS:  # Publishing takes longer than Undo waits, and only what is public can be hidden.
            return len(self.lines) > 1 and not {UNDO, HIDE, WAIT, START} & {*self.lines}
        return made is Made.AFTER or HIDE not in self.lines


UNDO = "press Undo"
WAIT = "wait"
START = "start the meeting"
CANCEL = "/poll cancel ID confirmed:yes"
HIDE = "/poll redact ID reason:Personal"
POLL = '/poll open question:WORD text:WORD link:https://example.org/WORD options:"WORD | Tea" closes:"in 60 days"'
QUICK_POLL = f"{POLL} binding:no"
SCHEDULED = f'{POLL} opens:"in 40 days"'
DRAFT = f"{POLL} draft:yes"
PROPOSAL = '/call question:WORD text:WORD closes:"in 60 days"'
RECORD = "/decision record decision:WORD link:https://example.org/WORD on:today"
ACTION = "/action add text:WORD"
MEETING = '/meeting schedule about:WORD when:"in 50 days 12:00"'
SOON = '/meeting schedule about:WORD when:"in 1 hour"'
ROTATION = '/rotation create role:WORD every:"every 4 weeks" pool:"@ana, @ben"'
OBJECTION = ('/call question:"Agreed, NUMBER?" closes:"in 60 days"', "ben /objection raise POLL text:WORD")
COMMENT = (OBJECTION[0], f"{OBJECTION[1]} kind:comment")
DECISION = (
    '/call question:WORD closes:"in 10 days"',
    "ben /objection raise POLL text:WORD",
    WAIT,
    "cleo /decision determine POLL designation:consensus rationale:WORD",
)
CHALLENGED = (*DECISION, "ben /decision challenge ID reason:WORD")
ANSWERED = (*CHALLENGED, "cleo /decision respond ID text:WORD")
APPEALED = (*ANSWERED, "ben /decision appeal ID reason:WORD", "eve /appeal support ID", "/appeal support ID")
REMINDER = '/reminder add text:WORD when:"in 30 days" to:group'
REQUEST = '/liaison send who:Cups text:WORD due:"in 40 days"'
RESPONSE = (REQUEST, "dov /liaison respond ID text:Done")
OFFER = '/liaison send who:anybody text:WORD due:"in 10 days"'


def list_endings(*lines: str, cancel: str = CANCEL) -> list[Case]:
    """List the ways in which any sort of poll ends without a result."""
    return [
        Case("cancelled", PollStatus.CANCELLED, Seen.IF_NEW, (*lines, cancel)),
        Case("undone", PollStatus.CANCELLED, Seen.NEVER, (lines[0], UNDO)),
        Case("hidden", PollStatus.CANCELLED, Seen.NEVER, (*lines, cancel, HIDE)),
    ]


SORTS = {
    "poll": (
        Poll,
        [
            Case("open", PollStatus.OPEN, Seen.IF_NEW, (POLL,)),
            Case("closed", PollStatus.CLOSED, Seen.IF_NEW, (QUICK_POLL, "/poll close ID confirmed:yes")),
            *list_endings(QUICK_POLL, "ben /poll vote ID 1"),
        ],
    ),
    "scheduled poll": (
        Poll,
        [Case("scheduled", PollStatus.SCHEDULED, Seen.ALWAYS, (SCHEDULED,)), *list_endings(SCHEDULED)],
    ),
    "draft": (
        Poll,
        [
            Case("draft", PollStatus.SCHEDULED, Seen.IF_NEW, (DRAFT,)),
            Case("started", PollStatus.OPEN, Seen.IF_NEW, (DRAFT, "/poll start ID")),
            *list_endings(DRAFT),
        ],
    ),
    "proposal": (Poll, list_endings(PROPOSAL, "ben /objection raise ID text:Hasty")),
    "record": (
        Poll,
        [
            Case("final", PollStatus.CLOSED, Seen.IF_NEW, (f'{RECORD} present:"@ana, @ben, @cleo"', WAIT)),
            Case("open", PollStatus.OPEN, Seen.IF_NEW, (RECORD,)),
            *list_endings(RECORD),
        ],
    ),
    "question": (Poll, list_endings('/poll ask question:WORD closes:"in 60 days"')),
    "check-in": (
        Poll,
        list_endings(
            '/poll open question:WORD every:"every 8 weeks on friday" binding:no', cancel=f"{CANCEL} series:yes"
        ),
    ),
    "comment period": (Poll, list_endings(f"{PROPOSAL} asks:comments", "zoe /objection raise ID text:Hasty")[1:]),
    "election": (
        Poll,
        list_endings('/election open question:WORD role:facilitator until:"in 300 days" closes:"in 16 days"')[::2],
    ),
    "action item": (
        ActionItem,
        [
            Case("open", ActionItemStatus.OPEN, Seen.IF_NEW, (ACTION,)),
            Case("done", ActionItemStatus.DONE, Seen.IF_NEW, (ACTION, "/action done ID")),
            Case("cancelled", ActionItemStatus.CANCELLED, Seen.IF_NEW, (ACTION, "/action cancel ID confirmed:yes")),
            Case("undone", None, Seen.NEVER, (ACTION, UNDO)),
        ],
    ),
    "meeting": (
        Meeting,
        [
            Case("planned", MeetingStatus.PLANNED, Seen.IF_NEW, (MEETING,)),
            Case("cancelled", MeetingStatus.CANCELLED, Seen.IF_NEW, (MEETING, "/meeting cancel ID confirmed:yes")),
            Case("undone", None, Seen.NEVER, (MEETING, UNDO)),
            Case(
                "ended",
                MeetingStatus.ENDED,
                Seen.IF_NEW,
                (SOON, START, WAIT),
            ),
            Case(
                "running",
                MeetingStatus.RUNNING,
                Seen.IF_NEW,
                (SOON, START),
            ),
        ],
    ),
    "rotation": (
        Rotation,
        [
            Case("running", None, Seen.ALWAYS, (ROTATION,)),
            Case("ended", None, Seen.IF_NOT_ENDED_IN_PRIVATE, (ROTATION, "/rotation end ID confirmed:yes")),
            Case("undone", None, Seen.NEVER, (ROTATION, UNDO)),
        ],
    ),
    "objection": (
        Objection,
        [
            Case("open", ObjectionStatus.OPEN, Seen.IF_NEW, OBJECTION),
            Case(
                "answered",
                ObjectionStatus.ANSWERED,
                Seen.IF_NEW,
                (*OBJECTION, "/objection respond ID text:No resolution:unchanged"),
            ),
            Case(
                "resolved",
                ObjectionStatus.RESOLVED,
                Seen.IF_NEW,
                (*OBJECTION, "/objection respond ID text:Yes resolution:changes", "ben /objection resolve ID"),
            ),
            Case(
                "overruled",
                ObjectionStatus.OVERRULED,
                Seen.IF_NEW,
                (*OBJECTION, "cleo /objection overrule ID text:Heard confirmed:yes"),
            ),
            Case("withdrawn", ObjectionStatus.WITHDRAWN, Seen.IF_NEW, (*OBJECTION, "ben /objection withdraw ID")),
            Case("comment", ObjectionStatus.POSTED, Seen.IF_NEW, COMMENT),
            Case("hidden", ObjectionStatus.HIDDEN, Seen.NEVER, (*COMMENT, "/comment hide ID text:Rude confirmed:yes")),
        ],
    ),
    "decision": (
        Decision,
        [
            Case("in force", DecisionStatus.IN_FORCE, Seen.IF_NEW, DECISION),
            Case("challenged", DecisionStatus.CHALLENGED, Seen.IF_NEW, CHALLENGED),
            Case("answered", DecisionStatus.ANSWERED, Seen.IF_NEW, ANSWERED),
            Case("appealed", DecisionStatus.APPEALED, Seen.IF_NEW, APPEALED),
            Case(
                "set aside",
                DecisionStatus.SET_ASIDE,
                Seen.IF_NEW,
                (*APPEALED, "dov /appeal decide ID disposition:set-aside text:WORD"),
            ),
            Case(
                "superseded",
                DecisionStatus.SUPERSEDED,
                Seen.IF_NEW,
                (*DECISION, '/agreed "Later, NUMBER" present:all', WAIT, "/decision supersede ID by:NEXT"),
            ),
        ],
    ),
    "reminder": (
        Reminder,
        [
            Case("waiting", None, Seen.NEVER, (REMINDER,)),
            Case("cancelled", None, Seen.NEVER, (REMINDER, "/reminder cancel ID confirmed:yes")),
        ],
    ),
    "request": (
        LiaisonSide,
        [
            Case("waiting", LiaisonStatus.WAITING, Seen.IF_NEW, (REQUEST,)),
            Case("in progress", LiaisonStatus.IN_PROGRESS, Seen.IF_NEW, (OFFER, "dov /liaison claim ID")),
            Case("answered", LiaisonStatus.ANSWERED, Seen.IF_NEW, RESPONSE),
            Case("disputed", LiaisonStatus.DISPUTED, Seen.IF_NEW, (*RESPONSE, "/liaison dispute ID reason:No")),
            Case("done", LiaisonStatus.DONE, Seen.IF_NEW, (*RESPONSE, "/liaison accept ID")),
            Case("declined", LiaisonStatus.DECLINED, Seen.IF_NEW, (REQUEST, "dov /liaison decline ID confirmed:yes")),
            Case("withdrawn", LiaisonStatus.WITHDRAWN, Seen.IF_NEW, (OFFER, "/liaison withdraw ID confirmed:yes")),
            Case("lapsed", LiaisonStatus.LAPSED, Seen.IF_NEW, (OFFER, WAIT)),
            Case("offered", LiaisonStatus.OFFERED, Seen.IF_NEW, (OFFER,)),
        ],
    ),
}
SORTS_BY_CATEGORY = {
    PollCategory.VOTE: "poll",
    PollCategory.CHECK_IN: "check-in",
    PollCategory.QUESTION: "question",
    PollCategory.RECORD: "record",
    PollCategory.COMMENT_PERIOD: "comment period",
    PollCategory.NOMINATIONS: "election",
}
PREFIXES = {
    Poll: "P",
    ActionItem: "A",
    Meeting: "M",
    Rotation: "R",
    Objection: "O",
    Decision: "D",
    Reminder: "N",
    LiaisonSide: "Q",
}
PREFIXES_WITHOUT_CASES = {"T": "A turn has its rotation's words."}
NEEDS_PUBLIC_GROUP = ("comment period",)


def test_every_sort_and_state_is_declared_public_or_private(world: World) -> None:
    prefixes = {lookup.short_id_prefix for lookup in world.app.engine.registry.entities.values()} - {""}
    assert prefixes == {*PREFIXES.values(), *PREFIXES_WITHOUT_CASES}
    assert SORTS_BY_CATEGORY.keys() == set(PollCategory)
    assert SORTS.keys() >= set(SORTS_BY_CATEGORY.values())
    for model in PREFIXES.keys() - {Rotation, Reminder}:
        declared = {case.state for sort, cases in SORTS.values() if sort is model for case in cases} - {None}
        stored = LiaisonRequest if model is LiaisonSide else model
        assert declared == set(stored.model_fields["state"].annotation), f"Add a case for each state of {model}."


@dataclass
class Item:
    """One case at one time."""

    model: type
    case: Case
    made: Made
    marker: str
    number: int = 0
    poll_number: int = 0

    async def play(self, world: World, lines: tuple[str, ...]) -> None:
        for line in lines:
            before = await self._list_numbers(world, self.model)
            await self._send(world, line)
            self.number = self.number or min({*await self._list_numbers(world, self.model)} - {*before}, default=0)
            self.poll_number = self.poll_number or max(await self._list_numbers(world, Poll), default=0)

    async def check_state(self, world: World) -> None:
        if self.case.state is not None:
            query = select(self.model).where(self.model.group_id == 1, self.model.number == self.number)

            def read_state(tx: UnitOfWork) -> Enum:
                row = tx.exec(query).unique().one()
                return (row.request if self.model is LiaisonSide else row).state

            assert await world.read_db(read_state) is self.case.state, self.case.name

    async def _list_numbers(self, world: World, model: type) -> list[int]:
        return await world.read_db(lambda tx: list(tx.exec(select(model.number))))

    async def _send(self, world: World, line: str) -> None:
        short_id = f"{PREFIXES[self.model]}-{self.number}"
        if line == WAIT:
            await world.advance(days=15)
        elif line == UNDO:
            await world.get_actor("ana").click("Undo")
        elif line == START:
            await world.advance(hours=1)
            await world.get_actor("ana").send(f"/minutes add {short_id} text:Opened")
        else:
            name, _, command = line.partition("/")
            values = {"WORD": self.marker, "ID": short_id, "POLL": f"P-{self.poll_number}", "NUMBER": self.marker[2:]}
            values["NEXT"] = f"{PREFIXES[self.model]}-{self.number + 1}"
            command = re.sub("|".join(values), lambda match: values[match[0]], command)
            channel = "#cups" if name == "dov " and self.model is LiaisonSide else "#main"
            await world.get_actor(name.strip() or "ana").send(f"/{command}", channel)


async def check_visitors_read(site: Site, items: list[Item]) -> str:
    """Check that visitors find exactly the public ones among some items, and return the audit log's download."""
    outputs = await read_as_visitor(site, {"tea": 1})
    problems = []
    for item in items:
        places = [place for place, text in outputs.items() if item.marker in text.lower()]
        if bool(places) != item.case.is_public(item.made):
            problems.append(f"{item.case.name}, made {item.made.value} publishing, is on {places[:5] or 'no page'}")
    assert not problems, "\n".join(problems)
    return outputs["/tea/record.json"]


@pytest.mark.parametrize("sort", SORTS)
async def test_visitors_read_an_item_only_in_its_public_states(site: Site, sort: str) -> None:
    world, (model, cases) = site.world, SORTS[sort]
    ana = world.get_actor("ana")
    rules = "rules:gnso-working-group" if model in (Objection, Decision) else ""  # They let the chair rule.
    await ana.send(f"/group create Tea zone:Accra stakeholders:none {rules}")
    await ana.send("/member import @ben | @cleo")
    await ana.send("/member role @cleo facilitator")
    if model is Decision:
        await ana.send("/member import @dov, facilitator | @eve")
    elif model is LiaisonSide:
        await ana.send("/member import @dov")
        await world.get_actor("dov").send("/group create Cups zone:Accra stakeholders:none", "#cups")
        await world.get_actor("dov").send("/subgroup apply Tea", "#cups")
        await ana.send("/subgroup approve Cups")
    times = [Made.AFTER] if sort in NEEDS_PUBLIC_GROUP else list(Made)
    pairs = [(case, made) for made in times for case in cases if case.is_possible(made)]
    items = [Item(model, case, made, f"zq{number}z") for number, (case, made) in enumerate(pairs)]
    earlier = [item for item in items if item.made is not Made.AFTER]

    for item in earlier:
        await item.play(world, item.case.lines if item.made is Made.BEFORE else item.case.lines[:1])
    await ana.send("/group settings address:tea")
    await publish_group(ana)
    for item in earlier:
        if item.made is Made.ACROSS:
            await item.play(world, item.case.lines[1:])
            await item.check_state(world)
    if sort in ("record", "meeting"):  # The earlier items would have left their states by the last visit.
        await check_visitors_read(site, earlier)
    older_log = (await fetch_public_page(PublicPages(world.app.engine, site.url), "/tea/record.json")).text

    for item in items[len(earlier) :]:
        await item.play(world, item.case.lines)
        await item.check_state(world)
    await world.advance(minutes=5)
    log = await check_visitors_read(site, items)
    compare_with_older_log(parse_audit_file(log), parse_audit_file(older_log))
