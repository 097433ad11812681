"""The generated charter documentation matches the presets."""

from __future__ import annotations

import re

import pytest

from commands.governance.charters.selectors import load_presets
from scripts.docs import charters

GUIDE = charters.CHARTERS_DIR.parent / "reference" / "decision-rules.md"


@pytest.mark.parametrize("name", load_presets())
def test_charter_page_is_up_to_date(name: str) -> None:
    committed = (charters.CHARTERS_DIR / f"{name}.md").read_text(encoding="utf-8")
    assert committed == charters.render_charter_page(load_presets()[name]), (
        "to write the pages: .venv/bin/python -m scripts.docs.charters"
    )


def test_there_is_exactly_one_page_per_preset() -> None:
    assert {page.stem for page in charters.CHARTERS_DIR.glob("*.md")} == set(load_presets())


def test_guide_links_to_every_page() -> None:
    linked = re.findall(r"\]\(\.\./charters/([a-z0-9-]+)\.md\)", GUIDE.read_text(encoding="utf-8"))
    assert set(linked) == set(load_presets())
