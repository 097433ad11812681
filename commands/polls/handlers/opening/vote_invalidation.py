"""What becomes of votes and signatures when a text changes. Every such change passes here: an edit, a translation,
and a part that is cancelled or comes back. `storage/polls/text_versions.py` explains the digests."""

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
"""Who asked can still mend a call so long after it was posted, and its card does not say so."""


class _Digests(NamedTuple):
    """The digests of what one poll says by itself."""

    first: str
    translations: Mapping[str, str]


def _digests(poll: Texts) -> _Digests:
    first = digest_of(poll.key, poll.question, poll.options, Asked.of(poll))
    return _Digests(first, {language: digest_of(said) for language, said in poll.translated.items()})


def _by_language(card: str, *read: _Digests) -> dict[str, str]:
    """The digest of these texts for the readers of each language. `card`: the language of the group."""
    common = digest_of([(each.first, each.translations.get(card)) for each in read])
    languages = sorted({language for each in read for language in each.translations} - {card})
    own = {
        language: digest_of(common, language, [each.translations.get(language) for each in read])
        for language in languages
    }
    return {text_versions.EVERYBODY: common, **own}


def readings_of(tx: UnitOfWork, poll: Poll, card: str, changed: str | None) -> dict[int, str]:
    """What a poll lists with these texts, and so its parts, or its whole; by their ids. `card`: the language of the
    group. `changed`: see `Readings.after`."""
    whole = polls.get_parent_poll(tx, poll) if poll.part_of is not None else poll
    every = (
        [poll if part.id == poll.id else part for part in parts.texts(tx, whole.id)] if whole.parts else []
    )
    heading, texts = _digests(whole), {part.id: _digests(part) for part in every}
    shown = digest_of(heading, [texts[part.id] for part in every if part.state != PollStatus.WITHDRAWN])
    listed = whole.digests.after(_by_language(card, heading), shown, changed)
    if whole is not poll:  # Its buttons ask something else. Its heading does not.
        listed = text_versions.Readings(whole.digests.current, whole.digests.older, listed.shown)
    found = {whole.id: listed}
    for part in every if whole is poll else (poll,):
        own = texts[part.id]
        found[part.id] = part.digests.after(
            _by_language(card, heading, own), digest_of(heading, own), changed
        )
    return {poll_id: text_versions.write(each) for poll_id, each in found.items()}


@frozen
class Effect:
    """What an edit would do. Nothing is written yet."""

    readings: Mapping[int, str]
    """By the id of each poll that it touches."""
    affected: Mapping[int, bool]
    """By person: whether their vote or signature counts afterwards."""

    @property
    def asked_again(self) -> int:
        """How many votes or signatures stop counting."""
        return len(self.affected) - sum(self.affected.values())


def effect_of(
    ctx: CommandContext[UnitOfWork], edited: Poll, changed: str | None, *, tells_all: bool = False
) -> Effect:
    """`edited`: the poll with its new texts. `changed`: the language whose readers are asked again, or EVERYBODY; None
    for nobody. `tells_all`: those whose votes stay are affected, too."""
    if edited.state != PollStatus.OPEN:
        return Effect({}, {})
    tx = ctx.tx
    listed = readings_of(tx, edited, ctx.group.language, changed)
    if edited.visibility == Visibility.SECRET:
        voters = ballots.persons_who_voted(tx, edited.id) if tells_all or changed is not None else ()
        return Effect(listed, dict.fromkeys(voters, changed is None))
    affected = signatures.affected if is_letter(edited.method) else ballots.affected
    return Effect(
        listed, dict(affected(tx, edited.id, "" if tells_all else edited.readings, listed[edited.id]))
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
    """Puts an edit on the record, counts votes for the new texts from now on, and tells whose vote it affects."""
    tx, whole_id = ctx.tx, poll.part_of or poll.id
    polls.list_readings(tx, effect.readings)
    after = effect.readings.get(poll.id, "")
    digest = {"digest": next(iter(text_versions.read(after).shown))} if after else {}
    seq = log_poll_event(ctx, poll, _ENTRIES[kind], ctx.membership.number, {**facts, **digest}, reason=reason)
    # Where silence counts as agreement, people may have answered by saying nothing.
    had_silence = get_rules(poll).assents and ctx.now - poll.opens_at >= _UNREAD_FOR
    if not effect.affected and (kind is ChangeKind.TRANSLATED or not (had_silence or is_answered(tx, poll))):
        return
    for poll_id in {poll.id, whole_id}:
        polls.add_change(tx, poll_id, seq, kind, ctx.membership.number, edit.to_json())
    before = "" if kind is ChangeKind.CORRECTED else poll.readings
    if poll.visibility == Visibility.SECRET:
        if effect.asked_again:
            secret_ballots.empty(tx, poll.id)
    elif is_letter(poll.method):
        signatures.note_edit(tx, poll.id, before, after, seq)
    else:
        waits = poll.part_of is not None and effect.asked_again > 0
        ballots.note_edit(tx, whole_id, poll.id, before, after, seq, waits)
    if (poll.parts or poll.part_of) and kind is not ChangeKind.CORRECTED and any(effect.affected.values()):
        multipart.check_who_finished(ctx, polls.get_parent_poll(tx, poll))
    delivery_log.wake_all(tx, effect.affected, ctx.now)


_ENTRIES: Mapping[ChangeKind, str] = {
    ChangeKind.AMENDED: "poll.amended",
    ChangeKind.CORRECTED: "poll.corrected",
    ChangeKind.TRANSLATED: "poll.translated",
}


def is_answered(tx: UnitOfWork, poll: Poll) -> bool:
    """Whether somebody has voted or signed, also for an earlier text."""
    return (
        signatures.any_given(tx, poll.id) is not None
        if is_letter(poll.method)
        else ballots.any_cast(tx, poll.id)
    )
