"""Requests for every page of the page table, as any user of the simulated chat."""

import re
from collections.abc import Iterable, Mapping
from http.cookies import SimpleCookie
from itertools import product

from yarl import URL

from adapters.common.links.claims import SessionClaims
from adapters.common.links.sessions import SessionCookies
from adapters.console.users import make_console_account
from adapters.web.pages import list_pages
from adapters.web.pages.account import ACCOUNT_PAGE, INBOX_PAGE
from bot.addresses import AccountRef
from storage.account import linking
from storage.members import people
from storage.services.database_vault import DatabaseVault
from storage.session import UnitOfWork
from tests.support.web.site import SECRET, Site, WebClient, WebPage

_PARAMETER = re.compile(r"\{(?:\w+:)?(\w+)\}")
_QUERY_STRINGS = {"/settings/rules/review": "?preset=consent"}
"""The pages that need a filter."""


def list_page_paths(values: Mapping[str, Iterable[str]]) -> list[str]:
    """List the paths of all pages. `values` has those of each kind of parameter, such as "group" or "P"."""
    return [
        _PARAMETER.sub("{}", page.path).format(*chosen) + _QUERY_STRINGS.get(page.path.partition("}")[2], "")
        for page in list_pages()
        for chosen in product(*(values[kind] for kind in _PARAMETER.findall(page.path)))
    ]


async def sign_in_as(site: Site, name: str) -> WebClient:
    """Link a web account to a chat user, and return a client with its session. "" gives an anonymous client."""
    if not name:
        return site.make_client()
    world = site.world
    chat_account, web_account = make_console_account(name), AccountRef.from_email_account_key(name)

    def link_accounts(tx: UnitOfWork) -> None:
        person_id = tx.get_or_create_person(chat_account, name, world.now)
        people.add_account(tx, person_id, web_account)
        linking.set_preferred_account(tx, person_id, chat_account)

    await world.app.store.write(link_accounts)
    return sign_in_again(site, name)


def sign_in_again(site: Site, name: str) -> WebClient:
    """Return a client with a new session for somebody whom `sign_in_as` has given a web account."""
    client, world = site.make_client(), site.world
    store, web_account = world.app.store, AccountRef.from_email_account_key(name)
    sessions = SessionCookies(site.platform.links, store, DatabaseVault(store, SECRET), world.simulation.clock)
    headers = sessions.make_sign_in_headers(SessionClaims(web_account.user, is_verified_sign_in=True))
    client.http.cookie_jar.update_cookies(SimpleCookie(headers["Set-Cookie"]), URL(site.url))
    return client


async def read_pages(client: WebClient, paths: Iterable[str], language: str = "en") -> dict[str, WebPage]:
    """Request pages, and check that each is either shown or not found. A personal page may ask to sign in."""
    pages = {path: await client.get(path, **{"Accept-Language": language}) for path in paths}
    failed = {
        path: page.status
        for path, page in pages.items()
        if page.status not in (200, 404) and not (page.status == 403 and path in (INBOX_PAGE.path, ACCOUNT_PAGE.path))
    }
    assert not failed, failed
    return pages
