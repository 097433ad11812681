"""Verification of exported audit logs.

An earlier export or hash exposes a forgery, even if all of its hashes were recomputed.
"""

import json
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest

from bot.app.cli import main
from bot.domain import audit_chain, audit_export
from tests.support.harness import START

PUBLIC_ENTRIES = (1, 2, 4, 6, 7)
"""Sequence numbers of the public entries. Only the digests of the others are exported."""
Entries = list[Any]


def make_entry(seq: int, text: str = "") -> dict[str, Any]:
    timestamp = audit_chain.format_timestamp(START + timedelta(days=seq))
    return {"seq": seq, "at": timestamp, "said": text or f"no. {seq}", "salt": "x"}


def get_digest(item: Any) -> str:
    return item if isinstance(item, str) else audit_chain.hash_entry(audit_chain.to_canonical_json(item))


def make_entries() -> Entries:
    return [item if item["seq"] in PUBLIC_ENTRIES else get_digest(item) for item in map(make_entry, range(1, 9))]


def compute_chain(entries: Entries) -> list[str]:
    previous, chain = audit_chain.GENESIS_HASH, []
    for item in entries:
        previous = audit_chain.compute_chain_hash(previous, get_digest(item))
        chain.append(previous)
    return chain


def write_export(folder: Path, entries: Entries, name: str = "record.json", head: str = "") -> str:
    """Write an export and return its path. Its head hash is correct unless `head` is given."""
    path = folder / name
    path.write_text(json.dumps({"group": "Tea", "fingerprint": head or compute_chain(entries)[-1], "entries": entries}))
    return str(path)


def renumber_entries(entries: Entries) -> Entries:
    return [{**item, "seq": seq} if isinstance(item, dict) else item for seq, item in enumerate(entries, 1)]


def change_entry(entries: Entries) -> Entries:
    return [*entries[:3], {**entries[3], "said": "another"}, *entries[4:]]


FORGERIES: dict[str, tuple[Callable[[Entries], Entries], str]] = {
    "changed": (change_entry, "entry 4"),
    "left out": (lambda entries: renumber_entries(entries[:3] + entries[4:]), "entry 4"),
    "added": (lambda entries: renumber_entries([*entries[:3], make_entry(4, "new"), *entries[3:]]), "entry 4"),
    "swapped": (lambda entries: renumber_entries([*entries[:5], entries[6], entries[5], entries[7]]), "entry 6"),
    "another one hidden": (lambda entries: [*entries[:2], "0" * 64, *entries[3:]], "entry 3"),
    "the end cut off": (lambda entries: entries[:-1], "the entries after 7 have been removed"),
    "all but the last line gone": (lambda entries: entries[-1:], "entry 1"),
}


@pytest.mark.parametrize("forgery", FORGERIES)
def test_forged_export_is_detected(forgery: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    entries = make_entries()
    forge, where = FORGERIES[forgery]
    older, forged = write_export(tmp_path, entries, "older.json"), write_export(tmp_path, forge(entries))
    assert main(["verify", forged]) == 0, "alone, a clever forgery fits together"
    assert "a hash that you saved earlier" in capsys.readouterr().out
    assert main(["verify", forged, older]) == 1
    assert (where if forgery == "the end cut off" else f"Changed: {where}") in capsys.readouterr().out
    for seen in (f"8-{compute_chain(entries)[-1]}", compute_chain(entries)[-1]):
        assert main(["verify", forged, "--seen", seen]) == 1
        assert "Changed: " in capsys.readouterr().out
    stale_head = write_export(tmp_path, forge(entries), head=compute_chain(entries)[-1])
    assert main(["verify", stale_head]) == 1, "with the old fingerprint it does not even fit together"


def test_withheld_entry_is_listed_and_passes(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    entries = make_entries()
    redacted = [*entries[:3], get_digest(entries[3]), *entries[4:]]
    older, current = write_export(tmp_path, entries, "older.json"), write_export(tmp_path, redacted)
    assert main(["verify", current, older]) == 0
    assert "No longer public, but unchanged: entry 4." in capsys.readouterr().out
    assert main(["verify", older, current]) == 0, "more to read is no change"


def test_honest_downloads_in_the_wrong_order_are_not_called_changed(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    entries = make_entries()
    older, current = write_export(tmp_path, entries[:6], "older.json"), write_export(tmp_path, entries)
    assert main(["verify", older, current]) == 1, "a log that was cut off looks the same"
    output = capsys.readouterr().out
    assert "give the newer file first" in output
    assert "Changed" not in output


def test_extended_log_verifies_as_unchanged(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    entries = make_entries()
    older, current = write_export(tmp_path, entries[:6], "older.json"), write_export(tmp_path, entries)
    seen = f"6-{compute_chain(entries)[5]}"
    for evidence in ([older], ["--seen", seen], ["--seen", f"https://example.org/tea/audit#{seen}"]):
        assert main(["verify", current, *evidence]) == 0
        assert capsys.readouterr().out.startswith("Unchanged since Mon 7 Dec")
    assert main(["verify", current, "--seen", compute_chain(entries)[4]]) == 0
    assert "entries 1 to 5." in capsys.readouterr().out
    assert main(["verify", current]) == 0
    assert capsys.readouterr().out.splitlines() == [
        "8 entries are consistent. Public entries: 5.",
        "To detect changes, compare the file with a hash that you saved earlier.",
        f"Save the current hash: 8-{compute_chain(entries)[-1]}",
    ]


def test_abbreviated_hash_is_rejected(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    current = write_export(tmp_path, make_entries())
    assert main(["verify", current, "--seen", compute_chain(make_entries())[-1][:16]]) == 2
    assert "all 64 characters" in capsys.readouterr().err


HOSTILE_FILES = {
    "nothing": "",
    "no JSON": "<html>",
    "cut off": '{"group": "Tea", "fingerprint": "0", "entries": [',
    "no record": "[]",
    "nested deeply": '{"group": ' + "[" * 200_000,
    "an entry nested deeply": '{"group": "", "fingerprint": "", "entries": [' + '{"a":' * 100_000,
    "not a number": '{"group": "", "fingerprint": "", "entries": [{"seq": 1, "x": NaN}]}',
    "a broken number": '{"group": "", "fingerprint": "", "entries": [{"seq": 1, "x": 1.5}]}',
    "a number without end": '{"group": "", "fingerprint": "", "entries": [{"seq": ' + "9" * 9999 + "}]}",
    "half a letter": '{"group": "", "fingerprint": "", "entries": [{"seq": 1, "x": "\\ud800"}]}',
    "a name twice": '{"group": "", "fingerprint": "", "entries": [{"seq": 1, "seq": 1}]}',
    "an odd entry": '{"group": "", "fingerprint": "", "entries": [null]}',
    "escape codes": '{"group": "", "fingerprint": "", "entries": [{"seq": "\\u001b[2J"}]}',
    "an odd moment": '{"group": "", "fingerprint": "", "entries": [{"seq": 1, "at": "\\u001b[2J"}]}',
}


@pytest.mark.parametrize("case", HOSTILE_FILES)
def test_hostile_file_produces_a_one_line_error(case: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = tmp_path / "record.json"
    path.write_text(HOSTILE_FILES[case])
    assert main(["verify", str(path)]) in (1, 2)
    output = "".join(capsys.readouterr())
    assert output.count("\n") == 1
    assert len(output) < 160
    assert output.strip().isprintable()


def test_export_round_trips() -> None:
    bodies = [(audit_chain.to_canonical_json(make_entry(seq, 'é "x"\n')), seq != 2) for seq in (1, 2, 3)]
    head = compute_chain([json.loads(body) for body, _ in bodies])[-1]
    export = audit_export.parse_audit_file(audit_export.format_audit_file('Tea "é"', head, bodies))
    assert (len(export.entry_digests), sorted(export.public_entry_times)) == (3, [1, 3])
    assert export.head_checkpoint == audit_export.AuditCheckpoint(head, 3)
