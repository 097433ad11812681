"""The emails that tell the owner of a link what was done with it, because somebody else may have the link."""

from collections.abc import Callable

from adapters.common.html.renderer import get_title_from_blocks
from adapters.email.items import find_show_button
from adapters.email.subjects import format_subject
from adapters.web.views.toasts import make_toast
from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Button, Footnote, Heading
from bot.contracts.interactions import Reply, Request, RequestSource
from bot.domain.members import resolve_locale
from bot.engine.dispatcher import Engine
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.i18n import LazyText, Text, verbatim_text
from bot.ports.store import Transaction
from bot.rendering.formatter import format_plain_text
from bot.rendering.reply_json import serialize_reply
from bot.system import generate_key


async def prepare_receipt[T: Transaction](
    engine: Engine[T], owner: AccountRef, request: Request, *, signs_in: bool
) -> Callable[[T, Reply], None]:
    """Return the `Request.before_commit` that queues the receipt of a request."""
    entity_title = await _find_entity_title(engine, owner, request)

    def enqueue_receipt(tx: T, reply: Reply) -> None:
        ctx = engine.make_context(tx, request, request.arguments)
        locale = resolve_locale(ctx.person, ctx.group_or_none)  # The browser's language may be somebody else's.
        summary = reply.summary_line or get_title_from_blocks(reply.blocks_for_repeated_request or reply.blocks)
        summary_text = format_plain_text(summary, locale)
        title = entity_title if entity_title and format_plain_text(entity_title, locale) not in summary_text else None
        # The reply's own words come first, because the audit entry may be that of a side effect.
        description = engine.registry.audit.descriptions.get(reply.audit_kind)
        headline = make_toast(Reply.from_text(reply.receipt_subject or summary), description, "").format_text(locale)
        titled = Text("{label}: {title}", label=headline, title=title) if title else verbatim_text(headline)
        content = Reply.from_parts(
            Footnote(title) if title else None,
            Heading(headline),
            None if summary_text.rstrip(".。") == headline else summary,
            Text("The browser in which this was done is now signed in.") if signs_in else None,
        )
        tx.enqueue_receipt(
            generate_key(),
            owner,
            locale,
            group_id=ctx.group.id if ctx.membership_or_none else None,
            subject=format_subject(reply.receipt_subject or titled, locale),
            body=serialize_reply(content),
            now=ctx.now,
        )

    return enqueue_receipt


async def _find_entity_title[T: Transaction](engine: Engine[T], owner: AccountRef, request: Request) -> LazyText | None:
    """Return the title of the entity that a request acts on, if the owner may see it."""
    # Unlike a form or a draft, a button names every entity by key, and so has no prefixes.
    values = tuple(
        (name.removeprefix(ENTITY_KEY_PREFIX), value.removeprefix(ENTITY_KEY_PREFIX))
        for name, value in request.arguments.items()
    )
    show = find_show_button(Button(Text("View"), request.path, values), engine.signatures)
    if show is None:
        return None
    channel = ChannelRef.for_private_conversation(owner)
    reply = await engine.handle(
        Request("", owner, channel, RequestSource.PAGE, path=show.path, arguments=dict(show.values))
    )
    return reply.list_item.title if isinstance(reply, Reply) and reply.list_item else None
