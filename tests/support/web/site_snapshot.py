"""Cached set-up functions for a `Site`, including its emails and its clients' cookies (see snapshot.py).

State that the web platform holds only in memory, such as rate limits and pages already served, is not
restored. Tests of that state must run their set-up uncached.
"""

from collections.abc import Awaitable, Callable, Hashable
from dataclasses import fields, is_dataclass, replace
from email.message import EmailMessage
from functools import wraps
from typing import Any, Concatenate, cast

from yarl import URL

from tests.support.harness import Actor
from tests.support.snapshot import (
    WorldSnapshot,
    derive_setup_keys,
    find_cached_state,
    make_arguments_key,
    take_setup_snapshot,
)
from tests.support.web.site import Site, WebClient

type SiteSetup[**P, R] = Callable[Concatenate[Site, P], Awaitable[R]]


def cached_site_setup[**P, R](setup: SiteSetup[P, R]) -> SiteSetup[P, R]:
    """Decorate a set-up function so that it runs once, and later sites restore a snapshot of its effects.

    The snapshot is used only for the same settings and arguments, after the same cached set-ups or none.
    """
    cache: dict[Hashable, tuple[WorldSnapshot, list[EmailMessage], R]] = {}

    @wraps(setup)
    async def wrapper(site: Site, *args: P.args, **kwargs: P.kwargs) -> R:
        mail_server = site.mail_server
        state = find_cached_state(site.world)
        if state is None or not mail_server.is_ordinary:
            return await setup(site, *args, **kwargs)
        modules = site.world.app.engine.registry.initial_modules
        key = (*site.settings.items(), modules, state, len(mail_server.received), make_arguments_key(args, kwargs))
        if key not in cache:
            with derive_setup_keys(setup, state):
                result = await setup(site, *args, **kwargs)
            cache[key] = (
                take_setup_snapshot(site.world),
                [*mail_server.received],
                _copy_for_site(site, result),
            )
            return result
        snapshot, emails, result = cache[key]
        snapshot.restore(site.world)
        mail_server.received = [*emails]
        return cast(R, _copy_for_site(site, result))

    return cast("SiteSetup[P, R]", wrapper)  # `site` may be a keyword, which is how pytest calls a fixture.


def _copy_for_site(site: Site, result: Any) -> Any:
    """Copy a set-up function's result, binding its actors and clients to a site."""
    match result:
        case Site():
            return site
        case Actor(name=name):
            return site.world.get_actor(name)
        case WebClient(http=http):
            client = site.make_client()
            client.http.cookie_jar.update_cookies({cookie.key: cookie for cookie in http.cookie_jar}, URL(site.url))
            return client
        case tuple():
            return tuple(_copy_for_site(site, item) for item in result)
        case dict():
            return {key: _copy_for_site(site, item) for key, item in result.items()}
        case _ if is_dataclass(result) and not isinstance(result, type):
            values = {field.name: getattr(result, field.name) for field in fields(result)}
            return replace(result, **_copy_for_site(site, values))
        case _:
            assert result is None or isinstance(result, str | EmailMessage), "This value would be shared between tests."
            return result
