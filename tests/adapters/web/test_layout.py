"""What the shared templates leave to Python: the places of actions and blocks, and the lengths of bars."""

from dataclasses import replace
from datetime import UTC, datetime

from adapters.common.html.block_layout import BarSegment, ItemList, SelectForm, StackedBar, group_blocks, make_row_bars
from adapters.web.views.layout import PageContext, split_header_actions
from bot.blocks import Breakdown, Button, ButtonRow, ButtonStyle, Divider, ListItem, Select
from bot.contracts.interactions import UserLocale
from bot.domain.schemas import Action
from bot.i18n import Text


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


def test_consecutive_items_share_a_list() -> None:
    item = ListItem("P-1", Text("Budget"), Text("Open"), datetime(2027, 1, 4, tzinfo=UTC))
    groups = group_blocks([item, item, Divider(), item], can_submit=True)
    assert groups == [ItemList((item, item)), Divider(), ItemList((item,))]


def test_only_the_first_row_below_a_selection_joins_its_form() -> None:
    menu = Select(label=Text("Rule"), path="rules", values=(), param_name="rule", options=())
    chosen = replace(menu, selected_value="majority")
    row = ButtonRow((Button(Text("Use"), "rules use"),))
    assert group_blocks([chosen, row, row], can_submit=True) == [SelectForm(chosen, row.buttons), row]
    assert group_blocks([menu, row], can_submit=True) == [SelectForm(menu), row]
    assert group_blocks([chosen, row], can_submit=False) == [row]


def test_bars_share_the_scale_of_the_largest_row() -> None:
    breakdown = Breakdown(
        categories=(Text("yes"), Text("no"), Text("abstain")),
        rows=((Text("Government"), (2, 0, 1)), (Text("Business"), (0, 1, 0))),
        max_row_totals=(5, 2),
        neutral_category_count=1,
    )
    assert make_row_bars(breakdown) == [
        StackedBar((BarSegment("for", 0, 2), BarSegment("apart", 2, 1)), length=5, scale=5),
        StackedBar((BarSegment("against", 0, 1),), length=2, scale=5),
    ]
