"""The customiser of the form for signing a letter."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.interactions import Form
from bot.i18n import Text
from commands.common.context import Context
from commands.common.forms import pass_entity
from commands.optional.letters import permissions
from commands.polls.views import versions
from storage.members import memberships
from storage.polls.polls import Poll


@pass_entity("poll")
def customize_signature_form(ctx: Context, poll: Poll, arguments: Mapping[str, Any], form: Form) -> Form:
    """Build the form for signing, after checking that the letter is open and the caller saw its current text."""
    permissions.require_can_sign(ctx, poll)
    permissions.require_current_text(poll, arguments.get("hash", ""))
    if ctx.membership_or_none is not None and (member := memberships.find_member(ctx.tx, ctx.membership.id)):
        form = form.with_initial_values({"organisation": member.affiliation})
    fields = tuple(replace(field, required=field.name == "capacity") for field in form.fields if field.name != "poll")
    poll_argument = tuple((field.name, field.value) for field in form.fields if field.name == "poll")
    letter = Text("{letter}", letter=poll.question)
    return versions.add_text_digest_to_form(
        replace(form, subtitle=letter, fields=fields, draft_values=(*form.draft_values, *poll_argument)), poll
    )
