"""Answers to our e-mails. An answer is like the press of a button: who gives it, and on what, is known by the
Message-ID that it names. What is said to it goes to the person to whom we wrote, and never to the sender."""

from __future__ import annotations

import logging
import re
from collections.abc import Sequence
from hashlib import sha256
from typing import Generic

from adapters.email.inbound.imap import Handling
from adapters.email.inbound.parser import IncomingEmail, marks
from adapters.email.inbound.sandbox import MailReader, Unreadable
from bot.addresses import WEB_PLATFORM, ChannelRef
from bot.engine.platform import Services
from bot.errors import ErrorCode
from bot.framework.buttons import LETTER_ANSWER, LETTER_COMMENT, LETTER_EXPOSED
from bot.models.interactions import Reply, Request, RequestSource, SystemActor
from bot.ports import ADDRESSES, SentEmail, T, UnavailableError

log = logging.getLogger(__name__)


class Replies(Generic[T]):
    def __init__(self, services: Services[T], reader: MailReader) -> None:
        self._engine, self._vault, self._clock = services.engine, services.vault, services.clock
        self._reader, self._us = reader, reader.us

    async def take(self, raw: bytes, is_whole: bool) -> Handling:
        """Deals with an e-mail, or with its headers. Raises OSError and UnavailableError where that is not
        possible now: then it is taken again later, and counts once."""
        try:
            return await self._take(await self._reader.read(raw), is_whole=is_whole)
        except (OSError, UnavailableError):
            raise
        except Unreadable:
            log.warning("an e-mail is set aside: it cannot be read", extra={"action": "mail_set_aside"})
        except Exception:  # One odd e-mail holds up no other.
            log.exception("an e-mail is set aside", extra={"action": "mail_set_aside"})
        return Handling.SET_ASIDE

    async def _take(self, mail: IncomingEmail, *, is_whole: bool) -> Handling:
        letters, is_on_list, is_ours = await self._engine.store.read(lambda tx: self._look(tx, mail))
        personal = [each for each in letters if "@" not in each.account.user]
        if mail.from_list and is_on_list:
            await self._expose(personal)
            letters = [each for each in letters if each not in personal]
        if is_ours and mail.from_list:
            return Handling.DELETE
        if not is_whole and (letters or mail.is_report):
            return Handling.READ
        if not letters:  # What people write to each other on a list is deleted unread.
            return Handling.DELETE if mail.from_list and is_on_list else Handling.LEAVE
        letter = letters[0]
        if mail.failed and letter in personal:
            await self._engine.store.write(lambda tx: tx.came_back(letter, self._clock.now()))
        if mail.by_machine if letter in personal else mail.is_automatic:
            return Handling.DELETE
        if letter in personal:
            await self._answer(letter, mail)
        elif mail.seems_away:  # It is a guess, so a person can look.
            return Handling.LEAVE
        else:
            await self._comment(letter, mail)
        return Handling.DELETE

    def _look(self, tx: T, mail: IncomingEmail) -> tuple[list[SentEmail], bool, bool]:
        """The e-mails of ours that it names, whether it went to the list of a group, and whether we wrote it."""
        lists = (ChannelRef(WEB_PLATFORM, "", address) for address in mail.sent_to)
        return (
            [*filter(None, map(tx.letter, mail.answers))],
            any(tx.context(None, each, None).group is not None for each in lists),
            any(map(tx.letter, marks(mail.id, self._us))),
        )

    async def _answer(self, letter: SentEmail, mail: IncomingEmail) -> None:
        known = await self._vault.get(ADDRESSES, str(letter.account)) or ""
        is_theirs = known.casefold() == mail.sender.casefold() and not mail.is_forged
        given = {
            "text": mail.text,
            "sender": "" if is_theirs and known else mail.sender or "?",
            "message": mail.id,
            "files": "yes" if mail.has_files else "no",
            "indirect": "no" if letter.mark in marks(mail.parent, self._us) else "yes",
        }
        await self._perform(LETTER_ANSWER, letter, mail.id, given)

    async def _comment(self, letter: SentEmail, mail: IncomingEmail) -> None:
        """What answers a question on a list is a comment. Whoever it claims to be from, also through a list that puts
        its own address into `From`."""
        ours = letter.account.user, self._us.casefold()
        name, writer = next(
            (each for each in mail.writers if each[1].casefold() not in ours), (mail.name, "")
        )
        name = re.sub(r"(?i)\s(?:via|through)\s.*$", "", name) or writer.partition("@")[0][:80]
        if mail.text and name and mail.sender != self._us:
            await self._perform(
                LETTER_COMMENT, letter, mail.id, {"text": mail.text, "name": name, "sender": writer}
            )

    async def _expose(self, letters: Sequence[SentEmail]) -> None:
        """Somebody answered these to a list, or sent them on. Their marks and links lie in its archive now."""
        for letter in letters:
            await self._perform(LETTER_EXPOSED, letter, "", {})

    async def _perform(self, path: str, letter: SentEmail, message: str, given: dict[str, str]) -> None:
        """Once, also where the e-mail comes twice, or to two instances. Raises UnavailableError and RuntimeError where
        nothing was done: the e-mail has to stay."""
        digest = sha256(f"{letter.mark} {message}".encode()).hexdigest()[:32]
        user = letter.account.user
        where = ChannelRef(WEB_PLATFORM, "", user) if "@" in user else ChannelRef.private(letter.account)
        given = {"letter": letter.mark, **{name: value for name, value in given.items() if value}}
        answer = await self._engine.handle(
            Request(f"mail {digest}", SystemActor.PLACE, where, RequestSource.PLACE, path=path, given=given)
        )
        why = answer.why if isinstance(answer, Reply) else ErrorCode.MALFORMED
        if why is ErrorCode.BUSY:
            raise UnavailableError("the database is busy")
        if why in (ErrorCode.FAULT, ErrorCode.MALFORMED):
            raise RuntimeError(f"the command {path} did not take it")
