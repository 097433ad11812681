"""Poll texts in emails, which let people vote by reply without opening a page."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from adapters.common.command_paths import CHOICE_PARAM, KEEP_VOTE_CHOICE, RENDER_POLL_EMAIL_COMMAND_PATH, VOTE_PATH
from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Block, ButtonRow, FieldList, Footnote, Heading, Paragraph
from bot.contracts.interactions import MessageContent, Reply, Request, RequestSource
from bot.engine.dispatcher import Engine
from bot.framework.signature import GROUP_PARAM
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.ports.store import T
from bot.rendering.plain_text import list_numbered_buttons

MAX_POLL_WORDS: Final = 300
"""The limit for the background, options and items of a poll that is an email's only question."""
MAX_EXCERPT_WORDS: Final = 25
"""The same limit in an email with several questions."""


@frozen
class PollText:
    """What an email shows of a poll besides its question."""

    intro: Sequence[Block] = ()
    """The line above the question, if that is the email's title."""
    body: Sequence[Block] = ()
    answers: Sequence[tuple[LazyText, str]] = ()
    """The label and stored form of each answer that a link can preselect."""
    facts: Sequence[Block] = ()
    """The poll's decision rule and privacy."""
    vote_by_reply_instructions: Sequence[Block] = ()
    """Empty unless the email asks a single question, and has its full text."""
    text_hash: str = ""
    """The hash of the text on which a reply can vote, which is stored with the sent email."""


def find_vote_arguments(block: Block) -> dict[str, str] | None:
    """Return the arguments of a block's first vote button, or None if it has none."""
    votes = (dict(button.values) for button in list_numbered_buttons((block,)) if button.path == VOTE_PATH)
    return next((arguments for arguments in votes if "poll" in arguments), None)


async def load_poll_texts(engine: Engine[T], account: AccountRef, content: MessageContent) -> dict[str, PollText]:
    """Load the text of each poll that a message has vote buttons for, by key. A refused text is empty."""
    votes = {vote["poll"]: vote for vote in map(find_vote_arguments, content.blocks) if vote}
    is_only_question = len(votes) == 1 and not content.has_multiple_questions
    return {
        key: await _load_poll_text(engine, account, vote, is_only_question=is_only_question)
        for key, vote in votes.items()
    }


async def _load_poll_text(
    engine: Engine[T], account: AccountRef, vote: Mapping[str, str], *, is_only_question: bool
) -> PollText:
    arguments = {name: vote.get(name, "") for name in (GROUP_PARAM, "poll", "hash")}
    arguments["max_words"] = str(MAX_POLL_WORDS if is_only_question else MAX_EXCERPT_WORDS)
    channel = ChannelRef.for_private_conversation(account)
    reply = await engine.handle(
        Request("", account, channel, RequestSource.CLICK, path=RENDER_POLL_EMAIL_COMMAND_PATH, arguments=arguments)
    )
    if not isinstance(reply, Reply) or not reply.is_successful:
        return PollText()
    blocks = reply.blocks
    instructions = [Paragraph(block.text) for block in blocks if is_only_question and isinstance(block, Footnote)]
    answers = [(button.label, dict(button.values)[CHOICE_PARAM]) for button in list_numbered_buttons(blocks)]
    if vote.get(CHOICE_PARAM) == KEEP_VOTE_CHOICE:  # The poll's page begins with the changes and both buttons.
        answers = [(Text("Keep my vote"), KEEP_VOTE_CHOICE), (Text("Change vote"), "")]
    return PollText(
        intro=[Footnote(block.text) for block in blocks if isinstance(block, Heading)],
        body=[block for block in blocks if not isinstance(block, Heading | Footnote | ButtonRow | FieldList)],
        answers=answers,
        facts=[block for block in blocks if isinstance(block, FieldList)],
        vote_by_reply_instructions=instructions,
        text_hash=arguments["hash"] if instructions else "",
    )


def insert_poll_texts(blocks: Sequence[Block], poll_texts: Mapping[str, PollText]) -> list[Block]:
    """Insert each poll's text before its first vote button."""
    remaining = dict(poll_texts)
    result: list[Block] = []
    for block in blocks:
        if (vote := find_vote_arguments(block)) and (poll := remaining.pop(vote["poll"], None)):
            result += poll.body
        result.append(block)
    return result
