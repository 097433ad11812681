"""Rules for all templates, and the shared filters and macros."""

from xml.etree import ElementTree as ET

import pytest
from jinja2 import nodes

from adapters.common.html.markdown import render_markdown
from adapters.common.html.markup import PageMarkup
from adapters.common.templating import get_macro, use_locale
from adapters.email.rendering import OutgoingEmail, render_email
from adapters.web.views.layout import TEMPLATES
from bot.blocks import Paragraph
from bot.contracts.interactions import UserLocale
from bot.domain.schemas import StakeholderGroupRef
from bot.i18n import Badge, Quoted, Text
from tests.support.web.dom import parse_html


def list_rich_texts_in_attributes(source: str) -> list[int]:
    """Return the line of each translated text that a template puts in an attribute without the `plain` filter."""
    lines = []
    markup = ""
    for output in TEMPLATES.parse(source).find_all(nodes.Output):
        for node in output.nodes:
            if isinstance(node, nodes.TemplateData):
                markup += node.data
                continue
            is_in_attribute = markup.rpartition('"')[0].endswith("=")
            if is_in_attribute and has_rich_text(node):
                lines.append(node.lineno)
            markup += "value"
    return lines


def has_rich_text(expression: nodes.Node) -> bool:
    match expression:
        case nodes.Filter(name="plain"):
            return False
        case nodes.Name(name="_" | "ngettext" | "pgettext"):
            return True
        case _:
            return any(map(has_rich_text, expression.iter_child_nodes()))


@pytest.mark.parametrize(
    "value", ['{{ _("Tea") }}', '{{- _(\n"Tea"\n) }}', '1. {% if x %}{{ x or _("Tea") }}{% endif %}']
)
def test_rich_text_in_an_attribute_is_found_however_it_is_written(value: str) -> None:
    assert list_rich_texts_in_attributes(f'<p title="{value}">{value}</p>') == [1]


def test_templates_compile_and_use_plain_texts_in_attributes() -> None:
    """A text can contain tags, such as a link, which would end an attribute."""
    assert TEMPLATES.loader is not None
    for name in TEMPLATES.list_templates():
        TEMPLATES.get_template(name)
        source = TEMPLATES.loader.get_source(TEMPLATES, name)[0]
        assert list_rich_texts_in_attributes(source) == [], name


@pytest.mark.parametrize(
    "text", ["<script>x</script>", "[a](javascript:x)", "![a](https://example.org/a.png)", "<javascript:x>"]
)
def test_markdown_contains_no_markup_of_its_author(text: str) -> None:
    assert not parse_html(render_markdown(text)).select("script, img, [href^=javascript]")


def test_markdown_renders_lists_emphasis_and_links() -> None:
    item = parse_html(render_markdown("- **Read** https://example.org/a")).get("li")
    assert item.list_texts("strong") == ["Read"]
    assert item.get("a[href='https://example.org/a']")["rel"] == "nofollow ugc noreferrer"


@pytest.mark.parametrize(
    ("url", "hosts"),
    [
        ("https://docs.example.org/a?b=c", ["docs.example.org"]),
        ("https://ex\u0430mple.org", ["xn--exmple-4nf.org"]),
        ("https://example.org@example.net", []),
        ("//example.net", []),
        ("/sign-out", []),
        ("", []),
    ],
)
def test_named_link_shows_its_host_or_is_no_link(url: str, hosts: list[str]) -> None:
    dom = parse_html(render_markdown(f"[the statement]({url})"))
    assert dom.list_texts("a + .host[dir=ltr]") == [f"({host})" for host in hosts]
    assert len(dom.select("a", text="the statement")) == len(hosts)


def test_charts_are_valid_with_missing_and_empty_values() -> None:
    group = StakeholderGroupRef(id=1, name="Government", position=20)
    calls = (
        ("bar", (0, 0, "label", group)),
        ("seats", (3, 13, "label", group)),
        ("seats", (3, 4, "label", group)),
        ("line", ([("Jan", 50), ("Feb", 75), ("Mar", None)], "label", group, 50)),
        ("stacked_columns", ([("Jan", [0]), ("Feb", [3])], [group], "label")),
    )
    with use_locale(UserLocale()):
        for name, args in calls:
            chart = ET.fromstring(get_macro(TEMPLATES, "macros/charts.html", name)(*args).strip())
            assert chart.get("aria-label") == "label"


def test_badge_markers_do_not_reach_a_page() -> None:
    template = TEMPLATES.from_string("{{ text|plain }} {{ localized|badges }}")
    with use_locale(UserLocale()):
        html = template.render(text=Text("Zoe {badge}", badge=Badge(Text("guest"))), localized="<b> ⟦guest⟧")
    dom = parse_html(html)
    assert (dom.text, dom.list_texts("mark.badge")) == ("Zoe (guest) <b> ⟦guest⟧", ["guest"])


def test_long_badge_is_plain_text_on_a_page() -> None:
    markup, locale = PageMarkup(), UserLocale("en")
    long_note = markup.render_badge(Text("added by {name}", name="<Zoe>"), locale)
    assert parse_html(long_note).list_texts("small.remark") == ["(added by <Zoe>)"]
    assert parse_html(markup.render_badge(Text("guest"), locale)).list_texts("mark.badge") == ["guest"]


def test_badges_and_quotations_are_elements_in_html_and_markers_in_plain_text() -> None:
    text = Text("{badge} {comment}", badge=Badge(Text("guest")), comment=Quoted("<mark>\nSecond line"))
    email = OutgoingEmail(
        recipient_address="ana@example.org",
        subject="",
        blocks=(Paragraph(text),),
        locale=UserLocale(),
        button_label=Text("Open my inbox"),
        button_url="https://example.org",
    )
    plain, html = render_email(email, "")
    assert "⟦guest⟧ <mark>\n> Second line" in plain
    dom = parse_html(html)
    assert dom.list_texts("mark") == ["guest"]
    assert dom.list_texts("mark.badge + q[dir=auto]:has(br)") == ["<mark> > Second line"]
