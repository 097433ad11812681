"""The cost of unused languages: parsing one line with all catalogues installed, and with none."""

from __future__ import annotations

import tracemalloc
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from adapters.console.simulation import account, where
from bot.engine.dispatcher import Engine
from bot.framework.registry import Registry
from bot.i18n import catalog, input_words
from bot.models.interactions import Request, RequestSource
from bot.system import SystemClock, generate_key
from commands import FEATURES
from tests.bench.measure import ROUNDS, Measure, Pace, rates, timed

LINE = '/action add "Write the report" @ben due:friday'
CALLS = 2000
_USED = "en"


def run() -> Iterator[Measure]:
    engine: Engine[Any] = Engine(Registry(FEATURES), None, SystemClock(), generate_key)  # type: ignore[arg-type]
    request = Request(
        id="1", actor=account("ana"), channel=where("ana", "#main"), source=RequestSource.LINE, line=LINE
    )
    with_catalogs, without_catalogs = Pace(), Pace()
    catalog_folder = catalog.FOLDER
    with TemporaryDirectory() as empty:
        folders = [(with_catalogs, catalog_folder), (without_catalogs, Path(empty))]
        for _ in range(ROUNDS):
            folders.reverse()  # Alternate the order, since the first run finds the CPU in a different state.
            for throughput, folder in folders:
                _open(folder)
                engine.parser.parse(request)
                with throughput.of(CALLS):
                    for _ in range(CALLS):
                        engine.parser.parse(request)
    _open(catalog_folder)
    yield from rates("languages.line", "lines/s", with_catalogs, without_catalogs)
    tracemalloc.start()
    first = timed(lambda: engine.parser.parse(request))
    retained_bytes, _ = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    yield Measure("languages.first_line_ms", 1000 * first, "ms")
    yield Measure("languages.memory_kib", retained_bytes / 1024, "KiB")


def _open(folder: Path) -> None:
    """Reset the caches and load this folder's catalogues, as for an English-speaking user after startup."""
    catalog.FOLDER = folder
    for cached in (input_words.known, input_words._known_of, input_words._telling, input_words.vocabulary):
        cached.cache_clear()
    input_words.read_in(_USED)
