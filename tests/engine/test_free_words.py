"""Every word of a line ends up in exactly one value, in a question, or in a refusal."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from time import process_time

import pytest
from hypothesis import given as given_any
from hypothesis import strategies as st

from bot.addresses import AccountRef
from bot.boundary import Door, Request
from bot.engine import Engine
from bot.feature import Registry
from bot.frozen import frozen
from bot.parse.values import LINE
from bot.ready import PreparedCommand
from bot.system import VirtualClock, new_key
from commands import FEATURES
from storage.session import Session
from tests.engine import tea
from tests.tables import each_row
from tests.world import START

ENGINE: Engine[Session] = Engine(Registry(FEATURES), None, VirtualClock(START), new_key)  # type: ignore[arg-type]
"""Reading needs no store."""

TEXTS = ("Send the report", "Book the room", "Réserver la salle", "Trop cher", "Write to the board")
DAYS = ("friday", "tomorrow", "in 3 days", "monday at 10:00", "4 december", "vendredi", "demain")
PEOPLE = ("@chloe", "@ben and @chloe", "@ben, @chloe")
OFTEN = ("every friday", "every 2 weeks", "chaque lundi")


@frozen
class Value:
    """What can be typed for a parameter. `names`: how people call it. Without `bare` it needs its name, and a text
    needs quotes, too."""

    said: tuple[str, ...]
    names: tuple[str, ...]
    bare: bool = True
    required: bool = False
    is_text: bool = False

    @property
    def ways(self) -> tuple[str, ...]:
        if self.is_text:
            return ('{0}:"{1}"', '{0}="{1}"')
        return ("{0}:{1}", '{0}:"{1}"', "--{0} {1}", '{0}="{1}"', *["{1}"] * 4 * self.bare)


@frozen
class Typed:
    """A command, its text, and what else it may be told."""

    line: str
    text: str
    others: dict[str, Value]


COMMANDS = (
    Typed("action add", "text", {"who": Value(PEOPLE, ("who", "owner", "qui")),
                                 "due": Value(DAYS, ("due", "deadline", "échéance"))}),
    Typed("action edit A-1", "text", {}),
    Typed("action done A-1", "note", {}),
    Typed("remind", "text", {"when": Value((*DAYS, *OFTEN), ("when", "at", "quand"), required=True),
                             "to": Value(("me", "everyone", "tous"), ("to",), bare=False)}),
    Typed("objection raise P-1", "text", {"kind": Value(("concern",), ("kind", "type")),
                                          "resolve": Value(("Cut the budget",), ("resolve",), is_text=True)}),
    Typed("objection answer O-1", "text", {
        "resolution": Value(("changes", "accommodated", "considered"), ("resolution", "says"), required=True)}),
    Typed("objection rule O-1", "text", {}),
    Typed("poll open", "question", {"closes": Value(DAYS, ("closes", "until", "clôture")),
                                    "options": Value(("Rome, Oslo", "Red | Green"), ("options",), bare=False),
                                    "secret": Value(("yes",), ("secret", "anonymous"), bare=False)}),
    Typed("call", "question", {"closes": Value(DAYS, ("closes", "deadline")),
                               "text": Value(("It is cheap",), ("text",), is_text=True)}),
    Typed("poll extend P-1", "reason", {"until": Value(DAYS, ("until",), required=True)}),
    Typed("poll withdraw P-1", "reason", {}),
    Typed("poll recuse P-1", "reason", {}),
    Typed("decision determine P-1", "rationale", {
        "designation": Value(("consensus",), ("designation",), required=True)}),
    Typed("decision status D-1", "note", {"state": Value(("done", "under way"), ("state", "status"), required=True)}),
    Typed("decision rule D-1", "text", {
        "disposition": Value(("confirmed", "set aside"), ("disposition",), required=True)}),
    Typed("decision minority D-1", "text", {}),
    Typed("member remove", "reason", {"who": Value(("@chloe",), ("who",), required=True)}),
    Typed("member declare", "text", {}),
    Typed("rota override T-1", "reason", {"who": Value(("@chloe",), ("who",), required=True)}),
    Typed("rota create", "role", {"every": Value(OFTEN, ("every",), required=True)}),
    Typed("group create", "name", {"rules": Value(("consent", "balanced"), ("rules",)),
                                   "language": Value(("french", "français"), ("language", "langue"), bare=False),
                                   "zone": Value(("Dakar", "New York"), ("zone", "timezone"), bare=False)}),
)  # fmt: skip
STRANGERS = ("colour:red", 'colour:"dark red"', "--colour red", "joining:open")


KNOWN = re.compile(r"consensus|(@(ben|chloe)(, | and )?)+")


def read(line: str) -> PreparedCommand[Session]:
    asked = Request("1", AccountRef("console", "local", "ana"), tea.channel(), Door.LINE, line=f"/{line}")
    return ENGINE.prepare(asked)


def is_done(ready: PreparedCommand[Session]) -> bool:
    """Whether it is done without a question. Whom nobody knows is refused when the group is looked at."""
    named = {ready.given[name] for name in ("who", "designation") if name in ready.given}
    return not (ready.faults or ready.missing or ready.unsure) and all(map(KNOWN.fullmatch, named))


def plain(values: Mapping[str, str]) -> dict[str, str]:
    """Without the short id and "every", and with one sign between people and answers."""
    return {
        name: re.sub(r"\s*(?:\||,| and )\s*", " | ", value.removeprefix("every "))
        for name, value in values.items()
        if not re.fullmatch(r"[A-Z]-\d", value)
    }


@pytest.mark.parametrize(
    ("ordinary", "other"),
    [
        ("vote P-1 yes", "vote yes P-1"),
        ("vote P-1 yes because it is late", "vote P-1, yes because it is late"),
        ('poll vote P-1 no reason:"Too dear"', 'poll vote reason: "Too dear" P-1 no'),
        ('poll "Shall we meet?" friday', 'poll friday "Shall we meet?"'),
        ('poll "Which?" Tea monday, Cake friday', 'poll Tea monday, Cake friday "Which?"'),
        ('action add "Send it" @ben due:friday', 'action add due:friday @ben "Send it"'),
        ('poll "Where?" options:"Dakar, Oslo"', 'poll question: "Where?" options: Dakar, Oslo'),
    ],
)
def test_an_ordinary_line_means_the_same_as_one_in_another_order(ordinary: str, other: str) -> None:
    first, second = read(ordinary), read(other)
    assert (first.spec.path, first.values, first.unsure) == (second.spec.path, second.values, second.unsure)


@st.composite
def lines(draw: st.DrawFn, ways: tuple[str, ...]) -> tuple[str, dict[str, str]]:
    """A line in any order, and what it means. `ways`: how its text is typed."""
    typed = draw(st.sampled_from(COMMANDS))
    meant = {typed.text: draw(st.sampled_from(TEXTS))}
    said = [draw(st.sampled_from(ways)).format(typed.text, meant[typed.text])]
    for param, value in typed.others.items():
        if value.required or draw(st.booleans()):
            meant[param] = draw(st.sampled_from(value.said))
            way = draw(st.sampled_from(value.ways))
            said.append(way.format(draw(st.sampled_from(value.names)), meant[param]))
    return " ".join((typed.line, *draw(st.permutations(said)))), meant


@given_any(lines(('"{1}"', "“{1}”", "«{1}»", "'{1}'", '{0}:"{1}"')))
def test_beside_a_text_in_quotes_each_value_finds_its_place(line: tuple[str, dict[str, str]]) -> None:
    ready = read(line[0])
    assert (plain(ready.given), is_done(ready)) == (plain(line[1]), True)


@given_any(lines(("{1}", "{0}:{1}")))
def test_a_text_without_quotes_is_right_or_asked_about(line: tuple[str, dict[str, str]]) -> None:
    ready = read(line[0])
    assert plain(ready.given) == plain(line[1]) or not is_done(ready)


@given_any(lines(('"{1}"', '{0}:"{1}"')), st.sampled_from(STRANGERS))
def test_what_fits_nowhere_is_never_saved(line: tuple[str, dict[str, str]], stranger: str) -> None:
    ready = read(f"{line[0]} {stranger}")
    assert not is_done(ready) or plain(ready.given) == plain(line[1])


@each_row(
    ("typed", "path", "given"),
    [
        # A thing and what happens to it, in either order.
        ("poll close P-1", "poll close", {"poll": "P-1"}),
        ("poll P-1 close", "poll close", {"poll": "P-1"}),
        ("close P-1", "poll close", {"poll": "P-1"}),
        ("P-1", "poll show", {"poll": "P-1"}),
        ("poll 1", "poll show", {"poll": "1"}),
        ("poll P-1 voters", "poll show", {"poll": "P-1", "part": "voters"}),
        ("poll P-1 file", "poll show", {"poll": "P-1", "part": "file"}),
        ("poll results P-1", "poll show", {"poll": "P-1"}),
        ('poll P-1 edit "Tea?"', "poll amend", {"poll": "P-1", "question": "Tea?"}),
        ('poll P-1 until friday "why"', "poll extend", {"poll": "P-1", "until": "friday", "reason": "why"}),
        ("poll P-1 to @fay", "poll handover", {"poll": "P-1", "who": "@fay"}),
        ("action A-3 to @ben and @chloe", "action assign", {"action": "A-3", "who": "@ben, @chloe"}),
        ("action A-3 until friday", "action due", {"action": "A-3", "when": "friday"}),
        ("turn no", "rota decline", {}),
        ("join none", "member leave", {}),
        ("help vote", "help", {"topic": "vote"}),
        ("vote help", "help", {"topic": "vote"}),
        # Other words for what happens to a thing.
        ("poll delete P-1 too late", "poll withdraw", {"poll": "P-1", "reason": "too late"}),
        ("action finish 3", "action done", {"action": "3"}),
        ("A-3 terminé", "action done", {"action": "A-3"}),
        ("rota assign T-1 @ben ill", "rota override", {"turn": "T-1", "who": "@ben", "reason": "ill"}),
        ("turn accept", "rota confirm", {}),
        ("member @ben role facilitator", "member role", {"who": "@ben", "role": "facilitator"}),
        # Only one command needs what stands behind the thing.
        ("D-1 done", "decision status", {"decision": "D-1", "state": "done"}),
        ("decision implemented D-1", "decision status", {"decision": "D-1", "state": "implemented"}),
        ("A-3 friday", "action due", {"action": "A-3", "when": "friday"}),
        ("A-3 @ben", "action assign", {"action": "A-3", "who": "@ben"}),
        ("P-1 Nairobi", "poll vote", {"poll": "P-1", "choice": "Nairobi"}),
        ("yes P-1 it is time", "poll vote", {"poll": "P-1", "choice": "yes it is time"}),
        ("digest every monday", "digest schedule", {"every": "every monday"}),
        ("group zone Paris", "group set", {"zone": "Paris"}),
        # Other first words.
        ("task “Call” @ben", "action add", {"text": "Call", "who": "@ben"}),
        ("sondage “Où ?” Paris, Rome", "poll open", {"question": "Où ?", "options": "Paris | Rome"}),
        ("comment P-1 too early", "objection raise", {"kind": "comment", "poll": "P-1", "text": "too early"}),
        ("concern P-1 too early", "objection raise", {"kind": "comment", "poll": "P-1", "text": "too early"}),
        ("polls closed", "poll list", {"state": "closed"}),
        ("results P-1", "poll show", {"poll": "P-1"}),
        ("minutes P-1", "poll show", {"poll": "P-1", "part": "minutes"}),
        ("add @lea government", "member add", {"who": "@lea", "stakeholder": "government"}),
        # A verb first, or one that only one command has.
        ("close the poll P-1", "poll close", {"poll": "P-1"}),
        ("show my actions", "action list", {}),
        ("mark A-3 as done", "action done", {"action": "A-3"}),
        ("cancel my vote", "poll vote", {"choice": "none"}),
        ('import "@hal, government"', "member import", {"list": "@hal, government"}),
        ("vote yes on poll P-1", "poll vote", {"poll": "P-1", "choice": "yes"}),
        ("search budget", "poll list", {"search": "budget"}),
        ("poll list budget", "poll list", {"search": "budget"}),
        ("decision list challenged", "decision list", {"state": "challenged"}),
        (
            'poll "Which?" score Access, Prices',
            "poll open",
            {"question": "Which?", "method": "score", "options": "Access | Prices"},
        ),
        # In French, also without accents and in any form of a verb.
        ("sondages fermés", "poll list", {"state": "fermés"}),
        ("sondage annulé P-1", "poll withdraw", {"poll": "P-1"}),
        ("fermez le sondage P-1", "poll close", {"poll": "P-1"}),
        ("voter P-1 non", "poll vote", {"poll": "P-1", "choice": "non"}),
        ("décision D-1 revoir demain", "decision review", {"decision": "D-1", "when": "demain"}),
        ("tour T-1 échanger @ben", "rota swap", {"turn": "T-1", "who": "@ben"}),
        ("supprimer le rappel N-1", "reminder cancel", {"reminder": "N-1"}),
        ("rappel un lundi sur deux “Bilan”", "reminder add", {"text": "Bilan", "when": "un lundi sur deux"}),
        ("annuler", "undo", {}),
        # Things, and what they have in common.
        ("actions for @ben", "action list", {"who": "@ben"}),
        ("actions de @ben", "action list", {"who": "@ben"}),
        # A name of two words, a slip in a French one, and a day for somebody's name.
        ("group set time zone:Paris", "group set", {"zone": "Paris"}),
        ("group set parties prenantes:Thé, Café", "group set", {"stakeholders": "Thé | Café"}),
        ("poll “Tea?” clôturre:vendredi", "poll open", {"question": "Tea?", "closes": "vendredi"}),
        ("action “Call” who:@ben for:friday", "action add", {"text": "Call", "who": "@ben", "due": "friday"}),
        ("settings quiet:saturday, sunday", "settings", {"quiet": "saturday, sunday"}),
        # A date that says which one belongs to the text.
        ("action add préparer la réunion de lundi", "action add", {"text": "préparer la réunion de lundi"}),
        (
            "call We cancel the meeting of 15 december",
            "call",
            {"question": "We cancel the meeting of 15 december"},
        ),
        (
            "remind send the minutes of monday tomorrow",
            "reminder add",
            {"text": "send the minutes of monday", "when": "tomorrow"},
        ),
        ("remind tous les matins lire", "reminder add", {"text": "lire", "when": "tous les matins"}),
        (
            "action ajoute réserver la salle lundi 7",
            "action add",
            {"text": "réserver la salle", "due": "lundi 7"},
        ),
        ("vote P-1 yes for @amina", "poll vote", {"poll": "P-1", "choice": "yes", "for": "@amina"}),
        (
            "sondage “Quoi ?” début mars, fin mars",
            "poll open",
            {"question": "Quoi ?", "options": "début mars | fin mars"},
        ),
        ("remind cake :parrot: friday", "reminder add", {"text": "cake :parrot:", "when": "friday"}),
        ("group create Tea zone Paris", "group create", {"name": "Tea", "zone": "Paris"}),
        # What follows the answers, and what is no answer.
        (
            "poll “Which?” Red or Green closes friday",
            "poll open",
            {"question": "Which?", "options": "Red | Green", "closes": "friday"},
        ),
        (
            "poll “Tea?” friday, secret",
            "poll open",
            {"question": "Tea?", "closes": "friday", "secret": "yes"},
        ),
        ("de retour lundi", "member away", {"until": "avant lundi"}),
        ("leave the group", "member leave", {}),
        ("A-1 due:friday", "action due", {"action": "A-1", "when": "friday"}),
        # Where no value stands without a name, the first word is one. Commas may part them.
        ("group set nom Le Thé Vert", "group set", {"name": "Le Thé Vert"}),
        ("group set zone to Paris", "group set", {"zone": "Paris"}),
        ("group set description: We drink tea", "group set", {"about": "We drink tea"}),
        ("group set name:Tea, zone:Paris", "group set", {"name": "Tea", "zone": "Paris"}),
        ("action add text:Call Ana, due:friday", "action add", {"text": "Call Ana", "due": "friday"}),
        ("member @ben facilitatrice", "member role", {"who": "@ben", "role": "facilitatrice"}),
        ("synthèse chaque lundi", "digest schedule", {"every": "chaque lundi"}),
        # An id is no question.
        ("poll open P-1", "poll show", {"poll": "P-1"}),
        ("call P-1", "poll show", {"poll": "P-1"}),
        # After `vote` all is an answer.
        ("vote P-1 close", "poll vote", {"poll": "P-1", "choice": "close"}),
        ("vote P-1: oui", "poll vote", {"poll": "P-1", "choice": "oui"}),
        ("vote Nairobi, Geneva P-1", "poll vote", {"poll": "P-1", "choice": "Nairobi, Geneva"}),
        ("vote yes", "poll vote", {"choice": "yes"}),
        # An answer without quotes is all text, but for what follows its end.
        (
            "objection answer O-1 We make no changes",
            "objection answer",
            {"objection": "O-1", "text": "We make no changes"},
        ),
        (
            "object O-1 answer We pay for it. changes",
            "objection answer",
            {"objection": "O-1", "text": "We pay for it.", "resolution": "changes"},
        ),
        (
            "decision status D-1 under way with the editors",
            "decision status",
            {"decision": "D-1", "state": "under way", "note": "with the editors"},
        ),
        ("turn no I travel", "rota decline", {"reason": "I travel"}),
        # Dates and people, wherever they stand.
        ("remind call the printer", "reminder add", {"text": "call the printer"}),
        (
            'action add "Send it" for @chloe by friday',
            "action add",
            {"text": "Send it", "who": "@chloe", "due": "friday"},
        ),
        (
            "action add @chloe: send it (friday)",
            "action add",
            {"text": "send it", "who": "@chloe", "due": "friday"},
        ),
        (
            "action add due:friday 15:00 Prepare slides",
            "action add",
            {"due": "friday 15:00", "text": "Prepare slides"},
        ),
        (
            "remind me to call the printer tomorrow",
            "reminder add",
            {"text": "call the printer", "to": "me", "when": "tomorrow"},
        ),
        (
            'remind me tomorrow "call" at 9:00',
            "reminder add",
            {"text": "call", "to": "me", "when": "tomorrow at 9:00"},
        ),
        ("remind friday - call", "reminder add", {"text": "call", "when": "friday"}),
        (
            "objection raise P-1 concern: too late",
            "objection raise",
            {"poll": "P-1", "text": "too late", "kind": "concern"},
        ),
        (
            'objection answer "We pay." O-1 changes',
            "objection answer",
            {"objection": "O-1", "text": "We pay.", "resolution": "changes"},
        ),
        ("member role @ben as facilitator", "member role", {"who": "@ben", "role": "facilitator"}),
        ("member role facilitator @ben", "member role", {"who": "@ben", "role": "facilitator"}),
        ("rota swap T-1 with @ben", "rota swap", {"turn": "T-1", "who": "@ben"}),
        ("group set zone New York", "group set", {"zone": "New York"}),
        (
            'group create "Tea" in french Dakar',
            "group create",
            {"name": "Tea", "language": "french", "zone": "Dakar"},
        ),
        (
            'poll "Lunch?" from friday to monday',
            "poll open",
            {"question": "Lunch?", "opens": "friday", "closes": "monday"},
        ),
        (
            'poll "Lunch?" https://example.org deadline friday',
            "poll open",
            {"question": "Lunch?", "link": "https://example.org", "closes": "friday"},
        ),
        (
            'poll "Lunch?" not binding quorum 3',
            "poll open",
            {"question": "Lunch?", "binding": "no", "quorum": "3"},
        ),
        ("remind call the printer asap", "reminder add", {"text": "call the printer", "when": "asap"}),
        ('poll "Tea?" closes in 3 days', "poll open", {"question": "Tea?", "closes": "in 3 days"}),
        (
            'poll "Thé ?" vendredi secret',
            "poll open",
            {"question": "Thé ?", "closes": "vendredi", "secret": "yes"},
        ),
        ('poll "Où ?" Paris ou Rome', "poll open", {"question": "Où ?", "options": "Paris | Rome"}),
        (
            'poll "Which?" "Rural access", Prices, Schools friday',
            "poll open",
            {"question": "Which?", "options": "Rural access | Prices | Schools", "closes": "friday"},
        ),
        (
            'poll "Which?" Access, Prices "in 2 days"',
            "poll open",
            {"question": "Which?", "options": "Access | Prices", "closes": "in 2 days"},
        ),
        (
            'poll "Which?" "Red", "Blue" "in 2 days"',
            "poll open",
            {"question": "Which?", "options": "Red | Blue", "closes": "in 2 days"},
        ),
        (
            'poll "Which?" Tea, Cake, closes friday',
            "poll open",
            {"question": "Which?", "options": "Tea | Cake", "closes": "friday"},
        ),
        (
            'poll "Which?" Hall 1, Hall 2 (deadline friday) quorum 3',
            "poll open",
            {"question": "Which?", "options": "Hall 1 | Hall 2", "closes": "friday", "quorum": "3"},
        ),
        (
            'poll "Which?" Seats 3, Seats 5',
            "poll open",
            {"question": "Which?", "options": "Seats 3 | Seats 5"},
        ),
        (
            "action add clean the hall due friday owner @ben",
            "action add",
            {"text": "clean the hall", "due": "due friday", "who": "@ben"},
        ),
        (
            "action add call the owner | @ben | friday",
            "action add",
            {"text": "call the owner", "who": "@ben", "due": "friday"},
        ),
        (
            'action add "Clean it" assigned to @ben',
            "action add",
            {"text": "Clean it", "who": "@ben"},
        ),
        ("action add read chapter 5 by monday", "action add", {"text": "read chapter 5", "due": "by monday"}),
        (
            "action add text: Clean it who: ben when: friday",
            "action add",
            {"text": "Clean it", "who": "ben", "due": "friday"},
        ),
        (
            "action add @ben and me: can you order the cake by friday?",
            "action add",
            {"text": "can you order the cake", "who": "@ben, me", "due": "by friday"},
        ),
        (
            'action add "Cake" by friday owner: ben',
            "action add",
            {"text": "Cake", "who": "ben", "due": "friday"},
        ),
        ("away: friday", "member away", {"until": "friday"}),
        ('A-3 text:"Bake"', "action edit", {"action": "A-3", "text": "Bake"}),
        ("assign @ben A-1", "action assign", {"action": "A-1", "who": "@ben"}),
        ("vote yes on P-1 because late", "poll vote", {"poll": "P-1", "choice": "yes because late"}),
        (
            "rota create host every monday from 4 january",
            "rota create",
            {"role": "host", "every": "every monday", "starts": "from 4 january"},
        ),
        (
            "remind the group about lunch friday",
            "reminder add",
            {"to": "group", "text": "lunch", "when": "friday"},
        ),
        (
            "remind everyone: bring cups friday",
            "reminder add",
            {"to": "everyone", "text": "bring cups", "when": "friday"},
        ),
        (
            "remind bring cups, everyone, friday",
            "reminder add",
            {"to": "everyone", "text": "bring cups", "when": "friday"},
        ),
        (
            "action add order the tree 2 days before christmas",
            "action add",
            {"text": "order the tree", "due": "2 days before christmas"},
        ),
        ("remind me to buy 2 tomorrow", "reminder add", {"to": "me", "text": "buy 2", "when": "tomorrow"}),
        ("action add Send it every friday", "action add", {"text": "Send it every friday"}),
        ("action add Send it @ben frday", "action add", {"text": "Send it", "who": "@ben", "due": "frday"}),
        (
            'action add "Send it" to: @ben by: friday',
            "action add",
            {"text": "Send it", "who": "@ben", "due": "friday"},
        ),
        ('remind add friday "call"', "reminder add", {"text": "call", "when": "friday"}),
        (
            "remind add milk to the list friday",
            "reminder add",
            {"text": "add milk to the list", "when": "friday"},
        ),
        ("away from monday to friday", "member away", {"since": "monday", "until": "friday"}),
        ("away until friday", "member away", {"until": "friday"}),
        ("away vendredi", "member away", {"until": "vendredi"}),
        ("remind me in 10 minutes", "reminder add", {"to": "me", "when": "in 10 minutes"}),
        (
            'remind everyone friday "call"',
            "reminder add",
            {"to": "everyone", "when": "friday", "text": "call"},
        ),
        ("remind moi demain de payer", "reminder add", {"to": "moi", "when": "demain", "text": "payer"}),
        ("remind moi d'appeler demain", "reminder add", {"to": "moi", "when": "demain", "text": "appeler"}),
        (
            "remind us all to vote friday",
            "reminder add",
            {"to": "us all", "when": "friday", "text": "vote"},
        ),
        (
            'remind tout le monde "Votez !" demain',
            "reminder add",
            {"to": "tout le monde", "when": "demain", "text": "Votez !"},
        ),
        # A date behind the last of several times.
        (
            'poll "When?" Mon 10:00, Tue 14:00, Wed 9:00 friday',
            "poll open",
            {"question": "When?", "options": "Mon 10:00 | Tue 14:00 | Wed 9:00", "closes": "friday"},
        ),
        (
            'poll "When?" friday, saturday, sunday 10:00',
            "poll open",
            {"question": "When?", "options": "friday | saturday | sunday 10:00"},
        ),
        ("call We meet tomorrow?", "call", {"question": "We meet tomorrow?"}),
        # How often, in quotes, and the first day behind it.
        (
            'rota create "Minutes" "every 2 weeks" monday',
            "rota create",
            {"role": "Minutes", "every": "every 2 weeks", "starts": "monday"},
        ),
        ("group set name The new tea group", "group set", {"name": "The new tea group"}),
        ("remind moi vendredi appeler", "reminder add", {"to": "moi", "when": "vendredi", "text": "appeler"}),
    ],
)
def test_what_people_type_means(typed: str, path: str, given: dict[str, str]) -> None:
    asked = Request("1", AccountRef("console", "local", "ana"), tea.channel(), Door.LINE, line=f"/{typed}")
    ready = ENGINE.prepare(asked)
    assert (ready.spec.path, dict(ready.given), ready.faults) == (path, given, ())


@pytest.mark.parametrize("word", ["to the ", "- ", "1 "])
def test_the_longest_line_is_read_at_once(word: str) -> None:
    """The limit is 100 ms on a quiet machine."""
    for start in ('/poll "Adopt?" ', "/action "):
        asked = Request("1", AccountRef("console", "local", "ana"), tea.channel(), Door.LINE, line=start)
        ENGINE.prepare(replace(asked, line=f"{start}a"))  # Reads the translations.
        begun = process_time()
        ENGINE.prepare(replace(asked, line=start + word * ((LINE - len(start)) // len(word))))
        assert process_time() - begun < 0.5


def test_a_long_text_is_kept_whole() -> None:
    text = " ".join(f"word{number}" for number in range(200))
    asked = Request("1", AccountRef("console", "local", "ana"), tea.channel(), Door.LINE, line="")
    ready = ENGINE.prepare(replace(asked, line=f"/action add @ben {text} friday"))
    assert dict(ready.given) == {"who": "@ben", "text": text, "due": "friday"}
