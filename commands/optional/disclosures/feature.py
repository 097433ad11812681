"""Everything that this feature registers with the engine."""

from bot.framework import hooks
from bot.framework.audit_kinds import OrdinaryAct
from bot.framework.feature import Feature
from bot.framework.modules import Module
from bot.framework.resources import Mutation
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.optional.disclosures import commands, handlers, summaries
from storage.optional import disclosures
from storage.optional.audit_kinds import DisclosureAudit
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="disclose",
    description=Text("Statements of interest"),
    modules=(
        Module(
            name="disclosures",
            title=Text("Statements of interest"),
            description=Text("Let members state their interests on their profiles."),
            features=("disclose",),
            record_queries=disclosures.RECORD_QUERIES,
        ),
    ),
    commands=collect_handlers(handlers.router),
    resources=(Mutation("disclosures", commands.Disclose),),
    hooks=(
        hooks.profile_fields_hook(summaries.list_profile_fields),
        hooks.help_topics_hook({"statement of interest": "disclose"}),
    ),
    audit_kinds={DisclosureAudit.CHANGED: OrdinaryAct(Text("Statement of interest changed"))},
)
