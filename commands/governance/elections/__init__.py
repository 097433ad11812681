"""Elections and terms of office: nominations, the vote, vacancies and expired terms."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import MemberLeft, MembersChanged, MembersRemoved
from bot.framework.feature import AnonymousAuditText, Feature, Handler, Job, Lookup, PublicAuditText
from bot.framework.summaries import PrivilegedAct, SummarySection
from bot.i18n import Plural, Text
from commands.governance.elections import commands, jobs, lookup, notifications, permissions, summaries
from commands.governance.elections.handlers import (
    candidacy,
    details,
    expired_terms,
    nominations,
    results,
    vacancies,
)
from commands.polls.api.opening import ConsequenceDue
from storage import elections
from storage.members import terms_of_office
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="election",
    description=Text("elections and terms"),
    commands=(
        Handler(commands.Elect, candidacy.elect),
        Handler(
            commands.Stand,
            nominations.stand,
            {"poll": permissions.require_can_nominate},
            customize_form=nominations.fill_form,
        ),
        Handler(
            commands.Nominate,
            nominations.nominate,
            {"poll": permissions.require_can_nominate},
            customize_form=nominations.fill_nomination_form,
        ),
        Handler(
            commands.Withdraw,
            nominations.withdraw,
            {"poll": permissions.require_can_withdraw},
            suits={"poll": lookup.is_current},
            undo=candidacy.stand_again,
        ),
        Handler(commands.Again, candidacy.again, {"poll": permissions.may_ask_again}),
        Handler(commands.Release, expired_terms.release, undo=expired_terms.take_back),
    ),
    jobs=(
        Job(commands.EXPIRE_OFFERS_JOB, commands.GROUP, jobs.expire_offers),
        Job(terms_of_office.ENDS, commands.GROUP, jobs.announce_expired_terms),
    ),
    entities=(
        Lookup(
            commands.GROUP,
            lookup.find_group,
            lambda ctx, typed, suits: (),
            lambda group: str(group.id),
            within={"poll": details.within},
        ),
    ),
    listeners={
        ConsequenceDue: results.poll_ended,
        MemberLeft: vacancies.members_changed,
        MembersChanged: vacancies.members_changed,
        MembersRemoved: vacancies.members_changed,
    },
    hooks=(
        hooks.inbox(
            notifications.list_inbox_items,
            notifications.list_expired_term_items,
            precheck=(elections.ANY, terms_of_office.COORDINATED),
        ),
        hooks.summary_items({SummarySection.SERVING: summaries.on_pinned_card}),
        hooks.group_page(summaries.on_group_page),
    ),
    powers={
        "member.released": PrivilegedAct(
            lambda n: Plural("{n} term ended", "{n} terms ended", n=n), "member.kept"
        ),
    },
    audit={
        "election.called": PublicAuditText(Text("Election begun")),
        "election.stood": PublicAuditText(Text("Somebody stands for election")),
        "election.withdrew": PublicAuditText(Text("Name taken out of an election")),
        "election.won": PublicAuditText(Text("Role given after an election")),
        "election.term-ended": PublicAuditText(Text("Term ended")),
        "election.asked": Text("Next in the vote asked to follow"),
        "election.declined": Text("Free place declined"),
        "election.followed": PublicAuditText(Text("Next in the vote follows")),
        "election.offer-expired": Text("Offer of a vacant seat expired"),
        "election.nominated": AnonymousAuditText(Text("Nomination")),
        "election.nomination-declined": AnonymousAuditText(Text("Nomination declined")),
        "member.released": Text("Term ended"),
        "member.kept": Text("End of a term taken back"),
    },
)
