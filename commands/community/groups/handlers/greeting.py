"""The bot's introduction, when it is invited to a channel and when somebody says hello."""

from __future__ import annotations

from typing import Final

from bot.blocks import ButtonRow, ButtonStyle, Footnote
from bot.contracts.interactions import MessageContent, Reply, UserLocale
from bot.domain.members import GroupProfile
from bot.framework.calls import button_for
from bot.framework.context import MessageContext
from bot.framework.events import ChannelAdded, GroupCreated
from bot.framework.router import CommandRouter
from bot.i18n import Code, Text
from commands.common.context import Context
from commands.community.account.commands import ShowHelp, ShowInbox
from commands.community.groups.commands import CreateGroup, GreetChannel, SayHello
from storage.engine import outbox
from storage.groups import groups
from storage.session import UnitOfWork

router = CommandRouter()

GREETING_CARD: Final = "greeting"
"""The card that greets a channel. Its subject is the channel's address, so a channel gets only one."""


@router.command()
def greet_channel(ctx: Context, command: GreetChannel) -> Reply:
    """Post the greeting, unless the channel has a group or was greeted before."""
    channel = ctx.request.channel
    if groups.find_by_channel(ctx.tx, channel) is None:
        outbox.enqueue_card(ctx.tx, GREETING_CARD, str(channel), channel, ctx.now)
    return Reply(())


@router.command()
def say_hello(ctx: Context, command: SayHello) -> Reply:
    """Introduce the bot. The reply says nothing about the caller, so an adapter may show it to the channel."""
    channel = ctx.request.channel
    return _render_greeting(groups.find_by_channel(ctx.tx, channel.without_thread), is_private=channel.is_private)


def refresh_greeting(ctx: Context, event: GroupCreated | ChannelAdded) -> None:
    """Remove **Create a group** from the greeting of a channel that now has one."""
    outbox.refresh_cards(ctx.tx, GREETING_CARD, str(ctx.request.channel.without_thread))


def render_greeting_card(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render the greeting, in the language of the channel's group if it has one."""
    group = groups.find_by_channel(context.tx, context.address)
    return MessageContent(_render_greeting(group, is_private=False).blocks, group.locale if group else UserLocale())


def _render_greeting(group: GroupProfile | None, *, is_private: bool) -> Reply:
    button = button_for(Text("My inbox"), ShowInbox)
    hint = Text("You can mention Convenor with any command, as in {example}.", example=Code("@Convenor help"))
    next_step = None
    if is_private:
        hint = Text("You can type any command here, such as {example}.", example=Code("help"))
    elif group is None:
        next_step = Text("To begin, create a group in the channel where its members talk.")
        button = button_for(Text("Create a group"), CreateGroup, style=ButtonStyle.PRIMARY)
    return Reply.from_parts(
        Text("Hello! Convenor runs polls, rotations, action items, reminders and digests for working groups."),
        next_step,
        ButtonRow((button, button_for(Text("Help"), ShowHelp))),
        Footnote(hint),
    )
