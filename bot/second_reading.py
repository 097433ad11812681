"""A typed line that did nothing is read once more, as a sentence. Its feature spots what may be wished.

A wish never acts: it is a button, below all that it would do. So a feature may go by single words (`Lookup.reread`).
"""

from __future__ import annotations

import re
from collections.abc import Callable

from bot import likely
from bot.addresses import AccountRef
from bot.blocks import Block, Button, Buttons, Paragraph, Style
from bot.boundary import Answer, Form, Reply, Request
from bot.feature import Call, Registry
from bot.offers import EDIT
from bot.parse.command_finder import ROOT
from bot.parse.spec import spec_of
from bot.parse.synonyms import first_words_meant
from bot.ports import T
from bot.ready import PreparedCommand
from bot.text import Text
from bot.wishes import FirstReading, Wishes


def first_reading(
    registry: Registry[T],
    request: Request,
    answer: Answer,
    ready: PreparedCommand[T] | None,
    *,
    is_slip: bool,
) -> tuple[Callable[[Call[T], FirstReading], Wishes | None], FirstReading] | None:
    """Who reads the line once more, and what they get. None: no feature would."""
    line = re.fullmatch(rf"(?is)\s*/?(?:{ROOT}\s+)?(\w+)[:,]?\s+(.+)", request.line)
    if line is None:
        return None
    name = first_words_meant(line[1]) or line[1].casefold()
    makes = (each.command.makes for each in registry.commands.values() if each.command.short == name)
    lookup = registry.records.get(next(makes, name))
    if lookup is None or lookup.reread is None or not isinstance(request.who, AccountRef):
        return None
    path, given = (ready.spec.path, ready.given) if ready else ("", {})
    if isinstance(answer, Form):
        path, given = answer.path, {**dict(answer.kept), **{each.name: each.value for each in answer.fields}}
    return lookup.reread, FirstReading(name, line[2].strip(), answer, path, given, is_slip)


def with_offers(call: Call[T], wishes: Wishes) -> Reply:
    """Each button has a draft."""
    offers: list[Block] = []
    for wish in wishes.offers:
        command, style = wish.command, Style.PLAIN if offers else Style.PRIMARY
        label = wish.label or command.submit or command.title or command.about
        do = likely.offer(call, label, spec_of(command), wish.given, style=style)
        if wish.says is None:
            offers.append(Buttons((do,)))
        else:
            offers += [Paragraph(wish.says), Buttons((do, Button(Text("Edit"), EDIT, do.values)))]
    asked = likely.OR_THIS if wishes.before else likely.DO_YOU_MEAN
    blocks = (*wishes.before, *([Paragraph(asked)] if offers else []), *offers, *wishes.after)
    return Reply(call.registry.offered(call.tx, blocks), wishes.why, reader=call.reader)
