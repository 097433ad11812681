"""Select menus, and their fallbacks: numbered options in text, or a button that opens a form."""

from collections.abc import Iterable
from typing import Any

import pytest

from adapters.discord.rendering import render_blocks
from adapters.slack.rendering import render_message
from bot.blocks import (
    Block,
    ButtonRow,
    Paragraph,
    Select,
    SelectOption,
    disambiguate_labels,
)
from bot.contracts.interactions import UserLocale
from bot.framework.buttons import remove_closed_group_buttons
from bot.framework.commands import Command, GroupScope
from bot.framework.payloads import (
    MAX_PAYLOAD_LENGTH,
    PayloadTooLongError,
    decode_payload,
    decode_selection,
    encode_payload,
)
from bot.i18n import Code, LazyText, Text, verbatim_text
from bot.rendering.plain_text import list_numbered_buttons, render_plain_text
from tests.adapters.discord.limit_checks import serialize_components

ENGLISH = UserLocale("en", "UTC")
TARGET = (("group", "7"), ("poll", "k" * 22))


def make_show_select(path: str, group_id: int, param: str, entities: Iterable[tuple[str, str, LazyText]]) -> Select:
    """Build a select that shows one entity, from (short id, key, description) tuples."""
    options = tuple(
        SelectOption(Text("{short}", short=Code(short_id)), key, description) for short_id, key, description in entities
    )
    return Select(Text("Show one"), path, (("group", str(group_id)),), param, options)


def make_select(*labels: str, values: tuple[str, ...] = ()) -> Select:
    options = tuple(
        SelectOption(verbatim_text(label), values[number - 1] if values else f"#{number}")
        for number, label in enumerate(labels, 1)
    )
    return Select(Text("Vote"), "poll vote", TARGET, "choice", options)


def render_discord_controls(*blocks: Block) -> list[dict[str, Any]]:
    page = serialize_components(render_blocks(blocks, ENGLISH).make_view())
    return [inner for row in page if row["type"] == 1 for inner in row["components"]]


def render_slack_controls(*blocks: Block) -> list[dict[str, Any]]:
    slack_blocks = render_message((Paragraph(Text("Which?")), *blocks), ENGLISH).blocks
    return [element for block in slack_blocks if block["type"] == "actions" for element in block["elements"]]


def test_plain_text_numbers_options_like_buttons() -> None:
    vote = make_select("Tea", "Coffee")
    text = render_plain_text((Paragraph(Text("Which?")), vote), ENGLISH)
    assert text == "Which?\nVote:\n[1] Tea  [2] Coffee"
    _, coffee = list_numbered_buttons((vote,))
    assert (coffee.path, dict(coffee.values)) == ("poll vote", {**dict(TARGET), "choice": "#2"})
    assert render_plain_text((vote,), ENGLISH, buttons=False) == ""
    assert render_plain_text((make_select(),), ENGLISH) == ""


def test_payload_takes_the_selected_value() -> None:
    payload = encode_payload("poll vote", TARGET, "choice")
    assert decode_selection(payload, "#2") == ("poll vote", {**dict(TARGET), "choice": "#2"})
    with pytest.raises(ValueError, match="invalid button payload"):
        decode_payload(payload)
    with pytest.raises(PayloadTooLongError):
        encode_payload("poll vote", TARGET, "c" * MAX_PAYLOAD_LENGTH)


@pytest.mark.parametrize(
    "payload",
    [
        "",
        "1",
        "1~",
        "choice",
        "1~poll.vote",
        "1~poll.vote~poll=x",
        "1~poll.vote~poll=x~",
        "2~poll.vote~choice",
        "1~poll.vote~choice=a~choice",
        "1~poll.vote~a~choice",
        "1~poll.vote~x=1~" + "c" * MAX_PAYLOAD_LENGTH,
    ],
)
def test_malformed_selection_payload_is_rejected(payload: str) -> None:
    with pytest.raises(ValueError, match="invalid button payload"):
        decode_selection(payload, "#1")


def test_labels_identical_after_truncation_are_numbered() -> None:
    alike = ("A budget for " + "very " * 5 + "early spring", "A budget for " + "very " * 5 + "early summer")
    labels = [verbatim_text(label) for label in (*alike, "None")]
    assert disambiguate_labels(labels, lambda text: render_plain_text((Paragraph(text),), ENGLISH)[:30]) == [
        "1. A budget for very very very",
        "2. A budget for very very very",
        "None",
    ]


def test_select_renders_as_native_menu() -> None:
    block = make_show_select("poll show", 7, "poll", [("P-1", "key", verbatim_text("T" * 200))])
    (menu,) = render_discord_controls(block)
    assert (menu["type"], menu["placeholder"], menu["custom_id"]) == (
        3,
        "Show one",
        "1~poll.show~group=7~poll",
    )
    (option,) = menu["options"]
    assert (option["label"], option["value"], len(option["description"])) == ("P-1", "key", 100)
    (menu,) = render_slack_controls(block)
    assert menu["type"] == "static_select"
    assert menu["action_id"] == "pick:0:1~poll.show~group=7~poll"
    (option,) = menu["options"]
    assert (option["text"]["text"], option["value"], len(option["description"]["text"])) == ("P-1", "key", 75)


@pytest.mark.parametrize(
    ("block", "discord", "slack"),
    [
        (make_select("Tea", "Coffee"), 3, "static_select"),
        (make_select(*map(str, range(25))), 3, "static_select"),
        (make_select(*map(str, range(51))), 2, "static_select"),
        (make_select(*map(str, range(101))), 2, "button"),
        (make_select("Tea", values=("t" * 76,)), 3, "button"),
        (make_select("Tea", values=("t" * 101,)), 2, "button"),
        (make_select("Tea", "Coffee", values=("one", "one")), 2, "button"),
    ],
)
def test_unsupported_select_falls_back_to_a_button(block: Select, discord: int, slack: str) -> None:
    assert [control["type"] for control in render_discord_controls(block)] == [discord]
    assert [control["type"] for control in render_slack_controls(block)] == [slack]


def test_discord_splits_long_select_into_two_menus() -> None:
    first, second = render_discord_controls(make_select(*map(str, range(27))))
    assert [(len(menu["options"]), menu["placeholder"]) for menu in (first, second)] == [
        (25, "Vote (1/2)"),
        (2, "Vote (2/2)"),
    ]
    assert first["custom_id"] != second["custom_id"]


def test_discord_renders_duplicate_select_only_once() -> None:
    assert [
        control["type"]
        for control in render_discord_controls(make_select("Tea"), make_select("Coffee"), make_select("Milk"))
    ] == [
        3,
        2,
    ]
    assert render_discord_controls(make_select()) == render_slack_controls(make_select()) == []


def test_closed_group_keeps_only_read_only_selects() -> None:
    class VoteCommand(Command):
        path, description, scope = "poll vote", Text("Vote"), GroupScope.GROUP

    class ShowCommand(Command):
        path, description, read_only = "poll show", Text("Look"), True

    commands = {"poll vote": VoteCommand, "poll show": ShowCommand}
    blocks = (
        Paragraph(Text("Which?")),
        make_select("Tea"),
        make_show_select("poll show", 7, "poll", [("P-1", "k", Text("x"))]),
    )
    assert remove_closed_group_buttons(blocks, commands.get, lambda group: False) == blocks
    assert remove_closed_group_buttons(blocks, commands.get, lambda group: group == 7) == (
        blocks[0],
        blocks[2],
    )
    assert (
        remove_closed_group_buttons((ButtonRow((blocks[1].open_form_button,)),), commands.get, lambda group: True) == ()
    )
