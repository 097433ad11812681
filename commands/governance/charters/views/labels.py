"""Labels and value formatters for the settings of a charter."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, Final

from bot.i18n import Code, LazyText, Text, TextArg, join_and
from bot.models.charter_values import (
    AbstentionPolicy,
    AppealStage,
    NonResponsePolicy,
    QuorumRule,
    format_duration,
)
from commands.polls.api.opening import group_rules


def _format_number(value: Any) -> LazyText:
    return Text("{number}", number=value)


def _format_code(value: str) -> LazyText:
    return Text("{value}", value=Code(value))


def _make_list_formatter(format_value: Callable[[Any], TextArg]) -> Callable[[Sequence[Any]], LazyText]:
    return lambda values: Text("{names}", names=join_and(*map(format_value, values)))


def _format_appeal_stage(stage: AppealStage) -> LazyText:
    text: LazyText = Text("{body}", body=stage.deciding_body)
    if stage.min_supporters > 1:
        text = Text("{step} (an appeal needs {people} people)", step=text, people=stage.min_supporters)
    return (
        Text("{step}, time limit: {time}", step=text, time=format_duration(stage.time_limit))
        if stage.time_limit
        else text
    )


def _format_quorum_rule(rule: QuorumRule) -> LazyText:
    if rule.time_until_reduced_quorum is None:
        return Text("{share} of the members", share=rule.required_share_of_members)
    time, share = format_duration(rule.time_until_reduced_quorum), rule.required_share_of_members
    if not rule.reduced_quorum:
        return Text(
            "{share} of the members. After {time}, a quarter is enough, and at least 3. From 37 people on: 1.5 × √n",
            share=share,
            time=time,
        )
    return Text("{share} of the members, or {n} after {time}", share=share, n=rule.reduced_quorum, time=time)


_YES, _NO = Text("yes"), Text("no")
_SILENCE: Final = {
    NonResponsePolicy.NO_EFFECT: Text("it decides nothing"),
    NonResponsePolicy.ASSENT: Text("it counts as agreement"),
    NonResponsePolicy.NO_OBJECTION: Text("no objection, but somebody must agree"),
    NonResponsePolicy.AGAINST: Text("it counts against"),
    NonResponsePolicy.FACILITATOR_ASKS: Text("the facilitator asks everybody"),
    NonResponsePolicy.RANKED_LAST: Text("answers without a rank are last"),
}
_ABSTENTION: Final = {
    AbstentionPolicy.NOT_OFFERED: Text("there is no such answer"),
    AbstentionPolicy.PARTICIPATION_ONLY: Text("it counts for the quorum only"),
    AbstentionPolicy.AGAINST: Text("it counts against"),
    AbstentionPolicy.NO_OBJECTION: Text("it is no objection"),
    AbstentionPolicy.EQUAL_TO_DEFAULT_OPTION: Text("the answer is ranked like the last one"),
}
_VISIBILITY: Final = {
    "open": Text("names are shown at once"),
    "after": Text("names are shown after the close"),
    "secret": Text("secret", context="votes"),
}
_OPENERS: Final = {"member": Text("any member"), "facilitator": Text("facilitators")}
_BINDING: Final = {True: _YES, False: Text("no, a facilitator declares the outcome")}
SettingNameLabelAndFormatter = tuple[str, Text, Callable[[Any], LazyText]]
CHARTER_SETTING_LABELS_AND_FORMATTERS: Final[tuple[SettingNameLabelAndFormatter, ...]] = (
    ("methods", Text("Ways to vote"), _make_list_formatter(group_rules.format_method)),
    ("binding", Text("Polls decide by themselves"), _BINDING.__getitem__),
    ("usual", Text("Usually open for"), format_duration),
    ("minimum", Text("Open for at least"), format_duration),
    ("fixed_close", Text("A late objection gives more time"), lambda value: _NO if value else _YES),
    ("silence", Text("If a member does not reply"), _SILENCE.__getitem__),
    ("abstention", Text("Abstain"), _ABSTENTION.__getitem__),
    ("visibility", Text("Votes"), _VISIBILITY.__getitem__),
    ("reasons", Text("Reasons"), lambda value: Text("required") if value == "required" else Text("optional")),
    ("openers", Text("Who can ask"), _OPENERS.__getitem__),
    ("threshold", Text("Needed to pass"), group_rules.format_charter_threshold),
    ("quorum", Text("Quorum"), _format_number),
    ("turnout", Text("Votes for a decision"), _format_quorum_rule),
    ("group_threshold", Text("Needed in each stakeholder group"), group_rules.format_charter_threshold),
    ("group_quorum", Text("Quorum in each stakeholder group"), _format_number),
    ("groups", Text("Stakeholder groups that must vote"), _format_number),
    ("represented", Text("Stakeholder groups that must have members"), _format_number),
    ("cap", Text("Votes of one organisation that count"), _format_number),
    ("counting", Text("Rankings are counted by"), _format_code),
    ("ratio", Text("Preferred to the last answer by"), _format_code),
    ("least", Text("People who must agree"), _format_number),
    ("most_against", Text("Share that may be against"), _format_number),
    ("most_opposed", Text("Votes that may be against"), _format_number),
    ("most_abstaining", Text("Share that may abstain"), _format_number),
    ("roll_quorum", Text("Quorum of all seats"), _format_number),
    ("houses", Text("Needed in the houses"), _format_code),
    ("designations", Text("Consensus levels"), _make_list_formatter(str)),
    ("asker_declares", Text("Who asked can declare the outcome"), lambda value: _YES if value else _NO),
    ("determination", Text("Outcome declared within"), format_duration),
    ("challenge", Text("Can be challenged for"), format_duration),
    ("ladder", Text("Who decides about a challenge"), _make_list_formatter(_format_appeal_stage)),
)
"""The name, label and formatter of each setting, in display order."""
