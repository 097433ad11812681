"""An HTML preview of a Slack or Discord channel on a phone, built from the real payloads.

Sizes and colours follow the vendors' apps. The preview is used to measure the height of messages and to
inspect them.
"""

import re
from collections.abc import Iterable
from datetime import UTC, datetime
from html import escape
from typing import Any, Final

from discord import ComponentType

from adapters.discord import rendering as discord_rendering
from adapters.slack import pagination as slack_pages
from bot.contracts.interactions import MessageContent
from bot.i18n.formats import format_relative_time
from tests.adapters.discord.limit_checks import serialize_components

Json = dict[str, Any]
WIDTH: Final = 375
STYLE: Final = """<style>
* {box-sizing: border-box; margin: 0}
body {font-family: "DejaVu Sans Condensed", "Noto Sans", sans-serif}
.channel {overflow-wrap: anywhere; padding: 4px 0}
.day {font-size: 12px; line-height: 20px; text-align: center; color: var(--grey)}
.message {display: flex; gap: 10px; padding: 6px 12px}
.message > div {flex: 1; min-width: 0}
.avatar {flex: 0 0 36px; height: 36px; line-height: 36px; text-align: center; color: #fff; background: #1d3557}
.app {font-size: 10px; padding: 1px 4px; margin: 0 6px; border-radius: 3px; background: var(--button)}
h2 {font-size: 20px; line-height: 26px}
h3 {font-size: 17px; line-height: 22px}
small {display: block; font-size: 12.5px; line-height: 17px; color: var(--grey)}
header small {display: inline}
.thread {white-space: nowrap; overflow: hidden; text-overflow: ellipsis}
a {color: var(--link)}
.blocks {display: grid; grid-template-columns: minmax(0, 1fr); gap: 7px; margin-top: 2px}
.row {display: flex; flex-wrap: wrap; gap: 8px}
.row span {font-size: 14px; line-height: 30px; padding: 0 11px; border-radius: 7px}
.row .menu {flex: 1 0 70%; color: var(--grey)}
code {font: 85% "DejaVu Sans Mono", monospace; padding: 2px; border-radius: 4px; background: #1e1f22}
.slack {font-size: 15px; line-height: 22px; color: #1d1c1d; background: #fff}
.slack {--grey: #616061; --link: #1264a3; --button: #e8e8e8}
.slack .avatar {border-radius: 8px}
.slack .row span {border: 1px solid #bbb; font-weight: 700}
.discord {font-size: 16px; line-height: 22px; color: #dbdee1; background: #313338}
.discord {--grey: #949ba4; --link: #00a8fc; --button: #4e5058}
.discord .avatar {border-radius: 50%}
.discord .container {padding: 12px; border: 1px solid #3f4147; border-radius: 8px; background: #2b2d31}
.discord .row span {color: #fff; background: var(--button)}
</style>"""


def render_channel(platform: str, messages: Iterable[tuple[datetime, MessageContent]], now: datetime) -> str:
    """Render a channel as HTML, to be shown with `STYLE` in a viewport `WIDTH` pixels wide.

    Args:
        platform: "slack" or "discord".
        messages: Each message with the time it was posted, oldest first.
        now: The time that relative dates refer to.
    """
    html, day = [], None
    for posted_at, content in messages:
        if posted_at.date() != day:
            day = posted_at.date()
            html.append(f'<p class="day">{posted_at:%A}, {posted_at.day} {posted_at:%B}</p>')
        author = f'<header><b>Convenor</b><span class="app">APP</span><small>{posted_at:%H:%M}</small></header>'
        body = _render_slack_message(content, now) if platform == "slack" else _render_discord_message(content, now)
        html.append(f'<div class="message"><b class="avatar">C</b><div>{author}{body}</div></div>')
    return f'<div class="channel {platform}">{"".join(html)}</div>'


def _render_controls(controls: Iterable[tuple[str, bool]]) -> str:
    """Render a row of controls, each given as its label and whether it is a menu."""
    html = (f'<span class="{"menu" * is_menu}">{escape(label)}{" ▾" * is_menu}</span>' for label, is_menu in controls)
    return f'<div class="row">{"".join(html)}</div>'


def _render_with_accessory(html: str, button_label: str) -> str:
    button = _render_controls([(button_label, False)])
    style = "display: grid; grid-template-columns: 1fr auto; gap: 8px; align-items: start"
    return f'<div style="{style}">{html}{button}</div>'


def _render_slack_message(content: MessageContent, now: datetime) -> str:
    (page,) = slack_pages.render_post_pages(content, 1)
    reply = '<small class="thread">replied to a thread</small>' if content.reply_to else ""
    return f'{reply}<div class="blocks">{"".join(_render_slack_block(block, now) for block in page.blocks)}</div>'


def _render_slack_block(block: Json, now: datetime) -> str:
    match block["type"]:
        case "header":
            return f"<h3>{escape(block['text']['text'])}</h3>"
        case "section":
            text = f"<p>{_render_mrkdwn(block['text']['text'], now)}</p>"
            if accessory := block.get("accessory"):
                return _render_with_accessory(text, accessory["text"]["text"] if "text" in accessory else "⋯")
            return text
        case "context":
            return f"<small>{_render_mrkdwn(block['elements'][0]['text'], now)}</small>"
        case "actions":
            return _render_controls(
                ((element.get("text") or element["placeholder"])["text"], "options" in element)
                for element in block["elements"]
            )
        case _:
            return "<hr>"


def format_slack_dates(text: str, now: datetime) -> str:
    """Write the date tokens in mrkdwn as Slack does for an American reader in UTC: "Monday, January 18th, 2:00 PM".

    Slack's guide to formatting omits the year within six months of `now`.
    """

    def format_date(match: re.Match[str]) -> str:
        when = datetime.fromtimestamp(int(match[1]), UTC)
        days = (when.date() - now.date()).days
        suffix = {1: "st", 2: "nd", 3: "rd", 21: "st", 22: "nd", 23: "rd", 31: "st"}.get(when.day, "th")
        year = f", {when.year}" if abs(days) > 182 else ""
        day = f"{when:%A, %B} {when.day}{suffix}{year}"
        return match[2].format(date_long=day, time=f"{when:%I:%M %p}".lstrip("0"))

    return re.sub(r"<!date\^(\d+)\^([^|]*)\|[^>]*>", format_date, text)


def _render_mrkdwn(text: str, now: datetime) -> str:
    """Convert Slack mrkdwn, which is already HTML-escaped, to HTML."""
    text = format_slack_dates(text, now)
    text = re.sub(r"<(?:https[^|]*\|([^>]*)|(@[^>]*))>", r"<a>\1\2</a>", text)
    return re.sub(r"\*([^*\n]+)\*", r"<b>\1</b>", text).replace("\n", "<br>")


def _render_discord_message(content: MessageContent, now: datetime) -> str:
    card = discord_rendering.render_card(content, 1)
    components = serialize_components(card.make_view())
    if not card.is_card:
        return f'<div class="blocks">{"".join(_render_discord_component(part, now) for part in components)}</div>'
    (container,) = components
    color = container.get("accent_color")
    border = f"border-left: 4px solid #{color:06x}" if color else ""
    body = "".join(_render_discord_component(component, now) for component in container["components"])
    return f'<div class="blocks container" style="{border}">{body}</div>'


def _render_discord_component(component: Json, now: datetime) -> str:
    match ComponentType(component["type"]):
        case ComponentType.text_display:
            return f"<div>{''.join(_render_markdown(line, now) for line in component['content'].splitlines())}</div>"
        case ComponentType.section:
            text = _render_discord_component(component["components"][0], now)
            return _render_with_accessory(text, component["accessory"]["label"])
        case ComponentType.action_row:
            return _render_controls(
                (control.get("label") or control["placeholder"], "options" in control)
                for control in component["components"]
            )
        case _:
            return "<div></div>"  # A separator only adds a gap.


def _render_markdown(line: str, now: datetime) -> str:
    def format_date(match: re.Match[str]) -> str:
        when = datetime.fromtimestamp(int(match[1]), UTC)
        return {
            "F": f"{when:%A}, {when.day} {when:%B %Y %H:%M}",
            "d": f"{when:%d/%m/%Y}",
            "t": f"{when:%H:%M}",
            "R": format_relative_time(when - now, "en"),
        }[match[2]]

    tag = {"##": "h2", "###": "h3", "-#": "small"}.get(line.partition(" ")[0], "p")
    text = re.sub(r"<t:(\d+):(\w)>", format_date, line if tag == "p" else line.partition(" ")[2])
    text = re.sub(r"\[([^\]]*)\]\([^)]*\)|&lt;(@\w+)&gt;", r"<a>\1\2</a>", escape(text))
    text = re.sub(r"\\(.)", r"\1", re.sub(r"\*\*([^*]+)\*\*", r"<b>\1</b>", text))
    text = re.sub(r"`([^`]+)`", r"<code>\1</code>", text)
    return f"<{tag}>{text}</{tag}>"
