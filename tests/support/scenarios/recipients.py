"""Add a webhook and a mailing list to a group."""

from tests.support.harness import Actor
from tests.support.scenarios.invitations import collect_emails
from tests.support.web.site import Site, get_email_text

LIST = "list@example.net"


async def add_recipients(site: Site, coordinator: Actor, webhook_url: str) -> None:
    """Add a webhook and a confirmed mailing list, and discard the resulting emails."""
    for line in (
        f"/webhook add {webhook_url}",
        f"/group channel add {LIST}",
    ):
        await coordinator.send(line)
    code = get_email_text((await collect_emails(site))[LIST]).partition("code=")[2].split()[0]
    await coordinator.send(f'/group allow "{code}"')
    await collect_emails(site)
