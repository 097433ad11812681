"""Charters: the rules of a group, named, in plain words, adopted and amended by the group itself."""

from __future__ import annotations

from bot.framework.feature import Feature, Handler, Lookup, Message, Overview, PublicEntry
from bot.framework.summaries import Section
from bot.i18n import Text
from commands.governance.charters import commands
from commands.governance.charters.handlers import adoption, show
from commands.polls.api.opening import ConsequenceDue
from storage.session import Session

feature = Feature[Session](
    name="charter",
    about=Text("rules: how the group decides"),
    commands=(
        Handler(commands.Current, show.current),
        Handler(commands.Propose, adoption.propose),
        Handler(
            commands.SetTurnout,
            adoption.set_turnout,
            window=adoption.turnout_window,
            possible=adoption.must_have_turnout,
        ),
    ),
    records=(
        Lookup(
            "preset",
            show.find,
            show.suggest,
            lambda charter: str(charter.preset),
            within={"poll": show.within},
        ),
    ),
    messages=(Message(show.ADOPTED, show.announced),),
    on={ConsequenceDue: adoption.poll_ended},
    overview=Overview(lines={Section.DECIDED: show.decided}),
    permissions=(show.lets_members_ask,),
    entries={
        "charter.adopted": PublicEntry(Text("Rules changed")),
        "charter.proposed": PublicEntry(Text("Other rules proposed")),
        "charter.rejected": PublicEntry(Text("Rules kept after a poll")),
    },
)
