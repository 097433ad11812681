"""Customisers of the forms that open an election and nominate a candidate."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.interactions import Form
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.optional.elections import permissions, selectors, views
from storage.offices import elections
from storage.polls import binding_polls
from storage.polls.polls import Poll


def prefill_election_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Fill in the title, role, seats and term of the election that is being repeated, if there is one."""
    if (poll := arguments.get("like")) is None:
        return form
    election = permissions.get_election(ctx, poll)
    call = binding_polls.list_for_election(ctx.tx, election.id)[0]
    values = {
        "question": call.question,
        "role": election.role.value,
        "seats": str(election.seat_count),
        "until": f"{election.term_ends_at:%Y-%m-%d}",
        "per_organisation": str(election.affiliation_limit or 0),
    }
    return form.map_fields(
        lambda field: field if field.name in arguments else replace(field, value=values.get(field.name, field.value))
    )


def customize_candidacy_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Fill in the caller's earlier statement, or ask for a reason if they have named somebody else."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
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
