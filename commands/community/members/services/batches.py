"""Changing many members in batches, between which other commands run."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import Protocol

from bot.addresses import AccountRef
from bot.blocks import Paragraph
from bot.contracts.interactions import Reply
from bot.errors import CommandError
from bot.framework.member_events import RoleHoldersListed, RoleMappingAdded
from bot.framework.steps import BATCH_SIZE, INTERRUPTION_DELAY, StepRunner, StepsRequired
from bot.i18n import LazyText, Text
from commands.common.context import Context
from commands.common.offices import office_announcements
from storage.session import UnitOfWork

LastStep = Callable[[Context], Reply]


class SaveBatch[Item, Result](Protocol):
    """The function that `save_in_batches` calls in each transaction."""

    def __call__(self, ctx: Context, batch: Sequence[Item], /, *, is_first: bool) -> Result:
        """Check and save one batch. The group may have changed since the last one."""


def _explain_stop(count: int, reason: LazyText) -> LazyText:
    return Text(
        "The command stopped after {count} people. {reason} Use the command again to include the others.",
        count=count,
        reason=reason,
    )


async def save_in_batches[Item, Result](
    steps: StepRunner[UnitOfWork],
    items: Sequence[Item],
    save: SaveBatch[Item, Result],
    finish: Callable[[Context, Sequence[Result]], Reply],
    explain_stop: Callable[[int, LazyText], LazyText] = _explain_stop,
) -> LastStep:
    """Save items in batches, and return the step that makes the reply. All changes share one announcement.

    Args:
        items: One item for each person. There is at least one batch, even if it is empty.
        save: Saves one batch.
        finish: Makes the reply from the results of `save`.
        explain_stop: `(count, reason)`: the error for a batch that is refused after others were saved.

    Raises:
        CommandError: A batch was refused. The earlier ones stay saved.
    """
    results: list[Result] = []
    office_changes: tuple[int, ...] = ()

    def save_batch(start: int, ctx: Context) -> tuple[Result, tuple[int, ...]]:
        result = save(ctx, items[start : start + BATCH_SIZE], is_first=start == 0)
        return result, office_announcements.extend_announcement(ctx, office_changes, ctx.now + INTERRUPTION_DELAY)

    for start in range(0, len(items) or 1, BATCH_SIZE):
        try:
            result, office_changes = await steps.write(partial(save_batch, start))
        except CommandError as error:
            if not start:
                raise
            raise CommandError(explain_stop(start, error.text), error.code) from error
        results.append(result)

    def announce_and_finish(ctx: Context) -> Reply:
        reply = finish(ctx, results)
        office_announcements.extend_announcement(ctx, office_changes, ctx.now)
        return reply

    return announce_and_finish


def map_platform_role(ctx: Context, event: RoleMappingAdded) -> Reply:
    """Map a platform role and make its holders members, in batches if there are many. Call it before any write.

    Raises:
        StepsRequired: The role has more than `BATCH_SIZE` holders.
    """
    if len(event.platform_role.accounts) <= BATCH_SIZE:
        return Reply(tuple(map(Paragraph, ctx.emit_event(event))))
    raise StepsRequired(
        lambda steps: save_in_batches(
            steps,
            tuple(event.platform_role.accounts),
            partial(map_role_holders, event),
            lambda ctx, results: Reply(tuple(map(Paragraph, results[0]))),
        )
    )


def map_role_holders(
    event: RoleMappingAdded, ctx: Context, accounts: Sequence[AccountRef], *, is_first: bool
) -> Sequence[LazyText]:
    """Apply a role mapping to one batch of its holders. The first batch adds the mapping, and returns its effect."""
    role = event.platform_role
    role = replace(role, accounts={account: role.accounts[account] for account in accounts})
    if is_first:
        return ctx.emit_event(replace(event, platform_role=role, sync_delay=INTERRUPTION_DELAY))
    return ctx.emit_event(RoleHoldersListed(role))
