"""Rendering of a charter in plain language, as a summary or in full with sources."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    FieldList,
    Footnote,
    Heading,
    Paragraph,
    Select,
    SelectOption,
    StatusLine,
    make_button,
)
from bot.framework.buttons import NO
from bot.i18n import Code, LazyText, Plural, ShortDay, Text, join_and, verbatim
from bot.models.charters import OVERRIDE, Charter, PollPolicy
from bot.models.interactions import Reply
from bot.models.members import Group
from bot.rendering.phrases import rules_name, with_label
from commands.governance.charters.lookup import OURS
from commands.governance.charters.views import labels
from commands.polls.api.opening import group_rules


def sourced(value: LazyText, source: str) -> LazyText:
    """Append a value's source in parentheses, unless the value is Convenor's own default."""
    if source.startswith("our choice"):
        return value
    if source == OVERRIDE:
        return Text("{value} (chosen by the group)", value=value)
    return Text("{value} ({source})", value=value, source=source)


def all_terms(charter: Charter) -> list[Block]:
    """Render every setting and note of a charter, each with its source."""
    blocks: list[Block] = []
    if charter.preset not in OURS:
        blocks.append(Paragraph(Text("Source: {document}", document=charter.document)))
    blocks.append(Paragraph(_usual(charter)))
    blocks.append(FieldList(_rows(charter, charter.terms, "")))
    for kind, policy in charter.kinds.items():
        blocks.append(Paragraph(Text("For polls of the kind {kind}:", kind=Code(kind))))
        blocks.append(FieldList(_rows(charter, policy, kind)))
    if charter.notes:
        blocks.append(Paragraph(Text("People look after these rules themselves:")))
    blocks += [Paragraph(sourced(verbatim(note.text), note.source)) for note in charter.notes]
    return blocks


def _rows(charter: Charter, terms: PollPolicy, kind: str) -> tuple[tuple[LazyText, LazyText], ...]:
    given = terms.given()
    return tuple(
        (label, sourced(format_value(given[name]), charter.source(name, kind)))
        for name, label, format_value in labels.TERMS
        if name in given
    )


def unfit(method: str, missing: Sequence[str]) -> LazyText:
    """Format the error that a voting method does not support some of a charter's settings."""
    label_by_name = {name: label for name, label, _ in labels.TERMS}
    settings = (
        Text("“{rule}”", rule=label_by_name[name])
        if name in label_by_name
        else Text("{code}", code=Code(name))
        for name in missing
    )
    return Text(
        "A poll by {method} has no such rule: {rules}. Leave it out.",
        method=Code(method),
        rules=join_and(*settings),
    )


# The charter in force


def rules(
    group: Group,
    charter: Charter,
    turnout: LazyText | None,
    version: int,
    since: datetime,
    other: str,
    *,
    forming: bool,
    coordinates: bool,
) -> Reply:
    """Render a summary of the charter in force. The "Other rules" button opens `other_preset`."""
    change_note = (
        Text("A coordinator can change these rules until the first poll has closed.")
        if forming
        else Text("Members change these rules by a poll.")
    )
    read_all = make_button(Text("Read all rules"), "group charter", group.id, all="yes")
    others = make_button(Text("Other rules"), "group charter", group.id, preset=other)
    change_quorum = make_button(Text("Change number"), "group charter turnout", group.id)
    footnote = Text(
        "{rules}. Version {version}, since {day}.",
        rules=rules_name(charter),
        version=version,
        day=ShortDay(since),
    )
    return Reply(
        (
            Heading(Text("How we decide")),
            Paragraph(how(charter)),
            Paragraph(Text("{quorum} {names}", quorum=_quorum(charter, turnout), names=_visible(charter))),
            Paragraph(change_note),
            ButtonRow((read_all, *((change_quorum,) if turnout and coordinates else ()), others)),
            Footnote(footnote),
        )
    )


def _usual(charter: Charter) -> LazyText:
    return group_rules.explain(charter.terms.ruled(charter.terms.methods[0]))


def how(charter: Charter) -> LazyText:
    """Describe in a sentence or two what a proposal needs in order to pass.

    Generic presets have a fixed description. Otherwise, or after overrides, it is generated from the settings.
    """
    is_changed = any(source == OVERRIDE for name, source in charter.sources.items() if name != "turnout")
    match "" if is_changed else charter.preset:
        case "majority":
            return Text("More yes than no decides. Abstaining does not count.")
        case "consent":
            return Text("A proposal passes if no objection is open and somebody agreed.")
        case "balanced":
            return Text("More yes than no decides, in total and in each stakeholder group that votes.")
        case _:
            return _usual(charter)


def _quorum(charter: Charter, turnout: LazyText | None) -> LazyText:
    policy = charter.terms
    if policy.quorum:
        return Text("{share} of the members must vote.", share=policy.quorum)
    if turnout:
        return turnout
    if policy.groups:
        return Plural(
            "At least {n} stakeholder group must vote, or all if there are fewer.",
            "At least {n} stakeholder groups must vote, or all if there are fewer.",
            n=policy.groups,
        )
    return Text("There is no quorum.")


def _visible(charter: Charter) -> Text:
    match charter.terms.visibility:
        case "open":
            return Text("Names are shown at once.")
        case "secret":
            return Text("Votes are secret.")
        case _:
            return Text("Names are shown after a poll closes.")


def version(
    group: Group,
    charter: Charter,
    number: int,
    since: datetime,
    overrides: str,
    versions: Sequence[tuple[int, LazyText, datetime]],
) -> Reply:
    """Render one version of the group's charter in full, with a menu of the latest 25 versions.

    `versions` holds the number, title and adoption time of each version.
    """
    blocks: list[Block] = [Heading(rules_name(charter))]
    if overrides:
        blocks.append(Paragraph(Text("Chosen by the group: {overrides}", overrides=Code(overrides))))
    blocks += all_terms(charter)
    if len(versions) > 1:
        options = tuple(
            SelectOption(
                Text(
                    "Version {version}: {title}, {day}",
                    version=version_number,
                    title=title,
                    day=ShortDay(day),
                ),
                str(version_number),
            )
            for version_number, title, day in versions
        )
        blocks.append(
            Select(
                Text("All versions"), "group charter", (*group.mark, ("all", "yes")), "version", options[-25:]
            )
        )
    return Reply(
        (*blocks, Footnote(Text("Version {version}, since {day}.", version=number, day=ShortDay(since))))
    )


# Presets and changes


def preset(
    group: Group,
    charter: Charter,
    presets: Sequence[Charter],
    current: Charter,
    *,
    coordinates: bool,
    whole: bool,
) -> Reply:
    """Render a preset in brief or in full, with a menu of presets and, for coordinators, a button to use it."""
    options = tuple(SelectOption(rules_name(candidate), candidate.preset) for candidate in presets)
    buttons = []
    if coordinates and charter.preset != current.preset:
        use = make_button(Text("Use these rules"), "group charter propose", group.id, preset=charter.preset)
        buttons.append(use)
    if not whole:
        read = make_button(
            Text("Read all rules"), "group charter", group.id, preset=charter.preset, all="yes"
        )
        buttons.append(read)
    return Reply(
        (
            Heading(rules_name(charter)),
            *(all_terms(charter) if whole else (Paragraph(how(charter)),)),
            Select(
                Text("Other rules"), "group charter", group.mark, "preset", options, selected=charter.preset
            ),
            *((ButtonRow(tuple(buttons)),) if buttons else ()),
            Footnote(Text("Your group uses {rules}.", rules=rules_name(current))),
        )
    )


def adopted(rules: Charter, turnout: LazyText | None, *undo: Button) -> Reply:
    """Render the confirmation for a coordinator who has just changed the charter."""
    changed = with_label(Text("Changed:"), Text("your group uses {rules} now.", rules=rules_name(rules)))
    if turnout and rules.sources.get("turnout") == OVERRIDE:
        changed = Text("{said} {sentence}", said=changed, sentence=turnout)
    return Reply((Paragraph(changed), ButtonRow(undo)))


def announced(group: Group, rules: Charter) -> tuple[Block, ...]:
    """Render the announcement of a new charter to the group."""
    changed = with_label(Text("New rules:"), Text("{rules}.", rules=rules_name(rules)))
    return Paragraph(changed), ButtonRow((make_button(Text("How we decide"), "group charter", group.id),))


def asks(confirm: Button, rules: Charter) -> Reply:
    """Render the question that a coordinator confirms before a charter is put to a vote."""
    question = Text("Members vote on this for 7 days. Half of them must take part.")
    buttons = ButtonRow((confirm, Button(Text("Keep our rules"), NO)))
    return Reply((Heading(rules_name(rules)), Paragraph(question), buttons))


def proposed(poll: str, rules: Charter) -> Reply:
    """Render the confirmation that a poll on a charter has been opened."""
    decides = Text("{poll} decides about {rules}.", poll=poll, rules=rules_name(rules))
    return Reply((StatusLine(Text("Posted:"), decides),))
