"""Charters: a group's decision rules, the presets they start from, and their adoption."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.feature import Feature, Handler, Lookup, MessageType, PublicAuditText
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.governance.charters import commands, lookup, notifications, permissions, summaries
from commands.governance.charters.handlers import adoption, show
from commands.polls.api.opening import ConsequenceDue
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="charter",
    description=Text("rules: how the group decides"),
    commands=(
        Handler(commands.Current, show.current),
        Handler(commands.Propose, adoption.propose),
        Handler(
            commands.SetTurnout,
            adoption.set_turnout,
            customize_form=adoption.turnout_window,
            possible=permissions.must_have_turnout,
        ),
    ),
    entities=(
        Lookup(
            "preset",
            lookup.find,
            lookup.suggest,
            lambda charter: str(charter.preset),
            within={"poll": show.within},
        ),
    ),
    messages=(MessageType(notifications.ADOPTED, notifications.announced),),
    listeners={ConsequenceDue: adoption.poll_ended},
    hooks=(
        hooks.summary_items({SummarySection.DECIDED: summaries.decided}),
        hooks.permission_grant(permissions.lets_members_ask),
    ),
    audit={
        "charter.adopted": PublicAuditText(Text("Rules changed")),
        "charter.proposed": PublicAuditText(Text("Other rules proposed")),
        "charter.rejected": PublicAuditText(Text("Rules kept after a poll")),
    },
)
