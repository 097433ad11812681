"""Rendering of the help pages."""

from collections.abc import Sequence
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Divider, FieldList, Footnote, Heading, Paragraph, Part
from bot.contracts.interactions import Reply
from bot.framework.buttons import make_command_menu
from bot.framework.calls import button_for
from bot.framework.commands import Command
from bot.framework.modules import SWITCH_MODULES_PATH
from bot.framework.signature import GROUP_PARAM, get_signature
from bot.i18n import Bold, Code, Text, join_and, to_text
from bot.rendering.phrases import join_lines
from commands.community.account.commands import ShowHelp, ShowInbox
from commands.community.account.views.help_topics import HelpRow, HelpTerm

MAX_ROWS_SHOWN_IN_FULL = 5
"""The longest list that is shown in full."""
ROWS_SHOWN_WHEN_SHORTENED = 3
"""Rows of a longer list that are shown in full. The others are only named."""


def render_help_overview(rows: Sequence[HelpRow]) -> Reply:
    """Render an example and a button for each core feature."""
    return Reply.from_parts(
        map(_render_row, rows),
        ButtonRow(
            (button_for(Text("My inbox"), ShowInbox), button_for(Text("All commands"), partial(ShowHelp, topic="all")))
        ),
    )


def _render_row(row: HelpRow) -> Part:
    ways = ((row.title, row.example), *row.other_ways)
    text = join_lines(*(line for title, example in ways for line in (Bold(title), Code(example))))
    return [text, ButtonRow((row.button,), is_beside_text=not row.other_ways), Divider() if row.other_ways else None]


def render_all_commands(
    sections: Sequence[tuple[Text, Sequence[type[Command]]]],
    more_buttons: Sequence[Button],
    switched_off_titles: Sequence[Text],
) -> Reply:
    """Render one paragraph for each feature, given as (description, commands). Adapters split it into pages."""
    paragraphs = (
        Paragraph(join_lines(Text("{title}", title=Bold(title)), *map(_format_command, commands)))
        for title, commands in sections
    )
    menu = make_command_menu(Text("More commands"), more_buttons)
    return Reply.from_parts(
        Heading(Text("All commands")), menu, paragraphs, _render_switched_off_modules(switched_off_titles)
    )


def _render_switched_off_modules(titles: Sequence[Text]) -> tuple[Footnote, ...]:
    if not titles:
        return ()
    text = Text(
        "With {line}, a coordinator can switch on {titles}.",
        line=Code(f"/{SWITCH_MODULES_PATH}"),
        titles=join_and(*titles),
    )
    return (Footnote(text),)


def _format_command(command: type[Command]) -> Text:
    name = Code(f"/{command.get_slash_name() or command.path}")
    return Text("{name} {title}", name=name, title=command.description)


def render_topic_help(
    noun: str, commands: Sequence[type[Command]], related_nouns: Sequence[str], modules: frozenset[str]
) -> Reply:
    """Render the help for all commands that begin with one noun, such as `/poll`, and name related topics."""
    if len(commands) == 1:
        return render_command_help(commands[0], modules)
    shown, rest = _split_rows(commands)
    blocks: list[Block] = [
        Heading(to_text(Code(f"/{noun}"))),
        FieldList(tuple((to_text(Code(f"/{declaration.path}")), declaration.description) for declaration in shown)),
    ]
    if rest:
        verbs = join_and(*(Code(declaration.path.partition(" ")[2]) for declaration in rest))
        blocks.append(Paragraph(Text("Other subcommands: {commands}.", commands=verbs)))
    example = next((declaration.example for declaration in commands if declaration.example), "")
    blocks += _render_example(example)
    if related_nouns:
        topics = join_and(*(Code(f"/help {related}") for related in related_nouns))
        blocks.append(Footnote(Text("See also {topics}.", topics=topics)))
    return Reply(tuple(blocks))


def _render_example(line: str | Text) -> tuple[Paragraph, ...]:
    return (Paragraph(Text("For example: {example}", example=Code(line))),) if line else ()


def render_term_help(term: HelpTerm, commands: Sequence[type[Command]]) -> Reply:
    """Render the definition of a built-in term, with an example and the commands that begin with the term."""
    blocks: list[Block] = [Heading(term.word), Paragraph(term.definition), *_render_example(term.example)]
    if commands:
        paths = join_and(*(Code(f"/{command.get_usage_name()}") for command in commands))
        blocks.append(Paragraph(Text("Other subcommands: {commands}.", commands=paths)))
    return Reply(tuple(blocks))


def render_command_help(command: type[Command], modules: frozenset[str]) -> Reply:
    """Render a command's description, visible parameters and example. `modules` are those that are listed."""
    blocks: list[Block] = [
        Heading(to_text(Code(f"/{command.get_slash_name() or command.path}"))),
        Paragraph(command.description),
    ]
    params = [param for param in get_signature(command).params if param.name != GROUP_PARAM and not param.type.hidden]
    params = [param for param in params if param.type.module is None or param.type.module in modules]
    # Required parameters come first.
    first, rest = _split_rows(sorted(params, key=lambda param: not param.required))
    if first:
        descriptions = (
            Text("{name} {title}", name=Code(f"{param.name}:"), title=param.type.description) for param in first
        )
        blocks.append(Paragraph(join_lines(*descriptions)))
    if rest:
        names = join_and(*(Code(f"{param.name}:") for param in rest))
        blocks.append(Paragraph(Text("Other parameters: {parameters}.", parameters=names)))
    return Reply((*blocks, *_render_example(command.example)))


def _split_rows[RowT](rows: Sequence[RowT]) -> tuple[Sequence[RowT], Sequence[RowT]]:
    """Split rows into those that are shown in full and those that are only named."""
    count = len(rows) if len(rows) <= MAX_ROWS_SHOWN_IN_FULL else ROWS_SHOWN_WHEN_SHORTENED
    return rows[:count], rows[count:]


def format_unknown_topic(topic: str, similar: Sequence[str]) -> Text:
    """Say that a topic has no help, and suggest similar ones."""
    if not similar:
        return Text("No help was found for “{topic}”. To view all topics, use {help}", topic=topic, help=Code("/help"))
    suggestions = join_and(*(Code(f"/help {candidate}") for candidate in similar))
    return Text("No help was found for “{topic}”. Similar topics: {suggestions}.", topic=topic, suggestions=suggestions)
