"""Tests that user input is shown literally, and never formats text, masks a link or pings."""

from __future__ import annotations

import re

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from adapters.discord.limits import TEXT
from adapters.discord.markup import PLAIN, DiscordMarkup, escaped
from adapters.discord.rendering import rendered
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.blocks import ButtonRow, FieldList, Heading, Paragraph, Quote, Table, link
from bot.i18n import Code, Text, verbatim
from bot.models.interactions import UserLocale
from bot.rendering.formatter import format_text
from tests.adapters.discord.limit_checks import check_discord, components_of
from tests.support.strategies import CHARACTERS

_ENGLISH = UserLocale("en")
_LINK = re.compile(r"https?://[^\s<]+[^<.,:;\"'\]\s]")
"""What Discord treats as a link. No Markdown applies inside it."""
_TYPED = st.text(st.sampled_from(list("ab1. \n\\*_~`|>#-[]()<@!&:+/?=\"'é")), max_size=60) | st.text(
    CHARACTERS, max_size=60
)
_WORDS = _TYPED.filter(lambda text: "://" not in text)
_LINKED = st.lists(
    st.sampled_from(
        [
            "https://a.example/x_y ",
            "(https://a.example/_) ",
            "_",
            "*",
            " ",
            "@everyone",
            "https://a.example: ",
        ]
    )
)
_FORMATS = frozenset("*_~`|>#-[]<@")


def shown(markdown: str) -> str:
    """Return the text that Discord displays, asserting that no unescaped Markdown is left outside links."""
    characters, position = [], 0
    while position < len(markdown):
        url = _LINK.match(markdown, position)
        if url is not None:
            characters.append(url[0])
            position = url.end()
        elif (
            markdown[position] == "\\"
            and position + 1 < len(markdown)
            and not markdown[position + 1].isalnum()
        ):
            characters.append(markdown[position + 1])
            position += 2
        else:
            is_inside_word = markdown[position] == "-" and re.match(r"\w", markdown[position - 1 : position])
            assert is_inside_word or markdown[position] not in _FORMATS, (
                f"{markdown[position]!r} formats at {position}: {markdown!r}"
            )
            characters.append(markdown[position])
            position += 1
    return "".join(characters)


@given(_WORDS | _LINKED.map("".join))
@example("[click](https://evil.example)")
@example("<@123> <@&1> <#1> @everyone <t:0> </me:1> <:x:1>")
@example("(see https://a.example/Tea_(meal)), https://b.example: both")
@example("1. one\n2. two")
@example("> quoted\n>>> all\n# big\n-# small\n- item\n+ item")
@example("a\\")
@example("\\*a\\*")
def test_what_is_typed_comes_out_as_it_was(typed: str) -> None:
    formatted = escaped(typed)
    assert shown(formatted) == typed
    assert not re.search(r"^\s*[0-9]+\.", formatted, re.MULTILINE), "no numbered list is created"


def test_what_only_looks_like_links_formats_nothing() -> None:
    assert escaped("https://_ https://_") == r"https://\_ https://\_"
    assert escaped("https://a.example/*b*") == r"https://a.example/\*b\*"


@given(st.text(st.sampled_from(list("ab` \\*")), min_size=1, max_size=20))
def test_code_ends_where_it_should(typed: str) -> None:
    formatted = DiscordMarkup().code(typed, UserLocale())
    fence = re.match("`+", formatted)
    assert fence is not None
    inner = formatted[len(fence[0]) : -len(fence[0])]
    assert inner.strip(" ") == typed.strip(" ")
    assert fence[0] not in re.findall("`+", inner)


@given(_TYPED, st.sampled_from(["", "x" * (TEXT - 3)]))
def test_nothing_typed_pings_wherever_it_stands(typed: str, before: str) -> None:
    text = verbatim(before + typed + " <@700000000000000001> @everyone <@&5>")
    blocks = (Heading(text), Paragraph(text), FieldList(((text, text),)), Table((text,), ((text,),)))
    message = rendered(blocks, _ENGLISH)
    assert message.pings == ()
    for page in range(len(message.pages)):
        assert dict(message.mentions.to_dict()) == {"parse": [], "users": [], "roles": []}
        for part in components_of(message.view(page)):
            assert not re.search(r"(?<!\\)<(@|#|t:|/)", part["content"])


def test_who_is_meant_is_reached_and_nobody_else() -> None:
    ana, ben = AccountRef("discord", "", "700000000000000001"), AccountRef("slack", "T1", "U<@1>")
    blocks = (Paragraph(Text("{who} and {other}: {said}", who=ana, other=ben, said="<@700000000000000002>")),)
    message = rendered(blocks, _ENGLISH)
    assert dict(message.mentions.to_dict()) == {"parse": [], "users": [700000000000000001], "roles": []}
    content = components_of(message.view())[0]["content"]
    assert content.count("<@7") == 1
    assert "<@1>" not in content


@pytest.mark.parametrize("text", ["\\" * 3999 + "*" * 20, "*" * 5000, "a" * 3999 + "*b"])
def test_a_long_text_is_not_cut_within_an_escape(text: str) -> None:
    pages = rendered((Paragraph(verbatim(text)),), _ENGLISH).pages
    assert "".join(shown(str(part)) for page in pages for part in page.parts) == text


def test_an_id_without_characters_is_nothing() -> None:
    assert DiscordMarkup().code("", UserLocale()) == ""
    assert rendered((Paragraph(Text("See {id}", id=Code("P-1"))),), _ENGLISH).pages[0].parts[0] == "See `P-1`"


def test_a_channel_can_be_followed_on_its_own_platform() -> None:
    tea = ChannelRef("discord", "3", "400000000000000001")
    assert format_text(Text("{where}", where=tea), _ENGLISH, DiscordMarkup()) == "<#400000000000000001>"
    thread = ChannelRef("discord", "3", "400000000000000001", "400000000000000009")
    assert format_text(Text("{where}", where=thread), _ENGLISH, DiscordMarkup()) == "<#400000000000000009>"
    elsewhere = ChannelRef("slack", "T1", "C0123ABCD")
    assert format_text(Text("{where}", where=elsewhere), _ENGLISH, DiscordMarkup()) == "a channel on Slack"
    malformed = ChannelRef("discord", "3", "1> @everyone")
    assert format_text(Text("{where}", where=malformed), _ENGLISH, DiscordMarkup()) == r"\#1\> \@everyone"


def test_a_channel_is_called_in_french_as_discord_calls_it() -> None:
    french = UserLocale("fr")
    assert format_text(Text("Remove a channel"), french, PLAIN) == "Retirer un salon"
    assert PLAIN.words("en este canal", UserLocale("es")) == "en este canal"
    assert format_text(Text("{name} is given twice.", name="canal"), french, DiscordMarkup()).startswith(
        "canal "
    )


def test_a_button_leads_to_a_message_and_a_text_to_copy_is_code() -> None:
    to = MessageRef(ChannelRef("discord", "10", "20"), "30")
    blocks = Quote(Text("P-1: *adopted*"), copied=True), ButtonRow((link(Text("Discuss"), to),))
    check_discord(blocks, _ENGLISH)
    text, row = components_of(rendered(blocks, _ENGLISH).view())
    assert text["content"] == "```\nP-1: *adopted*\n```"
    assert row["components"][0]["url"] == "https://discord.com/channels/10/20/30"
