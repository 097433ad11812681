"""Handling of replies to Convenor's emails.

A reply works like a button click: the Message-ID that it refers to identifies the user and the poll. Any
response goes to the original recipient, never to the reply's sender.
"""

from __future__ import annotations
import logging
import re
from collections.abc import Sequence
from hashlib import sha256
from typing import Generic
from adapters.email.inbound.imap import Handling
from adapters.email.inbound.parser import IncomingEmail
from adapters.email.inbound.parser import marks
from adapters.email.inbound.sandbox import MailReader
from adapters.email.inbound.sandbox import Unreadable
from bot.addresses import WEB_PLATFORM
from bot.addresses import ChannelRef
from bot.engine.platform import Services
from bot.errors import ErrorCode
from bot.framework.buttons import LETTER_ANSWER
from bot.framework.buttons import LETTER_COMMENT
from bot.framework.buttons import LETTER_EXPOSED
from bot.models.interactions import Reply
from bot.models.interactions import Request
from bot.models.interactions import RequestSource
from bot.models.interactions import SystemActor
from bot.ports import ADDRESSES
from bot.ports import SentEmail
from bot.ports import T
from bot.ports import UnavailableError

log = logging.getLogger(__name__)


class Replies(Generic[T]):
    """A handler that turns inbound emails into votes, comments and bounce records."""

    def __init__(self, services: Services[T], reader: MailReader) -> None:
        self._engine, self._vault, self._clock = services.engine, services.vault, services.clock
        self._reader, self._us = reader, reader.us

    async def take(self, raw: bytes, is_whole: bool) -> Handling:
        """Process an email, or only its headers, and return what to do with it in the mailbox.

        Raises:
            OSError: The parser process is not working.
            UnavailableError: The database is unavailable. After either error the email is retried, and
                still counts only once.
        """
        try:
            return await self._take(await self._reader.read(raw), is_whole=is_whole)
        except (OSError, UnavailableError):
            raise
        except Unreadable:
            log.warning("an e-mail is set aside: it cannot be read", extra={"action": "mail_set_aside"})
        except Exception:  # One bad email must not block the others.
            log.exception("an e-mail is set aside", extra={"action": "mail_set_aside"})
        return Handling.SET_ASIDE

    async def _take(self, mail: IncomingEmail, *, is_whole: bool) -> Handling:
        sent_emails, is_on_list, is_own_email = await self._engine.store.read(lambda tx: self._look(tx, mail))
        personal = [sent for sent in sent_emails if "@" not in sent.account.user]
        if mail.from_list and is_on_list:
            await self._expose(personal)
            sent_emails = [sent for sent in sent_emails if sent not in personal]
        if is_own_email and mail.from_list:
            return Handling.DELETE
        if not is_whole and (sent_emails or mail.is_report):
            return Handling.READ
        if not sent_emails:  # Other discussion on a group's list is deleted unread.
            return Handling.DELETE if mail.from_list and is_on_list else Handling.LEAVE
        sent_email = sent_emails[0]
        if mail.failed and sent_email in personal:
            await self._engine.store.write(lambda tx: tx.came_back(sent_email, self._clock.now()))
        if mail.by_machine if sent_email in personal else mail.is_automatic:
            return Handling.DELETE
        if sent_email in personal:
            await self._answer(sent_email, mail)
        elif mail.seems_away:  # This is only a heuristic, so leave the email for a person to check.
            return Handling.LEAVE
        else:
            await self._comment(sent_email, mail)
        return Handling.DELETE

    def _look(self, tx: T, mail: IncomingEmail) -> tuple[list[SentEmail], bool, bool]:
        """Return the sent emails that it refers to, whether it went to a group's list, and whether it is ours."""
        lists = (ChannelRef(WEB_PLATFORM, "", address) for address in mail.sent_to)
        return (
            [*filter(None, map(tx.letter, mail.answers))],
            any(tx.context(None, channel, None).group is not None for channel in lists),
            any(map(tx.letter, marks(mail.id, self._us))),
        )

    async def _answer(self, letter: SentEmail, mail: IncomingEmail) -> None:
        known_address = await self._vault.get(ADDRESSES, str(letter.account)) or ""
        is_from_recipient = known_address.casefold() == mail.sender.casefold() and not mail.is_forged
        arguments = {
            "text": mail.text,
            "sender": "" if is_from_recipient and known_address else mail.sender or "?",
            "message": mail.id,
            "files": "yes" if mail.has_files else "no",
            "indirect": "no" if letter.mark in marks(mail.parent, self._us) else "yes",
        }
        await self._perform(LETTER_ANSWER, letter, mail.id, arguments)

    async def _comment(self, letter: SentEmail, mail: IncomingEmail) -> None:
        """Submit a reply on a mailing list as a comment by its claimed author.

        The author is found even if the list has put its own address in `From`.
        """
        own_addresses = letter.account.user, self._us.casefold()
        name, address = next(
            (author for author in mail.writers if author[1].casefold() not in own_addresses), (mail.name, "")
        )
        name = re.sub(r"(?i)\s(?:via|through)\s.*$", "", name) or address.partition("@")[0][:80]
        if mail.text and name and mail.sender != self._us:
            await self._perform(
                LETTER_COMMENT, letter, mail.id, {"text": mail.text, "name": name, "sender": address}
            )

    async def _expose(self, letters: Sequence[SentEmail]) -> None:
        """Report personal emails whose Message-IDs and links have reached a mailing list's archive."""
        for sent_email in letters:
            await self._perform(LETTER_EXPOSED, sent_email, "", {})

    async def _perform(self, path: str, letter: SentEmail, message: str, given: dict[str, str]) -> None:
        """Execute a command once, even if the email arrives twice or is read by two instances.

        Raises:
            UnavailableError: The database is busy.
            RuntimeError: The command failed. In both cases the email must stay in the mailbox.
        """
        digest = sha256(f"{letter.mark} {message}".encode()).hexdigest()[:32]
        user = letter.account.user
        channel = ChannelRef(WEB_PLATFORM, "", user) if "@" in user else ChannelRef.private(letter.account)
        given = {"letter": letter.mark, **{name: value for name, value in given.items() if value}}
        response = await self._engine.handle(
            Request(f"mail {digest}", SystemActor.PLACE, channel, RequestSource.PLACE, path=path, given=given)
        )
        code = response.why if isinstance(response, Reply) else ErrorCode.MALFORMED
        if code is ErrorCode.BUSY:
            raise UnavailableError("the database is busy")
        if code in (ErrorCode.FAULT, ErrorCode.MALFORMED):
            raise RuntimeError(f"the command {path} did not take it")
