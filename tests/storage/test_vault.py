"""The vault encrypts platform secrets at rest and binds each value to its key."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from bot.ports import ADDRESSES, UnavailableError
from storage.db.store import Store
from storage.engine.vault import VAULT, StoredVault, forget
from storage.session import UnitOfWork

SECRET = "a long and random text"


async def rows(store: Store) -> list[tuple[str, ...]]:
    return await store.read(lambda tx: list(tx.exec(sa.select(VAULT.c.space, VAULT.c.key, VAULT.c.value))))


def forget_all(tx: UnitOfWork, space: str) -> None:
    tx.exec(sa.delete(VAULT).where(VAULT.c.space.startswith(space)))


async def test_what_was_put_is_found_again_and_can_be_forgotten(store: Store) -> None:
    vault = StoredVault(store, SECRET)
    assert await vault.get("slack", "T1") is None
    await vault.put("slack", "T1", "xoxb-1 é")
    await vault.put("slack", "T1", "xoxb-2 é")
    await vault.put("slack", "T2", "xoxb-3")
    await vault.put("discord", "T1", "other")
    assert await vault.get("slack", "T1") == "xoxb-2 é"
    assert await vault.all("slack") == {"T1": "xoxb-2 é", "T2": "xoxb-3"}
    await vault.drop("slack", "T1")
    await vault.drop("slack", "T9")
    assert await vault.all("slack") == {"T2": "xoxb-3"}


async def test_an_address_is_found_without_reading_all(store: Store) -> None:
    """This includes addresses that were stored before the index existed, but not erased ones."""
    vault = StoredVault(store, SECRET)
    await vault.put(ADDRESSES, "web:/a", "Amina@example.org")
    await store.write(lambda tx: forget_all(tx, "plain.mailbox mail"))
    await vault.put(ADDRESSES, "web:/b", "amina@example.org")
    assert await vault.keys(ADDRESSES, "AMINA+forum@example.org") == ["web:/a", "web:/b"]
    await vault.put(ADDRESSES, "web:/b", "ben@example.org")
    assert await vault.keys(ADDRESSES, "amina@example.org") == ["web:/a"]
    await store.write(lambda tx: forget(tx, "web:/a"))
    assert await vault.keys(ADDRESSES, "amina@example.org") == []
    assert not [row for row in await rows(store) if "amina" in str(row).lower()]


async def test_nothing_secret_stands_in_the_database(store: Store) -> None:
    await StoredVault(store, SECRET).put("slack", "T1", "xoxb-1")
    ((_, _, value),) = await rows(store)
    assert "xoxb" not in value
    # Another process with the same key can read it.
    assert await StoredVault(store, SECRET).get("slack", "T1") == "xoxb-1"


async def test_another_key_reads_nothing(store: Store) -> None:
    await StoredVault(store, SECRET).put("slack", "T1", "xoxb-1")
    with pytest.raises(UnavailableError, match="CONVENOR_SECRET_KEY"):
        await StoredVault(store, "another").get("slack", "T1")


async def test_a_row_means_nothing_in_another_place(store: Store) -> None:
    vault = StoredVault(store, SECRET)
    await vault.put("slack", "T1", "xoxb-1")
    moved = sa.update(VAULT).values(key="T2")
    await store.write(lambda tx: tx.exec(moved).rowcount)
    with pytest.raises(UnavailableError, match="does not stand where it was put"):
        await vault.get("slack", "T2")


async def test_without_a_key_only_what_is_no_secret_is_kept(store: Store) -> None:
    vault = StoredVault(store, None)
    with pytest.raises(UnavailableError, match="Set CONVENOR_SECRET_KEY"):
        await vault.put("slack", "T1", "xoxb-1")
    await vault.put("plain.discord", "commands", "abc")
    assert await vault.get("plain.discord", "commands") == "abc"
    assert await rows(store) == [("plain.discord", "commands", "abc")]
