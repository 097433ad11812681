"""The query that serves the disclosures about a poll to pages and to the API."""

from __future__ import annotations

from bot.framework.permissions import list_allowed_actions
from bot.framework.resources import Mutation, Query
from bot.i18n import verbatim_text
from bot.rendering.disclosure_labels import format_answer
from commands.common.context import Context
from commands.governance.disclosures import commands, schemas, selectors, views
from commands.governance.disclosures.commands import make_disclose_button
from commands.polls.commands.viewing import ShowPoll
from storage.members.references import get_person_refs


def get_poll_disclosures(ctx: Context, command: ShowPoll) -> schemas.PollDisclosures:
    """Get the disclosures about a poll, as far as the viewer may read them."""
    poll = command.poll
    loaded = selectors.load_poll_disclosures(ctx, poll)
    authors = {row.author_number for row in (*loaded.jurisdictions, *loaded.contacts)}
    people = get_person_refs(ctx, authors) if authors and ctx.membership_or_none else {}

    def localize(text: str) -> str:
        return ctx.localize(verbatim_text(text))

    return schemas.PollDisclosures(
        answers=[
            schemas.ProposerAnswer(
                question=row.question,
                prompt=ctx.localize(views.format_prompt(row)),
                choice=row.choice,
                choice_label=ctx.localize(format_answer(row.choice)) if row.choice else None,
                text=localize(row.text) or None,
            )
            for row in loaded.proposer_answers
        ],
        jurisdictions=[
            schemas.JurisdictionNote(
                jurisdiction=localize(row.jurisdiction),
                choice=row.choice,
                choice_label=ctx.localize(format_answer(row.choice)),
                text=localize(row.text) or None,
                author=people.get(row.author_number),
            )
            for row in loaded.jurisdictions
            if row.choice is not None
        ],
        contacts=[
            schemas.PollContact(author=people[row.author_number], text=localize(row.text), recorded_at=row.answered_at)
            for row in loaded.contacts
        ],
        actions=list_allowed_actions(
            ctx,
            (make_disclose_button(question, poll.group_id, poll.key) for question in loaded.answerable_questions),
        ),
    )


RESOURCES = (
    Query("polls/{poll}/disclosures", ShowPoll, get_poll_disclosures),
    Mutation("disclosures", commands.Disclose),
)
