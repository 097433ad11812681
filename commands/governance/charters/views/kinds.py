"""Rendering of a group's kinds of decision."""

from collections.abc import Mapping
from functools import partial

from bot.blocks import Button, Part, StatusLine
from bot.domain.charters import Charter
from bot.framework.calls import SELECTED, button_for, select_for
from bot.i18n import LazyText, Text, join_and, verbatim_text
from bot.rendering.phrases import join_sentences
from bot.rendering.role_labels import capitalize_first
from commands.governance.charters.commands import SetDecisionKind


def make_add_button(group_id: int) -> Button:
    """Build the button that opens the form for a new kind."""
    return button_for(Text("New kind of decision"), SetDecisionKind, group_id)


def render_kinds(group_id: int, descriptions: Mapping[str, LazyText], *, can_edit: bool) -> list[Part]:
    """Render each kind with its rule, and a menu that opens the form of one."""
    if not descriptions:
        return []
    options = tuple((verbatim_text(capitalize_first(kind)), kind) for kind in descriptions)
    menu = select_for(Text("Change a kind of decision"), partial(SetDecisionKind, name=SELECTED), group_id, options)
    return [render_descriptions(descriptions), menu if can_edit else None]


def render_descriptions(descriptions: Mapping[str, LazyText]) -> Part:
    """Render the name and the rule of each kind."""
    return [StatusLine(Text("{word}.", word=capitalize_first(kind)), rule) for kind, rule in descriptions.items()]


def list_changed_kinds(current: Charter, proposed: Charter) -> list[str]:
    """List the kinds that new rules add or change. Those of a new preset are left out."""
    return [
        kind
        for kind, policy in proposed.policies_by_poll_kind.items()
        if policy != current.policies_by_poll_kind.get(kind) and proposed.is_kind_modified(kind)
    ]


def describe_kind_changes(current: Charter, proposed: Charter) -> LazyText | None:
    """Name the kinds that a group adds, changes or removes, so that a mistyped name is noticed."""
    before = current.policies_by_poll_kind
    changed = list_changed_kinds(current, proposed)
    sentences = []
    if added := [kind for kind in changed if kind not in before]:
        sentences.append(Text("New kind of decision: {names}.", names=join_and(*added)))
    if edited := [kind for kind in changed if kind in before]:
        sentences.append(Text("Changed kind of decision: {names}.", names=join_and(*edited)))
    if removed := [
        kind for kind in before if kind not in proposed.policies_by_poll_kind and current.is_kind_modified(kind)
    ]:
        sentences.append(Text("Removed kind of decision: {names}.", names=join_and(*removed)))
    return join_sentences(*sentences) if sentences else None
