"""Rendering of a new API token, and of a person's tokens."""

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from bot.blocks import Block, ButtonRow, FieldList, Heading, Paragraph, Quote
from bot.contracts.interactions import Reply
from bot.framework.calls import SELECTED, button_for, select_for
from bot.i18n import Code, LongDate, ShortDateTime, Text, verbatim_text
from commands.integrations.tokens.commands import SCOPE_LABELS, AddToken, RevokeToken
from storage.integrations.tokens import ApiToken, TokenScope


def render_new_token(command: AddToken, secret: str, expires_at: datetime, site_url: str | None) -> Reply:
    """Show a token's secret, which a repeated request does not get."""
    if command.scope_ is TokenScope.WRITE:
        warning = Text(
            "Anyone who has this token can vote and post in your name until {day}.", day=LongDate(expires_at)
        )
    else:
        warning = Text(
            "Anyone who has this token can read your groups’ content until {day}, but cannot make changes.",
            day=LongDate(expires_at),
        )
    blocks: list[Block] = [
        Heading(Text("API token for {name}", name=command.name)),
        Quote(Text("{line}", line=Code(secret)), is_copyable=True),
        Paragraph(Text("Copy the token now, as it will not be shown again. {scope_notice}", scope_notice=warning)),
    ]
    if site_url is not None:
        address = Code(f"{site_url}/api/docs")
        blocks.append(Paragraph(Text("The API reference is at {address}.", address=address)))
    already_shown = Text(
        "This token has already been shown and cannot be displayed again. If you have lost it, revoke it"
        " and create a new one."
    )
    return Reply(tuple(blocks), blocks_for_repeated_request=(Paragraph(already_shown),))


def render_token_list(own_tokens: Sequence[ApiToken], now: datetime) -> Reply:
    """Render a person's tokens, with controls to add and revoke one."""
    title = Heading(Text("API tokens"))
    add_button = ButtonRow((button_for(Text("New API token"), AddToken),))
    if not own_tokens:
        empty = Text("You have no API tokens. A token lets an application act on your behalf.")
        return Reply.from_parts(title, empty, add_button)
    fields = FieldList(tuple((verbatim_text(token.name), _describe_token(token, now)) for token in own_tokens))
    options = ((verbatim_text(token.name), token.key) for token in own_tokens)
    revoke_menu = select_for(Text("Revoke token"), partial(RevokeToken, token=SELECTED), None, options)
    return Reply((title, fields, add_button, revoke_menu))


def _describe_token(token: ApiToken, now: datetime) -> Text:
    day = LongDate(token.expires_at)
    expiry = Text("Expires on {day}.", day=day) if now < token.expires_at else Text("Expired on {day}.", day=day)
    last_use = (
        Text("Last used {when}.", when=ShortDateTime(token.last_used_at)) if token.last_used_at else Text("Never used.")
    )
    return Text("{scope}. {expiry} {usage}", scope=SCOPE_LABELS[token.scope], expiry=expiry, usage=last_use)
