"""The cost of unused languages: parsing one line with all catalogues installed, and with none."""

from __future__ import annotations

import tracemalloc
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from adapters.console.simulation import make_console_account, make_console_channel
from benchmarks.measure import ROUNDS, Measurement, Throughput, compare_throughput, time_call
from bot.contracts.interactions import Request, RequestSource
from bot.engine.dispatcher import Engine
from bot.framework.registry import Registry
from bot.i18n import catalog, input_words
from bot.system import SystemClock, generate_key
from commands import FEATURES

LINE = '/action add "Write the report" @ben due:friday'
CALLS = 2000
_LANGUAGE = "en"


def run_benchmark() -> Iterator[Measurement]:
    engine: Engine[Any] = Engine(Registry(FEATURES), None, SystemClock(), generate_key)  # type: ignore[arg-type]
    request = Request(
        id="1",
        actor=make_console_account("ana"),
        channel=make_console_channel("ana", "#main"),
        source=RequestSource.LINE,
        line=LINE,
    )
    with_catalogs, without_catalogs = Throughput(), Throughput()
    catalog_folder = catalog.LOCALES_DIR
    with TemporaryDirectory() as empty:
        folders = [(with_catalogs, catalog_folder), (without_catalogs, Path(empty))]
        for _ in range(ROUNDS):
            folders.reverse()  # Alternate the order, since the first run finds the CPU in a different state.
            for throughput, folder in folders:
                _load_catalogs(folder)
                engine.parser.parse(request)
                with throughput.measure(CALLS):
                    for _ in range(CALLS):
                        engine.parser.parse(request)
    _load_catalogs(catalog_folder)
    yield from compare_throughput("languages.line", "lines/s", with_catalogs, without_catalogs)
    tracemalloc.start()
    first = time_call(lambda: engine.parser.parse(request))
    retained_bytes, _ = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    yield Measurement("languages.first_line_ms", 1000 * first, "ms")
    yield Measurement("languages.memory_kib", retained_bytes / 1024, "KiB")


def _load_catalogs(folder: Path) -> None:
    """Reset the caches and load this folder's catalogues, as for an English-speaking user after startup."""
    catalog.LOCALES_DIR = folder
    for cached in (
        input_words.list_all_input_languages,
        input_words._filter_supported,
        input_words._index_language_markers,
        input_words.load_vocabulary,
    ):
        cached.cache_clear()
    input_words.set_input_languages(_LANGUAGE)
