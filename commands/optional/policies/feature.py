"""Everything that this feature registers with the engine."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.audit_kinds import OrdinaryAct
from bot.framework.feature import Feature
from bot.framework.modules import Module
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.optional.policies import commands, handlers, permissions, resources
from storage.audit_kinds import PolicyAudit
from storage.charters import policies
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="policy",
    description=Text("Group’s participation policy and standard questions"),
    modules=(
        Module(
            name="disclosures",
            title=Text("Disclosures"),
            description=Text("Set a participation policy, and ask about interests."),
            features=("policy",),
            starts=(commands.SetParticipationPolicy,),
            record_queries=policies.RECORD_QUERIES,
            find_obligation=permissions.find_module_obligation,
        ),
    ),
    commands=collect_handlers(handlers.router),
    resources=resources.RESOURCES,
    audit_kinds={
        PolicyAudit.CHANGED: OrdinaryAct(Text("Participation policy changed")),
    },
    hooks=(hooks.help_topics_hook({"participation policy": "policy"}),),
)
