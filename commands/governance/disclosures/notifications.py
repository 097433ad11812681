"""Inbox items that ask for a statement of interest or a capacity."""

from __future__ import annotations

import textwrap
from collections.abc import Iterable
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Final

from bot.blocks import Button, Quote
from bot.domain.disclosures import DisclosureChoice, DisclosureQuestion
from bot.framework.calls import button_for
from bot.framework.inbox import ONLY_VERSION, InboxItem, make_version
from bot.i18n import LazyText, Text, verbatim_text
from commands.common.context import Context
from commands.community.members.commands import ShowMember
from commands.governance.disclosures.commands import Disclose, make_disclose_button
from commands.governance.disclosures.views import PROMPTS
from storage import disclosures
from storage.charters import policies

STATEMENT_CONFIRMATION_PERIOD: Final = timedelta(days=60)
"""How long the yearly request stays in the inbox. Daily notifications would repeat it after 90 days."""
_MAX_QUOTE_LENGTH: Final = 200
"""Characters of a statement that an inbox item quotes."""


def get_confirmation_key(group_id: int) -> str:
    """Return the `InboxItem.key` of the request to confirm a statement."""
    return f"disclose confirmation {group_id}"


def list_statement_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield the caller's requests to make a statement of interest or to confirm an existing one.

    A request to confirm is dropped after `STATEMENT_CONFIRMATION_PERIOD`. A request for a first statement
    appears only while the group asks for one.
    """
    question = DisclosureQuestion.INTEREST
    for group_id, statement, requested_at in disclosures.list_statement_requests(ctx.tx, ctx.person_id):
        policy = policies.get_policy(ctx.tx, group_id)
        button = make_disclose_button(question, group_id)
        title = verbatim_text(policy.member_question) if policy.member_question else PROMPTS[question]
        version = make_version(policy.member_question)
        if not statement and policy.asks(question):
            item = _make_item(
                group_id, f"disclose interest {group_id}", version, title, replace(button, label=Text("Respond"))
            )
            yield replace(item, news=Text("Please answer the question that the group asks every member."))
        elif statement and ctx.now < requested_at + STATEMENT_CONFIRMATION_PERIOD:
            confirm = partial(Disclose, question=question, answer=DisclosureChoice.UNCHANGED)
            buttons = (
                button_for(Text("Confirm statement"), confirm, group_id),
                replace(button, label=Text("Change")),
            )
            yield replace(
                _make_item(group_id, get_confirmation_key(group_id), version, title, *buttons),
                news=Text("Is this statement still accurate?"),
                note=Quote(textwrap.shorten(statement, _MAX_QUOTE_LENGTH, placeholder="…")),
            )


def list_capacity_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an item for each group that asks for a capacity which the caller has not stated."""
    question = DisclosureQuestion.CAPACITY
    for group_id in disclosures.list_groups_awaiting_capacity(ctx.tx, ctx.person_id):
        button = make_disclose_button(question, group_id)
        yield _make_item(group_id, f"disclose capacity {group_id}", ONLY_VERSION, PROMPTS[question], button)


def _make_item(group_id: int, key: str, version: str, title: LazyText, *buttons: Button) -> InboxItem:
    return InboxItem(
        title,
        buttons,
        key=key,
        group_id=group_id,
        version=version,
        open_button=button_for(Text("Details"), ShowMember, group_id),
    )
