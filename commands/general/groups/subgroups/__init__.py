"""Subgroups: links between a parent group and its subgroups, whose mandates may have an end date.

This feature also defines which other groups a group can find by name.
"""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.feature import Feature, Handler, Job, Lookup
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.general.groups.subgroups import (
    commands,
    handlers,
    jobs,
    lookup,
    notifications,
    permissions,
    summaries,
)
from storage.groups import subgroups
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="family",
    description=Text("a larger group and its parts"),
    commands=(
        Handler(commands.Show, handlers.show),
        Handler(commands.Join, handlers.join, customize_form=handlers.window),
        Handler(commands.Agree, handlers.agree, {"part": permissions.may_agree}),
        Handler(commands.Extend, handlers.extend, {"part": permissions.may_extend}, undo=handlers.restore),
        Handler(commands.End, handlers.end, undo=handlers.restore),
    ),
    jobs=(Job(commands.MANDATE_END_JOB, "family link", jobs.announce_mandate_end),),
    entities=(
        Lookup("other group", lookup.find_group, lookup.suggest_groups, lambda other: other.unique_name),
        Lookup("family link", lookup.find_link, lookup.suggest_links, lambda link: link.key),
    ),
    hooks=(
        hooks.inbox(notifications.needs, precheck=subgroups.WAITING),
        hooks.summary_items({SummarySection.SERVING: summaries.on_card}),
        hooks.group_page(summaries.on_group_page),
    ),
    # These entries are never public, because they name a group that may be private.
    audit={
        "family.proposed": Text("Asked to become part of a larger group"),
        "family.agreed": Text("Link between two groups agreed"),
        "family.extended": Text("Mandate changed"),
        "family.ended": Text("Link between two groups ended"),
        "family.undone": Text("Change of a link undone"),
    },
)
