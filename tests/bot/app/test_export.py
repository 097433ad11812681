"""The `convenor export` command, which writes a group's calendar as an iCalendar file."""

import shutil
from datetime import UTC, datetime
from pathlib import Path

import pytest
from icalendar import Calendar

from tests.support.processes.program import run_convenor, run_play_script

SCRIPT = """ana: /group create "Tea WG" zone:Nairobi
ana: /member join government
ana: /poll open "Adopt the draft?" closes:2026-12-08T12:00
ana: /poll open "Send it?" closes:2026-12-10T12:00
ana: /poll cancel P-2 "Too early"
"""


@pytest.fixture(scope="module")
def seeded_folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("talked")
    assert all(step["ok"] for step in run_play_script(SCRIPT, folder, "--database", "sqlite:///tea.db"))
    return folder


@pytest.fixture
def database(seeded_folder: Path, tmp_path: Path) -> str:
    shutil.copytree(seeded_folder, tmp_path, dirs_exist_ok=True)
    return f"sqlite:///{tmp_path / 'tea.db'}"


def test_exported_calendar_is_valid_icalendar(tmp_path: Path, database: str) -> None:
    result = run_convenor("export", "tea wg", "--out", "tea.ICS", "--database", database, folder=tmp_path)
    assert result.returncode == 0, result.stderr
    assert result.stdout == "Exported the calendar of Tea WG to tea.ICS, with 2 events.\n"
    calendar = Calendar.from_ical((tmp_path / "tea.ICS").read_bytes())
    adopted, withdrawn = calendar.walk("VEVENT")
    assert adopted["SUMMARY"] == "P-1 closes: Adopt the draft?"
    assert adopted.decoded("DTSTART") == datetime(2026, 12, 8, 9, 0, tzinfo=UTC)  # 12:00 in Nairobi
    assert (adopted["STATUS"], adopted["SEQUENCE"]) == ("CONFIRMED", 0)
    assert (withdrawn["STATUS"], withdrawn["SEQUENCE"]) == ("CANCELLED", 1)
    # A changed event keeps its UID and gets a higher sequence number.
    run_play_script('+1d\nana: /poll extend P-1 2026-12-09T12:00 "Holidays"\n', tmp_path, "--database", database)
    assert run_convenor("export", "Tea WG", "--out", "b.ics", "--database", database, folder=tmp_path).returncode == 0
    later = Calendar.from_ical((tmp_path / "b.ics").read_bytes()).walk("VEVENT")[0]
    assert later["UID"] == adopted["UID"]
    assert later["SEQUENCE"] == 1
    assert later.decoded("DTSTART") == datetime(2026, 12, 9, 9, 0, tzinfo=UTC)
    assert later.decoded("DTSTAMP") > adopted.decoded("DTSTAMP")


@pytest.mark.parametrize(
    ("args", "code", "said"),
    [
        (["Tea WG", "--out", "tea.json"], 2, "ends in .ics"),
        (["Tea WG", "--out", "tea"], 2, "ends in .ics"),
        (["Coffee", "--out", "c.ics"], 1, "Its groups are: Tea WG."),
        (["Tea WG", "--out", "no/such/folder/c.ics"], 1, "cannot be written"),
        (["Tea WG"], 2, "--out"),
        ([], 2, "GROUP"),
    ],
)
def test_export_error_is_reported_in_one_line(
    tmp_path: Path, database: str, args: list[str], code: int, said: str
) -> None:
    result = run_convenor("export", *args, "--database", database, folder=tmp_path)
    assert (result.returncode, result.stdout) == (code, "")
    assert said in result.stderr
    assert result.stderr.count("\n") == 1


def test_open_group_is_preferred_and_a_key_resolves_ambiguity(tmp_path: Path, database: str) -> None:
    def export(code: int, name: str) -> str:
        result = run_convenor("export", name, "--out", "c.ics", "--database", database, folder=tmp_path)
        assert result.returncode == code, result.stderr
        return result.stdout + result.stderr

    def create_and_close(channel: str) -> None:
        close = f'ana #{channel}: /group close "Done." confirmed:yes'
        run_play_script(f"ana #{channel}: /group create Coffee\n{close}\n", tmp_path, "--database", database)

    create_and_close("one")
    run_play_script("ana #two: /group create Coffee\n", tmp_path, "--database", database)
    assert "with 0 events" in export(0, "coffee")
    run_play_script('ana #two: /group close "Done." confirmed:yes\n', tmp_path, "--database", database)
    ambiguous = export(1, "coffee")
    assert "Several groups are called" in ambiguous
    key = ambiguous.strip(".\n").rpartition(" ")[2]
    assert "with 0 events" in export(0, key)


def test_export_does_not_create_a_missing_database(tmp_path: Path) -> None:
    result = run_convenor(
        "export", "Tea", "--out", "t.ics", "--database", f"sqlite:///{tmp_path / 'x.db'}", folder=tmp_path
    )
    assert result.returncode == 1
    assert "There is no database" in result.stderr
    assert list(tmp_path.iterdir()) == []
