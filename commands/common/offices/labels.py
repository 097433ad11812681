"""Texts about office holders."""

from collections.abc import Sequence

from bot.i18n import LazyText, Text
from bot.rendering.phrases import (
    join_with_overflow_count,
)
from storage.members.memberships import Member

MAX_NAMES_PER_SENTENCE = 20
"""Names that are listed in one sentence. Any others are only counted."""


def format_member_names(members: Sequence[Member]) -> LazyText:
    """Format members' names as a sentence, abbreviating a long list."""
    return Text(
        "{options}.",
        options=join_with_overflow_count([member.name for member in members], MAX_NAMES_PER_SENTENCE),
    )
