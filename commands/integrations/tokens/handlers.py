"""Creating, listing and revoking API tokens. Tokens belong to no group, so no audit log mentions them."""

from __future__ import annotations

from datetime import datetime, timedelta
from functools import partial
from typing import Final

from bot.blocks import Block, ButtonRow, FieldList, Heading, Paragraph, Quote
from bot.contracts.interactions import Reply
from bot.errors import CommandError, invalid_argument_error
from bot.framework.calls import SELECTED, button_for, select_for
from bot.framework.router import CommandRouter
from bot.framework.undo import render_undoable_change
from bot.i18n import Code, LongDate, RelativeTime, Text, verbatim_text
from commands.common.context import Context
from commands.integrations.tokens.commands import SCOPE_LABELS, AddToken, ListTokens, RevokeToken
from commands.integrations.tokens.selectors import list_own_tokens
from storage.db.normalize import normalize_name
from storage.integrations import tokens
from storage.integrations.tokens import ApiToken, TokenScope

router = CommandRouter()


MAX_TOKENS_PER_PERSON: Final = 10
"""The number of tokens that one person can have."""
TOKEN_SECRET_PREFIX: Final = "convenor_"  # noqa: S105
"""The start of every token, by which secret scanners recognise one that was published by mistake."""


@router.command()
def add_token(ctx: Context, command: AddToken) -> Reply:
    """Create an API token for the caller and show its secret once. Their expired tokens are deleted.

    Raises:
        CommandError: The caller is unknown, has too many tokens, or has one with this name.
    """
    for expired in (token for token in list_own_tokens(ctx) if token.expires_at <= ctx.now):
        tokens.delete_token(ctx.tx, expired.key)
    own_tokens = list_own_tokens(ctx)
    if ctx.person.id is None:
        raise CommandError(Text("You must join a group before you can create an API token."))
    if len(own_tokens) >= MAX_TOKENS_PER_PERSON:
        raise CommandError(Text("You have reached the limit of {n} API tokens. Revoke one first.", n=len(own_tokens)))
    if any(normalize_name(token.name) == normalize_name(command.name) for token in own_tokens):
        raise invalid_argument_error("name", Text("You already have a token with this name. Choose another name."))
    secret = TOKEN_SECRET_PREFIX + ctx.generate_key()
    expires_at = ctx.now + timedelta(days=command.days)
    tokens.add_token(ctx.tx, ctx.generate_key(), ctx.account, command.name, secret, command.scope_, ctx.now, expires_at)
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
    if ctx.web_links is not None:
        address = Code(f"{ctx.web_links.url}/api/docs")
        blocks.append(Paragraph(Text("The API reference is at {address}.", address=address)))
    already_shown = Text(
        "This token has already been shown and cannot be displayed again. If you have lost it, revoke it"
        " and create a new one."
    )
    return Reply(tuple(blocks), blocks_for_repeated_request=(Paragraph(already_shown),))


@router.command()
def show_token_list(ctx: Context, command: ListTokens) -> Reply:
    """List the caller's API tokens, each with its scope, expiry and last use."""
    own_tokens = list_own_tokens(ctx)
    title = Heading(Text("API tokens"))
    add_button = ButtonRow((button_for(Text("New API token"), AddToken),))
    if not own_tokens:
        return Reply(
            (
                title,
                Paragraph(Text("You have no API tokens. A token lets an application act on your behalf.")),
                add_button,
            )
        )
    fields = FieldList(tuple((verbatim_text(token.name), _describe_token(token, ctx.now)) for token in own_tokens))
    options = ((verbatim_text(token.name), token.key) for token in own_tokens)
    revoke_menu = select_for(Text("Revoke token"), partial(RevokeToken, token=SELECTED), None, options)
    return Reply((title, fields, add_button, revoke_menu))


def _describe_token(token: ApiToken, now: datetime) -> Text:
    day = LongDate(token.expires_at)
    expiry = Text("Expires on {day}.", day=day) if now < token.expires_at else Text("Expired on {day}.", day=day)
    last_use = (
        Text("Last used {when}.", when=RelativeTime(token.last_used_at)) if token.last_used_at else Text("Never used.")
    )
    return Text("{scope}. {expiry} {usage}", scope=SCOPE_LABELS[token.scope], expiry=expiry, usage=last_use)


@router.command()
def revoke_token(ctx: Context, command: RevokeToken) -> Reply:
    """Delete an API token. There is no undo, because the token may have been stolen."""
    tokens.delete_token(ctx.tx, command.token.key)
    return Reply(render_undoable_change(Text("Revoked:"), verbatim_text(command.token.name)))
