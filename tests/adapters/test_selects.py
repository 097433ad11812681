"""Select menus, and their fallbacks: numbered options in text, or a button that opens a form."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Any

import pytest

from adapters.discord.rendering import rendered
from adapters.slack.rendering import render
from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    Expandable,
    Paragraph,
    Select,
    SelectOption,
    disambiguate_labels,
)
from bot.framework.buttons import without_refused_buttons
from bot.framework.commands import Command, Scope
from bot.framework.payloads import MOST, PayloadTooLongError, decode_payload, decode_selection, encode_payload
from bot.i18n import Code, LazyText, Text, verbatim
from bot.models.interactions import UserLocale
from bot.rendering.plain_text import list_buttons, render_plain_text
from tests.adapters.discord.limit_checks import components_of

ENGLISH = UserLocale("en", "UTC")
TARGET = (("group", "7"), ("poll", "k" * 22))


def show_one(path: str, group_id: int, param: str, listed: Iterable[tuple[str, str, LazyText]]) -> Select:
    """Build a select that shows one entity, from (short id, key, description) tuples."""
    options = tuple(
        SelectOption(Text("{short}", short=Code(short_id)), key, description)
        for short_id, key, description in listed
    )
    return Select(Text("Show one"), path, (("group", str(group_id)),), param, options)


def select(*labels: str, most: int = 1, values: tuple[str, ...] = ()) -> Select:
    options = tuple(
        SelectOption(verbatim(label), values[number - 1] if values else f"#{number}")
        for number, label in enumerate(labels, 1)
    )
    return Select(Text("Vote"), "poll vote", TARGET, "choice", options, most)


def components(*blocks: Block) -> list[dict[str, Any]]:
    page = components_of(rendered(blocks, ENGLISH).view())
    return [inner for row in page if row["type"] == 1 for inner in row["components"]]


def elements(*blocks: Block) -> list[dict[str, Any]]:
    slack_blocks = render((Paragraph(Text("Which?")), *blocks), ENGLISH).blocks
    return [element for block in slack_blocks if block["type"] == "actions" for element in block["elements"]]


def test_in_a_text_each_option_has_a_number_and_does_what_a_button_would() -> None:
    vote = select("Tea", "Coffee")
    text = render_plain_text((Paragraph(Text("Which?")), vote), ENGLISH, number_from=4)
    assert text == "Which?\nVote:\n[4] Tea  [5] Coffee"
    _, coffee = list_buttons((vote,))
    assert (coffee.path, dict(coffee.values)) == ("poll vote", {**dict(TARGET), "choice": "#2"})
    assert render_plain_text((vote,), ENGLISH, buttons=False) == ""
    assert render_plain_text((select(),), ENGLISH) == ""


def test_where_several_are_picked_together_a_text_asks_for_them() -> None:
    assert render_plain_text((select("Tea", "Coffee", most=2),), ENGLISH) == "[1] Vote"
    (button,) = list_buttons((select("Tea", "Coffee", most=2),))
    assert "choice" not in dict(button.values)


def test_a_token_waits_for_what_is_picked() -> None:
    payload = encode_payload("poll vote", TARGET, "choice")
    assert decode_selection(payload, "#2") == ("poll vote", {**dict(TARGET), "choice": "#2"})
    with pytest.raises(ValueError, match="token"):
        decode_payload(payload)
    with pytest.raises(PayloadTooLongError):
        encode_payload("poll vote", TARGET, "c" * MOST)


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
        "1~poll.vote~x=1~" + "c" * MOST,
    ],
)
def test_what_we_did_not_write_waits_for_nothing(payload: str) -> None:
    with pytest.raises(ValueError, match="token"):
        decode_selection(payload, "#1")


def test_what_reads_alike_once_it_is_cut_is_numbered() -> None:
    alike = ("A budget for " + "very " * 5 + "early spring", "A budget for " + "very " * 5 + "early summer")
    labels = [verbatim(label) for label in (*alike, "None")]
    assert disambiguate_labels(labels, lambda text: render_plain_text((Paragraph(text),), ENGLISH)[:30]) == [
        "1. A budget for very very very",
        "2. A budget for very very very",
        "None",
    ]


def test_each_platform_shows_a_menu_of_its_own() -> None:
    block = show_one("poll show", 7, "poll", [("P-1", "key", verbatim("T" * 200))])
    (menu,) = components(block)
    assert (menu["type"], menu["placeholder"], menu["custom_id"]) == (
        3,
        "Show one",
        "1~poll.show~group=7~poll",
    )
    (option,) = menu["options"]
    assert (option["label"], option["value"], len(option["description"])) == ("P-1", "key", 100)
    (menu,) = elements(block)
    assert menu["type"] == "static_select"
    assert menu["action_id"] == "pick:0:1~poll.show~group=7~poll"
    (option,) = menu["options"]
    assert (option["text"]["text"], option["value"], len(option["description"]["text"])) == ("P-1", "key", 75)


@pytest.mark.parametrize(
    ("block", "discord", "slack"),
    [
        (select("Tea", "Coffee"), 3, "static_select"),
        (select("Tea", "Coffee", most=2), 3, "button"),
        (select(*map(str, range(25))), 3, "static_select"),
        (select(*map(str, range(26)), most=2), 2, "button"),
        (select(*map(str, range(51))), 2, "static_select"),
        (select(*map(str, range(101))), 2, "button"),
        (select("Tea", values=("t" * 76,)), 3, "button"),
        (select("Tea", values=("t" * 101,)), 2, "button"),
        (select("Tea", "Coffee", values=("one", "one")), 2, "button"),
    ],
)
def test_what_a_platform_has_no_menu_for_is_asked_for(block: Select, discord: int, slack: str) -> None:
    assert [control["type"] for control in components(block)] == [discord]
    assert [control["type"] for control in elements(block)] == [slack]


def test_discord_continues_a_long_menu_in_a_second_one() -> None:
    first, second = components(select(*map(str, range(27))))
    assert [(len(menu["options"]), menu["placeholder"]) for menu in (first, second)] == [
        (25, "Vote (1/2)"),
        (2, "Vote (2/2)"),
    ]
    assert first["custom_id"] != second["custom_id"]


def test_the_same_menu_stands_in_a_message_once_on_discord() -> None:
    assert [control["type"] for control in components(select("Tea"), select("Coffee"), select("Milk"))] == [
        3,
        2,
    ]
    assert components(select()) == elements(select()) == []


def test_a_group_that_was_closed_offers_no_menu_that_would_be_refused() -> None:
    class VoteCommand(Command):
        path, description, scope = "poll vote", Text("Vote"), Scope.GROUP

    class ShowCommand(Command):
        path, description, read_only = "poll show", Text("Look"), True

    commands = {"poll vote": VoteCommand, "poll show": ShowCommand}
    blocks = (
        Paragraph(Text("Which?")),
        select("Tea"),
        show_one("poll show", 7, "poll", [("P-1", "k", Text("x"))]),
    )
    assert without_refused_buttons(blocks, commands.get, lambda group: False) == blocks
    assert without_refused_buttons(blocks, commands.get, lambda group: group == 7) == (blocks[0], blocks[2])
    assert without_refused_buttons((ButtonRow((blocks[1].asking,)),), commands.get, lambda group: True) == ()
    more = Expandable(Button(Text("Details"), "poll show"), blocks)
    assert without_refused_buttons((more,), commands.get, lambda group: True) == (
        replace(more, blocks=(blocks[0], blocks[2])),
    )
