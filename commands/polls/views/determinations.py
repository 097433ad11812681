"""The wording of an outcome that a person determined: its consensus level, its author and any appeal."""

from collections.abc import Mapping, Sequence

from bot.i18n import LazyText, ShortDateTime, ShortDay, Text, join_and, verbatim_text
from bot.i18n.input_words import get_folded_translations
from bot.rendering import phrases
from bot.rendering.phrases import format_participant, join_sentences
from bot.rendering.role_labels import capitalize_first
from commands.polls.domain.consensus_levels import is_adopting_designation
from commands.polls.domain.outcome import PollOutcome
from commands.polls.domain.records import is_vote
from storage.decisions.appeals import AppealCase, AppealStatus
from storage.decisions.decisions import Decision
from storage.groups.tables import Participant
from storage.polls.polls import Poll

_LEVEL_NAMES: Mapping[str, Text] = {
    "consensus": Text("Consensus"),
    "rough consensus": Text("Rough consensus"),
    "no rough consensus": Text("No rough consensus"),
    "strong support": Text("Strong support"),
    "no consensus": Text("No consensus"),
    "full consensus": Text("Full consensus"),
    "strong support but significant opposition": Text("Strong support but significant opposition"),
    "divergence": Text("Divergence"),
    "minority view": Text("Minority view"),
    "unanimity": Text("Unanimity"),
    "dissent": Text("Dissent"),
    "adopted": Text("Adopted"),
    "not adopted": Text("Not adopted"),
}


def format_consensus_level(outcome: str) -> LazyText:
    """Return the localisable name of a consensus level, or a custom level as the charter spells it."""
    return _LEVEL_NAMES.get(outcome) or verbatim_text(capitalize_first(outcome))


def get_lowercase_level_translations(outcome: str) -> frozenset[str]:
    """Return a level's lower-case names in all supported languages. The set is empty for a custom level."""
    name = _LEVEL_NAMES.get(outcome)
    return get_folded_translations(name.source) if name else frozenset()


def format_determination(decision: Decision) -> LazyText:
    """Format the present outcome of a decision that was declared."""
    assert decision.outcome is not None, "the outcome was declared"
    return format_designation(decision.outcome, decision.winning_options, is_adopted=decision.is_adopted)


def format_designation(designation: str, winning_options: Sequence[str], *, is_adopted: bool) -> LazyText:
    """Format a consensus level with its effect: "Rough consensus for CBOR", "Adopted, with dissent"."""
    label = format_consensus_level(designation)
    # Some levels imply their effect.
    if is_adopting_designation(designation) is is_adopted and not winning_options:
        return label
    if designation == "dissent" and is_adopted:
        return Text("{option}, with dissent", option=join_and(*winning_options) if winning_options else Text("Adopted"))
    if winning_options:
        return Text("{outcome} for {options}", outcome=label, options=join_and(*winning_options))
    return Text("Adopted ({outcome})", outcome=label) if is_adopted else Text("Not adopted ({outcome})", outcome=label)


def mark_disputed(label: LazyText, *, is_appeal: bool) -> LazyText:
    """Add to an outcome's label that it is challenged, or under appeal."""
    return (
        Text("{outcome} (under appeal)", outcome=label) if is_appeal else Text("{outcome} (challenged)", outcome=label)
    )


def format_determiner_name(decision: Decision) -> LazyText:
    """Format the name of the person who determined a decision, or "A facilitator" if no person did."""
    return format_participant(decision.declarer) if decision.declarer else Text("A facilitator")


def find_author(decision: Decision, cases: Sequence[AppealCase]) -> Participant | None:
    """Return who gave a decision its present outcome: whoever changed it after a challenge, or else its declarer."""
    changes = (case for case in cases if case.decision_id == decision.id and case.response_seq)
    return next((case.responder for case in changes if case.response_seq == decision.rationale_seq), decision.declarer)


def format_determined_by(decision: Decision) -> LazyText:
    """Say who determined an outcome, and until when it can be challenged."""
    sentence = Text("Determined by {name}.", name=format_participant(decision.declarer))
    if decision.declarer is None:
        sentence = Text("No objections were raised by {day}.", day=ShortDay(decision.decided_at))
    return _add_challenge_deadline(sentence, decision)


def _add_challenge_deadline(sentence: Text, decision: Decision) -> LazyText:
    until = decision.challenge_until
    if until is None:
        return sentence
    return join_sentences(sentence, Text("This outcome can be challenged until {until}.", until=ShortDay(until)))


def format_label_with_way(
    poll: Poll, decision: Decision, outcome: PollOutcome, cases: Sequence[AppealCase]
) -> LazyText:
    """Add to the label of a decision whether a person, a vote or the lack of objections made it."""
    word = outcome.label
    if author := find_author(decision, cases):
        return Text("{word}, as determined by {name}", word=word, name=format_participant(author))
    is_plain = word in (Text("Passed"), Text("Rejected"))
    if is_vote(poll):
        return Text("{word} by vote", word=word) if is_plain else Text("{word}, by vote", word=word)
    if not decision.is_declared and not outcome.is_adopted:
        return Text("{word} in a consensus poll", word=word)
    return Text("{word} by consensus", word=word) if is_plain else word


def format_appeal_status(decision: Decision, appeal: AppealCase, supporter_count: int) -> LazyText:
    """Say how far a challenge or an appeal has come, and who acts next."""
    appellant = format_participant(appeal.appellant)
    date = ShortDateTime(appeal.due_at or decision.changed_at)
    match AppealStatus(appeal.state):
        case AppealStatus.OPEN if appeal.is_settled:
            # Nobody responded in time, and the appeal that followed had too few supporters.
            return format_determined_by(decision)
        case AppealStatus.OPEN if not appeal.level:
            name = format_determiner_name(decision)
            return Text(
                "{actor} has challenged this outcome. {name} is due to respond by {date}.",
                actor=appellant,
                name=name,
                date=date,
            )
        case AppealStatus.MAINTAINED:
            return Text("The outcome was challenged but remains unchanged.")
        case AppealStatus.OUTCOME_CHANGED:
            return _add_challenge_deadline(Text("The outcome was changed after a challenge."), decision)
        case AppealStatus.GATHERING_SUPPORT:
            return Text(
                "{actor} has appealed. {count}",
                actor=appellant,
                count=phrases.format_supporter_count(supporter_count, appeal.required_supporter_count),
            )
        case AppealStatus.OPEN:
            return Text(
                "{actor} has appealed. {body} will decide by {date}.",
                actor=appellant,
                body=phrases.format_appeal_deciding_body(appeal.appeal_body),
                date=date,
            )
        case _:
            return Text("The outcome was upheld on appeal.")
