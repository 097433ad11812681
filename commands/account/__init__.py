"""Account security: signing out everywhere, and changing an email address."""

from __future__ import annotations

from bot.feature import Feature, Handler, Message
from bot.offers import SIGN_IN_LINK
from bot.text import Text
from commands.account import commands, handlers, messages
from storage import email_changes
from storage.session import Session

feature = Feature[Session](
    name="account",
    about=Text("your sessions and your email address"),
    commands=(
        Handler(commands.SignOut, handlers.sign_out),
        Handler(commands.ChangeEmail, handlers.change_email),
        Handler(commands.RevertEmail, handlers.revert_email),
    ),
    messages=(
        Message(email_changes.NOTICE, messages.render_email_changed),
        Message(messages.EMAIL_ADDED, messages.render_email_added),
        Message(SIGN_IN_LINK, messages.render_sign_in_link),
    ),
)
