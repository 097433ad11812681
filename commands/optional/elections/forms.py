"""Customisers of the forms that open an election and nominate a candidate."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.interactions import Form
from bot.dates.timezones import end_of_day
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.common.forms import pass_entity
from commands.optional.elections import permissions, selectors, views
from commands.optional.elections.commands import OpenElection
from commands.optional.elections.services.new_election import DEFAULT_NOMINATION_DAYS
from storage.offices import elections
from storage.polls import binding_polls
from storage.polls.polls import Poll


def prefill_election_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Fill in the defaults, and the question, office, seats and term of any election that is being repeated."""
    form = form.with_initial_values({"role": OpenElection.role.value, "seats": str(OpenElection.seats)})
    if isinstance(title := arguments.get("office"), str) and "role" not in arguments:
        role = selectors.get_role_for_title(ctx, title)
        form = form.map_fields(lambda field: replace(field, value=role.value) if field.name == "role" else field)
    if any(field.name == "closes" for field in form.fields) and not form.get_value("closes"):
        closes_at = end_of_day(ctx.now, ctx.locale.timezone, DEFAULT_NOMINATION_DAYS)
        form = form.update_field("closes", value=f"in {DEFAULT_NOMINATION_DAYS} days", initial_datetime=closes_at)
    if (poll := arguments.get("like")) is None:
        return form
    election = permissions.get_election(ctx, poll)
    call = binding_polls.list_for_election(ctx.tx, election.id)[0]
    values = {
        "question": call.question,
        "role": election.role.value,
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
    form = replace(form, fields=tuple(field for field in form.fields if field.name != "who"))
    candidate = selectors.find_own_candidacy(ctx, elections.list_candidates_for_poll(ctx.tx, poll))
    return form.with_initial_values({"statement": candidate.statement if candidate else ""})
