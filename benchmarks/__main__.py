"""The entry point of `make bench`, which prints each measurement and writes it to `bench.json`."""

import json
import logging
import sys
import traceback
from collections.abc import Iterator
from pathlib import Path

from benchmarks import (
    cards,
    clicks,
    closing,
    deadlines,
    digests,
    discord,
    growth,
    outbox,
    scaling,
    search,
    slack,
    starting,
    week,
    write_up,
    writer,
)
from benchmarks.errors import forbid_logged_errors
from benchmarks.measure import Measurement
from benchmarks.width import run as width
from bot.app.process import tune_garbage_collector

BENCHES = {
    "week": week.run_benchmark,
    "cards": cards.run_benchmark,
    "clicks": clicks.run_benchmark,
    "slack": slack.run_benchmark,
    "discord": discord.run_benchmark,
    "digests": digests.run_benchmark,
    "closing": closing.run_benchmark,
    "deadlines": deadlines.run_benchmark,
    "writer": writer.run_benchmark,
    "write_up": write_up.run_benchmark,
    "growth": growth.run_benchmark,
    "width": width.run_benchmark,
    "search": search.run_benchmark,
    "outbox": outbox.run_benchmark,
    "scaling": scaling.run_benchmark,
    "starting": starting.run_benchmark,
}


def main(names: list[str]) -> int:
    """Run the named benchmarks, or all of them, and return the exit code.

    A failing benchmark does not stop the others.
    """
    if unknown := [name for name in names if name not in BENCHES]:
        print(f"There is no bench {unknown[0]}. The options are: {', '.join(BENCHES)}", file=sys.stderr)
        return 2
    measures: list[Measurement] = []
    failed: list[str] = []
    print(f"{'measure':34} {'value':>12} {'unit':10} {'aim':>12} {'ratio':>8}", flush=True)
    for name in names or BENCHES:
        try:
            for measure in _run_checked(name):
                measures.append(measure)
                print(_format_row(measure), flush=True)
                lines = ",\n".join(json.dumps(item.to_json()) for item in measures)
                Path("bench.json").write_text(f"[\n{lines}\n]\n", encoding="utf-8")
        except Exception:  # noqa: BLE001 - it is printed, and the run fails
            traceback.print_exc()
            failed.append(name)
    if failed:
        print(f"Failed: {', '.join(failed)}. The others are in bench.json.", file=sys.stderr)
    return 1 if failed else 0


def _run_checked(name: str) -> Iterator[Measurement]:
    with forbid_logged_errors():
        yield from BENCHES[name]()


def _format_row(measure: Measurement) -> str:
    baseline = "" if measure.floor is None else f"{measure.floor:12,.4f}"
    ratio = "" if measure.ratio is None else f"{measure.ratio:7.2f}×"
    return f"{measure.name:34} {measure.value:12,.4f} {measure.unit:10} {baseline:>12} {ratio:>8}"


if __name__ == "__main__":
    logging.disable(logging.WARNING)  # Some benchmarks skip weeks at once, which logs late jobs.
    tune_garbage_collector()  # As a server does.
    sys.exit(main(sys.argv[1:]))
