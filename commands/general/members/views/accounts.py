"""What people see of linking accounts: the code, what will be joined, what was."""

from __future__ import annotations

from collections.abc import Sequence

from bot.addresses import AccountRef
from bot.blocks import Block, Button, ButtonRow, ButtonStyle, FieldList, Heading, Paragraph, Quote
from bot.framework.buttons import make_inverse_buttons
from bot.i18n import Code, LazyText, Text, TextArg, join_and, verbatim
from bot.models.interactions import Reply
from commands.general.members.rules import CODE_LIFE
from commands.general.members.views.members import NONE

LINK, UNLINK = "member link", "member unlink"
MINUTES = int(CODE_LIFE.total_seconds() // 60)
_HERE = ButtonRow((Button(Text("Get them here"), LINK, (("messages", "yes"),)),))
"""Below where private messages go."""


_SECRET = Text("Give it to nobody: it lets people act as you.")
_AGAIN = Paragraph(Text("You have seen the code already. For a new one: {link}", link=Code(f"/{LINK}")))


def address(account: AccountRef) -> str:
    """An account as it is shown and typed: `slack/T1/U2`, `discord/5`."""
    return "/".join(part for part in (account.platform, account.space, account.user) if part)


def shown(account: AccountRef) -> Code:
    return Code(address(account))


def addresses(accounts: Sequence[AccountRef]) -> TextArg:
    return join_and(*map(shown, accounts))


def made(code: str, accounts: Sequence[AccountRef], browser: str) -> Reply:
    """The code is told once. People who ask again get another one. `browser` is the page where one types it, if there
    is one."""
    sentences: list[LazyText] = [
        Text(
            "Type {line} with your other account within {minutes} minutes. In Slack: {slack}",
            minutes=MINUTES,
            line=Code(f"/{LINK} {code}"),
            slack=Code(f"/wg {LINK} {code}"),
        ),
        _SECRET,
    ]
    if browser:
        sentences.append(Text("On a phone without an app, type it at {address}.", address=browser))
    blocks: list[Block] = [Heading(Text("Your code: {code}", code=Code(code))), *map(Paragraph, sentences)]
    if len(accounts) > 1:
        where = Text(
            "Your accounts: {accounts}. Private messages go to the first.", accounts=addresses(accounts)
        )
        blocks += (Paragraph(where), _HERE)
    return Reply(tuple(blocks), instead=(_AGAIN,))


def made_on_page(code: str) -> Reply:
    """For somebody in a browser who has an account in a chat, too: that is where one types it."""
    send = Text(
        "Send this there within {minutes} minutes. You stay one member, with one vote.", minutes=MINUTES
    )
    lines = ((Text("Slack"), f"/wg {LINK} {code}"), (Text("Discord"), f"/{LINK} {code}"))
    return Reply(
        (
            Heading(Text("Use Slack or Discord, too")),
            Paragraph(send),
            *(Quote(Text("{line}", line=Code(line)), chat, copied=True) for chat, line in lines),
            Paragraph(_SECRET),
        ),
        instead=(_AGAIN,),
    )


def link_for(name: str, link: str, code: str) -> Reply:
    """For a coordinator, to be passed on. It is told once."""
    sentences = (
        Text("Send this link to {name}, and to nobody else. It works for 30 days.", name=name),
        verbatim(link),
        Text(
            "Or read this code to {name} on the phone: {code}. It works for {minutes} minutes.",
            name=name,
            code=Code(code),
            minutes=MINUTES,
        ),
        Text(
            "Earlier links for {name} have ended."
            " A secret vote that is cast through this one cannot be shown or changed.",
            name=name,
        ),
        Text("To vote in elections and recalls, {name} needs an email address or a chat account.", name=name),
    )
    again = Text("You were given the link already. Make a new one if you lost it.")
    return Reply(tuple(map(Paragraph, sentences)), instead=(Paragraph(again),))


Side = tuple[AccountRef, str, Sequence[str]]
"""One of two accounts that are to be one person's: what its person is called, and the groups they sit in."""


def to_confirm(first: Side, second: Side, code: str) -> Reply:
    """Before anything happens."""
    sides: list[tuple[LazyText, LazyText]] = []
    for account, name, groups in (first, second):
        members = Text("{groups}", groups=join_and(*groups)) if groups else NONE
        sides.append(
            (verbatim(address(account)), Text("{name}. Member of: {groups}", name=name, groups=members))
        )
    one = Text(
        "You will be one member with one vote in each group. Your name and settings come from {account}.",
        account=shown(first[0]),
    )
    join = Button(Text("Join them"), LINK, (("code", code), ("confirm", "yes")), style=ButtonStyle.PRIMARY)
    return Reply(
        (
            Heading(Text("Join these two accounts?")),
            FieldList(tuple(sides)),
            Paragraph(one),
            Paragraph(Text("Do this only if both accounts are yours. You can undo it.")),
            ButtonRow((join,)),
        )
    )


def joined(account: AccountRef, first: AccountRef, messages_to: AccountRef) -> Reply:
    """`messages_to`: where private messages go."""
    linked = Text(
        "{account} and {first} are linked. To undo: {unlink}",
        account=shown(account),
        first=shown(first),
        unlink=Code(f"/{UNLINK} {address(account)}"),
    )
    messages = Text("Private messages go to {told}.", told=shown(messages_to))
    return Reply((Paragraph(linked), Paragraph(messages), _HERE))


def code_used(account: AccountRef, name: str) -> tuple[Block, ...]:
    """To the account whose code was used."""
    text = Text(
        "{name} used your code: {account} is linked with you. If that was not you, undo it.",
        name=name,
        account=shown(account),
    )
    return Paragraph(text), ButtonRow(make_inverse_buttons(UNLINK, ("account", address(account))))
