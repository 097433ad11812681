"""TODO."""

from __future__ import annotations

from bot.blocks import Button, make_button
from bot.i18n import Text
from bot.models.members import Group
from bot.ports import WebLinks
from storage.objections import comments
from storage.objections.comments import WaitingText
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def unanswered(tx: UnitOfWork, group_id: int) -> list[WaitingText]:
    """The texts whose comments hold up their next step. Those that anybody could have forged do not."""
    texts = comments.of_group(tx, group_id)
    return [text._replace(waiting=n) for text in texts if (n := comments.waiting(tx, text.poll_id))]


def answer_buttons(tx: UnitOfWork, group_id: int, poll_id: int) -> tuple[Button, ...]:
    """Leads to the first comment that waits for an answer."""
    waiting = comments.without_answer(tx, poll_id, 1)
    return tuple(
        make_button(Text("Answer"), "objection answer", group_id, objection=each.key) for each in waiting
    )


def find_public_url(web: WebLinks | None, poll: Poll, group: Group) -> str:
    """The address of its page, without what browsers add. Empty where we have no pages."""
    if web is None or group.public_from is None:
        return ""
    return f"{web.url.partition('://')[2]}/{group.address}/{poll.short}"
