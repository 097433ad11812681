"""The answers to the test button of `convenor check --live`.

A submitted form leaves an empty draft, which the check finds in the database. That grants nothing, so anyone may do it.
"""

from datetime import datetime
from typing import Final

from bot.blocks import Paragraph
from bot.contracts.form_fields import FormField
from bot.contracts.interactions import Form, Reply, Request, RequestSource, Response
from bot.i18n import verbatim_text
from bot.ports.store import Draft, Store, Transaction

LIVE_CHECK_DRAFT_PREFIX: Final = "live-check-"
"""The beginning of the test form's draft key, which is all that a Discord modal sends back."""


def find_live_check_key(request: Request) -> str | None:
    """Return the draft key if a request opens or submits the test form."""
    key = request.draft_key or request.arguments.get("draft", "")
    return key if key.startswith(LIVE_CHECK_DRAFT_PREFIX) and request.channel.is_on_chat_platform else None


async def answer_live_check[T: Transaction](request: Request, key: str, store: Store[T], now: datetime) -> Response:
    """Open the test form for a click, or record that it was submitted."""
    if request.source is not RequestSource.FORM:
        return Form("", verbatim_text("Convenor test"), (FormField("word", verbatim_text("Enter any word")),), key)
    await store.write(lambda tx: tx.save_draft(key, Draft(None, "", {}, now), now))
    return Reply((Paragraph(verbatim_text("The form has arrived. The report continues in the terminal.")),))
