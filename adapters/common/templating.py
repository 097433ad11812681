"""The Jinja2 environment of pages and emails (see docs/development/web-pages.md).

`_()` and `ngettext()` return `Text` and `Plural`, which are translated and escaped when they are printed. As in
Django, the locale is activated for the duration of a rendering, so imported macros need no context.
"""

import re
import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import datetime
from pathlib import Path
from typing import Any, Final, override

import jinja2
from jinja2 import BytecodeCache, ChoiceLoader, Environment, PackageLoader, StrictUndefined
from jinja2.bccache import Bucket
from markupsafe import Markup

from adapters.common.html.block_layout import group_blocks, make_key_bar, make_row_bars
from adapters.common.html.markdown import render_markdown
from adapters.common.html.markup import HtmlMarkup, render_inline
from bot import i18n
from bot.contracts.interactions import UserLocale
from bot.dates.timezones import format_due_date, get_timezone
from bot.file_cache import CacheEntry
from bot.framework.payloads import encode_payload
from bot.i18n import LazyText, Plural, Text, TextArg
from bot.i18n.formats import format_long_date, format_short_month
from bot.i18n.languages import get_text_direction
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import ensure_full_stop, round_percent
from bot.rendering.user_input import sanitize_text


class _AttributeMarkup(PlainMarkup):
    """Text without tags, in which a badge is a remark in parentheses."""

    def render_badge(self, badge: LazyText, locale: UserLocale) -> str:
        return f"({format_text(badge, locale, self)})"

    def render_quotation(self, rendered: str) -> str:
        return rendered


_PLAIN: Final = _AttributeMarkup()
_OUTSIDE_ISOLATE_MARKS: Final = re.compile("[^\u2068\u2069]+")
"""Everything but the marks with which the formatter isolates text of another direction."""
_BADGE_MARKER: Final = re.compile("⟦(.*?)⟧")
_LINE_BREAK: Final = render_inline("line_break")
_DEFAULT_MARKUP: Final = HtmlMarkup()
_active: ContextVar[tuple[UserLocale, HtmlMarkup]] = ContextVar("template_locale")


@contextmanager
def use_locale(locale: UserLocale, markup: HtmlMarkup = _DEFAULT_MARKUP) -> Iterator[None]:
    """Set the language, time zone and inline markup of the templates that are rendered in this block."""
    token = _active.set((locale, markup))
    try:
        yield
    finally:
        _active.reset(token)


def render_text(text: LazyText, locale: UserLocale, markup: HtmlMarkup) -> Markup:
    """Translate a text and render it as inline HTML."""
    html = format_text(text, locale, markup).replace("\n", _LINE_BREAK)
    return Markup(html)  # noqa: S704 - `HtmlMarkup` has escaped every argument


def get_macro(environment: Environment, template: str, name: str) -> Callable[..., Markup]:
    """Return a template's macro, to call it from Python."""
    macro: Callable[..., Markup] = getattr(environment.get_template(template).module, name)
    return macro


def _finalize_output(value: object) -> object:
    """Translate a text that a template prints, or sanitise a string, which a user may have written."""
    if type(value) is str:
        return _OUTSIDE_ISOLATE_MARKS.sub(lambda match: sanitize_text(match[0]), value)
    return render_text(value, *_active.get()) if isinstance(value, Text | Plural) else value


def _format_plain(value: TextArg) -> str:
    """Format a text without tags, for an attribute or a title. Autoescaping then applies."""
    return format_text(Text("{value}", value=value), _active.get()[0], _PLAIN)


def _render_badges(text: str) -> Markup:
    """Render the badge markers in a text from `ctx.localize`, which removes those that a user typed."""
    locale, markup = _active.get()
    return Markup().join(
        render_text(Text("{value}", value=i18n.Badge(i18n.verbatim_text(part))), locale, markup) if index % 2 else part
        for index, part in enumerate(_BADGE_MARKER.split(text))
    )


def _make_date_filter(wrap: Callable[..., TextArg]) -> Callable[..., Text]:
    def format_date(instant: datetime, *args: str | datetime) -> Text:
        return Text("{date}", date=wrap(instant, *args))

    return format_date


def _encode_payload(path: str, values: Iterable[tuple[str, str]], select_param: str = "") -> str:
    return encode_payload(path, (pair for pair in values if pair[0] != select_param), select_param)


class _TemplateCache(BytecodeCache):
    """The compiled templates. Jinja2 itself discards one whose source has changed."""

    @override
    def load_bytecode(self, bucket: Bucket) -> None:
        if content := self._get_entry(bucket).read():
            bucket.bytecode_from_string(content)

    @override
    def dump_bytecode(self, bucket: Bucket) -> None:
        self._get_entry(bucket).write(bucket.bytecode_to_string())

    def _get_entry(self, bucket: Bucket) -> CacheEntry:
        # The options in this module, such as autoescaping, are compiled into each template. Jinja2 would keep
        # the code that an older release has generated, so its `__init__.py`, which has the version, counts too.
        sources = [Path(__file__), Path(jinja2.__file__)]
        return CacheEntry(f"template-{bucket.key}.{sys.implementation.cache_tag}", sources)


def create_environment(*packages: str) -> Environment:
    """Create an environment that loads the `templates` folders of some packages, and then the shared one."""
    environment = Environment(
        loader=ChoiceLoader([PackageLoader(package) for package in (*packages, "adapters.common")]),
        autoescape=True,
        undefined=StrictUndefined,
        finalize=_finalize_output,
        trim_blocks=True,
        auto_reload=False,
        bytecode_cache=_TemplateCache(),
    )
    functions: dict[str, Any] = {
        "_": Text,
        "ngettext": i18n.make_plural_from_trusted_source,
        "bold": i18n.Bold,
        "link": i18n.Link,
        "join_and": i18n.join_and,
        "timezone_city": i18n.TimezoneCity,
        "format_long_date": format_long_date,
        "format_short_month": format_short_month,
        "ensure_full_stop": ensure_full_stop,
        "round_percent": round_percent,
        "text_direction": get_text_direction,
        "payload": _encode_payload,
        "group_blocks": group_blocks,
        "make_row_bars": make_row_bars,
        "make_key_bar": make_key_bar,
    }
    environment.globals.update(functions)
    environment.filters.update(
        plain=_format_plain,
        badges=_render_badges,
        verbatim=i18n.verbatim_text,
        markdown=render_markdown,
        day=_make_date_filter(i18n.ShortDay),
        due=_make_date_filter(format_due_date),
        long_date=_make_date_filter(i18n.LongDate),
        datetime=_make_date_filter(i18n.ShortDateTime),
        in_timezone=lambda instant, name: instant.astimezone(get_timezone(name)),
        class_name=lambda value: type(value).__name__,
    )
    return environment


ENVIRONMENT: Final = create_environment()
"""The environment with only the shared templates."""
