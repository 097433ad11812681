"""Rotations: a role goes round the stakeholder groups, fairly, and everybody can see why."""

from __future__ import annotations

from bot.framework.feature import (
    Feature,
    Handler,
    Lookup,
    MemberLeft,
    MembersChanged,
    Message,
    Overview,
    PublicEntry,
)
from bot.framework.summaries import Power, Section
from bot.i18n import Plural, Text
from commands.rotation import commands, jobs, lookup, notifications
from commands.rotation.handlers import create, draw, participants, platform_role, show, turns
from storage.rotation import rotations
from storage.rotation.turns import State, in_states
from storage.session import Session

feature = Feature[Session](
    name="rota",
    about=Text("rotation: who facilitates, and when"),
    commands=(
        Handler(commands.Create, create.create, window=create.window),
        Handler(commands.Show, show.show),
        Handler(commands.Next, show.show_next),
        Handler(commands.Confirm, turns.confirm, {"turn": turns.may_answer}),
        Handler(commands.Decline, turns.decline, {"turn": turns.may_answer}),
        Handler(
            commands.Swap,
            turns.swap,
            {"turn": turns.may_swap, "for": turns.may_be_given_for},
            suits={"turn": turns.is_next},
            window=turns.swap_window,
        ),
        Handler(commands.Override, participants.override, {"turn": participants.may_override}),
        Handler(commands.Leave, participants.leave, {"rota": participants.must_run}),
        Handler(commands.Draw, draw.draw, {"rota": participants.must_run}),
        Handler(
            commands.End,
            create.end,
            {"rota": participants.must_run},
            undo=create.resume,
        ),
        Handler(commands.Badge, platform_role.again, {"rota": participants.must_run}),
        Handler(commands.Tried, platform_role.tried),
        Handler(commands.Ask, jobs.ask),
        Handler(commands.Start, jobs.start),
        Handler(commands.Finish, jobs.finish),
    ),
    records=(
        Lookup(
            "rota",
            lookup.find_rota,
            lookup.suggest_rotas,
            letter="R",
            which=Text("Which rotation do you mean?"),
        ),
        Lookup(
            "turn", lookup.find_turn, lookup.suggest_turns, letter="T", which=Text("Which turn do you mean?")
        ),
        Lookup("rota or turn", lookup.find_either, lookup.suggest_rotas, began=lookup.public_until),
    ),
    messages=(
        Message("rota draw", draw.posted),
        Message(platform_role.BADGE, platform_role.given),
    ),
    on={MemberLeft: participants.member_left, MembersChanged: participants.members_changed},
    overview=Overview(
        waits=(notifications.needs, platform_role.needs),
        sought=(in_states(State.PLANNED, State.GIVEN, State.RUNNING), rotations.BADGE_REFUSED),
        lines={
            Section.STANDING: notifications.now,
            Section.SERVING: notifications.serving,
            Section.COMING: notifications.coming,
            Section.OFFERS: notifications.offers,
        },
        dates=notifications.dates,
        page=show.on_group_page,
        shares=notifications.shares,
    ),
    powers={
        "turn.overridden": Power(lambda n: Plural("{n} turn changed", "{n} turns changed", n=n)),
    },
    entries={
        "rota.created": PublicEntry(Text("Rotation started")),
        "rota.left": PublicEntry(Text("Rotation left")),
        "rota.returned": PublicEntry(Text("Return to a rotation")),
        "rota.draw_announced": PublicEntry(Text("Draw announced")),
        "rota.drawn": PublicEntry(Text("Order of a rotation drawn")),
        "rota.ended": PublicEntry(Text("Rotation ended")),
        "rota.resumed": PublicEntry(Text("Rotation goes on")),
        "turn.given": PublicEntry(Text("Turn given")),
        "turn.confirmed": PublicEntry(Text("Turn confirmed")),
        "turn.declined": PublicEntry(Text("Turn declined")),
        "turn.swapped": PublicEntry(Text("Turns swapped")),
        "turn.taken": PublicEntry(Text("Turn taken over")),
        "turn.overridden": PublicEntry(Text("Turn changed")),
        "turn.began": PublicEntry(Text("Turn began")),
        "turn.ended": PublicEntry(Text("Turn ended")),
        "turn.skipped": PublicEntry(Text("Turn left out")),
    },
)
