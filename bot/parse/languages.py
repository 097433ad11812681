"""In which languages is a request read? In those of who typed it and of the group, in English, and in those that its
own words tell."""

from __future__ import annotations

from typing import Final

from bot.addresses import AccountRef, ChannelRef
from bot.i18n import input_words
from bot.i18n.catalog import SOURCE_LANGUAGE
from bot.models.interactions import Request, SystemActor

_MOST: Final = 10_000


class TypedLanguages:
    """The languages of people and places. They are looked up once, when somebody first types there."""

    def __init__(self) -> None:
        self._known: dict[tuple[AccountRef | SystemActor, ChannelRef], tuple[str, ...]] = {}

    def are_known(self, request: Request) -> bool:
        return (request.actor, request.channel) in self._known

    def note(self, request: Request, *languages: str) -> None:
        """Notes those of a person and a group, and reads in them from now on."""
        if len(self._known) > _MOST:
            self._known.clear()
        self._known[request.actor, request.channel] = languages
        self.read(request)

    def read(self, request: Request) -> None:
        """From now on, this task or thread reads in the languages of this request."""
        known = self._known.get((request.actor, request.channel), input_words.get_input_languages())
        input_words.read_in(
            *known, SOURCE_LANGUAGE, *input_words.told_by(request.line, *request.given.values())
        )

    def forget(self) -> None:
        """After a change of a language. That of a group is new for many."""
        self._known.clear()
