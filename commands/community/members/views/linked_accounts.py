"""Rendering of link codes, sign-in links and linked accounts."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from bot.addresses import AccountRef
from bot.blocks import Block, ButtonRow, ButtonStyle, FieldList, Heading, Paragraph, Quote
from bot.contracts.auth import LINK_CODE_LIFETIME_MINUTES
from bot.contracts.interactions import Reply
from bot.errors import ErrorCode
from bot.framework.calls import button_for, unparsed
from bot.i18n import Code, LazyText, Text, TextArg, join_and, verbatim_text
from bot.rendering.phrases import join_sentences
from commands.community.members.commands import LinkAccount, UnlinkAccount
from commands.community.members.views.labels import NONE_LABEL

LINK_COMMAND_PATH = "account link"

_REDIRECT_BUTTON_ROW = ButtonRow((button_for(Text("Receive messages here"), partial(LinkAccount, messages=True)),))
"""The button that redirects private messages to the current account."""


_SECRECY_WARNING = Text("Do not share this code. Anyone who has it can act in your name.")
_ALREADY_SHOWN = Paragraph(
    Text("This code cannot be shown again. To get a new one, use {link}", link=Code(f"/{LINK_COMMAND_PATH}"))
)


def format_account(account: AccountRef) -> str:
    """Return an account as it is shown and typed, such as `slack/T1/U2` or `discord/5`."""
    return "/".join(part for part in (account.platform, account.workspace, account.user) if part)


def format_account_monospace(account: AccountRef) -> Code:
    """Return an account's address in code style."""
    return Code(format_account(account))


def format_account_list(accounts: Sequence[AccountRef]) -> TextArg:
    """Return the addresses of several accounts as a list in a sentence."""
    return join_and(*map(format_account_monospace, accounts))


def render_link_code(code: str, accounts: Sequence[AccountRef], sign_in_url: str) -> Reply:
    """Render a new link code for a chat. It is shown only once.

    `sign_in_url` is the page where the code can also be entered, or "" if there is none.
    """
    sentences: list[LazyText] = [
        Text(
            "Enter {line} from your other account within {minutes} minutes. In Slack, use {slack}",
            minutes=LINK_CODE_LIFETIME_MINUTES,
            line=Code(f"/{LINK_COMMAND_PATH} {code}"),
            slack=Code(f"/wg {LINK_COMMAND_PATH} {code}"),
        ),
        # Without a slash, so that Slack does not put `/wg` in front of it.
        Text("On Discord, choose the command {command} and enter the code.", command=Code(LINK_COMMAND_PATH)),
        _SECRECY_WARNING,
    ]
    if sign_in_url:
        sentences.append(Text("If you do not have a chat app, enter the code at {address}.", address=sign_in_url))
    blocks: list[Block] = [Heading(Text("Your code: {code}", code=Code(code))), *map(Paragraph, sentences)]
    if len(accounts) > 1:
        account_note = Text(
            "Your linked accounts are {accounts}. Direct messages are sent to the first of these.",
            accounts=format_account_list(accounts),
        )
        blocks += (Paragraph(account_note), _REDIRECT_BUTTON_ROW)
    return Reply(tuple(blocks), blocks_for_repeated_request=(_ALREADY_SHOWN,))


def render_link_code_page(code: str) -> Reply:
    """Render a new link code for a browser, with the commands to type in Slack and Discord."""
    instructions = Text(
        "Enter the command below in Slack or Discord within {minutes} minutes. After linking your"
        " accounts, you will still have only one vote.",
        minutes=LINK_CODE_LIFETIME_MINUTES,
    )
    lines = (
        (Text("Slack"), f"/wg {LINK_COMMAND_PATH} {code}"),
        (Text("Discord"), f"/{LINK_COMMAND_PATH} code:{code}"),
    )
    return Reply(
        (
            Heading(Text("Link a Slack or Discord account")),
            Paragraph(instructions),
            *(Quote(Text("{line}", line=Code(line)), platform, is_copyable=True) for platform, line in lines),
            Paragraph(_SECRECY_WARNING),
        ),
        blocks_for_repeated_request=(_ALREADY_SHOWN,),
    )


AccountWithNameAndGroups = tuple[AccountRef, str, Sequence[str]]
"""An account, its person's name, and the names of their groups."""


def render_link_accounts_prompt(first: AccountWithNameAndGroups, second: AccountWithNameAndGroups, code: str) -> Reply:
    """Render the question whether two accounts should be linked. The first keeps its name and settings."""
    rows: list[tuple[LazyText, LazyText]] = []
    for account, name, groups in (first, second):
        group_list = Text("{groups}", groups=join_and(*groups)) if groups else NONE_LABEL
        rows.append(
            (
                verbatim_text(format_account(account)),
                Text("{name}. Member of: {groups}", name=name, groups=group_list),
            )
        )
    explanation = Text(
        "After linking, the two accounts will count as one member with one vote in each group. Your name"
        " and settings will be taken from {account}.",
        account=format_account_monospace(first[0]),
    )
    confirm_button = button_for(
        Text("Link accounts"), partial(LinkAccount, code=code, confirm_=True), style=ButtonStyle.PRIMARY
    )
    return Reply(
        (
            Heading(Text("Link these two accounts?")),
            FieldList(tuple(rows)),
            Paragraph(explanation),
            Paragraph(Text("Continue only if both accounts are yours. You can unlink them later.")),
            ButtonRow((confirm_button,)),
        )
    )


def render_link_success(account: AccountRef, first: AccountRef, messages_to: AccountRef) -> Reply:
    """Render the reply that two accounts are linked, and which account receives private messages."""
    linked = Text(
        "{account} and {first} are now linked.",
        account=format_account_monospace(account),
        first=format_account_monospace(first),
    )
    messages = Text("Direct messages will be sent to {account}.", account=format_account_monospace(messages_to))
    return Reply((Paragraph(join_sentences(linked, messages)), _REDIRECT_BUTTON_ROW))


def render_link_code_used_notice(account: AccountRef, name: str) -> tuple[Block, ...]:
    """Render the notice to the issuing account that its code was used, with a button to unlink."""
    text = Text(
        "{name} has used your code to link {account} to your account. If this was not you, select “Unlink”.",
        name=name,
        account=format_account_monospace(account),
    )
    unlink = partial(UnlinkAccount, account=unparsed(format_account(account)))
    return Paragraph(text), ButtonRow([button_for(Text("Unlink"), unlink)])


def render_invalid_code() -> Reply:
    """Render the refusal of a link code."""
    # The message is the same for unknown, expired and used codes, so that it does not reveal which codes
    # exist.
    text = Text(
        "This code is invalid or has expired. To get a new one, run {link} from your other account.",
        link=Code(f"/{LinkAccount.path}"),
    )
    return replace(Reply.from_text(text), error_code=ErrorCode.NOT_FOUND)


def render_unlinked(account: AccountRef, group_names: Sequence[str]) -> Reply:
    """Render the reply that an account was unlinked, with the groups whose memberships went with it."""
    texts = [Text("{account} has been unlinked.", account=format_account_monospace(account))]
    if group_names:
        texts.append(Text("The unlinked account remains a member of {groups}.", groups=join_and(*group_names)))
    return Reply.from_text(join_sentences(*texts))
