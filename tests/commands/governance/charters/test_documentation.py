"""The generated charter documentation matches the presets."""

from __future__ import annotations

import re

from commands.governance.charters.lookup import presets
from docs.charters import make
from tests.support.table_cases import each_row

GUIDE = make.FOLDER.parent / "guides" / "charters.md"


@each_row("name", presets())
def test_a_page_says_what_the_charter_says(name: str) -> None:
    committed = (make.FOLDER / f"{name}.md").read_text(encoding="utf-8")
    assert committed == make.page(presets()[name]), (
        "to write the pages: .venv/bin/python -m docs.charters.make"
    )


def test_there_is_no_page_of_a_charter_that_is_gone() -> None:
    assert {page.stem for page in make.FOLDER.glob("*.md")} == set(presets())


def test_the_guide_leads_to_every_page() -> None:
    linked = re.findall(r"\]\(\.\./charters/([a-z0-9-]+)\.md\)", GUIDE.read_text(encoding="utf-8"))
    assert set(linked) == set(presets())
