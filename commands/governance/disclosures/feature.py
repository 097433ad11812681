"""Everything that this feature registers with the engine."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.audit_kinds import OrdinaryAct
from bot.framework.events import MembersChanged
from bot.framework.feature import EntityLookup, Feature, handle_job, listen_for
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.governance.disclosures import (
    commands,
    handlers,
    jobs,
    listeners,
    notifications,
    resources,
    selectors,
    services,
)
from storage import disclosures
from storage.audit_kinds import MemberAudit, PolicyAudit
from storage.polls.polls import list_titles
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="disclose",
    description=Text("Statements of interest and other disclosures"),
    resources=resources.RESOURCES,
    commands=collect_handlers(handlers.router),
    jobs=(handle_job(services.YEARLY_STATEMENT_JOB, jobs.request_yearly_statement_confirmation),),
    entity_lookups=(
        EntityLookup(
            commands.POLL_OR_DECISION_KIND,
            selectors.get_poll_by_any_id,
            lambda ctx, raw, accepts: ctx.registry.entities["poll"].suggest(ctx, raw, accepts),
            list_titles=list_titles,
            get_title=lambda ctx, poll: poll.question,
            related_details={"poll": handlers.get_poll_details, "decided poll": handlers.get_poll_details},
        ),
        EntityLookup(
            selectors.STATEMENT_AUTHOR_KIND,
            selectors.get_interest_statement_author,
            format_id=str,
        ),
    ),
    listeners=(listen_for(MembersChanged, listeners.request_newcomer_statements),),
    hooks=(
        hooks.proposal_posted_hook(listeners.ask_proposer),
        hooks.proposal_reworded_hook(listeners.withdraw_assurances),
        hooks.make_inbox_hook(
            notifications.list_statement_items,
            notifications.list_capacity_items,
            precheck=(disclosures.STATEMENT_REQUEST_INBOX_QUERY, disclosures.CAPACITY_REQUEST_INBOX_QUERY),
        ),
    ),
    audit_kinds={
        MemberAudit.INTEREST_DECLARED: OrdinaryAct(Text("Interest declared")),
        PolicyAudit.QUESTION_ANSWERED: OrdinaryAct(Text("Disclosure made")),
        PolicyAudit.STATEMENT_CONFIRMED: OrdinaryAct(Text("Statement of interest confirmed")),
    },
)
