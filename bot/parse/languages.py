"""Selection of the languages in which a request is parsed.

These are the languages of the user and the group, English, and any that the request's own words indicate.
"""

from threading import Lock
from typing import Final

from cachetools import LRUCache

from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Request, SystemActor
from bot.i18n import input_words
from bot.i18n.catalog import SOURCE_LANGUAGE

_MAX_CACHE_SIZE: Final = 10_000


class InputLanguageCache:
    """The input languages of each user in each channel, which are looked up when they first type there."""

    def __init__(self) -> None:
        self._languages: LRUCache[tuple[AccountRef | SystemActor, ChannelRef], tuple[str, ...]] = LRUCache(
            _MAX_CACHE_SIZE
        )
        self._lock = Lock()
        """Requests are also parsed in the store's threads."""

    def is_cached(self, request: Request) -> bool:
        """Return whether the languages for the request's author and channel are cached."""
        with self._lock:
            return (request.actor, request.channel) in self._languages

    def store(self, request: Request, *languages: str) -> None:
        """Cache the languages for the request's author and channel, and activate them."""
        with self._lock:
            self._languages[request.actor, request.channel] = languages
        self.activate(request)

    def activate(self, request: Request) -> None:
        """Make the current task or thread parse input in the languages of this request.

        These are the cached languages, or else the current ones, plus English and any detected in the
        request's text.
        """
        with self._lock:
            languages = self._languages.get((request.actor, request.channel), input_words.get_input_languages())
        input_words.set_input_languages(
            *languages,
            SOURCE_LANGUAGE,
            *input_words.detect_languages(request.line, *request.arguments.values()),
        )

    def clear(self) -> None:
        """Empty the cache after a language setting has changed. A group's language affects many entries."""
        with self._lock:
            self._languages.clear()
