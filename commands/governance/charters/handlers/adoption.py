"""Handlers that change a group's charter.

A coordinator chooses the charter while the group is forming. After that, members decide in a poll.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.blocks import Button, make_button
from bot.errors import CommandError, FormRequired
from bot.framework import drafts
from bot.framework.buttons import YES, make_inverse_buttons, undo_expired_error
from bot.framework.context import CommandContext
from bot.framework.events import PollEnding
from bot.framework.payloads import KEY_MARK
from bot.framework.signature import GROUP, get_signature
from bot.i18n import Code, Text, verbatim
from bot.models.audit_chain import AuditValue
from bot.models.charters import Charter, load_charter
from bot.models.interactions import Form, Reply, RequestSource
from bot.models.members import GroupStatus
from bot.parse import quorum
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import rules_name
from commands.governance.charters.commands import Propose, SetTurnout
from commands.governance.charters.handlers.show import PURPOSE, how_many_vote, needed_now
from commands.governance.charters.lookup import presets
from commands.governance.charters.notifications import ADOPTED
from commands.governance.charters.permissions import must_have_turnout
from commands.governance.charters.rules import Override, overridden, read_overrides
from commands.governance.charters.views import overview
from commands.polls.api import opening
from commands.polls.api.opening import group_rules
from storage import audit
from storage.charters import charters
from storage.charters.charters import StoredCharter
from storage.engine import outbox
from storage.groups import groups
from storage.polls import consequences, voter_rolls
from storage.session import UnitOfWork

_ASK = Text("Ask the group")
KIND = "charter"
"""The poll kind used for charter changes, if the charter in force defines it."""


def propose(ctx: CommandContext[UnitOfWork], command: Propose) -> Reply:
    """Adopt a charter at once while the group is forming, or else open a poll under the current one.

    The group's own quorum is carried over, unless the new preset or an override defines one.
    """
    stored, group = charters.get_current(ctx.tx, ctx.group.id), ctx.group
    sets_quorum = any(override.key == "turnout" for override in command.overrides)
    if stored.overrides and command.preset.terms.turnout and not sets_quorum and not ctx.is_undo:
        kept_quorum = (override for override in read_overrides(stored.overrides) if override.key == "turnout")
        command = replace(command, overrides=(*command.overrides, *kept_quorum))
    undo_values = (*group.mark, ("preset", stored.preset), ("overrides", stored.overrides))
    confirm = make_button(_ASK, Propose.path, group.id, preset=command.preset.preset, sure="yes")
    if command.overrides and group.stage is not GroupStatus.FORMING and not command.sure:
        # Overrides can be too long for a button.
        raw = " | ".join(map(str, command.overrides))
        arguments = {**dict(confirm.values), GROUP: f"{KEY_MARK}{group.id}", "overrides": raw}
        confirm = Button(_ASK, YES, (("draft", drafts.save_draft(ctx, get_signature(Propose), arguments)),))
    return _change(
        ctx,
        command,
        confirm,
        make_inverse_buttons(Propose.path, *(value for value in undo_values if value[1])),
    )


def _change(
    ctx: CommandContext[UnitOfWork], command: Propose, confirm: Button, undoing: tuple[Button, ...]
) -> Reply:
    """Adopt the charter or open a poll on it, after showing `confirm` to callers who used a button or form."""
    tx, group = ctx.tx, ctx.group
    proposed = _wanted(ctx, command)
    overrides = " | ".join(map(str, command.overrides))
    rules = json.dumps(proposed.to_json(), ensure_ascii=False, sort_keys=True)
    stored = charters.get_current(tx, group.id)
    if stored.rules == rules:
        raise CommandError(Text("Your group uses these rules already."))
    if ctx.is_undo:
        _require_can_undo(ctx, stored)
    if (
        group.stage is not GroupStatus.FORMING
        and ctx.request.source in (RequestSource.PRESS, RequestSource.FORM)
        and not command.sure
    ):
        return overview.asks(confirm, proposed)
    key = ctx.generate_key()
    facts: dict[str, AuditValue] = {"preset": proposed.preset, "rules": proposed.to_json()}
    if overrides:
        facts["overrides"] = [str(override) for override in command.overrides]
    if group.stage is GroupStatus.FORMING:
        charters.propose(tx, key, group.id, proposed.preset, overrides, rules, ctx.membership.number, ctx.now)
        _adopt(ctx, group.id, key, ctx.membership.number, facts)
        for channel in groups.list_channel_addresses(tx, group.id):  # After a poll, its result says so.
            outbox.enqueue_message(tx, ADOPTED, key, channel, ctx.now)
        return overview.adopted(proposed, how_many_vote(ctx, proposed), *undoing)
    if running := consequences.running(tx, group.id, PURPOSE):
        raise CommandError(
            Text("{poll} decides about other rules. Wait until it is over.", poll=Code(running[0].short))
        )
    charter = load_charter(stored.rules)
    text = Text("Shall we use these rules: {rules}?", rules=rules_name(proposed))
    if proposed.preset == charter.preset and proposed.terms.turnout != charter.terms.turnout:
        text = Text("{said} {sentence}", said=text, sentence=how_many_vote(ctx, proposed) or "")
    question, kind = format_text(text, group.reader, PlainMarkup()), KIND if KIND in charter.kinds else ""
    short_id = opening.open_binding_poll(
        ctx, question, purpose=PURPOSE, subject=key, text=overrides, kind=kind, needs_half=True
    ).short
    charters.propose(tx, key, group.id, proposed.preset, overrides, rules, ctx.membership.number, ctx.now)
    audit.append_entry(
        tx,
        group.id,
        "charter.proposed",
        ctx.now,
        by=ctx.membership.number,
        subject=short_id,
        facts={"poll": short_id, **facts},
    )
    return overview.proposed(short_id, proposed)


def _require_can_undo(ctx: CommandContext[UnitOfWork], in_force: StoredCharter) -> None:
    """Check that no poll depends on the rules in force, and that a coordinator may still change them."""
    others = make_button(Text("Other rules"), "group charter", ctx.group.id, preset=in_force.preset)
    if charters.count_polls(ctx.tx, ctx.group.id, in_force.id):
        raise undo_expired_error(Text("A poll was opened under these rules."), others)
    if ctx.group.stage is not GroupStatus.FORMING:
        raise undo_expired_error(Text("Members change these rules by a poll."), others)


def set_turnout(ctx: CommandContext[UnitOfWork], command: SetTurnout) -> Reply:
    """Propose the charter in force with a different quorum.

    Raises:
        FormRequired: The caller chose to enter a custom number.
    """
    must_have_turnout(ctx)
    if command.turnout == quorum.ANOTHER:
        raise FormRequired(SetTurnout.path, {"turnout": "another"})
    stored = charters.get_current(ctx.tx, ctx.group.id)
    before = read_overrides(stored.overrides) if stored.overrides else ()
    overrides = tuple(override for override in before if override.key != "turnout")
    if command.turnout != quorum.USUAL:
        overrides += (Override("turnout", str(command.turnout)),)
    previous = load_charter(stored.rules).terms.turnout or quorum.USUAL
    confirm = make_button(
        _ASK, SetTurnout.path, ctx.group.id, turnout=quorum.typed(command.turnout), sure="yes"
    )
    undo_buttons = make_inverse_buttons(SetTurnout.path, *ctx.group.mark, ("turnout", quorum.typed(previous)))
    proposal = Propose(preset=presets()[stored.preset], overrides=overrides, sure=command.sure)
    return _change(ctx, proposal, confirm, undo_buttons)


def turnout_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Show a menu of quorum choices, or a number field if the caller chose a custom number."""
    policy = load_charter(charters.get_current(ctx.tx, ctx.group.id).rules).terms
    if quorum.asks_for_number(raw := ctx.request.given.get("turnout", "")):
        return replace(form, fields=(quorum.number_field(raw, policy.turnout),))
    default_count = needed_now(ctx, quorum.USUAL, policy.methods[0]).later
    return replace(form, fields=(quorum.menu(policy.turnout, default_count),))


def poll_ended(ctx: CommandContext[UnitOfWork], event: opening.ConsequenceDue) -> None:
    """Adopt the proposed charter if its poll passed, and otherwise log the rejection.

    Raises:
        CommandError: Too few stakeholder groups still have members.
    """
    if event.poll.purpose != PURPOSE:
        return
    tx, group_id, short_id = ctx.tx, ctx.group.id, event.poll.short
    stored = charters.by_key(tx, event.poll.subject)
    assert stored is not None, "a poll was about this charter"
    if event.ending is not PollEnding.PASSED:
        audit.append_entry(
            tx,
            group_id,
            "charter.rejected",
            ctx.now,
            by=None,
            subject=short_id,
            facts={"poll": short_id, "preset": stored.preset, "cause": event.ending.value},
        )
        return
    try:
        _check_represented(ctx, load_charter(stored.rules))
    except CommandError as error:  # Members have left since the charter was proposed.
        again = make_button(Text("Read these rules"), "group charter", group_id, preset=stored.preset)
        text = Text("{why} Find more members, then ask again.", why=error.text)
        raise CommandError(text, buttons=(again,)) from error
    facts: dict[str, AuditValue] = {
        "poll": short_id,
        "preset": stored.preset,
        "rules": load_charter(stored.rules).to_json(),
    }
    _adopt(ctx, group_id, stored.key, None, facts)


def _adopt(
    ctx: CommandContext[UnitOfWork], group_id: int, key: str, by: int | None, facts: Mapping[str, AuditValue]
) -> None:
    tx, now = ctx.tx, ctx.now
    version = (charters.get_current(tx, group_id).version or 0) + 1
    charters.adopt(tx, key, version, now)
    values = {"version": version, **facts}
    audit.append_entry(
        tx, group_id, "charter.adopted", now, by=by, subject=f"charter {version}", facts=values
    )


def _wanted(ctx: CommandContext[UnitOfWork], command: Propose) -> Charter:
    """Return the preset with its overrides applied, after checking that this group can adopt it."""
    proposed = overridden(command.preset, command.overrides, group_rules.canonical, group_rules.loosened)
    for kind in ("", *proposed.kinds):
        _check_rules(proposed, kind)
    _check_represented(ctx, proposed)
    return proposed


def _check_represented(ctx: CommandContext[UnitOfWork], wanted: Charter) -> None:
    """Check that enough stakeholder groups have members for a poll to open under the charter."""
    needed = wanted.terms.represented or 0
    sizes = voter_rolls.sizes_now(ctx.tx, ctx.group.id, ctx.now, ctx.now) if needed else ()
    represented = {size.stakeholder for size in sizes} - {""}
    if len(represented) < needed:
        raise CommandError(
            Text(
                "These rules need members from {needed} stakeholder groups ({source}). You have {present}.",
                needed=needed,
                source=verbatim(wanted.source("represented")),
                present=len(represented),
            )
        )


def _check_rules(wanted: Charter, kind: str) -> None:
    """Check that the default method for a kind of poll supports the charter's settings and its secrecy."""
    policy = wanted.of(kind)
    counting_rules = policy.ruled(policy.methods[0])
    if missing := group_rules.lacks(counting_rules):
        raise CommandError(overview.unfit(policy.methods[0], missing))
    if policy.visibility == "secret" and not group_rules.can_be_secret(counting_rules):
        raise CommandError(
            Text(
                "Under these rules no poll could be secret, as {visibility} asks: {rules} Leave it out, or"
                " choose another method.",
                visibility=Code(f"{kind}.visibility=secret" if kind else "visibility=secret"),
                rules=group_rules.explain(counting_rules),
            )
        )
