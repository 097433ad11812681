"""A question with buttons is answered once. Slack leaves the buttons in place, and people click twice anyway.

The command behind such a button waits in a draft. Once it has succeeded, a mark beside the draft names that request.
Its **Undo** removes the mark, so that another answer can be given.
"""

from collections.abc import Mapping
from dataclasses import replace
from hashlib import sha256

from bot.addresses import AccountRef
from bot.blocks import Paragraph
from bot.contracts.interactions import Reply, Request
from bot.engine.transactions import Transactions
from bot.framework import drafts
from bot.framework.buttons import CONTINUE_DRAFT_PATH, list_buttons
from bot.framework.context import CommandContext
from bot.framework.signature import UNDO_FLAG
from bot.i18n import Text
from bot.parse.values import require_valid_input
from bot.ports.store import Draft, Transaction
from bot.rendering.reply_json import deserialize_reply


async def answer_once[T: Transaction](db: Transactions[T], request: Request) -> Request | Reply:
    """Return the request that marks its question as answered, or the first answer's receipt if it has been.

    A menu of items has one answer for each item. Any other request stays as it is.

    Raises:
        CommandError: The button's values cannot be stored.
    """
    if request.path != CONTINUE_DRAFT_PATH:
        return request
    require_valid_input(request)
    key = request.arguments.get("draft", "")
    account = request.account_or_none

    def find_mark_key(draft: Draft | None) -> str | None:
        handler = db.registry.commands.get(draft.path) if draft else None
        if draft is None or handler is None:
            return None
        signature = db.parser.signatures[draft.path]
        if handler.is_caller_anonymous or drafts.list_secret_param_names(signature):
            return None  # A mark would tell who has acted, and a vote can be cast again without harm.
        items = [request.arguments.get(param.name) for param in signature.params if param.is_passed_by_key_in_buttons]
        # A draft that has been edited since asks a new question.
        return _make_key("answered", key, items, sorted(draft.arguments.items()))

    def find_receipt(tx: T) -> Reply | None:
        mark_key = find_mark_key(tx.find_draft(key, account, db.clock.now()))
        mark = tx.find_draft(mark_key, account, db.clock.now()) if mark_key else None
        if mark is None or mark.arguments["request"] == request.id:  # A redelivery gets the very same reply.
            return None
        stored = tx.find_stored_reply(mark.arguments["request"])
        notice = Paragraph(Text("You have already answered this, so nothing more was changed."))
        return Reply((notice, *(deserialize_reply(stored).blocks if stored else ())))

    def save_mark(tx: T, reply: Reply) -> None:
        now = db.clock.now()
        is_finished = not (reply.is_user_erased or _continues_draft(reply, key))
        if is_finished and (mark_key := find_mark_key(tx.find_draft(key, account, now))):
            tx.save_draft(mark_key, Draft(account, CONTINUE_DRAFT_PATH, {"request": request.id}), now)
            if undo := drafts.find_undo_button(reply.blocks):
                link = Draft(account, CONTINUE_DRAFT_PATH, {"mark": mark_key})
                tx.save_draft(_make_link_key(account, dict(undo.values)), link, now)
        if request.before_commit:
            request.before_commit(tx, reply)

    if receipt := await db.store.read(find_receipt):
        return replace(receipt, locale=await db.get_locale(request))
    return replace(request, before_commit=save_mark)


def reopen_question[T: Transaction](ctx: CommandContext[T]) -> None:
    """Remove the mark of the answer that this **Undo** has reversed, if it has one."""
    account = ctx.request.account_or_none
    if link := ctx.tx.find_draft(_make_link_key(account, ctx.request.arguments), account, ctx.now):
        ctx.tx.save_draft(link.arguments["mark"], link, drafts.EXPIRED)


def _continues_draft(reply: Reply, key: str) -> bool:
    """Return whether a reply asks the next question of the same draft, as the preview of a list does."""
    return any(("draft", key) in button.values for block in reply.blocks for button in list_buttons(block))


def _make_link_key(account: AccountRef | None, undo: Mapping[str, str]) -> str:
    """Return the key of the draft that leads from the values of an **Undo** button to a mark."""
    return _make_key("undoes", account, undo.get(UNDO_FLAG), undo.get("step"))


def _make_key(prefix: str, *parts: object) -> str:
    return f"{prefix} {sha256(repr(parts).encode()).hexdigest()[:32]}"
