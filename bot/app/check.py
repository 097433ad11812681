"""`convenor check`: what is wrong with an installation, and how to mend it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from datetime import UTC, datetime
from pathlib import Path
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from bot.app import plugins
from bot.i18n import catalog
from bot.ports import CheckResult
from bot.settings import BadSettings, Settings

BUILT = datetime(2026, 1, 1, tzinfo=UTC)
"""This version is younger. A clock that shows less is wrong."""
SHOWN = 5
"""Findings that are mended alike: there may be thousands of channels in which we cannot post."""


def of_settings(settings: Settings) -> Iterator[CheckResult]:
    """Whether settings are missing."""
    yield CheckResult("configuration", "every setting can be read")
    for half in settings.halves:
        yield CheckResult("configuration", "is not complete", half)
    if not settings.platforms and not plugins.installed(plugins.PLATFORMS):
        yield CheckResult("platforms", "none is set, so convenor run opens the playground")


def of_packages() -> Iterator[CheckResult]:
    """What other packages add. It runs with all our rights, so operators should know of it."""
    for kind, group in (("feature", plugins.FEATURES), ("platform", plugins.PLATFORMS)):
        for entry in plugins.installed(group):
            yield CheckResult(f"{kind} {entry.name}", f"comes from another package: {entry.value}")


def of_files(*files: Path) -> Iterator[CheckResult]:
    """Files that hold tokens: only their owner may read them."""
    for file in files:
        if file.exists() and file.stat().st_mode & 0o077:
            yield CheckResult(file.name, "others on this machine can read it", f"Run: chmod 600 {file.name}")


def of_bad_settings(bad: BadSettings) -> Iterator[CheckResult]:
    for fault in bad.faults:
        yield CheckResult("configuration", "cannot be used", fault)


def of_clock(now: datetime) -> Iterator[CheckResult]:
    """Whether the clock is plausible, and time zones work."""
    if now < BUILT:
        yield CheckResult("clock", f"it shows {now:%Y-%m-%d %H:%M} UTC", "Set this machine's clock.")
    else:
        yield CheckResult("clock", f"{now:%Y-%m-%d %H:%M} UTC")
    try:
        summer = datetime(2026, 7, 1, 12, tzinfo=ZoneInfo("Europe/Paris"))
    except ZoneInfoNotFoundError:
        yield CheckResult("zones", "there is no data on time zones", "Run: make setup")
        return
    if summer.utcoffset() == datetime(2026, 1, 1, 12, tzinfo=summer.tzinfo).utcoffset():
        yield CheckResult("zones", "the data on time zones knows no summer time", "Run: make setup")
    else:
        yield CheckResult("zones", "known, with their summer times")


def of_languages() -> CheckResult:
    try:
        names = [catalog.get_native_name(language) for language in catalog.list_languages()]
    except (OSError, ValueError) as broken:
        return CheckResult(
            "languages", f"a catalogue cannot be read ({broken})", "Get the files of this version again."
        )
    return CheckResult("languages", ", ".join(names))


def report(findings: Iterable[CheckResult]) -> Iterator[tuple[str, bool]]:
    """The text of each finding, and whether it is well. Of many that are alike, the others are counted."""
    alike: Counter[tuple[str, bool]] = Counter()
    for finding in findings:
        alike[finding.mend or finding.found, not finding.mend] += 1
        if alike[finding.mend or finding.found, not finding.mend] > SHOWN:
            continue
        state = "wrong" if finding.mend else "look" if finding.unsure else "ok"
        line = f"{state:5}  {finding.about}: {finding.found}"
        yield (f"{line}\n       {finding.mend}" if finding.mend else line), not finding.mend
    for (text, well), count in alike.items():
        if count > SHOWN:
            yield f"{'ok' if well else 'wrong':5}  {count - SHOWN:,} more like this: {text}", well
