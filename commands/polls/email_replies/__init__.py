"""Replies to the bot's emails. An unmistakable vote is counted, and any other reply leads to a web page."""

from __future__ import annotations

from bot.framework.feature import Feature, Handler, MessageType
from bot.i18n import Text
from commands.polls.email_replies import commands, handlers, notifications
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="letter",
    description=Text("answers by e-mail"),
    commands=(
        Handler(commands.ShowText, handlers.show_text),
        Handler(commands.Answer, handlers.answer),
        Handler(commands.Comment, handlers.comment),
        Handler(commands.Exposed, handlers.exposed),
        Handler(commands.Post, handlers.post, customize_form=handlers.post_window),
    ),
    messages=(MessageType(notifications.ANSWER, notifications.promised_answer),),
)
