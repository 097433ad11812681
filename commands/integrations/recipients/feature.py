"""Everything that this feature registers with the engine."""

from bot.framework import hooks
from bot.framework.audit_kinds import OrdinaryAct
from bot.framework.events import MemberDeactivated, MemberLeft, MembersRemoved
from bot.framework.feature import EntityLookup, Feature, listen_for
from bot.framework.params import EmptyState
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.integrations.recipients import commands, handlers, listeners, notifications, selectors
from storage.audit_kinds import RecipientAudit
from storage.integrations import recipients
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="recipient",
    description=Text("External recipients, such as mailing lists"),
    commands=collect_handlers(handlers.router),
    entity_lookups=(
        EntityLookup(
            commands.RECIPIENT_ENTITY,
            selectors.get_recipient,
            selectors.suggest_recipients,
            selectors.make_recipient_button_id,
            empty_state=EmptyState(Text("No external recipient is paused.")),
        ),
    ),
    hooks=(
        hooks.make_inbox_hook(notifications.list_inbox_items, precheck=recipients.EXTERNAL_RECIPIENT_INBOX_QUERIES),
    ),
    listeners=(
        listen_for(MemberDeactivated, listeners.notify_coordinators_if_paused),
        listen_for(MemberLeft, listeners.notify_coordinators_if_paused),
        listen_for(MembersRemoved, listeners.notify_coordinators_if_paused),
    ),
    audit_kinds={
        RecipientAudit.RESUMED: OrdinaryAct(Text("Delivery to a webhook or mailing list resumed")),
    },
)
