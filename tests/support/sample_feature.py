"""A small feature of its own, for tests of what every feature stands on: a group that drinks tea.

It has no tables: cups are counted by short number (storage.db.short_ids), what happens is on the record.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Annotated, Any

import sqlalchemy as sa

from bot.addresses import ChannelRef
from bot.blocks import Block, Button, ButtonRow, Paragraph
from bot.engine.dispatcher import Engine
from bot.errors import CommandError, not_found
from bot.framework.buttons import make_inverse_buttons
from bot.framework.commands import (
    BoolParam,
    ChoiceParam,
    Command,
    CustomParam,
    DateTimeParam,
    EntityParam,
    IntParam,
    ListParam,
    LongTextParam,
    MisfirePolicy,
    Permission,
    PersonParam,
    PersonRef,
    Scope,
    TextParam,
)
from bot.framework.feature import (
    CommandContext,
    Feature,
    Handler,
    Lookup,
    MessageContext,
    MessageType,
    Registry,
    SuggestionFilter,
    UncertainDeliveryPolicy,
)
from bot.frozen import frozen
from bot.i18n import Code, Text, verbatim
from bot.jobs.outbox_dispatcher import OutboxDispatcher
from bot.jobs.scheduler import Scheduler
from bot.models.interactions import FieldType, Form, MessageContent, Reply, Suggestion, UserGroup, UserLocale
from bot.models.members import Role
from bot.ports import Clock, Gateway
from bot.system import generate_key
from storage import audit
from storage.db.database import Database
from storage.db.short_ids import NUMBER, next_number
from storage.db.store import Store
from storage.engine import outbox
from storage.engine.job_queue import StoredJobs
from storage.groups import groups
from storage.members import memberships, people
from storage.session import UnitOfWork

TCall = CommandContext[UnitOfWork]
CUP = "C"
LATE = timedelta(minutes=10)
"""A kettle that whistled longer ago is not announced any more."""


class Sort(StrEnum):
    GREEN = "green"
    BLACK = "black"
    EARL_GREY = "earl_grey"


@frozen
class Cup:
    group_id: int
    number: int

    @property
    def key(self) -> str:
        return f"cup{self.group_id}x{self.number}"


def _say(text: Text, *buttons: Button) -> Reply:
    blocks: list[Block] = [Paragraph(text)]
    if buttons:
        blocks.append(ButtonRow(buttons))
    return Reply(tuple(blocks))


# Groups and seats


class House(Command):
    path = "tea house"
    about = Text("Found a tea house in this channel")
    right = Permission.ANYONE
    scope = Scope.NONE
    name: Annotated[str, TextParam(about=Text("its name"), bare=True)]


def found_house(call: TCall, command: House) -> Reply:
    tx, at = call.tx, call.at
    me = tx.person_of(call.account, call.request.known.name, at)
    group = groups.create(tx, call.key(), command.name, "UTC", "en", at)
    groups.add_channel(tx, group, str(call.request.where.home), at)
    memberships.add_membership(tx, group, me, 1, call.request.known.name, Role.COORDINATOR, at)
    audit.append_entry(tx, group, "tea.founded", at, by=1)
    return _say(Text("{name} is open.", name=command.name))


class Sit(Command):
    path = "tea sit"
    about = Text("Take a seat of any role")
    right = Permission.ANYONE
    role: Annotated[Role, ChoiceParam(about=Text("which"), of=Role)]
    pending: Annotated[bool, BoolParam(about=Text("whether it waits to be confirmed"))] = False


def sit(call: TCall, command: Sit) -> Reply:
    me = call.tx.person_of(call.account, call.request.known.name, call.at)
    number = memberships.next_number(call.tx, call.group.id)
    memberships.add_membership(
        call.tx,
        call.group.id,
        me,
        number,
        call.request.known.name,
        command.role,
        call.at,
        pending=command.pending,
    )
    audit.append_entry(call.tx, call.group.id, "tea.seated", call.at, by=number, facts={"role": command.role})
    return _say(Text("Welcome."))


# One command for each right


class Hello(Command):
    path = "tea hello"
    about = Text("Say hello")
    right = Permission.ANYONE
    reads = True


class Watch(Command):
    path = "tea watch"
    about = Text("Watch")
    right = Permission.SEATED


class Sip(Command):
    path = "tea sip"
    about = Text("Sip")


class Pour(Command):
    path = "tea pour"
    about = Text("Pour")
    right = Permission.FACILITATOR


class Shut(Command):
    path = "tea shut"
    about = Text("Shut the house")
    right = Permission.COORDINATOR


def done(call: TCall, command: Command) -> Reply:
    """Does nothing, but on the record."""
    if not type(command).reads:
        seat = call.seat_or_none
        audit.append_entry(
            call.tx,
            call.group.id,
            type(command).path.replace(" ", "."),
            call.at,
            by=seat.number if seat else None,
        )
    return _say(Text("Done: {path}", path=Code(type(command).path)))


# Cups


class Draw(Command):
    path = "tea cup"
    short = "mug"
    also = ("tea fetch", "fetch one")
    about = Text("Take a cup: the next number")
    note: Annotated[str, TextParam(about=Text("something to remember"))] = ""
    reason: Annotated[str, LongTextParam(about=Text("why, personally"))] = ""


def draw_cup(call: TCall, command: Draw) -> Reply:
    number = next_number(call.tx, call.group.id, CUP)
    cup = Cup(call.group.id, number)
    personal = {"reason": (call.key(), command.reason)} if command.reason else None
    audit.append_entry(
        call.tx,
        call.group.id,
        "tea.cup",
        call.at,
        by=call.seat.number,
        subject=f"C-{number}",
        facts={"note": command.note},
        personal=personal,
    )
    for home in groups.list_channel_addresses(call.tx, call.group.id):
        outbox.enqueue_card(call.tx, "tea shelf", str(call.group.id), home, call.at)
    outbox.refresh_cards(call.tx, "tea shelf", str(call.group.id))
    # A button on a message that anybody may see: the group by its id, the cup by its key.
    button = Button(Text("Drink"), "tea drink", (("group", str(call.group.id)), ("cup", cup.key)))
    return _say(Text("Here is {cup}.", cup=Code(f"C-{number}")), button)


_CUPS = sa.select(NUMBER.c.last).where(
    NUMBER.c.group_id == sa.bindparam("group", type_=sa.Integer), NUMBER.c.kind == CUP
)


def cups(tx: UnitOfWork, group_id: int) -> int:
    """How many cups there are."""
    return tx.scalars(_CUPS, {"group": group_id}).first() or 0


def find_cup(call: TCall, typed: str, by_key: bool) -> Cup:
    if by_key:
        group, _, number = typed.removeprefix("cup").partition("x")
        cup = Cup(int(group), int(number)) if group.isdecimal() and number.isdecimal() else None
        if cup is not None and call.group_or_none is None:
            people.lock_group(call.tx, cup.group_id)
        elif cup is not None and cup.group_id != call.group.id:
            cup = None
    else:
        digits = typed.casefold().removeprefix("c-")
        cup = Cup(call.group.id, int(digits)) if digits.isdecimal() and len(digits) < 9 else None
    if cup is None or not 0 < cup.number <= cups(call.tx, cup.group_id):
        raise not_found(Text("There is no cup {typed} here.", typed=typed))
    return cup


def suggest_cups(call: TCall, typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    numbers = range(1, cups(call.tx, call.group.id) + 1)
    return [
        Suggestion(f"C-{number}", Text("cup {number}", number=number))
        for number in numbers
        if suits(Cup(call.group.id, number))
    ]


class Drink(Command):
    path = "tea drink"
    about = Text("Drink a cup")
    form = ("reason",)
    cup: Annotated[Cup, EntityParam("cup", about=Text("which"))]
    reason: Annotated[str, LongTextParam(about=Text("why"))] = ""


def drink(call: TCall, command: Drink) -> Reply:
    audit.append_entry(
        call.tx, call.group.id, "tea.drunk", call.at, by=call.seat.number, subject=f"C-{command.cup.number}"
    )
    return _say(Text("Drunk: {cup}", cup=Code(f"C-{command.cup.number}")))


class Recommend(Command):
    path = "tea recommend"
    about = Text("Recommend a cup to somebody: both have to be typed")
    cup: Annotated[Cup, EntityParam("cup", about=Text("which"))]
    words: Annotated[str, LongTextParam(about=Text("what you say about it"))]
    secret: Annotated[
        str, TextParam(about=Text("what nobody may read before it is accepted"), keep=False)
    ] = ""


def recommend(call: TCall, command: Recommend) -> Reply:
    audit.append_entry(call.tx, call.group.id, "tea.recommended", call.at, by=call.seat.number)
    return _say(Text("C-{number}: {words}", number=command.cup.number, words=command.words))


# What is asked before, and what can be taken back


class Break(Command):
    path = "tea break"
    about = Text("Break a cup")
    asks = Text("A broken cup stays broken.")
    submit = Text("Break it")
    cup: Annotated[Cup, EntityParam("cup", about=Text("which"))]
    reason: Annotated[str, LongTextParam(about=Text("why"))]


class Demolish(Command):
    path = "tea demolish"
    about = Text("Pull the house down")
    right = Permission.COORDINATOR
    asks = Text("Nothing will be left.")
    always_asks = True
    walls: Annotated[int, IntParam(about=Text("how many walls"), least=1, most=4)] = 4


class Warm(Command):
    path = "tea warm"
    about = Text("Warm a cup up")
    title = Text("Warm up")
    cup: Annotated[Cup, EntityParam("cup", about=Text("which"))]


class Cool(Command):
    path = "tea cool"
    about = Text("Let a cup go cold")
    asks = Text("Nobody likes cold tea.")
    cup: Annotated[Cup, EntityParam("cup", about=Text("which"))]


def change_cup(call: TCall, command: Break | Warm | Cool) -> Reply:
    path, cup = type(command).path, command.cup
    audit.append_entry(
        call.tx,
        call.group.id,
        path.replace(" ", "."),
        call.at,
        by=call.seat.number,
        subject=f"C-{cup.number}",
    )
    done = Text("C-{number}: {path}", number=cup.number, path=Code(path))
    if not isinstance(command, Warm):
        return _say(done)
    values = (("group", str(cup.group_id)), ("cup", cup.key))
    return _say(done, *make_inverse_buttons("tea cool", *values), Button(Text("Break"), "tea break", values))


# Every kind of parameter


def _even(typed: str) -> int:
    if int(typed) % 2:
        raise ValueError(typed)
    return int(typed)


class Brew(Command):
    path = "tea brew"
    about = Text("Brew, as you like it")
    form = ("sort",)
    example = '/tea brew 2 "Morning tea" sort:green'
    strength: Annotated[int, IntParam(about=Text("how strong"), least=1, most=5)]
    title_: Annotated[str, TextParam(about=Text("what it is called"), most=40)]
    sort: Annotated[Sort, ChoiceParam(about=Text("which sort"), of=Sort)] = Sort.BLACK
    milk: Annotated[bool, BoolParam(about=Text("with milk"))] = False
    sides: Annotated[tuple[str, ...], ListParam(about=Text("what goes with it"), most=3, each=10)] = ()
    until: Annotated[datetime | None, DateTimeParam(about=Text("until when"))] = None
    with_: Annotated[PersonRef | None, PersonParam(about=Text("with whom"))] = None
    spoons: Annotated[
        int, CustomParam(about=Text("of sugar"), read=_even, hint=Text("Write an even number."))
    ] = 0
    notes: Annotated[str, LongTextParam(about=Text("more"), most=60)] = ""


def brew(call: TCall, command: Brew) -> Reply:
    sides = ", ".join(command.sides)
    audit.append_entry(
        call.tx,
        call.group.id,
        "tea.brewed",
        call.at,
        by=call.seat.number,
        facts={"title": command.title_, "sort": command.sort, "sides": list(command.sides)},
    )
    return _say(
        Text(
            "{title} · {strength} · {sort} · {milk} · {sides} · {spoons} · {who} · {notes}",
            title=command.title_,
            strength=command.strength,
            sort=command.sort.value,
            milk=str(command.milk),
            sides=sides,
            spoons=command.spoons,
            who=command.with_.name if command.with_ else "nobody",
            notes=command.notes,
        )
    )


# Windows


class Weekday(StrEnum):
    MONDAY = "monday"
    TUESDAY = "tuesday"
    WEDNESDAY = "wednesday"
    THURSDAY = "thursday"


_options = Text("Options")


class Invite(Command):
    """Asks for texts, dates, people and ticks."""

    path = "tea invite"
    about = Text("Invite people to tea")
    title, submit = Text("New tea party"), Text("Invite")
    form = ("occasion", "guests", "starts", "letter", "sealed", "outdoors")
    starts: Annotated[datetime, DateTimeParam(about=Text("when it begins"), label=Text("When?"))]
    occasion: Annotated[
        str, TextParam(about=Text("what you celebrate"), label=Text("What do you celebrate?"))
    ]
    guests: Annotated[
        PersonRef | UserGroup | tuple[PersonRef, ...] | None,
        PersonParam(
            about=Text("who comes"), label=Text("Who comes?"), hint=Text("Empty: all."), several=True
        ),
    ] = None
    letter: Annotated[str, LongTextParam(about=Text("what you write"), label=Text("Letter"))] = ""
    sealed: Annotated[bool, BoolParam(about=Text("is it sealed?"), label=_options, tick=Text("Sealed"))] = (
        False
    )
    outdoors: Annotated[bool, BoolParam(about=Text("outdoors?"), label=_options, tick=Text("Outdoors"))] = (
        True
    )


def invite(call: TCall, command: Invite) -> Reply:
    who = command.guests
    guests = [each.name for each in (who if isinstance(who, tuple) else (who,)) if each is not None]
    return _told(command.occasion, guests, command.starts, command.letter, command.sealed, command.outdoors)


class Serve(Command):
    """Asks for choices."""

    path = "tea serve"
    about = Text("Serve tea to somebody")
    title = Text("Serve tea")
    who: Annotated[PersonRef, PersonParam(about=Text("whom"), label=Text("Whom?"))]
    cup: Annotated[Cup, EntityParam("cup", about=Text("which cup"), label=Text("Cup"))]
    sort: Annotated[
        Sort,
        ChoiceParam(
            about=Text("which sort"),
            label=Text("Sort"),
            of=Sort,
            labels=(
                (Sort.GREEN, Text("Green tea")),
                (Sort.BLACK, Text("Black tea")),
                (Sort.EARL_GREY, Text("Earl Grey")),
            ),
            notes=((Sort.GREEN, Text("Good in the morning.")),),
        ),
    ] = Sort.BLACK
    days: Annotated[
        tuple[Weekday, ...],
        ChoiceParam(about=Text("on which days"), label=Text("Days"), of=Weekday, several=True),
    ] = ()
    until: Annotated[
        datetime | None, DateTimeParam(about=Text("the last day"), label=Text("Until"), day=True)
    ] = None
    form = ("sort", "days", "until")


def serve(call: TCall, command: Serve) -> Reply:
    days = [day.value for day in command.days]
    return _told(command.who.name, command.cup.number, command.sort.value, days, command.until)


class Rank(Command):
    """Its window has a menu for each place."""

    path = "tea rank"
    about = Text("Put the sorts of tea in order")
    order: Annotated[tuple[Sort, ...], ChoiceParam(about=Text("the best first"), of=Sort, several=True)]


def rank(call: TCall, command: Rank) -> Reply:
    return _told([sort.value for sort in command.order])


def places(call: TCall, known: Mapping[str, Any], form: Form) -> Form:
    (menu,) = form.fields
    before = (*known.get("order", ()), "", "", "")
    fields = tuple(
        replace(
            menu, name=f"order {number}", label=label, input=FieldType.MENU, value=value, required=number == 1
        )
        for number, (label, value) in enumerate(zip(_PLACES, before, strict=False), 1)
    )
    return replace(form, title=Text("Rank teas"), question=Text("Which tea is best?"), fields=fields)


_PLACES = (Text("First choice"), Text("Second choice"), Text("Third choice"))


def _told(*values: object) -> Reply:
    return _say(verbatim(" · ".join(str(value) for value in values)))


# What goes wrong


class Spill(Command):
    path = "tea spill"
    about = Text("Break something")
    how: Annotated[str, TextParam(about=Text("fault, late-fault, refuse or late-refuse"))]


def spill(call: TCall, command: Spill) -> Reply:
    if command.how.startswith("late"):
        next_number(call.tx, call.group.id, CUP)
        audit.append_entry(call.tx, call.group.id, "tea.spilt", call.at, by=call.seat.number)
    if command.how.endswith("refuse"):
        raise CommandError(Text("Mind the carpet."))
    raise ZeroDivisionError("the handle came off")


# Time


class Boil(Command):
    path = "tea boil"
    about = Text("Put the kettle on for a cup")
    cup: Annotated[Cup, EntityParam("cup", about=Text("for which"))]
    whistles: Annotated[datetime, DateTimeParam(about=Text("when it whistles"))]
    kind: Annotated[str, TextParam(about=Text("tea whistle, tea rattle or tea burst"))] = "tea whistle"


def boil(call: TCall, command: Boil) -> Reply:
    outbox.schedule_job(call.tx, command.kind, command.cup.key, command.whistles)
    return _say(Text("The kettle is on."))


class _Kettle(Command):
    path = ""
    about = Text("The kettle")
    right = Permission.CLOCK
    scope = Scope.NONE
    cup: Annotated[Cup, EntityParam("cup", about=Text("for which"))]


class Whistle(_Kettle):
    """Right whenever it is heard."""

    path = "tea whistle"


class Rattle(_Kettle):
    """Worse than silence when it comes late."""

    path = "tea rattle"
    late = MisfirePolicy(skip_after=LATE)


class Burst(_Kettle):
    """Always fails."""

    path = "tea burst"


def whistle(call: TCall, command: _Kettle) -> Reply:
    group_id, number = command.cup.group_id, command.cup.number
    audit.append_entry(
        call.tx, group_id, type(command).path.replace(" ", "."), call.at, by=None, subject=f"C-{number}"
    )
    for home in groups.list_channel_addresses(call.tx, group_id):
        outbox.enqueue_message(call.tx, "tea call", command.cup.key, home, call.at)
    return _say(Text("Heard."))


def burst(call: TCall, command: _Kettle) -> Reply:
    raise ZeroDivisionError("steam")


class Shout(Command):
    path = "tea shout"
    about = Text("Call something out, to a channel or a person")
    right = Permission.ANYONE
    scope = Scope.NONE
    kind: Annotated[str, TextParam(about=Text("tea call, tea rumour or tea secret"))]
    subject: Annotated[str, TextParam(about=Text("of what"))]
    address: Annotated[str, TextParam(about=Text("where"))]


def shout(call: TCall, command: Shout) -> Reply:
    outbox.enqueue_message(call.tx, command.kind, command.subject, command.address, call.at)
    return _say(Text("Called."))


def shelf(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    number = cups(context.tx, int(context.subject))
    return MessageContent((Paragraph(Text("Cups on the shelf: {number}", number=number)),), UserLocale())


def called(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    if context.subject == "nothing":
        return None
    if context.subject == "broken":
        raise ZeroDivisionError("the megaphone")
    return MessageContent(
        (Paragraph(Text("Tea! {subject}", subject=verbatim(context.subject))),), UserLocale()
    )


def toast(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Under the shelf of its channel."""
    answers = outbox.find_posted_card(context.tx, "tea shelf", context.subject, context.address)
    return MessageContent(
        (Paragraph(Text("Cheers!")),), UserLocale(), push=Text("To all cups"), answers=answers
    )


feature = Feature[UnitOfWork](
    name="tea",
    about=Text("Tea"),
    commands=(
        Handler(House, found_house),
        Handler(Sit, sit),
        *(Handler(command, done) for command in (Hello, Watch, Sip, Pour, Shut)),
        Handler(Draw, draw_cup),
        Handler(Drink, drink),
        Handler(Recommend, recommend),
        *(Handler(command, change_cup) for command in (Break, Warm, Cool)),
        Handler(Demolish, done),
        Handler(Brew, brew),
        Handler(Invite, invite),
        Handler(Serve, serve),
        Handler(Rank, rank, window=places),
        Handler(Spill, spill),
        Handler(Boil, boil),
        Handler(Whistle, whistle),
        Handler(Rattle, whistle),
        Handler(Burst, burst),
        Handler(Shout, shout),
    ),
    records=(Lookup("cup", find_cup, suggest_cups, lambda cup: f"C-{cup.number}", "C"),),
    messages=(
        MessageType("tea shelf", shelf),
        MessageType("tea call", called),
        MessageType("tea toast", toast),
        MessageType("tea rumour", called, UncertainDeliveryPolicy.REPEAT),
        MessageType("tea secret", called, UncertainDeliveryPolicy.PARK),
    ),
)
REGISTRY = Registry((feature,))


# A bot that can only do this


@dataclass(slots=True)
class TeaRoom:
    """What `bot.app.bootstrap.App` is for all features, for this one."""

    database: Database
    store: Store
    engine: Engine[UnitOfWork]
    scheduler: Scheduler[UnitOfWork]
    jobs: StoredJobs
    dispatcher: OutboxDispatcher[UnitOfWork]
    clock: Clock
    registry: Registry[UnitOfWork] = field(default_factory=lambda: REGISTRY)

    async def start(self) -> None:
        await self.jobs.recover_at_startup(self.clock.now())

    async def close(self) -> None:
        await self.scheduler.stop()
        self.store.close()
        self.database.release()


def build(
    url: str,
    gateways: Mapping[str, Gateway],
    clock: Clock,
    *,
    card_rest: timedelta = timedelta(0),
    registry: Registry[UnitOfWork] = REGISTRY,
) -> TeaRoom:
    database = Database(url)
    database.take()
    database.prepare()
    store = Store(database)
    promised = StoredJobs(store)
    engine = Engine(registry, store, clock, generate_key)
    dispatcher = OutboxDispatcher(registry, store, promised, gateways, clock, card_rest)
    scheduler = Scheduler(engine, dispatcher, promised, clock)
    return TeaRoom(database, store, engine, scheduler, promised, dispatcher, clock, registry)


def channel(name: str = "main") -> ChannelRef:
    return ChannelRef("console", "local", name)


def timers_due(tx: UnitOfWork, kind: str, subject: str) -> list[Any]:
    """When these timers are due."""
    found = sa.select(outbox.TIMER.c.due_at).where(
        outbox.TIMER.c.kind == kind, outbox.TIMER.c.subject == subject
    )
    query = found.order_by(outbox.TIMER.c.due_at)
    return list(tx.scalars(query))
