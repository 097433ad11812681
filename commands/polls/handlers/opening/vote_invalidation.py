"""Deciding which votes and signatures still count when a poll's text changes.

Every such change passes through here: an edit, a translation, and an item that is cancelled or reopened.
`storage.polls.text_versions` explains the digests.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import timedelta
from typing import Final, NamedTuple

from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.models.audit_chain import AuditValue
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.details import get_rules
from commands.polls.handlers.opening import multipart
from commands.polls.models import Edit
from storage.account import delivery_log
from storage.polls import ballots, parts, polls, secret_ballots, signatures, text_versions
from storage.polls.polls import Poll, is_letter
from storage.polls.states import ChangeKind, PollStatus, Visibility
from storage.polls.text_versions import Asked, Texts, digest_of
from storage.session import UnitOfWork

_UNREAD_FOR: Final = timedelta(minutes=10)
"""How long after posting a proposer can fix a call without its card saying so."""


class _Digests(NamedTuple):
    """The digests of one poll's or item's own texts."""

    first: str
    translations: Mapping[str, str]


def _digests(poll: Texts) -> _Digests:
    original = digest_of(poll.key, poll.question, poll.options, Asked.of(poll))
    return _Digests(
        original, {language: digest_of(translation) for language, translation in poll.translated.items()}
    )


def _by_language(card: str, *read: _Digests) -> dict[str, str]:
    """Combine the digests of several texts into one for the readers of each language."""
    common = digest_of([(digest.first, digest.translations.get(card)) for digest in read])
    languages = sorted({language for digest in read for language in digest.translations} - {card})
    per_language = {
        language: digest_of(common, language, [digest.translations.get(language) for digest in read])
        for language in languages
    }
    return {text_versions.EVERYBODY: common, **per_language}


def readings_of(tx: UnitOfWork, poll: Poll, card: str, changed: str | None) -> dict[int, str]:
    """Return the serialised text versions of a poll with new texts, and of its items or parent, by poll id.

    Args:
        tx: The unit of work.
        poll: The poll or item, with its new texts.
        card_language: The group's language, in which the card is shown.
        changed_language: See `TextVersions.after_edit`.
    """
    parent = polls.get_parent_poll(tx, poll) if poll.part_of is not None else poll
    items = (
        [poll if item.id == poll.id else item for item in parts.texts(tx, parent.id)] if parent.parts else []
    )
    heading, texts = _digests(parent), {item.id: _digests(item) for item in items}
    shown = digest_of(heading, [texts[item.id] for item in items if item.state != PollStatus.WITHDRAWN])
    versions = parent.digests.after(_by_language(card, heading), shown, changed)
    if parent is not poll:  # The parent's buttons now ask something else, but its heading is unchanged.
        versions = text_versions.Readings(parent.digests.current, parent.digests.older, versions.shown)
    by_poll_id = {parent.id: versions}
    for item in items if parent is poll else (poll,):
        item_digests = texts[item.id]
        by_poll_id[item.id] = item.digests.after(
            _by_language(card, heading, item_digests), digest_of(heading, item_digests), changed
        )
    return {poll_id: text_versions.write(poll_versions) for poll_id, poll_versions in by_poll_id.items()}


@frozen
class Effect:
    """The effect that an edit would have on votes. Nothing has been written yet."""

    readings: Mapping[int, str]
    """The new text versions, by the id of each affected poll or item."""
    affected: Mapping[int, bool]
    """Whether each affected person's vote or signature counts afterwards, by person id."""

    @property
    def asked_again(self) -> int:
        """The number of votes or signatures that stop counting."""
        return len(self.affected) - sum(self.affected.values())


def effect_of(
    ctx: CommandContext[UnitOfWork], edited: Poll, changed: str | None, *, tells_all: bool = False
) -> Effect:
    """Work out which votes or signatures an edit affects.

    Args:
        ctx: The editor's context.
        edited: The poll with its new texts.
        changed_language: The language whose readers must vote again, `ALL_LANGUAGES`, or None for nobody.
        notifies_all: Whether people whose votes still count are affected too, and so are notified.
    """
    if edited.state != PollStatus.OPEN:
        return Effect({}, {})
    tx = ctx.tx
    versions = readings_of(tx, edited, ctx.group.language, changed)
    if edited.visibility == Visibility.SECRET:
        voters = ballots.persons_who_voted(tx, edited.id) if tells_all or changed is not None else ()
        return Effect(versions, dict.fromkeys(voters, changed is None))
    list_affected = signatures.affected if is_letter(edited.method) else ballots.affected
    return Effect(
        versions,
        dict(list_affected(tx, edited.id, "" if tells_all else edited.readings, versions[edited.id])),
    )


def save(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    effect: Effect,
    kind: ChangeKind,
    edit: Edit,
    facts: Mapping[str, AuditValue],
    reason: str = "",
) -> None:
    """Record an edit in the audit log, apply its effect on votes, and notify the affected voters."""
    tx, parent_id = ctx.tx, poll.part_of or poll.id
    polls.list_readings(tx, effect.readings)
    after = effect.readings.get(poll.id, "")
    digest = {"digest": next(iter(text_versions.read(after).shown))} if after else {}
    seq = log_poll_event(ctx, poll, _ENTRIES[kind], ctx.membership.number, {**facts, **digest}, reason=reason)
    # Where silence is consent, people may have responded by saying nothing.
    had_silence = get_rules(poll).assents and ctx.now - poll.opens_at >= _UNREAD_FOR
    if not effect.affected and (kind is ChangeKind.TRANSLATED or not (had_silence or is_answered(tx, poll))):
        return
    for poll_id in {poll.id, parent_id}:
        polls.add_change(tx, poll_id, seq, kind, ctx.membership.number, edit.to_json())
    before = "" if kind is ChangeKind.CORRECTED else poll.readings
    if poll.visibility == Visibility.SECRET:
        if effect.asked_again:
            secret_ballots.empty(tx, poll.id)
    elif is_letter(poll.method):
        signatures.note_edit(tx, poll.id, before, after, seq)
    else:
        needs_new_votes = poll.part_of is not None and effect.asked_again > 0
        ballots.note_edit(tx, parent_id, poll.id, before, after, seq, needs_new_votes)
    if (poll.parts or poll.part_of) and kind is not ChangeKind.CORRECTED and any(effect.affected.values()):
        multipart.check_who_finished(ctx, polls.get_parent_poll(tx, poll))
    delivery_log.wake_all(tx, effect.affected, ctx.now)


_ENTRIES: Mapping[ChangeKind, str] = {
    ChangeKind.AMENDED: "poll.amended",
    ChangeKind.CORRECTED: "poll.corrected",
    ChangeKind.TRANSLATED: "poll.translated",
}


def is_answered(tx: UnitOfWork, poll: Poll) -> bool:
    """Return whether anyone has voted or signed, on the current text or an earlier one."""
    return (
        signatures.any_given(tx, poll.id) is not None
        if is_letter(poll.method)
        else ballots.any_cast(tx, poll.id)
    )
