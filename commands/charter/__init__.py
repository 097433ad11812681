"""Charters: the rules of a group, named, in plain words, adopted and amended by the group itself."""

from __future__ import annotations

from bot.feature import Feature, Handler, Lookup, Message, Overview, PublicEntry
from bot.reports import Section
from bot.text import Text
from commands.charter import adoption, commands, handlers
from commands.poll.api.asking import ConsequenceDue
from storage.session import Session

feature = Feature[Session](
    name="charter",
    about=Text("rules: how the group decides"),
    commands=(
        Handler(commands.Current, handlers.current),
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
            handlers.find,
            handlers.suggest,
            lambda charter: str(charter.preset),
            within={"poll": handlers.within},
        ),
    ),
    messages=(Message(handlers.ADOPTED, handlers.announced),),
    on={ConsequenceDue: adoption.poll_ended},
    overview=Overview(lines={Section.DECIDED: handlers.decided}),
    permissions=(handlers.lets_members_ask,),
    entries={
        "charter.adopted": PublicEntry(Text("Rules changed")),
        "charter.proposed": PublicEntry(Text("Other rules proposed")),
        "charter.rejected": PublicEntry(Text("Rules kept after a poll")),
    },
)
