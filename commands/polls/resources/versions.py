"""A poll's versions, and the changes since the viewer's vote."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import islice

from bot.framework.resources import make_action
from bot.i18n import to_text
from commands.common.context import Context
from commands.polls import schemas
from commands.polls.domain.differences import Passage
from commands.polls.selectors.read_models import make_ballot
from commands.polls.selectors.versions import MAX_VERSIONS_LISTED, find_amendment, iter_versions
from commands.polls.views.confirmations import format_vote
from commands.polls.views.labels import format_option
from commands.polls.views.versions import format_note, make_keep_button
from storage.polls.polls import Poll
from storage.polls.voters import Voter


def list_versions(ctx: Context, poll: Poll) -> list[schemas.PollVersion]:
    """List a poll's latest versions, newest first."""
    return [
        schemas.PollVersion(
            number=version.number,
            question=ctx.localize(to_text(version.wording.question)),
            background=ctx.localize_optional(version.wording.text),
            link=ctx.localize_optional(version.wording.link),
            options=[ctx.localize(to_text(format_option(option))) for option in version.wording.options],
            changes=_convert_passages(ctx, version.passages),
        )
        for version in islice(iter_versions(ctx, poll), MAX_VERSIONS_LISTED)
    ]


def find_vote_to_confirm(ctx: Context, poll: Poll, voter: Voter | None) -> schemas.VoteToConfirm | None:
    """Return the viewer's outdated vote, if they can keep it."""
    amendment = find_amendment(ctx, poll, voter)
    if not (amendment and amendment.can_keep_vote and voter and voter.choice):
        return None
    return schemas.VoteToConfirm(
        ballot=make_ballot(poll, voter.choice),
        label=ctx.localize(to_text(format_vote(poll, voter.choice))),
        changes=_convert_passages(ctx, amendment.passages),
        notes=[ctx.localize(format_note(change)) for change in amendment.edits if change.reason],
        keep=make_action(make_keep_button(poll), ctx.localize),
    )


def _convert_passages(ctx: Context, passages: Iterable[Passage]) -> list[list[schemas.TextSegment]]:
    return [
        [schemas.TextSegment(kind=kind, text=ctx.localize(to_text(text))) for kind, text in passage]
        for passage in passages
    ]
