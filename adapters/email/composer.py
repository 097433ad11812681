"""Composing a message as a personal email, and recording what a reply to it would answer."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from adapters.common.links.claims import LinkClaims
from adapters.common.links.signing import LinkSigner
from adapters.email.items import is_minor_link
from adapters.email.page_links import (
    make_urls_for_linked_titles,
)
from adapters.email.personal_links import PersonalLinker, count_extra_days, make_button_minor, make_claims
from adapters.email.poll_text import PollText, load_poll_texts
from adapters.email.rendering import OutgoingEmail
from adapters.email.subjects import get_subject
from bot.addresses import AccountRef
from bot.blocks import Block, Button, ButtonRow, Footnote, Select
from bot.contracts.interactions import MessageContent
from bot.domain.notifications import OPT_OUT_COMMAND
from bot.engine.platform import PlatformServices
from bot.framework.payloads import encode_payload
from bot.framework.signature import GROUP_PARAM
from bot.i18n import Text
from bot.ports.clock import Clock
from bot.ports.store import TrackedEmail, Transaction
from bot.rendering.plain_text import list_numbered_buttons
from bot.settings import Settings


class EmailComposer[T: Transaction]:
    """The builder of notifications, invitations and responses."""

    def __init__(self, settings: Settings, links: LinkSigner, clock: Clock) -> None:
        self._can_receive_replies = settings.can_receive_email
        self._links = links
        self._clock = clock
        self._linker = PersonalLinker[T](links, clock, settings.operator or "")

    async def make_notification(
        self, services: PlatformServices[T], account: AccountRef, to: str, content: MessageContent
    ) -> tuple[OutgoingEmail, str]:
        """Build a notification or an invitation, and return it with the local part of its Message-ID."""
        if content.reply_warning and self._can_receive_replies:
            content = replace(content, blocks=(*content.blocks, Footnote(content.reply_warning)))
        poll_texts = await load_poll_texts(services.engine, account, content)
        blocks = content.blocks
        first_poll = next(iter(poll_texts.values()), PollText())
        group_ids = content.group_ids or (() if content.inviter_name else _list_group_ids(content.blocks))
        poll_keys = tuple(dict.fromkeys((*poll_texts, *content.consensus_poll_keys)))
        accepts_reply = self._can_receive_replies and bool(poll_keys)
        email = OutgoingEmail(
            recipient_address=to,
            subject=get_subject(content),
            blocks=blocks,
            locale=replace(content.locale, now=None),  # Emails are kept, so their dates have a year.
            button_label=Text("Open my inbox"),
            button_url="",
            related_group_ids=group_ids,
            title_urls_by_page_path=await make_urls_for_linked_titles(services.engine, self._links, account, blocks),
            vote_by_reply_instructions=first_poll.vote_by_reply_instructions if accepts_reply else (),
        )
        if content.inviter_name:
            unsubscribe = next(block for block in blocks if isinstance(block, ButtonRow)).buttons[1]
            if email.vote_by_reply_instructions and first_poll.privacy_notice:
                acceptance = Footnote(Text("By voting, you accept the invitation."))
                instructions = (*email.vote_by_reply_instructions, acceptance, Footnote(first_poll.privacy_notice))
                email = replace(email, vote_by_reply_instructions=instructions)
            email = await self._linker.add_invitation_links(services, email, account, content)
        else:
            unsubscribe = Button(email.unsubscribe_label, OPT_OUT_COMMAND[0], tuple(OPT_OUT_COMMAND[1].items()))
            email = replace(
                self._linker.add_personal_links(email, account, content, poll_texts, services.engine),
                unsubscribe_url=self._links.make_personal_url(make_claims(account, unsubscribe)),
                settings_url=f"{self._links.url}/account",
                calendar_events=content.calendar_events,
            )
            if stop := content.stop_button:
                link = stop.label, self._links.make_personal_url(make_claims(account, stop))
                email = replace(email, minor_links=[*email.minor_links, link])
            if content.public_page_path:
                email = replace(
                    email, button_url=f"{self._links.url}{content.public_page_path}", answer_links=(), minor_links=()
                )
        return email, await self._record_sent_email(
            services, account, content, poll_keys, unsubscribe, first_poll.text_hash
        )

    async def make_reply(
        self, services: PlatformServices[T], account: AccountRef, to: str, content: MessageContent
    ) -> tuple[OutgoingEmail, str]:
        """Build the reply to an inbound email, and return it with the local part of its Message-ID.

        A further reply never counts as a vote, because this email lacks the poll's full text, and "yes"
        could mean "yes, that was me".
        """
        assert content.reply_to is not None, "the caller checks this"
        blocks = [
            await self._linker.link_menu(services, account, block) if isinstance(block, Select) else block
            for block in content.blocks
        ]
        button, unsubscribe = list_numbered_buttons(blocks)
        email = OutgoingEmail(
            recipient_address=to,
            subject=get_subject(content),
            blocks=blocks,
            locale=replace(content.locale, now=None),
            button_label=button.label,
            button_url=await self._linker.make_short_url(services, make_claims(account, button)),
            in_reply_to=content.reply_to.message,
            related_group_ids=_list_group_ids(content.blocks),
        )
        if is_minor_link(button, services.engine.registry.link_permissions):
            email = make_button_minor(email)
        polls = tuple(value for name, value in button.values if name == "poll")
        return email, await self._record_sent_email(services, account, content, polls, unsubscribe)

    async def _record_sent_email(
        self,
        services: PlatformServices[T],
        account: AccountRef,
        content: MessageContent,
        polls: tuple[str, ...],
        unsubscribe: Button,
        digest: str = "",
    ) -> str:
        """Record what an email asks so that replies can be matched, and return its Message-ID's local part.

        A retry with different content gets a different id, because the first attempt may have arrived.

        Nothing is recorded if replies are not read.
        """
        message_key = self._links.make_keyed_digest(" ".join((content.nonce, digest, *polls)))
        if self._can_receive_replies:
            now = self._clock.now()
            until = self.get_reply_deadline(content)
            sent_email = TrackedEmail(
                message_key,
                account,
                polls,
                encode_payload(unsubscribe.path, unsubscribe.values),
                now,
                until,
                quoted_poll_hash=digest,
            )
            await services.engine.store.write(lambda tx: tx.save_sent_email(sent_email))
        return message_key

    def get_reply_deadline(self, content: MessageContent) -> datetime:
        """Return until when a reply to a message that is sent now can be matched."""
        now = self._clock.now()
        return now + LinkClaims.lifetime + timedelta(days=count_extra_days(content, now))


def _list_group_ids(blocks: Sequence[Block]) -> tuple[int, ...]:
    """List the distinct groups that the blocks' buttons refer to, in order."""
    values = (value for button in list_numbered_buttons(blocks) for name, value in button.values if name == GROUP_PARAM)
    return tuple(map(int, dict.fromkeys(values)))
