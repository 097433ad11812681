"""New."""

from __future__ import annotations

import textwrap
from collections.abc import Iterable
from datetime import timedelta
from typing import Final

from bot.blocks import make_button
from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, LazyText, Text, verbatim
from bot.rendering.phrases import with_group_name, with_label
from commands.governance.charters.policies.commands import ConfirmStatement
from storage.charters import policies
from storage.groups import groups
from storage.members import interests
from storage.session import UnitOfWork

ASKED_FOR: Final = timedelta(days=60)
"""So long the yearly question waits in the inbox. Daily messages would tell it anew after 90 days."""
_QUOTED: Final = 200
"""Characters of a statement that the inbox repeats."""


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    for asked in policies.of_person(ctx.tx, ctx.person.id or 0):
        statement = interests.last(ctx.tx, asked.group_id, asked.participant, None)
        elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, asked.group_id)
        own = make_button(Text("Details"), "member show", asked.group_id)
        if not statement and asked.question:
            answer = make_button(Text("Answer"), "member declare", asked.group_id)
            yield InboxItem(
                with_group_name(elsewhere, with_label(Text("The group asks:"), asked.question)),
                (answer,),
                page=own,
            )
        elif statement and ctx.now < asked.since + ASKED_FOR:
            about: LazyText = (
                verbatim(asked.question) if asked.question else Text("Your statement of interest:")
            )
            text = Text(
                "{about} “{statement}” {question}",
                about=about,
                statement=textwrap.shorten(statement, _QUOTED, placeholder="…"),
                question=Bold(Text("Is this still right?")),
            )
            still = make_button(Text("Still right"), ConfirmStatement.path, asked.group_id)
            change = make_button(Text("Change"), "member declare", asked.group_id)
            yield InboxItem(with_group_name(elsewhere, text), (still, change), page=own)
