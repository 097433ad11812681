"""What an election adds to the details and the pages of its two polls."""

from __future__ import annotations

from bot.blocks import Button
from bot.feature import Call, RelatedDetails, passes
from bot.parse.spec import spec_of
from bot.rights import can_use
from commands.election import names, vacancies, views
from commands.election.commands import Again
from storage.polls import elections
from storage.polls.polls import Poll
from storage.session import Session


def within(call: Call[Session], poll: Poll) -> RelatedDetails:
    """The public reads names and terms. Members also read what the candidates said."""
    if poll.purpose not in (elections.CALL, elections.VOTE):
        return RelatedDetails()
    tx, election = call.tx, elections.by_key(call.tx, poll.subject)
    everybody, last = elections.candidates(tx, election.id), names.last_poll(tx, election.key)
    is_member, buttons = call.seat_or_none is not None, list[Button]()
    going = names.list_at_stake(tx, election) if poll.ended_at is None else []
    if is_member and passes(names.may_stand, call, poll):
        mine = names.own(call, everybody)
        buttons.append(views.stand_button(poll, has_stood=mine is not None and mine.stands))
        buttons.append(views.nominate_button(poll))
    if is_member and vacancies.find_offer(call, poll):
        buttons += views.make_answer_buttons(poll)
    elif is_member and passes(names.may_withdraw, call, poll):
        is_nominated = names.may_withdraw(call, poll).is_nominated
        buttons.append(views.decline_button(last) if is_nominated else views.withdraw_button(last))
    if last.id != poll.id:
        buttons.append(views.vote_button(last))
    if can_use(call, spec_of(Again)) and passes(names.may_ask_again, call, poll):
        buttons.append(views.again_button(poll))
    listed = views.candidates(everybody, with_statements=is_member, is_over=last.ended_at is not None)
    return RelatedDetails((views.about(election, going), *listed), tuple(buttons))
