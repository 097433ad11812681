"""The choices and buttons that an email offers to a voter."""

from bot.blocks import Button
from bot.domain.polls.choices import names_option, parse_option_key
from bot.i18n import LazyText, Text
from commands.polls.domain.ballots import list_choices
from commands.polls.domain.consensus import is_silence_agreement
from commands.polls.domain.email_votes import list_email_choices
from commands.polls.views import labels
from commands.polls.views.vote_controls import BALLOT_FORM_PROMPTS
from storage.polls.polls import Poll
from storage.polls.states import VoteVisibility


def list_email_vote_choices(poll: Poll) -> tuple[str, ...]:
    """List the choices that can be cast by replying to an email.

    Returns:
        The choices in stored form. Empty if the ballot needs the web page, as a secret one does.
    """
    return () if poll.visibility == VoteVisibility.SECRET else list_email_choices(poll.rules, poll.options)


def make_answer_buttons(poll: Poll) -> tuple[Button, ...]:
    """Build a button for each answer that a link in an email can preselect.

    Returns:
        Nothing unless the ballot is a single choice. A secret ballot has none either, because mail filters and
        proxies log the links that people open.
    """
    if poll.collects_answers:
        return (labels.make_vote_button(poll, Text("Answer")),)
    rules = poll.rules
    if poll.visibility == VoteVisibility.SECRET or rules.method in BALLOT_FORM_PROMPTS:
        return ()
    return tuple(
        labels.make_vote_button(poll, labels.format_button_label(poll.options, choice), choice=choice)
        for choice in list_choices(rules, poll.options)
    )


def format_email_choice(poll: Poll, choice: str) -> LazyText:
    """Format a choice as a voter would write it in an email.

    Args:
        choice: The choice in stored form, such as "yes" or "#2".

    Returns:
        The label, with the number of an option: "yes", "2 (Nairobi)".
    """
    if names_option(choice):
        return Text(
            "{number} ({option})",
            number=parse_option_key(choice) + 1,
            option=labels.format_choice(poll.options, choice),
        )
    return labels.format_choice(poll.options, choice)


def format_reply_warning(poll: Poll) -> LazyText | None:
    """Warn that a reply cannot object, if the poll can pass without its author."""
    # One sentence serves both, so that an email with a record and a proposal says it once.
    warning = Text("You cannot object or dispute by replying. Use the link instead.")
    return warning if poll.is_record or is_silence_agreement(poll) else None
