"""What else do people call our commands and parameters? From habit, and from other tools.

None of it is ever listed. A row has our words, and then what is typed for them. Other languages are in `vocabulary`.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping
from itertools import chain
from typing import Final

from bot.text.catalog import folded
from bot.text.vocabulary import EnglishWords, in_english, infinitives, one_of, spellings

_VERBS: Final = (
    ("open add create raise", "new create make start begin open add post ask raise file launch publish write invite"),
    ("withdraw drop cancel remove end erase", ("delete del remove rm cancel withdraw drop erase discard scrap trash"
     " abort kill kick abandon retract revoke stop clear")),
    ("close done end", "close end finish finished stop complete completed resolve resolved done tick check"),
    ("undo strike", "undo strike scratch"),
    ("reopen", "undone uncheck unfinish restart reactivate"),
    ("amend edit set", "edit change update modify rename reword rephrase correct settings config"),
    ("role", "set make appoint promote demote change"),
    ("schedule", "set change edit plan start create"),
    ("show", "view see display get read detail details info information status result results"),
    ("list", "all ls index overview search find browse history every"),
    ("rota.next", "list all who now current today calendar mine schedule"),
    ("extend due snooze", ("extend due until snooze later postpone delay prolong deadline date reschedule move push"
     " defer")),
    ("assign handover override", "assign reassign give delegate transfer handover handoff hand to for a"),
    ("nudge remind", "nudge remind ping chase nag poke notify bump"),
    ("confirm", "yes accept agree take ok approve admit"),
    ("decline", "no refuse reject unassign skip pass"),
    ("swap", "exchange trade switch"),
    ("answer", "reply respond response comment explain"),
    ("poll.show decision.show", "reopen"),
    ("reminder.add", "set"),
    ("reminder.snooze", "edit change"),
    ("meeting.move", "postpone delay reschedule push shift moved postponed rescheduled pushed delayed"),
    ("objection.accept", "resolve resolved close done solved satisfied accepted"),
    ("objection.keep", "reopen maintain insist"),
    ("objection.rule", "dismiss reject deny override"),
    ("sign", "support second agree endorse cosign back +1"),
    ("challenge", "contest dispute object question"),
    ("minority", "dissent disagree"),
    ("supersede", "replace"),
    ("review", "revisit reconsider"),
    ("leave", "quit exit out"),
    ("import", "upload paste bulk"),
    ("home", "channel channels"),
    ("charter", "rules"),
    ("declare", "interest interests"),
    ("alternate", "substitute proxy backup"),
    ("rota.override", "replace"),
    ("verify", "check audit"),
)  # fmt: skip
"""What happens to a thing."""
_FIRST: Final = (
    ("me", "status, dashboard, home"),
    ("vote", "ballot, choose, upvote, change vote"),
    ("vote none", "unvote, cancel vote, delete vote, remove vote, withdraw vote"),
    ("vote yes", "yes, +1, 👍"),
    ("vote no", "no, -1, 👎"),
    ("vote abstain", "abstain"),
    ("vote agree", "agree, approve, lgtm"),
    ("vote disagree", "disagree"),
    ("poll", "survey, question"),
    ("poll open", "ask, decide, motion, start vote, new vote, create vote, open vote, call vote"),
    ("poll open method:hum", "hum"),
    ("poll sign", "sign"),
    ("poll sign nobody", "unsign, poll unsign, withdraw signature, withdraw my signature, remove my signature"),
    ("poll results", "result, results"),
    ("poll list search:", "search, find, poll search, poll find"),
    ("decision list search:", "decision search, decision find"),
    ("poll minutes", "minutes"),
    ("poll objections", "objections, objection list, objection who objects, who objects, objection show all"),
    ("poll votes", "votes, who voted"),
    ("poll voters", "voters"),
    ("meeting move longer", "meeting extend, meeting prolong, extend meeting"),
    ("meeting move earlier", "meeting bring forward, meeting move up"),
    ("meeting move shorter", "meeting shorten"),
    ("meeting edit", "meeting make it, meeting edit make it, meeting shorten to, meeting extend to"),
    ("meeting edit until", "meeting extend until, meeting extend till"),
    ("meeting topic", "topic, add topic, agenda add, meeting add topic, meeting agenda add, meeting agenda+"),
    ("meeting topic remove", ("remove topic, agenda remove, meeting remove topic, meeting delete topic,"
     " meeting cancel topic, meeting drop topic, meeting agenda-")),
    ("meeting take end", ("end meeting, close meeting, finish meeting, meeting end, meeting over, meeting close,"
     " meeting finish, meeting adjourn, meeting adjourned, meeting wrap up")),
    ("meeting speak cancel", ("lower hand, meeting lower hand, meeting lower my hand, meeting hand down, q-,"
     " meeting q-")),
    ("meeting come here", "i am here, i was there, present+, meeting here"),
    ("call", "call for, call consensus, propose, proposal, consensus"),
    ("action add", "task, todo, issue, card, meeting action"),
    ("action list me", "action mine, actions mine, my actions, my tasks"),
    ("action", "remind @"),  # Nobody is reminded for somebody else.
    ("undo", "poll undo, action undo"),
    ("object", "block, veto, opposition"),
    ("objection sign", "objection agree with"),
    ("meeting edit link", "meeting new link, meeting link is"),
    ("meeting edit about:", "meeting rename to, meeting rename it to"),
    ("object none", "objection no objection, no objection"),
    ("object kind:comment", "comment, comment on, concern"),
    ("outcome", "declare outcome, declare result"),
    ("away", "holiday, holidays, vacation, absent, ooo, out"),
    ("away back", ("back, here, away off, away stop, away end, away cancel, away clear, away no,"
     " away none, cancel absence, away no longer, away no more, no longer away, i am back")),
    ("join", "register, signup, enroll"),
    ("member leave", "leave, quit, unjoin"),
    ("member add", "invite, add people, add person"),
    ("member remove", "kick"),
    ("member show", "whoami, profile, membership, my membership"),
    ("member alternate", "substitute, proxy"),
    ("member role", "role, promote, member make"),
    ("member list", "people, manage members"),
    ("remind", "notify, alarm, set reminder, set alarm"),
    ("remind me", "remindme"),
    ("help", "commands, ?, start, hello, hi"),
    ("help how", "how"),
    ("help what", "what"),
    ("settings", "language, timezone, notifications, preferences"),
    ("settings zone:", "zone, tz, time zone"),
    ("poll list", "manage polls"),
    ("privacy", "data, my data"),
    ("privacy export", "export, my copy"),
    ("privacy erase", "delete account, forget, forget me"),
    ("manage", "admin, config, configure"),
    ("group charter", "rules, charter, group rules"),
    ("group set name:", "group rename"),
    ("group close", "group delete, group archive"),
    ("rota next", "next, calendar, facilitator, who facilitates, manage turns, manage rota"),
    ("rota create", "rota set up"),
    ("rota leave", "rota remove @"),
    ("rota swap", "swap"),
    ("rota leave back:yes", "rota join, rota add @"),
    ("digest now", "weekly, this week, summary"),
    ("digest schedule never", "digest stop, digest off, digest pause, digest never"),
    ("record show", "log, history"),
)  # fmt: skip
"""The first words of a line, four at most."""


def _by_word(rows: Iterable[tuple[Iterable[str], str]]) -> Mapping[str, tuple[str, ...]]:
    """What each word means, in the order of the rows."""
    meant: dict[str, list[str]] = {}
    for ours, words in rows:
        for word in words.split():
            meant.setdefault(word, []).extend(ours)
    return {word: tuple(dict.fromkeys(ours)) for word, ours in meant.items()}


_MEANT: Final = _by_word((verbs.split(), words) for verbs, words in _VERBS)
VERBS: Final = EnglishWords(_MEANT)
LOOKING: Final = one_of("show list view see get display")
"""Verbs before what is shown anyway: `show results`."""
LINKS: Final = one_of("mark set make is as")
"""Words between a thing and what is said of it: `mark A-1 as done`."""
OF: Final = one_of("of for by")
"""Words between several things and what they have in common: `actions for @ben`."""
OUR_GROUP: Final = one_of("the this our group")
"""What says nothing behind `leave` and `join`."""
BEFORE_IDS: Final = one_of("on in for to of about a the my poll vote action")
"""Words before a short id: `vote yes on poll P-1`."""
POLITE: Final = one_of("sorry please thanks unfortunately")
"""They change nothing."""
FILLERS: Final = POLITE | one_of("ok okay fine now then it that with me again everyone all")
"""Behind a phrase that says all."""
BEGINS_REASON: Final = one_of("no not nobody because since too already sorry obsolete duplicate we i")
"""Behind a verb they say why, and name nothing."""
LATE: Final = r"(?:(?:i|i['’]?(?:ll|m)|am|will|may|might|be|running|a|bit|little|\d+ ?(?:min\w*)?) )*late\b.*"
LITTLE_WORDS: Final = one_of("a an the my our me all")
"""Words between a verb and its thing."""
_OURS: Final = {word: ours for ours, words in _FIRST for word in words.split(", ")}
_BEGINNINGS: Final = frozenset(ours for ours, _ in _FIRST) | {
    "group", "help vote", "manage channels", "manage settings", "agenda", "meet", "meeting", "member", "record", "turn",
    "next speaker", "next topic", "raise hand",
    "report", "followup", "election", "request", "requests", "family"}  # fmt: skip
"""Our own first words, for those who type them in another language."""

BEGINS: Final = ("since", "starts", "opens")
ENDS: Final = ("until", "closes", "due", "when")
"""Names of parameters for the moment at which something begins, or ends."""
PEOPLE: Final = ("who", "to")
"""Names of parameters that take people."""
_NAMES: Final[tuple[tuple[tuple[str, ...], str], ...]] = (
    (BEGINS, "from since start starts starting open opens opening begin begins beginning"),
    (ENDS, ("until till til to by before due deadline close closes closing end ends ending expires expiry length"
     " lasts lasting duration")),
    ((*BEGINS, *ENDS, "every"), "at on when date time day"),
    (PEOPLE, "who whom for to owner owners assignee assigned user person member people responsible"),
    (("every",), "each repeat repeats rhythm frequency often"),
    (("reason", "rationale"), "reason why because rationale comment note"),
    (("text", "note", "about"), ("text note notes message body description content details comment background what"
     " task about")),
    (("question", "name"), "question title name topic subject"),
    (("about",), "title"),
    (("options", "choice"), "options option choices choice answers answer vote"),
    (("parts",), "sections chapters clauses items recommendations"),
    (("lasts",), "length duration"),
    (("link",), "url href zoom jitsi webex"),
    (("zone",), "tz timezone time_zone"),
    (("language",), "lang locale"),
    (("affiliation", "organisation"), "organisation organization org company employer"),
    (("region",), "country"),
    (("state",), "status"),
    (("stakeholder", "stakeholders", "pool"), ("stakeholder stakeholders constituency constituencies"
     " stakeholder_groups parties")),
    (("threshold",), "majority"),
    (("quorum",), "minimum"),
    (("overrides",), "rules changes"),
    (("secret",), "anonymous private hidden confidential visibility"),
    (("resolution",), "says result"),
    (("method",), "type system voting asks"),
    (("messages",), "notifications notify"),
    (("at",), "time hour"),
    (("quiet",), "dnd days quiet_days silence"),
    (("joining",), "membership"),
)  # fmt: skip
"""Names of parameters, and what else people call what they mean; a row each. `_` is a blank."""


def verbs_meant(noun: str, typed: str, paths: Container[str]) -> list[str]:
    """The commands about a thing that a verb may mean: `poll withdraw` for `poll delete`."""
    ours = [verb for form in forms(typed) for verb in _MEANT.get(form, ())]
    ours += [
        verb for form in forms(typed) for each in in_english(form) for verb in (each, *_MEANT.get(each, ()))
    ]
    named = (verb.replace(".", " ") if "." in verb else f"{noun} {verb}" for verb in ours)
    return [path for path in dict.fromkeys(named) if path in paths and path.startswith(f"{noun} ")]


def forms(verb: str) -> tuple[str, ...]:
    """A verb as it was typed, and as it may stand among the words: `annuler` for `annulez`."""
    plain = folded(verb)
    return (plain, *infinitives(plain))


def first_words_meant(typed: str) -> str:
    """Our words for the first word of a line, or the first two; empty where they mean nothing."""
    plain = folded(typed)
    if plain in _OURS:
        return _OURS[plain]
    ours = (_OURS.get(each) or each for each in in_english(plain) if each in _OURS or each in _BEGINNINGS)
    return next((each for each in ours if each != plain), "")


def all_words(noun: str, paths: Container[str]) -> dict[str, str]:
    """What can be typed after a noun, with the command that it means: a slip is near one of them."""
    meant = {word: verbs_meant(noun, word, paths) for word in spellings(*_MEANT)}
    return {word: verbs[0] for word, verbs in meant.items() if len(verbs) == 1}


def names_meant(typed: str) -> tuple[str, ...]:
    """The parameters that somebody may mean by a name, in the order in which they are likely."""
    plain = folded(typed)
    if plain in _NAMED:
        return _NAMED[plain]
    english = (each.replace(" ", "_") for each in in_english(plain.replace("_", " ")))
    names = (_NAMED.get(each) or (each,) for each in english if each in _NAMED or each in _OWN)
    return tuple(dict.fromkeys(chain.from_iterable(names)))  # «من» is both "from" and "who".


_NAMED: Final = _by_word(_NAMES)
_OWN: Final = frozenset(("binding", "public", "resolve", *(name for names, _ in _NAMES for name in names)))
"""Our own names, for those who type them in another language."""
