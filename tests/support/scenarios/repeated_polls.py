"""Polls with every voting method and setting, and the check that their copies are faithful."""

from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any

from storage.polls import polls
from storage.services.store import Store
from storage.session import UnitOfWork

_OPTIONS = 'options:"Lima, Peru | Oslo | Rome"'
SETTINGS = {
    "proposals": [
        'method:vote threshold:2/3 quorum:all text:"See the draft." link:https://example.org/draft',
        "method:vote group_threshold:2/3 group_quorum:1/2 groups:2 binding:no votes:live",
        "method:consent",
        "method:call-for-consensus quorum:2",
        "method:call-for-consensus binding:no",
        "method:rough-consensus",
        "method:consent threshold:3/4",
        'method:vote threshold:"2/3 each"',
    ],
    "options": [
        f"method:choice {_OPTIONS} threshold:2/3 votes:secret",
        f"method:approval {_OPTIONS} max:2 binding:no votes:live add_options:yes",
        f"method:ranked {_OPTIONS} rule:scottish-stv seats:2 votes:secret publish:yes",
        f"method:ranked {_OPTIONS} rule:schulze",
        f"method:dots {_OPTIONS} budget:7",
        f"method:score {_OPTIONS}",
        "method:answers",
        'method:availability options:"20 december 10:00-11:30 | 21 december 10:00-11:30"',
    ],
}
"""In batches, each of which stays within a facilitator's daily quota."""
_COLUMNS = (
    "text",
    "link",
    "options",
    "method",
    "rules",
    "visibility",
    "is_binding",
    "category",
)


def _read_settings(number: int, tx: UnitOfWork) -> dict[str, Any]:
    poll = polls.find_by_number(tx, 1, number)
    assert poll is not None, f"P-{number} was not posted"
    return {name: getattr(poll, name) for name in _COLUMNS}


async def read_settings(store: Store, number: int) -> dict[str, Any]:
    """Return what a poll of the first group must share with its copy."""
    return await store.read(partial(_read_settings, number))


async def assert_copies_are_faithful(
    store: Store, batch: str, send: Callable[[str], Awaitable[object]], repeat: Callable[[str], Awaitable[object]]
) -> None:
    """Open each poll of a batch by passing a line to `send`, pass its id to `repeat`, and compare the two polls."""
    for index, settings in enumerate(SETTINGS[batch]):
        number = 2 * index + 1
        await send(f'poll open "Question {number}?" {settings}')
        await repeat(f"P-{number}")
        original = await read_settings(store, number)
        copy = await read_settings(store, number + 1)
        assert copy == original, f"{settings}: {copy} differs from {original}"


async def store_longest_text(store: Store) -> str:
    """Give the first poll a background that only the browser can submit, and return it."""
    text = "Tea. " * 3999 + "Milk."
    await store.write(lambda tx: tx.get_one(polls.Poll, 1).sqlmodel_update({"text": text}))
    return text
