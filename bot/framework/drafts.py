"""Drafts: arguments that are saved while a form, a confirmation or a further page is pending.

Drafts also hold each user's most recent **Undo** button, for the typed command `undo`.
"""

from __future__ import annotations

import json
from collections import ChainMap
from collections.abc import Collection, Iterable, Mapping, MutableMapping
from dataclasses import replace
from datetime import datetime
from functools import lru_cache
from typing import Any, Final, cast
from urllib.parse import quote

from bot.addresses import AccountRef
from bot.blocks import Block, Button, ButtonRow
from bot.errors import CommandError, ErrorCode
from bot.framework.buttons import EDIT, YES
from bot.framework.context import CommandContext
from bot.framework.events import ButtonPressed
from bot.framework.member_events import ProfileSeen
from bot.framework.pagination import MORE
from bot.framework.params import LongTextParam, TextParam
from bot.framework.payloads import KEY_MARK
from bot.framework.signature import UNDO, CommandSignature
from bot.i18n import Text
from bot.models.interactions import PlatformInfo, Reply, Request, RequestSource, fields_to_arguments
from bot.models.members import has_changed
from bot.ports import Draft, Store, T
from bot.rendering.reply_json import deserialize_reply, serialize_reply

_LINK: Final = f"{KEY_MARK}link"
"""The draft value with the link to the message that the command is about. Forms do not send it back."""

_MENTIONED: Final = f"{KEY_MARK}mentioned"
"""The draft value with the mentioned accounts. Forms do not send them back."""

_CARRIED: Final = 40
"""The characters that fit into a button's payload beside the key of a draft."""


def too_old(path: str) -> CommandError:
    """Make the error for a draft that has expired or belongs to another user. `path` is that of the button."""
    if path == MORE:
        text = Text("This answer is too old, or somebody else's. Please use the command again.")
    else:
        text = Text("This form is too old, or somebody else's. Please start the command again.")
    return CommandError(text, ErrorCode.NOT_FOUND)


def save_draft(
    ctx: CommandContext[T],
    spec: CommandSignature,
    given: Mapping[str, str],
    carries: Iterable[tuple[str, str]] = (),
) -> str:
    """Save a command's arguments in a draft. This needs a writing transaction.

    Args:
        ctx: The context. If its request continues a draft, that draft is replaced.
        signature: The command's signature.
        arguments: The unparsed values, by parameter name. Secret ones are left out.
        hidden_values: Further values that the form needs back, but does not show.

    Returns:
        The key of the draft.
    """
    key = ctx.request.draft or ctx.generate_key()
    values = draft_values(ctx.request, spec, given) | dict(carries)
    ctx.tx.keep_draft(key, Draft(str(ctx.request.actor), spec.path, values), ctx.now)
    return key


def draft_values(request: Request, spec: CommandSignature, given: Mapping[str, str]) -> dict[str, str]:
    """Return the values that a draft stores for a request.

    Typed secrets are left out, and entity keys from a button are prefixed with `KEY_MARK`. The request's
    permalink and mentions are added, because a form does not send them back.
    """
    if request.source is RequestSource.PRESS:
        key_params = {param.name for param in spec.params if param.is_key}
        values = {name: KEY_MARK + value if name in key_params else value for name, value in given.items()}
    else:
        values = {name: value for name, value in given.items() if name not in secrets_of(spec)}
    kinds = ((param.name, param.kind) for param in spec.params if param.name in values)
    values |= {name: kind.stored(values[name]) for name, kind in kinds if isinstance(kind, LongTextParam)}
    if request.known.permalink:
        values[_LINK] = request.known.permalink
    if mentions := _mentioned(request.known, values):
        values[_MENTIONED] = mentions
    return values


def secrets_of(spec: CommandSignature) -> Collection[str]:
    """Return the names of the parameters whose values may be secret, and are therefore not saved in drafts."""
    return {param.name for param in spec.params if isinstance(param.kind, TextParam) and not param.kind.keep}


def has_secrets(signature: CommandSignature) -> bool:
    """Return whether some input of the command must never be stored in a draft."""
    kinds = (param.kind for param in signature.params)
    return bool(secrets_of(signature)) or any(
        isinstance(kind, LongTextParam) and kind.stored is not str for kind in kinds
    )


def secret_values(spec: CommandSignature, given: Mapping[str, str]) -> tuple[tuple[str, str], ...]:
    """List the secret arguments that a button carries instead of the draft.

    A value that is too long for the button is omitted, so the user is asked for it again.
    """
    secrets = [(name, value) for name, value in given.items() if name in secrets_of(spec)]
    return tuple((name, value) for name, value in secrets if len(quote(value)) <= _CARRIED)


def _mentioned(known: PlatformInfo, values: Mapping[str, str]) -> str:
    """Return the mentions in the values as JSON, with the platform's details of each account, or "" if none."""
    mentions = [
        [
            word,
            str(account),
            known.names.get(account, ""),
            account in known.bots,
            account in known.deactivated,
        ]
        for word, account in known.mentions.items()
        if any(word in value for value in values.values())
    ]
    return json.dumps(mentions) if mentions else ""


def _remembered(known: PlatformInfo, mentioned: str) -> PlatformInfo:
    """Add a draft's mentions to those of the submitted form, which take precedence."""
    rows = json.loads(mentioned or "[]")
    people: list[tuple[Any, ...]] = [(word, AccountRef.parse(ref), *more) for word, ref, *more in rows]
    if not people:
        return known
    current = cast(MutableMapping[str, AccountRef], known.mentions)
    return replace(
        known,
        mentions=ChainMap(current, {word: account for word, account, *_ in people}),
        names={account: name for _, account, name, *_ in people if name} | dict(known.names),
        bots=known.bots | {account for _, account, _, is_bot, _ in people if is_bot},
        deactivated=known.deactivated
        | {account for _, account, _, _, is_deactivated in people if is_deactivated},
    )


async def restore_request(store: Store[T], request: Request, now: datetime) -> Request:
    """Return the request that a form submission or a draft's button continues.

    Raises:
        CommandError: The draft has expired or belongs to another user.
    """
    key = request.draft or request.given.get("draft", "")
    draft = await store.read(lambda tx: tx.draft(key, str(request.actor), now))
    if draft is None:
        raise too_old(request.path)
    return reopened(request, draft, key) if request.path in (EDIT, MORE, YES) else continued(request, draft)


def continued(request: Request, draft: Draft) -> Request:
    """Return a submitted form's request, completed with the values in its draft."""
    arguments = {**draft.given, **fields_to_arguments(request.given)}
    link = arguments.pop(_LINK, request.known.permalink)
    info = replace(_remembered(request.known, arguments.pop(_MENTIONED, "")), permalink=link)
    return replace(request, path=draft.path, given=arguments, known=info)


def reopened(request: Request, draft: Draft, key: str) -> Request:
    """Return the request that a draft holds, with the values of the clicked button added."""
    added = {name: value for name, value in request.given.items() if name != "draft"}
    if request.path == MORE:  # Its `page` value selects a page of the reply, and is not an argument.
        added = {}
    return continued(replace(request, given=added, draft=key, source=RequestSource.FORM), draft)


def _undo_in(blocks: Iterable[Block]) -> Button | None:
    for block in blocks:
        if isinstance(block, ButtonRow):
            for button in block.buttons:
                if (UNDO, "yes") in button.values:
                    return button
    return None


@lru_cache(maxsize=64)  # Everyone who votes in a poll gets the same button.
def _step(back: Button | None) -> str:
    return serialize_reply(Reply((ButtonRow((back,) if back else ()),)))


def keep_undo(ctx: CommandContext[T], reply: Reply) -> None:
    """Save a reply's **Undo** button for the typed command `undo`. A reply without one clears the previous button."""
    serialized = _step(_undo_in(reply.blocks) or reply.otherwise)
    account = str(ctx.account)
    key = _undo_key(account, ctx.group_or_none.id if ctx.group_or_none else 0)
    ctx.tx.keep_draft(key, Draft(account, "undo", {"step": serialized}), ctx.now)


def last_undo(ctx: CommandContext[T], group_ids: Iterable[int]) -> tuple[Button, ...] | None:
    """Return the **Undo** button of the caller's most recent change.

    Args:
        ctx: The caller's context.
        group_ids: The groups to consider, with 0 for changes outside any group. The earlier group wins a tie.

    Returns:
        The button, an empty tuple if that change cannot be undone, or None if there is no recent change.
    """
    account = str(ctx.account)
    keys = [_undo_key(account, group_id) for group_id in group_ids]
    drafts = [draft for key in keys if (draft := ctx.tx.draft(key, account, ctx.now))]
    if not drafts:
        return None
    last = max(drafts, key=lambda draft: draft.at or ctx.now)
    (block,) = deserialize_reply(last.given["step"]).blocks
    assert isinstance(block, ButtonRow)
    return block.buttons


def _undo_key(account: str, group_id: int) -> str:
    return f"undo {account} {group_id}"


def remember(ctx: CommandContext[T], reply: Reply) -> None:
    """Store the reply to a command that wrote, for a redelivered request and for the typed command `undo`.

    This also emits `ProfileSeen` if the caller's profile has changed, and `ButtonClicked` for a button or a
    form in a private conversation.
    """
    request = ctx.request
    if isinstance(request.actor, AccountRef) and has_changed(request.actor, ctx.person, request.known):
        ctx.emit(ProfileSeen(request.actor))
    ctx.tx.remember(request.id, ctx.now, serialize_reply(reply))
    if request.channel.is_private and request.source in (RequestSource.PRESS, RequestSource.FORM):
        ctx.emit(ButtonPressed(reply))
    if isinstance(request.actor, AccountRef) and not reply.is_farewell:
        keep_undo(ctx, reply)
