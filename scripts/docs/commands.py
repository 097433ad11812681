"""Generator of the command reference, and of the Slack app's manifest.

Run it with `.venv/bin/python -m scripts.docs.commands`.
"""

from collections.abc import Iterator

from bot.app.bootstrap import render_platform_manifest
from bot.contracts.interactions import UserLocale
from bot.framework.commands import Command, Permission
from bot.framework.param_limits import find_max_items, get_max_length
from bot.framework.params import (
    BoolParam,
    ChoiceParam,
    CustomParam,
    DurationParam,
    IntParam,
    ListParam,
    LongTextParam,
    ParamType,
    TextParam,
)
from bot.framework.signature import Param, get_signature
from bot.rendering.formatter import PlainMarkup, format_text
from bot.settings import Settings
from commands import FEATURES
from tests.support.docs.documents import ROOT, make_anchor

COMMANDS_PAGE = ROOT / "docs" / "reference" / "commands.md"
SLACK_MANIFEST = ROOT / "deploy" / "slack-manifest.json"
INTRODUCTION = """\
# Commands

This page lists every command. Most commands are also available as buttons.

- In Slack, put `/wg` first: `/wg poll close P-1`.
- On Discord, select the command from the list and fill in its options: `/poll close poll:P-1`.
  If the list lacks a command or an option, select **/convenor** and type the whole command.
- Enter required values in order, and optional values anywhere as `name:value`. Put text in quotation marks:
  `/poll "Adopt the draft?" friday votes:secret`. See [more examples](typing.md).
- For help with one command, enter its name after `/help`, as in `/help poll`.
- Coordinators can use every command that facilitators can use.
- Each value's limit stands beside it. [Limits](limits.md) lists the others.
"""
PERMISSION_LABELS = {
    Permission.ANYONE: "anyone",
    Permission.OBSERVER: "members and observers",
    Permission.MEMBER: "members",
    Permission.FACILITATOR: "facilitators",
    Permission.COORDINATOR: "coordinators",
}
_PROPOSER = "the proposer; facilitators"
_ASSIGNEE = "the assignee or creator; facilitators"
AUDIENCE_OVERRIDES = {
    "manage": "facilitators and coordinators; anyone in a channel without a group",
    "group create": "anyone in a channel without a group",
    "poll open": "members and observers; for a proposal, facilitators, or members if the rules allow",
    **dict.fromkeys(("call", "meeting schedule"), "facilitators; members, if the rules allow"),
    "objection support": "eligible voters",
    "poll vote": "eligible voters",
    "member leave": "members and observers",
    **{f"poll {verb}": _PROPOSER for verb in ("edit", "series", "extend", "close", "cancel", "reopen", "remind")},
    "poll add": f"{_PROPOSER}; voters, if the proposer allows",
    **dict.fromkeys(("poll remove", "poll reschedule", "poll start", "poll choose"), _PROPOSER),
    "poll recuse": "eligible voters",
    "objection raise": "eligible voters; others can comment",
    "objection respond": _PROPOSER,
    "objection resolve": "the objector",
    "objection maintain": "the objector",
    "objection withdraw": "the objector or a supporter",
    "objection overrule": "neutral facilitators",
    "decision determine": "facilitators, subject to the decision rules",
    "decision respond": "the facilitator who determined the outcome",
    "decision accept": "the challenger",
    "decision appeal": "the challenger",
    "appeal decide": "neutral facilitators",
    "rotation accept": "the member who is offered the turn, or a volunteer",
    "rotation decline": "the member who is offered the turn",
    "rotation swap": "the holder of the turn",
    **{f"action {verb}": _ASSIGNEE for verb in ("edit", "done", "assign", "reopen")},
    "reminder dismiss": "a recipient",
    "reminder mute": "a recipient",
    "action note": "the assignee",
    **dict.fromkeys(("note edit", "note delete", "minority delete"), "the author"),
    "poll hide": "the option’s author; facilitators",
    "reminder cancel": "the creator; facilitators",
    "action decline": "the assignee",
    "action remind": "coordinators; whoever assigned it, once it is overdue",
    "action cancel": "the creator; facilitators",
    **dict.fromkeys(("reminder edit", "reminder snooze", "reminder done"), "the creator; coordinators"),
    **dict.fromkeys(
        ("meeting edit", "meeting series", "meeting cancel", "meeting confirm"), "the organiser; facilitators"
    ),
    **dict.fromkeys(("minutes remove", "glossary edit", "glossary remove"), "the author; facilitators"),
    **dict.fromkeys(("liaison respond", "liaison decline"), "the member who claimed it; facilitators"),
    "liaison withdraw": "the member who offered help; facilitators",
}
"""Who may run a command whose handler checks more than the declared permission, by command path."""


def render_commands_page() -> str:
    """Render the command reference as Markdown."""
    sections = {
        feature.description.source.partition(":")[0]: commands
        for feature in FEATURES
        if (commands := [handler.command for handler in feature.commands if _is_listed(handler.command)])
    }
    lines = [INTRODUCTION, "On this page:", "", *(f"- [{title}](#{make_anchor(title)})" for title in sections)]
    for title, commands in sections.items():
        lines += ["", f"## {title}"]
        for command in commands:
            lines += _describe_command(command)
    return "\n".join(lines) + "\n"


def _is_listed(command: type[Command]) -> bool:
    return command.permission.is_requestable_by_users and not command.hidden


def _describe_command(command: type[Command]) -> Iterator[str]:
    audience = AUDIENCE_OVERRIDES.get(command.path, PERMISSION_LABELS[command.permission])
    yield f"\n### /{command.get_usage_name()}\n\n{command.description.source}. **Who can use it:** {audience}."
    if command.get_usage_name() != command.path:
        yield f"Its other name is `/{command.path}`."
    elif command.get_slash_name() not in ("", command.path):
        yield f"Its short form is `/{command.get_slash_name()}`."
    params = [param for param in get_signature(command).declared_params if not param.type.hidden]
    if params:
        yield "\n| Parameter | Value | Description |\n|---|---|---|"
    for param in params:
        name = f"`{param.name}` (required)" if param.required else f"`{param.name}`"
        description = format_text(param.type.description, UserLocale("en"), PlainMarkup()).replace("|", "&#124;")
        yield f"| {name} | {_describe_value(param)} | {description} |"


def _describe_value(param: Param) -> str:
    if isinstance(param.type, ChoiceParam):
        return "; ".join(f"`{choice.value}`" for choice in param.type.choices)
    if isinstance(param.type, BoolParam):
        return "`yes`; `no`"
    return ", ".join(filter(None, (param.syntax.value, _describe_limit(param.type))))


def _describe_limit(kind: ParamType) -> str:
    """Describe a parameter's own limit, or return "" for one date, person or entity, which all have the same."""
    match kind:
        case TextParam() | LongTextParam() | CustomParam():
            return f"up to {kind.max_length:,} characters"
        case ListParam():
            return f"up to {kind.max_items:,} of {kind.max_length:,} characters each"
        case IntParam():
            return f"{kind.min_value:,} to {kind.max_value:,}"
        case DurationParam():
            return f"{kind.min_value:,} to {kind.max_value:,} minutes"
        case _ if max_items := find_max_items(kind):
            return f"up to {max_items:,}, with {get_max_length(kind):,} characters in all"
        case _:
            return ""


if __name__ == "__main__":
    COMMANDS_PAGE.write_text(render_commands_page(), encoding="utf-8")
    SLACK_MANIFEST.write_text(render_platform_manifest("slack", Settings(), None) + "\n", encoding="utf-8")
