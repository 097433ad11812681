"""Handlers that show and change a group's charter."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial

from bot.blocks import Button
from bot.contracts.interactions import Reply, RequestSource
from bot.domain.charters import CharterOverride
from bot.domain.members import GroupStatus
from bot.errors import CommandError, FormRequired, invalid_argument_error
from bot.framework import drafts
from bot.framework.buttons import make_continue_button
from bot.framework.commands import Command
from bot.framework.feature import RelatedDetails
from bot.framework.params import CLEARED
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.permissions import can_use_command
from bot.framework.router import CommandRouter
from bot.framework.signature import GROUP_PARAM, get_signature
from bot.i18n import Code, Text
from bot.parse import quorum
from bot.rendering.phrases import format_charter_title, join_sentences
from commands.common.context import Context
from commands.governance.charters import forms, permissions, selectors, services
from commands.governance.charters.commands import ProposeCharter, SetCharterQuorum, SetDecisionKind, ShowCharter
from commands.governance.charters.domain import kinds
from commands.governance.charters.domain.overrides import format_overrides
from commands.governance.charters.views import overview
from commands.governance.charters.views.kinds import describe_kind_changes, list_changed_kinds
from commands.polls.selectors.receipts import confirm_opening
from storage.charters import charters
from storage.charters.charters import StoredCharter
from storage.polls import polls
from storage.polls.polls import Poll

router = CommandRouter()


_CONFIRM_LABEL = Text("Put to a vote")


@router.command()
def show_charter(ctx: Context, command: ShowCharter) -> Reply:
    """Show the charter in force, an earlier version of it, a proposed one, or a preset."""
    if command.proposal:
        proposed = selectors.get_proposal(ctx, command.proposal)
        quorum = selectors.describe_quorum(ctx, proposed.rules)
        return overview.render_proposal(proposed.rules, quorum, format_overrides(proposed.overrides), command.proposal)
    stored = charters.get_current(ctx.tx, ctx.group.id)
    if command.preset is not None:
        return _show_preset(ctx, command, stored)
    selected = selectors.get_version(ctx, command.version) if command.version else stored
    charter = selected.rules
    assert selected.version is not None
    assert selected.adopted_at is not None
    if not command.all_ and selected.id == stored.id:
        is_forming = ctx.group.status is GroupStatus.FORMING
        other_preset = next(name for name in selectors.load_presets() if name != charter.preset)
        return overview.render_charter_summary(
            ctx.group,
            charter,
            selectors.describe_quorum(ctx, charter),
            selected.version,
            selected.adopted_at,
            other_preset,
            selectors.describe_kinds(ctx, charter, charter.policies_by_poll_kind),
            can_propose=can_use_command(ctx, get_signature(SetDecisionKind)),
            is_forming=is_forming,
            is_coordinator=ctx.is_coordinator,
        )
    history = [
        (adopted.version, format_charter_title(adopted.rules), adopted.adopted_at)
        for adopted in selectors.list_visible_versions(ctx)
        if adopted.version is not None and adopted.adopted_at is not None
    ]
    return overview.render_charter_version(
        ctx.group,
        charter,
        selectors.describe_quorum(ctx, charter),
        selected.version,
        selected.adopted_at,
        format_overrides(selected.overrides),
        history,
    )


def _show_preset(ctx: Context, command: ShowCharter, stored: StoredCharter) -> Reply:
    assert command.preset is not None
    return overview.render_preset(
        ctx.group,
        command.preset,
        selectors.describe_quorum(ctx, command.preset),
        list(selectors.load_presets().values()),
        stored.rules,
        can_propose=can_use_command(ctx, get_signature(ProposeCharter)),
        in_full=command.all_,
    )


def get_charter_poll_details(ctx: Context, poll: Poll) -> RelatedDetails:
    """Return a button that shows the proposed rules, for the details of a poll on a charter."""
    if poll.purpose != polls.CHARTER_BINDING_POLL_KIND:
        return RelatedDetails()
    return RelatedDetails(buttons=(overview.make_proposal_button(poll),))


@router.command()
def propose_charter(ctx: Context, command: ProposeCharter) -> Reply:
    """Adopt a charter at once if the caller may, or else open a poll under the current one.

    `add_kept_overrides` says which of the group's own settings are carried over.
    Before a poll opens, a caller who used a button or a form is asked to confirm.

    Raises:
        CommandError: The resulting rules are invalid or unchanged, or another vote on the rules is open.
    """
    stored = charters.get_current(ctx.tx, ctx.group.id)
    overrides = selectors.list_overrides_with_kept(stored, command.preset, command.overrides, command.votes)
    arguments = {"preset": command.preset.preset, "overrides": format_overrides(command.overrides)}
    arguments["votes"] = command.votes or ""
    confirm = partial(_make_confirm_button, ctx, ProposeCharter, arguments)
    try:
        return _adopt_or_open_poll(ctx, replace(command, overrides=overrides), confirm)
    except CommandError as error:
        kept = [override for override in overrides if override not in command.overrides]
        # A setting that the proposer has not typed may be the cause, and they could not tell how to remove it.
        if cause := next((each for each in kept if str(each) in ctx.localize(error.text)), None):
            advice = Text(
                "{setting} is one of your group’s present settings. To drop it, add {reset}.",
                setting=Code(str(cause)),
                reset=Code(f"{cause.setting_path}=default"),
            )
            raise invalid_argument_error("overrides", join_sentences(error.text, advice)) from error
        raise


@router.command(customize_form=forms.customize_kind_form)
def set_decision_kind(ctx: Context, command: SetDecisionKind) -> Reply:
    """Adopt or propose the charter in force with one kind added, changed or removed, as `propose_charter` does.

    Raises:
        CommandError: There is nothing to set or remove, or the rules would be invalid.
    """
    stored = charters.get_current(ctx.tx, ctx.group.id)
    kind = kinds.resolve_kind_name(stored.rules, command.name)
    given = {param: value for param in kinds.SETTINGS_BY_PARAM if (value := getattr(command, param)) is not None}
    values = {param: "" if value is CLEARED else value for param, value in given.items()}
    if command.remove:
        permissions.require_removable_kind(stored.rules, kind)
        overrides = kinds.remove_kind(stored.overrides, kind)
    elif kind in stored.rules.policies_by_poll_kind or any(values.values()):
        overrides = kinds.edit_kind(stored.overrides, kind, values)
    else:
        raise invalid_argument_error("threshold", Text("Enter a threshold, a quorum or a voting period."))
    arguments = {"name": kind, "remove": "yes" if command.remove else ""}
    arguments |= {param: value or CLEARED.value for param, value in values.items()}
    proposal = ProposeCharter(
        preset=selectors.get_stored_preset(stored), overrides=overrides, confirmed=command.confirmed
    )
    try:
        return _adopt_or_open_poll(ctx, proposal, partial(_make_confirm_button, ctx, SetDecisionKind, arguments))
    except CommandError as error:
        if error.field_errors:  # They are about `overrides`, which this form lacks.
            raise invalid_argument_error("threshold", error.text) from error
        raise


@router.command(customize_form=forms.customize_quorum_form, precondition=permissions.require_adjustable_quorum)
def set_charter_quorum(ctx: Context, command: SetCharterQuorum) -> Reply:
    """Adopt or propose the charter in force with a different quorum, as `propose_charter` does.

    Raises:
        CommandError: The charter defines its own quorum.
        FormRequired: The caller chose to enter a custom number.
    """
    if command.quorum == quorum.CUSTOM_QUORUM_PLACEHOLDER:
        raise FormRequired(SetCharterQuorum.path, {"quorum": "another"})
    stored = charters.get_current(ctx.tx, ctx.group.id)
    overrides = tuple(override for override in stored.overrides if override.setting_path != "decision_quorum")
    if command.quorum != quorum.DEFAULT_QUORUM:
        overrides += (CharterOverride("decision_quorum", str(command.quorum)),)
    confirm = partial(
        _make_confirm_button, ctx, SetCharterQuorum, {"quorum": quorum.format_quorum_argument(command.quorum)}
    )
    proposal = ProposeCharter(
        preset=selectors.get_stored_preset(stored), overrides=overrides, confirmed=command.confirmed
    )
    return _adopt_or_open_poll(ctx, proposal, confirm)


def _make_confirm_button(ctx: Context, command: type[Command], arguments: Mapping[str, str]) -> Button:
    """Build the button that puts a change to a vote. A draft holds the arguments, which can be too long for it."""
    values = {name: value for name, value in arguments.items() if value}
    values |= {GROUP_PARAM: f"{ENTITY_KEY_PREFIX}{ctx.group.id}", "confirmed": "yes"}
    return make_continue_button(_CONFIRM_LABEL, drafts.save_draft(ctx, get_signature(command), values))


def _adopt_or_open_poll(ctx: Context, command: ProposeCharter, make_confirm_button: Callable[[], Button]) -> Reply:
    """Adopt the charter at once if the caller may, or else open a poll on it.

    Before a poll is opened, callers who used a button or a form are asked to confirm.
    """
    stored = charters.get_current(ctx.tx, ctx.group.id)
    proposed = services.make_proposed_charter(ctx, command, stored)
    if permissions.can_adopt_without_vote(ctx):
        services.adopt_without_vote(ctx, proposed, command.overrides)
        changed = selectors.describe_kinds(ctx, proposed, list_changed_kinds(stored.rules, proposed))
        # Starting afresh changes or drops settings that the coordinator has not named.
        is_afresh = proposed.preset != stored.rules.preset or not command.overrides
        is_reviewed = ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages  # Its page has compared them.
        return overview.render_charter_adopted_reply(
            stored.rules,
            proposed,
            selectors.describe_quorum(ctx, proposed),
            changed,
            lists_differences=is_afresh and not is_reviewed,
        )
    warnings = selectors.list_quorum_warnings(ctx, proposed, list_changed_kinds(stored.rules, proposed))
    if ctx.request.source in (RequestSource.CLICK, RequestSource.FORM) and not command.confirmed:
        duration = selectors.get_charter_poll_duration(stored.rules)
        return overview.render_charter_poll_confirmation_prompt(
            make_confirm_button(), stored.rules, proposed, duration, warnings
        )
    poll = services.open_charter_poll(ctx, stored.rules, proposed, command.overrides)
    notice = Text("Members will vote on “{rules}”.", rules=format_charter_title(proposed))
    return confirm_opening(ctx, poll, join_sentences(notice, describe_kind_changes(stored.rules, proposed), *warnings))
