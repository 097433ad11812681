"""Elections and terms: from the call for names to places that have an end."""

from __future__ import annotations

from bot.feature import (
    AnonymousEntry,
    Feature,
    Handler,
    Lookup,
    MemberLeft,
    MembersChanged,
    MembersRemoved,
    Overview,
    PublicEntry,
)
from bot.reports import Power, Section
from bot.text import Plural, Text
from commands.election import commands, details, names, nominations, results, terms, vacancies
from commands.poll.api.asking import ConsequenceDue
from storage.groups import terms as stored_terms
from storage.polls import elections
from storage.session import Session

feature = Feature[Session](
    name="election",
    about=Text("elections and terms"),
    commands=(
        Handler(commands.Elect, names.elect),
        Handler(
            commands.Stand,
            nominations.stand,
            {"poll": nominations.require_can_nominate},
            window=nominations.fill_form,
        ),
        Handler(
            commands.Nominate,
            nominations.nominate,
            {"poll": nominations.require_can_nominate},
            window=nominations.fill_nomination_form,
        ),
        Handler(
            commands.Withdraw,
            nominations.withdraw,
            {"poll": nominations.require_can_withdraw},
            suits={"poll": nominations.is_current},
            undo=names.stand_again,
        ),
        Handler(commands.Again, names.again, {"poll": names.may_ask_again}),
        Handler(commands.ExpireOffers, vacancies.expire_offers),
        Handler(commands.Release, terms.release, undo=terms.take_back),
        Handler(commands.TermsEnd, terms.end),
    ),
    records=(
        Lookup(
            commands.GROUP,
            terms.find_group,
            lambda call, typed, suits: (),
            lambda group: str(group.id),
            within={"poll": details.within},
        ),
    ),
    on={
        ConsequenceDue: results.poll_ended,
        MemberLeft: vacancies.members_changed,
        MembersChanged: vacancies.members_changed,
        MembersRemoved: vacancies.members_changed,
    },
    overview=Overview(
        waits=(nominations.list_inbox_items, terms.needs),
        sought=(elections.ANY, stored_terms.COORDINATED),
        lines={Section.SERVING: terms.on_pinned_card},
        page=terms.on_group_page,
    ),
    powers={
        "member.released": Power(lambda n: Plural("{n} term ended", "{n} terms ended", n=n), "member.kept"),
    },
    entries={
        "election.called": PublicEntry(Text("Election begun")),
        "election.stood": PublicEntry(Text("Somebody stands for election")),
        "election.withdrew": PublicEntry(Text("Name taken out of an election")),
        "election.won": PublicEntry(Text("Role given after an election")),
        "election.term-ended": PublicEntry(Text("Term ended")),
        "election.asked": Text("Next in the vote asked to follow"),
        "election.declined": Text("Free place declined"),
        "election.followed": PublicEntry(Text("Next in the vote follows")),
        "election.offer-expired": Text("Offer of a vacant seat expired"),
        "election.nominated": AnonymousEntry(Text("Nomination")),
        "election.nomination-declined": AnonymousEntry(Text("Nomination declined")),
        "member.released": Text("Term ended"),
        "member.kept": Text("End of a term taken back"),
    },
)
