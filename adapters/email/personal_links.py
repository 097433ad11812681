"""Turning a message's buttons into the personal links of its email."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Final
from urllib.parse import urlencode

from adapters.common.command_paths import ANSWER_PATH, CHOICE_PARAM
from adapters.common.links.claims import LinkClaims
from adapters.common.links.short import DECLINE_INVITATION_SUFFIX, add_short_link
from adapters.common.links.signing import LinkSigner
from adapters.email.items import EmailItem, EmailItemBuilder, find_show_button, is_minor_link
from adapters.email.poll_text import PollText, insert_poll_text
from adapters.email.rendering import OutgoingEmail
from bot.addresses import AccountRef
from bot.blocks import Block, Button, ButtonRow, ButtonStyle, ListItem, Paragraph, Select
from bot.contracts.interactions import MessageContent
from bot.engine.dispatcher import Engine
from bot.engine.platform import PlatformServices
from bot.framework.signature import GROUP_PARAM, OPEN_FORM_FLAG, CommandSignature
from bot.i18n import LazyText, Link, Plural, ShortDateArg, Text
from bot.ports.clock import Clock
from bot.ports.store import Transaction
from bot.rendering.plain_text import list_numbered_buttons

LINK_VALIDITY_AFTER_DEADLINE: Final = timedelta(days=7)
"""How long a link stays valid after the deadline that its email is about."""


class PersonalLinker[T: Transaction]:
    """The maker of an email's personal links."""

    def __init__(self, links: LinkSigner, clock: Clock, operator: str) -> None:
        self._links = links
        self._clock = clock
        self._operator = operator

    async def add_invitation_links(
        self, services: PlatformServices[T], email: OutgoingEmail, account: AccountRef, content: MessageContent
    ) -> OutgoingEmail:
        """Give each invitation a short link and a way to decline, because an invitee may not know Convenor.

        The texts of polls are left out.
        """
        extra_days = count_extra_days(content, self._clock.now())

        async def link_row(row: ListItem) -> EmailItem:
            """Link an item, or the invitation of another group, whose second button declines."""
            url = await self.make_short_url(
                services, *(make_claims(account, button, extra_days) for button in row.buttons)
            )
            labels = (button.label for button in row.buttons)
            return EmailItem(row, url, [*zip(labels, (url, url + DECLINE_INVITATION_SUFFIX), strict=False)])

        blocks = [
            await link_row(block) if isinstance(block, ListItem) and block.buttons else block
            for block in content.blocks
        ]
        position, main = next((index, block) for index, block in enumerate(blocks) if isinstance(block, ButtonRow))
        show, decline = main.buttons[:2]
        claims = replace(make_claims(account, show, extra_days), is_invitation=content.has_sign_in_link)
        url = await self.make_short_url(services, claims, make_claims(account, decline, extra_days))
        footer = Text(
            "This email is personal, so do not forward it. Sent by Convenor on behalf of {name}.",
            name=content.inviter_name,
        )
        if self._operator:
            footer = Text("{notice} This server is run by {operator}.", notice=footer, operator=self._operator)
        return replace(
            email,
            blocks=blocks[:position],
            blocks_below_button=blocks[position + 1 :],
            button_label=show.label,
            button_url=url,
            unsubscribe_url=url + DECLINE_INVITATION_SUFFIX,
            unsubscribe_label=decline.label,
            footer=footer,
        )

    def add_personal_links(
        self,
        email: OutgoingEmail,
        account: AccountRef,
        content: MessageContent,
        poll_texts: Mapping[str, PollText],
        engine: Engine[T],
    ) -> OutgoingEmail:
        """Turn a message's buttons into links. Each names one button, and so one item."""
        rows = [block for block in content.blocks if isinstance(block, ListItem) and block.buttons]
        other_blocks = [block for block in content.blocks if block not in rows]
        main_buttons = list_numbered_buttons(other_blocks)
        path, arguments = get_command_for_main_link(other_blocks, engine.signatures)
        claims = LinkClaims(
            account.user,
            path,
            arguments,
            extra_lifetime_days=count_extra_days(content, self._clock.now()),
            is_verified_sign_in=content.has_sign_in_link,
        )
        url = self._links.make_personal_url(claims)
        warning = Text("This link signs you in, so do not forward this email.") if claims.is_requested else None
        email = replace(email, button_url=url, footer=warning)
        if path and (len(main_buttons) == 1 or any(button.path == ANSWER_PATH for button in main_buttons)):
            email = replace(email, button_label=main_buttons[0].label)
        elif path:
            email = replace(email, button_label=Text("Read and vote") if poll_texts else Text("Read and respond"))
        base_url = self._links.make_personal_url(
            LinkClaims(account.user, extra_lifetime_days=claims.extra_lifetime_days)
        )
        builder = EmailItemBuilder(
            self._links, engine.signatures, engine.registry.link_permissions, base_url, email.locale
        )
        positions = [index for index, block in enumerate(content.blocks) if isinstance(block, ButtonRow)]
        if rows or len(positions) > 1:
            blocks = [
                builder.link_buttons(block) if isinstance(block, ButtonRow) and not path else block
                for block in content.blocks
            ]
            items = [
                builder.make_item(block) if isinstance(block, ListItem) and block.buttons else block for block in blocks
            ]
            return replace(email, blocks=items, button_label=email.button_label if path else None)
        if not positions:
            return email if claims.is_requested else make_button_minor(email)
        above = content.blocks[: positions[0]]
        email = replace(email, blocks=above, blocks_below_button=content.blocks[positions[0] + 1 :])
        if not poll_texts and _has_single_action(main_buttons):
            return email
        if not poll_texts:
            return _add_answer_links(email if path else replace(email, button_label=None), main_buttons, builder)
        poll = next(iter(poll_texts.values()))
        answer_links = [
            (label, f"{url}?{urlencode({CHOICE_PARAM: choice})}" if choice else url) for label, choice in poll.answers
        ]
        return replace(email, blocks=insert_poll_text(above, poll), answer_links=answer_links)

    async def link_menu(self, services: PlatformServices[T], account: AccountRef, menu: Select) -> Paragraph:
        """Replace a menu, which an email cannot have, with a personal link to its form."""
        button = Button(menu.label, menu.path, (*menu.values, (OPEN_FORM_FLAG, "yes")))
        url = await self.make_short_url(services, make_claims(account, button))
        return Paragraph(Link(menu.label, url))

    async def make_short_url(self, services: PlatformServices[T], *link_claims: LinkClaims) -> str:
        """Store the signed claims, and return the one short link that stands for them."""
        tokens = (self._links.sign(claims) for claims in link_claims)
        return f"{self._links.url}/in/{await add_short_link(services.vault, link_claims[0].account, *tokens)}"


def _add_answer_links(email: OutgoingEmail, buttons: Sequence[Button], builder: EmailItemBuilder) -> OutgoingEmail:
    """Link the buttons of an email's only item."""
    minor = [button for button in buttons if is_minor_link(button, builder.permissions)]
    answers = [button for button in buttons if button not in minor]
    return replace(
        email,
        button_label=email.button_label if answers and not builder.needs_own_link(answers[0]) else None,
        answer_links=builder.make_answer_links(answers),
        minor_links=[(button.label, builder.make_url(button)) for button in minor],
    )


def make_button_minor(email: OutgoingEmail) -> OutgoingEmail:
    """Replace an email's main button with a plain link."""
    assert email.button_label is not None
    return replace(email, button_label=None, minor_links=[(email.button_label, email.button_url)])


def make_claims(account: AccountRef, button: Button, extra_days: int = 0) -> LinkClaims:
    """Return the claims of a link that presses a button for an account."""
    return LinkClaims(account.user, button.path, dict(button.values), extra_lifetime_days=extra_days)


def _has_single_action(buttons: Sequence[Button]) -> bool:
    """Return whether the only button is a primary one, which the email is then entirely about."""
    return len(buttons) == 1 and buttons[0].style is ButtonStyle.PRIMARY


def count_extra_days(content: MessageContent, now: datetime) -> int:
    """Count the days by which a link must be extended to outlast the message's latest date."""
    latest = max(_iter_dates(content.notification_text), default=now) if content.notification_text else now
    return max((latest + LINK_VALIDITY_AFTER_DEADLINE - now - LinkClaims.lifetime).days + 1, 0)


def _iter_dates(text: LazyText) -> Iterator[datetime]:
    """Yield all dates among a text's arguments, recursively."""
    for arg in text.args.values():
        if isinstance(arg, Text | Plural):
            yield from _iter_dates(arg)
        elif isinstance(arg, ShortDateArg):
            yield arg.instant


def get_command_for_main_link(
    blocks: Sequence[Block], signatures: Mapping[str, CommandSignature]
) -> tuple[str, Mapping[str, str]]:
    """Return the command path and arguments that an email's main link should open.

    This is the only primary button, or else the `show` command of the one entity that all buttons refer to.
    The path is empty, which means the inbox, if there are several entities or none.

    The path is also empty if a group's button refers to no entity that has a `show` command.
    """
    buttons = [*list_numbered_buttons(blocks)]
    if _has_single_action(buttons):
        return buttons[0].path, dict(buttons[0].values)
    targets: dict[str, tuple[str, Mapping[str, str]]] = {}
    for button in buttons:
        if show := find_show_button(button, signatures):
            targets[show.values[-1][1]] = show.path, dict(show.values)
        elif button.path in signatures and GROUP_PARAM in dict(button.values):
            return "", {}
    return next(iter(targets.values())) if len(targets) == 1 else ("", {})
