"""The participation policy: terms for contributions, and standing questions for proposals and members."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import MembersChanged, ProposalPosted
from bot.framework.feature import Feature, Handler, Job, Lookup
from bot.i18n import Text
from commands.governance.charters.policies import commands, jobs, lookup, notifications, permissions
from commands.governance.charters.policies.handlers import interest_statements, proposal_question, settings
from storage.charters import policies
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="words",
    description=Text("the group's terms, and its own questions"),
    commands=(
        Handler(commands.Show, settings.show),
        Handler(commands.Set, settings.set_texts, customize_form=settings.window, undo=settings.set_back),
        Handler(
            commands.Answer,
            proposal_question.answer,
            {"poll": permissions.may_answer},
            customize_form=proposal_question.window,
        ),
        Handler(commands.ConfirmStatement, interest_statements.confirm),
    ),
    jobs=(Job(policies.YEARLY, commands.DECLARER, jobs.request_yearly_statement),),
    entities=(
        Lookup(
            commands.DECLARER,
            lookup.find_declarer,
            lambda ctx, raw, accepts: (),
            str,
            within={"poll": proposal_question.within},
        ),
    ),
    listeners={ProposalPosted: proposal_question.ask, MembersChanged: interest_statements.ask_newcomers},
    hooks=(hooks.inbox(notifications.needs, precheck=(policies.WAITING,)),),
    audit={
        "words.set": Text("Terms or questions changed"),
        "words.answered": Text("Question about a proposal answered"),
        "words.confirmed": Text("Statement of interest confirmed"),
    },
)
