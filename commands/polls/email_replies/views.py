"""Responses to replies by email. Each has a heading, which is its subject, and one button to a web page."""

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
"""The number of choices that the hint lists."""
_SHOWN: Final = 200
"""The characters of a reply that are quoted."""


def paragraphs(poll: Poll, parts: Sequence[Poll]) -> list[str]:
    """List a poll's texts other than its question: background, link, options and items."""
    options = (
        _numbered(str(number), option) for number, option in enumerate(voting.own_answers(poll.options), 1)
    )
    item_texts = (
        paragraph
        for item in parts
        if item.state != "withdrawn"
        for paragraph in (_numbered(item.part, item.question), item.text, item.link)
    )
    return [*filter(None, (poll.text, poll.link, *options, *item_texts))]


def _numbered(number: str, text: str) -> str:
    return combine_translations(lambda texts: f"{number} {texts[0]}", (text,))


def text(poll: Poll, parts: Sequence[Poll], words: int, *, links: bool) -> tuple[Block, ...]:
    """Render a poll's text, cut to `max_words` in each language, with a hint on voting if it is complete.

    Links are disabled unless `allow_links` is set, because the recipient may not know the sender.
    """
    full_text = combine_translations("\n".join, paragraphs(poll, parts))
    shown = combine_translations(lambda texts: _cut(texts[0], words), (full_text,))
    is_complete = in_all_languages(shown) == in_all_languages(full_text)
    if not links:
        shown = combine_translations(lambda texts: disable_links(texts[0]), (shown,))
    quote = (Quote(verbatim(shown)),) if shown else ()
    if not is_complete:
        return *quote, Paragraph(Text("The whole text is on the page."))
    choices = voting.answers_by_mail(poll)
    return (*quote, Footnote(_hint(poll, choices))) if choices else quote


def _cut(whole: str, words: int) -> str:
    """Truncate a text to a number of words. In scripts without spaces, two characters count as a word."""
    beyond = next(islice(_WORD.finditer(whole), words, None), None)
    return whole if beyond is None else f"{whole[: beyond.start()].rstrip()} …"


def _hint(poll: Poll, choices: Sequence[str]) -> LazyText:
    if len(choices) > _NAMED:
        return Text("Or answer this e-mail: write the number of your answer in the first line.")
    *others, last = (voting.answer_words(poll, choice) for choice in choices)
    listed = last
    if others:
        before = others[0]
        for label in others[1:]:
            before = Text("{before}, {answer}", before=before, answer=label)
        listed = Text("{before} or {answer}", before=before, answer=last)
    return Text("Or answer this e-mail: write {answers} in the first line.", answers=listed)


def _said(
    subject: LazyText, said: LazyText, label: LazyText, poll: Poll, path: str, /, **values: str
) -> Reply:
    button = voting.poll_button(poll, label, path, **values)
    return Reply((Heading(subject), Paragraph(said), ButtonRow((button,))), ErrorCode.INCOMPLETE)


def counted(poll: Poll, choice: str, reason: str, coordinator: str) -> Reply:
    """Render the confirmation of a vote. `coordinator` is whom to tell if someone else sent it."""
    vote = voting.answer_words(poll, choice)
    message = Text("{vote}, {reason}", vote=vote, reason=reason) if reason else vote
    text = Text("Your vote on “{question}” is counted: {vote}.", question=poll.question, vote=Bold(message))
    change = Text("You can change it until {closes}.", closes=ShortDateTime(poll.closes_at))
    warning = Text("You did not write this? Change it, and tell {name}.", name=coordinator)
    if not coordinator:
        warning = Text("You did not write this? Change it.")
    button = voting.poll_button(poll, Text("Change vote"), "poll show")
    subject = Text("Counted: {vote}", vote=vote)
    return Reply((Heading(subject), Paragraph(join_lines(text, change, warning)), ButtonRow((button,))))


def refused(poll: Poll, why: LazyText) -> Reply:
    """Render the response to a vote that was not counted, with the reason."""
    return _said(Text("Your vote is not counted"), why, Text("Open the question"), poll, "poll show")


def unclear(poll: Poll, text: str) -> Reply:
    """Render the response to a reply that is not clearly a vote. Its author can submit it on the page."""
    wrote = Text("You wrote: “{text}”", text=_short(text))
    if not text.strip():
        wrote = Text("I found no answer in your e-mail.")
    message = join_lines(wrote, Text("Nothing is counted yet."))
    return _said(
        Text("Is this your vote?"), message, Text("Read and vote"), poll, "letter post", **_opens(text)
    )


def was_it_you(poll: Poll, text: str, choice: str, sender: str) -> Reply:
    """Render the question whether a reply from another address was the member's. It never goes to the sender."""
    message = join_lines(
        Text("Somebody answered for you from {address}.", address=sender),
        Text("They wrote: “{text}”", text=_short(text)),
        Text("Nothing is counted."),
    )
    arguments = _opens(text) | ({"choice": choice} if choice else {})
    return _said(Text("Was that you?"), message, Text("Yes, that was me"), poll, "letter post", **arguments)


def vote_too(poll: Poll, choice: str) -> Reply:
    """Render the request to vote on the page, for a member in whose name a vote was posted on a list."""
    vote = voting.answer_words(poll, choice)
    message = join_lines(
        verbatim(poll.question),
        Text("A post in your name says “{vote}” on the list. There it does not count.", vote=vote),
    )
    label = Text("Read and vote")
    return _said(
        Text("Is this your vote, too?"), message, label, poll, "letter post", window="yes", choice=choice
    )


def second_vote(poll: Poll, choice: str, reason: str) -> Reply:
    """Render the request to confirm a changed vote on the page.

    Anyone who has seen the email could have sent the reply, so it changes nothing by itself.
    """
    vote = voting.answer_words(poll, choice)
    message = join_lines(
        Text("You have voted on “{question}” already. That vote stands.", question=poll.question),
        Text("To change it to {vote}, confirm it on the page.", vote=Bold(vote)),
        Text("You did not write this? Then do nothing."),
    )
    arguments = _opens(reason) | {"choice": choice}
    return _said(Text("Change your vote?"), message, Text("Change vote"), poll, "letter post", **arguments)


def only_on_page(poll: Poll, why: LazyText) -> Reply:
    """Render the response that this vote can be cast only on the web page, with the reason."""
    message = join_lines(why, Text("Nothing is counted yet."))
    return _said(Text("Please vote on the page"), message, Text("Vote"), poll, "poll show")


def has_changed(poll: Poll) -> Reply:
    """Render the response to a reply about a text that has since been edited."""
    message = join_lines(
        Text("It is now: {question}", question=Bold(poll.question)), Text("Please vote on this one.")
    )
    return _said(Text("The question has changed"), message, Text("Read and vote"), poll, "poll show")


def too_late(poll: Poll, outcome: LazyText | None) -> Reply:
    """Render the response to a reply after a poll ended. `outcome` is None while it is being counted."""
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
    """Render the response to a reply whose email contained several polls, or none."""
    message = join_lines(Text("I cannot tell what your answer is for."), Text("Nothing is counted."))
    return Reply((Heading(Text("Please answer on the page")), Paragraph(message), _INBOX))


def render_revoked() -> Reply:
    """Render the response to a reply whose email is older than a sign-out or a restore."""
    message = join_lines(Text("You replied to an email whose links have ended."), Text("Nothing is counted."))
    return Reply((Heading(Text("Please answer on the page")), Paragraph(message), _INBOX))


def stopped(said: Sequence[Block]) -> Reply:
    """Render the response to an unsubscribe request, from the paragraphs of that command's reply."""
    return Reply(
        (Heading(Text("No more e-mails")), *(block for block in said if isinstance(block, Paragraph)), _INBOX)
    )


def exposed() -> Reply:
    """Render the warning that a personal email reached a mailing list, with a new link."""
    message = join_lines(
        Text("An e-mail that was only for you has reached a mailing list, where others can read it."),
        Text("So your earlier links have ended, and no answer to that e-mail counts any more."),
        Text("Please look if your votes are as you want them."),
    )
    return Reply((Heading(Text("Your new link")), Paragraph(message), _INBOX))


def _opens(text: str) -> dict[str, str]:
    """Return the arguments that open the form with the sender's text, so that they can edit it."""
    return {"window": "yes", "text": text.strip()} if text.strip() else {"window": "yes"}


def _short(text: str) -> str:
    return truncate(" ".join(text.split()), _SHOWN)
