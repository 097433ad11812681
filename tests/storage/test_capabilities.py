"""Storage follows the capabilities that platforms declare, whatever their names."""

import pytest

from bot.addresses import AccountRef
from bot.contracts.interactions import CapabilityRegistry, PlatformCapabilities
from bot.domain.delivery_log import DeliveryReason
from storage.account import notifications
from storage.db.database import Database
from storage.services.store import Store
from storage.session import UnitOfWork
from tests.support.harness import START


@pytest.mark.parametrize(("requires_opt_in", "obstacle"), [(True, DeliveryReason.NOT_OPTED_IN), (False, None)])
async def test_private_messages_wait_for_a_required_opt_in(
    database_url: str, requires_opt_in: bool, obstacle: DeliveryReason | None
) -> None:
    def find_obstacle(tx: UnitOfWork) -> DeliveryReason | None:
        settings = notifications.find_settings(
            tx, tx.get_or_create_person(AccountRef("pager", "", "ana"), "Ana", START)
        )
        assert settings is not None
        return settings.find_unreachable_reason(START)

    database = Database(database_url)
    database.acquire_lock()
    database.create_or_check_schema()
    store = Store(database, CapabilityRegistry({"pager": PlatformCapabilities(requires_opt_in=requires_opt_in)}))
    try:
        assert await store.write(find_obstacle) == obstacle
    finally:
        store.close()
        database.release_lock()
