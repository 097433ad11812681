"""Tests that user input is shown literally, and never formats text, masks a link or pings."""

import re

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from adapters.discord.limits import MAX_TOTAL_COMPONENT_TEXT_LENGTH
from adapters.discord.markup import DiscordMarkup, escape_markdown
from adapters.discord.rendering import render_blocks
from adapters.discord.terminology import PLAIN_MARKUP
from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.blocks import ButtonRow, FieldList, Heading, Paragraph, Quote, Table, make_link_button
from bot.contracts.interactions import UserLocale
from bot.i18n import Code, Text, verbatim_text
from bot.rendering.formatter import format_text
from tests.adapters.discord.limit_checks import assert_fits_discord, serialize_components
from tests.support.samples.strategies import CHARACTERS

_ENGLISH = UserLocale("en")
_URL = re.compile(r"https?://[^\s<]+[^<.,:;\"'\]\s]")
"""What Discord treats as a link. No Markdown applies inside it."""
_USER_TEXT = st.text(st.sampled_from(list("ab1. \n\\*_~`|>#-[]()<@!&:+/?=\"'é")), max_size=60) | st.text(
    CHARACTERS, max_size=60
)
_TEXT_WITHOUT_URLS = _USER_TEXT.filter(lambda text: "://" not in text)
_FRAGMENTS_WITH_URLS = st.lists(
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
_MARKDOWN_CHARACTERS = frozenset("*_~`|>#-[]<@")


def unescape_markdown(markdown: str) -> str:
    """Return the text that Discord displays, asserting that no unescaped Markdown is left outside links."""
    characters, position = [], 0
    while position < len(markdown):
        url = _URL.match(markdown, position)
        if url is not None:
            characters.append(url[0])
            position = url.end()
        elif markdown[position] == "\\" and position + 1 < len(markdown) and not markdown[position + 1].isalnum():
            characters.append(markdown[position + 1])
            position += 2
        else:
            is_inside_word = markdown[position] == "-" and re.match(r"\w", markdown[position - 1 : position])
            assert is_inside_word or markdown[position] not in _MARKDOWN_CHARACTERS, (
                f"{markdown[position]!r} formats at {position}: {markdown!r}"
            )
            characters.append(markdown[position])
            position += 1
    return "".join(characters)


@given(_TEXT_WITHOUT_URLS | _FRAGMENTS_WITH_URLS.map("".join))
@example("[click](https://evil.example)")
@example("<@123> <@&1> <#1> @everyone <t:0> </me:1> <:x:1>")
@example("(see https://a.example/Tea_(meal)), https://b.example: both")
@example("1. one\n2. two")
@example("> quoted\n>>> all\n# big\n-# small\n- item\n+ item")
@example("a\\")
@example("\\*a\\*")
def test_escaped_text_is_displayed_literally(text: str) -> None:
    formatted = escape_markdown(text)
    assert unescape_markdown(formatted) == text
    assert not re.search(r"^\s*[0-9]+\.", formatted, re.MULTILINE), "no numbered list is created"


def test_url_lookalikes_are_escaped() -> None:
    assert escape_markdown("https://_ https://_") == r"https://\_ https://\_"
    assert escape_markdown("https://a.example/*b*") == r"https://a.example/\*b\*"


@given(st.text(st.sampled_from(list("ab` \\*")), min_size=1, max_size=20))
def test_code_fence_is_longer_than_any_backtick_run(text: str) -> None:
    formatted = DiscordMarkup().render_code(text, UserLocale())
    fence = re.match("`+", formatted)
    assert fence is not None
    inner = formatted[len(fence[0]) : -len(fence[0])]
    assert inner.strip(" ") == text.strip(" ")
    assert fence[0] not in re.findall("`+", inner)


@given(_USER_TEXT, st.sampled_from(["", "x" * (MAX_TOTAL_COMPONENT_TEXT_LENGTH - 3)]))
def test_user_input_never_pings(typed: str, before: str) -> None:
    text = verbatim_text(before + typed + " <@700000000000000001> @everyone <@&5>")
    blocks = (Heading(text), Paragraph(text), FieldList(((text, text),)), Table((text,), ((text,),)))
    message = render_blocks(blocks, _ENGLISH)
    assert message.mentioned_user_ids == ()
    for page in range(len(message.pages)):
        assert dict(message.allowed_mentions.to_dict()) == {"parse": [], "users": [], "roles": []}
        for part in serialize_components(message.make_view(page)):
            assert not re.search(r"(?<!\\)<(@|#|t:|/)", part["content"])


def test_only_explicit_discord_mentions_ping() -> None:
    ana, ben = AccountRef("discord", "", "700000000000000001"), AccountRef("slack", "T1", "U<@1>")
    blocks = (Paragraph(Text("{name} and {other}: {notice}", name=ana, other=ben, notice="<@700000000000000002>")),)
    message = render_blocks(blocks, _ENGLISH)
    assert dict(message.allowed_mentions.to_dict()) == {
        "parse": [],
        "users": [700000000000000001],
        "roles": [],
    }
    content = serialize_components(message.make_view())[0]["content"]
    assert content.count("<@7") == 1
    assert "<@1>" not in content


@pytest.mark.parametrize("text", ["\\" * 3999 + "*" * 20, "*" * 5000, "a" * 3999 + "*b"])
def test_long_text_is_not_split_inside_escape(text: str) -> None:
    pages = render_blocks((Paragraph(verbatim_text(text)),), _ENGLISH).pages
    assert "".join(unescape_markdown(str(part)) for page in pages for part in page.parts) == text


def test_empty_code_span_is_omitted() -> None:
    assert DiscordMarkup().render_code("", UserLocale()) == ""
    assert render_blocks((Paragraph(Text("See {id}", id=Code("P-1"))),), _ENGLISH).pages[0].parts[0] == "See `P-1`"


def test_only_discord_channels_are_formatted_as_mentions() -> None:
    tea = ChannelRef("discord", "3", "400000000000000001")
    assert format_text(Text("{vacancies}", vacancies=tea), _ENGLISH, DiscordMarkup()) == "<#400000000000000001>"
    thread = ChannelRef("discord", "3", "400000000000000001", "400000000000000009")
    assert format_text(Text("{vacancies}", vacancies=thread), _ENGLISH, DiscordMarkup()) == "<#400000000000000009>"
    elsewhere = ChannelRef("slack", "T1", "C0123ABCD")
    assert format_text(Text("{vacancies}", vacancies=elsewhere), _ENGLISH, DiscordMarkup()) == "a channel on Slack"
    malformed = ChannelRef("discord", "3", "1> @everyone")
    assert format_text(Text("{vacancies}", vacancies=malformed), _ENGLISH, DiscordMarkup()) == r"\#1\> \@everyone"


def test_french_uses_discord_term_for_channel() -> None:
    french = UserLocale("fr")
    assert format_text(Text("Remove a channel"), french, PLAIN_MARKUP) == "Retirer un salon"
    assert PLAIN_MARKUP.render_trusted_text("en este canal", UserLocale("es")) == "en este canal"
    assert format_text(
        Text("You have entered {name} more than once.", name="canal"), french, DiscordMarkup()
    ).startswith("Vous avez saisi canal ")


def test_link_button_and_copyable_quote_are_rendered() -> None:
    to = MessageRef(ChannelRef("discord", "10", "20"), "30")
    blocks = (
        Quote(Text("P-1: *adopted*"), is_copyable=True),
        ButtonRow((make_link_button(Text("Discuss"), to),)),
    )
    assert_fits_discord(blocks, _ENGLISH)
    text, row = serialize_components(render_blocks(blocks, _ENGLISH).make_view())
    assert text["content"] == "```\nP-1: *adopted*\n```"
    assert row["components"][0]["url"] == "https://discord.com/channels/10/20/30"
