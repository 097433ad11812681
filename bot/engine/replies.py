"""Step 5 of the engine: a result becomes the response, and an error is explained with a way forward."""

import logging
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from functools import partial

from bot.addresses import AccountRef
from bot.contracts.interactions import Reply, Request, RequestSource, Response, UserLocale
from bot.engine import prompts
from bot.engine.execution import ExecutionResult
from bot.engine.forms import can_ask_in_form
from bot.engine.remedies import offer_remedies
from bot.engine.transactions import Transactions, get_lane
from bot.errors import CommandError, FieldError, FormRequired
from bot.framework import error_replies
from bot.framework.buttons import make_details_button
from bot.framework.delivery_status import add_delivery_status
from bot.framework.permissions import drop_refused_buttons
from bot.i18n.languages import find_supported_language
from bot.parse.parser import PreparedCommand
from bot.ports.store import CommitOutcomeUnknownError, Transaction, UnavailableError

log = logging.getLogger(__name__)


async def build_reply[T: Transaction](
    db: Transactions[T],
    prepared: PreparedCommand[T],
    result: ExecutionResult | CommandError | FormRequired,
    max_delivery_wait: timedelta,
) -> Response:
    """Turn the result of the other steps into the response.

    An error is explained, and a request for a form opens it. Otherwise the reply gains the delivery
    status of the queued messages, for which it waits at most `max_delivery_wait`.
    """
    request = prepared.request
    if isinstance(result, CommandError) or prepared.signature.command.read_only:
        await _refresh_outdated_card(db, prepared)
    if isinstance(result, CommandError) and result.field_errors and all(e.opens_form for e in result.field_errors):
        result = FormRequired(prepared.signature.path, errors=result.field_errors)
    if isinstance(result, CommandError):
        return await _explain_error(db, prepared, result)
    if isinstance(result, FormRequired):
        is_own = result.path == prepared.signature.path
        arguments = {**(prepared.raw_arguments if is_own else {}), **result.arguments}
        fixed_names = request.fixed_names if is_own else frozenset()
        form_request = replace(request, line="", path=result.path, arguments=arguments, fixed_names=fixed_names)
        return await reply_with_form(db, form_request, result.errors)
    reply, messages = result
    if not messages or not isinstance(request.actor, AccountRef):
        return reply
    return await add_delivery_status(reply, messages, db.store, db.clock, max_delivery_wait)


async def reply_with_form[T: Transaction](
    db: Transactions[T], request: Request, errors: tuple[FieldError, ...] = (), *, save_draft: bool = True
) -> Response:
    """Return a new form for a request's command, or the reason why the caller may not use it."""
    prepared = replace(db.parser.parse(replace(request, draft_key="")), is_form_requested=True)
    try:
        return await prompts.show_form(db, prepared, errors, save_draft=save_draft)
    except CommandError as error:
        if error.has_remedy:
            return await _explain_error(db, prepared, error)
        return await report_error(db, error, request, request.path)


async def _explain_error[T: Transaction](
    db: Transactions[T], prepared: PreparedCommand[T], error: CommandError
) -> Response:
    """Explain an error, and offer a way forward: its remedy, or a correction of the input."""
    if error.has_remedy:
        return await db.write(prepared, partial(offer_remedies, error=error))
    reply = error_replies.render_command_error(error, await db.get_locale(prepared.request))
    try:
        if error.buttons:
            usable = await db.read(prepared, lambda ctx, _: drop_refused_buttons(ctx, reply.blocks))
            reply = replace(reply, blocks=usable)
        return await _ask_for_correction(db, prepared, error, reply)
    except Exception:  # The error is still worth sending without its buttons.
        log.exception("cannot save draft", extra={"action": "draft_not_saved"})
        return reply


async def _ask_for_correction[T: Transaction](
    db: Transactions[T], prepared: PreparedCommand[T], error: CommandError, reply: Reply
) -> Response:
    """Ask for a missing or invalid argument, with a form or with buttons. Any other error keeps its reply."""
    request = prepared.request
    is_omitted = request.source is RequestSource.CLICK and can_ask_in_form(
        prepared.signature, prepared.raw_arguments, error
    )
    is_mistyped = prompts.is_correctable_input_error(reply, prepared)
    if lookup := prompts.find_lookup_for_unknown_id(db.registry, reply, prepared):
        try:
            return await db.write(prepared, lambda ctx, _: prompts.offer_entities(ctx, reply, prepared, lookup))
        except CommandError:  # A membership or role that came with the command was rolled back with it.
            return reply
    if is_omitted or (is_mistyped and prompts.can_correct_in_form(reply, prepared)):
        with suppress(CommandError):  # The form would be refused too, so the error is sent without it.
            return await prompts.show_form(db, prepared, error.field_errors)
    if not is_mistyped:
        return reply
    fresh = replace(prepared, request=replace(request, draft_key=""))  # Each button needs its own draft.
    return await db.write(fresh, lambda ctx, _: prompts.offer_corrections(ctx, reply, prepared))


async def report_error[T: Transaction](db: Transactions[T], error: Exception, request: Request, path: str) -> Reply:
    """Turn an exception into a reply. A bug is logged under a reference that the user can quote."""
    if isinstance(error, CommandError):
        return error_replies.render_command_error(error, await db.get_locale(request))
    if isinstance(error, UnavailableError):
        log.error("store unavailable: %s", error, extra={"action": "store_unavailable"})
        locale = UserLocale(find_supported_language(request.platform_info.locale) or "en")
        if isinstance(error, CommitOutcomeUnknownError):
            return error_replies.render_unknown_commit_outcome(
                locale, make_details_button(db.parser.signatures, request, path)
            )
        return error_replies.render_database_unavailable(locale, error)
    reference = error_replies.make_error_reference(db.make_key())
    log.error("internal error in %s, reference %s", path, reference, exc_info=error, extra={"action": "fault"})
    return error_replies.render_internal_error(reference, await db.get_locale(request))


async def _refresh_outdated_card[T: Transaction](db: Transactions[T], prepared: PreparedCommand[T]) -> None:
    """Retry the refused edit of the card whose entity a click concerns.

    Normally the entity's next change does that. A closed poll has none, so its card would invite votes for ever.
    """
    param = prepared.signature.entity_param
    if param and prepared.request.source is RequestSource.CLICK and (key := prepared.raw_arguments.get(param.name)):
        with suppress(UnavailableError):  # The reply matters more.
            if await db.store.read(lambda tx: tx.has_refused_edit(key)):
                await db.store.write(lambda tx: tx.retry_refused_edits(key, db.clock.now()), lane=get_lane(prepared))
