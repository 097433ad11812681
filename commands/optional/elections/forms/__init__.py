"""Customisers of the forms that open an election and nominate a candidate."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, time, timedelta
from typing import Any, Final
from zoneinfo import ZoneInfo

from bot.contracts.form_fields import FieldType
from bot.contracts.interactions import Form, RequestSource
from bot.dates.timezones import end_of_day
from bot.framework.params import CLEARED
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.common.forms import pass_entity
from commands.optional.elections import permissions, selectors, views
from commands.optional.elections.commands import OpenElection
from commands.optional.elections.forms.previews import make_election_preview
from commands.optional.elections.services.new_election import DEFAULT_NOMINATION_DAYS
from storage.members import memberships
from storage.offices import elections
from storage.offices.elections import Election
from storage.polls import binding_polls
from storage.polls.polls import Poll

_STAND_IN_TERM: Final = timedelta(days=730)
"""The term with which a form is previewed until its end is entered."""


def customize_election_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Fill in the defaults and any election that is being repeated, and add the preview to a full form.

    No role is preselected, so that it follows the title. A menu lets the user take a choice back.
    """
    form = form.with_initial_values({"seats": "1"})
    form = form.update_field("role", field_type=FieldType.SELECT, required=False, blank_label=Text("Follow the title"))
    if any(field.name == "closes" for field in form.fields) and not form.get_value("closes"):
        closes_at = end_of_day(ctx.now, ctx.locale.timezone, DEFAULT_NOMINATION_DAYS)
        form = form.update_field("closes", value=f"in {DEFAULT_NOMINATION_DAYS} days", initial_datetime=closes_at)
    values = dict(arguments)
    if (poll := arguments.get("like")) is not None:
        election = permissions.get_election(ctx, poll)
        question = binding_polls.list_for_election(ctx.tx, election.id)[0].question
        form = _repeat_election(ctx, election, question, arguments, form)
        # The form gives the term's last day, which is read in the caller's time zone.
        last_day = datetime.combine(election.term_ends_at.date(), time(23, 59), ZoneInfo(ctx.locale.timezone))
        emptied = {name: CLEARED for name in ("office", "starts") if name in ctx.request.arguments}
        values = {"question": question, "until": last_day, **emptied, **arguments}
    if not form.is_full:
        return form
    stand_ins: dict[str, Any] = {"question": ctx.localize(Text("Election")), "until": ctx.now + _STAND_IN_TERM}
    with ctx.tx.cache_reads():
        preview = make_election_preview(ctx, OpenElection(**(stand_ins | values)), has_term="until" in values)
    if "question" not in values and not ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages:
        # A chat does not redraw the form while the title is typed, so the effects of an empty form would mislead.
        preview = replace(preview, rule=None, summary=Text("The preview shows whom this election would replace."))
    return replace(form, preview=preview)


def _repeat_election(ctx: Context, election: Election, question: str, arguments: Mapping[str, Any], form: Form) -> Form:
    values = {
        "question": question,
        "seats": str(selectors.count_seats_to_repeat(ctx.tx, election)),
        "until": f"{election.term_ends_at:%Y-%m-%d}",
        "office": election.office_title or "",
        "starts": f"{election.starts_at:%Y-%m-%d}" if election.starts_at and election.starts_at > ctx.now else "",
    }
    return form.map_fields(
        lambda field: field if field.name in arguments else replace(field, value=values.get(field.name, field.value))
    )


@pass_entity("poll")
def customize_candidacy_form(ctx: Context, poll: Poll, arguments: Mapping[str, Any], form: Form) -> Form:
    """Fill in the caller's earlier statement, or ask for a reason if they have named somebody else."""
    form = replace(form, subtitle=verbatim_text(poll.question))
    if arguments.get("other") or any(field.name == "who" and (field.value or field.error) for field in form.fields):
        label = Text("Reason for the nomination")
        hint = Text("The nominee will see this message.")
        return replace(form, title=views.NOMINATE_LABEL, submit_label=views.NOMINATE_LABEL).map_fields(
            lambda field: (
                replace(field, label=label, hint=hint) if field.name == "statement" else replace(field, required=True)
            )
        )
    if ctx.request.source is RequestSource.CLICK and ctx.membership_or_none:  # Refuse before they write a statement.
        member = memberships.get_member(ctx.tx, ctx.membership.id)
        election = elections.get_for_poll(ctx.tx, poll)
        if selectors.is_too_senior(member, election):
            permissions.require_eligible_candidate(ctx, poll, election, member)
    form = replace(form, fields=tuple(field for field in form.fields if field.name != "who"))
    candidate = selectors.find_own_candidacy(ctx, elections.list_candidates_for_poll(ctx.tx, poll))
    return form.with_initial_values({"statement": candidate.statement if candidate else ""})
