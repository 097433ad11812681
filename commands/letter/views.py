"""What we answer to an e-mail. The heading is its subject, and its one button leads to the page."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from bot.blocks import Block, Buttons, Heading, Paragraph, button
from bot.boundary import Reply
from bot.refusals import Why
from bot.text import At, Bold, Code, Text, Words, listing
from bot.text.phrases import lines
from bot.text.vocabulary import pattern
from commands.poll import api
from storage.polls.polls import Poll

_SHOWN: Final = 200
"""Characters of what somebody wrote."""
_BEGINS: Final = r"\s*(?:{yes}|{no}|{agree}|{abstain}|ok|okay|[+#-]?[0-9])\b"
"""How texts begin that may be meant as a vote."""


def hint(poll: Poll, choices: Sequence[str]) -> tuple[Block, ...]:
    """Below the link of an e-mail."""
    *others, last = (api.answer_words(poll, choice) for choice in choices)
    answers = last
    if others:
        before = others[0]
        for each in others[1:]:
            before = Text("{before}, {answer}", before=before, answer=each)
        answers = Text("{before} or {answer}", before=before, answer=last)
    return (Paragraph(Text("Or answer this e-mail: write {answers} in the first line.", answers=answers)),)


def _said(subject: Words, said: Words, label: Words, poll: Poll, path: str, /, **values: str) -> Reply:
    there = api.poll_button(poll, label, path, **values)
    return Reply((Heading(subject), Paragraph(said), Buttons((there,))), Why.INCOMPLETE)


def counted(poll: Poll, choice: str, reason: str, coordinator: str) -> Reply:
    """`coordinator`: whom to tell if somebody else wrote it."""
    vote = api.answer_words(poll, choice)
    said = Text("{vote}, {reason}", vote=vote, reason=reason) if reason else vote
    text = Text("Your vote on “{question}” is counted: {vote}.", question=poll.question, vote=Bold(said))
    change = Text("You can change it until {closes}.", closes=At(poll.closes_at))
    if_not = Text("You did not write this? Change it, and tell {name}.", name=coordinator)
    if not coordinator:
        if_not = Text("You did not write this? Change it.")
    look = api.poll_button(poll, Text("Change vote"), "poll show")
    subject = Text("Counted: {vote}", vote=vote)
    return Reply((Heading(subject), Paragraph(lines(text, change, if_not)), Buttons((look,))))


def refused(poll: Poll, why: Words) -> Reply:
    return _said(Text("Your vote is not counted"), why, Text("Open the question"), poll, "poll show")


def unclear(poll: Poll, text: str) -> Reply:
    """It may be a vote, a comment or an objection."""
    wrote = Text("You wrote: “{text}”", text=_short(text))
    if not text.strip():
        wrote = Text("I found no answer in your e-mail.")
    if not text.strip() or pattern(_BEGINS).match(text):
        said = lines(wrote, Text("Nothing is counted yet."))
        return _said(
            Text("Is this your vote?"), said, Text("Read and vote"), poll, "letter post", **_opens(text)
        )
    asks = Text("Nobody sees it yet. Is it a comment or an objection?")
    return _said(Text("Post this?"), lines(wrote, asks), Text("Choose"), poll, "letter post", **_opens(text))


def was_it_you(poll: Poll, text: str, choice: str, sender: str) -> Reply:
    """To the member, never to the sender."""
    said = lines(
        Text("Somebody answered for you from {address}.", address=sender),
        Text("They wrote: “{text}”", text=_short(text)),
        Text("Nothing is counted."),
    )
    given = _opens(text) | ({"choice": choice} if choice else {})
    return _said(Text("Was that you?"), said, Text("Yes, that was me"), poll, "letter post", **given)


def vote_too(poll: Poll, choice: str) -> Reply:
    """To a member who wrote it on a mailing list."""
    said = Text(
        "You wrote “{vote}” on the list. There it does not count.", vote=api.answer_words(poll, choice)
    )
    label = Text("Read and vote")
    return _said(
        Text("Is this your vote, too?"), said, label, poll, "letter post", window="yes", choice=choice
    )


def only_on_page(poll: Poll, *, is_secret: bool) -> Reply:
    why = Text("This question takes more than one line.")
    if is_secret:
        why = Text("This ballot is secret, and e-mails are not.")
    said = lines(why, Text("Nothing is counted yet."))
    return _said(Text("Please vote on the page"), said, Text("Vote"), poll, "poll show")


def has_changed(poll: Poll) -> Reply:
    said = lines(
        Text("It is now: {question}", question=Bold(poll.question)), Text("Please vote on this one.")
    )
    return _said(Text("The question has changed"), said, Text("Read and vote"), poll, "poll show")


def too_late(poll: Poll, outcome: Words | None) -> Reply:
    """`outcome`: None while it is still being counted."""
    if poll.state == "withdrawn":
        return _said(
            Text("Too late"), Text("This poll was cancelled."), Text("Open the question"), poll, "poll show"
        )
    closed = Text("The poll closed {closed}.", closed=At(poll.closes_at))
    return _said(
        Text("Too late"), lines(closed, outcome) if outcome else closed, Text("See result"), poll, "poll show"
    )


def which(asked: Sequence[Poll]) -> Reply:
    """Several questions stood in the e-mail."""
    ids = listing(*(Code(poll.short) for poll in asked))
    rows = [Text("{id}: {question}", id=Code(poll.short), question=poll.question) for poll in asked]
    how = Text("Begin your answer with the id of the question: {ids}.", ids=ids)
    inbox = button(Text("Open my inbox"), "me", asked[0].group_id)
    return Reply(
        (Heading(Text("Which question?")), Paragraph(lines(how, *rows)), Buttons((inbox,))), Why.INCOMPLETE
    )


def _opens(text: str) -> dict[str, str]:
    """Their words stand in the form, where they can be changed."""
    return {"window": "yes", "text": text.strip()} if text.strip() else {"window": "yes"}


def _short(text: str) -> str:
    line = " ".join(text.split())
    return line if len(line) <= _SHOWN else line[: _SHOWN - 1].rstrip() + "…"
