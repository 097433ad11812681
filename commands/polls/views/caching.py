"""A cache for views that thousands of voters get alike."""

from collections.abc import Callable
from functools import lru_cache
from typing import override

from storage.polls.polls import Poll

_COLUMN_NAMES = tuple(Poll.model_fields)


class _PollKey:
    """A poll as a cache key. Keys are equal if their polls had the same values when the keys were made."""

    def __init__(self, poll: Poll) -> None:
        self.poll = poll
        loaded = vars(poll)  # This is much faster than reading each attribute through SQLAlchemy.
        self.values = [loaded[name] if name in loaded else getattr(poll, name) for name in _COLUMN_NAMES]
        self._hash = hash(poll.key)

    @override
    def __hash__(self) -> int:
        return self._hash

    @override
    def __eq__(self, other: object) -> bool:
        return isinstance(other, _PollKey) and self.values == other.values


def cache_by_poll[*Args, View](render: Callable[[Poll, *Args], View]) -> Callable[[Poll, *Args], View]:
    """Cache an immutable view that depends only on a poll's own columns and on further, hashable arguments."""

    def render_key(key: _PollKey, args: tuple[*Args]) -> View:
        return render(key.poll, *args)

    cached = lru_cache(maxsize=256)(render_key)
    return lambda poll, *args: cached(_PollKey(poll), args)
