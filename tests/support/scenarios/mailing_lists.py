"""Add a mailing list to a group."""

from tests.adapters.email.fake_mailing_list import LIST_ADDRESS, FakeMailingList
from tests.support.harness import Actor
from tests.support.web.site import get_email_text


async def add_mailing_list(mailing_list: FakeMailingList, coordinator: Actor) -> None:
    """Add the mailing list as a channel of the group, and confirm it with the emailed code."""
    await coordinator.send(f"/group channel add {LIST_ADDRESS}")
    code = get_email_text(await mailing_list.wait_for_post(1)).partition("code=")[2].split()[0]
    assert f"Added: {LIST_ADDRESS}." in (await coordinator.send(f"/group allow {code}")).text
