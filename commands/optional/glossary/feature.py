"""Everything that this feature registers with the engine."""

from bot.framework import hooks
from bot.framework.audit_kinds import OrdinaryAct
from bot.framework.feature import EntityLookup, Feature
from bot.framework.hooks import ButtonSlot
from bot.framework.modules import Module
from bot.framework.params import EmptyState
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.common.undoing import around_undo_hook
from commands.optional.glossary import commands, handlers, listeners, resources, selectors, summaries
from storage.optional import glossary
from storage.optional.audit_kinds import GlossaryAudit
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="glossary",
    description=Text("Glossary: the terms used by the group"),
    modules=(
        Module(
            name="glossary",
            title=Text("Glossary"),
            description=Text("Explain the group’s terms, and list what to read first."),
            features=("glossary",),
            starts=(commands.AddGlossaryEntry,),
            record_queries=glossary.RECORD_QUERIES,
        ),
    ),
    commands=collect_handlers(handlers.router),
    resources=resources.RESOURCES,
    entity_lookups=(
        EntityLookup(
            commands.GLOSSARY_ENTITY,
            selectors.get_glossary_entry,
            selectors.suggest_glossary_entries,
            lambda entry: str(entry.term),
            empty_state=EmptyState(Text("The glossary has no entries yet."), "glossary add"),
            which_entity_question=Text("Which glossary term do you mean?"),
        ),
    ),
    hooks=(
        around_undo_hook(listeners.around_undo),
        hooks.definitions_hook(summaries.list_definitions),
        hooks.slot_buttons_hook({ButtonSlot.WELCOME: summaries.list_welcome_buttons}),
        hooks.group_page_section_hook(summaries.list_overview_sections),
    ),
    audit_kinds={
        GlossaryAudit.ADDED: OrdinaryAct(Text("Glossary term added")),
        GlossaryAudit.CHANGED: OrdinaryAct(Text("Glossary definition changed")),
        GlossaryAudit.REMOVED: OrdinaryAct(Text("Glossary term removed")),
    },
)
