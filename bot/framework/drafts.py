"""Drafts: what was typed or chosen before a form, a question or the next page. And the last step, for typed `undo`."""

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
"""The link to the message that the command is about. The form does not send it back."""

_MENTIONED: Final = f"{KEY_MARK}mentioned"
"""The accounts that are mentioned. The form does not send them back."""

_CARRIED: Final = 40
"""Characters that a button has room for, beside the key of a draft."""


def too_old(path: str) -> CommandError:
    """There is no such draft of theirs any more. `path`: what they pressed."""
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
    """Writes a draft of what was given so far, and of what its window `carries`; returns its key."""
    key = ctx.request.draft or ctx.generate_key()
    values = draft_values(ctx.request, spec, given) | dict(carries)
    ctx.tx.keep_draft(key, Draft(str(ctx.request.actor), spec.path, values), ctx.now)
    return key


def draft_values(request: Request, spec: CommandSignature, given: Mapping[str, str]) -> dict[str, str]:
    """What a draft stores of a request. What may be secret is left out."""
    if request.source is RequestSource.PRESS:
        by_key = {param.name for param in spec.params if param.is_key}
        values = {name: KEY_MARK + value if name in by_key else value for name, value in given.items()}
    else:
        values = {name: value for name, value in given.items() if name not in secrets_of(spec)}
    kinds = ((param.name, param.kind) for param in spec.params if param.name in values)
    values |= {name: kind.stored(values[name]) for name, kind in kinds if isinstance(kind, LongTextParam)}
    if request.known.permalink:
        values[_LINK] = request.known.permalink
    if mentioned := _mentioned(request.known, values):
        values[_MENTIONED] = mentioned
    return values


def secrets_of(spec: CommandSignature) -> Collection[str]:
    """The names of the parameters that may be secret."""
    return {param.name for param in spec.params if isinstance(param.kind, TextParam) and not param.kind.keep}


def has_secrets(signature: CommandSignature) -> bool:
    """Return whether some input of the command must never be stored in a draft."""
    kinds = (param.kind for param in signature.params)
    return bool(secrets_of(signature)) or any(
        isinstance(kind, LongTextParam) and kind.stored is not str for kind in kinds
    )


def secret_values(spec: CommandSignature, given: Mapping[str, str]) -> tuple[tuple[str, str], ...]:
    """What may be secret is on the button, not in the draft. What is too long for it is asked for again."""
    secret = [(name, value) for name, value in given.items() if name in secrets_of(spec)]
    return tuple((name, value) for name, value in secret if len(quote(value)) <= _CARRIED)


def _mentioned(known: PlatformInfo, values: Mapping[str, str]) -> str:
    """Each mention in these values, whom it means, and what the platform said of them."""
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
    """The form may mention others besides."""
    kept = json.loads(mentioned or "[]")
    people: list[tuple[Any, ...]] = [(word, AccountRef.parse(ref), *more) for word, ref, *more in kept]
    if not people:
        return known
    own = cast(MutableMapping[str, AccountRef], known.mentions)
    return replace(
        known,
        mentions=ChainMap(own, {word: account for word, account, *_ in people}),
        names={account: name for _, account, name, *_ in people if name} | dict(known.names),
        bots=known.bots | {account for _, account, _, bot, _ in people if bot},
        deactivated=known.deactivated | {account for _, account, _, _, gone in people if gone},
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
    """The form that was sent, with the values of its draft."""
    given = {**draft.given, **fields_to_arguments(request.given)}
    link = given.pop(_LINK, request.known.permalink)
    known = replace(_remembered(request.known, given.pop(_MENTIONED, "")), permalink=link)
    return replace(request, path=draft.path, given=given, known=known)


def reopened(request: Request, draft: Draft, key: str) -> Request:
    """The request in a draft, with the values of the button that was pressed."""
    added = {name: value for name, value in request.given.items() if name != "draft"}
    if request.path == MORE:  # What it adds is the page of the message, not for the command.
        added = {}
    return continued(replace(request, given=added, draft=key, source=RequestSource.FORM), draft)


def _undo_in(blocks: Iterable[Block]) -> Button | None:
    """The button of the opposite command."""
    for block in blocks:
        if isinstance(block, ButtonRow):
            for button in block.buttons:
                if (UNDO, "yes") in button.values:
                    return button
    return None


@lru_cache(maxsize=64)  # All who vote on a poll have the same one.
def _step(back: Button | None) -> str:
    return serialize_reply(Reply((ButtonRow((back,) if back else ()),)))


def keep_undo(ctx: CommandContext[T], reply: Reply) -> None:
    """Stores how the last step can be undone. A step without Undo replaces the one before, too."""
    step = _step(_undo_in(reply.blocks) or reply.otherwise)
    account = str(ctx.account)
    key = _undo_key(account, ctx.group_or_none.id if ctx.group_or_none else 0)
    ctx.tx.keep_draft(key, Draft(account, "undo", {"step": step}), ctx.now)


def last_undo(ctx: CommandContext[T], group_ids: Iterable[int]) -> tuple[Button, ...] | None:
    """The button that takes back what the person did last in these groups, if it has one; 0 is outside of all groups.
    None: they did nothing lately. Of two steps at the same moment, the one in the first group is the last."""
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
    """Stores the answer to what was changed, for a request that comes again, and how to undo it."""
    request = ctx.request
    if isinstance(request.actor, AccountRef) and has_changed(request.actor, ctx.person, request.known):
        ctx.emit(ProfileSeen(request.actor))
    ctx.tx.remember(request.id, ctx.now, serialize_reply(reply))
    if request.channel.is_private and request.source in (RequestSource.PRESS, RequestSource.FORM):
        ctx.emit(ButtonPressed(reply))
    if isinstance(request.actor, AccountRef) and not reply.is_farewell:
        keep_undo(ctx, reply)
