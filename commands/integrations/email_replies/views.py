"""Responses to replies by email. Each begins with its subject as a heading, and has one button to a web page."""

import re
from collections.abc import Sequence
from functools import partial
from itertools import islice
from typing import Final, NamedTuple

from bot.blocks import Block, ButtonRow, ButtonStyle, Footnote, Heading, Paragraph, Part, Quote, to_blocks
from bot.contracts.interactions import Reply
from bot.domain.members import GroupProfile
from bot.errors import ErrorCode
from bot.framework.calls import button_for
from bot.i18n import Bold, LazyText, ShortDateTime, Text
from bot.rendering.phrases import join_lines, prevent_url_autolinking
from bot.rendering.truncation import truncate_text
from commands.community.account.commands import ShowInbox
from commands.community.groups.commands import ShowGroup
from commands.integrations.email_replies.commands import MAX_REPLY_LENGTH, SubmitEmailReplyFromWeb
from commands.polls.commands.answers import AnswerQuestion
from commands.polls.commands.viewing import ShowPoll
from commands.polls.domain.options import list_custom_options
from commands.polls.domain.time_slots import is_time_slot
from commands.polls.views.disclosure import format_inference_warning
from commands.polls.views.email_votes import (
    format_email_choice,
    format_reply_warning,
    list_email_vote_choices,
    make_answer_buttons,
)
from commands.polls.views.labels import format_choice_limit, format_non_binding_notice, format_option, make_vote_button
from commands.polls.views.seats import format_seat_held
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

INCOMPLETE_TEXT_NOTICE: Final = Text(
    "You can vote by email only when replying to a message that contains the full text of a single poll."
)
SECRET_BALLOT_NOTICE: Final = Text("This is a secret ballot, so you cannot vote by email.")
BALLOT_NEEDS_WEB_PAGE_NOTICE: Final = Text(
    "You cannot vote by email, because this ballot needs more than a one-line reply."
)
_NOTHING_RECORDED_NOTICE: Final = Text("No vote or objection has been recorded.")
_INBOX_BUTTON: Final = ButtonRow((button_for(Text("Open my inbox"), ShowInbox, style=ButtonStyle.PRIMARY),))
_WORD: Final = re.compile(r"[\u2e80-\u9fff]{1,2}|[^\s\u2e80-\u9fff]{1,40}")
_NAMED_LINK: Final = re.compile(r"\[([^\[\]]*)\]\(([^\s()]*)\)")
_MAX_EXCERPT_WORDS: Final = 100
_MAX_LISTED_CHOICES: Final = 5
"""The number of choices that the hint lists, or that get a button each."""
_MAX_EXCERPT_LENGTH: Final = 200
"""The characters of a reply that are quoted."""


class PollParagraph(NamedTuple):
    """A part of a poll's text. As on its page, only the backgrounds are Markdown."""

    text: str
    is_markdown: bool = False


def list_poll_paragraphs(poll: Poll) -> list[PollParagraph]:
    """List a poll's texts other than its question: background, link and options.

    Time slots are left out, because they are formatted for each reader.
    """
    options = (
        f"{number} {option}"
        for number, option in enumerate(list_custom_options(poll.options), 1)
        if not is_time_slot(option)
    )
    paragraphs = [
        PollParagraph(poll.text, is_markdown=True),
        PollParagraph(poll.link),
        PollParagraph("\n".join(options)),
    ]
    return [paragraph for paragraph in paragraphs if paragraph.text]


def render_poll_text(poll: Poll, max_words: int, *, allow_links: bool) -> tuple[Block, ...]:
    """Render a poll's text with its answers or, above `max_words`, an excerpt on which nobody can vote.

    Links are disabled unless `allow_links` is set, because the recipient may not know the sender.
    """
    paragraphs = list_poll_paragraphs(poll)
    is_complete = sum(len(_WORD.findall(paragraph.text)) for paragraph in paragraphs) <= max_words
    if not is_complete:
        paragraphs = [PollParagraph(make_text_excerpt(poll.text, min(max_words, _MAX_EXCERPT_WORDS)), is_markdown=True)]
    blocks: list[Part] = [
        Quote(text if allow_links else disable_links(text), is_markdown=is_markdown)
        for text, is_markdown in paragraphs
        if text
    ]
    if not is_complete:
        return to_blocks([blocks, ButtonRow([make_vote_button(poll, Text("Read all"))])])
    if slots := [
        Text("{number}. {label}", number=number, label=format_option(option))
        for number, option in enumerate(poll.options, 1)
        if is_time_slot(option)
    ]:
        blocks.append(Paragraph(join_lines(*slots)))
    blocks += [format_choice_limit(poll), format_non_binding_notice(poll)]
    if choices := list_email_vote_choices(poll):
        blocks.append(Footnote(_format_voting_hint(poll, choices)))
    answers = make_answer_buttons(poll)
    if not 0 < len(answers) <= _MAX_LISTED_CHOICES:
        answers = (make_vote_button(poll, Text("Read and vote")),)
    return to_blocks([blocks, ButtonRow(answers)])


def make_text_excerpt(text: str, max_words: int) -> str:
    """Return the whole paragraphs that fit. In scripts without spaces, two characters count as a word."""
    beyond = next(islice(_WORD.finditer(text), max_words, None), None)
    if beyond is None:
        return text
    paragraphs = text[: beyond.start()].split("\n\n")[:-1]
    while paragraphs and re.fullmatch(r"#+ .*", paragraphs[-1]):  # A heading without its text.
        paragraphs.pop()
    return "\n\n".join(paragraphs)


def disable_links(text: str) -> str:
    """Spell out named links, and keep all URLs from being linked, even if Markdown's escapes disguise them."""
    spelled_out = _NAMED_LINK.sub(r"\1 (\2)", text).replace("](", "] (")
    return prevent_url_autolinking(re.sub(r"\\+([:/.])", r"\1", spelled_out))


def _format_voting_hint(poll: Poll, choices: Sequence[str]) -> LazyText:
    if len(choices) > _MAX_LISTED_CHOICES:
        return Text("You can also reply to this email with the number of your chosen option on the first line.")
    *others, last = (format_email_choice(poll, choice) for choice in choices)
    listed = last
    if others:
        before = others[0]
        for label in others[1:]:
            before = Text("{before}, {option}", before=before, option=label)
        listed = Text("{before} or {option}", before=before, option=last)
    return Text("You can also reply to this email with {options} on the first line.", options=listed)


def _render_headings(headline: LazyText, poll: Poll) -> tuple[Heading, Heading]:
    """Render a subject that names the poll, and the shorter headline with which the email begins."""
    return Heading(Text("{label}: {title}", label=headline, title=poll.question)), Heading(headline)


def _render_response(headline: LazyText, message: LazyText, label: LazyText, poll: Poll) -> Reply:
    button = button_for(label, partial(ShowPoll, poll=poll), poll.group_id)
    return Reply.from_parts(
        _render_headings(headline, poll), message, ButtonRow((button,)), error_code=ErrorCode.INCOMPLETE
    )


def _render_form_prompt(
    headline: LazyText,
    message: LazyText,
    label: LazyText,
    poll: Poll,
    *,
    text: str = "",
    choice: str = "",
    digest: str = "",
) -> Reply:
    """Render a response whose button opens the form with what the sender wrote, so that they can edit it.

    The form shows what has changed since the version `digest`, which is the present one by default.
    """
    call = partial(SubmitEmailReplyFromWeb, poll=poll, hash=digest or poll.current_text_digest)
    text, warning = _fit_into_form(text)
    if text:
        call = partial(call, text=text)
    if choice:
        call = partial(call, choice=choice)
    button = button_for(label, call, poll.group_id, open_form=True)
    return Reply.from_parts(
        _render_headings(headline, poll), message, warning, ButtonRow((button,)), error_code=ErrorCode.INCOMPLETE
    )


def _fit_into_form(text: str) -> tuple[str, LazyText | None]:
    """Return what a form is filled in with, and any warning. A part of a text may say the opposite of the whole."""
    if len(text) <= MAX_REPLY_LENGTH:
        return text.strip(), None
    return "", Text(
        "Your email has more than {maximum} characters, which is too long to post. Enter a shorter text on the page.",
        maximum=MAX_REPLY_LENGTH,
    )


def render_vote_counted(
    poll: Poll, group: GroupProfile, choice: str, reason: str, coordinator: str, organization: str
) -> Reply:
    """Render the confirmation of a vote. `coordinator` is whom to tell if someone else sent it."""
    vote = format_email_choice(poll, choice)
    message = Text("{vote}, {reason}", vote=vote, reason=reason) if reason else vote
    text = Text("Your vote on “{question}” has been recorded: {vote}.", question=poll.question, vote=Bold(message))
    change = Text("You can change your vote until {closes}.", closes=ShortDateTime(poll.closes_at))
    warning = Text("If you did not send this vote, please change it and inform {name}.", name=coordinator)
    if not coordinator:
        warning = Text("If you did not send this vote, please change it.")
    button = button_for(Text("Change vote"), partial(ShowPoll, poll=poll), poll.group_id)
    lines = join_lines(text, format_seat_held(organization), format_inference_warning(poll, group), change, warning)
    return Reply.from_parts(_render_headings(Text("Vote recorded"), poll), lines, ButtonRow((button,)))


def render_vote_refused(poll: Poll, reason: LazyText) -> Reply:
    """Render the response to a vote that was not counted, with the reason."""
    return _render_response(Text("Your vote was not counted"), reason, Text("View poll"), poll)


def render_unclear_vote_response(poll: Poll, text: str) -> Reply:
    """Render the response to a reply that is not clearly a vote. Its author can submit it on the page."""
    wrote = Text("You wrote: “{text}”", text=_make_excerpt(text))
    if not text.strip():
        wrote = Text("No vote was found in your email.")
    if warning := format_reply_warning(poll):
        deadline = Text("You can agree or object until {closes}.", closes=ShortDateTime(poll.closes_at))
        return _render_form_prompt(
            Text("Your reply was not counted"),
            join_lines(wrote, warning, deadline),
            Text("Agree or object"),
            poll,
            text=text,
        )
    message = join_lines(wrote, Text("Your vote has not been counted yet."))
    return _render_form_prompt(Text("Confirm your vote"), message, Text("Read and vote"), poll, text=text)


def render_answer_prompt(poll: Poll, text: str) -> Reply:
    """Offer to post a reply as an answer. It may have a signature or be automatic, so its author checks it first."""
    headline = Text("Your reply was not posted")
    if poll.state != PollStatus.OPEN:
        return _render_response(headline, Text("This question no longer takes answers."), Text("Read all"), poll)
    text, warning = _fit_into_form(text)
    button = button_for(
        Text("Check and post"), partial(AnswerQuestion, poll=poll, text=text), poll.group_id, open_form=True
    )
    message = Text(
        "Replies by email are not read as answers. You can post yours on the web page until {closes}.",
        closes=ShortDateTime(poll.closes_at),
    )
    return Reply.from_parts(
        _render_headings(headline, poll), message, warning, ButtonRow((button,)), error_code=ErrorCode.INCOMPLETE
    )


def render_confirm_other_sender_prompt(poll: Poll, text: str, choice: str, sender: str) -> Reply:
    """Render the question whether a reply from another address was the member's. It never goes to the sender."""
    message = join_lines(
        Text("Someone sent an email reply on your behalf from {address}.", address=sender),
        Text("They wrote: “{text}”", text=_make_excerpt(text)),
        Text("No vote has been counted."),
        Text("Did you send this reply?"),
    )
    return _render_form_prompt(
        Text("Reply from another address"), message, Text("Yes, that was me"), poll, text=text, choice=choice
    )


def render_vote_change_prompt(poll: Poll, choice: str, reason: str) -> Reply:
    """Render the request to confirm a changed vote on the page.

    Anyone who has seen the email could have sent the reply, so it changes nothing by itself.
    """
    vote = format_email_choice(poll, choice)
    message = join_lines(
        Text("You have already voted on “{question}”, and that vote still counts.", question=poll.question),
        Text("To change your vote to {vote}, confirm the change on the web page.", vote=Bold(vote)),
        Text("If you did not request this change, you can ignore this email."),
    )
    return _render_form_prompt(
        Text("Your vote was not changed"), message, Text("Change vote"), poll, text=reason, choice=choice
    )


def render_replacement_prompt(poll: Poll, question: LazyText, choice: str, reason: str) -> Reply:
    """Render the request to confirm on the page a vote that would replace a colleague's."""
    message = join_lines(Bold(poll.question), question, Text("Your vote has not been counted yet."))
    return _render_form_prompt(
        Text("Confirm your vote"), message, Text("Read and vote"), poll, text=reason, choice=choice
    )


def render_web_vote_required(poll: Poll, reason: LazyText) -> Reply:
    """Render the response that this vote can be cast only on the web page, with the reason."""
    message = join_lines(reason, Text("Your vote has not been counted yet."))
    return _render_response(Text("Please vote on the web page"), message, Text("Vote"), poll)


def render_question_changed(poll: Poll, digest: str, edit_notices: Sequence[LazyText], text: str) -> Reply:
    """Render the response to a reply about the earlier version `digest`. The sender's `text` waits on the form."""
    headline = Text("The poll has changed")
    message = join_lines(
        Bold(poll.question),
        *edit_notices,
        _NOTHING_RECORDED_NOTICE,
        Text("Please vote on the new wording."),
    )
    if not list_email_vote_choices(poll):
        return _render_response(headline, message, Text("Read and vote"), poll)
    return _render_form_prompt(headline, message, Text("Read and vote"), poll, text=text, digest=digest)


def render_poll_ended_response(poll: Poll, outcome: LazyText | None) -> Reply:
    """Render the response to a reply after a poll ended. `outcome` is None while it is being counted."""
    if poll.state == PollStatus.CANCELLED:
        return _render_response(
            Text("Voting has ended"), Text("This poll has been cancelled."), Text("View poll"), poll
        )
    closed = Text("The poll closed {closed}.", closed=ShortDateTime(poll.closes_at))
    return _render_response(
        Text("Voting has ended"), join_lines(closed, outcome) if outcome else closed, Text("View result"), poll
    )


def render_no_single_poll_response() -> Reply:
    """Render the response to a reply whose email contained several polls, or none."""
    message = join_lines(Text("Convenor could not tell which poll your reply refers to."), _NOTHING_RECORDED_NOTICE)
    return Reply.from_parts(Heading(Text("Please respond on the web page")), message, _INBOX_BUTTON)


def render_unmatched_reply_response() -> Reply:
    """Render the response to a reply whose original is unknown. It may be forged, so it names no poll or group."""
    message = join_lines(
        Text("A reply came from your address, but Convenor could not tell which email it answers."),
        _NOTHING_RECORDED_NOTICE,
        Text("To vote or object, use the button in the original email, or open your inbox."),
        Text("If you did not send a reply, you can ignore this email."),
    )
    return Reply.from_parts(Heading(Text("Your reply was not counted")), message, _INBOX_BUTTON)


def render_invitation_unanswered(group: GroupProfile, poll: Poll | None) -> Reply:
    """Render the response to a reply that may be about an invitation. Its page begins with the invitation."""
    message = join_lines(
        Text("Your reply has neither accepted nor declined the invitation."),
        _NOTHING_RECORDED_NOTICE if poll else None,
        Text("To join, vote or object, use the link. To decline, reply with the word “stop”."),
    )
    button = button_for(Text("Read and respond"), partial(ShowPoll, poll=poll) if poll else ShowGroup, group.id)
    return Reply.from_parts(Heading(Text("Please respond on the web page")), message, ButtonRow((button,)))


def render_email_revoked() -> Reply:
    """Render the response to a reply whose email is older than a sign-out, a restore or the end of a membership."""
    message = join_lines(
        Text("The email that you replied to can no longer be used for voting."),
        Text("No vote has been counted."),
    )
    return Reply.from_parts(Heading(Text("Please respond on the web page")), message, _INBOX_BUTTON)


def render_unsubscribed(blocks: Sequence[Block]) -> Reply:
    """Render the response to an unsubscribe request, from the paragraphs of that command's reply."""
    paragraphs = [block for block in blocks if isinstance(block, Paragraph)]
    inbox = button_for(Text("Open my inbox"), ShowInbox)
    return Reply.from_parts(Heading(Text("Unsubscribed")), paragraphs, ButtonRow((inbox,)))


def render_leaked_email_warning() -> Reply:
    """Render the warning that a personal email reached a mailing list."""
    message = join_lines(
        Text("An email intended only for you has been sent to a mailing list, where others can read it."),
        Text(
            "For your security, your previous links have been revoked, and replies to the email that"
            " reached the list will no longer be accepted."
        ),
        Text("Please check that your votes are correct."),
    )
    return Reply.from_parts(Heading(Text("Your links have been revoked")), message, _INBOX_BUTTON)


def _make_excerpt(text: str) -> str:
    return truncate_text(" ".join(text.split()), _MAX_EXCERPT_LENGTH)
