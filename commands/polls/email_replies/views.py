"""What we answer to an e-mail. The heading is its subject, and its one button leads to the page."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import islice
from typing import Final

from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Paragraph, Quote
from bot.errors import ErrorCode
from bot.framework.buttons import INBOX
from bot.i18n import Bold, LazyText, ShortDateTime, Text, verbatim
from bot.i18n.translated import combine_translations, in_all_languages
from bot.models.interactions import Reply
from bot.rendering.phrases import disable_links, join_lines
from bot.rendering.truncation import truncate
from commands.polls.api import voting
from storage.polls.polls import Poll

NOT_WHOLE: Final = Text("An answer counts only if my e-mail held the whole text, and asked nothing else.")
SECRET: Final = Text("This ballot is secret, and e-mails are not.")
NO_LINE: Final = Text("This question takes more than one line.")
_INBOX: Final = ButtonRow((Button(Text("Open my inbox"), INBOX),))
_WORD: Final = re.compile(r"[\u2e80-\u9fff]{1,2}|[^\s\u2e80-\u9fff]{1,40}")
_NAMED: Final = 5
"""Answers that the hint lists."""
_SHOWN: Final = 200
"""Characters of what somebody wrote."""


def paragraphs(poll: Poll, parts: Sequence[Poll]) -> list[str]:
    """All that a poll says besides its question: background, link, answers and parts."""
    answers = (
        _numbered(str(number), each) for number, each in enumerate(voting.own_answers(poll.options), 1)
    )
    of_parts = (
        each
        for part in parts
        if part.state != "withdrawn"
        for each in (_numbered(part.part, part.question), part.text, part.link)
    )
    return [*filter(None, (poll.text, poll.link, *answers, *of_parts))]


def _numbered(number: str, text: str) -> str:
    return combine_translations(lambda texts: f"{number} {texts[0]}", (text,))


def text(poll: Poll, parts: Sequence[Poll], words: int, *, links: bool) -> tuple[Block, ...]:
    """The text of a poll, up to so many words in each language. Without `links`, none in it can be followed: the reader
    may not know who writes."""
    whole = combine_translations("\n".join, paragraphs(poll, parts))
    shown = combine_translations(lambda texts: _cut(texts[0], words), (whole,))
    is_whole = in_all_languages(shown) == in_all_languages(whole)
    if not links:
        shown = combine_translations(lambda texts: disable_links(texts[0]), (shown,))
    quote = (Quote(verbatim(shown)),) if shown else ()
    if not is_whole:
        return *quote, Paragraph(Text("The whole text is on the page."))
    choices = voting.answers_by_mail(poll)
    return (*quote, Footnote(_hint(poll, choices))) if choices else quote


def _cut(whole: str, words: int) -> str:
    """Some scripts have no blanks: there, two letters are a word."""
    beyond = next(islice(_WORD.finditer(whole), words, None), None)
    return whole if beyond is None else f"{whole[: beyond.start()].rstrip()} …"


def _hint(poll: Poll, choices: Sequence[str]) -> LazyText:
    if len(choices) > _NAMED:
        return Text("Or answer this e-mail: write the number of your answer in the first line.")
    *others, last = (voting.answer_words(poll, choice) for choice in choices)
    answers = last
    if others:
        before = others[0]
        for each in others[1:]:
            before = Text("{before}, {answer}", before=before, answer=each)
        answers = Text("{before} or {answer}", before=before, answer=last)
    return Text("Or answer this e-mail: write {answers} in the first line.", answers=answers)


def _said(
    subject: LazyText, said: LazyText, label: LazyText, poll: Poll, path: str, /, **values: str
) -> Reply:
    there = voting.poll_button(poll, label, path, **values)
    return Reply((Heading(subject), Paragraph(said), ButtonRow((there,))), ErrorCode.INCOMPLETE)


def counted(poll: Poll, choice: str, reason: str, coordinator: str) -> Reply:
    """`coordinator`: whom to tell if somebody else wrote it."""
    vote = voting.answer_words(poll, choice)
    said = Text("{vote}, {reason}", vote=vote, reason=reason) if reason else vote
    text = Text("Your vote on “{question}” is counted: {vote}.", question=poll.question, vote=Bold(said))
    change = Text("You can change it until {closes}.", closes=ShortDateTime(poll.closes_at))
    if_not = Text("You did not write this? Change it, and tell {name}.", name=coordinator)
    if not coordinator:
        if_not = Text("You did not write this? Change it.")
    look = voting.poll_button(poll, Text("Change vote"), "poll show")
    subject = Text("Counted: {vote}", vote=vote)
    return Reply((Heading(subject), Paragraph(join_lines(text, change, if_not)), ButtonRow((look,))))


def refused(poll: Poll, why: LazyText) -> Reply:
    return _said(Text("Your vote is not counted"), why, Text("Open the question"), poll, "poll show")


def unclear(poll: Poll, text: str) -> Reply:
    """Ask about a reply that is not certainly a vote. The page lets its author vote, comment or object with it."""
    wrote = Text("You wrote: “{text}”", text=_short(text))
    if not text.strip():
        wrote = Text("I found no answer in your e-mail.")
    said = join_lines(wrote, Text("Nothing is counted yet."))
    return _said(Text("Is this your vote?"), said, Text("Read and vote"), poll, "letter post", **_opens(text))


def was_it_you(poll: Poll, text: str, choice: str, sender: str) -> Reply:
    """To the member, never to the sender."""
    said = join_lines(
        Text("Somebody answered for you from {address}.", address=sender),
        Text("They wrote: “{text}”", text=_short(text)),
        Text("Nothing is counted."),
    )
    given = _opens(text) | ({"choice": choice} if choice else {})
    return _said(Text("Was that you?"), said, Text("Yes, that was me"), poll, "letter post", **given)


def vote_too(poll: Poll, choice: str) -> Reply:
    """To a member in whose name it stands on a mailing list."""
    vote = voting.answer_words(poll, choice)
    said = join_lines(
        verbatim(poll.question),
        Text("A post in your name says “{vote}” on the list. There it does not count.", vote=vote),
    )
    label = Text("Read and vote")
    return _said(
        Text("Is this your vote, too?"), said, label, poll, "letter post", window="yes", choice=choice
    )


def second_vote(poll: Poll, choice: str, reason: str) -> Reply:
    """Whoever has seen the e-mail could write this one. So it changes nothing by itself."""
    vote = voting.answer_words(poll, choice)
    said = join_lines(
        Text("You have voted on “{question}” already. That vote stands.", question=poll.question),
        Text("To change it to {vote}, confirm it on the page.", vote=Bold(vote)),
        Text("You did not write this? Then do nothing."),
    )
    given = _opens(reason) | {"choice": choice}
    return _said(Text("Change your vote?"), said, Text("Change vote"), poll, "letter post", **given)


def only_on_page(poll: Poll, why: LazyText) -> Reply:
    said = join_lines(why, Text("Nothing is counted yet."))
    return _said(Text("Please vote on the page"), said, Text("Vote"), poll, "poll show")


def has_changed(poll: Poll) -> Reply:
    said = join_lines(
        Text("It is now: {question}", question=Bold(poll.question)), Text("Please vote on this one.")
    )
    return _said(Text("The question has changed"), said, Text("Read and vote"), poll, "poll show")


def too_late(poll: Poll, outcome: LazyText | None) -> Reply:
    """`outcome`: None while it is still being counted."""
    if poll.state == "withdrawn":
        return _said(
            Text("Too late"), Text("This poll was cancelled."), Text("Open the question"), poll, "poll show"
        )
    closed = Text("The poll closed {closed}.", closed=ShortDateTime(poll.closes_at))
    return _said(
        Text("Too late"),
        join_lines(closed, outcome) if outcome else closed,
        Text("See result"),
        poll,
        "poll show",
    )


def only_in_inbox() -> Reply:
    """The e-mail asked several things, or nothing that an answer can do."""
    said = join_lines(Text("I cannot tell what your answer is for."), Text("Nothing is counted."))
    return Reply((Heading(Text("Please answer on the page")), Paragraph(said), _INBOX))


def render_revoked() -> Reply:
    """Render the response to a reply whose email is older than a sign-out or a restore."""
    said = join_lines(Text("You replied to an email whose links have ended."), Text("Nothing is counted."))
    return Reply((Heading(Text("Please answer on the page")), Paragraph(said), _INBOX))


def stopped(said: Sequence[Block]) -> Reply:
    return Reply(
        (Heading(Text("No more e-mails")), *(each for each in said if isinstance(each, Paragraph)), _INBOX)
    )


def exposed() -> Reply:
    said = join_lines(
        Text("An e-mail that was only for you has reached a mailing list, where others can read it."),
        Text("So your earlier links have ended, and no answer to that e-mail counts any more."),
        Text("Please look if your votes are as you want them."),
    )
    return Reply((Heading(Text("Your new link")), Paragraph(said), _INBOX))


def _opens(text: str) -> dict[str, str]:
    """Their words stand in the form, where they can be changed."""
    return {"window": "yes", "text": text.strip()} if text.strip() else {"window": "yes"}


def _short(text: str) -> str:
    return truncate(" ".join(text.split()), _SHOWN)
