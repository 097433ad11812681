"""Stores without an engine, and groups to write to."""

from dataclasses import dataclass, field

from bot.addresses import ChannelRef
from bot.system import generate_key
from storage.db.database import Database
from storage.db.short_ids import allocate_number
from storage.groups import groups
from storage.services.store import Store
from storage.session import UnitOfWork
from tests.support.harness import START
from tests.support.samples import sample_feature


@dataclass(slots=True)
class StoreFactory:
    """A factory for stores on one database, which closes them all at the end."""

    url: str
    opened: list[Store] = field(default_factory=list)

    def open(self) -> Store:
        """Open another store, which the database sees as a separate instance of the bot."""
        store = Store(Database(self.url))
        self.opened.append(store)
        return store

    def close(self) -> None:
        """Close every store that was opened."""
        for store in self.opened:
            store.close()


def insert_group(tx: UnitOfWork, channel: str = "main") -> int:
    """Insert a group with one channel and return its id."""
    group = groups.create_group(tx, generate_key(), channel, "UTC", "en", START)
    groups.add_channel(tx, group, ChannelRef("console", "local", channel), START)
    return group


async def commit_group(store: Store, channel: str = "main") -> int:
    """Insert a group in its own transaction and return its id."""
    return await store.write(lambda tx: insert_group(tx, channel))


def increment_counter(tx: UnitOfWork, group: int) -> int:
    """Increment a group's counter and return the new value. This serves as a minimal write."""
    return allocate_number(tx, group, sample_feature.CUP_ID_PREFIX)


async def read_counter(store: Store, group: int) -> int:
    """Return how many calls of `increment_counter` have been committed."""
    return await store.read(lambda tx: sample_feature.count_cups(tx, group))
