"""Extend `played_once` of tests/support/snapshot.py to a site, with its emails and its visitors' cookies.

What the web keeps only in memory is as after a restart: how often somebody asked, and the pages that were sent. So a
test of such limits plays its beginning itself.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Hashable
from dataclasses import fields, is_dataclass, replace
from email.message import EmailMessage
from functools import wraps
from typing import Any, Concatenate, ParamSpec, TypeVar, cast

from yarl import URL

from tests.support.harness import Actor
from tests.support.site import Site, Visitor
from tests.support.snapshot import Snapshot, is_untouched

P = ParamSpec("P")
R = TypeVar("R")
SetUp = Callable[Concatenate[Site, P], Awaitable[R]]


def played_once(set_up: SetUp[P, R]) -> SetUp[P, R]:
    """The first site plays it. Later ones with the same settings, where nothing has happened yet, get its snapshot."""
    played: dict[Hashable, tuple[Snapshot, list[EmailMessage], R]] = {}

    @wraps(set_up)
    async def begin(site: Site, /, *args: P.args, **kwargs: P.kwargs) -> R:
        letters = site.letters
        if letters.refused or letters.away or not is_untouched(site.world):
            return await set_up(site, *args, **kwargs)
        key = (*site.settings.items(), site.world.now, args, *kwargs.items())
        if key not in played:
            result = await set_up(site, *args, **kwargs)
            played[key] = Snapshot(site.world), [*letters.interaction], _for_site(site, result)
            return result
        snapshot, came, result = played[key]
        snapshot.restore(site.world)
        letters.interaction = [*came]
        return cast(R, _for_site(site, result))

    return begin


def _for_site(site: Site, result: Any) -> Any:
    """A copy of what a set-up returns, with people of this site."""
    match result:
        case Site():
            return site
        case Actor(name=name):
            return site.world.person(name)
        case Visitor(http=http):
            visitor = site.visitor()
            visitor.http.cookie_jar.update_cookies(
                {each.key: each for each in http.cookie_jar}, URL(site.url)
            )
            return visitor
        case tuple():
            return tuple(_for_site(site, each) for each in result)
        case dict():
            return {key: _for_site(site, each) for key, each in result.items()}
        case _ if is_dataclass(result) and not isinstance(result, type):
            values = {each.name: getattr(result, each.name) for each in fields(result)}
            return replace(result, **_for_site(site, values))
        case _:
            assert result is None or isinstance(result, str | EmailMessage), (
                "It would be shared by all tests."
            )
            return result
