"""Everything that this feature registers with the engine."""

from bot.framework.feature import Feature, LinkPermission, OutboxMessageType
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.integrations.email_replies import commands, handlers, notifications
from storage.services import sent_emails
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="email",
    description=Text("Voting and commenting by email"),
    commands=collect_handlers(handlers.router),
    link_permissions={
        commands.SubmitEmailReplyFromWeb: LinkPermission("poll", ("choice", "text", "kind", "hash"), needs_button=True),
    },
    message_types=(OutboxMessageType(sent_emails.RESPONSE_MESSAGE_KIND, notifications.render_queued_response),),
)
