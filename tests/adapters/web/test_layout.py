"""What the shared templates leave to Python: the places of actions and blocks, and the lengths of bars."""

from __future__ import annotations

from adapters.web.views.layout import PageContext, split_header_actions
from bot.blocks import ButtonStyle
from bot.contracts.interactions import UserLocale
from bot.domain.schemas import Action


def test_header_has_two_safe_buttons_and_a_menu_with_the_rest() -> None:
    delete = Action(command="delete", label="Delete", style=ButtonStyle.DANGER)
    close = Action(command="close", label="Close", unavailable_reason="It is closed.")
    add, edit, copy = (Action(command=name, label=name) for name in ("add", "edit", "copy"))
    actions = [delete, close, add, edit, copy]
    assert split_header_actions(actions, None) == ([add, edit], [delete, close, copy])
    assert split_header_actions(actions, ["delete", "copy"]) == ([copy], [delete, close, add, edit])


def test_export_keeps_the_filters_and_starts_at_the_first_row() -> None:
    page = PageContext(UserLocale(), path="/harmattan/polls", query={"search": "budget", "cursor": "abc"})
    assert page.export_url == "/harmattan/polls.csv?search=budget"
