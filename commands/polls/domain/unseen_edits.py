"""What has changed in an open poll since somebody may last have read it.

A digest says which version they read. Without one, it is the poll as it opened.
"""

from collections.abc import Iterator, Sequence

from bot.domain.polls.methods import VotingMethod
from storage.polls.poll_changes import PollChange
from storage.polls.polls import Poll


def list_edits_since(poll: Poll, changes: Sequence[PollChange], digest: str = "") -> list[PollChange]:
    """List the edits of the words or the options since a version, oldest first.

    An unknown digest is treated like none, so that too much is listed rather than too little.
    """
    if digest and digest == poll.current_text_digest:
        return []
    since_opening = [change for change in changes if change.edit and change.created_at >= poll.opens_at]
    seqs = (change.seq for change in since_opening if digest and change.edit and change.edit.previous_digest == digest)
    first_seq = next(seqs, 0)
    return [
        change
        for change in since_opening
        if change.seq >= first_seq and (is_rewording(poll, change) or (change.edit and change.edit.changes_options))
    ]


def has_call_link(poll: Poll) -> bool:
    """Return whether a poll's link leads to the call whose time it chooses. Any other link may be what is voted on."""
    return poll.method is VotingMethod.AVAILABILITY


def is_rewording(poll: Poll, change: PollChange) -> bool:
    """Return whether a change gave an open poll other words. Editing a draft does not set `edited_at`."""
    names = change.edit.previous_values if change.edit and poll.edited_at else ()
    return any(name != "link" or not has_call_link(poll) for name in names)


def iter_earlier_options(poll: Poll, edits: Sequence[PollChange]) -> Iterator[tuple[PollChange, tuple[str, ...]]]:
    """Yield each of a poll's latest edits that changed its options, newest first, with the options before it."""
    options = poll.options
    for change in reversed(edits):
        if (edit := change.edit) is None:
            continue
        if "options" in edit.previous_values:
            options = tuple(edit.previous_values["options"])
        elif edit.changes_options:
            # OLDER DATA: Edits that 0.8.0 stored do not say where a removed option stood. At the front, it moves every
            # number. This can go once no poll that 0.8.0 opened can be open.
            kept = (option for option in options if option not in edit.added_options)
            options = edit.previous_options or (*edit.removed_options, *kept)
        else:
            continue
        yield change, options


def list_added_options(poll: Poll, changes: Sequence[PollChange]) -> dict[str, int]:
    """Return the present options that some changes added, each with the audit entry that last added it."""
    added = {option: change.seq for change in changes if change.edit for option in change.edit.added_options}
    return {option: added[option] for option in poll.options if option in added}
