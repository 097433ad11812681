"""Add a webhook and email recipients to a group."""

from __future__ import annotations

from tests.support.harness import Actor
from tests.support.scenarios.invitations import letters
from tests.support.site import Site, text_of

LIST, BOARD = "list@example.net", "board@example.net"


async def add_recipients(site: Site, coordinator: Actor, webhook_url: str) -> None:
    """Add a webhook, a report recipient and a confirmed mailing list, and discard the resulting emails."""
    for line in (
        f"/webhook add {webhook_url}",
        f'/report schedule quarter receiver:"{BOARD}"',
        f"/group home add {LIST}",
    ):
        assert (await coordinator.says(line)).ok
    code = text_of((await letters(site))[LIST]).partition("code=")[2].split()[0]
    assert (await coordinator.says(f'/group allow "{code}"')).ok
    await letters(site)
