"""Parsing of votes in email replies, which must be unambiguous."""

import pytest

from bot.contracts.interactions import UserLocale
from bot.domain.polls.methods import AGREE, NO, STAND_ASIDE, YES, VotingMethod
from bot.domain.polls.poll_rules import PollRules
from bot.i18n.input_words import list_all_input_languages, use_input_languages
from bot.rendering.formatter import PlainMarkup, format_text
from commands.polls.domain.email_votes import list_email_choices, parse_email_vote
from commands.polls.views import labels

SIGNATURE = "Kind regards\nKaja Petersen\nProgramme Officer, Pano Institute for Internet Governance, Oslo\n+47 22 33 44"


@pytest.mark.parametrize(
    ("text", "choice", "reason"),
    [
        ("Yes.", YES, ""),
        ("+1", YES, ""),
        ("*No*", NO, ""),
        (f"yes\n\n{SIGNATURE}", YES, ""),
        ("Yes\nSent from my phone", YES, ""),
        ("yes\n王芳", YES, ""),
        ("Oui, car c’est prêt", YES, "car c’est prêt"),
        ("I agree", YES, ""),
        ("Dear all, yes. Kind regards", YES, ""),
        (f"Dear Ana,\nI agree.\n{SIGNATURE}", YES, ""),
        ("Hi all! Yes, I agree. Thanks, Kaja Petersen", YES, ""),
        ("No, thanks.", NO, ""),
        ("I disagree", NO, ""),
        ("Bonjour à tous, oui. Cordialement", YES, ""),
        ("大家好，我同意。谢谢", YES, ""),
        ("no because it is not ready", NO, "because it is not ready"),
    ],
)
def test_unambiguous_reply_is_a_vote(text: str, choice: str, reason: str) -> None:
    with use_input_languages(*list_all_input_languages()):
        assert parse_email_vote(PollRules(VotingMethod.VOTE), (), text) == (choice, reason)


@pytest.mark.parametrize(
    "text",
    [
        "Yes, I will look at it",
        "yes because it is short, but only if the islands are named",
        "ok",
        "yes and no",
        "",
        "Yes\n\nbut not before May",
        "Yes\nSection 3 must change first.",
        "yes\n\nNo",
        "Yes?",
        "👍",
        "yes\n但第三节必须改一下吧",
        "no problem",
        "Not yes",
        "yes unless Ben objects",
        "2",
        "Dear all",
        "Yes, maybe",
        "Yes, thanks, will read it",
        "Yes. No.",
        "Thanks",
        "I agree with Ben",
        "Hi if Ben agrees, yes",
        "Dear all, yes. Kind regards\nPS: but not section 3",
        "Yes, Tuesday",
        "Dear all, yes?",
    ],
)
def test_ambiguous_reply_is_not_a_vote(text: str) -> None:
    assert parse_email_vote(PollRules(VotingMethod.VOTE), (), text) is None


def test_replies_follow_the_voting_method() -> None:
    consent, choice, cities = (
        PollRules(VotingMethod.CONSENT),
        PollRules(VotingMethod.CHOICE),
        ("Rome", "Oslo"),
    )
    assert parse_email_vote(consent, (), "I agree") == (AGREE, "")
    assert parse_email_vote(consent, (), "stand aside") == (STAND_ASIDE, "")
    assert parse_email_vote(consent, (), "object because it is late") is None
    assert parse_email_vote(choice, cities, "2") == ("#2", "")
    assert parse_email_vote(choice, cities, "3") is None
    assert not list_email_choices(PollRules(VotingMethod.RANKED), cities)


@pytest.mark.parametrize("language", ["en", "fr"])
@pytest.mark.parametrize("method", [VotingMethod.VOTE, VotingMethod.CONSENT, VotingMethod.CONSENSUS_CALL])
def test_choices_offered_in_email_are_accepted(method: VotingMethod, language: str) -> None:
    for choice in list_email_choices(PollRules(method)):
        shown = format_text(labels.format_choice((), choice), UserLocale(language), PlainMarkup())
        assert parse_email_vote(PollRules(method), (), shown) == (choice, "")
