"""Where a coordinator may not send webhooks."""

from tests.support.scenarios.groups import create_group
from tests.support.scenarios.refusals import assert_refused
from tests.support.web.site import Site


async def test_webhook_cannot_point_at_the_servers_own_network(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    for host in ("localhost", "10.0.0.1", "169.254.169.254"):
        await assert_refused(ana, f"/webhook add https://{host}/hook", "Webhooks to this address are blocked.")
