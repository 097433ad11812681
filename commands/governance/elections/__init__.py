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
from commands.polls.api.opening import BindingPollEnded
from storage import elections
from storage.members import terms_of_office
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="election",
    description=Text("elections and terms"),
    commands=(
        Handler(commands.OpenElection, candidacy.open_election),
        Handler(
            commands.StandForElection,
            nominations.stand_for_election,
            {"poll": permissions.require_can_nominate},
            customize_form=nominations.fill_candidacy_form,
        ),
        Handler(
            commands.NominateMember,
            nominations.nominate_member,
            {"poll": permissions.require_can_nominate},
            customize_form=nominations.fill_nomination_form,
        ),
        Handler(
            commands.WithdrawCandidacy,
            nominations.withdraw_candidacy,
            {"poll": permissions.require_can_withdraw},
            suggestion_filters={"poll": lookup.is_current_poll},
            undo=candidacy.undo_withdrawal,
        ),
        Handler(commands.RepeatElection, candidacy.repeat_election, {"poll": permissions.require_can_repeat}),
        Handler(commands.ExpireTerms, expired_terms.expire_terms, undo=expired_terms.undo_expire_terms),
    ),
    jobs=(
        Job(commands.EXPIRE_OFFERS_JOB, commands.GROUP_ENTITY, jobs.expire_offers),
        Job(terms_of_office.TERM_END_JOB, commands.GROUP_ENTITY, jobs.announce_expired_terms),
    ),
    entities=(
        Lookup(
            commands.GROUP_ENTITY,
            lookup.get_group_by_id,
            lambda ctx, typed, suits: (),
            lambda group: str(group.id),
            related_details={"poll": details.render_election_details},
        ),
    ),
    listeners={
        BindingPollEnded: results.advance_election,
        MemberLeft: vacancies.handle_membership_change,
        MembersChanged: vacancies.handle_membership_change,
        MembersRemoved: vacancies.handle_membership_change,
    },
    hooks=(
        hooks.inbox(
            notifications.list_inbox_items,
            notifications.list_expired_term_items,
            precheck=(elections.INBOX_QUERY, terms_of_office.INBOX_QUERY),
        ),
        hooks.summary_items({SummarySection.CURRENT_TURNS: summaries.summarize_expired_terms}),
        hooks.group_page(summaries.render_group_section),
    ),
    privileged_acts={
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
