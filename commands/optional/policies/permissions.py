"""The condition for switching disclosures off."""

from __future__ import annotations

from bot.domain.disclosures import DisclosureQuestion
from bot.i18n import Text
from commands.common.context import Context
from storage.charters import policies


def find_module_obligation(ctx: Context) -> Text | None:
    """Say that the policy has questions, if it has. Only `policy set` can remove them."""
    policy = policies.get_policy(ctx.tx, ctx.group.id)
    if any(map(policy.asks, DisclosureQuestion)):
        return Text("The participation policy has questions, which must be removed first.")
    return None
