"""Add a mailing list to a group."""

from __future__ import annotations

from tests.adapters.email.fake_mailing_list import LIST, MailingList
from tests.support.harness import Actor
from tests.support.site import text_of


async def added(people: MailingList, coordinator: Actor, number: int = 1) -> None:
    """Add the mailing list as a channel of the group, and confirm it with the emailed code."""
    assert (await coordinator.says(f"/group home add {LIST}")).ok
    code = text_of(await people.post(number)).partition("code=")[2].split()[0]
    assert f"Added: {LIST}." in (await coordinator.says(f"/group allow {code}")).text
