"""Account security: signing out everywhere, and changing an email address."""

from __future__ import annotations

from bot.framework.buttons import SIGN_IN_LINK
from bot.framework.feature import Feature, Handler, MessageType
from bot.i18n import Text
from commands.general.account.security import commands, handlers, notifications
from storage.account import email_changes
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="account",
    description=Text("your sessions and your email address"),
    commands=(
        Handler(commands.SignOut, handlers.sign_out),
        Handler(commands.ChangeEmail, handlers.change_email),
        Handler(commands.RevertEmail, handlers.revert_email),
    ),
    messages=(
        MessageType(email_changes.NOTICE, notifications.render_email_changed),
        MessageType(notifications.EMAIL_ADDED, notifications.render_email_added),
        MessageType(SIGN_IN_LINK, notifications.render_sign_in_link),
    ),
)
