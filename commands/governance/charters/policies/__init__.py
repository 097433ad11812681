"""Three texts of a group's own: terms for contributions, a question for each proposal, and one for each member."""

from __future__ import annotations

from bot.framework.feature import Feature, FeatureSummaries, Handler, Lookup, MembersChanged, ProposalPosted
from bot.i18n import Text
from commands.governance.charters.policies import commands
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
            {"poll": proposal_question.may_answer},
            customize_form=proposal_question.window,
        ),
        Handler(commands.Confirm, interest_statements.confirm),
        Handler(commands.Yearly, interest_statements.ask_yearly),
    ),
    entities=(
        Lookup(
            commands.DECLARER,
            interest_statements.find_declarer,
            lambda ctx, typed, suits: (),
            str,
            within={"poll": proposal_question.within},
        ),
    ),
    listeners={ProposalPosted: proposal_question.ask, MembersChanged: interest_statements.ask_newcomers},
    overview=FeatureSummaries(waits=(interest_statements.needs,), sought=(policies.WAITING,)),
    audit={
        "words.set": Text("Terms or questions changed"),
        "words.answered": Text("Question about a proposal answered"),
        "words.confirmed": Text("Statement of interest confirmed"),
    },
)
