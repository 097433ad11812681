"""`convenor deliveries`."""

import json
from pathlib import Path

import pytest

from bot.app import deliveries
from bot.domain.delivery_log import DeliveryState
from tests.support.processes.program import run_convenor

SCRIPT = """
ana: /group create "Tea"
ben: /member join "civil society"
ben: /settings messages:off
ana: /poll open "Adopt?" closes:"3 december 12:00"
ben: /reminder add "Agenda" "2 december 15:00"
ben: /reminder add "Slides" "20 december 15:00"
+2d
"""
SINCE = "2026-12-01T00:00Z"


def test_log_is_listed_and_filtered(tmp_path: Path) -> None:
    script, url = tmp_path / "week.play", f"sqlite:///{tmp_path / 'convenor.db'}"
    script.write_text(SCRIPT, encoding="utf-8")
    assert (
        run_convenor("play", str(script), "--database", url, "--start", "2026-12-01T10:00Z", folder=tmp_path).returncode
        == 0
    )

    def run(*options: str) -> list[str]:
        result = run_convenor("deliveries", "--database", url, *options, folder=tmp_path)
        assert (result.returncode, result.stderr) == (0, "")
        return result.stdout.splitlines()

    assert run("--since", SINCE, "--person", "BEN") == [
        "TIME (UTC)        STATE    KIND       ITEM  PERSON  GROUP  REASON",
        ("2026-12-02 09:00  dropped  new        P-1   ben     Tea    opted_out: direct messages are turned off"),
        "2026-12-02 15:00  sent     requested  N-1   ben     Tea    scheduled: at the scheduled time",
        "2026-12-20 15:00  held     requested  N-2   ben     Tea    scheduled: at the scheduled time",
    ]
    (entry,) = map(json.loads, run("--since", SINCE, "--state", "sent", "--item", "n-1", "--json"))
    assert (entry["person"], entry["platform"], entry["send_at"]) == (
        "ben",
        "console",
        "2026-12-02T15:00:00Z",
    )
    assert len(run("--since", "2026-12-03", "--json")) == 1, "only what is still held"
    assert run("--since", "2d", "--state", "failed")[0].startswith("No entries match.")


@pytest.mark.parametrize(
    ("options", "code", "message"),
    [(("--since", "yesterday"), 2, "use an age such as 12h or 2d"), ((), 1, "There is no database at")],
)
def test_errors_are_reported(tmp_path: Path, options: tuple[str, ...], code: int, message: str) -> None:
    result = run_convenor("deliveries", "--database", f"sqlite:///{tmp_path / 'none.db'}", *options, folder=tmp_path)
    assert (result.returncode, message in result.stderr) == (code, True)


def test_every_state_can_be_chosen() -> None:
    assert tuple(DeliveryState) == deliveries.DELIVERY_STATES
