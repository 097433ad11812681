"""The generated reference matches the presets."""

from scripts.docs.presets import PRESETS_PAGE, render_presets_page


def test_reference_of_presets_is_up_to_date() -> None:
    assert PRESETS_PAGE.read_text(encoding="utf-8") == render_presets_page(), "to write it: make docs"
