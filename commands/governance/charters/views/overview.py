"""The rules of a group in plain words: in short, and each term with its source."""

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
    """What we chose ourselves needs no source."""
    if source.startswith("our choice"):
        return value
    if source == OVERRIDE:
        return Text("{value} (chosen by the group)", value=value)
    return Text("{value} ({source})", value=value, source=source)


def all_terms(charter: Charter) -> list[Block]:
    """All of it, in plain words."""
    blocks: list[Block] = []
    if charter.preset not in OURS:
        blocks.append(Paragraph(Text("Source: {document}", document=charter.document)))
    blocks.append(Paragraph(_usual(charter)))
    blocks.append(FieldList(_rows(charter, charter.terms, "")))
    for kind, terms in charter.kinds.items():
        blocks.append(Paragraph(Text("For polls of the kind {kind}:", kind=Code(kind))))
        blocks.append(FieldList(_rows(charter, terms, kind)))
    if charter.notes:
        blocks.append(Paragraph(Text("People look after these rules themselves:")))
    blocks += [Paragraph(sourced(verbatim(note.text), note.source)) for note in charter.notes]
    return blocks


def _rows(charter: Charter, terms: PollPolicy, kind: str) -> tuple[tuple[LazyText, LazyText], ...]:
    given = terms.given()
    return tuple(
        (label, sourced(words(given[name]), charter.source(name, kind)))
        for name, label, words in labels.TERMS
        if name in given
    )


def unfit(method: str, missing: Sequence[str]) -> LazyText:
    """Why a charter cannot be adopted: no poll by its method has these rules."""
    called = {name: label for name, label, _ in labels.TERMS}
    rules = (
        Text("“{rule}”", rule=called[name]) if name in called else Text("{code}", code=Code(name))
        for name in missing
    )
    return Text(
        "A poll by {method} has no such rule: {rules}. Leave it out.",
        method=Code(method),
        rules=join_and(*rules),
    )


# How we decide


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
    """The rules in force, in short. `other` are rules with which one can begin to look round."""
    who = (
        Text("A coordinator can change these rules until the first poll has closed.")
        if forming
        else Text("Members change these rules by a poll.")
    )
    whole = make_button(Text("Read all rules"), "group charter", group.id, all="yes")
    others = make_button(Text("Other rules"), "group charter", group.id, preset=other)
    how_many = make_button(Text("Change number"), "group charter turnout", group.id)
    small = Text(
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
            Paragraph(who),
            ButtonRow((whole, *((how_many,) if turnout and coordinates else ()), others)),
            Footnote(small),
        )
    )


def _usual(charter: Charter) -> LazyText:
    """What the usual poll needs to pass."""
    return group_rules.explain(charter.terms.ruled(charter.terms.methods[0]))


def how(charter: Charter) -> LazyText:
    """What passes, in a sentence or two. Rules that the group changed are put into words from what they are now."""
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
    terms = charter.terms
    if terms.quorum:
        return Text("{share} of the members must vote.", share=terms.quorum)
    if turnout:
        return turnout
    if terms.groups:
        return Plural(
            "At least {n} stakeholder group must vote, or all if there are fewer.",
            "At least {n} stakeholder groups must vote, or all if there are fewer.",
            n=terms.groups,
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
    """A version of the group's rules, all of it. `versions`: number, title, and since when."""
    blocks: list[Block] = [Heading(rules_name(charter))]
    if overrides:
        blocks.append(Paragraph(Text("Chosen by the group: {overrides}", overrides=Code(overrides))))
    blocks += all_terms(charter)
    if len(versions) > 1:
        options = tuple(
            SelectOption(
                Text("Version {version}: {title}, {day}", version=each, title=title, day=ShortDay(day)),
                str(each),
            )
            for each, title, day in versions
        )
        blocks.append(
            Select(
                Text("All versions"), "group charter", (*group.mark, ("all", "yes")), "version", options[-25:]
            )
        )
    return Reply(
        (*blocks, Footnote(Text("Version {version}, since {day}.", version=number, day=ShortDay(since))))
    )


# Other rules


def preset(
    group: Group,
    charter: Charter,
    presets: Sequence[Charter],
    current: Charter,
    *,
    coordinates: bool,
    whole: bool,
) -> Reply:
    """Rules that the group could use."""
    options = tuple(SelectOption(rules_name(each), each.preset) for each in presets)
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
    """To the coordinator who chose them."""
    changed = with_label(Text("Changed:"), Text("your group uses {rules} now.", rules=rules_name(rules)))
    if turnout and rules.sources.get("turnout") == OVERRIDE:
        changed = Text("{said} {sentence}", said=changed, sentence=turnout)
    return Reply((Paragraph(changed), ButtonRow(undo)))


def announced(group: Group, rules: Charter) -> tuple[Block, ...]:
    """To everybody."""
    changed = with_label(Text("New rules:"), Text("{rules}.", rules=rules_name(rules)))
    return Paragraph(changed), ButtonRow((make_button(Text("How we decide"), "group charter", group.id),))


def asks(confirm: Button, rules: Charter) -> Reply:
    """Before the members are asked."""
    question = Text("Members vote on this for 7 days. Half of them must take part.")
    buttons = ButtonRow((confirm, Button(Text("Keep our rules"), NO)))
    return Reply((Heading(rules_name(rules)), Paragraph(question), buttons))


def proposed(poll: str, rules: Charter) -> Reply:
    decides = Text("{poll} decides about {rules}.", poll=poll, rules=rules_name(rules))
    return Reply((StatusLine(Text("Posted:"), decides),))
