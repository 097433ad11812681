"""Three texts of a group's own: terms for contributions, a question for each proposal, and one for each member."""

from __future__ import annotations

from bot.feature import Feature, Handler, Lookup, MembersChanged, Overview, ProposalPosted
from bot.text import Text
from commands.words import commands, proposals, statements, texts
from storage.groups import own_texts
from storage.session import Session

feature = Feature[Session](
    name="words",
    about=Text("the group's terms, and its own questions"),
    commands=(
        Handler(commands.Show, texts.show),
        Handler(commands.Set, texts.set_texts, window=texts.window, undo=texts.set_back),
        Handler(commands.Answer, proposals.answer, {"poll": proposals.may_answer}, window=proposals.window),
        Handler(commands.Confirm, statements.confirm),
        Handler(commands.Yearly, statements.ask_yearly),
    ),
    records=(
        Lookup(
            commands.DECLARER,
            statements.find_declarer,
            lambda call, typed, suits: (),
            str,
            within={"poll": proposals.within},
        ),
    ),
    on={ProposalPosted: proposals.ask, MembersChanged: statements.ask_newcomers},
    overview=Overview(waits=(statements.needs,), sought=(own_texts.WAITING,)),
    entries={
        "words.set": Text("Terms or questions changed"),
        "words.answered": Text("Question about a proposal answered"),
        "words.confirmed": Text("Statement of interest confirmed"),
    },
)
