"""Rotation of facilitation and other roles across stakeholder groups.

`rules/order.py` decides who is next, `handlers/planning.py` keeps the upcoming turns in line with that
order, and `jobs.py` offers, starts and finishes each turn.
"""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import MemberLeft, MembersChanged
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType, PublicAuditText
from bot.framework.summaries import PrivilegedAct, SummarySection
from bot.i18n import Plural, Text
from commands.rotation import commands, jobs, lookup, notifications, permissions, summaries
from commands.rotation.handlers import create, draw, participants, planning, platform_role, show, turns
from storage.rotation import rotations
from storage.rotation.turns import TurnStatus, in_states
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="rota",
    description=Text("rotation: who facilitates, and when"),
    commands=(
        Handler(commands.Create, create.create, customize_form=create.window),
        Handler(commands.Show, show.show),
        Handler(commands.Next, show.show_next),
        Handler(commands.ConfirmTurn, turns.confirm, {"turn": permissions.may_answer}),
        Handler(commands.Decline, turns.decline, {"turn": permissions.may_answer}),
        Handler(
            commands.SwapTurn,
            turns.swap,
            {"turn": permissions.may_swap, "for": permissions.may_be_given_for},
            suits={"turn": lookup.is_next},
            customize_form=turns.swap_window,
        ),
        Handler(commands.Override, participants.override, {"turn": permissions.may_override}),
        Handler(commands.Leave, participants.leave, {"rota": permissions.must_run}),
        Handler(commands.Draw, draw.draw, {"rota": permissions.must_run}),
        Handler(
            commands.End,
            create.end,
            {"rota": permissions.must_run},
            undo=create.resume,
        ),
        Handler(commands.Badge, platform_role.again, {"rota": permissions.must_run}),
    ),
    jobs=(
        Job(platform_role.CHECK_ROLE_JOB, "rota", jobs.report_refused_role),
        Job(planning.OFFER_JOB, "turn", jobs.offer_turn, long_running=True),
        Job(planning.START_JOB, "turn", jobs.start_turn, long_running=True),
        Job(planning.FINISH_JOB, "turn", jobs.finish_turn, long_running=True),
    ),
    entities=(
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
        MessageType(notifications.DRAW_MESSAGE, notifications.posted),
        MessageType(notifications.BADGE, notifications.given),
    ),
    listeners={MemberLeft: participants.member_left, MembersChanged: participants.members_changed},
    hooks=(
        hooks.inbox(
            notifications.needs,
            notifications.list_role_failures,
            precheck=(
                in_states(TurnStatus.PLANNED, TurnStatus.GIVEN, TurnStatus.RUNNING),
                rotations.BADGE_REFUSED,
            ),
        ),
        hooks.summary_items(
            {
                SummarySection.STANDING: summaries.now,
                SummarySection.SERVING: summaries.serving,
                SummarySection.COMING: summaries.coming,
                SummarySection.OFFERS: summaries.offers,
            }
        ),
        hooks.calendar_events(summaries.dates),
        hooks.group_page(summaries.on_group_page),
        hooks.stakeholder_shares(summaries.shares),
    ),
    powers={
        "turn.overridden": PrivilegedAct(lambda n: Plural("{n} turn changed", "{n} turns changed", n=n)),
    },
    audit={
        "rota.created": PublicAuditText(Text("Rotation started")),
        "rota.left": PublicAuditText(Text("Rotation left")),
        "rota.returned": PublicAuditText(Text("Return to a rotation")),
        "rota.draw_announced": PublicAuditText(Text("Draw announced")),
        "rota.drawn": PublicAuditText(Text("Order of a rotation drawn")),
        "rota.ended": PublicAuditText(Text("Rotation ended")),
        "rota.resumed": PublicAuditText(Text("Rotation goes on")),
        "turn.given": PublicAuditText(Text("Turn given")),
        "turn.confirmed": PublicAuditText(Text("Turn confirmed")),
        "turn.declined": PublicAuditText(Text("Turn declined")),
        "turn.swapped": PublicAuditText(Text("Turns swapped")),
        "turn.taken": PublicAuditText(Text("Turn taken over")),
        "turn.overridden": PublicAuditText(Text("Turn changed")),
        "turn.began": PublicAuditText(Text("Turn began")),
        "turn.ended": PublicAuditText(Text("Turn ended")),
        "turn.skipped": PublicAuditText(Text("Turn left out")),
    },
)
